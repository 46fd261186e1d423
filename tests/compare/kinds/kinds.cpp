#include "compare/kinds/kinds.hpp"

#include <stdexcept>

namespace phantomdb::compare {

std::vector<kind> const& kinds() {
    static std::vector<kind> const all{
        {"insert values", insert_values},
        {"insert query", insert_query},
        {"upsert", upsert},
        {"update", update_rows},
        {"update keys", update_keys},
        {"update from", update_from},
        {"update from one", update_from_one},
        {"merge", merge_rows, place::alone},
        {"delete", delete_rows},
        {"delete using", delete_using},
        {"delete using one", delete_using_one},
        {"change in cte", change_in_cte},
        {"move rows", move_rows},
        {"select joined", select_joined},
        {"select subqueries", select_subqueries},
        {"select nested", select_nested, place::alone},
        {"select ordered", select_ordered},
        {"select distinct", select_distinct},
        {"select aggregates", select_aggregates},
        {"select windows", select_windows},
        {"select set operation", select_set_operation},
        {"select cte", select_cte},
        {"select recursive", select_recursive},
        {"select for update", select_for_update},
        {"parameters in query", parameters_in_query},
        {"parameters in change", parameters_in_change},
        {"execute prepared", execute_prepared},
        {"transaction", transaction, place::alone},
        {"cursor", cursor, place::alone},
        {"wait for rows", wait_for_rows, place::alone},
        {"wait for key", wait_for_key, place::alone},
        {"wait for reference", wait_for_reference, place::alone},
        {"take from queue", take_from_queue, place::alone},
        {"read old rows", read_old_rows, place::alone},
        {"recheck two sessions", recheck_two_sessions, place::alone},
        {"recheck three sessions", recheck_three_sessions, place::alone},
        {"wait in chain", wait_in_chain, place::alone},
        {"merge after wait", merge_after_wait, place::alone},
        {"wait for table", wait_for_table, place::alone},
        {"modifying ctes", modifying_ctes, place::alone},
        {"lateral unions", lateral_unions, place::alone},
        {"volatile calls", volatile_calls, place::alone},
        {"alter several clauses", alter_several_clauses, place::alone},
        {"alter with pending checks", alter_with_pending_checks, place::alone},
        {"create index", create_index, place::in_transaction},
        {"drop index", drop_index, place::in_transaction},
        {"add column", add_column, place::in_transaction},
        {"drop column", drop_column, place::in_transaction},
        {"alter column", alter_column, place::in_transaction},
        {"add constraint", add_constraint, place::in_transaction},
        {"truncate", truncate, place::in_transaction},
        {"set access method", set_access_method, place::in_transaction},
        {"drop table", drop_table, place::in_transaction},
        {"rename", rename, place::in_transaction},
        {"use view", use_view, place::in_transaction},
        {"table from query", table_from_query, place::in_transaction},
    };
    return all;
}

kind const& kind_named(std::string_view name) {
    std::vector<std::string> names;
    for (kind const& candidate : kinds()) {
        if (candidate.name == name) return candidate;
        names.emplace_back(candidate.name);
    }
    throw std::invalid_argument("there is no kind \"" + std::string(name) + "\"; the kinds are: " + listed(names));
}

}  // namespace phantomdb::compare
