/// @file Finds the rows that conflict with a key of an exclusion constraint.
#pragma once

#include <phantomdb/functions/scalar_calls.hpp>
#include <phantomdb/plan/search_steps.hpp>
#include <phantomdb/table/constraints/exclusion.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace {

/// Returns the type whose operators a type uses.
type_id operand_type_of(type_id type) {
    if (type == type_id::varchar) return type_id::text;
    if (type == type_id::cidr) return type_id::inet;
    return is_object_id(type) ? type_id::oid : type;
}

std::optional<excluding_row> find_equal_row(index_reference target, index_rows& rows, sql_view const& view,
                                            exclusion_key const& key, std::string_view own_row) {
    std::string const end = codec::prefix_end(key.entry_prefix);
    auto entries = view.scan(key.entry_prefix, end);
    for (storage::slice entry; entries.next(entry);) {
        std::string row_key;
        schema::append_id(row_key, target.layout.table->id);
        row_key += entry.key.substr(key.entry_prefix.size());
        if (row_key == own_row) continue;
        // A large index is built in transactions of its own, which do not see uncommitted rows.
        auto const row = view.get(row_key);
        auto const stored = row ? exclusion_key::of_stored(target, rows, *row) : std::nullopt;
        return excluding_row{row_key, stored.value_or(key)};
    }
    return std::nullopt;
}

/// One search of a GiST or SP-GiST index. It borrows its arguments.
class exclusion_search {
public:
    exclusion_search(index_reference target, index_rows& rows, call_context& context, exclusion_key const& key)
        : target_(target),
          operators_(target.descriptor().exclusion_operators),
          rows_(rows),
          context_(context),
          key_(key) {}

    /// The first `<>` becomes two searches, so that the many equal rows that it allows are not visited.
    std::optional<excluding_row> find(sql_view const& view, std::string_view own_row) {
        auto rival = scan(view, own_row, "<");
        if (!rival && std::ranges::count(operators_, "<>") > 0) rival = scan(view, own_row, ">");
        return rival;
    }

private:
    function_id function_of(std::size_t k, std::string_view name) const {
        if (auto const function = operator_between(name, key_.values[k].type().id)) return *function;
        throw error(errc::feature_not_supported,
                    "exclusion constraint \"" + target_.descriptor().name + "\" has an operator that is not supported");
    }

    growing_array<plan::node> steps(std::string_view inequality) const {
        growing_array<plan::node> nodes;
        for (std::size_t k = 0; k < operators_.size(); ++k) {
            std::string_view const name =
                operators_[k] == "<>" ? std::exchange(inequality, {}) : std::string_view(operators_[k]);
            if (name.empty()) continue;
            plan::search_step step;
            step.key = step.operand = static_cast<plan::node>(k);
            step.function = static_cast<plan::node>(function_of(k, name));
            step.key_type = step.operand_type = static_cast<plan::node>(key_.values[k].type().id);
            step.key_modifier = step.operand_modifier = key_.values[k].type().modifier;
            plan::append_step(nodes, step);
        }
        return nodes;
    }

    bool conflicts_with(exclusion_key const& other) const {
        for (std::size_t k = 0; k < operators_.size(); ++k) {
            nullable_datum const operands[] = {other.values[k].get(), key_.values[k].get()};
            kernel_input const types[] = {{.type = other.values[k].type()}, {.type = key_.values[k].type()}};
            nullable_datum const result = scalar_call_of(function_of(k, operators_[k]))(context_, {operands, types, 2});
            if (result.null || result.value.i == 0) return false;
        }
        return true;
    }

    std::optional<excluding_row> scan(sql_view const& view, std::string_view own_row, std::string_view inequality) {
        auto const nodes = steps(inequality);
        std::vector<nullable_datum> operands(key_.values.size());
        std::ranges::transform(key_.values, operands.begin(), [](value const& cell) { return cell.get(); });
        search_request const request{{nodes.data(), nodes.size()}, &context_};
        scan_bounds bounds;
        bounds.equal = {operands.data(), operands.size()};
        bounds.search = &request;
        std::optional<excluding_row> rival;
        auto const test = [&](std::span<storage::slice const> candidates) {
            for (storage::slice const& row : candidates) {
                auto other = row.key == own_row ? std::nullopt : exclusion_key::of_stored(target_, rows_, row.value);
                if (!other || !conflicts_with(*other)) continue;
                rival = {std::string(row.key), *std::move(other)};
                return flow_signal::stop;
            }
            return flow_signal::more;
        };
        auto const no_entries = [](key_span const&, stored_row_sink) { return flow_signal::more; };
        method_of(target_.index).read(target_, {view, plan::access::inverted, false, bounds, no_entries}, test);
        return rival;
    }

    index_reference target_;
    std::vector<std::string> const& operators_;
    index_rows& rows_;
    call_context& context_;
    exclusion_key const& key_;
};

}  // namespace

std::optional<function_id> operator_between(std::string_view name, type_id type) {
    type = is_array(type) ? any_array : operand_type_of(type);
    auto const fits = [&](function_signature const& candidate) {
        return candidate.arguments[0] == type && candidate.arguments[1] == type && candidate.name == name;
    };
    for (function_id const id : packed_functions_named(name)) {
        if (fits(signature_of(id))) return id;
    }
    for (std::size_t i = 0; i < function_table.size(); ++i) {
        if (fits(function_table[i])) return static_cast<function_id>(i);
    }
    return std::nullopt;
}

std::optional<exclusion_key> exclusion_key::of_admitted(index_reference target, schema::row_reference row) {
    if (schema::has_null(target.index, row)) return std::nullopt;
    schema::table_descriptor const& table = *target.layout.table;
    exclusion_key result;
    for (schema::index_key const& key : target.descriptor().keys) {
        std::size_t const place =
            key.column < 0 ? schema::computed_place(table, result.values.size()) : static_cast<std::size_t>(key.column);
        result.values.emplace_back(schema::type_of_key(table, key), row.values[place]);
    }
    if (!target.index.has_method()) result.entry_prefix = *schema::deferrable_key(target.index, row);
    return result;
}

std::optional<exclusion_key> exclusion_key::of(index_reference target, index_rows& rows, schema::row_reference row) {
    return rows.admit(target.layout, target.index, row) ? of_admitted(target, row) : std::nullopt;
}

std::optional<exclusion_key> exclusion_key::of_stored(index_reference target, index_rows& rows, std::string_view row) {
    std::vector<datum> cells;
    std::vector<std::uint8_t> nulls;
    target.layout.decode(row, cells, nulls);
    return of(target, rows, {cells.data(), nulls.data()});
}

std::optional<excluding_row> find_excluding_row(index_reference target, sql_view const& view,
                                                format_settings const& settings, exclusion_key const& key,
                                                std::string_view own_row) {
    index_rows rows(target.routines);  // The writer may still use the row that it has admitted.
    if (!target.index.has_method()) return find_equal_row(target, rows, view, key, own_row);
    static session_facts const nobody;
    arena memory;
    random_stream random(0, 0, 0, 0);
    auto const clock = [] { return std::int64_t{0}; };
    call_context context{memory, settings, nobody, random, clock};
    return exclusion_search(target, rows, context, key).find(view, own_row);
}

}  // namespace phantomdb::exec
