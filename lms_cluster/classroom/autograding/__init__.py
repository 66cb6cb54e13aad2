"""Autograders: the tests of assignments, the queue of test runs, and the points that follow."""
