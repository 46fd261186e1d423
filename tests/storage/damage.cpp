/// Damages the files of all engines, and compares what the store then does with a model.
#include <phantomdb/sim/environment.hpp>
#include <phantomdb/storage/engines.hpp>

#include "support/catch.hpp"

#include <map>
#include <random>
#include <set>

using namespace phantomdb;
using namespace phantomdb::storage;

namespace {

class damage_trial {
public:
    /// Object 10 keeps the engine records, without which the store cannot open, away from the other objects' leaves.
    static constexpr std::uint32_t filler = 10;

    explicit damage_trial(std::uint64_t seed) : random_(seed) {
        open();
        write_batch batch;
        for (char i = 0; i < 120; ++i) batch.put(object_prefix(filler) + std::string(1500, 'F') + i, {});
        for (auto const& [object, where] : engines_) {
            if (where != engine::btree) batch.put(codec::engine_record_key(object), codec::engine_record_value(where));
        }
        commit(batch);
        for (int round = 0; round < 3; ++round) {
            for (auto const& [object, where] : engines_) {
                for (int i = 0; i < 60; ++i) put(batch, any_key(object));
            }
            commit(batch);
            checkpoint();
        }
    }

    /// The flip spares what opening needs: engine records and the metadata of LSM runs.
    void flip_any_bit(std::string_view prefix) {
        for (;;) {
            auto const files = world_.machine().files();
            std::string const& file = files[below(files.size())];
            if (!file.starts_with(prefix)) continue;
            std::uint64_t const bit = below(8 * world_.machine().contents(file).size());
            sim::environment copy = world_.restarted();
            copy.machine().flip_bit(file, bit);
            if (!avoids_damage([&] { engines_of<sim::environment>(copy, "db", {}); })) continue;
            world_.machine().flip_bit(file, bit);
            return;
        }
    }
    void flip(std::pair<std::string, std::uint64_t> const& place) {
        world_.machine().flip_bit(place.first, place.second);
    }

    std::string read_file(std::string const& path) {
        auto const file = world_.open(path, env::open_mode::read);
        std::string bytes(file.size(), '\0');
        file.read_at(0, bytes);
        return bytes;
    }

    /// Damages all leaves that have only keys of object 35.
    auto flip_adjacent_leaves() {
        constexpr std::size_t page_bytes = 16384, level_offset = 56, prefix_offset = 60;
        std::string const file = "db/btree/btree", content = read_file(file);
        std::vector<std::pair<std::string, std::uint64_t>> places;
        for (std::size_t page = 0; page < content.size(); page += page_bytes) {
            if (content[page + level_offset] == 0 && content.substr(page + prefix_offset, 5) == object_prefix(35) + 'k')
                flip(places.emplace_back(file, 8 * page));
        }
        return places;
    }
    /// Repairs those of the pages that still have the wrong checksum.
    void repair(std::pair<std::string, std::uint64_t> const& place) {
        std::string const content = read_file(place.first);
        if (place.second / 8 >= content.size()) return;
        std::string_view const page = std::string_view(content).substr(place.second / 8, 16384);
        if ((codec::load_fixed<std::uint32_t>(&page.front()) ^ 1) == codec::crc32c(page.substr(4))) flip(place);
    }

    void crash() {
        sim::environment const after = world_.restarted();
        store_.reset();
        world_ = after;
        open();
    }

    void write_some(bool deletes) {
        write_batch batch;
        for (auto const& [object, where] : engines_) {
            for (std::uint64_t count = below(30); count > 0; --count) put(batch, any_key(object));
            for (std::uint64_t count = deletes ? below(30) : 0; count > 0; --count) {
                std::string const key = any_key(object);
                batch.erase(key);
                model_.erase(key);
            }
            if (below(4) != 0) continue;
            std::string const first = any_key(object), second = any_key(object);
            erase_span(batch, std::min(first, second), std::max(first, second));
        }
        commit(batch);
        if (below(2) == 0) checkpoint();
    }

    void checkpoint() {
        store_->checkpoint();
        while (store_->maintain()) {
        }
    }

    /// Returns the objects whose scans fail. Whatever is read must be right.
    std::set<std::uint32_t> compare() {
        std::set<std::uint32_t> damaged;
        for (auto const& [object, where] : engines_) {
            if (!scan(object_prefix(object), object_end(object))) damaged.insert(object);
            for (int i = 0; i < 6; ++i) {
                std::string const first = any_key(object), second = any_key(object);
                bool const is_read = first == second || scan(std::min(first, second), std::max(first, second));
                REQUIRE(((is_read && look_up(first)) || damaged.contains(object)));
            }
        }
        return damaged;
    }

    /// Does what `erase_damage_in_unused_ranges` does when a database opens.
    void erase_unused_ids() {
        write_batch batch;
        std::string from = object_end(filler);
        for (auto const& [object, where] : engines_)
            batch.erase_span(std::exchange(from, object_end(object)), object_prefix(object));
        batch.erase_span(from, {});
        commit(batch);
    }

    /// No damaged page can hide the keys of an object that had none.
    void check_new_object(std::uint32_t object) {
        REQUIRE(scan(object_prefix(object), object_end(object)));
        REQUIRE(look_up(any_key(object)));
        write_batch batch;
        put(batch, any_key(object));
        commit(batch);
        REQUIRE(scan(object_prefix(object), object_end(object)));
    }

    /// Does what `phantom.give_up_range` does. It must keep every key that a lookup finds.
    void salvage(std::uint32_t object) {
        auto const snapshot = store_->snapshot();
        std::erase_if(model_,
                      [&](auto const& entry) { return object_of(entry.first) == object && !look_up(entry.first); });
        write_batch batch;
        batch.erase_span(object_prefix(object), object_end(object));
        snapshot.for_each_surviving_key(object, [&](std::string_view key) {
            avoids_damage([&] {
                if (auto const stored = snapshot.get(key)) batch.put(key, stored->value);
            });
        });
        commit(batch);
    }

    std::vector<std::string> findings_after_compaction() {
        store_->merge_fully(40, [] {});
        checkpoint();
        crash();
        checkpoint();
        std::vector<std::string> findings;
        store_->verify({[&](finding const& one) { findings.push_back(one.file + ": " + one.what); }, {}});
        // Damage to the padding of a value affects no read, so no object was rewritten for it.
        std::erase_if(findings, [](std::string const& text) { return text.ends_with("behind the end of a value"); });
        return findings;
    }

    std::ptrdiff_t run_files() const {
        return std::ranges::count_if(world_.machine().files(),
                                     [](auto const& file) { return file.starts_with("db/lsm/run-"); });
    }
    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }

private:
    void open() {
        store_.emplace(world_, "db", store_options{.cache_bytes = 1 << 20, .write_buffer_bytes = 1 << 16});
        if (store_->applied() == log_.size()) return;
        for (lsn_type lsn = store_->applied() + 1; lsn <= log_.size(); ++lsn) store_->add(log_[lsn - 1], lsn);
        store_->publish(log_.size());
    }
    void commit(write_batch& batch) {
        log_.push_back(std::exchange(batch, {}));
        store_->apply(log_.back(), log_.size());
    }

    /// Long keys give a small tree three levels.
    std::string any_key(std::uint32_t object) {
        return object_prefix(object) + std::string(engines_.contains(object) && object < 40 ? 1500 : 8, 'k') +
               std::to_string(100 + below(300));
    }
    void put(write_batch& batch, std::string const& key) {
        std::string value(below(40) == 0 ? 5000 : 200, '\0');
        for (char& byte : value) byte = static_cast<char>(random_());
        batch.put(key, model_[key] = value);
    }
    void erase_span(write_batch& batch, std::string const& from, std::string const& to) {
        batch.erase_span(from, to);
        model_.erase(model_.lower_bound(from), model_.lower_bound(to));
    }

    bool look_up(std::string const& key) const {
        return avoids_damage([&] {
            auto const snapshot = store_->snapshot();
            auto const stored = snapshot.get(key);
            REQUIRE((stored ? model_.contains(key) && model_.at(key) == stored->value : !model_.contains(key)));
        });
    }

    /// Reads in a random direction, by steps or by chunks. A scan that fails must have returned a correct prefix.
    bool scan(std::string const& from, std::string const& to) {
        bool const is_forward = below(2) == 0, has_short_bounds = from.size() == 4;
        std::vector<slice> expected, chunk(1 + below(40));
        for (auto entry = model_.lower_bound(from); entry != model_.lower_bound(to); ++entry)
            expected.push_back({entry->first, entry->second});
        if (is_forward) std::ranges::reverse(expected);
        auto const take = [&](slice const& entry) {
            if (expected.empty() || entry.key != expected.back().key || entry.value != expected.back().value)
                FAIL("a scan returns a wrong entry");
            expected.pop_back();
        };
        auto const snapshot = store_->snapshot();
        snapshot.count(from, to);
        auto cursor = snapshot.cursor(from, to);
        is_forward ? cursor.seek(from) : cursor.seek_before(to);
        return avoids_damage([&] {
            if (has_short_bounds && below(2) == 0) {
                for (; cursor.valid() && cursor.key() >= from && cursor.key() < to;
                     is_forward ? cursor.next() : cursor.prev())
                    take({cursor.key(), cursor.value()});
            } else {
                while (std::size_t const count =
                           is_forward ? cursor.next_chunk(chunk, to) : cursor.prev_chunk(chunk, from))
                    std::ranges::for_each(std::span(chunk).first(count), take);
            }
            REQUIRE(expected.empty());
        });
    }

    std::map<std::uint32_t, engine> const engines_{{20, engine::btree}, {30, engine::hash}, {35, engine::btree},
                                                   {40, engine::lsm},   {45, engine::lsm},  {50, engine::btree},
                                                   {60, engine::hash}};
    std::mt19937_64 random_;
    sim::environment world_;
    std::optional<engines_of<sim::environment>> store_;
    std::vector<write_batch> log_;
    std::map<std::string, std::string> model_;
};

void run_damage_trials(std::uint64_t seeds) {
    for (std::string_view const files : {"db/btree/", "db/hash/", "db/lsm/run-"}) {
        std::uint64_t noticed = 0;
        for (std::uint64_t seed = 0; seed < seeds; ++seed) {
            CAPTURE(files, seed);
            damage_trial trial(seed);
            trial.write_some(true);
            for (std::uint64_t flips = 1 + trial.below(6); flips > 0; --flips) trial.flip_any_bit(files);
            damage_log const log("db");
            trial.crash();
            // The inventory is lost with the map. Only the catalog then knows which IDs of a damaged page are unused.
            auto const is_in_map = [](finding const& one) { return one.what.starts_with("the map"); };
            if (log.findings().size() > 1 && std::ranges::any_of(log.findings(), is_in_map)) trial.erase_unused_ids();
            noticed += trial.compare().empty() ? 0 : 1;
            for (std::uint32_t const object : {25U, 42U, 70U}) {
                trial.check_new_object(object);
                trial.write_some(true);
                if (trial.below(2) == 0) trial.crash();
                trial.compare();
            }
            for (std::uint32_t const object : trial.compare()) trial.salvage(object);
            REQUIRE(trial.compare().empty());
            trial.salvage(damage_trial::filler);
            REQUIRE(trial.findings_after_compaction() == std::vector<std::string>());
            REQUIRE(trial.compare().empty());
        }
        CHECK(noticed > seeds / 3);
    }
}

}  // namespace

TEST_CASE("damaged pages fail no write, falsify no read, and go with their objects") { run_damage_trials(70); }

TEST_CASE("damaged pages are contained for many seeds", "[long]") { run_damage_trials(600); }

TEST_CASE("a detached page that is readable again returns at the next start") {
    int healed = 0;
    for (std::uint64_t seed = 0; seed < 6; ++seed) {
        CAPTURE(seed);
        damage_trial trial(seed);
        auto const places = trial.flip_adjacent_leaves();
        trial.crash();
        bool const deletes = seed % 3 == 0;
        for (int round = 0; round < 5; ++round) trial.write_some(deletes);
        trial.checkpoint();
        if (trial.compare().empty()) continue;
        for (auto const& place : places) trial.repair(place);
        trial.crash();
        bool const is_healed = trial.compare().empty();
        REQUIRE((is_healed || deletes));
        healed += is_healed ? 1 : 0;
    }
    CHECK(healed >= 2);
}

TEST_CASE("compaction continues beside a damaged run") {
    damage_trial trial(1);
    for (int flips = 0; flips < 12; ++flips) trial.flip_any_bit("db/lsm/run-");
    trial.crash();
    for (int round = 0; round < 40; ++round) {
        trial.write_some(true);
        trial.checkpoint();
    }
    CHECK_FALSE(trial.compare().empty());
    CHECK(trial.run_files() < 15);
}
