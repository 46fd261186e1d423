/// @file Reads the options of GRANT that PostgreSQL 16 added and that its pg_dumpall always writes. Private to the library.
///
///     GRANT staff TO clerk WITH ADMIN OPTION, INHERIT TRUE, SET TRUE GRANTED BY postgres
///
/// The grammar of PostgreSQL 15 rejects them. The parser then removes them from the text, parses it again, and adds them to the
/// tree of the statement as `admin_opt`, `inherit_opt` and `set_opt`.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql {

struct membership_options {
    std::size_t begin = 0, end = 0;  ///< the bytes of the clause, from WITH on
    bool admin = false;
    std::optional<bool> inherit, set;
};

/// Reads the list behind the token `with`. Returns nothing where it is not one of options.
inline std::optional<membership_options> read_membership_options(token_reader reader, token const& with) {
    membership_options options;
    options.begin = with.begin;
    do {
        token const name = reader.next(), setting = reader.next();
        bool const is_on = setting.is_word("option") || setting.is_word("true");
        if (!is_on && !setting.is_word("false")) return std::nullopt;
        if (name.is_word("admin") && is_on && !options.admin) options.admin = true;
        else if (name.is_word("inherit") && !options.inherit) options.inherit = is_on;
        else if (name.is_word("set") && !options.set) options.set = is_on;
        else return std::nullopt;
        options.end = setting.end();
    } while (reader.next().is(','));
    return options;
}

/// Returns the options of all statements that grant a role, in order, and overwrites them with spaces.
inline std::vector<membership_options> take_membership_options(std::string& script) {
    std::vector<membership_options> all;
    token_reader reader(script);
    bool is_first = true, grants_role = false;
    for (token next = reader.next(); !next.text.empty(); next = reader.next()) {
        if (is_first) grants_role = next.is_word("grant");
        is_first = next.is(';');
        if (next.is_word("on")) grants_role = false;
        if (!grants_role || !next.is_word("with")) continue;
        grants_role = false;
        if (auto const options = read_membership_options(reader, next)) all.push_back(*options);
    }
    for (membership_options const& options : all)
        script.replace(options.begin, options.end - options.begin, options.end - options.begin, ' ');
    return all;
}

}  // namespace phantomdb::sql
