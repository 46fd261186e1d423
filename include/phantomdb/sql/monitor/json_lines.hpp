/// @file Defines how monitoring reads files of one JSON object a line, which a crash or a person may have damaged.
#pragma once

#include <phantomdb/sql/monitor/moments.hpp>
#include <phantomdb/sql/session/statement_text.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <istream>
#include <string>

namespace phantomdb::sql::monitor {

/// Members that are missing or of another type read as empty or 0.
class json_line {
public:
    explicit json_line(std::string const& line) {
        boost::system::error_code malformed;
        root_ = boost::json::parse(line, malformed);
    }
    bool is_valid() const { return root_.is_object(); }

    std::string text(char const* name) const {
        auto const* const member = find(name);
        return member && member->is_string() ? valid_text({member->get_string().data(), member->get_string().size()})
                                             : "";
    }
    std::int64_t number(char const* name) const {
        auto const* const member = find(name);
        return member && member->is_int64() ? member->get_int64() : 0;
    }
    /// Of a member in microseconds since 1970.
    std::int64_t moment(char const* name) const { return number(name) > 0 ? number(name) - unix_offset_us : 0; }

private:
    boost::json::value const* find(char const* name) const {
        return is_valid() ? root_.get_object().if_contains(name) : nullptr;
    }

    boost::json::value root_;
};

/// Skips lines that are no objects.
template <class Visit>
void for_each_json_line(std::istream& file, Visit const& visit) {
    for (std::string text; std::getline(file, text);) {
        if (json_line const line(text); line.is_valid()) visit(line);
    }
}

}  // namespace phantomdb::sql::monitor
