/// @file Defines `sorted_keys`, which brings the keys of rows into order, or finds the first few.
#pragma once

#include <phantomdb/functions/call_context.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

/// The keys of the rows to be sorted: byte strings that memcmp compares. Equal keys stay in the order in which they came.
class sorted_keys {
public:
    struct entry {
        std::uint64_t prefix;  // the first bytes, big-endian: decides most comparisons without touching the key
        std::string key;
        std::size_t row;
    };

    /// Only the first `wanted` rows matter; a negative number: all.
    explicit sorted_keys(std::int64_t wanted);
    sorted_keys(sorted_keys const&) = delete;
    sorted_keys& operator=(sorted_keys const&) = delete;
    ~sorted_keys();

    /// Takes the key of the next row. False: the row is not among the first; otherwise `keep` has to follow.
    bool add(std::string_view key);

    /// Says under which number the row of the key added last is kept. Row numbers only grow.
    void keep(std::size_t row);

    /// The wanted entries in order.
    std::vector<entry> const& in_order(call_context const& call);

private:
    void cut();

    std::size_t most_, limit_;
    std::vector<entry> entries_;
    entry threshold_;
    bool have_threshold_ = false;
};

}  // namespace phantomdb::exec
