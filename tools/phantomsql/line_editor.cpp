// Line editing with libedit. The library calls plain functions, so the state that they share is global.

#include "line_editor.hpp"

#include "colors.hpp"
#include "highlighting.hpp"
#include "history_file.hpp"
#include "outside.hpp"
#include "platform.hpp"
#include "text_width.hpp"
#include "words.hpp"

#include <phantomdb/env/doorbell.hpp>

#include <histedit.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cwchar>
#include <new>

namespace phantomsql {
namespace {

constexpr int history_entries = 2000, news_interval_ms = 250;

struct editor_state {
    EditLine* editor = nullptr;
    History* entries = nullptr;
    editor_hooks hooks;
    std::string prompt;
    std::size_t columns = 0;      ///< The width of the screen when the line was last drawn.
    bool has_escapes = false;     ///< Whether the terminal understands ANSI escape sequences.
    bool is_interrupted = false;  ///< Whether Ctrl-C was pressed during this line.
    bool is_pasting = false;
} editing;

phantomdb::env::doorbell const interrupts;

/// This handler may run on any thread.
void on_interrupt(int) { interrupts.ring(); }

char* current_prompt(EditLine*) { return editing.prompt.data(); }

/// Returns how many rows of the screen lie between the prompt and the cursor.
std::size_t rows_above_cursor() {
    LineInfoW const* const line = el_wline(editing.editor);
    std::size_t const columns = editing.columns > 0 ? editing.columns : 80, prompt = display_width(editing.prompt);
    std::size_t rows = prompt / columns, column = prompt % columns;
    for (wchar_t const c : std::wstring_view(line->buffer, line->cursor)) {
        int const printed = ::wcwidth(c);
        // libedit shows a control character as ^X.
        std::size_t const width = c == L'\t' ? 8 - column % 8 : printed < 0 ? 2 : static_cast<std::size_t>(printed);
        column += width;
        if (c != L'\n' && column < columns) continue;
        ++rows;
        column = c != L'\n' && column > columns ? width : 0;
    }
    return rows;
}

/// Colors the prompt and the line that libedit has drawn.
void paint_line() {
    screen_size const size = screen();
    int is_editing = 0;
    el_get(editing.editor, EL_EDITMODE, &is_editing);
    if (!has_color(STDOUT_FILENO) || is_editing == 0 || size.columns != editing.columns) return;
    LineInfo const* const info = el_line(editing.editor);
    std::string const typed(info->buffer, info->lastchar);
    drawn_line line{editing.prompt + typed, editing.hooks.highlight(typed),
                    editing.prompt.size() + static_cast<std::size_t>(info->cursor - info->buffer), size.rows,
                    size.columns};
    line.styles.insert(line.styles.begin(), editing.prompt.size(),
                       editing.prompt.ends_with("!> ") ? style::error : style::strong);
    std::fputs(repainted(line).c_str(), stdout);
    std::fflush(stdout);
}

/// `paint_line` needs the prompt in the first column. These spaces wrap only if the cursor is in another one.
void start_in_first_column() {
    if (has_color(STDOUT_FILENO)) std::fputs((std::string(editing.columns, ' ') + "\r\033[K").c_str(), stdout);
}

/// Prints whole lines, and draws the prompt and the edited line again below them.
void print_above_prompt(std::string const& lines) {
    std::string erase = "\n";
    if (editing.has_escapes) {
        std::size_t const rows = rows_above_cursor();
        erase = rows > 0 ? "\r\033[" + std::to_string(rows) + "A\033[J" : "\r\033[J";
    }
    std::fputs((erase + lines).c_str(), stdout);
    el_set(editing.editor, EL_REFRESH);
    paint_line();
}

void update_idle_screen() {
    if (std::size_t const columns = screen().columns; columns != editing.columns) {
        editing.columns = columns;
        el_resize(editing.editor);
        print_above_prompt({});
    }
    if (std::string const lines = editing.hooks.news(); !lines.empty()) print_above_prompt(lines);
}

/// Waits for a character. Returns 1, or 0 at the end of the input, or -1 after an error. After Ctrl-C it returns line ends, which
/// first end a search or a key sequence and then the line.
int read_character(EditLine* editor, wchar_t* character) {
    // While more input is waiting, only the end of a line is worth painting.
    pollfd input{STDIN_FILENO, POLLIN, 0};
    bool const is_painted = !editing.is_interrupted && ::poll(&input, 1, 0) == 0;
    if (is_painted) paint_line();
    for (std::mbstate_t state{};;) {
        pollfd waiting[]{{STDIN_FILENO, POLLIN, 0}, {interrupts.descriptor(), POLLIN, 0}};
        if (!editing.is_interrupted && ::poll(waiting, 2, news_interval_ms) < 0 && errno != EINTR) return -1;
        if (interrupts.clear()) editing.is_interrupted = true;
        if (editing.is_interrupted) {
            *character = L'\n';
            return 1;
        }
        if (waiting[0].revents == 0) {
            update_idle_screen();
            continue;
        }
        char byte = 0;
        ssize_t const count = ::read(STDIN_FILENO, &byte, 1);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) return static_cast<int>(count);
        if (!is_painted && !editing.is_pasting && (byte == '\n' || byte == '\r')) paint_line();
        constexpr auto invalid = static_cast<std::size_t>(-1), incomplete = static_cast<std::size_t>(-2);
        std::size_t result = std::mbrtowc(character, &byte, 1, &state);
        if (result == invalid) {  // The byte may still begin the next character.
            el_beep(editor);
            state = {};
            result = std::mbrtowc(character, &byte, 1, &state);
        }
        if (result == invalid) state = {};
        else if (result != incomplete) return 1;
    }
}

std::string common_beginning(std::vector<std::string> const& words) {
    std::string const& first = words[0];
    auto end = first.end();
    for (std::string const& word : words) end = std::mismatch(first.begin(), end, word.begin(), word.end()).first;
    while (end != first.begin() && end != first.end() && (*end & 0xc0) == 0x80) --end;
    return {first.begin(), end};
}

/// Lays the words out in columns, from top to bottom. A list that is longer than the screen is cut.
std::string choice_table(std::vector<std::string> words) {
    screen_size const size = screen();
    std::size_t width = 0;
    for (std::string& word : words) {
        word = on_one_line(word);
        width = std::max(width, display_width(word) + 2);
    }
    std::size_t const columns = std::max<std::size_t>((size.columns > 0 ? size.columns : 80) / width, 1);
    std::size_t const shown = std::min(words.size(), columns * (size.rows > 3 ? size.rows - 3 : 20));
    std::size_t const rows = (shown + columns - 1) / columns;
    std::string table;
    for (std::size_t row = 0; row < rows; ++row) {
        for (std::size_t at = row; at < shown; at += rows)
            table += at + rows < shown ? padded(words[at], width, false) : words[at] + "\n";
    }
    if (shown < words.size()) table += "(" + std::to_string(words.size() - shown) + " more)\n";
    return table;
}

unsigned char on_tab(EditLine* editor, std::wint_t) {
    LineInfo const* const info = el_line(editor);
    std::string const line(info->buffer, info->lastchar);
    auto const cursor = static_cast<std::size_t>(info->cursor - info->buffer);
    if (trimmed(line.substr(0, cursor)).empty()) {
        el_insertstr(editor, "    ");
        return CC_REFRESH;
    }
    line_choices const choices = editing.hooks.complete(line, cursor);
    if (choices.words.empty()) return CC_REFRESH_BEEP;
    std::string text = common_beginning(choices.words);
    if (choices.words.size() == 1) {
        if (choices.adds_blank && cursor == line.size()) text += ' ';
    } else if (text.size() <= cursor - choices.from) {
        text = choices.favourite;
    }
    if (text.empty()) {
        print_above_prompt(choice_table(choices.words));
        return CC_NORM;
    }
    std::string const replaced = line.substr(choices.from, cursor - choices.from);
    el_deletestr(editor, static_cast<int>(std::mbstowcs(nullptr, replaced.c_str(), 0)));
    el_insertstr(editor, text.c_str());
    return CC_REFRESH;
}

/// Inserts a bracketed paste as it is. Otherwise a pasted tab would complete a word, and so change the statement.
unsigned char on_paste(EditLine* editor, std::wint_t) {
    constexpr std::wstring_view end_mark = L"\033[201~";
    std::wstring text;
    editing.is_pasting = true;
    for (wchar_t c = 0, previous = 0; !text.ends_with(end_mark); previous = c) {
        if (el_wgetc(editor, &c) != 1 || editing.is_interrupted) break;
        if (c != L'\n' || previous != L'\r') text += c == L'\r' ? L'\n' : c;
    }
    editing.is_pasting = false;
    if (!text.ends_with(end_mark)) return CC_NORM;
    text.resize(text.size() - end_mark.size());
    el_winsertstr(editor, text.c_str());
    return CC_REFRESH;
}

void set_bracketed_paste(bool is_on) {
    if (editing.has_escapes) std::fputs(is_on ? "\033[?2004h" : "\033[?2004l", stdout);
    std::fflush(stdout);
}

void bind_keys(EditLine* editor) {
    // These keys do what they do in bash and psql. ~/.editrc can change them.
    constexpr char const* bindings[][2] = {{"^R", "em-inc-search-prev"}, {"^W", "ed-delete-prev-word"},
                                           {"^U", "vi-kill-line-prev"},  {"\\e[3~", "ed-delete-next-char"},
                                           {"\\e[1~", "ed-move-to-beg"}, {"\\e[4~", "ed-move-to-end"},
                                           {"\\e[1;5D", "ed-prev-word"}, {"\\e[1;5C", "em-next-word"}};
    el_set(editor, EL_EDITOR, "emacs");
    for (auto const& [key, command] : bindings) el_set(editor, EL_BIND, key, command, nullptr);
    // The wide interface keeps these names without copying them.
    el_wset(editor, EL_ADDFN, L"sql-complete", L"Complete a word", on_tab);
    el_wset(editor, EL_ADDFN, L"sql-paste", L"Insert pasted text", on_paste);
    el_source(editor, nullptr);
    // These come last, because `bind -v` in that file resets all keys.
    el_set(editor, EL_BIND, "^I", "sql-complete", nullptr);
    el_set(editor, EL_BIND, "\\e[200~", "sql-paste", nullptr);
}

bool may_hold_password(std::string const& statement) {
    std::string const text = lowered(statement);
    return text.find_first_of("'$", text.find("password")) != text.npos;
}

}  // namespace

line_editor::line_editor(std::string history_file, editor_hooks hooks) : history_file_(std::move(history_file)) {
    editing.has_escapes = platform::has_escapes(STDOUT_FILENO);
    editing.hooks = std::move(hooks);
    editing.editor = el_init("phantomsql", stdin, stdout, stderr);
    editing.entries = history_init();
    if (editing.editor == nullptr || editing.entries == nullptr) throw std::bad_alloc();
    HistEvent event{};
    ::history(editing.entries, &event, H_SETSIZE, history_entries);
    for (std::string const& entry : read_history_file(history_file_))
        ::history(editing.entries, &event, H_ENTER, entry.c_str());
    el_set(editing.editor, EL_HIST, ::history, editing.entries);
    el_set(editing.editor, EL_PROMPT, current_prompt);
    el_wset(editing.editor, EL_GETCFN, read_character);
    // libedit loses text on wrapped lines when it has the terminal insert characters. Without these it writes them again.
    for (char const* const capability : {"IC", "ic", "im"}) el_set(editing.editor, EL_SETTC, capability, "", nullptr);
    bind_keys(editing.editor);
}

line_editor::~line_editor() {
    el_end(editing.editor);
    history_end(editing.entries);
    editing = {};
    trim_history_file(history_file_, history_entries);
}

std::optional<std::string> line_editor::read(std::string const& prompt) {
    interrupts.clear();  // This one was meant for the previous line.
    editing.is_interrupted = false;
    editing.prompt = prompt;
    editing.columns = screen().columns;
    struct sigaction mine{}, before{};
    mine.sa_handler = on_interrupt;
    sigaction(SIGINT, &mine, &before);
    // Raw mode begins before the prompt is shown, so that the terminal neither echoes nor interprets a key typed right after it.
    el_set(editing.editor, EL_PREP_TERM, 1);
    start_in_first_column();
    set_bracketed_paste(true);
    int length = 0;
    char const* const typed = el_gets(editing.editor, &length);
    set_bracketed_paste(false);
    sigaction(SIGINT, &before, nullptr);
    interrupted_ = editing.is_interrupted;
    if (interrupted_) return std::string();
    if (typed == nullptr) return std::nullopt;
    std::string line = typed;
    if (line.ends_with('\n')) line.pop_back();
    return line;
}

void line_editor::remember(std::string const& statement) {
    HistEvent event{};
    if (statement.empty() || (::history(editing.entries, &event, H_FIRST) == 0 && statement == event.str)) return;
    ::history(editing.entries, &event, H_ENTER, statement.c_str());
    if (!may_hold_password(statement)) append_to_history_file(history_file_, statement);
}

bool line_editor::completes() { return true; }

std::string line_editor::history() {
    std::string text;
    if (editing.entries == nullptr) return text;
    HistEvent event{};
    for (int step = H_LAST; ::history(editing.entries, &event, step) == 0; step = H_PREV)
        text.append(event.str).append("\n");
    return text;
}

}  // namespace phantomsql
