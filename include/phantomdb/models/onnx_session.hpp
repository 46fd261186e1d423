/// @file Defines `onnx_session`, a graph in ONNX Runtime.
///
/// The runtime's C interface is a table of functions to which releases only append. Naming the few positions here keeps
/// its headers out of the build.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/env/shared_library.hpp>
#include <phantomdb/models/library_message.hpp>
#include <phantomdb/models/onnx_graph.hpp>

#include <array>

namespace phantomdb::models {

/// Some builds of the runtime report to their maker unless this has been called. A program should call it before it starts
/// threads. Otherwise the first model does.
inline void disable_onnx_telemetry() { env::set_default_variable("ORT_DISABLE_TELEMETRY", "1"); }

/// It is thread-safe.
class onnx_session {
public:
    struct tensor {
        tensor_port const* port;
        void* data;
    };

    explicit onnx_session(std::string_view file) {
        handle const options = api_.create(create_options, release_options);
        api_.call(set_threads, options.get(), 1);
        api_.call(disable_arena, options.get());  // An arena would keep the memory of the largest run forever.
        api_.call(disable_memory_patterns, options.get());
        session_ =
            api_.create(create_session, release_session, api_.environment, &file.front(), file.size(), options.get());
    }

    /// All inputs have the same shape. `use` gets the shape and the elements of an output of floats.
    void run(std::span<tensor const> inputs, std::size_t rows, std::size_t columns, std::string const& output,
             function_ref<void(std::span<std::int64_t const>, float const*)> use) const {
        std::array const shape{static_cast<std::int64_t>(rows), static_cast<std::int64_t>(columns)};
        std::vector<handle> owned;
        std::vector<void*> values;
        std::vector<char const*> names;
        for (tensor const& input : inputs) {
            std::size_t const bytes = rows * columns * (input.port->type == tensor_port::int64 ? 8 : 4);
            owned.push_back(api_.create(create_tensor, release_value, api_.memory, input.data, bytes, shape.data(),
                                        shape.size(), static_cast<int>(input.port->type)));
            values.push_back(owned.back().get());
            names.push_back(input.port->name.c_str());
        }
        char const* const wanted = output.c_str();
        handle const result = api_.create(run_session, release_value, session_.get(), static_cast<void*>(nullptr),
                                          names.data(), values.data(), values.size(), &wanted, std::size_t{1});
        handle const form = api_.create(get_shape, release_shape, result.get());
        int type = 0;
        std::size_t rank = 0;
        void* elements = nullptr;
        api_.call(get_element_type, form.get(), &type);
        if (type != tensor_port::float32) throw_invalid_model("its output does not have the declared type");
        api_.call(get_rank, form.get(), &rank);
        std::vector<std::int64_t> sizes(rank);
        api_.call(get_sizes, form.get(), sizes.data(), rank);
        api_.call(get_elements, result.get(), &elements);
        use(sizes, static_cast<float const*>(elements));
    }

private:
    using handle = std::shared_ptr<void>;
    using any_function = void (*)();
    enum position {
        get_message = 2,
        create_environment = 3,
        disable_telemetry = 6,
        create_session = 8,
        run_session = 9,
        create_options = 10,
        disable_memory_patterns = 17,
        disable_arena = 19,
        set_threads = 24,
        create_tensor = 49,
        get_elements = 51,
        get_element_type = 60,
        get_rank = 61,
        get_sizes = 62,
        get_shape = 65,
        create_memory_info = 69,
        release_status = 93,
        release_session = 95,
        release_value = 96,
        release_shape = 99,
        release_options = 100,
    };

    struct runtime {
        runtime() {
            constexpr int api_version = 11, logs_only_fatal = 4;
            using table_getter = any_function const* (*)(std::uint32_t);
            disable_onnx_telemetry();
            env::shared_library const library("onnxruntime", "PHANTOMDB_ONNXRUNTIME");
            table = (*library.function<table_getter const*()>("OrtGetApiBase")())(api_version);
            if (table == nullptr) library.refuse("it is older than version 1.11");
            call(create_environment, logs_only_fatal, "phantomdb", &environment);
            call(disable_telemetry, environment);
            call(create_memory_info, 0, 0, &memory);
        }
        static runtime const& loaded() {
            static runtime const only;
            return only;
        }

        handle own(void* object, position release) const {
            return {object, reinterpret_cast<void (*)(void*)>(table[release])};
        }
        template <class... Arguments>
        void call(position function, Arguments... arguments) const {
            void* const failure = reinterpret_cast<void* (*)(Arguments...)>(table[function])(arguments...);
            if (failure == nullptr) return;
            handle const status = own(failure, release_status);
            std::string const text =
                library_message(reinterpret_cast<char const* (*)(void*)>(table[get_message])(failure));
            if (text.find("bad_alloc") != std::string::npos) throw std::bad_alloc();
            if (function == create_session) throw_invalid_model(text);
            throw error(errc::data_exception, "could not run the model: " + text);
        }
        template <class... Arguments>
        handle create(position function, position release, Arguments... arguments) const {
            void* object = nullptr;
            call(function, arguments..., &object);
            return own(object, release);
        }

        any_function const* table = nullptr;
        void *environment = nullptr, *memory = nullptr;
    };

    runtime const& api_ = runtime::loaded();
    handle session_;
};

}  // namespace phantomdb::models
