/// @file Defines `reload_listeners`, through which servers learn that the configuration was read again.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <mutex>

namespace phantomdb::sql {

/// Any thread may call it. Listeners are called one at a time.
class reload_listeners {
public:
    /// The listener stays until the result is destroyed, which must happen before this object is.
    [[nodiscard]] std::shared_ptr<void> add(std::function<void()> listener) {
        std::unique_lock hold(mutex_);
        auto const place = listeners_.insert(listeners_.end(), std::move(listener));
        hold.unlock();
        return {this, [this, place](void*) {
                    std::lock_guard const removing(mutex_);
                    listeners_.erase(place);
                }};
    }

    void notify() {
        std::lock_guard const hold(mutex_);
        for (auto const& listener : listeners_) listener();
    }

private:
    std::mutex mutex_;
    std::list<std::function<void()>> listeners_;
};

}  // namespace phantomdb::sql
