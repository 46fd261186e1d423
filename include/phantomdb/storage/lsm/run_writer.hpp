/// @file Defines `run_writer`, which makes a run file from entries in order.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/storage/lsm/block.hpp>
#include <phantomdb/storage/lsm/bloom_filter.hpp>
#include <phantomdb/storage/lsm/disk_health.hpp>
#include <phantomdb/storage/lsm/pending_vector.hpp>
#include <phantomdb/storage/lsm/run_format.hpp>

#include <atomic>
#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::storage::lsm {

/// What runs of a level are made like.
struct run_style {
    block_codec codec = block_codec::lz4;
    unsigned filter_bits = 16;  ///< for each key
};
/// Upper runs are asked for every key and hold the least: more bits. The last is the largest, and rarely asked in vain.
inline constexpr run_style upper_style{block_codec::lz4, 16};
inline constexpr run_style last_style{block_codec::zstd, 10};

/// What a finished run file is known by.
struct run_record {
    std::uint64_t number = 0, bytes = 0;
    std::uint32_t checksum = 0;  ///< of its footer
};

/// What all writers of a store share.
template <env::environment Environment>
struct writing {
    Environment& environment;
    std::string const& directory;
    disk_health& health;
    write_pace<Environment>& pace;
    std::atomic<std::uint64_t>& written_bytes;
};

/// Removes its file again unless told to keep it. Used by one thread at a time.
template <env::environment Environment>
class run_writer {
public:
    /// `lowest`: no LSN added will be below.
    run_writer(writing<Environment> const& to, std::uint64_t number, run_style style, lsn_type lowest,
               std::shared_ptr<column_shapes const> shapes = nullptr)
        : to_(to),
          number_(number),
          style_(style),
          path_(env::join(to.directory, run_name(number))),
          shapes_(std::move(shapes)) {
        properties_.lowest = properties_.highest = lowest;
        file_.emplace(to_.environment.open(path_, env::open_mode::create));
    }
    run_writer(run_writer const&) = delete;
    run_writer& operator=(run_writer const&) = delete;
    ~run_writer() {
        // Once it is unknown which manifest is in force, one may name the file.
        if (kept_ || to_.health.is_poisoned()) return;
        file_.reset();
        try {
            to_.environment.remove(path_);
        } catch (std::exception const&) {
            // Nobody names the file: the next opening of the store removes it.
        }
    }

    /// `e.key` is above all before. Throws disk_full, io_error.
    void add(entry const& e) {
        PHANTOMDB_ASSERT(properties_.entries == 0 || e.key > last_added());
        PHANTOMDB_ASSERT(e.lsn >= properties_.lowest);
        if (properties_.entries == 0) properties_.least = e.key;
        if (shapes_ == nullptr || !add_to_vector(e)) add_to_block(e);
        hashes_.push_back(key_hash(e.key));
        ++properties_.entries;
        properties_.erasures += e.erased ? 1 : 0;
        properties_.entry_bytes += e.key.size() + e.value.size();
        properties_.highest = std::max(properties_.highest, e.lsn);
    }
    void add_spans(span_set spans) {
        for (erased_span const& span : spans.spans()) {
            PHANTOMDB_ASSERT(span.lsn >= properties_.lowest);
            properties_.highest = std::max(properties_.highest, span.lsn);
        }
        spans_ = std::move(spans);
    }
    bool empty() const { return properties_.entries == 0 && spans_.empty(); }
    /// Estimates the size of the file so far. Column groups count as at least 16 bytes a row, so that a limit on this
    /// size also bounds the writer's memory and time.
    std::uint64_t bytes() const {
        std::uint64_t const written = offset_ + block_.bytes();
        return group_ ? std::max(written + group_->bytes(), 16 * properties_.entries) : written;
    }

    /// Writes the rest and syncs. Throws disk_full, io_error.
    run_record finish() {
        if (!vector_.entries().empty()) end_vector({}, true, least_group_rows);
        if (block_.count() > 0) end_block({}, style_.codec);
        properties_.greatest = last_key_;
        run_footer footer;
        footer.has_groups = !directory_.empty();
        footer.number = number_;
        footer.is_sealed = static_cast<bool>(sealing_);
        footer.index = store(index_.encode(), style_.codec);
        footer.filter = store(bloom_filter::make(hashes_, style_.filter_bits), block_codec::raw);
        footer.spans = store(encode_spans(spans_), style_.codec);
        footer.properties =
            store(properties_.encode() + directory_, footer.has_groups ? style_.codec : block_codec::raw);
        std::string const end = footer.encode();
        pending_ += end;
        offset_ += end.size();
        flush();
        to_.health.sync([&] { file_->sync(); });
        return {number_, offset_, codec::crc32c(end)};
    }
    /// After `finish`, when a manifest names the file.
    void keep() { kept_ = true; }

private:
    static constexpr std::size_t write_bytes = 256 * 1024, least_group_rows = 8;

    std::string_view last_added() const {
        return vector_.entries().empty() ? std::string_view(last_key_) : vector_.entries().back().key;
    }

    void add_to_block(entry const& e) {
        if (block_.count() > 0 && block_.bytes() + e.key.size() + e.value.size() > block_bytes)
            end_block(e.key, style_.codec);
        block_.add(e, properties_.lowest);
        last_key_.assign(e.key);
    }

    /// Returns false if the entry belongs in an ordinary block. It ends the open group then.
    bool add_to_vector(entry const& e) {
        std::string const* shape = nullptr;
        bool const is_long = e.value.size() > columnar::most_row_bytes;
        if (e.key.size() >= sizeof(std::uint32_t) && !is_long) {
            auto const known = shapes_->find(codec::to_big(codec::load_fixed<std::uint32_t>(&e.key.front())));
            if (known != shapes_->end()) shape = &known->second;
        }
        if (!vector_.entries().empty() && (shape != shape_ || vector_.is_full()))
            end_vector(e.key, shape != shape_, is_long ? columnar::block_rows : least_group_rows);
        if (shape == nullptr) return false;
        if (std::exchange(shape_, shape) != shape) group_.emplace(*shape);
        vector_.add(e, !e.erased && group_->can_split(e.value));
        return true;
    }

    /// A vector begins a group only if it has `least_rows`. That is more if a long row cuts it off, because each group of an
    /// open file takes memory.
    void end_vector(std::string_view next, bool ends_group, std::size_t least_rows) {
        std::span<entry const> const entries = vector_.entries();
        if (!vector_.suits_columns(group_->rows() != 0 ? 0 : least_rows)) {
            end_group();
            for (entry const& e : entries) add_to_block(e);
            return vector_.clear();
        }
        if (block_.count() > 0) end_block(entries.front().key, style_.codec);
        for (std::size_t i = 0; i < entries.size();) {
            entry e = entries[i];
            if (!vector_.rows()[i].empty()) e.value = {};
            block_.add(e, properties_.lowest);
            if (++i % columnar::block_rows != 0 && i != entries.size()) continue;
            last_key_.assign(e.key);
            end_block(i < entries.size() ? entries[i].key : next, block_codec::zstd);
        }
        group_->add_vector(vector_.rows());
        vector_.clear();
        if (ends_group || group_->is_full()) end_group();
    }

    void end_group() {
        if (group_->rows() == 0) return;
        columnar::group_info group{0, group_->rows(), *shape_, {}};
        group.first_block = index_.size() - group.blocks();
        for (columnar::packed_piece& piece : group_->finish()) {
            if (piece.is_stored) {
                piece.info.stored_bytes = static_cast<std::uint32_t>(append(piece.bytes, piece.size, piece.codec));
                index_.extend_last(piece.info.stored_bytes);
            }
            group.pieces.push_back(piece.info);
            if (pending_.size() >= write_bytes) flush();
        }
        columnar::append_to_directory(directory_, group);
    }

    /// `next`: the key that follows, empty where there is none.
    void end_block(std::string_view next, block_codec codec) {
        std::uint32_t const count = block_.count();
        std::uint64_t const bytes = store(block_.finish(), codec);
        // The shortest key that is not below the last and below the next one.
        std::string separator = last_key_;
        if (!next.empty()) {
            std::size_t const shared = shared_prefix(last_key_, next);
            if (shared + 1 < next.size()) separator.assign(next.substr(0, shared + 1));
            if (separator <= last_key_) separator = last_key_;
        }
        index_.add(bytes, count, separator);
        block_.clear();
        if (pending_.size() >= write_bytes) flush();
    }
    /// The bytes it takes.
    std::uint64_t store(std::string_view bytes, block_codec codec) {
        return append(packed_, bytes.size(), compressor_.compress(codec, bytes, packed_));
    }
    std::uint64_t append(std::string& packed, std::size_t size, block_codec codec) {
        append_stored_trailer(packed, size, codec, number_, offset_, sealing_);
        pending_ += packed;
        offset_ += packed.size();
        return packed.size();
    }
    void flush() {
        file_->write_at(offset_ - pending_.size(), pending_);
        to_.written_bytes.fetch_add(pending_.size(), std::memory_order_relaxed);
        std::size_t const bytes = pending_.size();
        pending_.clear();
        to_.pace.wrote(bytes);
    }

    writing<Environment> const to_;
    std::uint64_t const number_;
    run_style const style_;
    std::string const path_;
    env::sealing const sealing_ = env::sealing_of(path_);
    std::optional<typename Environment::file_type> file_;
    bool kept_ = false;
    block_builder block_;
    block_compressor compressor_;
    std::string packed_, pending_, last_key_;
    std::uint64_t offset_ = 0;
    run_index index_;
    std::vector<std::uint64_t> hashes_;
    run_properties properties_;
    span_set spans_;

    std::shared_ptr<column_shapes const> const shapes_;
    std::string const* shape_ = nullptr;  // `group_` and `vector_` have this shape.
    std::optional<columnar::group_builder> group_;
    pending_vector vector_;
    std::string directory_;
};

}  // namespace phantomdb::storage::lsm
