#!/usr/bin/env python3
"""Tests what text search does differently from PostgreSQL: it stores dictionary files, and ALTER rebuilds indexes.

usage: text_dictionaries.py BUILD
"""

from __future__ import annotations

import pathlib
import subprocess
import sys
import tempfile
from dataclasses import dataclass

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "support"))
import servers  # noqa: E402

FIND = "select id from note where to_tsvector('mine', body) = '{}:1'"


@dataclass
class Client:
    server: servers.Server
    database: str = "postgres"

    def address(self) -> str:
        return f"postgresql://postgres@127.0.0.1:{self.server.port}/{self.database}"

    def run(self, script: str) -> str:
        command = [str(servers.POSTGRES_15 / "psql"), "-XqAt", "-vVERBOSITY=sqlstate", self.address()]
        return subprocess.check_output(command, input=script, stderr=subprocess.STDOUT, text=True).strip()

    def expect(self, script: str, expected: str = "") -> None:
        output = self.run(script)
        assert output == expected, f"{script[:300]}\nreturned {output!r} instead of {expected!r}"

    def fails(self, script: str, code: str) -> None:
        self.expect(script, f"ERROR:  {code}")

    def finds_through_index(self, lexeme: str) -> None:
        assert "by_words" in self.run("explain " + FIND.format(lexeme))
        self.expect(FIND.format(lexeme), "1")
        self.expect("select * from phantomdb_check()")


def check_files(client: Client, files: pathlib.Path) -> None:
    files.mkdir()
    (files / "sea.syn").write_text("Boat ship\r\n\nalone\n  port\tharb*\n")
    (files / "sea.stop").write_text("AHOY\n")
    (files / "broken.syn").write_bytes(b"a \xff")
    client.expect("""
        create text search dictionary same (template = synonym, synonyms = sea);
        create text search dictionary noise (template = simple, stopwords = sea);
        create text search configuration mine (copy = simple);
        alter text search configuration mine alter mapping for asciiword with same, noise;
        create table note (id int primary key, body text, words tsvector generated always as (to_tsvector('mine', body)) stored);
        create unique index by_words on note (to_tsvector('mine', body));
        insert into note values (1, 'boat'), (2, 'raft');
        insert into note select n, n from generate_series(3, 300) n;""")
    client.expect("select plainto_tsquery('mine', 'ahoy BOAT port alone')", "'ship' & 'harb':* & 'alone'")
    client.fails("create text search dictionary bad (template = synonym, synonyms = broken)", "22021")
    client.finds_through_index("ship")

    reload = "alter text search dictionary same (synonyms = sea)"
    (files / "sea.syn").write_text("boat raft")
    client.fails(reload, "23505")
    (files / "sea.syn").write_text("boat vessel")
    client.expect(f"begin; {reload}; {FIND.format('vessel')}; rollback", "1")
    client.server.restart()
    client.finds_through_index("ship")
    client.expect(
        f"prepare ask as {FIND.format('vessel')}; execute ask; {FIND.format('vessel')}; {reload}; execute ask; {FIND.format('vessel')}",
        "1\n1",
    )
    client.finds_through_index("vessel")
    client.expect("update note set body = body where id = 1 returning words", "'vessel':1")


def check_copies(client: Client, shell: pathlib.Path) -> None:
    client.expect("create database copied template postgres; create database loaded")
    copy, loaded = Client(client.server, "copied"), Client(client.server, "loaded")
    copy.finds_through_index("vessel")
    copy.expect("alter text search configuration mine alter mapping for asciiword with simple")
    copy.finds_through_index("boat")
    client.finds_through_index("vessel")
    dump = subprocess.run([shell, client.address(), "--dump"], capture_output=True, text=True, check=False)
    assert dump.returncode == 0, dump.stderr
    assert "ERROR" not in loaded.run(dump.stdout)
    loaded.finds_through_index("vessel")
    client.expect("drop database copied")


def check_integrity_without_session(client: Client) -> None:
    client.expect("""
        create table page (body text check (ts_lexize('english_stem', body) <> '{}'), language regconfig default 'english',
            a tsvector generated always as (to_tsvector('pg_catalog.english', body)) stored,
            b tsvector generated always as (to_tsvector(language, body)) stored);
        insert into page values ('ships', default), ('boat', 'mine');
        select * from phantomdb_check()""")


def check_bm25_configuration(client: Client) -> None:
    client.expect("create database ranked; create database restored")
    ranked, restored = Client(client.server, "ranked"), Client(client.server, "restored")
    ranked.expect("""
        create schema other;
        create text search configuration own (copy = english);
        create table post as values ('ships'), ('harbours');
        create index by_rank on post using bm25 (column1) with (text_config = own, k1 = 2)""")
    ranked.fails("alter index by_rank set (k1 = -1)", "22023")
    ranked.fails("drop text search configuration own", "2BP01")
    for statement, name in [
        ("alter text search configuration own rename to ours", "public.ours"),
        ("alter text search configuration ours set schema other", "other.ours"),
        ("alter schema other rename to words", "words.ours"),
    ]:
        ranked.expect(f"{statement}; reindex table post; select reloptions[1] from pg_class where relname = 'by_rank'", f"text_config={name}")
    dump = subprocess.check_output([servers.POSTGRES_15 / "pg_dump", ranked.address()], text=True)
    restored.expect(dump)
    search = "select * from post where column1 <@> 'ship' < 0"
    restored.expect(search, "ships")
    restored.expect(f"alter text search configuration words.ours alter mapping for asciiword with simple; {search}")
    ranked.expect("select objid::regclass from pg_depend where refobjid = 'words.ours'::regconfig", "by_rank")
    ranked.expect("set client_min_messages = warning; drop schema words cascade; select to_regclass('by_rank')")


def check_configurations_in_functions(client: Client) -> None:
    for language, body in [("sql", "select {}"), ("plpgsql", "begin return {}; end")]:
        source = body.format(f"to_tsvector('of_{language}', $1)")
        search = f"select body from {language} where {language}_words(body) @@ 'ships'"
        client.expect(f"""
            create text search configuration of_{language} (copy = english);
            create function {language}_words(text) returns tsvector language {language} immutable as $${source}$$;
            create table {language} as select n::text body from generate_series(1, 300) n union select 'ships';
            create index by_{language} on {language} using gin ({language}_words(body));
            alter text search configuration of_{language} alter mapping for asciiword with simple""")
        plan = client.run(f"explain {search}")
        assert f"by_{language}" in plan and "'''ships'''::tsquery" in plan, plan
        client.expect(f"{search}; select * from phantomdb_check()", "ships")


def check_refusals(client: Client) -> None:
    for statement in [
        "create text search dictionary d (template = ispell, dictfile = a, afffile = a)",
        "create text search dictionary d (template = thesaurus, dictfile = a)",
        "create text search template t (lexize = dsimple_lexize)",
        "alter text search configuration english drop mapping for email",
        "create table t (c regconfig); create index on t (to_tsvector(c, 'a')); insert into t values ('mine')",
    ]:
        client.fails(statement, "0A000")
    for definition in ["1;", "1;1;7;1;0;0;0;0;", "1;1;3727;1;0;9;0;0;", "1;0;1;0;", "1;1;3727;1;0;0;0;0;99;0;"]:
        client.fails(f"select portable_to_tsvector('{definition}', 'a')", "22023")
    client.fails("select 'a'::tsvector @@ (repeat('!', 500000) || 'a')::tsquery", "54001")
    client.expect("create view endless as select 'select null::tsvector from endless, ts_stat(q)' q")
    client.fails("select ts_stat(q) from endless", "54001")
    # Each of these takes minutes if the parser searches again from every start.
    for piece in ["a_", "/.", "<!--", "a@", '<a "']:
        client.expect(f"set statement_timeout = '20s'; select length(to_tsvector('english', repeat('{piece}', 200000)))", "0")
    client.expect(r"select length(to_tsvector('simple', repeat(U&'1e1\0301', 100000)))", "1")
    client.fails("select (repeat('!', 3000000) || 'a')::tsquery", "54000")
    client.expect("select length(to_tsvector('simple', 'b ' || repeat('a ', 530000) || 'c'))", "3")


def main() -> int:
    if not servers.POSTGRES_15.exists():
        print("PostgreSQL 15 is not installed")
        return 77
    build = pathlib.Path(sys.argv[1]).absolute()
    with tempfile.TemporaryDirectory() as folder, servers.ending_all():
        client = Client(servers.Phantomd(build / "phantomd", pathlib.Path(folder)))
        check_files(client, pathlib.Path(folder, "data", "tsearch_data"))
        check_copies(client, build / "phantomsql")
        check_integrity_without_session(client)
        check_bm25_configuration(client)
        check_configurations_in_functions(client)
        check_refusals(client)
    return 0


if __name__ == "__main__":
    sys.exit(main())
