// The first half of this file is for Windows, and the second half is for POSIX systems.

#include "platform.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <string_view>

#if defined(_WIN32)

#include <phantomdb/env/windows.hpp>
#include <phantomdb/env/windows/standard_streams.hpp>

#include <unicode/uchar.h>

#include <bit>
#include <system_error>
#include <vector>

namespace phantomsql::platform {
namespace {

namespace windows = phantomdb::env::detail;

std::atomic<bool> is_input_interrupted = false;
std::atomic<void (*)(int)> interrupt_handler = nullptr;
std::atomic<bool> is_running_command = false;
std::atomic<unsigned> read_phase = 0;  // It counts the starts and ends of console reads, so it is odd during one.

HANDLE handle_of(int descriptor) { return std::bit_cast<HANDLE>(::_get_osfhandle(descriptor)); }

std::wstring name_of(int descriptor) {
    return windows::text_of_call(
        [&](wchar_t* into, DWORD size) { return ::GetFinalPathNameByHandleW(handle_of(descriptor), into, size, 0); });
}

/// Returns an empty name for an invalid path, so that the call that uses it fails.
std::wstring name_of(std::string const& path) {
    try {
        return windows::system_name(path);
    } catch (phantomdb::error const&) {
        return {};
    }
}

int fail_with_errno() {
    DWORD const code = ::GetLastError();
    auto const condition = std::system_category().default_error_condition(static_cast<int>(code));
    errno = condition.category() == std::generic_category() ? condition.value() : EIO;
    if (windows::is_missing(code)) errno = ENOENT;
    if (code == ERROR_NO_DATA || code == ERROR_BROKEN_PIPE) errno = EPIPE;
    return -1;
}

/// cmd.exe removes the first and the last quote of a line.
std::string for_cmd(std::string const& line) { return '"' + line + '"'; }

}  // namespace

void prepare_process() {
    phantomdb::env::prepare_standard_streams();
    for (int const descriptor : {STDOUT_FILENO, STDERR_FILENO}) {
        if (DWORD mode = 0; ::GetConsoleMode(handle_of(descriptor), &mode))
            ::SetConsoleMode(handle_of(descriptor), mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
    }
}

char const* home_directory() { return std::getenv("USERPROFILE"); }

bool is_terminal(int descriptor) {
    DWORD mode = 0;
    return ::GetConsoleMode(handle_of(descriptor), &mode) != 0;
}

bool has_escapes(int descriptor) {
    DWORD mode = 0;
    return ::GetConsoleMode(handle_of(descriptor), &mode) && (mode & ENABLE_VIRTUAL_TERMINAL_PROCESSING) != 0;
}

screen_size screen_of(int descriptor) {
    CONSOLE_SCREEN_BUFFER_INFO screen{};
    if (!::GetConsoleScreenBufferInfo(handle_of(descriptor), &screen)) return {};
    SMALL_RECT const window = screen.srWindow;
    return {static_cast<std::size_t>(window.Bottom - window.Top) + 1,
            static_cast<std::size_t>(window.Right - window.Left) + 1};
}

int character_width(char32_t character) {
    auto const c = static_cast<UChar32>(character);
    auto const category = U_GET_GC_MASK(c);
    if ((category & (U_GC_CC_MASK | U_GC_CN_MASK | U_GC_ZL_MASK | U_GC_ZP_MASK)) != 0) return -1;
    if (character == U'\u00ad') return 1;  // Terminals show the soft hyphen.
    if ((category & (U_GC_MN_MASK | U_GC_ME_MASK | U_GC_CF_MASK)) != 0) return 0;
    auto const width = u_getIntPropertyValue(c, UCHAR_EAST_ASIAN_WIDTH);
    return width == U_EA_WIDE || width == U_EA_FULLWIDTH ? 2 : 1;
}

std::string ask_password(std::string const& prompt) {
    DWORD mode = 0;
    ::GetConsoleMode(handle_of(STDIN_FILENO), &mode);
    ::SetConsoleMode(handle_of(STDIN_FILENO), mode & ~ENABLE_ECHO_INPUT);
    // Otherwise Ctrl-C would end the process while the echo is off.
    PHANDLER_ROUTINE const ignore_ctrl_c = [](DWORD event) -> BOOL { return event == CTRL_C_EVENT; };
    ::SetConsoleCtrlHandler(ignore_ctrl_c, TRUE);
    std::fputs(prompt.c_str(), stderr);
    std::string password;
    begin_typed_input();
    if (read_typed_line(password) == typed_input::line) password.pop_back();
    ::SetConsoleMode(handle_of(STDIN_FILENO), mode);
    ::SetConsoleCtrlHandler(ignore_ctrl_c, FALSE);
    std::fputs("\n", stderr);
    return password;
}

void discard_typed_input() { ::FlushConsoleInputBuffer(handle_of(STDIN_FILENO)); }

void set_interrupt_handler(void (*handler)(int)) {
    auto const on_event = [](DWORD event) -> BOOL {
        if (event != CTRL_C_EVENT) return FALSE;
        if (!is_running_command) interrupt_handler.load()(0);
        return TRUE;
    };
    if (interrupt_handler.exchange(handler) == nullptr) ::SetConsoleCtrlHandler(on_event, TRUE);
}

void begin_typed_input() { is_input_interrupted = false; }

typed_input read_typed_line(std::string& line) {
    constexpr wchar_t ctrl_z = 0x1a;
    std::fflush(stdout);
    line.clear();
    std::wstring text;
    while (!text.ends_with(L'\n')) {
        if (is_input_interrupted) return typed_input::interrupted;
        std::wstring piece(16384, L'\0');  // The console accepts no longer line than this.
        DWORD size = 0;
        ++read_phase;
        bool const has_read = ::ReadConsoleW(handle_of(STDIN_FILENO), piece.data(), static_cast<DWORD>(piece.size()),
                                             &size, nullptr) != 0;
        ++read_phase;
        if (!has_read && ::GetLastError() != ERROR_OPERATION_ABORTED) return typed_input::end;
        if (size == 0 || is_input_interrupted) {
            // Ctrl-C ends the read before its handler runs, which must not hit the next line.
            for (int waits = 0; waits < 100 && !is_input_interrupted; ++waits) ::Sleep(10);
            return typed_input::interrupted;
        }
        text.append(piece, 0, size);
    }
    if (text.starts_with(ctrl_z)) return typed_input::end;
    std::erase(text, L'\r');
    line = windows::utf8_of(text);
    return typed_input::line;
}

void interrupt_typed_input() {
    unsigned const phase = read_phase;
    is_input_interrupted = true;
    if (phase % 2 == 0) return;
    for (int waits = 0; waits < 20; ++waits) {
        ::Sleep(10);
        if (read_phase != phase) return;
    }
    // Wine does not end the read by itself, and canceling the read breaks its console. So this presses Enter.
    INPUT_RECORD const enter{KEY_EVENT, {{TRUE, 1, VK_RETURN, 0, {L'\r'}, 0}}};
    DWORD written = 0;
    ::WriteConsoleInputW(handle_of(STDIN_FILENO), &enter, 1, &written);
}

int run_command(std::string const& line) {
    is_running_command = true;
    // NOLINTNEXTLINE(bugprone-command-processor): The user has typed this command line.
    int const status = std::system(for_cmd(line).c_str());
    is_running_command = false;
    return status;
}

std::FILE* open_command(std::string const& line, bool writes_to_it) {
    // NOLINTNEXTLINE(bugprone-command-processor): The user has typed this command line.
    return ::_popen(for_cmd(line).c_str(), writes_to_it ? "wb" : "rt");
}

std::string command_word(std::string const& name) {
    std::string word = "\"";
    for (char const c : name) {
        if (c == '%') word += "\"^%\"";                // cmd.exe expands variables between quotes too.
        else word += c == '"' || c == '\n' ? '?' : c;  // None of these three can occur in a name.
    }
    return word + '"';
}

bool is_installed(std::string const& program) {
    return std::ranges::any_of(std::array{".exe", ".com", ".cmd", ".bat"}, [&](char const* ending) {
        return ::SearchPathA(nullptr, program.c_str(), ending, 0, nullptr, nullptr) != 0;
    });
}

void tolerate_closed_pipes(bool /*is_on*/) {}
char const* const default_editor = "notepad";
char const* const interactive_shell = "cmd";

int open_descriptor(std::string const& path, int flags, int /*permissions*/) {
    auto const has = [&](int flag) { return (flags & flag) != 0; };
    DWORD const access = (has(O_WRONLY) ? 0 : GENERIC_READ) | (has(O_WRONLY | O_RDWR) ? GENERIC_WRITE : 0);
    DWORD const disposition = !has(O_CREAT) ? OPEN_EXISTING : has(O_EXCL) ? CREATE_NEW : OPEN_ALWAYS;
    std::wstring const name = name_of(path);
    auto file = windows::open_handle(name, access, 0, disposition);
    if (!file || (has(O_TRUNC) && !::SetEndOfFile(file.get()))) return fail_with_errno();
    return ::_open_osfhandle(std::bit_cast<std::intptr_t>(file.release()), (flags & O_APPEND) | O_NOINHERIT);
}

std::FILE* open_stream(std::string const& path, bool writes) {
    if (writes && path == "/dev/stdout") return ::_fdopen(::_dup(STDOUT_FILENO), "wb");
    return ::_wfopen(name_of(path).c_str(), writes ? L"wbN" : L"rbN");
}

/// The C library reports a closed pipe as EINVAL.
std::ptrdiff_t write_some(int descriptor, char const* bytes, std::size_t size) {
    DWORD count = 0;
    if (!::WriteFile(handle_of(descriptor), bytes, static_cast<DWORD>(std::min(size, std::size_t{1} << 20)), &count,
                     nullptr))
        return fail_with_errno();
    return count;
}

bool is_special_file(std::string const& path) {
    std::wstring const name = name_of(path);
    DWORD const attributes = name.starts_with(LR"(\\.\)") ? FILE_ATTRIBUTE_DEVICE : ::GetFileAttributesW(name.c_str());
    return path == "/dev/stdout" || (attributes != INVALID_FILE_ATTRIBUTES &&
                                     (attributes & (FILE_ATTRIBUTE_DEVICE | FILE_ATTRIBUTE_DIRECTORY)) != 0);
}

std::string standard_input_path() {
    return ::GetFileType(handle_of(STDIN_FILENO)) == FILE_TYPE_DISK ? windows::path_of(name_of(STDIN_FILENO)) : "";
}

bool copy_privileges(std::string const& path, int descriptor) {
    auto const old = windows::open_handle(name_of(path), READ_CONTROL, FILE_FLAG_OPEN_REPARSE_POINT);
    BY_HANDLE_FILE_INFORMATION facts{};
    if (!old || !::GetFileInformationByHandle(old.get(), &facts) || facts.nNumberOfLinks > 1 ||
        (facts.dwFileAttributes & FILE_ATTRIBUTE_REPARSE_POINT) != 0)
        return false;
    DWORD size = 1 << 16;
    std::vector<char> privileges(size);
    return ::GetKernelObjectSecurity(old.get(), DACL_SECURITY_INFORMATION, privileges.data(), size, &size) &&
           ::SetFileSecurityW(name_of(descriptor).c_str(), DACL_SECURITY_INFORMATION, privileges.data());
}

bool sync_file(int descriptor) { return ::_commit(descriptor) == 0; }
int open_unnamed_file(std::string const& /*directory*/, int /*permissions*/) { return -1; }
bool link_unnamed_file(int /*descriptor*/, std::string const& /*path*/) { return false; }

}  // namespace phantomsql::platform

#else

#include <phantomdb/env/descriptors.hpp>
#include <phantomdb/env/doorbell.hpp>

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <termios.h>

#include <clocale>
#include <csignal>
#include <cwchar>

namespace phantomsql::platform {
namespace {

// SIGINT may come on any thread, also just before a read. The terminal then discards what was typed, even if `poll`
// has reported it. So the reader waits for both the terminal and a doorbell, and its reads never block.
std::atomic<bool> is_input_interrupted = false;
int terminal_descriptor = STDIN_FILENO;

phantomdb::env::doorbell const& input_doorbell() {
    static phantomdb::env::doorbell const doorbell;
    return doorbell;
}

}  // namespace

void prepare_process() {
    // Results are UTF-8 in any locale, and their widths have to be known.
    std::setlocale(LC_CTYPE, "");
    if (MB_CUR_MAX == 1) std::setlocale(LC_CTYPE, "C.UTF-8");
}

char const* home_directory() { return std::getenv("HOME"); }

bool is_terminal(int descriptor) { return ::isatty(descriptor) != 0; }

bool has_escapes(int descriptor) {
    char const* const kind = std::getenv("TERM");
    return kind != nullptr && *kind != '\0' && std::string_view(kind) != "dumb" && is_terminal(descriptor);
}

screen_size screen_of(int descriptor) {
    winsize size{};
    if (::ioctl(descriptor, TIOCGWINSZ, &size) != 0) return {};
    return {size.ws_row, size.ws_col};
}

int character_width(char32_t character) { return ::wcwidth(static_cast<wchar_t>(character)); }

std::string ask_password(std::string const& prompt) {
    char const* const password = ::getpass(prompt.c_str());
    return password != nullptr ? password : "";
}

void discard_typed_input() { ::tcflush(STDIN_FILENO, TCIFLUSH); }

void set_interrupt_handler(void (*handler)(int)) {
    struct sigaction action{};
    action.sa_handler = handler;
    ::sigaction(SIGINT, &action, nullptr);
}

void begin_typed_input() {
    // The terminal is opened again, because other programs share the flags of the standard input.
    if (char name[256]; terminal_descriptor == STDIN_FILENO && ::ttyname_r(STDIN_FILENO, name, sizeof name) == 0) {
        if (int const own = open_descriptor(name, O_RDONLY | O_NOCTTY | O_NONBLOCK, 0); own >= 0)
            terminal_descriptor = own;
    }
    input_doorbell().clear();
    is_input_interrupted = false;
}

typed_input read_typed_line(std::string& line) {
    line.clear();
    pollfd either[] = {{terminal_descriptor, POLLIN, 0}, {input_doorbell().descriptor(), POLLIN, 0}};
    while (!line.ends_with('\n')) {  // A terminal returns at most one line at a time.
        if (::poll(either, 2, -1) < 0 && errno != EINTR) return typed_input::end;
        if (is_input_interrupted) return typed_input::interrupted;
        char bytes[4096];
        ssize_t const count = ::read(terminal_descriptor, bytes, sizeof bytes);
        if (count < 0 && (errno == EAGAIN || errno == EINTR)) continue;
        if (count <= 0) return typed_input::end;
        line.append(bytes, static_cast<std::size_t>(count));
    }
    return typed_input::line;
}

void interrupt_typed_input() {
    int const earlier_errno = errno;
    is_input_interrupted = true;
    input_doorbell().ring();
    errno = earlier_errno;
}

int run_command(std::string const& line) {
    // NOLINTNEXTLINE(bugprone-command-processor): The user has typed this command line.
    int const status = std::system(line.c_str());
    if (status == -1) return -1;
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

std::FILE* open_command(std::string const& line, bool writes_to_it) {
    // NOLINTNEXTLINE(bugprone-command-processor): The user has typed this command line.
    std::FILE* const pipe = ::popen(line.c_str(), writes_to_it ? "w" : "r");
    if (pipe != nullptr) ::fcntl(::fileno(pipe), F_SETFD, FD_CLOEXEC);  // The mode "e" is not portable.
    return pipe;
}

std::string command_word(std::string const& name) {
    std::string word = "'";
    for (char const c : name) word += c == '\'' ? "'\\''" : std::string(1, c);
    return word + "'";
}

bool is_installed(std::string const& program) {
    return run_command("command -v " + command_word(program) + " >/dev/null") == 0;
}

/// This sets a handler, because other programs would inherit SIG_IGN.
void tolerate_closed_pipes(bool is_on) {
    std::signal(SIGPIPE, is_on ? +[](int) {} : SIG_DFL);
}

char const* const default_editor = "vi";
char const* const interactive_shell = "exec \"${SHELL:-/bin/sh}\"";

int open_descriptor(std::string const& path, int flags, int permissions) {
    return ::open(path.c_str(), flags | O_CLOEXEC, permissions);
}

std::FILE* open_stream(std::string const& path, bool writes) {
    // The standard output may be a socket, which cannot be opened by name.
    if (writes && path == "/dev/stdout") return ::fdopen(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0), "w");
    return std::fopen(path.c_str(), writes ? "wbe" : "rbe");
}

std::ptrdiff_t write_some(int descriptor, char const* bytes, std::size_t size) {
    return ::write(descriptor, bytes, size);
}

bool is_special_file(std::string const& path) {
    struct stat status{};
    return path == "/dev/stdout" || path == "/dev/stderr" || path.starts_with("/dev/fd/") ||
           path.starts_with("/proc/") || (::stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode));
}

std::string standard_input_path() { return "/dev/stdin"; }

bool copy_privileges(std::string const& path, int descriptor) {
    struct stat old{};
    return ::stat(path.c_str(), &old) == 0 && old.st_nlink <= 1 && ::fchown(descriptor, old.st_uid, old.st_gid) == 0 &&
           ::fchmod(descriptor, old.st_mode & 0777) == 0;
}

bool sync_file(int descriptor) { return ::fsync(descriptor) == 0; }

int open_unnamed_file(std::string const& directory, int permissions) {
    return phantomdb::env::open_unnamed_file(directory, static_cast<mode_t>(permissions));
}

bool link_unnamed_file(int descriptor, std::string const& path) {
    return phantomdb::env::link_unnamed_file(descriptor, path);
}

}  // namespace phantomsql::platform

#endif
