/// @file Defines `cached_template`, so that `to_char` and related functions do not parse a template for each row.
#pragma once

#include <phantomdb/env/per_thread.hpp>

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace phantomdb::exec::functions::detail {

/// Returns `Template(text)`, which must depend on the text alone and may borrow it. Each thread keeps the last few
/// short templates that it parsed. Throws what the constructor throws.
template <class Template>
std::shared_ptr<Template const> cached_template(std::string_view text) {
    constexpr std::size_t capacity = 8, longest_text = 256;
    struct entry {
        explicit entry(std::string_view source) : key(source), parsed(key) {}
        std::string key;
        Template parsed;
    };
    struct cache {
        std::array<std::shared_ptr<entry>, capacity> entries;
        std::size_t insertions = 0;
    };
    auto& recent = per_thread<cache>();
    for (auto const& cached : recent.entries) {
        if (cached && cached->key == text) return {cached, &cached->parsed};
    }
    auto const fresh = std::make_shared<entry>(text);
    if (text.size() <= longest_text) recent.entries[recent.insertions++ % capacity] = fresh;
    return {fresh, &fresh->parsed};
}

}  // namespace phantomdb::exec::functions::detail
