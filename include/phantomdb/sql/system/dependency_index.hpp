/// @file Defines `dependency_index`, by which `pg_depend` is read for one object. Private to the library.
#pragma once

#include <phantomdb/sql/session/system_rows.hpp>

#include <map>
#include <memory>

namespace phantomdb::sql {

/// All rows of `pg_depend` for one state of the catalog. Any stored expression may name an object, so finding its
/// dependents takes a walk over all of them. A session therefore keeps the result until the next DDL statement.
class dependency_index {
public:
    using filler = void (*)(system_rows&);

    static dependency_index const& of(session_context& session, filler fill) {
        if (!session.dependencies || session.dependencies->catalog_.lock() != session.context().catalog)
            session.dependencies = std::make_shared<dependency_index const>(session, fill);
        return *session.dependencies;
    }

    dependency_index(session_context& session, filler fill) : catalog_(session.context().catalog) {
        system_rows all(session, rows_);
        fill(all);
        for (std::size_t row = 0; row < rows_.size(); ++row) {
            for (std::size_t const column : {objid, refobjid})
                by_key_.insert({{column, rows_.at(row, column).value.i}, row});
        }
    }

    void add_matches(system_rows& into) const {
        for (auto [match, end] = by_key_.equal_range({into.key()->column, into.key()->value.i}); match != end;
             ++match) {
            auto const cell = [&, row = match->second](std::size_t column) { return rows_.at(row, column); };
            into.add(cell(0), cell(1), cell(2), cell(3), cell(4), cell(5), cell(6));
        }
    }

private:
    static constexpr std::size_t objid = 1, refobjid = 4;

    std::weak_ptr<schema::catalog const> catalog_;
    exec::tuple_store rows_{std::vector<sql_type>{{type_id::oid},
                                                  {type_id::oid},
                                                  {type_id::int4},
                                                  {type_id::oid},
                                                  {type_id::oid},
                                                  {type_id::int4},
                                                  {type_id::char_}}};
    std::multimap<std::pair<std::size_t, std::int64_t>, std::size_t> by_key_;
};

}  // namespace phantomdb::sql
