/// @file Defines `xml_fields`, which reads the replies of S3 and STS.
#pragma once

#include <expat.h>

#include <exception>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::backups {

/// Has the name and the text of each element, in the order of their ends. It is empty if the document is malformed.
class xml_fields {
public:
    explicit xml_fields(std::string_view document) {
        std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> const parser(XML_ParserCreate(nullptr),
                                                                                  XML_ParserFree);
        if (!parser) throw std::bad_alloc();
        XML_SetUserData(parser.get(), this);
        XML_SetElementHandler(
            parser.get(), [](void* self, char const*, char const**) { static_cast<xml_fields*>(self)->text_.clear(); },
            [](void* self, char const* name) {
                guarded(self, [&](xml_fields& to) { to.fields.emplace_back(name, std::exchange(to.text_, {})); });
            });
        XML_SetCharacterDataHandler(parser.get(), [](void* self, char const* text, int size) {
            guarded(self, [&](xml_fields& to) { to.text_.append(text, static_cast<std::size_t>(size)); });
        });
        if (XML_Parse(parser.get(), document.data(), static_cast<int>(document.size()), 1) != XML_STATUS_OK ||
            has_failed_)
            fields.clear();
    }

    /// Returns the text of the first element with this name, or an empty string.
    std::string operator[](std::string_view wanted) const {
        for (auto const& [name, text] : fields) {
            if (name == wanted) return text;
        }
        return {};
    }

    std::vector<std::pair<std::string, std::string>> fields;

private:
    /// No exception may pass through Expat.
    template <class Action>
    static void guarded(void* self, Action action) noexcept {
        try {
            action(*static_cast<xml_fields*>(self));
        } catch (std::exception const&) {
            static_cast<xml_fields*>(self)->has_failed_ = true;
        }
    }

    std::string text_;
    bool has_failed_ = false;
};

}  // namespace phantomdb::sql::backups
