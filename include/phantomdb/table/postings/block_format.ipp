/// @file Encodes and decodes blocks of postings.
#pragma once

#include <phantomdb/table/postings/block_format.hpp>

#include <bit>

namespace phantomdb::postings {

namespace {

enum payload_form : unsigned { zero_payloads, one_payload, separate_payloads, scored_payloads };
constexpr unsigned payload_form_mask = 3, has_tails_bit = 4, gap_shift_position = 3;

payload_form payload_form_of(std::span<posting const> block) {
    auto const differs = [&](posting const& entry) { return entry.payload != block[0].payload; };
    if (std::ranges::any_of(block, differs)) return separate_payloads;
    return block[0].payload == 0 ? zero_payloads : one_payload;
}

void append_frequency(std::string& out, term_frequency frequency) {
    codec::append_varint(out, frequency.count);
    codec::append_varint(out, frequency.length);
}

[[gnu::always_inline]] inline term_frequency take_frequency(std::string_view& bytes) {
    return {static_cast<std::uint32_t>(take_number(bytes)), static_cast<std::uint32_t>(take_number(bytes))};
}

void append_row_tail(std::string& out, row_id const& row, row_id const& next) {
    std::string_view const tail = row.tail(), next_tail = next.tail();
    auto const shared = static_cast<std::size_t>(std::ranges::mismatch(tail, next_tail).in1 - tail.begin());
    codec::append_varint(out, row.size);
    codec::append_varint(out, shared);
    out += tail.substr(shared);
}

/// `row` has the size and the tail of the next row when this is called.
[[gnu::always_inline]] inline void take_row_tail(std::string_view& bytes, row_id& row, std::string& buffer,
                                                 arena& memory) {
    std::uint64_t const size = take_number(bytes), shared = take_number(bytes);
    std::uint64_t const tail_size = size - std::min<std::uint64_t>(size, row_id::head_bytes);
    if (shared > row.tail().size() || shared > tail_size || tail_size - shared > bytes.size()) throw_damaged();
    buffer.assign(row.tail().substr(0, shared)).append(bytes.substr(0, tail_size - shared));
    bytes.remove_prefix(tail_size - shared);
    row = row_id{row.head, buffer.data(), size}.copied_to(memory);
}

void encode_posting_block(std::string& out, std::span<posting const> block, bool is_scored) {
    row_id const& last = block.back().row;
    std::uint64_t gap_bits = std::uint64_t{1} << 63;
    bool has_tails = last.size > row_id::head_bytes;
    for (posting const& entry : block) {
        gap_bits |= last.head - entry.row.head;
        has_tails |= entry.row.size != last.size;
    }
    auto const shift = block.size() == 1 ? 0U : static_cast<unsigned>(std::countr_zero(gap_bits));
    payload_form const form = is_scored ? scored_payloads : payload_form_of(block);
    codec::append_varint(out, block.size());
    codec::append_varint(out, shift << gap_shift_position | (has_tails ? has_tails_bit : 0) | form);
    if (is_scored) {
        std::vector<term_frequency> frontier;
        find_frontier(block, frontier);
        codec::append_varint(out, frontier.size());
        for (term_frequency const frequency : frontier) append_frequency(out, frequency);
    }
    for (std::size_t i = block.size() - 1; i > 0; --i) {
        codec::append_varint(out, (block[i].row.head - block[i - 1].row.head) >> shift);
        if (has_tails) append_row_tail(out, block[i - 1].row, block[i].row);
    }
    if (form == zero_payloads) return;
    for (posting const& entry : form == one_payload ? block.first(1) : block) {
        if (is_scored) append_frequency(out, term_frequency::of(entry.payload));
        else codec::append_varint(out, entry.payload);
    }
}

}  // namespace

void write_blocks(std::string_view prefix, std::span<posting const> sorted, bool is_scored, entry_sink put,
                  std::size_t capacity) {
    constexpr std::size_t max_block_bytes = 4000;  // A larger value would take pages of its own.
    std::string key, value;
    while (!sorted.empty()) {
        std::size_t count = std::min(capacity, sorted.size());
        for (;; count = (count + 1) / 2) {
            value.clear();
            encode_posting_block(value, sorted.first(count), is_scored);
            if (value.size() <= max_block_bytes) break;
        }
        sorted[count - 1].row.append_to(key.assign(prefix));
        put(key, value);
        sorted = sorted.subspan(count);
    }
}

void find_frontier(std::span<posting const> scored, std::vector<term_frequency>& frontier) {
    auto const beats = [](term_frequency a, term_frequency b) { return a.count >= b.count && a.length <= b.length; };
    frontier.clear();
    for (posting const& entry : scored) {
        auto const next = term_frequency::of(entry.payload);
        if (std::ranges::any_of(frontier, [&](term_frequency other) { return beats(other, next); })) continue;
        std::erase_if(frontier, [&](term_frequency other) { return beats(next, other); });
        frontier.push_back(next);
    }
}

std::size_t block_count(std::string_view block) {
    std::uint64_t const count = take_number(block);
    if (count == 0 || count > block_capacity) throw_damaged();
    return count;
}

void read_frontier(std::string_view block, std::vector<term_frequency>& frontier) {
    take_number(block);
    if ((take_number(block) & payload_form_mask) != scored_payloads) throw_damaged();
    frontier.clear();
    for (std::uint64_t pairs = take_number(block); pairs > 0; --pairs) frontier.push_back(take_frequency(block));
}

void read_block(std::string_view block, row_id last, std::vector<posting>& out, arena& memory) {
    out.resize(block_count(block));
    take_number(block);
    std::uint64_t const flags = take_number(block), shift = flags >> gap_shift_position;
    std::uint64_t const form = flags & payload_form_mask;
    if (shift > 63) throw_damaged();
    for (std::uint64_t pairs = form == scored_payloads ? take_number(block) : 0; pairs > 0; --pairs)
        take_frequency(block);

    std::string buffer;
    row_id row = out.back().row = last.copied_to(memory);
    for (std::size_t i = out.size() - 1; i > 0; --i) {
        row.head -= take_number(block) << shift;
        if ((flags & has_tails_bit) != 0) take_row_tail(block, row, buffer, memory);
        out[i - 1].row = row;
    }
    std::uint64_t const common = form == one_payload ? take_number(block) : 0;
    for (posting& entry : out) {
        if (form == scored_payloads) entry.payload = take_frequency(block).payload();
        else entry.payload = form == separate_payloads ? take_number(block) : common;
    }
    if (!block.empty()) throw_damaged();
}

void apply_deltas(std::span<posting const> stored, std::span<delta const> changes, std::vector<posting>& out) {
    auto next = stored.begin();
    for (delta const& change : changes) {
        while (next != stored.end() && next->row < change.entry.row) out.push_back(*next++);
        if (next != stored.end() && next->row == change.entry.row) ++next;
        if (!change.is_tombstone) out.push_back(change.entry);
    }
    out.insert(out.end(), next, stored.end());
}

}  // namespace phantomdb::postings
