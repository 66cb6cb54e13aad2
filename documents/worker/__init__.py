"""The process that reads untrusted files."""
