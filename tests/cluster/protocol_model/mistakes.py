"""Lists the planted mistakes by the rule or section of docs/internals/groups.md that each one breaks.

Each mistake has a seed that exposes it in one region. After a change of the model, `run.py --search 10000` prints
replacements for the seeds that no longer do.
"""

MISTAKES = {
    # Rule 1
    "new_oracle_trusts_its_clock": 0,
    "deposed_oracle_answers": 30,
    "snapshot_from_own_clock": 0,
    "joins_request_in_flight": 1052,
    # Rule 2
    "commit_ignores_times_seen": 3,
    "commit_ignores_earlier_transactions": 26,
    "outcome_does_not_raise_time": 471,
    # Rule 3
    "read_does_not_raise_time": 0,
    "read_ignores_entries_in_flight": 11,
    "read_skips_barrier": 0,
    # Rule 4
    "read_ignores_prepared": 0,
    "newest_read_ignores_prepared": 0,
    "late_outcome_always_visible": 5,
    # Rule 5
    "new_leader_skips_oracle": 36,
    # "DDL"
    "ddl_in_root_only": 0,
    "no_catalog_version_check": 0,
    # "Locks and commits"
    "locked_groups_stay_out": 34,
    "read_groups_stay_out": 10,
    "validation_ignores_prepared": 40,
    "prepared_reads_unprotected": 10,
    "new_leader_forgets_locks": 5,
    "acknowledges_first_vote": 1,
    "own_time_is_commit_time": 0,
    "votes_by_entry": 29,
    "recovery_without_refusal": 8,
    "aborts_on_timeout": 0,
    "outcome_forgotten_at_once": 0,
    "outcome_forgotten_before_client": 95,
    "hand_over_without_lock": 3,
    "hand_over_without_new_time": 13,
    # "The root group and the others"
    "read_trusts_the_map": 4,
    "lock_trusts_the_map": 3,
    "validation_ignores_owner": 1375,
    # The snapshot barrier, which barrier.py describes
    "no_snapshot_barrier": 39,
    "broken_hold_accepted": 248,
    "epoch_not_confirmed": 47,
    "release_does_not_raise_time": 39,
    "oracle_asked_before_holds": 819,
    "prepare_ignores_holds": 3108,
    "reads_uncovered_group": 99,
    "duplicate_restores_hold": 819,
}

# These mistakes have no effect in one region. Their seeds are for `--regions 3`.
REGION_MISTAKES = {
    "adopts_foreign_time_at_once": 92,
    "decides_before_oracles_pass": 518,
    "unasked_region_not_checked": 0,
    "check_ignores_prepared": 823,
    "check_skips_barrier": 10,
    "any_vote_passes_oracle": 2551,
}
