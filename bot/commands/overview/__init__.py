"""The first screen of the web chat. It has no command: its rows are those of /assignments and /news."""
