"""What a paused bot may send, and what it may not."""

import pytest

from bot.state.standby.lease import WAIT_SECONDS
from tests.chaos.bot_turns import Pause, Request, violations

TAKEOVER = [Request("bot1", "getUpdates", 9.0, 9.0), Request("bot2", "getUpdates", 49.9, 49.9)]
PAUSED = [Pause("bot1", ended_at=50.0)]
BOTH = "both bots have called Telegram within 0.20 s"
NO_LEASE = "bot1 has begun sendMessage after its pause, without the lease"


@pytest.mark.parametrize(
    ("begun_at", "arrived_at", "pauses", "expected"),
    [
        pytest.param(10.0, 50.1, PAUSED, [], id="begun before the pause"),
        pytest.param(10.0, 50.1, [], [BOTH], id="late without a pause"),
        pytest.param(10.0, 50.1, [Pause("bot2", 50.0)], [BOTH], id="late after the other's pause"),
        pytest.param(50.1, 50.1, PAUSED, [NO_LEASE, BOTH], id="begun after the pause"),
        pytest.param(55.0, 55.0, PAUSED, [NO_LEASE], id="while the other is silent"),
        pytest.param(50 + WAIT_SECONDS, 51 + WAIT_SECONDS, PAUSED, [], id="after a new takeover"),
    ],
)
def test_a_replaced_bot_may_only_finish_what_it_began_before_its_pause(
    begun_at: float, arrived_at: float, pauses: list[Pause], expected: list[str]
) -> None:
    requests = [*TAKEOVER, Request("bot1", "sendMessage", begun_at, arrived_at)]

    assert list(violations(requests, pauses)) == expected
