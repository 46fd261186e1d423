/// @file Defines the grammar of regular expressions.
#pragma once

#include <phantomdb/functions/regex/lexer.hpp>
#include <phantomdb/functions/regex/syntax.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec::regex {

namespace {

/// Parentheses in parentheses; the parser and the matcher call themselves once for each.
constexpr std::size_t most_nested = 1000;

class parser {
public:
    parser(std::string_view pattern, options with) : lexer_(pattern, with) {
        result_.groups.push_back(0);
        result_.ignore_case = lexer_.chosen().ignore_case;
        result_.is_ascii_only = lexer_.is_ascii_only();
        advance();
        result_.root = alternatives(0, false);
        if (seen_.what != token::kind::end) invalid_expression("parentheses () not balanced");
    }
    syntax take() { return std::move(result_); }

private:
    void advance() { seen_ = lexer_.next(static_cast<std::uint32_t>(result_.groups.size() - 1)); }

    node_id add(node&& one) {
        result_.nodes.push_back(std::move(one));
        return static_cast<node_id>(result_.nodes.size() - 1);
    }

    /// What stands between parentheses, or all there is. The parenthesis that closes it is left to the caller.
    node_id alternatives(std::size_t depth, bool in_lookaround) {
        if (depth > most_nested) invalid_expression("regular expression is too complex");
        node all;
        all.what = node::kind::alternatives;
        all.children.push_back(branch(depth, in_lookaround));
        while (seen_.what == token::kind::bar) {
            advance();
            all.children.push_back(branch(depth, in_lookaround));
        }
        return all.children.size() == 1 ? all.children[0] : add(std::move(all));
    }

    bool branch_goes_on(std::size_t depth) const {
        if (seen_.what == token::kind::end || seen_.what == token::kind::bar) return false;
        if (seen_.what != token::kind::close || depth > 0) return seen_.what != token::kind::close;
        // In extended expressions, a parenthesis that closes nothing stands for itself.
        if (lexer_.chosen().language != dialect::extended) invalid_expression("parentheses () not balanced");
        return true;
    }

    node_id branch(std::size_t depth, bool in_lookaround) {
        node all;
        all.what = node::kind::sequence;
        while (branch_goes_on(depth)) all.children.push_back(quantified(depth, in_lookaround));
        return all.children.size() == 1 ? all.children[0] : add(std::move(all));
    }

    node_id quantified(std::size_t depth, bool in_lookaround) {
        bool const is_place = seen_.what == token::kind::assertion || seen_.what == token::kind::open_look;
        node_id const repeated = atom(depth, in_lookaround);
        if (seen_.what == token::kind::bounds && !is_place) seen_ = lexer_.bounds();
        if (seen_.what != token::kind::quantifier || is_place) return repeated;
        node one;
        one.what = node::kind::repetition;
        one.least = seen_.least;
        one.most = seen_.most;
        one.prefers = seen_.prefers;
        one.children = {repeated};
        advance();
        return add(std::move(one));
    }

    node_id atom(std::size_t depth, bool in_lookaround) {
        node one;
        switch (seen_.what) {
            case token::kind::close: seen_.members = character_set({{')', ')'}}); [[fallthrough]];
            case token::kind::set:
                one.what = node::kind::set;
                one.index = set_number(std::move(seen_.members));
                break;
            case token::kind::assertion:
                one.what = node::kind::assertion;
                one.place = seen_.place;
                break;
            case token::kind::reference:
                if (in_lookaround || seen_.number >= result_.groups.size() ||
                    result_.groups[seen_.number] == open_group) {
                    invalid_expression("invalid backreference number");
                }
                one.what = node::kind::reference;
                one.index = seen_.number;
                result_.has_references = true;
                break;
            case token::kind::open:
            case token::kind::open_plain:
            case token::kind::open_look: return parenthesised(depth, in_lookaround);
            default: invalid_expression("quantifier operand invalid");
        }
        advance();
        return add(std::move(one));
    }

    node_id parenthesised(std::size_t depth, bool in_lookaround) {
        token const opening = std::move(seen_);
        bool const looks = opening.what == token::kind::open_look;
        bool const captures = opening.what == token::kind::open && !in_lookaround;
        node one;
        if (captures) {
            one.what = node::kind::group;
            one.index = static_cast<std::uint32_t>(result_.groups.size());
            result_.groups.push_back(open_group);
        }
        advance();
        node_id const inner = alternatives(depth + 1, in_lookaround || looks);
        if (seen_.what != token::kind::close) invalid_expression("parentheses () not balanced");
        one.children = {inner};
        node_id result = inner;
        if (!captures && !looks && result_.nodes[inner].what == node::kind::reference) {
            // `\\1*` needs a group that took part, `(?:\\1)*` does not: the parentheses have to stay visible.
            result = add(std::move(one));
        } else if (captures) {
            result = result_.groups[one.index] = add(std::move(one));
        } else if (looks) {
            one.what = node::kind::lookaround;
            one.behind = opening.behind;
            one.negated = opening.negated;
            one.index = static_cast<std::uint32_t>(result_.lookarounds.size());
            result = add(std::move(one));
            result_.lookarounds.push_back(result);
        }
        advance();
        return result;
    }

    std::uint32_t set_number(character_set&& members) {
        auto& sets = result_.sets;
        auto found = std::find(sets.begin(), sets.end(), members);
        if (found == sets.end()) found = sets.insert(found, std::move(members));
        return static_cast<std::uint32_t>(found - sets.begin());
    }

    static constexpr node_id open_group = ~node_id{0};

    lexer lexer_;
    token seen_;
    syntax result_;
};

}  // namespace

syntax parse(std::string_view pattern, options with) { return parser(pattern, with).take(); }

}  // namespace phantomdb::exec::regex
