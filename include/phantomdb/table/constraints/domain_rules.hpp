/// @file Defines `domain_rules`: what a domain asks of values that are cast to it.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/table/row_program.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Of one version of a domain, without those that it is made over. Immutable.
class domain_rules {
public:
    explicit domain_rules(std::shared_ptr<schema::type_descriptor const> domain);

    std::shared_ptr<schema::type_descriptor const> const& domain() const { return domain_; }

    /// 23502, 23514; the error speaks of the domain as `shown`.
    void require(call_context& call, nullable_datum const& value, std::string const& shown) const;

private:
    std::shared_ptr<schema::type_descriptor const> domain_;
    std::vector<std::optional<row_program>> checks_;
};

/// The rules of the domains of an open directory. Thread-safe.
class domain_cache {
public:
    /// Throws unless the value is one of the domain with this id.
    void require(schema::catalog const& catalog, schema::object_id id, call_context& call, nullable_datum const& value);

private:
    void require(schema::catalog const& catalog, std::shared_ptr<schema::type_descriptor const> const& domain,
                 call_context& call, nullable_datum const& value, std::string const& shown);
    std::shared_ptr<domain_rules const> of(std::shared_ptr<schema::type_descriptor const> const& domain);

    std::mutex mutex_;
    std::map<schema::object_id, std::shared_ptr<domain_rules const>> rules_;
};

}  // namespace phantomdb::exec
