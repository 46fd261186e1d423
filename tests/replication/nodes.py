"""Reads on followers at a known time, and ways to join a cluster: docs/operations/clusters.md."""

import os
import subprocess

from stage import PHANTOMD, Stage, main, servers


def peer_port(node):
    number = node.command[node.command.index("--node-id") + 1]
    peers = dict(entry.split("=") for entry in node.command[node.command.index("--peers") + 1].split(","))
    return int(peers[number].split(":")[1])


class Nodes(Stage):
    def test_a_follower_that_is_cut_off_answers_as_long_as_it_is_fresh_enough(self):
        nodes = self.cluster()
        leader = self.leader_of(nodes)
        follower = next(node for node in nodes if node is not leader)
        [written] = self.sql(leader, "create table t (a int); insert into t values (1); select clock_timestamp()")
        self.assertEqual(self.sql(follower, f"select a, phantom.read_time() > '{written}' from t"), ["1|t"])
        [asked] = self.sql(follower, "select clock_timestamp()")
        for node in nodes:
            if node is not follower:
                node.pause()
        read = f"set phantomdb.cluster_timeout = 100; select a, phantom.read_time() between '{written}' and '{asked}' from t"
        self.assertEqual(self.sql(follower, f"set phantomdb.max_staleness = '1h'; {read}"), ["1|t"])
        self.assertEqual(self.sql(follower, f"set phantomdb.max_staleness = '1h'; begin isolation level repeatable read; {read}"), ["1|t"])
        self.refused(follower, f"set phantomdb.max_staleness = '1ms'; {read}", "57P03")
        self.refused(follower, read, "57P03")
        self.assertEqual(self.sql(follower, f"set phantomdb.read_consistency = local; {read}"), ["1|"])

    def test_one_living_address_among_several_is_enough_to_join(self):
        nodes = self.cluster()
        own = f"127.0.0.1:{servers.free_port()}"
        self.sql(self.leader_of(nodes), "create table t (a int); insert into t values (1)")
        joined = self.start("node4", "--node-id", "4", "--cluster-listen", own, "--join",
                            f"127.0.0.1:{servers.free_port()},{own},127.0.0.1:{peer_port(nodes[1])}")
        self.eventually(joined, "table t; select count(*) from phantom.cluster where role <> 'learner'", ["1", "4"])

    def test_a_name_may_stand_for_several_nodes_the_new_one_among_them(self):
        if os.getuid() != 0 or subprocess.run(["unshare", "--mount", "true"], check=False).returncode != 0:
            self.skipTest("a hosts file of its own needs root")
        port = servers.free_port()
        first = self.start("node1", "--node-id", "1", "--peers", f"1=127.0.0.3:{port}")
        self.sql(self.leader_of([first]), "create table t (a int); insert into t values (1)")
        hosts, program = self.folder / "hosts", self.folder / "phantomd"
        hosts.write_text("".join(f"127.0.0.{number} localhost\n" for number in (1, 2, 3)))
        program.write_text(f"""#!/bin/sh\nexec unshare --mount sh -c 'mount --bind {hosts} /etc/hosts && exec {PHANTOMD} "$@"' - "$@"\n""")
        program.chmod(0o755)
        joined = servers.Phantomd(program, self.folder / "node2", "--node-id", "2", "--cluster-listen", f"127.0.0.1:{port}", "--join", f"localhost:{port}")
        self.eventually(joined, "table t; select address from phantom.cluster order by node", ["1", f"127.0.0.3:{port}", f"127.0.0.1:{port}"])


if __name__ == "__main__":
    main()
