"""The classroom's sessions, compared with an oracle after each random step. `-s` shows the steps."""

from contextlib import closing
from pathlib import Path

import pytest

from tests.accounts.site import Site
from tests.accounts.story import Story
from tests.seeds import seeds

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", seeds(20))
def test_nobody_holds_a_session_of_an_account_that_they_have_not_proved(tmp_path: Path, seed: int) -> None:
    with closing(Site(tmp_path)) as site:
        story = Story(site, seed)
        story.play(400)
    assert {"import_roster", "claim", "subject", "end_session"} <= set(story.happened)
