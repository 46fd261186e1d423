/// @file Statements of every kind that would go on for long, with a statement_timeout of 100 ms: none lasts 300 ms.
///
/// Time in which the server waits for a processor or the disk does not count, as it depends on the machine's other work.
#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

using namespace phantomdb::test;
using namespace std::chrono_literals;

namespace {

using milliseconds = std::chrono::milliseconds;

#ifdef __SANITIZE_THREAD__
constexpr milliseconds longest{3000};  // The code between two checks for cancellation runs about ten times slower.
#else
constexpr milliseconds longest{300};
#endif
/// Other work on the machine makes any statement late now and then: the quickest of so many attempts counts.
constexpr int attempts = 8;

/// One server for all cases of this file, with a table of 200,000 rows.
phantomd_server& server() {
    static temporary_folder const folder;
    static phantomd_server running(folder / "data", {"--set", "phantomdb.query_memory=4096"});
    static bool const filled = [] {
        sql_client client(running.connection());
        auto const done = client.query(
            "create table t (a int primary key, b int, c text, d float8);"
            "insert into t select g, g % 10, 'the same beginning ' || g * 7919 % 200000, g * 0.5 from "
            "generate_series(1, 200000) g;"
            "create index t_b on t (b); create table part (a int primary key, b int);"
            "insert into part select g, g from generate_series(1, 2000) g; create table log (a int, c text);"
            "create table child (a int references t on delete cascade);"
            "create table chain (a int primary key, b int references chain on delete set null);"
            "insert into chain select g, nullif(g - 1, 0) from generate_series(1, 20000) g;"
            "create view many as select g from generate_series(1, 2000000000) g; analyze");
        INFO(done.message);
        REQUIRE(done.ok());
        return true;
    }();
    static_cast<void>(filled);
    return running;
}

/// Runs `text` as psql would: the rows of a COPY are read to their end.
sql_result ask(sql_client& client, std::string const& text) {
    sql_result ended;
    PQsendQuery(client.handle(), text.c_str());
    while (PGresult* const result = PQgetResult(client.handle())) {
        if (PQresultStatus(result) == PGRES_COPY_OUT) {
            char* line = nullptr;
            while (PQgetCopyData(client.handle(), &line, 0) > 0) PQfreemem(line);
        }
        if (char const* const state = PQresultErrorField(result, PG_DIAG_SQLSTATE)) {
            ended.sqlstate = state;
            ended.message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
        }
        PQclear(result);
    }
    return ended;
}

/// Reads the processor time from the `stat` file of a process or thread. Returns zero if that has ended.
milliseconds processor_time(std::filesystem::path const& stat) {
    std::string line, skipped;
    std::getline(std::ifstream(stat), line);
    std::istringstream fields(line.substr(line.rfind(')') + 1));
    for (int field = 3; field < 14; ++field) fields >> skipped;
    long user = 0, system = 0;
    fields >> user >> system;
    return milliseconds((user + system) * 1000 / ::sysconf(_SC_CLK_TCK));
}

/// The processor time that the server has used so far.
struct processor_times {
    processor_times() {
        std::filesystem::path const folder = "/proc/" + std::to_string(server().handle().pid());
        for (auto const& task : std::filesystem::directory_iterator(folder / "task"))
            threads[task.path().string()] = processor_time(task.path() / "stat");
        total = processor_time(folder / "stat");
    }

    /// Returns the time of the busiest thread since `before`, where all that have ended count as one. The sum would
    /// include the parsers that earlier statements have left behind.
    milliseconds busiest_since(processor_times const& before) const {
        milliseconds busiest{0}, of_ended = total - before.total;
        for (auto const& [name, time] : threads) {
            auto const earlier = before.threads.find(name);
            auto const used = std::max(0ms, earlier == before.threads.end() ? time : time - earlier->second);
            busiest = std::max(busiest, used);
            of_ended -= used;
        }
        return std::max(busiest, of_ended);
    }

    std::map<std::string, milliseconds> threads;
    milliseconds total{};
};

/// A statement that only waits uses no processor time, so it needs the wall clock.
enum class measured_by { processor, wall_clock };

struct timing {
    sql_result answer;
    milliseconds took{};
};

/// Runs `action` until it was quick enough, at most `attempts` times. The quickest time, and the last answer.
template <class Action>
timing quickest(Action action, measured_by measure = measured_by::processor) {
    timing best{{}, milliseconds::max()};
    for (int attempt = 0; attempt < attempts && best.took >= longest; ++attempt) {
        processor_times const before;
        auto const begun = std::chrono::steady_clock::now();
        best.answer = action();
        best.took =
            std::min(best.took, std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - begun));
        if (measure == measured_by::processor) best.took = std::min(best.took, processor_times().busiest_since(before));
        if (best.took > 10s) break;
    }
    return best;
}

/// Each of `statements` has to be cancelled in time; and where `may_end`, it may also have succeeded in time.
void end_in_time(std::vector<std::string> const& statements, bool may_end = false,
                 measured_by measure = measured_by::processor) {
    sql_client client(server().connection());
    REQUIRE(client.query("set statement_timeout = 100").ok());
    for (std::string const& text : statements) {
        auto const [answer, took] = quickest(
            [&] {
                auto ended = ask(client, text);
                client.query("rollback");
                return ended;
            },
            measure);
        INFO(text.substr(0, 300) << "\n"
                                 << answer.sqlstate << " " << answer.message << " after " << took.count() << " ms");
        CHECK(took < longest);
        CHECK((answer.sqlstate == "57014" || (may_end && answer.ok())));
    }
}

std::string repeated(int times, std::string const& what, std::string const& between) {
    std::string text;
    for (int i = 0; i < times; ++i) {
        if (i > 0) text += between;
        for (char const c : what) c == '#' ? text += std::to_string(i) : text += c;
    }
    return text;
}

}  // namespace

TEST_CASE("joins end in time") {
    end_in_time({
        "select count(*) from t x, t y where x.a + y.a < 0",
        "select x.a, y.c from t x, t y",
        "select count(*) from t x join t y on x.b = y.b and x.a + y.a < 0",
        "select count(*) from t x join t y on x.b = y.b",
        "select count(*) from t x left join t y on x.b = y.b and x.a + y.a < 0",
        "select count(*) from t x left join t y on x.a + y.a < 0",
        "select count(*) from t x right join t y on x.b = y.b and x.a + y.a < 0",
        "select count(*) from t x full join t y on x.b = y.b and x.a + y.a < 0",
        "select count(*) from t x full join t y on x.b = y.b",
        "select count(*) from t x where exists (select from t y where x.b = y.b and x.a + y.a < 0)",
        "select count(*) from t x where exists (select from t y where x.a + y.a < 0)",
        "select count(*) from t x where not exists (select from t y where x.b = y.b and x.a + y.a < 0)",
        "select count(*) from t x where a not in (select -y.a - g from t y, generate_series(1, 1000) g)",
        "select count(*) from t x, lateral (select sum(d) from t y where y.a > x.a) s",
        "select count(*) from t x left join lateral (select a from t y where y.c > x.c order by c limit 1) s on true",
        "select count(*) from many x join many y using (g)",
        "select count(*) from t natural join many m(a)",
        "select count(*) from t x join t y on x.a = -y.a join many on true",
        "select count(*) from t x join t y on x.b = y.b join t z on y.b = z.b where x.a + y.a + z.a < 0",
    });
}

TEST_CASE("sorts, windows, aggregates and set operations end in time") {
    end_in_time({
        "select g from many order by -g",
        "select g from many order by g::text desc limit 5",
        "select count(*) from (select repeat('x', 200) || c from t, generate_series(1, 20) order by 1 offset 1) s",
        "select distinct g from many",
        "select distinct on (g % 7) g from many order by g % 7, g desc",
        "select count(distinct g) from many",
        "select sum(d) over (order by a rows between 100000 preceding and current row) from t",
        "select max(g) over (rows between 50000 preceding and 50000 following) from many",
        "select max(c) over (order by a rows between 50000 preceding and 50000 following exclude ties) from t",
        "select rank() over (partition by g % 5 order by g desc), ntile(4) over (order by g) from many",
        "select lag(g) over (order by g) from many",
        "select sum(g) from many",
        "select g, count(*) from many group by g",
        "select string_agg(g::text, ',' order by g desc) from many",
        "select jsonb_agg(g) from many",
        "select jsonb_object_agg(g, g) from many",
        "select json_agg(c) from t, generate_series(1, 100)",
        "select g from many union select -g from many",
        "select g from many union all select -g from many",
        "select g from many intersect select -g from many",
        "select g from many except select g from many",
        "select g from many except all select -g from many",
        "select count(*) from (select g from many offset 1500000000) s",
    });
}

TEST_CASE("queries in queries and series end in time") {
    end_in_time({
        "with recursive r as (select 1 a union all select a + 1 from r) select count(*) from r",
        "with recursive r as (select 1 a union select (a * 7 + 1) % 100000007 from r) select count(*) from r",
        "with recursive r as (select 1::bigint a union all select a from r) select sum(a) from r",
        "with recursive r as (select 1 a union all select a + 1 from r where false or a > 0) select a from r",
        "with c as materialized (select g from many) select count(*) from c",
        "select (select count(*) from t y where y.a > x.a) from t x",
        "select count(*) from t x where d > (select avg(d) from t y where y.b = x.b and y.a <> x.a)",
        "select count(*) from t x where a > all (select y.a - 1000000 from t y)",
        "select count(*) from t x where a = any (select -y.a from t y where y.a > x.a)",
        "select generate_series(1, 2000000000)",
        "select count(*) from generate_series(1::numeric, 2000000000) g",
        "select count(*) from generate_series(timestamp '2000-01-01', '2900-01-01', '1 second') g",
        "select count(*) from (select generate_series(1, 2000000000)) g",
        "select count(*) from t, unnest(array(select a from t)) u",
        "explain analyze select count(*) from t x, t y where x.a + y.a < 0",
        "begin; declare c cursor for select x.a from t x, t y where x.a + y.a < 0; fetch c",
        "begin; declare c cursor for select x.a from t x, t y; move all in c",
        "begin; declare c cursor for select x.a from t x, t y; fetch all in c",
        "declare c cursor with hold for select x.a from t x, t y",
    });
    end_in_time({"select pg_sleep(5)", "select count(pg_sleep(0.01)) from t"}, false, measured_by::wall_clock);
}

TEST_CASE("changes end in time") {
    end_in_time({
        "insert into log select g, 'x' from many",
        "insert into log select x.a, x.c from t x, t y where x.a + y.a < 0",
        "insert into t select g, 0, '', 0 from many on conflict (a) do nothing",
        "insert into t select g, 0, '', 0 from many on conflict (a) do update set d = t.d + 1",
        "insert into log select g, 'x' from many returning a",
        "create table copied as select * from many",
        "select * into copied from many",
        "update t set d = d + 1 from many where a = -g",
        "update t set d = (select sum(d) from t y where y.a > t.a)",
        "delete from t using many where a = -g",
        "delete from t where (select sum(d) from t y where y.a > t.a) > 0",
        "with moved as (delete from t using many where a = -g returning a) select count(*) from moved",
        "copy (select x.a, y.c from t x, t y) to stdout",
        "delete from chain",
        "prepare p as insert into log select g, 'x' from many; execute p",
    });
    end_in_time(
        {
            "begin; update t set d = d + 1",
            "begin; update t set b = b + 1, c = c || 'x'",
            "begin; update t set a = a + 1000000",
            "begin; delete from t",
            "begin; insert into log select a, c from t",
            "begin; insert into child select a from t",
            "begin; select a from t for update",
        },
        true);
    CHECK(sql_client(server().connection()).query("select count(*) from t").value() == "200000");
}

TEST_CASE("definitions and maintenance end in time") {
    std::vector<std::string> statements{
        "create index on t (c)",
        "create index on t (c, b, d)",
        "create index on t using hash (c)",
        "create unique index on t (c)",
        "alter table t alter b type text",
        "alter table t alter d type numeric using repeat(d::text, 1)::numeric + 1",
        "alter table t add e text default md5(random()::text)",
        "alter table t add e serial",
        "alter table t add e text generated always as (repeat(c, 100)) stored",
        "alter table t add constraint k check (repeat(c, 1000) <> 'x')",
        "alter table t add constraint k unique (c)",
        "alter table t alter c set not null",
        "alter table t add constraint k foreign key (a) references t",
        "alter table t set access method lsm",
        "alter table t drop constraint t_pkey cascade",
        "drop table t cascade",
        "truncate t, child",
        "create table u as select * from t",
        "copy t to stdout",
        "table t",
    };
    for (std::string& text : statements) text = "begin; " + text;
    for (char const* const alone : {"vacuum t", "vacuum full t", "vacuum", "reindex table t", "analyze t", "analyze",
                                    "checkpoint", "create index concurrently beside on t (c)"}) {
        statements.emplace_back(alone);
    }
    end_in_time(statements, true);
    CHECK(sql_client(server().connection()).query("select count(*) from t").value() == "200000");
}

TEST_CASE("regular expressions and functions of long texts end in time") {
    end_in_time(
        {
            "select count(*) from t where repeat(c, 100) ~ '(x+x+)+y'",
            "select repeat('a', 100000) || 'b' ~ '^(a|aa|aaa)+$' from many",
            "select repeat('a', 1000000) similar to '(a|aa)*b' from many",
            "select repeat('ab', 20000) ~ '(a*)(b*)(.*)\\1\\2\\3x' from many",
            "select length(regexp_replace(repeat('ab ', 30000000), '(a)(b) ', '\\2\\1', 'g'))",
            "select count(*) from regexp_split_to_table(repeat('ab ', 30000000), ' ')",
            "select repeat('a', 50000) || 'b' like '%a%a%a%a%a%a%a%a%a%a%a%c' from many",
            "select md5(repeat('x', 200000000))",
            "select length(to_tsvector('english', repeat(repeat('é', 900) || ' ', 20000)))",
            "select length(repeat(repeat('x', 1000000), 200))",
            "select length(replace(repeat('x', 100000000), 'x', 'yyyyyyy'))",
            "select length(replace(repeat('ab', 100000000), 'ba', 'yz'))",
            "select length(translate(repeat('xyz', 60000000), 'zyx', 'abc'))",
            "select length(upper(repeat('xyz', 60000000)))",
            "select length(initcap(repeat('xyz ', 40000000)))",
            "select length(reverse(repeat('xyz', 60000000)))",
            "select length(lpad('', 200000000, 'abc'))",
            "select length(encode(repeat('xyz', 60000000)::bytea, 'hex'))",
            "select length(encode(repeat('xyz', 60000000)::bytea, 'base64'))",
            "select sha256(repeat('xyz', 60000000)::bytea)",
            "select split_part(repeat('x,', 100000000), ',', 90000000)",
            "select strpos(repeat('x', 10000000), repeat('x', 100000) || 'y')",
            "select length(btrim(repeat('xyz', 60000000), 'zyx'))",
            "select count(*) from string_to_table(repeat('x,', 60000000), ',')",
            "select length(quote_literal(repeat('''', 100000000)))",
            "select length(string_agg(c, repeat('x', 1000))) from t, many",
            "select ('[' || repeat('1,', 50000000) || '1]')::jsonb is null",
            "select ('[' || repeat('1,', 50000000) || '1]')::json is null",
            "select to_char(g, repeat('9', 1000000)) from many",
            "select ('[' || repeat('1e131000,', 20000) || '1]')::jsonb is null",
            "select j from many, lateral (select ('[' || repeat('1e131000,', 100) || g || ']')::jsonb j) s order by j "
            "limit 1",
        },
        true);
}

TEST_CASE("the parser lets go of what was cancelled") {
    std::string const rows = "insert into log values " + repeated(300'000, "(#, 'x')", ", ");
    end_in_time({rows, rows + " returning a", "begin; " + rows});
    sql_client client(server().connection());
    CHECK(client.query("select count(*) from log").value() == "0");
    CHECK(client.query("insert into log values " + repeated(50'000, "(#, 'x')", ", ")).ok());
    CHECK(client.query("delete from log").tag == "DELETE 50000");
}

TEST_CASE("planning ends in time") {
    auto const joins = [](int count, std::string const& condition) {
        return "select count(*) from " + repeated(count, "t t#", ", ") + " where " + condition;
    };
    std::string pairs;
    for (int i = 1; i < 25; ++i) {
        for (int j = 0; j < i; ++j) {
            pairs += (pairs.empty() ? "t" : " and t") + std::to_string(i) + ".a = t" + std::to_string(j) + ".a";
        }
    }
    std::vector<std::string> const statements{
        joins(25, pairs),
        joins(40, "t0.a < 0"),
        "select count(*) from t where a < 0 and b in (" + repeated(20000, "#", ", ") + ")",
        "select count(*) from t where a < 0 and (" + repeated(3000, "b = #", " or ") + ")",
        "select count(*) from t where a < 0 and " + repeated(3000, "b <> #", " and "),
        "select " + repeated(1600, "sum(a + #)", ", ") + " from t where a < 0",
        "select count(*) from (values " + repeated(20000, "(#)", ", ") + ") v",
    };
    end_in_time(statements, true);
    // The clock runs while a statement is prepared, too.
    sql_client client(server().connection());
    REQUIRE(client.query("set statement_timeout = 100").ok());
    for (std::string const& text : statements) {
        auto const [answer, took] = quickest([&] { return client.query(text, {}); });
        INFO(text.substr(0, 300) << "\n"
                                 << answer.sqlstate << " " << answer.message << " after " << took.count() << " ms");
        CHECK(took < longest);
    }
}

TEST_CASE("waits for others end in time") {
    sql_client holder(server().connection());
    REQUIRE(holder.query("begin; update part set b = 0 where a = 1; insert into part values (-1, 0)").ok());
    end_in_time(
        {
            "update part set b = 1 where a = 1",
            "select * from part where a = 1 for update",
            "insert into part values (-1, 1)",
            "insert into part values (-1, 1) on conflict do nothing",
            "alter table part add c int",
            "drop table part",
            "truncate part",
        },
        false, measured_by::wall_clock);
    holder.query("rollback");
}

TEST_CASE("COPY FROM ends in time while rows keep coming") {
    sql_client client(server().connection());
    REQUIRE(client.query("set statement_timeout = 100").ok());
    sql_client observer(server().connection());
    std::string const state =
        "select state from pg_stat_activity where pid = " + std::to_string(PQbackendPID(client.handle()));
    std::string lines;  // of one message
    for (int i = 0; i < 2000; ++i) lines += std::to_string(i) + "\ttext\n";
    auto const [answer, took] = quickest([&] {
        PGconn* const handle = client.handle();
        PQclear(PQexec(handle, "copy log from stdin"));
        auto const begun = std::chrono::steady_clock::now();
        auto const elapsed = [&] { return std::chrono::steady_clock::now() - begun; };
        // On a busy machine the server's timer may be late.
        while (elapsed() < 150ms || (elapsed() < 10s && observer.query(state).value() == "active")) {
            PQputCopyData(handle, lines.data(), static_cast<int>(lines.size()));
        }
        PQputCopyEnd(handle, nullptr);
        sql_result ended;
        while (PGresult* const result = PQgetResult(handle)) {
            char const* const code = PQresultErrorField(result, PG_DIAG_SQLSTATE);
            if (code != nullptr) ended.sqlstate = code;
            PQclear(result);
        }
        return ended;
    });
    CHECK(answer.sqlstate == "57014");
    CHECK(took < longest);
    CHECK(sql_client(server().connection()).query("select count(*) from log").value() == "0");
}

TEST_CASE("what a client began that has gone is ended soon") {
    auto const running = [&] {
        return sql_client(server().connection())
            .query("select count(*) from pg_stat_activity where query like 'select count(*) from t x, t y%'")
            .value();
    };
    {
        sql_client leaving(server().connection());
        leaving.send("select count(*) from t x, t y where x.a + y.a < 0");
        REQUIRE(comes_true([&] { return running() == "1"; }));
    }
    processor_times const gone;
    CHECK(comes_true([&] { return running() == "0"; }));
    CHECK(processor_times().busiest_since(gone) < 5s);
}
