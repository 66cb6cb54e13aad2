"""The same commands list, find, answer, edit and close a thread, whichever command began it."""

import json

import pytest

from tests.bot.web.client import buttons_of, text_of
from tests.bot.web.panels import answered, posts, result

pytestmark = pytest.mark.slow


async def listed(page, **data) -> list[str]:
    return [each["id"] for each in (await result(page, "threads", **data))["threads"]]


async def test_lists_counts_and_searches_have_the_threads_of_every_audience(room) -> None:
    ada, grace, linus = [await room.open(name) for name in ("ada", "grace", "linus")]
    for number, audience in enumerate(3 * ["class", "staff", "instructors"], start=1):
        await result(ada, "start_thread", text=f"Zebra {number}?", audience=audience, named=number == 1)
    for page, count in ((ada, 9), (grace, 9), (linus, 3)):
        for line in ("/questions", "/questions search=zebra", "/questions search=ebr"):
            assert text_of(await page.say(line)).startswith(f"{count} questions"), line
    assert "Zebra 1?" in text_of(await grace.say("/questions page=2"))
    assert "9 questions" in text_of(await grace.say("/inbox", blocks=True))
    assert await listed(grace, words="Ada") == ["Q9", "Q6", "Q3", "Q1"]
    assert await listed(linus, words="Ada") == ["Q1"]


@pytest.mark.parametrize("audience", ["class", "staff", "instructors"])
async def test_a_thread_is_edited_closed_and_reopened_in_one_way(room, audience) -> None:
    ada, grace = await answered(room, audience)
    labels = {each["label"] for each in buttons_of(await grace.say("/questions Q1"))}
    assert labels >= {"Answer", "Edit the answer", "Resolve"}
    await grace.say("/edit Q1 notify=no version -> system")
    await grace.press("Confirm")
    assert await posts(ada) == ["It does not start.", "Which system?"]
    assert "Which system?" in text_of(await ada.say("/news"))
    assert text_of(await ada.say("/questions about=answered")).startswith("Yes")
    await ada.say("/questions Q1")
    await ada.press("Resolved")
    assert "Resolved" in text_of(await grace.say("/questions"))
    await ada.say("/followup Q1 It is back.")
    assert "Resolved" not in json.dumps(await result(grace, "threads", view="all"))


async def test_only_its_author_edits_a_reply_to_the_class(room) -> None:
    (ada, _grace), alan = await answered(room, "class"), await room.open("alan")
    assert "Edit the answer" not in str(buttons_of(await alan.say("/questions Q1")))
    assert "Only its author" in text_of(await alan.say("/edit Q1 version -> system"))
    assert "cannot edit" in str(await alan.act("edit_post", {"thread": "Q1", "post": 1, "text": "No."}))
    await result(alan, "reply_in_thread", thread="Q1", text="And which version?")
    await alan.say("/edit Q1 version -> system")
    await alan.press("Confirm")
    assert (await posts(ada))[1:] == ["Which version?", "And which system?"]


async def test_the_readers_of_an_answer_see_that_a_colleague_has_changed_it(room) -> None:
    ada, grace, alan, linus = [await room.open(name) for name in ("ada", "grace", "alan", "linus")]
    await ada.say("/ask instructor Which room?")
    for page in (grace, alan):
        await page.shows("Which room?")
    await grace.say("/answer Q1 faq=yes Room 4.")
    await grace.press("Confirm")
    await ada.shows("Room 4.")
    assert "Edit the answer" in str(await result(alan, "thread", thread="Q1"))
    await alan.say("/edit Q1 notify=no 4 -> 5")
    await alan.press("Confirm")
    for page in (ada, linus):
        assert "With changes by Alan." in text_of(await page.say("/questions Q1"))
    assert "With changes by Alan." in str(await result(ada, "thread", thread="Q1"))


async def test_only_staff_stop_the_replies_of_classmates(room) -> None:
    (ada, grace), linus = await answered(room, "class"), await room.open("linus")
    assert "Only the asker and the staff" in text_of(await linus.say("/resolve Q1"))
    await ada.say("/thread Q1 close")
    await result(linus, "reply_in_thread", thread="Q1", text="Mine does not either.")
    await grace.say("/resolve Q1")
    assert "already" in text_of(await ada.say("/resolve Q1"))
    for page in (ada, linus):
        assert "refusal" in await page.act("reply_in_thread", {"thread": "Q1", "text": "More."})


@pytest.mark.parametrize("command", ["publish", "endorse"])
async def test_an_answer_in_a_class_thread_is_added_to_the_faq_by_command(room, command) -> None:
    ada, grace = await answered(room, "class")
    assert "Which version?" in text_of(await grace.say(f"/{command} Q1"))
    await grace.press("Confirm")
    assert await listed(ada, view="faq") == ["Q1"]


async def test_a_question_to_the_staff_is_endorsed_after_a_look_and_never_a_private_one(room) -> None:
    (ada, grace), linus = await answered(room, "staff"), await room.open("linus")
    assert "private" in text_of(await grace.say("/thread Q1 endorse post=1"))
    await ada.say("/ask instructor Which room?")
    await grace.shows("Which room?")
    await grace.say("/answer Q2 Room 4.")
    assert "Everyone in the course" in text_of(await grace.say("/thread Q2 endorse post=1"))
    assert await listed(linus) == []
    await grace.press("Confirm")
    assert await listed(linus) == ["Q2"]


async def test_a_row_says_when_the_class_does_not_read_its_thread(room) -> None:
    ada = await room.open("ada")
    await ada.say("/ask instructor Which room?")
    for audience in ("class", "staff", "instructors"):
        await result(ada, "start_thread", text="Which day?", audience=audience, named=False)
    rows = (await result(ada, "threads", view="all"))["threads"]
    marks = {row["id"]: [each for each in ("Private", "Only the staff") if each in str(row)] for row in rows}
    assert marks == {"Q1": ["Only the staff"], "Q2": [], "Q3": ["Private"], "Q4": ["Private"]}


async def test_the_faq_keeps_the_answer_to_a_deleted_question(room) -> None:
    (ada, grace), linus = await answered(room, "class"), await room.open("linus")
    await grace.say("/thread Q1 endorse post=1")
    await grace.press("Confirm")
    await ada.say("/thread Q1 delete")
    await ada.press("Delete")
    for line in ("/faq", "/faq version", "/faq Q1"):
        shown = text_of(await linus.say(line))
        assert ("Which version?" in shown, "not start" in shown) == (True, False), line


async def test_an_endorsement_outlasts_the_time_in_which_its_thread_is_private(room) -> None:
    (_ada, grace), linus = await answered(room, "class"), await room.open("linus")
    await grace.say("/thread Q1 endorse post=1")
    await grace.press("Confirm")
    await grace.say("/thread Q1 hide")
    shown = text_of(await grace.say("/questions Q1"))
    assert ("Endorsed" in shown, "In the FAQ" in shown) == (True, False)
    assert text_of(await linus.say("/faq")) == "The FAQ is empty."
    await grace.press("Show to the class")
    assert "It does not start." in text_of(await linus.say("/faq"))


async def test_the_notice_of_a_hidden_reply_does_not_call_it_endorsed(room) -> None:
    ada, grace = await answered(room, "class")
    await ada.say("/followup Q1 It needs version 3.")
    await grace.say("/thread Q1 endorse post=2")
    await grace.press("Confirm")
    await ada.shows("Your answer is endorsed.")
    await grace.say("/thread Q1 hide post=2")
    assert "endorsed" not in text_of(await ada.shows("One of your posts was hidden"))


async def test_words_after_the_command_are_a_search(room) -> None:
    ada = await room.open("ada")
    for text in ("Is 2PC on x86 a quorum protocol?", "Which room?"):
        await result(ada, "start_thread", text=text, audience="class")
    for words in ("quorum", "protocol quorum", "2PC", "x86", "quorum show=unanswered", "search=x86 page=1"):
        shown = text_of(await ada.say(f"/questions {words}"))
        assert ("1 question" in shown, "Is 2PC" in shown) == (True, True), words
    for line in ("/questions q2", "/questions search=x86 Q2"):
        assert "Not answered yet." in text_of(await ada.say(line)), line
    assert "Q1" in text_of(await ada.say("/questions 2")), "a number is probably a mistyped id"


async def test_the_badge_of_the_staff_counts_each_thread_once(room) -> None:
    (ada, grace), linus = await answered(room, "class"), await room.open("linus")
    await result(ada, "start_thread", text="Which room?", audience="class")
    for thread in ("Q1", "Q2"):
        await linus.say(f"/thread {thread} report")
    await grace.say("/forum held")
    for audience in ("class", "staff"):
        await result(ada, "start_thread", text="Which day?", audience=audience)
    assert [len(await listed(grace, view=view)) for view in ("unanswered", "review")] == [3, 3]
    places = (await grace.request("GET", "api/overview?fresh=1"))["places"]
    assert [each["count"] for each in places if each["label"] == "Questions"] == [4]
