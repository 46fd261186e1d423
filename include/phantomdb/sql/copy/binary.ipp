#include <phantomdb/sql/copy/binary.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/recoding.hpp>

namespace phantomdb::sql {

void append_binary_copy_row(std::string& out, std::vector<result_column> const& columns, row_block const& block,
                            std::size_t row, format_settings const& settings, text_encoding const* encoding) {
    out.push_back(static_cast<char>(columns.size() >> 8));
    out.push_back(static_cast<char>(columns.size()));
    for (std::size_t i = 0; i < columns.size(); ++i) {
        out.append(4, '\377');
        if (block.nulls[i] && block.nulls[i][row]) continue;
        std::size_t const begin = out.size();
        append_binary(out, columns[i].type, block.columns[i][row], settings);
        if (encoding != nullptr) recoding::for_client(out, begin, columns[i].type.id, *encoding, settings);
        std::size_t const length = out.size() - begin;
        for (std::size_t byte = 0; byte < 4; ++byte) out[begin - 1 - byte] = static_cast<char>(length >> (8 * byte));
    }
}

void binary_copy_reader::feed(std::string_view bytes) {
    input_.erase(0, row_begin_);
    row_begin_ = 0;
    input_.append(bytes);
}

std::optional<std::string_view> binary_copy_reader::take(std::size_t size, char const* complaint) {
    if (input_.size() - at_ < size) {
        if (has_ended_) throw error(errc::bad_copy_file_format, complaint);
        return std::nullopt;
    }
    at_ += size;
    return std::string_view(input_).substr(at_ - size, size);
}

std::optional<std::int32_t> binary_copy_reader::take_number(std::size_t size, char const* complaint) {
    auto const bytes = take(size, complaint);
    if (!bytes) return std::nullopt;
    std::uint32_t bits = 0;
    for (char const byte : *bytes) bits = bits << 8 | static_cast<unsigned char>(byte);
    return size == 2 ? static_cast<std::int16_t>(bits) : static_cast<std::int32_t>(bits);
}

bool binary_copy_reader::read_header() {
    constexpr std::size_t signature_bytes = 11;
    constexpr std::int32_t with_oids = 1 << 16;
    constexpr char const* no_signature = "COPY file signature not recognized";
    constexpr char const* no_length = "invalid COPY file header (missing length)";
    auto const signature = take(signature_bytes, no_signature);
    if (!signature) return false;
    if (!binary_copy_header.starts_with(*signature)) throw error(errc::bad_copy_file_format, no_signature);
    auto const flags = take_number(4, "invalid COPY file header (missing flags)");
    if (!flags) return false;
    if ((*flags & with_oids) != 0) throw error(errc::bad_copy_file_format, "invalid COPY file header (WITH OIDS)");
    if (*flags >> 16 != 0) throw error(errc::bad_copy_file_format, "unrecognized critical flags in COPY file header");
    auto const length = take_number(4, no_length);
    if (!length) return false;
    if (*length < 0) throw error(errc::bad_copy_file_format, no_length);
    if (!take(static_cast<std::size_t>(*length), "invalid COPY file header (wrong length)")) return false;
    row_begin_ = at_;
    part_ = part::rows;
    return true;
}

bool binary_copy_reader::next(std::vector<copy_field>& fields) {
    constexpr std::int32_t field_bytes_max = 1 << 30;
    constexpr char const* cut_short = "unexpected EOF in COPY data";
    at_ = row_begin_;
    if (part_ == part::header && !read_header()) return false;
    if (at_ == input_.size()) return false;  // some drivers send no trailer
    if (part_ == part::after_trailer) throw error(errc::bad_copy_file_format, "received copy data after EOF marker");
    auto const count = take_number(2, cut_short);
    if (!count) return false;
    if (*count == -1) {
        part_ = part::after_trailer;
        row_begin_ = at_;
        return next(fields);
    }
    if (static_cast<std::size_t>(*count) != columns_) {
        throw error(errc::bad_copy_file_format,
                    "row field count is " + std::to_string(*count) + ", expected " + std::to_string(columns_));
    }
    fields.resize(columns_);
    for (copy_field& field : fields) {
        auto const length = take_number(4, cut_short);
        if (!length) return false;
        if (*length < -1 || *length > field_bytes_max) throw error(errc::bad_copy_file_format, "invalid field size");
        auto const bytes = take(*length < 0 ? 0 : static_cast<std::size_t>(*length), cut_short);
        if (!bytes) return false;
        field = {*bytes, *length < 0};
    }
    row_begin_ = at_;
    return true;
}

}  // namespace phantomdb::sql
