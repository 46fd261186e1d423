/// @file Defines `entry_block`, some sorted entries of a write set, and a cursor over a sequence of such blocks.
///
/// Staged commits store these bytes, so they are part of the disk format:
///
///     entry   u8 mark (0: erased) · varint key length · key · varint value length · value
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/byte_pin.hpp>
#include <phantomdb/storage/spill/layered_cursor.hpp>

#include <algorithm>

namespace phantomdb::storage {

/// A counted reference to an immutable block in memory, or to none. Any thread may copy it.
class entry_block {
public:
    struct entry {
        std::string_view key, value;
        lsn_type mark = 0;
    };

    static void append(std::string& block, entry const& item) {
        block += static_cast<char>(item.mark);
        codec::append_bytes(block, item.key);
        codec::append_bytes(block, item.value);
    }

    /// Takes the first entry off `block`. Throws `data_corrupted`.
    static entry take(std::string_view& block) {
        entry item;
        if (!block.empty()) {
            item.mark = static_cast<unsigned char>(block.front());
            block.remove_prefix(1);
        }
        if (!codec::take_bytes(block, item.key) || !codec::take_bytes(block, item.value))
            raise(errc::data_corrupted, "a block of a large transaction is damaged");
        return item;
    }

    entry_block() = default;
    explicit entry_block(std::string bytes) {
        auto block = std::make_unique<content>();
        block->on_unpinned = [](pinned_bytes* last) { delete static_cast<content*>(last); };
        block->bytes = std::move(bytes);
        std::string_view rest = block->bytes;
        block->entries.reserve(64);
        do block->entries.push_back(take(rest));
        while (!rest.empty());
        pin_ = byte_pin(*block.release());
    }

    explicit operator bool() const { return static_cast<bool>(pin_); }
    std::vector<entry> const& entries() const { return static_cast<content const*>(pin_.get())->entries; }

    std::size_t lower_bound(std::string_view key) const {
        return static_cast<std::size_t>(std::ranges::lower_bound(entries(), key, {}, &entry::key) - entries().begin());
    }

    /// The result has the mark as its LSN, and keeps the block alive.
    std::optional<stored_value> get(std::string_view key) const {
        std::size_t const position = lower_bound(key);
        if (position == entries().size() || entries()[position].key != key) return std::nullopt;
        return stored_value{entries()[position].value, entries()[position].mark, pin_};
    }

private:
    struct content : pinned_bytes {
        std::string bytes;
        std::vector<entry> entries;
    };

    byte_pin pin_;
};

/// A derived class finds the blocks. Each of its functions returns no block if there is none.
class block_sequence_cursor : public stepping_cursor {
public:
    bool valid() const final { return static_cast<bool>(block_); }
    std::string_view key() const final { return current().key; }
    std::string_view value() const final { return current().value; }

    void seek(std::string_view to) final {
        if (enter(to) && position_ == block_.entries().size()) start_of(next_block());
    }
    void seek_before(std::string_view to) final {
        if (!to.empty() && enter(to)) prev();
        else end_of(last_block());
    }
    void next() final {
        if (++position_ == block_.entries().size()) start_of(next_block());
    }
    void prev() final {
        if (position_-- == 0) end_of(previous_block());
    }

protected:
    entry_block::entry const& current() const { return block_.entries()[position_]; }

    /// The blocks before the result have only smaller keys than `target`, and those behind it only greater ones.
    virtual entry_block block_for(std::string_view target) = 0;
    virtual entry_block last_block() = 0;
    virtual entry_block next_block() = 0;
    virtual entry_block previous_block() = 0;

private:
    bool enter(std::string_view target) {
        entry_block block = block_for(target);
        position_ = block ? block.lower_bound(target) : 0;
        block_ = std::move(block);
        return valid();
    }
    void start_of(entry_block block) {
        block_ = std::move(block);
        position_ = 0;
    }
    void end_of(entry_block block) {
        block_ = std::move(block);
        position_ = block_ ? block_.entries().size() - 1 : 0;
    }

    entry_block block_;
    std::size_t position_ = 0;
};

}  // namespace phantomdb::storage
