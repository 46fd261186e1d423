/// @file Defines `model`, a trained model that is ready to run. This layer knows nothing of tables or SQL types.
#pragma once

#include <phantomdb/base/error.hpp>

#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::models {

/// Maps relative paths, such as `model.onnx`, to contents.
using model_files = std::map<std::string, std::string, std::less<>>;

inline constexpr std::size_t max_features = 1 << 20;

/// Each row has `width` texts or `width` numbers. A missing number is NaN.
struct input_rows {
    std::size_t count = 0, width = 0;
    std::vector<std::string_view> texts;
    std::vector<double> numbers;
};

struct output_rows {
    std::size_t width = 0;
    std::vector<double> numbers;
};

/// Any number of threads may run it at once. Each run uses only the calling thread.
class model {
public:
    virtual ~model() = default;

    /// Returns `onnx` or `trees`.
    virtual std::string_view language() const = 0;
    /// Returns how many numbers a row must have, or 0 if the model takes one or two texts.
    virtual std::size_t features() const = 0;
    /// Requires at least one row of the right form. It can be canceled between batches.
    virtual output_rows run(input_rows const& rows) const = 0;

    std::vector<std::string> labels;  ///< These name the outputs of a classifier, if its files do.
};

[[noreturn]] inline void throw_invalid_model(std::string const& reason) {
    throw error(errc::data_exception, "invalid model: " + reason);
}
[[noreturn]] inline void throw_unsupported_model(std::string const& feature) {
    throw error(errc::feature_not_supported, "models with " + feature + " are not supported");
}

// These throw the two errors above, and `feature_not_supported` if the runtime is missing.
std::unique_ptr<model> open_onnx_model(model_files const& files);
std::unique_ptr<model> open_tree_model(std::string const& file);
/// Also runs the model once, on a row of zeros or on an empty text.
std::unique_ptr<model> open_model(model_files const& files);

/// Reads a model's file, or its folder in the layout of Hugging Face. Throws `undefined_file` and `io_error`.
model_files read_model_files(std::string const& path);

}  // namespace phantomdb::models
