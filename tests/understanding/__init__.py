"""Plain messages through the real engine, in the demo course."""
