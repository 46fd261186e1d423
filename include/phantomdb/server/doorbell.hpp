/// @file Defines `doorbell`, by which any thread wakes one that waits for its client.
#pragma once

#include <phantomdb/base/error.hpp>

#include <sys/eventfd.h>
#include <unistd.h>

namespace phantomdb::server {

/// A descriptor that is readable from `ring` until `clear`. Thread-safe; nothing blocks.
class doorbell {
public:
    /// 53000 where the system gives no descriptor.
    doorbell() : descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
        constexpr sqlstate insufficient_resources{"53000"};
        if (descriptor_ < 0)
            throw error(insufficient_resources, "no file descriptor is left to wait for notifications");
    }
    ~doorbell() { ::close(descriptor_); }
    doorbell(doorbell const&) = delete;
    doorbell& operator=(doorbell const&) = delete;

    void ring() const noexcept { ::eventfd_write(descriptor_, 1); }
    void clear() const noexcept {
        eventfd_t rings = 0;
        ::eventfd_read(descriptor_, &rings);
    }
    int descriptor() const { return descriptor_; }

private:
    int descriptor_;
};

}  // namespace phantomdb::server
