"""Finds errors in Python code without running it. When in doubt, it reports nothing."""
