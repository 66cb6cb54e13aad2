"""`python -m tests.chaos.timed_bot`: the bot, with a header that says when it began a request to Telegram."""

import time
from unittest.mock import patch

from telegram.request import RequestData

from bot.__main__ import main as run_bot
from bot.adapters.telegram import double_taps, http_client

BEGUN_AT = "X-Begun-At"
"""By the monotonic clock, which all processes of a machine share, just before the check of the lease."""

_encoded = http_client._encoded


def _encoded_with_time(data: RequestData | None) -> tuple[dict[str, str], bytes]:
    headers, body = _encoded(data)
    return headers | {BEGUN_AT: str(time.monotonic())}, body


def main() -> None:
    double_taps.DOUBLE_TAP_SECONDS = 0.0  # the simulated users press a button as soon as it is there
    with patch.object(http_client, "_encoded", _encoded_with_time):
        run_bot()


if __name__ == "__main__":
    main()
