// Judges a settled run.
#include "cluster/groups_simulation/judge.hpp"

#include <phantomdb/testing/list_append.hpp>

#include <algorithm>
#include <numeric>
#include <set>

namespace phantomdb::test::groups {

namespace {

constexpr std::uint64_t never = ~std::uint64_t{0};

class run_judge {
public:
    run_judge(world& context, history const& recorded, replayed_logs const& logs)
        : world_(context),
          transactions_(recorded.transactions),
          rows_(logs.rows),
          first_outcomes_(logs.first_outcomes),
          commits_(transactions_.size()) {}

    void run() {
        find_writers();
        for (recorded_transaction const& transaction : transactions_) check_writes(transaction);
        check_balances();
        check_order_on_nodes();
        note_observations();
        for (recorded_transaction const& transaction : transactions_) {
            for (recorded_read const& read : transaction.reads) check_read(transaction, read);
            if (is_applied(transaction)) check_locks(transaction);
            if (transaction.level == mvcc::isolation::serializable) check_real_time_order(transaction);
            count(transaction);
        }
        check_isolation();
    }

private:
    struct applied_commit {
        group_time time = 0;
        std::uint64_t decided_at = 0;           // The transaction keeps all its locks until then.
        std::map<row_key, std::size_t> places;  // These are indexes into the rows' changes.
        std::set<group_id> groups;
    };

    [[noreturn]] static void fail(std::string const& what, recorded_transaction const& transaction, row_key key) {
        throw violation(what + " (T" + std::to_string(transaction.number) + ", " + key.name() + ')');
    }

    bool is_applied(recorded_transaction const& transaction) const {
        return !commits_[transaction.number].places.empty();
    }
    /// A writer leaves it to its commit to notice that it has read at a deposed leader, unless its snapshot has a time.
    bool must_be_current(recorded_transaction const& transaction, recorded_read const& read) const {
        return read.time != 0 ||
               (!read.is_undone && (transaction.result == outcome::committed || is_applied(transaction)));
    }
    recorded_transaction const& writer_of(row_change const& change) const { return *writers_.at(change.commit); }

    // ---- writes ----

    void find_writers() {
        std::map<std::uint64_t, recorded_transaction const*> by_version;
        for (recorded_transaction const& transaction : transactions_) {
            for (auto const& [key, write] : transaction.effects.writes) by_version[write.value.version] = &transaction;
        }
        for (auto const& [key, changes] : rows_) {
            for (row_change const& change : std::span(changes).subspan(1)) {
                if (!change.value.is_present()) continue;
                if (!by_version.contains(change.value.version))
                    throw violation("a write of " + key.name() + " that was undone is applied");
                writers_[change.commit] = by_version[change.value.version];
            }
        }
        for (auto const& [key, changes] : rows_) {
            for (std::size_t place = 1; place < changes.size(); ++place) {
                if (!writers_.contains(changes[place].commit)) throw violation("nobody has erased " + key.name());
                recorded_transaction const& writer = writer_of(changes[place]);
                applied_commit& commit = commits_[writer.number];
                if (!commit.places.empty() && commit.time != changes[place].time)
                    fail("a commit has two times", writer, key);
                if (!commit.places.emplace(key, place).second) fail("a write is applied twice", writer, key);
                commit.time = changes[place].time;
                auto const first = first_outcomes_.find(changes[place].commit);
                commit.decided_at = first != first_outcomes_.end() ? first->second : changes[place].committed_at;
                commit.groups.insert(changes[place].group);
            }
        }
    }

    void check_writes(recorded_transaction const& transaction) const {
        applied_commit const& commit = commits_[transaction.number];
        for (auto const& [key, write] : transaction.effects.writes) {
            if (!is_applied(transaction)) {
                if (transaction.result == outcome::committed) fail("an acknowledged commit is lost", transaction, key);
                continue;
            }
            if (transaction.result == outcome::aborted) fail("a refused transaction is applied", transaction, key);
            auto const place = commit.places.find(key);
            if (place == commit.places.end() || rows_.at(key)[place->second].value != write.value)
                fail("a transaction is applied in part", transaction, key);
            if (!write.is_blind && rows_.at(key)[place->second - 1].value.version != write.replaces)
                fail("an update is lost, or is out of order", transaction, key);
        }
    }

    void check_balances() const {
        std::map<group_time, std::int64_t> differences;
        for (auto const& [key, changes] : rows_) {
            for (std::size_t place = 1; place < changes.size(); ++place)
                differences[changes[place].time] += changes[place].value.balance - changes[place - 1].value.balance;
        }
        for (auto const& [time, difference] : differences) {
            if (difference != 0) throw violation("the balances do not sum up at " + std::to_string(time));
        }
    }

    void check_order_on_nodes() const {
        for (recorded_transaction const& earlier : transactions_) {
            group_time seen = earlier.result == outcome::committed ? commits_[earlier.number].time : 0;
            for (recorded_read const& read : earlier.reads) {
                std::size_t const place = place_of(read.key, read.version);
                seen =
                    std::max({seen, read.time, place < rows_.at(read.key).size() ? rows_.at(read.key)[place].time : 0});
            }
            for (recorded_transaction const& later : transactions_) {
                if (earlier.process == later.process && earlier.ended < later.commit_began && is_applied(later) &&
                    commits_[later.number].time < seen)
                    fail("a commit is older than what its node has seen", later, later.effects.writes.begin()->first);
            }
        }
    }

    void check_locks(recorded_transaction const& transaction) const {
        group_time const time = commits_[transaction.number].time;
        for (auto const& [key, version] : transaction.effects.locked_versions) {
            if (version == row_value::absent) continue;
            std::vector<row_change> const& changes = rows_.at(key);
            std::size_t const place = place_of(key, version);
            if (place == changes.size()) fail("a locked row has a version that nobody committed", transaction, key);
            if (changes[place].time > time) fail("a commit is older than a row that it has locked", transaction, key);
            if (place + 1 == changes.size() || &writer_of(changes[place + 1]) == &transaction) continue;
            if (changes[place + 1].time < time ||
                changes[place + 1].committed_at < commits_[transaction.number].decided_at) {
                fail(key.of == table::catalog ? "a row is written under an outdated definition"
                                              : "a locked row has changed before the commit",
                     transaction, key);
            }
        }
    }

    // ---- reads ----

    /// Returns the number of changes if none from `first` on has the version.
    std::size_t place_of(row_key key, std::uint64_t version, std::size_t first = 0) const {
        std::vector<row_change> const& changes = rows_.at(key);
        while (first < changes.size() && changes[first].value.version != version) ++first;
        return first;
    }

    std::size_t place_at(row_key key, group_time time) const {
        std::vector<row_change> const& changes = rows_.at(key);
        return static_cast<std::size_t>(std::ranges::lower_bound(changes, time, {}, &row_change::time) -
                                        changes.begin() - 1);
    }

    /// Finds for each transaction when a client first knew of its commit.
    void note_observations() {
        known_at_.assign(transactions_.size(), never);
        for (recorded_transaction const& transaction : transactions_) {
            std::uint64_t& own = known_at_[transaction.number];
            if (transaction.result == outcome::committed) own = std::min(own, transaction.ended);
            for (recorded_read const& read : transaction.reads) {
                std::size_t const place = place_of(read.key, read.version);
                if (read.version <= row_value::initial || place == rows_.at(read.key).size()) continue;
                std::uint64_t& other = known_at_[writer_of(rows_.at(read.key)[place]).number];
                other = std::min(other, transaction.ended);
            }
        }
    }

    /// Returns the last change of the key that the read must include.
    std::size_t least_place(recorded_read const& read) const {
        std::vector<row_change> const& changes = rows_.at(read.key);
        for (std::size_t place = changes.size() - 1; place > 0; --place) {
            if (known_at_[writer_of(changes[place]).number] < read.began) return place;
        }
        return 0;
    }

    void check_read(recorded_transaction const& transaction, recorded_read const& read) const {
        std::vector<row_change> const& changes = rows_.at(read.key);
        std::size_t const least = must_be_current(transaction, read) ? least_place(read) : 0;
        std::size_t place = place_of(read.key, read.version, least);
        if (read.time != 0) {
            place = place_at(read.key, read.time);
            if (changes[place].value.version != read.version)
                fail("a snapshot is not the commits below its time", transaction, read.key);
        }
        if (place < least || (place == changes.size() && place_of(read.key, read.version) < least))
            fail("a read is stale", transaction, read.key);
        if (place == changes.size() || changes[place].committed_at > read.ended)
            fail("a read returns what was not committed", transaction, read.key);
        if (read.time == 0 && read.statement != 0) check_whole_transactions(transaction, read, place);
        if (!is_applied(transaction)) return;
        group_time const time = commits_[transaction.number].time;
        if (changes[place].time > time) fail("a commit is older than what it has read", transaction, read.key);
        if (world_.plan.levels == level_mix::serializable && read.key.of != table::catalog &&
            place + 1 < changes.size() &&
            (changes[place + 1].time < time || changes[place + 1].committed_at < transaction.commit_began))
            fail("what was read has changed before the commit", transaction, read.key);
    }

    /// The statement's other reads must include the transaction whose write `read` has returned.
    void check_whole_transactions(recorded_transaction const& transaction, recorded_read const& read,
                                  std::size_t place) const {
        if (place == 0 || read.version == row_value::absent || !must_be_current(transaction, read)) return;
        applied_commit const& commit = commits_[writer_of(rows_.at(read.key)[place]).number];
        for (recorded_read const& other : transaction.reads) {
            auto const written = commit.places.find(other.key);
            if (other.statement == read.statement && written != commit.places.end() &&
                place_of(other.key, other.version, written->second) == rows_.at(other.key).size())
                fail("a statement sees part of a transaction", transaction, other.key);
        }
    }

    /// A SERIALIZABLE snapshot that shows a commit includes all that a client knew of before that commit began.
    void check_real_time_order(recorded_transaction const& reader) const {
        for (recorded_read const& read : reader.reads) {
            std::size_t const place = read.time != 0 ? place_at(read.key, read.time) : 0;
            if (place == 0) continue;
            std::uint64_t const later_began = writer_of(rows_.at(read.key)[place]).commit_began;
            for (std::size_t earlier = 0; earlier < commits_.size(); ++earlier) {
                if (known_at_[earlier] < later_began && commits_[earlier].time >= read.time)
                    fail("a snapshot shows a later commit without T" + std::to_string(earlier), reader, read.key);
            }
        }
    }

    // ---- isolation ----

    /// A row is a list of its changes. Below SERIALIZABLE, a missing item may come and go unnoticed.
    bool is_list(row_key key) const {
        return key.of != table::catalog && (key.of != table::items || world_.plan.levels == level_mix::serializable);
    }

    testing::list_transaction as_lists(recorded_transaction const& transaction) const {
        testing::list_transaction lists{transaction.client,
                                        {},
                                        testing::fate::committed,
                                        transaction.began,
                                        transaction.result == outcome::committed ? transaction.ended : never - 1};
        for (recorded_read const& read : transaction.reads) {
            if (!is_list(read.key) || !must_be_current(transaction, read)) continue;
            std::size_t const place = read.time != 0 ? place_at(read.key, read.time) : place_of(read.key, read.version);
            lists.steps.push_back({read.key.name(), std::nullopt, list_up_to(place)});
        }
        for (auto const& [key, place] : commits_[transaction.number].places) {
            if (is_list(key)) lists.steps.push_back({key.name(), static_cast<std::int64_t>(place), std::nullopt});
        }
        return lists;
    }

    static std::vector<std::int64_t> list_up_to(std::size_t place) {
        std::vector<std::int64_t> list(place);
        std::iota(list.begin(), list.end(), 1);
        return list;
    }

    void check_isolation() const {
        std::vector<testing::list_transaction> lists;
        for (recorded_transaction const& transaction : transactions_) {
            if (transaction.result == outcome::committed || is_applied(transaction))
                lists.push_back(as_lists(transaction));
            else
                lists.push_back({transaction.client, {}, testing::fate::aborted, transaction.began, transaction.ended});
        }
        // A last reader tells the checker the order of all changes.
        lists.push_back({0, {}, testing::fate::committed, never - 1, never});
        for (auto const& [key, changes] : rows_) {
            if (is_list(key)) lists.back().steps.push_back({key.name(), std::nullopt, list_up_to(changes.size() - 1)});
        }
        auto level = testing::isolation::read_committed;
        if (world_.plan.levels == level_mix::repeatable_read) level = testing::isolation::snapshot;
        if (world_.plan.levels == level_mix::serializable) level = testing::isolation::strict_serializable;
        for (testing::anomaly const& found : testing::check_list_append(lists)) {
            // Every level keeps the real-time order of writes, and of what is read.
            using enum testing::anomaly_kind;
            if (forbids(level, found.kind) || found.kind == g0_real_time || found.kind == g1c_real_time)
                throw violation(std::string(name_of(found.kind)) + ": " + found.explanation);
        }
    }

    void count(recorded_transaction const& transaction) const {
        world_.count(event::transaction);
        if (transaction.result == outcome::unknown)
            world_.count(is_applied(transaction) ? event::unknown_committed : event::unknown_aborted);
        if (!is_applied(transaction)) {
            if (transaction.result == outcome::committed) world_.count(event::read_only_commit);
            return;
        }
        world_.count(commits_[transaction.number].groups.size() > 1 ? event::two_phase_commit
                                                                    : event::one_group_commit);
        if (transaction.level == mvcc::isolation::repeatable_read) world_.count(event::repeatable_read_commit);
        if (transaction.level == mvcc::isolation::serializable) world_.count(event::serializable_commit);
        auto const& writes = transaction.effects.writes;
        if (writes.rbegin()->first.of == table::catalog) world_.count(event::ddl_commit);
        if (std::ranges::any_of(writes, [](auto const& write) { return write.second.is_blind; }))
            world_.count(event::erased_span);
    }

    world& world_;
    std::deque<recorded_transaction> const& transactions_;
    std::map<row_key, std::vector<row_change>> const& rows_;
    std::map<cluster::commit_id, std::uint64_t> const& first_outcomes_;
    std::map<cluster::commit_id, recorded_transaction const*> writers_;
    // These two are by the number of the transaction.
    std::vector<applied_commit> commits_;
    std::vector<std::uint64_t> known_at_;
};

}  // namespace

void judge(world& context, history const& recorded, replayed_logs const& logs) {
    run_judge(context, recorded, logs).run();
}

}  // namespace phantomdb::test::groups
