"""What a script gets in the console: see "In scripts" in docs/console.md. Namesakes, exports and *Release N
grades* are compared with a terminal in test_terminal.py."""

import json

import pytest

from bot.adapters.transcript_player import Transcript, TranscriptFailed
from bot.app import ConsoleOptions, run_console, run_script
from bot.config import from_addresses
from tests.solo.classroom import seated
from tests.transcripts.plays import FOLDER

pytestmark = pytest.mark.slow

ESSAY = f":file {FOLDER}/files/essay.md"
ADA = ":as ada | /login ada | correct horse ada"
HANDED_IN = (
    f"/newassignment Essay 20 +7d Write. | yes | {ADA} | /submit A1 Mine. | :press Hand in | :as grace"
)
GRADED = f"{HANDED_IN} | /grade S1 17"
REFUSAL = "Nothing was released."


@pytest.fixture
async def classroom():
    async with seated() as classroom:
        yield classroom


@pytest.fixture
def run(classroom, tmp_path, monkeypatch, capsys):
    """The console runs in this process, because one of its own would take longer than the script."""

    async def run(script, *, is_strict=False, as_json=False, status=0):
        (path := tmp_path / "script.txt").write_text("\n".join([*script.split(" | "), ""]), "utf-8")
        with path.open(encoding="utf-8") as stdin:
            monkeypatch.setattr("sys.stdin", stdin)
            options = ConsoleOptions(
                user="grace",
                password="correct horse grace",
                strict=is_strict,
                plain=False,
                json=as_json,
                language="",
            )
            ended = await run_console(from_addresses(classroom.address), tmp_path, options)
        replies = capsys.readouterr().out
        assert ended == status, replies
        return replies

    return run


@pytest.mark.parametrize(
    "grading",
    [
        "/grade S1 17",
        f"{ESSAY} /grade S1 17 See. | :press Done",
        "/grade S1 9 | /grade S1 17 | :press 1",
        "/grade S1 9 | give ada 17 points for Essay | yes",
        "/gradenext A1 | 9 | :press Change the grade of Ada | 17",
        "/grade S1 17 | /pending",
    ],
    ids=["typed", "with a file", "overwritten", "in a sentence", "changed in a row", "list of drafts"],
)
@pytest.mark.parametrize("answer", [":press 1", "yes", ":press Confirm"])
async def test_surplus_answers_release_no_grade(run, grading, answer):
    replies = await run(f"{HANDED_IN} | {grading}" + f" | {answer}" * 3)
    assert (REFUSAL in replies) == (answer == ":press 1")
    assert "17 / 20, by Grace, draft" in await run("/submissions S1")


@pytest.mark.parametrize("as_json", [False, True])
async def test_a_number_for_a_release_is_an_error_that_names_the_label(run, as_json):
    replies = await run(f"{GRADED} | :press 1", is_strict=True, as_json=as_json, status=1)
    assert ":press Release to Ada" in replies.partition(REFUSAL)[2]


@pytest.mark.parametrize(
    "release", [":press Release to Ada", "/release S1", "/release A1 | :press 1", "/release | Essay | yes"]
)
async def test_a_script_releases_what_it_names(run, release):
    assert "Released" in await run(f"{GRADED} | {release}", is_strict=True)


async def test_the_assignment_of_a_release_is_neither_guessed_nor_chosen_by_number(run):
    replies = await run(f"{GRADED} | /release | :press 1 | yes | :press 1")
    assert "Which assignment" in replies and "Released" not in replies


async def test_json_has_no_number_for_a_release(run):
    release, second, *_ = json.loads((await run(GRADED, as_json=True)).splitlines()[-1])["buttons"]
    assert (release["label"], release["number"], second["number"]) == ("Release to Ada", None, 2)


async def test_a_transcript_on_the_command_line_is_a_script(run, classroom, tmp_path):
    await run(HANDED_IN)
    path = tmp_path / "transcript.txt"
    path.write_text("@grace > /login grace\n> correct horse grace\n> /grade S1 17\n> :press 1\n", "utf-8")
    with pytest.raises(TranscriptFailed, match=REFUSAL):
        await run_script(from_addresses(classroom.address), tmp_path, [Transcript.read(path)])


async def test_no_number_presses_undo(run):
    extend = "/newassignment Essay 20 +7d Write. | yes | /extend A1 ada +14d | yes"
    replies = await run(extend + "".join(f" | :press {number}" for number in (4, 3, 2, 1)))
    assert "  [Undo]" in replies and "Undone" not in replies
    assert "Undone" in await run("/cancel | /extend A1 linus +14d | yes | :press Undo")


async def test_a_write_that_changes_nothing_is_saved(run):
    replies = await run("/invite | /invite on", as_json=True)
    last = json.loads(replies.splitlines()[-1])
    assert last["saved"] and "/join " in last["text"]


async def test_work_opens_whole_after_a_part_and_is_saved_without_a_question(run):
    handed_in = HANDED_IN.replace("+7d", "+7d rubric=clarity:8,proof:12")
    by_part = "/gradenext A1 part=proof | -3 Gap. | :press Save 9 / 12"
    replies = await run(f"{handed_in} | {by_part} | /gradenext A1 | :press Save 17 / 20 | /submissions S1")
    assert "17 / 20, by Grace, draft" in replies


@pytest.mark.parametrize(("option", "score"), [("", "−2 = 16"), ("deduct=yes", "−2 = 14")])
async def test_an_import_names_the_late_work_from_which_it_deducts_nothing(run, tmp_path, option, score):
    (sheet := tmp_path / "scores.csv").write_text("username,A1\nada,16\n")
    late = (
        f"/newassignment Essay 20 +7d late=10%/day Write. | yes | {ADA} | /submit A1 Mine. | yes | :as grace"
    )
    await run(f"{late} | /changeassignment A1 due -1h | yes", is_strict=True)
    card = await run(f":file {sheet} /importgrades {option}", is_strict=True)
    assert ("No penalty is deducted" in card) == (not option)
    assert score in await run("yes | /submissions S1", is_strict=True)


async def test_a_file_that_can_reveal_its_author_is_refused(run, tmp_path):
    (path := tmp_path / "ada.pdf").write_bytes(b"%PDF-1.4")
    replies = await run(f"{ADA} | :file {path} /ask instructor Is this right? | :press Send")
    assert "can have your name in its properties" in replies and "Asked the" not in replies


async def test_blind_answers_publish_no_key(run):
    replies = await run(f":file {FOLDER}/files/raft-quiz.txt /upload Notes | :press 1 | yes | :press 1")
    assert "Publish anyway" in replies and "Published" not in replies
