"""The deadline passes while a student reads the card of their work."""

from datetime import timedelta

import pytest

from bot.client import Submission
from tests.bot.ended.conftest import console

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("service", ["console", "telegram"])
@pytest.mark.parametrize(("seconds", "is_late"), [(50, False), (70, True)])
async def test_work_that_is_confirmed_within_a_minute_is_in_time(ada, staff, clock, seconds, is_late) -> None:
    due = clock() + timedelta(hours=1)
    await staff.add_assignment("essay-of-grace-01", "Essay", "Write.", 10, due)
    clock.time = due.replace(second=50)
    await ada.say("/submit A1 Mine.")
    clock.skip(seconds=seconds)
    if is_late:
        assert "LATE" in await ada.press("Hand in")
    assert "Handed in" in await ada.press("Hand in")
    assert [each.late for each in await staff.get_all(Submission)] == [is_late]


@pytest.mark.parametrize("is_edited", [False, True])
async def test_a_file_that_is_edited_in_that_minute_is_late(
    classroom, staff, clock, tmp_path, is_edited
) -> None:
    due, path = clock() + timedelta(hours=1), tmp_path / "essay.txt"
    await staff.add_assignment("essay-of-grace-01", "Essay", "Write.", 10, due)
    async with console(classroom.client, clock, tmp_path, stores_drafts=True) as visitor:
        ada = await visitor.sign_in("ada")
        clock.time = due.replace(second=50)
        path.write_text("First.")
        await ada.say(f":file {path} /submit A1")
        clock.skip(seconds=30)
        if is_edited:
            path.write_text("Final.")
            assert "Handed in" not in await ada.press("Hand in")
        assert "Handed in" in await ada.press("Hand in")
    assert [each.late for each in await staff.get_all(Submission)] == [is_edited]
