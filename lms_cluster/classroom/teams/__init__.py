"""Teams, their work and their grades."""
