/// @file Defines how the calls of a Raft group other than the root travel between nodes.
#pragma once

#include <phantomdb/cluster/calls.hpp>
#include <phantomdb/cluster/groups/replica.hpp>
#include <phantomdb/codec/archive.hpp>

#include <utility>

namespace phantomdb::cluster {

/// Wraps each message in one that names the group. The rest goes to the node's surroundings, which outlive it.
class group_surroundings : public call_surroundings {
public:
    group_surroundings(call_surroundings& around, group_id group) : around_(around), group_(group) {}

    void send(raft::node_id to, call_message const& message) noexcept override {
        try {
            call_message outer{call_kind::about_group};
            outer.owner = group_;
            outer.body = codec::pack(message);
            around_.send(to, outer);
        } catch (std::exception const&) {
            return;  // The message is lost, and its sender asks again.
        }
    }
    std::chrono::milliseconds now() const override { return around_.now(); }
    void wait(std::unique_lock<std::mutex>& hold, std::condition_variable& changed, std::function<bool()> const& done,
              std::chrono::milliseconds limit) override {
        around_.wait(hold, changed, done, limit);
    }
    void run(std::function<void()> task) override { around_.run(std::move(task)); }

private:
    call_surroundings& around_;
    group_id const group_;
};

/// Each task keeps the replica alive, so that a replica can be detached while its tasks end.
class group_replica::surroundings final : public group_surroundings {
public:
    surroundings(call_surroundings& around, group_id group, group_replica& replica)
        : group_surroundings(around, group), replica_(replica) {}

    void run(std::function<void()> task) override {
        group_surroundings::run([owner = replica_.shared_from_this(), work = std::move(task)]() mutable {
            std::exchange(work, nullptr)();
        });
    }

private:
    group_replica& replica_;
};

}  // namespace phantomdb::cluster
