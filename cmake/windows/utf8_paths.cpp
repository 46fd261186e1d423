// libstdc++ 12.2 decodes the text of a std::filesystem::path as Latin-1, but encodes it as UTF-8. targets.cmake has the
// linker put this function in the place of that decoder, which is std::codecvt<wchar_t, char>::do_in.

#include <codecvt>

std::codecvt_base::result decode_utf8(void const*, std::mbstate_t&, char const*, char const*, char const*&, wchar_t*,
                                      wchar_t*, wchar_t*&) __asm__(PHANTOMDB_DECODER_SYMBOL);

std::codecvt_base::result decode_utf8(void const* /*facet*/, std::mbstate_t& state, char const* from,
                                      char const* from_end, char const*& from_next, wchar_t* to, wchar_t* to_end,
                                      wchar_t*& to_next) {
    return std::codecvt_utf8_utf16<wchar_t>().in(state, from, from_end, from_next, to, to_end, to_next);
}
