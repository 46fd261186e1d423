#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/replica_lone_commit.ipp>
#include <phantomdb/cluster/replica_loop.ipp>
#include <phantomdb/cluster/replica_members.ipp>
#include <phantomdb/cluster/replica_state.hpp>
#include <phantomdb/cluster/replica_upkeep.ipp>

#include <algorithm>

namespace phantomdb::cluster {

namespace {

namespace codes {
inline constexpr sqlstate resolution_unknown{"08007"}, cannot_connect_now{"57P03"}, admin_shutdown{"57P01"};
}

raft::core_options core_options_of(replica_options const& options) {
    raft::core_options made;
    made.id = options.cluster.node;
    made.election_ticks = options.election_ticks;
    if (options.reads_by_lease) made.reads = raft::read_mode::lease;
    made.forward_proposals = false;  // a proposal is only right for who has decided its locks
    made.max_inflight_bytes = made.max_applying_bytes = options.buffer_bytes;
    return made;
}

}  // namespace

std::string_view name_of(replica_event::kind what) {
    using kind = replica_event::kind;
    switch (what) {
        case kind::leads: return "leads";
        case kind::follows: return "follows";
        case kind::no_leader: return "no leader";
        case kind::stopped: return "stopped";
        case kind::failed: return "failed";
        case kind::image_sent: return "snapshot sent";
        case kind::image_installed: return "snapshot installed";
        case kind::membership: return "membership";
        case kind::hands_over: return "hands over";
        case kind::begins_anew: return "reinitialized";
        case kind::trouble: break;
    }
    return "trouble";
}

/// A group's log, as a shard asks it.
class replica::state::group_log final : public storage::log_kind {
public:
    explicit group_log(std::shared_ptr<state> group) : group_(std::move(group)) {}

    void await_turn(epoch_type epoch) override { group_->await_turn(epoch); }
    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        return group_->append(payload, epoch);
    }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override { group_->wait(lsn, epoch); }
    /// The same: what the group has not agreed on must not be seen.
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { group_->wait(lsn, epoch); }
    bool is_refused(storage::lsn_type) const override { return false; }
    storage::lsn_type durable() const override { return group_->applied(); }
    storage::lsn_type last() const override { return group_->applied(); }
    void read(storage::lsn_type, storage::log_reader const&) override {}
    void truncate(storage::lsn_type below) override { group_->truncate(below); }
    storage::log_statistics statistics() const override { return group_->statistics(); }
    epoch_type epoch() const override { return group_->epoch(); }
    bool applies() const override { return true; }
    void repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) override {
        group_->repeat(from, to, reader);
    }
    void keep_spares(std::size_t most) override { group_->log_->keep_spares(most); }
    void verify(storage::verification const& to) const override { group_->log_->verify(to); }

private:
    std::shared_ptr<state> group_;
};

// ---- beginning and end ----

replica::state::state(replica_options given) : options(std::move(given)), place_(environment_, options.directory) {}
replica::state::~state() { stop(); }

void replica::state::before_opening() {
    std::optional<node_file> self;
    if (!options.begins_anew.empty()) {
        try {
            self = load_node_file(environment_, options.directory);
        } catch (error const&) {  // it may be what is damaged
        }
        if (!self) self = node_file{options.cluster.name, options.cluster.node, 0, false, {}, {}};
        self = begin_anew(environment_, options.directory, std::move(*self));
        tell(replica_event::kind::begins_anew, self->node,
             options.begins_anew + "; its previous data is in " + self->aside);
    } else if (environment_.exists(env::join(options.directory, node_file::name))) {
        self = load_node_file(environment_, options.directory);
    }
    if (self && !self->aside.empty()) put_aside(environment_, options.directory, *self);
    place_.remove_half_a_store();
}

void replica::state::open(storage::lsn_type applied) {
    auto const& said = options.cluster;
    std::string const log_place = env::join(options.directory, "raft");
    place_.make();
    if (auto known = load_node_file(environment_, options.directory)) {
        self_ = std::move(*known);
        if (number_of(self_.node) != said.node || self_.cluster != said.name) {
            throw error(errc::invalid_parameter_value, "directory \"" + options.directory + "\" belongs to node " +
                                                           std::to_string(number_of(self_.node)) + " of cluster \"" +
                                                           self_.cluster + "\"")
                .with_hint("Start it with that --node-id and --cluster-name, or name another directory.");
        }
    } else {
        if (applied > 0 || environment_.exists(env::join(options.directory, "log"))) {
            throw error(errc::object_not_in_prerequisite_state,
                        "directory \"" + options.directory + "\" holds a database that is not replicated")
                .with_hint("Start a cluster with empty directories, and load into it what phantomsql --dump writes.");
        }
        self_.cluster = said.name;
        self_.node = said.join.empty() ? said.node : next_incarnation(environment_, said.node);
    }
    if (self_.data == 0) {
        std::random_device seed;
        while (self_.data == 0) self_.data = std::uint64_t{seed()} << 32 | seed();
        store_node_file(environment_, options.directory, self_);
    }
    for (auto const& [node, address] : said.peers) {
        if (node != said.node) self_.peers.try_emplace(node).first->second.address = address;
    }
    options.cluster.node = self_.node;
    log_.emplace(environment_, log_place, options.log, options.buffer_bytes);
    if (log_->empty() && !said.peers.empty() && !self_.joins) {
        // The first members begin with the same entry, which stands for an empty database.
        raft::membership members;
        for (auto const& [node, address] : said.peers) members.voters.incoming.voters.insert(node);
        raft::image const beginning{{1, 1}, members, {}};
        log_->sync(
            log_->write(raft::hard_state{1, raft::nobody, 1}, std::make_shared<raft::image const>(beginning), {}));
    }
    // Nothing but the beginning, and no vote either.
    if (!self_.joins && log_->last_index() == 1 && log_->state() == raft::hard_state{1, raft::nobody, 1}) {
        for (node_id const node : log_->members_at(1).everyone()) {
            if (node != self_.node) awaited_.insert(node);
        }
    }
    raft::log_index const begin = log_->first_index() - 1;
    has_image_to_install_ = place_.is_due(begin, applied);
    if (applied > log_->last_index()) place_.throw_damaged("Its store has more than its log.");
    applied_ = std::max({applied, begin});
    stored_ = applied;
}

void replica::state::start(state_machine& machine) {
    machine_ = &machine;
    if (std::exchange(has_image_to_install_, false)) {
        place_.install([&](std::string const& file) { machine.install(file, log_->first_index() - 1); });
        stored_ = applied_;
    }
    machine.advanced({}, {0, applied_}, true);
    image_exchange::callbacks back;
    back.send_piece = [this](image_piece piece) { return network->send(std::move(piece)); };
    back.send_reply = [this](image_piece_reply reply) { return network->send(std::move(reply)); };
    back.sent = [this](node_id to, bool arrived) {
        if (arrived) tell(replica_event::kind::image_sent, to, {});
        std::lock_guard const hold(mutex_);
        member_->core().report_image(to, arrived);
        wake_.notify_all();
    };
    back.arrived = [this](raft::message m) {
        std::lock_guard const hold(mutex_);
        inbox_.push_back(std::move(m));
        wake_.notify_all();
    };
    back.trouble = [this](std::string const& text) { tell(replica_event::kind::trouble, raft::nobody, text); };
    images_ =
        std::make_unique<image_exchange>(env::join(options.directory, "image"), options.cluster.node, std::move(back));
    {
        std::lock_guard const hold(mutex_);
        std::random_device seed;
        std::mt19937_64 random(std::uint64_t{seed()} << 32 | seed());
        auto const resolution_ticks = static_cast<unsigned>(options.resolution_limit / options.tick);
        member_.emplace(core_options_of(options), resolution_ticks, *log_, log_->state(), log_->members_at(applied_),
                        applied_, std::move(random));
        steward_.emplace(options.cluster.node, options.cluster.where, options.election_ticks * options.tick);
        for (auto const& [node, text] : self_.places) steward_->remember(node, parse_place(text).value_or(place{}));
        next_tick_ = clock::now() + options.tick;
        running_.store(true, std::memory_order_release);
    }
    // Who has nothing knows where to ask, and not who is there now: it may have been away for long.
    bool const asks = log_->empty();
    raft::membership const members = log_->members_at(applied_);
    for (auto const& [node, peer] : self_.peers) {
        if (peer.address.empty()) continue;
        if (asks) network->ask(peer.address);
        else if (members.contains(node)) network->set_peer(node, peer.address);
    }
    network->start();
    // Whom it meets calls back, and the leader among them takes it in.
    if (log_->empty() && !options.cluster.join.empty()) {
        for (std::string const& address : join_addresses(options.cluster.join)) network->ask(address);
    }
    loop_ = std::thread([this] { run(); });
    stand_in_ = std::thread([this] { stand_in(); });
}

void replica::state::stop() {
    {
        std::lock_guard const hold(mutex_);
        stopping_ = true;
        if (member_) member_->give_up(commit_fate::stopped);
    }
    wake_.notify_all();
    stand_in_wake_.notify_all();
    if (loop_.joinable()) loop_.join();
    if (stand_in_.joinable()) stand_in_.join();
    if (image_maker_.joinable()) image_maker_.join();
    if (log_release_.valid()) log_release_.wait();
    if (images_ != nullptr) images_->stop();
    if (network != nullptr) network->stop();
}

void replica::state::tell(replica_event::kind what, node_id node, std::string text) const {
    if (!options.on_event) return;
    try {
        options.on_event({what, term_.load(std::memory_order_relaxed), number_of(node), std::move(text)});
    } catch (std::exception const&) {
    }
}

// ---- what comes in ----

std::string replica::state::judge_greeting(hello const& said) {
    if (said.joins && has_connected_predecessor(said.from))
        return "another process is connected as node " + std::to_string(number_of(said.from));
    if (said.joins && said.from != number_of(said.from) && machine_->would_replace_last_copy(said.from)) {
        return "the earlier directory of node " + std::to_string(number_of(said.from)) +
               " has the only copy of a shard: start with that, or give it up by phantom.remove_node(" +
               std::to_string(number_of(said.from)) + ", true)";
    }
    if (said.newest_protocol < first_protocol_with_calls && machine_->has_shards())
        return "this cluster has shards, which that version of PhantomDB does not support";
    std::lock_guard const hold(mutex_);
    if (said.known_data != 0 && said.known_data != self_.data) {
        notice_loss();
        return "this node has lost what it had stored";
    }
    clients_[said.from] = said.clients;
    bool const founds = said.joins && said.from == number_of(said.from);
    if (said.joins && !founds) joiners_.insert(said.from);
    known_peer& known = self_.peers[said.from];
    if (known.data != 0 && said.data != 0 && known.data != said.data) {
        return "node " + std::to_string(number_of(said.from)) + " has lost what it had stored";
    }
    known_peer const before = known;
    if (said.data != 0) known.data = said.data;
    if (!said.address.empty()) known.address = said.address;
    if (known.address.empty()) {  // it is where it always was
        for (auto const& [node, peer] : self_.peers) {
            if (number_of(node) == number_of(said.from) && !peer.address.empty()) known.address = peer.address;
        }
    }
    if (!known.address.empty()) network->set_peer(said.from, known.address);
    if (known != before) {
        try {
            store_node_file(environment_, options.directory, self_);
        } catch (std::exception const& e) {
            known = before;
            return std::string("this node cannot record the identities of its peers: ") + e.what();
        }
    }
    // Who has a cluster, and knows nothing else of this node, has heard that all are new.
    if (founds) awaited_.erase(said.from);
    else if (!said.joins) awaited_.clear();
    return {};
}

void replica::state::hear_refusal(refusal why) {
    if (why != refusal::other_data && why != refusal::removed_node && why != refusal::other_incarnation) return;
    std::lock_guard const hold(mutex_);
    notice_loss();
}

/// From the transport's thread, without the lock.
void replica::state::hear(node_message message) {
    if (message.topic == message_topic::call) machine_->hear_call(message.from, message.bytes);
    else hear_report(message.from, message.bytes);
}

/// Who founds a cluster that others have founded before has been one of them, and has lost its disk since, or was removed and is wanted
/// again. With the lock held.
void replica::state::notice_loss() {
    is_forgetful_ = is_forgetful_ || (!self_.joins && member_ && member_->core().log().last_index() <= 1);
}

std::vector<node_id> replica::state::awaited_founders() const {
    std::lock_guard const hold(mutex_);
    return {awaited_.begin(), awaited_.end()};
}

bool replica::state::is_forgetful() const {
    std::lock_guard const hold(mutex_);
    return is_forgetful_;
}

/// From the transport's thread, which must not wait for itself: `set_peer` only queues.
void replica::state::meet(std::string const& address, hello_reply const& who) {
    auto others = who.peers;
    others.emplace_back(who.node, address);
    std::lock_guard const hold(mutex_);
    node_file const before = self_;
    for (auto const& [node, where] : others) {
        if (node == options.cluster.node || where.empty()) continue;
        network->set_peer(node, where);
        // For the next start, where they may be all that is known of nodes that tell nobody their address.
        std::string& known = self_.peers[node].address;
        if (known.empty()) known = where;
    }
    if (self_ == before) return;
    try {
        store_node_file(environment_, options.directory, self_);
    } catch (std::exception const& e) {
        self_ = before;
        tell(replica_event::kind::trouble, who.node,
             std::string("cannot record the identities of this node's peers: ") + e.what());
    }
}

// ---- the log, as the shard asks it ----

/// Nothing is taken while leadership is handed over. Where that fails, this node leads on.
void replica::state::await_turn(std::uint64_t epoch) {
    std::unique_lock hold(mutex_);
    while (epoch != 0 && epoch == this->epoch() && member_->core().transferee() != raft::nobody) {
        hold.unlock();
        std::this_thread::sleep_for(options.tick / 5);
        hold.lock();
    }
}

storage::lsn_type replica::state::append(std::string_view payload, std::uint64_t epoch) {
    if (payload.size() > frame_limits{}.message_bytes - (1u << 20)) {
        throw error(errc::program_limit_exceeded, "transaction is too large for a replicated database")
            .with_detail("Its changes have " + std::to_string(payload.size()) + " bytes.")
            .with_hint("Commit in smaller steps.");
    }
    raft::payload command{std::string(payload)};
    std::unique_lock hold(mutex_);
    if (!failed_.empty())
        throw error(errc::io_error, "this node no longer participates in its cluster").with_detail(failed_);
    if (epoch == 0) {
        hold.unlock();
        throw not_the_leader();
    }
    if (auto const place = member_->propose(std::move(command), epoch)) {
        ++records_;
        if (count_lone_commit()) return *place;  // `wait` sends it
        hold.unlock();                           // first, or the loop wakes up only to wait for it
        wake_.notify_all();
        return *place;
    }
    throw error(errc::serialization_failure,
                "the transaction was not committed, because this node is no longer the leader")
        .with_hint("Run the transaction again on the new leader.");
}

void replica::state::wait(storage::lsn_type lsn, std::uint64_t epoch) {
    std::unique_lock hold(mutex_);
    auto* const commit = member_ ? member_->find(lsn, epoch) : nullptr;
    if (commit == nullptr) return;  // the store asks about what it was given to apply
    await_fate(hold, *commit, epoch);
    commit_fate const fate = commit->fate;
    member_->forget(lsn, epoch);
    switch (fate) {
        case commit_fate::open:
        case commit_fate::applied: return;
        case commit_fate::refused:
            throw error(errc::serialization_failure,
                        "the transaction was not committed, as another node has become the leader")
                .with_hint("Run the transaction again.");
        case commit_fate::stopped:
        case commit_fate::unknown: break;
    }
    throw error(codes::resolution_unknown,
                "it is not known whether the transaction was committed, as this node lost touch with its cluster")
        .with_hint("Check phantom.transaction_status before you run it again.");
}

/// While the store is opened, before anything is applied.
void replica::state::repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) {
    log_->repeat(from, to, reader);
    applied_ = std::max<raft::log_index>(applied_, to);
}

void replica::state::truncate(storage::lsn_type below) {
    std::lock_guard const hold(mutex_);
    stored_ = std::max<raft::log_index>(stored_, below > 0 ? below - 1 : 0);
    wake_.notify_all();
}

storage::log_statistics replica::state::statistics() const {
    std::lock_guard const hold(mutex_);
    storage::log_statistics made = log_->statistics();
    made.records = records_;
    return made;
}

storage::lsn_type replica::state::applied() const {
    std::lock_guard const hold(mutex_);
    return member_ ? member_->applied() : applied_;
}

// ---- reads ----

std::chrono::microseconds replica::state::wait_for_reads(std::chrono::milliseconds limit,
                                                         std::chrono::milliseconds max_staleness, bool is_cancellable) {
    member_type::read mine;
    std::unique_lock hold(mutex_);
    auto const asked_at = clock::now();
    if (member_ && !stopping_ && failed_.empty()) {
        if (fresh_at_ && asked_at - *fresh_at_ < max_staleness)
            return std::chrono::ceil<std::chrono::microseconds>(asked_at - *fresh_at_);
        // The clock comes last: had the process been stopped meanwhile, ticks would be due.
        if (options.reads_by_lease && member_->is_fresh() && clock::now() < next_tick_) return {};
        member_->ask(mine);
        wake_.notify_all();
        auto const is_settled = [&] { return mine.done || stopping_ || !failed_.empty(); };
        auto const step = is_cancellable && cancellable::is_possible() ? std::chrono::milliseconds(10) : limit;
        while (!mine.settled.wait_for(hold, step, is_settled) && clock::now() < asked_at + limit &&
               !cancellable::is_requested()) {
        }
    }
    if (mine.done) {
        fresh_at_ = std::max(fresh_at_.value_or(asked_at), asked_at);
        return {};
    }
    if (member_) member_->forget(mine);
    if (is_cancellable) check_cancelled();
    throw error(codes::cannot_connect_now, failed_.empty() ? "this node cannot reach a leader of its cluster"
                                                           : "this node no longer participates in its cluster")
        .with_detail(failed_)
        .with_hint("Try again, or read what this node has: set phantomdb.read_consistency = 'local'.");
}

// ---- what it is ----

error replica::state::not_the_leader() const {
    std::lock_guard const hold(mutex_);
    error made(errc::read_only_sql_transaction, "cannot write on this node, which is not the leader of its cluster");
    made.hint = who_leads();
    return made;
}

std::string replica::state::who_leads() const {
    node_id const leader = member_ ? member_->core().leader() : raft::nobody;
    if (leader == raft::nobody || leader == options.cluster.node) return "There is no leader at the moment; try again.";
    auto const found = clients_.find(leader);
    bool const known = found != clients_.end() && !found->second.empty();
    return "Node " + std::to_string(number_of(leader)) + " is the leader" +
           (known ? ": connect to " + found->second + "." : ".");
}

leader_place replica::state::leader() const {
    std::lock_guard const hold(mutex_);
    leader_place made;
    made.node = member_ ? member_->core().leader() : raft::nobody;
    made.is_self = made.node == options.cluster.node;
    if (auto const found = clients_.find(made.node); found != clients_.end()) made.clients = found->second;
    made.node = number_of(made.node);
    return made;
}

replica_status replica::state::status() const {
    auto const connections = network->statistics();
    std::lock_guard const hold(mutex_);
    replica_status made;
    made.self = number_of(options.cluster.node);
    if (!member_) return made;
    auto const& core = member_->core();
    made.leader = number_of(core.leader());
    made.role = core.role();
    made.term = core.term();
    made.first = log_->first_index();
    made.last = core.log().last_index();
    made.committed = core.log().committed();
    made.applied = member_->applied();
    made.log_bytes = log_->statistics().bytes;
    made.takes_writes = epoch() != 0;
    made.picture = steward_->picture(core, steward_time());
    for (member_picture const& member : made.picture.members) {
        node_id const node = member.node;
        member_status one;
        one.where = member.where.value_or(place{});
        one.is_draining = made.picture.drains(member);
        one.is_at_home = made.picture.is_at_home(member);
        one.node = number_of(node);
        one.is_self = node == options.cluster.node;
        one.is_leader = node == core.leader();
        one.is_voter = core.members().voters.contains(node);
        if (one.is_self) {
            one.address = options.cluster.advertise;
            one.clients = options.cluster.clients;
            one.is_reachable = true;
            if (made.role == raft::role::leader) one.replicated = made.last;
        } else {
            for (auto const& peer : connections.peers) {
                if (peer.node != node) continue;
                one.address = peer.address;
                one.is_reachable = peer.urgent.connected;
            }
            if (auto const found = clients_.find(node); found != clients_.end()) one.clients = found->second;
            if (made.role == raft::role::leader) {
                for (raft::peer const& p : core.peers()) {
                    if (p.node == node) one.replicated = p.state.match;
                }
            }
        }
        made.members.push_back(std::move(one));
    }
    return made;
}

// ---- the face ----

replica::replica(replica_options options)
    : times_(std::make_shared<log_times>(options.time ? options.time : std::make_shared<node_time>())),
      state_(std::make_shared<state>(std::move(options))) {
    transport_options network = transport_options_of(state_->options.cluster);
    network.peers.clear();  // met once the log is open
    transport_handlers handlers;
    state* const self = state_.get();
    handlers.greeting = [self](hello const& said) { return self->judge_greeting(said); };
    handlers.known_data = [self](node_id node) {
        std::lock_guard const hold(self->mutex_);
        auto const known = self->self_.peers.find(node);
        return known != self->self_.peers.end() ? known->second.data : 0;
    };
    handlers.founds = [self] { return !self->awaited_founders().empty(); };
    handlers.met = [self](std::string const& address, hello_reply const& who) { self->meet(address, who); };
    handlers.message = [self](raft::message m) { self->receive(std::move(m)); };
    handlers.piece = [self](image_piece piece) { self->images_->take(std::move(piece)); };
    handlers.piece_reply = [self](image_piece_reply reply) { self->images_->take(std::move(reply)); };
    handlers.other = [self](node_message message) { self->hear(std::move(message)); };
    handlers.unreachable = [self](node_id node) {
        std::lock_guard const hold(self->mutex_);
        self->member_->core().report_unreachable(node);
    };
    handlers.refused = [self](node_id, refusal why) { self->hear_refusal(why); };
    handlers.event = state_->options.on_transport_event;
    // Its data has a name only once the directory is open, and it greets nobody before `start`.
    state_->make_network = [self, network, handlers]() mutable {
        network.node = self->self_.node;
        network.data = self->self_.data;
        network.joins = self->log_->empty();
        self->network = std::make_unique<transport>(network, handlers);
    };
}
replica::~replica() { stop(); }

void replica::before_opening() { state_->before_opening(); }
std::unique_ptr<storage::log_kind> replica::open_log(storage::lsn_type applied) {
    state_->open(applied);
    state_->make_network();
    return std::make_unique<timed_log>(std::make_unique<state::group_log>(state_), times_);
}
void replica::start(state_machine& machine) { state_->start(machine); }
void replica::stop() { state_->stop(); }
std::chrono::microseconds replica::wait_for_reads(std::chrono::milliseconds limit,
                                                  std::chrono::milliseconds max_staleness, bool is_cancellable) {
    return state_->wait_for_reads(limit, max_staleness, is_cancellable);
}
bool replica::takes_writes() const { return state_->epoch() != 0; }
error replica::not_the_leader() const { return state_->not_the_leader(); }
node_id replica::id() const { return state_->options.cluster.node; }
void replica::send_call(node_id to, std::string bytes, raft::log_index needed) {
    state_->send_call(to, std::move(bytes), needed);
}
void replica::tell_trouble(std::string text) const {
    state_->tell(replica_event::kind::trouble, id(), std::move(text));
}
node_id replica::outdated_node() const {
    for (peer_statistics const& peer : state_->network->statistics().peers) {
        if (peer.urgent.connected && peer.protocol != 0 && peer.protocol < protocol_version)
            return number_of(peer.node);
    }
    return raft::nobody;
}
bool replica::leader_takes_calls() const {
    std::uint32_t const protocol = state_->network->protocol_of(state_->followed_);
    return protocol == 0 || protocol >= first_protocol_with_calls;
}
bool replica::leader_takes_group_calls() const {
    return state_->network->protocol_of(state_->followed_) >= first_protocol_with_groups;
}
replica_status replica::status() const { return state_->status(); }
leader_place replica::leader() const { return state_->leader(); }
std::uint16_t replica::port() const { return state_->network->port(); }

bool replica::is_forgetful() const { return state_->is_forgetful(); }
std::vector<node_id> replica::awaited_founders() const { return state_->awaited_founders(); }
void replica::remove_member(node_id node) { state_->remove_member(node); }
void replica::transfer_leadership(node_id node) { state_->transfer_leadership(node); }
void replica::announce_stop() {
    std::lock_guard const hold(state_->mutex_);
    if (state_->steward_) state_->steward_->is_stopping = true;
    state_->next_report_ = {};
}
bool replica::sheds_sessions() const { return state_->sheds_sessions_.load(std::memory_order_relaxed); }

}  // namespace phantomdb::cluster
