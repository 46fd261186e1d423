#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/immutability.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/exclusion.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/statistics.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/table/remote_counters.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::sql::ddl {

namespace {

// serial and its likes are no types: an integer, NOT NULL and a sequence.
std::optional<type_id> serial_type(ast type_name) {
    auto names = type_name.names("names");
    if (names.size() != 1) return std::nullopt;
    if (names[0] == "serial" || names[0] == "serial4") return type_id::int4;
    if (names[0] == "bigserial" || names[0] == "serial8") return type_id::int8;
    if (names[0] == "smallserial" || names[0] == "serial2") return type_id::int2;
    return std::nullopt;
}

std::string joined(std::vector<std::string> const& names) {
    std::string all;
    for (auto const& name : names) all += (all.empty() ? "" : "_") + name;
    return all;
}

bool is_same_key(schema::index_descriptor const& key, schema::index_descriptor const& other) {
    return key.included == other.included && key.deferrable == other.deferrable &&
           key.initially_deferred == other.initially_deferred && key.nulls_not_distinct == other.nulls_not_distinct &&
           std::ranges::equal(key.keys, other.keys, {}, &schema::index_key::column, &schema::index_key::column);
}

}  // namespace

bool table_builder::is_constraint_name(std::string_view name) const {
    auto same = [&](auto const& one) { return one.name == name; };
    return std::any_of(table.checks.begin(), table.checks.end(), same) ||
           std::any_of(table.foreign_keys.begin(), table.foreign_keys.end(), same) ||
           std::any_of(table.indexes.begin(), table.indexes.end(),
                       [&](auto const& i) { return i.constraint && i.name == name; });
}

std::string table_builder::constraint_name(ast constraint, std::string_view second, std::string_view label,
                                           bool is_relation) {
    std::string given(constraint.text("conname"));
    auto is_relation_name = [&](std::string const& name) {
        if (name == table.name) return true;
        if (std::any_of(table.indexes.begin(), table.indexes.end(), [&](auto const& i) { return i.name == name; }))
            return true;
        return session_.edit().now().find_relation(table.schema, name).has_value();
    };
    if (!given.empty()) {
        if (is_relation && is_relation_name(given))
            throw error(errc::duplicate_table, "relation \"" + given + "\" already exists");
        if (is_constraint_name(given)) {
            throw error(errc::duplicate_object,
                        "constraint \"" + given + "\" for relation \"" + table.name + "\" already exists");
        }
        return given;
    }
    for (int pass = 0;; ++pass) {
        std::string name = made_up_name(table.name, second, std::string(label) + (pass ? std::to_string(pass) : ""));
        if (!is_constraint_name(name) && !(is_relation && is_relation_name(name))) return name;
    }
}

void table_builder::set_default(schema::column_descriptor& column, ast constraint) {
    refuse_subqueries(constraint["raw_expr"], text_, "DEFAULT expression", false);
    std::size_t begin = after_word(text_, place_of(constraint), "default");
    set_default_expression(session_, column, constraint["raw_expr"],
                           std::string(clause_text(text_, begin, constraint_words())));
}

void table_builder::add_sequence(schema::column_descriptor& column, std::int16_t ordinal, type_id type,
                                 ast_list options, schema::sequence_descriptor const* like) {
    schema::sequence_descriptor sequence;
    sequence.id = session_.new_id();
    sequence.schema = table.schema;
    sequence.schema_name = table.schema_name;
    sequence.type = type;
    sequence.owner_table = table.id;
    sequence.owner_column = ordinal;
    sequence.name = free_relation_name(session_, table.schema, table.name, column.name, "seq");
    for (ast option : options) {
        if (option.text("defname") != "sequence_name") continue;
        written_name const given = name_of(option["arg"].list("items"));
        schema::schema_descriptor const& place = place_for(session_, given, text_);
        sequence.schema = place.id;
        sequence.schema_name = place.name;
        sequence.name = given.name;
    }
    auto const first = apply_sequence_options(session_, sequence, options, text_);
    if (like) {
        sequence.start = like->start, sequence.increment = like->increment, sequence.cycle = like->cycle;
        sequence.minimum = like->minimum, sequence.maximum = like->maximum, sequence.cache = like->cache;
    }
    sequence.access = access_of_new(session_.edit().now(), owner_of(session_.edit().now(), table.access, table.schema),
                                    'S', session_.database, sequence.schema);
    column.sequence = sequence.id;
    column.default_expression = "nextval('" + std::to_string(sequence.id) + "'::oid)";
    column.not_null = true;
    session_.edit().put(sequence);
    session_.sequences().create(sequence);
    session_.context().new_sequences.push_back(sequence.id);
    if (first) session_.restart_sequence(sequence, *first);
}

void table_builder::add_column(ast definition) {
    std::string name(definition.text("colname"));
    std::size_t const place = place_of_column(name);
    static constexpr std::string_view system_columns[] = {"ctid", "xmin", "xmax", "cmin", "cmax", "tableoid"};
    if (std::find(std::begin(system_columns), std::end(system_columns), name) != std::end(system_columns)) {
        throw error(errc::duplicate_column, "column name \"" + name + "\" conflicts with a system column name");
    }
    auto ordinal = static_cast<std::int16_t>(place);
    if (place >= 1600) throw error(errc::too_many_columns, "tables can have at most 1600 columns");
    schema::column_descriptor column;
    column.name = name;
    auto serial = serial_type(definition["typeName"]);
    name_space const names = session_.names();
    column.type = serial ? sql_type{*serial, -1} : type_of(definition["typeName"], text_, &names);
    if (auto const domain = domain_of(definition["typeName"], names)) column.domain = domain->id;
    require_type_usage(session_, column.type, column.domain);
    require_storable(session_, column, schema::row_type_id(table.id));
    if (column.type.id == type_id::unknown || column.type.id == type_id::void_) {
        throw error(errc::invalid_table_definition,
                    "column \"" + name + "\" has pseudo-type " + std::string(facts(column.type.id).name));
    }
    column.collation = column_collation(session_, definition["collClause"], column.type.id, column.domain, text_);
    check_compression(session_, definition.text("compression"), column.type.id);
    if (serial) add_sequence(column, ordinal, *serial, {});
    std::optional<schema::column_descriptor> inherited;
    if (place < table.columns.size()) inherited = std::exchange(table.columns[place], column);
    else table.columns.push_back(column);

    bool null_said = false, not_null_said = false, default_said = false, identity_said = false, generated_said = false;
    ast_list constraints = definition.list("constraints");
    for (ast constraint : constraints) {
        std::string_view type = constraint.text("contype");
        schema::column_descriptor& c = table.columns[place];
        auto conflicting = [&] {
            return error(errc::syntax_error, "conflicting NULL/NOT NULL declarations for column \"" + name +
                                                 "\" of table \"" + table.name + "\"")
                .at(character_position(text_, constraint.location()));
        };
        if (type == "CONSTR_NULL") {
            if (not_null_said || c.not_null) throw conflicting();
            null_said = true;
        } else if (type == "CONSTR_NOTNULL") {
            if (null_said) throw conflicting();
            not_null_said = c.not_null = true;
        } else if (type == "CONSTR_DEFAULT") {
            default_said = true;
            if (!c.default_expression.empty()) {
                throw error(errc::syntax_error, "multiple default values specified for column \"" + name +
                                                    "\" of table \"" + table.name + "\"")
                    .at(character_position(text_, constraint.location()));
            }
            set_default(c, constraint);
        } else if (type == "CONSTR_IDENTITY") {
            identity_said = true;
            if (!default_said && !generated_said) make_identity(ordinal, constraint);
        } else if (type == "CONSTR_GENERATED") {
            generated_said = true;
            refuse_subqueries(constraint["raw_expr"], text_, "column generation expression");
            new_generated_.push_back(static_cast<std::size_t>(ordinal));
            c.generated = schema::generation::always_stored;
            c.default_expression = std::string(without_parentheses(parenthesized(text_, place_of(constraint))));
        } else if (type == "CONSTR_ATTR_DEFERRABLE" || type == "CONSTR_ATTR_NOT_DEFERRABLE" ||
                   type == "CONSTR_ATTR_DEFERRED" || type == "CONSTR_ATTR_IMMEDIATE") {
            continue;
        } else {
            add_constraint(constraint, name);
        }
        if (default_said + identity_said + generated_said < 2) continue;
        throw error(errc::syntax_error, std::string("both ") +
                                            (default_said && identity_said ? "default and identity"
                                             : default_said                ? "default and generation expression"
                                                                           : "identity and generation expression") +
                                            " specified for column \"" + name + "\" of table \"" + table.name + "\"")
            .at(character_position(text_, constraint.location()));
    }
    apply_attributes(constraints);
    if (inherited) merge_column(place, *inherited, serial || default_said || identity_said || generated_said);
    take_domain(place);
}

void table_builder::take_domain(std::size_t ordinal) {
    if (table.columns[ordinal].domain == 0) return;
    copy_domain(session_.edit().now(), table, ordinal);
    for (auto const& check : table.checks) {
        if (check.origin && static_cast<std::size_t>(check.origin.column) == ordinal) new_checks.push_back(check);
    }
}

void table_builder::make_identity(std::int16_t ordinal, ast constraint) {
    schema::column_descriptor& column = table.columns[static_cast<std::size_t>(ordinal)];
    if (!is_integer(column.type.id) || column.domain != 0) {
        throw error(errc::invalid_parameter_value, "identity column type must be smallint, integer, or bigint");
    }
    column.generated = constraint.text("generated_when") == "a" ? schema::generation::always_as_identity
                                                                : schema::generation::by_default_as_identity;
    add_sequence(column, ordinal, column.type.id, constraint.list("options"));
}

// DEFERRABLE and INITIALLY stand as constraints of their own behind the one they mean.
void table_builder::apply_attributes(ast_list constraints) {
    for (std::size_t i = 0; i < constraints.size(); ++i) {
        std::string_view type = constraints[i].text("contype");
        if (!type.starts_with("CONSTR_ATTR")) continue;
        std::size_t before = i;
        while (before > 0 && constraints[before].text("contype").starts_with("CONSTR_ATTR")) --before;
        std::string_view what = constraints[before].text("contype");
        if (what != "CONSTR_FOREIGN" && what != "CONSTR_UNIQUE" && what != "CONSTR_PRIMARY") {
            std::string_view const words = type == "CONSTR_ATTR_DEFERRABLE"       ? "DEFERRABLE"
                                           : type == "CONSTR_ATTR_NOT_DEFERRABLE" ? "NOT DEFERRABLE"
                                           : type == "CONSTR_ATTR_DEFERRED"       ? "INITIALLY DEFERRED"
                                                                                  : "INITIALLY IMMEDIATE";
            throw error(errc::syntax_error, "misplaced " + std::string(words) + " clause")
                .at(character_position(text_, constraints[i].location()));
        }
        if (type != "CONSTR_ATTR_DEFERRABLE" && type != "CONSTR_ATTR_DEFERRED") continue;
        if (what == "CONSTR_UNIQUE" || what == "CONSTR_PRIMARY") {
            auto added = new_indexes.rbegin();
            for (std::size_t k = before + 1; k < constraints.size(); ++k) {
                std::string_view const later = constraints[k].text("contype");
                if (later == "CONSTR_UNIQUE" || later == "CONSTR_PRIMARY") ++added;
            }
            auto& index = *std::ranges::find(table.indexes, added->id, &schema::index_descriptor::id);
            index.deferrable = true;
            if (type == "CONSTR_ATTR_DEFERRED") index.initially_deferred = true;
        }
        for (waiting_key& key : waiting_) {
            if (key.constraint.identity() != constraints[before].identity()) continue;
            key.deferrable = true;
            if (type == "CONSTR_ATTR_DEFERRED") key.initially_deferred = true;
        }
    }
}

std::int16_t table_builder::key_column(std::string_view name, ast constraint) {
    int found = table.find_column(name);
    if (found < 0) {
        throw error(errc::undefined_column, "column \"" + std::string(name) + "\" named in key does not exist")
            .at(character_position(text_, constraint.location()));
    }
    return static_cast<std::int16_t>(found);
}

void table_builder::add_constraint(ast constraint, std::string_view column) {
    std::string_view type = constraint.text("contype");
    if (type == "CONSTR_PRIMARY" || type == "CONSTR_UNIQUE")
        return add_key(constraint, column, type == "CONSTR_PRIMARY");
    if (type == "CONSTR_CHECK") return add_check(constraint, column);
    if (type == "CONSTR_FOREIGN") {
        waiting_.push_back(
            {constraint, std::string(column), constraint.flag("deferrable"), constraint.flag("initdeferred")});
        return;
    }
    exclusions_.push_back(constraint);
}

void table_builder::add_exclusion(ast constraint) {
    schema::index_descriptor index = read_exclusion(session_, table, constraint, text_);
    index.name = constraint_name(constraint, joined(index_column_names(table, index)), "excl", true);
    index.id = session_.new_id();
    new_indexes.push_back(index);
    table.indexes.push_back(std::move(index));
    session_.edit().put(table);
}

void table_builder::add_key(ast constraint, std::string_view column, bool primary) {
    refuse_tablespace(constraint.text("indexspace"));
    if (primary && table.primary_constraint()) {
        throw error(errc::invalid_table_definition,
                    "multiple primary keys for table \"" + table.name + "\" are not allowed")
            .at(character_position(text_, constraint.location()));
    }
    if (constraint.has("indexname")) return add_key_using_index(constraint, primary);
    schema::index_descriptor index;
    index.unique = index.constraint = true;
    index.primary = primary;
    index.deferrable = constraint.flag("deferrable");
    index.initially_deferred = constraint.flag("initdeferred");
    index.nulls_not_distinct = constraint.flag("nulls_not_distinct");
    std::vector<std::string> names;
    for (std::string_view included : constraint.names("including"))
        index.included.push_back(key_column(included, constraint));
    set_index_options(session_, index, constraint.list("options"), text_);
    if (constraint.has("keys")) {
        for (std::string_view key : constraint.names("keys")) names.emplace_back(key);
    } else {
        names.emplace_back(column);
    }
    for (auto const& name : names) {
        std::int16_t ordinal = key_column(name, constraint);
        for (auto const& key : index.keys) {
            if (key.column == ordinal) {
                throw error(errc::duplicate_column, "column \"" + name + "\" appears twice in " +
                                                        (primary ? "primary key" : "unique") + " constraint")
                    .at(character_position(text_, constraint.location()));
            }
        }
        index.keys.push_back({ordinal, false, false});
        auto& described = table.columns[static_cast<std::size_t>(ordinal)];
        if (type_id const held = described.type.id; lacks_btree_order(held)) {
            throw error(errc::undefined_object, "data type " + std::string(facts(held).name) +
                                                    " has no default operator class for access method \"btree\"");
        }
        if (primary) described.not_null = true;
    }
    names = index_column_names(table, index);
    index.name = constraint_name(constraint, primary ? std::string() : joined(names), primary ? "pkey" : "key", true);
    index.id = session_.new_id();
    written_keys_.insert(primary ? written_keys_.begin() : written_keys_.end(), {index.id, constraint.has("conname")});
    new_indexes.push_back(index);
    if (primary) table.indexes.insert(table.indexes.begin(), std::move(index));
    else table.indexes.push_back(std::move(index));
}

void table_builder::add_key_using_index(ast constraint, bool primary) {
    if (is_new_) throw error(errc::feature_not_supported, "cannot use an existing index in CREATE TABLE");
    schema::table_descriptor const before = table;
    schema::index_descriptor index = take_index(table, std::string(constraint.text("indexname")));
    if (constraint.flag("deferrable")) require_no_reference(session_, before, index, "index " + index.name);
    if (std::string const name(constraint.text("conname")); !name.empty() && name != index.name) {
        session_.note(
            severity::notice, sqlstate{"00000"},
            "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"" + index.name + "\" to \"" + name + "\"");
        index.name = constraint_name(constraint, {}, {}, true);
    }
    index.constraint = true;
    index.primary = primary;
    index.deferrable = constraint.flag("deferrable");
    index.initially_deferred = constraint.flag("initdeferred");
    for (auto const& key : index.keys) table.columns[static_cast<std::size_t>(key.column)].not_null |= primary;
    if (primary || index.deferrable) {  // these are stored in another form
        erase_all(session_, std::exchange(index.id, session_.new_id()));
        new_indexes.push_back(index);
    }
    table.indexes.insert(primary ? table.indexes.begin() : table.indexes.end(), index);
}

void table_builder::add_check(ast constraint, std::string_view column) {
    refuse_subqueries(constraint["raw_expr"], text_, "check constraint");
    schema::check_descriptor check;
    std::size_t begin = place_of(constraint);
    std::size_t at = after_word(text_, begin, "check");
    check.expression =
        std::string(without_parentheses(parenthesized(text_, at == std::string_view::npos ? begin : at)));
    auto columns = referenced_columns(constraint["raw_expr"]);
    std::string second = columns.size() == 1 ? columns[0] : std::string();
    static_cast<void>(column);
    check.validated = is_new_ || !constraint.flag("skip_validation");
    check.no_inherit = constraint.flag("is_no_inherit");
    auto const inherited = std::ranges::find(table.checks, constraint.text("conname"), &schema::check_descriptor::name);
    if (inherited != table.checks.end() && !inherited->is_local) {
        check.validated |= inherited->validated;
        merged_checks_.push_back(*inherited);
        table.checks.erase(inherited);
    }
    check.name = constraint_name(constraint, second, "check", false);
    new_checks.push_back(check);
    table.checks.push_back(std::move(check));
}

void table_builder::add_like(ast clause) {
    std::int64_t options = clause.number("options");
    constexpr std::int64_t comments = 1, constraints = 4, defaults = 8, generated = 16, identity = 32, indexes = 64,
                           statistics = 128;
    auto name = name_of(clause["relation"]);
    auto found = find(session_, name);
    if (!found) {
        throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist")
            .at(character_position(text_, name.location));
    }
    if (auto const copied = guarded_relation(session_.catalog(), *found); copied && copied->id >= schema::first_user_id)
        require_any_right(session_.catalog(), session_.role, *copied, schema::rights::select);
    schema::table_descriptor source;
    if (found->type == schema::relation_type::table) source = *session_.catalog().table(found->id);
    else if (found->type == schema::relation_type::view)
        source.columns = columns_with_domains(session_, *session_.catalog().view(found->id));
    else throw error(errc::wrong_object_type, "relation \"" + name.name + "\" is invalid in LIKE clause");
    std::vector<std::int16_t> now(source.columns.size(), -1);
    for (std::size_t i = 0; i < source.columns.size(); ++i) {
        schema::column_descriptor column = source.columns[i];
        if (column.dropped) continue;
        require_type_usage(session_, column.type, column.domain);
        std::size_t const place = place_of_column(column.name);
        now[i] = static_cast<std::int16_t>(place);
        column.is_local = true;
        column.missing.reset();
        if (!(options & comments)) column.comment.clear();
        bool is_identity = column.generated == schema::generation::always_as_identity ||
                           column.generated == schema::generation::by_default_as_identity;
        bool is_stored = column.generated == schema::generation::always_stored;
        bool keeps = is_stored ? options & generated : is_identity ? options & identity : options & defaults;
        if (is_identity || !keeps) column.sequence = 0;
        column.grants.clear();
        if (!keeps) {
            column.default_expression.clear();
            column.generated = schema::generation::none;
        } else if (is_identity) {
            auto const like = session_.catalog().sequence(source.columns[i].sequence);
            add_sequence(column, now[i], column.type.id, {}, like.get());
        }
        bool const says_default = !column.default_expression.empty() && !column.default_of_domain;
        if (place == table.columns.size()) table.columns.push_back(std::move(column));
        else merge_column(place, std::exchange(table.columns[place], std::move(column)), says_default);
    }
    for (std::int16_t const column : now) {
        if (column >= 0) take_domain(static_cast<std::size_t>(column));
    }
    if (options & constraints) {
        for (schema::check_descriptor check : source.checks) {
            if (check.origin) continue;  // comes with its column
            if (!(options & comments)) check.comment.clear();
            check.validated = check.is_local = true;
            auto const inherited = std::ranges::find(table.checks, check.name, &schema::check_descriptor::name);
            if (inherited != table.checks.end() && !inherited->is_local) {
                merged_checks_.push_back(*inherited);
                table.checks.erase(inherited);
            }
            table.checks.push_back(std::move(check));  // settled already, and there are no rows
        }
    }
    if (options & statistics) {
        for (schema::statistics_descriptor object : source.statistics) {
            for (std::int16_t& column : object.columns) column = now[static_cast<std::size_t>(column)];
            if (!(options & comments)) object.comment.clear();
            copy_statistics(session_, table, std::move(object));
        }
    }
    if (options & indexes) {
        for (schema::index_descriptor const& index : source.indexes) copy_index(source, index);
    }
}

void table_builder::copy_index(schema::table_descriptor const& source, schema::index_descriptor index) {
    bool const is_primary = index.is_primary_constraint();
    if (is_primary && table.primary_constraint()) {
        throw error(errc::invalid_table_definition,
                    "multiple primary keys for table \"" + table.name + "\" are not allowed");
    }
    std::vector<std::string> const names = index_column_names(source, index);
    index = schema::index_in(table, source, std::move(index));
    for (auto const& key : index.keys) {
        if (index.primary) table.columns[static_cast<std::size_t>(key.column)].not_null = true;
    }
    index.id = session_.new_id();
    index.documents_by_bytes = false;
    index.parent_index = 0;
    index.is_valid = true;
    index.name = constraint_name(ast(), is_primary ? std::string() : joined(names),
                                 is_primary             ? "pkey"
                                 : index.is_exclusion() ? "excl"
                                 : index.constraint     ? "key"
                                                        : "idx",
                                 true);
    new_indexes.push_back(index);
    table.indexes.insert(index.primary ? table.indexes.begin() : table.indexes.end(), index);
}

/// 42P17 for a new generated column that depends on another, or on more than the row.
void table_builder::check_generated(bound_statement const& insert) const {
    query::query_view const q = insert.query.view();
    auto const pairs = q.list(q.relations[static_cast<std::size_t>(q.root)].generated);
    for (std::size_t ordinal : new_generated_) {
        std::string const& expression = table.columns[ordinal].default_expression;
        for (auto const& name : referenced_columns(parse_expression(expression).root)) {
            int const used = table.find_column(name);
            if (used < 0 ||
                table.columns[static_cast<std::size_t>(used)].generated != schema::generation::always_stored)
                continue;
            throw error(errc::invalid_object_definition,
                        "cannot use generated column \"" + name + "\" in column generation expression")
                .with_detail("A generated column cannot reference another generated column.");
        }
        for (std::size_t i = 0; i + 1 < pairs.size(); i += 2) {
            if (static_cast<std::size_t>(pairs[i]) == ordinal && !is_immutable(q, pairs[i + 1]))
                throw error(errc::invalid_object_definition, "generation expression is not immutable");
        }
    }
}

/// New checks and generated columns mean the same from now on, whoever writes a row.
void table_builder::settle_expressions() {
    if (new_checks.empty() && new_generated_.empty()) return;
    std::string const behind = ") FROM ONLY " + quote_name(table.schema_name) + "." + quote_name(table.name);
    for (schema::check_descriptor& check : new_checks) {
        if (check.origin) continue;  // its domain has done it
        check.expression = settled_expression(session_, "SELECT (", check.expression, behind);
        std::ranges::find(table.checks, check.name, &schema::check_descriptor::name)->expression = check.expression;
    }
    for (std::size_t ordinal : new_generated_) {
        std::string& expression = table.columns[ordinal].default_expression;
        expression = settled_expression(session_, "SELECT (", expression, behind);
    }
    session_.edit().put(table);
}

namespace {

/// `phantomdb.row_order = insertion`: a new primary key becomes a unique index, and the rows stay numbered.
void keep_insertion_order(schema::table_descriptor& table, std::vector<schema::index_descriptor> const& new_indexes) {
    if (!table.primary_key()) return;
    schema::index_descriptor& key = table.indexes.front();
    bool const is_collection = table.find_column("doc") >= 0 && key.keys[0].column == table.find_column("_id");
    if (is_collection || std::ranges::count(new_indexes, key.id, &schema::index_descriptor::id) == 0) return;
    key.primary = false;
    key.stands_for_primary = true;
}

}  // namespace

/// As in PostgreSQL, the first of equal keys remains, with the first name that was given.
void table_builder::merge_equal_keys() {
    auto const index_of = [](auto& indexes, written_key key) {
        return std::ranges::find(indexes, key.id, &schema::index_descriptor::id);
    };
    auto const rename = [&](written_key key, std::string const& name) {
        index_of(new_indexes, key)->name = index_of(table.indexes, key)->name = name;
    };
    std::vector<written_key> remaining;
    for (written_key const key : written_keys_) {
        auto const index = index_of(table.indexes, key);
        auto const twin = std::ranges::find_if(
            remaining, [&](written_key other) { return is_same_key(*index, *index_of(table.indexes, other)); });
        if (twin == remaining.end()) {
            remaining.push_back(key);
            continue;
        }
        if (key.is_named && !std::exchange(twin->is_named, true)) rename(*twin, index->name);
        table.indexes.erase(index);
        new_indexes.erase(index_of(new_indexes, key));
    }
    if (remaining.size() == std::exchange(written_keys_, {}).size()) return;
    // The removed keys may have freed a default name without a number.
    for (written_key const key : remaining) {
        auto const index = index_of(table.indexes, key);
        if (key.is_named || index->is_primary_constraint()) continue;
        index->name.clear();
        rename(key, constraint_name(ast(), joined(index_column_names(table, *index)), "key", true));
    }
}

void table_builder::finish() {
    merge_equal_keys();
    if (session_.settings.raw("phantomdb.row_order") == "insertion" && !table.is_partition())
        keep_insertion_order(table, new_indexes);
    for (waiting_key const& key : waiting_) add_foreign_key(key);
    session_.edit().put(table);
    for (ast constraint : exclusions_) add_exclusion(constraint);
    settle_expressions();
    require_agreeing_definitions();
    for (auto const& index : new_indexes) bind_indexes(session_, table.id, index.id);
    // Stored expressions are bound once, as INSERT will, so that mistakes come to light here.
    name_space names = session_.names();
    names.catalog = &session_.edit().now();
    bind_context context = session_.binding();
    context.names = names;
    std::string insert =
        "INSERT INTO " + quote_name(table.schema_name) + "." + quote_name(table.name) + " DEFAULT VALUES";
    try {
        parsed_script script = parse(insert);
        check_generated(sql::bind(script.statements().front().node, {}, context));
    } catch (error& wrong) {
        wrong.position = 0;
        throw;
    }
}

}  // namespace phantomdb::sql::ddl
