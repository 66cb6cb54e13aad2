"""The waits that Telegram's limits force, even on a bot that needs no time."""

import heapq
from collections import defaultdict, deque

from bench.lecture.students import Scripts, Waits
from tests.bot.telegram.flood import EVERYWHERE_MAX, EVERYWHERE_SECONDS


def least_waits(scripts: Scripts) -> Waits:
    """The same students with the same pauses get one message for each step, in the order of arrival. No
    script is long enough to reach the limit of one chat."""
    waits: Waits = defaultdict(list)
    steps = list(scripts.values())
    coming = [(script[0].pause, student, 0) for student, script in enumerate(steps)]
    heapq.heapify(coming)
    sent: deque[float] = deque(maxlen=EVERYWHERE_MAX)
    while coming:
        arrival, student, place = heapq.heappop(coming)
        sent.append(max(arrival, sent[0] + EVERYWHERE_SECONDS) if len(sent) == EVERYWHERE_MAX else arrival)
        script = steps[student]
        waits[script[place].name].append(sent[-1] - arrival)
        if place + 1 < len(script):
            heapq.heappush(coming, (sent[-1] + script[place + 1].pause, student, place + 1))
    return waits
