"""Our settings for nginx fit the waits of the web chat, and keep its secrets."""

import re

import pytest

from bot.adapters.web.chat_routes import ANSWER_SECONDS, POLL_SECONDS
from tests.docs.pages import ROOT


@pytest.mark.parametrize("page", ["lms_cluster/lmsctl/templates/nginx.conf", "docs/operators/web.md"])
def test_the_proxy_gives_up_on_a_process_that_hangs_before_the_page_does(page: str) -> None:
    """A request that the page has ended counts as no failure, so nginx would never use the other process."""
    manual = (ROOT / page).read_text("utf-8")
    script = (ROOT / "bot/adapters/web/page/api.ts").read_text("utf-8")
    (proxy_seconds,) = map(int, re.findall(r"proxy_read_timeout (\d+)s;", manual))
    (page_seconds,) = map(int, re.findall(r"const TIMEOUT_SECONDS = (\d+);", script))
    assert max(POLL_SECONDS, ANSWER_SECONDS) < proxy_seconds < page_seconds


@pytest.mark.parametrize("page", ["lms_cluster/lmsctl/templates/nginx.conf", "docs/operators/web.md"])
def test_no_log_gets_an_address_that_is_a_secret(page: str) -> None:
    unlogged = r"location \S+?(\w+)/ \{[^{}]*access_log off;\s*error_log /dev/null;"
    assert re.findall(unlogged, (ROOT / page).read_text("utf-8")) == ["calendar", "download"]
