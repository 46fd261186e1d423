#include "compare/kinds/clauses.hpp"
#include "compare/kinds/kinds.hpp"

// Two sessions, one step after the other. The first one changes or locks rows and keeps its transaction open; the second one wants
// rows of the same table, and goes on once the first one has ended.
//
// A statement that waited looks at the newest version of the rows that it had found. Whether it also finds rows that match only
// since then is open (PostgreSQL does not look for them), so the first session never makes rows match that did not.

namespace phantomdb::compare {
namespace {

constexpr int holder = 1, blocked = 2;

std::string ways_to_lock(round& r) {
    return r.random.pick({" for update", " for no key update", " for share", " for key share"});
}

/// What either session does to rows of `in` that `where` names by columns that are not written.
std::string wish(round& r, table const& in, column const& written, std::string const& where) {
    switch (r.random.below(4)) {
        case 0: return "delete from " + in.name + where;
        case 1: return "update " + in.name + " set " + written.name + " = " + r.make.constant(written.type) + where;
        default: return "select * from " + in.name + where + ways_to_lock(r);
    }
}

// Of two SERIALIZABLE transactions either may have to give way, so there are none here.
std::string isolation(round& r) { return r.random.pick({"", "", "", " isolation level repeatable read"}); }

void end(round& r, int session) { r.say(r.random.one_in(3) ? "rollback" : "commit", {.session = session}); }

}  // namespace

void wait_for_rows(round& r) {
    table const& in = r.make.any_table();
    std::vector<std::size_t> free;
    for (std::size_t i = 0; i < in.columns.size(); ++i) {
        column const& one = in.columns[i];
        if (one.is_written() && !one.distinct && one.refers_to_table.empty() &&
            std::ranges::find(in.key, one.name) == in.key.end())
            free.push_back(i);
    }
    if (free.size() < 2) return;
    r.random.shuffle(free);
    column const& written = in.columns[free[0]];
    auto const where = [&] {
        field const by{in.columns[free[1]].name, in.columns[free[1]].type, &in, static_cast<int>(free[1])};
        return r.random.one_in(4) ? std::string()
                                  : " where " + by.text + r.make.comparator() + r.make.constant_near(by);
    };
    r.say("begin", {.session = holder});
    r.say("begin" + isolation(r), {.session = blocked});
    r.say("select count(*) from " + in.name, {.session = blocked});
    bool const held = r.run(wish(r, in, written, where()), {.session = holder}).ok();
    std::string wanted = wish(r, in, written, where());
    if (wanted.starts_with("select")) wanted += r.random.pick({"", "", " nowait", " skip locked"});
    if (!held) wanted = "select 1";
    r.send(wanted, blocked);
    end(r, holder);
    r.answer(blocked);
    end(r, blocked);
}

void wait_for_key(round& r) {
    std::vector<table const*> keyed;
    for (table const& one : r.tables.tables) {
        if (one.key.size() == 1 && one.columns[0].is_written()) keyed.push_back(&one);
    }
    if (keyed.empty()) return;
    table const& in = *r.random.pick(keyed);
    // Both insert the same row, or the first one has removed it before the second one inserts it.
    std::vector<std::string> names, values;
    for (column const& one : in.columns) {
        if (!one.is_written()) continue;
        names.push_back(one.name);
        values.push_back(one.not_null || one.distinct ? r.make.filling(in, one) : r.make.null(one.type));
    }
    std::string const insert = "insert into " + in.name + " (" + listed(names) + ") values (" + listed(values) + ")";
    std::string const by_key = " where " + in.key[0] + " = " + values[0];
    bool const removes = r.random.one_in(3);
    if (removes && !r.run(insert).ok()) return;
    r.say("begin", {.session = holder});
    r.say("begin" + isolation(r), {.session = blocked});
    r.say("select count(*) from " + in.name, {.session = blocked});
    r.say(removes ? "delete from " + in.name + by_key : insert, {.session = holder});
    r.send(insert + r.random.pick({"", "", " on conflict do nothing"}), blocked);
    end(r, holder);
    r.answer(blocked);
    end(r, blocked);
}

void wait_for_reference(round& r) {
    std::vector<std::pair<table const*, column const*>> found;
    for (table const& one : r.tables.tables) {
        for (column const& each : one.columns) {
            if (each.refers_to_table.empty() || each.refers_to_table == one.name) continue;
            // Of a pair only one would be written, and which row then misses its target first is open.
            if (each.in_pair) continue;
            // The first session's commit looks at the rows that the second one has written, and would wait for their unique keys.
            bool const is_key = std::ranges::any_of(one.indexes, [&](index const& in) {
                return in.unique && std::ranges::find(in.columns, each.name) != in.columns.end();
            });
            if (each.is_deferred && is_key) continue;
            found.emplace_back(&one, &each);
        }
    }
    if (found.empty()) return wait_for_key(r);
    auto const [child, reference] = r.random.pick(found);
    table const& parent = *r.tables.find(reference->refers_to_table);
    std::size_t const place =
        static_cast<std::size_t>(parent.find(reference->refers_to_column) - parent.columns.data());
    if (parent.rows->empty()) return;
    std::string const key = r.make.constant_near({"", reference->type, &parent, static_cast<int>(place)});
    std::string const refer = "update " + child->name + " set " + reference->name + " = " + key;
    std::string const remove = "delete from " + parent.name + " where " + reference->refers_to_column + " = " + key;
    // A reference that is looked at when the first session commits may lead to a row that the second one is removing, which in turn
    // waits for the first one. Either may then have to give way.
    bool const removes_first = reference->is_deferred || r.random.one_in(2);
    r.say("begin", {.session = holder});
    r.say("begin", {.session = blocked});
    r.say(removes_first ? remove : refer, {.session = holder});
    r.send(removes_first ? refer : remove, blocked);
    end(r, holder);
    r.answer(blocked);
    end(r, blocked);
}

void take_from_queue(round& r) {
    // The workers must not wait for each other, which they could if a delete reached the rows of a referencing table.
    auto const is_referred_to = [&](table const& one) {
        return std::ranges::any_of(r.tables.tables, [&](table const& other) {
            return std::ranges::any_of(other.columns,
                                       [&](column const& each) { return each.refers_to_table == one.name; });
        });
    };
    std::vector<table const*> keyed;
    for (table const& one : r.tables.tables) {
        if (one.key.size() == 1 && !is_referred_to(one)) keyed.push_back(&one);
    }
    if (keyed.empty()) return;
    table const& queue = *r.random.pick(keyed);
    std::string const& key = queue.key[0];
    auto const take = [&] {
        return "with taken as (select " + key + " from " + queue.name + " order by " + key + " limit " +
               std::to_string(r.random.between(1, 4)) + " for update skip locked) delete from " + queue.name +
               " using taken where " + queue.name + "." + key + " = taken." + key + " returning " + queue.name + ".*";
    };
    r.say("begin", {.session = holder});
    r.say("begin", {.session = blocked});
    for (int i = r.random.between(2, 5); i > 0; --i) r.say(take(), {.session = r.random.pick({holder, blocked})});
    end(r, holder);
    r.say(take(), {.session = blocked});
    end(r, blocked);
}

void read_old_rows(round& r) {
    table const& in = r.make.any_table();
    std::string const name = in.name;
    r.say("begin isolation level repeatable read", {.session = blocked});
    r.say("select count(*) from " + name, {.session = blocked});
    for (int i = r.random.between(1, 4); i > 0; --i) r.run_another(place::beside_cursor);
    source const rows = r.make.use(*r.tables.find(name));
    r.say("select * from " + name, {.session = blocked});
    r.say("select " + r.make.aggregate(sql_type::int8, rows.fields) + " from " + rows.text + " where " +
              r.make.condition(rows.fields, 1),
          {.session = blocked});
    // Rows that were changed since cannot be changed any more.
    std::string const set = assignments(r, *r.tables.find(name), rows.fields);
    if (set.empty() || r.random.one_in(2)) {
        r.say("delete from " + rows.text + " where " + r.make.condition(rows.fields, 0), {.session = blocked});
    } else {
        r.say("update " + rows.text + " set " + set + " where " + r.make.condition(rows.fields, 0),
              {.session = blocked});
    }
    end(r, blocked);
}

}  // namespace phantomdb::compare
