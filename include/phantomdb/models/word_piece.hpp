/// @file Defines `word_piece`, the tokenizer of BERT and related models.
#pragma once

#include <phantomdb/models/json_files.hpp>

#include <boost/unordered/unordered_flat_map.hpp>

namespace phantomdb::models {

struct token_sequence {
    std::vector<std::int64_t> ids, types;
};

/// It follows a `tokenizer.json`, and refuses one with other steps than BERT's. It is immutable.
class word_piece {
public:
    word_piece(boost::json::value const& definition, std::size_t max_tokens);

    /// Takes one or two texts. It cuts the end of the longer one first.
    token_sequence encode(std::span<std::string_view const> texts) const;

private:
    using token_list = std::vector<std::int64_t>;
    struct template_part {
        int text;  // It is -1 for special tokens.
        std::int64_t type;
        token_list ids{};
    };

    void read_templates(boost::json::value const& processor);
    token_list tokens_of(std::string_view text, std::size_t enough) const;
    void add_character(char32_t character, std::string& word, token_list& out) const;
    void end_word(std::string& word, token_list& out) const;

    boost::unordered_flat_map<std::string, std::int64_t> vocabulary_;
    std::map<char, std::vector<std::pair<std::string, std::int64_t>>> added_tokens_;  // The longest come first.
    std::vector<template_part> templates_[2];
    std::string continuation_;
    std::int64_t unknown_ = 0;
    std::size_t max_tokens_, max_word_characters_ = 0;
    bool cleans_ = true, splits_chinese_ = true, lowers_ = true, strips_accents_ = true;
};

}  // namespace phantomdb::models
