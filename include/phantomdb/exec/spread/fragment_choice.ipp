/// @file Defines what exec/spread/fragment_choice.hpp declares.
#pragma once

#include <phantomdb/exec/spread/fragment_caller.hpp>
#include <phantomdb/exec/spread/fragment_choice.hpp>
#include <phantomdb/exec/spread/mapped_tables.hpp>

namespace phantomdb::exec {

std::vector<plan::fragment> fragments_to_run(query::query_view const& query, plan::plan_view const& plan,
                                             std::vector<table_binding> const& tables,
                                             cluster::placed_rows const& holders) {
    constexpr std::size_t most_bytes = std::size_t{32} << 20;
    std::size_t const bytes = plan_image::size_of(query, plan);
    if (bytes > fragment_caller::most_question_bytes) return {};
    auto fragments = plan::find_fragments(query, plan, mapped_tables(holders, tables));
    if (fragments.size() * bytes > most_bytes) fragments.clear();
    return fragments;
}

}  // namespace phantomdb::exec
