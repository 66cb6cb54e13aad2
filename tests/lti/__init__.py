"""Homeroom as an LTI tool, against the endpoints of Open edX."""
