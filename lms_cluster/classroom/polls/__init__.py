"""Live polls, and the attendance that follows from them."""
