/// @file Defines `type_id` and `sql_type`: the SQL types, with PostgreSQL's object ids and modifiers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace phantomdb {

/// The SQL types. The order is the order of numeric promotion within a category.
enum class type_id : std::uint8_t {
    unknown,  ///< an untyped literal or NULL, resolved by its context
    boolean,
    int2,
    int4,
    int8,
    numeric,
    float4,
    float8,
    text,
    varchar,
    bpchar,  ///< char(n), blank padded
    name,    ///< PostgreSQL's identifier type; behaves as text
    bytea,
    date,
    time,
    timestamp,
    timestamptz,
    interval,
    uuid,
    json,
    jsonb,
    oid,
    void_,  ///< the result of a function called for its effect
    // Numbers are stored: new types go to the end.
    char_,  ///< "char" in quotes, one byte: what PostgreSQL's catalog has letters in
    // References to objects of the catalog: object ids whose text is a name (object_names.hpp).
    regproc,
    regprocedure,
    regoper,
    regoperator,
    regclass,
    regtype,
    regconfig,
    regnamespace,
    regrole,
    // Arrays of one dimension that count from 0 and are written without braces: lists in PostgreSQL's catalog.
    int2vector,
    oidvector,
    enumeration,  ///< all that CREATE TYPE … AS ENUM makes; which one, the modifier says
    record,       ///< composite types and row types, by the modifier; a negative one: an anonymous record
    // The packed types (packed.hpp).
    int4range,
    int8range,
    numrange,
    daterange,
    tsrange,
    tstzrange,
    int4multirange,
    int8multirange,
    nummultirange,
    datemultirange,
    tsmultirange,
    tstzmultirange,
    inet,
    cidr,
    macaddr,
    macaddr8,
    timetz,
    bit,
    varbit,
    xid,
    xid8,
    cid,
    tid,
    pg_lsn,
    money,
    jsonpath,
    hstore,
    citext,
    point,
    tsvector,
    ltree,
    lquery,
    ltxtquery,
    // All that CREATE TYPE … AS RANGE makes; which one, the modifier says.
    user_range,
    user_multirange,
    tsquery,
    box,
    circle,
    regdictionary,  ///< It is an object reference, and not packed.
    xml,
    vector,
    halfvec,
    sparsevec,
};
/// Types with a name of their own; each may have an array, see `array_of`.
inline constexpr int type_count = static_cast<int>(type_id::sparsevec) + 1;

/// The array of a type has the type's number and this bit. Between the two lie pseudo-types (query/function.hpp).
inline constexpr unsigned array_bit = 0x80;
constexpr type_id array_of(type_id element) { return static_cast<type_id>(static_cast<unsigned>(element) | array_bit); }

/// How a value of a type lies in a `datum`.
enum class physical : std::uint8_t {
    integer,  ///< `datum::i`: boolean, int2, int4, int8, oid, regclass …, date (days since 2000-01-01), time, timestamp(tz) (µs),
              ///< enumeration (a number that grows from label to label)
    floating,  ///< `datum::d`: float4 (rounded to float), float8
    text,  ///< `datum::t`: text, varchar, bpchar, name, bytea, json (as text), jsonb (as binary document), arrays, unknown
    numeric,   ///< `datum::n`
    interval,  ///< `datum::v`
    uuid,      ///< `datum::u`
};

/// A type with its modifier: length for varchar and bpchar, `(precision << 16 | scale)` for numeric,
/// fractional digits for time and timestamps, `interval_fields` for interval; -1 where there is none. (On the wire
/// PostgreSQL adds 4 to the first two.) An enumeration has the object id of its type there. An array has its
/// elements' modifier.
struct sql_type {
    type_id id = type_id::unknown;
    std::int32_t modifier = -1;

    friend constexpr bool operator==(sql_type const&, sql_type const&) = default;
};

/// One row of the table of types.
struct type_facts {
    std::string_view name;     ///< as `format_type` prints it
    std::string_view pg_name;  ///< `pg_type.typname`
    std::uint32_t oid;
    std::uint32_t array_oid;
    std::int16_t size;  ///< `pg_type.typlen`; -1 for variable
    char category;      ///< `pg_type.typcategory`
    physical storage;
    std::uint8_t width;  ///< bytes in a stored row; 0 for variable
};

inline constexpr type_facts type_table[type_count] = {
    {"unknown", "unknown", 705, 0, -2, 'X', physical::text, 0},
    {"boolean", "bool", 16, 1000, 1, 'B', physical::integer, 1},
    {"smallint", "int2", 21, 1005, 2, 'N', physical::integer, 2},
    {"integer", "int4", 23, 1007, 4, 'N', physical::integer, 4},
    {"bigint", "int8", 20, 1016, 8, 'N', physical::integer, 8},
    {"numeric", "numeric", 1700, 1231, -1, 'N', physical::numeric, 16},
    {"real", "float4", 700, 1021, 4, 'N', physical::floating, 4},
    {"double precision", "float8", 701, 1022, 8, 'N', physical::floating, 8},
    {"text", "text", 25, 1009, -1, 'S', physical::text, 0},
    {"character varying", "varchar", 1043, 1015, -1, 'S', physical::text, 0},
    {"character", "bpchar", 1042, 1014, -1, 'S', physical::text, 0},
    {"name", "name", 19, 1003, 64, 'S', physical::text, 0},
    {"bytea", "bytea", 17, 1001, -1, 'U', physical::text, 0},
    {"date", "date", 1082, 1182, 4, 'D', physical::integer, 4},
    {"time without time zone", "time", 1083, 1183, 8, 'D', physical::integer, 8},
    {"timestamp without time zone", "timestamp", 1114, 1115, 8, 'D', physical::integer, 8},
    {"timestamp with time zone", "timestamptz", 1184, 1185, 8, 'D', physical::integer, 8},
    {"interval", "interval", 1186, 1187, 16, 'T', physical::interval, 16},
    {"uuid", "uuid", 2950, 2951, 16, 'U', physical::uuid, 16},
    {"json", "json", 114, 199, -1, 'U', physical::text, 0},
    {"jsonb", "jsonb", 3802, 3807, -1, 'U', physical::text, 0},
    {"oid", "oid", 26, 1028, 4, 'N', physical::integer, 4},
    {"void", "void", 2278, 0, 4, 'P', physical::text, 0},
    {"\"char\"", "char", 18, 1002, 1, 'Z', physical::text, 0},
    {"regproc", "regproc", 24, 1008, 4, 'N', physical::integer, 4},
    {"regprocedure", "regprocedure", 2202, 2207, 4, 'N', physical::integer, 4},
    {"regoper", "regoper", 2203, 2208, 4, 'N', physical::integer, 4},
    {"regoperator", "regoperator", 2204, 2209, 4, 'N', physical::integer, 4},
    {"regclass", "regclass", 2205, 2210, 4, 'N', physical::integer, 4},
    {"regtype", "regtype", 2206, 2211, 4, 'N', physical::integer, 4},
    {"regconfig", "regconfig", 3734, 3735, 4, 'N', physical::integer, 4},
    {"regnamespace", "regnamespace", 4089, 4090, 4, 'N', physical::integer, 4},
    {"regrole", "regrole", 4096, 4097, 4, 'N', physical::integer, 4},
    {"int2vector", "int2vector", 22, 1006, -1, 'A', physical::text, 0},
    {"oidvector", "oidvector", 30, 1013, -1, 'A', physical::text, 0},
    {"enum", "anyenum", 3500, 0, 4, 'E', physical::integer, 4},
    {"record", "record", 2249, 2287, -1, 'C', physical::text, 0},
    {"int4range", "int4range", 3904, 3905, -1, 'R', physical::text, 0},
    {"int8range", "int8range", 3926, 3927, -1, 'R', physical::text, 0},
    {"numrange", "numrange", 3906, 3907, -1, 'R', physical::text, 0},
    {"daterange", "daterange", 3912, 3913, -1, 'R', physical::text, 0},
    {"tsrange", "tsrange", 3908, 3909, -1, 'R', physical::text, 0},
    {"tstzrange", "tstzrange", 3910, 3911, -1, 'R', physical::text, 0},
    {"int4multirange", "int4multirange", 4451, 6150, -1, 'R', physical::text, 0},
    {"int8multirange", "int8multirange", 4536, 6157, -1, 'R', physical::text, 0},
    {"nummultirange", "nummultirange", 4532, 6151, -1, 'R', physical::text, 0},
    {"datemultirange", "datemultirange", 4535, 6155, -1, 'R', physical::text, 0},
    {"tsmultirange", "tsmultirange", 4533, 6152, -1, 'R', physical::text, 0},
    {"tstzmultirange", "tstzmultirange", 4534, 6153, -1, 'R', physical::text, 0},
    {"inet", "inet", 869, 1041, -1, 'I', physical::text, 0},
    {"cidr", "cidr", 650, 651, -1, 'I', physical::text, 0},
    {"macaddr", "macaddr", 829, 1040, 6, 'U', physical::text, 0},
    {"macaddr8", "macaddr8", 774, 775, 8, 'U', physical::text, 0},
    {"time with time zone", "timetz", 1266, 1270, 12, 'D', physical::text, 0},
    {"bit", "bit", 1560, 1561, -1, 'V', physical::text, 0},
    {"bit varying", "varbit", 1562, 1563, -1, 'V', physical::text, 0},
    {"xid", "xid", 28, 1011, 4, 'U', physical::integer, 8},
    {"xid8", "xid8", 5069, 271, 8, 'U', physical::text, 0},
    {"cid", "cid", 29, 1012, 4, 'U', physical::integer, 8},
    {"tid", "tid", 27, 1010, 6, 'U', physical::text, 0},
    {"pg_lsn", "pg_lsn", 3220, 3221, 8, 'U', physical::text, 0},
    {"money", "money", 790, 791, 8, 'N', physical::integer, 8},
    {"jsonpath", "jsonpath", 4072, 4073, -1, 'U', physical::text, 0},
    {"hstore", "hstore", 16370, 16371, -1, 'U', physical::text, 0},
    {"citext", "citext", 16372, 16373, -1, 'S', physical::text, 0},
    {"point", "point", 600, 1017, 16, 'G', physical::text, 0},
    {"tsvector", "tsvector", 3614, 3643, -1, 'U', physical::text, 0},
    {"ltree", "ltree", 16374, 16375, -1, 'U', physical::text, 0},
    {"lquery", "lquery", 16376, 16377, -1, 'U', physical::text, 0},
    {"ltxtquery", "ltxtquery", 16378, 16379, -1, 'U', physical::text, 0},
    {"anyrange", "anyrange", 3831, 0, -1, 'R', physical::text, 0},
    {"anymultirange", "anymultirange", 4537, 0, -1, 'R', physical::text, 0},
    {"tsquery", "tsquery", 3615, 3645, -1, 'U', physical::text, 0},
    {"box", "box", 603, 1020, 32, 'G', physical::text, 0},
    {"circle", "circle", 718, 719, 24, 'G', physical::text, 0},
    {"regdictionary", "regdictionary", 3769, 3770, 4, 'N', physical::integer, 4},
    {"xml", "xml", 142, 143, -1, 'U', physical::text, 0},
    {"vector", "vector", 16364, 16365, -1, 'U', physical::text, 0},
    {"halfvec", "halfvec", 16366, 16367, -1, 'U', physical::text, 0},
    {"sparsevec", "sparsevec", 16368, 16369, -1, 'U', physical::text, 0},
};

namespace detail {

/// "integer[]" and "_int4" for each type.
struct array_names {
    char shown[type_count][32]{};
    char pg[type_count][16]{};
};
inline constexpr array_names names_of_arrays = [] {
    array_names made;
    for (int i = 0; i < type_count; ++i) {
        std::size_t n = 0;
        for (char c : type_table[i].name) made.shown[i][n++] = c;
        made.shown[i][n] = '[';
        made.shown[i][n + 1] = ']';
        made.pg[i][n = 0] = '_';
        for (char c : type_table[i].pg_name) made.pg[i][++n] = c;
    }
    return made;
}();

struct all_type_facts {
    type_facts arrays[type_count]{};
    physical storage[256]{};
};
inline constexpr all_type_facts derived_facts = [] {
    all_type_facts made;
    for (physical& storage : made.storage) storage = physical::text;
    for (int i = 0; i < type_count; ++i) {
        made.storage[i] = type_table[i].storage;
        made.arrays[i] = {std::string_view(names_of_arrays.shown[i], type_table[i].name.size() + 2),
                          std::string_view(names_of_arrays.pg[i], type_table[i].pg_name.size() + 1),
                          type_table[i].array_oid,
                          0,
                          -1,
                          'A',
                          physical::text,
                          0};
    }
    return made;
}();

}  // namespace detail

/// Of pseudo-types there are none.
constexpr type_facts const& facts(type_id id) {
    unsigned const number = static_cast<unsigned>(id);
    return number < array_bit ? type_table[number] : detail::derived_facts.arrays[number - array_bit];
}
constexpr physical physical_of(type_id id) { return detail::derived_facts.storage[static_cast<unsigned>(id)]; }

/// int2vector and oidvector.
constexpr bool is_catalog_vector(type_id id) { return id == type_id::int2vector || id == type_id::oidvector; }
constexpr bool is_array(type_id id) { return (static_cast<unsigned>(id) & array_bit) != 0 || is_catalog_vector(id); }
/// `unknown` where the type is no array.
constexpr type_id element_of(type_id id) {
    if (is_catalog_vector(id)) return id == type_id::int2vector ? type_id::int2 : type_id::oid;
    return is_array(id) ? static_cast<type_id>(static_cast<unsigned>(id) & ~array_bit) : type_id::unknown;
}
constexpr sql_type element_of(sql_type type) { return {element_of(type.id), type.modifier}; }
/// A range or multirange of CREATE TYPE.
constexpr bool is_user_range(type_id id) { return id == type_id::user_range || id == type_id::user_multirange; }
/// Whether values of the type can be: arrays of arrays, for one, are arrays of more dimensions.
constexpr bool is_known_type(type_id id) {
    return (static_cast<unsigned>(id) & ~array_bit) < static_cast<unsigned>(type_count) &&
           (static_cast<unsigned>(id) < array_bit || facts(id).oid != 0 || id == array_of(type_id::enumeration) ||
            is_user_range(element_of(id)));
}
/// Whether values of the type are records, or arrays of them.
constexpr bool holds_records(type_id id) { return id == type_id::record || id == array_of(type_id::record); }
/// Whether the modifier says which type it is: enumerations, records, users' ranges, and arrays of them.
constexpr bool is_catalog_type(type_id id) {
    return id == type_id::enumeration || id == array_of(type_id::enumeration) || holds_records(id) ||
           is_user_range(id) || is_user_range(element_of(id));
}
/// From the object id of a user's range to that of its multirange.
inline constexpr int multirange_distance = 2;
/// The type of kind `wanted` that was made together with the catalog type `type`: its array or element, its range or multirange.
constexpr sql_type relative_of(sql_type type, type_id wanted) {
    auto const distance = [](type_id id) {
        return array_of(id) == array_of(type_id::user_multirange) ? multirange_distance : 0;
    };
    return {wanted, type.modifier - distance(type.id) + distance(wanted)};
}
/// PostgreSQL's object id of the type. The array of an enumeration has the id behind that of the enumeration.
constexpr std::uint32_t oid_of(sql_type type) {
    if (!is_catalog_type(type.id) || type.modifier < 0) return facts(type.id).oid;
    return static_cast<std::uint32_t>(type.modifier) + (is_array(type.id) ? 1 : 0);
}
/// Whether all that is done with values of the type is behind packed.hpp.
constexpr bool is_packed(type_id id) {
    return (id >= type_id::int4range && id <= type_id::circle) || (id >= type_id::xml && id <= type_id::sparsevec);
}
/// The modifier of these types is their number of dimensions.
constexpr bool is_vector(type_id id) { return id >= type_id::vector && id <= type_id::sparsevec; }
constexpr std::int32_t max_dimensions(type_id id) { return id == type_id::sparsevec ? 1'000'000'000 : 16'000; }
constexpr bool is_geometric(type_id id) { return id == type_id::point || id == type_id::box || id == type_id::circle; }
/// Whether the type cannot be a key, or a column of a set operation that compares rows.
constexpr bool lacks_btree_order(type_id id) { return id == type_id::json || id == type_id::xml || is_geometric(id); }
constexpr bool is_range(type_id id) {
    return (id >= type_id::int4range && id <= type_id::tstzrange) || id == type_id::user_range;
}
constexpr bool is_multirange(type_id id) {
    return (id >= type_id::int4multirange && id <= type_id::tstzmultirange) || id == type_id::user_multirange;
}
/// The type of the bounds of a built-in range or multirange; any other type itself.
constexpr type_id subtype_of(type_id id) {
    constexpr type_id subtypes[] = {type_id::int4, type_id::int8,      type_id::numeric,
                                    type_id::date, type_id::timestamp, type_id::timestamptz};
    return (is_range(id) || is_multirange(id)) && !is_user_range(id)
               ? subtypes[(static_cast<int>(id) - static_cast<int>(type_id::int4range)) % 6]
               : id;
}
constexpr type_id multirange_of(type_id range) {
    return range == type_id::user_range ? type_id::user_multirange : static_cast<type_id>(static_cast<int>(range) + 6);
}
/// Types that PostgreSQL has in extensions. A user's type of the same name hides them.
constexpr bool is_extension_type(type_id id) {
    return id == type_id::hstore || id == type_id::citext || (id >= type_id::ltree && id <= type_id::ltxtquery) ||
           is_vector(id);
}
constexpr bool is_integer(type_id id) { return id == type_id::int2 || id == type_id::int4 || id == type_id::int8; }
/// regclass, regtype and their kin.
constexpr bool is_object_reference(type_id id) {
    return (id >= type_id::regproc && id <= type_id::regrole) || id == type_id::regdictionary;
}
constexpr bool is_object_id(type_id id) { return id == type_id::oid || is_object_reference(id); }
constexpr bool is_number(type_id id) { return facts(id).category == 'N' && !is_object_id(id) && id != type_id::money; }
constexpr bool is_string(type_id id) { return facts(id).category == 'S'; }

/// The type with this PostgreSQL object id, or `unknown` with `found` false.
struct type_lookup {
    bool found;
    type_id id;
};
constexpr type_lookup type_by_oid(std::uint32_t oid) {
    for (int i = 0; i < type_count; ++i) {
        if (type_table[i].oid == oid) return {true, static_cast<type_id>(i)};
        if (type_table[i].array_oid == oid && oid != 0) return {true, array_of(static_cast<type_id>(i))};
    }
    return {false, type_id::unknown};
}

constexpr sql_type numeric_type(int precision, int scale) {
    return {type_id::numeric, (precision << 16) | (scale & 0xffff)};
}
constexpr int numeric_precision(sql_type type) { return type.modifier >> 16; }
constexpr int numeric_scale(sql_type type) { return static_cast<std::int16_t>(type.modifier & 0xffff); }

}  // namespace phantomdb
