"""Every transcript holds over a classroom in one process, and together they cover every command and error."""

import re
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.core.messages import Button, Reply
from bot.core.richtext import plain
from tests.solo.classroom import seated
from tests.transcripts.played import Played
from tests.transcripts.plays import FOLDER, TRANSCRIPTS, Outcomes, room_over
from tests.transcripts.shown_ids import shown_ids

pytestmark = pytest.mark.slow

ERRORS = {
    "UNAUTHENTICATED": ("disabled", "Your session ended. To continue, use /login"),
    "PERMISSION_DENIED": ("not_your_role", "Only instructors can use /"),
    "INVALID_ARGUMENT with field violations": ("rubric", r"The maximum is 20\. To give 25"),
    "NOT_FOUND": ("handing_in", "There is no assignment A[0-9]+. Open assignments: Clocks"),
    "FAILED_PRECONDITION": (
        "error_closed",
        r"“\w+” (opens|closed) on [A-Z]\w\w \d+ [A-Z]\w\w \d{4} [\d:]+ UTC",
    ),
    "ABORTED by a version": (
        "two_graders",
        r"This grade is now [0-9]+ / [0-9]+, by .+\s+Overwrite it\?",
    ),
    "RESOURCE_EXHAUSTED": ("error_too_many_guesses", "; try again in [0-9]+ (s|min)"),
    "UNAVAILABLE without a quorum": (
        "error_no_quorum",
        "The course servers are not available right now. Nothing was saved",
    ),
    "outcome unknown": ("error_outcome_unknown", "I could not confirm that it was saved"),
    "INTERNAL": ("error_internal", r"Something went wrong on our side\. .* ref [0-9a-f]{4}"),
}
"""For each row of the table of errors, a transcript and what a person reads in it."""


@pytest.mark.parametrize("path", TRANSCRIPTS, ids=lambda path: path.stem)
async def test_transcript_holds_in_one_process(path: Path, played: Played) -> None:
    _, failure = await played.outcome(path)
    if failure is not None:
        raise failure


async def test_people_read_titles_and_no_ids(played: Played) -> None:
    """Name an item with `phrases.item_label`. shown_ids.py has the exceptions."""
    found = {path.stem: (await played.outcome(path))[0].with_ids for path in TRANSCRIPTS}
    assert {name: lines for name, lines in found.items() if lines} == {}


def test_an_id_in_a_text_or_a_label_is_found() -> None:
    reply = Reply(
        plain("Graded S1\nReceipt: S1-2-1-af\nEssay (A1)"), ((Button("Open A2", "assignments:A2"),),)
    )
    assert shown_ids(reply, "grade", "/grade S1 9") == ["Graded S1", "Essay (A1)", "Open A2"]


async def test_every_command_has_a_transcript_in_which_it_succeeds_and_one_in_which_it_fails(
    played: Played,
) -> None:
    """Plays the transcripts that name most of the missing commands first, and stops when none is missing."""
    async with seated() as classroom:
        registry = room_over(classroom.client, ZoneInfo("UTC"), Outcomes()).registry
    texts = {path: path.read_text(encoding="utf-8") for path in TRANSCRIPTS}
    # Transcripts have no mail server or provider. See tests/lms_cluster/mail/ and tests/openid/ for these.
    succeeds, fails = set(registry.commands) - registry.unlisted, set(registry.commands)
    while texts and (succeeds or fails):
        path = max(texts, key=lambda path: sum(f"/{name}" in texts[path] for name in succeeds | fails))
        del texts[path]
        outcomes, _ = await played.outcome(path)
        succeeds -= set(outcomes.succeeded)
        fails -= set(outcomes.failed)
    assert {"never succeeds": succeeds, "never fails": fails} == {
        "never succeeds": set(),
        "never fails": set(),
    }


@pytest.mark.parametrize("row", ERRORS)
async def test_a_transcript_shows_what_a_person_reads_after_each_error(row: str, played: Played) -> None:
    name, words = ERRORS[row]
    outcomes, _ = await played.outcome(FOLDER / f"{name}.txt")
    assert any(re.search(words, reply) for reply in outcomes.replies)


async def test_a_repeated_request_is_confirmed(played: Played) -> None:
    outcomes, _ = await played.outcome(FOLDER / "error_outcome_unknown.txt")
    assert any("Sent announcement" in reply for reply in outcomes.confirmed)
