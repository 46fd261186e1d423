/// @file Defines the one registry of packed functions, and the look-ups that query/ and exec/ declare for it.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/query/packed_resolution.hpp>

namespace phantomdb {

namespace packed {

namespace {

constexpr auto first_function = static_cast<std::size_t>(first_packed_function);
constexpr auto first_aggregate = static_cast<std::size_t>(first_packed_aggregate);
static_assert(function_table.size() + aggregate_table.size() <= first_function);

/// Gives the functions of query/typed_packed_list.hpp the ids by which typed plans call them.
void number_typed_functions(registry& all) {
    auto const entry_of = [&](function_id id) -> auto& {
        return all.functions[static_cast<std::size_t>(id) - first_function];
    };
    for (std::size_t i = 0; i < typed_packed_table.size(); ++i) {
        function_signature const& wanted = typed_packed_table[i];
        auto& overloads = all.by_name[wanted.name].functions;
        auto const id = std::ranges::find_if(overloads, [&](function_id overload) {
            function_signature const& known = entry_of(overload).signature;
            return known.argument_count == wanted.argument_count &&
                   std::ranges::equal(known.arguments, wanted.arguments) && known.result == wanted.result &&
                   known.flags == wanted.flags;
        });
        PHANTOMDB_ASSERT(id != overloads.end());
        auto const displaced = std::ranges::find(all.by_name[all.functions[i].signature.name].functions,
                                                 static_cast<function_id>(first_function + i));
        std::swap(entry_of(*id), entry_of(*displaced));
        std::iter_swap(id, displaced);
    }
}

registry const& registered() {
    // Never destroyed: databases that are static themselves may close after it.
    static registry const* const filled = [] {
        auto all = std::make_unique<registry>();
        for (auto add : {add_ranges, add_network, add_bits, add_quantities, add_json_path, add_points, add_tsvector,
                         add_row_version, add_ordinary, add_operator_names, add_documents, add_collations, add_shapes})
            add(*all);
        for (auto add : {add_tsquery, add_text_analysis, add_text_inspection, add_strings, add_hashes, add_xml,
                         add_sizes, add_encodings})
            add(*all);
        all->adds_extensions = true;
        for (auto add : {add_hstore, add_citext, add_trigrams, add_unaccent, add_ltree, add_vectors}) add(*all);
        PHANTOMDB_ASSERT(first_function + all->functions.size() < first_aggregate);  // object ids are made of both
        number_typed_functions(*all);
        return all.release();
    }();
    return *filled;
}

registry::namesakes const* registered_as(std::string_view name) {
    auto const entry = registered().by_name.find(name);
    return entry == registered().by_name.end() ? nullptr : &entry->second;
}

}  // namespace

void registry::enter(std::string_view names, types arguments, type_id result, unsigned flags,
                     exec::packed_function entry) {
    std::copy(arguments.begin(), arguments.end(), entry.signature.arguments);
    entry.signature.argument_count = static_cast<std::uint8_t>(arguments.size());
    entry.signature.result = result;
    do {
        std::string_view const name = names.substr(0, names.find(' '));
        names.remove_prefix(name.size());
        entry.signature.name = name;
        entry.signature.flags =
            static_cast<std::uint8_t>(name[0] >= 'a' && name[0] <= 'z' ? flags : flags | function_signature::op);
        by_name[name].functions.push_back(static_cast<function_id>(first_function + functions.size()));
        by_name[name].of_extension = adds_extensions;
        functions.push_back(entry);
    } while (take(names, " "));
}

void registry::enter(exec::packed_aggregate const& entry) {
    by_name[entry.signature.name].aggregates.push_back(static_cast<aggregate_id>(first_aggregate + aggregates.size()));
    by_name[entry.signature.name].of_extension = adds_extensions;
    aggregates.push_back(entry);
}

void call_for_rows(exec::scalar_call function, bool is_strict, exec::call_context& context,
                   exec::kernel_arguments const& work) {
    std::vector<nullable_datum> values(work.inputs.size());
    exec::detail::each_row(work.selection, work.count, [&](std::size_t row) {
        bool is_null = false;
        for (std::size_t i = 0; i < values.size(); ++i) {
            values[i] = exec::detail::column_reader{work.inputs[i]}.get<nullable_datum>(row);
            is_null = is_null || (is_strict && values[i].null);
        }
        context.check_cancelled();
        exec::detail::put(
            work, row,
            is_null ? nullable_datum{} : function(context, {values.data(), work.inputs.data(), values.size()}));
    });
}

}  // namespace packed

array_view<function_id> packed_functions_named(std::string_view name) {
    auto const* const entry = packed::registered_as(name);
    return entry ? array_view<function_id>(entry->functions) : array_view<function_id>();
}
array_view<aggregate_id> packed_aggregates_named(std::string_view name) {
    auto const* const entry = packed::registered_as(name);
    return entry ? array_view<aggregate_id>(entry->aggregates) : array_view<aggregate_id>();
}
bool query::is_of_packed_extension(std::string_view name) {
    auto const* const entry = packed::registered_as(name);
    return entry && entry->of_extension;
}

function_signature const* packed_signature(function_id id) {
    bool const exists = static_cast<std::size_t>(id) - packed::first_function < packed::registered().functions.size();
    return exists ? &exec::packed_function_of(id).signature : nullptr;
}
function_signature const* packed_signature(aggregate_id id) {
    bool const exists = static_cast<std::size_t>(id) - packed::first_aggregate < packed::registered().aggregates.size();
    return exists ? &exec::packed_aggregate_of(id).signature : nullptr;
}

exec::packed_function const& exec::packed_function_of(function_id id) {
    return packed::registered().functions[static_cast<std::size_t>(id) - packed::first_function];
}
exec::packed_aggregate const& exec::packed_aggregate_of(aggregate_id id) {
    return packed::registered().aggregates[static_cast<std::size_t>(id) - packed::first_aggregate];
}

}  // namespace phantomdb
