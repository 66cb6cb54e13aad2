"""Lists that have pages, in the class of `bench.places`."""

import pytest

from bench.large_class import PASSWORD, Size, write_class
from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.serving import serving
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

SEARCHES = {
    "student-1": {
        "assignments": ("clocks", 2),
        "grades": ("clocks", 2),
        "submissions": ("clocks", 2),
        "materials": ("gossip", 2),  # a lecture and a sheet
    },
    "grace": {"inbox": ("part 13", 1), "progress": ("ozdemir", 1), "submissions A1": ("ozdemir", 1)},
    "root": {"audit": ("M1", 1)},
}
"""For each user and list, the words and the number of rows that they find."""


def titles(reply: Json) -> list[str]:
    return [row["title"] for block in reply["blocks"] if block["kind"] == "Listing" for row in block["rows"]]


async def test_long_lists_can_be_searched_and_begin_with_what_matters(tmp_path) -> None:
    write_class(tmp_path / "class.db", Size(students=18, assignments=21, materials=9))
    async with (
        SoloClassroom(state=(tmp_path / "class.db").read_bytes()) as classroom,
        serving(classroom.client, tmp_path) as served,
        Page(served.url) as student,
        Page(served.url) as grace,
        Page(served.url) as root,
    ):
        for page, (username, searches) in zip((student, grace, root), SEARCHES.items(), strict=True):
            await page.sign_in(username, PASSWORD)
            for command, (words, count) in searches.items():
                reply = await page.say(f"/{command}", blocks=True)
                (field,) = (block for block in reply["blocks"] if block["kind"] == "Search")
                value = f'{field["option"]}="{words}"' if field["option"] else words
                found = await page.say(f"/{field['call'].replace(':', ' ')} {value}", blocks=True)
                assert len(titles(found)) == count, command
        assert titles(await student.say("/grades"))[0] == "Sheet 8: Clocks"
        assert titles(await grace.say("/regrades search=adeyemi")) == ["Wei Adeyemi · Essay 1"]
        overview = await grace.request("GET", "api/overview")
        assert text_of(overview).count("to release") == 1
        assert "Quiz" in titles(overview), "complete assignments have displaced one that is not handed in"
        rows = [row for block in overview["blocks"] for row in block.get("rows", ())]
        assert all(row["button"] for row in rows)


@pytest.fixture
async def pages(tmp_path):
    """Yusuf Özdemir and the instructor, in a class with 15 assignments."""
    write_class(tmp_path / "class.db", Size(students=6, assignments=15, materials=0))
    async with (
        SoloClassroom(state=(tmp_path / "class.db").read_bytes()) as classroom,
        serving(classroom.client, tmp_path) as served,
        Page(served.url) as student,
        Page(served.url) as grace,
    ):
        await student.sign_in("student-2", PASSWORD)
        await grace.sign_in("grace", PASSWORD)
        yield student, grace


async def test_of_many_assignments_the_nearest_have_buttons_and_the_others_can_be_typed(pages) -> None:
    student, grace = pages
    nearest = [
        *(f"Essay {number}" for number in range(1, 6)),
        "Overdue",
        "Sheet 1: Clocks",
        "Sheet 2: Leader election",
    ]
    for page, command in ((grace, "/changeassignment"), (student, "/submit")):
        question = await page.say(command, blocks=True)
        assert text_of(question) == "Which assignment?\nFor another one, type its title."
        assert sorted(each["label"] for each in buttons_of(question)) == nearest
    assert "Send your work for Essay 10" in text_of(await student.say("Essay 10"))
    with_drafts = buttons_of(await grace.say("/release"))
    assert [each["label"].split()[0] for each in with_drafts] == [*["Essay"] * 8, "All"]
    completed = await grace.request("POST", "api/completions", json={"line": "/stats "})
    assert completed["suggestions"]


async def test_a_search_of_the_inbox_finds_follow_ups_but_not_who_asked(pages) -> None:
    student, grace = pages
    await student.say("/followup Q3 It is about zebras.")
    for words, count in {"zebras": 1, "Yusuf": 0, "student-2": 0}.items():
        reply = await grace.say(f"/inbox search={words}", blocks=True)
        assert len(titles(reply)) == count, words


async def test_a_question_with_too_many_choices_leads_to_their_list(pages, monkeypatch) -> None:
    _student, grace = pages
    monkeypatch.setattr("bot.core.dialogs.questions.CHOICES_MAX", 1)
    for command, listing in {"/answer": "inbox", "/grade": "pending"}.items():
        (button,) = buttons_of(await grace.say(command))
        assert button["data"] == listing
        shown = await grace.press(button["label"])
        assert text_of(shown) == text_of(await grace.say(f"/{listing}"))
