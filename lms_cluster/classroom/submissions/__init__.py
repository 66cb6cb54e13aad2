"""Work that students hand in."""
