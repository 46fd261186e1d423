/// @file Defines what a node's id is made of, and how a node begins anew that has lost what it had stored.
///
/// Raft counts on a member remembering what it has promised. So who has lost its disk, or finds its log damaged, is not the same member
/// any more, though it is the same node to people and keeps its number. An id says both:
///
///     node_id    incarnation (upper 32 bits) · number (lower 32 bits)
///
/// The first members of a cluster are incarnation 0, so their ids are their numbers. Whoever joins is an incarnation drawn by chance.
/// Once the new one has caught up, the leader removes the one before and passes on its vote, in one change of the membership.
#pragma once

#include <phantomdb/cluster/node_file.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/raft/ids.hpp>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

/// What people call the node.
constexpr raft::node_id number_of(raft::node_id id) { return id & 0xffff'ffffu; }
inline constexpr raft::node_id greatest_number = 0xffff'ffffu;

/// An id that the node `number` has not had before.
template <env::environment Environment>
raft::node_id next_incarnation(Environment& environment, raft::node_id number) {
    std::array<char, 4> bytes{};
    std::uint64_t drawn = 0;
    while (drawn == 0) {
        environment.fill_random(bytes);
        for (char const byte : bytes) drawn = drawn << 8 | static_cast<unsigned char>(byte);
    }
    return drawn << 32 | number_of(number);
}

/// Makes another incarnation of `self`, which has nothing, and has to be taken in by the others. What is stored in `directory` goes into
/// a folder of its own there, which `self.aside` names until that is done: `put_aside` does it, or goes on with it after a crash.
/// The replicas in `self.replicas` stay, because their Raft IDs do not depend on the incarnation. So does `self.data` then, by
/// which the others know that the directory is the same.
template <env::environment Environment>
node_file begin_anew(Environment& environment, std::string const& directory, node_file self) {
    int n = 1;
    while (environment.exists(env::join(directory, "damaged-" + std::to_string(n)))) ++n;
    self.aside = "damaged-" + std::to_string(n);
    self.node = next_incarnation(environment, self.node);
    if (self.replicas.empty()) self.data = 0;
    self.joins = true;
    // First: without it, a node that has nothing would found a cluster.
    store_node_file(environment, directory, self);
    return self;
}

template <env::environment Environment>
void put_aside(Environment& environment, std::string const& directory, node_file& self) {
    std::string const folder = env::join(directory, self.aside);
    environment.create_directory(folder);
    for (std::string_view const part : {"store", "raft", "image", "groups"}) {
        if (part == "groups" && !self.replicas.empty()) continue;
        std::string const from = env::join(directory, part);
        if (environment.exists(from)) environment.rename(from, env::join(folder, part));
    }
    environment.sync_directory(folder);
    environment.sync_directory(directory);
    self.aside.clear();
    store_node_file(environment, directory, self);
}

}  // namespace phantomdb::cluster
