"""Scripts that were written for earlier releases, as the console reads them from a file."""

import re

import pytest
from bot.adapters.earlier_scripts import EarlierScript
from bot.adapters.former_buttons import former_button

from bot.adapters.transcript import parse_action
from bot.app import ConsoleOptions, run_console
from bot.arguments.all_assignments import release_all_button
from bot.config import from_addresses
from bot.core.messages import Button
from tests.bot.consoles import Pipe
from tests.solo.classroom import seated
from tests.transcripts.plays import FOLDER

pytestmark = pytest.mark.slow

ESSAY = f":file {FOLDER}/files/essay.md"
HANDED_IN = (
    "/newassignment Essay 20 +7d Write. | :press Confirm | :as ada | /login ada | correct horse ada"
    " | /submit A1 Mine. | :press Hand in | :as grace"
)
GRADED = f"{HANDED_IN} | /grade S1 17"
CHANGE = "give ada 15 points for Essay"
ALAN = ":as alan | /login alan | correct horse alan"
ANSWERED = f'{HANDED_IN} | :as ada | /ask instructor Which room? | :as grace | /inbox | :reply "Q1" Room 4.'
CONTESTED = f"{GRADED} | /release S1 | :as ada | /regrade A1 See page 2. | :as grace"


@pytest.fixture
def run(tmp_path, monkeypatch, capsys):
    """The console runs in this process, because one of its own would take longer than the script."""

    async def run(script, *, is_strict=True, colleague=None):
        lines = ["/login grace", "correct horse grace", *script.split(" | "), ""]
        (path := tmp_path / "script.txt").write_text("\n".join(lines), "utf-8")
        async with seated() as classroom:
            if colleague:
                classroom.seat("other", colleague, "instructor", "correct horse other")
            with path.open(encoding="utf-8") as stdin:
                monkeypatch.setattr("sys.stdin", stdin)
                options = ConsoleOptions(
                    user="grace", password="", strict=is_strict, plain=False, json=False, language=""
                )
                status = await run_console(from_addresses(classroom.address), tmp_path, options)
        replies = capsys.readouterr().out
        assert status == 0, replies
        return replies

    return run


@pytest.mark.parametrize(
    "answers",
    [
        ":press Confirm | :press Overwrite 17 / 20 by Grace | :press Confirm",
        ":press 1 | :press 1 | :press 1",
        "yes | yes | yes",
        "yes | :press Overwrite 17 / 20 by Grace | :press 1",
    ],
)
async def test_three_answers_change_a_grade_and_release_nothing(run, answers):
    replies = await run(f"{GRADED} | {CHANGE} | {answers} | /submissions S1")
    assert "15 / 20, by Grace, draft" in replies
    assert replies.count("Skipped") == 2


async def test_a_fourth_press_is_for_the_result(run):
    assert "Released the grade" in await run(f"{GRADED} | {CHANGE}" + " | :press 1" * 4)


async def test_one_blind_yes_overwrites_no_colleagues_grade(run):
    script = f"{GRADED} | :as alan | /login alan | correct horse alan | {CHANGE} | yes | /submissions S1"
    assert "17 / 20, by Grace, draft" in await run(script, is_strict=False)


@pytest.mark.parametrize("answer", [":press Publish anyway", ":press Confirm", "yes"])
async def test_an_answer_about_a_file_that_raises_no_question_is_skipped(run, answer):
    replies = await run(f"{ESSAY} /upload Notes notify=no | {answer}")
    assert "Published Notes" in replies
    assert replies.strip().endswith(f"Skipped “{answer}”: there is nothing to confirm.")


@pytest.mark.parametrize(
    "following", ["", " | /materials", " | :quit", " | :as ada", " | /announce Hi. | no"]
)
async def test_a_file_name_can_be_used_again_without_an_answer(run, following):
    replies = await run(f"{ESSAY} /upload One notify=no | {ESSAY} /upload Two notify=no{following}")
    assert "Published Two" in replies


@pytest.mark.parametrize(
    ("answer", "result"),
    [
        (":press Replaces M1", "Updated Two"),
        ("/cancel", "Cancelled"),
        ("/materials | /cancel", "Cancelled"),
        ("/materials M1 | /cancel", "Cancelled"),
        ("/materials M1 | :press Replaces One", "Updated Two"),
        ("/materials | :press Replaces One", "Updated Two"),
    ],
)
async def test_a_script_can_still_answer_whether_it_replaces(run, answer, result):
    replies = await run(f"{ESSAY} /upload One notify=no | {ESSAY} /upload Two notify=no | {answer}")
    assert result in replies
    assert "Published Two" not in replies


async def test_a_script_is_asked_about_notifying_before_replacing(run):
    answers = ":press Publish and notify | :press Replaces One"
    assert "Updated Two" in await run(f"{ESSAY} /upload One notify=no | {ESSAY} /upload Two | {answers}")


async def test_a_script_that_only_chooses_to_notify_publishes_no_solution(run):
    replies = await run(f'{HANDED_IN} | {ESSAY} /upload "Essay: solutions" | :press 1 | /materials')
    assert "There are no materials yet." in replies
    assert "Published Essay: solutions" not in replies


@pytest.mark.parametrize(
    ("script", "result"),
    [
        (
            f"{HANDED_IN} | :as ada | {ESSAY} /submit A1 | :press Done | :press Confirm",
            "Handed in Essay, attempt 2",
        ),
        (f"{HANDED_IN} | /pending | :press Open S1 | :press Grade S1 | 18", "Graded Ada · Essay: 18 / 20"),
        (f"{HANDED_IN} | /pending A1 | :press Grade in a row | 18", "Graded Ada · Essay: 18 / 20"),
        (f"{GRADED} | /pending | :press Release 1 grade of A1", "Released 1 grade"),
        (f"{CONTESTED} | /regrades | :press 1 | :press Answer | Where?", "Answered the request"),
        (ANSWERED, "Sent your answer"),
        (f"{ANSWERED} | :press Put into the FAQ | yes | :press Take out of the FAQ", "no longer in the FAQ"),
    ],
    ids=["hand-in", "ids", "in a row", "release", "regrade", "reply", "FAQ"],
)
async def test_former_labels_press_their_buttons(run, script, result):
    assert result in await run(script, is_strict=False)


@pytest.mark.parametrize(("opens", "confirms"), [("Message these students", "Confirm"), ("1", "1")])
async def test_a_script_writes_to_those_who_have_not_handed_in(run, opens, confirms):
    replies = await run(
        f"{HANDED_IN} | /outstanding A1 | :press {opens} | Please hand in. | :press {confirms}"
    )
    assert "Edsger, Linus" in replies
    assert "Sent to 2 students" in replies


@pytest.mark.parametrize("answer", [":press 1", ":press Overwrite 17 / 20 by Grace"])
async def test_the_answer_after_change_the_grade_releases_nothing(run, answer):
    script = f"{HANDED_IN} | /gradenext A1 | 17 | :press Change the grade of Ada | 18 | {answer}"
    assert "18 / 20, by Grace, draft" in await run(f"{script} | /submissions S1")


async def test_an_answer_is_not_skipped_while_its_card_is_open_further_up(run):
    script = f"{HANDED_IN} | :as ada | {ESSAY} /ask instructor Is this enough? | /faq | :press Send anyway"
    assert "Asked the instructors" in await run(script)


@pytest.mark.parametrize("start", ["/upload Notes", "| :press Upload a material"])
async def test_no_answer_about_notifications_and_no_confirm_publishes_a_key(run, start):
    script = f":file {FOLDER}/files/raft-quiz.txt {start} | :press 1 | :press Confirm | /materials"
    replies = await run(script, is_strict=False)
    assert "Publish anyway" in replies
    assert "Published" not in replies


@pytest.mark.parametrize("grader", [":as grace", ALAN], ids=["own", "colleague's"])
@pytest.mark.parametrize(
    ("answers", "points"),
    [
        ("yes | /cancel", 17),
        ("yes | yes | no", 17),
        (":press 1 | :press 1 | :press 2", 17),
        (":press Confirm | :press Overwrite 17 / 20 by Grace | :press Cancel", 17),
        ("yes | yes | yes | /cancel", 15),
    ],
)
async def test_each_of_the_three_answers_can_cancel_a_changed_grade(run, grader, answers, points):
    replies = await run(f"{GRADED} | {grader} | {CHANGE} | {answers} | /submissions S1", is_strict=False)
    assert re.findall(r"(\d+) / 20, by \w+, draft", replies) == [str(points)]


@pytest.mark.parametrize("then", ["", ":as root | /login root | correct horse root | /disable other | yes"])
async def test_the_grade_of_a_namesake_is_not_ones_own(run, then):
    graded = f"{HANDED_IN} | :as other | /login other | correct horse other | /grade S1 17 | {then}"
    replies = await run(f"{graded} | :as grace | {CHANGE} | yes", is_strict=False, colleague="Grace")
    assert ("Disabled" in replies) == bool(then)
    assert "Overwrite 17 / 20" in replies
    assert "15 / 20" not in replies


@pytest.mark.parametrize(
    "script",
    [
        "/upload Notes notify=no | :press Cancel",
        "/upload Notes | :press Publish silently | no",
        "/upload Notes notify=no | :press 2",
        "/upload Notes | :press 2 | :press 2",
        "| :press Upload a material | :press 1 | /cancel",
    ],
)
async def test_a_declined_upload_is_not_published(run, script):
    assert "There are no materials yet." in await run(f"{ESSAY} {script} | /materials")


@pytest.mark.parametrize("line", [":press 1", "/cancel"])
async def test_a_line_that_can_follow_the_result_of_an_upload_is_for_that(run, line):
    replies = await run(f"{ESSAY} /upload Notes notify=no | {line}", is_strict=False)
    assert "Published Notes" in replies
    assert "Skipped" not in replies


async def test_an_answer_about_an_attachment_releases_no_grade(run):
    script = f"{HANDED_IN} | {ESSAY} /grade S1 17 See. | :press Done | :press 1 | /submissions S1"
    assert "17 / 20, by Grace, draft" in await run(script)


@pytest.mark.parametrize("title", ["", "One"])
async def test_a_second_run_can_say_what_an_upload_replaces(tmp_path, title):
    async with seated() as classroom:
        pipe = Pipe(classroom, tmp_path)
        await pipe.console(f"/login grace\ncorrect horse grace\n{ESSAY} /upload One notify=no\n")
        assert "Published" not in (await pipe.console(f"{ESSAY} /upload {title} notify=no\n")).replies
        assert "Updated One" in (await pipe.console("M1\n")).replies


@pytest.mark.parametrize("title", ["Essay: solutions", "Essay (answers)"])
async def test_a_file_may_be_named_as_the_solution_that_its_title_announces(run, tmp_path, title):
    (tmp_path / "key.md").write_text("Three of five.")
    assert f"Published {title}" in await run(f':file {tmp_path}/key.md /upload "{title}" notify=no')


async def test_the_second_button_still_uploads_another(run):
    script = f"{ESSAY} /upload Notes | :press 2 | :press 2 | :press 2 | :file {FOLDER}/files/raft.md"
    replies = await run(script)
    assert "Published Notes" in replies and "Published raft" in replies


RUBRIC = HANDED_IN.replace("Write.", "rubric=clarity:8,proof:12 Write.")
SECOND = ":as linus | /login linus | correct horse linus | /submit A1 His. | yes | :as grace"


@pytest.mark.parametrize("answer", [":press 1", ":press Overwrite 17 / 20 by Grace"])
async def test_a_grade_is_changed_criterion_by_criterion(run, answer):
    script = f"{RUBRIC} | {SECOND} | /gradenext A1 | 8 9 | :press Change the grade of Ada | 7 | 12 | {answer}"
    replies = await run(f"{script} | /submissions S1", is_strict=False)
    assert "19 / 20, by Grace, draft" in replies and "Graded Linus" not in replies


async def test_a_number_after_a_changed_total_is_for_the_next_student(run):
    script = f"{HANDED_IN} | {SECOND} | /gradenext A1 | 17 | :press Change the grade of Ada | 18 | 12"
    replies = await run(f"{script} | :press 1")
    assert "Graded Ada · Essay: 18 / 20" in replies and "Graded Linus · Essay: 12 / 20" in replies


async def test_a_name_reads_as_it_is_spoken_and_its_former_label_is_pressed(run):
    renamed = (
        f"{HANDED_IN} | :as root | /login root | correct horse root | /rename ada Gupta, Priya | :press 1"
        " | :as grace"
    )
    replies = await run(f"{renamed} | /pending | :press Gupta, Priya's Essay | /grade S1 17 | /release S1")
    assert "Graded Priya Gupta · Essay: 17 / 20" in replies
    assert "Release to Priya Gupta" in replies


def test_the_button_that_releases_all_grades_keeps_its_former_label():
    (button,) = release_all_button(2)
    assert former_button("Release all drafts", [Button("Release", "release:A1"), button]) == button


@pytest.mark.parametrize(
    ("label", "data"),
    [
        ("Include drafts", "gradebook:canvas:drafts=yes"),
        ("Draft a quiz", "draftquiz"),
        ("All requests", "approve:list"),
    ],
)
def test_buttons_of_0_7_0_keep_their_labels(label, data):
    recent = [Button("Include draft grades", "gradebook:canvas:drafts=yes"), Button("Approve", "approve")]
    assert former_button(label, recent).data == data


@pytest.mark.parametrize(("line", "data"), [("18", "grade:S1"), (":press Grade it", "submissions:S1")])
def test_grade_in_a_notification_takes_points_if_they_follow(line, data):
    assert EarlierScript().meant_press(Button("Grade", "submissions:S1"), [parse_action(line)]) == data


@pytest.mark.parametrize(
    ("line", "is_answer"), [(":press b", True), ("b", True), (":press 1", False), ("what is due?", False)]
)
async def test_an_answer_starts_the_quiz_that_a_sentence_has_asked_for(run, line, is_answer):
    quiz = f":file {FOLDER}/files/raft-quiz.txt /newquiz Basics +7d | :press 1"
    replies = await run(f"{quiz} | :as ada | /login ada | correct horse ada | start the quiz | {line}")
    assert ("Question 2 of" in replies.partition("Start Basics?")[2]) == is_answer


async def test_labels_that_name_their_command_need_no_button(run):
    labels = ["Open R1", "Requests to look again", "All of M1", "Open M1, section 1", "Next: S1"]
    labels += ["CSV file, one row a grade", "A digest at 18:00", "Withdraw M1", "1"]
    script = f"{CONTESTED} | {ESSAY} /upload Notes notify=no"
    assert "Withdrew Notes" in await run(" | :press ".join([script, *labels]))


async def test_the_feedback_has_no_deductions_to_remove(run):
    script = f"{HANDED_IN} | /gradenext A1 | -3 No proof. | :press Save 17 / 20 | /grade S1 20 replaces=v1"
    replies = await run(f"{script} | :press Remove the deductions from the feedback | /submissions S1")
    assert "20 / 20, by Grace, draft" in replies


async def test_buttons_keep_their_former_labels_and_numbers(run):
    hidden = "/gradenext A1 names=hidden | /pending | :press Ada's Essay"
    personal = "/personal I am ill. | :press Send without my name | :press Send under my name | :press Send"
    replies = await run(f"{HANDED_IN} | {ESSAY} | {hidden} | :as ada | {personal}")
    assert "[7] Import grades" in replies
    assert "Sent to the instructors under your name" in replies


async def test_columns_are_guessed_as_before_unless_that_was_wrong(run, tmp_path):
    (sheet := tmp_path / "scores.csv").write_text("UID,HW 4,Test 2\nada,7,8\n")
    created = " | ".join(f'/newassignment "{title}" 10 +7d Do. | yes' for title in ("Test 1", "Sheet 4"))
    replies = await run(f"{created} | :file {sheet} /importgrades | yes | yes")
    assert "HW 4: Sheet 4" in replies and "Imported 1 grade" in replies


async def test_work_opens_whole_after_a_part_and_is_saved_without_a_question(run):
    handed_in = HANDED_IN.replace("+7d", "+7d rubric=clarity:8,proof:12")
    by_part = "/gradenext A1 part=proof | -3 Gap. | :press Save 9 / 12"
    replies = await run(f"{handed_in} | {by_part} | /gradenext A1 | :press Save 17 / 20 | /submissions S1")
    assert "17 / 20, by Grace, draft" in replies


async def test_no_number_presses_undo(run):
    extend = "/newassignment Essay 20 +7d Write. | :press Confirm | /extend A1 ada +14d | :press Confirm"
    numbers = " | ".join(f":press {number}" for number in (4, 3, 2, 1))
    replies = await run(f"{extend} | {numbers}", is_strict=False)
    assert "  [Undo]" in replies
    assert "Undone" not in replies
    assert "Undone" in await run(f"{extend} | :press Undo")


async def test_the_first_button_confirms_that_a_scheduled_item_is_published_now(run):
    scheduled = "/announce at=+2d Bring a pen. | :press Confirm | /scheduled P1"
    assert "is published in a few seconds" in await run(f"{scheduled} | :press Publish now | :press 1")


async def test_an_invitation_that_is_on_already_still_shows_its_code(run):
    assert (await run("/invite | /invite on")).count("/join ") == 2
