/// @file Defines how the typed benchmarks take times.
#pragma once

#include <algorithm>
#include <ctime>
#include <vector>

namespace bench {

/// Returns the processor time that `work` takes, in all threads.
template <class Work>
double processor_s(Work const& work) {
    std::clock_t const start = std::clock();
    work();
    return static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

inline double median(std::vector<double> values) {
    std::ranges::sort(values);
    return values[values.size() / 2];
}

}  // namespace bench
