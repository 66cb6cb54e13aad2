"""The live view of a cluster: one process reads what all nodes do, and serves a page on this machine.

The page has no build step and no library, so an exported recording is the same page with the events in it.
"""
