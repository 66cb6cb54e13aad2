"""Published is a state that goes both ways, for materials, weeks, assignments and announcements."""
