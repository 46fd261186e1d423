/// Typed sagas of three steps, each of which updates a row and is on disk before the next begins. Items are steps. An iteration starts so many
/// sagas and waits for them: with one, its time is the latency of a saga.
#include <benchmark/benchmark.h>
#include <phantomdb/database/saga.hpp>

#include "sales.hpp"

namespace bench {
namespace {

struct tally {
    std::int64_t id, count;
};
using tallies = pdb::table<"tallies", tally, pdb::primary_key<&tally::id>>;
using ledger = pdb::schema_of<tallies>;

struct errand {
    std::int64_t row = 0;
};

template <int Amount>
void add_to_tally(pdb::unit_of_work<ledger>& tx, errand& state) {
    tx.update(tally{state.row, tx.find<tallies>(state.row)->count + Amount});
}
template <pdb::fixed_string Name>
using counting = pdb::step<Name, add_to_tally<1>, add_to_tally<-1>>;
using three_steps = pdb::saga<"three", errand, counting<"a">, counting<"b">, counting<"c">>;

void saga_steps(benchmark::State& state) {
    std::int64_t const at_once = state.range(0);
    scratch_folder const folder("sagas");
    auto db = pdb::open<ledger>(folder.file("ledger.phantom"));
    for (std::int64_t row = 0; row < at_once; ++row) db.insert(tally{row, 0});
    auto const runner = pdb::run_saga<three_steps>(db, {.workers = 16});
    std::vector<std::string> keys;
    for (auto _ : state) {
        db.transact([&](auto& tx) {
            keys.clear();
            for (std::int64_t row = 0; row < at_once; ++row) keys.push_back(runner.start(tx, {row}));
        });
        for (std::string const& key : keys) runner.wait(key);
    }
    if (db.find<tallies>(at_once - 1)->count != 3 * state.iterations())
        state.SkipWithError("the steps did not happen exactly once");
    state.SetItemsProcessed(3 * at_once * state.iterations());
}

BENCHMARK(saga_steps)->Arg(1)->Arg(256)->UseRealTime();

}  // namespace
}  // namespace bench
