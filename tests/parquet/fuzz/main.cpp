/// @file Mutates Parquet files, and checks that the reader refuses each result or returns valid values.
///
///     parquet_fuzz FIRST_SEED COUNT FILE...
///
/// The rows of each accepted file also go through the writer, and must be read back as equal values. A failure prints
/// its seed, which repeats the case with the same files. tests/parquet/fuzzing.py generates the files.
#include <phantomdb/formats/parquet/reader.hpp>
#include <phantomdb/formats/parquet/writer.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/validity.hpp>

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <random>
#include <stdexcept>
#include <string>
#include <vector>

// Sanitizers call this hook. They reserve much address space, so they get their own limit instead of RLIMIT_AS.
extern "C" char const* __asan_default_options() {  // NOLINT(bugprone-reserved-identifier)
    return "max_allocation_size_mb=256:abort_on_error=1";
}
extern "C" [[gnu::weak]] void __sanitizer_set_report_path(char const*);  // NOLINT(bugprone-reserved-identifier)

namespace {

using namespace phantomdb;
using namespace phantomdb::formats;

constexpr std::size_t max_checked_rows = 5000;
constexpr unsigned seconds_for_a_case = 60;
constexpr rlim_t max_address_space = rlim_t{512} << 20;

std::array<char, 64> failure_line{};

void report_signal(int number) {
    [[maybe_unused]] auto const written = ::write(STDERR_FILENO, failure_line.data(), std::strlen(failure_line.data()));
    std::signal(number, SIG_DFL);
    std::raise(number);
}

void require(bool condition, std::string const& problem) {
    if (!condition) throw std::logic_error(problem);
}

/// The source copies, so that a sanitizer notices values that outlive their buffer.
class copying_source final : public byte_source {
public:
    explicit copying_source(std::string bytes) : bytes_(std::move(bytes)) {}
    std::uint64_t size() const override { return bytes_.size(); }

private:
    std::string_view read_within(std::uint64_t offset, std::size_t count, std::string& buffer) const override {
        std::string(bytes_, static_cast<std::size_t>(offset), count).swap(buffer);
        return buffer;
    }

    std::string bytes_;
};

class mutator {
public:
    explicit mutator(std::uint64_t seed) : random_(seed) {}

    std::size_t below(std::size_t limit) { return static_cast<std::size_t>(random_() % limit); }

    /// Changes the pages or the footer, and usually keeps the trailer valid so that the reader gets past it.
    std::string mutate(std::string const& file) {
        std::uint32_t footer_size = 0;
        std::memcpy(&footer_size, &file[file.size() - 8], sizeof footer_size);
        std::string pages = file.substr(0, file.size() - 8 - footer_size);
        std::string footer = file.substr(pages.size(), footer_size);
        for (std::size_t edits = 1 + below(3); edits > 0; --edits) {
            if (below(3) == 0) edit(footer, true);
            else edit(pages, below(8) == 0);
        }
        footer_size = static_cast<std::uint32_t>(footer.size());
        std::string result = pages + footer;
        result.append(reinterpret_cast<char const*>(&footer_size), sizeof footer_size).append("PAR1");
        if (below(50) == 0) edit(result, true);
        if (below(100) == 0) result.resize(below(result.size()));
        return result;
    }

private:
    std::string extreme_varint() {
        std::string bytes;
        std::uint64_t number = (std::uint64_t{1} << below(64)) - below(3);
        for (; number >= 0x80; number >>= 7) bytes += static_cast<char>(number | 0x80);
        return bytes + static_cast<char>(number);
    }

    void edit(std::string& bytes, bool may_resize) {
        if (bytes.size() < 2) return;
        std::size_t const position = below(bytes.size());
        auto const replace = [&](std::string const& text) {
            bytes.replace(position, may_resize ? below(3) : text.size(), text);
        };
        char& byte = bytes[position];
        switch (below(8)) {
            case 0: byte = static_cast<char>(byte ^ 1 << below(8)); break;
            case 1: byte = static_cast<char>(random_()); break;
            case 2:
                byte = static_cast<char>(byte + (below(2) == 0 ? 2 : -2));
                break;  // A zigzag number changes by one.
            case 3: byte = static_cast<char>(below(24)); break;
            case 4: replace(extreme_varint()); break;
            case 5: replace(std::string(1 + below(8), "\x00\x7f\x80\xff"[below(4)])); break;
            case 6: replace(bytes.substr(below(bytes.size()), 1 + below(32))); break;
            default: replace(may_resize ? "" : "\xff\xff\xff\x7f");
        }
    }

    std::mt19937_64 random_;
};

/// Returns the text of a value, after checking that SQL reads that text as the same value of the type.
std::string checked_text(sql_type type, nullable_datum const& entry) {
    if (entry.null) return "NULL";
    arena memory;
    require_valid(type.id, entry.value);
    std::string const text = to_text(type, entry.value);
    require(to_text(type, parse_text(type, text, memory, {})) == text, "a value does not suit its type: " + text);
    return "'" + text;
}

/// The writer may choose another type, such as text, so the value is first read as the original type.
std::string text_as(sql_type original, sql_type type, nullable_datum const& entry) {
    if (entry.null) return "NULL";
    arena memory;
    std::string const text = to_text(type, entry.value);
    return "'" + to_text(original, parse_text(original, text, memory, {}));
}

struct rewritten_file {
    std::vector<std::vector<std::string>> rows;
    std::string bytes;
};

/// Only the errors of the reader leave this function as `error`.
rewritten_file read_and_rewrite(table_reader& reader) {
    rewritten_file result;
    parquet_writer writer(reader.columns(), [&](std::string_view bytes) { result.bytes += bytes; });
    for (auto row = reader.next_row(); !row.empty() && result.rows.size() < max_checked_rows; row = reader.next_row()) {
        auto& texts = result.rows.emplace_back();
        try {
            for (std::size_t i = 0; i < row.size(); ++i)
                texts.push_back(checked_text(reader.columns()[i].type, row[i]));
            writer.add_row(row);
        } catch (error const& failure) {
            throw std::logic_error("the reader returned an invalid value: " + failure.message);
        }
    }
    require(result.rows.size() == std::min<std::uint64_t>(reader.row_count(), max_checked_rows),
            "the row count is wrong");
    try {
        writer.finish();
    } catch (error const& failure) {
        require(failure.code == errc::datetime_field_overflow, "the writer failed: " + failure.message);
        throw;
    }
    return result;
}

void require_same_rows(rewritten_file const& file, std::vector<file_column> const& columns) {
    auto const reader = open_parquet(std::make_shared<copying_source>(file.bytes));
    for (std::vector<std::string> const& texts : file.rows) {
        auto const row = reader->next_row();
        require(row.size() == texts.size(), "the written file lacks a row");
        for (std::size_t i = 0; i < row.size(); ++i) {
            std::string const text = text_as(columns[i].type, reader->columns()[i].type, row[i]);
            require(text == texts[i], "the writer changed " + texts[i] + " to " + text);
        }
    }
    require(reader->next_row().empty(), "the written file has an extra row");
}

/// Returns "accepted", or the SQLSTATE with which the file was refused.
std::string check_file(std::string const& bytes, mutator& random) {
    std::unique_ptr<table_reader> reader;
    rewritten_file rewritten;
    try {
        reader = open_parquet(std::make_shared<copying_source>(bytes));
        std::vector<bool> wanted;
        for (file_column const& column : reader->columns()) {
            require(find_invalid_utf8(column.name) == std::string::npos, "a name is not UTF-8");
            wanted.push_back(random.below(8) != 0);
        }
        if (random.below(4) == 0) {
            reader->next_row();
            reader->rewind(wanted);
        }
        rewritten = read_and_rewrite(*reader);
    } catch (error const& failure) {
        require(find_invalid_utf8(failure.message) == std::string::npos, "a message is not UTF-8");
        return std::string(failure.code.view());
    }
    require_same_rows(rewritten, reader->columns());
    return "accepted";
}

void run(std::uint64_t first_seed, std::uint64_t count, std::vector<std::string> const& files) {
    mutator control(0);
    for (std::string const& file : files) require(check_file(file, control) == "accepted", "an intact file is refused");
    std::map<std::string, std::uint64_t> outcomes;
    for (std::uint64_t seed = first_seed; seed < first_seed + count; ++seed) {
        std::snprintf(failure_line.data(), failure_line.size(), "seed %s failed\n", std::to_string(seed).c_str());
        ::alarm(seconds_for_a_case);
        mutator random(seed);
        std::string const bytes = random.mutate(files[random.below(files.size())]);
        ++outcomes[check_file(bytes, random)];
        if ((seed - first_seed + 1) % 100'000 == 0) std::cerr << seed - first_seed + 1 << " cases\n";
    }
    for (auto const& [outcome, cases] : outcomes) std::cout << outcome << ' ' << cases << '\n';
}

}  // namespace

int main(int argc, char** argv) try {
    if (argc < 4) throw std::invalid_argument("usage: parquet_fuzz FIRST_SEED COUNT FILE...");
    rlimit const limit{max_address_space, max_address_space};
    if (__sanitizer_set_report_path == nullptr) ::setrlimit(RLIMIT_AS, &limit);
    for (int const number : {SIGABRT, SIGALRM, SIGFPE, SIGILL}) std::signal(number, report_signal);
    if (__sanitizer_set_report_path == nullptr) std::signal(SIGSEGV, report_signal);
    std::vector<std::string> files;
    for (int i = 3; i < argc; ++i) {
        std::ifstream in(argv[i], std::ios::binary);
        files.emplace_back(std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>());
    }
    run(std::stoull(argv[1]), std::stoull(argv[2]), files);
    return 0;
} catch (std::exception const& failure) {
    std::cerr << failure_line.data() << failure.what() << '\n';
    return 1;
}
