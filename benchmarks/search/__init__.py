"""Measures indexes and text search beside PostgreSQL."""
