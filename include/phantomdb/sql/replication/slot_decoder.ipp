/// @file Merges the feeds of a database, and filters them by the publications that were in force at each change.
#pragma once

#include <phantomdb/sql/replication/slot_decoder.hpp>

namespace phantomdb::sql::replication {

namespace {

/// Older versions gave no feed to a table that was created concurrently with a publication FOR ALL TABLES.
void require_published_feeds(schema::catalog const& catalog, schema::object_id database) {
    for (auto const& [id, table] : catalog.tables()) {
        if (table->feed.keep_seconds != 0 || catalog.schema(table->schema)->database != database) continue;
        if (!has_published_rows(catalog, *table)) continue;
        throw error(errc::object_not_in_prerequisite_state, "published table \"" + table->name + "\" keeps no changes")
            .with_hint("Use ALTER TABLE … SET (keep_changes = '1 day').");
    }
}

}  // namespace

slot_decoder::slot_decoder(session_core& session, active_slot const& slot, logical_lsn start,
                           std::vector<command_option> const& options)
    : session_(session),
      slot_(slot),
      cursor_(exec::position_before(std::max(start, slot.confirmed(session.shared.engine.view())))),
      options_(parse_pgoutput_options(options)),
      encoder_(session, options_.is_binary) {
    require_logical_wal_level(session);
}

std::vector<logical_message> slot_decoder::read(decoding_limits limits) {
    exec::sql_view view;
    auto catalog = take_feed_view(session_.shared.engine, view);
    slot_.confirmed(view);
    end_ = exec::end_lsn(view);
    limits.lsn = std::min(limits.lsn, end_);
    has_more_ = false;
    if (position() >= limits.lsn) return {};
    session_.shared.shard->sync(view.lsn());  // A client must not see a commit that a crash could undo.
    if (!history_ || &history_->catalog() != catalog.get()) {
        require_published_feeds(*catalog, session_.database);
        if (!session_.transaction()) session_.adopt(catalog);
        encoder_.set_history(history_.emplace(view, std::move(catalog), session_.database, cursor_.time));
    }
    encode_batch(view, limits);
    return encoder_.take();
}

void slot_decoder::encode_batch(exec::sql_view const& view, decoding_limits limits) {
    constexpr std::size_t batch_bytes = std::size_t{256} << 10;
    auto const feeds = history_->feeds(view, cursor_);
    exec::feed_reader reader(view, feeds);
    std::size_t bytes = 0;
    for (exec::feed_entry change; reader.next(change) && change.position.time < limits.lsn;) {
        session_.cancel.check();
        if (change.position.time != cursor_.time) {
            encoder_.commit();
            cursor_.number = UINT32_MAX;
            if (encoder_.count() >= limits.messages) return;
        }
        has_more_ = bytes >= batch_bytes;
        if (has_more_) return;
        if (change.kind == exec::change_kind::message) encode_message(view, change);
        else if (change.kind != exec::change_kind::origin) encode_if_published(view, change);
        bytes += exec::change_version::bytes + change.before.size() + change.after.size();
        cursor_ = change.position;
    }
    encoder_.commit();
    cursor_ = exec::position_before(limits.lsn);
}

void slot_decoder::begin_transaction(exec::sql_view const& view, exec::feed_position position) {
    if (!encoder_.is_in_transaction()) encoder_.begin(position, origin_of_commit(view, position.time));
}

void slot_decoder::encode_message(exec::sql_view const& view, exec::feed_entry const& change) {
    if (!options_.sends_messages || mvcc::load_big_endian<schema::object_id>(change.before) != session_.database)
        return;
    auto const message = codec::unpack<emitted_message>(change.after);
    if (message.is_transactional()) begin_transaction(view, change.position);
    encoder_.add(change.position, message);
}

void slot_decoder::encode_if_published(exec::sql_view const& view, exec::feed_entry const& change) {
    auto const table = history_->table_of(change);
    if (!table) return;
    ancestor_list const ancestors = history_->ancestors_at(*table, change.position);
    std::size_t top_level = 0;
    auto const& publications = history_->publications_at(change.position);
    bool is_selected = false;
    for (std::string const& name : options_.publications) {
        auto const publication = std::ranges::find(publications, name, &schema::publication_descriptor::name);
        if (publication == publications.end())
            throw error(errc::undefined_object, "publication \"" + name + "\" does not exist");
        auto const level = published_level(*publication, *table, ancestors);
        if (!level) continue;
        top_level = std::max(top_level, *level);
        is_selected |= publication->kinds.find(static_cast<char>(change.kind)) != std::string::npos;
    }
    // As in PostgreSQL, the TRUNCATE of a partition is not sent under an ancestor's name, which would empty all others.
    if (!is_selected || (top_level > 0 && change.kind == exec::change_kind::truncate)) return;
    begin_transaction(view, change.position);
    encoder_.add(table, top_level == 0 ? table : ancestors[top_level - 1], change);
}

}  // namespace phantomdb::sql::replication
