/// @file Converts the arguments and results of SQL text.
#pragma once

#include <phantomdb/database/sql_rows_content.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/validity.hpp>

#include <charconv>

namespace phantomdb {

value sql_argument::converted(sql_type wanted, format_settings const& formats) const {
    if (given_.is_null()) return value(wanted);
    arena memory;
    if (given_.type().id == type_id::unknown) return value(wanted, parse_text(wanted, given_.raw().t, memory, formats));
    require_valid(given_.type().id, given_.raw());
    if (given_.type().id == wanted.id) return value(wanted, given_.raw());
    return value(wanted, cast(given_.raw(), given_.type(), wanted, memory, formats, cast_context{}));
}

std::string sql_cell::text() const {
    if (spelled_ != nullptr) return std::string(*spelled_);
    return is_null() ? std::string() : to_text(type_, held_.value, formats_ ? *formats_ : format_settings{});
}

void sql_cell::require_value() const {
    if (is_null()) {
        throw error(errc::null_value_not_allowed, "a NULL where the program expects a value")
            .with_hint("Ask for std::optional of the type.");
    }
}

datum sql_cell::converted(sql_type to, arena& memory) const {
    if (spelled_ != nullptr && (is_string(to.id) || is_string(element_of(to.id))))
        return parse_text(to, *spelled_, memory, *formats_);
    return cast(held_.value, type_, to, memory, formats_ ? *formats_ : format_settings{}, cast_context{});
}

std::size_t detail::row_columns::find(std::string_view name) const {
    for (std::size_t i = 0; i < columns->size(); ++i) {
        if ((*columns)[i].name == name) return i;
    }
    throw error(errc::undefined_column, "the result has no column \"" + std::string(name) + "\"");
}

sql_rows::sql_rows(std::shared_ptr<content const> held)
    : held_(std::move(held)), view_(&held_->view), size_(held_->rows) {}

std::string const& sql_rows::tag() const { return held_->tag; }

std::uint64_t sql_rows::changed() const {
    std::string const& said = held_->tag;
    std::uint64_t count = 0;
    auto const digits = said.find_last_of(' ') + 1;
    std::from_chars(said.data() + digits, said.data() + said.size(), count);
    return count;
}

}  // namespace phantomdb
