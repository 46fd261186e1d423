#include <phantomdb/cluster/entry_log.hpp>
#include <phantomdb/sim/environment.hpp>

#include "support/catch.hpp"

#include <random>

using namespace phantomdb;
using namespace phantomdb::cluster;

TEST_CASE("a Raft log reads evicted entries from its files, also after they were replaced") {
    sim::environment environment;
    std::optional<entry_log<sim::environment>> log;
    raft::memory_log model;
    std::mt19937_64 random(5);
    for (raft::term_number term = 1; term <= 600; ++term) {
        if (term % 150 == 1) log.emplace(environment, "raft", storage::local_log_options{200'000, 4096}, 3000);
        raft::log_index index = model.last_index() + 1;
        if (term % 9 == 0) index -= std::min<raft::log_index>(random() % 12, index - model.first_index());
        std::vector<raft::entry> entries(1 + random() % 4);
        for (raft::entry& entry : entries)
            entry = {term, index++, raft::entry_kind::command,
                     std::string(random() % 4 * (term % 100 == 0 ? 30'000 : 300), static_cast<char>(random()))};
        log->sync(log->write(std::nullopt, nullptr, entries));
        model.append(entries);
        raft::log_index const first = model.first_index() + random() % (index - model.first_index());
        std::uint64_t const bytes = term % 10 == 0 ? raft::no_limit : random() % 20'000;
        REQUIRE(log->entries(first, index, bytes) == model.entries(first, index, bytes));
        if (term % 200 != 0) continue;
        log->compact(first);
        model.compact(first);
    }
    CHECK(environment.machine().calls(sim::call_kind::read) > 500);
}
