// Typed queries return the same rows with and without enough memory.
#include <phantomdb/instance/directory_engine.hpp>

#include "database/order_system.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <algorithm>

namespace order_system {

using pdb::as, pdb::from, pdb::order_by, pdb::select, pdb::where;

namespace {

struct part {
    int id;
    std::optional<int> code;
    std::string label;
    pdb::numeric price;
};
struct offer {
    int id;
    std::int64_t code;
    std::string label;
};
struct visit {
    int id;
};
using parts = pdb::table<"parts", part, pdb::primary_key<&part::id>>;
using offers = pdb::table<"offers", offer, pdb::primary_key<&offer::id>>;
using visits = pdb::table<"visits", visit>;
constexpr auto part_id = pdb::col<&part::id>;
constexpr auto code = pdb::col<&part::code>;
constexpr auto label = pdb::col<&part::label>;
constexpr auto price = pdb::col<&part::price>;
constexpr auto offer_id = pdb::col<&offer::id>;
constexpr auto offer_code = pdb::col<&offer::code>;
constexpr auto offer_label = pdb::col<&offer::label>;
constexpr auto by_label = from<parts> | pdb::group_by(label) | select(label, as<"total">(pdb::sum(part_id)));
using label_totals = pdb::view<"label_totals", by_label>;

struct stock {
    stock() {
        auto const label_of = [](int n) { return std::string(n % 997 == 0 ? 9000 : n % 40, 'x') + std::to_string(n); };
        std::vector<part> all_parts;
        std::vector<offer> all_offers;
        for (int i = 0; i < 9000; ++i) {
            all_parts.push_back({i, i % 50 != 0 ? std::optional(i * 31 % 4001) : std::nullopt, label_of(i * 7 % 5003),
                                 pdb::to_numeric(std::int64_t{1'000'000'007} * i)});
            all_offers.push_back({i, i % 9 != 0 ? i * 17 % 5009 + 500 : 777, label_of(i * 11 % 4999 + 900)});
        }
        db.insert(all_parts);
        db.insert(all_offers);
    }

    template <auto const& Query>
    void check_spilled(bool is_ordered = true) {
        std::vector<std::string> results[2];
        for (int const limit_kb : {0, 1}) {
            account.configure(64, limit_kb, -1, -1);
            std::uint64_t const before = account.bytes_written;
            for (auto const& row : db.run<Query>()) results[limit_kb].push_back(text_of(row));
            if (!is_ordered) std::ranges::sort(results[limit_kb]);
            CHECK((account.bytes_written > before) == (limit_kb != 0));
        }
        CHECK(!results[0].empty());
        CHECK((results[0] == results[1]));
        CHECK(account.file_bytes == 0);
    }

    pdb::test::temporary_folder folder;
    pdb::database<pdb::schema_of<parts, offers>> db = pdb::open<pdb::schema_of<parts, offers>>(folder / "data");
    pdb::storage::spill_account& account = *db.untyped().directory()->parts().facts.spill;
};

}  // namespace

TEST_CASE_METHOD(stock, "typed sorts, windows and aggregates spill", "[embedded]") {
    static constexpr auto sorted = from<parts> | order_by(code);
    check_spilled<sorted>();
    static constexpr auto shifted =
        from<parts> | select(part_id, pdb::over(pdb::lag(label), pdb::partition_by(code), order_by(label)));
    check_spilled<shifted>();
    static constexpr auto long_numbers =
        from<parts> | pdb::group_by(label) | order_by(label) |
        select(label, pdb::max(price * price * price * price) / std::int64_t{1'000'000'000'000'000'000},
               pdb::count_distinct(code));
    check_spilled<long_numbers>();
    static constexpr auto by_code =
        from<offers> | pdb::group_by(offer_code) | select(offer_code, pdb::count(), pdb::min(offer_label));
    check_spilled<by_code>(false);
    account.configure(64, 1, 16, -1);
    CHECK(state_of([&] { db.run<sorted>(); }) == "53400");
    CHECK(account.file_bytes == 0);
}

TEST_CASE_METHOD(stock, "typed joins spill", "[embedded]") {
    static constexpr auto inner =
        from<parts> | pdb::join<offers>(code == offer_code) | select(part_id, offer_id, label, offer_label);
    check_spilled<inner>();
    static constexpr auto full =
        from<parts> | pdb::full_join<offers>(label == offer_label && part_id < offer_id) | select(part_id, offer_label);
    check_spilled<full>();
    static constexpr auto loop =
        from<parts> | where(part_id < 4) | pdb::left_join<offers>(code * 9 > offer_code) | select(part_id, offer_label);
    check_spilled<loop>();
}

TEST_CASE_METHOD(stock, "typed sets, CTEs and recursions spill", "[embedded]") {
    static constexpr auto codes = from<offers> | select(offer_code) | pdb::distinct();
    check_spilled<codes>();
    static constexpr auto both = pdb::intersect(from<parts> | select(label), from<offers> | select(offer_label));
    check_spilled<both>();
    static constexpr auto absent = from<parts> | select(pdb::not_in(code, from<offers> | select(offer_code)));
    check_spilled<absent>();
    static constexpr auto total = label_totals::col<"total">;
    static constexpr auto large =
        from<label_totals> | where(total * 2 > pdb::value_of(from<label_totals> | select(pdb::max(total))));
    check_spilled<large>(false);
    static constexpr auto reached = from<visits> | pdb::with_recursive<visits>(pdb::union_(
                                                       from<parts> | select(part_id),
                                                       from<visits> | select((pdb::col<&visit::id> + 5000) % 20000)));
    check_spilled<reached>();
}

}  // namespace order_system
