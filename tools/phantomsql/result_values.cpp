#include "result_values.hpp"

#include <phantomdb/value/array.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/wire_modifier.hpp>

#include <utility>

namespace phantomsql {
namespace {

using phantomdb::type_id;

/// Returns an array of the same shape, in which each element that is not NULL has been converted.
template <class Convert>
std::string_view converted_array(std::string_view array, type_id element_type, phantomdb::arena& memory,
                                 Convert const& convert) {
    phantomdb::array_value const elements(array);
    phantomdb::array_builder builder(element_type);
    for (std::size_t i = 0; i < elements.size(); ++i) {
        phantomdb::nullable_datum element = elements[i];
        if (!element.null) element.value = convert(element.value);
        builder.add(element);
    }
    return memory.copy(builder.take(elements.shape()));
}

}  // namespace

result_column describe_column(std::string name, phantomdb::sql_type type) {
    bool const is_array = phantomdb::is_array(type.id);
    type_id const element = is_array ? phantomdb::element_of(type.id) : type.id;
    bool const is_number = phantomdb::is_number(element) || element == type_id::oid;
    json_form const form = is_number                                               ? json_form::number
                           : element == type_id::boolean                           ? json_form::boolean
                           : element == type_id::json || element == type_id::jsonb ? json_form::json
                                                                                   : json_form::text;
    return {std::move(name),
            !is_array && (is_number || element == type_id::money),
            form,
            type,
            phantomdb::oid_of(type),
            phantomdb::wire_modifier(type)};
}

phantomdb::sql_type exported_type(phantomdb::sql_type type) {
    if (phantomdb::is_array(type.id) && !phantomdb::is_catalog_vector(type.id)) {
        phantomdb::sql_type const element = exported_type(phantomdb::element_of(type));
        return {phantomdb::array_of(element.id), element.modifier};
    }
    if (type.id == type_id::numeric) return type;
    if (type.id == type_id::oid) return {type_id::int8};
    return {type.id >= type_id::boolean && type.id <= type_id::jsonb ? type.id : type_id::text};
}

phantomdb::datum exported_value(phantomdb::sql_type type, phantomdb::datum value, phantomdb::arena& memory,
                                phantomdb::format_settings const& settings) {
    type_id const exported = exported_type(type).id;
    if (exported == type.id || type.id == type_id::oid) return value;
    if (!phantomdb::is_array(exported)) return memory.copy(phantomdb::to_text(type, value, settings));
    return converted_array(value.t, phantomdb::element_of(exported), memory, [&](phantomdb::datum element) {
        return exported_value(phantomdb::element_of(type), element, memory, settings);
    });
}

std::string_view array_of_texts(type_id type, std::string_view text, phantomdb::arena& memory) {
    // Only these types do not separate their elements with commas.
    bool const has_own_syntax = phantomdb::is_catalog_vector(type) || type == phantomdb::array_of(type_id::box);
    if (!has_own_syntax) return phantomdb::parse_array_text({phantomdb::array_of(type_id::text)}, text, memory, {});
    return converted_array(phantomdb::parse_array_text({type}, text, memory, {}), type_id::text, memory,
                           [&](phantomdb::datum element) -> phantomdb::datum {
                               return memory.copy(phantomdb::to_text({phantomdb::element_of(type)}, element));
                           });
}

}  // namespace phantomsql
