"""Loose files for a week, through /week or /sync. One dialog of /sync can get an archive after them."""

import pytest

from tests.cards.course import FILES, mid_term

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("line", ["list", "hmm"])
async def test_a_doubtful_loose_file_can_be_added_after_another_line(line, caplog):
    async with mid_term() as course:
        await course.play("grace: doubtful.txt /sync")
        confirm = course.button("grace", "repeat:")
        await course.play(f"grace: {line}")
        assert not [record for record in caplog.records if record.exc_info]
        assert "Added 1 file" in (await course.press("grace", confirm))[-1].text.plain


@pytest.mark.parametrize(("then", "shown"), [("course.zip", "late days"), ("done", "Please send the files")])
async def test_the_dialog_goes_on_after_a_refused_loose_file(then, shown, monkeypatch):
    monkeypatch.setitem(FILES, "empty.txt", b"")
    async with mid_term() as course:
        assert (await course.play("grace: empty.txt /sync"))[-1].refused
        assert shown.lower() in (await course.play(f"grace: {then}"))[-1].text.plain.lower()


async def test_a_week_gets_its_title_only_together_with_its_files(monkeypatch):
    monkeypatch.setitem(FILES, "empty.txt", b"")
    async with mid_term() as course:
        before = course.rows()
        assert (await course.play("grace: empty.txt /week 3 title=Loops"))[-1].refused
        assert not course.change_since(before)
        assert "Loops" in (await course.play("grace: final.txt"))[-1].text.plain
