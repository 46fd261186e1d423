#include "compare/kinds/kinds.hpp"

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

}  // namespace phantomdb::compare
