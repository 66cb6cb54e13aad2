"""The settings of a course and its items, each declared once. See "A setting" in bot/DESIGN.md."""
