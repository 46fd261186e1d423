#include "command_line.hpp"

#include "administration.hpp"
#include "colors.hpp"
#include "facts.hpp"
#include "file_endings.hpp"
#include "source_text.hpp"
#include "words.hpp"

#include <phantomdb/base/config.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/formats/path_patterns.hpp>

#include "../phantomd/key_options.hpp"

#include <CLI/CLI.hpp>

#include <filesystem>
#include <iostream>
#include <set>
#include <stdexcept>

namespace phantomsql {
namespace {

namespace fs = std::filesystem;

constexpr char const* usage_head = R"(The shell of PhantomDB: SQL over an embedded directory, a server or files.

  phantomsql shop.phantom                       a directory, made if it is not there
  phantomsql postgresql://localhost:5432/shop   a server
  phantomsql people.csv orders.json             files as tables, in memory
  phantomsql :memory:                           an empty database in memory
  phantomsql shop.phantom people.csv dates=dmy  a file into a database; \h import lists the options
  phantomsql DATABASE status                    also top [N], slow [N], advise, backup FILE, check, cluster
)";

bool has_data_ending(std::string const& name) {
    static std::set<std::string> const endings{".csv", ".tsv", ".json",    ".jsonl", ".ndjson", ".xlsx", ".xlsm",
                                               ".xls", ".ods", ".parquet", ".gz",    ".zst",    ".zip"};
    return endings.contains(lowered(fs::path(name).extension().string()));
}

/// People also give such names to new directories, so only files that exist count as data.
bool has_sqlite_ending(std::string const& name) {
    std::string const ending = lowered(fs::path(name).extension().string());
    return ending == ".db" || ending == ".sqlite" || ending == ".sqlite3";
}

/// Returns whether a word has wildcards and matches files. SQL, options and addresses never count.
bool is_file_pattern(std::string const& word) {
    if (word.find_first_of("*?[") == word.npos || word.find("://") != word.npos) return false;
    if (word.find_first_of("= ") != word.npos && !has_data_ending(word)) return false;
    try {
        return !phantomdb::formats::matching_files(word, [] {}).empty();
    } catch (phantomdb::error const& failure) {
        throw std::invalid_argument(failure.message);
    }
}

/// Also a mistyped name of one, which must not become a new database.
bool is_data_file(std::string const& name) {
    std::error_code ignored;
    if (name == "-" || fs::is_fifo(name, ignored)) return true;
    if (!fs::exists(name, ignored))
        return is_file_pattern(name) || (has_data_ending(name) && name.find_first_of("=:") == name.npos);
    if (!fs::is_regular_file(name, ignored) || name.ends_with(".sql") || name.ends_with(".phantom")) return false;
    return has_data_ending(name) || !fs::is_empty(name, ignored);
}

/// -c and -f take all values up to the next option: in `-c 'select …' people.csv` also the file.
void take_back_files(std::vector<std::string>& values, std::vector<std::string>& words) {
    std::error_code ignored;
    for (std::size_t first = 1; first < values.size(); ++first) {
        if (!has_data_ending(values[first]) && !has_sqlite_ending(values[first])) continue;
        if (!fs::is_regular_file(values[first], ignored) && !is_file_pattern(values[first])) continue;
        auto const from = values.begin() + static_cast<std::ptrdiff_t>(first);
        auto const end = std::find_if(from, values.end(), [](std::string const& value) {
            return !is_data_file(value) && (value.find('=') == value.npos || value.find(' ') != value.npos);
        });
        words.insert(words.end(), from, end);
        values.erase(from, end);
    }
}

/// [DATABASE] COMMAND [ARGUMENT], or [DATABASE] FILE… [OPTION=VALUE…].
void sort_words(std::vector<std::string> words, invocation& asked) {
    arguments& given = asked.given;
    take_back_files(given.commands, words);
    take_back_files(given.files, words);
    std::error_code ignored;
    bool const has_work = asked.has_script() || asked.dump || asked.writes_header();
    bool const begins_with_command =
        !words.empty() && is_administration(words[0]) && !has_work && !fs::is_directory(words[0], ignored);
    if (!words.empty() && !begins_with_command && !is_data_file(words[0])) {
        given.where = words[0];
        words.erase(words.begin());
    }
    if (!words.empty() && is_administration(words[0])) {
        if (has_work)
            throw std::invalid_argument(words[0] + " cannot be used with -c, -f, --dump, --facts or --structs");
        check_administration(words);
        asked.administration = std::exchange(words, {});
    }
    for (std::string const& word : words) {
        if (is_data_file(word) && (word == "-" || fs::exists(word, ignored) || is_file_pattern(word)))
            asked.data_files.push_back(word);
        else if (!asked.data_files.empty() && word.find('=') != word.npos) asked.import_options.push_back(word);
        else if (has_data_ending(word) || has_sqlite_ending(word))
            throw std::invalid_argument("there is no file '" + word + "'");
        else
            throw std::invalid_argument(
                "'" + word +
                "' is neither a file of rows nor a command. The database comes first, and -f runs scripts; see --help");
    }
    if (!asked.table.empty() && asked.data_files.empty()) throw std::invalid_argument("--table needs a file to load");
    if (asked.watch_seconds > 0 && asked.administration.empty())
        throw std::invalid_argument("--watch needs a command such as top; for a statement there is \\watch");
    asked.database = find_address(given);
    if (!asked.data_files.empty() && asked.database->is_default && given.database.empty()) asked.database.reset();
    if (asked.database && asked.database->where == ":memory:" && !fs::is_directory(":memory:", ignored)) {
        if (!given.database.empty() || !asked.administration.empty())
            throw std::invalid_argument(
                ":memory: is a new database, so it takes neither -d nor a command such as status");
        asked.database.reset();
    }
    // A server writes its backup on its own machine, and takes no relative path.
    if (asked.administration.size() == 2 && asked.administration[0] == "backup" && !asked.database->is_server)
        asked.administration[1] = fs::absolute(asked.administration[1]).string();
}

/// `format` is the value of --format, or empty.
void choose_output_format(std::string const& format, invocation& asked) {
    asked.binary_output = find_binary_format(find_binary_format(format) ? format : file_ending(asked.output));
    asked.printing.format = find_format(format).value_or(format_of_file(asked.output));
    require_fitting_name(asked.output, asked.binary_output);
    if (asked.binary_output && (asked.dump || asked.writes_header() || !asked.administration.empty()))
        throw std::invalid_argument("only the rows of a query can be written as Parquet or as a workbook");
    if (asked.watch_seconds > 0 && compression_of_file(asked.output) != compression::none)
        throw std::invalid_argument("--watch never ends, so it cannot complete a compressed file");
    if (asked.binary_output && asked.output.empty()) asked.output = "/dev/stdout";
}

}  // namespace

std::optional<int> read_command_line(int argc, char** argv, invocation& asked) {
    CLI::App app{usage_head};
    app.allow_windows_style_options(false);  // A path may begin with a slash.
    arguments& given = asked.given;
    std::vector<std::string> words;
    std::string format;
    app.add_option(
        "where", words,
        "directory, postgresql:// URL, or \"host=… dbname=…\" (default: PGHOST, PGPORT, PGDATABASE or PGSERVICE, else "
        "postgresql://127.0.0.1:5432/postgres); then files or a command");
    app.add_option("-d,--database,--dbname", given.database,
                   "database in the directory or of the server (default: postgres)");
    app.set_help_flag("--help", "print this help and exit; so does -h without a host");
    auto const* const host = app.add_option("-h,--host", given.host, "host of the server, as in psql")->expected(0, 1);
    app.add_option("-p,--port", given.port, "port of the server");
    app.add_option("-U,--username", given.user, "role to log in as");
    add_key_options(app, asked.key);
    app.add_option("-c,--command", given.commands, "run a statement or \\command and exit; may be repeated")
        ->take_all();
    app.add_option("-f,--file", given.files, "run a file and exit; may be repeated, - is the standard input")
        ->take_all();
    app.add_option("--format", format,
                   "table, csv, tsv, spreadsheet, json, jsonl, markdown, html, unaligned, chart, parquet or xlsx")
        ->check([](std::string const& name) {
            return find_format(name) || find_binary_format(name)
                       ? ""
                       : name +
                             " not in {table,csv,json} or "
                             "{tsv,spreadsheet,jsonl,markdown,html,unaligned,chart,parquet,xlsx}";
        });
    for (auto const& flag : {std::pair<char const*, std::string>{"-A,--no-align", "unaligned"},
                             {"-H,--html", "html"},
                             {"--markdown", "markdown"},
                             {"--json", "json"},
                             {"--csv", "csv"}})
        app.add_flag_callback(
            flag.first, [&format, name = flag.second] { format = name; }, "same as --format " + flag.second);
    app.add_option("-F,--field-separator", asked.printing.field_separator, "field separator for unaligned output");
    app.add_option("-o,--output", asked.output,
                   "write results to a file; .csv, .tsv, .json, .jsonl, .md, .html, .parquet and .xlsx choose the "
                   "format, and .gz and .zst compress text");
    app.add_option("-v,--set", asked.variables, "NAME=VALUE, as \\set; may be repeated")->allow_extra_args(false);
    app.add_option("--table", asked.table, "load the files into this table, which is created if it does not exist");
    app.add_option("--watch", asked.watch_seconds,
                   "repeat status, top, slow, advise or cluster at this interval in seconds")
        ->check(CLI::Range(0.01, 86400.0));
    app.add_flag("-t,--tuples-only", asked.printing.tuples_only, "rows only: no headers, no counts");
    app.add_flag("-x,--expanded", asked.printing.expanded, "one line per column");
    app.add_flag("-q,--quiet", asked.quiet, "no command tags");
    app.add_flag_callback("--no-color", [] { color_choice = false; }, "use no colors at a terminal, as with NO_COLOR");
    app.add_flag("--dump", asked.dump, "write the whole database as SQL, to be loaded with -f, and exit");
    app.add_flag("--privileges", asked.with_privileges,
                 "include owners and privileges; their roles must exist where the dump is loaded")
        ->needs("--dump");
    auto* const facts =
        app.add_flag("--facts", asked.facts, "write the statistics as a C++ header for typed queries, and exit")
            ->excludes("--dump");
    app.add_flag("--structs", asked.structs, "write the tables as a C++ header for typed queries, and exit")
        ->excludes("--dump")
        ->excludes(facts);
    app.add_option("--namespace", asked.header_namespace,
                   "C++ namespace of the header that --facts or --structs writes")
        ->capture_default_str()
        ->check([](std::string const& name) { return std::string(is_identifier(name) ? "" : "not a C++ identifier"); });
    app.add_flag("--stop-on-error", asked.stop_on_error, "stop a script at its first error");
    app.set_version_flag("-V,--version", std::string("phantomsql (PhantomDB) ") + phantomdb::version_text);
    app.footer(
        "Exit status: 0 on success, 1 for invalid options, 2 if the connection is refused or lost, 3 after an "
        "error,\n4 if status, advise, check or cluster has something to report.");
    try {
        app.parse(argc, argv);
        if (host->count() > 0 && given.host.empty()) {
            std::cout << app.help();
            return 0;
        }
        if (app.count("--namespace") > 0 && !asked.writes_header())
            throw CLI::RequiresError("--namespace", "--facts or --structs");
        if (asked.structs && !is_declarable(asked.header_namespace))
            throw CLI::ValidationError("--namespace", "the name is reserved or may be a macro; choose another");
        sort_words(std::move(words), asked);
        choose_output_format(format, asked);
        return {};
    } catch (CLI::ParseError const& said) {
        if (app.exit(said) == 0) return 0;
    } catch (std::invalid_argument const& refused) {
        std::cerr << "phantomsql: " << refused.what() << "\n";
    } catch (command_error const& refused) {
        std::cerr << "phantomsql: " << refused.what() << "\n";
    }
    return static_cast<int>(outcome::misused);
}

}  // namespace phantomsql
