"""How long a full lecture hall waits for the bot: `python -m bench.lecture`. Only on Linux.

Runs the bot, three nodes and the tutor as processes, and the tests' stand-in for Telegram with its rate
limits. Prints each wait beside the least that these limits allow and the wait of a student who is alone.
Checks in the nodes that nothing is lost, late or stored twice, and ends with status 1 otherwise.
With --web, the students have pages of the web chat open instead. --against then compares the CPU time with
that of an earlier release, whose pages use its own requests.
"""
