/// @file Defines `group_lookup`, which finds or adds the groups of a chunk's rows.
///
/// If all keys are dictionary codes or small integers, their combination indexes an array of group numbers, and only
/// the first row of each combination goes through the hash table.
#pragma once

#include <phantomdb/exec/vector/datum_key.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace phantomdb::exec {

/// It belongs to one table of groups.
class group_lookup {
public:
    /// Sets `numbers[row]` for each selected row.
    void assign(std::span<column_vector const> keys, chunk const& rows, group_table<datum_keys>& groups,
                std::uint32_t* numbers);
    /// Does the same for input in which equal keys are neighbors. It adds no slots, so `groups` cannot be searched.
    static void assign_clustered(std::span<column_vector const> keys, chunk const& rows, datum_keys& groups,
                                 std::uint32_t* numbers);

    std::size_t bytes() const { return direct_.capacity() * sizeof(std::uint32_t); }
    /// Frees the array. Only the hash table is used from then on.
    void give_up_array() {
        direct_ = std::vector<std::uint32_t>();
        has_given_up_ = true;
    }

private:
    /// What the codes of one key mean. Code 0 is the null.
    struct key_domain {
        std::uint64_t dictionary_id = 0;
        std::int8_t scale = -1;
        std::uint32_t size = 0;
    };

    bool prepare_direct(std::span<column_vector const> keys, std::size_t rows);
    bool combine_codes(std::span<column_vector const> keys, chunk const& rows, std::uint32_t* places) const;

    std::vector<key_domain> domains_;
    std::vector<std::uint32_t> direct_;
    std::size_t rows_since_reset_ = 0;
    bool has_given_up_ = false;
    std::vector<std::uint64_t> hashes_;
};

}  // namespace phantomdb::exec
