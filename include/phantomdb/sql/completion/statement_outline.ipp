#pragma once

#include <phantomdb/sql/completion/statement_outline.hpp>

#include <algorithm>

namespace phantomdb::sql::completing {
namespace {

/// Bounds the work for one key: longer statements get no completion, deeper subqueries and further tables no columns.
constexpr std::size_t most_tokens = 5000, most_relations = 32;
constexpr int deepest_subquery = 8;

bool begins_word(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c & 0x80) != 0; }
bool continues_word(char c) { return begins_word(c) || (c >= '0' && c <= '9'); }

std::size_t end_of_word(std::string_view text, std::size_t at) {
    while (at < text.size() && continues_word(text[at])) ++at;
    return at;
}

/// These give npos for what is still open.
std::size_t end_of_quoted(std::string_view text, std::size_t at, bool has_escapes) {
    for (char const quote = text[at++]; at < text.size(); ++at) {
        if (has_escapes && text[at] == '\\') ++at;
        else if (text[at] == quote && (++at == text.size() || text[at] != quote)) return at;
    }
    return text.npos;
}

std::size_t end_of_comment(std::string_view text, std::size_t at) {
    for (int depth = 0; at < text.size();) {
        int const step = text.substr(at, 2) == "/*" ? 1 : text.substr(at, 2) == "*/" ? -1 : 0;
        at += step == 0 ? 1 : 2;
        if ((depth += step) == 0) return at;
    }
    return text.npos;
}

std::size_t end_of_token(std::string_view text, std::size_t at) {
    auto const behind = [&](std::string_view closing, std::size_t start) {
        std::size_t const place = text.find(closing, start);
        return place == text.npos ? place : place + closing.size();
    };
    std::string_view const two = text.substr(at, 2);
    if (two == "--") return behind("\n", at);
    if (two == "/*") return end_of_comment(text, at);
    if (two == "::") return at + 2;
    if (two == "e'" || two == "E'") return end_of_quoted(text, at + 1, true);
    if (two[0] == '\'' || two[0] == '"') return end_of_quoted(text, at, false);
    if (two[0] != '$') return std::max(end_of_word(text, at), at + 1);
    std::size_t const tag_end = end_of_word(text, at + 1);
    return text.substr(tag_end, 1) == "$" ? behind(text.substr(at, tag_end + 1 - at), tag_end + 1) : tag_end;
}

loose_token token_of(std::string_view text) {
    if (text[0] != '"')
        return {begins_word(text[0]) && text.back() != '\'' ? loose_token::form::word : loose_token::form::other,
                in_lower_case(text)};
    loose_token name{loose_token::form::quoted, {}};
    for (std::size_t at = 1; at + 1 < text.size(); at += text[at] == '"' ? 2 : 1) name.text += text[at];
    return name;
}

}  // namespace

std::string in_lower_case(std::string_view text) {
    std::string lower(text);
    for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    return lower;
}

std::vector<std::string_view> pieces_of(std::string_view list, char separator) {
    std::vector<std::string_view> pieces;
    for (std::size_t at = 0; at < list.size(); at += pieces.back().size() + 1)
        pieces.push_back(list.substr(at, list.find(separator, at) - at));
    return pieces;
}

bool loose_token::is(std::string_view words) const {
    if (kind == form::quoted || text.empty()) return false;
    for (std::size_t at = words.find(text); at != words.npos; at = words.find(text, at + 1)) {
        std::size_t const end = at + text.size();
        if ((at == 0 || words[at - 1] == ' ') && (end == words.size() || words[end] == ' ')) return true;
    }
    return false;
}

bool loose_token::is_name() const {
    return kind != form::other &&
           !is("add all alter and any as between by case cross default distinct do drop else except fetch for from "
               "full group having ilike in inner intersect into is join "
               "lateral left like limit natural not offset on only or order outer rename returning right select set "
               "table tablesample then to union using values when where window with");
}

statement_outline::statement_outline(std::string_view text, std::size_t cursor) : from(cursor) {
    scan(text, cursor);
    if (tokens_.size() > most_tokens) here = -1;
    if (here < 0) return;
    pair_parentheses();
    find_with_queries();
}

void statement_outline::scan(std::string_view text, std::size_t cursor) {
    for (std::size_t at = 0, end = 0; at < text.size(); at = end) {
        end = end_of_token(text, at);
        std::string_view const piece = text.substr(at, end - at);
        bool const is_word = begins_word(piece[0]) && piece.find('\'') == piece.npos;
        if (here < 0 && cursor <= end && (is_word || (piece[0] == '"' && at < cursor && cursor < end))) {
            mark_cursor(at, text.substr(at, cursor - at));
            // A quote that is not closed yet must not swallow the rest of the statement.
            if (!is_word && end != end_of_word(text, cursor) + 1) end = cursor;
            continue;
        }
        if (here < 0 && cursor == at) mark_cursor(at, {});
        if (here < 0 && (cursor < end || (cursor == end && (continues_word(piece[0]) || piece[0] == '"')))) return;
        if (piece == ";" && here >= 0) return;
        if (piece == ";") tokens_.clear();
        else if (static_cast<unsigned char>(piece[0]) > ' ' && !piece.starts_with("--") && !piece.starts_with("/*"))
            tokens_.push_back(token_of(piece));
    }
    if (here < 0) mark_cursor(cursor, {});
}

void statement_outline::mark_cursor(std::size_t word_begin, std::string_view word) {
    from = word_begin;
    typed = in_lower_case(word.substr(word.starts_with('"') ? 1 : 0));
    while (size() >= 2 && tokens_.back().is(".") && qualifiers.size() < 3) {
        qualifiers.insert(qualifiers.begin(), (*this)[size() - 2].text);
        tokens_.resize(tokens_.size() - 2);
    }
    here = size();
    tokens_.emplace_back();
}

void statement_outline::pair_parentheses() {
    int open = -1;
    for (int index = 0; index < size(); ++index) {
        loose_token& token = tokens_[static_cast<std::size_t>(index)];
        if (token.is(")") && open >= 0) {
            tokens_[static_cast<std::size_t>(open)].partner = index;
            open = (*this)[open].group;
        }
        token.group = open;
        if (!token.is("(")) continue;
        token.partner = size();
        open = index;
    }
}

loose_token const& statement_outline::operator[](int index) const {
    static loose_token const nothing;
    return index < 0 || index >= size() ? nothing : tokens_[static_cast<std::size_t>(index)];
}

int statement_outline::after(int index) const { return std::max(index, (*this)[index].partner) + 1; }

bool statement_outline::follows(std::string_view pattern) const {
    auto const& tokens = *this;
    auto const steps = pieces_of(pattern, ' ');
    int index = here - 1;
    if (tokens[index].is("exists") && tokens[index - 1].is("if")) index -= 2;
    for (auto step = steps.rbegin(); step != steps.rend(); ++step, --index) {
        if (*step == "^") return index < 0;
        if (*step == "*") {
            if (!tokens[index].is_name()) return false;
            if (tokens[index - 1].is(".")) index -= 2;
            continue;
        }
        auto const words = pieces_of(*step, '|');
        if (std::none_of(words.begin(), words.end(), [&](std::string_view word) { return tokens[index].is(word); }))
            return false;
    }
    return true;
}

loose_token const& statement_outline::clause_of(int index) const {
    auto const& tokens = *this;
    int const group = tokens[index].group;
    while (--index > group) {
        if (tokens[index].group == group &&
            tokens[index].is("select from join on using where group having order limit offset set values returning "
                             "into update delete table truncate"))
            return tokens[index];
    }
    return tokens[-1];
}

bool statement_outline::expects_relation(int index) const {
    auto const& tokens = *this;
    if (tokens[index - 1].is("only lateral")) --index;
    if (tokens[index - 1].is("exists") && tokens[index - 2].is("if")) index -= 2;
    loose_token const& before = tokens[index - 1];
    if (before.is("from")) return !tokens[index - 2].is("distinct") && clause_of(index - 1).is("select delete set on");
    if (before.is(","))
        return clause_of(index).is("from join truncate") || (tokens[0].is("drop") && tokens[1].is("table"));
    if (before.is("on"))
        return before.group < 0 && tokens[0].is("create grant revoke drop") && !clause_of(index - 1).is("join select");
    if (before.is("update")) return index == 1 || tokens[index - 2].is("( ) explain analyze");
    if (before.is("using")) return tokens[0].is("delete merge") && !tokens[index].is("(");
    if (before.is("table")) return !tokens[0].is("create");
    return before.is("join into references") || (index == 1 && before.is("copy truncate analyze vacuum lock"));
}

int statement_outline::query_begin(int index) const {
    auto const& tokens = *this;
    int const group = tokens[index].group;
    while (index - 1 > group && !(tokens[index - 1].group == group && tokens[index - 1].is("union intersect except")))
        --index;
    return index;
}

std::vector<std::string> statement_outline::result_names(int index) const {
    auto const& tokens = *this;
    index = query_begin(index);
    while (index < size() && !tokens[index].is("select returning )")) index = after(index);
    std::vector<std::string> names;
    for (int last = index; tokens[index].is("select returning ,");) {
        for (++index; index < size() && !tokens[index].is(", ) from union order where"); index = after(index))
            last = index;
        if (tokens[last].is("(")) --last;  // a call is named after its function
        if (tokens[last - 1].is("::")) last -= 2;
        if ((tokens[last].is_name() && !tokens[last].is("end")) || tokens[last].is("*"))
            names.push_back(tokens[last].text);
    }
    return names;
}

std::vector<std::string> statement_outline::names_in(int open) const {
    std::vector<std::string> names;
    for (int index = open + 1; index < (*this)[open].partner; index = after(index)) {
        if ((*this)[index].is_name() && (*this)[index - 1].is("( ,")) names.push_back((*this)[index].text);
    }
    return names;
}

named_relation statement_outline::query_in(int open, int depth) const {
    named_relation query;
    if (depth > deepest_subquery || (*this)[open + 1].group != open) return query;
    query.columns = result_names(open + 1);
    if (std::erase(query.columns, "*") == 0) return query;
    for (named_relation const& source : relations_of_query(open + 1, depth + 1)) {
        if (query.star.size() > most_relations || query.columns.size() > most_tokens) break;
        query.columns.insert(query.columns.end(), source.columns.begin(), source.columns.end());
        query.star.insert(query.star.end(), source.star.begin(), source.star.end());
        if (!source.table.empty()) query.star.push_back(source);
    }
    return query;
}

void statement_outline::find_with_queries() {
    auto const& tokens = *this;
    for (int index = 1; index < size() && with_queries_.size() < most_relations; ++index) {
        if (!tokens[index - 1].is("with recursive ,") || !tokens[index].is_name()) continue;
        bool const has_names = tokens[index + 1].is("(");
        int body = has_names ? after(index + 1) : index + 1;
        if (!tokens[body].is("as")) continue;
        while (tokens[body].is("as not materialized")) ++body;
        if (!tokens[body].is("(")) continue;
        named_relation query = has_names ? named_relation() : query_in(body, 0);
        if (has_names) query.columns = names_in(index + 1);
        query.alias = tokens[index].text;
        with_queries_.push_back(std::move(query));
    }
}

named_relation statement_outline::relation_at(int index, int depth) const {
    auto const& tokens = *this;
    named_relation relation;
    int const place = index;
    bool const is_read = tokens[index - 1].is("from join , lateral");
    if (tokens[index].is("(")) {
        relation = query_in(index, depth);
    } else {
        if (tokens[index + 1].is(".")) {
            relation.schema = tokens[index].text;
            index += 2;
        }
        relation.alias = relation.table = tokens[index].text;
        for (named_relation const& query : with_queries_) {
            if (relation.schema.empty() && query.alias == relation.table) relation = query;
        }
        if (is_read && tokens[index + 1].is("(")) ++index;  // a function
    }
    index = after(index);
    if (tokens[index].is("as")) ++index;
    if (tokens[index].is_name()) {
        if (is_read && tokens[index + 1].is("(")) relation = {{}, {}, {}, names_in(index + 1), {}};
        relation.alias = tokens[index].text;
    }
    relation.place = place;
    return relation;
}

std::vector<named_relation> statement_outline::relations_of_query(int index, int depth) const {
    auto const& tokens = *this;
    std::vector<named_relation> list;
    for (index = query_begin(index);
         index < size() && !tokens[index].is(") union intersect except") && list.size() < most_relations;
         index = after(index)) {
        bool const is_subquery = tokens[index].is("(") && !(index < here && here < tokens[index].partner);
        if ((is_subquery || tokens[index].is_name()) && expects_relation(index))
            list.push_back(relation_at(index, depth));
    }
    return list;
}

std::vector<named_relation> statement_outline::relations() const {
    std::vector<named_relation> list;
    for (int index = here; index >= 0 && list.size() < most_relations; index = (*this)[index].group) {
        for (named_relation& relation : relations_of_query(index, 0)) list.push_back(std::move(relation));
    }
    return list;
}

}  // namespace phantomdb::sql::completing
