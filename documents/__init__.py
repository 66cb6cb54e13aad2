"""Reads the files that people send, and the words that they type."""
