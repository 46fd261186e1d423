/// @file Defines `target`: what phantomsql talks to, an embedded directory or a server.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

/// How values of a column, or the elements of its arrays, stand in JSON.
enum class json_form { text, number, boolean, json };

struct result_column {
    std::string name;
    bool right_aligned = false;  ///< numbers
    json_form in_json = json_form::text;
    phantomdb::sql_type type{phantomdb::type_id::text};  ///< A server's user-defined types count as text.
    std::uint32_t type_oid = 0;                          ///< This and the modifier are as in the protocol.
    std::int32_t type_modifier = -1;
};

/// What a receiver needs to know of rows. The later forms can cost a server more round trips.
enum class row_form {
    text,
    typed_text,  ///< It is text, and the columns' types also show the arrays of user-defined types.
    values,      ///< Rows are passed to `receiver::values`.
};

using cell = std::optional<std::string>;  ///< text form; nothing for NULL

/// What a statement reports when it fails.
struct report {
    std::string severity = "ERROR", code, message, detail, hint, context;
    int position = 0;  ///< character in the text that was sent, from 1; 0 unknown
};

struct notification {
    int sender = 0;
    std::string channel, payload;
};

/// Receives what statements produce, in order. If it throws a `report`, the statement is canceled.
class receiver {
public:
    virtual ~receiver() = default;
    virtual row_form form() const { return row_form::text; }
    virtual void begin(std::vector<result_column> const& columns) = 0;
    virtual void row(std::vector<cell> const& cells) = 0;
    /// Receives a row in the `exported_type` of each column. The values are borrowed for the call.
    virtual void values(std::span<phantomdb::nullable_datum const> /*row*/) {}
    virtual void complete(std::string_view tag) = 0;
    virtual void notice(report const& said) = 0;
    /// COPY … TO STDOUT: bytes to pass on.
    virtual void copy_out(std::string_view bytes) = 0;
    /// COPY … FROM STDIN: the next bytes; false at the end.
    virtual bool copy_in(std::string& bytes) = 0;
};

/// One connection. `run` throws `report` when a statement fails.
class target {
public:
    virtual ~target() = default;
    virtual void run(std::string_view script, receiver& to) = 0;
    virtual void cancel() = 0;                    ///< from a signal handler's thread
    virtual char transaction_status() const = 0;  ///< 'I', 'T' or 'E'
    virtual std::string database() const = 0;
    virtual std::string description() const = 0;  ///< for \conninfo
    virtual std::unique_ptr<target> reconnect(std::string const& database) const = 0;
    /// What NOTIFY has sent since the last call. Does not wait.
    virtual std::vector<notification> take_notifications() = 0;
    virtual bool needs_working_directory() const { return false; }
    /// Whether the session has `standard_conforming_strings` on.
    virtual bool has_standard_strings() const = 0;
    virtual std::string time_zone() const = 0;
};

/// Opens a directory (created if it is not there) or connects to a postgresql:// URL or key=value string.
/// Throws `report`. With `holds_sagas`, those of the directory do not go on while it is open.
std::unique_ptr<target> open_embedded(std::string const& directory, std::string const& database, bool holds_sagas);
std::unique_ptr<target> connect_to_server(std::string const& url);
/// An empty database that ends with the process.
std::unique_ptr<target> open_in_memory();

}  // namespace phantomsql
