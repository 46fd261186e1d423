// Searches the lines of a text file by their words and by their meaning together. hybrid_search.sql does the same in SQL.
//
//     hybrid_search MODEL_FOLDER TEXT_FILE QUESTION
//
// docs/guides/models.md says where to get all-MiniLM-L6-v2 and ONNX Runtime.
#include <phantomdb/search.hpp>
#include <phantomdb/sql.hpp>

#include <algorithm>
#include <fstream>
#include <iostream>
#include <map>

namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::col;

struct passage {
    int id;
    std::string body;
    pdb::vector<384> embedding;
};

using passages = pdb::table<"passages", passage, pdb::primary_key<&passage::id>,
                            pdb::bm25_index<"by_words", &passage::body, "english">,
                            pdb::vector_index<"by_meaning", &passage::embedding, pdb::cosine>>;

constexpr pdb::model<"minilm", pdb::vector<384>(std::string)> embed;

constexpr auto score = pdb::bm25(col<&passage::body>, "question"_arg);
constexpr auto by_words = pdb::from<passages> | pdb::where(score < 0) | pdb::order_by(score) | pdb::take(20);
constexpr auto by_meaning = pdb::from<passages> | pdb::nearest<&passage::embedding>(embed("question"_arg), 20);
static_assert(pdb::must_use_index<by_meaning, "by_meaning">);

void search(std::string const& model_folder, std::istream& lines, std::string const& question) {
    auto db = pdb::in_memory<pdb::schema_of<passages>>();
    pdb::connection(db).query("select phantom.load_model('minilm', $1)", model_folder);
    int id = 0;
    for (std::string line; std::getline(lines, line);) db.insert(passage{++id, line, embed.run(db, line)});

    // Reciprocal rank fusion needs no common scale for the two kinds of score.
    std::map<std::string, double> fused;
    auto const add = [&](auto const& ranking) {
        for (int rank = 0; passage const& match : ranking) fused[match.body] += 1.0 / (60 + ++rank);
    };
    add(db.run<by_words>("question"_arg = question));
    add(db.run<by_meaning>("question"_arg = question));
    for (int shown = 0; shown < 3 && !fused.empty(); ++shown) {
        auto const best = std::ranges::max_element(fused, {}, [](auto const& entry) { return entry.second; });
        std::cout << fused.extract(best).key() << '\n';
    }
}

int main(int count, char* arguments[]) try {
    if (count != 4) throw std::invalid_argument("usage: hybrid_search MODEL_FOLDER TEXT_FILE QUESTION");
    std::ifstream lines(arguments[2]);
    if (!lines) throw std::invalid_argument(std::string("could not open ") + arguments[2]);
    search(arguments[1], lines, arguments[3]);
} catch (std::exception const& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
