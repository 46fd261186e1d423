/// @file Defines `node_questions`: requests that every node of a cluster answers about itself. Private to the library.
///
/// A request travels like a question about shards (cluster/shards/messages.hpp), so it uses the cluster's authenticated
/// connections and reaches only its members. A node answers once it has applied every commit that the sender had applied.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/sql/instance.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// This class holds the handler that answers on this node. `replicated_instance` owns it, and any thread may call it.
class node_questions {
public:
    /// A handler returns a text that is not empty. It runs on several threads at once, and again if its answer is lost.
    using handler = std::function<std::string(std::string_view question, mvcc::interrupt const& cancel)>;

    /// Returns once no call of the previous handler is running.
    void set_handler(handler next);

    /// Returns whether `message` is a request of `ask_nodes` rather than a fragment of a distributed query.
    static bool recognizes(std::string_view message);
    /// Throws `admin_shutdown` while there is no handler.
    std::string answer(std::string_view message, mvcc::interrupt const& cancel);

private:
    std::shared_mutex mutex_;
    handler handler_;
};

struct node_answer {
    std::uint64_t node = 0;
    std::string body;
    std::optional<error> failure;  ///< It says why there is no body.
};

/// Sets the handler of a cluster's node, or of a server that may become one.
void answer_node_questions(instance const& data, node_questions::handler next);

/// Asks all members of the cluster at the same time, or `only` one, and returns their answers in the order of their
/// numbers. Throws `undefined_object` if `only` is not a member.
std::vector<node_answer> ask_nodes(instance const& data, std::string_view question, std::optional<std::uint64_t> only,
                                   mvcc::interrupt const& cancel);

}  // namespace phantomdb::sql
