/// @file Implements column references: which column of which item of FROM a name means.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

std::string_view name_of(clause where) {
    switch (where) {
        case clause::select_list: return "SELECT";
        case clause::from_function: return "functions in FROM";
        case clause::where: return "WHERE";
        case clause::join_on: return "JOIN conditions";
        case clause::group_by: return "GROUP BY";
        case clause::having: return "HAVING";
        case clause::order_by: return "ORDER BY";
        case clause::distinct_on: return "DISTINCT ON";
        case clause::limit: return "LIMIT";
        case clause::offset: return "OFFSET";
        case clause::filter: return "FILTER";
        case clause::window_partition: return "window definitions";
        case clause::window_order: return "window definitions";
        case clause::window_frame: return "window frame";
        case clause::values: return "VALUES";
        case clause::insert_list: return "VALUES";
        case clause::update_source: return "UPDATE";
        case clause::returning: return "RETURNING";
        case clause::stored_check: return "check constraints";
        case clause::stored_default: return "DEFAULT expressions";
        case clause::stored_generated: return "column generation expressions";
        case clause::other: break;
    }
    return "this place";
}

namespace {

/// Edits between two names, as `levenshtein` counts them; for suggestions only.
std::size_t distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> row(b.size() + 1);
    for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
    for (std::size_t i = 1; i <= a.size(); ++i) {
        std::size_t diagonal = std::exchange(row[0], i);
        for (std::size_t j = 1; j <= b.size(); ++j) {
            std::size_t replaced = diagonal + (a[i - 1] != b[j - 1]);
            diagonal = row[j];
            row[j] = std::min({replaced, row[j] + 1, row[j - 1] + 1});
        }
    }
    return row[b.size()];
}

}  // namespace

node binding::column_reference(ast reference) {
    if (node const variable = variable_reference(reference); variable != none) {
        if (context_.notes_names) made_.names.push_back({noted_name::kind::variable, reference.location(), {}});
        return variable;
    }
    ast_list fields = reference.list("fields");
    if (fields.back().is("A_Star")) return whole_row(reference);
    auto names = reference.names("fields");
    if (!scope_) {
        // Stored defaults stand outside of any query.
        throw at(error(errc::undefined_column, "column \"" + std::string(names.back()) + "\" does not exist"),
                 reference);
    }
    if (names.size() == 1) {
        if (scope_->where == clause::stored_default) {
            throw at(error(errc::feature_not_supported, "cannot use column reference in DEFAULT expression"),
                     reference);
        }
        for (scope* from = scope_; from; from = from->outer) {
            if (node found = find_column(*from, nullptr, names[0], reference, true); found != none) return found;
        }
        if (node row = whole_row(reference); row != none) return row;
        no_such_column("", names[0], reference);
    }
    if (names.size() > 4) {
        std::string shown(names[0]);
        for (std::size_t i = 1; i < names.size(); ++i) shown += "." + std::string(names[i]);
        throw at(error(errc::syntax_error, "improper qualified name (too many dotted names): " + shown), reference);
    }
    if (names.size() == 4 && names[0] != context_.database_name) {
        std::string shown(names[0]);
        for (std::size_t i = 1; i < names.size(); ++i) shown += "." + std::string(names[i]);
        throw at(error(errc::feature_not_supported, "cross-database references are not implemented: " + shown),
                 reference);
    }
    std::string_view schema = names.size() > 2 ? names[names.size() - 3] : std::string_view{};
    std::string_view table = names[names.size() - 2];
    scope* found_in = nullptr;
    scope_item* item = find_item(schema, table, found_in, reference);
    if (!item) no_such_item(table, reference);
    for (new_name const& one : context_.new_names&& positions_ ? *context_.new_names : std::vector<new_name>{}) {
        if (one.relation == item->stored_as && !one.qualifier.empty() && !item->schema.empty())
            made_.names.push_back({noted_name::kind::qualifier, reference.location(), one.qualifier});
    }
    if (node found = find_column(*found_in, item, names.back(), reference); found != none) return found;
    no_such_column(table, names.back(), reference);
}

/// A column called `name` in one scope (or in one item of it); none if there is no such column.
node binding::find_column(scope& from, scope_item const* only, std::string_view name, ast reference, bool notes) {
    scope_column const* found = nullptr;
    scope_item const* found_item = nullptr;
    auto search = [&](scope_item const& item) {
        for (auto const& column : item.columns) {
            if (column.name != name) continue;
            if (found) {
                throw at(error(errc::ambiguous_column, "column reference \"" + std::string(name) + "\" is ambiguous"),
                         reference);
            }
            found = &column;
            found_item = &item;
        }
    };
    if (only) {
        search(*only);
    } else {
        for (auto const& item : from.items) {
            if (item.shown && (!item.lateral_only || from.lateral_active)) search(item);
        }
    }
    if (!found && name == "tableoid") {
        if (node const id = system_table_oid(from, only, reference); id != none) return id;
    }
    if (!found) return system_column(from, only, name, reference);
    if (found_item->lateral_only && !found_item->lateral_allowed) {
        throw at(error(errc::invalid_column_reference,
                       "invalid reference to FROM-clause entry for table \"" + found_item->name + "\"")
                     .with_detail("The combining JOIN type must be INNER or LEFT for a LATERAL reference."),
                 reference);
    }
    if (notes && context_.notes_names && positions_ && reference.location() >= 0) {
        if (std::string prefix = prefix_of(*found_item, *found); !prefix.empty())
            made_.names.push_back({noted_name::kind::prefix, reference.location(), std::move(prefix)});
    }
    for (new_name const& one : context_.new_names&& positions_ ? *context_.new_names : std::vector<new_name>{}) {
        if (one.relation == found_item->stored_as && one.column == name && reference.location() >= 0)
            made_.names.push_back({noted_name::kind::column, reference.location(), one.text});
    }
    return refer(*found, reference);
}

/// `table.` as a column has to be written to mean the same whatever columns the tables get. Empty where no name reaches it: behind
/// a JOIN with USING, or where an inner table has the same name.
std::string binding::prefix_of(scope_item const& item, scope_column const& column) const {
    scope_item const* named = item.named && !item.name.empty() ? &item : nullptr;
    for (scope const* from = scope_; from != nullptr; from = from->outer) {
        for (scope_item const& each : from->items) {
            bool const holds_it =
                column.merged == none && each.source != none && each.source == column.prototype.source;
            if (named == nullptr && each.named && !each.name.empty() && holds_it) named = &each;
        }
    }
    if (named == nullptr) return {};
    for (scope const* from = scope_; from != nullptr; from = from->outer) {
        auto const has_name = [&](scope_item const& each) { return each.named && each.name == named->name; };
        auto const found = std::ranges::find_if(from->items, has_name);
        if (found == from->items.end()) continue;
        bool const is_only_one = std::ranges::count_if(from->items, has_name) == 1;
        return &*found == named && is_only_one ? quote_name(named->name) + "." : "";
    }
    return {};
}

node binding::refer(scope_column const& column, ast reference) {
    if (column.view_use != none) {
        relation_use& use = made_.uses[static_cast<std::size_t>(column.view_use)];
        use.rights |= schema::rights::select;
        use.read.push_back(column.view_column);
    }
    if (column.merged != none) {
        contains(column.merged, [&](node part) {
            if (expr(part).kind == query::expression_kind::column) note_read(expr(part));
            return false;
        });
        return column.merged;
    }
    query::expression made = column.prototype;
    note_read(made);
    made.position = static_cast<node>(reference.location() + 1);
    return q_.add(made);
}

scope_item* binding::find_item(std::string_view schema, std::string_view name, scope*& found_in, ast reference) {
    for (scope* from = scope_; from; from = from->outer) {
        scope_item* found = nullptr;
        for (auto& item : from->items) {
            if (!item.named || item.name != name || (item.lateral_only && !from->lateral_active)) continue;
            if (!schema.empty() && item.schema != schema) continue;
            if (found) {
                throw at(error(errc::duplicate_alias, "table reference \"" + std::string(name) + "\" is ambiguous"),
                         reference);
            }
            found = &item;
        }
        if (found) {
            found_in = from;
            return found;
        }
    }
    return nullptr;
}

/// 42P01 for `name.column`, with PostgreSQL's explanation of why a table that is there cannot be reached.
void binding::no_such_item(std::string_view name, ast reference) {
    std::string quoted = "\"" + std::string(name) + "\"";
    for (scope* from = scope_; from; from = from->outer) {
        for (auto const& item : from->items) {
            bool hidden = item.name == name;
            bool aliased = !hidden && item.named && item.table && item.table->name == name;
            if (!hidden && !aliased) continue;
            error failed(errc::undefined_table, "invalid reference to FROM-clause entry for table " + quoted);
            if (aliased) {
                failed.hint = "Perhaps you meant to reference the table alias \"" + item.name + "\".";
            } else {
                failed.detail = "There is an entry for table " + quoted +
                                ", but it cannot be referenced from this part of the query.";
            }
            throw at(std::move(failed), reference);
        }
    }
    throw at(error(errc::undefined_table, "missing FROM-clause entry for table " + quoted), reference);
}

/// 42703, with the nearest names there are.
void binding::no_such_column(std::string_view table, std::string_view column, ast reference) {
    error failed(errc::undefined_column,
                 table.empty() ? "column \"" + std::string(column) + "\" does not exist"
                               : "column " + std::string(table) + "." + std::string(column) + " does not exist");
    std::size_t best = 4;
    std::vector<std::string> nearest;
    for (scope* from = scope_; from; from = from->outer) {
        for (auto const& item : from->items) {
            if (item.name.empty()) continue;
            std::size_t penalty = table.empty() ? 0 : distance(table, item.name);
            if (penalty > 3) continue;
            for (auto const& candidate : item.columns) {
                std::string shown = "\"" + item.name + "." + candidate.name + "\"";
                if (table.empty() && candidate.name == column) {
                    failed.detail = "There is a column named \"" + std::string(column) + "\" in table \"" + item.name +
                                    "\", but it cannot be referenced from this part of the query.";
                    throw at(std::move(failed), reference);
                }
                std::size_t edits = distance(column, candidate.name);
                if (edits > column.size() / 2) continue;
                edits += penalty;
                if (edits < best) nearest.clear();
                if (edits <= best && edits < 4) best = edits, nearest.push_back(shown);
            }
        }
    }
    if (nearest.size() == 1) failed.hint = "Perhaps you meant to reference the column " + nearest[0] + ".";
    if (nearest.size() == 2) {
        failed.hint = "Perhaps you meant to reference the column " + nearest[0] + " or the column " + nearest[1] + ".";
    }
    throw at(std::move(failed), reference);
}

}  // namespace phantomdb::sql
