"""Queries run where their rows are, and answer as a single server does: docs/guides/query-tuning.md."""

import io
import re

from stage import PHANTOMD, Client, Stage, main, servers

ROWS = 3000
TABLES = """
create type mood as enum ('sad', 'fine', 'glad');
create table areas (id int primary key, name text) with (place = everywhere);
create table orders (id int primary key, area int, buyer int, placed timestamptz, total numeric, weight float8, note text,
                     mood mood, tags int[], details jsonb, wait interval, token uuid);
create table lines (order_id int references orders, number int, amount int, large bigint, primary key (order_id, number));
create table log (id int, entry text);
create index on orders (buyer);
create function twice(int) returns int language plpgsql immutable as 'begin return 2 * $1; end';
"""
CONTENTS = f"""
insert into areas select i, 'area ' || i from generate_series(0, 5) i;
insert into orders select i, nullif(i % 7, 6), i * 37 % 500, timestamptz '2024-03-01 0:00+0' + i * interval '17 min',
    case when i % 500 = 1 then 1e50 + i else round(i / 7.0, i % 4) end, 1e15 / i / i / i, nullif(md5(i::text), md5('5')),
    (enum_range(null::mood))[i % 3 + 1], array[i % 5, i], jsonb_build_object('k', i % 9), i * interval '1 h', md5(i::text)::uuid
    from generate_series(1, {ROWS}) i;
insert into lines select i, n, i * n % 101, 9223372036854775807 - i from generate_series(1, {ROWS}) i, generate_series(1, i % 3) n;
insert into log select i, 'entry ' || i from generate_series(1, 50) i;
alter table orders add column later int default 4;
analyze;
"""

ROWS_THERE, AGAIN, GROUPS = "all of it", "once for each shard, then again here", "partial groups, merged here"
JOINED = "orders o join lines l on l.order_id = o.id"
# Each query with what its holders do. Where there is no ORDER BY, the order is compared all the same.
QUERIES = [
    ("select * from orders where id % 97 = 1", [ROWS_THERE]),
    ("select id, repeat(note, 60) from orders", [ROWS_THERE]),  # several pages for each shard
    ("select id, repeat(note, 60) from orders order by id desc", [ROWS_THERE]),
    ("select id from orders where id between 990 and 2010 and id % 50 = 0 order by id desc limit 15 offset 2", [ROWS_THERE]),
    ("select id from orders where id in (2999, 5, 1000, 1001, 5, null, 7000) order by 1", [ROWS_THERE]),
    ("select id from orders where note < '01' limit 7", [ROWS_THERE]),
    ("select id from orders where id > 5000", [ROWS_THERE]),
    ("select from orders where area = 2 and id < 1100 and id > 1050", [ROWS_THERE]),
    ("select entry from log where id % 20 = 0", [ROWS_THERE]),
    ("select id, mood from orders where mood > 'fine' and details @> '{\"k\": 2}' and 3 = any (tags)", [ROWS_THERE]),
    ("select count(*), count(area), sum(id), avg(id), min(note), max(placed), min(mood), max(tags), sum(later) from orders", [GROUPS]),
    ("select area, sum(total), avg(total), stddev(total), var_pop(id), max(total), min(weight) from orders group by 1", [GROUPS]),
    ("select number, sum(large), avg(large), bit_xor(amount), bool_and(amount > 0) from lines group by 1", [GROUPS]),
    ("select mood, details, count(*) filter (where area = 1), sum(id) filter (where id < 9) from orders group by 1, 2", [GROUPS]),
    ("select count(*), sum(total), max(note) from orders where note = ''", [GROUPS]),
    ("select count(*), sum(total) from orders where id > 2 and id < 1", [GROUPS]),
    ("select id % 1500, count(*) from orders group by 1 having max(area) = 3", [GROUPS]),
    ("select sum(weight), stddev(weight), avg(wait) from orders", [ROWS_THERE]),
    ("select count(distinct area), string_agg(left(note, 1), '') from orders where id % 40 = 0", [ROWS_THERE]),
    ("select id, area from orders order by area desc nulls last limit 9 offset 425", [AGAIN]),
    ("select id from orders order by note collate \"en-x-icu\" limit 3", [AGAIN]),
    ("select md5(r) from (select repeat(note, 1100) r from orders where id > 2000 order by 1 offset 998 limit 1) last", [AGAIN]),  # too large for a page
    ("select id from orders where id > 1000 and chr(abs(id - 1050)) <> '' limit 1", [ROWS_THERE]),
    ("select distinct area, mood from orders", [AGAIN]),
    ("select area from orders where id % 100 = 0 order by area fetch first 2 rows with ties", [ROWS_THERE]),
    ("select id, rank() over (order by note) from orders where id % 300 = 0", [ROWS_THERE]),
    ("select sum(id) from orders where area = 1 union all select max(amount) from lines", [GROUPS, GROUPS]),
    ("with few as materialized (select id from orders where id % 700 = 0) select * from few a, few b order by 1, 2", [ROWS_THERE]),
    ("select (select max(amount) from lines where number = n) from generate_series(1, 1) n", None),
    (f"select o.area, sum(l.amount * o.total) from {JOINED} where o.note > '8' group by 1 order by 1", [GROUPS]),
    (f"select a.name, count(*) from {JOINED} join areas a on a.id = o.area group by 1 order by 1", [GROUPS]),
    (f"select o.id, l.number from {JOINED} order by l.amount, o.note, 2 limit 5", [AGAIN]),
    ("select count(*), count(l.number) from orders o left join lines l on l.order_id = o.id and l.amount > 50", [GROUPS]),
    ("select count(*) from orders o where not exists (select from lines where order_id = o.id and amount > 9)", [GROUPS]),
    ("select count(*), count(a.id) from orders o left join areas a on a.id = o.area + 2", [GROUPS]),
    (f"select o.id, l.number from {JOINED} where o.id = 1502 order by 2", None),
    # Partners in other shards, and sides whose rows each shard would give once more.
    ("select count(*), sum(l.number) from orders o join lines l on l.order_id = o.buyer + 1900", [ROWS_THERE, ROWS_THERE]),
    ("select count(*) from orders o join lines l on l.amount = o.id", [ROWS_THERE, ROWS_THERE]),
    ("select count(*), count(o.id) from areas a left join orders o on o.area = a.id + 3", [ROWS_THERE]),
    ("select count(*) from areas a where exists (select from orders o where o.area = a.id + 3)", None),
    ("select count(*) from orders o full join lines l on l.order_id = o.id and l.amount > 50", None),
    # What needs the session or the catalog, and what lies elsewhere.
    ("select sum(id) from orders where twice(id) < 4100", []),
    ("select count(*) from orders where random() < 2", []),
    ("select count(*) from orders where mood::text like 'g%'", []),
    ("select count(*) from orders where current_user || id like 'postgres1%'", []),
    ("select id from orders where buyer = 7 order by 1", None),
    ("select note from orders where id = 1500", []),
]
# Hundreds of lookups each: by a whole key and by a part of it, in the table and through indexes. Some find nothing.
MANY = "(select i from generate_series(1, 3300) i where i % 7 = 1) many"  # the planner takes them for few
LOOKUPS = [
    f"select i, note from {MANY} left join orders on id = nullif(i, 8) order by 1",
    f"select i, amount from {MANY} join lines on order_id = 3300 - i order by 1, 2",
    f"select i, id from {MANY} join orders on token = md5(i::text)::uuid order by 1",
    f"select i, id from {MANY} join orders on note = md5(i::text) order by 1",
    f"select i, id, note from {MANY} join orders on buyer = i / 6 order by 1, 2",
    f"select id, note from orders where buyer in {tuple(range(1, 500, 2))} order by 1",
]
SCRIPTS = [
    "set timezone = 'Asia/Tokyo'; select placed::date, count(*) from orders group by 1",
    "set time zone -3; set datestyle = german; set intervalstyle = iso_8601; set extra_float_digits = -5;"
    "select placed::text, wait::text, weight::text from orders where id % 900 = 0 and placed < now()",
    "prepare p (int, text, numeric) as select sum(id) from orders where id > $1 and note > $2 and total < $3;"
    "execute p (10, 'a', 1e60); execute p (2500, '', 400); execute p (null, '', 1)",
    "select 1 / (id - 1500) from orders",
    "select sum(1 / (id - 1500)) from orders",
    "select note::int from orders where id > 2100",
    "select 1 / (id - 1010) from orders where id > 995 limit 14",
    "select 1 / (id - 2010) from orders where id > 995 order by id limit 1014",
    "begin; declare c cursor for select id from orders where id % 400 = 0; fetch 2 c; delete from lines where order_id = 2000;"
    "select count(*) from lines; fetch 9 c; rollback",
    "begin; update orders set total = -1 where id in (5, 1500, 2500); select sum(total), min(total) from orders where id % 500 <> 1; rollback",
    "begin; truncate lines; select count(*) from lines; rollback",
    "begin; alter table orders add column own text default 'x'; select max(own), count(own) from orders; rollback",
    "begin; insert into log select area, max(note) from orders group by 1; select * from log where id < 2; rollback",
    "begin; select id from orders where id % 1000 = 0 for update; rollback",
    "begin; create role nobody; set role nobody; select count(*) from orders; rollback",
]


class Spread(Stage):
    def setUp(self):
        super().setUp()
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--set", "phantomdb.on_follower=serve", "--http", "", *servers.STEADY)
        self.sql(self.nodes[0], TABLES + CONTENTS)

    def client(self, node):
        client = self.enterContext(Client(node))
        client.process.stdout = io.BufferedReader(client.process.stdout)  # answers have megabytes
        return client

    def cut(self):
        """Puts a third of the orders and their lines on each node, and the log on the last."""
        first = self.nodes[0]
        self.sql(first, "select phantom.set_goal('copies', '1')")
        self.sql(first, "select phantom.split('orders', 1001); select phantom.split('orders', 2001)")
        settled = "select bool_and(state = 'settled') from phantom.shards"
        for number, start in (1, "orders"), (2, "orders (1001)"), (3, "orders (2001)"), (3, "log"):
            shard = f"from phantom.shards where starts_at = 'public.{start}'"
            self.eventually(first, settled, ["t"])
            self.sql(first, f"select phantom.move_shard(shard, nodes[1], {number}) {shard} and nodes[1] <> {number}")
            self.eventually(first, f"select nodes {shard}", [f"{{{number}}}"])

    def shards_line(self, client, query):
        """Of the first fragment: shards here and there, answers, rows."""
        [line, *_] = (line for line in client(f"explain analyze {query}") if "Shards:" in line)
        return [int(number) for number in re.findall(r"\d+", line)]

    def test_all_nodes_answer_as_a_single_server(self):
        self.cut()
        single = self.client(self.start("single"))
        single(TABLES + CONTENTS)
        clients = [self.client(node) for node in self.nodes]
        for query, forms in QUERIES:
            with self.subTest(query):
                wanted = single(query)
                self.assertNotRegex("".join(wanted[:1]), "^(42|0A)...$")
                for client in clients:
                    self.assertEqual(client(query), wanted)
                plan = clients[0](f"explain {query}")
                if forms is not None:
                    self.assertEqual(re.findall("At Holders: (.*)", "\n".join(plan)), forms, plan)
                self.assertNotIn("At Holders", "".join(single(f"explain {query}")))
        for script in SCRIPTS:
            with self.subTest(script):
                wanted = single(f"{script}; discard all")
                for client in clients:
                    self.assertEqual(client(f"{script}; discard all"), wanted)

        grouped = "select area, sum(total) from orders group by 1"
        for client in clients:
            self.assertEqual(self.shards_line(client, grouped), [1, 2, 2, 14])
            self.assertEqual(self.shards_line(client, f"select count(*) from {JOINED}"), [1, 2, 2, 2])
            self.assertGreater(self.shards_line(client, "select repeat(note, 90) from orders")[2], 2)
            self.assertLess(self.shards_line(client, "select id from orders limit 3")[3], 200)
            self.assertEqual(sum(self.shards_line(client, "select count(*) from orders where id between 1100 and 1900")[:2]), 1)
        client = clients[0]
        client("set time zone 'America/Lima'")
        self.assertEqual(self.shards_line(client, grouped), [1, 2, 2, 14])
        client("begin; insert into log values (0)")
        self.assertEqual(self.shards_line(client, grouped), [1, 2, 2, 14])
        client("update orders set area = 0 where id = 1")
        self.assertEqual(self.shards_line(client, grouped), [3, 0, 0, 0])
        client("rollback")
        for before in ("begin isolation level serializable", "begin; set local phantomdb.spread_queries = off"):
            self.assertEqual(client(f"{before}; {grouped}"), single(grouped))
            self.assertNotIn("At Holders", "".join(client(f"explain {grouped}; rollback")))

        # The holders have applied more than the snapshot, a definition too.
        before = client(f"begin isolation level repeatable read; {grouped}")
        clients[1]("update orders set total = 0; alter table orders drop column total")
        self.assertEqual(client(grouped), before)
        self.assertEqual(self.shards_line(client, grouped), [1, 2, 2, 14])

        endless = "select count(*) from orders, areas a, areas b, areas c where md5(repeat(note || a.id || b.id || c.id, 100000)) = ''"
        self.assertEqual(clients[2](f"set statement_timeout = 200; {endless}; reset all; select count(*) from orders"), ["57014", str(ROWS)])

    def test_lookups_in_other_groups(self):
        unique = "create unique index on orders (token); create index on orders using hash (note)"
        self.sql(self.nodes[0], unique)
        self.cut()
        single = self.client(self.start("single"))
        single(TABLES + CONTENTS + unique)
        clients = [self.client(node) for node in self.nodes]
        for client in clients:
            client("set phantomdb.spread_queries = off")
            self.assertEqual(client("begin; alter table lines add foreign key (order_id) references orders; rollback"), [])

        # Own changes show, and later ones of others do not: the holders have applied them, and must look back.
        everything = "; ".join(LOOKUPS)
        changes = "delete from lines where order_id % 18 = 0; update orders set buyer = buyer + 1, note = '' where id % 9 = 0"
        before, after = single(everything), single(f"{changes}; {everything}")
        self.assertNotEqual(after, before)
        for client in clients:
            self.assertEqual(client(f"begin; {changes}; {everything}; rollback"), after)
        clients[0]("begin isolation level repeatable read; select from log")
        clients[1](changes)
        self.assertEqual(clients[0](f"{everything}; commit"), before)
        self.assertEqual(clients[2](everything), after)

        # Keys that would not fit into one request, and rows that would not fit into one answer.
        self.sql(self.nodes[0], "update orders set details = to_jsonb(repeat('x', 200000)) where id % 70 = 1")
        for client in clients:
            self.assertEqual(client(f"select count(*) from {MANY} join orders on note = repeat(md5(i::text), 400)"), ["0"])
            self.assertEqual(client(f"select count(*), count(*) filter (where length(details::text) > 32) from {MANY} join orders on id = i"), ["429|43"])
            self.assertEqual(client(f"select count(*) filter (where length(details::text) > 32) from {MANY} join orders on id between i and i + 1"), ["43"])


if __name__ == "__main__":
    main()
