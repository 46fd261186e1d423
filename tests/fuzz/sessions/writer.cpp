#include "fuzz/sessions/writer.hpp"

#include <phantomdb/query/function.hpp>

#include <array>
#include <map>
#include <string_view>

namespace phantomdb::fuzz {
namespace {

/// A column of a table for most types, by the same name everywhere.
struct typed_column {
    type_id type;
    std::string_view name, definition;
};
constexpr typed_column columns[] = {
    {type_id::int4, "a", "int"},
    {type_id::int2, "b", "smallint"},
    {type_id::int8, "c", "bigint"},
    {type_id::text, "d", "text"},
    {type_id::numeric, "e", "numeric"},
    {type_id::float8, "f", "float8"},
    {type_id::boolean, "g", "boolean"},
    {type_id::timestamp, "h", "timestamp"},
    {type_id::timestamptz, "i", "timestamptz"},
    {type_id::date, "j", "date"},
    {type_id::interval, "k", "interval"},
    {type_id::jsonb, "m", "jsonb"},
    {type_id::bytea, "n", "bytea"},
    {type_id::uuid, "o", "uuid"},
    {type_id::bpchar, "p", "char(5)"},
    {type_id::varchar, "q", "varchar(9)"},
    {type_id::time, "r", "time"},
    {type_id::json, "s", "json"},
};

/// Functions that would end the session, wait, or touch what is not the script's.
bool is_left_out(std::string_view name) {
    return name == "pg_sleep" || name == "pg_terminate_backend" || name.starts_with("phantom");
}

/// Functions by what they return.
std::vector<function_signature const*> const& functions_for(type_id type) {
    static std::map<type_id, std::vector<function_signature const*>> const all = [] {
        std::map<type_id, std::vector<function_signature const*>> made;
        for (auto const& one : function_table) {
            if (!is_left_out(one.name)) made[one.result].push_back(&one);
        }
        auto id = static_cast<int>(first_packed_function);
        while (auto const* const one = packed_signature(static_cast<function_id>(id++))) {
            made[one->result].push_back(one);
            // No column has a packed type: this is where expressions come by them.
            if (is_packed(one->result)) made[type_id::text].push_back(one);
        }
        return made;
    }();
    static std::vector<function_signature const*> const none;
    auto const found = all.find(type);
    return found == all.end() ? none : found->second;
}

}  // namespace

std::vector<std::string> const& statement_writer::schema() {
    static std::vector<std::string> const all = [] {
        std::string list;
        for (auto const& column : columns) {
            if (!list.empty()) list += ", ";
            list.append(column.name).append(" ").append(column.definition);
        }
        return std::vector<std::string>{
            "create table t (" + list + ", primary key (a))",
            "create table u (" + list + ", unique (d), foreign key (a) references t on delete cascade)",
            "create table l (" + list + ", primary key (c)) using lsm",
            "create index t_b on t (b, d); create index t_m on t (m); create index u_f on u (f desc)",
            "insert into t select x, x % 5, x::bigint * 100000000, 'text ' || x, x / 7.0, x / 3.0, x % 2 = 0, "
            "timestamp '2024-01-01' + x * "
            "interval '1 day', now(), current_date - x, x * interval '1 hour', jsonb_build_object('k', x, 'l', 'v'), "
            "'\\x00ff', "
            "gen_random_uuid(), 'c', 'vc', '12:00', '[1, 2]' from generate_series(1, 40) x",
            "insert into t (a) values (0), (-1), (2147483647)",
            "insert into u select * from t where a between 5 and 20; insert into l select * from t where c is not null",
            "create view v as select * from t where b < 3; create sequence q",
        };
    }();
    return all;
}

type_id statement_writer::any_type() { return columns[random_.below(static_cast<int>(std::size(columns)))].type; }

std::string statement_writer::pattern() {
    std::string text;
    for (int count = random_.between(1, 12); count > 0; --count) {
        text +=
            random_.pick({"a",     "b",    ".",     "\\w",           "\\s",     "[a-c]", "[^b]", "[[:alpha:]]", "(",
                          ")",     "(?:",  "(?=",   "(?!",           "|",       "*",     "+",    "?",           "*?",
                          "+?",    "{2}",  "{0,3}", "{2,}",          "^",       "$",     "\\1",  "\\2",         "\\m",
                          "\\M",   "\\y",  "é",     "(a|ab)(c|bcd)", "[[.a.]]", "[a-",   "\\",   "(?i)",        "***=",
                          "{255}", "\\x41"});
    }
    return text;
}

std::string statement_writer::constant(type_id type) {
    auto const quoted = [&](std::initializer_list<std::string_view> values) {
        return "'" + std::string(random_.pick(values)) + "'::" + std::string(facts(type).name);
    };
    if (random_.one_in(12)) return "null::" + std::string(facts(type).name);
    switch (type) {
        case type_id::boolean: return random_.pick({"true", "false"});
        case type_id::int2: return quoted({"0", "1", "-1", "32767", "-32768", "7"});
        case type_id::int4: return random_.pick({"0", "1", "-1", "2", "3", "17", "2147483647", "(-2147483648)", "100"});
        case type_id::int8: return quoted({"0", "1", "-1", "9223372036854775807", "-9223372036854775808", "64"});
        case type_id::numeric:
            return quoted({"0", "1.5", "-0.000001", "NaN", "99999999999999999999999999999999", "1e-10", "12.50"});
        case type_id::float4:
        case type_id::float8: return quoted({"0", "-0", "1.5", "NaN", "Infinity", "-Infinity", "1e30", "1e-30"});
        case type_id::date:
            return quoted({"2024-02-29", "infinity", "-infinity", "4713-01-01 BC", "5874897-12-31", "2000-01-01"});
        case type_id::time: return quoted({"00:00", "24:00", "23:59:59.999999", "12:30"});
        case type_id::timestamp:
        case type_id::timestamptz:
            return quoted(
                {"2024-02-29 12:00", "infinity", "-infinity", "4713-01-01 BC", "294276-12-31 23:59:59", "2000-01-01"});
        case type_id::interval:
            return quoted({"1 month", "-1 day", "0", "178000000 years", "-178000000 years",
                           "1 year 2 mons 3 days 04:05:06.789", "1 us"});
        case type_id::uuid:
            return quoted({"00000000-0000-0000-0000-000000000000", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"});
        case type_id::json:
        case type_id::jsonb:
            return quoted({"null", "{}", "[]", "1", "\"x\"", "{\"a\": {\"b\": [1, 2, null]}}", "[1, [2, [3]]]",
                           "1e1000", "{\"\": \"\\\\u00e9\"}", "[{\"a\": 1}, {\"a\": 2}]"});
        case type_id::bytea: return quoted({"", "\\x00", "\\xdeadbeef", "abc"});
        case type_id::regclass: return quoted({"t", "pg_class", "0"});
        case type_id::text:
        case type_id::varchar:
        case type_id::bpchar:
        case type_id::name:
        case type_id::unknown:
            if (random_.one_in(6)) return "'" + pattern() + "'";
            return random_.pick({"''",       "'a'",     "'abcabc'",
                                 "'é€😀'",   "' x '",   "'%'",
                                 "'a_b%'",   "'{a,b}'", "'YYYY-MM-DD HH24:MI'",
                                 "'999.99'", "'UTC'",   "'%s %I %L %1$s'",
                                 "'hex'",    "'year'",  "'Europe/Berlin'",
                                 "'t'",      "'g'",     "repeat('ab', 300)",
                                 "'\\1'",    "'1'",     "'2024-01-01'"});
        case type_id::int4range: return quoted({"empty", "(,)", "[1,5)", "(-2147483648,2147483647)", "[5,)"});
        case type_id::int8range: return quoted({"empty", "[1,5]", "(,9223372036854775807)"});
        case type_id::numrange: return quoted({"empty", "(1.5,NaN]", "[1,1]", "(,2)"});
        case type_id::daterange:
        case type_id::tsrange:
        case type_id::tstzrange: return quoted({"empty", "[2024-01-01,infinity]", "(-infinity,)"});
        case type_id::int4multirange:
        case type_id::int8multirange:
        case type_id::nummultirange: return quoted({"{}", "{(,)}", "{[1,2),[4,9]}"});
        case type_id::inet:
        case type_id::cidr: return quoted({"0.0.0.0/0", "255.255.255.255", "10.0.0.0/8", "::/0", "ffff::ffff"});
        case type_id::macaddr:
        case type_id::macaddr8: return quoted({"00:00:00:00:00:00", "ff:ff:ff:ff:ff:ff"});
        case type_id::timetz: return quoted({"00:00+15:59", "24:00-15:59", "12:30"});
        case type_id::bit:
        case type_id::varbit: return random_.pick({"B''", "B'1'", "B'10110011'", "X'ffffffffffffffff1'"});
        case type_id::money: return quoted({"0", "-0.01", "92233720368547758.07", "-92233720368547758.08"});
        case type_id::pg_lsn: return quoted({"0/0", "FFFFFFFF/FFFFFFFF"});
        case type_id::ltree: return quoted({"", "a", "a.b_c.é"});
        case type_id::vector:
        case type_id::halfvec: return quoted({"[0]", "[1,-2,3]", "[65504,1e-45,-0]"});
        case type_id::sparsevec: return quoted({"{}/1", "{1:3e38,3:-1}/3", "{1000000000:1}/1000000000"});
        case type_id::lquery: return quoted({"*", "!a|b%@*{,2}.*{65535}"});
        case type_id::ltxtquery: return quoted({"a", "!(a | b%) & É@*"});
        case type_id::hstore: return quoted({"", "a=>1, b=>NULL", "é=>\"\""});
        case type_id::xml:
            return quoted({"", "<a b=\"&#233;\">é<![CDATA[<]]></a>", "<?xml version=\"1.1\"?><!--x-->y"});
        case type_id::jsonpath:
            return quoted({"$", "strict $.**", "$[last - 1 to 2147483647]", "$.* ? (@ > $a).keyvalue()", "$[*].a / 0"});
        default: return "'0'::" + std::string(facts(type).name);
    }
}

std::string statement_writer::list(int count, int depth) {
    std::string text;
    for (int i = 0; i < count; ++i) text += (i ? ", " : "") + expression(any_type(), depth);
    return text;
}

std::string statement_writer::call(type_id type, int depth) {
    auto const& all = functions_for(type);
    if (all.empty()) return constant(type);
    function_signature const& one = *random_.pick(all);
    int const count = one.argument_count + (one.is_variadic() ? random_.below(3) : 0);
    std::string arguments[16];
    for (int i = 0; i < count; ++i) {
        type_id const wanted = one.argument(static_cast<std::size_t>(i));
        arguments[i] = expression(is_polymorphic(wanted) ? any_type() : wanted, depth);
    }
    std::string const name(one.name);
    if (one.is_operator()) {
        return count == 1 ? "(" + name + " " + arguments[0] + ")"
                          : "(" + arguments[0] + " " + name + " " + arguments[1] + ")";
    }
    std::string text = name + "(";
    for (int i = 0; i < count; ++i) text += (i ? ", " : "") + arguments[i];
    return text + ")";
}

std::string statement_writer::aggregate(type_id type, int depth) {
    for (int attempt = 0; attempt < 20; ++attempt) {
        auto const& one =
            aggregate_table[static_cast<std::size_t>(random_.below(static_cast<int>(aggregate_table.size())))];
        if (one.result != type && attempt < 19) continue;
        std::string text = std::string(one.name) + "(";
        if (one.argument_count == 0) text += "*";
        else if (random_.one_in(4)) text += "distinct ";
        for (int i = 0; i < one.argument_count; ++i) {
            type_id const wanted = one.argument(static_cast<std::size_t>(i));
            text += (i ? ", " : "") + expression(is_polymorphic(wanted) ? any_type() : wanted, depth);
        }
        if (one.argument_count > 0 && random_.one_in(5)) text += " order by " + order(depth);
        text += ")";
        if (random_.one_in(5)) text += " filter (where " + condition(depth) + ")";
        if (random_.one_in(3)) text += " over (" + window(depth) + ")";
        return text;
    }
    return "count(*)";
}

std::string statement_writer::order(int depth) {
    std::string text;
    for (int i = random_.between(1, 2); i > 0; --i) {
        text += random_.one_in(3) ? std::to_string(random_.between(1, 3)) : expression(any_type(), depth);
        text += random_.pick({"", " desc", " nulls first", " desc nulls last"});
        if (i > 1) text += ", ";
    }
    return text;
}

std::string statement_writer::window(int depth) {
    std::string text;
    if (random_.one_in(2)) text += "partition by " + expression(any_type(), depth);
    if (random_.one_in(2)) text += " order by " + expression(any_type(), depth);
    if (random_.one_in(3)) {
        auto const bound = [&] {
            return std::string(random_.pick(
                {"unbounded preceding", "2 preceding", "current row", "1 following", "unbounded following"}));
        };
        text += std::string(random_.pick({" rows", " range", " groups"})) + " between " + bound() + " and " + bound();
        text += random_.pick({"", "", " exclude current row", " exclude ties"});
    }
    return text;
}

std::string statement_writer::expression(type_id type, int depth) {
    if (depth <= 0) {
        if (random_.one_in(2)) return constant(type);
        for (auto const& column : columns) {
            if (column.type == type) return std::string(column.name);
        }
        return constant(type);
    }
    --depth;
    switch (random_.below(24)) {
        case 0:
            return "case when " + condition(depth) + " then " + expression(type, depth) + " else " +
                   expression(type, depth) + " end";
        case 1:
            return std::string(random_.pick({"coalesce(", "nullif(", "greatest(", "least("})) +
                   expression(type, depth) + ", " + expression(type, depth) + ")";
        case 2: return "(select " + expression(type, depth) + " from " + source(depth) + " limit 1)";
        case 3: return "cast(" + expression(any_type(), depth) + " as " + std::string(facts(type).name) + ")";
        case 4: return aggregate(type, depth);
        case 5: return expression(any_type(), depth);  // the wrong type
        case 6: return "row_number() over (" + window(depth) + ")";
        case 7:
        case 8:
        case 9: return expression(type, 0);
        case 10:
            if (type != type_id::boolean) break;
            return "exists (" + query(depth) + ")";
        case 11: {
            if (type != type_id::boolean) break;
            type_id const compared = any_type();
            std::string const left = expression(compared, depth);
            switch (random_.below(5)) {
                case 0: return left + " in (" + expression(compared, depth) + ", " + constant(compared) + ")";
                case 1: return left + " = any (select " + expression(compared, depth) + " from " + source(depth) + ")";
                case 2: return left + " not in (select " + expression(compared, depth) + " from " + source(depth) + ")";
                case 3: return left + " between " + expression(compared, depth) + " and " + constant(compared);
                default:
                    return left + std::string(random_.pick({" is null", " is not null", " is distinct from "})) +
                           (random_.one_in(2) ? "" : constant(compared));
            }
        }
        case 12:
            if (type != type_id::boolean) break;
            return "(" + condition(depth) + random_.pick({" and ", " or "}) + "not " + condition(depth) + ")";
        case 13:
            if (type != type_id::boolean) break;
            return expression(type_id::text, depth) +
                   random_.pick({" ~ '", " ~* '", " !~ '", " similar to '", " like '"}) + pattern() + "'";
        default: break;
    }
    return call(type, depth);
}

std::string statement_writer::source(int depth) {
    std::string const alias = " s" + std::to_string(++aliases_);
    if (depth <= 0) return table() + (random_.one_in(2) ? alias : "");
    switch (random_.below(7)) {
        case 0: return "(" + query(depth - 1) + ")" + alias;
        case 1: return "lateral (" + query(depth - 1) + ")" + alias;
        case 2: return "(values (" + list(2, 0) + "), (" + list(2, 0) + "))" + alias + "(a, d)";
        case 3: return "generate_series(1, " + constant(type_id::int4) + ")" + alias + "(a)";
        case 4:
            return std::string(random_.pick({"jsonb_array_elements", "jsonb_each", "json_array_elements_text"})) + "(" +
                   expression(type_id::jsonb, depth - 1) + ")" + alias;
        default: return table() + alias;
    }
}

std::string statement_writer::from(int depth) {
    std::string text = source(depth);
    for (int joins = random_.below(3); joins > 0; --joins) {
        switch (random_.below(6)) {
            case 0: text += ", " + source(depth); break;
            case 1: text += " cross join " + source(depth); break;
            case 2: text += " natural join " + source(depth); break;
            case 3:
                text +=
                    std::string(random_.pick({" join ", " left join ", " full join "})) + source(depth) + " using (a)";
                break;
            default:
                text += std::string(random_.pick({" join ", " left join ", " right join ", " full join "})) +
                        source(depth) + " on " + condition(depth - 1);
        }
    }
    return text;
}

std::string statement_writer::query(int depth) {
    std::string text;
    if (random_.one_in(10)) {
        text = random_.one_in(3)
                   ? "with recursive w(a) as (select 1 union " + std::string(random_.pick({"", "all "})) +
                         "select a + 1 from w where a < 9) "
                   : "with w as " + std::string(random_.pick({"", "materialized ", "not materialized "})) + "(" +
                         (random_.one_in(4) ? change(depth - 1) + " returning *" : query(depth - 1)) + ") ";
    }
    text += "select " + std::string(random_.one_in(10) ? "distinct " : "");
    text += random_.one_in(6) ? "*" : list(random_.between(1, 3), depth);
    if (!random_.one_in(12)) text += " from " + (random_.one_in(12) ? "w" : from(depth - 1));
    if (random_.one_in(2)) text += " where " + condition(depth);
    if (random_.one_in(5)) text += " group by " + (random_.one_in(2) ? "1" : list(1, depth - 1));
    if (random_.one_in(10)) text += " having " + condition(depth - 1);
    if (random_.one_in(8))
        text += std::string(random_.pick({" union ", " union all ", " except ", " intersect all "})) + "select " +
                list(random_.between(1, 3), depth - 1);
    if (random_.one_in(4)) text += " order by " + order(depth - 1);
    if (random_.one_in(5)) text += " limit " + constant(type_id::int4);
    if (random_.one_in(10)) text += " offset " + constant(type_id::int8);
    if (random_.one_in(20))
        text += random_.pick({" for update", " for share skip locked", " for no key update nowait"});
    return text;
}

std::string statement_writer::change(int depth) {
    auto const& column = columns[random_.below(static_cast<int>(std::size(columns)))];
    std::string const name(column.name);
    std::string text;
    switch (random_.below(4)) {
        case 0:
            text = "insert into " + table() + " (a, c, " + name + ") values (" + list(2, 0) + ", " +
                   expression(column.type, depth) + ")";
            break;
        case 1:
            text = "insert into " + table() + " select * from " + table() + " on conflict " +
                   random_.pick({"do nothing", "(a) do update set d = excluded.d",
                                 "(a) do update set a = t.a + 1 where excluded.b > 0", "(d) do nothing"});
            break;
        case 2:
            text = "update " + table() + " set " + name + " = " + expression(column.type, depth) +
                   (random_.one_in(3) ? " from " + source(depth) : "") + " where " + condition(depth);
            break;
        default:
            text = "delete from " + table() + (random_.one_in(3) ? " using " + source(depth) : "") + " where " +
                   condition(depth);
    }
    if (random_.one_in(4)) text += " returning " + list(random_.between(1, 2), depth - 1);
    return text;
}

std::string statement_writer::definition(int depth) {
    auto const& column = columns[random_.below(static_cast<int>(std::size(columns)))];
    std::string const name(column.name), alter = "alter table " + table() + " ";
    switch (random_.below(22)) {
        case 0: return "create index on " + table() + (random_.one_in(3) ? " using hash" : "") + " (" + name + ")";
        case 1: return "create unique index on " + table() + " (" + name + ", a)";
        case 2: return alter + "drop column " + name + random_.pick({"", " cascade"});
        case 3:
            return alter + "add column " + name + "x " + std::string(column.definition) + " default " +
                   expression(column.type, depth);
        case 4: return alter + "alter " + name + " type " + std::string(facts(any_type()).name);
        case 5: return alter + "add check (" + condition(depth) + ")";
        case 6:
            return alter + "alter " + name +
                   random_.pick({" set not null", " drop not null", " drop default", " set default null"});
        case 7: return alter + "set access method " + random_.pick({"lsm", "btree", "heap", "hash"});
        case 8: return "create view v" + std::to_string(++aliases_) + " as " + query(depth);
        case 9: return "create table c" + std::to_string(++aliases_) + " as " + query(depth);
        case 10:
            return std::string(
                random_.pick({"truncate t cascade", "truncate u", "drop view v", "drop index t_b", "drop table u"}));
        case 11:
            return std::string(random_.pick({"vacuum t", "analyze", "reindex table t", "checkpoint", "discard all"}));
        case 12:
            return std::string(random_.pick({"begin", "commit", "rollback", "savepoint x", "rollback to x", "release x",
                                             "begin isolation level serializable"}));
        case 13: return "prepare p" + std::to_string(++aliases_) + " as " + query(depth);
        case 14: return "execute p" + std::to_string(aliases_) + random_.pick({"", "(1)", "(1, 'a')"});
        case 15:
            return "declare k" + std::string(random_.pick({" cursor for ", " scroll cursor with hold for "})) +
                   query(depth);
        case 16:
            return std::string(random_.pick({"fetch 3 from k", "fetch backward all in k", "move 100 in k", "close k",
                                             "fetch absolute -1 k", "update t set b = 1 where current of k"}));
        case 17:
            return "explain " + std::string(random_.pick({"", "analyze ", "(format json) ", "(analyze, verbose) "})) +
                   query(depth);
        case 18:
            return "copy (" + query(depth) + ") to stdout" +
                   random_.pick({"", " with (format csv, header)", " with (format binary)"});
        case 19:
            return "copy t from stdin" + std::string(random_.pick({"", " with (format csv)", " with (format binary)"}));
        case 20:
            return "set " + std::string(random_.pick(
                                {"timezone = 'Asia/Kathmandu'", "datestyle = 'sql, dmy'", "intervalstyle = iso_8601",
                                 "search_path = x, public", "extra_float_digits = -15", "bytea_output = escape",
                                 "standard_conforming_strings = on", "client_encoding = 'latin1'"}));
        default:
            return "create table k" + std::to_string(++aliases_) + " (x int primary key, y " +
                   std::string(column.definition) + " default " + expression(column.type, depth) +
                   ", z int generated always as (x + 1) stored)";
    }
}

std::string statement_writer::statement() {
    int const depth = random_.between(0, 3);
    int const kind = random_.below(10);
    return kind < 6 ? query(depth) : kind < 8 ? change(depth) : definition(depth);
}

}  // namespace phantomdb::fuzz
