/// @file Defines `modeled_table`, and the sizes and load samples that the leaders of Raft groups would report for it.
#pragma once

#include <phantomdb/cluster/groups/shard_plan.hpp>
#include <phantomdb/sim/random.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::test {

/// It has no rows, only the keys from 0 up to `rows`, which all have the same size.
struct modeled_table {
    std::int64_t rows = 1'000'000;
    double row_bytes = 128;
    double commit_rate = 0;  ///< Each commit writes one row.
    bool appends = false;    ///< The commits add keys at the end. Otherwise, they choose any key.
};

/// The tables have no indexes, and each is a family of its own.
class modeled_tables {
public:
    static constexpr double period_seconds = 10;

    explicit modeled_tables(std::vector<modeled_table> tables) : tables_(std::move(tables)) {}

    modeled_table& operator[](std::size_t index) { return tables_.at(index); }

    std::vector<cluster::wanted_table> wanted() const {
        std::vector<cluster::wanted_table> all;
        for (std::uint32_t id = schema::first_user_id; id < end_id(); ++id)
            all.push_back({id, {{id, {id, {{type_id::int8, {.never_null = true}}}}}}});
        return all;
    }

    void end_period() {
        for (modeled_table& table : tables_) table.rows += table.appends ? appended_rows(table) : 0;
    }

    /// Like `shard_meter`, this measures only the shards that the picture has no size for.
    void measure(cluster::rebalance_state& picture) const {
        for (cluster::group_shard const& shard : picture.map->shards()) {
            if (picture.shard_bytes.contains(shard.number)) continue;
            modeled_table const& table = table_of(shard.family);
            auto const [first, end] = keys_of(shard, 0);
            picture.shard_bytes[shard.number] =
                static_cast<std::uint64_t>(static_cast<double>(end - first) * table.row_bytes * hash_share(shard));
            picture.middle_keys.erase(shard.number);
            if (picture.shard_bytes[shard.number] > picture.shard_size)
                picture.middle_keys[shard.number] = {key_of(shard.family, first + (end - first) / 2)};
        }
        picture.object_bytes.clear();
        for (std::uint32_t id = schema::first_user_id; id < end_id(); ++id) {
            if (picture.map->rule_of(id) != nullptr) continue;
            picture.object_bytes[id] =
                static_cast<std::uint64_t>(static_cast<double>(table_of(id).rows) * table_of(id).row_bytes);
        }
    }

    /// Returns the exact commits per second of each group that has any.
    std::map<cluster::group_id, double> group_rates(cluster::group_map const& map) const {
        std::map<cluster::group_id, double> rates;
        for (cluster::group_shard const& shard : loaded_shards(map)) rates[shard.group] += rate_of(shard);
        return rates;
    }

    /// Each group gives as few samples as an `operation_sampler` does at its worst.
    cluster::load_period sample(cluster::group_map const& map, sim::random_source& random) const {
        constexpr std::size_t samples = 128;
        std::map<cluster::group_id, std::vector<cluster::group_shard>> by_group;
        for (cluster::group_shard& shard : loaded_shards(map)) by_group[shard.group].push_back(std::move(shard));
        std::map<std::uint64_t, std::vector<std::string>> spare_keys;
        cluster::load_period period;
        for (auto const& [group, shards] : by_group) {
            std::vector<double> ends;
            for (cluster::group_shard const& shard : shards)
                ends.push_back((ends.empty() ? 0 : ends.back()) + rate_of(shard));
            for (std::size_t i = 0; i < samples; ++i) {
                constexpr std::uint64_t steps = 1 << 30;
                double const point = ends.back() * static_cast<double>(random.below(steps)) / steps;
                auto const chosen = static_cast<std::size_t>(std::ranges::upper_bound(ends, point) - ends.begin());
                period.push_back({ends.back() / samples, {draw_key(map, shards.at(chosen), spare_keys, random)}});
            }
        }
        return period;
    }

private:
    std::uint32_t end_id() const { return schema::first_user_id + static_cast<std::uint32_t>(tables_.size()); }
    modeled_table const& table_of(std::uint32_t id) const { return tables_.at(id - schema::first_user_id); }

    static std::int64_t appended_rows(modeled_table const& table) {
        return static_cast<std::int64_t>(table.commit_rate * period_seconds);
    }
    static std::int64_t first_written(modeled_table const& table) {
        return table.appends ? std::max<std::int64_t>(table.rows - appended_rows(table), 0) : 0;
    }
    static double hash_share(cluster::group_shard const& shard) {
        return static_cast<double>(shard.hash_to - shard.hash_from) / cluster::hash_count;
    }
    static std::string key_of(std::uint32_t table, std::int64_t row) {
        std::string key = storage::object_prefix(table);
        codec::append_key(key, type_id::int8, datum{row}, {.never_null = true});
        return key;
    }
    static std::int64_t row_at(std::string_view home) {
        std::uint64_t bits = 0;
        for (char const byte : home) bits = bits << 8 | static_cast<unsigned char>(byte);
        return static_cast<std::int64_t>(bits ^ std::uint64_t{1} << 63);
    }

    /// Returns the shard's range of keys from `least` on, whatever their hashes.
    std::pair<std::int64_t, std::int64_t> keys_of(cluster::group_shard const& shard, std::int64_t least) const {
        std::int64_t const rows = table_of(shard.family).rows;
        return {shard.from.empty() ? least : std::clamp(row_at(shard.from), least, rows),
                shard.to.empty() ? rows : std::clamp(row_at(shard.to), least, rows)};
    }

    double rate_of(cluster::group_shard const& shard) const {
        modeled_table const& table = table_of(shard.family);
        auto const [first, end] = keys_of(shard, first_written(table));
        return table.commit_rate * hash_share(shard) * static_cast<double>(end - first) /
               static_cast<double>(table.rows - first_written(table));
    }

    /// A table that is not placed counts as one shard of the root group, with number 0.
    std::vector<cluster::group_shard> loaded_shards(cluster::group_map const& map) const {
        std::vector<cluster::group_shard> shards;
        for (std::uint32_t id = schema::first_user_id; id < end_id(); ++id) {
            if (table_of(id).commit_rate == 0) continue;
            if (map.rule_of(id) == nullptr) shards.emplace_back().family = id;
            for (cluster::group_shard const& shard : map.shards_of(id)) {
                if (rate_of(shard) > 0) shards.push_back(shard);
            }
        }
        return shards;
    }

    /// A key with another shard's hash is kept in `spare_keys` for that shard.
    std::string draw_key(cluster::group_map const& map, cluster::group_shard const& shard,
                         std::map<std::uint64_t, std::vector<std::string>>& spare_keys,
                         sim::random_source& random) const {
        auto const [first, end] = keys_of(shard, first_written(table_of(shard.family)));
        std::vector<std::string>& own = spare_keys[shard.number];
        for (std::int64_t draws = 0; own.empty(); ++draws) {
            auto const offset = static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(end - first)));
            std::string key = key_of(shard.family, first + offset);
            // A shard with few keys may have none of its hashes.
            if (hash_share(shard) == 1 || draws > 8 * (end - first)) return key;
            spare_keys[map.shard_of(key)->number].push_back(std::move(key));
        }
        std::string key = std::move(own.back());
        own.pop_back();
        return key;
    }

    std::vector<modeled_table> tables_;
};

}  // namespace phantomdb::test
