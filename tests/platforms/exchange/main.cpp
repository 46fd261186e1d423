/// @file One program for Linux and for Windows, which take turns on a directory.
///
///     exchange rounds DIRECTORY N    finds the rows of N earlier rounds, adds its own, and ends without closing, as in a crash
///     exchange encodings             prints what the upper half of each encoding stands for
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/value/text_encoding.hpp>

#include <cstdio>
#include <cstdlib>
#include <string>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct reading {
    std::int64_t id;
    std::string label, text;
    double level;
    pdb::decimal<12, 2> price;
    std::optional<int> mark;

    bool operator==(reading const&) const = default;
};

using in_tree =
    pdb::table<"in_tree", reading, pdb::primary_key<&reading::id>, pdb::hash_index<"by_label", &reading::label>>;
using in_runs = pdb::table<"in_runs", reading, pdb::primary_key<&reading::id>, pdb::engine::lsm>;
using readings = pdb::schema_of<in_tree, in_runs>;

constexpr auto labelled = pdb::from<in_tree> | pdb::where(pdb::col<&reading::label> == "label"_arg);
constexpr auto in_order = pdb::from<in_runs> | pdb::order_by(pdb::col<&reading::id>);
static_assert(pdb::must_use_index<labelled, "by_label">);

namespace {

constexpr int rows_per_round = 400;

/// Keys beyond 32 bits, bytes that a file in text mode would change, texts that compress, and some longer than a page.
reading row(int number) {
    return {number * std::int64_t{5'000'000'011} - 1,
            "b\u00e4r " + std::to_string(number),
            "\r\n\x1a\n" + std::string(number % 100 == 0 ? 40'000 : 200, static_cast<char>('a' + number % 26)),
            number / 7.0,
            pdb::decimal<12, 2>(number),
            number % 3 == 0 ? std::nullopt : std::optional(-number)};
}

void require(bool holds, char const* what, int number) {
    if (holds) return;
    std::printf("%s: row %d\n", what, number);
    std::exit(1);
}

[[noreturn]] void take_turn(std::string const& directory, int rounds) {
    auto db = pdb::open<readings>(directory);
    int number = 0;
    for (reading const& found : db.run<in_order>()) {
        reading const expected = row(number);
        require(found == expected, "the LSM store has another row", number);
        auto const indexed = db.run<labelled>("label"_arg = expected.label);
        require(indexed.size() == 1 && *indexed.begin() == expected, "the hash index finds another row", number);
        ++number;
    }
    require(number == rounds * rows_per_round, "the rows end too soon or too late", number);
    auto const add_half = [&](pdb::database<readings>::transaction& tx) {
        for (int i = 0; i < rows_per_round / 2; ++i) {
            tx.insert<in_tree>(row(number + i));
            tx.insert<in_runs>(row(number + i));
        }
    };
    db.transact(add_half);
    db.checkpoint();
    number += rows_per_round / 2;
    db.transact(add_half);  // these are in the log alone
    std::_Exit(0);
}

void print_encodings() {
    for (char const* name : {"LATIN1", "LATIN2", "LATIN9", "ISO_8859_5", "KOI8R", "WIN866", "WIN874", "WIN1250",
                             "WIN1251", "WIN1252", "WIN1253", "WIN1257"}) {
        std::string line = name;
        for (int byte = 128; byte < 256; ++byte) {
            try {
                line += " " + pdb::find_encoding(name)->conversion->decode(std::string(1, static_cast<char>(byte)));
            } catch (pdb::error const& refusal) {
                line += " " + std::string(refusal.code.view());
            }
        }
        std::puts(line.c_str());
    }
}

}  // namespace

int main(int count, char* arguments[]) {
    if (count == 4 && arguments[1] == std::string("rounds")) take_turn(arguments[2], std::atoi(arguments[3]));
    if (count != 2 || arguments[1] != std::string("encodings")) return 2;
    print_encodings();
}
