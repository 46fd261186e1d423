/// @file Defines `vector`, the column type of embeddings, and `vector_index`.
#pragma once

#include <phantomdb/schema/search_options.hpp>

#include <array>
#include <span>

namespace phantomdb {

namespace detail {

/// Throws `data_exception` unless there are exactly `into.size()` finite elements. It then changes nothing.
void assign_vector(std::span<float> into, std::string_view elements);

}  // namespace detail

/// A SQL `vector(N)`. It is an immutable value whose elements are finite, and are zero by default.
template <std::size_t N>
class vector {
    static_assert(N >= 1 && N <= max_dimensions(type_id::vector), "phantomdb: a vector has 1 to 16000 dimensions");

public:
    vector() = default;
    /// Throws `data_exception` for NaN, for infinity, and for a size other than `N`.
    explicit vector(std::span<float const> elements) {
        detail::assign_vector(elements_, {reinterpret_cast<char const*>(elements.data()), elements.size_bytes()});
    }
    template <std::size_t M>
    vector(std::array<float, M> const& elements) : vector(std::span<float const>(elements)) {
        static_assert(M == N, "phantomdb: the number of elements differs from the dimensions of the vector");
    }
    template <class... Numbers>
        requires(sizeof...(Numbers) > 0 && (std::is_arithmetic_v<Numbers> && ...))
    explicit(sizeof...(Numbers) == 1) vector(Numbers... elements)
        : vector(std::array{static_cast<float>(elements)...}) {}

    static constexpr std::size_t size() { return N; }
    float const* data() const { return elements_.data(); }
    float const* begin() const { return data(); }
    float const* end() const { return data() + N; }
    float operator[](std::size_t i) const { return elements_[i]; }

    friend bool operator==(vector const&, vector const&) = default;

private:
    friend column_type<vector>;

    std::array<float, N> elements_{};
};

template <std::size_t N>
struct column_type<vector<N>> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::vector, N};
    static datum to_datum(vector<N> const& value, std::string*) {
        return datum{std::string_view(reinterpret_cast<char const*>(value.data()), N * sizeof(float))};
    }
    static vector<N> from_datum(datum raw) {
        vector<N> value;
        detail::assign_vector(value.elements_, raw.t);
        return value;
    }
};

template <std::int32_t Dimensions>
struct detail::modified_cpp_type<type_id::vector, Dimensions> {
    static_assert(Dimensions > 0, "phantomdb: the dimensions of a selected vector are unknown; write cast<vector<N>>");
    using type = vector<static_cast<std::size_t>(Dimensions)>;
};

/// The distance of a `vector_index` or of `nearest`. For `inner_product`, it is the negated product.
enum class vector_metric : std::uint8_t { euclidean, inner_product, cosine, taxicab };
inline constexpr vector_metric euclidean = vector_metric::euclidean;
inline constexpr vector_metric inner_product = vector_metric::inner_product;
inline constexpr vector_metric cosine = vector_metric::cosine;
inline constexpr vector_metric taxicab = vector_metric::taxicab;

/// Option of a table: an approximate index that serves `nearest`. It has a tree for each value of `Per`.
/// `RecallPercent` can raise the share of the true neighbors that a search aims to find.
template <fixed_string Name, auto Member, vector_metric Metric = euclidean, class Per = per<>, int RecallPercent = 95>
struct vector_index
    : detail::search_option<search_kind::vector, Name, Member, "", Per, static_cast<int>(Metric), RecallPercent> {
    static_assert(RecallPercent >= 95 && RecallPercent <= 100, "phantomdb: the recall of a vector index is 95 to 100");
};

}  // namespace phantomdb
