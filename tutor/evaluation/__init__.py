"""Evaluates the tutor on a course with questions, using the retrieval of an LMS node."""

BASELINES = ("bm25", "untuned", "two-stage", "words", "free")
