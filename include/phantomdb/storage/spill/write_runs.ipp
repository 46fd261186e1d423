#pragma once

#include <phantomdb/storage/spill/write_runs.hpp>

namespace phantomdb::storage {

namespace {

/// Returns the first segment that does not end below `key`.
segment_sequence::const_iterator segment_for(segment_sequence const& segments, std::string_view key) {
    return std::partition_point(segments.begin(), segments.end(),
                                [key](auto const& segment) { return segment->last_key < key; });
}

bool has_segment_in(segment_sequence const& segments, std::string_view from, std::string_view to) {
    auto const segment = segment_for(segments, from);
    return segment != segments.end() && (to.empty() || (*segment)->first_key < to);
}

class segment_cursor final : public block_sequence_cursor {
public:
    segment_cursor(segment_file& file, segment_sequence const& segments) : file_(file), segments_(segments) {}

    std::unique_ptr<routed_cursor> copy() const override { return std::make_unique<segment_cursor>(*this); }
    lsn_type lsn() const override { return current().mark; }

private:
    entry_block block_for(std::string_view target) override {
        return open(static_cast<std::size_t>(segment_for(segments_, target) - segments_.begin()))
                   ? load(index_->block_for(target))
                   : entry_block();
    }
    entry_block last_block() override { return last_of(segments_.size() - 1); }
    entry_block next_block() override {
        if (number_ + 1 < index_->blocks.size()) return load(number_ + 1);
        return open(segment_ + 1) ? load(0) : entry_block();
    }
    entry_block previous_block() override { return number_ > 0 ? load(number_ - 1) : last_of(segment_ - 1); }

    entry_block last_of(std::size_t segment) { return open(segment) ? load(index_->blocks.size() - 1) : entry_block(); }
    bool open(std::size_t segment) {
        if (segment >= segments_.size()) return false;
        segment_ = segment;
        index_ = file_.index_of(*segments_[segment]);
        return true;
    }
    entry_block load(std::size_t number) {
        number_ = number;
        return file_.block_of(*segments_[segment_], index_->blocks[number]);
    }

    segment_file& file_;
    segment_sequence const& segments_;
    std::shared_ptr<segment_index const> index_;
    std::size_t segment_ = 0, number_ = 0;
};

}  // namespace

void write_runs::add(routed_cursor& source) {
    source.seek({});
    for (auto& segment : file_->write(source)) {
        std::string const end = segment->last_key + '\0';
        std::size_t target = runs_.size();
        while (target > 0 && !has_segment_in(runs_[target - 1].segments, segment->first_key, end)) --target;
        if (target == runs_.size()) runs_.emplace_back();
        segment_sequence& segments = runs_[target].segments;
        segments.insert(segment_for(segments, end), std::move(segment));
    }
    merge_newest();
}

/// The oldest run takes no part, because it has all ascending keys.
void write_runs::merge_newest() {
    constexpr std::size_t fan_in = 8;
    while (runs_.size() > fan_in && runs_[runs_.size() - fan_in].generation == runs_.back().generation) {
        std::size_t const oldest = runs_.size() - fan_in;
        layered_cursor source;
        add_layers(source, oldest);
        source.seek({});
        runs_[oldest] = {file_->write(source), runs_.back().generation + 1};
        runs_.resize(oldest + 1);
    }
}

bool write_runs::overlaps(std::string_view from, std::string_view to) const {
    return std::ranges::any_of(runs_, [&](run const& layer) { return has_segment_in(layer.segments, from, to); });
}

void write_runs::erase_span(std::string_view from, std::string_view to) {
    for (run& layer : runs_) {
        segment_sequence remaining;
        auto const rewrite = [&](std::string_view first, std::string_view end) {
            layered_cursor source(first, end);
            source.add_below(std::make_unique<segment_cursor>(*file_, layer.segments));
            source.seek(first);
            segment_sequence const parts = file_->write(source);
            remaining.insert(remaining.end(), parts.begin(), parts.end());
        };
        for (auto const& segment : layer.segments) {
            if (segment->last_key < from || (!to.empty() && segment->first_key >= to)) {
                remaining.push_back(segment);
                continue;
            }
            if (segment->first_key < from) rewrite(segment->first_key, from);
            if (!to.empty() && segment->last_key >= to) rewrite(to, segment->last_key + '\0');
        }
        layer.segments = std::move(remaining);
    }
}

std::optional<stored_value> write_runs::get(std::string_view key) const {
    for (std::size_t i = runs_.size(); i-- > 0;) {
        auto const segment = segment_for(runs_[i].segments, key);
        if (segment == runs_[i].segments.end() || (*segment)->first_key > key) continue;
        auto const index = file_->index_of(**segment);
        if (!index->may_contain(key)) continue;
        if (auto entry = file_->block_of(**segment, index->blocks[index->block_for(key)]).get(key)) return entry;
    }
    return std::nullopt;
}

void write_runs::add_layers(layered_cursor& cursor, std::size_t oldest) const {
    for (std::size_t i = runs_.size(); i-- > oldest;)
        cursor.add_below(std::make_unique<segment_cursor>(*file_, runs_[i].segments));
}

}  // namespace phantomdb::storage
