"""Backups: a snapshot of classroom.db with the contents of its files, inline or in shared packs."""
