/// @file Defines `entry_scan`, which reads the plain entries of a GiST index.
///
/// The scan visits each combination of the scalar columns that their predicates allow, and reads the key ranges under it. A seek
/// lands on the next entry that exists, so ranges without entries cost almost nothing.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/table/search/search_predicates.hpp>

namespace phantomdb::exec {

/// The fields in [from, to). By default it holds all, and NULL too.
struct field_range {
    std::string from;
    std::optional<std::string> to;
    std::function<bool(std::string_view)> accepts;
    bool is_exact = true;

    /// `query` is a key or a range. Bounds that are too long to be stored are widened.
    static field_range of(search::key_query const& query) {
        bool const is_key = query.what == search::key_query::kind::key;
        field_range range{{},
                          {},
                          query.accepts,
                          query.is_exact && std::max(query.from.size(), query.to.size()) <= postings::max_key_bytes};
        postings::append_field(range.from, is_key ? query.from : query.from.substr(0, postings::max_key_bytes));
        std::string const end = query.to.size() > postings::max_key_bytes
                                    ? codec::prefix_end(query.to.substr(0, postings::max_key_bytes))
                                    : query.to;
        if (is_key) range.to = postings::after_fields(range.from);
        else if (!end.empty()) postings::append_field(range.to.emplace(), end);
        return range;
    }

    bool is_below(std::string_view field) const { return to && *to <= field; }
    bool is_one_field() const { return !from.empty() && to == postings::after_fields(from); }
    /// Returns the end of the keys that continue `prefix` with such a field.
    std::string end_after(std::string const& prefix) const {
        return to ? prefix + *to : postings::after_fields(prefix);
    }
    void intersect(field_range const& other) {
        from = std::max(from, other.from);
        if (!to || other.is_below(*to)) to = other.to;
    }
};

/// Borrows the predicates.
class entry_scan {
public:
    explicit entry_scan(search_predicates& predicates) : predicates_(predicates) {
        for (std::size_t i = 0; i < predicates.index.columns.size(); ++i) {
            if (predicates.index.columns[i].storage == search::key_storage::scalar)
                scalars_.emplace_back(i, field_range());
        }
    }

    /// Applies a test of a scalar column to all later scans. Returns whether that decides the test.
    bool narrow(plan::search_step const& test) {
        using enum search::key_query::kind;
        search::key_query const query = predicates_.query_of(test);
        is_empty_ |= query.what == any_of && query.children.empty();
        if (query.what != key && query.what != range) return false;
        field_range const allowed = field_range::of(query);
        for (auto& [column, fields] : scalars_) {
            if (column == static_cast<std::size_t>(test.key)) fields.intersect(allowed);
        }
        return allowed.is_exact && !allowed.accepts;
    }

    /// Calls `visit` with each allowed start of a column's entries, and a scan that has skipped none of them within
    /// `hull`. Returns false as soon as `visit` does.
    bool each_prefix(std::size_t column, field_range const& hull,
                     function_ref<bool(std::string const&, postings::seekable_scan&)> visit) const {
        if (is_empty_) return true;
        std::string start = store_key(predicates_.source.index, postings::section::entries) + static_cast<char>(column);
        auto open = scalars_.begin();
        for (; open != scalars_.end() && open->second.is_one_field(); ++open) start += open->second.from;
        field_range const& bounds = open == scalars_.end() ? hull : open->second;
        postings::seekable_scan entries(predicates_.source.view, start + bounds.from, bounds.end_after(start));
        for (std::string prefix; entries.is_valid(); entries.seek(postings::after_fields(prefix))) {
            check_cancelled();
            prefix = start;
            bool is_allowed = true;
            for (auto scalar = open; is_allowed && scalar != scalars_.end(); ++scalar) {
                std::string_view const field = field_after(prefix, entries.key());
                is_allowed = field >= scalar->second.from && !scalar->second.is_below(field);
                prefix += field;
            }
            if (is_allowed && !visit(prefix, entries)) return false;
        }
        return true;
    }

    /// Calls `visit` for each entry in the ranges, so a row may come several times. `is_certain` is false if the entry's key was
    /// too long for `accepts`, or made it fail. Returns false as soon as `visit` does.
    using row_visitor = function_ref<bool(std::string_view row, bool is_certain)>;
    bool each_row(std::size_t column, std::vector<field_range> ranges, row_visitor visit) const {
        if (ranges.empty()) return true;
        std::ranges::sort(ranges, {}, &field_range::from);
        field_range hull{ranges[0].from, ranges[0].to, {}};
        for (field_range const& range : ranges) {
            if (!range.to || hull.is_below(*range.to)) hull.to = range.to;
        }
        return each_prefix(column, hull, [&](std::string const& prefix, postings::seekable_scan& entries) {
            for (std::size_t i = 0; i < ranges.size(); ++i) {
                if (i > 0 && !ranges[i - 1].is_below(ranges[i].from)) entries.restart(prefix + ranges[i].from);
                if (!read_range(entries, prefix, ranges[i], visit)) return false;
            }
            return true;
        });
    }

    static std::string_view field_after(std::string_view prefix, std::string_view key) {
        return key.substr(prefix.size(), postings::skip_field(key, prefix.size()) - prefix.size());
    }

private:
    static bool read_range(postings::seekable_scan& entries, std::string const& prefix, field_range const& range,
                           row_visitor visit) {
        std::string key;
        while (entries.is_valid() && entries.key().starts_with(prefix)) {
            check_cancelled();
            std::string_view const field = field_after(prefix, entries.key());
            if (range.is_below(field)) break;
            if (field < range.from) {
                entries.seek(prefix + range.from);
                continue;
            }
            if (range.accepts) postings::decode_field(field, key);
            bool is_certain = key.size() <= postings::max_key_bytes;
            bool is_match = true;
            try {
                is_match = !range.accepts || !is_certain || range.accepts(key);
            } catch (error const& failure) {
                // The recheck raises a data error again, unless a policy hides the row.
                if (!failure.code.view().starts_with("22")) throw;
                is_certain = false;
            }
            if (is_match && !visit(entries.key().substr(prefix.size() + field.size()), is_certain)) return false;
            entries.next();
        }
        return true;
    }

    search_predicates& predicates_;
    std::vector<std::pair<std::size_t, field_range>> scalars_;
    bool is_empty_ = false;
};

}  // namespace phantomdb::exec
