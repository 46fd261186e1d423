/// @file Adds the policies of row-level security to a statement.
///
/// Which policies apply depends on the privileges that the whole statement needs. The binder therefore only notes each
/// scan and change, and binds their policies at the end. A scan carries its conditions in `relation::checks`, where no
/// rewrite can move a user's predicate ahead of them. A change gets guards (query/row_guard.hpp).
#pragma once

#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>
#include <ranges>

namespace phantomdb::sql {

/// Binds the policies of one scan or change.
class binding::policy_binder {
    using command = schema::policy_command;
    using phase = query::guard_phase;

public:
    policy_binder(binding& owner, secured_access const& access)
        : b_(owner),
          access_(access),
          relation_(owner.q_.sources[static_cast<std::size_t>(access.source)].relation),
          catalog_(*owner.context_.names.catalog),
          reader_(owner.made_.uses[static_cast<std::size_t>(access.use)].role),
          role_(reader_ != 0 ? reader_ : owner.context_.policy_role),
          needed_(owner.made_.uses[static_cast<std::size_t>(access.named_use)].rights) {}

    /// Returns whether a policy has a subquery.
    bool run() {
        if (!obeys_policies(catalog_, role_, *access_.table)) return false;
        if (b_.context_.refuses_policies) throw affected_by_policies(catalog_, role_, *access_.table);
        PHANTOMDB_ASSERT(b_.rel(relation_).source == access_.source);
        switch (b_.rel(relation_).kind) {
            case query::relation_kind::table: restrict_scan(); break;
            case query::relation_kind::set_operation: restrict_locked_hierarchy(); break;
            default: guard_change();
        }
        return has_subquery_;
    }

private:
    /// The condition of all permissive policies together has no name.
    struct named_condition {
        std::string name;
        node value = none;
    };

    bool reads_rows() const { return (needed_ & schema::rights::select) != 0; }
    bool locks_rows() const {
        return access_.rights == schema::rights::select && (needed_ & schema::rights::update) != 0;
    }

    std::vector<node> scan_conditions() {
        std::vector<node> all;
        auto const add = [&](command which) {
            auto parts = conditions(which, false);
            std::ranges::rotate(parts, parts.begin() + 1);  // PostgreSQL tests the restrictive policies first.
            for (named_condition const& part : parts) b_.add_conjuncts(part.value, all);
        };
        bool const updates = access_.rights == schema::rights::update || locks_rows();
        command const main = updates                                   ? command::update
                             : access_.rights == schema::rights::erase ? command::erase
                                                                       : command::select;
        if (main != command::select) add(main);
        if (reads_rows() && (main == command::select || policies(main) != policies(command::select)))
            add(command::select);
        return all;
    }

    void restrict_scan() {
        std::vector<node> all = scan_conditions();
        for (node const barrier : b_.q_.view().list(b_.rel(relation_).checks)) all.push_back(barrier);
        b_.rel(relation_).checks = b_.q_.add_list(all);
    }

    /// A lock may find a newer version of its row, and rechecks only the predicates above the union of the tables.
    void restrict_locked_hierarchy() {
        if (!locks_rows()) return;
        std::vector<node> const all = scan_conditions();
        node const tables = b_.q_.add(query::relation(b_.rel(relation_)));
        b_.q_.sources[static_cast<std::size_t>(b_.rel(tables).source)].relation = tables;
        b_.rel(relation_) = {.kind = query::relation_kind::filter, .left = tables, .expressions = b_.q_.add_list(all)};
    }

    void guard_change() {
        query::relation const change = b_.rel(relation_);
        bool const is_upsert = change.conflict == query::conflict_action::update;
        bool const updates = change.kind == query::relation_kind::update || is_upsert;
        if (change.kind == query::relation_kind::insert) guard_new_row(phase::inserted_row, command::insert);
        if (change.all || is_upsert) guard(phase::old_row, updates ? command::update : command::erase, false);
        if (is_upsert && reads_rows()) guard(phase::old_row, command::select, false);
        if (updates) guard_new_row(phase::updated_row, command::update);
    }

    void guard_new_row(phase when, command which) {
        guard(when, which, true);
        if (reads_rows()) guard(when, command::select, false);
    }

    void guard(phase when, command which, bool prefers_check) {
        bool const is_merge_target = when == phase::old_row && b_.rel(relation_).all;
        for (named_condition const& part : conditions(which, prefers_check)) {
            std::string message = is_merge_target ? "target" : "new";
            message += " row violates row-level security policy ";
            if (!part.name.empty()) message += "\"" + part.name + "\" ";
            if (when == phase::old_row) message += "(USING expression) ";
            message += "for table \"" + access_.table->name + "\"";
            b_.add_guard(relation_, when, message, part.value);
        }
    }

    std::vector<schema::policy_descriptor const*> policies(command which) const {
        std::vector<schema::policy_descriptor const*> found;
        for (schema::policy_descriptor const& policy : access_.table->row_security.policies) {
            if (policy.command != which && policy.command != command::all) continue;
            if (policy_applies(catalog_, b_.context_.names.database, policy, role_)) found.push_back(&policy);
        }
        return found;
    }

    /// Returns the OR of the permissive policies, and then each restrictive one. Without a permissive policy no row passes.
    std::vector<named_condition> conditions(command which, bool prefers_check) {
        auto const view_of = [&](schema::policy_descriptor const* policy) {
            return prefers_check && policy->check_view != 0 ? policy->check_view : policy->using_view;
        };
        auto const applicable = policies(which);
        std::vector<node> alternatives;
        for (auto const* policy : applicable | std::views::reverse) {
            if (policy->is_permissive && view_of(policy) != 0) alternatives.push_back(condition_of(view_of(policy)));
        }
        if (alternatives.empty()) return {{"", b_.add_literal({type_id::boolean}, datum{std::int64_t{0}}, -1)}};
        std::vector<named_condition> parts{{"", alternatives.size() == 1
                                                    ? alternatives[0]
                                                    : b_.logical(query::expression_kind::logical_or, alternatives, 0)}};
        for (auto const* policy : applicable) {
            if (!policy->is_permissive && view_of(policy) != 0)
                parts.push_back({policy->name, condition_of(view_of(policy))});
        }
        return parts;
    }

    /// The condition needs no privilege on its own table. Its subqueries need those of the role that reads the table.
    node condition_of(schema::object_id view) {
        parsed_script const script = b_.stored_scripts_.emplace_back(parse(catalog_.view(view)->query));
        ast const query = script.statements().front().node;
        stored_text const text(b_, script.text());
        scope_entry const entered(b_);
        b_.used_as_ = reader_;
        b_.query_depth_ = 1;  // Privileges are checked from the outside in.
        b_.add_items({row(query.list("fromClause").front()["alias"])});
        node const result = b_.condition(query["whereClause"], clause::where, "POLICY");
        has_subquery_ |= plan::has_subquery(b_.q_.view(), result);
        return result;
    }

    /// Returns the row with the columns of the policy's table, which may be an ancestor of the one that stores it.
    scope_item row(ast alias) {
        query::relation const relation = b_.rel(relation_);
        auto const source = static_cast<std::size_t>(relation.source);
        scope_item item = b_.item_of_source(relation.source, access_.table->name, relation_);
        item.has_descendants = relation.table == none;
        item.table = item.has_descendants ? access_.table : b_.made_.tables[static_cast<std::size_t>(relation.table)];
        item = as_row_of(std::move(item), *access_.table);
        b_.source_uses_[source] = none;
        query::slice const shown_name = b_.q_.sources[source].name;
        b_.apply_alias(item, alias, "table");
        b_.q_.sources[source].name = shown_name;
        return item;
    }

    binding& b_;
    secured_access const& access_;
    node relation_;
    schema::catalog const& catalog_;
    schema::object_id reader_, role_;
    schema::right_set needed_;
    bool has_subquery_ = false;
};

void binding::note_secured_access(secured_access access) {
    if (context_.policy_role != 0 && access.table->row_security.is_enabled) secured_.push_back(std::move(access));
}

/// Notes the change, or the scan of the table that is being changed. Only the policies of the named table apply.
void binding::note_secured_target(node relation, shared_table const& table, schema::right_set rights) {
    node const use = source_uses_[static_cast<std::size_t>(rel(relation).source)];
    if (scope_->named_use == none)
        scope_->named_use = scope_->changed_views.empty() ? use : scope_->changed_views.back().use;
    note_secured_access({rel(relation).source, scope_->changed_ancestor ? scope_->changed_ancestor : table,
                         use != none ? use : scope_->named_use, scope_->named_use, rights});
}

void binding::apply_policies(std::vector<schema::object_id>& enclosing) {
    for (secured_access const& access : std::exchange(secured_, {})) {
        check_stack();
        check_size();
        made_.policy_role = context_.policy_role;
        if (!policy_binder(*this, access).run() && secured_.empty()) continue;
        if (std::ranges::count(enclosing, access.table->id) != 0) {
            throw error(errc::invalid_object_definition,
                        "infinite recursion detected in policy for relation \"" + access.table->name + "\"");
        }
        enclosing.push_back(access.table->id);
        apply_policies(enclosing);
        enclosing.pop_back();
    }
}

}  // namespace phantomdb::sql
