#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace phantomdb::sql::ddl {

namespace {

/// While it lives, names without a schema are looked for, and made, in one schema first.
class first_on_path {
public:
    first_on_path(session_context& session, std::string const& schema)
        : settings_(session.settings), before_(settings_.active().search_path) {
        std::vector<std::string> path{schema};
        path.insert(path.end(), before_.begin(), before_.end());
        settings_.replace_search_path(std::move(path));
    }
    ~first_on_path() { settings_.replace_search_path(std::move(before_)); }
    first_on_path(first_on_path const&) = delete;
    first_on_path& operator=(first_on_path const&) = delete;

private:
    session_settings& settings_;
    std::vector<std::string> before_;
};

/// While it lives, the session acts as another role.
class acting_role {
public:
    acting_role(session_context& session, schema::object_id role)
        : session_(session), before_(std::exchange(session.role, role)) {}
    ~acting_role() { session_.role = before_; }
    acting_role(acting_role const&) = delete;
    acting_role& operator=(acting_role const&) = delete;

private:
    session_context& session_;
    schema::object_id before_;
};

/// The relation that an element of CREATE SCHEMA makes, or is about.
ast named_by(ast element) {
    for (std::string_view field : {"relation", "view", "sequence"}) {
        if (element.has(field)) return element[field];
    }
    ast_list const objects = element.list("objects");
    return objects.empty() ? ast() : objects.front();
}

/// Where each element begins: at the last `create` or `grant` before the name in it. Elsewhere these words may be labels.
std::vector<std::size_t> begins_of_elements(prepared_statement const& outer, ast_list elements) {
    std::vector<std::size_t> begins;
    token_reader reader(outer.text(), outer.parsed->begin);
    token t = reader.next();
    for (std::size_t i = 0; i < elements.size(); ++i) {
        auto const name = static_cast<std::size_t>(std::max<std::int64_t>(named_by(elements[i]).location(), 0));
        std::size_t begin = outer.parsed->end;
        for (; !t.text.empty() && t.begin < std::max(name, t.begin); t = reader.next()) {
            if (t.is_word("create") || t.is_word("grant")) begin = t.begin;
        }
        begins.push_back(begin);
    }
    return begins;
}

/// Creates what CREATE SCHEMA lists, in PostgreSQL's order: so a view may stand before its tables.
void create_elements(session_context& session, prepared_statement const& outer, std::string const& schema) {
    session.finish_edit();
    ast_list const elements = outer.node().list("schemaElts");
    if (elements.empty()) return;
    constexpr std::string_view known_kinds[] = {"CreateSeqStmt", "CreateStmt", "ViewStmt", "IndexStmt", "GrantStmt"};
    for (ast element : elements) {
        if (std::ranges::find(known_kinds, element.kind()) == std::end(known_kinds))
            throw error(errc::feature_not_supported, "this kind of element of CREATE SCHEMA is not supported");
    }
    std::vector<std::size_t> begins = begins_of_elements(outer, elements);
    begins.push_back(outer.parsed->end);
    first_on_path const here(session, schema);
    for (std::string_view kind : known_kinds) {
        for (std::size_t i = 0; i < elements.size(); ++i) {
            if (elements[i].kind() != kind) continue;
            ast const named = named_by(elements[i]);
            if (kind != "GrantStmt" && named && named.has("schemaname") && named.text("schemaname") != schema) {
                throw error(errc::invalid_schema_definition,
                            "CREATE specifies a schema (" + std::string(named.text("schemaname")) +
                                ") different from the one being created (" + schema + ")");
            }
            auto one = std::make_shared<prepared_statement>(*inner_statement(outer, elements[i]));
            one->parsed->begin = begins[i];
            one->parsed->end = begins[i + 1];
            run_schema_element(session, *one);
            session.finish_edit();
        }
    }
}

}  // namespace

std::string create_schema(session_context& session, prepared_statement const& prepared) {
    ast node = prepared.node();
    std::string name(node.text("schemaname"));
    schema::catalog_edit& edit = session.edit();
    schema::object_id owner = session.role;
    if (node["authrole"]) {
        auto const named = role_of(session, node["authrole"]);
        if (name.empty()) name = named->name;
        owner = named->id;
    }
    schema::catalog const& now = edit.now();
    require_any_right(now, session.role, guarded_object_of(now, *now.database(session.database)),
                      schema::rights::create);
    require_membership(session, owner);
    if (name.starts_with("pg_")) {
        throw error(errc::reserved_name, "unacceptable schema name \"" + name + "\"")
            .with_detail("The prefix \"pg_\" is reserved for system schemas.");
    }
    if (edit.now().find_schema(session.database, name)) {
        if (!node.flag("if_not_exists")) throw error(errc::duplicate_schema, "schema \"" + name + "\" already exists");
        session.note(severity::notice, errc::duplicate_schema, "schema \"" + name + "\" already exists, skipping");
        return "CREATE SCHEMA";
    }
    schema::schema_descriptor made;
    made.id = session.new_id();
    made.database = session.database;
    made.name = name;
    acting_role const as_owner(session, owner);  // its elements are the owner's, too
    made.access = new_access(session, 'n', 0);
    edit.put(std::move(made));
    create_elements(session, prepared, name);
    return "CREATE SCHEMA";
}

}  // namespace phantomdb::sql::ddl
