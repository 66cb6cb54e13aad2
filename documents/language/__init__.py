"""Reads what people type: words, scripts, languages, and the names of people and items."""
