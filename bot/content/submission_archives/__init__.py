"""The archives in which instructors get submissions and return feedback."""
