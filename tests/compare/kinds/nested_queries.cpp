// Queries for the planner: subqueries of every shape inside of each other, and joins of every kind, over tables of whole numbers whose sizes
// differ enough for every join method to be chosen.

#include <phantomdb/plan/rewrite_names.hpp>

#include "compare/kinds/kinds.hpp"

namespace phantomdb::compare {
namespace {

/// Every relation has the columns id, a and b.
class nested_writer {
public:
    using aliases = std::vector<std::string>;

    explicit nested_writer(random_source& random) : random_(random) {}

    /// Gives id, a and b. `outer`: what it may be correlated with.
    std::string query(aliases const& outer, int depth) {
        aliases own;
        std::string const rows = from_where(outer, depth, own);
        std::string const x = column(own), y = column(own);
        auto const select = [&](std::string const& id, std::string const& a, std::string const& b) {
            return "select " + id + " as id, " + a + " as a, " + b + " as b" + rows;
        };
        std::string const z = value(random_.one_in(4) ? both(own, outer) : own, depth);
        switch (random_.below(12)) {
            case 0:
                return select(x, "count(*)", "max(" + y + " + " + z + ")") + " group by 1" +
                       random_.pick({"", " having count(*) > 1"});
            case 1: return select("count(" + x + ")", "min(" + y + ")", "sum(" + x + ")::int");
            case 2: return select("min(" + x + ")", "max(" + x + ")", "max(" + y + ")");
            case 3: return select("distinct " + x, y, z);
            case 4: return select("distinct on (1) " + x, y, z) + " order by 1, 2, 3";
            case 5: return select(x, y, "rank() over (partition by " + x + " order by " + y + ")");
            case 6: return select(x, y, z) + order_and_limit();
            case 7: {
                std::string const other = query(outer, depth - 1);
                return select(x, y, z) + random_.pick({" union (", " union all (", " except (", " intersect all ("}) +
                       other + ")";
            }
            case 8: {
                std::string const name = alias();
                return "select * from (with " + name + " as (" + select(x, y, z) + ") select * from " + name +
                       " p where a >= " + random_.pick({"(select min(a)", "(select count(*)"}) + " from " + name +
                       random_.pick({")) ", " where b = p.b)) "}) + alias();
            }
            default: return select(x, y, z);
        }
    }

    /// Its order is total, and an index has it.
    std::string page() {
        aliases own;
        std::string const rows = from_where({}, 1, own), name = random_.pick(own);
        std::string const direction = random_.pick({"", " desc"});
        return "select " + name + random_.pick({".a, ", ".b, ", ".id, "}) + name + ".id" + rows + " order by 1" +
               direction + ", 2" + direction + " limit 4";
    }

private:
    static aliases both(aliases a, aliases const& b) {
        a.insert(a.end(), b.begin(), b.end());
        return a;
    }
    std::string alias() { return "n" + std::to_string(++aliases_); }
    std::string number() { return std::to_string(random_.below(14)); }
    std::string column(aliases const& visible) {
        std::string const name = random_.pick(visible);
        return name + random_.pick({".id", ".a", ".b"});
    }
    std::string order_and_limit() {
        std::string const order = random_.pick({" order by 1, 2, 3", " order by 1 desc, 2, 3"});
        return order + random_.pick({" limit 1", " limit 3", " limit 2 offset 1", " fetch first 2 rows with ties"});
    }
    std::string tie(aliases const& left, aliases const& right) {
        std::string text = column(left);
        text += random_.one_in(12) ? random_.pick({" > 5 * ", " is not distinct from ", " = 1 + "}) : " = ";
        return text + column(right);
    }

    std::string from_where(aliases const& outer, int depth, aliases& own) {
        std::string text = " from ";
        for (int count = outer.empty() && depth > 0 ? random_.between(1, 4) : random_.pick({1, 1, 2}); count > 0;
             --count) {
            std::string const name = alias(), join = random_.pick({" join ", " join ", " join ", " left join ",
                                                                   " left join ", " right join ", " full join "});
            if (!own.empty()) text += join;
            bool const is_derived = depth > 0 && random_.one_in(4);
            bool const is_lateral =
                is_derived && !own.empty() && (join == " join " || join == " left join ") && random_.one_in(2);
            if (is_derived)
                text +=
                    (is_lateral ? "lateral (" : "(") + query(is_lateral ? both(own, outer) : outer, depth - 1) + ")";
            else text += random_.pick({"nested_1", "nested_2", "nested_3"});
            text += " " + name;
            if (!own.empty()) {
                std::string const key = column(own);
                text += is_lateral ? " on true" : " on " + key + " = " + column({name});
                if (random_.one_in(4))
                    text += " and " + condition(both(both(own, {name}), outer), depth - random_.between(0, 1));
            }
            own.push_back(name);
        }
        text += " where " + (outer.empty() || random_.one_in(10) ? condition(own, depth) : tie(own, outer));
        if (random_.one_in(2)) text += " and " + condition(both(own, outer), depth);
        return text;
    }

    std::string selected(std::string const& what, aliases const& visible, int depth, std::string const& tail = {}) {
        std::string const inside = query(random_.one_in(5) ? aliases() : visible, depth - 1);
        return "(select " + what + " from (" + inside + ") " + alias() + tail + ")";
    }

    std::string value(aliases const& visible, int depth) {
        std::string const x = column(visible);
        switch (random_.below(depth > 0 ? 8 : 4)) {
            case 0: return "coalesce(" + x + ", " + number() + ")";
            case 4: return selected(random_.pick({"count(*)", "max(a)", "count(distinct b) + 1"}), visible, depth);
            case 5: return selected("a", visible, depth, " order by b desc, a limit 1");
            case 6: return "(" + condition(visible, depth) + ")::int";
            case 7: return "case when " + x + " > 3 then " + selected("min(b)", visible, depth) + " end";
            default: return x;
        }
    }

    std::string condition(aliases const& visible, int depth) {
        std::string const x = column(visible), y = column(visible), n = number();
        switch (random_.below(depth > 0 ? 16 : 8)) {
            case 0: return x + random_.pick({" is null", " is not null"});
            case 1: return x + " in (1, 4, " + n + ")";
            case 2: return x + " between 2 and " + n;
            case 3: return "(" + x + ", " + y + random_.pick({") > (3, ", ") <= (7, "}) + n + ")";
            case 4: return "(" + x + ", " + y + ") in ((1, 1), (2, " + n + "), (" + n + ", 3))";
            case 5: return x + random_.pick({" <> ", " <= ", " = "}) + y;
            case 8:
            case 9: return "exists (" + query(visible, depth - 1) + ")";
            case 10: return "not exists (" + query(visible, depth - 1) + ")";
            case 11: return x + " in " + selected("a", visible, depth);
            case 12: {
                std::string const test = x + random_.pick({" not in ", " > all ", " < any "});
                return test + selected("b", visible, depth);
            }
            case 13: return "(" + x + ", " + y + ") in " + selected("a, b", visible, depth);
            case 14: return x + " >= " + value(visible, depth);
            case 15: return "(" + x + " < " + n + " or " + condition(visible, depth) + ")";
            default: return x + random_.pick({" = ", " < ", " > ", " <> "}) + n;
        }
    }

    random_source& random_;
    int aliases_ = 0;
};

}  // namespace

void choose_rewrites(round& r) {
    std::string skipped;
    bool const skips_some = r.random.one_in(2);
    for (std::string_view const name : plan::rewrite_names) {
        // Over tables as small as these, hardly any subquery is worth a join.
        bool const skips = name == "keep_cheap_subqueries" ? r.random.one_in(2) : skips_some && r.random.one_in(3);
        if (skips) skipped += (skipped.empty() ? "" : ", ") + std::string(name);
    }
    r.say_aside(only_phantomd("set phantomdb.skip_rewrites = '" + skipped + "'"));
    r.say_aside(only_phantomd(r.random.one_in(2) ? "set force_parallel_mode = on" : "reset force_parallel_mode"));
}

void select_nested(round& r) {
    int number = 0;
    for (int const rows : {r.random.between(0, 8), 20, 90}) {
        std::string const name = "nested_" + std::to_string(++number),
                          values = std::to_string(rows / 2 + r.random.between(3, 9));
        r.say_aside("create table " + name + " (id int primary key, a int, b bigint)");
        r.say_aside("insert into " + name + " select i, nullif(i * 7 % " + values + ", 5), nullif(i * i % " + values +
                    ", 0) from generate_series(1, " + std::to_string(rows) + ") i");
        r.say_aside("create index on " + name + r.random.pick({" (a)", " (a, b)", " (b desc)", " (b nulls first)"}));
        if (r.random.one_in(4)) r.say_aside(only_phantomd("alter table " + name + " set access method columnar"));
        else if (r.random.one_in(3)) r.say_aside(only_phantomd("create index on " + name + " using columnar (b, a)"));
        r.say_aside("analyze " + name);
    }
    r.say_aside(only_phantomd("checkpoint"));  // It writes the column groups.
    for (int i = 0; i < 30; ++i) {
        if (i % 10 == 0) choose_rewrites(r);
        nested_writer writer(r.random);
        if (r.random.one_in(5)) r.say(writer.page(), {.ordered = true});
        else r.say(writer.query({}, r.random.between(1, 2)));
    }
    r.say_aside("drop table nested_1, nested_2, nested_3");
}

}  // namespace phantomdb::compare
