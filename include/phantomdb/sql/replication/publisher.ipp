/// @file Defines `send_changes`, the publisher's side of a subscription.
///
/// 1. A table that the subscriber does not know, or whose changes it has missed, gets the position of now and is copied first.
/// 2. A copy goes piece by piece, each from a snapshot of its own: erased rows, then living ones, all with their versions. What changes
///    meanwhile comes again in 3, and the versions tell the subscriber which is newer.
/// 3. Once nothing is to be copied: changes in the order of their commits. A reply ends between two transactions unless one is very large.
/// 4. A subscriber that has followed this database before a restore goes on from the last commit that was restored.
#pragma once

#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/schema/reservable.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/replication/functions.hpp>
#include <phantomdb/sql/replication/messages.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/feed/restore_history.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace phantomdb::sql::replication {

namespace {

/// One reply, from what is committed when it is made.
class reply_builder {
public:
    reply_builder(session_core& session, change_request const& request)
        : session_(session),
          request_(request),
          catalog_(take_feed_view(session.shared.engine, view_)),
          restores_(exec::restore_history::of(view_)),
          formats_(portable_formats(session.settings.active().formats)),
          enough_bytes_(std::clamp<std::size_t>(request.reply_bytes, 1, usual_reply_bytes)) {
        find_tables();
    }

    change_reply build() {
        // Labels of enums and fields of records are named by the session's catalog. The next request has the newer one.
        if (catalog_->version() != session_.catalog().version())
            return {request_.publisher, {}, {}, request_.progress, request_.is_within_transaction};
        session_.shared.shard->sync(view_.lsn());  // what a crash could take back must not have been sent
        auto const copied =
            std::ranges::find_if(reply_.progress, [](auto const& one) { return one.copy_from.has_value(); });
        if (copied == reply_.progress.end() || request_.is_within_transaction) stream();
        else copy(static_cast<std::size_t>(copied - reply_.progress.begin()));
        return std::move(reply_);
    }

    /// The feeds that `build` has read, as it has left them.
    std::vector<exec::feed_request> const& feeds() const { return feeds_; }

private:
    static constexpr std::array parts{mvcc::feed_part::changes, mvcc::feed_part::erasures};

    struct published_table {
        std::shared_ptr<schema::table_descriptor const> table;
        std::string kinds;
        std::optional<std::uint32_t> place{};  // in `reply_.tables`
    };

    void find_tables() {
        auto const database = catalog_->database(session_.database);
        first_origin_ = database->replication.origin;
        reply_.origin = restores_.name_at(first_origin_);
        if (reply_.origin != first_origin_) reply_.first_origin = first_origin_;
        std::map<schema::object_id, published_table> found;
        for (std::string const& name : request_.publications) {
            auto const& all = database->replication.publications;
            auto const publication = std::ranges::find(all, name, &schema::publication_descriptor::name);
            if (publication == all.end())
                throw error(errc::undefined_object, "publication \"" + name + "\" does not exist");
            for (auto const& [id, table] : catalog_->tables()) {
                if (table->is_partitioned() || catalog_->schema(table->schema)->database != database->id) continue;
                auto const level =
                    published_level(*publication, *table, schema::partition_ancestors(*catalog_, *table));
                if (!level) continue;
                if (*level > 0) {
                    throw error(errc::feature_not_supported,
                                "publish_via_partition_root is not supported for PhantomDB subscribers")
                        .with_hint("Turn the option off in publication \"" + name + "\".");
                }
                if (!has_replica_key(*table)) continue;
                if (table->feed.keep_seconds == 0 || !table->feed.keeps_versions) {
                    throw error(errc::object_not_in_prerequisite_state,
                                "table \"" + table->name + "\" keeps no changes")
                        .with_hint(
                            "It was created concurrently with its publication. Use ALTER TABLE … SET (keep_changes = "
                            "'1 day').");
                }
                found.try_emplace(id, published_table{table, {}}).first->second.kinds += publication->kinds;
            }
        }
        if (reply_.origin == request_.origin) {
            throw error(errc::object_not_in_prerequisite_state, "publisher and subscriber are the same database")
                .with_hint(
                    "Where one is a copy of the other's directory, drop all its publications and subscriptions "
                    "and create them again.");
        }
        std::map<schema::object_id, table_progress> known;
        if (auto const shared_until = restores_.end_of(first_origin_, request_.publisher)) {
            for (table_progress progress : request_.progress) {
                progress.position = std::min(progress.position, {*shared_until, UINT32_MAX});
                known.emplace(progress.table, std::move(progress));
            }
        } else if (request_.publisher != 0 && !request_.copies) {
            throw error(errc::object_not_in_prerequisite_state,
                        "this is not the database that the subscription has followed")
                .with_hint("Use ALTER SUBSCRIPTION … SET (copy_data = true), or create the subscription again.");
        }
        for (auto& [id, one] : found) {
            auto const home = catalog_->schema(one.table->schema);
            if (!session_.may_use(*catalog_, *home)) refuse_access("schema", home->name);
            require_all_rows(*catalog_, session_.role, *one.table);
            auto const progress = known.find(id);
            auto const is_kept = [&, table = one.table.get()](mvcc::feed_part part) {
                return exec::has_changes_since(view_, {table, progress->second.position, part});
            };
            bool const goes_on = progress != known.end() && (!request_.copies || std::ranges::all_of(parts, is_kept));
            reply_.progress.push_back(goes_on ? progress->second
                                              : table_progress{id, exec::feed_position::end_of(view_), {}});
            if (!goes_on && request_.copies) reply_.progress.back().copy_from.emplace();
            // Without a copy, a table that has joined later must not lose what was written before it was noticed.
            if (!goes_on && !request_.copies && request_.publisher != 0)
                reply_.progress.back().position = exec::start_of_both_feeds(view_, *one.table);
            for (mvcc::feed_part const part : parts)
                feeds_.push_back({one.table.get(), reply_.progress.back().position, part});
            tables_.push_back(std::move(one));
        }
    }

    void copy(std::size_t at) {
        // A node that reads stale may lack rows from before the position, which no change would bring later.
        if (exec::feed_position::end_of(view_) < reply_.progress[at].position) return;
        schema::object_id const id = tables_[at].table->id;
        auto const layout = session_.layouts.of(tables_[at].table);
        std::optional<std::string>& from = reply_.progress[at].copy_from;
        // Keys of versions sort before keys of rows, so one key says how far both are.
        auto const each = [&](std::string const& first, std::string const& end, auto const& send) {
            if (*from >= end) return true;
            auto scan = view_.scan(std::max(*from, first), end);
            for (storage::slice entry; scan.next(entry); bytes_ += entry.key.size()) {
                session_.cancel.check();
                if (bytes_ >= enough_bytes_) return from = std::string(entry.key), false;
                send(entry);
            }
            return true;
        };
        auto const send_erased = [&](storage::slice const& entry) {
            auto const record = exec::version_record::load(entry.value);
            exec::change_source const source{record.version};
            std::string_view const key_row = record.erased_key;
            if (entry.key.size() == mvcc::feed_prefix_bytes) add(at, exec::change_kind::truncate, source, {}, {});
            else if (!key_row.empty()) add(at, exec::change_kind::erase, source, widened(*layout, key_row), {});
        };
        auto const send_row = [&](storage::slice const& entry) {
            layout->decode(entry.value, values_, nulls_);
            auto const version = view_.get(exec::version_key(*layout, {values_.data(), nulls_.data()}));
            exec::change_source source{version ? exec::change_version::load(*version) : exec::change_version{0, 0, 0}};
            // The row's version was lost with its Raft group, and the row must win over the older tombstone.
            if (version && !exec::version_record::load(*version).erased_key.empty()) ++source.version.number;
            auto const tallies = exec::keeps_tallies(*layout->table) ? view_.get(exec::tally_key(*layout, entry.value))
                                                                     : mvcc::found_value();
            send(at, exec::change_kind::insert, source, {}, entry.value, *tallies);
        };
        constexpr auto versions = mvcc::feed_part::versions;
        if (each(mvcc::feed_prefix(id, versions), mvcc::feed_end(id, versions), send_erased) &&
            each(storage::object_prefix(id), storage::object_end(id), send_row))
            from.reset();
    }

    /// A stored row of the table that has this key, and NULL in all other columns.
    std::string widened(schema::table_layout const& layout, std::string_view key_row) {
        values_.assign(layout.rows.size(), {});
        nulls_.assign(layout.rows.size(), 1);
        codec::row_layout const key_layout = exec::erased_key_layout(*layout.table);
        auto const& keys = layout.table->primary_constraint()->keys;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            auto const column = static_cast<std::size_t>(keys[i].column);
            values_[column] = key_layout.read(key_row, i, {}).value;
            nulls_[column] = 0;
        }
        std::string row;
        layout.rows.encode(row, values_.data(), nulls_.data());
        return row;
    }

    void stream() {
        exec::feed_reader reader(view_, feeds_);
        std::optional<exec::feed_position> last;
        for (exec::feed_entry entry; reader.next(entry); last = entry.position) {
            session_.cancel.check();
            bool const continues = last && last->time == entry.position.time;
            if (bytes_ >= (continues ? 16 : 1) * enough_bytes_) {
                reply_.is_within_transaction = continues;
                break;
            }
            std::size_t const at = entry.table / parts.size();
            std::string erased_row;
            if (feeds_[entry.table].part == mvcc::feed_part::erasures && !entry.before.empty())
                entry.before = erased_row = widened(*session_.layouts.of(tables_[at].table), entry.before);
            // The subscriber's own version of a row may have got amounts of others on its way.
            if (entry.source.version.origin == request_.origin && entry.tallies.empty())
                bytes_ += exec::change_version::bytes;
            else add(at, entry.kind, entry.source, entry.before, entry.after, entry.tallies);
        }
        if (!last) return;
        for (table_progress& progress : reply_.progress) progress.position = std::max(progress.position, *last);
    }

    /// Leaves out what the publication does not publish.
    void add(std::size_t at, exec::change_kind kind, exec::change_source const& source, std::string_view before,
             std::string_view after, std::string_view tallies = {}) {
        if (tables_[at].kinds.find(static_cast<char>(kind)) != std::string::npos)
            send(at, kind, source, before, after, tallies);
        else bytes_ += exec::change_version::bytes;
    }

    void send(std::size_t at, exec::change_kind kind, exec::change_source const& source, std::string_view before,
              std::string_view after, std::string_view tallies) {
        published_table& one = tables_[at];
        if (!one.place) {
            one.place = static_cast<std::uint32_t>(reply_.tables.size());
            reply_.tables.push_back({one.table->schema_name, one.table->name, {}});
            sent_table& sent = reply_.tables.back();
            for (std::size_t i = 0; i < one.table->columns.size(); ++i) {
                if (schema::is_reservable(*one.table, i)) sent.reservable.push_back(sent.columns.size());
                if (!one.table->columns[i].dropped) sent.columns.push_back(one.table->columns[i].name);
            }
        }
        auto const layout = session_.layouts.of(one.table);
        auto const texts = [&](std::string_view row) {
            if (row.empty()) return text_row();
            layout->decode(row, values_, nulls_);
            return texts_of(*one.table, {values_.data(), nulls_.data()}, formats_);
        };
        reply_.changes.push_back({*one.place, kind, source.version, source.merges, texts(before), texts(after)});
        if (source.version.origin == 0)
            reply_.changes.back().version.origin = restores_.name_at(first_origin_, source.version.time);
        for (exec::tally& tally : exec::load_tallies(tallies)) {
            auto const column = std::ranges::find(one.table->reservable, static_cast<std::int16_t>(tally.column));
            if (column == one.table->reservable.end()) continue;
            auto const place = static_cast<std::size_t>(column - one.table->reservable.begin());
            tally.column = static_cast<std::uint32_t>(reply_.tables[*one.place].reservable[place]);
            reply_.changes.back().tallies.push_back(std::move(tally));
        }
        bytes_ += exec::change_version::bytes + before.size() + after.size() + tallies.size();
    }

    session_core& session_;
    change_request const& request_;
    exec::sql_view view_;
    exec::stored_catalog::shared catalog_;
    exec::restore_history restores_;
    format_settings formats_;
    std::size_t enough_bytes_;
    std::uint64_t first_origin_ = 0;
    std::vector<published_table> tables_;    // beside `reply_.progress`
    std::vector<exec::feed_request> feeds_;  // all `parts` of each table
    change_reply reply_;
    std::size_t bytes_ = 0;
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
};

}  // namespace

std::string send_changes(session_core& session, std::string_view packed) {
    change_request request;
    try {
        request = codec::unpack<change_request>(packed);
    } catch (error const&) {
        throw error(errc::invalid_parameter_value,
                    "the argument of phantom.send_changes is not a subscriber's request");
    }
    auto builder = std::make_optional<reply_builder>(session, request);
    change_reply reply = builder->build();
    if (reply.progress == request.progress && reply.origin == request.publisher && request.wait_ms > 0) {
        monitor::session_watch::waiting const shown(session.watch, monitor::wait_kind::sleep);
        phantomdb::await_changes(session.shared.engine, builder->feeds(), std::chrono::milliseconds(request.wait_ms),
                                 [&] { session.cancel.check(); });
        reply = builder.emplace(session, request).build();
    }
    return codec::pack(reply);
}

}  // namespace phantomdb::sql::replication
