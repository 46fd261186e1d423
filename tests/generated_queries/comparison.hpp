/// @file Defines the tables of the generated queries, and how their rows are compared with those of SQL.
#pragma once

#include <phantomdb/sql.hpp>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <random>
#include <string>
#include <vector>

template <int Table>
struct cells {
    int id;
    std::optional<int> k, v;
    int w;
};
using ones = phantomdb::table<"ones", cells<1>, phantomdb::primary_key<&cells<1>::id>>;
using twos = phantomdb::table<"twos", cells<2>, phantomdb::primary_key<&cells<2>::id>,
                              phantomdb::index<"twos_k", &cells<2>::k, &cells<2>::w>>;
using threes = phantomdb::table<"threes", cells<3>, phantomdb::primary_key<&cells<3>::w, &cells<3>::id>,
                                phantomdb::unique<&cells<3>::v>>;

class comparison {
public:
    explicit comparison(unsigned seed) : random_(seed) {
        fill<1>(9);
        fill<2>(25);
        fill<3>(14);
    }

    /// Both queries have the SQL of the first, and select two integers.
    template <auto const& Query, auto const& Plain>
    void compare(char const* name, bool is_ordered) {
        for (int const n : {2, 7}) {
            constexpr bool has_argument = phantomdb::query::lowered<Query>.ir.parameters.size() != 0;
            std::string const text = phantomdb::to_sql<Query>();
            rows expected;
            for (phantomdb::sql_row const row : has_argument ? sql_.query(text, n) : sql_.query(text))
                expected.emplace_back(row[0].as<std::optional<int>>(), row[1].as<std::optional<int>>());
            if (!is_ordered) std::ranges::sort(expected);
            rows_ += expected.size();
            for (auto [found, plan] : {run<Query, has_argument>(n), run<Plain, has_argument>(n)}) {
                if (!is_ordered) std::ranges::sort(found);
                if (found == expected) continue;
                ++failures_;
                std::printf("query %s with n = %d has %zu rows, and SQL %zu; they differ\n%s\n", name, n, found.size(),
                            expected.size(), plan.c_str());
            }
        }
    }

    int finish() const {
        std::printf("%zu rows, %d differences\n", rows_, failures_);
        return failures_ == 0 && rows_ > 0 ? 0 : 1;
    }

private:
    using rows = std::vector<std::pair<std::optional<int>, std::optional<int>>>;

    template <int Table>
    void fill(int count) {
        auto const number = [&] { return static_cast<int>(random_() % 10); };
        auto const or_null = [&](int value) { return random_() % 5 == 0 ? std::nullopt : std::optional(value); };
        for (int id = 0; id < count; ++id)
            db_.insert(cells<Table>{id, or_null(number()), or_null(Table == 3 ? id * 5 % count : number()), number()});
    }

    /// Returns the rows and the plan.
    template <auto const& Query, bool HasArgument>
    std::pair<rows, std::string> run([[maybe_unused]] int n) {
        rows found;
        auto const add = [&](std::optional<int> a, std::optional<int> b) { found.emplace_back(a, b); };
        if constexpr (HasArgument) db_.for_each<Query>(phantomdb::argument<"n">() = n, add);
        else db_.for_each<Query>(add);
        return {found, phantomdb::explain<Query>()};
    }

    std::mt19937 random_;
    phantomdb::database<phantomdb::schema_of<ones, twos, threes>> db_ =
        phantomdb::in_memory<phantomdb::schema_of<ones, twos, threes>>();
    phantomdb::connection sql_{db_};
    std::size_t rows_ = 0;
    int failures_ = 0;
};
