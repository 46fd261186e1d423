#pragma once

#include <phantomdb/exec/vector/join/column_store.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace {

/// Adds `count` elements, and returns the first of them.
template <class Element>
Element* extended_by(std::vector<Element>& elements, std::size_t count) {
    elements.resize(elements.size() + count);
    return elements.data() + elements.size() - count;
}

}  // namespace

column_vector gather_rows(column_vector const& from, std::span<std::uint16_t const> rows, column_buffer& out) {
    if (from.stride == 0) return from;
    auto const copy = [rows](auto const* source, auto* target) {
        for (std::size_t i = 0; i < rows.size(); ++i) target[i] = source[rows[i]];
        return target;
    };
    column_vector gathered = from;
    if (from.nulls != nullptr) gathered.nulls = copy(from.nulls, out.nulls());
    if (from.is_narrow()) gathered.words = copy(from.words, out.words());
    else if (from.is_dictionary()) gathered.codes = copy(from.codes, out.codes());
    else gathered.values = copy(from.values, out.values());
    return gathered;
}

column_store::column_store(std::span<sql_type const> types) {
    columns_.reserve(types.size());
    for (sql_type const type : types) {
        physical const kind = physical_of(type.id);
        if (kind == physical::integer || kind == physical::floating || kind == physical::numeric)
            columns_.push_back({narrow_vector(type, nullptr, nullptr, kind == physical::numeric ? 0 : -1, 0)});
        else columns_.push_back({column_vector{.type = type, .dictionary_id = new_dictionary_id()}});
    }
}

std::size_t column_store::peak_bytes() const {
    std::size_t bytes = text_.reserved(), largest = 0;
    for (stored_column const& stored : columns_) {
        std::size_t const own =
            stored.words.capacity() * sizeof(std::int64_t) + stored.values.capacity() * sizeof(datum);
        bool const may_grow = size_ + chunk_capacity > std::max(stored.words.capacity(), stored.values.capacity());
        bytes += (own + stored.nulls.capacity()) * (may_grow ? 2 : 1);
        largest = std::max(largest, own);
    }
    return bytes + largest;
}

void column_store::append(std::span<column_vector const> vectors, std::span<std::size_t const> positions,
                          chunk const& rows) {
    if (size_ + rows.count >= no_row)
        raise(errc::program_limit_exceeded, "the inner side of a hash join has more than 4294967294 rows in memory");
    for (std::size_t number = 0; number < columns_.size(); ++number) {
        stored_column& target = columns_[number];
        column_vector const& from = vectors[positions.empty() ? number : positions[number]];
        append_nulls(target, from, rows);
        if (!target.all.is_narrow() || !append_words(target, from, rows)) append_values(target, from, rows);
    }
    size_ += rows.count;
}

void column_store::append_nulls(stored_column& target, column_vector const& from, chunk const& rows) const {
    if (target.nulls.empty()) {
        bool has_nulls = false;
        for (std::size_t i = 0; from.nulls != nullptr && i < rows.count; ++i)
            has_nulls |= is_null_at(from, rows.row(i));
        if (!has_nulls) return;
        target.nulls.resize(size_);
    }
    std::uint8_t* out = extended_by(target.nulls, rows.count);
    detail::each_row(rows.selection, rows.count, [&](std::size_t row) { *out++ = is_null_at(from, row) ? 1 : 0; });
    target.all.nulls = target.nulls.data();
}

bool column_store::append_words(stored_column& target, column_vector const& from, chunk const& rows) {
    column_vector& all = target.all;
    std::size_t const old_size = target.words.size();
    std::int64_t* out = extended_by(target.words, rows.count);
    all.words = target.words.data();
    // The bound is 0 until the first value comes, which sets the scale.
    if (from.is_narrow() && (from.scale == all.scale || all.bound == 0)) {
        detail::each_row(rows.selection, rows.count,
                         [&out, words = from.words](std::size_t row) { *out++ = words[row]; });
        all.scale = from.scale;
        all.bound = std::max({all.bound, from.bound, std::uint64_t{1}});
        return true;
    }
    for (std::size_t i = 0; i < rows.count; ++i) {
        nullable_datum const cell = cell_at(from, rows.row(i));
        if (cell.null) continue;
        out[i] = cell.value.i;
        if (all.scale >= 0) {
            numeric const number = cell.value.n;
            out[i] = static_cast<std::int64_t>(number.coefficient());
            if (all.bound == 0 && number.is_short()) all.scale = static_cast<std::int8_t>(number.tag());
            if (number.tag() != all.scale || out[i] != number.coefficient()) {
                target.words.resize(old_size);
                return false;
            }
        }
        all.bound = std::max(all.bound, magnitude_bits(out[i]) + 1);
    }
    return true;
}

void column_store::append_values(stored_column& target, column_vector const& from, chunk const& rows) {
    column_vector& all = target.all;
    if (all.is_narrow()) {
        for (std::size_t row = 0; row < size_; ++row) target.values.push_back(value_at(all, row));
        target.words = std::vector<std::int64_t>();
        all = {nullptr, all.nulls, 1, all.type};
    }
    datum* out = extended_by(target.values, rows.count);
    all.values = target.values.data();
    detail::each_row(rows.selection, rows.count, [&](std::size_t row) {
        *out++ = is_null_at(from, row) ? datum{numeric()} : kept_in(text_, all.type.id, value_at(from, row));
    });
}

chunk column_store::chunk_at(std::size_t first) const {
    chunk rows{{}, nullptr, std::min(chunk_capacity, size_ - first)};
    for (stored_column const& stored : columns_) rows.columns.push_back(from_row(stored.all, first));
    return rows;
}

column_vector column_store::gather(std::size_t number, std::span<std::uint32_t const> rows,
                                   std::uint16_t const* targets, bool may_lack_rows, column_buffer& out) const {
    constexpr std::size_t most_dictionary_rows = std::size_t{1} << 15;
    column_vector gathered = column(number);
    if (size_ == 0) return null_vector(gathered.type);
    auto const fill = [=](auto* target, auto const element_of) {
        if (targets == nullptr) {
            for (std::size_t i = 0; i < rows.size(); ++i) target[i] = element_of(rows[i]);
        } else {
            for (std::size_t i = 0; i < rows.size(); ++i) target[targets[i]] = element_of(rows[i]);
        }
        return target;
    };
    auto const present = [](std::uint32_t row) { return row == no_row ? 0 : row; };
    if (gathered.nulls != nullptr || may_lack_rows) {
        gathered.nulls = fill(out.nulls(), [nulls = gathered.nulls](std::uint32_t row) -> std::uint8_t {
            return row == no_row || (nulls != nullptr && nulls[row] != 0) ? 1 : 0;
        });
    }
    if (gathered.is_narrow()) {
        gathered.words =
            fill(out.words(), [=, words = gathered.words](std::uint32_t row) { return words[present(row)]; });
    } else if (physical_of(gathered.type.id) == physical::text && size_ <= most_dictionary_rows) {
        auto const code_of = [=](std::uint32_t row) { return static_cast<std::uint16_t>(present(row)); };
        return dictionary_vector(gathered.type, gathered.values, size_, gathered.dictionary_id,
                                 fill(out.codes(), code_of), gathered.nulls);
    } else {
        gathered.values =
            fill(out.values(), [=, values = gathered.values](std::uint32_t row) { return values[present(row)]; });
    }
    return gathered;
}

}  // namespace phantomdb::exec
