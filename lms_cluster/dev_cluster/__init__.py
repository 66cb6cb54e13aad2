"""A cluster on this machine, for cluster.sh and the tests."""
