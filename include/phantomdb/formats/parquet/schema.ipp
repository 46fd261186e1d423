#pragma once

#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/limits.hpp>
#include <phantomdb/formats/parquet/names.hpp>
#include <phantomdb/formats/parquet/schema.hpp>
#include <phantomdb/value/validity.hpp>

#include <set>
#include <string_view>
#include <utility>

namespace phantomdb::formats::parquet {
namespace {

/// The levels of a field, if it and all fields above it are present.
struct field_levels {
    unsigned definition = 0;
    unsigned repetition_level = 0;
    std::size_t depth = 0;

    field_levels of_child(schema_element const& child) const {
        if (depth >= max_schema_depth)
            throw_past_limit("fields that are nested more than " + std::to_string(max_schema_depth) + " levels deep");
        return {definition + (child.occurs == repetition::required ? 0 : 1),
                repetition_level + (child.occurs == repetition::repeated ? 1 : 0), depth + 1};
    }
};

/// Consumes the schema elements in their order, and follows the format's rules for older forms of lists and maps.
class schema_interpreter {
public:
    explicit schema_interpreter(file_metadata const& metadata)
        : elements_(metadata.schema), is_from_duckdb_(metadata.created_by.starts_with("DuckDB")) {}

    file_schema interpret() && {
        std::int32_t const column_count = take().child_count;
        if (column_count == 0) throw error(errc::feature_not_supported, "the Parquet file has no columns");
        for (std::int32_t i = 0; i < column_count; ++i) add_column();
        if (next_ != elements_.size()) throw_damaged("its schema has more fields than it states");
        return std::move(schema_);
    }

private:
    schema_element const& peek() const {
        if (next_ == elements_.size() || elements_[next_].child_count < 0)
            throw_damaged("its schema has fewer fields than it states");
        return elements_[next_];
    }

    schema_element const& take() {
        schema_element const& element = peek();
        ++next_;
        return element;
    }

    void add_column() {
        std::string const name = with_invalid_bytes_escaped(peek().name);
        try {
            schema_.fields.push_back(read_field({}));
        } catch (error& failure) {
            name_column_in(failure, name);
            throw;
        }
        schema_field const& field = schema_.fields.back();
        sql_type type = schema_.leaves[field.first_leaf].type.sql();
        if (field.is_sql_array()) type.id = array_of(type.id);
        else if (field.kind != field_kind::leaf) type = {type_id::jsonb};
        schema_.columns.push_back({name, type});
        for (std::string_view const remark : std::exchange(remarks_, {}))
            schema_.notes.push_back(column_label(name) + " " + std::string(remark));
    }

    /// A repeated field that no list or map annotates is a required list of required elements.
    schema_field read_field(field_levels parent) {
        schema_element const& element = take();
        field_levels const levels = parent.of_child(element);
        schema_field field = read_content(element, levels);
        if (element.occurs == repetition::repeated) field = collection_of(field_kind::list, std::move(field), levels);
        field.is_optional = element.occurs == repetition::optional;
        field.name = with_invalid_bytes_escaped(element.name);
        if (field.name != element.name)
            remarks_.insert("has a name that is not valid UTF-8; those bytes are shown as \\xNN");
        return field;
    }

    /// Interprets an element that has been taken, whatever its repetition.
    schema_field read_content(schema_element const& element, field_levels levels) {
        remark_on(element.logical);
        if (element.child_count == 0) return read_leaf(element, levels);
        if (element.child_count == 1 && peek().occurs == repetition::repeated) {
            if (element.logical.type == logical_type::list) return read_list(element, levels);
            bool const has_pairs = peek().child_count == 1 || peek().child_count == 2;
            if (element.logical.type == logical_type::map && has_pairs) return read_map(levels);
        }
        schema_field structure = read_children(element, levels);
        make_names_distinct(structure.children);
        return structure;
    }

    schema_field read_leaf(schema_element const& element, field_levels levels) {
        if (!element.type) throw error(errc::feature_not_supported, "Parquet groups without fields are not supported");
        schema_field leaf;
        leaf.definition = levels.definition;
        leaf.first_leaf = schema_.leaves.size();
        leaf.end_leaf = leaf.first_leaf + 1;
        schema_.leaves.push_back({leaf_type(element, is_from_duckdb_), levels.definition, levels.repetition_level});
        return leaf;
    }

    schema_field read_children(schema_element const& group, field_levels levels) {
        schema_field structure;
        structure.kind = field_kind::structure;
        structure.definition = levels.definition;
        structure.first_leaf = schema_.leaves.size();
        for (std::int32_t i = 0; i < group.child_count; ++i) structure.children.push_back(read_field(levels));
        structure.end_leaf = schema_.leaves.size();
        return structure;
    }

    schema_field read_list(schema_element const& list, field_levels levels) {
        schema_element const& repeated = take();
        field_levels const inner = levels.of_child(repeated);
        // In the older forms with two levels, the repeated field is itself the element.
        bool const is_element = repeated.child_count != 1 || peek().occurs == repetition::repeated ||
                                repeated.name == "array" || repeated.name == list.name + "_tuple";
        return collection_of(field_kind::list, is_element ? read_content(repeated, inner) : read_field(inner), inner);
    }

    schema_field read_map(field_levels levels) {
        schema_element const& pair = take();
        field_levels const inner = levels.of_child(pair);
        schema_field map = collection_of(field_kind::map, read_children(pair, inner), inner);
        std::vector<schema_field> key_and_value = std::move(map.children.front().children);
        map.children = std::move(key_and_value);
        return map;
    }

    /// `inner` has the levels of the repeated field.
    static schema_field collection_of(field_kind kind, schema_field element, field_levels inner) {
        schema_field collection;
        collection.kind = kind;
        collection.definition = inner.definition - 1;
        collection.repetition_level = inner.repetition_level;
        collection.first_leaf = element.first_leaf;
        collection.end_leaf = element.end_leaf;
        collection.children.push_back(std::move(element));
        return collection;
    }

    /// A jsonb object would keep only the last of the fields with one name.
    void make_names_distinct(std::vector<schema_field>& fields) {
        std::vector<std::string> names;
        names.reserve(fields.size());
        for (schema_field const& field : fields) names.push_back(field.name);
        names = distinct_names(std::move(names));
        for (std::size_t i = 0; i < fields.size(); ++i) {
            if (fields[i].name != names[i])
                remarks_.insert("has fields with the same name; the later ones are numbered");
            fields[i].name = std::move(names[i]);
        }
    }

    void remark_on(annotation const& logical) {
        if (logical.type == logical_type::time && logical.is_utc)
            remarks_.insert("has times of day that are marked as UTC; they are read without a time zone");
        if (logical.type == logical_type::variant)
            remarks_.insert("has the type VARIANT, which is not decoded; its stored fields are read as they are");
        if (logical.type == logical_type::unknown)
            remarks_.insert("has an unknown logical type; its stored values are read as they are");
    }

    std::vector<schema_element> const& elements_;
    bool is_from_duckdb_;
    std::size_t next_ = 0;
    file_schema schema_;
    std::set<std::string_view> remarks_;  ///< They become the notes of the current column.
};

}  // namespace

file_schema interpret_schema(file_metadata const& metadata) { return schema_interpreter(metadata).interpret(); }

}  // namespace phantomdb::formats::parquet
