#pragma once

#include <phantomdb/query/owned_text.hpp>

#include <atomic>
#include <cstddef>
#include <string>

namespace phantomdb::query {

/// A node of a tree: one string, and the subtrees that were joined here.
struct owned_text::block {
    std::string text{};
    owned_text left{}, right{};
    std::atomic<std::size_t> references{1};
};

std::string_view owned_text::add(std::string_view text) {
    auto* const root = new block{.text = std::string(text)};
    root->left.block_ = block_;
    block_ = root;
    return root->text;
}

void owned_text::link(owned_text const& other) {
    if (block_ == nullptr) {
        block_ = other.block_;
        block_->references.fetch_add(1, std::memory_order_relaxed);
        return;
    }
    auto* const root = new block{.right = other};
    root->left.block_ = block_;
    block_ = root;
}

void owned_text::release() noexcept {
    if (block_->references.fetch_sub(1, std::memory_order_acq_rel) == 1) delete block_;
}

}  // namespace phantomdb::query
