"""Reads plain messages: which command they mean, and with which values. See DESIGN.md."""
