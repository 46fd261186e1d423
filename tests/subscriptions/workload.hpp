/// @file Defines the tables of the simulation, and `workload`, which writes them in all regions and records what it did.
///
///     heads, tails   each transaction inserts its number into the one first, and into the other last
///     latest         the newest write wins; each has a number of its own
///     stock          amounts add up; row 1 is older than the publications
///     carts          a union merges them; elements are only added
///     guarded        all regions but the first refuse 'bad', and the first alone writes it
///     lots, odd      anything goes, and they only have to end equal: a reservable column, and a merge function that obeys no law
#pragma once

#include "region.hpp"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::test::subscriptions {

inline constexpr std::uint64_t latest_keys = 6, stock_rows = 3, cart_rows = 2;
inline constexpr std::int64_t first_stock = 1'000'000;

struct schema_choices {
    std::string keep_changes;
    bool merges_stock = false, merges_carts = true;
};

inline std::string schema_of(std::size_t region_number, schema_choices const& choices) {
    std::string script;
    auto const table = [&](std::string const& definition) {
        script += "create table " + definition + " with (keep_changes = '" + choices.keep_changes + "');";
    };
    auto const merge = [&](std::string const& name, std::string const& columns) {
        script += "create function settle(mine " + name + ", theirs " + name + ") returns " + name +
                  " language sql as $$ select mine.id, " + columns + " $$;";
    };
    table("heads (id int primary key)");
    table("tails (id int primary key)");
    table("latest (id int primary key, write int)");
    table("stock (id int primary key, name text, amount int8 not null check (amount >= 0))");
    table("carts (id int primary key, items int[])");
    table(std::string("guarded (id int primary key, v text") +
          (region_number == 0 ? ")" : " constraint fine check (v <> 'bad'))"));
    table("lots (id int primary key, v text, amount int not null default 100)");
    table("odd (id int primary key, v text)");
    script +=
        "alter table stock alter amount set (reservable = on); alter table lots alter amount set (reservable = on);";
    merge("odd", "left(md5(mine.v || theirs.v), 6)");
    if (choices.merges_carts) merge("carts", "array(select distinct unnest(mine.items || theirs.items))");
    if (choices.merges_stock) merge("stock", "greatest(mine.name, theirs.name), 0::int8");
    std::string const last_row = std::to_string(region_number == 0 ? stock_rows : 1);
    return script + "insert into stock select id, '', " + std::to_string(first_stock) + " from generate_series(1, " +
           last_row + ") id;" + "insert into odd values (0, 'of " + std::to_string(region_number) + "');";
}

struct transaction_record {
    enum class outcome : std::uint8_t { refused, unknown, acknowledged };

    std::uint64_t id = 0;
    std::size_t region_number = 0;
    outcome told = outcome::refused;
    std::uint64_t stamp = 0;
    std::map<std::uint64_t, std::optional<std::uint64_t>> latest{};  ///< by key: its write, or that it has no row
    std::vector<std::uint64_t> replaced{};                           ///< writes of `latest` that it saw, and replaced
    std::map<std::uint64_t, std::int64_t> amounts{};                 ///< by row of `stock`
    std::vector<std::pair<std::uint64_t, std::uint64_t>> items{};    ///< cart and element
    std::vector<std::uint64_t> bad_rows{};
};

class workload {
public:
    explicit workload(scheduler& time) : time_(time) {}

    /// On a fiber: one random transaction.
    transaction_record const& run_one(region& place) {
        client sql(place.leader());
        transaction_record& record = history.emplace_back();
        record.id = history.size();
        record.region_number = place.number;
        auto const say = [&](std::string const& text) {
            if (time_.tells()) time_.tell(place.name() + ", transaction " + std::to_string(record.id) + ": " + text);
            return sql(text);
        };
        time_.last_stamp() = 0;
        try {
            sql("begin; insert into heads values (" + std::to_string(record.id) + ")");
            for (std::uint64_t left = time_.between(1, 3); left > 0; --left) {
                write(say, record);
                if (time_.random.chance(1, 3)) time_.sleep(time_.between(2, 30));
            }
            sql("insert into tails values (" + std::to_string(record.id) + ")");
            say("commit");
            record.told = transaction_record::outcome::acknowledged;
            time_.count(event::commit);
        } catch (error const& e) {
            if (!comes_of_faults(e) && e.code != errc::unique_violation) throw;
            if (e.code == unknown_outcome) record.told = transaction_record::outcome::unknown;
            time_.tell(place.name() + ", transaction " + std::to_string(record.id) + " fails: " + e.message);
        }
        record.stamp = time_.last_stamp();
        return record;
    }

    std::deque<transaction_record> history;

private:
    using statement = std::function<text_rows(std::string const&)>;

    void write(statement const& say, transaction_record& record) {
        switch (time_.random.below(10)) {
            case 0:
            case 1:
            case 2: return write_latest(say, record);
            case 3:
            case 4: return add_amount(say, record);
            case 5:
            case 6: return add_item(say, record);
            case 7: return insert_guarded(say, record);
            case 8: return churn(say, "lots");
            default: return churn(say, "odd");
        }
    }

    void write_latest(statement const& say, transaction_record& record) {
        if (time_.random.chance(1, 25)) {
            say("truncate latest");
            for (std::uint64_t key = 0; key < latest_keys; ++key) record.latest[key].reset();
            return time_.count(event::truncation);
        }
        std::uint64_t const key = time_.random.below(latest_keys), number = ++writes_;
        std::string const id = std::to_string(key), write = std::to_string(number);
        text_rows const seen = say("select write from latest where id = " + id + " for update");
        std::uint64_t const other = time_.random.below(latest_keys), kind = time_.random.below(4);
        if (seen.empty()) {
            say("insert into latest values (" + id + ", " + write + ")");
            record.latest[key] = number;
            return;
        }
        record.replaced.push_back(std::stoull(seen[0][0]));
        record.latest[key].reset();
        if (kind == 0) return void(say("delete from latest where id = " + id));
        bool const moves = kind == 1 && say("select 1 from latest where id = " + std::to_string(other)).empty();
        say("update latest set write = " + write + (moves ? ", id = " + std::to_string(other) : "") +
            " where id = " + id);
        record.latest[moves ? other : key] = number;
        if (moves) time_.count(event::key_change);
    }

    /// The first form reserves, the others lock the row.
    void add_amount(statement const& say, transaction_record& record) {
        std::uint64_t const row = time_.between(1, stock_rows);
        std::int64_t const amount = static_cast<std::int64_t>(time_.random.below(2001)) - 1000;
        std::string const name = time_.random.chance(1, 3) ? ", name = 'n" + std::to_string(++writes_) + "'" : "";
        std::string const update = "update stock set amount = amount + " + std::to_string(amount) + name;
        if (!say(update + " where id = " + std::to_string(row) + " returning id").empty())
            record.amounts[row] += amount;
    }

    void add_item(statement const& say, transaction_record& record) {
        std::uint64_t const cart = time_.random.below(cart_rows), item = ++writes_;
        say("insert into carts values (" + std::to_string(cart) + ", '{" + std::to_string(item) +
            "}') on conflict (id) do update set items = carts.items || excluded.items");
        record.items.emplace_back(cart, item);
    }

    void insert_guarded(statement const& say, transaction_record& record) {
        bool const is_bad = record.region_number == 0 && time_.random.chance(1, 2);
        say("insert into guarded values (" + std::to_string(++writes_) + (is_bad ? ", 'bad')" : ", 'good')"));
        if (is_bad) record.bad_rows.push_back(writes_);
    }

    void churn(statement const& say, std::string const& table) {
        std::string const id = std::to_string(time_.random.below(3)), other = std::to_string(time_.random.below(3));
        std::string const value = "'v" + std::to_string(++writes_) + "'", row = " where id = " + id;
        std::uint64_t const kind = time_.random.below(20);
        if (kind == 0) say("truncate " + table);
        else if (kind < 3) say("delete from " + table + row);
        else if (kind < 6)
            say("update " + table + " set id = " + other + row + " and not exists (select from " + table +
                " where id = " + other + ")");
        else if (kind < 13 && table == "lots") say("update lots set amount = amount + " + std::to_string(kind) + row);
        else
            say("insert into " + table + " values (" + id + ", " + value +
                ") on conflict (id) do update set v = excluded.v");
    }

    scheduler& time_;
    std::uint64_t writes_ = 0;
};

}  // namespace phantomdb::test::subscriptions
