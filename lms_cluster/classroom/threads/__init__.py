"""Threads: the posts of a question, who reads them, and their moderation."""
