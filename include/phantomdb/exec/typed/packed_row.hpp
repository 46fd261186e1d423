/// @file Defines how a typed row becomes bytes for a sort or a spill file. Only the same query run can read them.
///
///     packed row   the bytes of the C++ object · the bytes that it borrows, in the order in which `kept` copies them
#pragma once

#include <cstring>
#include <new>
#include <string>
#include <string_view>
#include <type_traits>

namespace phantomdb::exec {

/// Stands in for the arena of `kept`. It serves both directions, so that `kept` is instantiated only once more.
struct text_packer {
    std::string* packed = nullptr;
    char const* unread = nullptr;

    /// When it unpacks, only the size of `text` is valid.
    std::string_view copy(std::string_view text) {
        if (packed != nullptr) {
            packed->append(text);
            return text;
        }
        unread += text.size();
        return {unread - text.size(), text.size()};
    }
};

template <class Row>
void pack_row(std::string& out, Row const& row) {
    static_assert(std::is_trivially_copy_constructible_v<Row> && std::is_trivially_destructible_v<Row>);
    out.append(reinterpret_cast<char const*>(&row), sizeof row);
    text_packer writer{&out};
    kept(writer, row);
}

/// The result borrows from `bytes`.
template <class Row>
Row unpack_row(std::string_view bytes) {
    alignas(Row) unsigned char object[sizeof(Row)];
    std::memcpy(object, &bytes.front(), sizeof object);
    text_packer reader{nullptr, &bytes.front() + sizeof object};
    return kept(reader, *std::launder(reinterpret_cast<Row const*>(object)));
}

}  // namespace phantomdb::exec
