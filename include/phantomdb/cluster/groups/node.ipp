/// @file Routes the messages of a `group_node`, and keeps its replicas and what it knows of leaders.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/groups/commit_trace.hpp>
#include <phantomdb/cluster/groups/deadlocks.hpp>
#include <phantomdb/cluster/groups/estimates.hpp>
#include <phantomdb/cluster/groups/move_requests.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/replica_surroundings.hpp>
#include <phantomdb/cluster/groups/row_watch.hpp>
#include <phantomdb/cluster/groups/saga_groups.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/cluster/groups/snapshot_barrier.hpp>
#include <phantomdb/cluster/groups/snapshot_reports.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/cluster/groups/two_phase.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/storage/file_reads.hpp>

#include <utility>

namespace phantomdb::cluster {

struct group_node::group_route {
    group_route(group_node& node, group_id group)
        : around(node.around(), group),
          calls(around, node.self(), node.process(), {},
                [&node, group](std::string const& mark, std::uint64_t epoch, storage::lsn_type position) {
                    using reply = std::optional<storage::lsn_type>;
                    try {
                        std::string const request = codec::pack(mark_request{mark, epoch, position});
                        return codec::unpack<reply>(node.ask(group, group_request_kind::mark, request));
                    } catch (error const&) {
                        return reply();
                    }
                }) {}

    group_surroundings around;
    coordinator calls;
    std::mutex follow_mutex;  // It keeps the terms that `calls` follows in order.
    raft::term_number term = 0;
};

group_node::group_node(call_surroundings& around, raft::node_id self, std::uint64_t process, replica_parts root,
                       leader_services& services, group_limits limits)
    : around_(around),
      self_(self),
      process_(process),
      limits_(limits),
      time_(root.times->time()),
      last_commits_(1024),
      root_(std::make_shared<group_replica>(*this, root_group, std::move(root), &services)),
      times_(std::make_unique<time_source>(*this)),
      commits_(std::make_unique<two_phase_commits>(*this)),
      reports_(std::make_unique<snapshot_reports>(*this)),
      deadlocks_(std::make_unique<deadlock_detector>(*this)),
      estimates_(std::make_unique<estimate_cache>(*this)),
      sagas_(std::make_unique<saga_groups>(*this)),
      barrier_(std::make_unique<snapshot_barrier>(*this)) {
    replicas_[root_group] = root_;
    add_handlers();
}

group_node::~group_node() = default;

void group_node::add_handlers() {
    using enum group_request_kind;
    using codec::pack;
    using codec::unpack;
    using body_type = std::string_view;
    using cancel_type = mvcc::interrupt const*;
    serve(time, [this](group_replica&, body_type body, cancel_type) {
        return pack(times_->issue_here(unpack<std::uint64_t>(body)));
    });
    serve(stamps, [this](group_replica&, body_type body, cancel_type) {
        return pack(times_->advance(unpack<std::uint64_t>(body), root_->require_leader()));
    });
    serve(report, [this](group_replica&, body_type body, cancel_type) {
        return pack(reports_->merge(unpack<node_needs>(body)));
    });
    serve(read, [](group_replica& replica, body_type body, cancel_type cancel) {
        auto const request = unpack<read_request>(body);
        return pack(replica.read(replica.open(request.point), request, cancel));
    });
    serve(count, [](group_replica& replica, body_type body, cancel_type) {
        auto const [from, to] = unpack<key_range>(body);
        return pack(replica.shard().with_staged(replica.shard().stored()).count(from, to));
    });
    serve(group_request_kind::follow, [](group_replica& replica, body_type body, cancel_type) {
        return pack(replica.follow_row(unpack<followed_row>(body)));
    });
    serve(follow_many, [](group_replica& replica, body_type body, cancel_type) {
        auto rows = unpack<std::vector<followed_row>>(body);
        for (followed_row& row : rows) row = replica.follow_row(std::move(row));
        return pack(rows);
    });
    serve(record, [](group_replica& replica, body_type body, cancel_type) {
        return pack(replica.find_record(unpack<record_request>(body)));
    });
    serve(outcome, [](group_replica& replica, body_type body, cancel_type) {
        return pack(replica.apply_outcome(unpack<outcome_request>(body)));
    });
    serve(record_after_loss, [](group_replica& replica, body_type body, cancel_type) {
        return pack(replica.find_record_after_loss(unpack<record_request>(body)));
    });
    serve(outcome_after_loss, [](group_replica& replica, body_type body, cancel_type) {
        auto const [request, losses] = unpack<std::pair<outcome_request, std::uint64_t>>(body);
        return pack(replica.apply_outcome(request, losses));
    });
    serve(defer_recovery, [this](group_replica&, body_type body, cancel_type) {
        commits_->defer_recovery(unpack<commit_id>(body));
        return std::string();
    });
    serve(trace, [](group_replica& replica, body_type body, cancel_type) {
        auto const request = unpack<trace_request>(body);
        if (request.needs_leader) replica.close_below(newest_time, replica.require_leader());
        return pack(trace_commits(replica, request));
    });
    serve(raw_copy, [](group_replica& replica, body_type, cancel_type) { return save_raw_copy(replica); });
    serve(mark, [](group_replica& replica, body_type body, cancel_type) {
        auto const request = unpack<mark_request>(body);
        if (replica.require_leader() < request.epoch) throw not_served_here();
        return pack(replica.history().find_mark(request.mark, request.position));
    });
    serve(changes, [this](group_replica& replica, body_type body, cancel_type cancel) {
        return serve_move_request(*this, replica, unpack<move_request>(body), cancel);
    });
    serve(merge, [](group_replica& replica, body_type body, cancel_type cancel) {
        replica.require_leader();
        cancellable const stops(cancel != nullptr ? &cancel->flag() : nullptr);
        replica.shard().finish_staged(unpack<std::uint64_t>(body));
        return std::string();
    });
    serve(watch, row_watch::make_handler(*this));
    serve(waits, [](group_replica& replica, body_type, cancel_type) { return pack(waits_in(replica)); });
}

// ---- for the host ----

std::shared_ptr<group_replica> group_node::attach(group_id group, replica_parts parts) {
    auto replica = std::make_shared<group_replica>(*this, group, std::move(parts), nullptr);
    std::lock_guard const hold(mutex_);
    return replicas_[group] = std::move(replica);
}

void group_node::detach(group_id group) {
    std::unique_lock hold(mutex_);
    auto const entry = replicas_.extract(group);
    hold.unlock();
    if (entry) entry.mapped()->stop();
}

void group_node::on_map_change(std::function<void()> listener) {
    std::lock_guard const hold(mutex_);
    map_listeners_.push_back(std::move(listener));
}

void group_node::map_changed() {
    std::unique_lock hold(mutex_);
    auto const listeners = map_listeners_;
    hold.unlock();
    for (auto const& listener : listeners) listener();
}

void group_node::serve(group_request_kind kind, request_handler handler) {
    std::lock_guard const hold(mutex_);
    handlers_[kind] = std::move(handler);
}

void group_node::set_members(std::set<raft::node_id> members) {
    std::lock_guard const hold(mutex_);
    members_ = std::move(members);
}

void group_node::follow(group_id group, raft::node_id leader, raft::term_number term) {
    {
        std::lock_guard const hold(mutex_);
        auto& known = leaders_[group];
        if (term >= known.second) announced_at_[group] = around_.now();
        if (term < known.second || known == std::pair(leader, term)) return;
        known = {leader, term};
        ++leader_changes_;
        changed_.notify_all();
    }
    if (group == root_group) return;
    group_route& route = route_to(group);
    std::lock_guard const hold(route.follow_mutex);
    if (term > route.term) route.calls.follow(leader, route.term = term);
}

void group_node::announce(group_id group, raft::term_number term) {
    follow(group, self_, term);
    call_message message{call_kind::leads_group};
    message.owner = group;
    message.epoch = term;
    std::lock_guard const hold(mutex_);
    for (raft::node_id const node : members_) {
        if (node != self_ && !is_stopped_) around_.send(node, message);
    }
}

void group_node::receive(raft::node_id from, call_message const& message) {
    auto const group = static_cast<group_id>(message.owner);
    if (group == root_group) return;
    if (message.kind == call_kind::leads_group) return follow(group, from, message.epoch);
    auto inner = codec::unpack<call_message>(message.body);
    if (is_from_leader(inner.kind)) route_to(group).calls.receive(from, std::move(inner));
    else if (auto const local = replica(group)) local->receive(from, std::move(inner));
}

void group_node::tick() {
    if (!is_active()) return;
    bool const announces = around_.now() >= next_announcement_;
    if (announces) next_announcement_ = around_.now() + limits_.announce_interval;
    for (auto const& local : replicas()) {
        local->tick();
        raft::term_number const term = local->leading_term();
        if (announces && term != 0 && local != root_) announce(local->group(), term);
    }
    std::vector<coordinator*> all_calls;
    {
        std::lock_guard const hold(mutex_);
        for (auto const& [group, route] : routes_) all_calls.push_back(&route->calls);
    }
    for (coordinator* const calls : all_calls) calls->tick();
    reports_->tick();
    commits_->tick();
    deadlocks_->tick();
}

void group_node::stop() {
    std::vector<coordinator*> all_calls;
    {
        std::lock_guard const hold(mutex_);
        is_stopped_ = true;
        changed_.notify_all();
        for (auto const& [group, route] : routes_) all_calls.push_back(&route->calls);
    }
    for (coordinator* const calls : all_calls) calls->stop();
    for (auto const& local : replicas()) local->stop();
}

std::string group_node::answer(std::string_view request, mvcc::interrupt const& cancel) {
    auto const asked = codec::unpack<group_request>(request);
    time_->raise(asked.time);
    group_reply reply;
    reply.body = serve_here(asked.group, asked.kind, asked.body, &cancel);
    reply.time = time_->now();
    return codec::pack(reply);
}

std::optional<std::string> group_node::answer_at_once(std::string_view request) {
    constexpr std::size_t most_request_bytes = 512, most_keys = 4;
    if (request.size() > most_request_bytes) return std::nullopt;
    auto const asked = codec::unpack<group_request>(request);
    if (asked.kind == group_request_kind::hold || asked.kind == group_request_kind::release)
        return answer(request, mvcc::interrupt());
    auto const local = asked.kind == group_request_kind::read ? replica(asked.group) : nullptr;
    if (local == nullptr || !local->has_history()) return std::nullopt;
    auto const read = codec::unpack<read_request>(asked.body);
    std::uint64_t const epoch = local->shard().epoch();
    bool const is_trusted = read.point.trusted_epoch == epoch || read.point.trusted_epoch == read_point::any_epoch;
    if (epoch == 0 || !is_trusted || read.point.time != newest_time || read.point.barrier || read.range ||
        !read.first_ranges.empty() || read.keys.size() > most_keys)
        return std::nullopt;

    time_->raise(asked.time);
    group_moment moment = local->history().newest();
    storage::lsn_type const position = moment.position;
    mvcc::interrupt instead_of_waiting;
    instead_of_waiting.raise(mvcc::interrupt_reason::user_request);
    storage::memory_only const no_disk;
    try {
        group_reply reply;
        reply.body =
            codec::pack(local->read({std::move(moment), newest_time, position, epoch}, read, &instead_of_waiting));
        reply.time = time_->now();
        return codec::pack(reply);
    } catch (storage::not_in_memory const&) {
        return std::nullopt;
    } catch (not_served_here const&) {
        return std::nullopt;
    }
}

std::optional<std::string> group_node::serve_here(group_id group, group_request_kind kind, std::string_view body,
                                                  mvcc::interrupt const* cancel) {
    auto const local = replica(group);
    request_handler handler;
    if (std::lock_guard const hold(mutex_); !is_stopped_ && handlers_.contains(kind)) handler = handlers_.at(kind);
    if (local == nullptr || (!local->has_history() && kind != group_request_kind::login) || !handler)
        return std::nullopt;
    std::uint64_t const epoch = local->shard().epoch();
    try {
        return handler(*local, body, cancel);
    } catch (not_served_here const&) {
        return std::nullopt;
    } catch (error const& failure) {
        // The next leader can serve a request again, whatever this one has done of it.
        bool const is_deposed = epoch != 0 && (local->shard().epoch() != epoch || local->leading_term() != epoch);
        bool const was_refused = failure.code == errc::serialization_failure && kind != group_request_kind::read &&
                                 kind <= group_request_kind::waits;
        if (is_deposed || was_refused || failure.code == errc::admin_shutdown) return std::nullopt;
        throw;
    }
}

// ---- group_router ----

storage::database_snapshot group_node::route(storage::database_snapshot const& root) {
    return root.through(std::make_shared<group_snapshot const>(*this, root));
}

std::unique_ptr<mvcc::group_transaction<storage::database_store>> group_node::join() {
    return std::make_unique<distributed_transaction>(*this);
}

// ---- what this node knows ----

std::shared_ptr<group_replica> group_node::replica(group_id group) const {
    std::lock_guard const hold(mutex_);
    auto const entry = replicas_.find(group);
    return entry != replicas_.end() ? entry->second : nullptr;
}

std::vector<std::shared_ptr<group_replica>> group_node::replicas() const {
    std::lock_guard const hold(mutex_);
    std::vector<std::shared_ptr<group_replica>> all;
    all.reserve(replicas_.size());
    for (auto const& [group, local] : replicas_) all.push_back(local);
    return all;
}

raft::node_id group_node::leader_of(group_id group) const {
    std::lock_guard const hold(mutex_);
    auto const entry = leaders_.find(group);
    return entry != leaders_.end() ? entry->second.first : raft::nobody;
}

bool group_node::has_leader(group_id group) const {
    if (group == root_group) return leader_of(group) != raft::nobody;
    std::lock_guard const hold(mutex_);
    auto const entry = announced_at_.find(group);
    return entry != announced_at_.end() && around_.now() - entry->second < 4 * limits_.announce_interval;
}

std::uint64_t group_node::unique_number() {
    // The count's bits are spread, so that the numbers of two processes do not run into each other.
    constexpr std::uint64_t odd_factor = 0x9e3779b97f4a7c15;
    for (;;) {
        if (std::uint64_t const number = process_ + ++last_number_ * odd_factor) return number;
    }
}

std::atomic<storage::lsn_type>& group_node::last_commit_of(group_id group, std::string_view key) {
    return last_commits_[(codec::hash64(key) + group) % last_commits_.size()];
}

storage::lsn_type group_node::own_position_in(group_id group) const {
    std::lock_guard const hold(mutex_);
    auto const entry = own_positions_.find(group);
    return entry != own_positions_.end() ? entry->second : 0;
}

void group_node::raise_own_position(group_id group, storage::lsn_type position) {
    std::lock_guard const hold(mutex_);
    storage::lsn_type& known = own_positions_[group];
    known = std::max(known, position);
}

// ---- requests ----

error group_node::no_leader(group_id group) {
    return error(no_leader_answers, "this node cannot reach a leader of Raft group " + std::to_string(group))
        .with_hint("Try again. phantom.groups shows the groups and their leaders.");
}

std::string group_node::ask(group_id group, group_request_kind kind, std::string const& body,
                            mvcc::interrupt const* cancel, std::optional<milliseconds> patience) {
    constexpr milliseconds first_pause{2}, longest_pause{50};
    milliseconds const until = around_.now() + patience.value_or(limits_.patience);
    for (milliseconds delay = first_pause;; delay = std::min(2 * delay, longest_pause)) {
        raft::node_id const leader = leader_of(group);
        std::optional<std::string> reply;
        if (leader == self_) {
            reply = serve_here(group, kind, body, cancel);
        } else if (leader != raft::nobody) {
            pending_call call = send(leader, group, kind, body);
            reply = await(call, cancel);
        }
        if (reply) return *std::move(reply);
        if (around_.now() >= until) throw no_leader(group);
        cancel != nullptr ? cancel->check() : check_cancelled();
        if (leader_of(group) == leader) pause(delay);
    }
}

pending_call group_node::send(raft::node_id node, group_id group, group_request_kind kind, std::string body) {
    shard_request request{request_kind::group};
    request.question = codec::pack(group_request{group, time_->now(), kind, std::move(body)});
    bool const reads = kind == group_request_kind::read || kind == group_request_kind::follow ||
                       kind == group_request_kind::follow_many || kind == group_request_kind::fragment;
    if (reads && node != self_) ++counters_.calls;
    return caller_->call({node}, 0, request, limits_.request_silence);
}

std::optional<std::string> group_node::await(pending_call& call, mvcc::interrupt const* cancel) {
    try {
        auto reply = codec::unpack<group_reply>(call.wait(cancel));
        time_->raise(reply.time);
        return std::move(reply.body);
    } catch (error const& failure) {
        if (!call.has_failed_on_node() && failure.code != errc::query_canceled && failure.code != errc::admin_shutdown)
            return std::nullopt;
        throw;
    }
}

void group_node::await_root(storage::lsn_type lsn) const {
    if (root_->history().position() < lsn) root_->catch_up();
}

group_node::group_route& group_node::route_to(group_id group) {
    std::lock_guard const hold(mutex_);
    auto& route = routes_[group];
    if (route == nullptr) {
        route = std::make_unique<group_route>(*this, group);
        if (is_stopped_) route->calls.stop();
    }
    return *route;
}

coordinator& group_node::calls_to(group_id group) { return route_to(group).calls; }

// ---- tasks ----

bool group_node::spawn(std::function<void()> task) noexcept {
    try {
        std::lock_guard const hold(mutex_);
        if (!is_stopped_) around_.run(std::move(task));
        return !is_stopped_;
    } catch (std::exception const&) {
        return false;
    }
}

void group_node::in_parallel(std::size_t count, std::function<void(std::size_t)> const& work) {
    std::mutex mutex;
    std::condition_variable changed;
    std::size_t running = count;
    auto const run = [&](std::size_t i) {
        work(i);
        std::lock_guard const hold(mutex);
        --running;
        changed.notify_one();
    };
    for (std::size_t i = count; i-- > 0;) {
        if (i == 0 || !spawn([&run, i] { run(i); })) run(i);
    }
    std::unique_lock hold(mutex);
    while (running > 0) around_.wait(hold, changed, [&] { return running == 0; }, limits_.patience);
}

void group_node::pause(milliseconds duration) const {
    std::unique_lock hold(mutex_);
    std::uint64_t const changes = leader_changes_;
    if (!is_stopped_) around_.wait(hold, changed_, [&] { return is_stopped_ || leader_changes_ != changes; }, duration);
    if (is_stopped_) throw error(errc::admin_shutdown, "this node is stopping");
}

}  // namespace phantomdb::cluster
