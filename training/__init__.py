"""Trains the tutor's models. It is not part of the installed package."""

SEED = 20260101
"""For all random choices in training."""
