/// @file Defines `partition_bound`, which holds the FOR VALUES clause of a partition.
#pragma once

#include <phantomdb/value/value.hpp>

#include <cstdint>
#include <vector>

namespace phantomdb::schema {

/// The letters are those of `pg_partitioned_table.partstrat`, and are stored.
enum class partition_strategy : std::uint8_t { none = 0, range = 'r', list = 'l', hash = 'h' };

/// One end of a range. If `values` is shorter than the key, the other columns are MINVALUE or MAXVALUE.
struct range_limit {
    std::vector<value> values;
    bool ends_with_maximum = false;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & values & ends_with_maximum;
    }
};

/// The strategy of the parent decides which members count. All values have the types of the partition key.
struct partition_bound {
    bool is_default = false;
    range_limit lower, upper;  ///< The upper limit is exclusive.
    std::vector<value> listed;
    std::uint32_t modulus = 0, remainder = 0;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & is_default & lower & upper & listed & modulus & remainder;
    }
};

}  // namespace phantomdb::schema
