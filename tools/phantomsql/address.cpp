#include "address.hpp"

#include <libpq-fe.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <utility>

namespace phantomsql {
namespace {

namespace fs = std::filesystem;

struct options_release {
    void operator()(PQconninfoOption* options) const { PQconninfoFree(options); }
};
using connection_options = std::unique_ptr<PQconninfoOption, options_release>;

connection_options parse(std::string const& text) { return connection_options(PQconninfoParse(text.c_str(), nullptr)); }

bool is_url(std::string const& text) {
    return text.rfind("postgresql://", 0) == 0 || text.rfind("postgres://", 0) == 0;
}

bool has_separator(std::string const& text) {
    return text.find('/') != text.npos || text.find(char{fs::path::preferred_separator}) != text.npos;
}

bool is_directory(std::string const& value) {
    std::error_code ignored;
    return fs::is_directory(value, ignored);
}

/// Whether a word sets one of libpq's parameters. A connection string with a mistake must not become the name of a new directory.
bool sets_connection_parameter(std::string const& text) {
    std::istringstream words(text);
    for (std::string word; words >> word;) {
        std::size_t const equals = word.find('=');
        if (equals != word.npos && parse(word.substr(0, equals) + "=x")) return true;
    }
    return false;
}

/// Whether the argument in the place of the database names a server. The values of a connection string may be paths.
bool means_server(std::string const& where) {
    if (is_url(where)) return true;
    if (where.find('=') == where.npos) return false;
    return !has_separator(where) || (!is_directory(where) && (parse(where) || sets_connection_parameter(where)));
}

/// Returns a connection string with the shell's defaults for what neither the environment nor a service file sets.
std::string default_server() {
    connection_options const options(PQconndefaults());
    auto const is_set = [&](std::string_view keyword) {
        for (auto const* option = options.get(); option != nullptr && option->keyword != nullptr; ++option) {
            if (option->keyword == keyword) return option->val != nullptr && *option->val != '\0';
        }
        return false;
    };
    return std::string(is_set("host") || is_set("hostaddr") ? "" : "host=127.0.0.1 ") +
           (is_set("dbname") ? "" : "dbname=postgres");
}

/// What stands between files or statements is a server beyond doubt.
bool names_server(std::string const& value) {
    std::error_code ignored;
    return is_url(value) || (value.find('=') != std::string::npos && !fs::exists(value, ignored) && parse(value));
}

bool names_database(std::string const& value) { return names_server(value) || is_directory(value); }

/// A statement can also be the name of a directory, so the directory has to be a database.
bool names_database_beside_statements(std::string const& value) {
    std::error_code ignored;
    return names_server(value) || (is_directory(value) && fs::exists(fs::path(value) / "lock", ignored));
}

std::optional<std::string> take(std::vector<std::string>& values, bool (*is_wanted)(std::string const&)) {
    auto const found = std::find_if(values.begin(), values.end(), is_wanted);
    if (found == values.end() || values.size() == 1) return std::nullopt;
    std::string value = std::move(*found);
    values.erase(found);
    return value;
}

/// A connection string of what `base` says and the single options that win over it.
std::string with_options(std::string const& base, arguments const& given) {
    std::pair<std::string_view, std::string const&> const wins[] = {
        {"host", given.host}, {"port", given.port}, {"user", given.user}, {"dbname", given.database}};
    if (std::all_of(std::begin(wins), std::end(wins), [](auto const& one) { return one.second.empty(); })) return base;
    connection_options const options = parse(base);
    if (!options) return base;  // to connect says what is wrong with it
    std::string made;
    for (PQconninfoOption const* option = options.get(); option->keyword != nullptr; ++option) {
        std::string value = option->val == nullptr ? "" : option->val;
        for (auto const& [name, text] : wins) {
            if (name == option->keyword && !text.empty()) value = text;
        }
        if (value.empty()) continue;
        made += std::string(made.empty() ? "" : " ") + option->keyword + "='";
        for (char const c : value) made += (c == '\'' || c == '\\' ? "\\" : "") + std::string(1, c);
        made += "'";
    }
    return made;
}

/// Nothing is to run before it is clear where.
void refuse_doubt(arguments const& given) {
    std::error_code ignored;
    if (given.where) {
        for (std::string const& file : given.files) {
            if (names_server(file))
                throw std::invalid_argument("two databases are named: " + *given.where + " and " + file);
        }
    } else if (given.files.size() > 1 && !fs::exists(given.files.back(), ignored) && given.files.back() != "-") {
        throw std::invalid_argument("there is no file '" + given.files.back() +
                                    "'. If it is to be a new database, name it first: phantomsql " +
                                    given.files.back() + " -f " + given.files.front());
    }
}

}  // namespace

address find_address(arguments& given) {
    if (!given.where && names_server(given.database)) given.where = std::exchange(given.database, {});
    if (!given.where) given.where = take(given.files, names_database);
    if (!given.where) given.where = take(given.commands, names_database_beside_statements);
    refuse_doubt(given);
    bool const server_options = !given.host.empty() || !given.port.empty() || !given.user.empty();
    if (given.where && !means_server(*given.where)) {
        if (!server_options) return {*given.where, false, given.database};
        if (is_directory(*given.where) || has_separator(*given.where))
            throw std::invalid_argument("-h, -p and -U are for servers, and '" + *given.where + "' is a directory");
        given.database = *given.where;  // psql -h HOST DATABASE
        given.where.reset();
    }
    return {
        with_options(given.where ? *given.where : default_server(), given), true, {}, !given.where && !server_options};
}

std::string hint_for(address const& refused) {
    std::error_code ignored;
    if (refused.is_default) return "To work on a directory, name it: phantomsql shop.phantom";
    if (refused.is_server || !fs::is_regular_file(refused.where, ignored)) return {};
    std::string const begin = "This is a file. Name a database first: phantomsql shop.phantom ";
    if (fs::path(refused.where).extension() == ".sql") return begin + "-f " + refused.where;
    return "This is a file, and a database is a directory. To restore a backup file, use phantomd --restore.";
}

bool is_in_use(std::string const& directory) {
    std::error_code unreadable;
    for (auto const& entry : fs::directory_iterator(directory, unreadable)) {
        if (entry.path().filename() != "lost+found") return true;
    }
    return fs::exists(directory, unreadable) && !is_directory(directory);
}

}  // namespace phantomsql
