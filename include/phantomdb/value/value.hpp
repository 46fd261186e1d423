/// @file Defines `value`, a SQL value that knows its type and owns its bytes.
#pragma once

#include <phantomdb/value/borrowed.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <string>
#include <utility>

namespace phantomdb {

/// A typed value or a typed NULL. Owns text. For parameters, literals and defaults; rows in flight use `datum`.
class value {
public:
    value() = default;
    explicit value(sql_type type) : type_(type) {}
    value(sql_type type, datum raw) : type_(type), null_(false), raw_(raw) {
        if (borrows_bytes(type.id, raw)) text_.assign(borrowed_bytes(type.id, raw));
    }
    value(sql_type type, std::string text) : type_(type), null_(false), text_(std::move(text)) {}

    /// Keeps the memory of its text. `cell` may borrow from this object.
    void assign(sql_type to, nullable_datum const& cell) {
        type_ = to, null_ = cell.null, raw_ = cell.value;
        if (!null_ && borrows_bytes(to.id, raw_)) text_.assign(borrowed_bytes(to.id, raw_));
    }

    sql_type type() const { return type_; }
    bool is_null() const { return null_; }

    /// The raw datum; text borrows from this object. Undefined for NULL.
    datum raw() const { return borrows_bytes(type_.id, raw_) ? with_bytes(type_.id, raw_, text_) : raw_; }
    /// For types that are held as an integer, where the rest of a datum would only cost time.
    std::int64_t raw_integer() const { return raw_.i; }
    void assign_integer(type_id to, std::int64_t number) { type_ = {to}, null_ = false, raw_.i = number; }
    nullable_datum get() const { return null_ ? nullable_datum{} : nullable_datum{raw()}; }

private:
    sql_type type_{};
    bool null_ = true;
    datum raw_{};
    std::string text_;
};

}  // namespace phantomdb
