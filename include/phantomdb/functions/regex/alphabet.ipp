/// @file Defines how characters are divided into letters.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/regex/alphabet.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec::regex {

namespace {

/// Numbers of groups of things. Splitting gives what is inside a set numbers of its own, group by group.
class splitter {
public:
    /// Begins with the next set.
    void next() { inside_.assign(count_, none); }
    /// The number of something in this set that had the number `before`.
    std::uint32_t inside(std::uint32_t before) {
        if (before >= inside_.size()) return before;  // made for this set
        if (inside_[before] == none) inside_[before] = count_++;
        return inside_[before];
    }
    std::uint32_t count() const { return count_; }

private:
    static constexpr std::uint32_t none = ~std::uint32_t{0};
    std::uint32_t count_ = 1;
    std::vector<std::uint32_t> inside_;
};

/// Gives out new numbers, without gaps, for old ones.
class renumbering {
public:
    explicit renumbering(std::size_t count) : numbers_(count, none) {}
    std::uint32_t of(std::uint32_t before, char32_t example, std::vector<char32_t>& examples) {
        if (numbers_[before] == none) {
            numbers_[before] = static_cast<std::uint32_t>(examples.size());
            examples.push_back(example);
        }
        return numbers_[before];
    }

private:
    static constexpr std::uint32_t none = ~std::uint32_t{0};
    std::vector<std::uint32_t> numbers_;
};

/// What a set has beyond ASCII.
zones::ranges beyond_ascii(character_set const& set) {
    auto const& all = set.ranges();
    auto const from = std::partition_point(all.begin(), all.end(),
                                           [](character_range const& one) { return one.last < first_beyond_ascii; });
    zones::ranges result(from, all.end());
    if (!result.empty()) result.front().first = std::max(result.front().first, first_beyond_ascii);
    return result;
}

/// The zones of some sets; each thread remembers the last few it made.
std::shared_ptr<zones const> zones_of(std::vector<zones::ranges> sets) {
    constexpr std::size_t most = 8;
    auto& recent = per_thread<std::vector<std::shared_ptr<zones const>>>();
    auto const found = std::find_if(recent.begin(), recent.end(), [&](auto const& one) { return one->sets() == sets; });
    if (found != recent.end()) {
        std::rotate(recent.begin(), found, found + 1);
        return recent.front();
    }
    if (recent.size() == most) recent.pop_back();
    recent.insert(recent.begin(), std::make_shared<zones const>(std::move(sets)));
    return recent.front();
}

}  // namespace

zones::zones(std::vector<ranges> sets) : sets_(std::move(sets)) {
    std::vector<char32_t> borders{first_beyond_ascii};
    for (auto const& set : sets_) {
        for (auto const& range : set) {
            borders.push_back(range.first);
            if (range.last < last_character) borders.push_back(range.last + 1);
        }
    }
    std::sort(borders.begin(), borders.end());
    borders.erase(std::unique(borders.begin(), borders.end()), borders.end());
    for (char32_t border : borders) segments_.push_back({border, 0});
    splitter split;
    for (auto const& set : sets_) {
        split.next();
        auto at = segments_.begin();
        for (auto const& range : set) {
            while (at->first < range.first) ++at;
            for (; at != segments_.end() && at->first <= range.last; ++at) at->zone = split.inside(at->zone);
        }
    }
    renumbering numbers(split.count());
    for (auto& one : segments_) one.zone = numbers.of(one.zone, one.first, examples_);
    for (std::size_t i = 0; i < segments_.size() && segments_[i].first < early_.size(); ++i) {
        std::size_t const end =
            i + 1 < segments_.size() ? std::min<std::size_t>(segments_[i + 1].first, early_.size()) : early_.size();
        for (std::size_t c = segments_[i].first; c < end; ++c) early_[c] = segments_[i].zone;
    }
}

std::uint32_t zones::search(char32_t c) const {
    auto const after = std::upper_bound(segments_.begin(), segments_.end(), c,
                                        [](char32_t x, segment const& s) { return x < s.first; });
    return std::prev(after)->zone;
}

alphabet::alphabet(std::vector<character_set const*> const& sets) {
    std::vector<zones::ranges> beyond;
    for (auto const* set : sets) {
        auto ranges = beyond_ascii(*set);
        bool const divides = !ranges.empty() && ranges != zones::ranges{{first_beyond_ascii, last_character}};
        if (divides && std::find(beyond.begin(), beyond.end(), ranges) == beyond.end()) {
            beyond.push_back(std::move(ranges));
        }
    }
    zones_ = zones_of(std::move(beyond));
    by_zone_.resize(zones_->size());
    splitter split;
    for (auto const* set : sets) {
        split.next();
        for (auto const& range : set->ranges()) {
            if (range.first >= first_beyond_ascii) break;
            for (char32_t c = range.first; c <= range.last && c < first_beyond_ascii; ++c) {
                ascii_[c] = split.inside(ascii_[c]);
            }
        }
        if (set->ranges().empty() || set->ranges().back().last < first_beyond_ascii) continue;
        for (std::uint32_t zone = 0; zone < by_zone_.size(); ++zone) {
            if (set->contains(zones_->example(zone))) by_zone_[zone] = split.inside(by_zone_[zone]);
        }
    }
    renumbering numbers(split.count());
    for (char32_t c = 0; c < first_beyond_ascii; ++c) ascii_[c] = numbers.of(ascii_[c], c, examples_);
    for (std::uint32_t zone = 0; zone < by_zone_.size(); ++zone) {
        by_zone_[zone] = numbers.of(by_zone_[zone], zones_->example(zone), examples_);
    }
}

}  // namespace phantomdb::exec::regex
