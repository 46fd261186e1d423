// Preloaded into a server, a disk that does not answer: while the file $PHANTOMDB_STALL exists, what writes or syncs waits.
// While $PHANTOMDB_STALL_SHORT exists, only writes of a few bytes wait, as that of a node's commit index.
// While $PHANTOMDB_FAIL_SYNC exists, syncs fail, though what was written stays.
// While $PHANTOMDB_TIGHT_DISK exists, writes are slow, and every fourth one finds no room.

#include <dlfcn.h>
#include <sys/types.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdlib>

namespace {

void wait_for_the_disk() {
    static char const* const sign = std::getenv("PHANTOMDB_STALL");
    while (sign != nullptr && ::access(sign, F_OK) == 0) ::usleep(1000);
}

void wait_if_short(size_t size) {
    static char const* const sign = std::getenv("PHANTOMDB_STALL_SHORT");
    while (sign != nullptr && size <= 64 && ::access(sign, F_OK) == 0) ::usleep(1000);
}

bool sync_fails() {
    static char const* const sign = std::getenv("PHANTOMDB_FAIL_SYNC");
    return sign != nullptr && ::access(sign, F_OK) == 0 && (errno = EIO, true);
}

bool lacks_room(size_t size) {
    static char const* const sign = std::getenv("PHANTOMDB_TIGHT_DISK");
    static std::atomic<unsigned> writes{0};
    constexpr size_t record_header_bytes = 32;  // the log takes a write back with one of these, in room that it has
    if (sign == nullptr || size <= record_header_bytes || ::access(sign, F_OK) != 0) return false;
    ::usleep(5000);
    return ++writes % 4 == 0 && (errno = ENOSPC, true);
}

template <class Function>
Function* next(char const* name) {
    return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

}  // namespace

extern "C" {

int fsync(int file) {
    static auto* const real = next<int(int)>("fsync");
    wait_for_the_disk();
    return sync_fails() ? -1 : real(file);
}
int fdatasync(int file) {
    static auto* const real = next<int(int)>("fdatasync");
    wait_for_the_disk();
    return sync_fails() ? -1 : real(file);
}
ssize_t pwrite(int file, void const* bytes, size_t size, off_t offset) {
    static auto* const real = next<ssize_t(int, void const*, size_t, off_t)>("pwrite");
    wait_for_the_disk();
    wait_if_short(size);
    return lacks_room(size) ? -1 : real(file, bytes, size, offset);
}
ssize_t pwrite64(int file, void const* bytes, size_t size, off64_t offset) {
    static auto* const real = next<ssize_t(int, void const*, size_t, off64_t)>("pwrite64");
    wait_for_the_disk();
    wait_if_short(size);
    return lacks_room(size) ? -1 : real(file, bytes, size, offset);
}
}
