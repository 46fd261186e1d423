// phantomsql: the shell of PhantomDB. docs/guides/shell.md is its manual.

#include <phantomdb/instance/encryption.hpp>

#include "administration.hpp"
#include "command_line.hpp"
#include "commands.hpp"
#include "dump.hpp"
#include "facts.hpp"
#include "platform.hpp"
#include "prompt.hpp"
#include "queries.hpp"
#include "report_text.hpp"
#include "structs.hpp"

#include <unistd.h>

#include <cstdlib>
#include <iostream>

namespace {

using namespace phantomsql;

/// The exit status. Output that nobody could get is a failure, too.
int ended(outcome how) {
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return static_cast<int>(how);
    std::cerr << "phantomsql: could not write the output\n";
    return static_cast<int>(how == outcome::fine ? outcome::failed : how);
}

/// Makes a directory where there is none, and says so: its name may be mistyped. Null where the user does not want it.
std::unique_ptr<target> open_directory(address const& where, bool may_ask, bool holds_sagas) {
    bool const is_new = !is_in_use(where.where);
    if (is_new && may_ask) {
        std::cout << "There is no database in '" << where.where << "'. Make one? [Y/n] " << std::flush;
        std::string answer;
        if (!std::getline(std::cin, answer) || answer.starts_with('n') || answer.starts_with('N')) return nullptr;
    }
    auto opened = open_embedded(where.where, where.database.empty() ? "postgres" : where.database, holds_sagas);
    if (is_new && !may_ask) std::cerr << "phantomsql: made a new database in '" << where.where << "'\n";
    return opened;
}

outcome write_dump(shell& sh, bool with_privileges) {
    dump_gaps const gaps =
        dump(sh.connection(), [&](std::string_view text) { sh.results.write(text); }, with_privileges);
    std::fflush(stdout);
    for (std::string const& things : gaps.left_out) std::cerr << "phantomsql: not in the dump: " << things << "\n";
    for (std::string const& statement : gaps.refused)
        std::cerr << "phantomsql: PhantomDB will not load: " << statement << "\n";
    if (gaps.followed > 0) std::cerr << "phantomsql: statements that need these: " << gaps.followed << "\n";
    return gaps.refused.empty() ? outcome::fine : outcome::failed;
}

outcome write_facts(shell& sh, std::string const& space) {
    facts_export const facts = export_facts(sh.connection(), space);
    sh.results.write(facts.header);
    for (std::string const& table : facts.unmeasured)
        std::cerr << "phantomsql: no statistics of the columns of " << table
                  << ": its owner has to ANALYZE it, and this role needs SELECT\n";
    return outcome::fine;
}

outcome write_structs(shell& sh, std::string const& space) {
    structs_export const exported = export_structs(sh.connection(), space);
    sh.results.write(exported.header);
    for (std::string const& warning : exported.warnings) std::cerr << "phantomsql: warning: " << warning << "\n";
    return outcome::fine;
}

outcome keep_administering(shell& sh, invocation const& asked) {
    for (;;) {
        if (asked.watch_seconds > 0 && sh.options.format == output_format::table)
            sh.results.write((screen().rows > 0 && !sh.results.file ? "\033[H\033[2J" : "") + time_now() + "\n\n");
        outcome const result = administer(sh, asked.administration);
        if (asked.watch_seconds == 0 || sh.result() != outcome::fine || std::ferror(stdout) != 0) return result;
        pause_for(asked.watch_seconds);
    }
}

void prepare(shell& sh, invocation const& asked) {
    sh.quiet = asked.quiet;
    sh.stop_on_error = asked.stop_on_error;
    for (std::string const& assignment : asked.variables) {
        std::size_t const equals = assignment.find('=');
        if (equals == assignment.npos) throw command_error("-v takes NAME=VALUE");
        sh.set_variable(assignment.substr(0, equals), assignment.substr(equals + 1));
    }
    if (!asked.data_files.empty())
        run_import(sh, {asked.data_files, asked.table, asked.import_options, asked.database.has_value()});
    if (!asked.output.empty()) sh.results.file = std::make_unique<result_file>(asked.output, asked.binary_output);
}

outcome carry_out(shell& sh, invocation const& asked) {
    if (!sh.attempt("phantomsql", [&] { prepare(sh, asked); })) return sh.result();
    if (asked.dump) return write_dump(sh, asked.with_privileges);
    if (asked.facts) return write_facts(sh, asked.header_namespace);
    if (asked.structs) return write_structs(sh, asked.header_namespace);
    if (!asked.administration.empty()) return keep_administering(sh, asked);
    if (!asked.database && !asked.data_files.empty() && !asked.has_script() && !sh.quiet)
        std::cerr << "The tables are in memory. To keep them: phantomsql NAME.phantom " << asked.data_files[0] << "\n";
    if (sh.input.is_interactive) return interact(sh);
    bool stay = true;
    for (auto const& command : asked.given.commands) stay = stay && sh.run_text(command);
    for (auto const& file : asked.given.files) stay = stay && sh.run_file(file);
    if (!asked.has_script()) sh.run_file("-");
    return sh.result();
}

std::shared_ptr<phantomdb::env::key_ring> unlock_directory(invocation const& asked) {
    if (!asked.key) return nullptr;
    if (!asked.database || asked.database->is_server)
        throw report{"FATAL", "22023", "a key is only for a data directory", {}, {}, {}};
    try {
        return phantomdb::encryption::unlock(asked.database->where, asked.key.get());
    } catch (phantomdb::error const& failure) {
        throw report_of(failure);
    }
}

outcome open_and_run(invocation const& asked) {
    auto const& where = asked.database;
    bool const only_looks = asked.writes_header() || !asked.administration.empty();
    if (only_looks && where && !where->is_server && !is_in_use(where->where)) {
        std::string const message = "there is no database in '" + where->where + "'";
        if (!asked.writes_header()) throw report{"FATAL", "3D000", message, {}, {}, {}};
        std::cerr << "phantomsql: " << message << "\n";
        return outcome::lost;
    }
    bool const is_interactive =
        platform::is_terminal(0) && platform::is_terminal(1) && !only_looks && !asked.dump && !asked.has_script();
    auto const keys = unlock_directory(asked);
    auto to = !where             ? open_in_memory()
              : where->is_server ? connect_to_server(where->where)
                                 : open_directory(*where, is_interactive, asked.dump || asked.writes_header());
    if (!to) return outcome::fine;
    shell sh(std::move(to), asked.printing);
    sh.input.is_interactive = is_interactive;
    outcome const result = carry_out(sh, asked);
    auto const file = std::move(sh.results.file);
    return !file || sh.attempt("phantomsql", [&] { file->close(); }) ? result : sh.result();
}

}  // namespace

int main(int argc, char** argv) {
    platform::prepare_process();
    invocation asked;
    if (auto const status = read_command_line(argc, argv, asked)) return *status;
    try {
        return ended(open_and_run(asked));
    } catch (report refused) {
        if (std::string const hint = asked.database ? hint_for(*asked.database) : ""; !hint.empty())
            refused.hint = hint;
        if (!asked.administration.empty() && asked.printing.format == output_format::json)
            std::cout << failure_as_json(refused);
        std::cerr << format_report(refused, {}, has_color(STDERR_FILENO));
        return static_cast<int>(outcome::lost);
    }
}
