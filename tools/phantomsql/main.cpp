// phantomsql: the shell of PhantomDB.

#include "address.hpp"
#include "dump.hpp"
#include "facts.hpp"
#include "line_editor.hpp"
#include "shell.hpp"
#include "target.hpp"
#include "typed_copy.hpp"

#include <phantomdb/base/config.hpp>

#include <CLI/CLI.hpp>

#include <unistd.h>

#include <clocale>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <stdexcept>

namespace {

using namespace phantomsql;

target* interrupted_target = nullptr;

/// Ctrl-C while a statement runs: ask it to stop. What is typed for COPY is not waited for any more.
void cancel_statement(int) {
    if (!typed_copy::interrupt() && interrupted_target != nullptr) interrupted_target->cancel();
}

std::string history_file() {
    char const* given = std::getenv("PHANTOMSQL_HISTORY");
    if (given != nullptr) return given;
    char const* home = std::getenv("HOME");
    return home == nullptr ? std::string() : std::string(home) + "/.phantomsql_history";
}

/// Names of tables and columns, fetched when a statement may have changed them.
class name_list {
public:
    explicit name_list(shell& owner) : owner_(owner) {}

    std::vector<std::string> const& get() {
        if (known_ != owner_.generation() && owner_.connection().transaction_status() != 'E') {
            known_ = owner_.generation();
            names_.clear();
            struct collector final : receiver {
                explicit collector(std::vector<std::string>& into) : names(into) {}
                std::vector<std::string>& names;
                void begin(std::vector<result_column> const&) override {}
                void row(std::vector<cell> const& cells) override { names.push_back(cells[0].value_or("")); }
                void complete(std::string_view) override {}
                void notice(report const&) override {}
                void copy_out(std::string_view) override {}
                bool copy_in(std::string&) override { return false; }
            } to(names_);
            try {
                owner_.connection().run(
                    "SELECT table_name::text FROM information_schema.tables WHERE table_schema <> 'information_schema' "
                    "AND table_schema NOT IN ('pg_catalog', 'phantom') UNION SELECT column_name::text FROM "
                    "information_schema.columns "
                    "WHERE table_schema <> 'information_schema' AND table_schema NOT IN ('pg_catalog', 'phantom') "
                    "ORDER BY 1",
                    to);
            } catch (report const&) {
                // Completion is a convenience: without names there are still keywords.
            }
        }
        return names_;
    }

private:
    shell& owner_;
    unsigned known_ = ~0u;
    std::vector<std::string> names_;
};

/// The exit status of what did not happen at a terminal. Output that nobody could get is a failure, too.
int ended(outcome how) {
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return static_cast<int>(how);
    std::cerr << "phantomsql: could not write the output\n";
    return static_cast<int>(how == outcome::fine ? outcome::failed : how);
}

/// Makes a directory where there is none, and says so: its name may be mistyped. Null where the user does not want it.
std::unique_ptr<target> open_directory(address const& where, bool may_ask) {
    bool const is_new = !is_in_use(where.where);
    if (is_new && may_ask) {
        std::cout << "There is no database in '" << where.where << "'. Make one? [Y/n] " << std::flush;
        std::string answer;
        if (!std::getline(std::cin, answer) || answer.starts_with('n') || answer.starts_with('N')) return nullptr;
    }
    auto opened = open_embedded(where.where, where.database.empty() ? "postgres" : where.database);
    if (is_new && !may_ask) std::cerr << "phantomsql: made a new database in '" << where.where << "'\n";
    return opened;
}

int write_dump(target& from, bool with_privileges) {
    dump_gaps const gaps =
        dump(from, [](std::string_view text) { std::fwrite(text.data(), 1, text.size(), stdout); }, with_privileges);
    std::fflush(stdout);
    for (std::string const& things : gaps.left_out) std::cerr << "phantomsql: not in the dump: " << things << "\n";
    for (std::string const& statement : gaps.refused)
        std::cerr << "phantomsql: PhantomDB will not load: " << statement << "\n";
    if (gaps.followed > 0) std::cerr << "phantomsql: statements that need these: " << gaps.followed << "\n";
    return ended(gaps.refused.empty() ? outcome::fine : outcome::failed);
}

int write_facts(target& from, std::string const& space) {
    facts_export const facts = export_facts(from, space);
    std::fwrite(facts.header.data(), 1, facts.header.size(), stdout);
    for (std::string const& table : facts.unmeasured)
        std::cerr << "phantomsql: no statistics of the columns of " << table
                  << ": its owner has to ANALYZE it, and this role needs SELECT\n";
    return ended(outcome::fine);
}

int interact(shell& sh) {
    std::cout << "phantomsql " << phantomdb::version_text << " (\\? for help, \\q to leave)\n";
    name_list names(sh);
    line_editor editor(history_file(), [&] { return names.get(); });
    struct sigaction on_interrupt{};
    on_interrupt.sa_handler = cancel_statement;
    sigaction(SIGINT, &on_interrupt, nullptr);
    for (;;) {
        interrupted_target = nullptr;
        auto line = editor.read(sh.prompt());
        if (!line) break;
        if (editor.interrupted()) {
            sh.abandon();
            continue;
        }
        editor.remember(*line);
        interrupted_target = &sh.connection();
        if (!sh.feed(*line, true)) return 0;
        if (sh.result() == outcome::lost) return static_cast<int>(outcome::lost);
    }
    std::cout << "\n";
    return 0;
}

}  // namespace

int main(int argc, char** argv) {
    std::setlocale(LC_CTYPE, "");
    CLI::App app{
        "The shell of PhantomDB: SQL over an embedded directory or a server.\n\n"
        "  phantomsql shop.phantom                       a directory, made if it is not there\n"
        "  phantomsql postgresql://localhost:5432/shop   a server\n"};
    std::string where = "postgresql://127.0.0.1:5432/postgres", format = "table";
    arguments given;
    bool tuples_only = false, expanded = false, quiet = false, csv = false, json = false, stop = false, as_sql = false;
    auto const* const named =
        app.add_option("where", where, "directory, postgresql:// URL, or \"host=… dbname=…\"")->capture_default_str();
    app.add_option("-d,--database", given.database, "database in the directory or of the server (default: postgres)");
    app.set_help_flag("--help", "print this help and leave; so does -h without a host");
    auto const* const host = app.add_option("-h,--host", given.host, "host of the server, as in psql")->expected(0, 1);
    app.add_option("-p,--port", given.port, "port of the server");
    app.add_option("-U,--username", given.user, "role to log in as");
    app.add_option("-c,--command", given.commands, "run a statement or \\command and leave; may be repeated")
        ->take_all();
    app.add_option("-f,--file", given.files, "run a file and leave; may be repeated, - is the standard input")
        ->take_all();
    app.add_option("--format", format, "table, csv or json")->check(CLI::IsMember({"table", "csv", "json"}));
    app.add_flag("--csv", csv, "same as --format csv");
    app.add_flag("--json", json, "same as --format json");
    app.add_flag("-t,--tuples-only", tuples_only, "rows only: no headers, no counts");
    app.add_flag("-x,--expanded", expanded, "one line per column");
    app.add_flag("-q,--quiet", quiet, "no command tags");
    app.add_flag("--dump", as_sql, "write the whole database as SQL, to be loaded with -f, and leave");
    bool with_privileges = false;
    app.add_flag("--privileges", with_privileges, "with owners and privileges; their roles must be where it is loaded")
        ->needs("--dump");
    std::string space = "production";
    bool as_facts = false;
    auto* const facts =
        app.add_flag("--facts", as_facts, "write the statistics as a C++ header for typed queries, and leave")
            ->excludes("--dump");
    app.add_option("--namespace", space, "of that header")
        ->capture_default_str()
        ->needs(facts)
        ->check([](std::string const& name) { return std::string(is_identifier(name) ? "" : "not a C++ identifier"); });
    app.add_flag("--stop-on-error", stop, "a script ends at its first error");
    app.set_version_flag("-V,--version", std::string("phantomsql (PhantomDB) ") + phantomdb::version_text);
    app.footer(
        "Exit status: 0, 1 for options that make no sense, 2 where the connection is refused or lost, 3 after an "
        "error.");
    try {
        app.parse(argc, argv);
    } catch (CLI::ParseError const& said) {
        return app.exit(said) == 0 ? 0 : 1;
    }

    if (host->count() > 0 && given.host.empty()) {
        std::cout << app.help();
        return 0;
    }
    address to_open;
    try {
        if (named->count() > 0) given.where = where;
        to_open = find_address(given);
    } catch (std::invalid_argument const& refused) {
        std::cerr << "phantomsql: " << refused.what() << "\n";
        return 1;
    }

    print_options options;
    options.format = csv || format == "csv"     ? output_format::csv
                     : json || format == "json" ? output_format::json
                                                : output_format::table;
    options.tuples_only = tuples_only;
    options.expanded = expanded;
    try {
        if (as_facts && !to_open.is_server && !is_in_use(to_open.where)) {
            std::cerr << "phantomsql: there is no database in '" << to_open.where << "'\n";
            return static_cast<int>(outcome::lost);
        }
        bool const is_run = as_sql || !given.commands.empty() || !given.files.empty();
        bool const at_terminal = isatty(0) != 0 && isatty(1) != 0;
        std::unique_ptr<target> to =
            to_open.is_server ? connect_to_server(to_open.where) : open_directory(to_open, at_terminal && !is_run);
        if (!to) return 0;
        if (as_sql) return write_dump(*to, with_privileges);
        if (as_facts) return write_facts(*to, space);
        shell sh(std::move(to), options);
        sh.quiet = quiet;
        sh.stop_on_error = stop;
        if (is_run) {
            bool stay = true;
            for (auto const& c : given.commands) stay = stay && sh.run_text(c);
            for (auto const& f : given.files) stay = stay && sh.run_file(f);
            return ended(sh.result());
        }
        if (at_terminal) return interact(sh);
        sh.run_file("-");
        return ended(sh.result());
    } catch (report refused) {
        if (std::string const hint = hint_for(to_open); !hint.empty()) refused.hint = hint;
        std::cerr << format_report(refused, {}, isatty(2) != 0);
        return static_cast<int>(outcome::lost);
    }
}
