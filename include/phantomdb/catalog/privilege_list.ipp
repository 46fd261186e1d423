/// @file Defines what catalog/privilege_list.hpp declares.
#pragma once

#include <phantomdb/catalog/privilege_list.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/value/array.hpp>

#include <algorithm>
#include <tuple>

namespace phantomdb::sql {

using schema::privilege_grant;
using schema::right_set;

right_set all_rights_of(char kind) {
    namespace rights = schema::rights;
    switch (kind) {
        case 'r': return rights::of_tables;
        case 'c': return rights::of_columns;
        case 'S': return rights::of_sequences;
        case 'n': return rights::of_schemas;
        case 'd': return rights::of_databases;
        case 'f': return rights::of_functions;
        case 'L': return rights::select | rights::update;
        case 'T': return rights::of_types;
        default: return 0;
    }
}

privilege_list default_privileges_of(char kind, schema::object_id owner) {
    namespace rights = schema::rights;
    if (kind == 'c') return {};
    privilege_list list;
    right_set const everybody = kind == 'd'   ? rights::temporary | rights::connect
                                : kind == 'f' ? rights::execute
                                : kind == 'T' ? rights::usage
                                              : 0;
    if (everybody != 0) list.push_back({0, owner, everybody, 0});
    list.push_back({owner, owner, all_rights_of(kind), 0});
    return list;
}

namespace {

/// The rights among `wanted` that a role may grant to others.
right_set grant_options_of(privilege_list const& list, schema::object_id role, schema::object_id owner,
                           right_set wanted, schema::catalog const& catalog) {
    if (acts_for(catalog, role, owner)) return wanted;
    right_set found = 0;
    for (privilege_grant const& one : list) {
        if ((one.grantable & wanted) != 0 && (one.grantee == 0 || acts_for(catalog, role, one.grantee)))
            found |= one.grantable & wanted;
    }
    return found;
}

auto entry_of(privilege_list& list, privilege_grant const& like) {
    return std::ranges::find_if(
        list, [&](privilege_grant const& one) { return one.grantee == like.grantee && one.grantor == like.grantor; });
}

/// Takes away what a role granted by options that it has lost.
void revoke_dependent_rights(privilege_list& list, schema::object_id grantor, right_set lost, schema::object_id owner,
                             bool cascade, schema::catalog const& catalog) {
    if (grantor == owner) return;
    lost &= ~grant_options_of(list, grantor, owner, lost, catalog);
    if (lost == 0) return;
    for (;;) {
        auto const dependent = std::ranges::find_if(
            list, [&](privilege_grant const& one) { return one.grantor == grantor && (one.rights & lost) != 0; });
        if (dependent == list.end()) return;
        if (!cascade) {
            throw error(errc::dependent_objects_still_exist, "dependent privileges exist")
                .with_hint("Use CASCADE to revoke them too.");
        }
        revoke_rights(list, {dependent->grantee, grantor, lost, lost}, owner, true, catalog);
    }
}

}  // namespace

void grant_rights(privilege_list& list, privilege_grant const& given, schema::object_id owner,
                  schema::catalog const& catalog) {
    if (given.grantable != 0 && given.grantor != owner) {
        privilege_list without = list;
        for (privilege_grant const& one : list) {
            if (one.grantee == given.grantee && one.grantable != 0)
                revoke_rights(without, {one.grantee, one.grantor, 0, one.grantable}, owner, true, catalog);
        }
        if (grant_options_of(without, given.grantor, owner, given.grantable, catalog) != given.grantable) {
            throw error(errc::invalid_grant_operation, "grant options cannot be granted back to your own grantor");
        }
    }
    auto const known = entry_of(list, given);
    if (known == list.end()) return list.push_back(given);
    known->rights |= given.rights;
    known->grantable |= given.grantable;
}

void revoke_rights(privilege_list& list, privilege_grant const& taken, schema::object_id owner, bool cascade,
                   schema::catalog const& catalog) {
    auto const known = entry_of(list, taken);
    if (known == list.end()) return;
    right_set const lost = known->grantable & taken.grantable;
    known->rights &= ~taken.rights;
    known->grantable &= ~taken.grantable;
    if (known->rights == 0 && known->grantable == 0) list.erase(known);
    if (lost != 0) revoke_dependent_rights(list, taken.grantee, lost, owner, cascade, catalog);
}

void replace_role(privilege_list& list, schema::object_id before, schema::object_id after) {
    privilege_list merged;
    for (privilege_grant one : list) {
        if (one.grantee == before) one.grantee = after;
        if (one.grantor == before) one.grantor = after;
        auto const known = entry_of(merged, one);
        if (known == merged.end()) {
            merged.push_back(one);
            continue;
        }
        known->rights |= one.rights;
        known->grantable |= one.grantable;
    }
    list = std::move(merged);
}

bool same_privileges(privilege_list a, privilege_list b) {
    auto const order = [](privilege_grant const& one) {
        return std::tuple(one.grantee, one.grantor, one.rights, one.grantable);
    };
    std::ranges::sort(a, {}, order);
    std::ranges::sort(b, {}, order);
    return a == b;
}

namespace {

/// A role's name in the text of a privilege.
std::string role_text(schema::object_id role, schema::catalog const& catalog) {
    auto const found = catalog.role(role);
    std::string const name = found ? found->name : std::to_string(role);
    auto const is_plain = [](char c) {
        return c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    };
    if (std::ranges::all_of(name, is_plain)) return name;
    std::string quoted = "\"";
    for (char c : name) quoted += c == '"' ? std::string("\"\"") : std::string(1, c);
    return quoted + '"';
}

}  // namespace

std::string privilege_text(privilege_grant const& one, schema::catalog const& catalog) {
    std::string text = (one.grantee == 0 ? "" : role_text(one.grantee, catalog)) + "=";
    for (schema::right_facts const& each : schema::right_table) {
        if ((one.rights & each.right) != 0) text += each.letter;
        if ((one.grantable & each.right) != 0) text += '*';
    }
    return text + "/" + role_text(one.grantor, catalog);
}

std::string privileges_array(privilege_list const& list, schema::catalog const& catalog) {
    array_builder made(type_id::text);
    for (privilege_grant const& one : list) {
        std::string const item = privilege_text(one, catalog);
        made.add(datum{std::string_view(item)});
    }
    return made.take(1);
}

}  // namespace phantomdb::sql
