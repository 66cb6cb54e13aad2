"""Rosters and grade files: what their columns and rows mean, and how they are written."""
