/// @file Defines `judge`, which compares what the regions hold in the end with each other, and with what the workload has done.
#pragma once

#include "transport.hpp"
#include "workload.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::test::subscriptions {

/// On a fiber, once the traffic has ended.
class judge {
public:
    judge(scheduler& time, std::deque<transaction_record> const& history, std::deque<link> const& links)
        : time_(time), history_(history), links_(links) {}

    void examine(std::deque<region>& regions) {
        std::map<std::string, std::string> first;
        for (region& place : regions) {
            client sql(place.leader());
            where_ = place.name();
            settle_outcomes(sql);
            check_newest(sql);
            check_amounts(sql);
            check_unions(sql);
            check_rejections(sql, place);
            for (std::string const table : {"heads", "tails", "latest", "stock", "carts", "guarded", "lots", "odd"}) {
                std::string const rows = text_of(
                    sql("select * from " + table + (table == "guarded" ? " where v <> 'bad'" : "") + " order by id"));
                time_.note(codec::hash64(rows));
                require(promise::equality, table + " beside the first region's", rows,
                        first.try_emplace(table, rows).first->second);
            }
        }
        count_events();
    }

private:
    using outcome = transaction_record::outcome;

    static std::string text_of(text_rows const& rows) {
        std::string text;
        for (auto const& row : rows) {
            for (std::string const& cell : row) text += cell + (&cell == &row.back() ? "; " : "|");
        }
        return text;
    }
    void require(promise which, std::string const& what, std::string const& found, std::string const& wanted) {
        if (found != wanted) time_.fail(which, where_ + ", " + what + ": " + found + " in the place of " + wanted);
    }

    /// A transaction of unknown outcome counts if its number is there.
    void settle_outcomes(client& sql) {
        std::set<std::uint64_t> found;
        for (auto const& row : sql("table heads")) found.insert(std::stoull(row[0]));
        committed_.clear();
        for (transaction_record const& one : history_) {
            bool const counts =
                one.told == outcome::unknown ? found.contains(one.id) : one.told == outcome::acknowledged;
            if (counts) committed_.push_back(&one);
            if (counts != found.contains(one.id))
                time_.fail(promise::durability, where_ + (counts ? " lacks" : " has the refused") + " transaction " +
                                                    std::to_string(one.id));
        }
    }

    /// The write with the greatest stamp survives, and who has seen a write has a greater stamp. So no row survives that somebody replaced.
    void check_newest(client& sql) {
        std::map<std::uint64_t, transaction_record const*> writers;
        for (auto const* one : committed_) {
            for (auto const& [key, write] : one->latest) {
                if (write) writers[*write] = one;
            }
        }
        for (auto const* one : committed_) {
            for (std::uint64_t const write : one->replaced) {
                if (auto const earlier = writers.find(write);
                    earlier != writers.end() && earlier->second->stamp >= one->stamp)
                    time_.fail(promise::newest,
                               "transaction " + std::to_string(one->id) + " is not newer than a write that it saw");
            }
        }
        for (std::uint64_t key = 0; key < latest_keys; ++key) {
            std::string const found = text_of(sql("select write from latest where id = " + std::to_string(key)));
            std::string wanted;
            std::uint64_t newest = 0;
            for (auto const* one : committed_) {
                auto const write = one->latest.find(key);
                if (write == one->latest.end()) continue;
                std::string const text = write->second ? std::to_string(*write->second) + "; " : "";
                if (one->stamp > newest || (one->stamp == newest && text == found))
                    wanted = text;  // origins break ties
                newest = std::max(newest, one->stamp);
            }
            require(promise::newest, "row " + std::to_string(key) + " of latest", found, wanted);
        }
    }

    void check_amounts(client& sql) {
        text_rows wanted;
        for (std::uint64_t row = 1; row <= stock_rows; ++row) {
            std::int64_t sum = first_stock;
            for (auto const* one : committed_) sum += one->amounts.contains(row) ? one->amounts.at(row) : 0;
            wanted.push_back({std::to_string(sum)});
        }
        require(promise::amounts, "stock", text_of(sql("select amount from stock order by id")), text_of(wanted));
    }

    void check_unions(client& sql) {
        std::set<std::pair<std::uint64_t, std::uint64_t>> items;
        for (auto const* one : committed_) items.insert(one->items.begin(), one->items.end());
        text_rows wanted;
        for (auto const& [cart, item] : items) wanted.push_back({std::to_string(cart), std::to_string(item)});
        require(promise::unions, "carts", text_of(sql("select id, item from carts, unnest(items) item order by 1, 2")),
                text_of(wanted));
    }

    /// Who refuses a row does not pass it on, so only those that follow the first region list any.
    void check_rejections(client& sql, region const& place) {
        auto const is_from_first = [&](link const& way) {
            return &way.subscriber == &place && way.publisher.number == 0;
        };
        std::set<std::uint64_t> bad_rows;
        for (auto const* one : committed_) bad_rows.insert(one->bad_rows.begin(), one->bad_rows.end());
        if (std::ranges::none_of(links_, is_from_first)) bad_rows.clear();
        text_rows wanted;
        for (std::uint64_t const row : bad_rows) {
            wanted.push_back({std::to_string(row), "from_0", "guarded", "23514", "t"});
            time_.count(event::rejection);
        }
        text_rows const found =
            sql(R"(select (new_row ->> 'id')::int, subscription, tablename, sqlstate, strpos(reason, '"fine"') > 0
                                       from phantom.rejected_changes order by 1)");
        require(promise::rejections, "rejected changes", text_of(found), text_of(wanted));
    }

    void count_events() {
        std::map<std::uint64_t, std::size_t> replaced_in;  // by write: the region
        for (transaction_record const& one : history_) {
            bool const is_committed = std::ranges::count(committed_, &one) > 0;
            if (one.told == outcome::unknown) time_.count(is_committed ? event::unknown_done : event::unknown_not_done);
            if (!is_committed) continue;
            for (std::uint64_t const write : one.replaced) {
                if (replaced_in.try_emplace(write, one.region_number).first->second != one.region_number)
                    time_.count(event::conflict);
            }
        }
    }

    scheduler& time_;
    std::deque<transaction_record> const& history_;
    std::deque<link> const& links_;
    std::string where_;
    std::vector<transaction_record const*> committed_;  // as the region that is examined has it
};

}  // namespace phantomdb::test::subscriptions
