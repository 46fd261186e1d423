/// @file Defines what instance/rule_surroundings.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/system_tables.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/instance/rule_surroundings.hpp>

#include <utility>

namespace phantomdb {

std::shared_ptr<sql::session_settings const> rule_surroundings::settings(std::string const& directory,
                                                                         std::string const& home) {
    std::lock_guard const hold(mutex_);
    auto& entry = settings_[home];
    if (entry) return entry;
    sql::configuration const files(directory, {});
    auto values = std::make_shared<sql::session_settings>();
    values->configure(files.now()->values);
    values->set_internal("config_file", files.file());
    values->set_internal("data_directory", directory);
    values->set_internal("session_authorization", "postgres");
    values->set_internal("is_superuser", "on");
    if (home != "public") values->set_initial("search_path", sql::quote_name(home) + ", public");
    return entry = std::move(values);
}

void rule_surroundings::forget_settings() {
    std::lock_guard const hold(mutex_);
    settings_.clear();
}

std::shared_ptr<schema::catalog const> rule_surroundings::with_system_tables(
    std::shared_ptr<schema::catalog const> const& stored) {
    if (stored->schema(schema::pg_catalog_id)) return stored;
    std::lock_guard const hold(mutex_);
    if (!catalog_ || catalog_->version() != stored->version()) {
        schema::catalog_edit edit(*stored);
        sql::add_system_tables(edit);
        catalog_ = std::move(edit).finish(stored->version());
    }
    return catalog_;
}

}  // namespace phantomdb
