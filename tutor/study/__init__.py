"""Replies to messages that are no plain questions: outlines, tasks, next steps, beliefs and own results."""
