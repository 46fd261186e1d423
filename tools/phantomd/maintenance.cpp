#include "maintenance.hpp"

#include <phantomdb/base/error.hpp>
#include <phantomdb/cluster/first_node.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/sql/maintenance.hpp>
#include <phantomdb/sql/shards/founding.hpp>
#include <phantomdb/value/named_time_zone.hpp>
#include <phantomdb/value/temporal_text.hpp>

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <iostream>
#include <string>
#include <string_view>

namespace {

using namespace phantomdb;

/// How far the work has come: a line that rewrites itself on a terminal; elsewhere a line a step, and one every few seconds.
class progress_line {
public:
    progress_line() = default;
    progress_line(progress_line const&) = delete;
    progress_line& operator=(progress_line const&) = delete;
    ~progress_line() { clear(); }

    void show(std::string_view step, std::uint64_t done, std::uint64_t total) {
        auto const now = std::chrono::steady_clock::now();
        bool const fresh = step != step_;
        if (!fresh && now - last_ < (terminal_ ? std::chrono::milliseconds(100) : std::chrono::milliseconds(5000)))
            return;
        last_ = now;
        step_ = step;
        std::uint64_t const percent = total == 0 ? 0 : 100 * std::min(done, total) / total;
        std::string text = std::string(step) + ": " + std::to_string(percent) + " %";
        if (!terminal_) {
            std::cerr << text << std::endl;
            return;
        }
        std::size_t const shown = text.size();
        text.resize(std::max(shown, width_), ' ');
        width_ = shown;
        std::cerr << '\r' << text << std::flush;
    }
    /// Leaves the line to others.
    void clear() {
        if (terminal_ && width_ > 0) std::cerr << '\r' << std::string(width_, ' ') << '\r' << std::flush;
        width_ = 0;
    }
    sql::step_progress reporter() {
        return [this](std::string_view step, std::uint64_t done, std::uint64_t total) { show(step, done, total); };
    }

private:
    bool terminal_ = ::isatty(STDERR_FILENO) == 1;
    std::chrono::steady_clock::time_point last_{};
    std::string step_;
    std::size_t width_ = 0;
};

void tell(error const& failure, std::string_view hint_where_open) {
    std::cerr << "phantomd: " << failure.message << '\n';
    if (!failure.detail.empty()) std::cerr << "DETAIL: " << failure.detail << '\n';
    if (!failure.hint.empty()) std::cerr << "HINT: " << failure.hint << '\n';
    if (failure.code == errc::lock_file_exists && !hint_where_open.empty())
        std::cerr << "HINT: " << hint_where_open << '\n';
}

/// Runs `work(progress)`, which gives the exit status, and says what keeps it from being done.
template <class Work>
int guarded(int failed, std::string_view hint_where_open, Work&& work) {
    try {
        progress_line progress;
        return work(progress);
    } catch (error const& failure) {
        tell(failure, hint_where_open);
    } catch (std::exception const& failure) {
        std::cerr << "phantomd: " << failure.what() << '\n';
    }
    return failed;
}

void tell_done(std::string_view what, sql::backup_facts const& facts) {
    std::cerr << what << ": " << facts.entries << " entries, " << facts.bytes << " bytes, up to LSN " << facts.lsn
              << '\n';
    if (!facts.reached.empty()) std::cerr << "the last commit is of " << facts.reached << '\n';
    if (facts.disabled_subscriptions > 0) {
        std::cerr << "subscriptions disabled: " << facts.disabled_subscriptions
                  << "; once enabled, they bring back what was written after that time\n";
    }
}

/// A mistyped path must not become a new encrypted directory.
std::shared_ptr<env::key_ring> unlock_existing(std::filesystem::path const& data, master_key const& key) {
    return std::filesystem::exists(data / "store") ? encryption::unlock(data.string(), key.get()) : nullptr;
}

recovery_target target_of(std::string const& archive, std::string const& until) {
    if (until.empty()) return {archive};
    format_settings formats;
    formats.find_zone = &find_named_time_zone;
    std::int64_t const at = parse_timestamptz(until, -1, formats);
    // A guessed zone would restore another hour without a word.
    formats.zone = find_fixed_time_zone("UTC+1");
    formats.now = 2 * 86'400'000'000;  // Relative times, such as "now", then differ too.
    if (at != parse_timestamptz(until, -1, formats) || at < unix_epoch_microseconds ||
        at > INT64_MAX + unix_epoch_microseconds) {
        throw error(errc::invalid_parameter_value, "--until needs a time with its zone")
            .with_hint("Write it as '2026-03-01 14:30:00+01' or '2026-03-01 14:30 Europe/Oslo'.");
    }
    return {archive, std::chrono::sys_days{} + std::chrono::microseconds(at - unix_epoch_microseconds)};
}

}  // namespace

int backup(std::filesystem::path const& data, std::string const& file, std::string const& since,
           master_key const& key) {
    return guarded(1, "To back up a running server, use: psql -c \"select phantomdb_backup('/path/file')\"",
                   [&](progress_line& progress) {
                       auto const keys = unlock_existing(data, key);
                       auto const facts = sql::backup_directory(data, file, progress.reporter(), since);
                       progress.clear();
                       tell_done("backup written and verified", facts);
                       return 0;
                   });
}

int restore(std::string const& file, std::filesystem::path const& data, std::string const& archive,
            std::string const& until, cluster::cluster_words const& node, master_key const& key,
            phantomdb::function_ref<phantomdb::net::tls_policy()> policy) {
    return guarded(1, "", [&](progress_line& progress) {
        auto const first = cluster::read_cluster_options(node);
        if (first) cluster::require_first_node(*first);
        recovery_target target = target_of(archive, until);
        target.key = key;
        auto const facts = sql::restore_directory(file, data, progress.reporter(), target, policy());
        progress.clear();
        tell_done("restored and verified", facts);
        if (!first) return 0;
        auto const keys = unlock_existing(data, key);
        sql::convert_to_first_node(data.string(), *first);
        std::cerr << "the directory belongs to node " << first->node << " of the new cluster \"" << first->name
                  << "\"; start it with the same cluster options, and the other nodes with empty directories\n";
        return 0;
    });
}

int encrypt_copy(std::string const& source, std::filesystem::path const& data, master_key const& key) {
    return guarded(1, "Stop the server first.", [&](progress_line& progress) {
        if (!key)
            throw error(errc::invalid_parameter_value,
                        "--encrypt needs --key-file, --key-command or --passphrase-file");
        auto const facts = sql::encrypt_directory(source, data, *key, progress.reporter());
        progress.clear();
        tell_done("encrypted and verified", facts);
        std::cerr << "copy your own files and folders yourself, except tsearch_data and *.conf, *.pem, *.crt, *.crl "
                     "and *.key\n";
        std::cerr
            << "the new directory has no archive yet; erase the old one and its backups once you no longer need them\n";
        return 0;
    });
}

int check(std::filesystem::path const& data, master_key const& key) {
    return guarded(2, "To check a running server, use: psql -c \"select * from phantomdb_check()\"",
                   [&](progress_line& progress) {
                       auto const keys = unlock_existing(data, key);
                       sql::check_report report;
                       report.progress = progress.reporter();
                       report.on_problem = [&](std::string const& object, std::string const& problem) {
                           progress.clear();
                           std::cout << object << ": " << problem << std::endl;
                       };
                       report.on_remark = [&](std::string const& object, std::string const& remark) {
                           progress.clear();
                           std::cerr << "note: " << object << ": " << remark << '\n';
                       };
                       auto const problems = sql::check_directory(data, report);
                       progress.clear();
                       std::cerr << (problems == 0 ? "no" : std::to_string(problems))
                                 << (problems == 1 ? " problem\n" : " problems\n");
                       return problems == 0 ? 0 : 1;
                   });
}
