/// @file Defines `migrate`: how a stored database becomes what a program's schema says, as far as nothing can be lost.
///
/// Tables, columns, indexes, constraints, shard keys, enum types and their labels are added if they are missing. Columns are added where rows that are already there
/// have a value for them: the member is optional, or the table has a `default_value` for it. Nothing is ever dropped,
/// rewritten or converted: where that would be needed, the error says what differs and what to do. One thing can be
/// allowed: to move tables and indexes to the engine the program names (`migration_options::change_engines`).
/// Everything happens in one transaction, or nothing: what the program could not work with afterwards is refused before
/// anything is written.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/database/bound_schema.hpp>
#include <phantomdb/database/stored_placement.hpp>
#include <phantomdb/instance/cluster_node.hpp>
#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/schema/relation_name.hpp>
#include <phantomdb/table/constraints/table_rules.hpp>
#include <phantomdb/table/definition_locks.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/stored_catalog.hpp>
#include <phantomdb/table/table_locks.hpp>
#include <phantomdb/table/writer.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb {

/// What a migration may do beyond adding.
struct migration_options {
    /// Rewrite tables and indexes that another engine keeps than the program says. Nobody else may write them meanwhile.
    bool change_engines = false;
    cluster_node const* node = nullptr;  ///< It is null unless the directory is a node of a cluster.
};

inline schema::object_id find_home(schema::catalog const& catalog, database_place const& place) {
    auto const* database = catalog.find_database(place.database);
    if (database == nullptr) {
        throw error(errc::invalid_catalog_name, "database \"" + place.database + "\" does not exist")
            .with_hint("Create it with SQL, or leave the option `database` out.");
    }
    auto const* home = catalog.find_schema(database->id, place.schema);
    if (home == nullptr) throw error(errc::invalid_schema_name, "schema \"" + place.schema + "\" does not exist");
    return home->id;
}

namespace detail {

class migration {
public:
    migration(exec::stored_catalog& stored, exec::sql_transaction& transaction, exec::stored_catalog::shared from,
              database_place const& place, migration_options const& options)
        : stored_(stored),
          transaction_(transaction),
          from_(std::move(from)),
          edit_(*from_),
          place_(place),
          options_(options),
          home_(find_home(*from_, place)) {}

    /// The catalog after the migration, or null where nothing had to be done. Throws `exec::definitions_moved`.
    exec::stored_catalog::shared run(std::span<table_shape const* const> shapes) {
        for (table_shape const* shape : shapes) {
            auto found = find_stored(*shape);
            schema::table_descriptor table = found ? *found : new_table(*shape);
            if (found) require_same_columns(table, *shape);
            else table.feed = required_feed(*from_, table);
            bool changed = !found;
            add_enum_types(*shape, table);
            add_vector_extension(*shape);
            changed |= change_engine(table, *shape);
            changed |= add_columns(table, *shape, static_cast<bool>(found));
            changed |= add_sequence(table, *shape, static_cast<bool>(found));
            changed |= add_indexes(table, *shape, static_cast<bool>(found));
            changed |= add_checks(table, *shape, static_cast<bool>(found));
            changed |= add_placement(table, *shape, static_cast<bool>(found));
            if (changed) edit_.put(std::move(table));
        }
        for (table_shape const* shape : shapes) add_foreign_keys(*shape, shapes);
        defined_ = {from_, edit_.take_changes()};
        if (!defined_) return nullptr;
        auto next = std::move(edit_).finish(stored_.new_version());
        bind_schema(*next, home_, shapes);  // throws where the program could not work with it
        for (auto const& [kind, id] : defined_.objects) {
            if (kind != schema::record_kind::table || !from_->table(id)) continue;
            transaction_.lock(
                exec::table_lock_key(id));  // rows that others are changing have to be there for new indexes
        }
        exec::definition_locks(transaction_, *from_, *next).take(defined_.objects, stored_);
        auto const refresh = [&] { transaction_.refresh_snapshot(); };
        if (stored_.pair_with_snapshot(from_, refresh) != from_) throw exec::definitions_moved();
        exec::stored_catalog::write(transaction_, *from_, *next, defined_.objects);
        if (options_.node != nullptr) options_.node->prepare_schema_change(transaction_, *next, defined_);
        move();
        fill(*next);
        validate_checks();
        count(*next);
        return next;
    }
    exec::own_definitions const& defined() const { return defined_; }

private:
    /// SQL can name the type, and a dump can be restored, only with the extension.
    void add_vector_extension(table_shape const& shape) {
        auto const has_vectors = [](member_shape const& member) {
            return array_of(member.type.id) == array_of(type_id::vector);
        };
        if (!holds_for_any(shape.record->members, has_vectors)) return;
        schema::database_descriptor owner = *edit_.now().database(edit_.now().schema(home_)->database);
        owner.extensions = sql::extensions_of(edit_.now(), owner.id);
        if (std::ranges::count(owner.extensions, "vector", &schema::extension_descriptor::name) > 0) return;
        owner.extensions.push_back({stored_.new_id(transaction_, 1), home_, "vector",
                                    std::string(sql::find_built_in_extension("vector")->comment)});
        edit_.put(std::move(owner));
    }

    /// The table of that name, or null. A table made beside a view, a sequence or an index of the name could not be found.
    schema::catalog::shared<schema::table_descriptor> find_stored(table_shape const& shape) const {
        auto const taken = edit_.now().find_relation(home_, shape.name);
        if (!taken) return nullptr;
        if (taken->type == schema::relation_type::table && edit_.now().table(taken->id)->filled_by == 0)
            return edit_.now().table(taken->id);
        throw error(errc::duplicate_table, "relation \"" + std::string(shape.name) + "\" already exists")
            .with_hint("It is " + std::string(words_for(taken->type)) + ". Give the table another name.");
    }

    schema::table_descriptor new_table(table_shape const& shape) {
        schema::table_descriptor table;
        table.id = stored_.new_id(transaction_, 1);
        table.schema = home_;
        table.schema_name = place_.schema;
        table.name = shape.name;
        table.method = shape.method.value_or(schema::engine::btree);
        return table;
    }

    void require_leave(table_shape const& shape, std::string const& what, schema::engine is, schema::engine wanted,
                       std::string_view statement) const {
        if (options_.change_engines) return;
        throw_difference(shape,
                         what + " is kept by engine " + std::string(codec::engine_name(is)) + ", the program says " +
                             std::string(codec::engine_name(wanted)),
                         "Open it with the option `change_engines` to have it rewritten" + std::string(statement) +
                             ", or change the program.");
    }

    bool change_engine(schema::table_descriptor& table, table_shape const& shape) {
        if (!shape.method || *shape.method == table.method) return false;
        require_leave(shape, "it", table.method, *shape.method,
                      ", use ALTER TABLE ... SET ACCESS METHOD " + std::string(codec::engine_name(*shape.method)));
        table.method = *shape.method;
        moved_.push_back(table.id);
        return true;
    }

    /// The engine of an index that is there, under the name or by the columns of the key. Nothing: there is none.
    std::optional<bool> change_engine(schema::table_descriptor& table, table_shape const& shape, key_shape const& key,
                                      std::vector<std::int16_t> const& columns) {
        int at = find_index(table, shape, key, columns);
        if (key.is_columnar()) return at < 0 ? std::nullopt : std::optional(false);
        for (std::size_t i = 0; at < 0 && i < table.indexes.size(); ++i) {
            auto const& other = table.indexes[i];
            bool same = !key.name.empty() && other.name == key.name && other.is_plain() && !key.is_partial() &&
                        other.unique == key.unique && other.keys.size() == key.columns.size() &&
                        has_included(other, key, columns);
            for (std::size_t k = 0; same && k < key.columns.size(); ++k) {
                same = other.keys[k].column == columns[static_cast<std::size_t>(key.columns[k])] &&
                       !other.keys[k].descending && !other.keys[k].nulls_first;
            }
            if (same) at = static_cast<int>(i);
        }
        if (at < 0) return std::nullopt;
        schema::index_descriptor& index = table.indexes[static_cast<std::size_t>(at)];
        bool was_hashed = index.method == schema::engine::hash;
        schema::engine wanted = key.method.value_or(was_hashed ? schema::engine::btree : index.method);
        if (index.primary || index.method == wanted) return false;
        require_leave(shape, "index \"" + index.name + "\"", index.method, wanted, "");
        index.method = wanted;
        if (was_hashed || key.is_hashed()) {  // the entries have other keys
            index.stored_columns.clear();
            emptied_.push_back(index.id);
            filled_.push_back({table.id, index.id});
        } else {
            moved_.push_back(index.id);
        }
        return true;
    }

    /// Creates the types of the members that are a `sql_enum`, and appends the labels that they lack.
    void add_enum_types(table_shape const& shape, schema::table_descriptor const& table) {
        constexpr std::int32_t label_distance = 1'024;  // ALTER TYPE can put labels in between.
        for (std::size_t i = 0; i < shape.record->members.size(); ++i) {
            member_shape const& member = shape.record->members[i];
            if (member.enum_name.empty()) continue;
            auto stored = edit_.now().find_type(home_, member.enum_name);
            if (int const ordinal = table.find_column(shape.column_name(i)); ordinal >= 0) {
                sql_type const type = table.columns[static_cast<std::size_t>(ordinal)].type;
                if (type.id != type_id::enumeration) continue;
                stored = edit_.now().type(static_cast<schema::object_id>(type.modifier));
            }
            bool const is_table = member.enum_name == table.name || edit_.now().find_relation(home_, member.enum_name);
            if (stored ? stored->domain || stored->attributes || stored->range : is_table)
                throw error(errc::duplicate_object,
                            "type \"" + std::string(member.enum_name) + "\" already exists, and is not an enum");
            schema::type_descriptor type = stored ? *stored : schema::type_descriptor{};
            if (!stored) {
                type.id = stored_.new_id(transaction_, 2);  // The second id is that of its array.
                type.schema = home_;
                type.schema_name = place_.schema;
                type.labels.name = member.enum_name;
            }
            auto& labels = type.labels.labels;
            for (std::string_view const label : member.labels) {
                if (type.labels.find(label) != nullptr) continue;
                std::int32_t number = 0;
                if (!labels.empty() && __builtin_add_overflow(labels.back().value, label_distance, &number))
                    throw_difference(shape, "its enum lacks the label \"" + std::string(label) + "\"",
                                     "Add it with ALTER TYPE.");
                labels.push_back({number, std::string(label)});
            }
            if (!stored || labels.size() != stored->labels.labels.size()) edit_.put(std::move(type));
        }
    }

    bool add_checks(schema::table_descriptor& table, table_shape const& shape, bool has_rows) {
        std::vector<schema::check_descriptor> added;
        for (check_shape const& check : shape.checks) {
            if (std::ranges::count(table.checks, check.name, &schema::check_descriptor::name) > 0) continue;
            std::string const name(check.name);
            if (is_constraint(table, name))
                throw error(errc::duplicate_object,
                            "constraint \"" + name + "\" for relation \"" + table.name + "\" already exists");
            stored_predicate predicate(table, shape, find_columns(table, shape), check.predicate);
            added.push_back({.name = name, .expression = std::move(predicate.text), .code = std::move(predicate.code)});
            table.checks.push_back(added.back());
        }
        if (has_rows && !added.empty()) unvalidated_.emplace_back(table).checks = added;
        return !added.empty();
    }

    bool add_columns(schema::table_descriptor& table, table_shape const& shape, bool has_rows) {
        bool changed = false;
        for (std::size_t i = 0; i < shape.record->members.size(); ++i) {
            auto const& member = shape.record->members[i];
            if (table.find_column(shape.column_name(i)) >= 0) continue;
            schema::column_descriptor column;
            column.name = shape.column_name(i);
            column.type = member.type;
            column.not_null = member.not_null;
            auto const labels = member.enum_name.empty() ? nullptr : edit_.now().find_type(home_, member.enum_name);
            if (labels) column.type = {type_id::enumeration, static_cast<std::int32_t>(labels->id)};
            for (auto const& one : shape.defaults) {
                if (one.column != static_cast<std::int16_t>(i)) continue;
                column.default_expression = one.expression;
                if (has_rows) column.missing = constant(member.type, one.expression);
                if (has_rows && labels)
                    column.missing =
                        value(column.type, schema::value_of_label(labels->labels, column.missing->raw().t));
            }
            if (has_rows && member.not_null && !column.missing) {
                throw_difference(shape,
                                 "column \"" + column.name + "\" is missing, and rows that exist have no value for it",
                                 "Make the member std::optional, or give the table a default_value for it.");
            }
            table.columns.push_back(std::move(column));
            changed = true;
        }
        return changed;
    }

    /// Has the database number a column, unless a sequence does already.
    bool add_sequence(schema::table_descriptor& table, table_shape const& shape, bool has_rows) {
        if (shape.generated.empty()) return false;
        auto const member = static_cast<std::size_t>(shape.generated[0].column);
        auto const ordinal = find_columns(table, shape)[member];
        schema::column_descriptor& column = table.columns[static_cast<std::size_t>(ordinal)];
        if (column.sequence != 0) return false;
        if (column.type.id == type_id::uuid) {
            if (!column.default_expression.empty()) return false;
            column.default_expression = "gen_random_uuid()";
            auto& call = column.code.parts.emplace_back();
            call.what = schema::expression_code::step::call;
            call.type = column.type;
            call.function = "gen_random_uuid";
            return true;
        }
        if (!column.default_expression.empty()) {
            throw_difference(shape, "column \"" + column.name + "\" has a default, and the program has it generated",
                             "Drop the default with ALTER TABLE, or change the program.");
        }
        schema::sequence_descriptor sequence;
        sequence.id = stored_.new_id(transaction_, 1);
        sequence.schema = table.schema;
        sequence.schema_name = table.schema_name;
        sequence.name = schema::free_name(table.name, column.name, "seq",
                                          [&](std::string const& name) { return is_relation(table, name); });
        sequence.type = column.type.id;
        if (column.type.id == type_id::int2) sequence.maximum = INT16_MAX;
        if (column.type.id == type_id::int4) sequence.maximum = INT32_MAX;
        sequence.owner_table = table.id;
        sequence.owner_column = ordinal;
        column.sequence = sequence.id;
        column.default_expression = "nextval('" + std::to_string(sequence.id) + "'::oid)";
        column.generated = schema::generation::by_default_as_identity;
        if (has_rows) counted_.push_back({table.id, sequence.id, static_cast<std::size_t>(ordinal)});
        exec::sequence_states::begin_with(transaction_, sequence.id, {sequence.start, false});
        edit_.put(std::move(sequence));
        return true;
    }

    /// The value of a default that is a constant: a number, true, false, or text in quotes.
    static value constant(sql_type type, std::string_view expression) {
        std::string text(expression);
        if (text.size() >= 2 && text.front() == '\'' && text.back() == '\'') {
            text = text.substr(1, text.size() - 2);
            for (std::size_t at = 0; (at = text.find("''", at)) != std::string::npos; ++at) text.erase(at, 1);
        }
        arena memory;
        return value(type, parse_text(type, text, memory, format_settings{}));
    }

    bool add_indexes(schema::table_descriptor& table, table_shape const& shape, bool has_rows) {
        bool changed = false;
        auto columns = find_columns(table, shape);
        for (auto const& key : shape.keys) {
            if (key.is_search()) {
                changed |= add_search_index(table, shape, key, columns, has_rows);
                continue;
            }
            if (auto known = change_engine(table, shape, key, columns)) {
                changed |= *known;
                continue;
            }
            if (key.primary && has_rows) {
                throw_difference(shape, "its primary key is another one", "Change the program's primary_key.");
            }
            schema::index_descriptor index;
            index.id = stored_.new_id(transaction_, 1);
            index.unique = key.unique;
            index.primary = key.primary;
            index.method = key.method.value_or(schema::engine::btree);
            index.constraint = key.unique && key.name.empty();
            std::vector<std::int16_t> ordinals;
            for (std::int16_t member : key.columns) {
                ordinals.push_back(columns[static_cast<std::size_t>(member)]);
                index.keys.push_back({ordinals.back(), false, false});
                if (key.primary) table.columns[static_cast<std::size_t>(ordinals.back())].not_null = true;
            }
            index.name = key.name.empty() ? name_for(table, key, ordinals) : std::string(key.name);
            if (key.is_partial()) {
                stored_predicate predicate(table, shape, columns, key.predicate);
                index.predicate = std::move(predicate.text);
                index.predicate_code = std::move(predicate.code);
            }
            if (!key.path.empty()) make_path_index(table, {ordinals[0], key.path}, index);
            for (std::int16_t const member : key.included)
                index.included.push_back(columns[static_cast<std::size_t>(member)]);
            if (!key.included.empty()) index.stored_columns = schema::columns_to_store(table, index);
            append_index(table, std::move(index), has_rows);
            changed = true;
        }
        return changed;
    }

    void append_index(schema::table_descriptor& table, schema::index_descriptor index, bool has_rows) {
        if (is_relation(table, index.name)) {
            throw error(errc::duplicate_table, "relation \"" + index.name + "\" already exists")
                .with_hint("Give the index another name.");
        }
        if (has_rows) filled_.push_back({table.id, index.id});
        table.indexes.push_back(std::move(index));
    }

    /// Creates the index if it is missing, and rebuilds it if it has no entries or those of another stemmer.
    bool add_search_index(schema::table_descriptor& table, table_shape const& shape, key_shape const& key,
                          std::vector<std::int16_t> const& columns, bool has_rows) {
        int const position = find_search_index(table, shape, key, columns);
        if (position >= 0 && is_built(table.indexes[static_cast<std::size_t>(position)])) return false;
        schema::index_descriptor declared = describe_search_index(table, shape, key, columns);
        declared.id = stored_.new_id(transaction_, 1);
        if (position < 0 && declared.constraint && is_constraint(table, declared.name)) {
            throw error(errc::duplicate_object,
                        "constraint \"" + declared.name + "\" for relation \"" + table.name + "\" already exists");
        }
        if (position < 0) return append_index(table, std::move(declared), has_rows), true;

        schema::index_descriptor& index = table.indexes[static_cast<std::size_t>(position)];
        // With a new id, no block that the packer is writing can end up among the new entries.
        emptied_.push_back(std::exchange(index.id, declared.id));
        filled_.push_back({table.id, index.id});
        index.absent_method.clear();
        index.search_method = declared.search_method;
        index.stemmer_version = declared.stemmer_version;
        index.keys.back().code = declared.keys.back().code;
        return true;
    }

    void make_path_index(schema::table_descriptor const& table, schema::key_path key,
                         schema::index_descriptor& index) const {
        std::string const column = sql::quote_name(table.columns[static_cast<std::size_t>(key.document)].name);
        index.keys = {schema::make_path_key(key, "phantom.path(" + column + ", " + sql::quote_text(key.path) + ")")};
        index.constraint = false;
        std::string words(key.path);
        std::ranges::replace(words, '.', '_');
        index.name = schema::free_name(table.name, words, "idx",
                                       [&](std::string const& name) { return is_relation(table, name); });
    }

    /// Whether a relation has the name, or an index of `table`, which the catalog may not know yet.
    bool is_relation(schema::table_descriptor const& table, std::string_view name) const {
        return name == table.name || std::ranges::count(table.indexes, name, &schema::index_descriptor::name) > 0 ||
               edit_.now().find_relation(home_, name).has_value();
    }
    static bool is_constraint(schema::table_descriptor const& table, std::string_view name) {
        auto const has_name = [&](auto const& one) { return one.name == name; };
        return std::ranges::any_of(table.foreign_keys, has_name) || std::ranges::any_of(table.checks, has_name) ||
               std::ranges::any_of(table.indexes, [&](auto const& one) { return one.constraint && has_name(one); });
    }
    static std::string joined_names(schema::table_descriptor const& table, std::vector<std::int16_t> const& ordinals) {
        std::string names;
        for (std::int16_t one : ordinals) {
            names += (names.empty() ? "" : "_") + table.columns[static_cast<std::size_t>(one)].name;
        }
        return names;
    }
    std::string name_for(schema::table_descriptor const& table, key_shape const& key,
                         std::vector<std::int16_t> const& ordinals) const {
        return schema::free_name(
            table.name, key.primary ? std::string() : joined_names(table, ordinals), key.primary ? "pkey" : "key",
            [&](std::string const& name) { return is_relation(table, name) || is_constraint(table, name); });
    }

    void add_foreign_keys(table_shape const& shape, std::span<table_shape const* const> shapes) {
        for (auto const& key : shape.foreign_keys) {
            schema::table_descriptor child = *edit_.now().find_table(home_, shape.name);
            table_shape const& target = *shapes[detail::referenced_table(shapes, key)];
            schema::table_descriptor parent = *edit_.now().find_table(home_, target.name);
            schema::foreign_key_descriptor made;
            made.referenced_table = parent.id;
            made.on_delete = key.on_delete;
            auto own = find_columns(child, shape), theirs = find_columns(parent, target);
            for (std::size_t i = 0; i < key.columns.size(); ++i) {
                made.columns.push_back(own[static_cast<std::size_t>(key.columns[i])]);
                made.referenced_columns.push_back(theirs[static_cast<std::size_t>(key.referenced_columns[i])]);
            }
            bool known = false;
            for (auto const& one : child.foreign_keys) {
                known = known || (one.columns == made.columns && one.referenced_table == made.referenced_table &&
                                  one.referenced_columns == made.referenced_columns);
            }
            if (known) continue;
            made.name = schema::free_name(child.name, joined_names(child, made.columns), "fkey",
                                          [&](std::string const& name) { return is_constraint(child, name); });
            if (from_->find_table(home_, shape.name)) checked_.push_back({child.id, made.name});
            child.foreign_keys.push_back(std::move(made));
            schema::object_id child_id = child.id;
            bool itself = child.id == parent.id;
            if (itself) parent = child;
            if (std::ranges::find(parent.referenced_by, child_id) == parent.referenced_by.end()) {
                parent.referenced_by.push_back(child_id);
            }
            if (!itself) edit_.put(std::move(child));
            edit_.put(std::move(parent));
        }
    }

    /// Shows every entry whose key begins with an id, as it is in the store now.
    template <class Visit>
    void each_entry(schema::object_id id, Visit visit, codec::wanted_values wanted = {}) {
        std::string from, to;
        schema::append_id(from, id);
        schema::append_id(to, id + 1);
        auto view = transaction_.view();
        auto scan = view.scan(from, to, wanted);
        storage::slice entries[256];
        while (std::size_t n = scan.next_chunk(entries)) {
            for (std::size_t i = 0; i < n; ++i) visit(entries[i].key, entries[i].value);
        }
    }

    /// Takes what has another engine now there: all its keys are written again, which moves them (codec/engine.hpp, rule 3).
    void move() {
        for (schema::object_id id : moved_) {
            each_entry(
                id, [&](std::string_view key, std::string_view bytes) { transaction_.put(key, bytes); },
                codec::wanted_values::raw());
        }
        for (schema::object_id id : emptied_) {
            each_entry(id, [&](std::string_view key, std::string_view) { transaction_.erase(key); });
        }
    }

    /// Writes the entries of new indexes, and checks new foreign keys, for rows that were there before.
    void fill(schema::catalog const& next) {
        if (filled_.empty() && checked_.empty()) return;
        exec::layout_cache layouts;
        exec::row_numbers numbers;
        exec::constraint_checks checks;
        format_settings settings;
        exec::table_writer writer({transaction_, next, layouts, numbers, checks, settings, nullptr, {}});
        auto each_row = [&](schema::object_id id, auto visit) {
            auto layout = layouts.of(next.table(id));
            std::vector<datum> values;
            std::vector<std::uint8_t> nulls;
            each_entry(id, [&](std::string_view key, std::string_view bytes) {
                layout->decode(bytes, values, nulls);
                visit(*layout, key, schema::row_reference{values.data(), nulls.data()});
            });
        };
        auto const put = [&](std::string_view key, std::string_view bytes) { transaction_.put(key, bytes); };
        for (auto const& wanted : filled_) {
            auto const layout = layouts.of(next.table(wanted.first));
            auto const target = std::ranges::find(layout->indexes, wanted.second, &schema::table_layout::index::id);
            auto const position = static_cast<std::size_t>(target - layout->indexes.begin());
            auto const builder =
                target->has_method()
                    ? exec::method_of(*target).make_builder({*layout, *target, nullptr, transaction_.spill_account()})
                    : nullptr;
            each_row(wanted.first, [&](auto const&, std::string_view key, schema::row_reference row) {
                if (builder) builder->add({key, row}, put);
                else writer.add_index_entry(*layout, position, key, row);
            });
            if (builder) builder->finish(put);
            if (!builder || !layout->table->indexes[position].is_exclusion()) continue;
            each_row(wanted.first, [&](auto const&, std::string_view key, schema::row_reference row) {
                writer.validate_exclusion(*layout, position, {key, row});
            });
        }
        for (auto const& wanted : checked_) {
            each_row(wanted.first, [&](auto const& layout, std::string_view, schema::row_reference row) {
                for (auto const& key : layout.table->foreign_keys) {
                    if (key.name == wanted.second) writer.require_reference(layout, key, row);
                }
            });
        }
        writer.finish();
    }

    /// Throws `check_violation` if a row that was there before breaks a new CHECK constraint.
    void validate_checks() {
        arena memory;
        format_settings const settings;
        exec::session_facts const facts;
        exec::random_stream random(0);
        auto const clock = [] { return std::int64_t{0}; };  // The predicates are immutable.
        exec::call_context call{memory, settings, facts, random, clock};
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        for (schema::table_descriptor const& table : unvalidated_) {
            schema::table_layout const layout(std::make_shared<schema::table_descriptor const>(table));
            for (schema::check_descriptor const& check : table.checks) {
                exec::row_program const program = exec::row_program::of(check.code).value();
                each_entry(table.id, [&](std::string_view, std::string_view row) {
                    memory.reset();
                    layout.decode(row, values, nulls);
                    nullable_datum const holds = program.run(call, {values.data(), nulls.data()});
                    if (holds.null || holds.value.i != 0) return;
                    throw error(errc::check_violation, "check constraint \"" + check.name + "\" of relation \"" +
                                                           table.name + "\" is violated by some row")
                        .on_table(table.schema_name, table.name)
                        .on_constraint(check.name);
                });
            }
        }
    }

    /// Has new sequences go on behind the largest number that rows have.
    void count(schema::catalog const& next) {
        for (counted const& one : counted_) {
            schema::table_layout const layout(next.table(one.table));
            std::int64_t last = 0;
            each_entry(one.table, [&](std::string_view, std::string_view row) {
                nullable_datum const cell = layout.read(row, one.column);
                if (!cell.null) last = std::max(last, cell.value.i);
            });
            if (last > 0) exec::sequence_states::begin_behind(transaction_, one.sequence, last);
        }
    }

    exec::stored_catalog& stored_;
    exec::sql_transaction& transaction_;
    exec::stored_catalog::shared from_;
    schema::catalog_edit edit_;
    exec::own_definitions defined_;
    database_place const& place_;
    migration_options const& options_;
    schema::object_id home_;
    std::vector<schema::object_id> moved_, emptied_;                       // tables and indexes
    std::vector<std::pair<schema::object_id, schema::object_id>> filled_;  // table, index
    std::vector<std::pair<schema::object_id, std::string>> checked_;       // table, foreign key
    struct counted {
        schema::object_id table, sequence;
        std::size_t column;
    };
    std::vector<counted> counted_;
    std::vector<schema::table_descriptor> unvalidated_;  // each with its new CHECK constraints alone
};

}  // namespace detail

/// Adds to the stored catalog what the schema has and it lacks. `transaction` is committed where something changed.
/// Throws 42804 for differences that would cost data or time, 23505, 23503 and 23514 where rows break a new constraint.
inline void migrate(exec::stored_catalog& stored, exec::sql_transaction& transaction, database_place const& place,
                    std::span<table_shape const* const> shapes, migration_options const& options = {}) {
    auto const refresh = [&] { transaction.refresh_snapshot(); };
    auto const before = transaction.savepoint();
    for (;;) {
        try {
            detail::migration work(stored, transaction, stored.pair_with_snapshot(nullptr, refresh), place, options);
            if (auto next = work.run(shapes)) stored.commit(transaction, std::move(next), work.defined());
            return;
        } catch (exec::definitions_moved const&) {
            transaction.rollback_to(before);
        }
    }
}

}  // namespace phantomdb
