#include "source_text.hpp"

#include <unicode/translit.h>
#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include <algorithm>
#include <cstdint>
#include <memory>

namespace phantomsql {
namespace {

constexpr std::string_view undeclarable_words =
    // These are keywords.
    " alignas alignof and and_eq asm auto bitand bitor bool break case catch char char8_t char16_t char32_t class"
    " co_await co_return co_yield compl concept const const_cast consteval constexpr constinit continue contract_assert"
    " decltype default delete do double dynamic_cast else enum explicit export extern false float for friend goto if"
    " inline int long mutable namespace new noexcept not not_eq nullptr operator or or_eq private protected public"
    " register reinterpret_cast requires return short signed sizeof static static_assert static_cast struct switch"
    " template this thread_local throw true try typedef typeid typename typeof union unsigned using virtual void"
    " volatile wchar_t while xor xor_eq"
    // These are macros without parameters, from compilers and from the headers of C, POSIX, Windows and Qt.
    " cdecl d_fileno emit environ errno far foreach forever h_addr h_errno hyper i386 interface linux math_errhandling"
    " mips near pascal s6_addr s_addr s_host s_net sa_handler sa_sigaction si_addr si_addr_lsb si_arch si_band"
    " si_call_addr si_fd si_int si_lower si_overrun si_pid si_pkey si_ptr si_status si_stime si_syscall si_timerid"
    " si_uid si_upper si_utime si_value sigev_notify_attributes sigev_notify_function signals slots small st_atime"
    " st_ctime st_mtime stderr stdin stdout unix"
    // Generated code uses these namespaces.
    " boost pdb phantomdb std ";

bool is_ascii_lower(char c) { return c >= 'a' && c <= 'z'; }
bool is_ascii_upper(char c) { return c >= 'A' && c <= 'Z'; }
bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }
bool is_ascii_alphanumeric(char c) { return is_ascii_lower(c) || is_ascii_upper(c) || is_ascii_digit(c); }

/// Writes invalid UTF-8, invisible characters and the second `?` of a trigraph as octal escapes, which no following
/// character can extend. The characters of `quoted` get a backslash.
std::string with_cpp_escapes(std::string_view text, std::string_view quoted) {
    std::string output;
    auto const* const bytes = reinterpret_cast<std::uint8_t const*>(text.data());
    for (std::size_t end = 0; end < text.size();) {
        std::size_t const start = end;
        UChar32 code = 0;
        U8_NEXT(bytes, end, text.size(), code);  // NOLINT(bugprone-*): The findings are in ICU's macro.
        if (code == ' ' || (code > 0 && u_isgraph(code) && !(code == '?' && output.ends_with('?')))) {
            if (quoted.find(text[start]) != quoted.npos) output += '\\';
            output += text.substr(start, end - start);
            continue;
        }
        for (std::size_t at = start; at < end; ++at) {
            output += '\\';
            for (int const shift : {6, 3, 0}) output += static_cast<char>('0' + (bytes[at] >> shift & 7));
        }
    }
    return output;
}

std::string transliterated(std::string_view name) {
    if (std::ranges::none_of(name, [](char c) { return (c & 0x80) != 0; })) return std::string(name);
    UErrorCode status = U_ZERO_ERROR;
    static std::unique_ptr<icu::Transliterator const> const to_ascii(
        icu::Transliterator::createInstance("Any-Latin; Latin-ASCII", UTRANS_FORWARD, status));
    auto text = icu::UnicodeString::fromUTF8(std::string(name));
    if (to_ascii) to_ascii->transliterate(text);
    std::string output;
    text.toUTF8String(output);
    return output;
}

std::string snake_case_identifier(std::string_view name) {
    if (is_declarable(name) && std::ranges::none_of(name, is_ascii_upper)) return std::string(name);
    std::string const text = transliterated(name);
    std::string output;
    for (std::size_t at = 0; at < text.size(); ++at) {
        char const c = text[at];
        if (!is_ascii_alphanumeric(c)) continue;
        if (!output.empty() && (!is_ascii_alphanumeric(text[at - 1]) ||
                                (is_ascii_upper(c) && (is_ascii_lower(text[at - 1]) || is_ascii_lower(text[at + 1])))))
            output += '_';
        output += is_ascii_upper(c) ? static_cast<char>(c - 'A' + 'a') : c;
    }
    if (output.empty()) return "unnamed";
    if (is_ascii_digit(output[0])) return "n" + output;
    return is_declarable(output) ? output : output + "_";
}

}  // namespace

std::string cpp_literal(std::string_view text) { return '"' + with_cpp_escapes(text, "\"\\") + '"'; }

std::string cpp_comment(std::string_view prefix, std::string_view text) {
    std::string output;
    while (!text.empty()) {
        std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        if (line.ends_with('\r')) line.remove_suffix(1);
        output.append(prefix).append(with_cpp_escapes(line, ""));
        while (output.ends_with(' ')) output.pop_back();
        // A final backslash would make the next line part of the comment, so it becomes its own octal escape.
        output += output.ends_with('\\') ? "134\n" : "\n";
    }
    return output;
}

bool is_declarable(std::string_view name) {
    if (name.empty() || is_ascii_digit(name[0]) || name.find("__") != name.npos) return false;
    if (!std::ranges::all_of(name, [](char c) { return c == '_' || is_ascii_alphanumeric(c); })) return false;
    // Names such as `EOF`, `PRId64` and `_Bool` may be macros or reserved, unlike `Name` and `_id`.
    if (std::ranges::none_of(name.substr(0, 2), is_ascii_lower)) return false;
    return undeclarable_words.find(" " + std::string(name) + " ") == undeclarable_words.npos;
}

std::string join_with(std::string_view separator, std::vector<std::string> const& parts) {
    std::string output;
    for (std::size_t i = 0; i < parts.size(); ++i) output.append(i == 0 ? "" : separator).append(parts[i]);
    return output;
}

std::string name_scope::add(std::string_view name) {
    std::string identifier = snake_case_identifier(name);
    std::string const stem = identifier.ends_with('_') ? identifier : identifier + "_";
    for (int number = 2; !taken_.insert(identifier).second; ++number) identifier = stem + std::to_string(number);
    return identifier;
}

std::vector<std::string> name_scope::add_all(std::vector<std::string> const& names) {
    std::vector<std::string> identifiers(names.size());
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (snake_case_identifier(names[i]) == names[i] && taken_.insert(names[i]).second) identifiers[i] = names[i];
    }
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (identifiers[i].empty()) identifiers[i] = add(names[i]);
    }
    return identifiers;
}

}  // namespace phantomsql
