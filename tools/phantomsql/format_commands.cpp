// How results look, and where they go.

#include "commands.hpp"

namespace phantomsql {
namespace {

char const* on_or_off(bool value) { return value ? "on" : "off"; }

void show_print_options(shell const& sh) {
    print_options const& options = sh.options;
    std::pair<char const*, std::string> const lines[] = {
        {"border", std::to_string(options.border)},
        {"color", on_or_off(wants_color())},
        {"columns", options.width ? std::to_string(*options.width) : "auto"},
        {"expanded", options.expands_wide ? "auto" : on_or_off(options.expanded)},
        {"fieldsep", "'" + options.field_separator + "'"},
        {"footer", on_or_off(options.count)},
        {"format", format_names[static_cast<int>(options.format)]},
        {"null", "'" + options.null_text + "'"},
        {"pager", sh.results.pager == pager_use::always ? "always" : on_or_off(sh.results.pager != pager_use::off)},
        {"title", "'" + options.title + "'"},
        {"tuples_only", on_or_off(options.tuples_only)}};
    for (auto const& [name, value] : lines) std::printf("%-12s %s\n", name, value.c_str());
}

void change_print_option(shell& sh, std::string const& name, std::string const& value) {
    print_options& options = sh.options;
    auto const switched = [&](bool was_on) { return value.empty() ? !was_on : truth_of(bare_name(value)); };
    auto const toggle = [&](bool& option, char const* what) {
        option = switched(option);
        if (!sh.quiet) std::printf("%s is %s.\n", what, on_or_off(option));
    };
    if (name == "x" || name == "expanded") {
        options.expands_wide = value == "auto";
        if (!options.expands_wide) return toggle(options.expanded, "Expanded display");
        options.expanded = false;
        if (!sh.quiet) std::puts("Expanded display is used automatically.");
    } else if (name == "a" || name == "H") {
        output_format const other = name == "a" ? output_format::unaligned : output_format::html;
        options.format = options.format == other ? output_format::table : other;
    } else if (name == "format") {
        if (find_binary_format(value))
            throw command_error("this format needs a file, as in \\g FILE." + value + " or \\o FILE." + value);
        if (!find_format(value))
            throw command_error(
                "specify table, csv, tsv, spreadsheet, json, jsonl, markdown, html, unaligned or chart");
        options.format = *find_format(value);
        sh.format_of_redirection.reset();
    } else if (name == "border") {
        if (value != "0" && value != "1" && value != "2") throw command_error("a border is 0, 1 or 2");
        options.border = count_of(value);
    } else if (name == "t" || name == "tuples_only") toggle(options.tuples_only, "Tuples only");
    else if (name == "timing") toggle(sh.timing, "Timing");
    else if (name == "color") color_choice = switched(wants_color());
    else if (name == "footer") options.count = switched(options.count);
    else if (name == "null") options.null_text = value;
    else if (name == "title") options.title = value;
    else if (name == "fieldsep") options.field_separator = value;
    else if (name == "columns") options.width = value == "auto" ? std::nullopt : std::optional(count_of(value));
    else if (name == "pager")
        sh.results.pager = value == "always"                              ? pager_use::always
                           : switched(sh.results.pager != pager_use::off) ? pager_use::when_needed
                                                                          : pager_use::off;
    else throw command_error("there is no option \"" + name + "\"; \\pset lists them");
}

/// Scripts rely on `\o` keeping the current format for these endings, as psql does.
bool keeps_current_format(std::string const& name) {
    output_format const named = format_of_file(name);
    return compression_of_file(name) == compression::none && named != output_format::tsv &&
           named != output_format::jsonl;
}

}  // namespace

void commands::set_print_option(command_call const& call) {
    auto words = call.words();
    if (call.name != "pset") words.insert(words.begin(), call.name);
    if (words.empty()) show_print_options(call.sh);
    else change_print_option(call.sh, words[0], words.size() > 1 ? words[1] : "");
}

void commands::redirect(command_call const& call) {
    shell& sh = call.sh;
    std::string const name = call.rest.empty() ? std::string() : call.destination();
    auto const previous = std::exchange(sh.results.file, name.empty() ? nullptr : std::make_unique<result_file>(name));
    if (sh.options.format == std::exchange(sh.format_of_redirection, {})) sh.options.format = output_format::table;
    if (output_format const named = format_of_file(name);
        named != output_format::table && sh.options.format == output_format::table) {
        if (keeps_current_format(name))
            sh.note("\\o writes drawn tables to '" + name + "'; \\format " + format_names[static_cast<int>(named)] +
                    " changes that");
        else sh.format_of_redirection = sh.options.format = named;
    }
    // A failure to close the previous file does not count against the next one.
    scoped_value const suspended(sh.results.file, {});
    if (previous) sh.attempt("\\" + call.name, [&] { previous->close(); });
}

}  // namespace phantomsql
