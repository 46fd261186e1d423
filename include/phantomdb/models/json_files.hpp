/// @file Reads the JSON files of models.
#pragma once

#include <phantomdb/models/model.hpp>

#include <boost/json.hpp>

namespace phantomdb::models {

/// Returns null if the model lacks the file.
inline boost::json::value json_file(model_files const& files, std::string const& name) {
    auto const file = files.find(name);
    if (file == files.end()) return {};
    boost::system::error_code failure;
    boost::json::value parsed = boost::json::parse(file->second, failure);
    if (failure) throw_invalid_model(name + " is not valid JSON");
    return parsed;
}

/// Returns null if the value is no object, or lacks the member.
inline boost::json::value const& member_of(boost::json::value const& object, char const* name) {
    static boost::json::value const null;
    auto const* const member = object.is_object() ? object.get_object().if_contains(name) : nullptr;
    return member != nullptr ? *member : null;
}

inline std::string text_of(boost::json::value const& text) {
    return text.is_null() ? "" : boost::json::value_to<std::string>(text);
}
inline bool is_true(boost::json::value const& flag, bool by_default = false) {
    return flag.is_null() ? by_default : flag.as_bool();
}

}  // namespace phantomdb::models
