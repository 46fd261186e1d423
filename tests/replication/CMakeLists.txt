# replication.feeds           phantom.changes on real servers that are killed, and on clusters that lose their leader.
# replication.subscriptions   one way, both ways and in a ring; conflicts, rejected rows, kills.
# replication.nodes           reads on followers at a known time; joining by several addresses and by a name.
# replication.any_node        writes on nodes that do not lead: numbers, waits, definitions, sessions that outlive leaders.
# replication.spread          queries over shards that are ranges of keys answer as a single server.
# replication.regions         goals, lost regions, draining and replacement of voters.
# replication.shards          the goal copies: shards turned on under load, split, moved, drained, wiped and lost; options of tables.
# replication.legacy_shards   the stored cluster of an earlier release serves and converts its shards.
# replication.reservations    reservable columns: competing clients, kills, a full disk, another leader.
# replication.amounts         reservable columns add up between databases.
# replication.remote_rows     reading and writing rows of other nodes.
# replication.pipelines       statements of one batch share their calls for such rows.
# replication.logical         slots, pgoutput and exported snapshots, with PostgreSQL's subscriber, pg_recvlogical and pg_dump.
# replication.growing         a server or a backup becomes a cluster, online and at a start, with kills; defaults of new clusters.
# replication.group_transactions   transactions, snapshots and DDL over several Raft groups, through kills; calls of a write.
# replication.group_features   large and prepared transactions, backups, subscriptions and maintenance with several groups.
# replication.group_feeds     change feeds and transaction outcomes in all Raft groups, through moves, kills and restores.
# replication.group_sagas     sagas in all Raft groups, through moves, kills and restores; their locks and definitions.
# replication.group_readers   old snapshots after a drain; local reads without a majority.
# replication.rebalancing     shards move between Raft groups under load and through kills.
# replication.group_placement      which Raft groups exist, where their replicas are, and where new tables go.
# replication.group_queries   queries over Raft groups answer as a single server; their calls; alerts about groups.
# replication.group_hosts     a node with several groups hands them over when it stops, and starts without their files.
# replication.lost_groups     groups with one replica lose their node or their files; lock waits in groups of other nodes.
# replication.point_in_time   the WAL archive of a cluster through kills and moves; restores from it, and what they refuse.
# replication.commit_outcomes   a commit that reports 40001 after a failover was not made, and no statement is applied twice.
# replication.host_faults     a broken link is relayed, and a wrong clock does not move the cluster's time.
# replication.group_order     SERIALIZABLE snapshots and sequences agree with real time; moves and splits let writers end.
# replication.group_rebuilds  the check before a node stops; groups are rebuilt from one replica, and the others fenced.
# replication.older_copies    a node on an older copy of its directory stops, and so does one whose commits the leader lacks.
add_server_suites(default point_in_time group_queries group_placement rebalancing growing group_features group_feeds group_sagas
                  group_readers group_transactions group_hosts lost_groups feeds subscriptions nodes any_node regions shards legacy_shards
                  remote_rows pipelines spread reservations amounts logical commit_outcomes host_faults group_order group_rebuilds
                  older_copies)

# replication.group_kills       large and prepared transactions in three Raft groups through kills and moves.
# replication.rolling_upgrade   a cluster of release b736400 is upgraded node by node.
# replication.rolling_upgrade_groups   the same from release edef1d18, with Raft groups.
add_server_suites(long group_kills)
set(upgrades rolling_upgrade rolling_upgrade_groups)
set(earlier_releases b736400 edef1d18)
foreach(name release IN ZIP_LISTS upgrades earlier_releases)
    add_suite(replication.${name} long NEEDS phantomd LOCK build TIMEOUT 3600
              COMMAND sh -c "earlier=$(\"$0\" ${release}) && exec \"$@\" \"$earlier\"" "${PROJECT_SOURCE_DIR}/tools/build_release"
                      "${Python3_EXECUTABLE}" -B "${CMAKE_CURRENT_SOURCE_DIR}/${name}.py" "${PROJECT_BINARY_DIR}")
endforeach()
