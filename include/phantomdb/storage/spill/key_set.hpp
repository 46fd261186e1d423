/// @file Defines `key_set`, a set of store keys that spills.
#pragma once

#include <phantomdb/storage/write_tree.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

#include <memory>
#include <string>

namespace phantomdb::storage {

/// One thread at a time may use it. Errors are those of `write_tree`.
class key_set {
public:
    bool contains(std::string_view key) const {
        return tree_ != nullptr ? tree_contains(key) : few_.contains(std::string(key));
    }

    /// Returns whether the key is new.
    bool insert(std::string_view key, spill_account* account) {
        return tree_ == nullptr && few_.size() < 256 ? few_.emplace(key).second : insert_in_tree(key, account);
    }

    void erase(std::string_view key) {
        if (tree_ != nullptr) tree_->put(key, {}, absent);
        else few_.erase(std::string(key));
    }

private:
    static constexpr lsn_type absent = 0, present = 1;

    bool tree_contains(std::string_view key) const {
        auto const entry = tree_->get(key);
        return entry && entry->lsn == present;
    }

    [[gnu::noinline]] bool insert_in_tree(std::string_view key, spill_account* account) {
        if (tree_ == nullptr) {
            auto tree = std::make_unique<write_tree>();
            for (std::string const& member : few_) {
                tree->put(member, {}, present);
                if (member > greatest_) greatest_ = member;
            }
            tree_ = std::move(tree);
        }
        if (key > greatest_) greatest_ = key;
        else if (tree_contains(key)) return false;
        tree_->put(key, {}, present);
        if (tree_->has_grown()) tree_->keep_within_budget(account);
        return true;
    }

    boost::unordered_flat_set<std::string> few_;
    std::unique_ptr<write_tree> tree_;
    std::string greatest_;  // Ascending keys need no lookup.
};

}  // namespace phantomdb::storage
