/// @file Defines what `database::analyze` returns, `query_profile`, and what `database::step` shows, `operator_row`.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/exec/operator_stopwatch.hpp>
#include <phantomdb/plan/operator_list.hpp>
#include <phantomdb/schema/column_type.hpp>
#include <phantomdb/value/text_forms.hpp>  // Programs that include only this header call to_text.
#include <phantomdb/value/text_io.hpp>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb {

struct profiled_operator : plan::listed_operator {
    int number = 0;                     ///< from 1, in the order of the list
    std::uint64_t rows = 0, loops = 0;  ///< rows of all loops together
    std::uint64_t removed_rows = 0;     ///< that a scan has read and its condition has dropped
    exec::operator_times own;           ///< without the operators below it
};

/// One run of a typed query.
struct query_profile {
    std::vector<profiled_operator> operators;  ///< the root first; each is followed by those below it
    exec::operator_times outside;              ///< before and after the operators: the snapshot, locks on tables
    bool is_complete = true;                   ///< false: the function given to `step` has stopped it

    /// The first operator whose name begins so. Throws 22023 where there is none.
    profiled_operator const& find(std::string_view beginning) const {
        for (profiled_operator const& entry : operators) {
            if (entry.name.starts_with(beginning)) return entry;
        }
        throw error(errc::invalid_parameter_value, "the plan has no operator \"" + std::string(beginning) + "\"")
            .with_detail(text());
    }

    /// A line for each operator.
    std::string text() const {
        std::string lines;
        for (profiled_operator const& entry : operators) {
            lines += std::string(2 * static_cast<std::size_t>(entry.depth), ' ') + entry.name +
                     "  (rows=" + std::to_string(entry.rows) + " loops=" + std::to_string(entry.loops);
            if (entry.removed_rows > 0) lines += " removed=" + std::to_string(entry.removed_rows);
            lines += " own=" + milliseconds(entry.own.total_ns()) + " ms)\n";
        }
        return lines;
    }

    /// With the keys of EXPLAIN (PROFILE, FORMAT JSON): pev2 and phantomsql's `\profile compare` read it.
    std::string json() const {
        std::string out = "[{\"Plan\":";
        std::size_t next = 0;
        std::int64_t const total_ns = append_node(out, next) + outside.total_ns();
        return out + ",\"Outside Operators\":{" + time_members(outside) +
               "},\"Execution Time\":" + milliseconds(total_ns) + "}]";
    }

private:
    /// Not by printf's %f, which follows the program's locale.
    static std::string milliseconds(std::int64_t ns) {
        return std::to_string(ns / 1'000'000) + "." + std::to_string(1'000'000 + ns % 1'000'000).substr(1);
    }
    static std::string quoted(std::string_view text) {
        std::string out = "\"";
        for (char const c : text) {
            char escape[8];
            std::snprintf(escape, sizeof escape, "\\u%04x", static_cast<unsigned char>(c));
            if (c == '"' || c == '\\' || static_cast<unsigned char>(c) < ' ') out += escape;
            else out += c;
        }
        return out + '"';
    }
    static std::string time_members(exec::operator_times const& own) {
        return "\"Own Time\":" + milliseconds(own.total_ns()) +
               ",\"Own Processor Time\":" + milliseconds(own.processor_ns) +
               ",\"Own Lock Wait Time\":" + milliseconds(own.lock_ns) +
               ",\"Own Read Time\":" + milliseconds(own.read_ns) +
               ",\"Own Other Wait Time\":" + milliseconds(own.other_wait_ns) +
               ",\"Own File Reads\":" + std::to_string(own.file_reads);
    }
    /// Writes the operator at `next` with all below it, and returns their time.
    std::int64_t append_node(std::string& out, std::size_t& next) const {
        profiled_operator const& entry = operators[next++];
        out += "{\"Node Type\":" + quoted(entry.name);
        if (!entry.detail.empty()) out += ",\"Detail\":" + quoted(entry.detail);
        std::int64_t total_ns = entry.own.total_ns();
        std::string_view separator = ",\"Plans\":[";
        for (; next < operators.size() && operators[next].parent == entry.number; separator = ",")
            total_ns += append_node(out += separator, next);
        if (separator == ",") out += ']';
        std::uint64_t const loops = entry.loops == 0 ? 1 : entry.loops;
        auto const each = [&](std::uint64_t all) { return std::to_string((all + loops / 2) / loops); };
        out += ",\"Plan Rows\":" + std::to_string(entry.expected_rows) + ",\"Actual Rows\":" + each(entry.rows) +
               ",\"Total Rows\":" + std::to_string(entry.rows) + ",\"Actual Loops\":" + std::to_string(entry.loops) +
               ",\"Actual Total Time\":" + milliseconds(total_ns / static_cast<std::int64_t>(loops));
        if (entry.removed_rows > 0) out += ",\"Rows Removed by Filter\":" + each(entry.removed_rows);
        out += "," + time_members(entry.own) + "}";
        return total_ns;
    }
};

/// A row that an operator is passing on. It borrows, and is valid during the call that gets it.
struct operator_row {
    profiled_operator const& from;  ///< its number, name and place in the plan
    std::uint64_t number = 0;       ///< among the rows of that operator, from 1
    std::span<plan::column_name const> columns;
    std::span<sql_type const> types;
    std::span<nullable_datum const> cells;

    /// Whether a column is called so: "users.name", or "name" for short.
    bool has(std::string_view column) const {
        for (plan::column_name const& one : columns) {
            if (is_called(one, column)) return true;
        }
        return false;
    }

    /// The value of a column; nothing for NULL. `T` is a type that a member for this column could have; any integer type serves for an integer.
    /// Throws 42703 for an unknown name, 42702 for one that two tables have, 42804 for another type, 22003 where a number does not fit.
    template <class T>
    std::optional<T> get(std::string_view column) const {
        std::size_t const at = place_of(column);
        auto const is_integer = [](type_id id) {
            return id == type_id::int2 || id == type_id::int4 || id == type_id::int8;
        };
        type_id const wanted = column_type<T>::sql.id;
        if (wanted != types[at].id && !(is_integer(wanted) && is_integer(types[at].id))) {
            throw error(errc::datatype_mismatch, "column " + columns[at].whole() + " is of type " +
                                                     std::string(facts(types[at].id).name) + ", not " +
                                                     std::string(facts(wanted).name));
        }
        if (cells[at].null) return std::nullopt;
        if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
            if (!std::in_range<T>(cells[at].value.i))
                throw error(errc::numeric_value_out_of_range,
                            "column " + columns[at].whole() + " does not fit that type");
        }
        return column_type<T>::from_datum(cells[at].value);
    }

    /// "users.id=1 users.name=Ada"
    std::string text() const {
        std::string line;
        for (std::size_t i = 0; i < cells.size(); ++i) {
            line += (i == 0 ? "" : " ") + columns[i].whole() + "=";
            if (cells[i].null) line += "NULL";
            else append_text(line, types[i], cells[i].value, format_settings());
        }
        return line;
    }

private:
    static bool is_called(plan::column_name const& column, std::string_view name) {
        return column.name == name || (name.ends_with(column.name) && column.whole() == name);
    }
    std::size_t place_of(std::string_view name) const {
        std::optional<std::size_t> found;
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (!is_called(columns[i], name)) continue;
            if (found)
                throw error(errc::ambiguous_column, "column reference \"" + std::string(name) + "\" is ambiguous");
            found = i;
        }
        if (found) return *found;
        throw error(errc::undefined_column, from.name + " has no column \"" + std::string(name) + "\"")
            .with_detail("Its row is " + text() + ".");
    }
};

}  // namespace phantomdb
