"""Announcements, terms, the audit log and the time of the classroom."""
