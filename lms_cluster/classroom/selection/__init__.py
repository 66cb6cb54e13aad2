"""Selects students by conditions, for lists, the gradebook's grid, and who is falling behind."""
