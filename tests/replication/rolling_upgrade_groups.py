#!/usr/bin/env python3
"""A cluster with Raft groups is upgraded from an earlier release node by node, under load. docs/internals/groups.md.

    rolling_upgrade_groups.py BUILD_FOLDER "$(tools/build_release edef1d18)"

This test is in the long tier. rolling_upgrade.py starts from a release without Raft groups.
"""

import pathlib
import sys

from rebalancing import DOCUMENTS, SUMS, TABLES, WHOLE, Rebalancing
from stage import PHANTOMD, main, servers

EARLIER = pathlib.Path(sys.argv.pop(1)).resolve()


class Upgrade(Rebalancing):
    def test_nodes_of_both_versions_serve_transactions_over_several_groups(self) -> None:
        self.nodes = dict(enumerate(servers.cluster(EARLIER, self.folder, "--http", "", *self.options), 1))
        self.sql(self.nodes[1], TABLES)
        self.documents = self.sql(self.nodes[1], DOCUMENTS)
        self.spread_over(3)

        for upgraded in self.nodes.values():
            with self.transferring(1, 2, 3, may_fail=True):
                self.check_rows(upgraded)
                upgraded.command[0] = str(PHANTOMD)
                upgraded.restart()
                self.eventually(upgraded, SUMS, WHOLE)
                for node in self.nodes.values():
                    self.check_rows(node)
            # Each node must also commit a transaction while the versions are mixed.
            for node in self.nodes.values():
                self.eventually(node, "update accounts set filler = md5(filler) where id % 500 = 0; select 'done'", ["done"])

        with self.transferring(1, 2, 3, may_fail=True):
            self.spread_over(2)
        for node in self.nodes.values():
            self.check_rows(node)


if __name__ == "__main__":
    main()
