/// @file Defines `file_reads`: what a thread has read from the files of stores, so that whoever asked a store for something can
/// tell whether memory had it.
#pragma once

#include <cstdint>

namespace phantomdb::storage {

/// Pages, blocks and large values this thread has had read so far. Stores count here beside their own statistics; background
/// threads that read for nobody in particular do so on threads of their own.
inline std::uint64_t& file_reads() {
    static thread_local constinit std::uint64_t reads = 0;
    return reads;
}

/// What a store throws in place of reading a file while there is a `memory_only`. Nothing has changed.
struct not_in_memory {};

/// While one lives, its thread does not wait for the disk to read from a store. They do not nest.
class memory_only {
public:
    memory_only() { is_on() = true; }
    memory_only(memory_only const&) = delete;
    memory_only& operator=(memory_only const&) = delete;
    ~memory_only() { is_on() = false; }

    /// For stores, before they read or wait for a thread that does.
    static void check() {
        if (is_on()) throw not_in_memory();
    }

private:
    static bool& is_on() {
        static thread_local constinit bool on = false;
        return on;
    }
};

}  // namespace phantomdb::storage
