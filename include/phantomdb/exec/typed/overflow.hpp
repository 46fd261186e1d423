/// @file Defines `overflow`, which holds the rows or keys of a typed operator beyond its memory budget.
///
/// It handles bytes and is compiled once, so a query instantiates only the packing of its rows (packed_row.hpp).
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::exec {

/// Appends bytes that are equal if and only if the values are in one group, also for integers of different widths.
void append_group_key(std::string& key, type_id type, nullable_datum const& cell);

/// It lives for one run of an operator. All members but the first two need an active overflow, and throw the errors
/// of `storage::spill_file`. A returned row is valid until the next call, and is empty if there is none.
class overflow {
public:
    overflow() = default;
    overflow(overflow&& other) noexcept { *this = std::move(other); }
    overflow& operator=(overflow&& other) noexcept {
        std::swap(state_, other.state_);
        std::swap(allowed_bytes_, other.allowed_bytes_);
        return *this;
    }
    ~overflow() {
        if (state_ != nullptr) destroy(state_);
    }

    bool is_active() const { return allowed_bytes_ == 0; }
    /// Returns whether the operator may use `bytes` of memory. The first refusal activates the overflow for good.
    bool has_room(call_context const& call, std::size_t bytes) {
        return bytes < allowed_bytes_ || grow(call.session.spill, bytes);
    }

    /// These clear and return the buffers that the following members read.
    std::string& new_key() const;
    std::string& new_row();

    /// It is a list of rows.
    void append_row();
    std::string_view row_at(std::size_t number);

    /// It is a set of keys. `insert_key` returns whether the key is new.
    bool insert_key();
    bool has_key() const;

    /// It is a multimap, which is filled first and then read in batches or by key. Rows of one key keep their order.
    void add_keyed_row();
    /// Ends a batch only between two keys. An empty batch is the last.
    std::string_view next_in_batch();
    void seek_key();
    std::string_view next_of_key();

private:
    struct state;

    bool grow(storage::spill_account* account, std::size_t bytes);
    static void destroy(state* old) noexcept;

    state* state_ = nullptr;
    std::size_t allowed_bytes_ = std::size_t{32} << 10;
};

}  // namespace phantomdb::exec
