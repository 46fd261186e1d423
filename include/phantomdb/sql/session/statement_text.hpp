/// @file Defines what monitoring makes of the text of a statement: its identity, its trace, and a form without passwords.
///
/// All functions take any bytes, also a text that does not parse, and are thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::sql::monitor {

enum class statement_kind : std::uint8_t { select, insert, update, erase, transaction, definition, other };
inline constexpr std::array<std::string_view, 7> statement_kind_names = {
    "select", "insert", "update", "delete", "transaction", "definition", "other"};
constexpr std::string_view kind_name(statement_kind kind) {
    return statement_kind_names[static_cast<std::size_t>(kind)];
}

inline constexpr std::size_t shown_text_bytes = 4096;

/// What statements have in common that differ only in constants, case, white space and comments.
struct statement_identity {
    std::int64_t id = 0;  ///< never 0; the same on every node
    std::string text;     ///< with $n for constants
    statement_kind kind = statement_kind::other;
    bool has_plan = false;
};

/// Definitions and DO keep their constants, unless they may hold a password.
statement_identity identify(std::string_view text, statement_kind kind);

/// Whether it has the word `password`, calls `crypt`, or gives a subscription its connection.
bool may_hold_password(std::string_view text);
/// With '***' for every string and for what follows a role's PASSWORD, and without comments.
std::string without_strings(std::string_view text);
/// At most so many bytes, cut between two characters.
std::string_view cut_text(std::string_view text, std::size_t bytes);
/// Cut, and valid as a value of type text: bytes that are not become '?'.
std::string valid_text(std::string_view text, std::size_t bytes = shown_text_bytes);
/// A statement as others may read it: `valid_text`, and `without_strings` if it may hold a password.
std::string shown_statement(std::string_view text, std::size_t bytes = shown_text_bytes);

/// Without the block comment at its end, as sqlcommenter appends one. O(1) if there is none.
std::string_view without_last_comment(std::string_view text);

/// W3C Trace Context: `traceparent='00-<trace id>-<parent id>-<flags>'`.
struct trace_parent {
    std::string value;  ///< what stands between the quotes; empty: there is no trace

    std::string_view trace_id() const { return value.empty() ? "" : std::string_view(value).substr(3, 32); }
    std::string_view parent_id() const { return std::string_view(value).substr(36, 16); }
    bool is_sampled() const {
        return !value.empty() && std::string_view("13579bdf").find(value.back()) != std::string_view::npos;
    }
};
/// The value for a `trace_parent` from a comment that begins or ends the text; empty if there is no valid one. O(1) without such a comment.
std::string_view find_trace_parent(std::string_view text);

}  // namespace phantomdb::sql::monitor
