"""The questions of quizzes, in our own format and those of other programs. `quiz_files` chooses a reader."""
