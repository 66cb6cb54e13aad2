"""Runs at the start of each Python process of a test, because tests/conftest.py puts it on their path.

Garbage collections, during imports and at the exit, would take a quarter of the time of a short process.
"""

import atexit
import gc

gc.set_threshold(50_000)
atexit.register(gc.freeze)
