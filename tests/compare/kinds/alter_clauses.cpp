#include "compare/kinds/kinds.hpp"
#include "compare/kinds/scenario.hpp"

// ALTER TABLE with several clauses, and ALTER TABLE in a transaction that has deferred checks pending. Every USING
// reads the row as it was before the statement, and new constraints are checked against the row as it is afterwards.

namespace phantomdb::compare {
namespace {

grammar const alter_rules{
    {"old_column", {"a", "b", "c", "id"}},
    {"number_type", {"int", "bigint", "numeric(12, 2)", "float8"}},
    {"using",
     {"@old_column", "@old_column", "@old_column * @old_column", "@old_column / 4.0",
      "coalesce(@old_column, 0) + #1..9"}},
    // `@column` is the column that the clause is about. No other clause of the statement changes or drops it.
    {"column_clause",
     {"alter @column type @number_type using @using", "alter @column type @number_type using @using",
      "alter @column type text using concat(@old_column, '/', @old_column)", "alter @column type @number_type",
      "alter @column type @number_type using @using, alter @column set {not null|default #1..9}",
      "add check (@column < #20..400), alter @column type @number_type using @using",
      "alter @column set {default #1..9|not null}", "drop @column", "drop @column, add @column int default #1..9",
      "add new_@column @number_type{| default #1..9| not null default #1..9}",
      "add new_@column int default #1..9, alter new_@column set default #10..19", "add unique (@column)"}},
    {"key_clause",
     {"alter id type bigint{| using id + 100| using -id}", "drop constraint altered_pkey",
      "drop constraint altered_pkey, add primary key (id)"}},

    {"violation",
     {"insert into child values (#10..19, 9, 0)", "update child set p = 9 where id = #1..2",
      "delete from parent where id = #1..2", "update parent set id = 7 where id = #1..2"}},
    {"repair", {"insert into parent (id) values (1), (2), (9) on conflict do nothing"}},
    {"child_clause",
     {"alter id type bigint", "alter p type bigint", "alter v type bigint using v + id", "drop constraint child_pkey",
      "add w int default #1..9", "drop v", "alter id type bigint, add w int",
      "add check (v >= 0), alter p set not null"}},
    {"alter_with_checks",
     {"alter table child @child_clause", "alter table child @child_clause", "alter table child @child_clause",
      "alter table child rename constraint child_p_fkey to renamed_fkey", "alter table child rename v to w",
      "alter table parent {add w int|alter v type bigint|rename v to w}"}},
};

}  // namespace

void alter_several_clauses(round& r) {
    scenario alter(r, alter_rules);
    alter.create_table("altered (id int primary key, a int, b int, c int default 5)");
    alter.set_up(
        "insert into altered select i, i * #2..9, 20 - i, nullif(i % 4, #0..9) from generate_series(1, #2..8) i");
    if (r.random.one_in(3)) alter.set_up("create index on altered ({a|b|a, b|c desc})");
    std::vector<std::string> columns{"a", "b", "c"}, clauses;
    r.random.shuffle(columns);
    if (r.random.one_in(2)) columns.pop_back();
    for (std::string const& name : columns) {
        alter.bind("column", name);
        clauses.push_back(alter.expand("@column_clause"));
    }
    if (r.random.one_in(3)) clauses.push_back(alter.expand("@key_clause"));
    r.random.shuffle(clauses);
    alter.run("alter table altered " + listed(clauses));
    alter.run("insert into altered (id) values ({1|50|50})");
    alter.run("select * from altered");
    alter.set_up("drop table altered");
}

void alter_with_pending_checks(round& r) {
    scenario alter(r, alter_rules);
    alter.create_table("parent (id int primary key, v int)");
    alter.create_table("child (id int primary key, p int references parent deferrable initially deferred, v int)");
    alter.set_up("insert into parent values (1, 0), (2, 0), (3, 0)");
    alter.set_up("insert into child values (1, 1, 0), (2, 2, 0)");
    // PostgreSQL refuses most of these statements while any check is pending, phantomd only while one would fail. So a
    // transaction is compared as a whole: it fails with a violation, and after a repair the reference checks early.
    std::string const repair = "@repair; " + only_reference("set constraints all immediate;");
    r.run(alter.expand("begin; @violation; {||" + repair + "}@alter_with_checks; commit"));
    alter.set_up("rollback");
    alter.run("select * from child full join parent on parent.id = child.p");
    alter.set_up("drop table child, parent");
}

}  // namespace phantomdb::compare
