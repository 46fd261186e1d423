/// @file Regular expressions with known answers, which are PostgreSQL's.
#include <algorithm>
#include <fstream>

#include "findings.hpp"
#include "support/catch.hpp"
#include "support/paths.hpp"

using namespace phantomdb;
using namespace phantomdb::test;

namespace {

struct answered_case : regex_case {
    std::string answer;
};

std::string without_escapes(std::string_view text) {
    std::string out;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != '\\') {
            out += text[at];
            continue;
        }
        switch (text[++at]) {
            case 'n': out += '\n'; break;
            case 't': out += '\t'; break;
            case 'x':
                out += static_cast<char>(std::stoi(std::string(text.substr(at + 1, 2)), nullptr, 16));
                at += 2;
                break;
            default: out += text[at];
        }
    }
    return out;
}

/// The cases of answers.txt, whose first lines say how it is written.
std::vector<answered_case> const& answered_cases() {
    static std::vector<answered_case> const all = [] {
        std::vector<answered_case> cases;
        std::ifstream file(source_path("tests/exec_regex/answers.txt"));
        for (std::string line; std::getline(file, line);) {
            if (line.empty() || line.front() == '#') continue;
            std::vector<std::string> fields(1);
            for (char c : line) {
                if (c == '\t') fields.emplace_back();
                else fields.back() += c;
            }
            answered_case one;
            one.flags = fields.at(0);
            one.text = without_escapes(fields.at(1));
            one.pattern = without_escapes(fields.at(2));
            one.answer = fields.at(3);
            cases.push_back(std::move(one));
        }
        return cases;
    }();
    return all;
}

}  // namespace

TEST_CASE("every answer of the table is found") {
    CHECK(answered_cases().size() > 600);
    for (auto const& one : answered_cases()) {
        INFO("'" << one.text << "' ~ '" << one.pattern << "', flags '" << one.flags << "'");
        CHECK(found_here(one) == one.answer);
    }
}

TEST_CASE("every answer of the table is PostgreSQL's") {
    auto* server = private_postgres::shared();
    if (!server) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    regex_oracle postgres(*server);
    for (auto const& one : answered_cases()) {
        INFO("'" << one.text << "' ~ '" << one.pattern << "', flags '" << one.flags << "'");
        auto const groups = std::count(one.answer.begin(), one.answer.end(), ' ');
        CHECK(postgres.found(one, one.answer.starts_with("error") ? 0 : static_cast<std::size_t>(groups)) ==
              one.answer);
    }
}
