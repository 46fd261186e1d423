/// @file Defines how partition keys, bounds and constraints are written as SQL.
#pragma once

#include <phantomdb/catalog/index_text.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// It describes the partitions of one table, and borrows its arguments.
class partition_text {
public:
    partition_text(schema::catalog const& catalog, schema::table_descriptor const& parent,
                   format_settings const& settings, std::function<bool(schema::object_id)> is_visible)
        : catalog_(catalog),
          parent_(parent),
          settings_(settings),
          key_(catalog, parent, parent.partition_key, std::move(is_visible)) {}

    /// Returns "RANGE (a, b)".
    std::string key() const {
        return (is(strategy::range) ? "RANGE (" : is(strategy::list) ? "LIST (" : "HASH (") + key_.keys() + ")";
    }

    /// Returns "FOR VALUES IN (1, 2)".
    std::string bound(schema::partition_bound const& of) const {
        if (of.is_default) return "DEFAULT";
        if (is(strategy::list)) return "FOR VALUES IN (" + joined(constants(of.listed), ", ") + ")";
        if (is(strategy::range)) return "FOR VALUES FROM (" + limit(of.lower) + ") TO (" + limit(of.upper) + ")";
        return "FOR VALUES WITH (modulus " + std::to_string(of.modulus) + ", remainder " +
               std::to_string(of.remainder) + ")";
    }

    /// Returns the predicate of a bound, without the bounds of ancestors. It is empty for a default partition without siblings.
    std::string constraint(schema::partition_bound const& of) const {
        if (of.is_default) return default_constraint();
        if (is(strategy::list)) return list_constraint(of.listed);
        if (is(strategy::range)) return joined({not_null(), range_constraint(of)}, " AND ");
        std::string call = "satisfies_hash_partition('" + std::to_string(parent_.id) + "'::oid, " +
                           std::to_string(of.modulus) + ", " + std::to_string(of.remainder);
        for (std::size_t i = 0; i < width(); ++i) call += ", " + key_.column(i);
        return call + ")";
    }

    /// Empty parts are left out.
    static std::string joined(std::vector<std::string> const& parts, std::string_view separator) {
        std::string text;
        for (std::string const& part : parts) {
            if (!part.empty()) text.append(text.empty() ? "" : separator).append(part);
        }
        return text;
    }

private:
    using strategy = schema::partition_strategy;

    bool is(strategy wanted) const { return parent_.partitioned_by == wanted; }
    std::size_t width() const { return parent_.partition_key.keys.size(); }

    std::string constant(value const& cell) const {
        if (cell.is_null()) return "NULL";
        if (cell.type().id == type_id::boolean) return cell.raw_integer() != 0 ? "true" : "false";
        std::string const text = to_text(cell.type(), cell.raw(), settings_);
        bool const is_number = cell.type().id == type_id::int4 ||
                               (cell.type().id == type_id::numeric && text.find('.') != std::string::npos);
        return is_number && text[0] != '-' ? text : quote_text(text);
    }
    std::vector<std::string> constants(std::vector<value> const& cells) const {
        std::vector<std::string> texts(cells.size());
        std::ranges::transform(cells, texts.begin(), [&](value const& cell) { return constant(cell); });
        return texts;
    }
    std::string limit(schema::range_limit const& end) const {
        std::vector<std::string> texts = constants(end.values);
        texts.resize(width(), end.ends_with_maximum ? "MAXVALUE" : "MINVALUE");
        return joined(texts, ", ");
    }

    std::string not_null() const {
        std::string text;
        for (std::size_t i = 0; i < width(); ++i) text += (i == 0 ? "" : " AND ") + key_.column(i) + " IS NOT NULL";
        return text;
    }
    std::string list_constraint(std::vector<value> listed) const {
        bool const has_null = std::erase_if(listed, [](value const& cell) { return cell.is_null(); }) > 0;
        std::string const column = key_.column(0), all = joined(constants(listed), ", ");
        std::string const test = listed.empty()       ? ""
                                 : listed.size() == 1 ? column + " = " + all
                                                      : column + " IN (" + all + ")";
        return has_null ? "(" + joined({column + " IS NULL", test}, " OR ") + ")" : not_null() + " AND " + test;
    }
    /// Compares the key with one limit, from the column `first` on.
    std::string limit_constraint(schema::range_limit const& end, std::size_t first, bool is_lower) const {
        std::vector<std::string> alternatives;
        std::string equal;
        for (std::size_t i = first; i < end.values.size(); ++i) {
            bool const is_inclusive = i + 1 == end.values.size() && is_lower != end.ends_with_maximum;
            alternatives.push_back(equal + key_.column(i) + (is_lower ? " >" : " <") + (is_inclusive ? "= " : " ") +
                                   constant(end.values[i]));
            equal += key_.column(i) + " = " + constant(end.values[i]) + " AND ";
        }
        return alternatives.empty() ? "" : "(" + joined(alternatives, " OR ") + ")";
    }
    std::string range_constraint(schema::partition_bound const& of) const {
        std::vector<std::string> parts;
        auto const lower = constants(of.lower.values), upper = constants(of.upper.values);
        std::size_t common = 0;
        for (; common < std::min(lower.size(), upper.size()) && lower[common] == upper[common]; ++common)
            parts.push_back(key_.column(common) + " = " + lower[common]);
        parts.push_back(limit_constraint(of.lower, common, true));
        parts.push_back(limit_constraint(of.upper, common, false));
        return joined(parts, " AND ");
    }
    std::string default_constraint() const {
        std::vector<value> listed;
        std::vector<std::string> ranges;
        for (schema::object_id const id : parent_.children) {
            auto const& other = catalog_.table(id)->bound;
            if (!other || other->is_default) continue;
            listed.insert(listed.end(), other->listed.begin(), other->listed.end());
            ranges.push_back(range_constraint(*other));
        }
        if (ranges.empty()) return "";
        std::string const any = joined(ranges, " OR ");
        return "NOT (" +
               (is(strategy::list) ? list_constraint(listed) : not_null() + (any.empty() ? "" : " AND (" + any + ")")) +
               ")";
    }

    schema::catalog const& catalog_;
    schema::table_descriptor const& parent_;
    format_settings const& settings_;
    index_writer key_;
};

}  // namespace phantomdb::sql
