/// @file Defines statements with marks in their text, and what each server is sent for them.
///
/// A generated statement is one text for all servers. Two kinds of places in it are marked:
///
///     \x01 using lsm \x02              only the phantomd under test is sent this
///     \x03 int4 \x04 7 \x05            a constant, sent as `7` or as the parameter $1; without \x04 it is null
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::compare {

/// Text that no peer is sent, be it PostgreSQL or a phantomd with other plans.
inline std::string only_phantomd(std::string const& text) { return "\x01" + text + "\x02"; }

/// Returns text that only the reference runs: the phantomd under test receives it as a comment.
inline std::string only_reference(std::string const& text) {
    return only_phantomd("/* ") + text + only_phantomd(" */ ");
}

/// A constant of the type named `type`.
inline std::string marked_constant(std::string_view type, std::optional<std::string> const& value) {
    std::string text = "\x03";
    text += type;
    if (value) text += "\x04" + *value;
    return text + "\x05";
}

struct plain_statement {
    std::string text;  ///< "" where nothing is left for this server
    std::vector<std::optional<std::string>> parameters;
    std::vector<std::string> parameter_types;
};

/// What to send for `marked`. Constants are written out, or become parameters.
plain_statement plain(std::string_view marked, bool for_phantomd, bool with_parameters = false);

/// `text` as a string constant.
std::string string_constant(std::string_view text);

}  // namespace phantomdb::compare
