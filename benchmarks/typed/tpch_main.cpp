// typed_tpch FOLDER ROUNDS [QUERY...]: runs TPC-H as constants and as SQL text in turns, and compares rows and times.
// FOLDER has a CSV file for each table and the texts q01.sql to q22.sql; `tools/bench typed` makes them.
//
// With 0 rounds it reads the names of queries from its input, and prints the processor seconds of each constant.
#include <phantomdb/sql.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <set>

#include "timing.hpp"
#include "tpch_schema.hpp"

namespace {

namespace pdb = phantomdb;
using bench::tpch::text_rows;

/// Takes the next field off a line. The generator's fields hold no quotes and no line ends.
std::string_view take_field(std::string_view& line) {
    bool const is_quoted = line.starts_with('"');
    std::string_view const field = is_quoted ? line.substr(1, line.find('"', 1) - 1) : line.substr(0, line.find(','));
    line.remove_prefix(std::min(line.size(), field.size() + (is_quoted ? 3 : 1)));
    return field;
}

/// Fills a table in one transaction, unless it has rows.
template <class Table>
void load(bench::tpch::database& db, std::filesystem::path const& folder) {
    std::string const name(Table::shape.name);
    if (pdb::connection(db).query("select from " + name + " limit 1").size() != 0) return;
    std::fprintf(stderr, "loading %s\n", name.c_str());
    std::ifstream file(folder / (name + ".csv"));
    std::string line;
    if (!std::getline(file, line)) throw std::runtime_error("cannot read " + name + ".csv");
    auto tx = db.begin();
    pdb::format_settings const settings;
    pdb::arena memory;
    for (typename Table::record row; std::getline(file, line); memory.reset()) {
        std::string_view rest = line;
        pdb::each_member(row, [&]<class Member>(auto, Member& member) {
            member = pdb::column_type<Member>::from_datum(
                pdb::parse_text(pdb::sql_type_of<Member>, take_field(rest), memory, settings));
        });
        tx.insert(row);
    }
    tx.commit();
    db.checkpoint();
}

text_rows ask(pdb::connection& sql, std::string const& text) {
    text_rows rows;
    sql.each(text, [&](pdb::sql_row const& row) {
        rows.emplace_back();
        for (std::size_t i = 0; i < row.size(); ++i) rows.back() += row[i].text() + "|";
    });
    return rows;
}

std::string text_of(std::filesystem::path const& folder, std::string const& name) {
    std::ifstream file(folder / (name + ".sql"));
    return {std::istreambuf_iterator<char>(file), {}};
}

int serve(std::vector<bench::tpch::typed_query> const& queries, bench::tpch::database const& db, pdb::connection& sql,
          std::filesystem::path const& folder) {
    std::set<std::string> checked;
    for (std::string name; std::getline(std::cin, name);) {
        bench::tpch::typed_query const& query = queries.at(std::stoul(name.substr(1)) - 1);
        if (checked.insert(name).second && !std::ranges::is_permutation(query.run(db), ask(sql, text_of(folder, name))))
            throw std::runtime_error(name + " has other rows than its SQL");
        std::cout << bench::processor_s([&] { query.run(db); }) << '\n' << std::flush;
    }
    return 0;
}

int run(std::filesystem::path const& folder, int rounds, std::set<std::string> const& only) {
    pdb::sql::instance_options options;
    options.settings = {{"shared_buffers", "3GB"}, {"fsync", "off"}, {"max_parallel_workers_per_gather", "0"}};
    bool const is_columnar = std::is_same_v<bench::tpch::table_engine, pdb::engine::columnar>;
    auto const data = pdb::instance::open(folder / (is_columnar ? "typed_columnar" : "typed"), options);
    bench::tpch::database db(data);
    pdb::connection sql(data);
    [&]<class... Tables>(pdb::type_list<Tables...>) {
        (load<Tables>(db, folder), ...);
    }(bench::tpch::database::schema_type::tables{});
    sql.run("analyze");
    auto queries = bench::tpch::first_queries();
    std::ranges::copy(bench::tpch::middle_queries(), std::back_inserter(queries));
    std::ranges::copy(bench::tpch::last_queries(), std::back_inserter(queries));
    if (rounds == 0) return serve(queries, db, sql, folder);
    double log_sum = 0;
    int count = 0, wrong = 0;
    std::printf("| Query | Constant (ms) | SQL (ms) | Ratio |\n|---|---:|---:|---:|\n");
    for (std::size_t i = 0; i < queries.size(); ++i) {
        std::string const name = (i < 9 ? "q0" : "q") + std::to_string(i + 1);
        if (!only.empty() && !only.contains(name)) continue;
        if (!only.empty()) std::fputs(queries[i].explain().c_str(), stderr);
        std::string const text = text_of(folder, name);
        for (std::string const& line : only.empty() ? text_rows() : ask(sql, "explain " + text))
            std::fprintf(stderr, "%s\n", line.c_str());
        text_rows expected = ask(sql, text), rows;  // This run also fills the cache.
        std::vector<double> typed_s, sql_s;
        for (int round = 0; round < rounds; ++round) {
            typed_s.push_back(bench::processor_s([&] { rows = queries[i].run(db); }));
            sql_s.push_back(bench::processor_s([&] { expected = ask(sql, text); }));
        }
        bool const is_right = std::ranges::is_permutation(rows, expected);  // Rows with equal sort keys have no order.
        if (!is_right && rows.size() == expected.size()) {
            auto const [found, wanted] = std::ranges::mismatch(rows, expected);
            std::fprintf(stderr, "%s has the row %s, and its SQL %s\n", name.c_str(), found->c_str(), wanted->c_str());
        }
        double const ratio = bench::median(typed_s) / bench::median(sql_s);
        std::printf("| %s | %.0f | %.0f | %.2f%s |\n", name.c_str(), 1000 * bench::median(typed_s),
                    1000 * bench::median(sql_s), ratio, is_right ? "" : ", WRONG ROWS");
        std::fflush(stdout);
        log_sum += std::log(ratio);
        ++count;
        wrong += is_right ? 0 : 1;
    }
    std::printf("| Geometric mean | | | %.2f |\n", std::exp(log_sum / count));
    return wrong == 0 ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) try {
    if (argc < 3) throw std::invalid_argument("usage: typed_tpch FOLDER ROUNDS [QUERY...]");
    return run(std::filesystem::absolute(argv[1]), std::max(0, std::stoi(argv[2])), {argv + 3, argv + argc});
} catch (std::exception const& failure) {
    std::fprintf(stderr, "%s\n", failure.what());
    return 2;
}
