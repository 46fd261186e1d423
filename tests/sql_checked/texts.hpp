/// @file Defines how the tests read their lists of statements, and make variations of them.
#pragma once

#include "support/paths.hpp"

#include <cctype>
#include <fstream>
#include <random>
#include <stdexcept>
#include <string>
#include <vector>

namespace checked_shop {

/// Returns the statements in a file of this folder. Throws `std::runtime_error` if there are none.
inline std::vector<std::string> statements_in(char const* name) {
    std::ifstream file(phantomdb::test::source_path("tests/sql_checked/") + name);
    std::vector<std::string> lines;
    for (std::string line; std::getline(file, line);) {
        for (std::size_t at = line.find("\\n"); at != std::string::npos; at = line.find("\\n"))
            line.replace(at, 2, "\n");
        if (!line.empty() && line[0] != '#') lines.push_back(line);
    }
    if (lines.empty()) throw std::runtime_error(std::string("cannot read ") + name);
    return lines;
}

/// Returns one of `texts`, in which some words are removed, or replaced by words of the same or another text.
inline std::string mutated(std::vector<std::string> const& texts, std::mt19937& random) {
    auto const some_words = [&](std::string const& text) {
        auto const is_inside = [&](std::size_t at) {
            return at > 0 && std::isalnum(static_cast<unsigned char>(text[at - 1])) != 0 &&
                   std::isalnum(static_cast<unsigned char>(text[at])) != 0;
        };
        std::size_t first = random() % (text.size() + 1);
        std::size_t end = std::min<std::size_t>(text.size(), first + (random() % 3 == 0 ? random() % 24 : 1));
        while (is_inside(first)) --first;
        while (is_inside(end)) ++end;
        return std::pair(first, end - first);
    };
    std::string text = texts[random() % texts.size()];
    do {
        std::string const donor = random() % 2 == 0 ? text : texts[random() % texts.size()];
        auto const [first, count] = some_words(text);
        auto const [donor_first, donor_count] = some_words(donor);
        text.replace(first, count, donor, donor_first, random() % 6 == 0 ? 0 : donor_count);
    } while (random() % 4 == 0);
    return text;
}

}  // namespace checked_shop
