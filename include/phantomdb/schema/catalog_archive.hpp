/// @file Defines the serialization of descriptors, with the version of each. schema/catalog_records.hpp loads and saves
/// the records of a catalog, and most callers need only that header.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/row.hpp>
#include <phantomdb/schema/catalog.hpp>

#include <array>
#include <string>

namespace boost::serialization {

namespace schema = phantomdb::schema;

template <class Archive>
void serialize(Archive& a, phantomdb::sql_type& type, unsigned) {
    a & type.id & type.modifier;
}

/// A value is stored as a row of one column.
template <class Archive>
void serialize(Archive& a, phantomdb::value& value, unsigned) {
    phantomdb::sql_type type = value.type();
    std::string row;
    auto layout_of = [](phantomdb::type_id id) { return phantomdb::codec::make_row_layout(std::array{id}); };
    if constexpr (Archive::is_saving::value) {
        phantomdb::nullable_datum held = value.get();
        std::uint8_t null = held.null;
        layout_of(type.id).encode(row, &held.value, &null);
        a & type & row;
    } else {
        a & type & row;
        if (!phantomdb::is_known_type(type.id)) {
            throw phantomdb::error(phantomdb::errc::data_corrupted, "a stored record has an unknown type");
        }
        auto layout = layout_of(type.id);
        if (!layout.is_sound(row)) throw phantomdb::error(phantomdb::errc::data_corrupted, "a stored value is damaged");
        phantomdb::nullable_datum held = layout.read(row, 0);
        value = held.null ? phantomdb::value(type) : phantomdb::value(type, held.value);
    }
}

template <class Archive>
void serialize(Archive& a, schema::privilege_grant& g, unsigned) {
    a & g.grantee & g.grantor & g.rights & g.grantable;
}
template <class Archive>
void serialize(Archive& a, schema::object_access& o, unsigned) {
    a & o.owner & o.kept & o.grants;
}

/// What an object's record says of its owner and privileges. Those of version 0 have been everybody's.
template <class Archive>
void serialize_access(Archive& a, schema::object_access& access, unsigned version) {
    if (version >= 1) a & access;
    else access.kept = schema::object_access::privileges::open;
}

template <class Archive>
void serialize(Archive& a, schema::expression_code::part& p, unsigned) {
    a & p.what & p.flag & p.number & p.type & p.function & p.signature & p.constant & p.operands;
}
template <class Archive>
void serialize(Archive& a, schema::expression_code& c, unsigned) {
    a & c.parts;
}
template <class Archive>
void serialize(Archive& a, schema::collation_descriptor& c, unsigned) {
    a & c.id & c.name & c.locale & c.of_icu & c.deterministic & c.owner;
}
template <class Archive>
void serialize(Archive& a, schema::column_descriptor& c, unsigned version) {
    a & c.name & c.type & c.not_null & c.dropped & c.generated & c.default_expression & c.missing & c.sequence &
        c.comment;
    if (version >= 1) a & c.grants;
    if (version >= 2) a & c.code;
    if (version >= 3) a & c.domain & c.default_of_domain;
    if (version >= 4) a & c.collation;
    if (version >= 5) a & c.is_local;
}
template <class Archive>
void serialize(Archive& a, schema::index_key& k, unsigned version) {
    a & k.column & k.descending & k.nulls_first;
    if (version >= 1) a & k.expression & k.code & k.operator_class & k.collation & k.says_collation & k.sort_version;
}
template <class Archive>
void serialize(Archive& a, schema::routine_body& b, unsigned) {
    a & b.call_site & b.is_strict & b.code;
}
template <class Archive>
void serialize(Archive& a, schema::index_descriptor& i, unsigned version) {
    a & i.id & i.name & i.keys & i.unique & i.primary & i.constraint & i.method & i.comment;
    if (version >= 1) a & i.documents_by_bytes;
    else i.documents_by_bytes = true;
    if (version < 2 && i.constraint) i.comment_of_index = i.comment;  // there was one for both
    if (version >= 2) {
        a & i.predicate & i.predicate_code & i.included & i.options & i.absent_method & i.nulls_not_distinct &
            i.deferrable & i.initially_deferred & i.stands_for_primary & i.comment_of_index;
    }
    if (version >= 3) a & i.search_method & i.text_configuration & i.stemmer_version & i.exclusion_operators;
    if (version >= 3) a & i.routine_settings & i.routine_bodies & i.stored_columns;
}
template <class Archive>
void serialize(Archive& a, schema::domain_origin& o, unsigned) {
    a & o.domain & o.domain_name & o.rule & o.column;
}
template <class Archive>
void serialize(Archive& a, schema::check_descriptor& c, unsigned version) {
    a & c.name & c.expression;
    if (version >= 1) a & c.validated;
    if (version >= 2) a & c.code;
    if (version >= 3) a & c.origin;
    if (version >= 4) a & c.comment;
    if (version >= 5) a & c.is_local & c.no_inherit;
}
template <class Archive>
void serialize(Archive& a, schema::foreign_key_descriptor& f, unsigned version) {
    a & f.name & f.columns & f.referenced_table & f.referenced_columns & f.on_delete & f.on_update & f.deferrable &
        f.initially_deferred;
    if (version >= 1) a & f.validated;
    if (version >= 2) a & f.comment & f.match_full & f.cleared_columns;
}
template <class Archive>
void serialize(Archive& a, schema::statistics_descriptor& s, unsigned) {
    a & s.id & s.schema & s.name & s.columns & s.kinds & s.target & s.comment;
}
template <class Archive>
void serialize(Archive& a, schema::table_descriptor& t, unsigned version) {
    a & t.id & t.schema & t.schema_name & t.name & t.columns & t.indexes & t.checks & t.foreign_keys & t.referenced_by &
        t.method & t.comment;
    serialize_access(a, t.access, version);
    if (version >= 2) a & t.statistics;
    if (version >= 3) a & t.triggers & t.filled_by & t.populated;
    if (version >= 4) a & t.feed & t.parents & t.children;
    if (version >= 5) a & t.reservable;
    if (version >= 6) a & t.shard_by & t.place;
    if (version >= 7) {
        for (schema::foreign_key_descriptor& key : t.foreign_keys) a & key.disabled_in_child & key.disabled_in_parent;
    }
    if (version >= 8) a & t.row_security;
    if (version < 9) return;
    a & t.partitioned_by & t.partition_key & t.bound;
    for (schema::index_descriptor& index : t.indexes) a & index.parent_index & index.is_valid;
    for (schema::foreign_key_descriptor& key : t.foreign_keys) a & key.parent_key;
    for (schema::trigger_descriptor& trigger : t.triggers) a & trigger.parent_trigger;
    if (version >= 12) a & t.shards_by_hash & t.beside;
}
template <class Archive>
void serialize(Archive& a, schema::view_descriptor& v, unsigned version) {
    a & v.id & v.schema & v.schema_name & v.name & v.query & v.columns & v.uses & v.comment;
    serialize_access(a, v.access, version);
    if (version >= 1) a & v.security_invoker;
    if (version >= 2) a & v.fills & v.security_barrier;
    if (version >= 3) a & v.checks_rows;
    if (version >= 4) a & v.triggers;
}
template <class Archive>
void serialize(Archive& a, schema::sequence_descriptor& s, unsigned version) {
    a & s.id & s.schema & s.schema_name & s.name & s.type & s.start & s.increment & s.minimum & s.maximum & s.cycle &
        s.owner_table & s.owner_column & s.comment;
    serialize_access(a, s.access, version);
    if (version >= 2) a & s.cache;
}
template <class Archive>
void serialize(Archive& a, phantomdb::enum_type::label& l, unsigned) {
    a & l.value & l.name;
}
template <class Archive>
void serialize(Archive& a, schema::domain_descriptor& d, unsigned) {
    a & d.over & d.value & d.checks;
}
template <class Archive>
void serialize(Archive& a, schema::range_descriptor& r, unsigned) {
    a & r.subtype & r.collation & r.is_multirange;
}
template <class Archive>
void serialize(Archive& a, schema::type_descriptor& t, unsigned version) {
    a & t.id & t.schema & t.schema_name & t.labels.name & t.labels.labels & t.comment;
    if (version >= 1) a & t.domain;
    if (version >= 2) a & t.access.owner;
    if (version >= 3) a & t.access.kept & t.access.grants;
    if (version >= 4) a & t.attributes;
    if (version >= 5) a & t.range;
}
template <class Archive>
void serialize(Archive& a, schema::schema_descriptor& s, unsigned version) {
    a & s.id & s.database & s.name & s.comment;
    serialize_access(a, s.access, version);
    if (version >= 2) a & s.collations;
}
template <class Archive>
void serialize(Archive& a, schema::stored_setting& s, unsigned) {
    a & s.database & s.name & s.text;
}

template <class Archive>
void serialize(Archive& a, schema::extension_descriptor& e, unsigned) {
    a & e.id & e.schema & e.name & e.comment;
}
template <class Archive>
void serialize(Archive& a, schema::stray_comment& c, unsigned) {
    a & c.address.object & c.address.system_table & c.address.column & c.text;
}
template <class Archive>
void serialize(Archive& a, schema::cast_descriptor& c, unsigned) {
    a & c.id & c.source & c.target & c.routine & c.context & c.comment;
}
template <class Archive>
void serialize(Archive& a, schema::database_descriptor& d, unsigned version) {
    a & d.id & d.name & d.owner & d.comment;
    serialize_access(a, d.access, version);
    if (version >= 2) a & d.settings & d.collation & d.extensions;
    if (version >= 3) a & d.is_template & d.allows_connections & d.connection_limit;
    else d.is_template = d.name == "template1";
    if (version >= 4) a & d.stray_comments;
    if (version >= 5) a & d.replication;
    if (version >= 6) {
        a & d.casts;
        for (auto& publication : d.replication.publications) a & publication.via_root;
    }
    if (version >= 7) {
        for (auto& cast : d.casts) a & cast.source_domain & cast.target_domain;
    }
}
template <class Archive>
void serialize(Archive& a, schema::default_privileges& d, unsigned) {
    a & d.database & d.schema & d.kind & d.grants;
}
template <class Archive>
void serialize(Archive& a, schema::role_membership& m, unsigned) {
    a & m.role & m.grantor & m.admin;
}
template <class Archive>
void serialize(Archive& a, schema::role_descriptor& r, unsigned version) {
    a & r.id & r.name & r.superuser & r.can_login & r.password;
    if (version >= 1) {
        a & r.inherits & r.creates_roles & r.creates_databases & r.replicates & r.bypasses_row_security &
            r.connection_limit & r.valid_until & r.member_of & r.comment;
    } else {  // being a superuser was all there was
        r.creates_roles = r.creates_databases = r.replicates = r.bypasses_row_security = r.superuser;
    }
    if (version >= 2) a & r.defaults;
    if (version >= 3) a & r.settings;
}

}  // namespace boost::serialization

BOOST_CLASS_VERSION(phantomdb::schema::column_descriptor, 5)
BOOST_CLASS_VERSION(phantomdb::schema::index_descriptor, 3)
BOOST_CLASS_VERSION(phantomdb::schema::index_key, 1)
BOOST_CLASS_VERSION(phantomdb::schema::check_descriptor, 5)
BOOST_CLASS_VERSION(phantomdb::schema::foreign_key_descriptor, 2)
BOOST_CLASS_VERSION(phantomdb::schema::table_descriptor, 12)
BOOST_CLASS_VERSION(phantomdb::schema::type_descriptor, 5)
BOOST_CLASS_VERSION(phantomdb::schema::view_descriptor, 4)
BOOST_CLASS_VERSION(phantomdb::schema::sequence_descriptor, 2)
BOOST_CLASS_VERSION(phantomdb::schema::schema_descriptor, 2)
BOOST_CLASS_VERSION(phantomdb::schema::database_descriptor, 7)
BOOST_CLASS_VERSION(phantomdb::schema::role_descriptor, 3)
