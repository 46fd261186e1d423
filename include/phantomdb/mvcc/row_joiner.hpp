/// @file Defines how a view restores split rows (codec/split_row.hpp), so that its readers see only ordinary rows.
#pragma once

#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <span>
#include <string>
#include <vector>

namespace phantomdb::mvcc {

/// Appends the stored values of the keys in [from, to).
using chunk_source = function_ref<void(std::string_view from, std::string_view to, std::string& into)>;

/// A batch of rows ends when it has restored this much.
inline constexpr std::size_t most_joined_bytes = std::size_t{1} << 20;

/// Replaces a split row by the ordinary row. It leaves the value unchanged if chunks are missing or damaged, because
/// an index entry can look the same. Decoding it as a row then throws `data_corrupted`.
void join_row(std::string_view key, storage::stored_value& stored, codec::wanted_values wanted, chunk_source chunks);

/// Passes on a batch of a scan in portions, so that few restored rows are in memory at once.
class row_joiner {
public:
    std::vector<storage::slice>& begin_batch();
    bool has_more() const { return position_ < batch_.size(); }
    /// Returns between one and `most` entries, which are valid until the next call.
    std::span<storage::slice const> next(std::size_t most, codec::wanted_values wanted, chunk_source chunks);

private:
    std::vector<storage::slice> batch_;
    std::size_t position_ = 0;
    std::vector<storage::byte_pin> lent_;
};

}  // namespace phantomdb::mvcc
