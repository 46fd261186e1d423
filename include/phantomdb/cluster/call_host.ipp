#pragma once

#include <phantomdb/cluster/call_host.hpp>
#include <phantomdb/cluster/groups/group_transport.hpp>
#include <phantomdb/cluster/node_waits.hpp>
#include <phantomdb/cluster/transaction_link.hpp>

#include <random>
#include <system_error>
#include <utility>

namespace phantomdb::cluster {

namespace {

constexpr std::chrono::milliseconds call_tick{100};

bool is_between_groups(call_kind kind) { return kind == call_kind::about_group || kind == call_kind::leads_group; }

std::uint64_t new_process_number() {
    std::random_device source;
    return std::uint64_t{source()} << 32 | source();
}

}  // namespace

call_host::call_host(replica& node, mvcc::local_shard& shard, leader_services& services,
                     shard_services<storage::database_store> questions)
    : node_(node),
      coordinator_(*this, node.id(), new_process_number()),
      groups_(*this, node.id(), new_process_number(),
              {std::shared_ptr<mvcc::local_shard>(&shard, [](mvcc::local_shard*) {}), node.times(),
               [this] { node_.wait_for_reads(group_limits().patience, {}, true); }},
              services),
      participant_(*this, shard, groups_.root()),
      shards_(*this, shard, new_process_number(), std::move(questions)) {
    groups_.send_requests_by(shards_.serve_groups(
        [this](std::string_view request, mvcc::interrupt const& cancel) { return groups_.answer(request, cancel); },
        [this](std::string_view request) { return groups_.answer_at_once(request); }));
    ticker_.start(call_tick, [this] {
        tick();
        return call_tick;
    });
}

call_host::~call_host() { stop(); }

void call_host::stop() {
    groups_.stop();
    coordinator_.stop();
    participant_.stop();
    shards_.stop();
    ticker_.request_stop();
    tasks_.stop();
    ticker_.stop();
    groups_.root().history().close();
}

std::unique_ptr<mvcc::leader_link> call_host::link() { return std::make_unique<transaction_link>(coordinator_); }

// ---- messages ----

void call_host::hear(node_id from, std::string_view bytes) noexcept {
    try {
        deliver(from, codec::unpack<call_message>(bytes));
    } catch (std::exception const&) {  // as if it were lost: its sender asks again
    }
}

void call_host::deliver(node_id from, call_message message) {
    if (message.kind == call_kind::about_shards) shards_.receive(from, message.body);
    else if (is_between_groups(message.kind)) groups_.receive(from, message);
    else if (is_from_leader(message.kind)) coordinator_.receive(from, std::move(message));
    else if (serves_.load(std::memory_order_acquire)) participant_.receive(from, std::move(message));
}

void call_host::send(node_id to, call_message const& message) noexcept {
    try {
        std::string bytes = codec::pack(message);
        // A transaction on another node goes on to wait for commits that are not made yet.
        bool const names_need = message.kind == call_kind::about_shards || is_between_groups(message.kind);
        auto const needed = names_need ? message.applied : ~raft::log_index{0};
        if (to != node_.id()) node_.send_call(to, std::move(bytes), needed);
        else run([this, to, own = std::move(bytes)] { hear(to, own); });
    } catch (std::exception const&) {  // as if it were lost
    }
}

bool call_host::has_barriers(node_id node) const {
    std::uint32_t const protocol = node_.groups().network().protocol_of(node);
    return protocol == 0 || protocol >= first_protocol_with_barriers;
}

// ---- time ----

std::chrono::milliseconds call_host::now() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now().time_since_epoch());
}

void call_host::wait(std::unique_lock<std::mutex>& hold, std::condition_variable& changed,
                     std::function<bool()> const& done, std::chrono::milliseconds limit) {
    auto const begun = std::chrono::steady_clock::now();
    changed.wait_for(hold, limit, std::cref(done));
    node_wait_ns() += std::chrono::nanoseconds(std::chrono::steady_clock::now() - begun).count();
}

void call_host::tick() {
    tasks_.collect();
    try {
        coordinator_.tick();
        participant_.tick();
        shards_.tick();
        groups_.tick();
    } catch (std::exception const&) {  // out of memory or threads: the next tick tries again
    }
}

void call_host::run(std::function<void()> task) { tasks_.run(std::move(task)); }

}  // namespace phantomdb::cluster
