"""The examples of docs/start/python.md, in the order of the page. python_guide.py has those of the ORMs."""

import phantomdb
import psycopg

db = phantomdb.connect("shop.phantom")
db.execute("""
    drop table if exists products, orders;
    create table products (
        id int primary key,
        name text not null,
        price numeric(8, 2) not null,
        stock int not null constraint in_stock check (stock >= 0));
    create table orders (_id bigserial primary key, doc jsonb not null)""")

for product in (1, "tea", 4.5, 10), (2, "teapot", 31, 1):
    db.execute("insert into products values (%s, %s, %s, %s)", product)

print(db.query("select name, price from products where price < %s", [10]))
print(db.execute("update products set price = price + 1").rowcount)


def buy_teapot(tx):
    phantomdb.collection(tx, "orders").insert({"customer": "Ada", "items": ["teapot"]})
    tx.execute("update products set stock = stock - 1 where id = %s", [2])


for _ in range(2):
    try:
        db.transact(buy_teapot)
        print("sold")
    except psycopg.errors.CheckViolation as error:
        print("refused by", error.diag.constraint_name)
print(phantomdb.collection(db, "orders").count({"customer": "Ada"}))


print(db.execute("select name, price, stock from products order by id").to_pandas())


with db.serve() as server, psycopg.connect(server.url) as client:
    print(client.execute("select count(*) from products").fetchone())
db.close()
