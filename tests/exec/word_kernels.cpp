// Tests each form of the SIMD kernels that this processor can run against a plain loop.

#include <phantomdb/exec/vector/simd/word_kernels.hpp>

#include "support/catch.hpp"

#include <cstring>
#include <random>
#include <string>
#include <vector>

using namespace phantomdb;
using namespace phantomdb::exec::simd;

namespace {

/// Returns row counts around the widths of the registers and of a mask's words.
std::vector<std::size_t> row_counts() {
    std::vector<std::size_t> counts{chunk_capacity - 1, chunk_capacity};
    for (std::size_t count = 1; count <= 130; ++count) counts.push_back(count);
    return counts;
}

/// Half of the words are close to a limit of some width.
std::uint64_t random_word(std::mt19937_64& random) {
    if (random() % 2 == 0) return random() >> random() % 64;
    return (std::uint64_t{1} << ((8U << random() % 4) - 1) << random() % 2) + random() % 5 - 2;
}

std::vector<std::int64_t> random_words(std::mt19937_64& random, std::size_t count) {
    std::vector<std::int64_t> words(count);
    for (std::int64_t& word : words) word = static_cast<std::int64_t>(random_word(random));
    return words;
}

}  // namespace

TEST_CASE("SIMD kernels: ranges of codes become selections, and codes become words") {
    std::mt19937_64 random(1);
    for (word_kernels const& form : available_kernels()) {
        for (std::size_t const width : {1U, 2U, 4U, 8U}) {
            for (std::size_t const count : row_counts()) {
                INFO(form.name << ", " << count << " codes of " << width << " bytes");
                std::uint64_t const all_bits = ~std::uint64_t{0} >> (64 - 8 * width);
                std::uint64_t const least = random_word(random) & all_bits, span = random_word(random) & all_bits;
                std::uint64_t const base = random_word(random);
                std::vector<char> bytes(1 + count * width);  // The codes are not aligned.
                std::vector<std::uint16_t> wanted_rows;
                std::vector<std::int64_t> wanted_words;
                for (std::size_t row = 0; row < count; ++row) {
                    std::uint64_t const code = random_word(random) & all_bits;
                    std::memcpy(&bytes[1 + row * width], &code, width);
                    if (((code - least) & all_bits) <= span) wanted_rows.push_back(static_cast<std::uint16_t>(row));
                    wanted_words.push_back(static_cast<std::int64_t>(base + code));
                }
                code_array const codes{&bytes[1], width, count};
                row_mask mask{};
                mask.fill(~std::uint64_t{0});
                form.mask_range(codes, least, span, mask.data());
                std::vector<std::uint16_t> rows(chunk_capacity);
                rows.resize(select_masked(mask, (count + 63) / 64 * 64, rows.data()));
                REQUIRE(rows == wanted_rows);

                std::vector<std::int64_t> words(count);
                form.unpack(codes, static_cast<std::int64_t>(base), words.data());
                REQUIRE(words == wanted_words);
            }
        }
    }
}

TEST_CASE("SIMD kernels: arithmetic wraps around") {
    std::mt19937_64 random(2);
    for (word_kernels const& form : available_kernels()) {
        for (std::size_t const count : row_counts()) {
            INFO(form.name << ", " << count << " words");
            std::vector<std::int64_t> const a = random_words(random, count), b = random_words(random, count);
            std::uint64_t const factor = count % 3 == 0 ? 1 : random_word(random), offset = random_word(random);
            std::vector<std::int64_t> scaled(count), added(count), multiplied = a;
            form.scale(a.data(), static_cast<std::int64_t>(factor), static_cast<std::int64_t>(offset), count,
                       scaled.data());
            form.add(a.data(), b.data(), static_cast<std::int64_t>(factor), count, added.data());
            form.multiply(multiplied.data(), b.data(), count, multiplied.data());
            std::uint64_t sum = 0;
            std::size_t wrong = 0;
            for (std::size_t row = 0; row < count; ++row) {
                auto const x = static_cast<std::uint64_t>(a[row]), y = static_cast<std::uint64_t>(b[row]);
                wrong += scaled[row] != static_cast<std::int64_t>(x * factor + offset) ? 1 : 0;
                wrong += added[row] != static_cast<std::int64_t>(x + y * factor) ? 1 : 0;
                wrong += multiplied[row] != static_cast<std::int64_t>(x * y) ? 1 : 0;
                sum += x;
            }
            REQUIRE(wrong == 0);
            REQUIRE(form.sum(a.data(), count) == static_cast<std::int64_t>(sum));
        }
    }
}

TEST_CASE("SIMD kernels: a substring is found where std::string_view finds it") {
    std::mt19937_64 random(3);
    auto const letters = [&](std::size_t count) {
        std::vector<char> text(count);
        for (char& letter : text) letter = std::string_view("ab\xff")[random() % 3];
        return text;
    };
    for (word_kernels const& form : available_kernels()) {
        for (int round = 0; round < 20'000; ++round) {
            std::vector<char> const text = letters(random() % 140), needle = letters(1 + random() % 6);
            std::string_view const within(text.data(), text.size()), sought(needle.data(), needle.size());
            if (form.find(within, sought) != within.find(sought)) FAIL(form.name << ": " << sought << " in " << within);
        }
    }
}
