/// @file Defines `bound_text`: a `sql_text` with its plan, and the variables that are its parameters.
#pragma once

#include <phantomdb/sql/routine/extra_checks.hpp>
#include <phantomdb/sql/routine/program.hpp>
#include <phantomdb/sql/routine/variable_collation.hpp>
#include <phantomdb/sql/routine/variable_domain.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/table/row_program.hpp>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

/// Whether a value is eight bytes and no more. Such variables are read and written without the rest of a datum.
constexpr bool is_word(sql_type type) {
    return type.modifier < 0 &&
           (physical_of(type.id) == physical::integer || physical_of(type.id) == physical::floating);
}

/// Holds as long as the records that it names keep their shapes. Stays where it was made: its statements point to it.
class bound_text final : public variable_names {
public:
    static constexpr int scalar = -1, presence = -2;
    static constexpr std::size_t most_words = 12;
    struct parameter_source {
        std::size_t variable = 0;
        int field = scalar;
        friend bool operator==(parameter_source const&, parameter_source const&) = default;
    };

    bound_text(program const& code, sql_text const& text, std::vector<row_shape> record_shapes)
        : shapes(std::move(record_shapes)), code_(code), names_(text.names) {
        prepared.script = text.script;
        prepared.parsed = text.parsed;
        prepared.variables = this;
        prepared.has_row_keys = text.is_cursor;
        if (ast const part = parametrized_part(text.parsed.node)) {
            auto inner = std::make_shared<prepared_statement>(*inner_statement(prepared, part));
            inner->variables = this;
            prepared.inner = std::move(inner);
        }
    }
    bound_text(bound_text const&) = delete;
    bound_text& operator=(bound_text const&) = delete;

    std::optional<bound_variable> find(std::span<std::string_view const> parts) override {
        auto const named = code_.find(names_, parts);
        if (!named) return std::nullopt;
        variable const& meant = code_.variables[named->variable];
        bound_variable answer;
        auto const part = [&](std::string const& name, sql_type type, int field) {
            parameter_source const source{named->variable, field};
            if (std::ranges::count(sources, source) == 0) sources.push_back(source);
            return bound_variable::part{name, type,
                                        static_cast<std::size_t>(std::ranges::find(sources, source) - sources.begin())};
        };
        if (!meant.declared.is_row())
            return answer.parts.push_back(part(meant.name, meant.declared.type, scalar)), answer;
        row_shape const& shape = shapes[named->variable];
        auto const add_field = [&](std::size_t i) {
            answer.parts.push_back(part((*shape)[i].name, (*shape)[i].type, static_cast<int>(i)));
        };
        if (!named->field.empty()) return add_field(field_number(meant, shape, named->field)), answer;
        for (std::size_t i = 0; shape && i < shape->size(); ++i) add_field(i);
        answer.is_record = true;
        answer.row_type = meant.declared.row_type();
        answer.is_present = part({}, {type_id::boolean}, presence);
        return answer;
    }
    bool is_definition() const override { return code_.is_definition; }
    name_conflict on_conflict() const override { return code_.on_conflict; }
    std::string_view cursor_named(std::string_view written) const override {
        return cursor.empty() ? written : std::string_view(cursor);
    }

    schema::collation_descriptor parameter_collation(schema::catalog const& catalog,
                                                     std::size_t parameter) const override {
        if (parameter >= sources.size() || sources[parameter].field == presence) return {};
        auto const [number, field] = sources[parameter];
        if (field == scalar) return scalar_collation(catalog, code_, code_.variables[number]);
        return field_collation(catalog, code_.variables[number], *shapes[number], static_cast<std::size_t>(field));
    }

    bool overrides_type_collation(std::size_t parameter) const override {
        if (parameter >= sources.size()) return false;
        auto const [number, field] = sources[parameter];
        return field == scalar && (code_.input_collation != 0 || code_.variables[number].declared_collation != 0);
    }

    schema::object_id parameter_domain(schema::catalog const& catalog, std::size_t parameter) const override {
        if (parameter >= sources.size()) return 0;
        auto const [number, field] = sources[parameter];
        if (field == scalar || field == presence) return code_.variables[number].declared.domain;
        return field_domain(catalog, code_, shapes[number], static_cast<std::size_t>(field));
    }

    /// 55000, 42703.
    static std::size_t field_number(variable const& record, row_shape const& shape, std::string const& field) {
        if (!shape)
            throw error(errc::object_not_in_prerequisite_state, "record \"" + record.name + "\" is not assigned yet")
                .with_detail("The tuple structure of a not-yet-assigned record is indeterminate.");
        auto const place = std::ranges::find(*shape, field, &result_column::name);
        if (place == shape->end())
            throw error(errc::undefined_column, "record \"" + record.name + "\" has no field \"" + field + "\"");
        return static_cast<std::size_t>(place - shape->begin());
    }

    prepared_statement prepared;
    std::vector<row_shape> shapes;          ///< by variable
    std::vector<parameter_source> sources;  ///< by parameter
    row_shape columns;                      ///< of its last result
    std::uint64_t catalog_version = 0, settings_version = 0;
    std::optional<exec::row_program> simple;  ///< of one value that needs no tables: computed without a plan
    sql_type simple_type{};
    bool reads_words = false;  ///< it is simple and settled, and its parameters are few scalar variables that `is_word`
    bool sets_word = false;    ///< it is assigned to a variable of `simple_type` that `is_word` and has no domain
    bool is_plain_insert = false;                   ///< `insert_values` takes it
    std::string cursor;                             ///< the value of the variable behind WHERE CURRENT OF
    std::vector<schema::object_id> column_domains;  ///< The domains of `columns`; empty where none has one.
    schema::object_id value_domain = 0;             ///< The domain of the only column, or 0.
    check_level on_more_rows = check_level::off;    ///< The level of `too_many_rows` at `settings_version`.

private:
    program const& code_;
    visible_name const* names_;
};

}  // namespace phantomdb::sql::pl
