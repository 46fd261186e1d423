// Translates the predicates of partial indexes from the text of pg_get_expr to C++. Opening a database compares the
// two forms node by node, so this accepts only predicates that SQL and the typed API build in the same way.

#include "structs_table.hpp"

#include <algorithm>
#include <charconv>

namespace phantomsql::structs {
namespace {

/// A recursive descent parser for one predicate. Its functions return false, 0 or an empty string for other syntax.
class predicate_parser {
public:
    predicate_parser(table_mapping const& table, std::string_view sql) : table_(table), rest_(sql) {}

    std::string translate() { return conjunction() && rest_.empty() ? join_with(" and\n    ", conjuncts_) : ""; }

private:
    bool accept(std::string_view text) {
        if (!rest_.starts_with(text)) return false;
        rest_.remove_prefix(text.size());
        return true;
    }

    bool conjunction() {
        do {
            std::string_view const start = rest_;
            if (std::string conjunct = column_test(); !conjunct.empty()) {
                conjuncts_.push_back(std::move(conjunct));
                continue;
            }
            rest_ = start;
            if (!accept("(") || !conjunction() || !accept(")")) return false;
        } while (accept(" AND "));
        return true;
    }

    std::string column_test() {
        bool const is_negated = accept("NOT ");
        bool const has_cast = accept("(");
        int const number = column();
        if (number == 0) return "";
        column_entry const& source = table_.source->columns.at(number);
        // This is `unknown` for an enumeration, which a typed predicate cannot read.
        auto const type = phantomdb::type_by_oid(source.type).id;
        if (type == phantomdb::type_id::unknown) return "";
        if (has_cast && (type != phantomdb::type_id::varchar || !accept(")::text"))) return "";
        auto const member_type = table_.members.at(number).sql_type;
        std::string const operand = "pdb::col<" + table_.pointer(number) + ">";
        bool const is_boolean = member_type == phantomdb::type_id::boolean;
        if (is_negated) return is_boolean ? "not " + operand : "";
        if (accept(" IS NULL")) return "pdb::is_null(" + operand + ")";
        if (accept(" IS NOT NULL")) return "pdb::is_not_null(" + operand + ")";
        bool const is_equality = accept(" = ");
        if (!is_equality && !accept(" <> ")) return is_boolean ? operand : "";
        std::string const value = source.is_deterministic ? constant(member_type) : "";
        return value.empty() ? "" : operand + (is_equality ? " == " : " != ") + value;
    }

    int column() {
        auto name = take_quoted(rest_, '"');
        if (!name) {
            name = rest_.substr(0, rest_.find_first_of(" ()"));
            rest_.remove_prefix(name->size());
            if (name == "true" || name == "false") return 0;
        }
        for (auto const& [number, member] : table_.members) {
            if (table_.source->columns.at(number).name == name) return number;
        }
        return 0;
    }

    std::string constant(phantomdb::type_id type) {
        if (type == phantomdb::type_id::boolean) return accept("true") ? "true" : accept("false") ? "false" : "";
        if (type == phantomdb::type_id::text) {
            auto const text = take_quoted(rest_, '\'');
            accept("::text");
            return text ? cpp_literal(*text) : "";
        }
        std::int32_t value = 0;
        auto const [end, failure] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
        if (!is_integer(type) || failure != std::errc{} || value < 0) return "";
        rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
        return std::to_string(value);
    }

    table_mapping const& table_;
    std::string_view rest_;
    std::vector<std::string> conjuncts_;
};

}  // namespace

std::optional<std::string> take_quoted(std::string_view& sql, char quote) {
    if (!sql.starts_with(quote)) return std::nullopt;
    std::string content;
    for (std::size_t at = 1; at < sql.size(); ++at) {
        if (sql[at] == quote) {
            ++at;
            if (!sql.substr(at).starts_with(quote)) {
                sql.remove_prefix(at);
                return content;
            }
        }
        content += sql[at];
    }
    return std::nullopt;
}

std::string translate_predicate(table_mapping const& table, std::string_view sql) {
    return predicate_parser(table, sql).translate();
}

}  // namespace phantomsql::structs
