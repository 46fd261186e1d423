/// @file Defines the functions and operators of pg_trgm.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/packed/trigram.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <string>

namespace phantomdb::packed {

namespace {

bool begins_word(trigram one) { return one >> 21 == two_blanks; }
bool ends_word(trigram one) { return (one & last_character) == ' '; }

float text_similarity(call in) {
    auto const a = trigram_set(in.bytes(0)), b = trigram_set(in.bytes(1));
    std::size_t common = 0;
    for (trigram one : a) common += std::binary_search(b.begin(), b.end(), one);
    return common_share(common, a.size(), b.size());
}

/// The greatest similarity of the first text to a stretch of the second. The search is greedy, as PostgreSQL's: the stretch's end
/// moves on, and its start follows where that improves it.
template <bool WholeWords>
float word_similarity(call in) {
    auto const wanted = trigram_set(in.bytes(0)), text = trigrams_in_order(in.bytes(1));
    std::unordered_map<trigram, std::size_t> last_place;
    std::vector<char> is_wanted(text.size()), is_repeated(text.size());
    float best = 0;
    long_loop pace;
    for (std::size_t start = 0, end = 0; end < text.size(); ++end) {
        is_wanted[end] = std::binary_search(wanted.begin(), wanted.end(), text[end]);
        auto const [place, is_new] = last_place.try_emplace(text[end], end);
        if (!is_new) is_repeated[std::exchange(place->second, end)] = true;
        if (WholeWords ? !ends_word(text[end]) : !is_wanted[end]) continue;
        float best_here = 0;
        for (std::size_t first = start, at = end + 1, distinct = 0, common = 0; at-- > first; pace.step()) {
            if (!is_repeated[at]) ++distinct, common += is_wanted[at] != 0;
            float const share = common_share(common, wanted.size(), distinct);
            if (share >= best_here && (!WholeWords || begins_word(text[at]))) best_here = share, start = at;
        }
        best = std::max(best, best_here);
    }
    return best;
}

/// Returns the three bytes that PostgreSQL keeps of a trigram: its characters, or a hash of them if they are longer.
/// The hash shifts a CRC-32 to the left, but uses the table that is made for shifting to the right.
std::array<signed char, 3> compact_trigram(trigram one) {
    std::string bytes;
    for (int shift : {42, 21, 0}) append_utf8(bytes, static_cast<std::uint32_t>(one >> shift & last_character));
    if (bytes.size() > 3) {
        std::uint32_t hash = UINT32_MAX;
        for (char c : bytes) {
            std::uint32_t entry = hash >> 24 ^ static_cast<unsigned char>(c);
            for (int bit = 0; bit < 8; ++bit) entry = entry >> 1 ^ ((entry & 1) != 0 ? 0xedb88320 : 0);
            hash = entry ^ hash << 8;
        }
        for (std::size_t i = 0; i < 3; ++i) bytes[i] = static_cast<char>(~hash >> (8 * i));
    }
    return {static_cast<signed char>(bytes[0]), static_cast<signed char>(bytes[1]), static_cast<signed char>(bytes[2])};
}

std::string trigram_text(std::array<signed char, 3> const& code) {
    auto const is_printable = [](signed char c) {
        return c == ' ' || (c > 0 && utf8::is_alphanumeric(static_cast<char32_t>(c)));
    };
    if (std::ranges::all_of(code, is_printable)) return {code.begin(), code.end()};
    std::string text = "0x";
    for (signed char const byte : code) {
        for (int shift : {4, 0}) text += "0123456789abcdef"[static_cast<unsigned char>(byte) >> shift & 15];
    }
    return text;
}

}  // namespace

void add_trigrams(registry& all) {
    constexpr type_id text = type_id::text, real = type_id::float4, boolean = type_id::boolean;
    all.add("similarity", {text, text}, real, [](call in) { return text_similarity(in); });
    all.add("word_similarity", {text, text}, real, [](call in) { return word_similarity<false>(in); });
    all.add("strict_word_similarity", {text, text}, real, [](call in) { return word_similarity<true>(in); });
    all.add("<-> similarity_dist", {text, text}, real, [](call in) { return 1 - text_similarity(in); });
    all.add_pair("<<->", "<->>", text, text, real, [](call in) { return 1 - word_similarity<false>(in); });
    all.add_pair("<<<->", "<->>>", text, text, real, [](call in) { return 1 - word_similarity<true>(in); });
    all.add<registry::stable>("%", {text, text}, boolean, [](call in) {
        return text_similarity(in) >= trigram_threshold(in.context, similarity_setting);
    });
    all.add_pair<registry::stable>("<%", "%>", text, text, boolean, [](call in) {
        return word_similarity<false>(in) >= trigram_threshold(in.context, word_similarity_setting);
    });
    all.add_pair<registry::stable>("<<%", "%>>", text, text, boolean, [](call in) {
        return word_similarity<true>(in) >= trigram_threshold(in.context, strict_word_similarity_setting);
    });
    all.add<registry::stable>("show_limit", {}, real, [](call in) {
        return static_cast<float>(trigram_threshold(in.context, similarity_setting));
    });
    all.add<function_signature::volatile_>("set_limit", {real}, real, [](call in) {
        std::string const limit = to_text(sql_type{type_id::float4}, in[0]);
        in.ask(function_id::set_config,
               {datum{similarity_setting}, datum{std::string_view(limit)}, datum{std::int64_t{0}}});
        return in[0];
    });
    all.add("show_trgm", {text}, array_of(text), [](call in) {
        std::set<std::array<signed char, 3>> codes;
        for (trigram one : trigram_set(in.bytes(0))) codes.insert(compact_trigram(one));
        array_builder array(type_id::text);
        for (auto const& code : codes) array.add(datum{std::string_view(trigram_text(code))});
        return array.take();
    });
}

}  // namespace phantomdb::packed
