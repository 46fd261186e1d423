/// @file Defines the functions, operators and aggregates of pgvector.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/vectors/distances.hpp>
#include <phantomdb/value/packed/bits.hpp>
#include <phantomdb/value/packed/vectors.hpp>

#include <cmath>
#include <functional>

namespace phantomdb::packed {

namespace {

using vectors::metric;

/// All functions serve several types, and take the type from their first argument.
type_id vector_type(call in) { return in.arguments.type(0).id; }
std::vector<float> vector_argument(call in, std::size_t i = 0) { return elements_of(vector_type(in), in.bytes(i)); }

template <metric Kind>
struct distance_body {
    double operator()(call in) const { return vectors::distance(Kind, vector_type(in), in.bytes(0), in.bytes(1)); }
};

template <class Relation>
struct vector_comparison {
    bool operator()(call in) const { return Relation{}(order(in), 0); }
    static std::int64_t order(call in) {
        auto const result = compare_packed(vector_type(in), in.bytes(0), in.bytes(1));
        return result < 0 ? -1 : result > 0;
    }
};

template <class Operation>
struct elementwise {
    std::string operator()(call in) const { return of(vector_type(in), in.bytes(0), in.bytes(1)); }
    static std::string of(type_id type, std::string_view a, std::string_view b) {
        check_same_dimensions(type, a, b);
        std::vector<float> left = elements_of(type, a);
        std::vector<float> const right = elements_of(type, b);
        for (std::size_t i = 0; i < left.size(); ++i) {
            float const result = rounded_element(type, Operation{}(left[i], right[i]));
            if (std::isinf(result)) throw error(errc::numeric_value_out_of_range, "value out of range: overflow");
            if (std::is_same_v<Operation, std::multiplies<>> && result == 0 && left[i] != 0 && right[i] != 0)
                throw error(errc::numeric_value_out_of_range, "value out of range: underflow");
            left[i] = result;
        }
        return make_vector(type, left);
    }
};

double vector_norm(call in) {
    double sum = 0;
    if (vector_type(in) == type_id::sparsevec) {
        sparse_view const sparse(in.bytes(0));
        for (std::size_t i = 0; i < sparse.size(); ++i) sum += double{sparse[i].value} * sparse[i].value;
    } else {
        for (double const element : vector_argument(in)) sum += element * element;
    }
    return std::sqrt(sum);
}

std::string normalized_vector(call in) {
    double const norm = vector_norm(in);
    if (vector_type(in) == type_id::sparsevec) {
        sparse_view const sparse(in.bytes(0));
        std::vector<sparse_element> elements(sparse.size());
        for (std::size_t i = 0; i < sparse.size(); ++i)
            elements[i] = {sparse[i].position, static_cast<float>(sparse[i].value / norm)};
        return make_sparse_vector(static_cast<std::int64_t>(sparse.dimensions()), elements);
    }
    std::vector<float> elements = vector_argument(in);
    for (float& element : elements) element = norm > 0 ? static_cast<float>(element / norm) : 0;
    return make_vector(vector_type(in), elements);
}

std::string subvector(call in) {
    std::vector<float> const elements = vector_argument(in);
    std::int64_t const first = std::max<std::int64_t>(in.integer(1) - 1, 0);
    std::int64_t const end = std::min<std::int64_t>(in.integer(1) - 1 + in.integer(2), std::ssize(elements));
    check_dimensions(vector_type(in), end - first);
    return make_vector(vector_type(in), {elements.begin() + first, elements.begin() + end});
}

template <type_id Type>
void add_to_vector(std::string& sum, std::string_view next) {
    sum = elementwise<std::plus<>>::of(Type, sum, next);
}

template <type_id Type>
struct vector_average {
    struct totals {
        std::vector<double> sums;
        double count = 0;
    };
    using state = std::unique_ptr<totals>;

    static void add(state& so_far, std::string_view next) { accumulate(so_far, elements_of(Type, next), 1); }
    static void merge(state& into, state const& from) {
        if (from) accumulate(into, from->sums, from->count);
    }
    static nullable_datum finish(exec::call_context& context, state const& so_far) {
        if (!so_far) return {};
        std::vector<float> mean(so_far->sums.size());
        for (std::size_t i = 0; i < mean.size(); ++i) mean[i] = static_cast<float>(so_far->sums[i] / so_far->count);
        return datum{context.memory.copy(make_vector(Type, mean))};
    }
    static void accumulate(state& so_far, auto const& elements, double count) {
        if (!so_far) so_far = std::make_unique<totals>(totals{std::vector<double>(elements.size(), -0.0)});
        if (so_far->sums.size() != elements.size())
            throw error(errc::data_exception, "expected " + std::to_string(so_far->sums.size()) + " dimensions, not " +
                                                  std::to_string(elements.size()));
        for (std::size_t i = 0; i < elements.size(); ++i) so_far->sums[i] += elements[i];
        so_far->count += count;
    }
};

/// In `names`, a dollar sign stands for the name of the type.
std::string_view names_for(registry& all, type_id type, std::string names) {
    return all.keep_names(names.replace(names.find('$'), 1, facts(type).name));
}

void add_common_vector_functions(registry& all, type_id type) {
    constexpr type_id number = type_id::float8, truth = type_id::boolean;
    auto const add = [&](char const* names, type_id result, auto body) {
        all.add(names_for(all, type, names), {type, type}, result, body);
    };
    all.add("<-> l2_distance", {type, type}, number, distance_body<metric::l2>{});
    all.add("<=> cosine_distance", {type, type}, number, distance_body<metric::cosine>{});
    all.add("<+> l1_distance", {type, type}, number, distance_body<metric::l1>{});
    all.add("inner_product", {type, type}, number, [](call in) { return -distance_body<metric::inner_product>{}(in); });
    add("<#> $_negative_inner_product", number, distance_body<metric::inner_product>{});
    add("$_l2_squared_distance", number,
        [](call in) { return vectors::squared_l2_distance(vector_type(in), in.bytes(0), in.bytes(1)); });
    add("= $_eq", truth, vector_comparison<std::equal_to<>>{});
    add("<> $_ne", truth, vector_comparison<std::not_equal_to<>>{});
    add("< $_lt", truth, vector_comparison<std::less<>>{});
    add("<= $_le", truth, vector_comparison<std::less_equal<>>{});
    add("> $_gt", truth, vector_comparison<std::greater<>>{});
    add(">= $_ge", truth, vector_comparison<std::greater_equal<>>{});
    add("$_cmp", type_id::int4, [](call in) { return vector_comparison<std::less<>>::order(in); });
    all.add(type == type_id::vector ? "vector_norm" : "l2_norm", {type}, number,
            [](call in) { return vector_norm(in); });
    all.add("l2_normalize", {type}, type, [](call in) { return normalized_vector(in); });
    all.add(names_for(all, type, "$_send"), {type}, type_id::bytea, [](call in) {
        std::string bytes;
        append_packed_binary(bytes, vector_type(in), in[0]);
        return bytes;
    });
}

void add_dense_vector_functions(registry& all, type_id type) {
    auto const add = [&](char const* names, auto body) {
        all.add(names_for(all, type, names), {type, type}, type, body);
    };
    add("+ $_add", elementwise<std::plus<>>{});
    add("- $_sub", elementwise<std::minus<>>{});
    add("* $_mul", elementwise<std::multiplies<>>{});
    add("|| $_concat", [](call in) {
        std::string joined = std::string(in.bytes(0)).append(in.bytes(1));
        check_dimensions(vector_type(in), static_cast<std::int64_t>(dimensions_of(vector_type(in), joined)));
        return joined;
    });
    all.add("vector_dims", {type}, type_id::int4,
            [](call in) { return static_cast<std::int64_t>(dimensions_of(vector_type(in), in.bytes(0))); });
    all.add("subvector", {type, type_id::int4, type_id::int4}, type, [](call in) { return subvector(in); });
    all.add("binary_quantize", {type}, type_id::bit, [](call in) {
        std::string digits;
        for (float const element : vector_argument(in)) digits += element > 0 ? '1' : '0';
        return bits_of_digits(digits);
    });
}

}  // namespace

void add_vectors(registry& all) {
    constexpr type_id single = type_id::vector, half = type_id::halfvec, bits = type_id::bit;
    for (type_id const type : {single, half, type_id::sparsevec}) add_common_vector_functions(all, type);
    for (type_id const type : {single, half}) add_dense_vector_functions(all, type);
    all.add("<~> hamming_distance", {bits, bits}, type_id::float8, distance_body<metric::hamming>{});
    all.add("<%> jaccard_distance", {bits, bits}, type_id::float8, distance_body<metric::jaccard>{});
    all.add_aggregate<folding<add_to_vector<single>>>("sum", single, single);
    all.add_aggregate<folding<add_to_vector<half>>>("sum", half, half);
    all.add_aggregate<vector_average<single>>("avg", single, single);
    all.add_aggregate<vector_average<half>>("avg", half, half);
}

}  // namespace phantomdb::packed
