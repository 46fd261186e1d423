// Preloaded into a server, a disk that does not answer: while the file $PHANTOMDB_STALL exists, what writes or syncs waits.
// While $PHANTOMDB_FAIL_SYNC exists, syncs fail, though what was written stays.

#include <dlfcn.h>
#include <sys/types.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

namespace {

void wait_for_the_disk() {
    static char const* const sign = std::getenv("PHANTOMDB_STALL");
    while (sign != nullptr && ::access(sign, F_OK) == 0) ::usleep(1000);
}

bool sync_fails() {
    static char const* const sign = std::getenv("PHANTOMDB_FAIL_SYNC");
    return sign != nullptr && ::access(sign, F_OK) == 0 && (errno = EIO, true);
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
    return real(file, bytes, size, offset);
}
ssize_t pwrite64(int file, void const* bytes, size_t size, off64_t offset) {
    static auto* const real = next<ssize_t(int, void const*, size_t, off64_t)>("pwrite64");
    wait_for_the_disk();
    return real(file, bytes, size, offset);
}
}
