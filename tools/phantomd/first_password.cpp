#include "first_password.hpp"

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/scram_verifier.hpp>
#include <phantomdb/sql/session.hpp>

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <system_error>
#include <thread>

namespace {

using namespace phantomdb;
using server::log_level;

struct no_rows : sql::result_sink {
    void begin_rows(std::vector<sql::result_column> const&) override {}
    bool rows(sql::row_block const&) override { return true; }
};

void alter_role(sql::instance& store, std::string const& password) {
    sql::session_options options;
    options.application_name = "phantomd";
    sql::session session(store, options);
    no_rows sink;
    // The verifier needs no quoting, and keeps the password out of every log.
    session.run("alter role postgres password '" + sql::scram_verifier::of(password).text() + "'", sink);
}

bool means_lost_leadership(error const& failure) {
    auto const code = failure.code.view();
    return code == "25006" || code == "40001" || code == "08007" || code == "57P03";
}

}  // namespace

std::optional<std::string> read_first_password(std::filesystem::path const& file) {
    std::string password, source = "PHANTOMDB_FIRST_PASSWORD";
    if (file.empty()) {
        char const* const variable = std::getenv(source.c_str());
        if (variable == nullptr) return std::nullopt;
        password = variable;
    } else {
        source = '"' + file.string() + '"';
        std::ifstream lines(file);
        if (lines) std::getline(lines, password);
        if (!lines.is_open() || lines.bad()) {
            throw error(errc::io_error, "could not read " + source + ": " + std::generic_category().message(errno))
                .with_hint("Set --first-password-file to a file that the server's user can read.");
        }
        if (password.ends_with('\r')) password.pop_back();
    }
    if (password.empty()) {
        throw error(errc::invalid_parameter_value, "the first password in " + source + " is empty")
            .with_hint("Put a password there; \"openssl rand -base64 18\" makes one.");
    }
    return password;
}

void set_first_password(sql::instance& store, std::string const& password, server::event_log& log) {
    cluster::replica const* const replica = store.replica();
    for (int round = 1;; ++round) {
        // Asked first: a node that takes writes has applied all that earlier leaders did, a password too.
        bool const takes_writes = replica == nullptr || replica->takes_writes();
        if (store.superuser_password_set()) return;
        if (takes_writes) {
            try {
                alter_role(store, password);
                return log.write(log_level::info, "first password set", {{"user", "postgres"}});
            } catch (error const& failure) {
                if (replica == nullptr || !means_lost_leadership(failure)) throw;
            }
        }
        if (round % 100 == 0) {
            log.write(log_level::info, "waiting for the leader to set the first password",
                      {{"hint", "Give every node the same --first-password-file."}});
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
}
