#pragma once

#include <phantomdb/storage/spill/layered_cursor.hpp>

#include <algorithm>

namespace phantomdb::storage {

entry_run stepping_cursor::next_run(std::string_view to, unsigned most) {
    run_.resize(std::min(most, 64U));
    return std::span<slice const>(run_).first(next_chunk(run_, to));
}

std::size_t stepping_cursor::next_chunk(std::span<slice> out, std::string_view to) {
    forget_copies();
    std::size_t count = 0;
    for (; count < out.size() && valid() && (to.empty() || key() < to) && (count == 0 || !has_many_copies()); next())
        out[count++] = copy_entry();
    return count;
}

std::size_t stepping_cursor::prev_chunk(std::span<slice> out, std::string_view from) {
    forget_copies();
    std::size_t count = 0;
    for (; count < out.size() && valid() && key() >= from && (count == 0 || !has_many_copies()); prev())
        out[count++] = copy_entry();
    return count;
}

std::unique_ptr<routed_cursor> layered_cursor::copy() const {
    auto twin = std::make_unique<layered_cursor>(*this);
    for (layer& source : twin->layers_) read_key(source);
    return twin;
}

void layered_cursor::seek(std::string_view to) { place(std::string(std::max<std::string_view>(to, from_)), true); }

void layered_cursor::seek_before(std::string_view to) {
    place(!to_.empty() && (to.empty() || to > to_) ? to_ : std::string(to), false);
}

void layered_cursor::next() {
    if (!is_forward_) return seek(std::string(key()) + '\0');
    advance();
    skip_tombstones();
}

void layered_cursor::prev() {
    if (key().empty()) {
        current_ = none;
    } else if (is_forward_) {
        seek_before(key());
    } else {
        advance();
        skip_tombstones();
    }
}

void layered_cursor::read_key(layer& source) const {
    source.is_valid = source.cursor->valid();
    if (!source.is_valid) return;
    source.key = source.cursor->key();
    source.is_valid = is_forward_ ? to_.empty() || source.key < to_ : source.key >= from_;
}

void layered_cursor::step(layer& source) const {
    if (is_forward_) source.cursor->next();
    else source.cursor->prev();
    read_key(source);
}

void layered_cursor::place(std::string const& target, bool is_forward) {
    is_forward_ = is_forward;
    current_ = none;
    for (layer& source : layers_) {
        if (is_forward) source.cursor->seek(target);
        else source.cursor->seek_before(target);
        read_key(source);
    }
    choose();
    skip_tombstones();
}

void layered_cursor::choose() {
    current_ = runner_up_ = none;
    for (std::size_t i = 0; i < layers_.size(); ++i) {
        layer& source = layers_[i];
        while (source.is_valid && (runner_up_ == none || compare(source, layers_[runner_up_]) < 0)) {
            int const order = current_ == none ? -1 : compare(source, layers_[current_]);
            if (order != 0) {
                runner_up_ = order < 0 ? std::exchange(current_, i) : i;
                break;
            }
            step(source);
        }
    }
}

void layered_cursor::advance() {
    layer& source = layers_[current_];
    step(source);
    if (!source.is_valid || (runner_up_ != none && compare(source, layers_[runner_up_]) >= 0)) choose();
}

void layered_cursor::skip_tombstones() {
    while (valid() && lsn() == tombstone) advance();
}

}  // namespace phantomdb::storage
