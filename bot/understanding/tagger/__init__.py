"""The model that finds the requests in a message, and their values."""
