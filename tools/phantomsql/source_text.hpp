/// @file Defines how arbitrary text becomes an identifier, a string literal or a comment in generated C++.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

/// Returns a string literal with exactly these bytes. It has no control characters, so a terminal can show it too.
std::string cpp_literal(std::string_view text);

/// Returns one comment line for each line of the text, each beginning with `prefix`, such as "    // ".
std::string cpp_comment(std::string_view prefix, std::string_view text);

/// Whether generated code can declare this name: it is an ASCII identifier, and no keyword or likely macro.
bool is_declarable(std::string_view name);

std::string join_with(std::string_view separator, std::vector<std::string> const& parts);

/// The identifiers of one C++ scope. It never returns the same one twice.
class name_scope {
public:
    void reserve(std::string const& identifier) { taken_.insert(identifier); }
    /// Returns a new snake_case identifier that resembles `name`.
    std::string add(std::string_view name);
    /// Adds several names. Those that need no change have priority, so `id` stays `id` beside "ID".
    std::vector<std::string> add_all(std::vector<std::string> const& names);

private:
    std::set<std::string> taken_;
};

}  // namespace phantomsql
