#include <phantomdb/codec/row.hpp>
#include <phantomdb/codec/split_row.hpp>

#include "support/catch.hpp"

using namespace phantomdb;

TEST_CASE("a split row is restored, and a damaged header is refused or stays within its bytes") {
    auto const layout = codec::make_row_layout(std::array{type_id::text, type_id::int4, type_id::text});
    auto const encoded = [&](std::string_view first) {
        std::array const values{datum{first}, datum{std::int64_t{7}}, datum{std::string_view("last")}};
        std::string bytes;
        layout.encode(bytes, values.data());
        return bytes;
    };
    std::string const inner = encoded(codec::unread_value);
    std::string const stored = codec::split_row{{{0, 0, 3000, 50, 0}},
                                                {},
                                                static_cast<std::uint32_t>(layout.ends_offset(3)),
                                                static_cast<std::uint32_t>(layout.tail_offset(3)),
                                                inner}
                                   .encode();
    auto const fill = [](codec::large_value const& one, char* into) { std::fill_n(into, one.bytes, 'x'); };
    CHECK(codec::split_row::parse(stored).join({}, fill) == encoded(std::string(3000, 'x')));
    CHECK(codec::split_row::parse(stored).join(codec::wanted_values::none(), fill) == inner);
    CHECK(!layout.is_sound(stored));
    CHECK_THROWS_AS(layout.read(stored, 1), error);

    for (std::size_t at = 0; at < stored.size(); ++at) {
        CHECK(codec::split_row::parse(stored.substr(0, at)).values.empty());
        for (int bit = 0; bit < 8; ++bit) {
            std::string damaged = stored;
            damaged[at] = static_cast<char>(damaged[at] ^ 1 << bit);
            auto const row = codec::split_row::parse(damaged);
            if (row.values.empty() || row.values[0].bytes > 1 << 20) continue;
            CHECK(row.join({}, fill).size() == row.inner.size() + row.values[0].bytes - codec::unread_value.size());
        }
    }
}
