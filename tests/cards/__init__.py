"""A press does what its card has shown, whatever others write in between."""
