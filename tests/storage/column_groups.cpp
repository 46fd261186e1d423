// Tests that an LSM store whose tables have a shape still behaves like a map, and that column scans agree with it.

#include "lsm_harness.hpp"

#include <phantomdb/codec/column_shape.hpp>
#include <phantomdb/storage/columnar/row_assembly.hpp>

#include <algorithm>
#include <memory>
#include <random>
#include <vector>

using namespace phantomdb;
using namespace phantomdb::storage;
using namespace phantomdb::test;

namespace {

constexpr std::string_view full_shape = "lbsiontwtt";
constexpr std::uint32_t columnar_table = 20'000;

using row_list = std::vector<std::pair<std::string, std::string>>;

std::string key_in_table(std::uint32_t table, std::uint64_t row) {
    return numbered_key(table).substr(4) + numbered_key(row);
}

/// Makes random changes to a columnar table and to its two neighbors, and applies them to a map as well.
class column_workload {
public:
    column_workload(std::uint64_t seed, std::uint64_t keys) : random_(seed), keys_(keys) {}

    write_batch load(std::uint64_t first, std::uint64_t count) {
        write_batch batch;
        ++lsn;
        for (std::uint64_t row = first; row < first + count; ++row) put(batch, key_in_table(columnar_table, 2 * row));
        return batch;
    }

    write_batch change() {
        std::uint64_t const dice = below(100);
        if (dice < 10) return load(below(keys_), 1 + below(keys_ / 8));
        write_batch batch;
        ++lsn;
        if (dice < 14) {
            std::uint64_t const first = below(2 * keys_);
            std::string const from = key_in_table(columnar_table, first);
            std::string const to = key_in_table(columnar_table, first + 1 + below(keys_ / 4));
            batch.erase_span(from, to);
            expected.erase(expected.lower_bound(from), expected.lower_bound(to));
        }
        for (std::uint64_t left = 1 + below(40); left > 0; --left) {
            auto const table = static_cast<std::uint32_t>(columnar_table + (below(10) == 0 ? below(3) - 1 : 0));
            std::string const key = key_in_table(table, below(2 * keys_));
            if (below(3) != 0) {
                put(batch, key);
            } else {
                batch.erase(key);
                expected.erase(key);
            }
        }
        return batch;
    }

    void apply(memory_lsm& store, write_batch const& batch) const { store.apply(batch, lsn); }
    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }

    laws::reference expected;
    lsn_type lsn = 0;

private:
    void put(write_batch& batch, std::string const& key) {
        std::string const value = row();
        batch.put(key, value);
        expected[key] = {value, lsn};
    }

    /// A few rows are short, are too long for a group, have a numeric of another scale, or are not rows at all.
    std::string row() {
        std::uint64_t const dice = below(1500);
        if (dice == 0) return std::string(below(30), 'x');
        auto const integer = [&](std::uint64_t limit) { return static_cast<std::int64_t>(below(limit)); };
        std::string const word = "word " + std::to_string(below(40)), unique = std::to_string(random_());
        std::string const remark(dice == 1 && below(8) == 0 ? 9000 : below(3), 'r');
        std::array<datum, full_shape.size()> const values{static_cast<std::int64_t>(random_()),
                                                          integer(2),
                                                          integer(65'536) - 32'768,
                                                          integer(200) - 100,
                                                          integer(UINT32_MAX),
                                                          numeric::from(integer(100'000) - 500, dice == 2 ? 5 : 2),
                                                          std::string_view(word),
                                                          numeric::from(integer(1000), 1),
                                                          std::string_view(unique),
                                                          std::string_view(remark)};
        std::array<std::uint8_t, full_shape.size()> nulls{};
        for (std::size_t column = 3; column < nulls.size(); column += 2) nulls[column] = below(20) == 0 ? 1 : 0;
        std::string bytes;
        (dice >= 3 && dice < 8 ? short_layout_ : layout_).encode(bytes, values.data(), nulls.data());
        return bytes;
    }

    std::mt19937_64 random_;
    std::uint64_t keys_;
    codec::row_layout layout_ = columnar::layout_of_shape(full_shape);
    codec::row_layout short_layout_ = columnar::layout_of_shape(full_shape.substr(0, 6));
};

/// Encodes the rows of the cursor's current vectors again.
void append_vector_rows(column_cursor& cursor, column_batch const& batch, row_list& rows) {
    std::size_t const columns = cursor.columns();
    std::vector<datum> values(batch.count * (columns + 1));
    std::vector<std::uint8_t> nulls(values.size());
    for (std::size_t column = 0; column <= columns; ++column) {
        vector_summary const& summary = cursor.summary(column);
        stored_vector const vector = cursor.read(column);
        stored_vector const entries =
            summary.encoding == vector_encoding::dictionary ? cursor.dictionary(column).entries : stored_vector{};
        auto const each_row = [&](auto const& visit) {
            for (std::size_t row = 0; row < batch.count; ++row) visit(row);
        };
        columnar::decode_values(summary, vector, entries, each_row, [&](std::size_t row, datum value) {
            values[row * (columns + 1) + column] = value;
            nulls[row * (columns + 1) + column] = summary.has_nulls ? vector.nulls[row] : 0;
        });
    }
    std::map<std::size_t, codec::row_layout> layouts;
    for (std::size_t row = 0; row < batch.count; ++row) {
        if (std::ranges::binary_search(batch.removed, row)) continue;
        std::size_t const first = row * (columns + 1);
        auto const width = static_cast<std::size_t>(values[first + columns].i);
        if (!layouts.contains(width)) layouts[width] = columnar::layout_of_shape(full_shape.substr(0, width));
        rows.emplace_back(cursor.key(row), "");
        layouts[width].encode(rows.back().second, &values[first], &nulls[first]);
    }
}

/// Returns the number of rows that came as vectors.
template <class Snapshot>
std::size_t check_scan(Snapshot const& snapshot, laws::reference const& expected, column_request const& request) {
    row_list seen, wanted;
    std::size_t plain_rows = 0;
    std::unique_ptr<column_cursor> const cursor = snapshot.columns(request);
    if (cursor == nullptr) {  // The store has no groups.
        laws::check_equal(snapshot, expected);
        return 0;
    }
    for (column_batch batch; cursor->next(batch);) {
        for (slice const& row : batch.rows) seen.emplace_back(row.key, row.value);
        plain_rows += batch.rows.size();
        if (batch.count != 0) append_vector_rows(*cursor, batch, seen);
    }
    if (!request.keeps_order) std::ranges::sort(seen);
    for (auto at = expected.lower_bound(request.from); at != expected.lower_bound(request.to); ++at)
        wanted.emplace_back(at->first, at->second.first);
    REQUIRE(seen.size() == wanted.size());
    REQUIRE(std::ranges::mismatch(seen, wanted).in1 - seen.begin() == std::ssize(seen));
    return seen.size() - plain_rows;
}

column_request whole_table(bool keeps_order = true) {
    return {key_in_table(columnar_table, 0), key_in_table(columnar_table, UINT64_MAX), std::string(full_shape),
            keeps_order};
}

std::unique_ptr<memory_lsm> open_columnar(memory_environment& environment, store_options const& options) {
    auto store = std::make_unique<memory_lsm>(environment, "store", options);
    store->set_shape(columnar_table, full_shape);
    return store;
}

std::size_t findings_of(memory_lsm const& store) {
    std::size_t findings = 0;
    store.verify({[&](finding const&) { ++findings; }, {}});
    return findings;
}

}  // namespace

TEST_CASE("column groups: rows and scans agree with a map while the table changes") {
    std::size_t vector_rows = 0;
    for (std::uint64_t const keys : {300U, 3000U, 9000U}) {
        INFO(keys << " keys");
        memory_environment environment;
        column_workload work(keys, keys);
        store_options const options = tiny(100 * keys);
        auto store = open_columnar(environment, options);
        work.apply(*store, work.load(0, keys));
        for (int round = 0; round < 150; ++round) {
            INFO("round " << round);
            work.apply(*store, work.change());
            if (work.below(8) == 0) store->checkpoint();
            if (work.below(3) == 0) store->maintain();
            if (work.below(40) == 0) {
                store->checkpoint();
                store.reset();
                store = open_columnar(environment, options);
            }
            if (round % 15 == 0) laws::check_equal(store->snapshot(), work.expected);
            column_request request = whole_table(work.below(2) == 0);
            if (round % 5 != 0) {
                std::uint64_t const first = work.below(2 * keys);
                request.from = key_in_table(columnar_table, first);
                request.to = key_in_table(columnar_table, first + work.below(keys));
            }
            vector_rows += check_scan(store->snapshot(), work.expected, request);
        }
        REQUIRE(findings_of(*store) == 0);
    }
    REQUIRE(vector_rows > 100'000);
}

TEST_CASE("column groups: a scan sees its snapshot, and most rows of a large table come as vectors") {
    memory_environment environment;
    constexpr std::uint64_t rows = columnar::group_rows + 3000;
    column_workload work(1, rows);
    auto const store = open_columnar(environment, tiny(64 << 20, 8 << 20));
    work.apply(*store, work.load(0, rows));
    store->checkpoint();
    auto const snapshot = store->snapshot();
    laws::reference const loaded = work.expected;
    for (int round = 0; round < 10; ++round) work.apply(*store, work.change());
    check_scan(store->snapshot(), work.expected, whole_table(false));
    store->checkpoint();
    maintain_all(*store);
    REQUIRE(check_scan(snapshot, loaded, whole_table()) > rows * 9 / 10);
    check_scan(store->snapshot(), work.expected, whole_table());

    column_request other_shape = whole_table();
    other_shape.shape[0] = 't';
    REQUIRE(check_scan(snapshot, loaded, other_shape) == 0);
}

TEST_CASE("column groups: a power loss at any call keeps what a checkpoint holds") {
    column_workload work(2, 200);
    std::vector<write_batch> batches{work.load(0, 200)};
    std::vector<laws::reference> states{{}, work.expected};
    for (int i = 0; i < 11; ++i) {
        batches.push_back(work.load(work.below(200), 40));
        states.push_back(work.expected);
    }
    bool has_failed = true;
    for (int call = 0; has_failed; ++call) {
        memory_environment environment;
        environment.disk().next_fault = {"", call, errc::io_error, true};
        lsn_type durable = 0;
        try {
            auto const store = open_columnar(environment, tiny());
            for (lsn_type lsn = 1; lsn <= batches.size(); ++lsn) {
                store->apply(batches[lsn - 1], lsn);
                if (lsn % 2 == 0) durable = store->checkpoint();
                store->maintain();
            }
            has_failed = false;
            REQUIRE(call > 50);
        } catch (error const& failure) {
            REQUIRE(failure.code == errc::io_error);
        }
        environment.disk().lose_power(static_cast<std::uint64_t>(call));
        auto const store = open_columnar(environment, tiny());
        REQUIRE(store->applied() >= durable);
        check_scan(store->snapshot(), states[store->applied()], whole_table());
    }
}

TEST_CASE("column groups: a flipped bit is reported, and never read as data") {
    memory_environment environment;
    column_workload work(3, 300);
    {
        auto const store = open_columnar(environment, tiny(1 << 20));
        work.apply(*store, work.load(0, 300));
        store->checkpoint();
    }
    auto const run = std::ranges::find_if(environment.disk().names,
                                          [](auto const& file) { return file.first.starts_with("store/run-"); });
    std::string& bytes = run->second->now;
    for (std::size_t at = 0; at < bytes.size(); at += 1 + work.below(60)) {
        INFO("byte " << at);
        char const sound = std::exchange(bytes[at], static_cast<char>(bytes[at] ^ (1 << work.below(8))));
        try {
            auto const store = open_columnar(environment, tiny());
            REQUIRE(findings_of(*store) > 0);
            check_scan(store->snapshot(), work.expected, whole_table());
        } catch (error const& failure) {
            REQUIRE((failure.code == errc::data_corrupted || failure.code == errc::feature_not_supported));
        }
        bytes[at] = sound;
    }
}

TEST_CASE("column groups: wrong bytes under a right checksum are refused or stay within their piece") {
    std::mt19937_64 random(4);
    std::size_t accepted = 0;
    for (int round = 0; round < 20'000; ++round) {
        std::string directory(random() % 120, '\0');
        for (char& byte : directory) byte = static_cast<char>(random() % (round % 2 == 0 ? 256 : 3));
        std::vector<columnar::group_info> groups;
        static_cast<void>(columnar::decode_directory(directory, groups));

        columnar::piece_info piece;
        piece.count = static_cast<std::uint32_t>(1 + random() % 4);
        piece.summary = {0, static_cast<std::int64_t>(random() % 4), vector_encoding::text, -1, random() % 2 == 0};
        std::size_t const size = 1 + random() % 12;
        columnar::loaded_piece stored{std::make_unique<char[]>(size), size};
        std::generate_n(stored.bytes.get(), size, [&] { return static_cast<char>(random() % 4); });
        columnar::loaded_piece const loaded = columnar::load_piece(piece, std::move(stored));
        if (loaded.bytes == nullptr) continue;
        ++accepted;
        std::string_view const last = columnar::view_of_piece(piece, loaded.bytes.get()).text(piece.count - 1);
        REQUIRE(last.data() + last.size() - loaded.bytes.get() <= static_cast<std::ptrdiff_t>(loaded.size));
    }
    REQUIRE(accepted > 100);
}
