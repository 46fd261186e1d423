// Prints values and query results, one line for each call. It uses only public names.
#pragma once

#include <phantomdb/phantomdb.hpp>

#include <algorithm>
#include <iostream>
#include <optional>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

// Each value ends with a bar, because the test compares only the beginning of a line.
template <class T>
void write_value(std::ostream& out, T const& value) {
    out << value << '|';
}
template <class T>
void write_value(std::ostream& out, std::optional<T> const& value) {
    value ? write_value(out, *value) : write_value(out, "null");
}

template <class... Values>
void show(Values const&... values) {
    (write_value(std::cout, values), ...);
    std::cout << '\n';
}

template <class Row>
void show_rows(phantomdb::result<Row> const& rows, bool is_ordered) {
    std::vector<std::string> lines;
    for (Row const& row : rows) {
        std::ostringstream line;
        std::apply([&](auto const&... values) { (write_value(line, values), ...); }, row);
        lines.push_back(line.str());
    }
    if (!is_ordered) std::sort(lines.begin(), lines.end());
    std::cout << rows.size() << " rows:";
    for (std::string const& line : lines) std::cout << ' ' << line;
    std::cout << '\n';
}

// Sorts the rows, whose order depends on the plan.
template <class Row>
void show(phantomdb::result<Row> const& rows) {
    show_rows(rows, false);
}

template <class Row>
void show_ordered(phantomdb::result<Row> const& rows) {
    show_rows(rows, true);
}
