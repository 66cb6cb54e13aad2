"""The grade of a submission, and regrade requests."""
