/// @file Defines what sql/define/index_definition.hpp declares.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/schema/key_path.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/declared_collations.hpp>
#include <phantomdb/sql/bind/immutability.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/exclusion.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/index_functions.hpp>
#include <phantomdb/sql/define/index_options.hpp>
#include <phantomdb/sql/define/search_definition.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/table/row_program.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql::ddl {

namespace {

std::string from_indexed(schema::table_descriptor const& table) {
    return " FROM ONLY " + quote_name(table.schema_name) + "." + quote_name(table.name);
}

/// Whether labels of enums or names of objects, which can change, are read or written.
bool converts_names(schema::expression_code const& stored) {
    auto const has_names = [](type_id type) {
        return is_catalog_type(type) || (is_object_id(type) && type != type_id::oid);
    };
    return std::ranges::any_of(stored.parts, [&](auto const& part) {
        if (part.what != schema::expression_code::step::cast && part.function != " ||") return false;
        return std::ranges::any_of(part.operands, [&](std::uint32_t operand) {
            return has_names(stored.parts[operand].type.id) != has_names(part.type.id);
        });
    });
}

/// Such a built-in function cannot be run by every writer of a table.
bool calls_the_session(query::expression const& e) {
#define X(enumerator, ...) function_id::enumerator,
    static constexpr function_id of_sessions[] = {PHANTOMDB_SYSTEM_FUNCTIONS(X)};
#undef X
    return e.kind == query::expression_kind::call && !calls_routine(e.function) &&
           std::ranges::count(of_sessions, e.function) > 0;
}

/// Gives an index its codes and collations. The table is in the session's edit.
class index_binder {
public:
    index_binder(session_context& session, schema::table_descriptor const& table, schema::index_descriptor& index)
        : session_(session), table_(table), index_(index) {}

    void run() {
        if (!index_.predicate.empty()) {
            bound("SELECT 1" + from_indexed(table_) + " WHERE (" + index_.predicate + ")");
            index_.predicate_code = code_of(selected("(" + index_.predicate + ")::boolean"), "predicate");
        }
        for (schema::index_key& key : index_.keys) {
            if (key.column < 0) bind_expression(key);
            else if (!key.says_collation)
                key.collation = table_.columns[static_cast<std::size_t>(key.column)].collation;
            if (key.says_collation) require_collatable(schema::type_of_key(table_, key).id, 0);
            if (!index_.is_definition_only() && !index_.is_search() && !index_.is_columnar()) choose_form(key);
        }
        bind_search_index(session_, table_, index_);
        check_exclusion_operators(table_, index_);
        bind_index_functions(session_, table_, index_,
                             [](query::query_view const& q, schema::expression_code const& code) {
                                 return !converts_names(code) && std::ranges::none_of(q.expressions, calls_the_session);
                             });
        if (index_.is_vector()) check_vector_index(table_, index_);
        index_.stemmer_version = stemmer_version_for(index_);
        index_.stored_columns = schema::columns_to_store(table_, index_);
    }

private:
    bound_statement bound(std::string const& text) const {
        bind_context context = session_.binding();
        context.names.catalog = &session_.edit().now();
        context.names.role = 0;
        context.is_definition = true;
        parsed_script const script = parse(text);
        return sql::bind(script.statements().front().node, {}, context);
    }
    bound_statement selected(std::string const& text) const {
        bound("SELECT 1" + from_indexed(table_) + " WHERE (" + text + ") IS NULL");  // no aggregates, windows or sets
        return bound("SELECT (" + text + ")" + from_indexed(table_));
    }

    schema::expression_code code_of(bound_statement const& statement, std::string const& what) const {
        query::query_view const q = statement.query.view();
        query::relation const& root = q.relations[q.root];
        query::node const result = q.list(root.expressions)[0];
        schema::expression_code stored = code_over_source(q, result, q.relations[root.left].source);
        if (!index_.is_definition_only() && !exec::row_program::of(stored))
            throw error(errc::feature_not_supported, "this index " + what + " is not supported");
        if (!is_immutable(q, result) || converts_names(stored))
            throw error(errc::invalid_object_definition, "functions in index " + what + " must be marked IMMUTABLE");
        if (std::ranges::any_of(q.expressions, calls_the_session)) {
            if (index_.unique) throw error(errc::feature_not_supported, "a unique index cannot call system functions");
            index_.absent_method = std::string(index_.method_name());
            index_.search_method.clear();
        }
        return stored;
    }

    void bind_expression(schema::index_key& key) const {
        bound_statement const statement = selected(key.expression);
        key.code = code_of(statement, "expression");
        if (auto const path = schema::path_of(key)) {
            documents::check_path(path.path);
            if (index_.method == schema::engine::hash)
                throw error(errc::feature_not_supported, "access method \"hash\" does not support paths");
        }
        if (key.says_collation) return;
        key.collation = statement.collations.empty() ? schema::collation_descriptor() : statement.collations[0];
    }

    /// Index entries hold the bytes of arrays and records, which differ for some values that a collation takes as equal.
    void refuse_unique_by_bytes(schema::index_key const& key) const {
        sql_type const type = schema::type_of_key(table_, key);
        if ((!index_.unique && !index_.is_exclusion()) || is_string(type.id)) return;
        auto const is_nondeterministic = [](declared_field const& field) {
            return !field.collation.deterministic && field.type.id != array_of(type_id::citext);
        };
        if (is_nondeterministic({type, key.collation}) ||
            any_declared_field(session_.edit().now(), type, is_nondeterministic))
            throw error(errc::feature_not_supported,
                        "nondeterministic collations are not supported for unique indexes of arrays and records");
    }

    /// Bytes serve equality, foreign keys and programs without ICU, so sort keys are kept only where asked for or needed.
    void choose_form(schema::index_key& key) const {
        type_id const type = schema::type_of_key(table_, key).id;
        if (lacks_btree_order(type)) {
            throw error(errc::undefined_object, "data type " + std::string(facts(type).name) +
                                                    " has no default operator class for access method \"" +
                                                    std::string(index_.method_name()) + "\"")
                .with_hint(
                    "You must specify an operator class for the index or define a default operator class for the data "
                    "type.");
        }
        if (key.says_collation && key.collation.is_default())
            key.collation = session_.catalog().database(session_.database)->collation;
        bool const is_ordered = key.says_collation && !key.operator_class.ends_with("_pattern_ops") &&
                                index_.method != schema::engine::hash;
        refuse_unique_by_bytes(key);
        bool const has_sort_key = is_string(type) && type != type_id::citext && !key.collation.is_bytewise() &&
                                  (is_ordered || !key.collation.deterministic);
        key.sort_version = has_sort_key ? exec::collations().version(key.collation.locale) : "";
    }

    session_context& session_;
    schema::table_descriptor const& table_;
    schema::index_descriptor& index_;
};

std::string settled_for_index(session_context& session, schema::table_descriptor const& table,
                              std::string_view written) {
    // `clause` ends at the last token, so that no comment swallows what is put behind.
    std::string_view const bare = clause_text(without_parentheses(written), 0);
    return settled_expression(session, "SELECT (", std::string(bare), ")" + from_indexed(table));
}

/// Older versions stored a key with `to_tsvector` as it was written, without resolving its names.
bool is_unbound_key(schema::index_key const& key) { return key.column < 0 && key.code.empty(); }

/// Builds an index that an older version only recorded. Those versions also accepted definitions that cannot be built.
void adopt_unbuilt_index(session_context& session, schema::table_descriptor const& table,
                         schema::index_descriptor& index) {
    schema::index_descriptor built = index;
    if (is_search_method(built.absent_method)) built.search_method = built.absent_method;
    if (built.is_search() || built.absent_method == codec::engine_name(built.method)) built.absent_method.clear();
    try {
        for (schema::index_key& key : built.keys) {
            if (is_unbound_key(key)) key.expression = settled_for_index(session, table, key.expression);
        }
        index_binder(session, table, built).run();
        index = std::move(built);
    } catch (error const& failure) {
        constexpr std::string_view definition_errors[] = {"0A", "22", "3F", "42"};
        if (std::ranges::count(definition_errors, failure.code.view().substr(0, 2)) == 0) throw;
        session.note(severity::warning, errc::warning,
                     "index \"" + index.name + "\" cannot be built: " + failure.message);
    }
}

void require_method_features(ast node, std::string const& method) {
    if (method != "hash" && method != "columnar" && find_index_method(method) == nullptr) return;
    auto const refuse_if = [&](bool is_said, std::string const& what) {
        if (is_said)
            throw error(errc::feature_not_supported, "access method \"" + method + "\" does not support " + what);
    };
    refuse_if(node.flag("unique"), "unique indexes");
    refuse_if(node.has("indexIncludingParams") && !method.ends_with("gist"), "included columns");
    refuse_if(node.list("indexParams").size() > 1 && (method == "hash" || method == "spgist" || method == "bm25"),
              "multicolumn indexes");
    for (ast element : node.list("indexParams")) {
        refuse_if(!element.text("ordering").ends_with("DEFAULT"), "ASC/DESC options");
        refuse_if(!element.text("nulls_ordering").ends_with("DEFAULT"), "NULLS FIRST/LAST options");
        if (method != "columnar") continue;
        refuse_if(element.has("expr"), "expressions");
        refuse_if(element.has("opclass"), "operator classes");
        refuse_if(element.has("collation"), "collations");
    }
    refuse_if(method == "columnar" && node.has("whereClause"), "partial indexes");
}

std::int16_t indexed_column(schema::table_descriptor const& table, std::string_view name) {
    int const ordinal = table.find_column(name);
    if (ordinal < 0) throw error(errc::undefined_column, "column \"" + std::string(name) + "\" does not exist");
    return static_cast<std::int16_t>(ordinal);
}

/// The expression at the start of a key: up to the parenthesis that closes the first one.
std::string_view leading_expression(std::string_view key) {
    token_reader reader(key);
    int depth = 0;
    for (token t = reader.next(); !t.text.empty(); t = reader.next()) {
        depth += t.is('(') - t.is(')');
        if (t.is(')') && depth == 0) return key.substr(0, t.end());
    }
    return token_reader(key).next().text;
}

/// A COLLATE around the whole expression belongs to the key.
std::string_view without_collation(std::string_view written, ast expression) {
    if (!expression.is("CollateClause")) return written;
    std::size_t end = 0;
    int depth = 0, enclosing = 0;
    token_reader reader(written);
    for (token t = reader.next(); !t.text.empty(); t = reader.next()) {
        depth += t.is('(') - t.is(')');
        if (!t.is_word("collate")) continue;
        end = t.begin;
        enclosing = depth;
    }
    std::size_t begin = 0;
    for (token_reader opening(written); enclosing > 0; --enclosing) begin = opening.next().end();
    return written.substr(begin, end - begin);
}

schema::index_key read_index_key(session_context& session, schema::table_descriptor const& table, ast element,
                                 std::string_view written) {
    schema::index_key key;
    ast expression = element["expr"];
    ast_list collation = element.list("collation");
    if (expression.is("CollateClause")) {
        if (collation.empty()) collation = expression.list("collname");
        expression = expression["arg"];
    }
    bool const is_star = expression.is("ColumnRef") && expression.list("fields").back().is("A_Star");
    if (is_star || expression.is("RowExpr"))
        throw error(errc::feature_not_supported, "indexes on row values are not supported");
    if (!expression) key.column = indexed_column(table, element.text("name"));
    else if (expression.is("ColumnRef")) key.column = indexed_column(table, expression.names("fields").back());
    else
        key.expression =
            settled_for_index(session, table, without_collation(leading_expression(written), element["expr"]));
    key.says_collation = !collation.empty();
    if (key.says_collation) key.collation = collation_named(session.names(), collation, 0);
    if (element.has("opclass")) key.operator_class = element.names("opclass").back();
    key.descending = element.text("ordering") == "SORTBY_DESC";
    std::string_view const nulls = element.text("nulls_ordering");
    key.nulls_first = nulls == "SORTBY_NULLS_FIRST" || (nulls != "SORTBY_NULLS_LAST" && key.descending);
    return key;
}

std::string name_of_index_expression(ast expression) {
    while (expression.is("TypeCast") || expression.is("CollateClause") || expression.is("A_Indirection"))
        expression = expression["arg"];
    if (expression.is("FuncCall")) return std::string(expression.names("funcname").back());
    if (expression.is("ColumnRef")) return std::string(expression.names("fields").back());
    return expression.is("CoalesceExpr") ? "coalesce" : expression.is("CaseExpr") ? "case" : "expr";
}

bool is_index_option(std::string_view method, std::string_view name) {
    if (method == "gin") return name == "fastupdate" || name == "gin_pending_list_limit";
    if (method == "bm25") return name == "text_config" || name == "k1" || name == "b";
    if (method == "hnsw" || method == "ivfflat") return is_vector_option(method, name);
    if (method == "bloom") {
        for (int column = 1; column <= 32; ++column) {
            if (name == "col" + std::to_string(column)) return true;
        }
        return name == "length";
    }
    if (method == "brin") return name == "pages_per_range" || name == "autosummarize";
    return name == "fillfactor" || name == (method == "gist" ? "buffering" : "deduplicate_items");
}

}  // namespace

schema::index_descriptor read_index(session_context& session, schema::table_descriptor const& table, ast node,
                                    std::string_view text) {
    schema::index_descriptor index;
    std::string const method(node.text("accessMethod"));
    auto const extensions = extensions_of(session.catalog(), session.database);
    bool const lacks_extension =
        method == "bloom" && std::ranges::count(extensions, method, &schema::extension_descriptor::name) == 0;
    if (is_search_method(method)) index.search_method = method;
    else if (find_index_method(method) != nullptr && !lacks_extension) index.absent_method = method;
    else if (!method.empty()) index.method = index_engine_named(method);
    require_method_features(node, method);
    note_engine(session, index.method);
    index.unique = node.flag("unique");
    index.nulls_not_distinct = node.flag("nulls_not_distinct");
    ast_list const elements = node.list("indexParams");
    if (elements.size() + node.list("indexIncludingParams").size() > 32)
        throw error(errc::too_many_columns, "cannot use more than 32 columns in an index");

    std::size_t const begin = place_of(node["relation"]);
    if (node["whereClause"]) {
        refuse_subqueries(node["whereClause"], text, "index predicate");
        index.predicate = settled_for_index(session, table, clause_text(text, after_word(text, begin, "where")));
    }
    std::string_view const list = parenthesized(text, begin);
    std::size_t at = 0;
    for (ast element : elements) {
        if (element["expr"]) refuse_subqueries(element["expr"], text, "index expression");
        std::string_view const written = clause_text(list, at);
        at = token_reader(list, static_cast<std::size_t>(written.data() - list.data()) + written.size()).next().end();
        index.keys.push_back(read_index_key(session, table, element, written));
    }
    for (ast element : node.list("indexIncludingParams")) {
        if (element["expr"])
            throw error(errc::feature_not_supported, "expressions are not supported in included columns");
        index.included.push_back(indexed_column(table, element.text("name")));
    }
    set_index_options(session, index, node.list("options"), text);
    index_binder(session, table, index).run();
    for (std::size_t i = 0;
         i < elements.size() && !index.is_definition_only() && !index.is_search() && !index.is_columnar(); ++i) {
        schema::index_key& key = index.keys[i];
        check_operator_class(elements[i].list("opclass"), schema::type_of_key(table, key).id, index.method);
        bool const is_default = !key.operator_class.ends_with("_pattern_ops") && key.operator_class != "cidr_ops" &&
                                key.operator_class != "varchar_ops";
        if (is_default) key.operator_class.clear();
    }
    for (std::size_t i = 0; i < elements.size(); ++i) read_class_options(index, i, elements[i], text);
    if (index.is_definition_only()) {
        std::string const which =
            find_index_method(method) && !is_search_method(method) ? "using " + method : "over such a function";
        session.note(severity::warning, errc::warning,
                     "an index " + which + " speeds nothing up: only its definition is kept");
    }
    return index;
}

schema::index_descriptor read_partition_key(session_context& session, schema::table_descriptor const& table,
                                            ast_list elements, std::vector<std::string_view> const& written) {
    schema::index_descriptor index;
    for (ast element : elements)
        index.keys.push_back(read_index_key(session, table, element, written[index.keys.size()]));
    index_binder(session, table, index).run();
    if (index.is_definition_only() || !schema::paths_of(index).empty())
        throw error(errc::feature_not_supported, "this partition key expression is not supported");
    for (std::size_t i = 0; i < elements.size(); ++i) {
        schema::index_key& key = index.keys[i];
        check_operator_class(elements[i].list("opclass"), schema::type_of_key(table, key).id, index.method);
        if (!key.operator_class.ends_with("_pattern_ops")) key.operator_class.clear();
        key.sort_version.clear();  // No sort keys are stored.
    }
    index.stored_columns.clear();
    return index;
}

std::vector<std::string> index_column_names(schema::table_descriptor const& table,
                                            schema::index_descriptor const& index) {
    std::vector<std::string> names;
    auto const add = [&](std::string const& stem) {
        std::string name = stem;
        for (int i = 1; std::ranges::count(names, name) > 0; ++i) name = stem + std::to_string(i);
        names.push_back(name);
    };
    for (schema::index_key const& key : index.keys) {
        add(key.column >= 0 ? schema::name_of_key(table, key)
                            : name_of_index_expression(parse_expression(key.expression).root));
    }
    for (std::int16_t column : index.included) add(table.columns[static_cast<std::size_t>(column)].name);
    return names;
}

void bind_indexes(session_context& session, schema::object_id table, schema::object_id only) {
    schema::table_descriptor next = *session.edit().now().table(table);
    for (schema::index_descriptor& index : next.indexes) {
        if (only != 0 && index.id != only) continue;
        settle_primary_key(next, index);
        if (is_search_method(index.absent_method) || index.absent_method == codec::engine_name(index.method) ||
            (index.is_definition_only() && std::ranges::any_of(index.keys, is_unbound_key)))
            adopt_unbuilt_index(session, next, index);
        else index_binder(session, next, index).run();
    }
    session.edit().put(std::move(next));
}

void set_index_options(session_context& session, schema::index_descriptor& index, ast_list options,
                       std::string_view text, bool sets) {
    for (ast option : options) {
        std::string const name(option.text("defname"));
        std::erase_if(index.options, [&](std::string const& one) { return one.starts_with(name + "="); });
        if (!sets) continue;
        if (option.has("defnamespace") || !is_index_option(index.method_name(), name))
            throw error(errc::invalid_parameter_value, "unrecognized parameter \"" + name + "\"");
        index.options.push_back(name + "=" + index_option_value(option, text));
        if (index.search_method != "bm25" && !index.is_vector())
            note_no_effect(session, "storage parameter \"" + name + "\"");
    }
}

void alter_index_options(session_context& session, schema::object_id table, schema::object_id index, ast_list options,
                         std::string_view text, bool sets) {
    session.edit();
    session.lock_for_definition(table);
    schema::table_descriptor next = *session.edit().now().table(table);
    for (auto& one : next.indexes) {
        if (one.id != index) continue;
        schema::index_descriptor const before = one;
        set_index_options(session, one, options, text, sets);
        check_changed_search_options(before, one);
    }
    session.edit().put(std::move(next));
}

schema::index_descriptor take_index(schema::table_descriptor& table, std::string const& name) {
    auto const place = std::ranges::find(table.indexes, name, &schema::index_descriptor::name);
    std::string const quoted = "\"" + name + "\"";
    if (place == table.indexes.end()) throw error(errc::undefined_object, "index " + quoted + " does not exist");
    schema::index_descriptor index = *place;
    if (index.constraint)
        throw error(errc::object_not_in_prerequisite_state,
                    "index " + quoted + " is already associated with a constraint");
    auto const refuse_if = [](bool is_wrong, std::string const& message) {
        if (!is_wrong) return;
        throw error(errc::wrong_object_type, message)
            .with_detail("Cannot create a primary key or unique constraint using such an index.");
    };
    refuse_if(!index.unique, quoted + " is not a unique index");
    refuse_if(index.is_partial(), quoted + " is a partial index");
    for (std::size_t i = 0; i < index.keys.size(); ++i) {
        schema::index_key const& key = index.keys[i];
        refuse_if(key.column < 0, "index " + quoted + " contains expressions");
        refuse_if(
            key.descending || key.nulls_first || key.says_collation || !key.operator_class.empty(),
            "index " + quoted + " column number " + std::to_string(i + 1) + " does not have default sorting behavior");
    }
    table.indexes.erase(place);
    return index;
}

void settle_primary_key(schema::table_descriptor const& table, schema::index_descriptor& index) {
    auto const is_exact = [&](schema::index_key const& key) {
        return table.columns[static_cast<std::size_t>(key.column)].collation.deterministic;
    };
    if (!index.primary || (!index.deferrable && std::ranges::all_of(index.keys, is_exact))) return;
    index.primary = false;
    index.stands_for_primary = true;
}

std::vector<std::string*> index_texts(schema::table_descriptor& table) {
    std::vector<std::string*> texts;
    for (auto& index : table.indexes) {
        if (!index.predicate.empty()) texts.push_back(&index.predicate);
        for (auto& key : index.keys) {
            if (key.column < 0) texts.push_back(&key.expression);
        }
    }
    for (auto& key : table.partition_key.keys) {
        if (key.column < 0) texts.push_back(&key.expression);
    }
    return texts;
}

}  // namespace phantomdb::sql::ddl
