"""The migrations of a node's two databases: `raft_db` and `classroom_db`.

`storage.sqlite.Schema` runs them when a file is opened. Each version is one transaction, which also stores
the version's number, so a node that crashes continues with the same step. A released step never changes.
"""
