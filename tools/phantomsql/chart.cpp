// Results as bars of block characters, or as lines of Braille dots.

#include "printer.hpp"
#include "words.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <cstdlib>

namespace phantomsql {
namespace {

/// Nothing for NULL, NaN and what is infinite.
std::optional<double> amount_in(cell const& value) {
    if (!value) return {};
    char* end = nullptr;
    double const amount = std::strtod(value->c_str(), &end);
    return end != value->c_str() && *end == '\0' && std::isfinite(amount) ? std::optional(amount) : std::nullopt;
}

/// Of an ISO date or timestamp, in seconds.
std::optional<double> moment_in(cell const& value) {
    int year = 0;
    unsigned month = 0, day = 0, hour = 0, minute = 0;
    double second = 0;
    if (!value ||
        std::sscanf(value->c_str(), "%4d-%2u-%2u %2u:%2u:%9lf", &year, &month, &day, &hour, &minute, &second) < 3)
        return {};
    auto const date = std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(day);
    if (!date.ok() || !std::isfinite(second)) return {};
    return static_cast<double>(std::chrono::sys_days(date).time_since_epoch().count()) * 86400 + hour * 3600 +
           minute * 60 + second;
}

struct chart_axis {
    double low = 0, high = 0;

    void include(double value) {
        low = std::min(low, value);
        high = std::max(high, value);
    }
    /// From 0 to `steps`. Halves, as the distance of two doubles may be too large for one.
    std::size_t place(double value, std::size_t steps) const {
        double const span = high / 2 - low / 2;
        return span > 0
                   ? static_cast<std::size_t>(std::lround((value / 2 - low / 2) / span * static_cast<double>(steps)))
                   : 0;
    }
};

std::string repeated(std::string_view sign, std::size_t times) {
    std::string text;
    while (times-- > 0) text += sign;
    return text;
}

/// A character has 2 by 4 dots; y counts upwards.
class dot_canvas {
public:
    dot_canvas(std::size_t columns, std::size_t rows) : cells_(rows, std::vector<unsigned>(columns)) {}

    /// From the last point, if `is_joined`.
    void draw_to(std::size_t x, std::size_t y, bool is_joined) {
        constexpr unsigned dots[2][4] = {{0x40, 0x04, 0x02, 0x01}, {0x80, 0x20, 0x10, 0x08}};
        std::size_t const steps =
            is_joined ? std::max({std::max(x, x_) - std::min(x, x_), std::max(y, y_) - std::min(y, y_), std::size_t{1}})
                      : 1;
        for (std::size_t step = 1; step <= steps; ++step) {
            std::size_t const across = (x_ * (steps - step) + x * step + steps / 2) / steps,
                              up = (y_ * (steps - step) + y * step + steps / 2) / steps;
            cells_[up / 4][across / 2] |= dots[across % 2][up % 4];
        }
        x_ = x;
        y_ = y;
    }

    std::string line(std::size_t row) const {
        std::string text;
        for (unsigned const dots : cells_[row]) {
            if (dots == 0) text += ' ';
            else
                text += {'\xe2', static_cast<char>(0xa0 + dots / 64),
                         static_cast<char>(0x80 + dots % 64)};  // U+2800 and on
        }
        return text.substr(0, text.find_last_not_of(' ') + 1);
    }

private:
    std::vector<std::vector<unsigned>> cells_;
    std::size_t x_ = 0, y_ = 0;
};

struct chart_point {
    std::string label, text;
    double x = 0;
    std::optional<double> y;
};

std::string bar_chart(std::vector<chart_point> const& points, std::size_t width) {
    constexpr char const* eighths[] = {"", "▏", "▎", "▍", "▌", "▋", "▊", "▉"};
    chart_axis axis;
    std::size_t labels = 0, texts = 0;
    for (chart_point const& point : points) {
        axis.include(point.y.value_or(0));
        labels = std::max(labels, std::min(display_width(point.label), width / 3));
        texts = std::max(texts, display_width(point.text));
    }
    std::size_t const room = width - std::min(width - 5, labels + texts + 6), zero = axis.place(0, room);
    std::string chart;
    for (chart_point const& point : points) {
        double const amount = point.y.value_or(0);
        std::size_t const left = amount < 0 ? zero - axis.place(amount, room) : 0;
        std::size_t const right =
            amount > 0 ? std::max<std::size_t>(1, axis.place(amount, room * 8) - axis.place(0, room * 8)) : 0;
        chart += " " + padded(cut_to(point.label, labels), labels, false) + " " + padded(point.text, texts, true) +
                 std::string(1 + zero - left, ' ') + repeated("█", left) + "│" + repeated("█", right / 8) +
                 eighths[right % 8] + "\n";
    }
    return chart;
}

std::string line_chart(std::vector<chart_point> points, std::size_t width) {
    constexpr std::size_t height = 12;
    std::sort(points.begin(), points.end(), [](chart_point const& a, chart_point const& b) { return a.x < b.x; });
    chart_point const *lowest = nullptr, *highest = nullptr;
    for (chart_point const& point : points) {
        if (point.y && (lowest == nullptr || point.y < lowest->y)) lowest = &point;
        if (point.y && (highest == nullptr || point.y > highest->y)) highest = &point;
    }
    if (lowest == nullptr) return " (no values)\n";
    auto const label_of = [](chart_point const* point) {
        char text[32];
        std::snprintf(text, sizeof text, "%.8g", *point->y);
        return std::string(text);
    };
    std::size_t const margin = 1 + std::max(label_of(lowest).size(), label_of(highest).size()),
                      room = width - margin - 3;
    chart_axis const across{points.front().x, points.back().x}, up{*lowest->y, *highest->y};
    dot_canvas canvas(room, height);
    bool is_joined = false;
    for (chart_point const& point : points) {
        if (point.y) canvas.draw_to(across.place(point.x, room * 2 - 1), up.place(*point.y, height * 4 - 1), is_joined);
        is_joined = point.y.has_value();
    }
    std::string chart;
    for (std::size_t row = lowest == highest ? 1 : height; row-- > 0;) {
        std::string const label = row == 0 ? label_of(lowest) : row + 1 == height ? label_of(highest) : "";
        chart += padded(label, margin, true) + (label.empty() ? " │" : " ┤") + canvas.line(row) + "\n";
    }
    std::string const indent(margin + 1, ' '), first = cut_to(points.front().label, room / 2 - 1);
    return chart + indent + "└" + repeated("─", room) + "\n " + indent + first +
           padded(cut_to(points.back().label, room / 2), room - display_width(first), true) + "\n";
}

}  // namespace

void print_chart(whole_result const& result, print_options const& options, text_sink const& write) {
    auto const& rows = result.rows;
    bool const has_labels = result.columns.size() > 1;
    std::vector<std::size_t> series;
    for (std::size_t c = has_labels ? 1 : 0; c < result.columns.size(); ++c) {
        if (result.columns[c].right_aligned) series.push_back(c);
    }
    if (series.empty()) throw command_error("a chart needs a column of labels, and then one of numbers");
    if (!options.title.empty()) write(on_one_line(options.title) + "\n");
    if (rows.empty()) return write(row_count_line(0));

    auto const all_have = [&](auto read) {
        return has_labels &&
               std::all_of(rows.begin(), rows.end(), [&](auto const& row) { return read(row[0]).has_value(); });
    };
    bool const over_time = all_have(moment_in), over_numbers = all_have(amount_in);
    bool const suits_lines = over_time ? rows.size() > 2 : (over_numbers || !has_labels) && rows.size() > 24;
    bool const as_lines = options.shape == chart_shape::fitting ? suits_lines : options.shape == chart_shape::lines;
    std::size_t const width = std::clamp<std::size_t>(options.room() > 0 ? options.room() : 80, 30, 400);
    for (std::size_t const c : series) {
        std::vector<chart_point> points;
        for (auto const& row : rows) {
            double const x = over_time      ? *moment_in(row[0])
                             : over_numbers ? *amount_in(row[0])
                                            : static_cast<double>(points.size());
            std::string label = has_labels ? row[0].value_or(options.null_text) : std::to_string(points.size() + 1);
            for (std::size_t more = 1; more < series[0]; ++more) label += " " + row[more].value_or(options.null_text);
            points.push_back({on_one_line(label), row[c].value_or(options.null_text), x, amount_in(row[c])});
        }
        if (!options.tuples_only)
            write(on_one_line(result.columns[c].name + (has_labels ? " by " + result.columns[0].name : "")) + "\n");
        write((as_lines ? line_chart(std::move(points), width) : bar_chart(points, width)) + "\n");
    }
}

}  // namespace phantomsql
