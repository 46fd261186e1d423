#include "lsm_harness.hpp"

#include <deque>
#include <map>
#include <memory>
#include <thread>

using namespace phantomdb;
using namespace phantomdb::storage;
using namespace phantomdb::test;

namespace {

/// A shard in small: all batches, as its log would have them, and what the store must hold after each.
struct history {
    explicit history(std::uint64_t seed) : reference(seed) {}

    void add(std::size_t most = 30) {
        batches.push_back(reference.next(most));
        after.push_back(reference.expected);
    }
    /// Applies what the store does not have yet, as recovery does.
    void replay(memory_lsm& store) const {
        for (lsn_type lsn = store.applied() + 1; lsn <= batches.size(); ++lsn) store.apply(batches[lsn - 1], lsn);
    }
    laws::reference const& expected(lsn_type lsn) const {
        static laws::reference const nothing;
        return lsn == 0 ? nothing : after[lsn - 1];
    }

    twin reference;
    std::vector<write_batch> batches;
    std::vector<laws::reference> after;
};

void expect_no_findings(memory_lsm const& store) {
    store.verify({[](finding const& f) { FAIL(f.file << " at " << f.offset << ": " << f.what); }, {}});
}

/// Flushes, merges and checkpoints over some batches; the LSNs that were acknowledged as durable.
lsn_type small_workload(memory_environment& environment, history const& all, lsn_type& durable) {
    memory_lsm store(environment, "dir/store", tiny(6 * 1024, 16 * 1024));
    REQUIRE(store.applied() >= durable);
    for (lsn_type lsn = store.applied() + 1; lsn <= all.batches.size(); ++lsn) {
        store.apply(all.batches[lsn - 1], lsn);
        if (lsn % 2 == 0) store.maintain();
        if (lsn % 7 == 0) durable = store.checkpoint();
        durable = std::max(durable, store.statistics().durable);
    }
    durable = store.checkpoint();
    maintain_all(store);
    return store.applied();
}

}  // namespace

TEST_CASE("a store opened again at any time is what its batches make it") {
    memory_environment environment;
    history all(3);
    std::mt19937_64 random(8);
    auto store = std::make_unique<memory_lsm>(environment, "store", tiny());
    for (int round = 0; round < 1500; ++round) {
        all.add();
        store->apply(all.batches.back(), all.reference.lsn);
        if (random() % 3 == 0) store->maintain();
        if (random() % 50 == 0) REQUIRE(store->checkpoint() == all.reference.lsn);
        if (random() % 40 != 0) continue;
        lsn_type const durable = store->statistics().durable;
        store.reset();
        store = std::make_unique<memory_lsm>(environment, "store", tiny());
        REQUIRE(store->applied() == durable);
        laws::check_equal(store->snapshot(), all.expected(durable));
        all.replay(*store);
        laws::check_equal(store->snapshot(), all.reference.expected);
    }
    store->checkpoint();
    maintain_all(*store);
    expect_no_findings(*store);
    std::uint64_t const files = environment.list("store").size();
    REQUIRE(files < 60);
}

TEST_CASE("power may go at every call: what a checkpoint holds is there, whole") {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
        history all(seed * 100);
        for (int i = 0; i < 40; ++i) all.add(12);
        std::uint64_t calls = 0;
        {
            memory_environment environment;
            lsn_type durable = 0;
            small_workload(environment, all, durable);
            calls = environment.disk().calls;
        }
        REQUIRE(calls > 200);
        for (std::uint64_t at = 0; at < calls; ++at) {
            memory_environment environment;
            lsn_type durable = 0;
            // From this call on nothing works any more, which is as good as the power going there.
            environment.disk().next_fault = {"", static_cast<int>(at), errc::io_error, true};
            try {
                small_workload(environment, all, durable);
            } catch (error const&) {
            }
            environment.disk().lose_power(seed * 1000 + at);
            // And once more, while it recovers.
            environment.disk().next_fault = {"", static_cast<int>(at % 37), errc::io_error, true};
            try {
                lsn_type again = durable;
                small_workload(environment, all, again);
            } catch (error const&) {
            }
            environment.disk().lose_power(seed * 1000 + at + 500'000);

            memory_lsm store(environment, "dir/store", tiny(6 * 1024, 16 * 1024));
            if (store.applied() < durable) FAIL("power gone at call " << at << ": a checkpoint is lost");
            laws::check_equal(store.snapshot(), all.expected(store.applied()));
            expect_no_findings(store);
            all.replay(store);
            store.checkpoint();
            laws::check_equal(store.snapshot(), all.reference.expected);
        }
    }
}

TEST_CASE("every bit that flips in any file is noticed, and nothing crashes") {
    history all(77);
    memory_environment environment;
    {
        memory_lsm store(environment, "store", tiny(16 * 1024));
        for (int i = 0; i < 400; ++i) {
            all.add();
            store.apply(all.batches.back(), all.reference.lsn);
            if (i % 4 == 0) store.maintain();
        }
        store.checkpoint();
        store.maintain();
    }
    auto& names = environment.disk().names;
    std::map<std::string, std::string> originals;
    for (auto const& [name, node] : names) originals[name] = node->now;
    REQUIRE(originals.size() >= 4);
    lsn_type const applied = memory_lsm(environment, "store", tiny()).applied();
    originals.clear();
    for (auto const& [name, node] : names) originals[name] = node->now;
    auto const restore = [&] {
        std::erase_if(names, [&](auto const& entry) { return !originals.contains(entry.first); });
        for (auto const& [name, bytes] : originals) {
            auto& node = names[name];
            if (node == nullptr) node = std::make_shared<memory_disk::node>();
            if (node->now != bytes) node->now = bytes;
        }
    };
    std::mt19937_64 random(5);
    std::vector<std::string> files;
    for (auto const& [name, bytes] : originals) files.push_back(name);
    std::string const newest = [&] {
        std::string last;
        for (std::string const& name : files)
            last = name.find("manifest-") != std::string::npos ? std::max(last, name) : last;
        return last;
    }();
    int refused = 0, found = 0, older = 0;
    constexpr int flips = 10'500;
    for (int flip = 0; flip < flips; ++flip) {
        std::string const& name = files[static_cast<std::size_t>(flip) % files.size()];
        std::string& bytes = names[name]->now;
        // Every third one near the end, where the index and the footer are.
        std::size_t const from = flip % 3 == 0 && bytes.size() > 400 ? bytes.size() - 400 : 0;
        std::size_t const at = from + random() % (bytes.size() - from);
        bytes[at] = static_cast<char>(bytes[at] ^ (1 << random() % 8));
        try {
            memory_lsm store(environment, "store", tiny());
            REQUIRE(store.applied() == applied);
            older += name == newest ? 1 : 0;  // it opened by the list before, which says the same
            int findings = 0;
            store.verify({[&](finding const& f) { findings += f.file == name ? 1 : 0; }, {}});
            found += findings > 0 ? 1 : 0;
            // A list of runs that is not the newest is replaced when the store is opened.
            bool const rewritten = name.find("manifest") != std::string::npos && name != newest;
            if (findings == 0 && !rewritten) FAIL("a flip in " << name << " at " << at << " is not noticed");
            if (flip % 10 == 0) {
                try {
                    laws::check_equal(store.snapshot(), all.expected(store.applied()));
                    if (name.find("run-") != std::string::npos && at < bytes.size() / 2)
                        FAIL("damaged entries were read: " << name << " at " << at);
                } catch (error const& e) {
                    if (e.code != errc::data_corrupted && e.code != errc::feature_not_supported) throw;
                    if (e.message.find(name) == std::string::npos && e.code == errc::data_corrupted) FAIL(e.message);
                }
            }
        } catch (error const& e) {
            ++refused;
            if (e.code != errc::data_corrupted && e.code != errc::feature_not_supported) throw;
            if (e.message.find(name) == std::string::npos) FAIL("another file is blamed: " << e.message);
        }
        restore();
    }
    REQUIRE(refused > 100);
    REQUIRE(found > flips / 2);
    REQUIRE(older > 100);
}

TEST_CASE("hostile bytes under right checksums are refused") {
    std::mt19937_64 random(6);
    for (int round = 0; round < 20'000; ++round) {
        std::string bytes(random() % 200, '\0');
        for (char& c : bytes) c = static_cast<char>(random() % (round % 2 == 0 ? 256 : 6));
        auto copy = std::make_unique<char[]>(bytes.size() + 1);
        std::copy(bytes.begin(), bytes.end(), copy.get());
        lsm::block block;
        if (block.open(std::move(copy), bytes.size(), 1)) {
            for (std::uint32_t i = 0; i < block.count(); ++i) REQUIRE(block.lower_bound(block.key(i)) == i);
        }
        span_set spans;
        lsm::decode_spans(bytes, spans);
        lsm::run_index index;
        index.decode(bytes, 1000, 100);
        lsm::run_properties properties;
        std::string_view directory = bytes;
        properties.take(directory);
        std::vector<columnar::group_info> groups;
        columnar::decode_directory(bytes, groups);
        lsm::bloom_filter filter;
        if (filter.open(bytes)) static_cast<void>(filter.may_hold(1));
        std::string head("PhantomM");
        codec::append_fixed(head, std::uint32_t{1});
        std::string body;
        for (std::uint64_t const n : {1, 1, 50}) codec::append_fixed(body, n);
        body += bytes;
        codec::append_fixed(head, codec::crc32c(body, codec::crc32c(head)));
        try {
            lsm::manifest::decode(head + body, "m", 1);
        } catch (error const& e) {
            REQUIRE(e.code == errc::data_corrupted);
        }
        for (std::uint8_t codec = 0; codec < 3; ++codec) {
            char into[300];
            static_cast<void>(phantomdb::storage::decompress(codec, bytes, into, random() % sizeof into));
        }
    }
}

TEST_CASE("another format is refused, not taken for damage") {
    memory_environment environment;
    {
        memory_lsm store(environment, "store", tiny());
        write_batch batch;
        batch.put("k", "v");
        store.apply(batch, 1);
        store.checkpoint();
    }
    auto const expect_refusal = [&] {
        try {
            memory_lsm store(environment, "store", tiny());
            FAIL("opened");
        } catch (error const& e) {
            REQUIRE(e.code == errc::feature_not_supported);
        }
    };
    std::string newest, run;
    for (std::string const& name : environment.list("store")) {
        if (name.starts_with("manifest-")) newest = name;
        if (name.starts_with("run-")) run = name;
    }
    std::string& manifest = environment.disk().names["store/" + newest]->now;
    std::string const sound = manifest;
    manifest[8] = 2;
    std::string head = manifest.substr(0, 12);
    codec::store_fixed(manifest.data() + 12, codec::crc32c(std::string_view(manifest).substr(16), codec::crc32c(head)));
    expect_refusal();
    manifest = sound;
    std::string& file = environment.disk().names["store/" + run]->now;
    std::size_t const footer = file.size() - lsm::footer_bytes;
    file[footer + 40] = 9;
    codec::store_fixed(file.data() + footer + 44, codec::crc32c(std::string_view(file).substr(footer, 44)));
    expect_refusal();
}

TEST_CASE("a full disk: batches are taken, then refused, and all is well when there is space") {
    memory_environment environment;
    history all(21);
    store_options const options = tiny(8 * 1024);
    memory_lsm store(environment, "store", options);
    for (int i = 0; i < 100; ++i) {
        all.add();
        store.apply(all.batches.back(), all.reference.lsn);
        store.maintain();
    }
    lsn_type const before = store.checkpoint();
    for (std::uint64_t slack = 0; slack < 20'000; slack += 997) {
        environment.disk().capacity = environment.disk().used() + slack;
        bool refused = false;
        for (int i = 0; i < 300 && !refused; ++i) {
            all.add();
            store.apply(all.batches.back(), all.reference.lsn);
            try {
                if (i % 3 == 0) store.checkpoint();
                store.maintain();
            } catch (error const& e) {
                REQUIRE(e.code == errc::disk_full);
            }
            if (auto const refusal = store.refusal()) {
                REQUIRE(refusal->code == errc::disk_full);
                REQUIRE(!refusal->hint.empty());
                refused = true;
            }
        }
        REQUIRE(refused);
        laws::check_equal(store.snapshot(), all.reference.expected);
        REQUIRE(store.statistics().durable >= before);
        environment.disk().capacity = ~std::uint64_t{0};
        REQUIRE(store.checkpoint() == all.reference.lsn);
        REQUIRE(!store.refusal());
        maintain_all(store);
        laws::check_equal(store.snapshot(), all.reference.expected);
    }
    expect_no_findings(store);
    memory_lsm reopened(environment, "store", options);
    laws::check_equal(reopened.snapshot(), all.reference.expected);
}

TEST_CASE("a failed sync poisons: no further promise, but reads and batches go on") {
    for (std::string const kind : {"sync", "sync_directory", "rename"}) {
        for (int nth = 0; nth < 6; ++nth) {
            sqlstate const reason = nth % 2 == 0 ? errc::io_error : errc::disk_full;
            if (kind == "rename" && reason == errc::disk_full) continue;  // has not happened then: see below
            memory_environment environment;
            history all(31);
            memory_lsm store(environment, "store", tiny(8 * 1024));
            lsn_type durable = 0;
            bool failed = false;
            environment.disk().next_fault = {kind, nth, reason, false};
            for (int i = 0; i < 200; ++i) {
                all.add();
                store.apply(all.batches.back(), all.reference.lsn);
                try {
                    if (i % 4 == 0) durable = store.checkpoint();
                    if (failed && i % 4 == 0) FAIL("a checkpoint after a failed sync");
                    store.maintain();
                } catch (error const& e) {
                    REQUIRE(e.code == reason);
                    failed = true;
                    REQUIRE(store.refusal());
                    REQUIRE(store.refusal()->code == reason);
                }
            }
            REQUIRE(failed);
            laws::check_equal(store.snapshot(), all.reference.expected);
            environment.disk().lose_power(static_cast<std::uint64_t>(nth));
            memory_lsm reopened(environment, "store", tiny(8 * 1024));
            REQUIRE(reopened.applied() >= durable);
            laws::check_equal(reopened.snapshot(), all.expected(reopened.applied()));
            all.replay(reopened);
            reopened.checkpoint();
            laws::check_equal(reopened.snapshot(), all.reference.expected);
        }
    }
}

TEST_CASE("a rename that finds the disk full is tried again") {
    memory_environment environment;
    history all(32);
    memory_lsm store(environment, "store", tiny(8 * 1024));
    for (int i = 0; i < 60; ++i) {
        all.add();
        store.apply(all.batches.back(), all.reference.lsn);
        environment.disk().next_fault = {"rename", 0, errc::disk_full, false};
        try {
            store.checkpoint();
            FAIL("a checkpoint without its rename");
        } catch (error const& e) {
            REQUIRE(e.code == errc::disk_full);
        }
        environment.disk().next_fault.reset();
        REQUIRE(store.checkpoint() == all.reference.lsn);
        REQUIRE_FALSE(store.refusal());
        store.maintain();
    }
    environment.disk().lose_power(1);
    memory_lsm reopened(environment, "store", tiny(8 * 1024));
    laws::check_equal(reopened.snapshot(), all.reference.expected);
}

TEST_CASE("where reading fails, the reader learns it, and can read again later") {
    memory_environment environment;
    history all(41);
    store_options options = tiny(16 * 1024, 0);
    memory_lsm store(environment, "store", options);
    for (int i = 0; i < 200; ++i) {
        all.add();
        store.apply(all.batches.back(), all.reference.lsn);
    }
    store.checkpoint();
    maintain_all(store);
    for (int nth = 0; nth < 60; ++nth) {
        environment.disk().next_fault = {"read", nth, errc::io_error, false};
        auto const snapshot = store.snapshot();
        auto cursor = snapshot.cursor();
        try {
            for (cursor.seek(""); cursor.valid(); cursor.next()) {
            }
            for (cursor.seek_before(""); cursor.valid(); cursor.prev()) {
            }
            static_cast<void>(snapshot.get(all.reference.expected.begin()->first));
        } catch (error const& e) {
            REQUIRE(e.code == errc::io_error);
            REQUIRE(!cursor.valid());
        }
        environment.disk().next_fault.reset();
        laws::check_equal(snapshot, all.reference.expected);
        REQUIRE(!store.refusal());
    }
}

TEST_CASE("a directory without its list of runs, or without a run, is refused") {
    memory_environment environment;
    {
        memory_lsm store(environment, "store", tiny());
        write_batch batch;
        batch.put("k", "v");
        store.apply(batch, 1);
        store.checkpoint();
    }
    for (std::string const prefix : {"manifest-", "run-"}) {
        auto const kept = environment.disk().names;
        std::erase_if(environment.disk().names, [&](auto const& e) { return e.first.starts_with("store/" + prefix); });
        try {
            memory_lsm store(environment, "store", tiny());
            FAIL("opened without " << prefix);
        } catch (error const& e) {
            REQUIRE(e.code == errc::data_corrupted);
        }
        environment.disk().names = kept;
    }
}
