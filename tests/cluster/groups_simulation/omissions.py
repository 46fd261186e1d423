"""Lists the omissions that find_omissions.py plants in a copy of the source, and that the simulation must detect.

An edit replaces text that occurs exactly once in a file. In the new text, OMIT is true while its omission is planted.
Without any omission, the edited code must behave as the original does.

The rules about several oracles have no omission here, because a cluster has one oracle.
"""
from typing import NamedTuple


class Edit(NamedTuple):
    file: str  # It is relative to include/phantomdb.
    old: str
    new: str


def replace(file: str, old: str, new: str) -> Edit:
    """A file without a folder is in cluster/groups."""
    return Edit(file if "/" in file else "cluster/groups/" + file, old, new)


def skip(file: str, statement: str) -> Edit:
    """Leaves out the statement that begins with this text."""
    return replace(file, statement, "if (!OMIT) " + statement)


def falsify(file: str, condition: str) -> Edit:
    return replace(file, condition, f"(!OMIT && {condition})")


def ignore_time_of(request_kind: str) -> Edit:
    """Every request carries its sender's time, so a rule about one kind's time has to be left out here too."""
    statement = "time_->raise(asked.time);\n    group_reply reply;"
    return replace("node.ipp", statement, f"if (!OMIT || asked.kind != group_request_kind::{request_kind}) {statement}")


OMISSIONS: dict[str, list[Edit]] = {
    # ---- the oracle and snapshots ----
    "new_oracle_trusts_its_clock": [skip("replica.ipp", "if (group_ == root_group) node_.time().raise(")],
    "deposed_oracle_answers": [
        replace("oracle.ipp", "node_.root().close_below(time, epoch)",
                "OMIT ? node_.root().history().position() : node_.root().close_below(time, epoch)")],
    "snapshot_from_own_clock": [
        replace("snapshot.ipp", "issued_time const issued = ordered ?",
                "if (OMIT) node_.time().raise(std::max(node_.time().now() + 1, node_.root().shard().wall_time()));"
                "issued_time const issued ="
                " OMIT ? issued_time{node_.time().now(), node_.root().history().position()} : ordered ?")],
    "joins_request_in_flight": [
        replace("oracle.ipp", "first_usable = last_sent_ + 1;", "first_usable = last_sent_ + (OMIT && last_ended_ < last_sent_ ? 0 : 1);")],
    # One oracle has issued every time that a session can name. The nearest omission is not to go above those times.
    "session_forgets_its_time": [replace("oracle.ipp", "of_feeds) + count", "of_feeds) + (OMIT ? 0 : count)")],

    # ---- the time of a group ----
    "commit_ignores_times_seen": [skip("replica_orders.ipp", "node_.time().raise(order.time);")],
    # A node keeps one time for all its sessions. A commit carries it, and the replies to reads raise it.
    "commit_ignores_earlier_transactions": [skip("part.hpp", "order.locks.time = node_->time().now();")],
    "commit_ignores_earlier_reads": [skip("node.ipp", "time_->raise(reply.time);")],
    "read_does_not_raise_time": [
        ignore_time_of("read"),
        replace("replica.ipp", "close_below(time, epoch)", "close_below(OMIT ? 0 : time, epoch)")],
    "outcome_does_not_raise_time": [
        ignore_time_of("outcome"),
        skip("replica_orders.ipp", "node_.time().raise(request.commit_time.value_or(0));")],
    "new_leader_skips_oracle": [skip("replica_orders.ipp", "node_.await_root(node_.times().issue().barrier);")],

    # ---- reads ----
    "read_ignores_entries_in_flight": [replace("replica.ipp", "await_position(proposed,", "await_position(OMIT ? 0 : proposed,")],
    "read_skips_barrier": [replace("replica.ipp", "        catch_up();", "if (!OMIT || group_ == root_group) catch_up();")],
    "read_ignores_prepared": [
        replace("history.ipp", "if (!overlaps(commit->writes)) continue;",
                "if (OMIT && time != newest_time && commit->state == commit_state::prepared) continue;"
                "if (!overlaps(commit->writes)) continue;")],
    "newest_read_ignores_prepared": [
        replace("replica.ipp", "return wanted.overlaps(writes);",
                "return !(OMIT && opened.time == newest_time) && wanted.overlaps(writes);")],
    "late_outcome_always_visible": [replace("history.ipp", "commit->commit_time < time", "(OMIT || commit->commit_time < time)")],

    # ---- participants and validation ----
    "locked_groups_stay_out": [skip("transaction_commit.ipp", "if (locks_in(owner, group) > 0) orders.try_emplace(group);")],
    "read_groups_stay_out": [
        replace("transaction_commit.ipp", "for (auto const& [group, read] : snapshot->reads()) {",
                "for (auto const& [group, read] : snapshot->reads()) { if (OMIT && !orders.contains(group)) continue;")],
    "validation_ignores_prepared": [
        falsify("mvcc/commit_queue.ipp", "other->may_be_committed"),
        skip("mvcc/commit_queue.ipp", "refuse_if_read(footprint->reads, other->writes,")],
    "prepared_reads_unprotected": [skip("mvcc/commit_queue.ipp", "refuse_if_read(other->reads, writes,")],
    "new_leader_forgets_locks": [
        replace("mvcc/held_transactions.hpp", "highest = std::max(highest, label.transaction);",
                "highest = std::max(highest, label.transaction);"
                "if (OMIT && made->footprint) { queue_.protect_again(made->footprint); continue; }")],

    # ---- the commit point and recovery ----
    "acknowledges_first_vote": [
        replace("two_phase.ipp", "if (!*decided) std::rethrow_exception(*failure);",
                "if (!*decided && !(OMIT && votes.front() != 0)) std::rethrow_exception(*failure);")],
    "own_time_is_commit_time": [
        replace("replica_orders.ipp", "commit_record{state, request.commit_time.value_or(0),",
                "commit_record{state, OMIT ? record->time : request.commit_time.value_or(0),")],
    # A refusal and a prepare take one lock, so they cannot pass each other in the log. This prepare ignores a refusal.
    "votes_by_entry": [replace("replica_orders.ipp", "stored_record(order.id) ||", "(!OMIT && stored_record(order.id)) ||")],
    "recovery_without_refusal": [skip("replica_orders.ipp", "commit_records(std::move(batch), epoch);")],
    "aborts_on_timeout": [
        replace("two_phase.ipp", "resolution{std::ranges::max(votes)} :", "resolution{std::ranges::max(votes)} : OMIT ? resolution{} :")],
    "outcome_forgotten_at_once": [
        replace("replica_orders.ipp", "batch.erase(mvcc::held_label_key(name));",
                "if (OMIT) batch.erase(request.id.record_key()); batch.erase(mvcc::held_label_key(name));")],
    "outcome_forgotten_before_client": [
        falsify("two_phase.ipp", "id.number >= process->second")],

    # ---- DDL ----
    "definition_in_root_only": [
        replace("transaction.ipp", "if (!is_granted || group == root_group) continue;",
                "if (OMIT || !is_granted || group == root_group) continue;")],
    "no_catalog_version_check": [skip("transaction.ipp", "if (!order.reads) check_tables(")],

    # ---- ownership and moves ----
    "read_trusts_the_map": [replace("replica.ipp", "result.is_moved = ", "result.is_moved = !OMIT && ")],
    "lock_trusts_the_map": [
        falsify("replica_orders.ipp", "stored_number(newest, ownership_key(claim.number)) != claim.generation")],
    "validation_ignores_owner": [skip("transaction_commit.ipp", "for (shard_claim const& claim : read.claims)")],
    "hand_over_without_lock": [skip("mover.ipp", "lock_out_writers(transaction, change, shards, patience);")],
    "hand_over_without_new_time": [skip("transaction_commit.ipp", "if (commit.hands_over()) node_.times().issue();")],

    # ---- the rules for short paths, waiting locks, unlocked writes and late messages ----
    "outcome_to_all_at_once": [falsify("two_phase.ipp", "decided && others.front() == root_group")],
    "attempt_trusts_its_reads": [falsify("replica_orders.ipp", "(row && row->lsn > order.reads->position)")],
    "read_trusts_any_leader": [replace("replica.ipp", "bool const is_trusted = ", "bool const is_trusted = OMIT || ")],
    "locks_without_writes_stay_unconfirmed": [falsify("transaction.ipp", "confirmed_epoch(group) != epoch")],
    "deadlocks_across_groups_stay": [skip("node.ipp", "deadlocks_->tick();")],
    "unlocked_writes_overtake": [skip("replica_orders.ipp", "await_earlier_writers(history_,")],
    "failed_prepare_keeps_its_lock": [skip("replica_orders.ipp", "if (caller.owner != nullptr) shard().locks().release_since(")],
    "late_prepare_is_accepted": [
        falsify("replica_orders.ipp", "node_.commits().is_forgotten(order.id)"),
        falsify("replica_orders.ipp", "may_have_expired(shard(), order.id)")],
    "forgotten_commit_counts_as_aborted": [skip("two_phase.ipp", "if (process == finished_below.end()) expired[")],
    "lost_commit_counts_as_aborted": [
        replace("history.ipp", "if (mark.ends_with(", "if (!OMIT && mark.ends_with(")],
    "outcome_passes_loss": [replace("replica_orders.ipp", "> known_losses)", "> known_losses && !OMIT)")],
    "serializable_skips_barrier": [replace("snapshot.ipp", "= needs_barrier_ ?", "= !OMIT && needs_barrier_ ?")],
    "open_snapshots_are_not_reported": [skip("snapshot_reports.ipp", "needs.times.insert(one.time);")],
    "mark_must_end_its_batch": [
        replace("cluster/coordinator.hpp", "entry->second->mark == key", "entry->second->mark == key && (!OMIT || batch.bytes.ends_with(key))")],
    "attempt_reports_torn_reads": [falsify("attempt_errors.hpp", "!depends_on_rows(failure)")],
    "large_commit_gets_no_time": [skip("two_phase.ipp", "await_other_prepares(id, participants[i], round);")],
}

# Few ordinary seeds reach these rules, so the search for them simulates only rebuilds.
REBUILD_OMISSIONS = {
    "survivor_lacks_outcomes": [skip("rebuild.ipp", "outcomes.put(")],
    "gap_ignores_undecided": [replace("rebuild.ipp", "survivor.oldest_undecided", "OMIT ? newest_time : survivor.oldest_undecided")],
    "unapplied_outcomes_are_ignored": [replace("commit_trace.ipp", "if (request.needs_leader ||", "if (OMIT || request.needs_leader ||")],
    "late_refusal_aborts": [replace("two_phase.ipp", "if (has_doubtful_refusal ||", "if ((!OMIT && has_doubtful_refusal) ||")],
    "lost_vote_counts": [replace("two_phase.ipp", "&& !is_slow;", "&& (OMIT || !is_slow);")],
    "old_snapshot_reads_survivor": [replace("replica.ipp", "time >= rebuild->gap_to", "OMIT || time >= rebuild->gap_to")],
    "lost_record_counts_as_aborted": [skip("replica_orders.ipp", "if (auto const rebuild = find_rebuild(")],
    "report_trusts_any_replica": [skip("node.ipp", "if (request.needs_leader)")],
    "survivor_keeps_old_shards": [skip("rebuild_repair.hpp", "restore_ownership(group, *map);")],
}
OMISSIONS |= REBUILD_OMISSIONS
