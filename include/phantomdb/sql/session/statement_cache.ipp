#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/sql/session/statement_cache.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// Whether a statement kept under the key of `scan` is what its text says.
bool serves(prepared_statement const& kept, literal_scan const& scan) {
    if (!kept.literals_apart) return true;  // there are no constants
    return kept.compiled && kept.compiled->bound.cacheable && kept.compiled->literals.fits(scan);
}

}  // namespace

std::shared_ptr<prepared_statement const> statement_cache::find(literal_scan const& scan) {
    auto const found = by_key_.find(scan.key());
    if (found == by_key_.end()) return nullptr;
    entries_.splice(entries_.begin(), entries_, found->second);
    for (auto const& kept : found->second->alike) {
        if (serves(*kept, scan)) return kept;
    }
    return nullptr;
}

void statement_cache::add(literal_scan const& scan, std::shared_ptr<prepared_statement const> made) {
    auto found = by_key_.find(scan.key());
    if (found == by_key_.end()) {
        entries_.push_front({std::string(scan.key()), {}});
        found = by_key_.emplace(entries_.front().key, entries_.begin()).first;
    }
    auto& alike = found->second->alike;
    std::size_t const before = alike.size();
    // What could not be compiled, or may not be kept, was only waiting here.
    std::erase_if(alike, [](auto const& kept) {
        return kept->literals_apart && !(kept->compiled && kept->compiled->bound.cacheable);
    });
    if (alike.size() == most_alike) alike.erase(alike.begin());
    statements_ -= before - alike.size();
    text_ -= (before - alike.size()) * scan.key().size();
    alike.push_back(std::move(made));
    ++statements_;
    text_ += scan.key().size();
    while (statements_ > most_statements || text_ > most_text) drop(std::prev(entries_.end()), 0);
}

void statement_cache::forget(literal_scan const& scan, prepared_statement const& unwanted) {
    auto const found = by_key_.find(scan.key());
    if (found == by_key_.end()) return;
    auto const& alike = found->second->alike;
    for (std::size_t i = 0; i < alike.size(); ++i) {
        if (alike[i].get() == &unwanted) return drop(found->second, i);
    }
}

void statement_cache::drop(entries::iterator where, std::size_t nth) {
    if (!where->alike.empty()) {
        where->alike.erase(where->alike.begin() + static_cast<std::ptrdiff_t>(nth));
        --statements_;
        text_ -= where->key.size();
    }
    if (!where->alike.empty()) return;
    by_key_.erase(where->key);
    entries_.erase(where);
}

std::shared_ptr<prepared_statement const>& statement_cache::parsed(std::string key) {
    constexpr std::size_t generation_size = 32;
    if (auto const found = parsed_.find(key); found != parsed_.end()) return found->second;
    auto older = parsed_before_.extract(key);
    if (parsed_.size() >= generation_size) {
        parsed_before_.swap(parsed_);
        parsed_.clear();
    }
    return older ? parsed_.insert(std::move(older)).position->second : parsed_[std::move(key)];
}

statement_cache::script const* statement_cache::find_script(std::string_view text) {
    auto const kept = std::ranges::find(scripts_, text, [](script const& one) { return one.front()->text(); });
    if (kept == scripts_.end()) return nullptr;
    std::rotate(scripts_.begin(), kept, kept + 1);
    return &scripts_.front();
}

void statement_cache::offer_script(std::string_view text, script const& statements) {
    constexpr std::size_t scripts_max = 16, statements_max = 8;
    auto const is_repeatable = [](auto const& one) {
        ast const node = one->node();
        return is_query(node) || node.is("TransactionStmt") || node.is("DeclareCursorStmt") || node.is("FetchStmt") ||
               node.is("ClosePortalStmt");
    };
    if (statements.empty() || statements.size() > statements_max || !std::ranges::all_of(statements, is_repeatable))
        return;
    // A script with changing constants never comes again, and its plans would only hold memory. Large cursors run
    // operators of their own, so their plans stay small.
    std::size_t const hash = std::hash<std::string_view>()(text);
    bool const declares =
        std::ranges::any_of(statements, [](auto const& one) { return one->node().is("DeclareCursorStmt"); });
    if (!declares && std::erase(offered_, hash) == 0) {
        if (offered_.size() == scripts_max) offered_.erase(offered_.begin());
        return offered_.push_back(hash);
    }
    if (scripts_.size() == scripts_max) scripts_.pop_back();
    scripts_.insert(scripts_.begin(), statements);
}

void statement_cache::clear() {
    scripts_.clear();
    parsed_.clear();
    parsed_before_.clear();
    by_key_.clear();
    entries_.clear();
    statements_ = text_ = 0;
}

}  // namespace phantomdb::sql
