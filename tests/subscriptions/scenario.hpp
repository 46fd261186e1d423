/// @file Defines `scenario`: one run of two or three regions that subscribe to each other and write the same rows. Start reading here.
///
/// 1. Each region gets its tables, a publication and its subscriptions. The workers of those start late, so first copies meet writes.
/// 2. Clients write everywhere, while nodes, networks and whole regions fail. One region may be restored from a backup.
/// 3. Writes and faults end. The traffic between the regions has to end by itself.
/// 4. The `judge` looks at what each region holds.
#pragma once

#include "judge.hpp"

#include <algorithm>
#include <deque>
#include <string>

namespace phantomdb::test::subscriptions {

/// Mistakes of the transport or of the nodes, which the judges have to find.
enum class planted_bug : std::uint8_t {
    none,
    drops_changes,
    commits_parts_of_transactions,
    renames_shares,
    ages_deletes,
    repeats_under_other_versions,
    renews_versions,
    has_no_union,
    hides_the_restore
};

class scenario {
public:
    scenario(std::uint64_t seed, planted_bug bug, bool tells) : time_(seed, tells), bug_(bug) {
        enum shape : std::uint64_t { ring, mesh };
        std::uint64_t const form = seed % 4;
        std::size_t const count = form == ring || form == mesh ? 3 : 2;
        if (count == 3) time_.count(form == ring ? event::ring : event::mesh);
        for (std::size_t i = 0; i < count; ++i) regions_.emplace_back(time_, i);
        for (std::size_t i = 0; i < count; ++i) {
            links_.push_back({regions_[(i + 1) % count], regions_[i]});
            if (form == mesh) links_.push_back({regions_[i], regions_[(i + 1) % count]});
        }
        transport_.asks_for_short_replies =
            time_.random.chance(1, 2) || bug == planted_bug::commits_parts_of_transactions;
        transport_.on_copy = [this] { copied_up_to_ = workload_.history.size(); };
        transport_.on_applied = [this](client& sql) { check_wholeness(sql); };
        if (bug != planted_bug::none)
            transport_.tamper = [this](link const& way, change_reply& reply) { tamper(way, reply); };
    }

    run_report run() {
        time_.spawn([this] { direct(); });
        try {
            while (!is_judged_ && !time_.report.broken.contains(promise::no_errors)) {
                for (region& place : regions_) place.step();
                transport_.step();
                time_.step();
                if (time_.now() > most_ms) time_.fail(promise::no_errors, "the run does not end");
            }
        } catch (std::exception const& e) {
            time_.fail(promise::no_errors, e.what());
        }
        for (region& place : regions_) place.shut_down();
        time_.finish();
        return time_.report;
    }

private:
    static constexpr std::uint64_t writing_ms = 8000, settling_ms = 25'000, most_ms = 100'000;

    void direct() {
        set_up();
        writes_end_at_ = time_.now() + writing_ms;
        for (link& way : links_) transport_.start(way, time_.random.below(600));
        for (region& place : regions_) {
            for (int i = 0; i < 2; ++i) spawn_busy([this, &place] { write(place); });
        }
        start_faults();
        time_.wait([&] { return !is_writing(); });
        transport_.end_faults();
        for (region& place : regions_) place.end_faults();
        time_.wait([&] { return busy_ == 0; });
        for (region& place : regions_) place.leader();  // by now, every commit has its fate
        await_silence();
        judge(time_, workload_.history, links_).examine(regions_);
        is_judged_ = true;
    }

    void set_up() {
        constexpr char const* kept_times[]{"1 day", "1 day", "2 seconds", "1 second"};
        schema_choices choices{kept_times[time_.random.below(std::size(kept_times))]};
        choices.merges_stock = time_.random.chance(1, 2);
        choices.merges_carts = bug_ != planted_bug::has_no_union;
        for (region& place : regions_) {
            client sql(place.leader(true));
            std::string script = schema_of(place.number, choices) + "create publication p for all tables;";
            for (link const& way : links_) {
                if (&way.subscriber == &place)
                    script += "create subscription " + way.name() +
                              " connection '' publication p with (conflict = 'settle');";
            }
            sql(script);
            place.is_open = true;
        }
    }

    bool is_writing() const { return time_.now() < writes_end_at_ && !time_.is_over(); }
    /// For what has to end before the traffic can.
    void spawn_busy(std::function<void()> work) {
        ++busy_;
        time_.spawn([this, work = std::move(work)] {
            work();
            --busy_;
        });
    }

    void write(region& place) {
        for (; is_writing(); time_.sleep(time_.between(2, 500))) {
            if (&place == draining_) continue;
            ++open_transactions_[place.number];
            workload_.run_one(place);
            --open_transactions_[place.number];
        }
    }

    // ---- faults ----

    /// Each run has some of the kinds, so that a fault also meets regions that are well otherwise.
    void start_faults() {
        if (time_.random.chance(3, 4)) transport_.begin_faults();
        for (region& place : regions_) {
            if (time_.random.chance(1, 4)) continue;
            place.begin_faults(time_.between(15, 80));
            spawn_busy([this, &place] {
                for (time_.sleep(time_.random.below(2000)); is_writing(); time_.sleep(time_.random.below(2000)))
                    place.strike_node();
            });
        }
        std::uint64_t const disaster = bug_ == planted_bug::hides_the_restore ? 0 : time_.random.below(4);
        if (disaster == 0) spawn_busy([this] { restore(regions_.back()); });
        if (disaster != 1 && disaster != 2) return;
        spawn_busy([this, disaster] {
            time_.sleep(time_.between(500, 3500));
            region& victim = regions_[time_.random.below(regions_.size())];
            victim.lose(disaster == 1, time_.between(1000, 4500));
        });
    }

    /// The region's subscribers get all that it has committed first, so not one transaction may be lost. It writes again at once.
    void restore(region& place) {
        time_.sleep(time_.between(500, 3000));
        storage::write_batch const backup = place.back_up();
        time_.sleep(time_.between(500, 2000));
        draining_ = &place;
        time_.wait([&] { return open_transactions_[place.number] == 0; });
        transaction_record last;
        while (last.told != transaction_record::outcome::acknowledged) last = workload_.run_one(place);
        auto const has_all = [&](link const& way) {
            return &way.publisher != &place || way.delivered_to >= last.stamp;
        };
        time_.wait([&] { return std::ranges::all_of(links_, has_all); });
        place.restore(backup, bug_ != planted_bug::hides_the_restore);
        time_.count(event::region_restored);
        draining_ = nullptr;
        for (int i = 0; i < 6; ++i) workload_.run_one(place);
    }

    void tamper(link const& way, change_reply& reply) {
        if (bug_ == planted_bug::commits_parts_of_transactions) reply.is_within_transaction = false;
        if (bug_ == planted_bug::drops_changes && time_.random.chance(1, 4)) reply.changes.clear();
        for (std::size_t i = 0, count = reply.changes.size();
             i < count && bug_ == planted_bug::repeats_under_other_versions; ++i) {
            auto again = reply.changes[i];
            ++again.version.number;
            if (!again.after.empty() && again.after.back() == "bad") reply.changes.push_back(std::move(again));
        }
        for (auto& change : reply.changes) {
            if (bug_ == planted_bug::ages_deletes && change.after.empty()) change.version.time -= 2'000'000;
            if (bug_ == planted_bug::renews_versions && reply.tables[change.table].name != "odd")
                change.version = {change.version.time + 1, reply.origin, 0};
            if (bug_ != planted_bug::renames_shares || way.subscriber.number != 0 || !is_writing()) continue;
            for (auto& tally : change.tallies) {
                for (auto& share : tally.shares) share.writer |= 0xff00;
            }
        }
    }

    // ---- what is judged on the way ----

    /// A copy shows parts of the transactions that began before it ended, also to those who follow its subscriber.
    void check_wholeness(client& sql) {
        std::string const later = " where id > " + std::to_string(copied_up_to_) + ")";
        auto const counts =
            sql("select (select count(*) from heads" + later + ", (select count(*) from tails" + later).at(0);
        if (counts[0] != counts[1])
            time_.fail(promise::wholeness, counts[0] + " transactions have begun, " + counts[1] + " have ended");
        else if (counts[0] != "0") time_.count(event::wholeness_checked);
    }

    void await_silence() {
        std::uint64_t const calm_from = time_.now();
        auto const is_idle = [&](link const& way) {
            return way.idle_from > std::max(calm_from, transport_.last_traffic());
        };
        time_.wait([&] { return std::ranges::all_of(links_, is_idle); }, settling_ms);
        if (!std::ranges::all_of(links_, is_idle)) time_.fail(promise::silence, "the traffic does not end");
    }

    scheduler time_;
    planted_bug const bug_;
    std::deque<region> regions_;
    std::deque<link> links_;
    transport transport_{time_, regions_};
    workload workload_{time_};
    std::uint64_t writes_end_at_ = 0;
    std::uint64_t copied_up_to_ = 0;  // the last transaction that may have been part of a copy
    int busy_ = 0;
    std::array<int, 3> open_transactions_{};  // by region
    region const* draining_ = nullptr;        // its clients wait
    bool is_judged_ = false;
};

inline run_report simulate(std::uint64_t seed, planted_bug bug = planted_bug::none, bool tells = false) {
    return scenario(seed, bug, tells).run();
}

}  // namespace phantomdb::test::subscriptions
