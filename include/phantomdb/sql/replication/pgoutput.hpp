/// @file Defines `pgoutput_encoder`, which writes changes in PostgreSQL's logical replication format. Private to the library.
///
///     Begin      'B' · commit LSN · time · xid
///     Origin     'O' · remote LSN · name
///     Message    'M' · is transactional · LSN · prefix · length · content
///     Type       'Y' · OID · schema · name
///     Relation   'R' · OID · schema · name · replica identity · count · (is key · name · type · modifier)…
///     Insert     'I' · OID · 'N' · row
///     Update     'U' · OID [· 'K' · old key, if it has changed] · 'N' · row
///     Delete     'D' · OID · 'K' · old key
///     Truncate   'T' · count · flags · OID…
///     Commit     'C' · flags · commit LSN · end LSN · time
///
/// A table without a usable primary key has the replica identity FULL: 'O' and the whole old row replace the old key.
#pragma once

#include <phantomdb/sql/replication/schema_history.hpp>
#include <phantomdb/sql/replication/slots.hpp>
#include <phantomdb/sql/replication/stream_records.hpp>
#include <phantomdb/value/object_names.hpp>

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql::replication {

struct logical_message {
    logical_lsn lsn = 0;
    std::uint32_t xid = 0;
    std::string data;
};

/// Encodes one stream, and remembers which tables it has described. The session's thread uses it. It resolves types
/// itself, because a change can be older or newer than the session's catalog.
class pgoutput_encoder final : object_names {
public:
    pgoutput_encoder(session_core& session, bool is_binary);
    pgoutput_encoder(pgoutput_encoder const&) = delete;
    pgoutput_encoder& operator=(pgoutput_encoder const&) = delete;

    /// `history` is borrowed until the next call.
    void set_history(schema_history const& history);
    bool is_in_transaction() const { return is_in_transaction_; }
    void begin(exec::feed_position position, std::optional<commit_origin> const& origin);
    /// A transactional message needs an open transaction.
    void add(exec::feed_position position, emitted_message const& message);
    /// Adds a change to the open transaction. The message has the name and the
    /// columns of `published`, which is the table or one of its ancestors.
    void add(std::shared_ptr<schema::table_descriptor const> const& table,
             std::shared_ptr<schema::table_descriptor const> const& published, exec::feed_entry const& change);
    /// Ends the open transaction, if there is one.
    void commit();

    /// Returns the number of messages since the stream began.
    std::uint64_t count() const { return count_; }
    std::vector<logical_message> take() { return std::exchange(messages_, {}); }

private:
    struct relation {
        std::unique_ptr<schema::table_layout const> layout;
        std::vector<std::pair<std::size_t, bool>> columns;  // Each has its ordinal, and whether it is in the key.
        bool has_key = false;
        std::string description;
    };

    struct composite {
        std::shared_ptr<schema::type_descriptor const> descriptor;
        std::shared_ptr<record_type const> fields;
    };

    void emit_data(std::string data);
    void flush_truncations();
    relation const& describe(std::shared_ptr<schema::table_descriptor const> const& table);
    std::string type_message(std::uint32_t oid, sql_type base) const;
    void append_name(std::string& out, std::string_view name) const;
    std::string tuple(relation const& target, schema::table_layout const& source, std::string_view row,
                      bool is_key_only) const;

    std::uint32_t find(type_id type, std::string_view name) const override;
    void append(std::string& out, type_id type, std::uint32_t id) const override;
    enum_type const* find_enum(std::uint32_t id) const override;
    std::shared_ptr<record_type const> find_record(std::uint32_t id) const override;
    type_id find_subtype(std::uint32_t id) const override;
    sql_type find_type(std::uint32_t id) const override;

    session_core& session_;
    bool is_binary_;
    format_settings formats_;
    text_encoding const* encoding_;
    schema_history const* history_ = nullptr;
    exec::feed_position position_;
    bool is_in_transaction_ = false;
    std::int64_t commit_timestamp_ = 0;
    std::map<schema::object_id, relation> relations_;
    mutable std::map<schema::object_id, composite> record_types_;
    std::vector<schema::object_id> truncated_;
    std::uint8_t truncate_options_ = 0;
    std::vector<logical_message> messages_;
    std::uint64_t count_ = 0;
};

}  // namespace phantomdb::sql::replication
