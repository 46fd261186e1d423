// Line editing, by GNU readline.

#include "line_editor.hpp"

#include "text_width.hpp"
#include "words.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <fcntl.h>
#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include <readline/history.h>
#include <readline/readline.h>

namespace phantomsql {
namespace {

constexpr int history_entries = 2000, news_interval_ms = 250;
constexpr char saved_line_end = '\x01';  // the file has an entry a line, as psql's

editor_hooks active_hooks;
int const interrupts = ::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
bool cut_short = false;

/// On whatever thread.
void on_interrupt(int) {
    std::uint64_t const one = 1;
    [[maybe_unused]] auto const written = ::write(interrupts, &one, sizeof one);
}

void show_news() {
    std::string const lines = active_hooks.news();
    if (lines.empty()) return;
    rl_clear_visible_line();
    std::fputs(lines.c_str(), stdout);
    rl_forced_update_display();
}

/// The next byte that is typed. An interrupt is looked at here alone, never amid readline's work: it leaves a search or a question
/// first, as ^G does, and then ends the line with nothing in it.
int next_byte(std::FILE* from) {
    for (;;) {
        pollfd waiting[]{{::fileno(from), POLLIN, 0}, {interrupts, POLLIN, 0}};
        if (!cut_short && ::poll(waiting, 2, news_interval_ms) < 0) {
            if (errno != EINTR) return EOF;
            rl_check_signals();  // the window has another size
            continue;
        }
        std::uint64_t count = 0;
        if (::read(interrupts, &count, sizeof count) > 0) cut_short = true;
        if (cut_short && !RL_ISSTATE(RL_STATE_READCMD)) return CTRL('G');
        if (cut_short) {
            rl_replace_line("", 0);
            return '\n';
        }
        if (waiting[0].revents == 0) {
            if (RL_ISSTATE(RL_STATE_READCMD)) show_news();
            continue;
        }
        unsigned char byte = 0;
        ssize_t const n = ::read(waiting[0].fd, &byte, 1);
        if (n == 1) return byte;
        if (n == 0 || errno != EINTR) return EOF;
    }
}

std::string common_beginning(std::vector<std::string> const& words) {
    std::string const& first = words[0];
    auto end = first.end();
    for (std::string const& word : words) end = std::mismatch(first.begin(), end, word.begin(), word.end()).first;
    while (end != first.begin() && end != first.end() && (*end & 0xc0) == 0x80) --end;
    return {first.begin(), end};
}

void list_choices(std::vector<std::string> words) {
    char no_prefix[] = "";
    std::vector<char*> list{no_prefix};
    std::size_t widest = 0;
    for (std::string& word : words) {
        word = on_one_line(word);
        widest = std::max(widest, display_width(word));
        list.push_back(word.data());
    }
    list.push_back(nullptr);
    rl_display_match_list(list.data(), static_cast<int>(words.size()), static_cast<int>(widest));
    rl_forced_update_display();
}

/// In the place of readline's completion, which has its own idea of where a word begins.
int on_tab(int, int) {
    std::string const line(rl_line_buffer, static_cast<std::size_t>(rl_end));
    auto const cursor = static_cast<std::size_t>(rl_point);
    if (trimmed(line.substr(0, cursor)).empty()) {
        rl_insert_text("    ");
        return 0;
    }
    line_choices const choices = active_hooks.complete(line, cursor);
    if (choices.words.empty()) return rl_ding();
    std::string text = common_beginning(choices.words);
    if (choices.words.size() == 1) {
        if (choices.adds_blank && cursor == line.size()) text += ' ';
    } else if (text.size() <= cursor - choices.from) {
        text = choices.favourite;
    }
    if (text.empty()) {
        list_choices(choices.words);
        return 0;
    }
    rl_delete_text(static_cast<int>(choices.from), rl_point);
    rl_point = static_cast<int>(choices.from);
    rl_insert_text(text.c_str());
    return 0;
}

bool may_hold_password(std::string const& statement) {
    std::string const text = lowered(statement);
    return text.find_first_of("'$", text.find("password")) != text.npos;
}

}  // namespace

line_editor::line_editor(std::string history_file, editor_hooks hooks) : history_file_(std::move(history_file)) {
    active_hooks = std::move(hooks);
    rl_readline_name = "phantomsql";
    rl_bind_key_in_map('\t', on_tab, emacs_standard_keymap);
    rl_bind_key_in_map('\t', on_tab, vi_insertion_keymap);
    rl_sort_completion_matches = 0;
    rl_catch_signals = 0;
    rl_getc_function = next_byte;
    if (!history_file_.empty()) read_history(history_file_.c_str());
    stifle_history(history_entries);
    for (int entry = 0; entry < history_length; ++entry) {
        char* const text = history_list()[entry]->line;
        std::replace(text, text + std::strlen(text), saved_line_end, '\n');
    }
}

line_editor::~line_editor() {
    if (!history_file_.empty()) history_truncate_file(history_file_.c_str(), history_entries);
}

std::optional<std::string> line_editor::read(std::string const& prompt) {
    interrupted_ = cut_short = false;
    std::uint64_t late = 0;  // what came for the line before
    while (::read(interrupts, &late, sizeof late) > 0) {
    }
    struct sigaction mine{}, before{};
    mine.sa_handler = on_interrupt;
    sigaction(SIGINT, &mine, &before);
    char* line = readline(prompt.c_str());
    sigaction(SIGINT, &before, nullptr);
    interrupted_ = cut_short;
    if (line == nullptr) return std::nullopt;
    std::string made(interrupted_ ? "" : line);
    std::free(line);
    return made;
}

void line_editor::remember(std::string const& statement) {
    if (statement.empty()) return;
    HIST_ENTRY const* last = history_length > 0 ? history_get(history_base + history_length - 1) : nullptr;
    if (last != nullptr && statement == last->line) return;
    add_history(statement.c_str());
    if (history_file_.empty() || may_hold_password(statement)) return;
    // Appended, so that shells side by side keep each other's entries.
    int const file = ::open(history_file_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (file < 0) return;
    std::string entry = statement + '\n';
    std::replace(entry.begin(), entry.end() - 1, '\n', saved_line_end);
    [[maybe_unused]] auto const written = ::write(file, entry.data(), entry.size());
    ::close(file);
}

std::string line_editor::history() {
    std::string text;
    for (int entry = 0; entry < history_length; ++entry) text.append(history_list()[entry]->line).append("\n");
    return text;
}

}  // namespace phantomsql
