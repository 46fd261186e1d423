/// @file Defines what table/index/index_rows.hpp declares.
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/row_program.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/named_time_zone.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace detail {

/// Runs under default settings, so that a row has the same entries whoever writes it.
inline nullable_datum run_without_session(row_program const& program, arena& memory, schema::row_reference row) {
    static format_settings const settings{.find_zone = &find_named_time_zone};
    static session_facts const nobody;
    random_stream random(0, 0, 0, 0);
    auto const clock = [] { return std::int64_t{0}; };
    call_context call{memory, settings, nobody, random, clock};
    return program.run(call, row);
}

}  // namespace detail

struct index_rows::programs {
    programs(std::shared_ptr<schema::table_descriptor const> owner, schema::object_id id)
        : table(std::move(owner)), index(*std::ranges::find(table->indexes, id, &schema::index_descriptor::id)) {
        if (index.is_definition_only()) return;
        require_current_keys(index);
        predicate = program_of(index.predicate_code);
        for (schema::index_key const& key : index.keys) keys.push_back(program_of(key.code));
    }

    std::optional<row_program> program_of(schema::expression_code const& code) const {
        auto program = row_program::of(code);
        if (program || code.empty()) return program;
        throw error(errc::feature_not_supported, "index \"" + index.name + "\" calls a function that does not exist");
    }

    std::shared_ptr<schema::table_descriptor const> table;
    schema::index_descriptor const& index;
    std::optional<row_program> predicate;
    std::vector<std::optional<row_program>> keys;
};

bool index_rows::extend(schema::table_layout const& layout, schema::table_layout::index const& index,
                        schema::row_reference& row) {
    auto& code = programs_[index.id];
    if (!code || code->table != layout.table) code = std::make_shared<programs const>(layout.table, index.id);
    if (code->index.is_definition_only()) return false;
    memory_.reset();
    if (code->predicate) {
        nullable_datum const holds = detail::run_without_session(*code->predicate, memory_, row);
        if (holds.null || holds.value.i == 0) return false;
    }
    if (!index.computed) return true;

    schema::table_descriptor const& table = *layout.table;
    values_.assign(row.values, row.values + table.columns.size());
    nulls_.assign(row.nulls, row.nulls + table.columns.size());
    values_.resize(schema::computed_place(table, code->keys.size()));
    nulls_.resize(values_.size());
    for (std::size_t k = 0; k < code->keys.size(); ++k) {
        schema::index_key const& key = code->index.keys[k];
        nullable_datum const cell = code->keys[k] ? detail::run_without_session(*code->keys[k], memory_, row)
                                                  : row.at(static_cast<std::size_t>(key.column));
        std::size_t const place = schema::computed_place(table, k);
        values_[place] = cell.value;
        nulls_[place] = nulls_[place + 1] = cell.null;
        if (cell.null || !key.has_sort_key()) continue;
        std::string_view text = cell.value.t;
        if (schema::type_of_key(table, key).id == type_id::bpchar)
            text = text.substr(0, text.find_last_not_of(' ') + 1);
        values_[place + 1] =
            datum{collations().sort_key(memory_, text, key.collation.locale, key.collation.deterministic)};
    }
    row = {values_.data(), nulls_.data()};
    return true;
}

void index_rows::each_entry(schema::table_layout const& layout, schema::table_layout::index const& index,
                            schema::row_reference row, std::string_view row_key, entry_visitor visit) {
    if (index.has_method()) return method_of(index).each_entry({layout, index}, *this, {row_key, row}, visit);
    if (!admit(layout, index, row)) return;
    schema::make_entry_key(key_, index, row, row_key);
    visit(key_, row);
}

bool has_current_keys(schema::index_descriptor const& index) {
    return std::ranges::all_of(index.keys, [](schema::index_key const& key) {
        return !key.has_sort_key() ||
               (linked_collations != nullptr && collations().version(key.collation.locale) == key.sort_version);
    });
}

void require_current_keys(schema::index_descriptor const& index) {
    if (has_current_keys(index)) return;
    collations();
    throw error(errc::object_not_in_prerequisite_state,
                "index \"" + index.name + "\" was built with another version of ICU")
        .with_hint("Rebuild it with REINDEX.");
}

void append_sort_key(std::string& key, schema::column_descriptor const& column, std::string_view text,
                     codec::key_order order) {
    if (column.type.id == type_id::bpchar) text = text.substr(0, text.find_last_not_of(' ') + 1);
    arena memory;
    codec::append_key(key, type_id::bytea, datum{collations().sort_key(memory, text, column.collation.locale, false)},
                      order);
}

bool is_true_constant(schema::expression_code const& condition) {
    auto const program = row_program::of(condition);
    if (!program) return false;
    arena memory;
    nullable_datum const holds = detail::run_without_session(*program, memory, {});
    return !holds.null && holds.value.i != 0;
}

}  // namespace phantomdb::exec
