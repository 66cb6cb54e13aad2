"""One way to find a person or an item."""
