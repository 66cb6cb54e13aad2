"""The effects of each write that clients can post: whom it concerns, and what it replaces."""
