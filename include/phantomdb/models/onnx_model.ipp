/// @file Runs ONNX models on texts or on numbers, and pools the vectors of tokens.
///
/// Only texts with the same number of tokens share a batch, so no work is spent on padding.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/models/onnx_session.hpp>
#include <phantomdb/models/word_piece.hpp>

#include <algorithm>
#include <cmath>
#include <optional>

namespace phantomdb::models {

namespace {

/// It follows the files of Sentence Transformers. Without them, it takes the mean and normalizes it.
class token_pooling {
public:
    explicit token_pooling(model_files const& files) {
        if (auto const modules = json_file(files, "modules.json"); !modules.is_null()) {
            normalizes_ = false;
            for (auto const& step : modules.as_array()) {
                std::string const type = text_of(step.at("type"));
                if (type.ends_with(".Normalize")) normalizes_ = true;
                else if (!type.ends_with(".Transformer") && !type.ends_with(".Pooling")) mode_ = type;
            }
        }
        if (auto const settings = json_file(files, "1_Pooling/config.json"); !settings.is_null() && mode_ == "mean") {
            mode_ = text_of(member_of(settings, "pooling_mode"));
            for (auto const& flag : settings.as_object()) {
                constexpr std::string_view prefix = "pooling_mode_";
                std::string const name(flag.key());
                if (name.starts_with(prefix) && is_true(flag.value()))
                    mode_ += name.substr(prefix.size(), name.rfind("_token") - prefix.size());
            }
        }
    }

    void pool(float const* vectors, std::size_t tokens, std::span<double> out) const {
        if (mode_ != "mean" && mode_ != "cls" && mode_ != "max")
            throw_unsupported_model("the pooling step \"" + mode_ + "\"");
        bool const is_max = mode_ == "max";
        if (mode_ == "cls") tokens = 1;
        std::copy_n(vectors, out.size(), out.begin());
        for (std::size_t token = 1; token < tokens; ++token) {
            for (float const* next = vectors + token * out.size(); double& element : out)
                element = is_max ? std::max<double>(element, *next++) : element + *next++;
        }
        double squares = 0;
        for (double const element : out) squares += element * element;
        double const divisor =
            normalizes_ ? std::max(std::sqrt(squares), 1e-12) : static_cast<double>(is_max ? 1 : tokens);
        for (double& element : out) element /= divisor;
    }

private:
    std::string mode_ = "mean";
    bool normalizes_ = true;
};

class onnx_model final : public model {
public:
    explicit onnx_model(model_files const& files)
        : graph_(files.at("model.onnx")), session_(files.at("model.onnx")), pooling_(files) {
        for (tensor_port const& port : graph_.outputs) {
            if (port.type == tensor_port::float32 && (output_.empty() || port.name == "sentence_embedding"))
                output_ = port.name;
        }
        if (output_.empty()) throw_unsupported_model("no output that is a tensor of floats");
        auto const configuration = json_file(files, "config.json");
        if (auto const* const names = member_of(configuration, "id2label").if_object()) {
            for (std::size_t i = 0; i < names->size(); ++i) labels.push_back(text_of(names->at(std::to_string(i))));
        }
        for (tensor_port const& port : graph_.inputs) {
            bool const is_tokens =
                port.name == "input_ids" || port.name == "attention_mask" || port.name == "token_type_ids";
            bool const is_usable = port.shape.size() == 2 && port.shape[0] <= 1 &&
                                   (is_tokens ? port.type == tensor_port::int64 && port.shape[1] == 0
                                              : port.type == tensor_port::float32 && graph_.inputs.size() == 1 &&
                                                    port.shape[1] != 0 && port.shape[1] <= max_features);
            if (!is_usable) throw_unsupported_model("inputs other than tokens or one matrix of floats");
        }
        if (features() == 0) read_tokenizer(files, configuration);
    }

    std::string_view language() const override { return "onnx"; }
    std::size_t features() const override { return graph_.inputs[0].shape[1]; }

    output_rows run(input_rows const& rows) const override {
        constexpr std::size_t batch_tokens = 256, batch_numbers = 1 << 16;
        std::vector<token_sequence> encoded;
        std::map<std::size_t, std::vector<std::size_t>> by_width;
        for (std::size_t row = 0; row < rows.count; ++row) {
            if (tokenizer_)
                encoded.push_back(tokenizer_->encode(std::span(rows.texts).subspan(row * rows.width, rows.width)));
            by_width[tokenizer_ ? encoded.back().ids.size() : rows.width].push_back(row);
        }
        output_rows out;
        for (auto const& [width, members] : by_width) {
            if (width == 0) throw_invalid_model("its tokenizer returns no tokens");
            bool const is_single = graph_.is_quantized || graph_.inputs[0].shape[0] == 1;
            std::size_t const size =
                is_single ? 1 : std::max<std::size_t>((tokenizer_ ? batch_tokens : batch_numbers) / width, 1);
            for (std::size_t first = 0; first < members.size(); first += size) {
                check_cancelled();
                run_batch(rows, encoded, std::span(members).subspan(first, std::min(size, members.size() - first)),
                          width, out);
            }
        }
        return out;
    }

private:
    void read_tokenizer(model_files const& files, boost::json::value const& configuration) {
        auto const definition = json_file(files, "tokenizer.json"),
                   sentences = json_file(files, "sentence_bert_config.json");
        if (definition.is_null()) throw_invalid_model("it takes text, but has no tokenizer.json");
        if (is_true(member_of(sentences, "do_lower_case")) &&
            !is_true(member_of(member_of(definition, "normalizer"), "lowercase")))
            throw_unsupported_model("do_lower_case and a cased tokenizer");
        std::size_t max_tokens = 512;
        for (auto const* limit :
             {&member_of(configuration, "max_position_embeddings"),
              &member_of(member_of(definition, "truncation"), "max_length"), &member_of(sentences, "max_seq_length")}) {
            if (!limit->is_null()) max_tokens = limit->to_number<std::size_t>();
        }
        tokenizer_.emplace(definition, max_tokens);
    }

    void run_batch(input_rows const& rows, std::span<token_sequence const> encoded, std::span<std::size_t const> batch,
                   std::size_t width, output_rows& out) const {
        std::vector<std::int64_t> ids, types;
        std::vector<float> numbers;
        for (std::size_t const row : batch) {
            if (tokenizer_) {
                ids.insert(ids.end(), encoded[row].ids.begin(), encoded[row].ids.end());
                types.insert(types.end(), encoded[row].types.begin(), encoded[row].types.end());
            } else {
                numbers.insert(numbers.end(), &rows.numbers[row * width], &rows.numbers[row * width] + width);
            }
        }
        std::vector<std::int64_t> mask(ids.size(), 1);
        std::vector<onnx_session::tensor> inputs;
        for (tensor_port const& port : graph_.inputs) {
            auto& tokens = port.name == "input_ids" ? ids : port.name == "token_type_ids" ? types : mask;
            inputs.push_back({&port, tokenizer_ ? static_cast<void*>(tokens.data()) : numbers.data()});
        }
        session_.run(
            inputs, batch.size(), width, output_, [&](std::span<std::int64_t const> shape, float const* elements) {
                bool const has_tokens = tokenizer_ && shape.size() == 3 && std::cmp_equal(shape[1], width);
                std::size_t const size = shape.size() > 1 ? static_cast<std::size_t>(shape.back()) : 1;
                if (shape.empty() || shape[0] != std::ssize(batch) || (shape.size() > 2 && !has_tokens) || size == 0 ||
                    (out.width != 0 && out.width != size))
                    throw_unsupported_model("an output other than a fixed number of values for each row or token");
                out.width = size;
                out.numbers.resize(rows.count * size);
                for (std::size_t i = 0; i < batch.size(); ++i) {
                    std::span const target(&out.numbers[batch[i] * size], size);
                    if (has_tokens) pooling_.pool(elements + i * width * size, width, target);
                    else std::copy_n(elements + i * size, size, target.begin());
                }
            });
    }

    onnx_graph graph_;
    onnx_session session_;
    token_pooling pooling_;
    std::string output_;
    std::optional<word_piece> tokenizer_;
};

}  // namespace

std::unique_ptr<model> open_onnx_model(model_files const& files) { return std::make_unique<onnx_model>(files); }

}  // namespace phantomdb::models
