/// @file Defines `balancer`: the thread that looks after the Raft groups and shards while its node leads. Private to the library.
#pragma once

#include <phantomdb/sql/instance_state.hpp>

#include <condition_variable>
#include <mutex>
#include <thread>

namespace phantomdb::sql {

class balancer {
public:
    /// `shared` is a node's, with its catalog.
    explicit balancer(instance::shared_state& shared) : shared_(shared), thread_([this] { run(); }) {}
    /// Waits for the round under way, so the replica is stopped first.
    ~balancer();
    balancer(balancer const&) = delete;
    balancer& operator=(balancer const&) = delete;

private:
    void run();

    instance::shared_state& shared_;
    std::mutex mutex_;
    std::condition_variable wake_;
    bool is_stopping_ = false;
    std::thread thread_;
};

}  // namespace phantomdb::sql
