/// @file Defines how compiled regular expressions are remembered.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/regex_cache.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace phantomdb::exec {

regex_options parse_regex_options(std::string_view letters, bool allow_global, std::string_view function) {
    regex_options result;
    regex::options& chosen = result.expression;
    for (std::size_t at = 0; at < letters.size(); ++at) {
        switch (letters[at]) {
            case 'g':
                if (!allow_global) {
                    throw error(errc::invalid_parameter_value,
                                std::string(function) + " does not support the \"global\" option");
                }
                result.global = true;
                break;
            case 'b':
            case 'e': chosen.language = regex::dialect::basic; break;  // PostgreSQL, too, takes `e` for `b`
            case 'c': chosen.ignore_case = false; break;
            case 'i': chosen.ignore_case = true; break;
            case 'm':
            case 'n': chosen.newline_stops_dot = chosen.newline_bounds_line = true; break;
            case 'p': chosen.newline_stops_dot = true, chosen.newline_bounds_line = false; break;
            case 'q': chosen.language = regex::dialect::literal; break;
            case 's': chosen.newline_stops_dot = chosen.newline_bounds_line = false; break;
            case 't': chosen.expanded = false; break;
            case 'w': chosen.newline_stops_dot = false, chosen.newline_bounds_line = true; break;
            case 'x': chosen.expanded = true; break;
            default:
                throw error(errc::invalid_parameter_value,
                            "invalid regular expression option: \"" +
                                std::string(letters.substr(at, character_size(letters[at]))) + "\"");
        }
    }
    return result;
}

std::shared_ptr<regex::matcher> compile_regex(std::string_view pattern, regex::options with) {
    struct entry {
        std::string pattern;
        regex::options with;
        std::shared_ptr<regex::matcher> compiled;
    };
    static constexpr std::size_t most_entries = 32, most_memory = 16 << 20;
    auto& recent = per_thread<std::vector<entry>>();  // the last one used in front
    auto const found = std::find_if(recent.begin(), recent.end(),
                                    [&](entry const& one) { return one.pattern == pattern && one.with == with; });
    if (found != recent.end()) {
        if (found != recent.begin()) std::rotate(recent.begin(), found, found + 1);
        return recent.front().compiled;
    }
    auto compiled = std::make_shared<regex::matcher>(pattern, with);
    std::size_t memory = compiled->memory(), kept = 0;
    while (kept < recent.size() && kept + 1 < most_entries) {
        memory += recent[kept].compiled->memory();
        if (memory > most_memory) break;
        ++kept;
    }
    recent.resize(kept);
    recent.insert(recent.begin(), {std::string(pattern), with, compiled});
    return compiled;
}

}  // namespace phantomdb::exec
