/// @file Defines `database_clients`: what clients of a simulated group do, and how what they were told is judged.
///
/// Each is a fiber that goes from node to node and runs transactions of every level:
///
///     lists       appends to and reads of lists, SERIALIZABLE                  strict serializability, testing/list_append.hpp
///     registers   writes, comparisons, reads of one row on any node            testing/linearizability.hpp
///     accounts    transfers, and sums in snapshots that are held for a while   nothing is lost, at any time
///     scratch     puts, erasures, truncations, a change of the table's engine  the content is what was agreed on
///
/// In every other run they write on any node, through its calls to the leader. In every third the rows are in legacy shards, which keep changing.
/// Every commit writes a row of its own, by which is judged what the client was told of it.
#pragma once

#include <phantomdb/testing/linearizability.hpp>
#include <phantomdb/testing/list_append.hpp>

#include "cluster/database_node.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::test {

class database_clients {
public:
    static constexpr std::int64_t accounts = 5, opening_balance = 100;

    /// `nodes` outlive it; `end` has to be called before they go.
    database_clients(surroundings& around, std::vector<std::unique_ptr<database_node>>& nodes, std::size_t count)
        : around_(around), nodes_(nodes) {
        for (std::size_t i = 0; i < count; ++i) {
            std::uint64_t const number = i + 1, seed = around.random();
            around.clients.push_back(std::make_unique<client>([this, number, seed] { live(number, seed); }));
        }
    }

    /// All who need not wait go on.
    void step() {
        for (auto const& each : around_.clients) {
            client& one = *each;
            if (one.run.is_done()) continue;
            // What waits in a process that stands still, stands still.
            if (one.at != raft::nobody && nodes_[one.at - 1]->is_paused()) continue;
            bool const has_waited = one.at == raft::nobody && around_.goes_on != raft::nobody;
            if (has_waited || one.wakes_at <= around_.now || (one.until && one.until())) around_.resume(one);
        }
    }
    /// No new transactions from now on.
    void stop() { stopping_ = true; }
    bool have_stopped() const {
        return std::all_of(around_.clients.begin(), around_.clients.end(), [](auto& c) { return c->run.is_done(); });
    }
    /// Ends what is left of them; no node is up any more.
    void end() {
        stopping_ = true;
        for (auto const& each : around_.clients) {
            while (!each->run.is_done()) around_.resume(*each);
        }
    }

    std::uint64_t commits() const { return commits_; }
    std::uint64_t reads() const { return reads_; }

    /// What they were told, against what is in the log, and by the checkers.
    void judge() const {
        for (auto const& [number, told] : told_) {
            bool const is_there = around_.agreed.place_of(number).has_value();
            if (told == testing::fate::committed && !is_there)
                throw violation("transaction " + std::to_string(number) + " is lost, whose commit was acknowledged");
            if (told == testing::fate::aborted && is_there)
                throw violation("transaction " + std::to_string(number) + " was committed, whose commit was refused");
            if (told == testing::fate::unknown)
                around_.reach(is_there ? sight::unknown_was_done : sight::unknown_was_not_done);
        }
        auto const found = testing::check_list_append(lists_, testing::isolation::strict_serializable);
        if (!found.empty())
            throw violation(std::string(testing::name_of(found.front().kind)) + ": " + found.front().explanation);
        auto const rows = testing::check_linearizability(registers_);
        if (rows.outcome == testing::verdict::violated) throw violation(rows.explanation);
    }

private:
    using transaction = database_node::shard_type::transaction_type;
    using registers = testing::register_model;
    using fate = testing::fate;

    /// Strictly rising, so that what came before is known of any two moments.
    std::uint64_t moment() { return ++moment_; }

    void live(std::uint64_t self, std::uint64_t seed) {
        sim::random_source random(seed);
        for (;;) {
            around_.running->wakes_at = around_.now + 1 + random.below(30);
            fiber::pause();
            if (stopping_) return;
            if (!around_.agreed.has_tables()) {
                found(random);
                continue;
            }
            // Who has waited for a node that stood still wants to read: that is where it may be wrong.
            switch (random.below(around_.goes_on != raft::nobody ? 4 : 8)) {
                case 0:
                case 1: read_register(self, random); break;
                case 2:
                case 3: append_to_lists(self, random); break;
                case 4: write_register(self, random); break;
                case 5: transfer(random); break;
                case 6:
                    // A merge of the client's last commit does look like a change.
                    around_.only_moves_shards && !around_.spills && random.chance(1, 2) ? keep_own_row(self, random)
                                                                                        : add_up(random);
                    break;
                default: scribble(random); break;
            }
        }
    }

    // ---- a transaction ----

    /// Holds a place on a node: when it ends, so does what is done there.
    class session {
    public:
        session(surroundings& around, database_node& node) : self_(*around.running) {
            self_.at = node.id();
            self_.is_cut_off = false;
        }
        session(session const&) = delete;
        session& operator=(session const&) = delete;
        ~session() { self_.at = raft::nobody; }

    private:
        client& self_;
    };

    /// Who takes writes, as far as one knows; now and then anybody.
    database_node& some_node(sim::random_source& random, bool to_write) {
        if (around_.goes_on != raft::nobody) return *nodes_[around_.goes_on - 1];
        if (to_write && !random.chance(1, around_.writes_anywhere ? 2 : 12)) {
            std::vector<database_node*> who;
            for (auto const& n : nodes_) {
                if (n->answers() && n->member().epoch() != 0) who.push_back(n.get());
            }
            if (!who.empty()) return *who[random.below(who.size())];
        }
        return *nodes_[random.below(nodes_.size())];
    }

    /// Returns once the node has what was acknowledged before, as `replica::wait_for_reads`.
    void ask(database_node& node) {
        if (around_.made == blunder::reads_without_asking) return;
        if (node.is_fresh()) return around_.reach(sight::read_by_lease);
        struct question {
            explicit question(database_node::member_type& of) : member(of) { member.ask(mine); }
            question(question const&) = delete;
            question& operator=(question const&) = delete;
            ~question() { member.forget(mine); }
            database_node::member_type& member;
            database_node::member_type::read mine;
        } const asked(node.member());
        around_.wait([&] { return asked.mine.done; }, around_.now + 600);
        if (around_.running->is_cut_off) throw connection_lost();
        if (asked.mine.done) return;
        around_.reach(sight::read_given_up);
        throw error(sqlstate{"57P03"}, "nobody says whether this node may read");
    }

    /// Runs `body(transaction)` and commits. What was read counts where the outcome is `committed`.
    template <class Body>
    fate run(database_node& node, mvcc::isolation level, sim::random_source& random, Body&& body) {
        if (!node.answers()) return fate::aborted;
        session const here(around_, node);
        std::uint64_t number = 0;
        try {
            // Who leads need not ask before it writes: that it still led shows when it commits.
            for (bool asks = node.member().epoch() == 0 || random.chance(1, 3);; asks = true) {
                if (asks) ask(node);
                if (node.member().epoch() == 0) around_.reach(sight::read_by_follower);
                transaction t = node.shard().begin({.level = level, .may_be_remote = around_.writes_anywhere});
                if (!asks && t.choose_leader() != nullptr)
                    continue;  // what was not asked, only a commit here would show
                if (around_.is_chaos && random.chance(1, 12)) wait_for_another_epoch(node);
                if (!finish(t, body)) return fate::aborted;
                around_.say(node.id(), "a client has read to ", t.snapshot_lsn(), " in epoch ", t.epoch(),
                            asks ? ", having asked" : "", t.has_writes() ? ", and commits " : "", transactions_ + 1);
                if (t.has_writes()) {
                    commit(node, t, number);
                    return fate::committed;
                }
                // Nothing will show now. It has to ask, and what was read has to be all there is still: it may have led no more; and
                // where it leads, another node may have applied sooner what is agreed on, and shown it.
                if (!asks) {
                    ask(node);
                    if (node.shard().newest().lsn() != t.snapshot_lsn() &&
                        around_.made != blunder::asks_afterwards_alone) {
                        around_.reach(t.epoch() == node.member().epoch() ? sight::read_too_soon : sight::led_no_more);
                        continue;
                    }
                }
                ++reads_;
                return fate::committed;
            }
        } catch (connection_lost const&) {
            return fate::aborted;
        } catch (error const& e) {
            if (e.code == database_node::unknown_outcome) return fate::unknown;
            if (e.code == errc::lock_not_available) around_.reach(sight::row_locked);
            if (e.code == errc::serialization_failure) around_.reach(sight::not_serializable);
            if (e.code == errc::data_corrupted) throw violation("a client is told: " + e.message);
            if (number != 0) told_[number] = fate::aborted;
            return fate::aborted;
        }
    }
    /// False where others change its rows all the time.
    template <class Body>
    bool finish(transaction& t, Body&& body) {
        for (int tries = 0; tries < 4; ++tries) {
            try {
                body(t);
                return true;
            } catch (mvcc::statement_restart const&) {
                around_.reach(sight::statement_restart);
            }
            t.refresh_snapshot();
        }
        return false;
    }
    /// `number`: its own, once it may be told of.
    void commit(database_node& node, transaction& t, std::uint64_t& number) {
        number = ++transactions_;
        t.put(key_of(table::told, number), std::string(around_.spills && number % 4 == 0 ? 1200 : 0, 'x'));
        told_[number] = fate::unknown;
        std::uint64_t const remote_epoch = t.choose_leader() != nullptr ? t.leader_epoch() : 0;
        raft::log_index const place = t.commit();
        if (remote_epoch != 0) around_.reach(sight::remote_commit);
        if (remote_epoch != 0 && node.member().core().term() > remote_epoch)
            around_.reach(sight::remote_commit_outlives_leader);
        if (around_.agreed.place_of(number) != place) {
            throw violation("transaction " + std::to_string(number) + " was acknowledged at " + std::to_string(place) +
                            ", where something else was agreed on");
        }
        ++commits_;
        told_[number] = fate::committed;
    }
    void think(sim::random_source& random) {
        if (random.chance(1, 2)) around_.rest(random.below(random.chance(1, 40) ? 300 : 6));
    }
    /// Long enough for a node to lose its leadership and to win it back. Without locks, which others would wait for.
    void wait_for_another_epoch(database_node& node) {
        std::uint64_t const epoch = node.member().epoch();
        around_.wait([&] { return node.member().epoch() > epoch; }, around_.now + 1500);
        if (around_.running->is_cut_off) throw connection_lost();
    }
    static void lock(transaction& t, std::string const& key) {
        t.lock(key, mvcc::lock_mode::update, mvcc::lock_wait::nowait);
    }
    static std::string value_of(transaction const& t, std::string const& key) {
        auto const found = t.get(key);
        return found ? std::string(*found) : std::string();
    }

    // ---- what they do ----

    /// Makes the tables, each in an engine by chance.
    void found(sim::random_source& random) {
        run(some_node(random, true), mvcc::isolation::serializable, random, [&](transaction& t) {
            if (t.get(key_of(table::accounts, 0))) return;
            for (table const each : {table::accounts, table::lists, table::registers, table::scratch}) {
                if (random.chance(1, 2)) t.put(engine_key(each), codec::engine_record_value(some_engine(random)));
            }
            for (std::int64_t i = 0; i < accounts; ++i) {
                std::string const key = key_of(table::accounts, static_cast<std::uint64_t>(i));
                lock(t, key);
                t.put(key, std::to_string(opening_balance));
            }
        });
    }
    static std::string engine_key(table of) { return codec::engine_record_key(static_cast<std::uint32_t>(of)); }
    static codec::engine some_engine(sim::random_source& random) {
        return static_cast<codec::engine>(random.below(codec::engine_count));
    }

    static std::vector<std::int64_t> list_of(std::string const& text) {
        std::vector<std::int64_t> values;
        for (char const* at = text.c_str(); *at != '\0';) {
            char* end = nullptr;
            values.push_back(std::strtoll(at, &end, 10));
            at = *end == ' ' ? end + 1 : end;
        }
        return values;
    }
    void append_to_lists(std::uint64_t self, sim::random_source& random) {
        bool const writes = random.chance(3, 4);
        std::vector<testing::list_step> steps;
        for (std::uint64_t i = 1 + random.below(4); i > 0; --i) {
            testing::list_step step;
            step.key = std::to_string(random.below(4));
            if (writes && random.chance(2, 3)) step.append = ++values_;
            steps.push_back(std::move(step));
        }
        testing::list_transaction told{self, steps, fate::aborted, moment(), 0};
        told.outcome = run(some_node(random, writes), mvcc::isolation::serializable, random, [&](transaction& t) {
            for (testing::list_step& step : told.steps) {
                std::string const key = key_of(table::lists, std::strtoull(step.key.c_str(), nullptr, 10));
                std::string text = value_of(t, key);
                if (step.append) {
                    text += (text.empty() ? "" : " ") + std::to_string(*step.append);
                    t.lock_row(key, mvcc::lock_mode::update, mvcc::lock_wait::nowait);
                    t.put(key, text);
                } else {
                    step.read = list_of(text);
                }
                think(random);
            }
        });
        told.returned = moment();
        if (around_.is_told && told.outcome != fate::aborted) {
            std::string did = "T" + std::to_string(lists_.size()) + (told.outcome == fate::unknown ? " perhaps" : "");
            for (testing::list_step const& step : told.steps) {
                did += step.append ? " appends " + std::to_string(*step.append) + " to " : " reads ";
                did += step.key;
                if (step.read) did += " with " + std::to_string(step.read->size()) + " values";
            }
            around_.say(raft::nobody, did);
        }
        // What a transaction of unknown outcome has read, nobody has seen.
        if (told.outcome == fate::unknown) {
            for (testing::list_step& step : told.steps) step.read.reset();
        }
        lists_.push_back(std::move(told));
    }

    void write_register(std::uint64_t self, sim::random_source& random) {
        std::uint64_t const row = random.below(3);
        std::string const key = key_of(table::registers, row);
        testing::operation<registers> made{self, std::to_string(row), {}, {}, moment(), 0};
        made.call.kind = random.chance(1, 2) ? registers::kind::write : registers::kind::compare_and_set;
        made.call.argument = static_cast<std::int64_t>(random.below(5));
        bool const compares = made.call.kind == registers::kind::compare_and_set;
        if (compares && random.chance(3, 4)) made.call.expected = static_cast<std::int64_t>(random.below(5));
        registers::result result;
        fate const outcome = run(some_node(random, true), mvcc::isolation::read_committed, random, [&](transaction& t) {
            lock(t, key);
            think(random);
            if (compares) {
                auto const now = t.latest(key);
                result.applied =
                    (now ? registers::value(std::atoll(now->c_str())) : std::nullopt) == made.call.expected;
                if (!result.applied) return;
            }
            t.put(key, std::to_string(*made.call.argument));
        });
        if (outcome == fate::aborted) return;
        made.returned = moment();
        if (outcome == fate::committed) made.result = result;
        registers_.push_back(made);
    }
    void read_register(std::uint64_t self, sim::random_source& random) {
        std::uint64_t const row = random.below(3);
        testing::operation<registers> made{self, std::to_string(row), {}, {}, moment(), 0};
        registers::result result;
        fate const outcome =
            run(some_node(random, false), mvcc::isolation::read_committed, random, [&](transaction& t) {
                auto const found = t.get(key_of(table::registers, row));
                if (found) result.read = std::atoll(std::string(*found).c_str());
            });
        if (outcome != fate::committed) return;
        made.returned = moment();
        made.result = result;
        registers_.push_back(made);
    }

    void transfer(sim::random_source& random) {
        std::string const from = key_of(table::accounts, random.below(accounts));
        std::string const to = key_of(table::accounts, random.below(accounts));
        if (from == to) return;
        auto const amount = static_cast<std::int64_t>(random.below(50));
        auto const level = static_cast<mvcc::isolation>(random.below(3));
        run(some_node(random, true), level, random, [&](transaction& t) {
            if (t.choose_leader() != nullptr &&
                random.chance(1, 2)) {  // both in one call; now and then given back, and taken anew
                mvcc::lock_request const both[]{{from}, {to}};
                t.link()->lock_free_ones(both);
                if (random.chance(1, 3)) t.release_locks_since(random.below(2));
            }
            for (std::string const* key : {&from, &to}) {
                t.lock_row(*key, mvcc::lock_mode::update, mvcc::lock_wait::nowait);
                think(random);
            }
            std::int64_t const has = std::atoll(value_of(t, from).c_str()), gets = std::atoll(value_of(t, to).c_str());
            if (has < amount) return;
            t.put(from, std::to_string(has - amount));
            think(random);
            t.put(to, std::to_string(gets + amount));
        });
    }
    /// Reads whatever a node has; a snapshot stays what it is, whatever comes meanwhile.
    void add_up(sim::random_source& random) {
        database_node& node = *nodes_[random.below(nodes_.size())];
        if (!node.answers()) return;
        session const here(around_, node);
        try {
            auto const view = node.shard().view();
            std::uint64_t const images = node.images_installed();
            around_.rest(random.below(random.chance(1, 3) ? 1500 : 50));
            if (node.images_installed() != images) around_.reach(sight::snapshot_outlives_image);
            auto scan = view.scan(key_of(table::accounts, 0), end_of(table::accounts));
            std::int64_t sum = 0, rows = 0;
            for (storage::slice row; scan.next(row); ++rows) sum += std::atoll(std::string(row.value).c_str());
            if (rows != 0 && (rows != accounts || sum != accounts * opening_balance))
                throw violation("node " + std::to_string(node.id()) + " shows accounts with " + std::to_string(sum));
            around_.agreed.compare(view.base(), "a snapshot of node " + std::to_string(node.id()));
            if (around_.has_shards) read_in_other_ways(view, random);
        } catch (connection_lost const&) {
        } catch (error const& e) {  // its disk fails, or holders do
            if (around_.only_moves_shards || e.code == errc::data_corrupted)
                throw violation("a reader is told: " + e.message);
        }
    }
    /// Backwards and by keys, a range has what it has forwards.
    template <class View>
    static void read_in_other_ways(View const& view, sim::random_source& random) {
        std::uint64_t const first = random.below(200), end = first + random.below(100);
        std::string const from = key_of(table::scratch, first), to = key_of(table::scratch, end);
        std::vector<std::pair<std::string, std::string>> forwards, backwards, by_keys;
        auto scan = view.scan(from, to);
        for (storage::entry_run run; (run = scan.next_run()).size() > 0;) {
            for (storage::slice const row : run) forwards.emplace_back(row.key, row.value);
        }
        auto back = view.scan_backward(from, to);
        for (storage::slice row; back.next(row);) backwards.emplace(backwards.begin(), row.key, row.value);
        std::vector<std::string> keys;
        for (std::uint64_t row = first; row < end; ++row) keys.push_back(key_of(table::scratch, row));
        std::vector<std::optional<storage::stored_value>> found(keys.size());
        view.get_many(std::vector<std::string_view>(keys.begin(), keys.end()), found);
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (found[i]) by_keys.emplace_back(keys[i], found[i]->value);
        }
        if (forwards != backwards || forwards != by_keys) throw violation("a snapshot depends on how it is read");
    }
    /// Changes a row that nobody else does, in an old snapshot. A move of its shard must not look like a change.
    void keep_own_row(std::uint64_t self, sim::random_source& random) {
        std::string const key = key_of(table::registers, 100 + self);
        run(some_node(random, true), mvcc::isolation::repeatable_read, random, [&](transaction& t) {
            if (t.view().base().routed() == nullptr) return;  // older than the first shard
            around_.rest(random.below(600));
            try {
                t.lock_row(key, mvcc::lock_mode::update, mvcc::lock_wait::nowait);
            } catch (error const& e) {
                if (e.code == errc::serialization_failure) throw violation("a move fails a transaction: " + e.message);
                throw;
            }
            t.put(key, std::to_string(random()));
        });
    }

    void scribble(sim::random_source& random) {
        auto const level = static_cast<mvcc::isolation>(random.below(3));
        run(some_node(random, true), level, random, [&](transaction& t) {
            if (random.chance(1, 8)) {
                t.erase_span(key_of(table::scratch, 0).substr(0, 4), end_of(table::scratch));
                if (around_.has_shards && random.chance(1, 3)) {  // as good as new
                    auto const root = random.chance(1, 4) ? 0 : static_cast<std::uint32_t>(table::told);
                    t.put(cluster::place_key(static_cast<std::uint32_t>(table::scratch)), storage::object_prefix(root));
                }
                if (random.chance(1, 2)) {
                    around_.reach(sight::engine_changed);
                    t.put(engine_key(table::scratch), codec::engine_record_value(some_engine(random)));
                }
            }
            for (std::uint64_t n = 1 + random.below(20); n > 0; --n) {
                std::string const key = key_of(table::scratch, random.below(200));
                lock(t, key);
                if (around_.has_shards && random.chance(1, 8)) t.latest(key);  // for the cache
                if (random.chance(1, 4)) t.erase(key);
                else
                    t.put(key,
                          std::string(random.below(random.chance(1, 10) ? 3000 : 60), 'x') + std::to_string(random()));
            }
        });
    }

    surroundings& around_;
    std::vector<std::unique_ptr<database_node>>& nodes_;
    bool stopping_ = false;
    std::uint64_t moment_ = 0, transactions_ = 0, commits_ = 0, reads_ = 0;
    std::int64_t values_ = 0;
    std::map<std::uint64_t, fate> told_;
    std::vector<testing::list_transaction> lists_;
    std::vector<testing::operation<registers>> registers_;
};

}  // namespace phantomdb::test
