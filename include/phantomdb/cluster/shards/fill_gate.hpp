/// @file Defines `fill_gate`, by which a filler that is stuck lets images pass.
///
/// An image erases the shards of the node that installs it, so none is given out while a node on its map is behind it. But a node can
/// be made a filler just as it falls behind the leader's log. It needs an image then, and a commit that takes it off the map may need its vote.
///
/// Such a node promises to begin its new fills only once it has applied a certain committed position. An image up to there finds
/// nothing to erase. The position is not stored: a node catches up with the group before each fill, which keeps the promises of earlier processes.
#pragma once

#include <phantomdb/cluster/shards/shard_map.hpp>
#include <phantomdb/env/environment.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

namespace phantomdb::cluster {

/// No fill with a number `above` this one begins before its node has applied `until`. Stays true for ever.
struct fill_promise {
    std::uint64_t above = 0;
    raft::log_index until = 0;

    /// Whether `node`, which has promised this, can take an image that has `map` and stands for `index`.
    bool admits_image(raft::node_id node, shard_map const& map, raft::log_index index) const {
        return until >= index && std::ranges::none_of(map.shards(), [&](placed_shard const& shard) {
                   return shard.holders.contains(node) ||
                          (shard.fillers.contains(node) && shard.fillers.at(node) <= above);
               });
    }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & above & until;
    }
};

/// One for each process of a node. Not thread-safe.
class fill_gate {
public:
    /// No earlier process has begun a fill with a higher number.
    explicit fill_gate(std::uint64_t newest_begun) : promise_{newest_begun} {}

    fill_promise promise() const { return promise_; }
    /// `committed` is a position that some node has applied.
    void defer_until(raft::log_index committed) { promise_.until = std::max(promise_.until, committed); }
    /// Returns true if `fill` may begin, and counts it as begun. The node must have caught up with the group since the process started.
    bool pass(std::uint64_t fill, raft::log_index applied) {
        if (applied < promise_.until) return false;
        promise_.above = std::max(promise_.above, fill);
        return true;
    }

private:
    fill_promise promise_;
};

/// The file in which a node keeps `fill_promise::above`, as digits and a line feed.
template <env::environment Environment>
class begun_fills_file {
public:
    begun_fills_file(Environment& environment, std::string const& directory)
        : environment_(environment), path_(env::join(env::join(directory, "image"), "fills")) {}

    /// Where the file is damaged, every fill that `map` gives `self` counts as begun.
    std::uint64_t load(raft::node_id self, shard_map const& map) const {
        if (!environment_.exists(path_)) return 0;
        std::string text(24, '\0');
        text.resize(environment_.open(path_, env::open_mode::read).read_at(0, text));
        std::uint64_t newest = 0;
        std::from_chars(text.data(), text.data() + text.size(), newest);
        if (text == std::to_string(newest) + '\n') return newest;
        newest = 0;
        for (placed_shard const& shard : map.shards()) {
            if (shard.fillers.contains(self)) newest = std::max(newest, shard.fillers.at(self));
        }
        return newest;
    }
    /// Durable when it returns.
    void store(std::uint64_t newest) {
        {
            auto file = environment_.open(path_ + ".part", env::open_mode::create);
            file.write_at(0, std::to_string(newest) + '\n');
            file.sync();
        }
        environment_.rename(path_ + ".part", path_);
        environment_.sync_directory(env::parent(path_));
    }

private:
    Environment& environment_;
    std::string path_;
};

}  // namespace phantomdb::cluster
