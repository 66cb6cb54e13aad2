"""Quizzes: assignments with questions."""
