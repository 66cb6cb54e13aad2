"""The desk's keys work alike beside every kind of file."""

import pytest

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.desk import COMMON_VIEWERS, VIEWERS, check_that_sentences_save_nothing
from tests.libreoffice import use_libreoffice
from tests.seeds import seeds

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest.mark.sweep
@pytest.mark.parametrize("seed", seeds(4))
@pytest.mark.parametrize("viewer", [viewer for viewer in VIEWERS if viewer not in COMMON_VIEWERS])
async def test_sentences_pauses_and_reloads_save_nothing(
    site: Site, monkeypatch, viewer: str, seed: int
) -> None:
    if viewer == "word as pages":
        use_libreoffice(monkeypatch)
    await check_that_sentences_save_nothing(site, viewer, seed)
