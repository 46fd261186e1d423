/// @file Checks values against the constraints of a domain.
#pragma once

#include <phantomdb/functions/bytes.hpp>
#include <phantomdb/functions/domain_error.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/table/constraints/domain_rules.hpp>

namespace phantomdb::exec {

domain_rules::domain_rules(std::shared_ptr<schema::type_descriptor const> domain) : domain_(std::move(domain)) {
    for (auto const& check : domain_->domain->checks) checks_.push_back(row_program::of(check.code));
}

void domain_rules::require(call_context& call, nullable_datum const& value, std::string const& shown) const {
    schema::domain_descriptor const& said = *domain_->domain;
    if (value.null && said.value.not_null) throw outside_domain(shown, {});
    std::uint8_t const null = value.null;
    for (std::size_t i = 0; i < checks_.size(); ++i) {
        if (!checks_[i]) {
            throw error(errc::feature_not_supported,
                        "check constraint \"" + said.checks[i].name + "\" cannot be computed in a cast")
                .with_hint(
                    "Cast to the domain's base type: what is stored in a column of the domain is checked all the "
                    "same.");
        }
        nullable_datum const held = checks_[i]->run(call, {&value.value, &null});
        if (!held.null && held.value.i == 0) throw outside_domain(shown, said.checks[i].name);
    }
}

void domain_cache::require(schema::catalog const& catalog, schema::object_id id, call_context& call,
                           nullable_datum const& value) {
    // Conditions may cast to domains, to their own even.
    thread_local int depth = 0;
    struct entered {
        entered() { ++depth; }
        ~entered() { --depth; }
    } const here;
    constexpr int deepest = 50;
    if (depth > deepest) {
        throw error(errc::statement_too_complex, "stack depth limit exceeded")
            .with_hint("The conditions of a domain cast to the domain itself.");
    }
    if (schema::element_domain(catalog, id)) {
        if (value.null) return;
        for (nullable_datum const& element : values_of_array(value.value.t)) require(catalog, id - 1, call, element);
        return;
    }
    auto const domain = catalog.type(id);
    if (!domain || !domain->domain) throw error(errc::undefined_object, "the domain does not exist any more");
    require(catalog, domain, call, value, functions::detail::quoted_identifier(domain->labels.name));
}

void domain_cache::require(schema::catalog const& catalog, std::shared_ptr<schema::type_descriptor const> const& domain,
                           call_context& call, nullable_datum const& value, std::string const& shown) {
    if (auto const below = catalog.type(domain->domain->over)) require(catalog, below, call, value, shown);
    else if (domain->domain->over != 0) require(catalog, domain->domain->over, call, value);
    of(domain)->require(call, value, shown);
}

std::shared_ptr<domain_rules const> domain_cache::of(std::shared_ptr<schema::type_descriptor const> const& domain) {
    std::lock_guard const hold(mutex_);
    auto& known = rules_[domain->id];
    if (!known || known->domain() != domain) known = std::make_shared<domain_rules const>(domain);
    return known;
}

}  // namespace phantomdb::exec
