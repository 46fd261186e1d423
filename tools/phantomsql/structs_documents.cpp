#include "structs_documents.hpp"

#include "queries.hpp"

#include <phantomdb/schema/plain_struct.hpp>
#include <phantomdb/value/document_view.hpp>
#include <phantomdb/value/text_io.hpp>

#include <charconv>
#include <memory>

namespace phantomsql::structs {
namespace {

constexpr std::size_t sampled_documents = 10'000;
constexpr int deepest_field = 16;

/// A summary of all values that the documents have at one path.
struct value_summary {
    enum kind : unsigned {
        boolean = 1,
        integer = 2,
        fraction = 4,
        text = 8,
        array = 16,
        object = 32,
        unsupported = 64
    };

    unsigned kinds = 0;
    std::size_t values = 0;  ///< Nulls are not counted.
    bool has_null = false;
    std::map<std::string, std::unique_ptr<value_summary>> fields;
    std::unique_ptr<value_summary> elements;

    void add(phantomdb::document_view value, int depth) {
        if (value.is_null()) {
            has_null = true;
            return;
        }
        kind const current = depth > deepest_field ? unsupported : kind_of(value);
        kinds |= current;
        ++values;
        for (std::size_t i = 0; (current == array || current == object) && i < value.size(); ++i) {
            auto& part = current == array ? elements : fields[std::string(value.key(i))];
            if (!part) part = std::make_unique<value_summary>();
            part->add(current == array ? value.element(i) : value.member(i), depth + 1);
        }
    }

    static kind kind_of(phantomdb::document_view value) {
        if (value.is_boolean()) return boolean;
        if (value.is_string()) return text;
        if (!value.is_number()) return value.is_array() ? array : object;
        std::string digits;
        value.append_number(digits);
        std::int64_t whole = 0;
        auto const [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), whole);
        if (failure == std::errc{} && *end == '\0') return integer;
        return std::ssize(digits) <= phantomdb::numeric::max_scale ? fraction : unsupported;
    }
};

/// Whether a C++ type can hold the values. A `document` keeps unknown fields when it is written, but not inside
/// arrays, so there the type must hold every field.
bool has_cpp_type(value_summary const& summary, bool is_in_array) {
    using enum value_summary::kind;
    if (summary.kinds == array) return summary.elements && has_cpp_type(*summary.elements, true);
    if (summary.kinds != object)
        return summary.kinds == boolean || summary.kinds == text || summary.kinds == integer ||
               (summary.kinds & ~integer) == fraction;
    std::size_t members = 0;
    for (auto const& [name, field] : summary.fields)
        members += is_declarable(name) && has_cpp_type(*field, is_in_array);
    return members > 0 &&
           (!is_in_array || (members == summary.fields.size() && members <= phantomdb::detail::most_members));
}

struct document_writer {
    /// The position of a value in the document.
    struct location {
        std::string stem;
        std::vector<std::string> fields{}, pointers{};
    };

    std::string const& space;
    name_scope& scope;
    document_structs output{};

    std::string type_of(value_summary const& summary, location const& at, bool is_optional) {
        if (is_optional) return "std::optional<" + type_of(summary, at, false) + ">";
        switch (summary.kinds) {
            case value_summary::boolean: return "bool";
            case value_summary::integer: return "std::int64_t";
            case value_summary::text: return "std::string";
            case value_summary::object: return space + "::" + define_struct(summary, at);
            case value_summary::array: {
                value_summary const& element = *summary.elements;
                // A document cannot hold a std::vector<bool>, whose elements are proxies.
                return "std::vector<" +
                       type_of(element, at, element.has_null || element.kinds == value_summary::boolean) + ">";
            }
            default: return "pdb::numeric";
        }
    }

    /// Returns the name of the struct.
    std::string define_struct(value_summary const& summary, location const& at) {
        std::string name = scope.add(at.stem + " document");
        while (summary.fields.contains(name)) name = scope.add(name);
        std::string const pointer = "&" + name + "::";
        std::string body;
        std::size_t members = 0;
        for (auto const& [key, field] : summary.fields) {
            location inner{at.stem + " " + key, at.fields, at.pointers};
            inner.fields.push_back(key);
            inner.pointers.push_back(pointer + key);
            std::string const path = join_with(".", inner.fields);
            char const* const reason = !is_declarable(key)            ? "a member cannot have its name"
                                       : !has_cpp_type(*field, false) ? "its values have no common C++ type"
                                       : members == phantomdb::detail::most_members ? "its object has too many fields"
                                                                                    : nullptr;
            if (reason != nullptr) {
                output.warnings.push_back("Field " + cpp_literal(path) + " is left out, because " + reason + ".");
                continue;
            }
            ++members;
            output.paths[path] = join_with(", ", inner.pointers);
            body += "    " + type_of(*field, inner, field->values < summary.values) + " " + key + "{};\n";
        }
        output.definitions += "struct " + name + " {\n" + body + "};\n";
        return name;
    }
};

}  // namespace

document_structs infer_documents(target& from, table_entry const& collection, std::string const& stem,
                                 std::string const& space, name_scope& scope) {
    value_summary summary;
    std::string const limit = std::to_string(sampled_documents);
    if (collection.is_readable) {
        query(from, "SELECT doc FROM " + collection.sql_name + " ORDER BY _id LIMIT " + limit,
              [&](std::vector<cell> const& cells) {
                  phantomdb::arena memory;
                  try {
                      auto const document =
                          phantomdb::parse_text({phantomdb::type_id::jsonb}, cells.at(0).value_or("null"), memory, {});
                      summary.add(phantomdb::document_view(document.t), 0);
                  } catch (phantomdb::error const&) {  // PostgreSQL accepts documents that exceed PhantomDB's limits.
                      summary.kinds |= value_summary::unsupported;
                  }
              });
    }
    document_writer writer{space, scope};
    if (summary.kinds != value_summary::object || !has_cpp_type(summary, false)) {
        writer.output.warnings.push_back(
            std::string("The documents are declared as JSON text, because ") +
            (collection.is_readable ? "no struct can be inferred from them." : "this role may not read them."));
    } else {
        if (summary.values == sampled_documents)
            writer.output.warnings.push_back("The fields are inferred from the first " + limit + " documents.");
        writer.output.name = writer.define_struct(summary, {stem});
    }
    return std::move(writer.output);
}

}  // namespace phantomsql::structs
