/// @file Defines RaBitQ codes (Gao and Long, SIGMOD 2024), and the blocks in which partitions store them.
///
/// The *residual* of a point is its difference from the centroid. Its code is the sign of each dimension. The product of
/// these signs with a query, times `gain`, estimates the product of the residual with that query without bias.
///
///     u16 count · codes · `code_factors` for each · u16 end of each row ID · row IDs
#pragma once

#include <phantomdb/table/vectors/space.hpp>

namespace phantomdb::vectors {

struct code_factors {
    float squared_length, gain;
    float deviation;  ///< This is the standard deviation of the estimate for a query of length 1.
};

struct coded_row {
    coded_row(std::string_view id, std::string_view signs, code_factors known) : row(id), code(signs), factors(known) {}
    coded_row(std::string_view id, float const* elements, point const& centroid);

    std::string row, code;
    code_factors factors{};
};

/// Returns blocks that fit into a leaf of the B+tree, unless a row ID is too long for that.
std::vector<std::string> make_code_blocks(std::span<coded_row const> rows);

/// Borrows a block. Throws `index_corrupted`.
class code_block {
public:
    code_block(std::string_view bytes, std::size_t dimensions)
        : bytes_(bytes),
          size_(load<std::uint16_t>(bytes)),
          code_bytes_(dimensions / 8),
          factors_(2 + size_ * code_bytes_),
          ends_(factors_ + size_ * sizeof(code_factors)),
          rows_(ends_ + 2 * size_) {
        if (size_ == 0 || size_ > max_members || rows_ > bytes.size()) throw_damaged();
    }

    std::size_t size() const { return size_; }
    char const* codes() const { return &bytes_[2]; }
    code_factors factors(std::size_t i) const {
        return load<code_factors>(bytes_, factors_ + i * sizeof(code_factors));
    }
    std::string_view row(std::size_t i) const {
        std::size_t const begin = i == 0 ? 0 : load<std::uint16_t>(bytes_, ends_ + 2 * i - 2),
                          end = load<std::uint16_t>(bytes_, ends_ + 2 * i);
        if (begin >= end || rows_ + end > bytes_.size()) throw_damaged();
        return bytes_.substr(rows_ + begin, end - begin);
    }
    /// Returns the bytes that hold all row IDs.
    std::string_view rows() const { return bytes_.substr(rows_); }
    coded_row operator[](std::size_t i) const {
        return {row(i), bytes_.substr(2 + i * code_bytes_, code_bytes_), factors(i)};
    }

private:
    std::string_view bytes_;
    std::size_t size_, code_bytes_, factors_, ends_, rows_;
};

/// Estimates the scores of one query. It borrows the space and the query.
class code_scorer {
public:
    /// Each estimate is lowered by `margin` standard deviations.
    code_scorer(space const& points, point const& query, float margin)
        : space_(points), query_(query), margin_(margin), planes_(points.size() / word_bits * query_bits) {}

    void enter_partition(std::string_view centroid);
    /// The result is valid until the next call.
    std::span<float const> scores(code_block const& block);

private:
    space const& space_;
    point const& query_;
    float margin_, centroid_score_ = 0, length_ = 0, step_ = 0;
    std::vector<std::uint64_t> planes_;
    std::array<float, max_members> scores_{};
};

}  // namespace phantomdb::vectors
