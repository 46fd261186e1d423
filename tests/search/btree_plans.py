"""B-tree indexes serve IS NULL, prefixes, index-only scans, presorted input and job queues, with PostgreSQL's rows.

btree_plans.py BUILD_FOLDER [TEST…]

PHANTOMDB_SEARCH_ROUNDS lengthens the random test. With PHANTOMDB_EARLIER_SERVER, the path of a phantomd from before
index-only scans, its indexes are tested too.
"""

import json
import os
import random
import re
import unittest

from btree_queries import INDEXES, TABLE, Generator
from stage import Client, Stage, crash, main, servers

ROUNDS = int(os.environ.get("PHANTOMDB_SEARCH_ROUNDS", "3"))
EARLIER_SERVER = os.environ.get("PHANTOMDB_EARLIER_SERVER", "")
CHECK = "select * from phantomdb_check()"
EVENTS = """
create table ev (id int primary key, usr int, at int, done int, mail text, amount numeric, note text);
insert into ev select i, i % 300, i / 3, nullif(i % 500, 0), md5(i::text), i % 7 * 1.50, 'n' from generate_series(1, 4000) i;
create index by_usr on ev (usr, at) include (amount); create index by_at on ev (at); create index by_done on ev (done);
create unique index by_mail on ev (mail text_pattern_ops); create index by_upper on ev (upper(mail)); analyze
"""
JOBS = """
create table job (id bigserial primary key, state text not null default 'todo', prio int not null);
create index waiting on job (prio, id) where state = 'todo'
"""
NEXT_JOB = (
    "select id from job where state = 'todo' order by prio, id limit 1 for update"
)
TAKE_JOB = (
    NEXT_JOB,
    f"{NEXT_JOB} skip locked",
    f"update job set state = 'doing' where id = ({NEXT_JOB} skip locked) returning id",
    f"delete from job where id in ({NEXT_JOB} skip locked) returning id",
    f"with n as ({NEXT_JOB} skip locked) update job set state = 'doing' from n where job.id = n.id returning job.id",
    f"with n as ({NEXT_JOB} skip locked) delete from job where id in (select id from n) returning id",
    f"delete from job where id = any (array({NEXT_JOB} skip locked)) returning id",
)


class BtreePlans(Stage):
    def session(self, server: servers.Server, script: str) -> Client:
        client: Client = self.enterContext(Client(server))
        self.assertEqual(client(script), [])
        return client

    def check_plan(
        self, client: Client, query: str, wanted: str, max_rows: int = 200
    ) -> None:
        """The plan matches `wanted`, and reads few rows, all through indexes."""
        with self.subTest(query):
            plan = "\n".join(
                client(f"explain (analyze, costs off, timing off) {query}")
            )
            self.assertRegex(plan, wanted)
            self.assertNotIn("Seq Scan", plan)
            self.assertLessEqual(
                max(map(int, re.findall(r"(?:rows=|by Filter: )(\d+)", plan))),
                max_rows,
                plan,
            )

    def test_plans(self) -> None:
        client = self.session(self.start("server"), EVENTS)
        for query, wanted in (
            ("select * from ev where done is null", r"Index Cond: \(done IS NULL\)"),
            (
                "select * from ev where usr = 5 and at is null",
                r"\(usr = 5\) AND \(at IS NULL\)",
            ),
            (
                "select * from ev where usr is null order by at desc",
                "Index Scan Backward using by_usr",
            ),
            ("select * from ev where mail is null", "by_mail"),
            (
                "select * from ev where usr = 5 or done is null or mail like 'ab%'",
                "(?s)by_usr.*by_done.*by_mail",
            ),
            ("select * from ev where mail like 'ab%c'", "by_mail"),
            ("select * from ev where mail ^@ 'ab'", "by_mail"),
            ("select * from ev where mail ~ '^ab(c|d)'", "by_mail"),
            ("select * from ev where mail similar to 'ab%'", "by_mail"),
            ("select * from ev where starts_with(upper(mail), 'AB')", "by_upper"),
            (
                "select id, at, amount from ev where usr in (5, 6)",
                "Index Only Scan using by_usr",
            ),
            ("select note from ev where usr = 5", "Index Scan using by_usr"),
            ("select id from ev where usr = 5 for share", "Index Scan using by_usr"),
            (
                "select count(*) from ev where upper(mail) = 'A'",
                "Index Only Scan using by_upper",
            ),
            (
                "select b.amount from ev a join ev b on b.usr = a.at where a.id = 9",
                "Index Only Scan using by_usr on b",
            ),
            (
                "select * from ev order by at desc, amount limit 10",
                "Presorted Key: ev.at",
            ),
            (
                "select usr, count(*) from ev group by usr order by usr limit 5",
                "GroupAggregate",
            ),
            ("select usr, max(note) from ev group by usr limit 5", "GroupAggregate"),
            (
                "select usr, done, count(*) from ev group by 1, 2 order by 1, 3 limit 5",
                "(?s)Incremental Sort.*GroupAgg",
            ),
            (
                "select distinct usr from ev order by usr desc limit 5",
                "Index Only Scan Backward",
            ),
            (
                "select distinct on (usr) * from ev order by usr, at desc limit 3",
                "Incremental Sort",
            ),
        ):
            self.check_plan(client, query, wanted)
        [tree] = json.loads(
            "".join(
                client(
                    "explain (format json) select at from ev where usr = 5 order by at desc"
                )
            )
        )
        scan = tree["Plan"]
        self.assertEqual(
            (scan["Node Type"], scan["Scan Direction"]), ("Index Only Scan", "Backward")
        )

        for pattern in ("$1", "$1 || '%'"):
            client(
                f"deallocate all; prepare find (text) as select * from ev where mail like {pattern}"
            )
            for prefix in ("ab", "cd"):
                self.assertIn(
                    "Seq Scan", "".join(client(f"explain execute find('%{prefix}')"))
                )
                self.check_plan(client, f"execute find('{prefix}%')", "by_mail")

    def test_search_scans(self) -> None:
        client = self.session(
            self.start("server"),
            "create table spot (id int primary key, p point, tags int[]);"
            "insert into spot select i, point(i % 30, i % 31), array[i % 50] from generate_series(1, 2000) i;"
            "create table plain as table spot; create index on spot using gist (p); create index on spot using gin (tags)",
        )
        for query, wanted in (
            (
                "select id from {} order by p <-> point(7, 7), id desc limit 5",
                "Incremental Sort",
            ),
            ("select count(*) from {} where tags @> '{{7}}'", "spot_tags_idx"),
            (
                "select max(tags), max(id) from {} where tags @> '{{7}}'",
                "spot_tags_idx",
            ),
        ):
            self.check_plan(client, query.format("spot"), wanted)
            self.assertEqual(
                client(query.format("spot")), client(query.format("plain"))
            )

    def test_search_indexes_give_estimates(self) -> None:
        """The sample is older than the rows that are asked for."""
        client = self.session(
            self.start("server"),
            "create table item as select array[i] tags, int4range(i, i + 1) span from generate_series(1, 2000) i;"
            "create index on item using gin (tags); create index on item using gist (span); analyze item;"
            "insert into item select '{-1}', '[-9,-5)' from generate_series(1, 20)",
        )
        for predicate in ("tags @> '{-1}'", "span && '[-8,-7)'"):
            plan = client(f"explain select * from item where {predicate}")
            self.assertIn("rows=20 ", plan[0], predicate)

    def test_queue(self) -> None:
        server = self.start("server")
        client = self.session(server, JOBS)
        for number, query in enumerate(TAKE_JOB):
            self.assertEqual(
                client(f"prepare take{number} as {query}; execute take{number}"), []
            )
        for rows, afterwards in (
            (0, ""),
            (3, "analyze"),
            (100, ""),
            (3000, ""),
            (0, "analyze"),
        ):
            self.assertEqual(
                client(
                    f"insert into job (prio) select i % 3 from generate_series(1, {rows}) i; {afterwards}"
                ),
                [],
            )
            for number, query in enumerate(TAKE_JOB):
                self.check_plan(client, query, "using waiting", 4)
                self.check_plan(client, f"execute take{number}", "using waiting", 4)
        first_two = "select id from job where state = 'todo' order by prio, id limit 2"
        self.check_plan(client, first_two, "Index Only Scan using waiting", 4)
        workers = [self.session(server, "begin") for _ in range(2)]
        self.assertEqual(
            [worker(TAKE_JOB[1])[0] for worker in workers], client(first_two)
        )

    def test_workers_take_each_job_once(self) -> None:
        server = self.start("server")
        self.session(
            server,
            f"{JOBS}; insert into job (prio) select i % 3 from generate_series(1, 300) i",
        )
        workers = [(self.session(server, ""), query) for query in TAKE_JOB[2:]]
        for worker, query in workers:
            worker.send(";".join([query] * 50))
        jobs = [int(job) for worker, _ in workers for job in worker.receive()]
        self.assertEqual((len(jobs), len(set(jobs))), (250, 250))

    def test_serializable_sees_changes_of_included_columns(self) -> None:
        server = self.start("server")
        self.check_plan(
            self.session(server, EVENTS),
            "select sum(amount) from ev where usr = 1",
            "Index Only Scan",
        )
        one, other = (
            self.session(server, "begin isolation level serializable") for _ in range(2)
        )
        one(
            "select sum(amount) from ev where usr = 1; update ev set amount = 0 where id = 2"
        )
        other(
            "select sum(amount) from ev where usr = 2; update ev set amount = 0 where id = 1"
        )
        self.assertEqual(one("commit") + other("commit"), ["40001"])

    @unittest.skipUnless(servers.POSTGRES_15.exists(), "PostgreSQL 15 is not installed")
    def test_random_queries(self) -> None:
        self.folder.chmod(0o755)
        server, postgres = (
            self.start("server"),
            servers.Postgres(self.folder / "postgres", programs=servers.POSTGRES_15),
        )
        self.addCleanup(postgres.stop)
        generator = Generator(random.Random(1))
        table = f"{TABLE}; {generator.insert(1500)}"
        theirs = self.session(postgres, table)
        plain = self.session(self.start("plain"), table)
        indexed = self.session(server, f"{table}; {INDEXES}")
        plans = ""
        for _ in range(ROUNDS):
            for statement in ("begin", *generator.changes()):
                self.assertEqual(
                    [client(statement) for client in (theirs, plain, indexed)],
                    [[], [], []],
                    statement,
                )
            for _ in range(100):
                query = generator.query()
                wanted = theirs(query)
                self.assertEqual(
                    theirs("select 1"), ["1"], query
                )  # An error would have aborted the transaction.
                self.assertEqual(plain(query), wanted, query)
                self.assertEqual(indexed(query), wanted, query)
                plans += "\n".join(indexed(f"explain {query}"))
            for client in (theirs, plain, indexed):
                self.assertEqual(client("commit"), [])
            crash(server)
            indexed = self.session(server, CHECK)
        for feature in (
            "Index Cond.*IS NULL",
            "prefix of",
            "Index Only Scan",
            "Incremental Sort",
            "GroupAggregate",
        ):
            self.assertGreater(len(re.findall(feature, plans)), ROUNDS, feature)

    def test_shards(self) -> None:
        single = self.session(self.start("single"), EVENTS)
        nodes = self.cluster()
        pairs = "create table pair (a text, b int, c int, primary key (a, b)); insert into pair select left(mail, 2), id, usr from ev"
        leader = self.leader_of(nodes)
        self.session(leader, f"{EVENTS}; {pairs}")
        single(pairs)
        self.sql(leader, "select phantom.set_goal('copies', '1')")
        self.eventually(leader, "select count(*) > 0 from phantom.shards", ["t"])
        self.sql(
            leader,
            "select phantom.split('ev', 2000); select phantom.split('pair', '01')",
        )
        self.eventually(
            leader,
            "select max(cardinality(nodes)) from phantom.shards where shard = phantom.shard_of('pair', '02')",
            ["1"],
        )
        for node in nodes:
            for query in (
                "select * from pair order by a, c desc, b limit 40",
                "select * from pair order by a desc, c, b limit 40",
                "select a, sum(c) from pair group by a order by a limit 4",
                "select count(*) from pair where a like '0%'",
                "select id, amount, note from ev where usr in (1, 2, 3) order by id",
                "select id, amount from ev where usr in (1, 2, 3) order by id",
            ):
                self.assertEqual(self.sql(node, query), single(query), query)

    @unittest.skipUnless(EARLIER_SERVER, "PHANTOMDB_EARLIER_SERVER is not set")
    def test_earlier_indexes(self) -> None:
        earlier = servers.Phantomd(EARLIER_SERVER, self.folder / "server")
        self.sql(earlier, EVENTS)
        earlier.stop()
        client = self.session(
            self.start("server"), f"update ev set amount = 1.230 where id = 5; {CHECK}"
        )
        amounts = "select amount from ev where usr = 5 order by at limit 2"
        self.check_plan(
            client,
            "select id, at from ev where usr = 5",
            "Index Only Scan using by_usr",
        )
        for scan in ("Index Scan", "Index Only Scan"):
            self.check_plan(client, amounts, scan)
            self.assertEqual(
                client(f"{amounts}; reindex index by_usr; {CHECK}"), ["1.230", "6.00"]
            )


if __name__ == "__main__":
    main()
