/// @file Defines what table/index/index_rows.hpp declares.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/row_program.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/named_time_zone.hpp>

#include <boost/container/small_vector.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace detail {

/// Runs under default settings, so that a row has the same entries whoever writes it.
inline nullable_datum run_without_session(row_program const& program, arena& memory, schema::row_reference row,
                                          system_services* routines = nullptr) {
    static format_settings const settings{.find_zone = &find_named_time_zone};
    static session_facts const nobody;
    random_stream random(0, 0, 0, 0);
    auto const clock = [] { return std::int64_t{0}; };
    call_context call{memory, settings, nobody, random, clock};
    call.services = routines;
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
        for (schema::routine_body const& body : index.routine_bodies) bodies.push_back(program_of(body.code));
    }

    std::optional<row_program> program_of(schema::expression_code const& code) const {
        auto program = row_program::of(code);
        if (program || code.empty()) return program;
        throw error(errc::feature_not_supported, "index \"" + index.name + "\" calls a function that does not exist");
    }

    std::shared_ptr<schema::table_descriptor const> table;
    schema::index_descriptor const& index;
    std::optional<row_program> predicate;
    std::vector<std::optional<row_program>> keys, bodies;
};

/// Runs the user functions of one index for one row, from their stored bodies or in the session.
class index_rows::routine_caller final : public system_services {
public:
    routine_caller(index_rows& rows, programs const& code) : rows_(rows), code_(code) {}

    nullable_datum ask(function_id which, call_context& context, std::span<nullable_datum const> arguments) override {
        if (which != function_id::call_immutable_routine) refuse();
        auto const& bodies = code_.index.routine_bodies;
        for (std::size_t i = 0; i < bodies.size(); ++i) {
            if (bodies[i].call_site != std::string_view(arguments[0].value.t)) continue;
            if (bodies[i].is_strict && std::ranges::any_of(arguments, &nullable_datum::null)) return {};
            return run_body(*code_.bodies[i], context, arguments.subspan(1));
        }
        if (rows_.routines == nullptr || !rows_.routines->runs_routines_of(*code_.table)) refuse();
        struct flag_guard {
            bool& flag;
            ~flag_guard() { flag = false; }
        } const guard{rows_.is_in_routine_};
        guard.flag = true;
        return rows_.routines->call_for_index({*code_.table, code_.index, arguments, context.memory});
    }
    void check_database(call_context&, std::function<bool(std::span<nullable_datum const>)> const&) override {
        refuse();
    }

private:
    static nullable_datum run_body(row_program const& body, call_context& context,
                                   std::span<nullable_datum const> inputs) {
        constexpr std::size_t reserve_bytes = std::size_t{128} << 10;
        if (stack_left() < reserve_bytes) throw error(errc::statement_too_complex, "stack depth limit exceeded");
        check_cancelled();
        boost::container::small_vector<datum, 8> values(inputs.size());
        boost::container::small_vector<std::uint8_t, 8> nulls(inputs.size());
        for (std::size_t i = 0; i < inputs.size(); ++i) {
            values[i] = inputs[i].value;
            nulls[i] = inputs[i].null;
        }
        return body.run(context, {values.data(), nulls.data()});
    }

    [[noreturn]] void refuse() const {
        throw error(errc::feature_not_supported,
                    "index \"" + code_.index.name + "\" calls a function that needs a SQL session in its database")
            .with_hint(
                "Write the function as one SQL expression, or include <phantomdb/sql.hpp> and link phantomdb::sql.");
    }

    index_rows& rows_;
    programs const& code_;
};

bool index_rows::extend(schema::table_layout const& layout, schema::table_layout::index const& index,
                        schema::row_reference& row) {
    if (is_in_routine_) {
        throw error(errc::feature_not_supported,
                    "a function that an index calls cannot write table \"" + layout.table->name + "\"");
    }
    auto& code = programs_[index.id];
    if (!code || code->table != layout.table) code = std::make_shared<programs const>(layout.table, index.id);
    if (code->index.is_definition_only()) return false;
    memory_.reset();
    routine_caller caller(*this, *code);
    system_services* const services = code->index.calls_routines() ? &caller : nullptr;
    if (code->predicate) {
        nullable_datum const holds = detail::run_without_session(*code->predicate, memory_, row, services);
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
        nullable_datum const cell = code->keys[k] ? detail::run_without_session(*code->keys[k], memory_, row, services)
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

namespace {

bool has_current_stems(schema::index_descriptor const& index) {
    return index.stemmer_version.empty() || index.stemmer_version == text_search::stemmer_fingerprint();
}

}  // namespace

bool has_current_keys(schema::index_descriptor const& index) {
    return has_current_stems(index) && std::ranges::all_of(index.keys, [](schema::index_key const& key) {
               return !key.has_sort_key() ||
                      (linked_collations != nullptr && collations().version(key.collation.locale) == key.sort_version);
           });
}

void require_current_keys(schema::index_descriptor const& index) {
    if (has_current_keys(index)) return;
    if (has_current_stems(index)) {
        collations();
    } else if (text_search::stemmer_fingerprint().empty()) {
        throw error(errc::feature_not_supported, "index \"" + index.name + "\" needs libstemmer")
            .with_hint("Include <phantomdb/search.hpp> and link phantomdb::search.");
    }
    throw error(errc::object_not_in_prerequisite_state, "index \"" + index.name +
                                                            "\" was built with another version of " +
                                                            (has_current_stems(index) ? "ICU" : "libstemmer"))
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
    try {
        nullable_datum const holds = detail::run_without_session(*program, memory, {});
        return !holds.null && holds.value.i != 0;
    } catch (error const&) {  // A user function needs a session, and the statement may never compute this condition.
        check_cancelled();
        return false;
    }
}

}  // namespace phantomdb::exec
