#include "outside.hpp"

#include "output_file.hpp"
#include "platform.hpp"
#include "typed_copy.hpp"
#include "words.hpp"

#include <phantomdb/env/clocks.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <memory>
#include <thread>
#include <utility>

namespace phantomsql {
namespace {

struct file_closer {
    void operator()(std::FILE* file) const { std::fclose(file); }
};

std::string rest_of(std::FILE* file, std::size_t expected_size = 0) {
    std::string bytes;
    bytes.reserve(expected_size);
    char piece[65536];
    while (std::size_t const size = std::fread(piece, 1, sizeof piece, file)) bytes.append(piece, size);
    return bytes;
}

std::string from_environment(std::initializer_list<char const*> names, char const* otherwise) {
    for (char const* const name : names) {
        if (char const* const value = std::getenv(name)) return trimmed(value);
    }
    return otherwise;
}

}  // namespace

bool open_file(std::ifstream& in, std::string const& path) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(path, ignored)) in.open(path, std::ios::binary);
    return in.is_open();
}

std::string contents_of(std::string const& path) {
    if (path == "-") return rest_of(stdin);
    std::error_code unknown;
    auto const size = std::filesystem::file_size(path, unknown);
    std::unique_ptr<std::FILE, file_closer> const file(platform::open_stream(path, /*writes=*/false));
    std::string bytes = file ? rest_of(file.get(), unknown ? 0 : size) : "";
    if (!file || std::ferror(file.get()) != 0)
        throw command_error("cannot read '" + path + "': " + std::strerror(errno));
    return bytes;
}

int run_program(std::string const& line) {
    std::fflush(nullptr);
    int const status = platform::run_command(line);
    if (status == -1) throw command_error(std::string("cannot start the command: ") + std::strerror(errno));
    return status;
}

std::string output_of(std::string const& line) {
    std::fflush(nullptr);
    std::FILE* const program = platform::open_command(line, /*writes_to_it=*/false);
    if (program == nullptr) throw command_error(std::string("cannot start the command: ") + std::strerror(errno));
    std::string text = rest_of(program);
    pclose(program);
    if (text.ends_with('\n')) text.pop_back();
    return text;
}

void edit_file(std::string const& path) {
    std::string const editor = from_environment({"PHANTOMSQL_EDITOR", "VISUAL", "EDITOR"}, platform::default_editor);
    if (editor.empty() || run_program(editor + " " + platform::command_word(path)) != 0)
        throw command_error("the editor '" + editor + "' failed, so nothing is run");
}

std::string edited(std::string const& text) {
    struct draft_file {
        std::string path = unused_name_in(temporary_directory(), "phantomsql.", ".sql");
        ~draft_file() { std::remove(path.c_str()); }
    } draft;
    int const descriptor = platform::open_descriptor(draft.path, O_CREAT | O_EXCL | O_WRONLY, 0600);
    if (descriptor < 0) throw command_error("cannot write '" + draft.path + "': " + std::strerror(errno));
    ::close(descriptor);
    output_file file(draft.path);
    file.write(text);
    file.close();
    edit_file(draft.path);
    return contents_of(draft.path);
}

std::string const& pager_command() {
    static std::string const command = [] {
        std::string const line = from_environment({"PHANTOMSQL_PAGER", "PAGER"},
                                                  from_environment({"TERM"}, "dumb") == "dumb" ? "" : default_pager);
        return line.empty() || !platform::is_installed(line.substr(0, line.find(' '))) ? std::string() : line;
    }();
    return command;
}

bool pause_for(double seconds) {
    // In slices, as the signal may come on another thread.
    for (; seconds > 0 && !was_interrupted; seconds -= 0.05)
        std::this_thread::sleep_for(std::chrono::duration<double>(std::min(seconds, 0.05)));
    return !was_interrupted;
}

bool ask_user(std::string const& question, std::string& answer) {
    typed_copy::begin();
    std::fputs(question.c_str(), stdout);
    std::fflush(stdout);
    bool const has_answer = typed_copy::read_line(answer) == typed_copy::outcome::line;
    typed_copy::end();
    if (!has_answer) std::puts("");
    answer = trimmed(answer);
    return has_answer;
}

std::string time_now() {
    std::tm const now = phantomdb::env::local_calendar_time(std::time(nullptr));
    char text[32];
    return {text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &now)};
}

}  // namespace phantomsql
