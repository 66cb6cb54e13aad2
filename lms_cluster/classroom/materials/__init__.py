"""Course materials and their versions."""
