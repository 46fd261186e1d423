#include <phantomdb/cluster/groups/timed_log.hpp>
#include <phantomdb/cluster/replica_log.ipp>
#include <phantomdb/cluster/replica_lone_commit.ipp>
#include <phantomdb/cluster/replica_loop.ipp>
#include <phantomdb/cluster/replica_members.ipp>
#include <phantomdb/cluster/replica_state.hpp>
#include <phantomdb/cluster/replica_upkeep.ipp>
#include <phantomdb/cluster/root_role.ipp>

#include <algorithm>

namespace phantomdb::cluster {

namespace {

raft::core_options core_options_of(replica_options const& options) {
    raft::core_options made;
    made.id = options.cluster.node;
    made.election_ticks = options.election_ticks;
    if (options.reads_by_lease) made.reads = raft::read_mode::lease;
    made.forward_proposals = false;  // a proposal is only right for who has decided its locks
    made.max_inflight_bytes = made.max_applying_bytes = options.buffer_bytes;
    return made;
}

root_role& root_role_of(replica::state const& replica) {
    PHANTOMDB_ASSERT(replica.role().group() == root_group);
    return static_cast<root_role&>(replica.role());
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

// ---- beginning and end ----

replica::state::state(replica_options given, std::unique_ptr<replica_role> role)
    : options(std::move(given)), place_(environment_, options.directory), role_(std::move(role)) {
    role_->bind(*this);
}
replica::state::~state() { stop(); }

void replica::state::before_opening() {
    role_->before_opening();
    place_.remove_half_a_store();
}

void replica::state::open(storage::lsn_type applied) {
    place_.make();
    options.cluster.node = role_->identify(applied);
    log_.emplace(environment_, env::join(options.directory, "raft"), options.log, options.buffer_bytes);
    role_->prepare(*log_);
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
    back.send_piece = [this](image_piece piece) { return role_->send(std::move(piece)); };
    back.send_reply = [this](image_piece_reply reply) { return role_->send(std::move(reply)); };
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
        next_tick_ = clock::now() + options.tick;
        running_.store(true, std::memory_order_release);
    }
    role_->connect(*log_);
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
    role_->disconnect();
}

void replica::state::tell(replica_event::kind what, node_id node, std::string text) const {
    if (!options.on_event) return;
    try {
        options.on_event(
            {what, term_.load(std::memory_order_relaxed), number_of(node), std::move(text), role_->group()});
    } catch (std::exception const&) {
    }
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
    std::string const clients = role_->clients_of(leader);
    return "Node " + std::to_string(number_of(leader)) + " is the leader" +
           (clients.empty() ? "." : ": connect to " + clients + ".");
}

leader_place replica::state::leader() const {
    std::lock_guard const hold(mutex_);
    leader_place made;
    made.node = member_ ? member_->core().leader() : raft::nobody;
    made.is_self = made.node == options.cluster.node;
    made.clients = role_->clients_of(made.node);
    made.node = number_of(made.node);
    return made;
}

replica_status replica::state::local_status() const {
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
    return made;
}

// ---- the face ----

replica::replica(replica_options options) : replica(std::move(options), std::make_unique<root_role>()) {}
replica::replica(replica_options options, std::unique_ptr<replica_role> role)
    : times_(std::make_shared<log_times>(options.time ? options.time : std::make_shared<node_time>())),
      state_(std::make_shared<state>(std::move(options), std::move(role))) {}
replica::~replica() { stop(); }

void replica::before_opening() { state_->before_opening(); }
std::unique_ptr<storage::log_kind> replica::open_log(storage::lsn_type applied) {
    state_->open(applied);
    return std::make_unique<timed_log>(state_->shard_log(), times_);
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
void replica::tell_trouble(std::string text) const {
    state_->tell(replica_event::kind::trouble, id(), std::move(text));
}
replica_status replica::status() const { return state_->role().status(); }
leader_place replica::leader() const { return state_->leader(); }
replica_options const& replica::options() const { return state_->options; }

// ---- only the root group's replica has these ----

void replica::send_call(node_id to, std::string bytes, raft::log_index needed) {
    state_->hurry_notice(needed);
    root_role_of(*state_).network().send(node_message{id(), to, message_topic::call, std::move(bytes)});
}
node_id replica::outdated_node() const {
    for (peer_statistics const& peer : root_role_of(*state_).network().statistics().peers) {
        if (peer.urgent.connected && peer.protocol != 0 && peer.protocol < first_protocol_with_this_catalog)
            return number_of(peer.node);
    }
    return raft::nobody;
}
bool replica::leader_takes_calls() const {
    std::uint32_t const protocol = root_role_of(*state_).network().protocol_of(state_->followed());
    return protocol == 0 || protocol >= first_protocol_with_calls;
}
bool replica::leader_lacks_group_calls() const {
    std::uint32_t const protocol = root_role_of(*state_).network().protocol_of(state_->followed());
    return protocol != 0 && protocol < first_protocol_with_groups;
}
bool replica::leader_takes_group_calls() const {
    return root_role_of(*state_).network().protocol_of(state_->followed()) >= first_protocol_with_groups;
}
void replica::reload_tls(net::tls_policy const& policy) {
    try {
        root_role_of(*state_).network().reload_tls(policy);
    } catch (error const& failure) {
        tell_trouble("the node's certificates were not reloaded: " + failure.message);
    }
}
std::uint16_t replica::port() const { return root_role_of(*state_).network().port(); }

bool replica::is_forgetful() const { return root_role_of(*state_).is_forgetful(); }
std::vector<node_id> replica::awaited_founders() const { return root_role_of(*state_).awaited_founders(); }
void replica::remove_member(node_id node) { root_role_of(*state_).remove_member(node); }
void replica::transfer_leadership(node_id node) { root_role_of(*state_).transfer_leadership(node); }
void replica::announce_stop() { root_role_of(*state_).announce_stop(); }
bool replica::sheds_sessions() const { return root_role_of(*state_).sheds_sessions(); }
group_transport& replica::groups() const { return root_role_of(*state_).groups(); }

}  // namespace phantomdb::cluster
