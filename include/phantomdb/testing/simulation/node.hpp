/// @file Defines `simulated_node`: a node of a simulated group with all that a real one has, but for threads, sockets and SQL.
///
/// A shard with its stores, checkpoints and engines; the group's log in its files; images; and `cluster::group_member`, driven as
/// `cluster/replica.ipp` does it: what is to be said goes out at once, what takes time is queued and worked off in order. Here it takes
/// simulated time, in steps between which everything else goes on. Its parts: `node_machine`, `group_log`, `image_courier`.
///
/// A `Store` that is not in files has no checkpoints and no images: its log is never cut, and a restart applies all of it again.
/// Private to the library and its tests.
#pragma once

#include <phantomdb/mvcc/shard_definitions.hpp>
#include <phantomdb/testing/simulation/image_courier.hpp>
#include <phantomdb/testing/simulation/node_machine.hpp>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::testing {

template <class Store>
class simulated_node {
public:
    using shard_type = mvcc::shard<Store, storage::any_log, sim::environment>;
    using member_type = simulated_member;
    using ending = process_ending;

    static constexpr sqlstate unknown_outcome = unknown_commit_outcome;

    simulated_node(node_surroundings& around, raft::core_options options, raft::membership first_members,
                   std::uint64_t seed)
        : around_(around), options_(options), first_members_(std::move(first_members)), machine_(around, seed) {
        tick_every_ = has_leases() ? 10 : 8 + around_.random.below(5);  // leases need clocks that run alike
    }
    simulated_node(simulated_node const&) = delete;
    simulated_node& operator=(simulated_node const&) = delete;
    virtual ~simulated_node() { go_down(ending::killed); }

    raft::node_id id() const { return options_.id; }
    bool is_up() const { return member_ != nullptr; }
    bool is_paused() const { return paused_until_ > around_.now; }
    bool goes_on_now() const { return is_up() && paused_until_ == around_.now; }
    /// Whether anything can be asked of it now.
    bool answers() const { return is_up() && !is_paused(); }
    shard_type& shard() { return *shard_; }
    member_type& member() { return *member_; }
    /// For clients that may still be at work when the node has gone down: what they keep takes no commits any more.
    std::shared_ptr<shard_type> const& shared_shard() const { return shard_; }
    std::shared_ptr<member_type> const& shared_member() const { return member_; }
    /// Whether it may read what it has without asking, as `replica::wait_for_reads` finds out.
    bool is_fresh() const { return has_leases() && member_->is_fresh() && around_.now < next_tick_; }
    std::uint64_t images_installed() const { return images_installed_; }

    // ---- time ----

    void step() {
        machine_.step();
        if (!is_up()) {
            if (starts_at_ <= around_.now) launch();
            return;
        }
        if (is_paused()) return;
        work_as("working", [&] {
            if constexpr (shard_type::in_files) {
                if (next_tick_ <= around_.now) look_after_things();
            }
            announce_commits();
            turn();
            while (is_lit() && !jobs_.empty() && jobs_.front().due <= around_.now) {
                work_off(jobs_.front());
                if (is_lit()) turn();
            }
            if (is_lit()) courier_->step();
            if (is_lit()) steps();
        });
    }

    void receive(raft::node_id from, packet p) {
        if (!answers()) return;
        work_as("taking a message", [&] {
            if (!p.call.empty()) {
                hear_call(from, p.call);
            } else if (p.tells_of_image) {
                courier_->hear_outcome(from, p.installed);
            } else if (p.message.kind == raft::message_kind::image) {
                courier_->take(from, std::move(p));
            } else {
                catch_up_with_time();
                member_->step(std::move(p.message));
            }
            turn();
        });
    }

    // ---- what befalls it ----

    void go_down(ending how) {
        starts_at_ = around_.now + 1 + around_.random.below(around_.random.chance(1, 3) ? 30 : 800);
        if (shard_ == nullptr && !member_ && how == ending::stopped) return;
        around_.note(3, id());
        constexpr char const* names[]{"stops", "is killed", "loses power"};
        around_.announce(id(), names[static_cast<int>(how)]);
        machine_.end_process(how, [&] {
            if (member_) member_->give_up(cluster::commit_fate::stopped);
            closes();
            around_.node_ends(id());
            if (link_) *link_ = {};
            shard_.reset();
            jobs_.clear();
            courier_.reset();
            member_.reset();
            log_.reset();
        });
        around_.network.lose_arrivals(id());
        paused_until_ = 0;
    }
    void pause(std::uint64_t time) {
        paused_until_ = around_.now + time;
        around_.reach(sight::process_paused);
    }
    // See `node_machine`.
    void lose_power_after(std::uint64_t changes) { machine_.lose_power_after(changes); }
    void fail_calls(sim::call_kind kind, std::uint64_t before) { machine_.fail_calls(kind, before); }
    void fill_disk(std::uint64_t room, std::uint64_t time) { machine_.fill_disk(room, time); }
    void stall(std::uint64_t time) {
        if (jobs_.empty()) return;
        jobs_.front().due = std::max(jobs_.front().due, around_.now) + time;
        around_.reach(sight::disk_stalled);
    }
    void calm_down() {
        machine_.calm_down();
        paused_until_ = 0;
        starts_at_ = std::min(starts_at_, around_.now + 1);
        for (job& one : jobs_) one.due = std::min(one.due, around_.now + 1);
    }

    void transfer_leadership(raft::node_id to) {
        if (!answers()) return;
        if (member_->core().role() == raft::role::leader && to != id()) around_.reach(sight::leadership_moved);
        work_as("handing over", [&] { member_->core().transfer_leadership(to), turn(); });
    }
    void change_members(raft::membership_change const& change) {
        if (!answers() || member_->core().role() != raft::role::leader) return;
        work_as("changing members", [&] { member_->core().propose_membership(change), turn(); });
    }

protected:
    /// It has opened, or installed an image.
    virtual void restored() {}
    /// Everything of other leaders is applied, and no write is taken yet.
    virtual void epoch_begins() {}
    virtual void apply_batches(std::span<storage::logged_batch const> batches) { shard_->apply_log(batches); }

    // For calls between nodes: the life of the process, and what `cluster::state_machine` is told.
    virtual void opened() {}
    virtual void steps() {}
    virtual void closes() {}
    virtual void maintain() { shard_->maintain(); }
    virtual void follow(raft::node_id /*leader*/, raft::term_number) {}
    virtual void advanced(std::span<storage::logged_batch const>, raft::entry_id /*last*/, bool /*skips*/) {}
    virtual void hear_call(raft::node_id /*from*/, std::string const&) {}

    // For shards.
    virtual std::unique_ptr<mvcc::store_filter<Store>> make_filter() { return nullptr; }
    virtual raft::log_index log_floor() { return ~raft::log_index{0}; }
    /// What an image holds, which stands for `index` or more, and raises that. Nothing: ask again.
    virtual std::optional<typename Store::snapshot_type> image_content(raft::log_index& /*index*/) {
        return shard_->newest();
    }

private:
    enum class stage { storing, applying, telling, beginning };
    struct job {
        raft::ready work;
        std::uint64_t due = 0;
        stage next = stage::storing;
        std::vector<storage::logged_batch> batches{};
        std::optional<raft::term_number> epoch{};
    };

    bool has_leases() const { return options_.reads == raft::read_mode::lease; }
    bool makes(blunder one) const { return around_.made == one; }
    bool is_lit() const { return machine_.is_lit(); }

    /// Does `f`. A machine that fails ends the node, as an operator would see it.
    template <class F>
    void work_as(char const* doing, F&& f) {
        try {
            f();
        } catch (error const& e) {
            if (is_lit()) {
                if (e.code != errc::io_error && e.code != errc::disk_full) {
                    throw violation("node " + std::to_string(id()) + " fails " + doing + ": " + e.message + ' ' +
                                    e.detail);
                }
                around_.reach(sight::call_failed);
                around_.announce(id(), std::string("fails ") + doing + ": " + e.message);
                failed_ = true;
            }
        }
        if (!is_lit()) go_down(ending::power);
        else if (std::exchange(failed_, false)) go_down(ending::killed);
    }

    // ---- beginning ----

    void launch() {
        if (around_.is_chaos && around_.random.chance(1, 8)) lose_power_after(1 + around_.random.below(25));
        starts_at_ = ~std::uint64_t{0};  // unless it fails
        work_as("opening", [&] {
            try {
                open();
            } catch (error const&) {
                if (is_lit()) throw;
            }
            if (!is_lit()) around_.reach(sight::power_while_opening);
            else restored();
        });
    }
    void open() {
        mvcc::shard_options options;
        options.background = false;
        options.in_memory = !shard_type::in_files;
        options.store.cache_bytes = 256 * 1024;
        options.store.write_buffer_bytes = 4096;
        options.before_opening = [&] {
            if (!images_().remove_half_a_store()) return;
            around_.reach(sight::half_a_store);
            around_.say(id(), "makes its store anew");
        };
        options.open_log = [&](storage::lsn_type applied) {
            open_log();
            link_ = std::make_shared<log_link>(log_link{&*log_, nullptr, applied});
            return std::make_unique<group_log>(around_, link_);
        };
        shard_ = shard_type::open(directory, std::move(options), machine_.world(), make_filter());
        raft::log_index applied = shard_->store().applied();
        raft::log_index const begin = log_->first_index() - 1;
        if (images_().is_due(begin, applied) && !makes(blunder::forgets_a_pending_image)) {
            images_().install([&](std::string const& file) { replace(file, begin); });
            around_.reach(sight::image_resumed);
            link_->stored = begin;
        }
        applied = std::max(applied, begin);
        if (makes(blunder::notes_its_position_apart)) applied = std::max(applied, noted_);
        if (makes(blunder::applies_again)) applied = std::max(begin, applied - std::min<raft::log_index>(applied, 5));
        if (applied > log_->last_index()) images_().throw_damaged("Its store has more than its log.");
        compacted_for_ = 0;
        around_.say(id(), "opens with what was applied to ", applied, ", a log from ", log_->first_index(), " to ",
                    log_->last_index(), ", committed to ", log_->state().commit);
        next_tick_ = around_.now + tick_every_;
        member_ =
            std::make_shared<member_type>(options_, resolution_ticks, *log_, log_->state(), log_->members_at(applied),
                                          applied, sim::random_source(around_.random()));
        link_->member = member_;
        courier_.emplace(around_, machine_.world(), directory, *log_, *member_);
        opened();
        advanced({}, {0, applied}, true);
    }
    void open_log() {
        images_().make();
        storage::local_log_options options;
        options.segment_bytes = 8000;
        options.fill_ahead_bytes = shard_type::in_files ? 2048 : 0;  // 0: the next commit meets a full disk
        log_.emplace(machine_.world(), env::join(directory, "raft"), options);
        if (!log_->empty() || !first_members_.contains(id())) return;
        auto const beginning = std::make_shared<raft::image const>(raft::image{{1, 1}, first_members_, {}});
        log_->sync(log_->write(raft::hard_state{1, raft::nobody, 1}, beginning, {}));
    }

    // ---- the loop ----

    /// Who was stopped for long has to notice before it answers anything.
    void catch_up_with_time() {
        for (unsigned most = 4 * options_.election_ticks; next_tick_ <= around_.now && most > 0; --most) {
            next_tick_ += tick_every_;
            member_->tick();
        }
        next_tick_ = std::max(next_tick_, around_.now + 1);
    }
    void turn() {
        if (is_lit()) catch_up_with_time();
        while (is_lit() && member_->has_work()) {
            raft::ready work = member_->take_work();
            watch_leader();
            follow(member_->core().leader(), member_->core().term());
            send(std::exchange(work.messages, {}));
            if (!work.persists() && !work.to_persist && !work.to_apply) continue;
            std::uint64_t const before = jobs_.empty() ? around_.now : std::max(around_.now, jobs_.back().due);
            std::uint64_t const due = around_.merges_writes ? around_.now + 1 : before + writing_time();
            jobs_.push_back({std::move(work), due});
        }
    }
    /// By turns at once, as where there are calls, and a moment later.
    void announce_commits() {
        if (around_.now % 1000 < 600) member_->core().hurry_commit_notices();
        else if (around_.now % 2 == 0) member_->core().announce_commit();
    }
    std::uint64_t writing_time() {
        if (!around_.is_chaos) return 1;
        return around_.random.below(around_.random.chance(1, 20) ? 150 : 10);
    }
    void watch_leader() {
        auto const& core = member_->core();
        if (core.role() != raft::role::leader) return;
        auto const [at, is_new] = around_.leaders.try_emplace(core.term(), id());
        if (at->second != id()) {
            throw violation("nodes " + std::to_string(at->second) + " and " + std::to_string(id()) +
                            " both lead in term " + std::to_string(core.term()));
        }
        if (is_new) around_.note(2, id()), around_.announce(id(), "leads in term " + std::to_string(core.term()));
        if (makes(blunder::begins_epochs_early) && member_->epoch() == 0) member_->epoch_begun(core.term());
    }
    void send(std::vector<raft::message> messages) {
        if (!is_lit()) return;
        for (raft::message& m : messages) {
            raft::node_id const to = m.to;
            if (m.kind == raft::message_kind::image) courier_->queue(std::move(m));
            else around_.network.send(around_.now, id(), to, {std::move(m)});
        }
    }

    void work_off(job& one) {
        raft::ready& work = one.work;
        switch (one.next) {
            case stage::storing:
                if (!store(work)) {
                    one.due = around_.now + 20;
                    return;
                }
                if (!is_lit()) return around_.reach(sight::power_while_storing);
                send(member_->stored(work));
                one.next = stage::applying;
                break;
            case stage::applying:
                if (work.image != nullptr) install(work);
                if (is_lit() && !work.committed.empty()) apply(one);
                one.next = stage::telling;
                break;
            case stage::telling:
                if (!work.committed.empty()) {
                    tell(work);
                    advanced(one.batches, {work.committed.back().term, work.committed.back().index}, false);
                }
                one.epoch = member_->epoch_to_begin();
                if (one.epoch) shard_->begin_epoch(), epoch_begins();
                one.next = stage::beginning;
                if (one.epoch && around_.is_chaos && around_.random.chance(1, 3)) {
                    one.due = around_.now + around_.random.below(150);
                    return;
                }
                break;
            case stage::beginning:
                if (one.epoch) {
                    member_->epoch_begun(*one.epoch);
                    around_.reach(member_->epoch() == *one.epoch ? sight::epoch_begun : sight::epoch_missed);
                }
                jobs_.pop_front();
                return;
        }
        if (around_.is_chaos && around_.random.chance(1, 4)) one.due = around_.now + around_.random.below(8);
    }

    /// False where there is no room.
    bool store(raft::ready const& work) {
        if (!work.state && work.image == nullptr && work.entries.empty()) return true;
        try {
            auto const change = log_->write(work.state, work.image, work.entries);
            bool const syncs = work.must_sync || work.image != nullptr;
            if (syncs && !makes(blunder::acknowledges_unsynced)) log_->sync(change);
            return true;
        } catch (error const& e) {
            if (e.code != errc::disk_full) throw;
        }
        around_.reach(sight::no_room_for_entries);
        log_->give_up_spares();
        compact();
        return false;
    }

    void apply(job& one) {
        for (raft::entry const& e : one.work.committed) around_.settle(e, id());
        one.batches = member_->batches_of(one.work.committed);
        auto& batches = one.batches;
        if (makes(blunder::applies_out_of_order)) {
            for (std::size_t i = 1; i < batches.size(); i += 2) std::swap(batches[i - 1].bytes, batches[i].bytes);
        }
        if (!batches.empty()) apply_batches(batches);
    }
    void tell(raft::ready const& work) {
        auto const& core = member_->core();
        bool const led = core.role() == raft::role::leader;
        auto const before = core.members().everyone();
        member_->applied(work);
        around_.say(id(), "has applied to ", work.committed.back().index);
        noted_ = member_->applied();
        around_.note(1, noted_);
        auto const after = core.members().everyone();
        for (raft::node_id const node : after) {
            if (!before.contains(node)) around_.reach(sight::member_added);
        }
        for (raft::node_id const node : before) {
            if (after.contains(node)) continue;
            around_.reach(sight::member_removed);
            if (led && node == id()) around_.reach(sight::leader_removed);
        }
    }

    // ---- images ----

    cluster::image_place<sim::environment> images_() { return {machine_.world(), directory}; }

    void replace(std::string const& file, raft::log_index index) {
        if (makes(blunder::keeps_what_an_image_lacks)) {
            storage::write_batch all;
            storage::image_reader<sim::environment>(machine_.world(), file)
                .read_entries([&](std::string_view key, std::string_view value) { all.put(key, value); });
            storage::logged_batch const batch{index, all.bytes(), false};
            shard_->apply_log({&batch, 1});
        } else if constexpr (shard_type::in_files) {
            shard_->install_image(file, index);
        }
        shard_->checkpoint();
    }
    void install(raft::ready const& work) {
        if (around_.is_chaos && around_.random.chance(1, 6)) lose_power_after(1 + around_.random.below(40));
        raft::log_index const index = work.image->id.index;
        try {
            images_().install([&](std::string const& file) { replace(file, index); });
        } catch (error const&) {
            if (!is_lit()) around_.reach(sight::power_while_installing);
            throw;
        }
        if (!is_lit()) return around_.reach(sight::power_while_installing);
        member_->installed(work);
        advanced({}, work.image->id, true);
        around_.say(id(), "has installed an image to ", index);
        link_->stored = std::max(link_->stored, index);
        ++images_installed_;
        around_.reach(sight::image_installed);
        restored();
        courier_->installed();
    }

    // ---- now and then ----

    void look_after_things() {
        // What has to be refused until there is a checkpoint is a reason for one, as it is for a shard's own thread.
        if (around_.random.chance(1, shard_->store().refusal() ? 5 : 30)) checkpoint();
        if (!is_lit()) return;
        compact();
        courier_->make_if_needed([this](raft::log_index& index) { return image_content(index); });
    }
    void checkpoint() {
        try {
            if (around_.random.chance(1, 3)) maintain();
            shard_->checkpoint();
            around_.say(id(), "has a checkpoint to ", shard_->store().applied());
            around_.reach(sight::checkpoint);
        } catch (error const& e) {
            if (!is_lit()) around_.reach(sight::power_in_checkpoint);
            if (e.code != errc::disk_full) throw;
            around_.reach(sight::no_room_for_checkpoint);
        }
    }
    void compact() {
        raft::log_index end = std::min(link_->stored, member_->applied());
        if (makes(blunder::compacts_too_far)) end = member_->applied();
        end = std::min(end, log_floor());
        if (end < log_->first_index() || end == compacted_for_) return;
        compacted_for_ = end;
        raft::log_index const keeps = around_.random.below(30);
        if (end < log_->first_index() + keeps) return;
        try {
            log_->compact(end - keeps);
            around_.say(id(), "forgets entries to ", end - keeps);
            around_.reach(sight::log_compacted);
        } catch (error const& e) {
            if (e.code != errc::disk_full) throw;
        }
    }

    static constexpr char const* directory = "db";
    static constexpr unsigned resolution_ticks = 40;

    node_surroundings& around_;
    raft::core_options options_;
    raft::membership first_members_;
    node_machine machine_;
    std::uint64_t tick_every_ = 10, next_tick_ = 0, starts_at_ = 0, paused_until_ = 0;
    bool failed_ = false;

    // Gone with the process.
    std::optional<simulated_log> log_;
    std::shared_ptr<member_type> member_;
    std::shared_ptr<shard_type> shard_;
    std::shared_ptr<log_link> link_;
    std::optional<image_courier> courier_;
    std::deque<job> jobs_;
    raft::log_index compacted_for_ = 0;

    std::uint64_t images_installed_ = 0;
    raft::log_index noted_ = 0;  // for a blunder
};

}  // namespace phantomdb::testing
