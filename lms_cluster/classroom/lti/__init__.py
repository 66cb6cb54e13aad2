"""The connection to one course of the university's LMS, by LTI 1.3."""
