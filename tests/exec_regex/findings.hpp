/// @file What a regular expression finds in a text, written down: by the library, and by PostgreSQL.
#pragma once

#include <phantomdb/functions/regex_cache.hpp>
#include <phantomdb/value/utf8.hpp>

#include <string>
#include <string_view>
#include <vector>

#include "support/postgres.hpp"

namespace phantomdb::test {

/// An expression with its flags, as `regexp_match` takes them, and the text to search.
struct regex_case {
    std::string flags, text, pattern;
};

/// The characters of the match and of each group, as in `1-4 2-3 -`; `none`; or `error` with the message.
inline std::string found_here(regex_case const& one) {
    auto const places = [&](exec::regex::span const& span) {
        auto const characters = [&](std::size_t byte) {
            return std::to_string(character_count(std::string_view(one.text).substr(0, byte)));
        };
        return span.matched() ? characters(span.first) + "-" + characters(span.last) : "-";
    };
    try {
        exec::regex::matcher compiled(one.pattern, exec::parse_regex_options(one.flags).expression);
        auto const go_on = [] {};
        exec::regex::meter steps(go_on);
        exec::regex::search search(compiled, one.text, steps);
        std::vector<exec::regex::span> groups(compiled.group_count() + 1);
        bool const found = search.find(0, groups);
        if (search.matches() != found) return "matches() says otherwise";
        if (!found) return "none";
        std::string result;
        for (auto const& group : groups) result += (result.empty() ? "" : " ") + places(group);
        return result;
    } catch (error const& problem) {
        return "error " + problem.message;
    }
}

/// The same from PostgreSQL.
class regex_oracle {
public:
    explicit regex_oracle(private_postgres const& server) : client_(server.connection()) {
        auto const made = client_.query(R"(
            create function pg_temp.found(flags text, subject text, pattern text, groups int) returns text language plpgsql as $$
            declare
                first int;
                result text := '';
            begin
                first := regexp_instr(subject, pattern, 1, 1, 0, flags);
                if first = 0 then return 'none'; end if;
                for i in 0 .. groups loop
                    first := regexp_instr(subject, pattern, 1, 1, 0, flags, i);
                    result := result || case when i > 0 then ' ' else '' end || case when first = 0 then '-'
                        else first - 1 || '-' || regexp_instr(subject, pattern, 1, 1, 1, flags, i) - 1 end;
                end loop;
                return result;
            exception when invalid_regular_expression then return 'error ' || sqlerrm;
            end $$)");
        if (!made.ok()) throw std::runtime_error(made.message);
    }

    /// `groups`: how many the pattern has. PostgreSQL does not tell.
    std::string found(regex_case const& one, std::size_t groups) {
        return client_
            .query("select pg_temp.found($1, $2, $3, $4)", {one.flags, one.text, one.pattern, std::to_string(groups)})
            .value();
    }

private:
    sql_client client_;
};

}  // namespace phantomdb::test
