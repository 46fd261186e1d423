#pragma once

#include <phantomdb/formats/xlsx/workbook.hpp>
#include <phantomdb/formats/xlsx/xml_part.hpp>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <map>
#include <optional>
#include <utility>

namespace phantomdb::formats::xlsx {
namespace {

constexpr std::size_t most_cell_bytes = std::size_t{16} << 20;

[[noreturn]] void refuse_workbook(std::string const& cause) { refuse_input("the workbook is damaged: " + cause); }

std::optional<std::uint32_t> attribute_number(std::string_view text) {
    std::uint32_t number = 0;
    auto const [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    return failure == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

void ignore_xml_end(std::string_view /*name*/, std::string_view /*text*/) {}

zip_member const& required_part(zip_archive const& archive, std::string const& name) {
    zip_member const* const part = archive.find(name);
    if (part == nullptr) refuse_workbook("its part " + in_quotes(name) + " is missing");
    return *part;
}

struct part_relationship {
    std::string type;  ///< It is the last word of the type's URL, such as `worksheet`.
    std::string part;
};

/// Returns the relationships of a part by their IDs. The package itself has an empty name.
std::map<std::string, part_relationship> relationships_of(zip_archive& archive, std::string const& part,
                                                          progress_callback progress) {
    std::string const folder = part.substr(0, part.rfind('/') + 1);
    std::map<std::string, part_relationship> relationships;
    auto const start = [&](xml_element const& element, std::string_view /*parent*/) {
        if (element.name() != "Relationship") return;
        std::string target(element["Target"]);
        std::ranges::replace(target, '\\', '/');
        std::string_view const type = element["Type"];
        std::filesystem::path const path = target.starts_with('/') ? target.substr(1) : folder + target;
        relationships[std::string(element["Id"])] = {std::string(type.substr(type.rfind('/') + 1)),
                                                     path.lexically_normal().generic_string()};
    };
    read_xml_part(archive, required_part(archive, folder + "_rels/" + part.substr(folder.size()) + ".rels"), progress,
                  start, &ignore_xml_end);
    return relationships;
}

std::string part_of_type(std::map<std::string, part_relationship> const& relationships, std::string_view type) {
    auto const entry =
        std::ranges::find_if(relationships, [&](auto const& candidate) { return candidate.second.type == type; });
    return entry == relationships.end() ? "" : entry->second.part;
}

/// Joins the runs of rich text. The text in `rPh` is a pronunciation guide, and not a part of the string.
struct run_joiner {
    std::string string;
    bool is_in_guide = false;

    void start(xml_element const& element) { is_in_guide = is_in_guide || element.name() == "rPh"; }
    void end(std::string_view name, std::string_view text) {
        if (name == "rPh") is_in_guide = false;
        if (name != "t" || is_in_guide) return;
        append_unescaped(string, text);
        if (string.size() > most_cell_bytes) refuse_workbook("a cell has more than 16 MB of text");
    }
};

}  // namespace

std::string cell_name(cell const& place) {
    std::string letters;
    for (std::uint32_t rest = place.column + 1; rest > 0; rest = (rest - 1) / 26)
        letters.insert(letters.begin(), static_cast<char>('A' + (rest - 1) % 26));
    return letters + std::to_string(place.row);
}

bool is_workbook(zip_archive const& archive) {
    constexpr char const* save = "Save it as an xlsx workbook or as CSV.";
    if (archive.find("mimetype") != nullptr && archive.find("content.xml") != nullptr)
        refuse_input("the file is an OpenDocument file (ods), which is not supported", save);
    if (archive.find("Index/Document.iwa") != nullptr)
        refuse_input("the file is an Apple Numbers or Pages document, which is not supported", save);
    if (archive.find("xl/workbook.bin") != nullptr)
        refuse_input("the file is a binary Excel workbook (xlsb), which is not supported", save);
    if (archive.find("word/document.xml") != nullptr || archive.find("ppt/presentation.xml") != nullptr)
        refuse_input("the file is a Word or PowerPoint document, which is not supported");
    return archive.find("_rels/.rels") != nullptr || archive.find("xl/workbook.xml") != nullptr;
}

workbook::workbook(zip_archive& archive, progress_callback progress) : archive_(&archive) {
    std::string main_part = "xl/workbook.xml";
    if (archive.find(main_part) == nullptr)
        main_part = part_of_type(relationships_of(archive, "", progress), "officeDocument");
    zip_member const& main_member = required_part(archive, main_part);
    auto const relationships = relationships_of(archive, main_part, progress);
    auto const start = [&](xml_element const& element, std::string_view parent) {
        if (element.name() == "workbookPr" && parent == "workbook")
            counts_from_1904_ = element["date1904"] == "1" || element["date1904"] == "true";
        if (element.name() != "sheet" || parent != "sheets") return;
        auto const target = relationships.find(std::string(element["id"]));
        bool const has_cells = target != relationships.end() && target->second.type == "worksheet";
        std::string name;
        append_unescaped(name, element["name"]);
        if (target == relationships.end() && !element["id"].empty())
            refuse_workbook("the sheet " + in_quotes(name) + " is missing");
        if (sheets_.size() == 10'000) refuse_workbook("it has more than 10,000 sheets");
        sheets_.push_back({printable(name), has_cells ? target->second.part : "",
                           !element["state"].empty() && element["state"] != "visible"});
    };
    read_xml_part(archive, main_member, progress, start, &ignore_xml_end);
    // Without its styles, a workbook's dates would silently become numbers.
    if (std::string const part = part_of_type(relationships, "styles"); !part.empty())
        read_styles(required_part(archive, part), progress);
    if (zip_member const* const part = archive.find(part_of_type(relationships, "sharedStrings")))
        read_strings(*part, progress);
}

void workbook::read_styles(zip_member const& part, progress_callback progress) {
    std::map<std::uint32_t, number_format> custom_formats;
    std::vector<std::uint32_t> format_ids;
    auto const start = [&](xml_element const& element, std::string_view parent) {
        std::uint32_t const id = attribute_number(element["numFmtId"]).value_or(0);
        if (element.name() == "numFmt" && parent == "numFmts")
            custom_formats[id] = parse_number_format(element["formatCode"]);
        if (element.name() == "xf" && parent == "cellXfs") format_ids.push_back(id);
        if (format_ids.size() + custom_formats.size() > 1'000'000) refuse_workbook("it has more than a million styles");
    };
    read_xml_part(*archive_, part, progress, start, &ignore_xml_end);
    for (std::uint32_t const id : format_ids)
        formats_.push_back(custom_formats.contains(id) ? custom_formats[id] : built_in_format(id));
}

void workbook::read_strings(zip_member const& part, progress_callback progress) {
    run_joiner runs;
    auto const end = [&](std::string_view name, std::string_view text) {
        runs.end(name, text);
        if (name != "si") return;
        string_spool_.append(runs.string);
        runs.string.clear();
        std::uint64_t const size = string_spool_.size();
        string_end_spool_.append({reinterpret_cast<char const*>(&size), sizeof size});
    };
    read_xml_part(
        *archive_, part, progress, [&](xml_element const& element, std::string_view) { runs.start(element); }, end);
    strings_ = string_spool_.finish();
    string_ends_ = string_end_spool_.finish();
}

std::string_view workbook::shared_string(std::uint64_t index) const {
    std::uint64_t start = 0, end = 0;
    if (index >= string_ends_.size() / sizeof end) refuse_workbook("a cell refers to a text that is missing");
    if (index > 0) std::memcpy(&start, string_ends_.data() + (index - 1) * sizeof start, sizeof start);
    std::memcpy(&end, string_ends_.data() + index * sizeof end, sizeof end);
    return strings_.substr(start, end - start);
}

/// Follows `<row r="1"><c r="A1" s="STYLE" t="TYPE"><f>FORMULA</f><v>VALUE</v></c></row>`. All attributes are optional.
class workbook::sheet_parser {
public:
    sheet_parser(workbook const& book, function_ref<void(cell const&)> take) : book_(&book), take_(take) {}

    void start(xml_element const& element, std::string_view parent) {
        runs_.start(element);
        if (element.name() == "c" && parent == "row") {
            start_cell(element);
        } else if (element.name() == "row" && parent == "sheetData") {
            std::uint32_t const row = attribute_number(element["r"]).value_or(cell_.row + 1);
            if (row == 0 || row < cell_.row || row > most_rows)
                refuse_workbook("row " + std::to_string(row) + " is out of order");
            cell_.row = row;
            next_column_ = 0;
        }
    }

    void end(std::string_view name, std::string_view text) {
        if (!is_in_cell_) return;
        if (name == "v") {
            stored_ = text;
        } else if (name == "f") {
            has_formula_ = true;
        } else if (name == "c") {
            is_in_cell_ = false;
            end_cell();
        } else {
            runs_.end(name, text);
        }
    }

private:
    void start_cell(xml_element const& element) {
        if (cell_.row == 0) refuse_workbook("a cell is outside the rows");
        std::uint32_t column = 0;
        for (char const c : element["r"]) {
            auto const letter = static_cast<std::uint32_t>((c | 0x20) - 'a');
            if (letter < 26 && column <= most_columns) column = column * 26 + letter + 1;
        }
        cell_.column = column == 0 ? next_column_ : column - 1;
        if (cell_.column >= most_columns) refuse_workbook("row " + std::to_string(cell_.row) + " has too many columns");
        next_column_ = cell_.column + 1;
        type_ = element["t"];
        style_ = attribute_number(element["s"]).value_or(0);
        stored_.clear();
        text_.clear();
        runs_.string.clear();
        has_formula_ = false;
        is_in_cell_ = true;
    }

    void end_cell() {
        cell_.kind = cell_kind::text;
        if (type_ == "str" || type_ == "inlineStr" || (stored_.empty() && !runs_.string.empty())) {
            text_ = runs_.string;
            if (text_.empty()) append_unescaped(text_, stored_);
        } else if (trim_stored(); !stored_.empty()) {
            convert_stored();
        } else if (has_formula_) {
            cell_.kind = cell_kind::uncomputed;
        }
        cell_.text = text_;
        if (!text_.empty() || cell_.kind == cell_kind::uncomputed) take_(cell_);
    }

    void trim_stored() {
        stored_.erase(stored_.find_last_not_of(" \t\r\n") + 1);
        stored_.erase(0, stored_.find_first_not_of(" \t\r\n"));
    }

    void convert_stored() {
        if (type_ == "s") {
            text_ = book_->shared_string(attribute_number(stored_).value_or(UINT32_MAX));
            return;
        }
        cell_.kind = cell_kind::other;
        if (type_ == "b") text_ = stored_ == "0" || ascii_lowered(stored_) == "false" ? "FALSE" : "TRUE";
        else if (type_ == "e" || type_ == "d") text_ = stored_;
        else convert_number();
    }

    void convert_number() {
        number_format const format = style_ < book_->formats_.size() ? book_->formats_[style_] : number_format{};
        if (auto date = date_text(stored_, format, book_->counts_from_1904_)) {
            text_ = std::move(*date);
        } else if (auto number = number_text(stored_)) {
            text_ = std::move(*number);
            cell_.kind = cell_kind::number;
            if (text_.size() < format.padded_digits && text_.find_first_not_of("0123456789") == text_.npos)
                text_.insert(0, format.padded_digits - text_.size(), '0');
        } else {
            text_ = stored_;
            cell_.kind = cell_kind::text;
        }
    }

    workbook const* book_;
    function_ref<void(cell const&)> take_;
    cell cell_;
    run_joiner runs_;
    std::uint32_t next_column_ = 0, style_ = 0;
    std::string type_, stored_, text_;
    bool is_in_cell_ = false, has_formula_ = false;
};

void workbook::read(sheet const& source, progress_callback progress, function_ref<void(cell const&)> take) {
    if (source.part.empty()) return;
    sheet_parser parser(*this, take);
    read_xml_part(
        *archive_, required_part(*archive_, source.part), progress,
        [&](xml_element const& element, std::string_view parent) { parser.start(element, parent); },
        [&](std::string_view name, std::string_view text) { parser.end(name, text); });
}

}  // namespace phantomdb::formats::xlsx
