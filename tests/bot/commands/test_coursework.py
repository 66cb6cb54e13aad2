"""Materials and submissions, as students see them."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot import replies
from bot.client import LmsClient, LmsError, NewReading
from bot.commands.grading.rubric_input import Marks
from bot.core.bad_values import BadValue
from bot.core.messages import FileUnavailable
from tests.bot.client.intercepting import intercept
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock

Chats = Callable[[str], Awaitable[Chat]]


async def assign(chat: Chats, clock: Clock) -> str:
    grace = await chat("grace")
    due = clock() + timedelta(hours=1)
    reply = await grace.run("newassignment", title="Clocks", points=10, due=due)
    return reply.buttons[0][0].data.split(":")[1]


async def test_after_the_due_date_work_is_marked_late_before_and_after_it_is_handed_in(
    chat: Chats, clock: Clock
) -> None:
    assignment = await assign(chat, clock)
    ada = await chat("ada")
    assert "LATE" not in (await ada.card("submit", assignment=assignment, text="Ticks.")).text.plain
    clock.pass_by(timedelta(hours=2))
    assert "LATE" in (await ada.card("submit", assignment=assignment, text="Ticks.")).text.plain
    assert "LATE" in (await ada.run("submit", assignment=assignment, text="Ticks.")).text.plain
    assert " · Late" in (await (await chat("grace")).run("pending")).text.plain


async def test_nothing_is_not_handed_in(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    with pytest.raises(BadValue):
        await (await chat("ada")).card("submit", assignment=assignment)


async def test_a_file_that_is_empty_is_named_as_the_one_that_cannot_be_handed_in(
    chat: Chats, clock: Clock
) -> None:
    assignment = await assign(chat, clock)
    ada = await chat("ada")
    files = (ada.attach("full.txt", b"ticks"), ada.attach("empty.txt", b""))
    with pytest.raises(FileUnavailable, match=r"empty\.txt is empty") as refused:
        await ada.run("submit", assignment=assignment, files=files)
    assert refused.value.file == files[1]


async def test_an_assignments_title_alone_is_not_taken_for_the_work(chat: Chats, clock: Clock) -> None:
    await assign(chat, clock)
    ada = await chat("ada")
    check = next(arg.check for arg in ada.command("submit").args if arg.name == "text")
    assert check is not None
    with pytest.raises(BadValue, match="“clocks” is the title of an assignment"):
        await check(ada, "clocks")
    await check(ada, "Clocks tick.")


async def test_work_is_handed_in_again_only_where_it_is_still_taken(chat: Chats, clock: Clock) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    due = clock() + timedelta(hours=1)
    await grace.run("newassignment", title="Clocks", points=10, due=due, attempts=2, cutoff=due)
    for again in (True, False):
        await ada.run("submit", assignment="A1", text="Ticks.")
        assert ("Hand in again" in labels(await ada.run("submissions", submission="S1"))) == again
    linus = await chat("linus")
    await linus.run("submit", assignment="A1", text="Tocks.")
    clock.pass_by(timedelta(hours=2))
    assert labels(await linus.run("submissions", submission="S3")) == ["Assignments"]


async def test_an_attempt_after_the_graded_one_shows_beside_the_grade(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    ada, grace = await chat("ada"), await chat("grace")

    async def lines() -> list[str]:
        """In the list, and on the card."""
        listed = await ada.run("assignments")
        opened = await ada.run("assignments", assignment=assignment)
        return [listed.text.plain.split(" · ", 2)[2], opened.text.plain.split("\n")[3]]

    await ada.run("submit", assignment=assignment, text="Ticks.")
    await grace.run("grade", submission="S1", points=Marks(400))
    await grace.run("release", item="S1")
    assert await lines() == ["4 / 10", "Your work: 4 / 10"]
    await ada.run("submit", assignment=assignment, text="Ticks and tocks.")
    assert await lines() == [
        "Handed in · attempt 2 · an earlier attempt graded 4 / 10",
        "Your work: Handed in, attempt 2, an earlier attempt graded 4 / 10",
    ]


async def test_handing_in_again_says_which_attempt_it_puts_out_of_sight(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    ada, grace = await chat("ada"), await chat("grace")

    async def card() -> str:
        return (await ada.card("submit", assignment=assignment, text="I forgot one.")).text.plain

    assert "replaces" not in await card()
    files = (ada.attach("essay.md", b"ticks"), ada.attach("data.csv", b"1,2"))
    await ada.run("submit", assignment=assignment, files=files)
    replaced = "This replaces your attempt 1 (essay.md, data.csv): only the newest attempt is graded."
    assert replaced in await card()

    await grace.run("grade", submission="S1", points=Marks(400))
    assert "4 / 10" not in await card()
    await grace.run("release", item="S1")
    assert "Attempt 1 was graded 4 / 10. That grade counts until the new attempt is graded." in await card()

    await ada.run("submit", assignment=assignment, text="Tocks.")
    assert "This replaces your attempt 2 (text): only" in await card()
    assert "4 / 10" not in await card()
    await grace.run("grade", submission="S2", points=Marks(0, excused=True))
    await grace.run("release", item="S2")
    assert "You are excused from this assignment. Points" in await card()
    assert "This replaces your attempt 2 (text): only" in await card()


async def test_long_work_comes_whole_as_a_file(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    words = "tick " * 2_000
    await (await chat("ada")).run("submit", assignment=assignment, text=words)
    reply = await (await chat("grace")).run("submissions", submission="S1")
    assert reply.files[0].content == words.encode()
    assert len(reply.text.plain) < len(words)


async def test_files_too_large_to_come_together_come_one_by_one(
    chat: Chats, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(replies, "SENT_TOGETHER_BYTES_MAX", 5)
    assignment = await assign(chat, clock)
    ada = await chat("ada")
    files = (ada.attach("a.bin", b"aaaa"), ada.attach("b.bin", b"bbbb"))
    await ada.run("submit", assignment=assignment, files=files)
    reply = await ada.run("submissions", submission="S1")
    assert reply.files == ()
    assert labels(reply)[:2] == ["a.bin, 4 bytes", "b.bin, 4 bytes"]
    assert (await ada.run("submissions", submission="S1", file=2)).files[0].content == b"bbbb"
    with pytest.raises(BadValue):
        await ada.run("submissions", submission="S1", file=3)


async def test_a_page_can_be_read_even_when_that_cannot_be_noted(
    chat: Chats, client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await grace.run("upload", file=(grace.attach("logical_clocks.md", b"# Clocks\n"),))

    async def no_quorum(_post: object) -> None:
        raise LmsError("UNAVAILABLE", "NO_QUORUM", "Electing a leader.")

    intercept(monkeypatch, "post", NewReading, no_quorum)
    reply = await ada.run("materials", which="m1")
    assert reply.files[0].content == b"# Clocks\n"
    assert "logical clocks" in reply.text.plain


async def test_assignments_are_found_by_words_of_their_titles(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    for title in ("Clocks on paper", "Clocks in code", "Elections"):
        due = clock() + timedelta(hours=1)
        await grace.run("newassignment", title=title, points=10, due=due, instructions="Draw one.")
    only_one = await ada.run("assignments", title="paper clocks")
    assert only_one == await ada.run("assignments", assignment="A1")
    several = await ada.run("assignments", title="CLOCKS")
    assert labels(several) == ["Clocks on paper", "Clocks in code", "Add to my calendar"]
    none = await ada.run("assignments", title="whales")
    assert none.text.plain == "No assignment has “whales” in its title."


async def test_an_unknown_assignment_is_answered_with_the_open_ones(chat: Chats, clock: Clock) -> None:
    await assign(chat, clock)
    with pytest.raises(BadValue, match=r"There is no assignment A9\. Open assignments: Clocks\."):
        await (await chat("ada")).run("assignments", assignment="A9")
    with pytest.raises(LmsError, match=r"There is no assignment A9\."):
        await (await chat("ada")).run("grades", assignment="A9")


async def test_a_grade_without_a_submission_is_not_called_an_attempt(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    ada, grace = await chat("ada"), await chat("grace")
    await grace.run("grade", submission=f"{assignment} ada", points=Marks(1000))
    await grace.run("release", item="S1")
    assert (await ada.run("assignments")).text.plain.split(" · ")[2] == "10 / 10"


async def test_an_excused_student_is_not_told_that_more_work_is_harmless(chat: Chats, clock: Clock) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(hours=1), best=True)
    await ada.run("submit", assignment="A1", text="Ticks.")
    assert "cannot lower" in (await ada.card("submit", assignment="A1", text="Tocks.")).text.plain
    await grace.run("grade", submission="S1", points=Marks(0, excused=True))
    await grace.run("release", item="S1")
    shown = (await ada.card("submit", assignment="A1", text="Tocks.")).text.plain
    assert "replace the excuse" in shown
    assert "cannot lower" not in shown
