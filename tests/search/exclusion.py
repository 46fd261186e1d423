"""Exclusion constraints under concurrency, on a sharded cluster, and across restarts and dumps."""

import pathlib
import random
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "replication"))

from stage import PHANTOMD, Client, Stage, crash, main, servers  # noqa: E402

TABLE = """create extension btree_gist;
create table booking (id serial primary key, room int, during int4range, constraint apart exclude using gist (room with =, during with &&))"""
OVERLAPS = "select count(*) from booking a join booking b on a.id < b.id and a.room = b.room and not isempty(a.during * b.during)"


def book(room: int, start: int, end: int) -> str:
    return f"insert into booking (room, during) values ({room}, '[{start},{end})')"


def race(clients: list[Client], statements: list[str]) -> list[str]:
    """Runs one statement in each session at the same time, and returns all output."""
    for client, statement in zip(clients, statements, strict=True):
        client.send(statement)
    return [line for client in clients for line in client.receive()]


class Exclusion(Stage):
    def compete(self, nodes: list[servers.Phantomd]) -> None:
        clients = [self.enterContext(Client(nodes[i % len(nodes)])) for i in range(16)]
        for room, level in enumerate(["read committed", "repeatable read", "serializable"]):
            bookings = [f"begin isolation level {level}; {book(room, i, 20 + i)}; do 'begin perform pg_sleep(0.05); end'; commit" for i in range(16)]
            self.assertEqual(race(clients, bookings), ["23P01", "25P02"] * 15)
        self.assertEqual(race(clients, [f"{book(3, i, 20 + i)} on conflict do nothing returning room" for i in range(16)]), ["3"])
        # No transaction ends before all have booked, so any wait would time out.
        self.assertEqual(race(clients, [f"begin; set local lock_timeout = '5s'; {book(4, i, i + 1)}" for i in range(16)]), [])
        self.assertEqual(race(clients, ["commit"] * 16), [])
        self.assertEqual(self.sql(nodes[0], "select count(*) from booking"), ["20"])

        self.assertEqual(race(clients[:2], [f"begin; {book(5, i, i + 1)}" for i in range(2)]), [])
        self.assertEqual(race(clients[:2], [f"{book(5, 1 - i, 2 - i)}; rollback" for i in range(2)]), ["40P01"])
        for node in nodes:
            self.refused(node, "copy booking (room, during) from stdin;\n6\t[1,5)\n6\t[4,6)\n\\.\n", "23P01")

        dice = random.Random(1)

        def change() -> str:
            start = dice.randrange(40)
            row = f"where room = 7 and during @> {dice.randrange(40)}"
            insert = book(7, start, start + 3)
            return dice.choice([insert, insert, f"update booking set during = '[{start},{start + 4})' {row}", f"delete from booking {row}"])

        for _ in range(15):
            self.assertLessEqual(set(race(clients, [change() for _ in clients])), {"23P01", "40P01"})
            self.assertEqual(self.sql(nodes[0], OVERLAPS), ["0"])
        self.assertEqual(self.sql(nodes[0], "select * from phantomdb_check()"), [])

    def test_one_server(self) -> None:
        server = self.start("server")
        self.sql(server, TABLE)
        self.compete([server])

    def test_any_node_of_a_sharded_cluster(self) -> None:
        nodes = servers.cluster(PHANTOMD, self.folder, "--set", "phantomdb.on_follower=serve", "--http", "", *servers.STEADY)
        leader = self.leader_of(nodes)
        self.sql(leader, f"{TABLE}; select phantom.set_goal('copies', '1')")
        self.eventually(leader, "select count(*) > 0 from phantom.shards", ["t"])
        self.sql(leader, "select phantom.split('booking', 40)")
        self.eventually(leader, "select max(cardinality(nodes)) from phantom.shards", ["1"])
        self.compete(nodes)

    def test_a_prepared_transaction_keeps_its_intervals_across_a_crash(self) -> None:
        server = self.start("server", "--set", "max_prepared_transactions=2")
        self.sql(server, f"{TABLE}; begin; {book(1, 10, 20)}; prepare transaction 'p'")
        crash(server)
        client = self.enterContext(Client(server))
        self.assertEqual(client(f"set lock_timeout = '20ms'; {book(1, 20, 30)}; {book(1, 5, 11)}; reset lock_timeout"), ["55P03"])
        client.send(book(1, 5, 11))
        self.eventually(server, "select granted from pg_locks where relation = 'apart'::regclass order by 1", ["f", "t"])
        self.sql(server, "commit prepared 'p'")
        self.assertEqual(client.receive(), ["23P01"])

    def test_a_dump_restores_the_constraint(self) -> None:
        server = self.start("server")
        self.sql(server, f"{TABLE}; alter table booking add exclude ((id % 9) with =) where (room > 0) deferrable; {book(1, 1, 5)}")
        dump = subprocess.check_output(["pg_dump", f"postgresql://postgres@127.0.0.1:{server.port}/postgres"], text=True)
        self.sql(server, "create database restored")
        self.sql(server, dump, database="restored")
        self.refused(server, book(1, 4, 6), "23P01", database="restored")
        description = self.sql(server, "\\t off\n\\pset format aligned\n\\d booking", database="restored")
        self.assertIn('    "apart" EXCLUDE USING gist (room WITH =, during WITH &&)', description)
        definitions = "select pg_get_constraintdef(oid) from pg_constraint order by conname"
        self.assertEqual(self.sql(server, definitions, database="restored"), self.sql(server, definitions))


if __name__ == "__main__":
    main()
