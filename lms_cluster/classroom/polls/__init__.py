"""Live polls and attendance."""
