"""Shared by several domains: arguments, replies, tables, archives, people, sections, spelling."""
