"""COPY into a table of the same transaction commits rows ahead, and is as atomic as any other COPY."""

import stage

ROWS = 16_000  # They take 8 MB, which is twice what stays in the transaction.
KEYED, PLAIN = "create table t (id int primary key, pad text)", "create table t (id int, pad text)"
TOTALS = "select count(*), count(distinct id), coalesce(sum(length(pad)), 0) / 500 from t"
CHECK = "select * from phantomdb_check()"


def whole(rows):
    return f"{rows}|{rows}|{rows}"


class NewTables(stage.Stage):
    def copy(self, ids=range(ROWS), last=""):
        path = self.folder / f"rows{len(list(self.folder.iterdir()))}"
        path.write_text("".join(f"{n}\t{n:0500}\n" for n in ids) + last)
        return f"\n\\copy t from '{path}'\n"

    def test_rows_are_logged_once(self):
        server = self.start("server")

        def size():
            return sum(len(file.read_bytes().rstrip(b"\0")) for file in (server.folder / "data/log").iterdir())

        def logged_bytes(script):
            before = size()
            self.sql(server, script)
            return size() - before

        copy = self.copy(range(2 * ROWS))
        self.assertLess(logged_bytes(f"begin; {KEYED}; {copy} commit; drop table t"), 1.2 * 500 * 2 * ROWS)
        self.assertGreater(logged_bytes(f"{KEYED}; {copy}"), 2 * 500 * 2 * ROWS)

    def test_statements_before_and_after(self):
        server = self.start("server")
        copy, more = self.copy(), self.copy(range(ROWS, 2 * ROWS))
        for script, rows in (
            (f"{KEYED} using columnar; {copy} {more}", 2 * ROWS),
            (f"{PLAIN}; {copy} delete from t where id >= 100; create unique index on t (id);", 100),
            (f"{PLAIN}; truncate t; {copy}", ROWS),
            (f"{KEYED}; {copy} truncate t; {copy}", ROWS),
            (f"{KEYED}; {copy} delete from t where id % 2 = 0; {self.copy(range(0, 3 * ROWS, 2))}", 2 * ROWS),
            (f"{KEYED}; insert into t values ({ROWS - 1}); delete from t where id > 0; {copy}", ROWS),
            (f"{KEYED}; savepoint s; {copy} rollback to s;", 0),
            (f"savepoint s; {KEYED}; {copy} rollback to s; {KEYED}; {more}", ROWS),
            (f"{KEYED}; {copy} savepoint s; truncate t; rollback to s;", ROWS),
            (f"{KEYED}; {copy} alter table t set access method lsm; {more}", 2 * ROWS),
            (f"{KEYED} using lsm; {copy} alter table t set access method btree;", ROWS),
            (f"{KEYED} using lsm; {copy} alter table t set access method btree; {more}", 2 * ROWS),
            (f"{KEYED} using lsm; alter table t set access method btree; {copy}", ROWS),
            (f"{KEYED}; {copy} alter table t alter id type bigint, add more int default 1;", ROWS),
            (f"{PLAIN}; {copy} alter table t add primary key (id);", ROWS),
            (f"{KEYED}; create unique index on t (pad); {copy}", ROWS),
            (f"set transaction isolation level repeatable read; {KEYED}; {copy}", ROWS),
        ):
            with self.subTest(script):
                seen = self.sql(server, f"drop table if exists t; begin; {script} {TOTALS}; commit; {TOTALS}; {CHECK}")
                self.assertEqual(seen, [whole(rows)] * 2)

    def test_a_failure_leaves_nothing(self):
        server = self.start("server")
        for last, state in (("0\tx\n", "23505"), (f"{ROWS - 9000}\tx\n", "23505"), (f"{ROWS - 1}\tx\n", "23505"), ("\\N\tx\n", "23502")):
            with self.subTest(last):
                self.refused(server, f"begin; {KEYED}; {self.copy(range(ROWS), last)}", state)
        with stage.Client(server) as client:
            self.assertEqual(client(f"begin; {KEYED}; {self.copy()} {TOTALS}"), [whole(ROWS)])
            self.refused(server, "table t", "42P01")
            stage.crash(server)
        self.assertEqual(self.sql(server, f"select to_regclass('t') is null; {CHECK}"), ["t"])
        self.sql(server, f"begin; {KEYED}; {self.copy()} commit")
        stage.crash(server)
        self.assertEqual(self.sql(server, f"{TOTALS}; {CHECK}"), [whole(ROWS)])

    def test_on_a_follower(self):
        nodes = self.cluster()
        leader = self.leader_of(nodes)
        follower = next(node for node in nodes if node is not leader)
        for table in (KEYED, PLAIN):
            self.sql(follower, f"set phantomdb.on_follower = serve; begin; drop table if exists t; {table}; {self.copy()} commit")
            self.assertEqual(self.sql(leader, f"{TOTALS}; {CHECK}"), [whole(ROWS)])


if __name__ == "__main__":
    stage.main()
