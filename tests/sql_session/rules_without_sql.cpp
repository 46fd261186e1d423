// What SQL declares for rows holds for typed writes of a program that has no SQL.
#include <phantomdb/database/transaction_companion.hpp>
#include <phantomdb/functions/scalar_calls.hpp>
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/sql/connection.hpp>
#include <phantomdb/sql/large_objects/functions.hpp>

#include <map>
#include <optional>
#include <utility>

#include "sql_session/stage.hpp"
#include "support/process.hpp"

namespace pdb = phantomdb;
using namespace phantomdb::test;

namespace {

struct member {
    int id;
    std::string mail;
    std::string level;
};
struct odd {
    int id;
};
struct season {
    int id;
};
struct guest {
    int id;
};
struct keeper {
    int id;
    std::string name;
};
using members = pdb::table<"members", member, pdb::primary_key<&member::id>>;
using odds = pdb::table<"odds", odd, pdb::primary_key<&odd::id>>;
using seasons = pdb::table<"seasons", season, pdb::primary_key<&season::id>>;
using guests = pdb::table<"guests", guest, pdb::primary_key<&guest::id>>;
using keepers = pdb::table<"keepers", keeper, pdb::primary_key<&keeper::id>>;
using club = pdb::schema_of<members, odds, seasons, guests, keepers>;

std::string refusal(pdb::database<club>& db, member const& one) {
    try {
        db.insert(one);
    } catch (pdb::error const& e) {
        return std::string(e.code.view()) + " " + e.constraint_name;
    }
    return "none";
}

/// As in a program that includes no <phantomdb/sql.hpp>.
struct without_sql {
    pdb::transaction_companion::factory kept = std::exchange(pdb::transaction_companion::make, nullptr);
    ~without_sql() { pdb::transaction_companion::make = kept; }
};

using odd_club = pdb::schema_of<odds>;

/// An argument for a function about the system, by what the function's name says that it is about.
std::string sample_argument(pdb::function_signature const& function, std::size_t at) {
    auto const is_about = [&](std::string_view word) { return function.name.find(word) != std::string_view::npos; };
    pdb::type_id const type = function.arguments[at];
    auto const object = [&](std::string const& name, std::string const& kind) {
        return "'" + name + "'::text" + (type == pdb::type_id::text ? "" : "::" + kind + "::oid");
    };
    if (type == pdb::type_id::boolean) return "true";
    if (type == pdb::type_id::float8 || pdb::is_polymorphic(type)) return "0::float8";
    if (type != pdb::type_id::text && type != pdb::type_id::oid && type != pdb::type_id::regclass)
        return "1::" + std::string(pdb::facts(type).pg_name);
    if (is_about("has_")) {
        std::size_t const behind = function.argument_count - 1u - at, objects = is_about("has_column") ? 2 : 1;
        if (behind > objects) return object("reader", "regrole");
        bool const is_id = type == pdb::type_id::oid;
        if (is_about("language")) return behind == 0 ? "'usage'" : is_id ? "14::oid" : "'sql'::text";
        if (is_about("tablespace")) return behind == 0 ? "'create'" : is_id ? "1663::oid" : "'pg_default'::text";
        if (is_about("parameter")) return behind == 0 ? "'set'" : "'work_mem'";
        if (behind == 0 && is_about("type")) return "'usage'";
        if (behind == 0 && is_about("function")) return "'execute'";
        if (behind == 0)
            return is_about("schema") || is_about("database") ? "'create'" : is_about("role") ? "'member'" : "'select'";
        if (behind < objects) return "'id'::text";
    }
    if (is_about("role") || is_about("user")) return object("postgres", "regrole");
    if (is_about("database")) return type == pdb::type_id::text ? "'postgres'::text" : "5::oid";
    if (is_about("schema") || is_about("namespace")) return object("public", "regnamespace");
    if (is_about("val") || is_about("has_sequence")) return object("things_id_seq", "regclass");
    if (is_about("type")) return object("mood", "regtype");
    if (is_about("procedure") || is_about("function")) return object("abs(integer)", "regprocedure");
    if (is_about("proc")) return "'now'";
    if (is_about("regoper")) return is_about("operator") ? "'+(integer, integer)'" : "'||/'";
    if (is_about("indexdef")) return object("things_pkey", "regclass");
    if (is_about("viewdef")) return object("moods", "regclass");
    if (is_about("set") && type == pdb::type_id::text) return at == 0 ? "'timezone'" : "'Asia/Tokyo'";
    if (at == 0 || is_about("has_") || type != pdb::type_id::text) return object("things", "regclass");
    return is_about("size") ? "'main'" : "'id'";
}

/// A call of a function about the system whose result does not depend on who makes it, or when.
std::string sample_call(pdb::function_id id) {
    static std::map<std::string_view, std::string> const special{
        {"phantom.in_domain", "(random() * 0 + 1)::int::positive"},
        {"gin_clean_pending_list", "gin_clean_pending_list('by_tag')"},
        {"pg_xact_status", "pg_xact_status('3')"},
        {"pg_import_system_collations", "pg_import_system_collations('pg_catalog')"},
        {"pg_backend_pid", "pg_backend_pid() >= 0"},
        {"pg_cancel_backend", "pg_cancel_backend(-1)"},
        {"pg_terminate_backend", "pg_terminate_backend(-1)"},
        {"txid_current", "txid_current() > 0"},
        {"pg_postmaster_start_time", "pg_postmaster_start_time() between '2020-01-01' and clock_timestamp()"},
        {"phantom.transaction_id", "phantom.transaction_id() = phantom.transaction_id()"},
        {"phantom.transaction_status", "phantom.transaction_status(phantom.transaction_id())"},
        {"phantomdb_backup", "phantomdb_backup(current_setting('data_directory') || '.backup') > 0"}};
    if (id == pdb::function_id::phantomdb_backup_since)
        return "phantomdb_backup(current_setting('data_directory') || '.changes', current_setting('data_directory') || "
               "'.backup') > 0";
    auto const& function = pdb::signature_of(id);
    if (auto const entry = special.find(function.name); entry != special.end()) return entry->second;
    std::string call = std::string(function.name) + "(";
    for (std::size_t at = 0; at < function.argument_count; ++at)
        call += (at > 0 ? ", " : "") + sample_argument(function, at);
    bool const needs_number = function.name == "currval" || function.name == "lastval";
    return (needs_number ? "nextval('things_id_seq') + " : "") + call +
           (function.result == pdb::type_id::void_ ? ") is null" : ")");
}

/// What each expression gives as the default of a column in a typed insert, or "refused" and the SQLSTATE.
std::vector<std::string> typed_defaults(std::vector<std::string> const& expressions, bool has_sql) {
    temporary_folder const folder;
    std::filesystem::path const place = folder.path() / "data";
    auto const home = [](std::size_t i) { return "home" + std::to_string(i); };
    {
        auto store = pdb::sql::instance::open(place);
        pdb::sql::session session(store, {});
        REQUIRE(stage::run(session, R"(
            set synchronous_commit = off; create role reader;
            create type mood as enum ('calm'); create domain positive as int check (value > 0);
            create table things (id serial primary key, feels mood); insert into things values (0, 'calm');
            create table notes (tags text[]); create index by_tag on notes using gin (tags);
            create view moods as select 'calm'::mood from things; grant select (feels) on things to reader;
            comment on table things is 'all of them'; comment on column things.id is 'its number')")
                    .ok());
        for (std::size_t i = 0; i < expressions.size(); ++i) {
            INFO(expressions[i]);
            CHECK(stage::run(session, "create schema " + home(i) + "; create table " + home(i) +
                                          ".odds (id int primary key, answer text default (" + expressions[i] +
                                          ")::text)")
                      .message == "");
        }
    }
    std::optional<without_sql> no_sql;
    if (!has_sql) no_sql.emplace();
    std::vector<std::string> answers(expressions.size());
    auto const directory = pdb::data_directory::open(place.string());
    for (std::size_t i = 0; i < expressions.size(); ++i) {
        try {
            pdb::database<odd_club>(directory, {.schema = home(i), .synchronous_commit = false}).insert(odd{1});
        } catch (pdb::error const& refused) {
            answers[i] = "refused " + std::string(refused.code.view());
        }
    }
    auto store = pdb::sql::instance::join(directory);
    pdb::sql::session session(store, {});
    for (std::size_t i = 0; i < expressions.size(); ++i)
        answers[i] += stage::flat(stage::run(session, "select answer from " + home(i) + ".odds"));
    return answers;
}

/// Each expression gives the same with and without SQL. Returns those that are refused, each with its SQLSTATE.
std::string refused_alike(std::vector<std::string> const& expressions) {
    auto const with = typed_defaults(expressions, true), without = typed_defaults(expressions, false);
    std::string refusals;
    for (std::size_t i = 0; i < expressions.size(); ++i) {
        INFO(expressions[i]);
        CHECK(without[i] == with[i]);
        if (without[i].starts_with("refused")) refusals += expressions[i] + " " + without[i] + "\n";
    }
    return refusals;
}

}  // namespace

TEST_CASE("typed writers keep partial, computed and deferrable indexes, which SQL then searches") {
    temporary_folder const folder;
    std::filesystem::path const place = folder.path() / "data";
    auto const ask = [&](std::string const& text) {
        auto store = pdb::sql::instance::open(place);
        pdb::sql::session session(store, {});
        auto const answer = stage::run(session, text);
        REQUIRE(answer.ok());
        return stage::flat(answer);
    };
    ask("create table members (id int primary key, mail text not null constraint exact unique deferrable, "
        "level text not null); create unique index lowered on members (lower(mail)) where level = 'new'");
    {
        without_sql const alone;
        auto db = pdb::open<club>(place.string());
        CHECK(refusal(db, {1, "Ann", "new"}) == "none");
        CHECK(refusal(db, {2, "ANN", "new"}) == "23505 lowered");
        CHECK(refusal(db, {3, "ANN", "old"}) == "none");
        CHECK(refusal(db, {4, "ANN", "old"}) == "23505 exact");
    }
    std::string const search = "select id from members where lower(mail) = 'ann'";
    CHECK(ask(search + " and level = 'new'") == "1");
    CHECK(ask("explain " + search + " and level = 'new'").find("using lowered") != std::string::npos);
    CHECK(ask("explain " + search).find("using lowered") == std::string::npos);
    CHECK(ask("select count(*) from phantomdb_check()") == "0");
}

TEST_CASE("defaults, generated columns and checks are computed without a parser") {
    temporary_folder const folder;
    std::filesystem::path const place = folder.path() / "data";
    {
        auto store = pdb::sql::instance::open(place);
        pdb::sql::session session(store, {});
        for (std::string const text :
             {"create type rank as enum ('new', 'old', 'host', 'guest')",
              "create table members (id int primary key, dropped int, mail text not null constraint mail_is check "
              "(mail ~* "
              "'^[^@ ]+@[^@ ]+$'), level text not null constraint level_is check (level in ('new', 'old') or level = "
              "any "
              "(array['guest', 'host'])), joined timestamptz default now(), token uuid default gen_random_uuid(), "
              "domain text generated always as (lower(split_part(mail, '@', 2))) stored, "
              "price numeric(8, 2) default 10 / 4.0, since date default ('today'::text)::date, known rank default "
              "'host', "
              "label text default 'old'::rank::text, check (known::text <> 'new'), rank int generated always as (case "
              "when level = 'old' then 2 when "
              "id > 5 then coalesce(nullif(id, 6), -1) else greatest(id, 1) end) stored, "
              "constraint far check (id between -5 and 100 and (id <> 13) is not false))",
              "alter table members drop dropped",
              "create table seasons (id int primary key, said text default format('%s-%s', 'no', 7), called text "
              "default "
              "to_char(date '2026-12-24', 'FMMonth DD'), cost numeric default to_number('1,234.5', '9G999D9'), size "
              "text generated always as "
              "(pg_size_pretty(id * 20480::bigint)) stored, noon "
              "timestamp default timezone('Europe/Berlin', "
              "to_timestamp(1782907200)))",
              "create sequence numbers",
              "create table odds (id int primary key, "
              "code text default 'I-' || nextval('numbers'), other text default nextval('numbers'::regclass) || '')",
              "create domain tidy as text check (value = btrim(value)) default 'tidy' not null",
              "create table guests (id int primary key, said text default current_setting('club.name'), other text "
              "default current_setting('club.other', true), noon text default (timestamptz '2026-07-01 "
              "12:00+00')::text, "
              "kind text default pg_typeof(1)::text, place text default ('guests'::text::regclass)::text, number "
              "serial, "
              "code text default 'G-' || currval('guests_number_seq'), name tidy)",
              "create table keepers (id int primary key, name tidy, since date check (since > '1999-12-31'))"}) {
            REQUIRE(stage::run(session, text).ok());
        }
    }
    {
        without_sql const here;
        write_file(place / "phantomdb.conf", "timezone = 'Asia/Tokyo'\nclub.name = 'chess club'\n");
        auto db = pdb::open<club>(place.string());
        db.insert(std::vector<member>{{1, "Ines@Example.org", "old"}, {6, "a@b", "guest"}, {7, "c@d", "new"}});
        CHECK(refusal(db, {2, "nobody", "old"}) == "23514 mail_is");
        CHECK(refusal(db, {2, "a@b", "other"}) == "23514 level_is");
        CHECK(refusal(db, {13, "a@b", "old"}) == "23514 far");
        CHECK(refusal(db, {101, "a@b", "old"}) == "23514 far");
        CHECK(refusal(db, {1, "a@b", "old"}) == "23505 members_pkey");
        auto changed = *db.find<members>(7);
        changed.mail = "new@Place";
        CHECK(db.update(changed));
        db.insert(season{1});
        db.insert(odd{1});
        db.insert(odd{2});
        db.insert(guest{1});
        db.insert(guest{2});
        db.insert(keeper{1, "Ines"});
        try {
            db.insert(keeper{2, " Ines"});
            FAIL("the domain has a rule against it");
        } catch (pdb::error const& refused) {
            CHECK(refused.code == pdb::errc::check_violation);
            CHECK(refused.message == "value for domain tidy violates check constraint \"tidy_check\"");
        }
    }
    auto store = pdb::sql::instance::open(place);
    pdb::sql::session session(store, {});
    auto const rows = [&](std::string const& text) { return stage::flat(stage::run(session, text)); };
    CHECK(rows("select object, problem from phantomdb_check()") == "");
    CHECK(rows("select count(*) from members where since = current_date and known = 'host' and label = 'old'") == "3");
    CHECK(rows("select code, other from odds order by id") == "I-1,2|I-3,4");
    CHECK(rows("select said, other, noon, kind, place, number, code, name from guests order by id") ==
          "chess club,~,2026-07-01 21:00:00+09,integer,guests,1,G-1,tidy|chess club,~,2026-07-01 "
          "21:00:00+09,integer,guests,2,G-2,tidy");
    CHECK(rows("select said, called, cost, size, noon from seasons") ==
          "no-7,December 24,1234.5,20 kB,2026-07-01 14:00:00");
    CHECK(rows("select id, domain, price, rank from members order by id") ==
          "1,example.org,2.50,2|6,b,2.50,-1|7,place,2.50,7");
    CHECK(
        rows("select count(distinct token), count(*) filter (where joined > now() - interval '1 hour') from members") ==
        "3,3");
}

TEST_CASE("rules can call every function that gives one value") {
    for (std::size_t i = 0; i < pdb::function_table.size(); ++i) {
        INFO(pdb::function_table[i].name);
        bool const is_missing = pdb::exec::scalar_call_of(static_cast<pdb::function_id>(i)) == nullptr;
        CHECK(is_missing == pdb::function_table[i].is_set_returning());
    }
}

TEST_CASE("a typed write without SQL does not pass a trigger by") {
    without_sql const alone;
    temporary_folder const folder;
    auto const directory = pdb::data_directory::open((folder.path() / "data").string());
    pdb::database<odd_club> typed(directory, {.synchronous_commit = false});
    auto store = pdb::sql::instance::join(directory);
    pdb::sql::session session(store, {});
    REQUIRE(stage::run(session,
                       "create function f() returns trigger language plpgsql as 'begin return new; end'; create "
                       "trigger t after insert on odds execute function f()")
                .ok());
    CHECK_THROWS_AS(typed.insert(odd{1}), pdb::error);
    REQUIRE(stage::run(session, "alter table odds disable trigger t").ok());
    CHECK_NOTHROW(typed.insert(odd{1}));
}

TEST_CASE("typed queries take a child table, and refuse a parent, whose children they would miss") {
    temporary_folder const folder;
    auto const directory = pdb::data_directory::open((folder.path() / "data").string());
    pdb::database<odd_club> typed(directory, {.synchronous_commit = false});
    auto store = pdb::sql::instance::join(directory);
    pdb::sql::session session(store, {});
    REQUIRE(stage::run(session, "create table numbers (id int); alter table odds inherit numbers").ok());
    REQUIRE(stage::run(session, "alter table numbers add constraint is_odd check (id % 2 = 1)").ok());
    CHECK_NOTHROW(typed.insert(odd{1}));
    CHECK_THROWS_AS(typed.insert(odd{2}), pdb::error);

    REQUIRE(stage::run(session, "create table primes () inherits (odds)").ok());
    CHECK_THROWS_WITH(typed.find<odds>(1), "table \"odds\" has children, which typed queries do not read");
    CHECK_THROWS_AS(typed.insert(odd{3}), pdb::error);
    CHECK_THROWS_AS(pdb::database<odd_club>(directory, {.synchronous_commit = false}), pdb::error);
    REQUIRE(stage::run(session, "alter table primes no inherit odds").ok());
    CHECK(typed.find<odds>(1).has_value());
}

TEST_CASE("every function about the system answers a rule as it does in a session") {
#define X(enumerator, ...) pdb::function_id::enumerator,
    constexpr pdb::function_id functions[] = {PHANTOMDB_SYSTEM_FUNCTIONS(X)};
    constexpr pdb::function_id of_sessions[] = {pdb::function_id::give_up_range,
                                                PHANTOMDB_SESSION_INFORMATION_FUNCTIONS(X) PHANTOMDB_MODEL_FUNCTIONS(X)
                                                    PHANTOMDB_SECURITY_FUNCTIONS(X)};
#undef X
    std::vector<std::string> calls;
    for (pdb::function_id const id : of_sessions) calls.push_back(sample_call(id));
    calls.emplace_back("pg_replication_origin_create('far')");
    calls.emplace_back("pg_logical_emit_message(true, 'prefix', 'content')");
    CHECK(typed_defaults(calls, false) == std::vector<std::string>(calls.size(), "refused 0A000"));
    calls.clear();
    for (pdb::function_id const id : functions) {
        if (std::ranges::count(of_sessions, id) > 0) continue;
        if (pdb::calls_routine(id)) continue;  // only the binder writes those
        if (id >= pdb::function_id::read_time && id <= pdb::function_id::forget_rejected_changes)
            continue;  // of sessions
        std::string_view const name = pdb::signature_of(id).name;
        if (pdb::sql::uses_large_objects(id)) continue;   // Their descriptors belong to a session.
        if (name.starts_with("phantom.debug")) continue;  // the debugger belongs to a session
        if (id >= pdb::function_id::set_goal && id <= pdb::function_id::reset_lost_shard) continue;  // of clusters
        if (name == "<@>" || name.find("bm25") != name.npos) continue;  // Only queries can compute scores.
        if (name.find("saga") != name.npos || name == "phantom.skip_undo") continue;  // refused without SQL
        if (name != "crypt" && name != "gen_salt") calls.push_back(sample_call(id));  // their library comes with SQL
    }
    CHECK(refused_alike(calls) ==
          "phantom.remove_node(1::int8) is null refused 55000\nphantom.transfer_leadership(1::int8) is null refused "
          "55000\nphantom.start_cluster('things'::text) is null refused 0A000\n");
}

TEST_CASE("names, settings and forms of expressions mean the same without SQL") {
    std::vector<std::string> expressions{
        "'pg_class'::text::regclass::oid",
        "'information_schema.tables'::text::regclass",
        "'things_pkey'::text::regclass",
        "has_column_privilege('reader', 'pg_class', 'relname', 'update')",
        "to_regclass('nowhere.things')",
        "current_schema || current_database() || current_user",
        "current_setting('transaction_isolation')",
        "set_config('club.name', 'chess', true) || current_setting('club.name')",
        "set_config('role', 'reader', true) || has_table_privilege('things', 'select')",
        "(1, random()) < (2, 0)",
        "(1, 2) in ((1, 2), (3, 4))",
        "(array[[1, 2], [3, 4]])[2][1]",
        "(array[1, 2, 3])[2:]",
        "'a' collate \"C\" similar to '(a|b)'",
        "2 between symmetric 3 and 1",
        "case 2 when 1 then 'a' else 'b' end",
        "(1, null) is null",
        "'calm'::mood < all (array['calm'::mood])",
        "enum_range(null::mood)",
        "'nothing'::text::regproc"};
    for (std::string const type :
         {"INT", "double  precision", "float(24)", "float(25)", "character varying(3)[]", "char", "\"char\"",
          "timestamp(3) with time zone", "interval day to second(2)", "decimal(5, 2) array[3]", "public . mood[][]",
          "_int4", "pg_catalog.text", "positive", "\"integer\"", "int int int", "int("}) {
        expressions.push_back("to_regtype('" + type + "')");
    }
    CHECK(refused_alike(expressions) ==
          "'nothing'::text::regproc refused 42883\nto_regtype('int int int') refused 42601\nto_regtype('int(') refused "
          "42601\n");
}

TEST_CASE("what a rule locks and sets ends with the typed transaction, whose outcome is kept") {
    std::optional<without_sql> no_sql;
    if (GENERATE(false, true)) no_sql.emplace();
    temporary_folder const folder;
    auto db = pdb::open<odd_club>((folder.path() / "data").string());
    auto store = pdb::sql::instance::join(db.shared_directory());
    pdb::sql::session session(store, {});
    auto const rows = [&](std::string const& text) { return stage::flat(stage::run(session, text)); };
    REQUIRE(stage::run(session, R"(alter table odds
        add locked bool default pg_try_advisory_lock(7), add mark text default phantom.transaction_id(),
        add tally text default set_config('club.tally', concat(current_setting('club.tally', true), 'I'), false))")
                .ok());
    db.transact([&](pdb::database<odd_club>::transaction& tx) {
        tx.insert(odd{1});
        tx.insert(odd{2});
        CHECK(rows("select pg_try_advisory_lock(7)") == "f");
    });
    CHECK(rows("select pg_try_advisory_lock(7)") == "t");
    db.insert(odd{3});
    CHECK(rows("select locked, tally, phantom.transaction_status(mark) from odds order by id") ==
          "t,I,committed|t,II,committed|f,I,committed");
}
