"""Measures the planner: `tools/bench analytics`, `tools/bench joins` and `tools/bench plan`. Start with command.py."""

import pathlib

PROJECT = pathlib.Path(__file__).resolve().parents[2]


class Missing(Exception):
    """The machine has not got what a measurement needs, or cannot fetch it."""
