// Applies the log of a `raft_group` to a real store, and serves that store's commits and read barriers.
#include "cluster/groups_simulation/raft_model.hpp"

#include <phantomdb/cluster/shards/legacy/local_shards.hpp>
#include <phantomdb/storage/image.hpp>

namespace phantomdb::test::groups {

namespace {

constexpr std::uint64_t election_timeout_ms = 400, resolution_ms = 1500, longest_lock_wait_ms = 1'000'000;

}  // namespace

class raft_replica::log final : public storage::log_kind {
public:
    explicit log(raft_replica& replica) : replica_(replica) {}

    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        return replica_.propose(payload, epoch);
    }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override { replica_.await_commit(lsn, epoch); }
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { replica_.await_commit(lsn, epoch); }
    bool is_refused(storage::lsn_type) const override { return false; }
    storage::lsn_type durable() const override { return replica_.applied_; }
    storage::lsn_type last() const override { return replica_.applied_; }
    void read(storage::lsn_type from, storage::log_reader const& reader) override {
        if (replica_.served_ == nullptr) return;  // The store is opening, and the replica applies the log itself.
        for (; from <= replica_.applied_; ++from) reader(from, replica_.group_.entries()[from - 1].batch);
    }
    void truncate(storage::lsn_type) override {}
    storage::log_statistics statistics() const override { return {}; }
    epoch_type epoch() const override { return replica_.epoch_; }
    bool applies() const override { return true; }

private:
    raft_replica& replica_;
};

raft_replica::raft_replica(world& context, raft_group& group, host owner, raft::log_index checkpoint)
    : world_(context), group_(group), host_(std::move(owner)), applied_(checkpoint), committed_(checkpoint) {
    parts_.times = std::make_shared<cluster::log_times>(host_.time);
    parts_.read_barrier = [this] { await_read_index(); };
    parts_.read_whole_log = [this](storage::lsn_type from, storage::log_reader const& reader) {
        for (; from <= group_.entries().size(); ++from) reader(from, group_.entries()[from - 1].batch);
    };
    mvcc::shard_options options;
    options.in_memory = true;
    options.background = false;
    options.wall_clock = host_.wall_clock;
    options.random_source = [this] { return world_.random(); };
    options.open_log = [this](storage::lsn_type) {
        return std::make_unique<cluster::timed_log>(std::make_unique<log>(*this), parts_.times);
    };
    std::unique_ptr<mvcc::store_filter<storage::database_store>> filter;
    if (group_.id() == cluster::root_group) {
        filter = std::make_unique<cluster::local_shards<storage::database_store>>([this] { return node(); },
                                                                                  world_.plan.limits.pages);
    }
    parts_.shard = mvcc::local_shard::open(world_.new_directory(), std::move(options), {}, std::move(filter));
    shard().locks().wait_by([this](std::function<bool()> const& is_granted, std::chrono::milliseconds timeout) {
        await_lock(is_granted, timeout);
    });
    for (raft::log_index index = 1; index <= checkpoint; ++index) {
        if (std::string const& batch = group_.entries_[index - 1].batch; !batch.empty())
            batches_.push_back({index, batch, false});
    }
    shard().apply_log(batches_);
}

raft_replica::~raft_replica() = default;

void raft_replica::start(cluster::group_replica& served) {
    served_ = &served;
    group_.set_member(node(), this);
    if (group() == cluster::root_group) host_.listener.advanced({}, {0, applied_}, true);
}

void raft_replica::crash() {
    is_running_ = false;
    epoch_ = 0;
    ++lost_leaderships_;
    group_.set_member(node(), nullptr);
}

// ---- rebuilds ----

void raft_replica::follow_rebuild(cluster::rebuild_record const& rebuild) {
    if (rebuild.survivor != node()) throw violation("a rebuild chooses a replica that is lost");
    rebuild_term_ = rebuild.term;
    served_->note_rebuild();
    if (rebuild.stage == cluster::rebuild_stage::forcing && group_.term_ < rebuild.term)
        group_.force(*this, rebuild.term);
}

cluster::replica_report raft_replica::report() const {
    cluster::replica_report result;
    result.group = group();
    result.id = node();
    result.term = group_.term_;
    for (auto const& [member, replica] : group_.members_) result.voters.insert(member);
    result.applied = applied_;
    result.log = {{group_.entries_.back().term, group_.entries_.size()}, rebuild_term_};
    return result;
}

// ---- terms ----

bool raft_replica::reaches(raft_replica const& other) const {
    return std::max(host_.domain.paused_until, other.host_.domain.paused_until) <= world_.clock.now() &&
           !world_.is_cut(node(), other.node()) && !world_.is_cut(other.node(), node());
}

void raft_replica::hear(node_id leader, raft::term_number term, raft::log_index committed) {
    if (!is_running_ || term < term_) return;
    if (leader != node() && (leader != leader_ || term != term_)) follow(leader, term);
    committed_ = std::max(committed_, committed);
    apply();
}

void raft_replica::follow(node_id leader, raft::term_number term) {
    if (leader_ == node()) ++lost_leaderships_;
    epoch_ = 0;
    leader_ = leader;
    term_ = term;
    host_.listener.follow(*this, leader, term);
}

void raft_replica::tick() {
    std::uint64_t const now = world_.clock.now();
    if (leader_ == raft::nobody || now - heard_at_ < election_timeout_ms || host_.domain.paused_until > now) return;
    if (!world_.random.chance(1, 4)) return;
    if (group_.leader_ == this) group_.leader_ = nullptr;
    world_.trace("group ", group(), ": node ", node(), " has no leader");
    follow(raft::nobody, term_);
    world_.clock.wake(host_.domain);
}

// ---- applying ----

void raft_replica::then(std::function<void()> step) {
    if (!world_.random.chance(1, 6)) return step();
    world_.clock.after(&host_.domain, world_.random.below(3), [this, next = std::move(step)] {
        if (is_running_) next();
    });
}

void raft_replica::apply() {
    if (is_applying_ || applied_ >= committed_ || stalled_until_ > world_.clock.now()) return;
    is_applying_ = true;
    if (install_snapshot()) return;
    raft::log_index const last = committed_;
    batches_.clear();
    for (raft::log_index index = applied_ + 1; index <= last; ++index) {
        log_entry const& entry = group_.entries_[index - 1];
        if (!entry.batch.empty()) batches_.push_back({index, entry.batch, commits_.contains({index, entry.term})});
    }
    if (!batches_.empty()) shard().apply_log(batches_);
    then([this, last] {
        if (!batches_.empty()) served_->applied(batches_);
        then([this, last] {
            settle_commits(last);
            applied_ = last;
            if (group() == cluster::root_group)
                host_.listener.advanced(batches_, {group_.entries_[last - 1].term, last}, false);
            finish_applying();
        });
    });
}

bool raft_replica::install_snapshot() {
    raft_replica const* const source = group_.leader_;
    if (!world_.is_faulty || leader_ == node() || source == nullptr || source->is_applying_ ||
        source->applied_ < applied_ + 3 || source->applied_ > committed_ || !world_.random.chance(1, 3))
        return false;
    raft::log_index const last = source->applied_;
    world_.trace("group ", group(), ": node ", node(), " installs a snapshot at ", last);
    world_.count(event::raft_snapshot);
    storage::write_image(shard().environment(), world_.snapshot_file(), source->shard().stored());
    shard().install_image(world_.snapshot_file(), last);
    then([this, last] {
        served_->installed();
        applied_ = last;
        if (group() == cluster::root_group) host_.listener.advanced({}, {group_.entries_[last - 1].term, last}, true);
        finish_applying();
    });
    return true;
}

void raft_replica::settle_commits(raft::log_index last) {
    for (auto& [id, fate] : commits_) {
        auto const [index, term] = id;
        if (fate != cluster::commit_fate::open || index <= applied_) continue;
        raft::term_number const found = group_.entries_[std::min(index, last) - 1].term;
        if (found > term || (index <= last && found != term)) fate = cluster::commit_fate::refused;
        else if (index <= last) fate = cluster::commit_fate::applied;
    }
}

void raft_replica::finish_applying() {
    bool const begins_epoch = leader_ == node() && epoch_ != term_ && group_.entries_[applied_ - 1].term == term_;
    if (!begins_epoch) {
        is_applying_ = false;
        return apply();
    }
    shard().begin_epoch();
    served_->begin_epoch();
    then([this, term = term_] {
        if (leader_ == node() && term_ == term) epoch_ = term;
        is_applying_ = false;
        apply();
    });
}

// ---- for tasks ----

storage::lsn_type raft_replica::propose(std::string_view batch, std::uint64_t epoch) {
    if (epoch == 0) throw error(errc::read_only_sql_transaction, "this node is not the leader");
    if (epoch != epoch_) throw error(errc::serialization_failure, "this node is no longer the leader");
    commits_[{++proposed_, epoch}] = cluster::commit_fate::open;
    if (epoch == group_.term_) group_.append(std::string(batch));
    else world_.count(event::deposed_append);
    return proposed_;
}

void raft_replica::await_commit(storage::lsn_type index, std::uint64_t epoch) {
    auto const commit = commits_.find({index, epoch});
    if (commit == commits_.end()) return;
    auto const is_over = [&] { return commit->second != cluster::commit_fate::open || !is_running_; };
    for (bool leads = true; leads && !is_over();) {
        leads = epoch_ == epoch;
        world_.clock.wait(is_over, resolution_ms);
    }
    cluster::commit_fate const fate = commit->second;
    commits_.erase(commit);
    if (fate == cluster::commit_fate::refused)
        throw error(errc::serialization_failure, "another node has become the leader");
    if (fate != cluster::commit_fate::applied)
        throw error(cluster::outcome_unknown, "it is not known whether the entry was committed");
}

/// The read index is the lowest one that Raft could give, and a leader sometimes has a lease and does not wait.
void raft_replica::await_read_index() {
    constexpr std::uint64_t retry_ms = 40;
    raft::log_index const index = group_.committed_;
    std::uint64_t const until = world_.clock.now() + world_.plan.limits.patience.count();
    if (leader_ != node() || world_.random.chance(1, 2)) world_.clock.sleep(world_.hop_ms() + world_.hop_ms());
    while (is_running_ && !group_.confirms_reads_of(*this) && world_.clock.now() < until) world_.clock.sleep(retry_ms);
    if (world_.clock.now() < until)
        world_.clock.wait([&] { return applied_ >= index || !is_running_; }, until - world_.clock.now());
    if (!is_running_ || world_.clock.now() >= until)
        throw error(cluster::no_leader_answers, "this node cannot reach a leader of its cluster");
}

/// `lock_table::break_waits` does not reach a waiter that waits in this way, so this function stands in for it.
void raft_replica::await_lock(std::function<bool()> const& is_granted, std::chrono::milliseconds timeout) {
    world_.count(event::lock_wait);
    std::uint64_t const before = lost_leaderships_;
    auto const is_broken = [&] { return lost_leaderships_ != before || !is_running_; };
    world_.clock.wait([&] { return is_granted() || is_broken(); },
                      timeout.count() > 0 ? static_cast<std::uint64_t>(timeout.count()) : longest_lock_wait_ms);
    if (!is_granted() && is_broken()) throw mvcc::lock_table::leadership_lost();
}

}  // namespace phantomdb::test::groups
