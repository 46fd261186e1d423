/// Tests a program's transactions on three simulated nodes: finds a payment that is made twice, and passes the mended one.
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/testing/world.hpp>

#include <cstdio>
#include <string_view>

namespace pdb = phantomdb;

struct account {
    int id, money;
};
struct receipt {
    int id;
};
using accounts = pdb::table<"accounts", account, pdb::primary_key<&account::id>>;
using receipts = pdb::table<"receipts", receipt, pdb::primary_key<&receipt::id>>;
using bank = pdb::schema_of<accounts, receipts>;

// ---- the program ----

void move_money(pdb::unit_of_work<bank>& tx, int amount) {
    account from = *tx.find<accounts>(1), to = *tx.find<accounts>(2);
    from.money -= amount;
    to.money += amount;
    tx.update(from);
    tx.update(to);
}

/// Calls `attempt` until it succeeds.
void insist(auto attempt) {
    for (;;) {
        try {
            return attempt();
        } catch (pdb::error const& e) {
            std::string_view const code = e.code.view();
            if (code != "08007" && code != "25006" && code != "57P03") throw;
        }
    }
}

/// Wrong: after 08007 the money may have moved already.
void pay(pdb::database<bank>& db, int) {
    insist([&] { db.transact([](auto& tx) { move_money(tx, 10); }); });
}

/// Right: the receipt commits with the payment, so a second attempt finds it.
void pay_once(pdb::database<bank>& db, int order) {
    insist([&] {
        db.transact([&](auto& tx) {
            if (tx.find(receipts(), order)) return;
            tx.insert(receipt{order});
            move_money(tx, 10);
        });
    });
}

// ---- its test ----

void test(char const* name, void (*payment)(pdb::database<bank>&, int)) {
    try {
        auto const report = pdb::testing::for_seeds(200, [&](pdb::testing::world<bank>& world) {
            world.db().insert(account{1, 100});
            world.db().insert(account{2, 0});
            for (int order : {1, 2}) world.client([=](auto& db) { payment(db, order); });
            world.always("no money is made or lost",
                         [](auto& tx) { return tx.find(accounts(), 1)->money + tx.find(accounts(), 2)->money == 100; });
            world.at_end("each order is paid once", [](auto& tx) { return tx.find(accounts(), 2)->money == 20; });
        });
        std::printf("%s: passes %d seeds\n", name, static_cast<int>(report.runs));
    } catch (pdb::testing::failure const& failure) {  // a test framework would print it and fail
        std::printf("%s: fails\n", name);
        std::fprintf(stderr, "%s\n", failure.what());
    }
}

int main() {
    test("pay", pay);
    test("pay_once", pay_once);
}
