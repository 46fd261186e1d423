/// @file Reads the syntax that the two files of authentication rules share.
#pragma once

#include <phantomdb/env/native.hpp>
#include <phantomdb/sql/access/rule_file.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <sstream>

namespace phantomdb::sql::access {

namespace {

std::vector<rule_field> split_rule_fields(std::string_view text) {
    std::vector<rule_field> fields;
    bool continues_field = false;
    for (std::size_t at = 0; (at = text.find_first_not_of(" \t\r,", at)) != text.npos && text[at] != '#';) {
        rule_token token{{}, text[at] == '"'};
        bool is_in_quotes = false;
        for (; at < text.size() && (is_in_quotes || std::string_view(" \t\r,#").find(text[at]) == text.npos); ++at) {
            if (is_in_quotes && text.substr(at, 2) == "\"\"") token.text += text[++at];
            else if (text[at] == '"') is_in_quotes = !is_in_quotes;
            else token.text += text[at];
        }
        if (is_in_quotes) throw error(errc::config_file_error, "unterminated quoted string");
        if (find_invalid_utf8(token.text) != text.npos)
            throw error(errc::config_file_error, "the line is not valid UTF-8");
        if (!continues_field) fields.emplace_back();
        fields.back().push_back(std::move(token));
        continues_field = text.substr(at, 1) == ",";
    }
    return fields;
}

class rule_file_reader {
public:
    void read(std::string const& path, int depth, std::vector<rule_line>& lines) {
        std::istringstream content(load(path, depth));
        int number = 0;
        for (std::string part; content.peek() != EOF;) {
            rule_line line{{path, number + 1}};
            std::string text;
            while (std::getline(content, part)) {
                ++number;
                if (part.ends_with('\r')) part.pop_back();
                text += part;
                if (!part.ends_with('\\')) break;
                text.pop_back();
            }
            try {
                line.fields = split_rule_fields(text);
                for (rule_field& field : line.fields) field = with_listed_names(field, path, depth);
                if (line.fields.empty() || include(line, depth, lines)) continue;
            } catch (error const& failure) {
                line.place.problem = failure.message;
            }
            lines.push_back(std::move(line));
        }
    }

private:
    static std::string beside(std::string const& file, std::string const& name) {
        return env::is_absolute(name) ? name : env::join(env::parent(file), name);
    }

    std::string load(std::string const& path, int depth) {
        constexpr int most_depth = 10;
        try {
            auto const file = environment_.open(path, env::open_mode::read);
            read_bytes_ += file.size() + 1024;
            if (depth > most_depth || read_bytes_ > std::uint64_t{16} << 20)
                throw error(errc::config_file_error,
                            "file \"" + path + "\" is nested too deeply, or the rules exceed 16 MB");
            std::string text(file.size(), '\0');
            text.resize(file.read_at(0, text));
            return text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0);
        } catch (error& failure) {
            failure.code = errc::config_file_error;
            throw;
        }
    }

    rule_field with_listed_names(rule_field const& field, std::string const& path, int depth) {
        rule_field result;
        for (rule_token const& token : field) {
            std::vector<rule_line> listed;
            if (token.is_quoted || token.text.size() < 2 || token.text[0] != '@') result.push_back(token);
            else read(beside(path, token.text.substr(1)), depth + 1, listed);
            for (rule_line const& line : listed) {
                if (!line.place.problem.empty()) throw error(errc::config_file_error, line.place.problem);
                for (rule_field const& names : line.fields) result.insert(result.end(), names.begin(), names.end());
            }
        }
        if (result.empty()) throw error(errc::config_file_error, "a file of names is empty");
        return result;
    }

    /// Returns false unless the line is an include directive.
    bool include(rule_line const& line, int depth, std::vector<rule_line>& lines) {
        if (line.fields.size() != 2) return false;
        std::string const& directive = line.fields[0][0].text;
        std::string const path = beside(line.place.file, line.fields[1][0].text);
        if (directive == "include_dir") {
            for (std::string const& name : environment_.list(path)) {
                if (name.ends_with(".conf") && !name.starts_with('.')) read(env::join(path, name), depth + 1, lines);
            }
            return true;
        }
        if (directive != "include" && directive != "include_if_exists") return false;
        if (directive == "include" || environment_.exists(path)) read(path, depth + 1, lines);
        return true;
    }

    env::native environment_;
    std::uint64_t read_bytes_ = 0;
};

}  // namespace

std::vector<rule_line> read_rule_file(std::string const& path) {
    std::vector<rule_line> lines;
    rule_file_reader().read(path, 0, lines);
    return lines;
}

}  // namespace phantomdb::sql::access
