/// @file Defines `statement_outline`: what can be told of an unfinished statement, which the parser would refuse.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::completing {

struct loose_token {
    enum class form { other, word, quoted };
    form kind = form::other;
    std::string text;  ///< a word in lower case; a quoted name without its quotes
    int group = -1;    ///< the open parenthesis that it stands in; parentheses stand outside of their own group
    int partner = -1;  ///< of "(": its ")", or the end of the statement

    /// Whether it is one of these keywords or signs, which have blanks between them.
    bool is(std::string_view words) const;
    /// Whether it can be the name of a table or an alias.
    bool is_name() const;
};

/// A table, subquery or WITH query that a statement reads or changes.
struct named_relation {
    std::string schema, table;         ///< empty for a query
    std::string alias;                 ///< by which the statement knows it
    std::vector<std::string> columns;  ///< of a query
    std::vector<named_relation> star;  ///< of a query with `select *`: the tables whose columns it passes on
    int place = 0;                     ///< its first token
};

/// The tokens of the statement around a cursor. The word that is being typed, with its qualifiers, is one token.
class statement_outline {
public:
    statement_outline(std::string_view text, std::size_t cursor);

    int here = -1;                        ///< that token; -1 within a string, a number or a comment
    std::size_t from = 0;                 ///< where the word begins in the text
    std::string typed;                    ///< the word up to the cursor, in lower case and without a quote
    std::vector<std::string> qualifiers;  ///< `shop.orders.` before it

    /// An empty token beyond either end.
    loose_token const& operator[](int index) const;
    /// Whether the tokens before the cursor are these: "alter table * drop|rename". `*` is a name, `^` the beginning.
    bool follows(std::string_view pattern) const;
    /// The last keyword before a token that begins a clause, within its parentheses.
    loose_token const& clause_of(int index) const;
    /// Whether a table's name belongs in this place.
    bool expects_relation(int index) const;
    /// Those that the cursor can see, the innermost first.
    std::vector<named_relation> relations() const;
    std::vector<named_relation> const& with_queries() const { return with_queries_; }
    /// The names of the result of the query that a token stands in.
    std::vector<std::string> result_names(int index) const;

private:
    int size() const { return static_cast<int>(tokens_.size()); }
    int after(int index) const;
    int query_begin(int index) const;
    void scan(std::string_view text, std::size_t cursor);
    void mark_cursor(std::size_t word_begin, std::string_view word);
    void pair_parentheses();
    void find_with_queries();
    std::vector<named_relation> relations_of_query(int index, int depth) const;
    named_relation relation_at(int index, int depth) const;
    named_relation query_in(int open, int depth) const;
    std::vector<std::string> names_in(int open) const;

    std::vector<loose_token> tokens_;
    std::vector<named_relation> with_queries_;
};

/// ASCII letters only, as SQL folds names.
std::string in_lower_case(std::string_view text);
std::vector<std::string_view> pieces_of(std::string_view list, char separator);

}  // namespace phantomdb::sql::completing
