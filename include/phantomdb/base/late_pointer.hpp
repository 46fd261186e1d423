/// @file Defines `late_pointer`, an owning pointer that can get its object while other threads test it.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <utility>

namespace phantomdb {

/// It compares equal to null until `publish`. Before that, only the thread that has called `prepare` may dereference
/// it, along with those that this thread has told. A published object stays until the pointer is destroyed.
template <class T>
class late_pointer {
public:
    explicit late_pointer(std::unique_ptr<T> object = nullptr) : owned_(std::move(object)), published_(owned_.get()) {}

    /// Replaces the object, which must not have been published.
    void prepare(std::unique_ptr<T> object) { owned_ = std::move(object); }
    void publish() { published_.store(owned_.get(), std::memory_order_release); }

    T* get() const { return published_.load(std::memory_order_acquire); }
    explicit operator bool() const { return get() != nullptr; }
    bool operator==(std::nullptr_t) const { return get() == nullptr; }
    T& operator*() const { return *owned_; }
    T* operator->() const { return owned_.get(); }

private:
    std::unique_ptr<T> owned_;
    std::atomic<T*> published_;
};

}  // namespace phantomdb
