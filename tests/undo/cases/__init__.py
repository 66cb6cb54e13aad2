"""A module for each domain, with the cases of its reversible writes."""
