// Implements the identity of a node, and how it meets its peers. Part of replica.ipp.
#pragma once

#include <phantomdb/cluster/root_role.hpp>

#include <algorithm>
#include <random>

namespace phantomdb::cluster {

void root_role::before_opening() {
    std::optional<node_file> self;
    if (!options().begins_anew.empty()) {
        try {
            self = load_node_file(environment_, options().directory);
        } catch (error const&) {
            self.reset();  // That file may be what is damaged.
        }
        if (!self) self = node_file{options().cluster.name, options().cluster.node, 0, false, {}, {}};
        self = begin_anew(environment_, options().directory, std::move(*self));
        replica_->tell(replica_event::kind::begins_anew, self->node,
                       options().begins_anew + "; its previous data is in " + self->aside);
    } else if (environment_.exists(env::join(options().directory, node_file::name))) {
        self = load_node_file(environment_, options().directory);
    }
    if (self && !self->aside.empty()) put_aside(environment_, options().directory, *self);
}

node_id root_role::identify(storage::lsn_type applied) {
    auto const& said = options().cluster;
    if (auto known = load_node_file(environment_, options().directory)) {
        self_ = std::move(*known);
        if (number_of(self_.node) != said.node || self_.cluster != said.name) {
            throw error(errc::invalid_parameter_value, "directory \"" + options().directory + "\" belongs to node " +
                                                           std::to_string(number_of(self_.node)) + " of cluster \"" +
                                                           self_.cluster + "\"")
                .with_hint("Start it with that --node-id and --cluster-name, or name another directory.");
        }
    } else {
        if (applied > 0 || environment_.exists(env::join(options().directory, "log"))) {
            throw error(errc::object_not_in_prerequisite_state,
                        "directory \"" + options().directory + "\" holds a database that is not replicated")
                .with_hint("Start it as a single server first, or name an empty directory.");
        }
        self_.cluster = said.name;
        self_.node = said.join.empty() ? said.node : next_incarnation(environment_, said.node);
    }
    if (self_.data == 0) {
        std::random_device seed;
        while (self_.data == 0) self_.data = std::uint64_t{seed()} << 32 | seed();
        store_node_file(environment_, options().directory, self_);
    }
    for (auto const& [node, address] : said.peers) {
        if (node != said.node) self_.peers.try_emplace(node).first->second.address = address;
    }
    return self_.node;
}

void root_role::prepare(replica_log& log) {
    auto const& said = options().cluster;
    if (log.empty() && !said.peers.empty() && !self_.joins) {
        raft::membership members;
        for (auto const& [node, address] : said.peers) members.voters.incoming.voters.insert(node);
        write_first_entry(log, members);
    }
    // Nothing but the beginning, and no vote either.
    if (!self_.joins && log.last_index() == 1 && log.state() == raft::hard_state{1, raft::nobody, 1}) {
        for (node_id const node : log.members_at(1).everyone()) {
            if (node != self_.node) awaited_.insert(node);
        }
    }
    transport_options how = transport_options_of(said);
    how.peers.clear();  // `connect` adds them.
    how.data = self_.data;
    how.clock = options().clock;
    how.joins = log.empty();
    network_ = std::make_unique<transport>(std::move(how), make_handlers());
    if (self_.has_groups) network_->require_groups();
    std::lock_guard const hold(replica_->mutex());
    groups_.emplace(*network_, self_.node, *this);
    steward_.emplace(options().cluster.node, options().cluster.where, options().election_ticks * options().tick);
    for (auto const& [node, text] : self_.places) steward_->remember(node, parse_place(text).value_or(place{}));
}

transport_handlers root_role::make_handlers() {
    transport_handlers handlers;
    handlers.greeting = [this](hello const& said) { return judge_greeting(said); };
    handlers.known_data = [this](node_id node) {
        std::lock_guard const hold(replica_->mutex());
        auto const known = self_.peers.find(node);
        return known != self_.peers.end() ? known->second.data : 0;
    };
    handlers.founds = [this] { return !awaited_founders().empty(); };
    handlers.met = [this](std::string const& address, hello_reply const& who) { meet(address, who); };
    handlers.message = [this](raft::message m) { replica_->receive(std::move(m)); };
    handlers.piece = [this](image_piece piece) { replica_->receive(std::move(piece)); };
    handlers.piece_reply = [this](image_piece_reply reply) { replica_->receive(std::move(reply)); };
    handlers.other = [this](node_message const& message) { hear(message); };
    handlers.group_message = [this](group_raft_message message) { groups_->deliver(std::move(message)); };
    handlers.group_piece = [this](group_image_piece piece) { groups_->deliver(std::move(piece)); };
    handlers.group_piece_reply = [this](group_image_reply reply) { groups_->deliver(std::move(reply)); };
    handlers.unreachable = [this](node_id node) {
        groups_->report_unreachable(node);
        std::lock_guard const hold(replica_->mutex());
        replica_->core().report_unreachable(node);
    };
    handlers.refused = [this](node_id, refusal why) { hear_refusal(why); };
    handlers.event = options().on_transport_event;
    return handlers;
}

void root_role::connect(replica_log const& log) {
    // A node with an empty log knows only addresses, so it asks which nodes are at them now.
    bool const asks = log.empty();
    raft::membership const members = replica_->core().members();
    // The only member of a new cluster has no leader to wait for.
    if (members.everyone() == raft::node_set{self_.node} && log.last_index() < log.first_index()) {
        std::lock_guard const hold(replica_->mutex());
        replica_->core().campaign();
    }
    for (auto const& [node, peer] : self_.peers) {
        if (peer.address.empty()) continue;
        if (asks) network_->ask(peer.address);
        else if (members.contains(node)) network_->set_peer(node, peer.address);
    }
    network_->start();
    // Whom it meets calls back, and the leader among them takes it in.
    if (log.empty() && !options().cluster.join.empty()) {
        for (std::string const& address : join_addresses(options().cluster.join)) network_->ask(address);
    }
}

void root_role::disconnect() {
    if (network_ != nullptr) network_->stop();
}

std::string root_role::clients_of(node_id node) const {
    auto const known = clients_.find(node);
    return known != clients_.end() ? known->second : std::string();
}

// ---- the other groups ----

std::map<group_id, node_id> root_role::recorded_replicas() const {
    std::lock_guard const hold(replica_->mutex());
    return self_.replicas;
}

void root_role::record_groups(std::map<group_id, node_id> const& replicas) {
    network_->require_groups();
    std::lock_guard const hold(replica_->mutex());
    node_file changed = self_;
    changed.has_groups = true;
    changed.replicas = replicas;
    if (changed == self_) return;
    store_node_file(environment_, options().directory, changed);
    self_.has_groups = true;
    self_.replicas = replicas;
}

// ---- what comes in ----

std::string root_role::judge_greeting(hello const& said) {
    if (said.joins && has_connected_predecessor(said.from))
        return "another process is connected as node " + std::to_string(number_of(said.from));
    // A node that has replaced only its root replica keeps the others.
    auto const keeps_replicas = [&] {
        if (said.data == 0) return false;
        std::lock_guard const hold(replica_->mutex());
        return std::ranges::any_of(self_.peers, [&](auto const& peer) {
            return peer.first != said.from && number_of(peer.first) == number_of(said.from) &&
                   peer.second.data == said.data;
        });
    };
    if (said.joins && said.from != number_of(said.from) && replica_->machine().would_replace_last_copy(said.from) &&
        !keeps_replicas()) {
        return "the earlier directory of node " + std::to_string(number_of(said.from)) +
               " has the only copy of a shard, or one that its Raft group needs now: start with that, or give it up by "
               "phantom.remove_node(" +
               std::to_string(number_of(said.from)) + ", true); phantom.rebuild_plan() shows what can be saved";
    }
    if (said.newest_protocol < first_protocol_with_calls && replica_->machine().has_shards())
        return "this cluster has shards, which that version of PhantomDB does not support";
    std::lock_guard const hold(replica_->mutex());
    if (said.known_data != 0 && said.known_data != self_.data) {
        notice_loss();
        // It has founded a cluster by itself, in the place of a member of one that still runs.
        if (replica_->has_started() && !is_forgetful_ && !replica_->has_failed() &&
            replica_->core().members().everyone() == raft::node_set{self_.node}) {
            replica_->fail(error(errc::object_not_in_prerequisite_state,
                                 "node " + std::to_string(number_of(said.from)) +
                                     " belongs to a cluster that knows this node with other data: start this node "
                                     "with an empty directory, or stop that cluster"));
        }
        return "this node has lost what it had stored";
    }
    bool const founds = said.joins && said.from == number_of(said.from);
    // This refusal makes it join. Accepted, it could elect a leader of an empty database with others like it.
    if (auto const& members = replica_->core().members();
        founds && members.contains(self_.node) && !members.contains(said.from))
        return "the cluster was founded without node " + std::to_string(said.from) + ", which has to join it";
    clients_[said.from] = said.clients;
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
    if (!known.address.empty()) network_->set_peer(said.from, known.address);
    if (known != before) {
        try {
            store_node_file(environment_, options().directory, self_);
        } catch (std::exception const& e) {
            known = before;
            return std::string("this node cannot record the identities of its peers: ") + e.what();
        }
    }
    // A founder waits for the other founders, unless a peer shows that the cluster already exists.
    if (founds) awaited_.erase(said.from);
    else if (!said.joins) awaited_.clear();
    return {};
}

void root_role::hear_refusal(refusal why) {
    if (why != refusal::other_data && why != refusal::removed_node && why != refusal::other_incarnation) return;
    std::lock_guard const hold(replica_->mutex());
    notice_loss();
}

/// From the transport's thread, without the lock.
void root_role::hear(node_message const& message) {
    if (message.topic == message_topic::call) replica_->machine().hear_call(message.from, message.bytes);
    else hear_report(message.from, message.bytes);
}

/// Who founds a cluster that others have founded before has been one of them, and has lost its disk since, or was removed and is wanted
/// again. With the lock held.
void root_role::notice_loss() {
    is_forgetful_ =
        is_forgetful_ || (!self_.joins && replica_->has_started() && replica_->core().log().last_index() <= 1);
}

std::vector<node_id> root_role::awaited_founders() const {
    std::lock_guard const hold(replica_->mutex());
    return {awaited_.begin(), awaited_.end()};
}

bool root_role::is_forgetful() const {
    std::lock_guard const hold(replica_->mutex());
    return is_forgetful_;
}

/// From the transport's thread, which must not wait for itself: `set_peer` only queues.
void root_role::meet(std::string const& address, hello_reply const& who) {
    auto others = who.peers;
    others.emplace_back(who.node, address);
    std::lock_guard const hold(replica_->mutex());
    node_file const before = self_;
    for (auto const& [node, where] : others) {
        if (node == options().cluster.node || where.empty()) continue;
        network_->set_peer(node, where);
        // For the next start, where they may be all that is known of nodes that tell nobody their address.
        std::string& known = self_.peers[node].address;
        if (known.empty()) known = where;
    }
    if (self_ == before) return;
    try {
        store_node_file(environment_, options().directory, self_);
    } catch (std::exception const& e) {
        self_ = before;
        replica_->tell(replica_event::kind::trouble, who.node,
                       std::string("cannot record the identities of this node's peers: ") + e.what());
    }
}

}  // namespace phantomdb::cluster
