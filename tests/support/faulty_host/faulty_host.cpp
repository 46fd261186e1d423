/// @file Gives a server a wrong clock and broken links, when it is loaded with LD_PRELOAD.
///
/// PHANTOMDB_HOST_FAULTS names a file of 16 native 64-bit integers, which a test may overwrite in place at any time. The
/// first is added to the wall clock, in seconds. All bytes that the server sends to one of the other values as a port are
/// dropped, as by a firewall.
#include <dlfcn.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <ctime>

namespace {

constexpr std::size_t fault_count = 16;
std::int64_t const volatile* faults = nullptr;

[[gnu::constructor]] void map_faults() {
    char const* const path =
        std::getenv("PHANTOMDB_HOST_FAULTS");  // NOLINT(concurrency-mt-unsafe): No thread runs yet.
    int const file = path != nullptr ? ::open(path, O_RDONLY | O_CLOEXEC) : -1;
    void* const page = ::mmap(nullptr, fault_count * sizeof *faults, PROT_READ, MAP_SHARED, file, 0);
    if (file < 0 || page == MAP_FAILED) std::abort();
    faults = static_cast<std::int64_t const volatile*>(page);
    ::close(file);
}

bool is_cut(int socket) {
    sockaddr_in peer{};
    socklen_t size = sizeof peer;
    if (faults[1] == 0 || ::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) != 0 ||
        peer.sin_family != AF_INET)
        return false;
    for (std::size_t i = 1; i < fault_count; ++i) {
        if (faults[i] == ntohs(peer.sin_port)) return true;
    }
    return false;
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): The C library uses reserved names.
extern "C" [[gnu::visibility("default")]] int clock_gettime(clockid_t clock, timespec* time) noexcept {
    static auto* const next = reinterpret_cast<int (*)(clockid_t, timespec*)>(::dlsym(RTLD_NEXT, "clock_gettime"));
    int const result = next(clock, time);
    if (result == 0 && clock == CLOCK_REALTIME && faults != nullptr) time->tv_sec += faults[0];
    return result;
}

extern "C" [[gnu::visibility("default")]] ssize_t send(int socket, void const* bytes, std::size_t size, int flags) {
    return is_cut(socket) ? static_cast<ssize_t>(size) : ::sendto(socket, bytes, size, flags, nullptr, 0);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
