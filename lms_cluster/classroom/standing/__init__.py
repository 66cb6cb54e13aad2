"""A student's standing follows from the facts: late penalties, the scores that count, and missing work."""
