// Runs every script of this folder on phantomd and on PostgreSQL 15: each statement must answer the same.
// PHANTOMDB_SCRIPTS=REGEX in the environment chooses some of them.

#include "cluster/real_cluster.hpp"
#include "sql/script.hpp"
#include "support/catch.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

#include <phantomdb/plan/rewrite_names.hpp>

#include <algorithm>
#include <cstdio>
#include <future>
#include <map>
#include <memory>
#include <regex>

namespace {

using namespace phantomdb::test;

/// What a script's clients have said to one server and not been answered yet.
class stage {
public:
    /// `observer` is a client of the server that keeps the locks.
    stage(std::string connection, sql_client& observer) : connections_{std::move(connection)}, observers_{&observer} {}
    /// Clients take these in turns.
    stage(std::vector<std::string> connections, std::vector<sql_client*> observers)
        : connections_(std::move(connections)), observers_(std::move(observers)) {}

    /// Sends a statement that has to wait; false where it was answered at once.
    bool begin(script_statement const& statement) {
        sql_client& client = of(statement.client);
        waiting_[statement.client] =
            std::async(std::launch::async, [&client, text = statement.text] { return client.query(text); });
        waiting_[statement.client].wait_for(pause);
        await_rest();
        return is_unanswered(waiting_[statement.client]);
    }
    /// Waits for those that can go on now.
    void let_go_on() {
        for (auto& [client, answer] : waiting_) answer.wait_for(pause);
        await_rest();
    }
    sql_result answer_of(std::string const& client) {
        auto const found = waiting_.find(client);
        auto answer = std::move(found->second);
        waiting_.erase(found);
        return answer.get();
    }
    sql_result run(script_statement const& statement) { return of(statement.client).query(statement.text); }

private:
    static bool is_unanswered(std::future<sql_result> const& answer) {
        return answer.wait_for(std::chrono::seconds(0)) == std::future_status::timeout;
    }
    /// Waits until every unanswered statement waits for a lock. On a busy machine that takes longer than `pause`, and the
    /// next statement would overtake it. The limit is for waits that pg_locks does not show.
    void await_rest() {
        auto const all_are_blocked = [&] {
            long unanswered = 0;
            for (auto const& [client, answer] : waiting_) unanswered += is_unanswered(answer);
            if (unanswered == 0) return true;
            for (sql_client* const observer : observers_) {
                sql_result const blocked = observer->query("select count(*) from pg_locks where not granted");
                unanswered -= blocked.ok() ? std::stol(blocked.value()) : 0;
            }
            return unanswered <= 0;
        };
        comes_true(all_are_blocked, std::chrono::seconds(3));
    }
    sql_client& of(std::string const& client) {
        auto& found = clients_[client];
        std::size_t const role = client.find(" as ");
        if (!found) {
            found = std::make_unique<sql_client>(connections_[(clients_.size() - 1) % connections_.size()] +
                                                 (role == client.npos ? "" : " user=" + client.substr(role + 4)));
        }
        return *found;
    }

    static constexpr std::chrono::milliseconds pause{150};

    std::vector<std::string> connections_;
    std::vector<sql_client*> observers_;
    std::map<std::string, std::unique_ptr<sql_client>> clients_;
    std::map<std::string, std::future<sql_result>> waiting_;  // before the clients they use
};

std::string shown(sql_result const& r) {
    if (!r.ok()) return "ERROR " + r.sqlstate + ": " + r.message;
    std::string text;
    for (std::size_t i = 0; i < r.columns.size(); ++i) {
        // Types that the script makes have other ids on each server.
        std::string const type = r.types[i] < 16384 ? std::to_string(r.types[i]) : "made here";
        text += (i == 0 ? "" : " | ") + r.columns[i] + ":" + type;
    }
    text += "\n";
    for (auto const& row : r.rows) {
        for (std::size_t i = 0; i < row.size(); ++i) text += (i == 0 ? "" : " | ") + row[i].value_or("NULL");
        text += "\n";
    }
    return text + r.tag;
}

void compare(script_statement const& statement, sql_result ours, sql_result theirs) {
    static std::regex const ordered("order\\s+by", std::regex::icase);
    if (!std::regex_search(statement.text, ordered)) {
        std::sort(ours.rows.begin(), ours.rows.end());
        std::sort(theirs.rows.begin(), theirs.rows.end());
    }
    if (statement.any_message) ours.message = theirs.message;
    INFO("line " << statement.line << ", client " << statement.client << "\n" << statement.text);
    CHECK(shown(ours) == shown(theirs));
}

/// Returns what `theirs` answered to the statements that do not wait.
std::vector<sql_result> run_script(std::vector<script_statement> const& statements, stage& ours, stage& theirs) {
    static std::regex const ends_transaction("^(commit|rollback)", std::regex::icase);
    std::map<std::string, script_statement> waiting;
    std::vector<sql_result> answers;
    auto const settle = [&](std::string const& client) {
        auto const found = waiting.find(client);
        if (found == waiting.end()) return;
        compare(found->second, ours.answer_of(client), theirs.answer_of(client));
        waiting.erase(found);
    };
    for (auto const& statement : statements) {
        settle(statement.client);
        if (!statement.waits) {
            answers.push_back(theirs.run(statement));
            compare(statement, ours.run(statement), answers.back());
            if (std::regex_search(statement.text, ends_transaction)) ours.let_go_on(), theirs.let_go_on();
            continue;
        }
        INFO("line " << statement.line << " has to wait\n" << statement.text);
        CHECK(theirs.begin(statement));
        CHECK(ours.begin(statement));
        waiting.emplace(statement.client, statement);
    }
    while (!waiting.empty()) settle(waiting.begin()->first);
    return answers;
}

/// Runs a script without any rewrite, and without each single one, in the database `name`, which is made anew each time. In the short
/// form of the tests, scripts that are not about subqueries, joins or plans take just one of the single ones.
/// Another run has so little memory that everything spills. The scripts that take all rewrites also run on columnar
/// tables, with a checkpoint after each change of rows to write these as columns. That run and the one without rewrites
/// force parallel plans.
void run_with_other_settings(std::vector<script_statement> const& statements, std::vector<sql_result> const& answers,
                             phantomd_server const& server, std::string const& name) {
    std::vector<std::string> settings{"all"};
    auto const& rewrites = phantomdb::plan::rewrite_names;
    static std::regex const about_plans("subqueries|unnested|joined|common_tables|indexes|plans");
    static std::regex const changes_rows("^(INSERT|UPDATE|DELETE|MERGE|COMMIT|ALTER TABLE)");
    std::string const columnar = "default_table_access_method=columnar -c force_parallel_mode=on";
    bool const takes_all =
        is_long_run() || std::getenv("PHANTOMDB_SCRIPTS") != nullptr || std::regex_search(name, about_plans);
    if (takes_all) settings.insert(settings.end(), std::begin(rewrites), std::end(rewrites));
    else settings.emplace_back(rewrites[statements.size() % std::size(rewrites)]);
    for (std::string& skipped : settings) skipped.insert(0, "phantomdb.skip_rewrites=");
    settings.front() += " -c force_parallel_mode=on";
    settings.emplace_back("phantomdb.operator_memory=1");
    if (takes_all) settings.push_back(columnar);
    sql_client owner(server.connection());
    for (std::string const& setting : settings) {
        INFO("with " << setting);
        REQUIRE(owner.query("drop database " + name + " with (force)").ok());
        REQUIRE(owner.query("create database " + name).ok());
        stage ours(server.connection("options='-c synchronous_commit=off -c " + setting + "' dbname=" + name), owner);
        for (std::size_t i = 0; i < statements.size(); ++i) {
            compare(statements[i], ours.run(statements[i]), answers[i]);
            if (setting == columnar && std::regex_search(answers[i].tag, changes_rows))
                REQUIRE(owner.query("checkpoint").ok());
        }
    }
}

/// Returns the scripts that PHANTOMDB_SCRIPTS names, or all. With PHANTOMDB_SCRIPTS_PART=2/3, it returns the second third.
std::vector<std::filesystem::path> chosen_scripts() {
    char const* const chosen = std::getenv("PHANTOMDB_SCRIPTS");
    std::regex const wanted(chosen != nullptr ? chosen : "");
    std::vector<std::filesystem::path> files;
    for (auto const& file : std::filesystem::directory_iterator(source_path("tests/sql"))) {
        if (file.path().extension() != ".sql" || !std::regex_search(file.path().stem().string(), wanted)) continue;
        files.push_back(file.path());
    }
    std::sort(files.begin(), files.end());
    REQUIRE(!files.empty());
    char const* const part = std::getenv("PHANTOMDB_SCRIPTS_PART");
    if (part == nullptr) return files;
    std::size_t number = 0, count = 0;
    REQUIRE(std::sscanf(part, "%zu/%zu", &number, &count) == 2);
    REQUIRE((number >= 1 && number <= count));
    std::vector<std::filesystem::path> share;
    for (std::size_t i = number - 1; i < files.size(); i += count) share.push_back(files[i]);
    return share;
}

/// Unless `groups` is 0, every table is hashed over so many Raft groups.
void run_on_cluster(private_postgres& oracle, int groups) {
    // No election may end a script's transactions, however busy the machine is.
    real_cluster nodes(3, {"--set", "max_prepared_transactions=4", "--set", "phantomdb.election_timeout=2000"});
    if (groups != 0) nodes.use_groups(groups);
    int const leader = nodes.leader();
    sql_client first(nodes.connection(1)), second(nodes.connection(2)), third(nodes.connection(3)),
        theirs(oracle.connection());
    std::vector<sql_client*> const observers{&first, &second, &third};

    for (auto const& file : chosen_scripts()) {
        std::string const text = read_file(file), script = file.stem().string();
        std::string const name = script + (groups != 0 ? "_groups" : "_cluster");
        bool const is_about_leaders_work = text.find("-- waits") != text.npos || script == "sequences" ||
                                           script == "temporary_objects" || script == "advisory_locks";
        if (!is_about_leaders_work && std::getenv("PHANTOMDB_SCRIPTS") == nullptr) continue;
        if (script == "activity_and_locks") continue;  // each node shows its own sessions
        INFO(script);
        REQUIRE(nodes.on_leader("create database " + name).ok());
        REQUIRE(nodes.settled("select datname from pg_database where datname = '" + name + "'") == name);
        REQUIRE(theirs.query("create database " + name).ok());
        std::vector<std::string> connections;
        for (int const after : {0, 1, 2}) {  // the leader last
            int const node = (leader + after) % 3 + 1;
            connections.push_back(nodes.connection(node) + " options='-c phantomdb.on_follower=serve' dbname=" + name);
        }
        stage here(connections, observers), there(oracle.connection(name), theirs);
        run_script(read_script(text), here, there);
    }
}

/// Runs each script with tables of `engine`. With `repeats`, a script without lock waits then runs with other settings.
void run_on_one_server(private_postgres& oracle, std::string const& engine, bool repeats) {
    temporary_folder folder;
    phantomd_server const phantom(folder / "data", {"--set", "max_prepared_transactions=4"});
    sql_client ours(phantom.connection()), theirs(oracle.connection());

    static auto const files = chosen_scripts();  // Catch2 runs this function again for each section.
    for (auto const& file : files) {
        DYNAMIC_SECTION(file.stem().string() << " in " << engine) {
            auto const statements = read_script(read_file(file));
            REQUIRE(!statements.empty());
            std::string const name = file.stem().string() + "_" + engine;
            REQUIRE(ours.query("create database " + name).ok());
            REQUIRE(theirs.query("create database " + name).ok());
            stage here(phantom.connection("options='-c default_table_access_method=" + engine + "' dbname=" + name),
                       ours);
            stage there(oracle.connection(name), theirs);
            auto const answers = run_script(statements, here, there);
            if (repeats && answers.size() == statements.size())
                run_with_other_settings(statements, answers, phantom, name);
        }
    }
}

}  // namespace

TEST_CASE("scripts: every statement answers as PostgreSQL's", "[one_server]") {
    private_postgres* const oracle = private_postgres::shared();
    if (oracle == nullptr) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    run_on_one_server(*oracle, "btree", false);
}

TEST_CASE("scripts: the same with other storage engines, rewrites and memory limits", "[other_settings]") {
    private_postgres* const oracle = private_postgres::shared();
    if (oracle == nullptr) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    run_on_one_server(*oracle, "lsm", true);
}

TEST_CASE("scripts: the same in a cluster, with each client on another node") {
    private_postgres* const oracle = private_postgres::shared();
    if (oracle == nullptr) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    run_on_cluster(*oracle, 0);
}

TEST_CASE("scripts: the same with every table hashed over three Raft groups") {
    private_postgres* const oracle = private_postgres::shared();
    if (oracle == nullptr) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    run_on_cluster(*oracle, 3);
}
