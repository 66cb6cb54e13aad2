"""What each place and action of the web chat costs: `python -m bench.places [--against CHECKOUT]`.

Three nodes and the web chat serve the class of `bench.large_class`, with 200 and with 2,000 students. Pages
without a browser open every place, send the commands, and play the scenes that a whole class causes. Prints
the CPU time of all servers for each step, without what they use anyway while idle. A whole run ends with
`bench.idle`. Only on Linux.

A CHECKOUT has 0.9.0 or later, installed in its `.venv`. Its servers take each step in turn with ours, from
the same state.
"""
