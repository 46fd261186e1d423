/// @file Defines what value/packed.hpp declares: the table of the packed types, and the casts between them.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/value/interval_text.hpp>
#include <phantomdb/value/letter_case.hpp>
#include <phantomdb/value/locale_settings.hpp>
#include <phantomdb/value/packed.hpp>
#include <phantomdb/value/packed/bits.hpp>
#include <phantomdb/value/packed/citext.hpp>
#include <phantomdb/value/packed/counters.hpp>
#include <phantomdb/value/packed/hstore.hpp>
#include <phantomdb/value/packed/json_path_forms.hpp>
#include <phantomdb/value/packed/ltree.hpp>
#include <phantomdb/value/packed/network.hpp>
#include <phantomdb/value/packed/point.hpp>
#include <phantomdb/value/packed/range_forms.hpp>
#include <phantomdb/value/packed/shape_forms.hpp>
#include <phantomdb/value/packed/tsquery_forms.hpp>
#include <phantomdb/value/packed/tsvector.hpp>
#include <phantomdb/value/packed/vectors.hpp>
#include <phantomdb/value/packed/xml_forms.hpp>
#include <phantomdb/value/packed/zoned_time.hpp>
#include <phantomdb/value/uuid.hpp>

namespace phantomdb {

namespace packed {
namespace {

forms const& forms_of(type_id type) {
    switch (type) {
        case type_id::inet:
        case type_id::cidr: return ip_forms;
        case type_id::macaddr:
        case type_id::macaddr8: return mac_forms;
        case type_id::timetz: return zoned_time_forms;
        case type_id::bit:
        case type_id::varbit: return bit_forms;
        case type_id::xid:
        case type_id::xid8:
        case type_id::cid: return counter_forms;
        case type_id::tid: return tid_forms;
        case type_id::pg_lsn: return lsn_forms;
        case type_id::money: return money_forms;
        case type_id::jsonpath: return json_path_forms;
        case type_id::tsvector: return tsvector_forms;
        case type_id::tsquery: return tsquery_forms;
        case type_id::hstore: return hstore_forms;
        case type_id::citext: return citext_forms;
        case type_id::ltree:
        case type_id::lquery:
        case type_id::ltxtquery: return ltree_forms;
        case type_id::point: return point_forms;
        case type_id::box:
        case type_id::circle: return shape_forms;
        case type_id::xml: return xml_forms;
        case type_id::vector:
        case type_id::halfvec:
        case type_id::sparsevec: return vector_forms(type);
        default: PHANTOMDB_ASSERT(is_range(type) || is_multirange(type)); return range_forms;
    }
}

datum datum_of_bytes(sql_type type, std::string_view bytes, arena& memory) {
    if (physical_of(type.id) == physical::integer) return number_of<std::int64_t>(bytes);
    return apply_modifier(memory.copy(bytes), type, memory);
}

std::string_view bytes_of_datum(type_id type, datum from, std::string& room) {
    if (physical_of(type) == physical::text) return from.t;
    return room = bytes_of(static_cast<uint128>(from.i), static_cast<std::size_t>(facts(type).size));
}

type_id subtype_in_catalog(sql_type range, format_settings const& settings) {
    type_id const subtype = settings.names ? settings.names->find_subtype(oid_of(range)) : type_id::unknown;
    if (subtype != type_id::unknown) return subtype;
    throw error(errc::undefined_object, "type with OID " + std::to_string(oid_of(range)) + " does not exist");
}

std::string_view key_in(std::string& room, type_id type, std::string_view stored) {
    auto const key = forms_of(type).key;
    if (key == nullptr) return stored;
    room.clear();
    key(room, stored);
    return room;
}

}  // namespace
}  // namespace packed

datum parse_packed_text(sql_type type, std::string_view text, arena& memory, format_settings const& settings) {
    check_utf8(text);
    if (is_user_range(type.id))
        return memory.copy(
            packed::range_reader(type.id, packed::subtype_in_catalog(type, settings), text, settings).read());
    return packed::datum_of_bytes(type, packed::forms_of(type.id).read(type.id, text, settings), memory);
}

datum parse_packed_binary(sql_type type, std::string_view bytes, arena& memory, format_settings const& settings) {
    if (is_user_range(type.id))
        return memory.copy(packed::receive_range_over(type.id, packed::subtype_in_catalog(type, settings), bytes));
    if (type.id == type_id::xml) return parse_packed_text(type, packed::decode_xml(bytes), memory, settings);
    if (auto const receive = packed::forms_of(type.id).receive)
        return packed::datum_of_bytes(type, receive(type.id, bytes), memory);
    if (std::ssize(bytes) != facts(type.id).size) detail::throw_bad_binary();
    return packed::datum_of_bytes(type, bytes, memory);
}

void append_packed_text(std::string& out, type_id type, datum value, format_settings const& settings) {
    std::string room;
    packed::forms_of(type).print(out, type, packed::bytes_of_datum(type, value, room), settings);
}

void append_packed_binary(std::string& out, type_id type, datum value) {
    std::string room;
    std::string_view const bytes = packed::bytes_of_datum(type, value, room);
    if (auto const send = packed::forms_of(type).send) send(out, type, bytes);
    else out += bytes;
}

std::string_view packed_key(type_id type, std::string_view value) {
    auto& room = per_thread<std::string, struct key_room>();
    return packed::key_in(room, type, value);
}

std::strong_ordering compare_packed(type_id type, std::string_view a, std::string_view b) {
    auto& [left, right] = per_thread<std::pair<std::string, std::string>, struct compared_keys>();
    return packed::key_in(left, type, a).compare(packed::key_in(right, type, b)) <=> 0;
}

datum apply_packed_modifier(datum value, sql_type type, arena& memory, bool is_explicit) {
    if (type.id == type_id::bit || type.id == type_id::varbit)
        return memory.copy(packed::fit_bits(value.t, type, is_explicit));
    if (is_vector(type.id) && std::cmp_not_equal(packed::dimensions_of(type.id, value.t), type.modifier))
        throw error(errc::data_exception, "expected " + std::to_string(type.modifier) + " dimensions, not " +
                                              std::to_string(packed::dimensions_of(type.id, value.t)));
    if (type.id != type_id::timetz) return value;
    auto time = packed::zoned_time::of(value.t);
    time.local = round_fraction(time.local, type.modifier);
    return memory.copy(time.bytes());
}

datum cast_packed(datum value, type_id from, sql_type to, arena& memory, format_settings const& settings) {
    if (from == type_id::money || to.id == type_id::money) refuse_localized(settings, localized_text::money);
    if (is_vector(from) || is_vector(to.id))
        return memory.copy(packed::cast_vector(value.t, from, to.id, memory, settings));
    if (is_geometric(from) && from != to.id) return memory.copy(packed::cast_shape(value.t, from, to.id));
    switch (to.id) {
        case type_id::cidr: return memory.copy(packed::ip_address::of(value.t).network().bytes());
        case type_id::macaddr: return memory.copy(packed::shortened_mac(value.t));
        case type_id::macaddr8: return memory.copy(packed::receive_mac(to.id, value.t));
        case type_id::time: return packed::zoned_time::of(value.t).local;
        case type_id::timetz:
            if (from == type_id::time) return memory.copy(packed::time_today(value.i, settings).bytes());
            if (!is_finite_timestamp(value.i)) throw_timestamp_out_of_range();
            return memory.copy(
                packed::zoned_time::at(value.i, settings.zone->seconds_east_at_instant(value.i)).bytes());
        case type_id::bit:
            return is_integer(from) ? memory.copy(packed::bits_of_integer(value.i, to.modifier)) : value.t;
        case type_id::int4:
        case type_id::int8: return packed::integer_of_bits(value.t, to.id);
        case type_id::xid: return std::int64_t{packed::number_of<std::uint32_t>(value.t)};
        case type_id::money:
            return to_integer(exact::multiply(from == type_id::numeric ? value.n : numeric(value.i), 100, memory));
        case type_id::numeric: return numeric::from(value.i, 2);
        case type_id::hstore: return memory.copy(packed::hstore_of_array(array_value(value.t)));
        case type_id::json: return memory.copy(to_text(document_view(value.t)));
        default: return value;  // oid, inet, varbit, jsonb and the multiranges have the bytes of what is cast to them
    }
}

/// Those that `append_bound_key` orders, and whose text needs no catalog.
bool can_bound_range(type_id type) {
    if (type == type_id::citext) return true;
    if (!is_comparable(type) || is_array(type) || is_catalog_type(type) || is_object_reference(type) ||
        is_extension_type(type))
        return false;
    return is_packed(type) ? packed::forms_of(type).key == nullptr : type != type_id::jsonb && type != type_id::unknown;
}

std::string_view inet_as_text(std::string_view value, arena& memory) {
    return memory.copy(to_text({type_id::cidr}, value));
}

}  // namespace phantomdb
