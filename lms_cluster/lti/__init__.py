"""Speaks LTI 1.3 with the university's LMS, as a tool."""
