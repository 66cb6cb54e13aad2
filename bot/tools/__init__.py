"""Builds the wheel, the manual and the generated files."""
