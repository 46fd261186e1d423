"""Draws the TPC-H times of row tables and of columnar tables, relative to DuckDB's, as an SVG bar chart."""

from __future__ import annotations

import math
from collections.abc import Mapping

WIDTH, HEIGHT = 720, 280
LEFT, RIGHT, TOP, BOTTOM = 36, 660, 56, 240  # the edges of the plot
BAR_WIDTH = 10
# Each color has a contrast of at least 3 to 1 on white and on near-black, so the chart needs no background.
INK = "#767d86"
SERIES = {"row tables": "#d9730d", "columnar tables": "#2f81f7"}
TITLE = "TPC-H: CPU time relative to DuckDB (lower is better)"


def text(x: float, y: float, content: str, anchor: str = "start") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}">{content}</text>'


def bar(x: float, y: float, height: float, color: str) -> str:
    return f'<rect x="{x:.1f}" y="{y:.1f}" width="{BAR_WIDTH}" height="{height:.1f}" fill="{color}"/>'


def svg(ratios: Mapping[str, tuple[float, float]]) -> str:
    """`ratios` has each query's ratio for row tables and for columnar tables."""
    limit = math.ceil(max(map(max, ratios.values())))

    def y_of(ratio: float) -> float:
        return BOTTOM - (BOTTOM - TOP) * ratio / limit

    def rule(ratio: float, style: str) -> str:
        return f'<path d="M{LEFT} {y_of(ratio):.1f}H{RIGHT}" stroke="{INK}" {style}/>'

    elements = [f"<title>{TITLE}</title>", f'<g font-size="14" font-weight="bold">{text(LEFT, 20, TITLE)}</g>']
    for index, (label, color) in enumerate(SERIES.items()):
        elements += [bar(LEFT + 100 * index, 31, BAR_WIDTH, color), text(LEFT + 100 * index + 15, 40, label)]
    for tick in range(0, limit + 1, math.ceil(limit / 6)):
        elements += [rule(tick, 'stroke-opacity="0.3"'), text(LEFT - 6, y_of(tick) + 4, f"{tick}&#215;", "end")]
    for index, (name, pair) in enumerate(ratios.items()):
        center = LEFT + (RIGHT - LEFT) * (index + 0.5) / len(ratios)
        for x, ratio, color in zip((center - BAR_WIDTH, center), pair, SERIES.values(), strict=True):
            elements.append(bar(x, y_of(ratio), BOTTOM - y_of(ratio), color))
        elements.append(text(center, BOTTOM + 16, name.lstrip("q0"), "middle"))
    elements += [rule(1, 'stroke-width="1.5" stroke-dasharray="5 3"'), text(RIGHT + 6, y_of(1) + 4, "DuckDB")]
    elements.append(text((LEFT + RIGHT) / 2, BOTTOM + 34, "query", "middle"))
    size = f'width="{WIDTH}" height="{HEIGHT}" viewBox="0 0 {WIDTH} {HEIGHT}"'
    root = f'<svg xmlns="http://www.w3.org/2000/svg" {size} role="img" font-family="sans-serif" font-size="12" fill="{INK}">'
    return "\n".join([root, *elements, "</svg>", ""])
