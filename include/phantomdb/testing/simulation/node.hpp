/// @file Defines `simulated_node`: a node of a simulated group with all that a real one has, but for threads, sockets and SQL.
///
/// A shard with its stores, checkpoints and engines; the group's log in its files; images; and `cluster::group_member`, driven as
/// `cluster/replica.ipp` does it: what is to be said goes out at once, what takes time is queued and worked off in order. Here it takes
/// simulated time, in steps between which everything else goes on.
///
/// A `Store` that is not in files has no checkpoints and no images: its log is never cut, and a restart applies all of it again.
/// Private to the library and its tests.
#pragma once

#include <phantomdb/cluster/entry_log.hpp>
#include <phantomdb/cluster/group_member.hpp>
#include <phantomdb/cluster/image_place.hpp>
#include <phantomdb/mvcc/shard.hpp>
#include <phantomdb/sim/environment.hpp>
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/testing/simulation/node_surroundings.hpp>

#include <algorithm>
#include <cerrno>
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
    using log_type = cluster::entry_log<sim::environment>;
    /// Who waits is asked by the scheduler whether it still has to.
    struct signal {
        void notify_all() {}
    };
    using member_type = cluster::group_member<log_type, sim::random_source, signal>;

    /// How a node ends.
    enum class ending { stopped, killed, power };

    simulated_node(node_surroundings& around, raft::core_options options, raft::membership first_members,
                   std::uint64_t seed)
        : around_(around),
          options_(options),
          first_members_(std::move(first_members)),
          world_(sim::machine_options{.seed = seed}) {
        tick_every_ = has_leases() ? 10 : 8 + around_.random.below(5);  // leases need clocks that run alike
        watch_the_power();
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
        if (room_comes_at_ != 0 && room_comes_at_ <= around_.now) {
            room_comes_at_ = 0;
            world_.machine().set_capacity(~std::uint64_t{0});
        }
        if (!is_up()) {
            if (starts_at_ <= around_.now) launch();
            return;
        }
        if (is_paused()) return;
        work_as("working", [&] {
            if constexpr (shard_type::in_files) {
                if (next_tick_ <= around_.now) look_after_things();
            }
            turn();
            while (is_lit() && !jobs_.empty() && jobs_.front().due <= around_.now) {
                work_off(jobs_.front());
                if (is_lit()) turn();
            }
            send_images();
            if (is_lit()) steps();
        });
    }

    void receive(raft::node_id from, packet p) {
        if (!answers()) return;
        work_as("taking a message", [&] {
            if (!p.call.empty()) {
                hear_call(from, p.call);
            } else if (p.tells_of_image) {
                std::erase_if(awaited_, [&](auto const& each) { return each.second == from; });
                member_->core().report_image(from, p.installed);
            } else if (p.message.kind == raft::message_kind::image) {
                take_image(from, std::move(p));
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
        sim::environment next = world_;
        if (how == ending::power) next = after_power_ ? *after_power_ : world_.power_cut(around_.random());
        if (how == ending::killed) next = world_.restarted();
        if (member_) member_->give_up(cluster::commit_fate::stopped);
        closes();
        around_.node_ends(id());
        if (log_link_) *log_link_ = nullptr;
        if (how != ending::stopped) world_.machine().on_change = nullptr;
        shard_.reset();
        jobs_.clear();
        outgoing_.clear();
        awaited_.clear();
        making_.reset();
        image_held_ = false;
        member_.reset();
        log_.reset();
        around_.network.lose_arrivals(id());
        paused_until_ = 0;
        world_ = how == ending::stopped && after_power_ ? *after_power_ : next;  // it went at the very end
        watch_the_power();
    }
    void pause(std::uint64_t time) {
        paused_until_ = around_.now + time;
        around_.reach(sight::process_paused);
    }
    /// The power goes right after the call that changes the disk for the nth time from now.
    void lose_power_after(std::uint64_t changes) { changes_left_ = changes; }
    void fail_calls(sim::call_kind kind, std::uint64_t before) {
        world_.machine().add_fault(sim::fault::in(kind, before));
    }
    void fill_disk(std::uint64_t room, std::uint64_t time) {
        world_.machine().set_capacity(world_.machine().used() + room);
        room_comes_at_ = around_.now + time;
    }
    void stall(std::uint64_t time) {
        if (jobs_.empty()) return;
        jobs_.front().due = std::max(jobs_.front().due, around_.now) + time;
        around_.reach(sight::disk_stalled);
    }
    void calm_down() {
        changes_left_ = room_comes_at_ = paused_until_ = 0;
        world_.machine().clear_faults();
        world_.machine().set_capacity(~std::uint64_t{0});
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
    struct image_making {
        raft::log_index applied = 0;
        std::uint64_t due = 0;
    };

    /// The group's log, as the shard asks it; `cluster/replica.ipp` has the one of real nodes.
    class group_log final : public storage::log_kind {
    public:
        /// `*link` is null once the node has gone down.
        explicit group_log(std::shared_ptr<simulated_node*> link) : link_(std::move(link)) {}

        storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
            if (!node()) throw error(errc::serialization_failure, "this node stopped leading");
            return node()->append(payload, epoch);
        }
        void wait_durable(storage::lsn_type lsn, epoch_type epoch) override {
            if (node()) node()->wait(lsn, epoch);
        }
        void wait_written(storage::lsn_type lsn, epoch_type epoch) override { wait_durable(lsn, epoch); }
        bool is_refused(storage::lsn_type) const override { return false; }
        storage::lsn_type durable() const override { return last(); }
        storage::lsn_type last() const override { return is_up() ? node()->member_->applied() : 0; }
        void read(storage::lsn_type, storage::log_reader const&) override {}
        void truncate(storage::lsn_type below) override {
            if (node()) node()->stored_ = std::max<raft::log_index>(node()->stored_, below > 0 ? below - 1 : 0);
        }
        storage::log_statistics statistics() const override {
            return node() ? node()->log_->statistics() : storage::log_statistics{};
        }
        epoch_type epoch() const override { return is_up() ? node()->member_->epoch() : 0; }
        bool applies() const override { return true; }
        void repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) override {
            node()->log_->repeat(from, to, reader);
        }

    private:
        simulated_node* node() const { return *link_; }
        bool is_up() const { return node() && node()->is_up(); }

        std::shared_ptr<simulated_node*> link_;
    };

    bool has_leases() const { return options_.reads == raft::read_mode::lease; }
    bool makes(blunder one) const { return around_.made == one; }
    bool is_lit() const { return !after_power_; }

    void watch_the_power() {
        after_power_.reset();
        changes_left_ = 0;
        world_.machine().on_change = [this](sim::call const&) {
            if (changes_left_ == 0 || --changes_left_ > 0) return;
            after_power_ = world_.power_cut(around_.random());
            world_.machine().add_fault({{}, 0, sim::fault::for_ever, EIO});  // what still runs reaches no disk
        };
    }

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
            open();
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
            open_log(applied);
            log_link_ = std::make_shared<simulated_node*>(this);
            return std::make_unique<group_log>(log_link_);
        };
        shard_ = shard_type::open(directory, std::move(options), world_, make_filter());
        raft::log_index applied = shard_->store().applied();
        raft::log_index const begin = log_->first_index() - 1;
        if (images_().is_due(begin, applied) && !makes(blunder::forgets_a_pending_image)) {
            images_().install([&](std::string const& file) { replace(file, begin); });
            around_.reach(sight::image_resumed);
            stored_ = begin;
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
        opened();
        advanced({}, {0, applied}, true);
    }
    void open_log(storage::lsn_type applied) {
        stored_ = applied;
        images_().make();
        storage::local_log_options options;
        options.segment_bytes = 8000;
        options.fill_ahead_bytes = shard_type::in_files ? 2048 : 0;  // 0: the next commit meets a full disk
        log_.emplace(world_, env::join(directory, "raft"), options);
        if (!log_->empty() || !first_members_.contains(id())) return;
        auto const beginning = std::make_shared<raft::image const>(raft::image{{1, 1}, first_members_, {}});
        log_->sync(log_->write(raft::hard_state{1, raft::nobody, 1}, beginning, {}));
    }

    // ---- the log, as the shard asks it: on a client's fiber ----

    storage::lsn_type append(std::string_view payload, std::uint64_t epoch) {
        if (epoch == 0) {
            around_.reach(sight::follower_write);
            throw error(errc::read_only_sql_transaction, "cannot write on this node");
        }
        if (epoch != member_->epoch()) around_.reach(sight::old_epoch);
        if (makes(blunder::takes_commits_of_old_epochs)) epoch = waits_in_ = member_->epoch();
        if (auto const place = member_->propose(raft::payload(std::string(payload)), epoch)) return *place;
        throw error(errc::serialization_failure, "this node stopped leading");
    }
    void wait(storage::lsn_type lsn, std::uint64_t epoch) {
        using cluster::commit_fate;
        if (makes(blunder::takes_commits_of_old_epochs) && epoch != 0) epoch = waits_in_;
        auto const member = member_;  // the node may go down meanwhile
        auto* const commit = member ? member->find(lsn, epoch) : nullptr;
        if (commit == nullptr) return;  // the store asks about what it was given to apply
        bool const by_index = makes(blunder::acknowledges_by_index);
        around_.wait_for_commit(
            [&] { return commit->fate != commit_fate::open || (by_index && member->applied() >= lsn); });
        commit_fate what = by_index && member->applied() >= lsn ? commit_fate::applied : commit->fate;
        member->forget(lsn, epoch);
        if (what == commit_fate::unknown) around_.reach(sight::commit_unknown);
        if (what == commit_fate::unknown && makes(blunder::takes_unknown_for_refused)) what = commit_fate::refused;
        switch (what) {
            case commit_fate::open:
            case commit_fate::applied: return;
            case commit_fate::refused:
                around_.reach(sight::commit_refused);
                throw error(errc::serialization_failure, "another node has become the leader");
            case commit_fate::stopped:
            case commit_fate::unknown: break;
        }
        throw error(unknown_outcome, "it is not known whether the transaction was committed");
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
            if (m.kind == raft::message_kind::image) {
                outgoing_.emplace_back(around_.now + around_.random.below(20), std::move(m));
            } else {
                around_.network.send(around_.now, id(), to, {std::move(m)});
            }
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

    cluster::image_place<sim::environment> images_() const { return {world_, directory}; }

    void replace(std::string const& file, raft::log_index index) {
        if (makes(blunder::keeps_what_an_image_lacks)) {
            storage::write_batch all;
            storage::image_reader<sim::environment>(world_, file)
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
        stored_ = std::max(stored_, index);
        ++images_installed_;
        around_.reach(sight::image_installed);
        restored();
        settle_image(image_from_, true);
    }
    void settle_image(raft::node_id from, bool installed) {
        image_held_ = false;
        if (!installed) around_.reach(sight::image_refused);
        around_.network.send(around_.now, id(), from, {{}, nullptr, true, installed});
    }
    void take_image(raft::node_id from, packet p) {
        if (image_held_) return;
        raft::message& m = p.message;
        auto const place = images_();
        try {
            auto file = world_.open(place.path("incoming"), env::open_mode::create);
            file.write_at(0, *p.file);
            file.sync();
        } catch (error const& e) {
            if (e.code != errc::disk_full) throw;
            return settle_image(from, false);
        }
        if (storage::verify_image(world_, place.path("incoming")).lsn > m.image->id.index)
            return settle_image(from, false);
        world_.rename(place.path("incoming"), place.path("pending"));
        world_.sync_directory(env::parent(place.path("pending")));
        image_held_ = true;
        around_.say(id(), "has got an image to ", m.image->id.index, " of node ", from);
        auto const image = std::make_shared<raft::image const>(
            raft::image{m.image->id, m.image->members, raft::payload(place.path("pending"))});
        m.image = image;
        member_->step(std::move(m));
        if (member_->core().log().unstable().next_image() == image) image_from_ = from;
        else settle_image(from, false);
    }
    void send_images() {
        for (; is_lit() && !outgoing_.empty() && outgoing_.front().first <= around_.now; outgoing_.pop_front()) {
            raft::message m = std::move(outgoing_.front().second);
            raft::node_id const to = m.to;
            auto const file = world_.open(std::string(m.image->data.view()), env::open_mode::read);
            std::string bytes(file.size(), '\0');
            bytes.resize(file.read_at(0, bytes));
            around_.network.send(around_.now, id(), to,
                                 {std::move(m), std::make_shared<std::string const>(std::move(bytes))});
            awaited_.emplace_back(around_.now + 1000, to);
        }
        while (!awaited_.empty() && awaited_.front().first <= around_.now) {
            member_->core().report_image(awaited_.front().second, false);
            awaited_.pop_front();
        }
    }

    // ---- now and then ----

    void look_after_things() {
        // What has to be refused until there is a checkpoint is a reason for one, as it is for a shard's own thread.
        if (around_.random.chance(1, shard_->store().refusal() ? 5 : 30)) checkpoint();
        if (!is_lit()) return;
        compact();
        make_image_if_needed();
    }
    void checkpoint() {
        try {
            if (around_.random.chance(1, 3)) shard_->maintain();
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
        raft::log_index end = std::min(stored_, member_->applied());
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
    void make_image_if_needed() {
        if (making_) return making_->due <= around_.now ? make_image() : void();
        auto const& core = member_->core();
        if (core.role() != raft::role::leader || !outgoing_.empty()) return;
        bool needed = false;
        for (raft::peer const& p : core.peers())
            needed = needed || (p.node != id() && p.state.recently_active && p.state.next < log_->first_index());
        if (!needed) return;
        if (auto const made = log_->image(); made != nullptr && made->members.everyone() == core.members().everyone())
            return;
        making_ = {member_->applied(), around_.now + around_.random.below(40)};
    }
    void make_image() {
        raft::log_index index = making_->applied;
        auto const content = image_content(index);
        if (!content) return;
        making_.reset();
        std::string const file = images_().path("outgoing");
        try {
            index = std::max<raft::log_index>(index, storage::write_image(world_, file, *content).lsn);
        } catch (error const& e) {
            if (e.code != errc::disk_full) throw;
            return;
        }
        if (makes(blunder::names_images_too_high)) index = std::max(index, member_->core().log().committed());
        auto const term = log_->term(index);
        if (!term || index + 1 < log_->first_index()) return;
        log_->keep_image(std::make_shared<raft::image const>(
            raft::image{{*term, index}, log_->members_at(index), raft::payload(file)}));
        around_.reach(sight::image_made);
    }

public:
    static constexpr sqlstate unknown_outcome{"08007"};

private:
    static constexpr char const* directory = "db";
    static constexpr unsigned resolution_ticks = 40;

    node_surroundings& around_;
    raft::core_options options_;
    raft::membership first_members_;
    mutable sim::environment world_;
    std::optional<sim::environment> after_power_;  // once the power is gone: what the disk has kept
    std::uint64_t changes_left_ = 0;
    std::uint64_t tick_every_ = 10, next_tick_ = 0, starts_at_ = 0, paused_until_ = 0, room_comes_at_ = 0;
    bool failed_ = false;

    // Gone with the process.
    std::optional<log_type> log_;
    std::shared_ptr<member_type> member_;
    std::shared_ptr<shard_type> shard_;
    std::shared_ptr<simulated_node*> log_link_;
    std::deque<job> jobs_;
    raft::log_index stored_ = 0, compacted_for_ = 0;
    std::deque<std::pair<std::uint64_t, raft::message>> outgoing_;  // images: when
    std::deque<std::pair<std::uint64_t, raft::node_id>> awaited_;   // until when, and from whom one hears of them
    std::optional<image_making> making_;
    bool image_held_ = false;
    raft::node_id image_from_ = raft::nobody;

    std::uint64_t images_installed_ = 0;
    std::uint64_t waits_in_ = 0;  // of blunders
    raft::log_index noted_ = 0;
};

}  // namespace phantomdb::testing
