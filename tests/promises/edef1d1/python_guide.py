"""The examples of docs/guides/python.md and docs/guides/sdk-collections.md, with the parts that the pages leave out."""

from datetime import datetime, timezone
from decimal import Decimal
from pathlib import Path

import django.conf
import django.db
import phantomdb
import phantomdb.sqlalchemy
import sqlalchemy

with phantomdb.connect("shop.phantom") as db:
    db.execute("""
        create table products (name text, price int, stock int);
        insert into products values ('tea', 4, 10), ('teapot', 31, 0);
        create table notes (body text)""")

    print(db.query("select name from products where price < %s", [10]))
    print(db.execute("delete from products where stock = %(n)s", {"n": 0}).rowcount)

    print(db.execute("select * from products").to_polars().rows())
    print(db.transact(lambda tx: phantomdb.result(tx.execute("select * from products"))).to_pandas().to_dict("records"))

    db.cursor().executemany("insert into notes values (%s)", [("a",), ("b",)])
    db.commit()

    orders = phantomdb.collection(db, "orders", decimals=True)
    orders.create()
    orders.create_index([("customer", 1), ("placed", -1)])
    orders.insert({"customer": "ada", "placed": datetime(2026, 5, 14, tzinfo=timezone.utc), "total": Decimal("19.90")})
    for order in orders.find({"customer": "ada"}, sort=[("placed", -1)], limit=20):
        print(order["placed"], order["total"])
    with orders.find({"total": {"$gt": 10}}, batch_size=1000).sort("placed", -1) as cursor:
        print([order["customer"] for order in cursor])

engine = phantomdb.sqlalchemy.create_engine("shop.phantom")
with engine.connect() as connection:
    print(connection.scalars(sqlalchemy.text("select body from notes order by 1")).all())

django.conf.settings.configure(DATABASES={"default": {"ENGINE": "phantomdb.django", "LOCATION": Path.cwd() / "shop.phantom"}})
with django.db.connection.cursor() as cursor:
    cursor.execute("select name from products")
    print(cursor.fetchall())
