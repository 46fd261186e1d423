// Replaces mingw-w64's mathematical functions with those of Windows 10, which PostgreSQL uses there too. mingw-w64
// computes integer powers by repeated multiplication, so that pow(10, -40) is not 1e-40.

#include <windows.h>

#include <bit>

namespace {

template <class... Arguments>
auto system_function(char const* name) {
    auto* const library = ::LoadLibraryExW(L"ucrtbase.dll", nullptr, LOAD_LIBRARY_SEARCH_SYSTEM32);
    return std::bit_cast<double (*)(Arguments...)>(::GetProcAddress(library, name));
}

}  // namespace

#define PHANTOMDB_SYSTEM_FUNCTION(name) \
    extern "C" double name(double x) { \
        static auto const function = system_function<double>(#name); \
        return function(x); \
    }
PHANTOMDB_SYSTEM_FUNCTION(acosh)
PHANTOMDB_SYSTEM_FUNCTION(asinh)
PHANTOMDB_SYSTEM_FUNCTION(atan)
PHANTOMDB_SYSTEM_FUNCTION(atanh)
PHANTOMDB_SYSTEM_FUNCTION(cbrt)
PHANTOMDB_SYSTEM_FUNCTION(cos)
PHANTOMDB_SYSTEM_FUNCTION(exp)
PHANTOMDB_SYSTEM_FUNCTION(log)
PHANTOMDB_SYSTEM_FUNCTION(log1p)
PHANTOMDB_SYSTEM_FUNCTION(sin)

extern "C" double pow(double x, double y) {
    static auto const function = system_function<double, double>("pow");
    return function(x, y);
}
