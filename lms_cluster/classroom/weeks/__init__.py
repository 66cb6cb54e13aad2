"""Weeks: their titles, their order, their items, and their publication."""
