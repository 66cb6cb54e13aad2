"""Reads the example sentences, and makes messages with tags from them. README.md has the format."""
