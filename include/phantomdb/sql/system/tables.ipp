#include <phantomdb/sql/monitor/view_rows.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/system/tables.hpp>

namespace phantomdb::sql {

namespace {

template <class Visit>
void each_system_table(Visit const& visit) {
    for (auto const& table : pg_catalog_tables()) visit(table);
    for (auto const& table : statistics_tables()) visit(table);
    for (auto const& table : built_in_tables()) visit(table);
    for (auto const& table : information_schema_tables()) visit(table);
    for (auto const& table : saga_tables()) visit(table);
    for (auto const& table : cluster_tables()) visit(table);
    for (auto const& table : replication_tables()) visit(table);
    for (auto const& table : monitor::views()) visit(table);
}

}  // namespace

exec::row_producer producer_of(session_context& session, schema::table_descriptor const& table) {
    void (*fill)(system_rows&) = nullptr;
    each_system_table([&](system_table const& one) {
        if (one.id == table.id) fill = one.fill;
    });
    return [&session, fill](exec::tuple_store& into, exec::system_key const* key) {
        if (!fill) return;
        system_rows rows(session, into, key);
        fill(rows);
    };
}

}  // namespace phantomdb::sql
