/// @file Defines `sort`: orders rows by byte strings that memcmp compares, or keeps only the first few.
#pragma once

#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/typed/packed_row.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/storage/spill/record_sorter.hpp>

#include <cstdint>
#include <string>
#include <utility>

namespace phantomdb::exec {

/// Stable. `Bound` answers `count(context)` with how many rows are wanted at all, or a negative number for all; then no more than
/// about twice as many keys are kept, and a row that cannot be among them is dropped at once.
template <class Child, class Order, class Bound>
struct sort {
    using flow = typename Child::flow;

    Child child;
    Order order;
    Bound bound;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        storage::record_sorter sorted(context.call.session.spill, bound.count(context));
        std::string key, bytes;
        child.run(context, [&](auto& row) {
            key.clear();
            order.append(context, key, row);
            if (!sorted.admits(key)) return flow_signal::more;
            bytes.clear();
            pack_row(bytes, typename flow::row(row));
            sorted.add(key, bytes);
            return flow_signal::more;
        });
        for (storage::slice record; sorted.next(record);) {
            context.call.memory.reset();
            auto row = unpack_row<typename flow::row>(record.value);
            if (sink(row) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }
};

}  // namespace phantomdb::exec
