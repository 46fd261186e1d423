/// @file Defines `plpgsql_parser`, which reads the statements of PL/pgSQL by recursive descent.
///
/// Of SQL inside of them it only finds the end; PostgreSQL's grammar reads that. Blocks and loops are in plpgsql_blocks.ipp, all other
/// statements in plpgsql_statements.ipp.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

class plpgsql_parser {
public:
    plpgsql_parser(program& into, name_space const& names) : code_(into), names_(names), text_(into.routine->body) {
        token_reader reader(text_);
        do tokens_.push_back(reader.next());
        while (!tokens_.back().text.empty());
    }

    void parse_body();

private:
    /// Lower-case words and punctuation.
    using word_list = std::initializer_list<std::string_view>;

    token const& peek(std::size_t ahead = 0) const { return tokens_[std::min(at_ + ahead, tokens_.size() - 1)]; }
    static bool is_symbol(std::string_view word) { return word[0] < 'a'; }
    bool sees(std::string_view word, std::size_t ahead = 0) const {
        return is_symbol(word) ? text_.substr(peek(ahead).begin).starts_with(word) : peek(ahead).is_word(word);
    }
    bool sees_any(word_list words, std::size_t ahead = 0) const {
        return std::ranges::any_of(words, [&](std::string_view word) { return sees(word, ahead); });
    }
    bool accept(std::string_view word) {
        if (!sees(word)) return false;
        at_ += is_symbol(word) ? word.size() : 1;
        return true;
    }
    void expect(std::string_view word) {
        if (!accept(word)) fail();
    }
    bool accept_assignment() { return accept(":=") || accept("="); }
    [[noreturn]] void fail(std::string const& what = "syntax error") const {
        throw error(
            errc::syntax_error,
            what + (peek().text.empty() ? " at end of input" : " at or near \"" + std::string(peek().text) + "\""));
    }
    /// Of the next token, from 1.
    int line() {
        for (; counted_ < peek().begin; ++counted_) line_ += text_[counted_] == '\n';
        return line_;
    }

    bool sees_string() const {
        return peek().text.size() > 1 && (peek().text.back() == '\'' || (sees("$") && peek().text.back() == '$'));
    }
    bool sees_name() const {
        auto const c = static_cast<unsigned char>(peek().text.empty() ? ' ' : peek().text[0]);
        return !sees_string() &&
               (c == '"' || c == '_' || c == '$' || c >= 0x80 || ((c | 32) >= 'a' && (c | 32) <= 'z'));
    }
    std::string read_name() {
        if (!sees_name()) fail();
        return schema::split_name(tokens_[at_++].text).front();
    }
    std::vector<std::string> read_dotted_name() {
        std::vector<std::string> parts{read_name()};
        while (accept(".")) parts.push_back(read_name());
        return parts;
    }
    std::optional<destination> find(std::vector<std::string> const& parts) const {
        return code_.find(code_.scope, std::vector<std::string_view>(parts.begin(), parts.end()));
    }
    /// The text from token `first` to the last one that was read.
    std::string text_since(std::size_t first) const {
        return at_ == first
                   ? ""
                   : std::string(text_.substr(tokens_[first].begin, tokens_[at_ - 1].end() - tokens_[first].begin));
    }

    std::string read_string();
    sqlstate read_sqlstate();
    /// Up to one of `stops` outside of parentheses, which is not read.
    std::string read_until(word_list stops);
    sql_text* read_expression(word_list stops) { return code_.add_expression(read_until(stops)); }
    sql_text* add_statement(std::string const& text) { return code_.add_text(text, "SQL statement \"" + text + "\""); }
    /// Refuses unknown names and constants. The name begins at token `first`.
    destination writable(std::optional<destination> const& named, std::size_t first);
    destination read_destination();
    std::vector<destination> read_destinations();
    std::size_t declare(std::string const& name, std::string const& label, schema::declared_type const& declared) {
        return code_.declare(*names_.catalog, name, label, declared);
    }

    std::string read_label();
    void read_end_label(std::string const& label);
    void read_block(step& into, std::string const& label);
    void read_declaration(step& block, std::string const& label, visible_name const* outer);
    void read_cursor_declaration(variable& cursor);
    schema::declared_type read_type(word_list stops);
    std::uint32_t read_collation(type_id type);
    std::uint32_t collation_of_type_ahead();
    void read_handlers(step& block);
    std::vector<step> read_statements();
    void read_if(step& into);
    void read_case(step& into);
    void read_loop(step& into, std::string const& label);
    void read_for(step& into, std::string const& label);
    void read_leave(step& into);

    void read_simple_statement(step& into);
    bool sees_assignment() const;
    void read_assignment(step& into);
    void read_return(step& into);
    void read_raise(step& into);
    void read_diagnostics(step& into);
    void read_query(step& into, std::string_view stop);
    void read_execute(step& into);
    void read_sql(step& into);
    void read_cursor(step& into);
    void read_cursor_arguments(step& into);
    void read_open(step& into);
    void read_fetch(step& into);

    struct enclosing {
        std::string label;
        bool is_loop = false;
    };

    program& code_;
    name_space const& names_;
    std::string_view text_;
    std::vector<token> tokens_;
    std::size_t at_ = 0, counted_ = 0;
    int line_ = 1, nesting_ = 0;
    std::vector<enclosing> enclosing_;
};

}  // namespace phantomdb::sql::pl
