/// @file Runs gradient-boosted trees through the C interface of Treelite 4.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/shared_library.hpp>
#include <phantomdb/models/library_message.hpp>
#include <phantomdb/models/tree_files.hpp>

namespace phantomdb::models {

namespace {

class treelite {
public:
    static treelite const& loaded() {
        static treelite const* const only = new treelite();  // Cached models may outlive static objects.
        return *only;
    }

    template <class... Arguments>
    void call(char const* name, Arguments... arguments) const {
        if (library.function<int(Arguments...)>(name)(arguments...) == 0) return;
        std::string const text = library_message(library.function<char const*()>("TreeliteGetLastError")());
        if (text.find("bad_alloc") != std::string::npos) throw std::bad_alloc();
        throw_invalid_model(text);
    }

    env::shared_library library{"treelite", "PHANTOMDB_TREELITE"};
    void* settings = nullptr;

private:
    treelite() { call("TreeliteGTILParseConfig", R"({"predict_type": "default", "nthread": 1})", &settings); }
};

class tree_model final : public model {
public:
    tree_model(std::string const& file, bool is_lightgbm) {
        void* forest = nullptr;
        if (is_lightgbm) api_.call("TreeliteLoadLightGBMModelFromString", file.c_str(), "{}", &forest);
        else api_.call("TreeliteLoadXGBoostModelFromJSONString", file.c_str(), file.size(), "{}", &forest);
        forest_.reset(forest, api_.library.function<int(void*)>("TreeliteFreeModel"));
        api_.call("TreeliteQueryNumFeature", forest, &features_);
        char const* type = "";
        api_.call("TreeliteGetInputType", forest, &type);
        type_ = type;
        std::uint64_t const* shape = nullptr;
        std::uint64_t rank = 0;
        api_.call("TreeliteGTILGetOutputShape", forest, std::uint64_t{1}, api_.settings, &shape, &rank);
        for (std::uint64_t const size : std::span(shape, rank)) outputs_ *= size;
        if (features_ <= 0 || features() > max_features || outputs_ == 0 || outputs_ > max_features)
            throw_invalid_model("its number of features or outputs is out of range");
    }

    std::string_view language() const override { return "trees"; }
    std::size_t features() const override { return static_cast<std::size_t>(features_); }
    output_rows run(input_rows const& rows) const override {
        return type_ == "float32" ? run_as<float>(rows) : run_as<double>(rows);
    }

private:
    template <class Number>
    output_rows run_as(input_rows const& rows) const {
        constexpr std::size_t batch = 512;
        std::vector<Number> const inputs(rows.numbers.begin(), rows.numbers.end());
        std::vector<Number> results(rows.count * outputs_);
        for (std::size_t first = 0; first < rows.count; first += batch) {
            check_cancelled();
            api_.call("TreeliteGTILPredict", forest_.get(), &inputs[first * rows.width], type_.c_str(),
                      std::uint64_t{std::min(batch, rows.count - first)}, &results[first * outputs_], api_.settings);
        }
        return {outputs_, {results.begin(), results.end()}};
    }

    treelite const& api_ = treelite::loaded();
    std::shared_ptr<void> forest_;
    std::string type_;
    int features_ = 0;
    std::size_t outputs_ = 1;
};

}  // namespace

std::unique_ptr<model> open_tree_model(std::string const& file) {
    if (file.starts_with('{')) {
        tree_file_check::of_xgboost(file);
        return std::make_unique<tree_model>(file, false);
    }
    if (!file.starts_with("tree") || file.find('\0') != std::string::npos)
        throw_invalid_model("the file is neither XGBoost's JSON nor LightGBM's text, and is not named *.onnx");
    std::string text = file;
    std::erase(text, '\r');
    tree_file_check::of_lightgbm(text);
    return std::make_unique<tree_model>(text.substr(0, text.find("\nend of trees") + 1), true);
}

}  // namespace phantomdb::models
