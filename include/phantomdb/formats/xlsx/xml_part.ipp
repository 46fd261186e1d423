#pragma once

#include <phantomdb/formats/xlsx/xml_part.hpp>

#include <expat.h>

#include <exception>
#include <memory>
#include <new>
#include <string>
#include <vector>

namespace phantomdb::formats::xlsx {
namespace {

class xml_part_parser {
public:
    xml_part_parser(std::string_view part_name, xml_start_handler start, xml_end_handler end)
        : part_name_(part_name), start_(start), end_(end) {
        if (!parser_) throw std::bad_alloc();
        XML_SetUserData(parser_.get(), this);
        XML_SetElementHandler(parser_.get(), call<&xml_part_parser::start_element>,
                              call<&xml_part_parser::end_element>);
        XML_SetCharacterDataHandler(parser_.get(), call<&xml_part_parser::add_text>);
        XML_SetStartDoctypeDeclHandler(parser_.get(), call<&xml_part_parser::start_doctype>);
    }
    xml_part_parser(xml_part_parser const&) = delete;
    xml_part_parser& operator=(xml_part_parser const&) = delete;
    ~xml_part_parser() = default;

    /// An empty piece ends the document.
    void parse(std::string_view piece) {
        bytes_since_tag_ += piece.size();
        if (bytes_since_tag_ > most_token_bytes) refuse("has a tag or a text of more than 16 MB");
        auto const status =
            XML_Parse(parser_.get(), piece.data(), static_cast<int>(piece.size()), piece.empty() ? 1 : 0);
        if (failure_) std::rethrow_exception(failure_);
        if (status != XML_STATUS_OK)
            refuse(std::string("is damaged: ") + XML_ErrorString(XML_GetErrorCode(parser_.get())));
    }

private:
    static constexpr std::size_t most_token_bytes = std::size_t{16} << 20, most_depth = 100;

    /// An exception must not pass through the library.
    template <auto Handler, class... Arguments>
    static void call(void* self, Arguments... arguments) {
        auto& parser = *static_cast<xml_part_parser*>(self);
        if (parser.failure_) return;
        try {
            (parser.*Handler)(arguments...);
        } catch (...) {
            parser.failure_ = std::current_exception();
            XML_StopParser(parser.parser_.get(), XML_FALSE);
        }
    }

    [[noreturn]] void refuse(std::string const& cause) const {
        refuse_input("the workbook's part " + in_quotes(part_name_) + " " + cause);
    }

    void start_doctype(char const* /*name*/, char const* /*system*/, char const* /*public_id*/, int /*has_subset*/) {
        refuse("has a document type declaration, which workbooks must not have");
    }

    void start_element(char const* name, char const** attributes) {
        if (open_elements_.size() > most_depth) refuse("is nested too deeply");
        bytes_since_tag_ = 0;
        text_.clear();
        xml_element const element(name, attributes);
        start_(element, open_elements_.back());
        open_elements_.emplace_back(element.name());
    }

    void end_element(char const* /*name*/) {
        end_(open_elements_.back(), text_);
        open_elements_.pop_back();
        text_.clear();
    }

    void add_text(char const* text, int size) { text_.append(text, static_cast<std::size_t>(size)); }

    std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{XML_ParserCreate(nullptr), XML_ParserFree};
    std::string_view part_name_;
    xml_start_handler start_;
    xml_end_handler end_;
    std::vector<std::string> open_elements_{""};
    std::string text_;
    std::size_t bytes_since_tag_ = 0;
    std::exception_ptr failure_;
};

}  // namespace

void read_xml_part(zip_archive& archive, zip_member const& part, progress_callback progress, xml_start_handler start,
                   xml_end_handler end) {
    xml_part_parser parser(part.name, start, end);
    archive.read(part, progress, [&](std::string_view piece) { parser.parse(piece); });
    parser.parse({});
}

}  // namespace phantomdb::formats::xlsx
