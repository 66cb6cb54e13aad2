"""Reads and writes the course's content for the commands: folders, quizzes, tables and other files."""
