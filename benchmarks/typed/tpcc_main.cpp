// typed_tpcc FOLDER ROUNDS: runs the five transactions of TPC-C in their standard mix on one warehouse, without keying or
// thinking times, on PhantomDB and SQLite in turns. Both get the same input, and must give the same checksum.
#include <cstdio>
#include <filesystem>
#include <random>
#include <string>

#include "timing.hpp"
#include "tpcc_phantom.hpp"
#include "tpcc_sqlite.hpp"

namespace bench::tpcc {
namespace {

constexpr int district_count = 10, customer_count = 3000, item_count = 100'000;

template <class Store>
class terminal {
public:
    explicit terminal(std::string const& path) : store_(path) { load(); }

    std::int64_t checksum = 0;

    void run(int transactions) {
        for (int i = 0; i < transactions; ++i) {
            int const kind = uniform(1, 100), d = uniform(1, district_count);
            bool commits = true;
            ++time_;
            store_.begin();
            if (kind <= 45) commits = place_order(d);
            else if (kind <= 88) pay(d);
            else if (kind <= 92) show_order(d);
            else if (kind <= 96) deliver();
            else checksum += store_.low_stock(d, store_.next_order(d), uniform(10, 20));
            if (commits) store_.commit();
            else store_.rollback();
        }
    }

private:
    int uniform(int low, int high) { return low + static_cast<int>(random_() % static_cast<unsigned>(high - low + 1)); }
    /// NURand of the specification.
    int skewed(int mask, int low, int high) {
        int const bits = uniform(0, mask);
        return ((bits | uniform(low, high)) + 123) % (high - low + 1) + low;
    }
    std::string text(int shortest, int longest) {
        std::string letters(static_cast<std::size_t>(uniform(shortest, longest)), ' ');
        for (char& letter : letters) letter = static_cast<char>(uniform('a', 'z'));
        return letters;
    }
    static std::string last_name(int number) {
        static constexpr char const* syllables[] = {"BAR", "OUGHT", "ABLE",  "PRI",   "PRES",
                                                    "ESE", "ANTI",  "CALLY", "ATION", "EING"};
        return std::string(syllables[number / 100]) + syllables[number / 10 % 10] + syllables[number % 10];
    }

    void load() {
        store_.begin();
        store_.insert(warehouse{1, text(6, 10), text(41, 71), uniform(0, 2000), 30'000'000});
        for (int id = 1; id <= item_count; ++id) {
            store_.insert(item{id, text(14, 24), uniform(100, 10'000), text(26, 50)});
            store_.insert(stock{1, id, uniform(10, 100), text(240, 240), 0, 0, text(26, 50)});
        }
        for (int d = 1; d <= district_count; ++d) {
            store_.insert(district{1, d, text(6, 10), text(41, 71), uniform(0, 2000), 3'000'000, customer_count + 1});
            for (int c = 1; c <= customer_count; ++c) load_customer(d, c);
        }
        store_.commit();
        store_.checkpoint();
    }
    void load_customer(int d, int c) {
        store_.insert(customer{1, d, c, text(8, 16), last_name(c <= 1000 ? c - 1 : skewed(255, 0, 999)), text(57, 87),
                               uniform(1, 10) == 1 ? "BC" : "GC", uniform(0, 5000), -1000, 1000, 1, 0, text(300, 500)});
        store_.insert(history{++histories_, 1, d, c, 1000, text(12, 24)});
        int const o = c, lines = uniform(5, 15);
        bool const is_new = o > 2100;
        std::optional<int> const done = is_new ? std::nullopt : std::optional(1);
        store_.insert(order{1, d, o, o * 1021 % customer_count + 1, 0, done, lines});
        for (int number = 1; number <= lines; ++number)
            store_.insert(order_line{1, d, o, number, uniform(1, item_count), done, 5, is_new ? uniform(1, 999'999) : 0,
                                     text(24, 24)});
        if (is_new) store_.insert(new_order{1, d, o});
    }

    /// Returns false for the one order in a hundred that names an unknown item.
    bool place_order(int d) {
        int const c = skewed(1023, 1, customer_count), lines = uniform(5, 15), o = store_.take_order_number(d);
        bool const is_wrong = uniform(1, 100) == 1;
        checksum += store_.warehouse_tax() + store_.read_customer(d, c);
        store_.insert(order{1, d, o, c, time_, {}, lines});
        store_.insert(new_order{1, d, o});
        for (int number = 1; number <= lines; ++number) {
            int const id = is_wrong && number == lines ? item_count + 1 : skewed(8191, 1, item_count),
                      count = uniform(1, 10);
            std::optional<int> const price = store_.item_price(id);
            if (!price) return false;
            store_.insert(order_line{1, d, o, number, id, {}, count, count * *price, store_.take_stock(d, id, count)});
        }
        return true;
    }
    int choose_customer(int d) {
        return uniform(1, 100) <= 60 ? store_.customer_named(d, last_name(skewed(255, 0, 999)))
                                     : skewed(1023, 1, customer_count);
    }
    void pay(int d) {
        int const amount = uniform(100, 500'000), c = choose_customer(d);
        std::string names = store_.pay_warehouse(amount);
        names += "    " + store_.pay_district(d, amount);
        if (store_.pay_customer(d, c, amount) == "BC")
            store_.note_payment(d, c, std::to_string(c) + " " + std::to_string(amount));
        store_.insert(history{++histories_, 1, d, c, amount, names});
    }
    void show_order(int d) {
        int const c = choose_customer(d);
        checksum += store_.read_customer(d, c) + store_.read_lines(d, store_.last_order(d, c));
    }
    void deliver() {
        int const carrier = uniform(1, 10);
        for (int d = 1; d <= district_count; ++d) {
            std::optional<int> const o = store_.take_oldest_order(d);
            if (!o) continue;
            int const c = store_.set_carrier(d, *o, carrier);
            store_.charge(d, c, store_.deliver_lines(d, *o, time_));
        }
    }

    Store store_;
    std::mt19937 random_{1};  // NOLINT: both stores get the same input
    int time_ = 0, histories_ = 0;
};

int run(std::filesystem::path const& folder, int rounds) {
    constexpr int transactions = 10'000;
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    terminal<phantom_store> ours((folder / "phantom").string());
    terminal<sqlite_store> theirs((folder / "sqlite").string());
    std::vector<double> ours_s, theirs_s;
    for (int round = 0; round < rounds; ++round) {
        ours_s.push_back(processor_s([&] { ours.run(transactions); }));
        theirs_s.push_back(processor_s([&] { theirs.run(transactions); }));
    }
    std::printf("TPC-C: %.0f transactions a second; SQLite %.0f; ratio %.2f%s\n", transactions / median(ours_s),
                transactions / median(theirs_s), median(theirs_s) / median(ours_s),
                ours.checksum == theirs.checksum ? "" : ", WRONG CHECKSUM");
    return ours.checksum == theirs.checksum ? 0 : 1;
}

}  // namespace
}  // namespace bench::tpcc

int main(int argc, char** argv) try {
    if (argc != 3) throw std::invalid_argument("usage: typed_tpcc FOLDER ROUNDS");
    return bench::tpcc::run(std::filesystem::path(argv[1]) / "tpcc", std::max(1, std::stoi(argv[2])));
} catch (std::exception const& failure) {
    std::fprintf(stderr, "%s\n", failure.what());
    return 2;
}
