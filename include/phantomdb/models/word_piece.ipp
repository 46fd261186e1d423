/// @file Splits text into words, and each word into the longest pieces that the vocabulary has.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/models/word_piece.hpp>

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include <algorithm>

namespace phantomdb::models {

namespace {

bool is_chinese(UChar32 c) {
    constexpr UChar32 blocks[][2] = {{0x3400, 0x4dbf},   {0x4e00, 0x9fff},   {0xf900, 0xfaff},  {0x20000, 0x2a6df},
                                     {0x2a700, 0x2b81f}, {0x2b920, 0x2ceaf}, {0x2f800, 0x2fa1f}};
    return c >= blocks[0][0] &&
           std::ranges::any_of(blocks, [c](auto const& block) { return c >= block[0] && c <= block[1]; });
}

bool is_bert_punctuation(UChar32 c) { return c < 0x80 ? c > ' ' && c < 0x7f && u_isalnum(c) == 0 : u_ispunct(c) != 0; }

bool is_removed_character(UChar32 c) {
    if (c == '\t' || c == '\n' || c == '\r') return false;
    return c == 0xfffd || (U_GET_GC_MASK(c) & (U_GC_CC_MASK | U_GC_CF_MASK | U_GC_CO_MASK)) != 0;
}

icu::UnicodeString decomposed(UChar32 c) {
    UErrorCode status = U_ZERO_ERROR;
    icu::Normalizer2 const* const form = icu::Normalizer2::getNFDInstance(status);
    if (form == nullptr) throw std::bad_alloc();
    return form->normalize(icu::UnicodeString(c), status);
}

}  // namespace

word_piece::word_piece(boost::json::value const& definition, std::size_t max_tokens) : max_tokens_(max_tokens) {
    auto const &pieces = definition.at("model"), &normalizer = member_of(definition, "normalizer");
    if (member_of(pieces, "max_input_chars_per_word").is_null() ||
        text_of(member_of(normalizer, "type")) != "BertNormalizer" ||
        text_of(member_of(member_of(definition, "pre_tokenizer"), "type")) != "BertPreTokenizer")
        throw_unsupported_model("a tokenizer other than BERT's WordPiece");
    auto const& truncation = member_of(definition, "truncation");
    if (text_of(member_of(truncation, "direction")) == "Left" ||
        text_of(member_of(truncation, "strategy")).starts_with("Only"))
        throw_unsupported_model("truncation other than from the end of the longest text");
    cleans_ = is_true(member_of(normalizer, "clean_text"), true);
    splits_chinese_ = is_true(member_of(normalizer, "handle_chinese_chars"), true);
    lowers_ = is_true(member_of(normalizer, "lowercase"), true);
    strips_accents_ = is_true(member_of(normalizer, "strip_accents"), lowers_);
    for (auto const& entry : pieces.at("vocab").as_object())
        vocabulary_.emplace(std::string(entry.key()), entry.value().as_int64());
    unknown_ = vocabulary_.at(text_of(pieces.at("unk_token")));
    continuation_ = text_of(pieces.at("continuing_subword_prefix"));
    max_word_characters_ = pieces.at("max_input_chars_per_word").to_number<std::size_t>();
    if (max_word_characters_ > 1000) throw_unsupported_model("words of more than 1000 characters");
    for (auto const& token : definition.at("added_tokens").as_array()) {
        if (is_true(member_of(token, "normalized")) || is_true(member_of(token, "single_word")))
            throw_unsupported_model("added tokens that are normalized or must be single words");
        std::string const content = text_of(token.at("content"));
        added_tokens_[content.at(0)].emplace_back(content, token.at("id").as_int64());
    }
    for (auto& entry : added_tokens_) std::ranges::sort(entry.second, std::greater());
    read_templates(definition.at("post_processor"));
}

void word_piece::read_templates(boost::json::value const& processor) {
    std::string const kind = text_of(member_of(processor, "type"));
    if (kind == "BertProcessing") {
        token_list const first{processor.at("cls").at(1).as_int64()}, separator{processor.at("sep").at(1).as_int64()};
        templates_[0] = {{-1, 0, first}, {0, 0}, {-1, 0, separator}};
        templates_[1] = {{-1, 0, first}, {0, 0}, {-1, 0, separator}, {1, 1}, {-1, 1, separator}};
        return;
    }
    if (kind != "TemplateProcessing") throw_unsupported_model("a post-processor other than BERT's");
    for (int const form : {0, 1}) {
        for (auto const& part : processor.at(form == 0 ? "single" : "pair").as_array()) {
            bool const is_text = !member_of(part, "Sequence").is_null();
            auto const& fields = part.at(is_text ? "Sequence" : "SpecialToken");
            std::string const id = text_of(fields.at("id"));
            templates_[form].push_back({is_text ? int{id == "B"} : -1, fields.at("type_id").as_int64()});
            if (!is_text)
                templates_[form].back().ids =
                    boost::json::value_to<token_list>(processor.at("special_tokens").at(id).at("ids"));
        }
    }
}

void word_piece::end_word(std::string& word, token_list& out) const {
    std::size_t const before = out.size();
    auto const starts_character = [](char byte) { return (byte & 0xc0) != 0x80; };
    bool is_known = static_cast<std::size_t>(std::ranges::count_if(word, starts_character)) <= max_word_characters_;
    std::string piece;
    for (std::size_t begin = 0, end = 0; is_known && begin < word.size(); begin = end) {
        piece.assign(begin == 0 ? "" : continuation_).append(word, begin);
        for (end = word.size(); end > begin; --end, piece.pop_back()) {
            auto const entry = vocabulary_.find(piece);
            if (entry == vocabulary_.end()) continue;
            out.push_back(entry->second);
            break;
        }
        is_known = end > begin;
    }
    if (!is_known) out.resize(before), out.push_back(unknown_);
    word.clear();
}

void word_piece::add_character(char32_t character, std::string& word, token_list& out) const {
    auto const add = [&](UChar32 c) {
        if (u_isUWhiteSpace(c) != 0) return end_word(word, out);
        bool const stands_alone = is_bert_punctuation(c) || (splits_chinese_ && is_chinese(c));
        if (stands_alone) end_word(word, out);
        if (c < 0x80) word += static_cast<char>(lowers_ ? u_tolower(c) : c);
        else if (c == 0x130 && lowers_) word += "i\xcc\x87";  // Only this letter has two characters in lower case.
        else icu::UnicodeString(lowers_ ? u_tolower(c) : c).toUTF8String(word);
        if (stands_alone) end_word(word, out);
    };
    auto const written = static_cast<UChar32>(character);
    if (cleans_ && is_removed_character(written)) return;
    if (!strips_accents_ || written < 0x80) return add(written);
    icu::UnicodeString const parts = decomposed(written);
    for (std::int32_t i = 0; i < parts.length(); i = parts.moveIndex32(i, 1)) {
        if (u_charType(parts.char32At(i)) != U_NON_SPACING_MARK) add(parts.char32At(i));
    }
}

word_piece::token_list word_piece::tokens_of(std::string_view text, std::size_t enough) const {
    token_list tokens;
    std::string word;
    for (long_loop pace; !text.empty() && tokens.size() < enough; pace.step(16)) {
        if (auto const added = added_tokens_.find(text[0]); added != added_tokens_.end()) {
            auto const token =
                std::ranges::find_if(added->second, [&](auto const& entry) { return text.starts_with(entry.first); });
            if (token != added->second.end()) {
                end_word(word, tokens);
                tokens.push_back(token->second);
                text.remove_prefix(token->first.size());
                continue;
            }
        }
        std::size_t size = 0;
        UChar32 character = 0;
        U8_NEXT_OR_FFFD(text, size, text.size(), character);  // NOLINT(bugprone-*): The macro is ICU's.
        add_character(static_cast<char32_t>(character), word, tokens);
        text.remove_prefix(size);
    }
    end_word(word, tokens);
    return tokens;
}

token_sequence word_piece::encode(std::span<std::string_view const> texts) const {
    std::vector<template_part> const& parts = templates_[texts.size() - 1];
    std::size_t room = max_tokens_;
    for (template_part const& part : parts) room -= std::min(room, part.ids.size());
    token_list tokens[2];
    for (std::size_t i = 0; i < texts.size(); ++i) tokens[i] = tokens_of(texts[i], texts.size() == 1 ? room : SIZE_MAX);
    if (tokens[0].size() + tokens[1].size() > room) {
        std::size_t const shorter = tokens[0].size() <= tokens[1].size() ? 0 : 1;
        tokens[shorter].resize(std::min(tokens[shorter].size(), room / 2));
        tokens[1 - shorter].resize(room - tokens[shorter].size());
    }
    token_sequence sequence;
    for (template_part const& part : parts) {
        token_list const& ids = part.text < 0 ? part.ids : tokens[part.text];
        sequence.ids.insert(sequence.ids.end(), ids.begin(), ids.end());
        sequence.types.resize(sequence.ids.size(), part.type);
    }
    return sequence;
}

}  // namespace phantomdb::models
