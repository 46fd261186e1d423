/// @file Defines the keys of `jsonb` and `hstore`. Each scalar and each empty container of a document has one:
///
///     names    for each member on the way: 20 + length, and the name; or 1F and a hash if the name is long
///     value    a `leaf_tag`, which the key of a number or the hash of a long string follows; or 80 + length, and a string
///     arrays   for each array on the way: 1 + the size that `names` had there
///
/// The arrays come last because containment must match them, whereas a lax SQL/JSON path looks through them. Each part
/// has a bounded size, so the keys are linear in the size of the document. A key that lost something is inexact.
///
/// Unless the format is compact, each outermost member also has the key `leaf_tag::member`, name, arrays.
#pragma once

#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/value/document_view.hpp>
#include <phantomdb/value/packed/json_path.hpp>

namespace phantomdb::search {

enum class leaf_tag : char { null = 1, false_, true_, number, long_string, empty_container, member };

enum class document_format : bool { full, compact };

/// A place in a document. Copying it does not allocate.
class document_position {
public:
    explicit document_position(document_format format) : format_(format) {}

    std::string_view names() const { return {names_, names_size_}; }
    std::string_view arrays() const { return {arrays_, arrays_size_}; }
    /// Returns whether no other place has the same names and arrays.
    bool is_exact() const { return !is_hashed_ && names_size_ < full_names_bytes && arrays_size_ < sizeof arrays_; }
    bool has_member_key() const { return format_ == document_format::full && depth_ == 1; }

    document_position member(std::string_view name) const {
        document_position inner = *this;
        if (names_size_ >= full_names_bytes) return inner;
        ++inner.depth_;
        bool const is_long = name.size() > max_text_bytes;
        inner.is_hashed_ = is_hashed_ || is_long;
        inner.names_[inner.names_size_++] = static_cast<char>(is_long ? 0x1f : 0x20 + name.size());
        char* const end = inner.names_ + inner.names_size_;
        inner.names_size_ += is_long ? short_hash(name).copy(end, max_text_bytes) : name.copy(end, max_text_bytes);
        return inner;
    }
    document_position element() const {
        document_position inner = *this;
        if (arrays_size_ < sizeof arrays_) inner.arrays_[inner.arrays_size_++] = static_cast<char>(names_size_ + 1);
        return inner;
    }

    /// Sets `key` to the key of this member without the arrays.
    void write_member(std::string& key) const { key.assign(1, static_cast<char>(leaf_tag::member)) += names(); }

    /// Sets `key` to the key of a scalar or an empty container without the arrays. Returns whether it holds the whole value.
    bool write_leaf(std::string& key, document_view leaf) const {
        key = names();
        if (leaf.is_string()) return append_string(key, leaf.as_string());
        if (leaf.is_number()) return append_number(key, leaf);
        if (leaf.is_boolean()) key += static_cast<char>(leaf.as_boolean() ? leaf_tag::true_ : leaf_tag::false_);
        else key += static_cast<char>(leaf.is_null() ? leaf_tag::null : leaf_tag::empty_container);
        return leaf.is_scalar();
    }

private:
    static constexpr std::size_t full_names_bytes = 64, max_text_bytes = 24, max_compact_text_bytes = 12;

    static std::string short_hash(std::string_view text) { return packed::bytes_of(codec::hash64(text), 4); }

    bool append_string(std::string& key, std::string_view text) const {
        bool const fits = text.size() <= (format_ == document_format::full ? max_text_bytes : max_compact_text_bytes);
        if (fits) (key += static_cast<char>(0x80 + text.size())) += text;
        else (key += static_cast<char>(leaf_tag::long_string)) += short_hash(text);
        return fits;
    }
    /// A long number is truncated, which keeps the order.
    static bool append_number(std::string& key, document_view number) {
        key += static_cast<char>(leaf_tag::number);
        std::size_t const limit = key.size() + max_text_bytes;
        arena digits;
        codec::append_key(key, type_id::numeric, datum{number.as_numeric(digits)}, {.never_null = true});
        if (key.size() <= limit) return true;
        key.resize(limit);
        return false;
    }

    char names_[full_names_bytes + max_text_bytes]{}, arrays_[8]{};
    std::size_t names_size_ = 0, arrays_size_ = 0;
    int depth_ = 0;
    bool is_hashed_ = false;
    document_format format_;
};

/// Returns an inexact query for the documents that have a value with these names, within any arrays.
key_query documents_reaching(document_position const& position);

/// Returns an inexact query for `@@` if `is_match`, and otherwise for `@?`.
key_query json_path_query(packed::json_path const& path, bool is_match, document_format format);

}  // namespace phantomdb::search
