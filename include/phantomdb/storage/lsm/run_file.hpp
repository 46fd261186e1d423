/// @file Defines `run_file`, an open run: index and filter in memory, blocks through the cache.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/storage/columnar/row_assembly.hpp>
#include <phantomdb/storage/lsm/block_cache.hpp>
#include <phantomdb/storage/lsm/bloom_filter.hpp>
#include <phantomdb/storage/lsm/run_format.hpp>
#include <phantomdb/storage/lsm/run_writer.hpp>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <utility>

namespace phantomdb::storage::lsm {

/// Const use from any thread. The cache and the counter must outlive it.
template <env::environment Environment>
class run_file {
public:
    /// Reads all but the blocks. Throws data_corrupted (also where the file is not the one of `record`),
    /// feature_not_supported, io_error.
    run_file(Environment& environment, std::string const& directory, run_record const& record, block_cache& cache,
             std::atomic<std::uint64_t>& read_bytes)
        : record_(record),
          path_(env::join(directory, run_name(record.number))),
          file_(environment.open(path_, env::open_mode::read)),
          cache_(cache),
          read_bytes_(read_bytes) {
        std::uint64_t const size = file_.size();
        if (size != record.bytes) {
            throw damaged_file(
                path_, std::min(size, record.bytes),
                "It has " + std::to_string(size) + " bytes and should have " + std::to_string(record.bytes) + ".");
        }
        std::string footer(std::min<std::uint64_t>(size, footer_bytes), '\0');
        read(size - footer.size(), footer);
        run_footer const f = run_footer::decode(footer, path_, size, record.number, static_cast<bool>(sealing_));
        std::uint64_t offset = size - footer_bytes;
        if (codec::crc32c(footer) != record.checksum) throw damaged_file(path_, offset, "This is another run.");
        offset -= f.properties;
        unpacked const properties = part(offset, f.properties);
        std::string_view group_directory = properties.view();
        if (!properties_.take(group_directory) || group_directory.empty() == f.has_groups ||
            !columnar::decode_directory(group_directory, groups_))
            throw wrong(offset, "The properties");
        offset -= f.spans;
        if (!decode_spans(part(offset, f.spans).view(), spans_)) throw wrong(offset, "The erased spans");
        for (erased_span const& span : spans_.spans()) {
            if (span.lsn < properties_.lowest || span.lsn > properties_.highest)
                throw wrong(offset, "The erased spans");
        }
        offset -= f.filter;
        unpacked const filter = part(offset, f.filter);
        if (!filter_.open(std::string(filter.view()))) throw wrong(offset, "The filter");
        offset -= f.index;
        if (!index_.decode(part(offset, f.index).view(), offset, properties_.entries)) throw wrong(offset, "The index");
        if (index_.size() > 0 && index_.last(index_.size() - 1) != properties_.greatest)
            throw wrong(offset, "The index");
        // The slots of the blocks are followed by those of the key blocks, and then by those of the pieces.
        std::size_t slot_count = groups_.empty() ? index_.size() : 2 * index_.size();
        for (columnar::group_info const& group : groups_) {
            if (!matches_index(group)) throw wrong(offset, "The index");
            first_piece_slots_.push_back(std::exchange(slot_count, slot_count + group.pieces.size()));
        }
        slots_.emplace_back(slot_count);
    }
    run_file(run_file const&) = delete;
    run_file& operator=(run_file const&) = delete;
    ~run_file() { cache_.retire(std::move(slots_)); }

    run_record const& record() const { return record_; }
    run_properties const& properties() const { return properties_; }
    run_index const& index() const { return index_; }
    span_set const& spans() const { return spans_; }
    std::string const& path() const { return path_; }
    std::uint64_t memory_bytes() const {
        std::size_t const slot_count = slots_.front().size(),
                          pieces = groups_.empty() ? 0 : slot_count - 2 * index_.size();
        return index_.memory_bytes() + filter_.bytes() + slot_count * sizeof(block_slot) +
               pieces * sizeof(columnar::piece_info);
    }

    /// Block `i`, from the cache or the file. Throws data_corrupted, feature_not_supported, io_error.
    pinned_block get(std::size_t i) const {
        if (columnar::group_info const* const group = group_of(i)) return assembled_block(*group, i);
        return cache_.get(slots_.front()[i], [&] { return load(i); });
    }

    std::vector<columnar::group_info> const& groups() const { return groups_; }
    /// Returns the first group that has block `i` or a later one, or null.
    columnar::group_info const* group_from(std::size_t i) const {
        auto const group = std::ranges::partition_point(
            groups_, [i](columnar::group_info const& earlier) { return earlier.first_block + earlier.blocks() <= i; });
        return group == groups_.end() ? nullptr : &*group;
    }
    /// Returns null for an ordinary block.
    columnar::group_info const* group_of(std::size_t i) const {
        columnar::group_info const* const group = group_from(i);
        return group != nullptr && group->first_block <= i ? group : nullptr;
    }
    /// Returns block `i` of a group as it is stored, without the values of its rows.
    pinned_block key_block(std::size_t i) const {
        return cache_.get(slots_.front()[index_.size() + i], [&] { return load(i); });
    }
    /// The result has no content if the piece is not stored.
    pinned_block piece(columnar::group_info const& group, std::size_t number) const {
        if (group.pieces[number].stored_bytes == 0) return {};
        std::size_t const slot = first_piece_slots_[static_cast<std::size_t>(&group - groups_.data())] + number;
        return cache_.get(slots_.front()[slot], [&] { return load_piece(group, number); });
    }

    /// What the run has about `key`, whose hash is given; `held` keeps the bytes.
    std::optional<entry> find(std::string_view key, std::uint64_t hash, pinned_block& held) const {
        if (!filter_.may_hold(hash)) return std::nullopt;
        std::size_t const i = index_.find(key);
        if (i == index_.size()) return std::nullopt;
        held = get(i);
        std::uint32_t const at = held.content->lower_bound(key);
        if (at == held.content->count()) return std::nullopt;
        entry const e = held.content->at(at);
        if (e.key != key) return std::nullopt;
        return e;
    }

    /// The keys of block `i` are in [block_begin(i), block_begin(i + 1)).
    std::string block_begin(std::size_t i) const {
        return i == 0 ? properties_.least : std::string(index_.last(i - 1)) + '\0';
    }

    /// False: the filter says that `key` is not there.
    bool may_hold(std::string_view key) const { return filter_.may_hold(key_hash(key)); }

    /// Returns the end of the blocks from `first` on that `read_blocks` should read together.
    std::size_t end_of_batch(std::size_t first) const {
        constexpr std::size_t batch_bytes = std::size_t{128} << 10;
        constexpr std::size_t vector_blocks = columnar::vector_rows / columnar::block_rows;
        columnar::group_info const* const group = group_from(first);
        if (group != nullptr && group->first_block <= first) {
            std::size_t const vector = (first - group->first_block) / vector_blocks;
            return group->first_block + std::min((vector + 1) * vector_blocks, group->blocks());
        }
        std::size_t const limit = group != nullptr ? group->first_block : index_.size();
        std::size_t last = std::min(first + 1, limit);
        while (last < limit && index_.offset(last + 1) - index_.offset(first) <= batch_bytes) ++last;
        return last;
    }

    /// Reads blocks [first, last) past the cache, and gives each to `use(block)`. They must not go beyond `end_of_batch`.
    template <class Use>
    void read_blocks(std::size_t first, std::size_t last, Use&& use) const {
        if (columnar::group_info const* const group = group_of(first)) {
            std::vector<block> pieces;
            auto const loaded = pieces_for(*group, first, [&](std::size_t number) {
                return pieces.emplace_back(load_piece(*group, number)).bytes();
            });
            for (std::size_t i = first; i < last; ++i) use(assemble(*group, i, loaded));
            return;
        }
        std::uint64_t const begin = index_.offset(first);
        std::string bytes(index_.offset(last) - begin, '\0');
        read(begin, bytes);
        for (std::size_t i = first; i < last; ++i) {
            std::uint64_t const from = index_.offset(i);
            use(parse(i, std::string_view(bytes).substr(from - begin, index_.offset(i + 1) - from)));
        }
    }

private:
    bool matches_index(columnar::group_info const& group) const {
        std::size_t const end = group.first_block + group.blocks();
        if (end > index_.size()) return false;
        for (std::size_t i = group.first_block; i < end; ++i) {
            std::size_t const rows_left = group.rows - (i - group.first_block) * columnar::block_rows;
            if (index_.entries_before(i + 1) - index_.entries_before(i) != std::min(rows_left, columnar::block_rows))
                return false;
        }
        return group.piece_bytes() < index_.offset(end) - index_.offset(end - 1);
    }
    std::uint64_t offset_of_pieces(columnar::group_info const& group) const {
        return index_.offset(group.first_block + group.blocks()) - group.piece_bytes();
    }

    block load_piece(columnar::group_info const& group, std::size_t number) const {
        columnar::piece_info const& info = group.pieces[number];
        std::uint64_t const offset = offset_of_pieces(group) + info.offset;
        unpacked stored = part(offset, info.stored_bytes);
        columnar::loaded_piece loaded = columnar::load_piece(info, {std::move(stored.bytes), stored.size});
        if (loaded.bytes == nullptr) throw wrong(offset, "A column");
        return {std::move(loaded.bytes), loaded.size};
    }

    /// Returns the pieces that `columnar::assemble_rows` needs for block `i`. `read_piece` loads one and keeps it.
    std::vector<char const*> pieces_for(columnar::group_info const& group, std::size_t i,
                                        function_ref<char const*(std::size_t)> read_piece) const {
        std::size_t const vector = (i - group.first_block) * columnar::block_rows / columnar::vector_rows;
        std::vector<char const*> loaded;
        for (std::size_t column = 0; column <= group.shape.size(); ++column) {
            for (std::size_t const number : {group.piece_number(column, vector), group.dictionary_number(column)})
                loaded.push_back(group.pieces[number].stored_bytes != 0 ? read_piece(number) : nullptr);
        }
        return loaded;
    }

    block assemble(columnar::group_info const& group, std::size_t i, std::span<char const* const> loaded) const {
        block const keys = load(i);
        block_builder builder;
        columnar::assemble_rows(group, i - group.first_block, loaded, [&](std::string_view row) {
            entry e = keys.at(builder.count());
            if (!row.empty()) e.value = row;
            builder.add(e, properties_.lowest);
        });
        std::string const& bytes = builder.finish();
        auto copy = std::make_unique_for_overwrite<char[]>(bytes.size());
        std::ranges::copy(bytes, copy.get());
        block rows;
        if (!rows.open(std::move(copy), bytes.size(), properties_.lowest)) throw wrong(index_.offset(i), "A block");
        return rows;
    }

    [[gnu::noinline]] pinned_block assembled_block(columnar::group_info const& group, std::size_t i) const {
        block_slot& slot = slots_.front()[i];
        if (pinned_block cached = cache_.find(slot); cached.content != nullptr) return cached;
        std::vector<pinned_block> pins;
        auto const loaded = pieces_for(
            group, i, [&](std::size_t number) { return pins.emplace_back(piece(group, number)).content->bytes(); });
        return cache_.get(slot, [&] { return assemble(group, i, loaded); });
    }

    block load(std::size_t i) const {
        auto& stored =
            per_thread<std::string, struct stored_block>();  // so that the memory of one read serves the next
        std::uint64_t end = index_.offset(i + 1);
        if (columnar::group_info const* const group = group_of(i)) end = std::min(end, offset_of_pieces(*group));
        stored.resize(end - index_.offset(i));
        read(index_.offset(i), stored);
        block made = parse(i, stored);
        if (stored.capacity() > 4 * block_bytes) std::string().swap(stored);
        return made;
    }

    block parse(std::size_t i, std::string_view stored) const {
        std::uint64_t const offset = index_.offset(i);
        unpacked raw = unpack(stored, path_, record_.number, offset, sealing_);
        block made;
        if (!made.open(std::move(raw.bytes), raw.size, properties_.lowest)) throw wrong(offset, "A block");
        // That the block is where the index says is what searches rely on.
        std::uint32_t const count = made.count();
        if (count != index_.entries_before(i + 1) - index_.entries_before(i) || made.key(count - 1) > index_.last(i) ||
            (i > 0 && made.key(0) <= index_.last(i - 1))) {
            throw wrong(offset, "A block");
        }
        return made;
    }
    unpacked part(std::uint64_t offset, std::uint64_t bytes) const {
        std::string stored(bytes, '\0');
        read(offset, stored);
        return unpack(stored, path_, record_.number, offset, sealing_);
    }
    void read(std::uint64_t offset, std::string& into) const {
        if (read_or_report(path_, offset, [&] { return file_.read_at(offset, into); }) != into.size())
            throw damaged_file(path_, offset, "The file is cut short.");
        read_bytes_.fetch_add(into.size(), std::memory_order_relaxed);
    }
    file_damage wrong(std::uint64_t offset, char const* what) const {
        return damaged_file(path_, offset, std::string(what) + " cannot be read.");
    }

    run_record const record_;
    std::string const path_;
    env::sealing const sealing_ = env::sealing_of(path_);
    typename Environment::file_type file_;
    block_cache& cache_;
    std::atomic<std::uint64_t>& read_bytes_;
    run_properties properties_;
    run_index index_;
    bloom_filter filter_;
    span_set spans_;
    std::vector<columnar::group_info> groups_;
    std::vector<std::size_t> first_piece_slots_;  // There is one for each group.
    mutable std::list<block_cache::slot_list>
        slots_;  // one; in a list, so that the cache can take it over without memory
};

}  // namespace phantomdb::storage::lsm
