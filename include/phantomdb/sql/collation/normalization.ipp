/// @file Implements `linked_normalize` of functions/collation_library.hpp.
#pragma once

#include <phantomdb/functions/collation_library.hpp>

#include <unicode/normalizer2.h>
#include <boost/algorithm/string/case_conv.hpp>

namespace phantomdb::sql {

namespace {

std::string icu_normalize(std::string_view text, std::string_view written_form) {
    // ICU sorts a run of combining marks in quadratic time. Unicode's stream-safe format allows 30 of them.
    constexpr int max_combining_marks = 1000;
    std::string const form = boost::algorithm::to_upper_copy(std::string(written_form));
    if (form != "NFC" && form != "NFD" && form != "NFKC" && form != "NFKD")
        throw error(errc::invalid_parameter_value, "invalid normalization form: " + std::string(written_form));
    UErrorCode status = U_ZERO_ERROR;
    auto const require_success = [&] {
        if (U_FAILURE(status))
            throw error(errc::internal_error, std::string("could not normalize text: ") + u_errorName(status));
    };
    auto const* const normalizer = icu::Normalizer2::getInstance(
        nullptr, form[2] == 'K' ? "nfkc" : "nfc", form.back() == 'C' ? UNORM2_COMPOSE : UNORM2_DECOMPOSE, status);
    require_success();
    auto const wide = icu::UnicodeString::fromUTF8(std::string(text));
    for (std::int32_t at = 0, marks = 0; at < wide.length(); at = wide.moveIndex32(at, 1)) {
        marks = normalizer->hasBoundaryBefore(wide.char32At(at)) ? 0 : marks + 1;
        if (marks > max_combining_marks)
            throw error(errc::program_limit_exceeded, "cannot normalize more than 1000 combining marks in a row");
    }
    std::string result;
    normalizer->normalize(wide, status).toUTF8String(result);
    require_success();
    return result;
}

[[maybe_unused]] auto* const normalize_registration = exec::linked_normalize = &icu_normalize;

}  // namespace

}  // namespace phantomdb::sql
