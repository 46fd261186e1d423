/// @file Defines the postings of a sparsevec: one for each element, and one under the empty key with the vector's norms.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/value/packed/vectors.hpp>

#include <cmath>

namespace phantomdb::search {

struct sparse_norms {
    float squared_l2 = 0, l1 = 0;

    static sparse_norms of(packed::sparse_view elements) {
        double squares = 0, sizes = 0;
        for (std::size_t i = 0; i < elements.size(); ++i) {
            squares += double{elements[i].value} * elements[i].value;
            sizes += std::abs(elements[i].value);
        }
        return {static_cast<float>(squares), static_cast<float>(sizes)};
    }
};

inline std::string sparse_key(std::uint32_t position) { return packed::bytes_of(position, sizeof position); }

inline void sparse_keys(type_id, datum value, key_sink sink) {
    packed::sparse_view const elements(value.t);
    sink({}, std::bit_cast<std::uint64_t>(sparse_norms::of(elements)));
    for (std::size_t i = 0; i < elements.size(); ++i)
        sink(sparse_key(elements[i].position), std::bit_cast<std::uint32_t>(elements[i].value));
}

}  // namespace phantomdb::search
