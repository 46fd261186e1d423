/// @file Defines what sql/replication/change_applier.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/replication/change_applier.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/ddl_retry.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>

#include <algorithm>
#include <tuple>

namespace phantomdb::sql::replication {

namespace {

/// Makes a table keep the versions of its rows, as a table that a subscription writes must. Locks the table.
void keep_versions(session_context& session, schema::object_id id) {
    ddl::until_settled(session, [&]() -> std::optional<std::string> {
        session.edit();
        session.lock_for_definition(id);
        if (auto const stored = session.edit().now().table(id)) {
            schema::table_descriptor table = *stored;
            table.feed.keeps_versions = true;
            session.edit().put(std::move(table));
        }
        return std::nullopt;
    });
}

}  // namespace

acting_role::acting_role(session_core& session, schema::object_id role)
    : session_(session),
      role_(session.role),
      user_(session.catalog().role(role) ? session.catalog().role(role)->name : ""),
      was_definer_(std::exchange(session.authorization.acts_as_definer, true)),
      settings_mark_(session.settings.mark()) {
    session.role = role;
    session.facts.user.swap(user_);
}

acting_role::~acting_role() {
    session_.settings.rollback_to(settings_mark_);
    session_.role = role_;
    session_.facts.user.swap(user_);
    session_.authorization.acts_as_definer = was_definer_;
}

// ---- the table ----

change_applier::change_applier(session_core& session, schema::subscription_descriptor const& subscription,
                               sent_table const& sent, std::uint64_t publisher)
    : session_(session),
      subscription_(subscription),
      sent_(sent),
      formats_(portable_formats(session.settings.active().formats)),
      restores_(exec::restore_history::of(*session.transaction())),
      publisher_(publisher) {
    find_table();
    find_columns();
    origin_ = catalog_->database(session.database)->replication.origin;
    is_published_ = has_published_rows(*catalog_, *table_);
    for (auto const& [id, routine] : catalog_->all<schema::routine_descriptor>()) {
        if (routine->name != subscription.merge_function || merged_type(*routine) != schema::row_type_id(table_->id) ||
            catalog_->schema(routine->schema)->name != subscription.merge_schema)
            continue;
        // It runs with the rights of the table's owner, and anybody who may create in its schema could have added it.
        if (!owns(*catalog_, guarded_object_of(*catalog_, *routine).owner, guarded_object_of(*catalog_, *table_))) {
            throw error(errc::insufficient_privilege,
                        "the merge function for table \"" + table_->name + "\" has another owner")
                .with_hint("It has to belong to the table's owner or to a superuser.");
        }
        merges_ = true;
    }

    ruled_ = layout_ = session.layouts.of(table_);
    schema::table_descriptor bare = *table_;
    auto const adds_up = [&](std::size_t place) {
        auto const column = std::ranges::find(columns_, static_cast<std::size_t>(bare.reservable[place]));
        return std::ranges::count(sent.reservable, static_cast<std::size_t>(column - columns_.begin())) > 0;
    };
    auto const bounds_amounts = [&](schema::check_descriptor const& check) {
        return std::ranges::any_of(schema::reservable_places(*table_, check.code), adds_up);
    };
    if (std::erase_if(bare.checks, bounds_amounts) > 0)
        ruled_ = std::make_shared<schema::table_layout const>(std::make_shared<schema::table_descriptor const>(bare));
    bare.foreign_keys.clear();
    bare.referenced_by.clear();
    bare.triggers.clear();
    written_ = std::make_shared<schema::table_layout const>(std::make_shared<schema::table_descriptor const>(bare));
    for (auto& column : bare.columns) column.not_null = false;
    probed_ = std::make_shared<schema::table_layout const>(std::make_shared<schema::table_descriptor const>(bare));
    exec::writer_surroundings around{
        *session.transaction(), *catalog_, session.layouts, session.shared.numbers, unchecked_, formats_, nullptr, {},
        &session.running.usage};
    around.source = &source_;
    writer_.emplace(std::move(around));
}

void change_applier::find_table() {
    std::string const name = "\"" + sent_.schema + "." + sent_.name + "\"";
    for (;;) {
        auto const* const home = session_.catalog().find_schema(session_.database, sent_.schema);
        table_ = home ? session_.catalog().find_table(home->id, sent_.name) : nullptr;
        if (table_ && table_->is_partitioned())
            throw error(errc::feature_not_supported, "subscriptions cannot write partitioned table " + name);
        if (!table_ || !can_keep_changes(*table_)) {
            throw error(errc::undefined_table, "logical replication target relation " + name + " does not exist")
                .with_hint("Create the table here as it is on the publisher.");
        }
        if (!has_replica_key(*table_)) {
            throw error(errc::object_not_in_prerequisite_state,
                        "table " + name + " has no primary key, or a deferrable one")
                .with_hint("Give it the primary key that it has on the publisher.");
        }
        if (!table_->feed.keeps_versions) {
            keep_versions(session_, table_->id);
            continue;
        }
        session_.lock_for_writing(table_->id);
        if (!session_.catch_up_with_definitions({table_})) break;
    }
    catalog_ = session_.context().catalog;
    primary_ = static_cast<std::size_t>(table_->primary_constraint() - table_->indexes.data());
}

void change_applier::find_columns() {
    for (std::string const& name : sent_.columns) {
        int const ordinal = table_->find_column(name);
        if (ordinal < 0) {
            throw error(errc::undefined_column,
                        "table \"" + table_->name + "\" lacks the replicated column \"" + name + "\"")
                .with_hint("Add it here as well.");
        }
        columns_.push_back(static_cast<std::size_t>(ordinal));
    }
    for (schema::index_key const& key : table_->indexes[primary_].keys) {
        if (std::ranges::count(columns_, static_cast<std::size_t>(key.column)) > 0) continue;
        throw error(errc::object_not_in_prerequisite_state,
                    "the publisher does not send all columns of the primary key of table \"" + table_->name + "\"");
    }
}

// ---- changes ----

void change_applier::apply(sent_change const& change) {
    auto const fits = [&](text_row const& texts) { return texts.empty() || texts.size() == columns_.size(); };
    if (!fits(change.before) || !fits(change.after))
        throw error(errc::protocol_violation, "the publisher's answer is damaged");
    // The next write here has to be newer than this change; a clock that is far ahead would drag ours along for good.
    constexpr std::int64_t most_ahead = 60'000'000;
    if (change.version.time > static_cast<mvcc::commit_time>(session_.clock() - unix_epoch_microseconds + most_ahead)) {
        throw error(errc::object_not_in_prerequisite_state,
                    "the publisher's clock is more than a minute ahead of this one")
            .with_hint(
                "Synchronize the clocks. The subscription resumes once the local clock reaches the time of the "
                "change.");
    }
    session_.shared.shard->feed().raise(change.version.time);

    if (!attempt(change) && has_merged_) {  // else each side would keep its own row
        merges_ = false;
        attempt(change);
        merges_ = true;
    }
    // The one would hide tables from the functions of the next owner; the other may run at the commit, with a superuser's rights.
    if (session_.catalog().schema(session_.temporary.schema_id()) || !session_.client.portals.empty()) {
        throw error(errc::insufficient_privilege, "a rule of table \"" + table_->name +
                                                      "\" has left a temporary object or a cursor during replication");
    }
}

bool change_applier::attempt(sent_change const& change) {
    acting_role const owner(session_, guarded_object_of(*catalog_, *table_).owner);
    exec::sql_transaction& transaction = *session_.transaction();
    auto const savepoint = transaction.savepoint();
    std::uint64_t const trigger_clock = session_.routines.trigger_clock;
    std::size_t const notified = session_.notifications->mark();
    memory_.reset();
    has_merged_ = false;
    bool is_applied = true;
    try {
        apply_to_rows(change);
        // Of other tables that the owner's functions have written. At the commit they would have a superuser's rights.
        if (!session_.routines.deferred.empty()) pl::fire_deferred(session_, true);
        session_.routines.deferred.clear();
    } catch (error const& reason) {
        std::string_view const kind = reason.code.view().substr(0, 2);
        // Bad values, broken constraints, keys that are too long, RAISE: trying again would not help.
        if (kind != "22" && kind != "23" && kind != "54" && kind != "P0") throw;
        session_.routines.undo_triggers(trigger_clock);
        session_.notifications->rollback_to(notified);
        transaction.rollback_to(savepoint);
        reject(change, reason);
        is_applied = false;
    }
    transaction.release(savepoint);
    return is_applied;
}

void change_applier::apply_to_rows(sent_change const& change) {
    if (is_truncated(change.version)) return;
    if (change.kind == exec::change_kind::truncate) return truncate(change.version);
    std::optional<row> moved;
    if (!change.before.empty()) {
        row const old_key = parsed(change.before, true);
        if (change.after.empty() || exec::version_key(*layout_, old_key.reference()) !=
                                        exec::version_key(*layout_, parsed(change.after, true).reference()))
            moved = erase(old_key, change.version);
    }
    if (!change.after.empty()) put(change, moved ? &*moved : nullptr);
}

/// `moved`: the row as it was here under the key that it had before the change.
void change_applier::put(sent_change const& change, row const* moved) {
    row next = parsed(change.after, false);
    local_row const local = lock(next);
    bool const exists = !local.key.empty(), wins = is_newer(change.version, local);
    bool const may_merge = is_conflict(change, local, wins);
    joined_amounts const amounts = amounts_with(change, next, local, wins);
    tallies_ = amounts.stored();
    if (!wins && !may_merge) return take_amounts(change, next, local, amounts);
    amounts.put_into(next.values, next.nulls);

    // Columns that the publisher lacks keep their values.
    row const* const kept = exists ? &local.cells : moved;
    for (std::size_t i = 0; i < table_->columns.size(); ++i) {
        auto const& column = table_->columns[i];
        if (column.dropped || std::ranges::count(columns_, i) > 0) continue;
        value const fresh = kept || column.generated == schema::generation::always_stored
                                ? value(column.type)
                                : session_.default_of(*table_, i);
        nullable_datum const cell = kept ? kept->reference().at(i) : fresh.get();
        next.nulls[i] = cell.null;
        if (!cell.null) next.values[i] = kept_in(memory_, column.type.id, cell.value);
    }

    if (may_merge) {
        // Amounts that add up are no conflict: the function sees the sum in both rows, and cannot change it.
        row own = local.cells;
        amounts.put_into(own.values, own.nulls);
        text_row const mine = sent_texts(own), theirs = sent_texts(next);
        text_row replaced = change.before;
        for (std::size_t i = 0; i < replaced.size(); ++i) {
            if (amounts.is_joined(columns_[i])) replaced[i] = mine[i];
        }
        if (mine != theirs && (!wins || mine != replaced)) {
            has_merged_ = true;
            auto const merges = static_cast<std::uint8_t>(std::min(change.merges, local.merges) + 1);
            if (auto result = settled(own, next, amounts, wins, change.merges > 0))
                return write(local, *result, {{}, merges});
        }
    }
    if (wins) write(local, next, {change.version, change.merges});
    else take_amounts(change, next, local, amounts);
}

bool change_applier::is_conflict(sent_change const& change, local_row const& local, bool wins) const {
    if (!merges_ || local.key.empty() || change.merges >= most_merges) return false;
    if (local.version.origin == change.version.origin || is_own(change.version)) return false;
    // A client's later write goes to the side that has merged, which can tell whether it knew of both rows.
    bool const is_answered = change.merges > 0 && !wins && local.merges == 0 && is_own(local.version) && is_published_;
    return !is_answered;
}

/// The row that takes the place of both. Nothing where the newer of them does.
std::optional<change_applier::row> change_applier::settled(row const& mine, row const& theirs,
                                                           joined_amounts const& amounts, bool wins,
                                                           bool is_merged_already) {
    auto const merge = [&](row const& first, row const& second) {
        row result = merged(first, second);
        amounts.put_into(result.values, result.nulls);
        return result;
    };
    auto const absorbs = [&](row const& whole, row const& part) {
        return sent_texts(merge(whole, part)) == sent_texts(whole);
    };
    row result = merge(mine, theirs);
    if (sent_texts(result) == sent_texts(wins ? theirs : mine)) return std::nullopt;
    if (!is_merged_already) return result;
    if (wins && absorbs(theirs, mine)) return std::nullopt;  // the same elements in another order, say
    if (absorbs(result, mine) && absorbs(result, theirs)) return result;
    return std::nullopt;
}

joined_amounts change_applier::amounts_with(sent_change const& change, row const& sent, local_row const& local,
                                            bool wins) const {
    std::vector<exec::tally> tallies;
    std::optional<joined_amounts::side> mine;
    if (!table_->reservable.empty() && !local.key.empty() && !supersedes_lost_version(change.version, local.version)) {
        auto const stored = session_.transaction()->latest(exec::tally_key(*layout_, local.cells.reference()));
        tallies = exec::load_tallies(stored.value_or(""));
        mine.emplace(joined_amounts::side{local.cells.reference(), tallies});
    }
    return {*table_, sent_, columns_, mine, {sent.reference(), change.tallies}, wins};
}

/// For a change that is not the newer. The row keeps its version.
void change_applier::take_amounts(sent_change const& change, row const& sent, local_row const& local,
                                  joined_amounts const& amounts) {
    if (local.key.empty() || sent_.reservable.empty()) return;
    row next = local.cells;
    amounts.put_into(next.values, next.nulls);
    bool has_news = amounts.has_news();
    // A subscriber that only follows needs no reservable column for that: it takes the sums that its publisher has come to.
    for (std::size_t i = 0; i < columns_.size() && !is_published_ && change.version == local.version; ++i) {
        std::size_t const column = columns_[i];
        if (std::ranges::count(sent_.reservable, i) == 0 || schema::is_reservable(*table_, column)) continue;
        next.values[column] = sent.values[column];
        next.nulls[column] = sent.nulls[column];
        has_news |= sent_texts(next) != sent_texts(local.cells);
    }
    if (has_news) write(local, next, {local.version, most_merges});
}

void change_applier::write(local_row const& local, row& next, exec::change_source const& source) {
    session_.apply_rules(*ruled_, next.values, next.nulls, memory_);
    source_ = source;
    source_.tallies = &tallies_;
    if (local.key.empty()) writer_->insert(*written_, next.reference());
    else writer_->update(*written_, local.key, local.cells.reference(), next.reference());
}

/// Gives the row that it has erased.
std::optional<change_applier::row> change_applier::erase(row const& key, exec::change_version const& version) {
    local_row local = lock(key);
    if (!is_newer(version, local)) return std::nullopt;
    if (local.key.empty()) {  // an older version may still come, or be on a subscriber
        exec::record_erasure(*session_.transaction(), *layout_, key.reference(), version);
        return std::nullopt;
    }
    source_ = {version};
    writer_->erase(*written_, local.key, local.cells.reference());
    return std::move(local.cells);
}

/// Row by row: what was written here after the TRUNCATE stays.
void change_applier::truncate(exec::change_version const& version) {
    exec::sql_transaction& transaction = *session_.transaction();
    transaction.lock(mvcc::feed_prefix(table_->id, mvcc::feed_part::versions));
    if (is_truncated(version)) return;
    auto scan = transaction.latest_view().scan(storage::object_prefix(table_->id), storage::object_end(table_->id));
    row cells;
    for (storage::slice entry; scan.next(entry); memory_.reset()) {
        session_.cancel.check();
        layout_->decode(entry.value, cells.values, cells.nulls);
        erase(cells, version);
    }
    exec::record_truncation(transaction, *table_, version);
}

/// Lists a change once, although a copy or another way may bring it again.
void change_applier::reject(sent_change const& change, error const& reason) {
    std::string key = first_rejected_key(subscription_.id);
    change.version.append_to(key);
    // Rows that are older than their table's versions all have the same one.
    text_row const& texts = change.after.empty() ? change.before : change.after;
    mvcc::append_big_endian(key, codec::hash64(codec::pack(std::tuple(sent_.schema, sent_.name, texts))));
    if (session_.transaction()->latest(key)) return;
    std::string const words = reason.message + (reason.detail.empty() ? "" : ": " + reason.detail);
    session_.transaction()->put(key,
                                codec::pack(rejected_change{sent_, change, std::string(reason.code.view()), words}));
}

// ---- versions ----

change_applier::local_row change_applier::lock(row const& key) {
    local_row local;
    if (auto found = writer_->find_conflict(*probed_, key.reference(), primary_)) {
        local.key = std::move(found->row_key);
        session_.transaction()->lock(local.key);
    }
    session_.start_statement();  // a snapshot from after the locks
    if (!local.key.empty()) {
        auto const stored = session_.transaction()->get(local.key);
        if (!stored)
            throw error(errc::data_corrupted, "the primary key of table \"" + table_->name + "\" has lost its row");
        layout_->decode(memory_.copy(*stored), local.cells.values, local.cells.nulls);
    }
    auto const source = stored_source(exec::version_key(*layout_, key.reference()));
    local.version = source ? source->version : exec::change_version{0, origin_, 0};
    local.merges = source ? source->merges : 0;
    local.is_unversioned = !source;
    if (source && local.key.empty()) {
        auto const stored = session_.transaction()->latest(exec::version_key(*layout_, key.reference()));
        local.is_lost = stored && exec::version_record::load(*stored).erased_key.empty();
    }
    return local;
}

std::optional<exec::change_source> change_applier::stored_source(std::string const& key) const {
    auto const stored = session_.transaction()->latest(key);
    if (!stored) return std::nullopt;
    auto const record = exec::version_record::load(*stored);
    exec::change_version version = record.version;
    if (version.origin == 0) version.origin = restores_.name_at(origin_, version.time);
    return exec::change_source{version, record.merges};
}

/// False for a write of this database that a restore has lost.
bool change_applier::is_own(exec::change_version const& version) const {
    return version.origin == restores_.name_at(origin_, version.time);
}

/// Two rows from before versions were kept are ordered by their origins only if the other side will see ours, too.
bool change_applier::is_newer(exec::change_version const& version, local_row const& local) const {
    return version > local.version || (local.is_lost && version == local.version) ||
           (local.is_unversioned && (local.key.empty() || !is_published_)) ||
           supersedes_lost_version(version, local.version);
}

/// A publisher that has ended replication for a while copies its rows without versions. They are newer than what it sent before.
bool change_applier::supersedes_lost_version(exec::change_version const& version,
                                             exec::change_version const& local) const {
    return version.time == 0 && version.origin == publisher_ && !is_published_ && !is_own(local) && local != version;
}

bool change_applier::is_truncated(exec::change_version const& version) const {
    auto const last = stored_source(mvcc::feed_prefix(table_->id, mvcc::feed_part::versions));
    return last && version <= last->version && !supersedes_lost_version(version, last->version);
}

// ---- values ----

change_applier::row change_applier::parsed(text_row const& texts, bool key_only) {
    row cells{std::vector<datum>(table_->columns.size()), std::vector<std::uint8_t>(table_->columns.size(), 1)};
    auto const& keys = table_->indexes[primary_].keys;
    for (std::size_t i = 0; i < texts.size(); ++i) {
        std::size_t const column = columns_[i];
        bool const is_key = std::ranges::count(keys, static_cast<std::int16_t>(column), &schema::index_key::column) > 0;
        if (is_key && !texts[i]) exec::throw_null_in(*table_, column, cells.reference(), formats_);
        if (!texts[i] || (key_only && !is_key)) continue;
        cells.values[column] = parse_text(table_->columns[column].type, *texts[i], memory_, formats_);
        cells.nulls[column] = 0;
    }
    return cells;
}

/// The columns that the publisher has, in its order.
text_row change_applier::sent_texts(row const& cells) const {
    text_row texts(columns_.size());
    for (std::size_t i = 0; i < texts.size(); ++i) {
        std::size_t const column = columns_[i];
        if (cells.nulls[column] == 0) texts[i] = to_text(table_->columns[column].type, cells.values[column], formats_);
    }
    return texts;
}

change_applier::row change_applier::merged(row const& mine, row const& theirs) {
    auto const literal = [&](row const& cells) {
        std::string fields;
        for (auto const& text : texts_of(*table_, cells.reference(), formats_))
            fields += (fields.empty() ? "" : ", ") + (text ? quote_text(*text) : "NULL");
        return "ROW(" + fields + ")::" + quote_name(table_->schema_name) + "." + quote_name(table_->name);
    };
    row result = theirs;
    session_.query("SELECT * FROM " + quote_name(subscription_.merge_schema) + "." +
                       quote_name(subscription_.merge_function) + "(" + literal(mine) + ", " + literal(theirs) + ")",
                   [&](std::span<nullable_datum const> fields) {
                       std::size_t field = 0;
                       for (std::size_t i = 0; i < table_->columns.size() && field < fields.size(); ++i) {
                           if (table_->columns[i].dropped) continue;
                           nullable_datum const cell = fields[field++];
                           result.nulls[i] = cell.null;
                           if (!cell.null) result.values[i] = kept_in(memory_, table_->columns[i].type.id, cell.value);
                       }
                   });
    if (exec::version_key(*layout_, result.reference()) != exec::version_key(*layout_, mine.reference()))
        throw error(errc::invalid_parameter_value, "the merge function has returned a row with another primary key");
    return result;
}

}  // namespace phantomdb::sql::replication
