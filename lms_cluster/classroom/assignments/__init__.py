"""Assignments, their versions, and extensions."""
