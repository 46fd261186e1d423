#include "fuzz/sessions/generator.hpp"

#include "fuzz/damage.hpp"
#include "fuzz/sessions/tokens.hpp"
#include "fuzz/sessions/writer.hpp"
#include "sql/script.hpp"
#include "support/paths.hpp"
#include "support/process.hpp"

#include <algorithm>
#include <filesystem>
#include <random>

namespace phantomdb::fuzz {
namespace {

/// The statements of each script of tests/sql.
std::vector<std::vector<std::string>> const& known_scripts() {
    static std::vector<std::vector<std::string>> const all = [] {
        std::vector<std::filesystem::path> files;
        for (auto const& entry : std::filesystem::directory_iterator(test::source_path("tests/sql"))) {
            if (entry.path().extension() == ".sql") files.push_back(entry.path());
        }
        std::ranges::sort(files);
        std::vector<std::vector<std::string>> made;
        for (auto const& file : files) {
            auto& statements = made.emplace_back();
            for (auto const& one : test::read_script(test::read_file(file))) statements.push_back(one.text);
        }
        return made;
    }();
    return all;
}

}  // namespace

script script_of(std::uint64_t seed) {
    random_source random(seed);
    statement_writer writer(random);
    script made;
    for (auto const& text : statement_writer::schema()) made.push_back({.text = text});
    auto const& known = random.pick(known_scripts());
    std::size_t at = 0;
    bool const follows_script = random.one_in(3);
    for (int count = random.between(20, 80); count > 0; --count) {
        step next;
        if (follows_script && at < known.size()) {
            next.text = known[at++];
            if (random.one_in(3))
                next.text = mutated(next.text, random.one_in(2) ? writer.statement() : random.pick(known), random);
        } else {
            next.text = random.one_in(5) ? random.pick(random.pick(known_scripts())) : writer.statement();
            if (random.one_in(4)) next.text = mutated(next.text, random.pick(known), random);
        }
        if (random.one_in(6)) {
            next.by = step::protocol::extended;
            next.most_rows = random.one_in(3) ? 2 : 0;
            next.text = mutated(next.text, "$1 $2 $1 $3", random);
            for (int i = random.below(4); i > 0; --i) {
                next.parameters.emplace_back(
                    random.one_in(5) ? std::nullopt
                                     : std::optional<std::string>(random.pick({"1", "a", "2024-01-01", "{}", "-5"})));
            }
        }
        if (random.one_in(40)) {
            std::mt19937 damage(static_cast<unsigned>(random.next()));
            next = {.by = step::protocol::bytes, .text = test::damaged(bytes_of(next), damage)};
        }
        made.push_back(std::move(next));
    }
    return made;
}

}  // namespace phantomdb::fuzz
