/// @file Defines which keys a document needs in order to match the filter of a collection.
///
/// A path enters arrays at any step, so the query fixes the names and the value of a key, but not its arrays.
#pragma once

#include <phantomdb/functions/documents/implied_equalities.hpp>
#include <phantomdb/functions/search/document_position.hpp>
#include <phantomdb/functions/search/query_parts.hpp>

namespace phantomdb::search {

/// The logic with which `documents::implied_equalities` builds a key query.
class equality_keys {
public:
    explicit equality_keys(document_format format) : format_(format) {}

    static key_query always() { return key_query::everything(); }
    static key_query all(std::size_t count, auto const& part) { return conjunction(parts(count, part)); }
    static key_query any(std::size_t count, auto const& part) { return disjunction(parts(count, part)); }

    key_query equality(std::string_view path, std::string_view word, document_view operand) const {
        constexpr std::size_t max_streamed_values = 8;
        std::vector<document_position> const ends = positions_of(path);
        std::size_t const count = word == "$in" ? operand.size() : 1;
        bool const streams = count <= max_streamed_values && ends.size() == 1 && ends[0].is_exact();
        return any(count, [&](std::size_t i) {
            document_view const value = word == "$in" ? operand.element(i) : operand;
            if (streams && value.is_scalar()) return streamed_scalar(ends[0], value);
            return any(ends.size(), [&](std::size_t k) {
                std::vector<key_query> leaves;
                add_leaves(ends[k], value, leaves);
                return conjunction(std::move(leaves));
            });
        });
    }

private:
    static std::vector<key_query> parts(std::size_t count, function_ref<key_query(std::size_t)> part) {
        std::vector<key_query> queries;
        queries.reserve(count);
        for (std::size_t i = 0; i < count; ++i) {
            check_cancelled();
            queries.push_back(part(i));
        }
        return queries;
    }

    /// A number is either a member's name, or a position in an array, which adds no name.
    std::vector<document_position> positions_of(std::string_view path) const {
        std::vector<document_position> ends{document_position(format_)};
        for (; !path.empty(); path = documents::split_path(path).second) {
            std::string_view const step = documents::split_path(path).first;
            for (std::size_t i = 0, size = ends.size(); i < size; ++i) {
                if (documents::array_place(step)) ends.push_back(ends[i].member(step));
                else ends[i] = ends[i].member(step);
            }
        }
        return ends;
    }

    /// A range is read completely, whereas a key's rows stream. So the value itself and the element of an array get keys
    /// of their own. The keys with an array earlier in the path lie between those two.
    static key_query streamed_scalar(document_position const& end, document_view scalar) {
        std::string plain;
        end.write_leaf(plain, scalar);
        std::string const element = plain + std::string(end.element().arrays());
        return disjunction({key_query::key(plain), key_query::range(plain + '\0', element), key_query::key(element)});
    }

    /// `max_document_depth` bounds the recursion.
    static void add_leaves(document_position const& position, document_view value, std::vector<key_query>& leaves) {
        constexpr std::size_t max_leaves = 8;
        if (value.size() == 0) {
            std::string prefix;
            position.write_leaf(prefix, value);
            leaves.push_back(keys_with_prefix(prefix));
        }
        for (std::size_t i = 0; i < value.size() && leaves.size() < max_leaves; ++i) {
            if (value.is_array()) add_leaves(position, value.element(i), leaves);
            else add_leaves(position.member(value.key(i)), value.member(i), leaves);
        }
    }

    document_format format_;
};

/// Returns an inexact query for `phantom.has_values`. Throws as `documents::check_filter` does.
inline key_query filter_query(document_view filter, document_format format) {
    documents::check_filter(filter);
    return documents::implied_equalities(equality_keys(format)).of_filter(filter).inexact();
}

}  // namespace phantomdb::search
