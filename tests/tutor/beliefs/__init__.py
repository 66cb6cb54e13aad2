"""Model-written beliefs on the demo courses. A line has "true", "false" or "open", the message, and words of
the sentence that decides it."""
