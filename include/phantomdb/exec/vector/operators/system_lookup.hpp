/// @file Defines the reads of a system table by key, for scans and for lookup joins.
#pragma once

#include <phantomdb/exec/vector/listed_scan.hpp>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

namespace phantomdb::exec {

/// Holds the rows of a system table that one statement has found by one column. It produces the rows of each key once.
/// After many keys it produces the whole table instead, which is then cheaper.
class keyed_system_rows : public tuple_store {
public:
    using tuple_store::tuple_store;

    static keyed_system_rows& of(statement_state& statement, table_binding const& table, std::size_t column) {
        // The keys of CTEs are not negative, and whole system tables take those down to -first_user_id.
        auto const slot = -static_cast<query::node>((column + 1) * schema::first_user_id + table.layout->table->id);
        std::shared_ptr<void>& kept = statement.common[slot];
        if (!kept) {
            std::vector<sql_type> all;
            for (auto const& each : table.layout->table->columns) all.push_back(each.type);
            kept = std::make_shared<keyed_system_rows>(std::move(all));
        }
        return *static_cast<keyed_system_rows*>(kept.get());
    }

    /// The result is valid until the statement ends.
    std::span<std::size_t const> find(table_binding const& table, system_key const& key) {
        constexpr std::size_t most_single_keys = 64;
        std::string const wanted = text_of(key.column, key.value);
        if (auto const known = by_key_.find(wanted); known != by_key_.end()) return known->second;
        if (is_whole_) return {};
        bool const takes_all = by_key_.size() >= most_single_keys;
        std::size_t const first = size();
        table.produce(*this, takes_all ? nullptr : &key);
        decltype(by_key_) added;
        for (std::size_t row = first; row < size(); ++row) {
            if (!is_null(row, key.column)) added[text_of(key.column, at(row, key.column).value)].push_back(row);
        }
        by_key_.merge(added);
        is_whole_ = takes_all;
        return by_key_[wanted];
    }

private:
    std::string text_of(std::size_t column, datum const& value) const {
        return types()[column].id == type_id::oid ? std::to_string(value.i) : std::string(value.t);
    }

    std::unordered_map<std::string, std::vector<std::size_t>> by_key_;
    bool is_whole_ = false;
};

/// The right side of a `lookup_join`.
struct system_lookup {
    table_binding const* table;
    std::size_t key_column;
    value_list keys;
    std::vector<std::size_t> columns;
    query::node counted_node = query::none;

    struct match {
        static constexpr bool is_borrowed = true;
        system_lookup const* of;
        tuple_store const* rows;
        std::size_t row;

        nullable_datum at(std::size_t column) const {
            std::size_t const ordinal = of->columns[column];
            return ordinal < rows->types().size() ? rows->at(row, ordinal) : nullable_datum{};
        }
    };

    void prepare(dynamic_context& context, chunk const& unit) { keys.prepare(context, unit); }

    template <class Visit>
    flow_signal visit(dynamic_context& context, chunk_row const& outer, Visit&& take) {
        keyed_system_rows& rows = keyed_system_rows::of(context.shared, *table, key_column);
        count(context, &operator_counters::loops);
        for (datum const& key : keys.at(outer.number)) {
            context.call.check_cancelled();
            for (std::size_t const row : rows.find(*table, {key_column, key})) {
                count(context, &operator_counters::rows);
                if (take(match{this, &rows, row}) == flow_signal::stop) return flow_signal::stop;
            }
        }
        return flow_signal::more;
    }

    void count(dynamic_context& context, std::uint64_t operator_counters::* what) const {
        if (context.shared.counters == nullptr || counted_node == query::none) return;
        std::uint64_t& counter = (*context.shared.counters)[static_cast<std::size_t>(counted_node)].*what;
        operator_counters::publish(counter, counter + 1);
    }
};

/// A scan of a system table for constant keys.
struct keyed_system_scan {
    system_lookup lookup;
    dynamic_bounds guards;
    std::vector<sql_type> types;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        if (!guards.may_read(context)) return flow_signal::more;
        chunk one;
        one.count = 1;
        lookup.prepare(context, one);
        std::vector<system_lookup::match> found;
        lookup.visit(context, {&one, 0}, [&](system_lookup::match const& row) {
            found.push_back(row);
            return flow_signal::more;
        });
        if (found.empty()) return flow_signal::more;
        chunk_builder out(types, std::min(found.size(), chunk_capacity));
        for (system_lookup::match const& row : found) {
            for (std::size_t i = 0; i < types.size(); ++i) out.put(i, row.at(i));
            out.next_row();
            if (out.size() < chunk_capacity && &row != &found.back()) continue;
            if (sink(out.take()) == flow_signal::stop) return flow_signal::stop;
            out.clear();
        }
        return flow_signal::more;
    }
};

}  // namespace phantomdb::exec
