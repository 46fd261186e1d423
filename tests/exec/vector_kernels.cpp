#include "support/catch.hpp"

#include <phantomdb/functions/vectors/kernels.hpp>
#include <phantomdb/table/vectors/code_block.hpp>

#include <cmath>
#include <random>

namespace {

namespace vectors = phantomdb::vectors;

vectors::point random_point(std::mt19937& random, std::size_t size) {
    vectors::point elements(size);
    for (float& element : elements) element = static_cast<float>(random() % 2001) / 1000 - 1;
    return elements;
}

vectors::point projected(vectors::space const& points, vectors::point const& elements) {
    vectors::point out;
    std::string_view const bytes(reinterpret_cast<char const*>(elements.data()), elements.size() * sizeof(float));
    REQUIRE(points.project(phantomdb::datum{bytes}, out) == vectors::section::inbox);
    return out;
}

TEST_CASE("the distance kernels agree with plain loops, and bit for bit with each other") {
    std::mt19937 random(1);
    for (std::size_t size = 1; size < 140; ++size) {
        vectors::point const a = random_point(random, size), b = random_point(random, size);
        double dot = 0, squares = 0, sizes = 0;
        for (std::size_t i = 0; i < size; ++i) {
            dot += a[i] * b[i];
            squares += (a[i] - b[i]) * (a[i] - b[i]);
            sizes += std::abs(a[i] - b[i]);
        }
        using set = vectors::kernel_set;
        for (auto const& [loop, expected] :
             {std::pair(&set::dot, dot), {&set::squared_l2, squares}, {&set::l1, sizes}}) {
            float const actual = (vectors::kernels().*loop)(a.data(), b.data(), size);
            CHECK(std::abs(actual - expected) < 1e-4);
            CHECK(actual == (vectors::base_kernels().*loop)(a.data(), b.data(), size));
        }
    }
}

TEST_CASE("codes estimate rotated distances without bias, and within their stated deviation") {
    std::mt19937 random(2);
    for (int const dimensions : {20, 64, 384, 1000}) {
        auto const size = static_cast<std::size_t>(dimensions);
        vectors::space const points(vectors::metric::l2, {phantomdb::type_id::vector, dimensions});
        int too_high = 0, beyond_bound = 0;
        for (int trial = 0; trial < 400; ++trial) {
            vectors::point const a = random_point(random, size), b = random_point(random, size);
            vectors::point const row = projected(points, a), query = projected(points, b);
            float const exact = vectors::kernels().squared_l2(a.data(), b.data(), size);
            REQUIRE(std::abs(points.score(query, vectors::make_coarse(row)) / exact - 1) < 1e-3);
            REQUIRE(points.least_score(query, vectors::make_coarse(row)) <= exact);

            std::string const centroid = vectors::make_coarse(projected(points, random_point(random, size)));
            vectors::coded_row const coded("id", row.data(), vectors::point_of_coarse(centroid));
            std::string const block = vectors::make_code_blocks({&coded, 1})[0];
            auto const estimate = [&](float margin) {
                vectors::code_scorer scorer(points, query, margin);
                scorer.enter_partition(centroid);
                return scorer.scores({block, points.size()})[0];
            };
            too_high += estimate(0) > exact;
            beyond_bound += estimate(2.5) > exact || estimate(-2.5) < exact;
        }
        CHECK(std::abs(too_high - 200) < 50);
        CHECK(beyond_bound < 12);
    }
}

}  // namespace
