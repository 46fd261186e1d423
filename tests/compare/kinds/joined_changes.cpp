#include "compare/kinds/clauses.hpp"
#include "compare/kinds/kinds.hpp"

// A row that is to be updated may meet several rows of the other sources, and which of them gives the new values is open. So new
// values and RETURNING come from the target alone, unless at most one row of the other side can be met.

namespace phantomdb::compare {
namespace {

/// A source of which each row of `target` meets at most one, and the condition that sees to it.
std::pair<source, std::string> one_to_meet(round& r, scope const& target) {
    std::vector<table const*> keyed;
    for (table const& one : r.tables.tables) {
        if (!one.key.empty() && one.key.size() == 1 && r.make.any_field(target, one.find(one.key[0])->type))
            keyed.push_back(&one);
    }
    if (!keyed.empty() && !r.random.one_in(3)) {
        source const other = r.make.use(*r.random.pick(keyed));
        table const& met = *other.fields[0].from;
        std::string const name = other.fields[0].text.substr(0, other.fields[0].text.find('.'));
        field const* const meets = r.make.any_field(target, met.find(met.key[0])->type);
        return {other, name + "." + met.key[0] + " = " + meets->text};
    }
    // A group for each value.
    field const& meets = r.make.any_field(target);
    source const inside = r.make.use(r.make.any_table());
    field const* const by = r.make.any_field(inside.fields, meets.type);
    std::string const key = by ? by->text : r.make.constant(meets.type);
    sql_type const type = any_type(r.random);
    std::string const name = r.make.alias();
    std::string text = "(select " + key + " as c1, " + r.make.aggregate(type, inside.fields) + " as c2 from " +
                       inside.text + (by ? " group by " + key : std::string()) + ") " + name;
    return {{text, {{name + ".c1", meets.type}, {name + ".c2", type}}}, name + ".c1 = " + meets.text};
}

}  // namespace

void update_from(round& r) {
    table const& changed = r.make.any_table();
    source const target = r.make.use(changed);
    source const other = r.make.joined(r.random.pick({1, 1, 2}));
    std::string const set = assignments(r, changed, target.fields);
    if (set.empty()) return;
    r.say("update " + target.text + " set " + set + " from " + other.text + " where " +
          r.make.join_condition(target.fields, other.fields) + returning(r, target.fields));
}

void update_from_one(round& r) {
    table const& changed = r.make.any_table();
    source const target = r.make.use(changed);
    auto const [other, condition] = one_to_meet(r, target.fields);
    scope const both = target.fields + other.fields;
    std::string const set = assignments(r, changed, both);
    if (set.empty()) return;
    r.say("update " + target.text + " set " + set + " from " + other.text + " where " + condition +
          (r.random.one_in(4) ? " and " + r.make.condition(both, 1) : std::string()) + returning(r, both));
}

void merge_rows(round& r) {
    table const& changed = r.make.any_table();
    source const target = r.make.use(changed);
    auto const [other, condition] = one_to_meet(r, target.fields);
    scope const both = target.fields + other.fields;
    std::string const set = assignments(r, changed, both);
    std::string text = "merge into " + target.text + " using " + other.text + " on " + condition;
    if (r.random.one_in(3)) text += " when matched and " + r.make.condition(both, 0) + " then do nothing";
    r.say(text + " when matched then " + (set.empty() || r.random.one_in(4) ? "delete" : "update set " + set));
    if (!r.random.one_in(3)) return;

    // All three actions at once. Under constraints their order would show, so this table has none.
    std::vector<sql_type> const types{sql_type::int4, sql_type::int4};
    r.say_aside("create table merged (c1 int, c2 int)");
    r.say_aside("insert into merged select i % 7, i from generate_series(1, 12) i");
    r.say("merge into merged m using (select c1, max(c2) c2 from (" + r.make.query_of(types, {}, 1) +
          ") q group by 1) s on m.c1 = s.c1 when matched and m.c2 < s.c2 then delete when matched then update set c1 = "
          "s.c2 "
          "when not matched and s.c2 is not null then insert values (s.c2, s.c1)");
    r.say("select * from merged");
    r.say_aside("drop table merged");
}

void delete_using(round& r) {
    source const target = r.make.use(r.make.any_table());
    source const other = r.make.joined(r.random.pick({1, 1, 2}));
    std::string where = r.make.join_condition(target.fields, other.fields);
    if (r.random.one_in(4)) where += " and " + r.make.condition(target.fields, 1);
    r.say("delete from " + target.text + " using " + other.text + " where " + where + returning(r, target.fields));
}

void delete_using_one(round& r) {
    source const target = r.make.use(r.make.any_table());
    auto const [other, condition] = one_to_meet(r, target.fields);
    scope const both = target.fields + other.fields;
    r.say("delete from " + target.text + " using " + other.text + " where " + condition +
          (r.random.one_in(3) ? " and " + r.make.condition(both, 1) : std::string()) + returning(r, both));
}

}  // namespace phantomdb::compare
