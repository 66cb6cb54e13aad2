"""Whole requests in three courses that are in no training data. See docs/evaluation.md.

The two halves are held out: do not read them, and play each only once, for a finished design.
This folder imports nothing from bot.understanding.
"""
