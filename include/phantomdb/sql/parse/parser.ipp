/// @file Implements `parse` over libpg_query and Boost.JSON.
#pragma once

#include <phantomdb/env/left_behind.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/sql/parse/membership_options.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/parse/parser_threads.hpp>

#include <boost/json/stream_parser.hpp>

#include <pg_query.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <new>
#include <optional>

namespace phantomdb::sql {

namespace {

/// JSON levels that Boost.JSON and the binder may recurse into; an operator takes two of them. Each may need so much stack.
constexpr std::size_t deepest_tree = 8000, bytes_a_level = 512;
/// libpg_query itself recurses along chains of operators when it writes its tree and does not check its stack.
constexpr std::size_t longest_chain = 20000, bytes_a_link = 320;

error too_complex() {
    return error(errc::statement_too_complex, "stack depth limit exceeded")
        .with_hint(
            "The statement nests expressions too deep; write it as lists (IN, VALUES, AND) or in several statements.");
}

bool word_character(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '$' ||
           (c & 0x80);
}

/// Past a quoted run that starts at `at`; backslashes count in E'…' only, which errs on the safe side here.
std::size_t skip_quoted(std::string_view text, std::size_t at) {
    char quote = text[at];
    std::size_t end = text.find(quote, at + 1);
    return end == std::string_view::npos ? text.size() : end + 1;
}

std::size_t skip_space(std::string_view text, std::size_t at) {
    while (at < text.size()) {
        if (text[at] == ' ' || (text[at] >= '\t' && text[at] <= '\r')) {
            ++at;
        } else if (text.substr(at, 2) == "--") {
            at = std::min(text.find('\n', at), text.size());
        } else if (text.substr(at, 2) == "/*") {
            std::size_t depth = 1;
            for (at += 2; at < text.size() && depth > 0;) {
                if (text.substr(at, 2) == "*/") {
                    --depth, at += 2;
                } else if (text.substr(at, 2) == "/*") {
                    ++depth, at += 2;
                } else {
                    ++at;
                }
            }
        } else {
            break;
        }
    }
    return at;
}

bool is_chaining_word(std::string_view word) {
    static constexpr std::array<std::string_view, 16> words{
        "at",   "between", "collate", "escape", "except",  "ilike",    "intersect", "is",
        "join", "like",    "isnull",  "not",    "notnull", "operator", "similar",   "union"};
    char lower[10];
    if (word.size() > sizeof lower) return false;
    std::transform(word.begin(), word.end(), lower, [](char c) { return c >= 'A' && c <= 'Z' ? char(c + 32) : c; });
    std::string_view wanted{lower, word.size()};
    return std::find(words.begin(), words.end(), wanted) != words.end();
}

/// Refuses a text in which one list element holds so many operators that writing its tree could overflow the stack.
void check_chains(std::string_view text) {
    std::size_t const longest = std::min(longest_chain, stack_left() / bytes_a_link);
    std::vector<std::size_t> chains{0};
    auto longer = [&] {
        if (++chains.back() > longest) throw too_complex();
    };
    for (std::size_t at = skip_space(text, 0); at < text.size(); at = skip_space(text, at)) {
        char c = text[at];
        if (c == '\'' || c == '"') {
            at = skip_quoted(text, at);
        } else if (c == '(' || c == '[') {
            chains.push_back(0), ++at;
        } else if (c == ')' || c == ']') {
            if (chains.size() > 1) chains.pop_back();
            longer(), ++at;
        } else if (c == ',' || c == ';') {
            chains.back() = 0, ++at;
        } else if (word_character(c)) {
            std::size_t end = at;
            while (end < text.size() && word_character(text[end])) ++end;
            std::string_view word = text.substr(at, end - at);
            if (word.size() <= 3 && (word == "and" || word == "or" || word == "AND" || word == "OR")) {
                chains.back() = 0;  // the grammar keeps these as flat lists
            } else if (is_chaining_word(word)) {
                longer();
            }
            at = end;
        } else {
            longer(), ++at;
        }
    }
}

/// libpg_query takes its memory past `operator new`: about so much for each token (80 to 400 were measured, by what it belongs to), and for
/// each byte.
constexpr std::int64_t parser_bytes_a_token = 200, parser_bytes_a_byte = 3;

std::int64_t tokens_in(std::string_view text) {
    std::int64_t count = 0;
    for (std::size_t at = skip_space(text, 0); at < text.size(); at = skip_space(text, at), ++count) {
        if (text[at] == '\'' || text[at] == '"') {
            at = skip_quoted(text, at);
        } else if (word_character(text[at])) {
            while (at < text.size() && word_character(text[at])) ++at;
        } else {
            ++at;
        }
    }
    return count;
}

/// Counts for the running statement what libpg_query is about to take for a long text.
class parser_memory {
public:
    explicit parser_memory(std::string_view text) {
        if (text.size() < long_script_bytes) return;
        bytes_ = tokens_in(text) * parser_bytes_a_token + static_cast<std::int64_t>(text.size()) * parser_bytes_a_byte;
        if (!env::memory_gauge::take(bytes_)) throw std::bad_alloc();
    }
    ~parser_memory() { env::memory_gauge::give(bytes_); }
    parser_memory(parser_memory const&) = delete;
    parser_memory& operator=(parser_memory const&) = delete;

private:
    std::int64_t bytes_ = 0;
};

/// Reads a parse tree, in pieces between which the statement may be cancelled.
boost::json::value read_tree(std::string_view text, boost::json::storage_ptr memory) {
    constexpr std::size_t piece = std::size_t{1} << 20;
    boost::json::parse_options options;
    options.max_depth = std::min(deepest_tree, stack_left() / bytes_a_level);
    boost::json::stream_parser reader(std::move(memory), options);
    boost::system::error_code failure;
    for (; !text.empty() && !failure; text.remove_prefix(std::min(piece, text.size()))) {
        check_cancelled();
        reader.write(text.data(), std::min(piece, text.size()), failure);
    }
    if (!failure) reader.finish(failure);
    if (failure == boost::json::error::too_deep) throw too_complex();
    if (failure) throw error(errc::internal_error, "the parse tree cannot be read: " + failure.message());
    return reader.release();
}

struct pg_result {
    PgQueryParseResult result;
    explicit pg_result(char const* text) {
        prepare_thread_for_parser();
        result = pg_query_parse(text);
    }
    ~pg_result() { pg_query_free_parse_result(result); }
    pg_result(pg_result const&) = delete;
    pg_result& operator=(pg_result const&) = delete;
};

/// Adds each of `all` to the tree of the statement that it was taken from.
void add_membership_options(boost::json::value& tree, std::vector<membership_options> const& all) {
    auto next = all.begin();
    for (boost::json::value& entry : tree.at("stmts").as_array()) {
        ast const part(&entry);
        auto const end = static_cast<std::size_t>(part.number("stmt_location") + part.number("stmt_len"));
        if (next == all.end() || (part.number("stmt_len") != 0 && next->begin >= end)) continue;
        auto* const grant = entry.at("stmt").as_object().if_contains("GrantRoleStmt");
        if (grant == nullptr) throw error(errc::syntax_error, "syntax error at or near \"WITH\"");
        boost::json::object& fields = grant->as_object();
        if (next->admin) fields["admin_opt"] = true;
        if (next->inherit) fields["inherit_opt"] = *next->inherit ? "true" : "false";
        if (next->set) fields["set_opt"] = *next->set ? "true" : "false";
        ++next;
    }
}

}  // namespace

int character_position(std::string_view text, std::int64_t offset) {
    if (offset < 0) return 0;
    text = text.substr(0, std::min(static_cast<std::size_t>(offset), text.size()));
    return 1 + static_cast<int>(std::count_if(text.begin(), text.end(), [](char c) { return (c & 0xc0) != 0x80; }));
}

parsed_script parse(std::string_view script) {
    if (script.size() < long_script_bytes || !cancellable::is_possible()) return parse_uninterrupted(script);
    return env::run_left_behind(std::size_t{8} << 20,
                                [text = std::string(script)] { return parse_uninterrupted(text); });
}

parsed_script parse_uninterrupted(std::string_view script) {
    if (std::size_t zero = script.find('\0'); zero != std::string_view::npos) {
        throw error(errc::character_not_in_repertoire, "invalid byte sequence for encoding \"UTF8\": 0x00");
    }
    if (script.size() > std::min(longest_chain, stack_left() / bytes_a_link)) check_chains(script);

    parsed_script made;
    auto& content = *made.content_;
    content.text.assign(script);
    parser_memory const counted(script);
    std::optional<pg_result> parsed(std::in_place, content.text.c_str());
    std::vector<membership_options> memberships;
    if (parsed->result.error != nullptr) {
        std::string older_syntax = content.text;
        memberships = take_membership_options(older_syntax);
        if (!memberships.empty()) parsed.emplace(older_syntax.c_str());
    }
    if (PgQueryError const* failed = parsed->result.error) {
        std::string_view message = failed->message;
        if (message.starts_with("memory exhausted") || message.starts_with("stack depth")) throw too_complex();
        // libpg_query already counts the position in characters.
        bool const is_role = message.starts_with("role name ") || message.ends_with(" as a role name here");
        error shown =
            error(is_role ? errc::reserved_name : errc::syntax_error, std::string(message)).at(failed->cursorpos);
        if (message == "subquery in FROM must have an alias") shown.hint = "For example, FROM (SELECT ...) [AS] foo.";
        if (message == "VALUES in FROM must have an alias") shown.hint = "For example, FROM (VALUES ...) [AS] foo.";
        throw shown;
    }

    content.tree = read_tree(parsed->result.parse_tree, &content.memory);
    if (!memberships.empty()) add_membership_options(content.tree, memberships);

    for (ast part : ast(&content.tree).list("stmts")) {
        std::size_t begin = skip_space(content.text, static_cast<std::size_t>(part.number("stmt_location")));
        std::size_t length = static_cast<std::size_t>(part.number("stmt_len"));
        std::size_t end =
            length ? static_cast<std::size_t>(part.number("stmt_location")) + length : content.text.size();
        content.statements.push_back({part["stmt"], begin, std::max(begin, end)});
    }
    return made;
}

parsed_expression parse_expression(std::string_view expression) {
    parsed_expression made{parse("SELECT " + std::string(expression)), {}};
    if (made.script.statements().size() != 1) throw error(errc::syntax_error, "syntax error in expression");
    made.root = made.script.statements().front().node.list("targetList").front()["val"];
    return made;
}

std::int64_t integer_constant(ast constant, std::string_view script) {
    if (std::int64_t value = constant.is("A_Const") ? constant["ival"].number("ival") : constant["arg"].number("ival"))
        return value;
    // Zero or a negative number. Find the sign and the digits where the constant stands.
    std::size_t at = static_cast<std::size_t>(std::max<std::int64_t>(constant.location(), 0));
    while (at < script.size() && script[at] != '-' && !(script[at] >= '0' && script[at] <= '9')) ++at;
    if (at >= script.size() || script[at] != '-') return 0;
    while (at < script.size() && !(script[at] >= '0' && script[at] <= '9')) {
        at = script[at] == '-' || script[at] == '(' ? skip_space(script, at + 1) : script.size();
    }
    std::int64_t magnitude = 0;
    std::from_chars(script.data() + at, script.data() + script.size(), magnitude);
    return -magnitude;
}

}  // namespace phantomdb::sql
