/// @file Finds the files of a model, and chooses its runtime.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/readable_file.hpp>
#include <phantomdb/models/model.hpp>

#include <filesystem>

namespace phantomdb::models {

namespace {

std::string read_model_file(std::filesystem::path const& path) {
    constexpr std::uint64_t max_bytes = std::uint64_t{1} << 30;
    check_cancelled();
    env::readable_file const file(path.string());
    std::uint64_t const size = file.stamp().value_or(env::file_stamp()).size;
    if (size > max_bytes)
        throw error(errc::program_limit_exceeded, "model file \"" + path.string() + "\" is larger than 1 GB");
    std::string bytes(size, '\0');
    if (!file.read_at(0, bytes)) throw_invalid_model("a file changed while it was read");
    return bytes;
}

}  // namespace

model_files read_model_files(std::string const& path) {
    namespace fs = std::filesystem;
    std::error_code failure;
    auto const is_file = [&](fs::path const& candidate) { return fs::is_regular_file(candidate, failure); };
    fs::path graph = path;
    if (fs::is_directory(graph, failure))
        graph /= is_file(graph / "onnx/model.onnx") ? "onnx/model.onnx" : "model.onnx";
    if (!is_file(graph))
        throw error(errc::undefined_file, "could not read model file \"" + graph.string() +
                                              "\": " + (failure ? failure.message() : "it is not a regular file"))
            .with_hint("The path must be on the server, which downloads nothing.");
    model_files files;
    files[graph.extension() == ".onnx" ? "model.onnx" : "trees"] = read_model_file(graph);
    if (files.contains("trees")) return files;
    fs::path const folder = graph.parent_path();
    for (char const* name :
         {"tokenizer.json", "config.json", "modules.json", "sentence_bert_config.json", "1_Pooling/config.json"}) {
        if (is_file(folder / name)) files[name] = read_model_file(folder / name);
        else if (folder.filename() == "onnx" && is_file(folder.parent_path() / name))
            files[name] = read_model_file(folder.parent_path() / name);
    }
    return files;
}

std::unique_ptr<model> open_model(model_files const& files) {
    std::unique_ptr<model> opened;
    try {
        opened = files.contains("trees") ? open_tree_model(files.at("trees")) : open_onnx_model(files);
    } catch (error const&) {
        throw;
    } catch (std::bad_alloc const&) {
        throw;
    } catch (std::exception const&) {  // Boost.JSON throws this for a member that is missing or has another type.
        throw_invalid_model("one of its JSON files lacks a required member");
    }
    if (std::size_t const width = opened->features(); width == 0) opened->run({1, 1, {""}, {}});
    else opened->run({1, width, {}, std::vector<double>(width)});
    return opened;
}

}  // namespace phantomdb::models
