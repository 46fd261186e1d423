/// @file Defines `version_ref`, a counted reference to one version of a copy-on-write tree.
///
/// It needs no definition of the tree, so code that includes no engine can copy and destroy snapshots inline.
#pragma once

#include <phantomdb/storage/write_batch.hpp>

#include <atomic>
#include <cstdint>
#include <utility>

namespace phantomdb::storage {

/// The part of a version that does not depend on its tree. The tree owns it, and reuses it once `references` is zero.
struct version_header {
    lsn_type lsn = 0;
    std::atomic<std::uint32_t> references{0};
};

/// Keeps a version alive, or is null. Any thread may copy or destroy one. It must not outlive the tree.
class version_ref {
public:
    version_ref() = default;
    /// Takes over a reference that is already counted.
    explicit version_ref(version_header* counted) : version_(counted) {}
    version_ref(version_ref const& other) noexcept : version_(other.version_) {
        if (version_ != nullptr) version_->references.fetch_add(1, std::memory_order_relaxed);
    }
    version_ref(version_ref&& other) noexcept : version_(std::exchange(other.version_, nullptr)) {}
    version_ref& operator=(version_ref other) noexcept {
        std::swap(version_, other.version_);
        return *this;
    }
    ~version_ref() {
        if (version_ != nullptr) version_->references.fetch_sub(1, std::memory_order_release);
    }

    version_header* get() const { return version_; }

private:
    version_header* version_ = nullptr;
};

/// Holds a snapshot that is never destroyed. It is for a snapshot made from references that another object has counted
/// and keeps, so that one read costs no atomic operation.
template <class Snapshot>
class borrowed {
public:
    template <class... Parts>
    explicit borrowed(Parts&&... parts) : snapshot_(std::forward<Parts>(parts)...) {}
    borrowed(borrowed const&) = delete;
    borrowed& operator=(borrowed const&) = delete;
    ~borrowed() {}

    Snapshot const& operator*() const { return snapshot_; }
    Snapshot const* operator->() const { return &snapshot_; }

private:
    union {
        Snapshot snapshot_;
    };
};

}  // namespace phantomdb::storage
