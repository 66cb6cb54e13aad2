"""One invitation for the whole class, the requests to join, and their approval."""
