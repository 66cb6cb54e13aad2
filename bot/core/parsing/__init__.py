"""Reads typed text by its syntax: command lines, and words that replace a button."""
