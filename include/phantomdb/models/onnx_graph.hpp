/// @file Defines `onnx_graph`, which inspects an ONNX file before the runtime sees it.
///
/// The runtime would read any file that a tensor names, and cannot be canceled within a loop, so both are refused here.
/// The field numbers are those of onnx.proto.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/models/model.hpp>

#include <set>

namespace phantomdb::models {

struct tensor_port {
    enum element : std::uint64_t { float32 = 1, int64 = 7 };

    std::string name;
    std::uint64_t type = 0;            ///< It is 0 for what is no tensor.
    std::vector<std::uint64_t> shape;  ///< A dimension without a fixed size is 0.
};

class onnx_graph {
public:
    explicit onnx_graph(std::string_view file) {
        read(message::model, file, 0);
        std::erase_if(inputs, [&](tensor_port const& port) { return constants_.contains(port.name); });
        if (inputs.empty() || outputs.empty())
            throw_invalid_model("the file has no ONNX graph with inputs and outputs");
    }

    std::vector<tensor_port> inputs, outputs;
    bool is_quantized = false;  ///< The result for a row may depend on the other rows of its batch.

private:
    enum class message {
        model,
        function,
        graph,
        node,
        attribute,
        sparse_tensor,
        tensor,
        port,
        type,
        tensor_type,
        shape,
        dimension
    };
    struct field {
        message owner;
        std::uint64_t number, integer = 0;
        std::string_view bytes{};

        bool is(message kind, std::uint64_t wanted) const { return owner == kind && number == wanted; }
    };

    [[noreturn]] static void throw_damaged() { throw_invalid_model("the ONNX file is damaged"); }
    static std::uint64_t take_integer(std::string_view& bytes) {
        std::uint64_t number = 0;
        if (!codec::take_varint(bytes, number)) throw_damaged();
        return number;
    }
    static field take_field(message owner, std::string_view& bytes) {
        std::uint64_t const tag = take_integer(bytes), form = tag & 7;
        if (tag > UINT32_MAX || (form > 2 && form != 5)) throw_damaged();
        if (form == 0) return {owner, tag >> 3, take_integer(bytes)};
        std::uint64_t const size = form == 2 ? take_integer(bytes) : form == 1 ? 8 : 4;
        if (size > bytes.size()) throw_damaged();
        return {owner, tag >> 3, 0, std::exchange(bytes, bytes.substr(size)).substr(0, size)};
    }

    void read(message kind, std::string_view bytes, int depth) {
        using enum message;
        struct nesting {
            message outer;
            std::uint64_t number;
            message inner;
        };
        static constexpr nesting nestings[] = {{model, 7, graph},
                                               {model, 25, function},
                                               {function, 7, node},
                                               {function, 11, attribute},
                                               {graph, 1, node},
                                               {graph, 5, tensor},
                                               {graph, 15, sparse_tensor},
                                               {node, 5, attribute},
                                               {attribute, 5, tensor},
                                               {attribute, 6, graph},
                                               {attribute, 10, tensor},
                                               {attribute, 11, graph},
                                               {attribute, 22, sparse_tensor},
                                               {attribute, 23, sparse_tensor},
                                               {sparse_tensor, 1, tensor},
                                               {sparse_tensor, 2, tensor},
                                               {port, 2, type},
                                               {type, 1, tensor_type},
                                               {tensor_type, 2, shape},
                                               {shape, 1, dimension}};
        if (depth > 100) throw_damaged();
        while (!bytes.empty()) {
            field const next = take_field(kind, bytes);
            note(next, depth);
            for (nesting const& rule : nestings) {
                if (next.is(rule.outer, rule.number)) read(rule.inner, next.bytes, depth + 1);
            }
        }
    }

    void note(field const& next, int depth) {
        using enum message;
        if (next.is(tensor, 13) || (next.is(tensor, 14) && next.integer != 0))
            throw_unsupported_model("external data files");
        if (next.is(tensor, 8) && depth == 2) constants_.emplace(next.bytes);
        if (next.is(node, 4)) {
            if (next.bytes == "Loop" || next.bytes.ends_with("Search") || next.bytes == "Sampling")
                throw_unsupported_model("loops");
            if (next.bytes == "EPContext") throw_unsupported_model("external data files");
            is_quantized |= next.bytes.find("Quant") != std::string_view::npos;
        }
        if (next.is(node, 7) && !next.bytes.empty() && next.bytes != "ai.onnx" && next.bytes != "ai.onnx.ml" &&
            next.bytes != "com.microsoft")
            throw_unsupported_model("custom operators");
        if (depth == 1 && (next.is(graph, 11) || next.is(graph, 12))) {
            read(port, next.bytes, depth + 1);
            (next.number == 11 ? inputs : outputs).push_back(std::exchange(port_, {}));
        }
        if (next.is(port, 1)) port_.name = next.bytes;
        if (next.is(tensor_type, 1)) port_.type = next.integer;
        if (next.is(shape, 1)) port_.shape.push_back(0);
        if (next.is(dimension, 1) && next.integer <= INT32_MAX) port_.shape.back() = next.integer;
    }

    tensor_port port_;
    std::set<std::string> constants_;
};

}  // namespace phantomdb::models
