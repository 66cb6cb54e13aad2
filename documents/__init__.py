"""Reads the files that people send."""
