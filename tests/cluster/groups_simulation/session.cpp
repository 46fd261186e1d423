// Runs the statements of a simulated transaction.
#include "cluster/groups_simulation/session.hpp"

#include <phantomdb/cluster/groups/attempt_errors.hpp>
#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/table/table_locks.hpp>

namespace phantomdb::test::groups {

namespace {

mvcc::transaction_options options_for(mvcc::isolation level) {
    mvcc::transaction_options options;
    options.level = level;
    options.may_be_remote = true;
    return options;
}

template <class Found>
row_value value_of(Found const& found) {
    return found ? row_value::parse(*found) : row_value();
}

}  // namespace

session::session(world& context, node_process& process, history& all, recorded_transaction& record,
                 std::function<void(row_key)> on_step)
    : world_(context),
      process_(process),
      history_(all),
      record_(record),
      on_step_(std::move(on_step)),
      transaction_(process.root().begin(options_for(record.level))) {}

// ---- snapshots ----

void session::start_statement() {
    statement_reads_.clear();
    if (!is_read_committed() && has_run_statement_) return;
    snapshot_began_ = world_.next_moment();
    is_read_committed() ? transaction_.refresh_snapshot() : transaction_.take_first_snapshot(record_.level);
}

void session::see_group() {
    do start_statement();
    while (!snapshot().fix_time());
    has_run_statement_ = true;
}

// ---- reads ----

void session::read(table of, short_path path, statement const& body) {
    if (is_read_committed() && path != short_path::none && read_on_short_path(of, body)) return;
    see_group();
    body();
    note_read(definition_of(of), {definition_version(of)}, false);
    keep_statement_reads();
}

bool session::read_on_short_path(table of, statement const& body) {
    start_statement();
    groups().read_one_group(transaction_, object_id(of), false);
    bool is_done = false;
    try {
        body();
        is_done = (snapshot().is_bound() && snapshot().time() == 0) || snapshot().fix_time();
    } catch (mvcc::statement_restart const&) {
        world_.count(event::statement_restart);
    }
    groups().end_statement();
    if (!is_done) return false;
    note_read(definition_of(of), {definition_version(of)}, false);
    keep_statement_reads();
    return true;
}

// ---- writes ----

void session::write(std::vector<table> const& tables, short_path path, statement const& body) {
    if (!is_read_committed()) path = short_path::none;
    path == short_path::none ? see_group() : start_statement();
    for (;;) {
        if (lock_tables(tables, path)) continue;
        auto const mark = transaction_.savepoint();
        recorded_effects const before = record_.effects;
        bool is_done = false;
        try {
            for (table const of : tables)
                record_.effects.locked_versions.try_emplace(definition_of(of), definition_version(of));
            body();
            is_done = !is_outdated(path, mark);
        } catch (mvcc::statement_restart const&) {
            world_.count(path == short_path::attempt ? event::attempt_failure : event::statement_restart);
            if (!is_read_committed()) throw violation("a statement restarts above READ COMMITTED");
        } catch (error const& failure) {
            if (!groups().defers_locks() || !cluster::restarts_unchecked_attempt(failure)) throw;
        }
        if (!is_done) transaction_.rollback_to(mark);
        transaction_.release(mark);
        groups().end_statement();
        if (is_done) return keep_statement_reads();
        if (!process_.is_running()) throw error(errc::admin_shutdown, "this node has crashed");
        record_.effects = before;
        record_.commit_began = 0;
        path = short_path::none;
        see_group();
    }
}

bool session::lock_tables(std::vector<table> const& tables, short_path& path) {
    if (path == short_path::attempt) groups().begin_attempt(transaction_, definition_of(tables.front()).bytes());
    groups().defer_table_locks(!world_.random.chance(1, 5));
    std::size_t const held = transaction_.locks();
    for (table const of : tables) transaction_.lock(exec::table_lock_key(object_id(of)), mvcc::lock_mode::key_share);
    groups().defer_table_locks(false);
    if (path == short_path::attempt) return false;
    if (transaction_.locks() != held && is_read_committed()) {
        path = short_path::none;
        see_group();
    }
    if (path != short_path::none) {
        groups().read_one_group(transaction_, object_id(tables.front()), true);
        return false;
    }
    // This stands for `catch_up_with_definitions`.
    for (table const of : tables) {
        if (value_of(transaction_.latest(definition_of(of).bytes())).version == definition_version(of)) continue;
        if (!is_read_committed()) throw error(errc::serialization_failure, "the table was changed");
        start_statement();
        return true;
    }
    return false;
}

bool session::is_outdated(short_path path, mvcc::local_transaction::savepoint_type mark) {
    if (path == short_path::attempt) {
        begin_commit();
        if (groups().finish_attempt(transaction_, transaction_.has_writes())) {
            world_.count(event::attempt_commit);
            transaction_.rollback_to(mark);
            return false;
        }
        record_.commit_began = 0;
    }
    groups().take_table_locks(transaction_);
    return path != short_path::none && !groups().confirm_reads(transaction_, transaction_.has_writes());
}

void session::define(table of, bool truncates) {
    see_group();
    transaction_.lock(exec::table_lock_key(object_id(of)), mvcc::lock_mode::update);
    if (is_read_committed()) see_group();
    row_key const key = definition_of(of);
    row_value const newest = value_of(transaction_.latest(key.bytes()));
    if (newest.version != definition_version(of)) {
        if (is_read_committed()) {
            groups().confirm_reads(transaction_, false);  // It throws if the lock was lost with its leader.
            throw violation("a snapshot lacks DDL although the table is locked");
        }
        throw error(errc::serialization_failure, "the table was changed");
    }
    record_.effects.locked_versions.try_emplace(key, newest.version);
    put(key, 0);
    transaction_.erase(cluster::definition_notice(object_id(of)));
    if (!truncates) return;
    transaction_.erase_span(storage::object_prefix(object_id(of)), storage::object_end(object_id(of)));
    for (unsigned row = 0; row < world_.plan.rows; ++row) {
        note_write({of, row}, {}, row_value::absent);
        record_.effects.writes[{of, row}].is_blind = true;
    }
}

void session::run_and_undo(std::function<void()> const& statements) {
    if (!is_read_committed()) see_group();
    auto const mark = transaction_.savepoint();
    std::size_t const locks = transaction_.locks();
    recorded_effects const before = record_.effects;
    std::size_t const reads = record_.reads.size();
    statements();
    for (recorded_read& read : std::span(record_.reads).subspan(reads)) read.is_undone = true;
    transaction_.rollback_to(mark);
    transaction_.release(mark);
    transaction_.release_locks_since(locks);
    record_.effects = before;
    world_.count(event::savepoint_rollback);
}

void session::begin_commit() {
    if (record_.commit_began != 0 || record_.effects.writes.empty()) return;
    record_.commit_began = world_.next_moment();
    for (auto const& [key, write] : record_.effects.writes)
        world_.trace("T", record_.number, " commits ", key.name(), " = v", write.value.version);
    auto const& locked = record_.effects.locked_versions;
    on_step_(std::next(locked.begin(), static_cast<std::ptrdiff_t>(world_.random.below(locked.size())))->first);
}

void session::commit() {
    begin_commit();
    transaction_.commit();
}

// ---- for bodies ----

row_value session::get(row_key key) {
    row_value const value = value_of(transaction_.view().get(key.bytes()));
    note_read(key, value, false);
    return value;
}

void session::scan(table of, unsigned first_row, unsigned end_row, bool is_backward) {
    std::string const from = first_row == 0 ? storage::object_prefix(object_id(of)) : row_key{of, first_row}.bytes();
    std::string const to =
        end_row == world_.plan.rows ? storage::object_end(object_id(of)) : row_key{of, end_row}.bytes();
    std::vector<row_value> values(world_.plan.rows);
    auto const read_all = [&](auto rows) {
        std::optional<unsigned> previous;
        for (storage::slice entry; rows.next(entry);) {
            auto const key = row_key::parse(entry.key);
            if (!key || key->of != of || key->row < first_row || key->row >= end_row)
                throw violation("a scan returns a key outside its range");
            if (previous && (is_backward ? key->row >= *previous : key->row <= *previous))
                throw violation("a scan returns keys out of order");
            previous = key->row;
            values[key->row] = row_value::parse(entry.value);
        }
    };
    auto const view = transaction_.view();
    is_backward ? read_all(view.scan_backward(from, to)) : read_all(view.scan(from, to));
    for (unsigned row = first_row; row < end_row; ++row) note_read({of, row}, values[row], false);
    world_.count(is_backward ? event::backward_scan : event::forward_scan);
}

std::optional<row_value> session::lock_row(row_key key, mvcc::lock_mode mode, mvcc::lock_wait wait) {
    row_value const value = get(key);
    if (!transaction_.lock_row(key.bytes(), mode, wait)) return std::nullopt;
    if (!record_.effects.writes.contains(key)) record_.effects.locked_versions.try_emplace(key, value.version);
    return value;
}

row_value session::lock_key(row_key key) {
    transaction_.lock(key.bytes());
    row_value const value = value_of(transaction_.latest(key.bytes()));
    note_read(key, value, true);
    if (!record_.effects.writes.contains(key)) record_.effects.locked_versions.try_emplace(key, value.version);
    return value;
}

void session::lock_ahead(std::vector<row_key> const& keys) {
    std::vector<mvcc::lock_request> wanted;
    wanted.reserve(keys.size());
    for (row_key const key : keys) wanted.push_back({key.bytes(), mvcc::lock_mode::update});
    transaction_.lock_free_ones(wanted);
}

void session::put(row_key key, std::int64_t balance) {
    row_value const value{++history_.last_version, balance};
    auto const locked = record_.effects.locked_versions.find(key);
    std::uint64_t const replaces = locked != record_.effects.locked_versions.end() ? locked->second : 0;
    transaction_.put(key.bytes(), value.bytes());
    note_write(key, value, replaces);
    if (world_.plan.has_feeds && (key.of == table::accounts || key.of == table::reserves)) {
        world_.count(event::feed_write);
        std::string const prefix = mvcc::feed_prefix(object_id(key.of), mvcc::feed_part::changes);
        transaction_.put(prefix + cluster::big_endian(mvcc::unstamped) + cluster::big_endian(value.version),
                         value.bytes());
    }
    if (key.of != table::accounts) return;
    row_key const entry{table::index, key.row};
    transaction_.put(entry.bytes(), row_value{value.version}.bytes());
    note_write(entry, {value.version}, replaces);
}

void session::erase(row_key key) {
    auto const locked = record_.effects.locked_versions.find(key);
    transaction_.erase(key.bytes());
    note_write(key, {}, locked != record_.effects.locked_versions.end() ? locked->second : 0);
}

// ---- recording ----

std::uint64_t session::definition_version(table of) const {
    return value_of(transaction_.untracked_view().get(definition_of(of).bytes())).version;
}

void session::note_read(row_key key, row_value value, bool is_latest) {
    auto const own = record_.effects.writes.find(key);
    if (own == record_.effects.writes.end()) {
        statement_reads_.push_back(
            {key, value.version, 0, snapshot_began_, world_.next_moment(), is_latest ? 0 : snapshot_began_});
    } else if (own->second.value.version != value.version) {
        throw violation("a transaction does not see its own write of " + key.name());
    }
}

void session::note_write(row_key key, row_value value, std::uint64_t replaces) {
    record_.effects.writes.try_emplace(key, recorded_write{value, replaces}).first->second.value = value;
}

void session::keep_statement_reads() {
    group_time const time = snapshot().time();
    world_.count(time != 0 ? event::timed_read : event::one_group_read);
    auto const has_late_commits = [](auto const& group) { return !group.second.late_commits.empty(); };
    if (time != 0 && std::ranges::any_of(snapshot().reads(), has_late_commits)) world_.count(event::late_outcome_read);
    for (recorded_read& read : statement_reads_) {
        if (read.statement != 0) read.time = time;
        world_.trace("T", record_.number, " has read ", read.key.name(), " = v", read.version, " at ", read.time);
        if (process_.is_running()) record_.reads.push_back(read);
    }
    if (!statement_reads_.empty()) on_step_(statement_reads_.front().key);
    statement_reads_.clear();
}

}  // namespace phantomdb::test::groups
