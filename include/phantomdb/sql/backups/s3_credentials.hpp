/// @file Defines where the credentials for S3 come from. Only environment variables choose a source.
#pragma once

#include <phantomdb/env/native.hpp>
#include <phantomdb/env/secrets.hpp>
#include <phantomdb/net/http_client.hpp>
#include <phantomdb/sql/backups/xml_fields.hpp>
#include <phantomdb/storage/segment_files.hpp>

#include <boost/algorithm/string/trim.hpp>
#include <boost/json/parse.hpp>

#include <cstdlib>
#include <map>
#include <sstream>
#include <string>

namespace phantomdb::sql::backups {

struct s3_credentials {
    std::string access_key, secret_key, session_token;
};

inline std::string variable_or(char const* name, std::string const& fallback = {}) {
    char const* const text = std::getenv(name);
    return text != nullptr && *text != '\0' ? text : fallback;
}

/// The command prints JSON, as for the AWS tools' `credential_process`.
inline s3_credentials credentials_from_command(std::string const& command) {
    std::string output(std::size_t{64} << 10, '\0');
    output.resize(env::read_command_output(command, output).value_or(0));
    boost::system::error_code malformed;
    boost::json::value const reply = boost::json::parse(output, malformed);
    if (!reply.is_object())
        throw error(errc::io_error, "the command for S3 credentials failed, or printed no JSON object");
    auto const text = [&](char const* name) {
        auto const* const member = reply.get_object().if_contains(name);
        return member != nullptr && member->is_string() ? std::string(member->get_string()) : std::string();
    };
    return {text("AccessKeyId"), text("SecretAccessKey"), text("SessionToken")};
}

inline s3_credentials credentials_from_file(std::string const& path) {
    env::native environment;
    std::istringstream lines(storage::detail::read_whole(environment, path));
    std::string const wanted = '[' + variable_or("AWS_PROFILE", "default") + ']';
    std::map<std::string, std::string> values;
    for (std::string line, section; std::getline(lines, line);) {
        boost::algorithm::trim(line);
        if (line.starts_with('[')) section = line;
        else if (std::size_t const equals = line.find('='); section == wanted && equals != line.npos)
            values[boost::algorithm::trim_copy(line.substr(0, equals))] =
                boost::algorithm::trim_copy(line.substr(equals + 1));
    }
    return {values["aws_access_key_id"], values["aws_secret_access_key"], values["aws_session_token"]};
}

inline s3_credentials credentials_from_web_identity(std::string const& token_file, net::http_client& client,
                                                    std::string const& region) {
    env::native environment;
    std::string const form =
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=phantomdb&RoleArn=" +
        net::url_encoded(variable_or("AWS_ROLE_ARN")) + "&WebIdentityToken=" +
        net::url_encoded(boost::algorithm::trim_copy(storage::detail::read_whole(environment, token_file)));
    auto const response =
        client.send({variable_or("AWS_ENDPOINT_URL_STS", "https://sts." + region + ".amazonaws.com"), "POST", form});
    xml_fields const reply(response.body);
    if (response.status != 200)
        throw error(errc::io_error, "STS refused the web identity token: " + reply["Code"])
            .with_detail(reply["Message"]);
    return {reply["AccessKeyId"], reply["SecretAccessKey"], reply["SessionToken"]};
}

inline s3_credentials find_credentials(net::http_client& client, std::string const& region) {
    s3_credentials result{variable_or("AWS_ACCESS_KEY_ID"), variable_or("AWS_SECRET_ACCESS_KEY"),
                          variable_or("AWS_SESSION_TOKEN")};
    if (result.access_key.empty()) {
        if (auto const command = variable_or("PHANTOMDB_S3_CREDENTIALS_COMMAND"); !command.empty())
            result = credentials_from_command(command);
        else if (auto const token = variable_or("AWS_WEB_IDENTITY_TOKEN_FILE"); !token.empty())
            result = credentials_from_web_identity(token, client, region);
        else if (auto const file = variable_or("AWS_SHARED_CREDENTIALS_FILE"); !file.empty())
            result = credentials_from_file(file);
    }
    if (!result.access_key.empty() && !result.secret_key.empty()) return result;
    throw error(errc::io_error, "there are no credentials for S3")
        .with_hint(
            "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, PHANTOMDB_S3_CREDENTIALS_COMMAND, "
            "AWS_WEB_IDENTITY_TOKEN_FILE or AWS_SHARED_CREDENTIALS_FILE.");
}

}  // namespace phantomdb::sql::backups
