// Exports a result as an Arrow C stream with one record batch.

#include "arrow_abi.hpp"
#include "arrow_column.hpp"
#include "result.hpp"

#include <cerrno>

namespace phantomdb::c_api {
namespace {

/// The stream and everything that it has exported share the batch, because a consumer may release them in any order.
struct record_batch {
    shared_result result;
    arrow_column root;
};
using shared_batch = std::shared_ptr<record_batch const>;

/// The private data of an `ArrowSchema` or an `ArrowArray`.
template <class Node>
struct exported_node {
    shared_batch batch;
    std::vector<Node> children;
    std::vector<Node*> child_pointers;

    ~exported_node() {
        for (Node& child : children) {
            if (child.release != nullptr) child.release(&child);  // It is null if the consumer has moved the child.
        }
    }
};

void describe_node(arrow_column const& column, ArrowSchema& schema) {
    constexpr std::int64_t nullable_flag = 2;
    schema.format = column.format.c_str();
    schema.name = column.name.c_str();
    schema.flags = nullable_flag;
}

void describe_node(arrow_column const& column, ArrowArray& array) {
    array.length = column.length;
    array.null_count = column.null_count;
    array.n_buffers = static_cast<std::int64_t>(column.buffers.size());
    array.buffers = const_cast<void const**>(column.buffers.data());
}

template <class Node>
void export_node(shared_batch const& batch, arrow_column const& column, Node& node) {
    auto state = std::make_unique<exported_node<Node>>();
    state->batch = batch;
    state->children.resize(column.children.size());
    for (std::size_t i = 0; i < column.children.size(); ++i) {
        export_node(batch, column.children[i], state->children[i]);
        state->child_pointers.push_back(&state->children[i]);
    }
    node = {};
    describe_node(column, node);
    node.n_children = static_cast<std::int64_t>(column.children.size());
    node.children = state->child_pointers.data();
    node.private_data = state.release();
    node.release = [](Node* released) {
        delete static_cast<exported_node<Node>*>(released->private_data);
        released->release = nullptr;
    };
}

struct stream_state {
    shared_batch batch;
    bool has_ended = false;
    char const* last_error = nullptr;

    static stream_state& of(ArrowArrayStream* stream) { return *static_cast<stream_state*>(stream->private_data); }

    template <class Node>
    int export_root(Node& node) noexcept {
        try {
            export_node(batch, batch->root, node);
            return 0;
        } catch (...) {
            last_error = "out of memory";
            return ENOMEM;
        }
    }
};

int next_batch(ArrowArrayStream* stream, ArrowArray* array) {
    stream_state& state = stream_state::of(stream);
    *array = {};
    return std::exchange(state.has_ended, true) ? 0 : state.export_root(*array);
}

void export_stream(phantomdb_result const& result, ArrowArrayStream& stream) {
    auto batch = std::make_shared<record_batch>();
    batch->result = share(result);
    batch->root.format = "+s";
    batch->root.length = static_cast<std::int64_t>(result.rows);
    batch->root.buffers = {nullptr};
    for (stored_column const& column : result.columns) batch->root.children.push_back(to_arrow(column, result.formats));

    stream.private_data = new stream_state{std::move(batch)};
    stream.get_schema = [](ArrowArrayStream* self, ArrowSchema* schema) {
        return stream_state::of(self).export_root(*schema);
    };
    stream.get_next = next_batch;
    stream.get_last_error = [](ArrowArrayStream* self) { return stream_state::of(self).last_error; };
    stream.release = [](ArrowArrayStream* self) {
        delete &stream_state::of(self);
        self->release = nullptr;
    };
}

}  // namespace
}  // namespace phantomdb::c_api

phantomdb_error* phantomdb_result_arrow(phantomdb_result const* result, ArrowArrayStream* stream) {
    using namespace phantomdb::c_api;
    return catching([&] {
        required(stream, "stream") = {};
        export_stream(required(result, "result"), *stream);
    });
}
