/// @file Registers the operators and functions that compare, edit and take apart a tsvector.
#pragma once

#include <phantomdb/functions/text_search/calls.hpp>

namespace phantomdb::packed {

namespace {

/// The positions of the right side follow the last one of the left side. A word ends at the highest position there is.
std::string concatenated_tsvectors(call in) {
    lexeme_range left(in.bytes(0));
    unsigned offset = 0;
    for (lexeme_entry const& entry : left) {
        if (entry.size() != 0) offset = std::max(offset, entry.position(entry.size() - 1));
    }
    tsvector_writer out(in.bytes(0).size() + in.bytes(1).size());
    std::string positions;
    for (lexeme_entry const& entry : lexeme_range(in.bytes(1))) {
        for (; !left.empty() && left->word < entry.word; ++left) out.add(*left);
        positions.clear();
        unsigned last = 0;
        if (!left.empty() && left->word == entry.word) {
            positions = left->position_bytes;
            if (left->size() != 0) last = left->position(left->size() - 1);
            ++left;
        }
        for (std::size_t i = 0;
             i < entry.size() && last < lexeme_position_max && positions.size() < 2 * lexeme_positions_max; ++i) {
            last = std::min(entry.position(i) + offset, lexeme_position_max);
            append_position(positions, last, entry.weight(i));
        }
        out.add({entry.word, positions});
    }
    for (lexeme_entry const& entry : left) out.add(entry);
    return out.finish();
}

/// `edit` writes the new positions of a word, and returns false to drop the word.
std::string edited_tsvector(std::string_view vector, function_ref<bool(lexeme_entry const&, std::string&)> edit) {
    tsvector_writer out(vector.size());
    std::string positions;
    for (lexeme_entry const& entry : lexeme_range(vector)) {
        positions.clear();
        if (edit(entry, positions)) out.add({entry.word, positions});
    }
    return out.finish();
}

/// Returns the distinct elements that are not NULL.
std::vector<std::string_view> sorted_lexemes(std::string_view array) {
    array_value const elements(array);
    std::vector<std::string_view> words;
    for (std::size_t i = 0; i < elements.size(); ++i) {
        if (!elements[i].null) words.push_back(elements[i].value.t);
    }
    std::ranges::sort(words);
    words.erase(std::unique(words.begin(), words.end()), words.end());
    return words;
}

unsigned weight_argument(std::string_view letter) {
    if (auto const weight = weight_of_letter(letter.empty() ? '\0' : letter[0])) return *weight;
    throw error(errc::invalid_parameter_value,
                "unrecognized weight: " + in_quotes(to_text({type_id::char_}, datum{letter})));
}

std::string tsvector_with_weight(call in) {
    unsigned const weight = weight_argument(in.bytes(1));
    bool const is_for_all = in.size() == 2;
    auto const words = is_for_all ? std::vector<std::string_view>() : sorted_lexemes(in.bytes(2));
    return edited_tsvector(in.bytes(0), [&](lexeme_entry const& entry, std::string& positions) {
        bool const changes = is_for_all || std::ranges::binary_search(words, entry.word);
        for (std::size_t i = 0; i < entry.size(); ++i)
            append_position(positions, entry.position(i), changes ? weight : entry.weight(i));
        return true;
    });
}

std::string tsvector_without(std::string_view vector, std::vector<std::string_view> const& words) {
    return edited_tsvector(vector, [&](lexeme_entry const& entry, std::string& positions) {
        positions = entry.position_bytes;
        return !std::ranges::binary_search(words, entry.word);
    });
}

std::string filtered_tsvector(call in) {
    if (array_value(in.bytes(1)).has_nulls())
        throw error(errc::null_value_not_allowed, "weight array may not contain nulls");
    unsigned mask = 0;
    for (std::string_view const letter : sorted_lexemes(in.bytes(1))) mask |= 1u << weight_argument(letter);
    return edited_tsvector(in.bytes(0), [&](lexeme_entry const& entry, std::string& positions) {
        for (std::size_t i = 0; i < entry.size(); ++i) {
            if ((mask >> entry.weight(i) & 1) != 0) append_position(positions, entry.position(i), entry.weight(i));
        }
        return !positions.empty();
    });
}

std::string tsvector_of_array(call in) {
    constexpr sqlstate zero_length_character_string{"2200F"};
    if (array_value(in.bytes(0)).has_nulls())
        throw error(errc::null_value_not_allowed, "lexeme array may not contain nulls");
    tsvector_writer out;
    for (std::string_view const word : sorted_lexemes(in.bytes(0))) {
        if (word.empty()) throw error(zero_length_character_string, "lexeme array may not contain empty strings");
        out.add({word, {}});
    }
    return out.finish();
}

void unnest_tsvector(exec::call_context&, exec::call_arguments const& arguments, exec::row_emitter const& on_row) {
    for (lexeme_entry const& entry : lexeme_range(arguments[0].value.t)) {
        array_builder positions(type_id::int2), weights(type_id::text);
        for (std::size_t i = 0; i < entry.size(); ++i) {
            positions.add(datum{std::int64_t{entry.position(i)}});
            weights.add(datum{std::string_view("DCBA").substr(entry.weight(i), 1)});
        }
        std::string const position_array = positions.take(), weight_array = weights.take();
        auto const cell = [&](std::string_view array) { return entry.size() != 0 ? datum{array} : nullable_datum{}; };
        nullable_datum const row[] = {datum{entry.word}, cell(position_array), cell(weight_array)};
        if (!on_row(row)) return;
    }
}

}  // namespace

void add_tsvector(registry& all) {
    constexpr type_id vector = type_id::tsvector, text = type_id::text, texts = array_of(text), letter = type_id::char_;
    text_search::add_named_comparisons<vector>(
        all, {"= tsvector_eq", "<> tsvector_ne", "< tsvector_lt", "> tsvector_gt", "<= tsvector_le", ">= tsvector_ge",
              "tsvector_cmp"});
    all.add("|| tsvector_concat", {vector, vector}, vector, [](call in) { return concatenated_tsvectors(in); });
    all.add("length", {vector}, type_id::int4, [](call in) { return std::int64_t{leading_count(in.bytes(0))}; });
    all.add("strip", {vector}, vector, [](call in) {
        return edited_tsvector(in.bytes(0), [](lexeme_entry const&, std::string&) { return true; });
    });
    auto const set_weight = [](call in) { return tsvector_with_weight(in); };
    all.add("setweight", {vector, letter}, vector, set_weight);
    all.add("setweight", {vector, letter, texts}, vector, set_weight);
    all.add("ts_delete", {vector, text}, vector, [](call in) { return tsvector_without(in.bytes(0), {in.bytes(1)}); });
    all.add("ts_delete", {vector, texts}, vector,
            [](call in) { return tsvector_without(in.bytes(0), sorted_lexemes(in.bytes(1))); });
    all.add("ts_filter", {vector, array_of(letter)}, vector, [](call in) { return filtered_tsvector(in); });
    all.add("array_to_tsvector", {texts}, vector, [](call in) { return tsvector_of_array(in); });
    all.add("tsvector_to_array", {vector}, texts, [](call in) {
        array_builder words(type_id::text);
        for (lexeme_entry const& entry : lexeme_range(in.bytes(0))) words.add(datum{entry.word});
        return words.take();
    });
    all.add_set("unnest", {vector}, texts, unnest_tsvector);
}

}  // namespace phantomdb::packed
