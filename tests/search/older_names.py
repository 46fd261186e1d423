#!/usr/bin/env python3
"""Tests objects whose names became those of built-in types and functions, and indexes that had no entries.

usage: older_names.py BUILD

older_names.image is a backup from release b736400:

    create table box (id int primary key, width int, height int);
    insert into box values (1, 2, 3);
    create type circle as enum ('inner', 'outer');
    create domain tsquery as text check (value <> '');
    create type diameter as range (subtype = int);
    create function area(b box) returns int immutable return b.width * b.height;
    create function height(int) returns int immutable return $1 + 1;
    create function radius(numeric) returns numeric immutable return $1 / 2;
    create function strip(int) returns int immutable return $1 + 2;
    create function center(text) returns text immutable return ' ' || $1;
    create function circle(point, float8) returns circle return 'inner'::circle;
    create function first_box() returns box language plpgsql
        as 'declare b box; c circle[] = ''{inner}''; begin select * into b from box; return b; end';
    create function standard() returns text return concat('inner'::circle, 'a b'::tsquery, height('1'), area((1, 2, 3)::box));
    create table member (c circle default 'outer'::circle, q tsquery check (q <> 'x y'::tsquery),
        n int default height('4'), g int generated always as (height(n)) stored);
    create index by_height on member (height(n));
    create index by_hash on member using hash (height(n));
    create index by_lsm on member using lsm (n) where height(n) > 0;
    create view sizes as select area(b), height('7'), center('x'), 'inner'::circle, diameter(1, 2), point('(1,2)') from box b;
    create table d (body text, lang text, c regconfig);
    create index d1 on d using gin (to_tsvector('english', center(body)));
    create index d2 on d using gin (to_tsvector(body));
    create index d3 on d using gin (to_tsvector('nope', body));
    create index d4 on d using gin (body);
    create index d5 on d using brin (length(to_tsvector(body)));
    create index d6 on d using gin (to_tsvector('nope.x', body));
    insert into d values ('ships');
"""

import pathlib
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "support"))
import servers  # noqa: E402
from text_dictionaries import Client  # noqa: E402

UNBUILT = "select string_agg(indexname, ' ' order by indexname) from phantom.search_indexes where needs_reindex"


def check_older_names(client: Client) -> None:
    client.expect("table sizes", "6|8| x|inner|[1,2)|(1,2)")
    client.expect("select first_box(), standard()", "(1,2,3)|innera b26")
    client.expect("insert into member (q) values ('a b') returning *", "outer|a b|5|6")
    client.expect("select height('1'), strip('1'), circle(point(1, 2), 3), diameter(1, 2)", "2|3|inner|[1,2)")
    client.fails("select ''::tsquery", "23514")
    client.expect("select area(b), pg_typeof(b) from cast('(0,0),(2,2)' as pg_catalog.box) b", "4|pg_catalog.box")
    client.expect("begin; alter type circle rename to ring; select standard(); rollback", "innera b26")
    client.fails("drop function area(box)", "2BP01")


def check_built_in_names_keep_their_meaning(client: Client) -> None:
    client.expect("""
        create schema fresh;
        set search_path = fresh;
        create view shapes as select box '(0,0),(1,1)', diameter('<(0,0),1>'::circle)""")
    client.expect("table fresh.shapes", "(1,1),(0,0)|2")
    client.expect("select 'box'::regtype = 'public.box'::regtype", "t")
    client.expect("set search_path = ''; select format_type('box[]'::regtype, -1)", "pg_catalog.box[]")


def check_unbuilt_indexes(client: Client) -> None:
    client.expect("set client_min_messages = error; create index on member (pg_size_pretty(n::int8))")
    client.expect(UNBUILT, "by_hash by_height by_lsm d1 d2 d3 d4 d6")
    assert client.server.log().count("index needs REINDEX") == 8
    client.expect("reindex table member; set client_min_messages = error; alter table d alter lang type varchar(4)")
    client.expect(UNBUILT, "d2 d3 d6")
    client.expect("select * from phantomdb_check()")


def main() -> int:
    if not servers.POSTGRES_15.exists():
        print("PostgreSQL 15 is not installed")
        return 77
    phantomd = pathlib.Path(sys.argv[1]).absolute() / "phantomd"
    image = pathlib.Path(__file__).with_suffix(".image")
    with tempfile.TemporaryDirectory() as folder, servers.ending_all():
        subprocess.run([phantomd, "--restore", image, "--data", f"{folder}/data"], check=True)
        client = Client(servers.Phantomd(phantomd, pathlib.Path(folder)))
        check_older_names(client)
        check_built_in_names_keep_their_meaning(client)
        check_unbuilt_indexes(client)
    return 0


if __name__ == "__main__":
    sys.exit(main())
