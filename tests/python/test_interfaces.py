"""The SDK's other interfaces and the ORMs work on every location."""

from __future__ import annotations

import contextlib
import gc
import pathlib
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import phantomdb
import phantomdb.dbapi
import phantomdb.sqlalchemy
import places
import psycopg
import sqlalchemy
from sqlalchemy import orm

TUTORIAL = pathlib.Path(__file__).resolve().parents[2] / "docs/start/python.md"


class Base(orm.DeclarativeBase):
    pass


class Artist(Base):
    __tablename__ = "artists"
    id: orm.Mapped[int] = orm.mapped_column(primary_key=True)
    name: orm.Mapped[str] = orm.mapped_column(unique=True)


@places.everywhere
class Interfaces(places.Anywhere):
    def test_the_tutorial_prints_what_it_shows(self) -> None:
        page = TUTORIAL.read_text().partition("\n## Use an ORM")[0]
        program, output = ("".join(re.findall(rf"^```{kind}\n(.*?)^```$", page, re.M | re.S)) for kind in ("python", "text"))
        self.assertIn('"shop.phantom"', program)
        self.assertEqual(self.output_of(program.replace('"shop.phantom"', repr(str(self.new_location())))), output)

    def test_collections_and_watch(self) -> None:
        self.db.execute("create table notes (_id bigserial primary key, doc jsonb not null) with (keep_changes = '1 hour')")
        changes = phantomdb.watch(self.db, "notes")
        phantomdb.collection(self.db, "notes").insert({"n": 1})
        self.db.execute("insert into notes (doc) values (%s)", ['{"n": 2}'])
        self.assertEqual([change.document for change in changes.poll()], [{"_id": 1, "n": 1}, {"_id": 2, "n": 2}])
        self.assertTrue(self.db.health().ok)

    def test_dbapi(self) -> None:
        dbapi = phantomdb.dbapi
        self.assertEqual((dbapi.apilevel, dbapi.paramstyle), ("2.0", "pyformat"))
        connection = dbapi.connect(self.new_location())
        cursor = connection.cursor()
        cursor.execute("create table t (id int primary key)")
        cursor.executemany("insert into t values (%s)", [(1,), (2,)])
        connection.commit()
        cursor.execute("delete from t")
        self.assertRaises(dbapi.IntegrityError, cursor.execute, "insert into t values (3), (3)")
        connection.rollback()
        self.assertEqual(cursor.execute("select id from t order by id").fetchall(), [(1,), (2,)])
        self.assertEqual(cursor.description[0][1], dbapi.NUMBER)
        connection.close()
        self.assertRaises(dbapi.OperationalError, connection.cursor)

    def test_cursors_of_the_database(self) -> None:
        db, cursor = self.db, self.db.cursor()
        for change in "create table pending (id int)", "insert into pending values (1)":
            cursor.execute(change)
            for call in lambda: db.query("select 1"), lambda: db.execute("select 1"), lambda: db.transact(print):
                self.assertRaisesRegex(psycopg.ProgrammingError, "uncommitted", call)
            db.commit()
        db.cursor().execute("delete from pending")
        with ThreadPoolExecutor(1) as other:
            other.submit(db.commit).result()
            self.assertEqual(other.submit(db.query, "table pending").result(), [(1,)])
        db.rollback()
        self.assertEqual(cursor.execute("table pending").fetchall(), [(1,)])
        db.execute("alter table pending add name text")  # A cursor that has only read is no obstacle.

        self.assertRaises(psycopg.OperationalError, cursor.execute, "select pg_terminate_backend(pg_backend_pid()), pg_sleep(60)")
        self.assertRaises(psycopg.OperationalError, db.cursor)
        db.rollback()
        for ending in "close", "exception", "with":
            with contextlib.suppress(KeyError), phantomdb.connect(db.url) as second:
                second.cursor().execute("insert into pending values (2, %s)", [ending])
                if ending == "close":
                    second.close()
                elif ending == "exception":
                    raise KeyError
        self.assertEqual(db.cursor().execute("select name from pending where id = 2").fetchall(), [("with",)])
        db.rollback()

    def test_a_cursor_or_a_server_keeps_its_database_open(self) -> None:
        cursor = phantomdb.connect(self.new_location()).cursor()
        with phantomdb.connect(self.new_location()).serve() as server:
            gc.collect()
            self.assertEqual(cursor.execute("select 1").fetchall(), [(1,)])
            psycopg.connect(server.url).close()

    def test_sqlalchemy(self) -> None:
        for location in self.new_location(), self.db:
            engine = phantomdb.sqlalchemy.create_engine(location)
            Base.metadata.create_all(engine)
            sessions = orm.sessionmaker(engine)
            phantomdb.sqlalchemy.transact(sessions, lambda session: session.add(Artist(name="Lio")))
            with self.assertRaises(sqlalchemy.exc.IntegrityError):
                phantomdb.sqlalchemy.transact(sessions, lambda session: session.add(Artist(name="Lio")))
            engine.dispose()
            self.assertEqual(sqlalchemy.inspect(engine).get_pk_constraint("artists")["constrained_columns"], ["id"])
            engine.dispose()
        self.assertEqual(self.db.query("select name from artists"), [("Lio",)])

    def test_django(self) -> None:
        program = """
            import sys, threading, django, django.conf, django.core.management, phantomdb.django
            django.conf.settings.configure(
                DATABASES={"default": {"ENGINE": "phantomdb.django", "LOCATION": sys.argv[1]}},
                INSTALLED_APPS=["django.contrib.contenttypes"])
            django.setup()
            from django.contrib.contenttypes.models import ContentType
            django.core.management.call_command("migrate", verbosity=0)
            phantomdb.django.transact(lambda: ContentType.objects.create(app_label="a", model="b"))

            def count():
                print(ContentType.objects.filter(app_label="a").count())
                django.db.connection.close()

            thread = threading.Thread(target=count)
            thread.start()
            thread.join()
            name = django.db.connection.settings_dict["NAME"]
            django.db.connection.creation.create_test_db(verbosity=0, serialize=False)
            count()
            django.db.connection.creation.destroy_test_db(name, verbosity=0)"""
        self.assertEqual(self.output_of(program, self.new_location()), "1\n0\n")

    def test_other_clients_can_look_in(self) -> None:
        self.db.execute("create table served as select 42 as answer")
        with self.db.serve() as server:
            self.assertRegex(server.url, r"^postgresql://postgres@127\.0\.0\.1:\d+/")
            for url in server.url, self.db.url:
                with psycopg.connect(url) as client:
                    self.assertEqual(client.execute("table served").fetchall(), [(42,)])
            if shutil.which("psql"):
                self.assertEqual(subprocess.check_output(["psql", "-XAtc", "table served", server.url]), b"42\n")
        self.assertEqual(self.db.query("table served"), [(42,)])
