/// @file Defines `serialized`, which stores any type with a Boost.Serialization `serialize` function in a `bytea` column.
///
///     struct route { std::vector<stop> stops; template <class Archive> void serialize(Archive& archive, unsigned) { archive & stops; } };
///     struct trip { int id; phantomdb::serialized<route> plan; };
///
/// The bytes are those of the portable archives (codec/archive.hpp), with class versions and a checksum.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/phantomdb.hpp>

#include <string>
#include <utility>

namespace phantomdb {

/// Holds a `T`. Reading damaged bytes throws `data_corrupted`, and those of a newer class version `feature_not_supported`.
template <class T>
class serialized {
public:
    serialized() = default;
    serialized(T value) : value_(std::move(value)) {}  // NOLINT: it stands for its value

    T& operator*() { return value_; }
    T const& operator*() const { return value_; }
    T* operator->() { return &value_; }
    T const* operator->() const { return &value_; }

    friend bool operator==(serialized const&, serialized const&) = default;

private:
    T value_{};
};

template <class T>
struct column_type<serialized<T>> {
    static constexpr bool storable = true, is_serialized = true;
    static constexpr sql_type sql{type_id::bytea, -1};

    static datum to_datum(serialized<T> const& value, std::string* memory) {
        *memory = codec::pack(*value);
        return datum{std::string_view(*memory)};
    }
    static serialized<T> from_datum(datum raw) { return codec::unpack<T>(raw.t); }
};

}  // namespace phantomdb
