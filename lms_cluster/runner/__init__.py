"""The runner: takes runs from the cluster, and runs their tests in a sandbox."""
