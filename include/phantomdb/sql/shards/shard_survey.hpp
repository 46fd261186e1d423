/// @file Defines `shard_survey`: the shards as a session's system tables show them. Private to the library.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/cluster/shards/shard_sizes.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/shards/stored_objects.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/text_io.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Returns an array of the numbers of these nodes.
inline std::string node_numbers(std::set<raft::node_id> const& nodes) {
    std::multiset<raft::node_id> numbers;
    for (raft::node_id const id : nodes) numbers.insert(cluster::number_of(id));
    return make_array(array_of(type_id::int8), numbers);
}

/// On a node. Shows the newest map and goals, with the transaction's own changes.
class shard_survey {
public:
    explicit shard_survey(system_rows& rows)
        : rows_(rows), session_(rows.session), group_(session_.shared.replica->status().picture) {
        auto const view =
            session_.transaction() ? session_.transaction()->latest_view() : session_.shared.shard->view();
        group_.goals = read_goals(view);
        map_ = cluster::shard_map::read(view);
        if (!map_.empty()) objects_ = stored_objects(rows.catalog);
    }

    std::vector<cluster::goal_verdict> verdicts() const {
        std::map<std::uint64_t, std::uint64_t> bytes;
        for (auto const& [number, spans] : cluster::spans_by_shard(map_)) {
            if (auto const size = measure(spans)) bytes[number] = size->bytes;
        }
        return cluster::judge_goals(group_, map_, bytes);
    }

    void add_shards() {
        auto spans = cluster::spans_by_shard(map_);
        auto const reports = session_.shared.replicated->shards().reports();
        for (cluster::placed_shard const& shard : map_.shards()) {
            auto const size = measure(spans[shard.number]);
            std::set<raft::node_id> fillers;
            nullable_datum filled;
            for (auto const& [filler, fill] : shard.fillers) {
                fillers.insert(filler);
                auto const report = reports.find(filler);
                if (report == reports.end() || !report->second.said.bytes_filled.contains(fill)) continue;
                filled = number(report->second.said.bytes_filled.at(fill) +
                                (filled.null ? 0 : static_cast<std::uint64_t>(filled.value.i)));
            }
            rows_.add(
                shard.number, home_text(shard.from), home_text(shard.to), size ? number(size->keys) : nullable_datum{},
                size ? number(size->bytes) : nullable_datum{}, node_numbers(shard.holders), node_numbers(fillers),
                filled, shard.region.empty() ? std::nullopt : std::optional(shard.region),
                shard.is_cut_by_hand || shard.is_placed_by_hand, cluster::name_of(cluster::health_of(group_, shard)));
        }
    }

    void add_spans() {
        std::set<raft::node_id> everyone;
        for (cluster::member_picture const& member : group_.members) everyone.insert(member.node);
        for (auto const& [id, object] : objects_) {
            if (id != object.id() || !rows_.is_here(object.table->schema) || !may_read(object)) continue;
            std::string const first = storage::object_prefix(id), end = storage::object_end(id);
            schema::object_id const root = map_.root_of(id);
            for (cluster::map_span const& span : map_.spans_in(first, end)) {
                cluster::map_span const own{std::max(span.from, first), std::string(cluster::nearer_end(span.to, end)),
                                            span.shard};
                cluster::map_span const chunks{codec::chunk_prefix(own.from), codec::chunk_prefix(own.to), own.shard};
                auto size = measure({&own});
                if (size && id == object.table->id)
                    size->bytes += measure({&chunks}).value_or(cluster::shard_size()).bytes;
                rows_.add(id, span.shard ? number(span.shard->number) : nullable_datum{},
                          own.from > first ? std::optional(key_text(object, own.from)) : std::nullopt,
                          own.to < end ? std::optional(key_text(object, own.to)) : std::nullopt,
                          size ? number(size->keys) : nullable_datum{}, size ? number(size->bytes) : nullable_datum{},
                          node_numbers(span.shard ? span.shard->holders : everyone),
                          root != id && objects_.contains(root) ? number(root) : nullable_datum{});
            }
        }
    }

private:
    static nullable_datum number(std::uint64_t value) { return datum{static_cast<std::int64_t>(value)}; }

    /// Of spans of one shard. Nothing where they cannot be read now: these tables are needed most when nodes are down.
    std::optional<cluster::shard_size> measure(std::vector<cluster::map_span const*> const& spans) const {
        session_.cancel.check();
        cluster::placed_shard const* const shard = spans.empty() ? nullptr : spans.front()->shard;
        if (shard != nullptr && cluster::health_of(group_, *shard) >= cluster::shard_health::unreachable)
            return std::nullopt;
        try {
            return cluster::measure_shard(session_.shared.shard->view(), spans);
        } catch (error const&) {
            return std::nullopt;
        }
    }

    /// Bounds are values of rows.
    bool may_read(stored_object const& object) const {
        if (session_.is_superuser()) return true;
        return rows_.is_here(object.table->schema) && !obeys_policies(rows_.catalog, session_.role, *object.table) &&
               (rights_on(rows_.catalog, session_.role, guarded_object_of(rows_.catalog, *object.table)) &
                schema::rights::select) != 0;
    }

    /// As in `public.orders (17, 'b')`. Nothing for the start and the end of all homes.
    std::optional<std::string> home_text(std::string const& home) const {
        if (home.empty() || home == cluster::first_home()) return std::nullopt;
        schema::object_id const root = storage::object_of(home);
        auto found = objects_.find(root);
        if (found == objects_.end())  // children keep their place when their parent is dropped
            found = std::ranges::find(objects_, root, [&](auto const& entry) { return map_.root_of(entry.first); });
        if (found == objects_.end()) return "(dropped)";
        stored_object const& object = found->second;
        if (!may_read(object)) return "(hidden)";
        std::string text = quote_name(object.table->schema_name) + '.' + quote_name(object.name());
        if (!rows_.is_here(object.table->schema))
            text = quote_name(rows_.catalog.database(rows_.catalog.schema(object.table->schema)->database)->name) +
                   '.' + text;
        return home.size() > schema::id_bytes ? text + ' ' + key_text(object, home) : text;
    }

    /// Bytes that do not give their value back are shown in hex.
    static std::string key_text(stored_object const& object, std::string key) {
        constexpr std::size_t most_shown = 16;
        bool const is_after = key.ends_with(std::string_view("\0\2", 2)) &&
                              object.table->place == schema::table_place::by_region &&
                              key.find('\0', schema::id_bytes) == key.size() - 2;
        if (is_after) --key.back();  // the end of a region
        std::string_view rest = std::string_view(key).substr(schema::id_bytes);
        std::string text;
        arena memory;
        try {
            for (schema::key_part const& part : object.key_parts()) {
                if (rest.empty() || !codec::is_decodable(part.type) || part.type == type_id::enumeration) break;
                nullable_datum const value = codec::take_key(rest, part.type, memory, part.order);
                std::string const shown = value.null ? "NULL" : to_text({part.type}, value.value);
                text += (text.empty() ? "" : ", ") +
                        (!value.null && physical_of(part.type) == physical::text ? quote_text(shown) : shown);
            }
        } catch (error const&) {  // cut before the key's columns were changed
        }
        if (!rest.empty())
            text += (text.empty() ? "" : ", ") + to_text({type_id::bytea}, datum{rest.substr(0, most_shown)});
        if (rest.size() > most_shown) text += "…";
        return (is_after ? "after (" : "(") + text + ')';
    }

    system_rows& rows_;
    session_context& session_;
    cluster::group_picture group_;
    cluster::shard_map map_;
    std::map<schema::object_id, stored_object> objects_;
};

}  // namespace phantomdb::sql
