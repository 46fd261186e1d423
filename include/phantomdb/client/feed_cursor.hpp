/// @file Defines `feed_cursor`, a position in a server's change feeds, and the typed feed over it. Private to the client.
#pragma once

#include <phantomdb/client/connection_pool.hpp>
#include <phantomdb/client/remote_schema.hpp>
#include <phantomdb/client/text_statement.hpp>
#include <phantomdb/database/untyped_feed.hpp>

#include <memory>
#include <string>

namespace phantomdb::client {

inline void require_feeds(connection_pool const& pool) {
    if (!pool.is_phantomdb()) throw error(errc::feature_not_supported, "change feeds are not supported on PostgreSQL");
}

/// One thread uses it at a time. A position is valid on every node, so each call may use another connection.
struct feed_cursor {
    std::shared_ptr<connection_pool> pool;
    std::string tables, position;

    /// Throws now what the first read would throw. An empty `since` stands for the end.
    void move_to(std::string_view since) {
        require_feeds(*pool);
        pool->run([&](server_connection& connection) {
            position = query_rows(connection,
                                  "select coalesce(nullif($2::text, ''), phantom.change_position()), "
                                  "(select count(*) from phantom.changes($1, nullif($2::text, ''), 0))",
                                  {tables, since})[0][0]
                           .text();
        });
    }

    /// Waits in slices, between which other calls can have the connection.
    bool await(time_limit patience) const {
        std::int64_t const deadline_ms = pool->options().deadline.count;
        std::int64_t const slice_ms = deadline_ms == 0 ? 1000 : std::min<std::int64_t>(1000, deadline_ms / 2);
        instant const end = time_after(patience);
        bool has_changes = false;
        do {
            pool->run([&](server_connection& connection) {
                std::string const timeout =
                    std::to_string(std::clamp<std::int64_t>(ms_until(end), 0, slice_ms)) + " ms";
                has_changes = query_rows(connection, "select phantom.await_changes($1, $2, $3)",
                                         {tables, position, timeout})[0][0]
                                  .as<bool>();
            });
        } while (!has_changes && !has_passed(end));
        return has_changes;
    }
};

class typed_feed final : public feed_source {
public:
    typed_feed(std::shared_ptr<connection_pool> pool, std::shared_ptr<remote_schema const> schema,
               array_view<table_shape const*> tables, std::string_view since)
        : cursor_{std::move(pool), {}, {}}, schema_(std::move(schema)), table_(schema_->of(*tables[0])) {
        for (table_shape const* table : tables) append_item(cursor_.tables, identifier(table->name));
        cursor_.move_to(since);
    }

    bool await(time_limit patience) override { return cursor_.await(patience); }
    void skip_to_end() override { cursor_.move_to({}); }
    std::string position() const override { return cursor_.position; }

    void read(std::size_t most, function_ref<void(untyped_change const&)> use) override {
        constexpr std::int64_t microseconds_before_2000 = 946'684'800'000'000;
        std::string const record = "jsonb_populate_record(null::" + identifier(table_.shape.name);
        statement const sql("select c.position, c.committed_at, upper(c.operation), " +
                                table_.selection("earlier", true) + ", " + table_.selection("later", true) +
                                " from phantom.changes($1, $2, " + std::to_string(most) + ") c, " + record +
                                ", coalesce(c.old_row, c.new_row)) earlier, " + record +
                                ", coalesce(c.new_row, c.old_row)) later order by c.position collate \"C\"",
                            {type_id::text, type_id::text});
        cursor_.pool->run([&](server_connection& connection) {
            bound_values values;
            for (std::string_view const text : {std::string_view(cursor_.tables), std::string_view(cursor_.position)})
                values.add(type_id::text, datum{text});
            connection.queue(sql, values);
            connection.sync([&](description const& described, std::string_view fields) {
                message_reader in(fields);
                arena memory;
                auto const take = [&](type_id type) {
                    return decode_field(take_field(in), type, type, false, "change", memory).value;
                };
                std::string_view const position = take(type_id::text).t;
                std::int64_t const time = take(type_id::timestamptz).i + microseconds_before_2000;
                auto const kind = static_cast<operation>(take(type_id::text).t.at(0));
                std::string rows[2];
                for (std::string& row : rows) {
                    if (kind != operation::truncate)
                        row = table_.take_row(array_view<description::column>(described.columns).subspan(3), in);
                }
                if (kind != operation::update) rows[kind == operation::insert ? 0 : 1].clear();
                use({kind, &table_.layout, rows[0], rows[1], position, time});
                cursor_.position = position;
            });
        });
    }

private:
    feed_cursor cursor_;
    std::shared_ptr<remote_schema const> schema_;
    remote_table const& table_;
};

}  // namespace phantomdb::client
