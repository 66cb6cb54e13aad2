"""Reads what a student wants to study: the kind of a message, its materials and tasks."""
