# Choosing a timeout (Carmen Quispe)

INTERVAL_MS = 200
DELAY_MS = 30
LOSS = 0.01
HEARTBEATS_A_MONTH = 30 * 24 * 3600 * 1000 // INTERVAL_MS


def false_alarms(losses: int) -> float:
    """How often in a month this many heartbeats in a row are lost."""
    return HEARTBEATS_A_MONTH * LOSS**losses


losses = 1
while false_alarms(losses) >= 1:
    losses += 1

timeout = losses * INTERVAL_MS + DELAY_MS
print("timeout:", timeout, "ms")  # 830
print("crash noticed after:", timeout + DELAY_MS, "ms")  # 860

# Weakest assumption: the 30 ms. A full queue in a switch can delay a packet much longer.
