"""The one check of files before students get them. Start with `gate.py`."""
