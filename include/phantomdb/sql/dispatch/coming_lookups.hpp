/// @file Defines `coming_lookups`: the rows that the statements of a pipeline will look up by unique keys, so that they can be fetched
/// from other nodes together.
///
/// It is a guess from the plan that a statement had last, and only fills the node's cache: a wrong key costs a lookup, and changes no answer.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/table/table_access.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

class coming_lookups {
public:
    using parameter_reader = function_ref<value(std::size_t)>;

    /// Takes the lookups whose keys are made of parameters and constants. Throws what `parameter` throws.
    void add(compiled_query const& statement, parameter_reader parameter) {
        query::query_view const q = statement.bound.query.view();
        plan::plan_view const chosen = statement.plan.view();
        for (plan::plan_node const& scan : chosen.nodes) {
            if (keys_.size() == most_keys) return;
            if (scan.access != plan::access::primary_equal && scan.access != plan::access::index_equal) continue;
            exec::table_binding const& table = statement.tables[q.relations[scan.relation].table];
            if (table.produce || table.partitions || scan.any_of != query::none) continue;
            schema::table_layout::index const& index = table.layout->indexes[scan.index];
            std::vector<value> parts;
            for (query::node const part : chosen.list(scan.equal)) {
                auto known = key_part(q, part, index.parts[parts.size()].type, parameter);
                if (!known) break;
                parts.push_back(*std::move(known));
            }
            if (parts.size() == index.parts.size()) add_key(*table.layout, index, parts, scan.is_index_only);
        }
    }

    /// One call for each shard, and one more for the rows behind index entries. Throws as `placed_rows::fetch_ahead`.
    void fetch(cluster::placed_rows const& holders, storage::routed_rows const& cached) const {
        if (keys_.size() < 2) return;
        holders.fetch_ahead(keys_);
        std::vector<std::string> rows;
        for (auto const& [place, table, stores_columns] : entries_) {
            if (!cached.is_at_hand(keys_[place])) continue;
            if (auto const rest = cached.get(keys_[place])) {
                schema::append_id(rows.emplace_back(), table);
                rows.back() += stores_columns ? schema::split_entry_value(rest->value).row_key : rest->value;
            }
        }
        holders.fetch_ahead(rows);
    }

private:
    static constexpr std::size_t longest_key = 1024, most_keys = 2048;

    /// To read a value of another type may take the catalog, or run the checks of a domain.
    static bool is_plain(type_id type) {
        return is_number(type) || is_string(type) || facts(type).category == 'D' || type == type_id::uuid ||
               type == type_id::bytea || type == type_id::boolean;
    }
    /// Whether a value of one type can stand for one of the other as it is.
    static bool are_alike(type_id a, type_id b) {
        return a == b || (is_integer(a) && is_integer(b)) || (is_string(a) && is_string(b));
    }

    /// Nothing where it would have to be computed.
    static std::optional<value> key_part(query::query_view const& q, query::node part, type_id wanted,
                                         parameter_reader parameter) {
        query::expression const& e = q.expressions[part];
        if (!is_plain(wanted) || !are_alike(e.type.id, wanted)) return std::nullopt;
        if (e.kind == query::expression_kind::cast) return key_part(q, q.list(e.arguments)[0], wanted, parameter);
        if (e.kind == query::expression_kind::parameter) {
            value given = parameter(e.detail);
            return are_alike(given.type().id, wanted) ? std::optional(std::move(given)) : std::nullopt;
        }
        if (e.kind != query::expression_kind::literal || !(is_integer(wanted) || is_string(wanted)))
            return std::nullopt;
        query::literal const& constant = q.literals[e.detail];
        if (constant.null || !are_alike(constant.type.id, wanted)) return std::nullopt;
        return value(constant.type, query::datum_of(q, constant));
    }

    void add_key(schema::table_layout const& layout, schema::table_layout::index const& index,
                 std::vector<value> const& parts, bool is_index_only) {
        std::vector<nullable_datum> cells;
        for (value const& part : parts) cells.push_back(part.get());
        exec::key_span span = exec::make_key_span(layout, index, {{cells.data(), cells.size()}, {}, {}});
        if (span.empty || !span.exact || span.from.size() > longest_key) return;
        if (!index.primary && !is_index_only)
            entries_.push_back({keys_.size(), layout.table->id, index.stores_columns()});
        keys_.push_back(std::move(span.from));
    }

    /// One of `keys_` that is an index entry whose row is needed too.
    struct index_entry {
        std::size_t place;
        schema::object_id table;
        bool stores_columns;
    };

    std::vector<std::string> keys_;
    std::vector<index_entry> entries_;
};

}  // namespace phantomdb::sql
