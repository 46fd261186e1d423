// Assembles the header of --structs. C++ dictates the order of its parts:
//
//  1. The enumerations of all schemas come first, because a column can have a type from another schema.
//  2. All structs of a schema precede its tables, because foreign keys can form cycles.
//  3. Specializations stand outside the header's namespaces, and before the tables that need them.

#include "structs.hpp"

#include "queries.hpp"
#include "structs_table.hpp"

#include <algorithm>
#include <sstream>

namespace phantomsql::structs {
namespace {

constexpr std::string_view sql_text_definition = R"(
/// The text form of a value whose SQL type is not `text`. Writing it fails if it is not valid for that type.
template <pdb::type_id Type>
struct sql_text : std::string {
    sql_text() = default;
    sql_text(char const* text) : std::string(text) {}
    sql_text(std::string text) : std::string(std::move(text)) {}
};
)";

/// In this text, @ stands for the namespace of the header.
constexpr std::string_view sql_text_column_type = R"(
template <phantomdb::type_id Type>
struct phantomdb::column_type<::@::sql_text<Type>> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{Type, -1};
    static datum to_datum(std::string const& text, std::string* memory) {
        require_valid_text(text);
        arena scratch;
        *memory = parse_text(sql, text, scratch, {}).t;
        return datum{std::string_view(*memory)};
    }
    static ::@::sql_text<Type> from_datum(datum raw) { return to_text(sql, raw); }
};
)";

constexpr std::string_view column_of_definition = R"(
template <pdb::fixed_string Name>
struct column_label {
    static constexpr char const* c_str() { return Name.characters; }
};
/// A member of a wide struct, and the name of its column. BOOST_HANA_ADAPT_STRUCT accepts too few members.
template <auto Member, pdb::fixed_string Name>
using column_of =
    boost::hana::pair<column_label<Name>, boost::hana::struct_detail::member_ptr<decltype(Member), Member>>;
)";

/// Returns a list on one line if it fits, and otherwise with a line for each item.
std::string wrapped_list(std::string const& head, std::vector<std::string> const& items, std::string const& tail) {
    constexpr std::size_t line_width = 120;
    std::string const line = head + join_with(", ", items) + tail;
    if (items.empty() || line.size() <= line_width) return line + "\n";
    return head.substr(0, head.find_last_not_of(' ') + 1) + "\n    " + join_with(",\n    ", items) + tail + "\n";
}

struct schema_mapping {
    std::string space;  ///< This is the qualified name of the namespace.
    name_scope scope;
    std::map<std::string, oid> tables, enums;  ///< Sorting by name makes the header independent of object ids.
};

/// Writes one header. The target must stay in one transaction until the constructor returns.
class header_writer {
public:
    header_writer(target& from, std::string root) : catalog_(read_catalog(from)), root_(std::move(root)) {
        name_namespaces();
        for (auto& [name, schema] : schemas_) name_types(schema);
        for (auto& [name, schema] : schemas_) map_tables(from, schema);
    }

    structs_export write(std::string const& database) && {
        write_prologue(database);
        for (auto const& [name, schema] : schemas_) write_enums(schema);
        for (auto const& [name, schema] : schemas_) write_schema(name, schema);
        enter_namespace("");
        return {out_.str(), std::move(warnings_)};
    }

private:
    void name_namespaces() {
        name_scope& outer = schemas_["public"].scope;
        for (auto const& [id, table] : catalog_.tables) schemas_[table.schema].tables[table.name] = id;
        for (auto const& [id, type] : catalog_.enums) schemas_[type.schema].enums[type.name] = id;
        std::vector<std::string> names;
        for (auto& [name, schema] : schemas_) {
            names.push_back(name);
            for (char const* const own :
                 {root_.c_str(), "schema", "schema_name", "sql_text", "column_label", "column_of"})
                schema.scope.reserve(own);
        }
        std::erase(names, "public");
        schemas_["public"].space = root_;
        auto const identifiers = outer.add_all(names);
        for (std::size_t i = 0; i < names.size(); ++i) schemas_[names[i]].space = root_ + "::" + identifiers[i];
    }

    void name_types(schema_mapping& schema) {
        std::vector<std::string> names;
        names.reserve(schema.tables.size() + schema.enums.size());
        for (auto const& [name, id] : schema.tables) names.push_back(name);
        for (auto const& [name, id] : schema.enums) names.push_back(name);
        auto const identifiers = schema.scope.add_all(names);
        auto next = identifiers.begin();
        for (auto const& [name, id] : schema.tables) {
            table_mapping& table = tables_[id];
            table.source = &catalog_.tables.at(id);
            table.name = *next++;
            table.record = schema.scope.add(table.name + " row");
        }
        // Members name their types with the namespace, as a member often has the name of its type.
        for (auto const& [name, id] : schema.enums) enums_[id] = schema.space + "::" + *next++;
    }

    void map_tables(target& from, schema_mapping& schema) {
        std::vector<table_mapping*> declared;
        for (auto const& [name, id] : schema.tables) {
            table_mapping& table = tables_.at(id);
            map_columns(table, enums_, root_);
            if (table.members.empty()) continue;
            if (has_collection_layout(table)) {
                table.documents = infer_documents(from, *table.source, table.name, schema.space, schema.scope);
                table.warnings = table.documents.warnings;
            }
            table.constraints = table.source->checks;
            map_indexes(table, schema.scope);
            declared.push_back(&table);
        }
        for (table_mapping* const table : declared) {
            map_foreign_keys(*table, tables_);
            map_column_options(*table);
        }
    }

    /// An empty name stands for the global namespace.
    void enter_namespace(std::string const& space) {
        if (space == open_namespace_) return;
        if (!open_namespace_.empty()) out_ << "\n}  // namespace " << open_namespace_ << "\n";
        if (!space.empty()) out_ << "\nnamespace " << space << " {\n";
        open_namespace_ = space;
    }

    void write_prologue(std::string const& database) {
        bool has_collections = false, has_sql_text = false, has_adapted = false, has_search = false,
             needs_stemmer = false;
        for (auto const& [id, table] : tables_) {
            has_collections |= table.is_collection();
            has_adapted |= table.is_adapted;
            has_search |= table.has_search_index;
            needs_stemmer |= table.needs_stemmer;
            for (auto const& [number, member] : table.members) {
                has_sql_text |= member.is_sql_text && !table.is_collection();
                has_search |= is_packed(is_array(member.sql_type) ? element_of(member.sql_type) : member.sql_type);
            }
        }
        out_ << "// Written by phantomsql --structs. To open the database:\n//\n//     phantomdb::open<" << root_
             << "::schema>(path, {.database = " << cpp_literal(database) << ", .migrate = false});\n#pragma once\n\n";
        if (has_collections) out_ << "#include <phantomdb/database/collection.hpp>\n";
        if (has_search && !needs_stemmer) out_ << "#include <phantomdb/database/search.hpp>\n";
        out_ << "#include <phantomdb/phantomdb.hpp>\n";
        if (needs_stemmer) out_ << "#include <phantomdb/search.hpp>  // Link phantomdb::search.\n";
        if (has_sql_text) out_ << "#include <phantomdb/value/text_io.hpp>\n";
        out_ << "\n#include <cstdint>\n#include <optional>\n#include <string>\n#include <vector>\n";
        enter_namespace(root_);
        out_ << "\nnamespace pdb = ::phantomdb;\n";
        if (has_adapted) out_ << column_of_definition;
        if (!has_sql_text) return;
        out_ << sql_text_definition;
        enter_namespace("");
        for (char const c : sql_text_column_type) c == '@' ? out_ << root_ : out_ << c;
    }

    void write_enums(schema_mapping const& schema) {
        for (auto const& [name, id] : schema.enums) {
            enter_namespace(schema.space);
            std::string const identifier = enums_.at(id).substr(schema.space.size() + 2);
            out_ << "\n"
                 << wrapped_list("enum class " + identifier + " { ", name_scope().add_all(catalog_.enums.at(id).labels),
                                 " };");
        }
        for (auto const& [name, id] : schema.enums) {
            enter_namespace("");
            std::vector<std::string> arguments{"::" + enums_.at(id), cpp_literal(name)};
            for (std::string const& label : catalog_.enums.at(id).labels) arguments.push_back(cpp_literal(label));
            out_ << "\ntemplate <>\nstruct phantomdb::column_type<" << arguments[0] << ">\n"
                 << wrapped_list("    : phantomdb::sql_enum<", arguments, "> {};");
        }
    }

    void write_schema(std::string const& schema_name, schema_mapping const& schema) {
        enter_namespace(schema.space);
        std::vector<std::string> declared;
        for (auto const& [name, id] : schema.tables) {
            table_mapping const& table = tables_.at(id);
            if (table.members.empty()) continue;
            write_struct(table);
            if (table.is_adapted) write_adaptation(table, schema.space);
            declared.push_back(table.name);
        }
        for (auto const& [name, id] : schema.tables) write_table(tables_.at(id));
        out_ << "\n"
             << wrapped_list("using schema = pdb::schema_of<", declared, ">;")
             << "inline constexpr char const* schema_name = " << cpp_literal(schema_name) << ";\n";
    }

    void write_struct(table_mapping const& table) {
        out_ << "\n";
        if (table.is_collection()) {
            out_ << table.documents.definitions << cpp_comment("/// ", table.source->comment) << "using "
                 << table.record << " = pdb::stored<" << table.documents.name << ">;\n";
            return;
        }
        out_ << cpp_comment("/// ", table.source->comment) << "struct " << table.record << " {\n";
        for (auto const& [number, member] : table.members) {
            column_entry const& column = table.source->columns.at(number);
            out_ << cpp_comment("    /// ", column.comment);
            if (column.is_computed)
                out_ << cpp_comment("    /// ", "The database computes this as " + column.default_expression + ".");
            // A member has an initializer only if omitting it has the same effect as omitting the column in SQL.
            bool const may_be_omitted = number == table.generated_column || column.is_computed ||
                                        (!column.not_null && column.default_expression.empty());
            out_ << "    " << member.type << " " << member.name << (may_be_omitted ? "{};\n" : ";\n");
        }
        out_ << "};\n";
    }

    void write_adaptation(table_mapping const& table, std::string const& space) {
        enter_namespace("");
        std::string const record = "::" + space + "::" + table.record;
        out_ << "\ntemplate <>\nstruct boost::hana::accessors_impl<" << record << "> {\n    using row = " << record
             << ";\n    static auto apply() -> tuple<";
        char const* separator = "";
        for (auto const& [number, member] : table.members) {
            out_ << separator << "\n        ::" << root_ << "::column_of<&row::" << member.name << ", "
                 << cpp_literal(table.source->columns.at(number).name) << ">";
            separator = ",";
        }
        out_ << ">;\n};\n";
        enter_namespace(space);
    }

    void write_table(table_mapping const& table) {
        std::string const name = cpp_literal(table.source->name);
        std::string const prefix = cpp_literal(table.source->schema) + "." + name + ": ";
        out_ << "\n" << table.predicates;
        for (std::string const& warning : table.warnings) {
            out_ << cpp_comment("// ", warning);
            warnings_.push_back(prefix + warning);
        }
        if (table.members.empty()) return;
        if (!table.constraints.empty()) out_ << "// The database also enforces:\n";
        for (std::string const& constraint : table.constraints) out_ << cpp_comment("//     ", constraint);
        out_ << "using " << table.name << (table.is_collection() ? " = pdb::collection<" : " = pdb::table<") << name
             << ", " << (table.is_collection() ? table.documents.name : table.record);
        for (std::string const& option : table.options) out_ << ",\n    " << option;
        out_ << ">;\n";
    }

    catalog_entries catalog_;
    std::string root_, open_namespace_;
    std::map<std::string, schema_mapping> schemas_;
    std::map<oid, table_mapping> tables_;
    std::map<oid, std::string> enums_;
    std::ostringstream out_;
    std::vector<std::string> warnings_;
};

}  // namespace
}  // namespace phantomsql::structs

phantomsql::structs_export phantomsql::export_structs(target& from, std::string const& space) {
    query(from, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", {});
    // With these settings, the text of a default does not depend on the role's own settings.
    for (char const* const setting : {"search_path = ''", "datestyle = 'ISO'", "intervalstyle = 'postgres'",
                                      "timezone = 'UTC'", "standard_conforming_strings = on"})
        query(from, std::string("SET LOCAL ") + setting, {});
    structs::header_writer writer(from, space);
    query(from, "COMMIT", {});
    return std::move(writer).write(from.database());
}
