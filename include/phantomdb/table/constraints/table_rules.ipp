/// @file Defines what table/constraints/table_rules.hpp declares.
#pragma once

#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/constraints/table_rules.hpp>

#include <utility>

namespace phantomdb::exec {

table_rules::table_rules(std::shared_ptr<schema::table_descriptor const> table) : table_(std::move(table)) {
    auto const require = [&](std::optional<row_program> const& program) {
        whole_ = whole_ && program;
        settled_ = settled_ && program && program->is_settled();
    };
    for (auto const& column : table_->columns) {
        columns_.push_back(column.dropped ? std::nullopt : row_program::of(column.code));
        if (!column.dropped && column.generated == schema::generation::always_stored) require(columns_.back());
    }
    for (auto const& check : table_->checks) {
        checks_.push_back(row_program::of(check.code));
        require(checks_.back());
    }
}

void table_rules::apply(call_context& call, std::vector<datum>& values, std::vector<std::uint8_t>& nulls) const {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (table_->columns[i].dropped || table_->columns[i].generated != schema::generation::always_stored) continue;
        nullable_datum made = columns_[i]->run(call, {values.data(), nulls.data()});
        if (!made.null) made.value = kept_in(call.memory, table_->columns[i].type.id, made.value);
        values[i] = made.value;
        nulls[i] = made.null;
    }
    for (std::size_t i = 0; i < checks_.size(); ++i) {
        nullable_datum const held = checks_[i]->run(call, {values.data(), nulls.data()});
        if (!held.null && held.value.i == 0)
            throw_check_violation(*table_, i, {values.data(), nulls.data()}, call.settings);
    }
}

std::optional<value> table_rules::default_of(call_context& call, std::size_t column, bool settled) const {
    auto const& program = columns_[column];
    if (!program || (settled && !program->is_settled())) return std::nullopt;
    sql_type const type = table_->columns[column].type;
    nullable_datum const made = program->run(call, {});
    return made.null ? value(type) : value(type, made.value);
}

}  // namespace phantomdb::exec
