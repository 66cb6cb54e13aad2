"""Readers for the question files of other programs. `quiz_files` chooses one."""
