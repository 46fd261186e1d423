/// @file Defines `amount_uses`: which updates of a statement only add to reservable columns, and whether it reads such columns.
#pragma once

#include <phantomdb/query/function.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/reservable.hpp>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <vector>

namespace phantomdb::sql {

/// Looks at a statement as it is bound, before any rewrite. Borrows both arguments.
class amount_uses {
public:
    using table_list = std::span<std::shared_ptr<schema::table_descriptor const> const>;

    static bool has_any(table_list tables) {
        return std::ranges::any_of(tables, [](auto const& table) { return !table->reservable.empty(); });
    }

    amount_uses(query::query_view const& q, table_list tables) : q_(q), tables_(tables) {
        for (query::relation const& r : q.relations) {
            if (r.table == query::none || table_of(r).reservable.empty()) continue;
            for (query::node const source : {r.source, r.target, r.excluded}) sources_.emplace(source, &table_of(r));
        }
        for (query::relation const& r : q.relations) visit(r);
    }

    /// Whether all that the statement does and returns is the same whatever the reservable columns hold, apart from CHECK conditions.
    bool reads_none() const { return read_tables_.empty(); }

    /// Whether `r` is an update that can reserve. A statement that looks at the amounts needs them to stay as they are: by a lock.
    bool reserves(query::relation const& r) const { return only_adds(r) && !read_tables_.contains(table_of(r).id); }

private:
    using node = query::node;
    using kind = query::expression_kind;

    schema::table_descriptor const& table_of(query::relation const& r) const {
        return *tables_[static_cast<std::size_t>(r.table)];
    }
    query::expression const& at(node e) const { return q_.expressions[static_cast<std::size_t>(e)]; }

    bool only_adds(query::relation const& r) const {
        std::vector<node> amounts;
        return only_adds(r, amounts);
    }
    bool only_adds(query::relation const& r, std::vector<node>& amounts) const {
        if (r.kind != query::relation_kind::update || r.all || r.assigned.count == 0) return false;
        auto const columns = q_.list(r.assigned), values = q_.list(r.expressions);
        for (std::size_t i = 0; i < columns.size(); ++i) {
            auto const column = static_cast<std::size_t>(columns[i]);
            if (!schema::is_reservable(table_of(r), column)) return false;
            node sum = values[i];
            if (at(sum).kind == kind::cast && at(sum).type == table_of(r).columns[column].type)
                sum = q_.list(at(sum).arguments)[0];
            if (!is_sum(sum, r.target, columns[i], amounts)) return false;
        }
        return true;
    }

    /// Whether `e` is the column plus or minus other terms, which go to `amounts`.
    bool is_sum(node e, node source, node column, std::vector<node>& amounts) const {
        query::expression const& part = at(e);
        if (part.kind == kind::column) return part.source == source && part.column == column;
        auto const operands = q_.list(part.arguments);
        if (part.kind == kind::cast)
            return schema::keeps_numbers(at(operands[0]).type, part.type) &&
                   is_sum(operands[0], source, column, amounts);
        if (part.kind != kind::call || operands.size() != 2 || !schema::is_exact_number(part.type.id)) return false;
        std::string_view const name = signature_of(part.function).name;
        if ((name == "+" || name == "-") && is_sum(operands[0], source, column, amounts))
            return amounts.push_back(operands[1]), true;
        if (name == "+" && is_sum(operands[1], source, column, amounts)) return amounts.push_back(operands[0]), true;
        return false;
    }

    /// Leaves out `checks` and `generated`, which are over the new row.
    void visit(query::relation const& r) {
        if (std::vector<node> amounts; only_adds(r, amounts)) {
            for (node const e : amounts) visit(e);
        } else {
            visit(r.expressions);
        }
        for (query::slice const list : {r.aggregates, r.partition, r.conflict_expressions}) visit(list);
        for (query::sort_key const& key : q_.keys(r.sort)) visit(key.expression);
        for (node const e :
             {r.limit, r.offset, r.window_frame.start_offset, r.window_frame.end_offset, r.conflict_filter})
            visit(e);
    }
    void visit(query::slice list) {
        for (node const e : q_.list(list)) visit(e);
    }
    void visit(node first) {
        for (std::vector<node> open{first}; !open.empty();) {
            node const e = open.back();
            open.pop_back();
            if (e == query::none || !visited_.insert(e).second) continue;
            query::expression const& part = at(e);
            if (auto const table = sources_.find(part.source); part.kind == kind::column && table != sources_.end()) {
                // By its key a function can look at all of the row.
                if (q_.is_row_key(part) || schema::is_reservable(*table->second, static_cast<std::size_t>(part.column)))
                    read_tables_.insert(table->second->id);
            }
            for (node const operand : q_.list(part.arguments)) open.push_back(operand);
            for (query::sort_key const& key : q_.keys(part.order)) open.push_back(key.expression);
            open.push_back(part.filter);
        }
    }

    query::query_view q_;
    table_list tables_;
    std::map<node, schema::table_descriptor const*> sources_;  // of the tables with reservable columns
    std::set<node> visited_;
    std::set<schema::object_id> read_tables_;
};

}  // namespace phantomdb::sql
