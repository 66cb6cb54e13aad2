"""Turns materials and instructions into pages of the chat."""
