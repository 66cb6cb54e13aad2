"""Questions, the answers of instructors and of the tutor, and the FAQ."""
