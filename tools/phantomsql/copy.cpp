#include "commands.hpp"
#include "file_endings.hpp"
#include "result_output.hpp"
#include "unicode_buffer.hpp"

#include <fstream>
#include <iostream>
#include <optional>

namespace phantomsql {

void commands::copy(command_call const& call) {
    // \copy SOURCE from|to 'file'|stdin|stdout|pstdin|pstdout [options] becomes COPY … FROM STDIN / TO STDOUT.
    std::string const arguments = call.text(), lower = lowered(arguments);
    int parentheses = 0;
    std::size_t place = std::string::npos;
    bool from = false;
    for (std::size_t i = 0; i + 4 < lower.size() && place == std::string::npos; ++i) {
        if (lower[i] == '(') ++parentheses;
        if (lower[i] == ')') --parentheses;
        if (parentheses != 0) continue;
        if (lower.compare(i, 6, " from ") == 0) place = i, from = true;
        else if (lower.compare(i, 4, " to ") == 0) place = i;
    }
    if (place == std::string::npos) throw command_error("use \\copy TABLE from 'FILE' or \\copy TABLE to 'FILE'");
    std::string source = arguments.substr(0, place), rest = arguments.substr(place + (from ? 6 : 4));
    std::string file = take_word(rest);
    while (!rest.empty() && (rest.back() == ';' || rest.back() == ' ')) rest.pop_back();
    if (rest.empty() && !file.empty() && file.back() == ';') file.pop_back();
    if (file.starts_with('~')) file = path_of(file);
    result_output to(call.sh);
    std::ifstream in;
    std::optional<unicode_stream> unicode;
    std::optional<output_file> out;
    bool standard = file == "stdin" || file == "stdout" || file == "pstdin" || file == "pstdout";
    if (!standard && from) {
        if (!open_file(in, file)) throw command_error("cannot read '" + file + "'");
        to.copy_from = &in;
        // PostgreSQL does not know the mark. Where an encoding is named, the server has to tell.
        if (lower.find("encoding", place) == lower.npos && unicode_buffer::is_needed(in))
            to.copy_from = &unicode.emplace(in);
    } else if (!standard) {
        to.copy_to = &out.emplace(file.starts_with('|') ? "./" + file : file);
        if (file_ending(file) == "csv" && rest.empty())
            call.sh.tell({"NOTE",
                          {},
                          "'" + file + "' gets COPY's text format, with tabs; add the option csv for CSV",
                          {},
                          {},
                          {}});
    } else if (from && file == "pstdin") {
        to.copy_from = &std::cin;
        to.copy_from_script = true;
    }
    std::string statement = "COPY " + source + (from ? " FROM STDIN " : " TO STDOUT ") + rest;
    call.sh.connection().run(statement, to);
    if (out) out->close();
}

}  // namespace phantomsql
