"""Statements that a client sends in one batch share their calls for rows of other nodes: docs/guides/query-tuning.md."""

import signal
import socket
import struct

from stage import PHANTOMD, Stage, main, servers

CALLS = "select value from phantom.metrics where name = 'phantomdb_cluster_group_calls_total'"
TABLE = """
create table accounts (bank varchar(9), id bigint, name text unique, balance int, primary key (bank, id));
insert into accounts select 'first', i, 'name ' || i, i from generate_series(1, 3000) i
"""
STATEMENTS = {
    "add": "update accounts set balance = balance + $2 where bank = 'first' and id = $1::int returning balance",
    "show": "select balance from accounts where bank = $1 and id = $2",
    "find": "select balance from accounts where name = $1",
    "close": "delete from accounts where bank = 'first' and id = $1 returning balance",
    "share": "select 1 / $1::int",
    "hurry": "set local statement_timeout = 500",
    "guest": "set role guest",
}


def message(kind, body=b""):
    return kind + struct.pack("!i", len(body) + 4) + body


class Pipeline:
    """Sends a batch in one write, which drivers do not promise."""

    def __init__(self, wire):
        self.wire, self.replies = wire, wire.makefile("rb")
        self.exchange(message(b"", struct.pack("!i", 3 << 16) + b"user\0postgres\0\0"))
        self.exchange(b"".join(message(b"P", f"{name}\0{text}\0\0\0".encode()) for name, text in STATEMENTS.items()) + message(b"S"))

    def __call__(self, *statements):
        """Each is a name and parameters. Gives the first column of the rows, and the SQLSTATE of an error."""
        batch = b""
        for name, *parameters in statements:
            values = b"".join(struct.pack("!i", -1) if one is None else struct.pack("!i", len(str(one))) + str(one).encode() for one in parameters)
            batch += message(b"B", f"\0{name}\0\0\0".encode() + struct.pack("!h", len(parameters)) + values + b"\0\0") + message(b"E", bytes(5))
        return self.exchange(batch + message(b"S"))

    def exchange(self, batch):
        self.wire.sendall(batch)
        said, kind = [], None
        while kind != b"Z":
            kind, length = struct.unpack("!ci", self.replies.read(5))
            body = self.replies.read(length - 4)
            if kind == b"D":
                said.append(int(body[6:]))
            elif kind == b"E":
                said.append(body.partition(b"\0C")[2][:5].decode())
        return said


class Pipelines(Stage):
    def setUp(self):
        super().setUp()
        nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", "--set", "phantomdb.on_follower=serve", *servers.STEADY)
        self.node = self.leader_of(nodes)
        self.holder = next(node for node in nodes if node is not self.node)
        number = nodes.index(self.holder) + 1
        self.sql(self.node, f"{TABLE}; select phantom.set_goal('copies', '1')")
        self.eventually(self.node, "select max(cardinality(nodes)) = 1 and bool_and(state = 'settled') from phantom.shards", ["t"])
        move = f"select count(phantom.move_shard(shard, nodes[1], {number})) from phantom.shards where state = 'settled' and nodes[1] <> {number}"
        self.eventually(self.node, f"{move}; select bool_and(state = 'settled' and nodes[1] = {number}) from phantom.shards", ["0", "t"])
        self.run_batch = Pipeline(self.enterContext(socket.create_connection(("127.0.0.1", self.node.port), timeout=100)))
        self.enterContext(self.run_batch.replies)

    def check(self, statements, wanted):
        """Only statements that read one snapshot can share calls."""
        self.assertEqual(self.run_batch(*statements), wanted)
        self.run_batch.exchange(message(b"Q", b"begin isolation level repeatable read; select id from accounts limit 1\0"))
        [before] = self.sql(self.node, CALLS)
        self.assertEqual(self.run_batch(*statements), wanted)
        self.run_batch.exchange(message(b"Q", b"commit\0"))
        self.assertLess(int(self.sql(self.node, CALLS)[0]) - int(before), len(statements) // 3)

    def test_a_batch_shares_its_calls_and_answers_as_without(self):
        self.assertEqual(self.run_batch(*(("add", i, 1) for i in range(1, 601))), list(range(2, 602)))
        self.check([("show", "first", i) for i in range(601, 701)], list(range(601, 701)))
        self.check([("find", f"name {i}") for i in range(701, 801)], list(range(701, 801)))
        self.assertEqual(self.run_batch(*(("add", i, 0) for i in range(3001, 3101))), [])

        own_changes = ("add", 900, 5), ("show", "first", 900), ("close", 900), ("find", "name 900"), ("show", None, 901), ("add", 901, 1)
        self.assertEqual(self.run_batch(*own_changes), [905, 905, 905, 902])
        for wrong, state in (("add", "x", 1), "22P02"), (("unknown", 1), "26000"), (("add", 1), "08P01"), (("share", 0), "22012"):
            self.assertEqual(self.run_batch(("add", 910, 1), ("add", 911, 1), wrong, ("add", 912, 1)), [911, 912, state])

        # Plans from before a change of the table name other keys.
        self.sql(self.node, "alter table accounts drop constraint accounts_name_key; update accounts set balance = -id where id in (920, 921)")
        self.assertEqual(self.run_batch(("find", "name 920"), ("find", "name 921"), ("add", 921, 1)), [-920, -921, -920])

        # Only a statement that needs a silent holder fails for it.
        self.assertEqual(self.run_batch(("share", 1)), [1])
        self.holder.pause()
        self.assertEqual(self.run_batch(("hurry",), ("share", 1), ("add", 930, 1), ("add", 931, 1)), [1, "57014"])
        self.holder.process.send_signal(signal.SIGCONT)
        self.assertEqual(self.run_batch(("add", 930, 1), ("add", 931, 1)), [931, 932])

        # Who may not read a table learns nothing from the number of calls either.
        self.sql(self.node, "create role guest")
        self.assertEqual(self.run_batch(("show", "first", 1), ("guest",)), [2])
        [before] = self.sql(self.node, CALLS)
        for i in range(1000, 1200, 2):
            self.assertEqual(self.run_batch(("show", "first", i), ("show", "first", i + 1)), ["42501"])
        self.assertLess(int(self.sql(self.node, CALLS)[0]) - int(before), 50)


if __name__ == "__main__":
    main()
