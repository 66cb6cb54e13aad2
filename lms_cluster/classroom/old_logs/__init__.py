"""Applies the entries of earlier releases by their own rules. Only the state machine imports this package.

A change of behaviour here would change the history hash of an existing log.
"""
