/// @file Defines `array_type_names`: what the arrays of users' types are called in pg_type. Private to the library.
#pragma once

#include <phantomdb/schema/implied_types.hpp>

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql {

/// The array of `t` is `_t`, with more underscores while the name is taken. The names are not stored.
class array_type_names {
public:
    explicit array_type_names(schema::catalog const& catalog) : catalog_(catalog) {
        for (auto const& [id, type] : catalog.types()) {
            if (type->labels.name.starts_with('_')) typed_names_.emplace(type->schema, type->labels.name);
        }
    }

    std::string name_for(schema::object_id element, schema::object_id home, std::string const& element_name) const {
        std::string usual = '_' + element_name;
        if (!usual.starts_with("__") && !catalog_.find_relation(home, usual) && !typed_names_.contains({home, usual}))
            return usual;
        find_unusual();
        auto const entry = unusual_.find(element);
        return entry == unusual_.end() ? usual : entry->second.second;
    }

    /// The element type of the array whose name begins with two underscores; 0 where there is none.
    schema::object_id element_of_array(schema::object_id home, std::string_view name) const {
        find_unusual();
        for (auto const& [element, array] : unusual_) {
            if (array.first == home && array.second == name) return element;
        }
        return 0;
    }

private:
    using place = std::pair<schema::object_id, std::string>;  ///< schema and name

    /// The first call walks the whole catalog.
    void find_unusual() const {
        if (std::exchange(has_unusual_, true)) return;
        auto const each_type = [&](auto const& visit) {
            for (auto const& [id, type] : catalog_.types()) visit(id, type->schema, type->labels.name);
            for (auto const& [id, table] : catalog_.tables())
                visit(schema::row_type_id(id), table->schema, table->name);
            for (auto const& [id, view] : catalog_.views()) {
                if (view->fills == 0) visit(schema::row_type_id(id), view->schema, view->name);
            }
        };
        std::set<place> taken;
        each_type([&](schema::object_id, schema::object_id home, std::string const& name) {
            if (name.starts_with('_')) taken.emplace(home, name);
        });
        each_type([&](schema::object_id id, schema::object_id home, std::string const& name) {
            place array{home, '_' + name};
            while (taken.contains(array)) array.second = '_' + array.second;
            if (!array.second.starts_with("__")) return;  // no other array can ask for this name
            taken.insert(array);
            unusual_.emplace(id, std::move(array));
        });
    }

    schema::catalog const& catalog_;
    std::set<place> typed_names_;  ///< Types have these names, which begin with an underscore.
    mutable bool has_unusual_ = false;
    mutable std::map<schema::object_id, place> unusual_;
};

}  // namespace phantomdb::sql
