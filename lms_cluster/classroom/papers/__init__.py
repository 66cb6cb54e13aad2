"""Scanned exams: stacks, the papers in them, and their students."""
