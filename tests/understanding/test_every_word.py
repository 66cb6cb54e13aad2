"""What a message says reaches its command, or the user reads that it did not."""

import re
from dataclasses import replace
from random import Random

import pytest

from bot.client import Submission, Thread
from bot.core.declarations.understanding import Reading
from bot.core.errors import unless_failed
from bot.core.parsing import parser
from bot.core.turn.dialog_steps import message_arg, unfinished
from bot.understanding.intents import intents
from bot.understanding.message import Message
from protos.limits import TEXT_CHARACTERS_MAX
from tests.seeds import seeds
from tests.understanding.course import USERS, Course
from tests.understanding.given_readings import say
from tests.understanding.measure import MISREAD
from tests.understanding.sentences import sentence_of

pytestmark = pytest.mark.slow

UNUSED = "I did not use these words: "
STRANGE = ("marmalade", "zeppelin", "quokka", "trombone", "4711")
JOINTS = (" ", ", ", " with ", " - ", " but ", " except ", ". ")
PARAGRAPH = (
    "A replicated store trades latency for consistency. Every write reaches a majority before the client "
    "gets its answer, and a reader who asks a stale follower sees an old value. "
)


@pytest.fixture
def read_values(monkeypatch: pytest.MonkeyPatch) -> list[Reading]:
    """Records the readings, before their commands check them."""
    readings, with_values = [], Message.with_values

    async def recorded(*args):
        readings.append(await with_values(*args))
        return readings[-1]

    monkeypatch.setattr(Message, "with_values", recorded)
    return readings


@pytest.mark.sweep
@pytest.mark.parametrize("seed", seeds(10))
async def test_no_word_of_a_request_is_lost(course: Course, seed: int, read_values: list[Reading]) -> None:
    """Puts strange words into an example of every intent that saves something. They must be in each dialog
    that the message begins or offers, and its card must show those that are unused. A value that the command
    refuses is asked for again."""
    random, checked, lost = Random(seed), 0, {}
    people = {role: await course.sign_in(user) for role, user in USERS.items()}
    staff = course.classroom.client.as_user(course.classroom.open_session("okonkwo"))
    for intent in (each for each in intents().values() if each.saves):
        person = next(people[role] for role in USERS if role in intent.roles)
        request = sentence_of(intent, random)
        words, strange = request.split(" "), random.sample(STRANGE, 2)
        if random.random() < 0.5:
            words.insert(random.randrange(len(words)), strange[0])
        message = (
            " ".join(words) + random.choice(JOINTS) + " ".join(strange[len(words) > request.count(" ") + 1 :])
        )
        read_values.clear()
        shown = await person.say(message)
        state = person.state
        for dialog in filter(None, (state.dialog, *state.repeatable)):
            has_secret = course.registry.commands[dialog.command].takes_secret
            if has_secret:
                assert not any(word in part for word in strange for part in dialog.unused), message
            elif (
                dialog.intent in intents()
                and intents()[dialog.intent].saves
                and "You also wrote" not in shown
                and "After this comes" not in shown
            ):
                quoted = shown if dialog is state.dialog else ""  # a faulty value
                rows = [dialog.words, unfinished(course.registry.commands[dialog.command], dialog)]
                if quoted and dialog.asking:
                    read = (each.words for each in read_values if each.intent == dialog.intent)
                    rows += (
                        {name: each[name] for name in each.keys() - dialog.words.keys()} for each in read
                    )
                if dialog.batch:
                    rows += [*dialog.batch.open_rows, *(each.words for each in dialog.batch.checked)]
                values = [value for row in rows for value in row.values()]
                # Earlier messages have become threads, which their strange words can now name.
                ids = [each for each in values if re.fullmatch(r"Q\d+", each)]
                named = [await unless_failed(staff.get(Thread, each)) for each in ids]  # or an unknown id
                values += (thread.posts[0].text for thread in named if thread)
                kept = " ".join([*values, *dialog.periods.values(), *dialog.unused, quoted]).lower()
                if not all(word in kept for word in strange):
                    lost[message] = kept
                checked += 1
        if state.dialog is not None and not state.dialog.asking:
            assert all(" ".join(part.split()) in shown for part in state.dialog.unused), (message, shown)
        course.store.save(person.chat, replace(state, dialog=None, drafts=(), repeatable=()))
        await person.say("/whoami")  # so that the next message is no correction
    assert checked >= 25
    assert not lost, "\n".join(f"{message!r} -> {kept!r}" for message, kept in lost.items())


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("lines", "arg", "text"),
    [
        (["give dmitri 12 points for hw1 with more care in part 2"], "feedback", "more care in part 2"),
        (["give dmitri 12 points for hw1 nice work"], "feedback", "nice work"),
        (["grade dmitri hw1", "12 with more care in part 2"], "feedback", "more care in part 2"),
        (["new assignment Paxos, 20 points, due friday, summarize the paper"], "instructions", "the paper"),
    ],
)
async def test_the_words_at_the_end_become_the_text(
    course: Course, lines: list[str], arg: str, text: str
) -> None:
    staff = await course.sign_in("okonkwo")
    for line in lines:
        shown = await staff.say(line)
    assert staff.state.dialog.words[arg].endswith(text)
    assert text in shown
    assert UNUSED not in shown


@pytest.mark.sweep
@pytest.mark.parametrize(
    "title", ["Midterm review", "Recursion basics", "Cash flow overview", "Photosynthesis"]
)
@pytest.mark.parametrize(
    "message", ["new quiz {} closing nov 20", "new quiz {} expiring nov 20", 'new quiz "{}" soon']
)
async def test_a_title_keeps_the_words_of_other_commands(course: Course, message: str, title: str) -> None:
    staff = await course.sign_in("okonkwo")
    shown = await staff.say(message.format(title))
    assert staff.state.dialog.words.get("title") == title, shown


async def test_no_other_work_than_the_named_one_is_offered_for_correction(course: Course) -> None:
    student = await course.sign_in("amara")
    for name, is_handed_in in (("hw3", False), ("hw1", True)):
        unsure = {"ask_instructor.more_time": 0.5, "tutor": 0.5}
        shown = await say(
            student, (unsure, f"i dont think im gonna finnish [assignment: {name}] on tiem - quokka 4711")
        )
        assert ("[Correct Clocks on paper]" in shown) == is_handed_in, shown
        await student.say("/whoami")


async def test_a_title_may_be_a_kind_of_work(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for title in ("Essay", "Lab report", "Midterm review"):
        for message in ("Create an assignment called {} worth 30 points", "make a quiz called {} due nov 20"):
            await staff.say(message.format(title))
            assert staff.state.dialog.words["title"] == title, message
            await staff.say("/cancel")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("message", "practice"),
    [
        ("Create a practice quiz called Heaps, due tomorrow at 5pm", "yes"),
        ("make an ungraded quiz", "yes"),
        ("neues Übungsquiz anlegen", "yes"),
        ("create a quiz, not a practice quiz", None),
        ("create a graded practice quiz", None),
        pytest.param("create a practice quiz that is graded", None, marks=MISREAD),
        ("create an exam like the practice quiz", None),
        ("create a midterm based on the practice quiz due friday", None),
        ("after the practice quiz create a graded quiz", None),
        ('new quiz "Heaps in practice" due friday', None),
    ],
)
async def test_a_new_quiz_is_for_practice_if_it_is_called_so(
    course: Course, message: str, practice: str | None
) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(message)
    assert staff.state.dialog.words.get("practice", "no") == (practice or "no")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("message", "title"),
    [
        ("new assignment Heaps closes nov 20", "Heaps"),
        ("new quiz Heaps starts monday", "Heaps"),
        pytest.param("neues Quiz Graphen fällig Freitag", "Graphen", marks=MISREAD),
    ],
)
async def test_a_title_ends_before_the_word_that_introduces_a_date(
    course: Course, message: str, title: str
) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(message)
    assert staff.state.dialog.words["title"] == title


async def test_the_card_shows_unused_words_and_only_these(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for message, unused in (
        ("give bilal two more days for hw3 because he was in hospital", ""),
        ("withdraw hw3, it has 2 mistakes", "2 mistakes"),
        ("could you please give bilal two more days for hw3, thanks", ""),
        ("give dmitri 12 out of 20 for hw1", ""),
        ("quiz the group chat on first quiz, starting at question 12 zeppelin trombone", "zeppelin"),
    ):
        shown = await staff.say(message)
        assert (f"{UNUSED}“{unused}" in shown) if unused else (UNUSED not in shown), shown
        await staff.say("/cancel")
    assert "15" in await staff.say("give dmitri 12 out of 15 for hw1")


async def test_a_second_faulty_value_and_a_word_inside_a_week_are_shown(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    shown = await staff.say("let me mark the replication lab - 4711 quokka")
    assert "4711" in shown
    assert "quokka" in shown
    await staff.say("/cancel")
    assert "4711" in await staff.say("Woche trombone 2 zurückhalten, 4711")
    assert "trombone" in await staff.say("no")


async def test_a_password_in_a_request_is_not_kept_as_unused(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "marmalade" not in await amara.say("change my password to marmalade") + repr(amara.state.dialog)


async def test_every_refused_answer_says_why(course: Course) -> None:
    """No command asks the same question again without a word about the answer."""
    checked = 0
    for user in USERS.values():
        person = await course.sign_in(user)
        for command in course.registry.for_roles(person.state.session.roles):
            if not any(arg.required for arg in command.args) or command.takes_secret:
                continue
            for answer in "31 dec 9999", "A99":
                question = await person.say(f"/{command.name}")
                if (asked := person.state.dialog) and asked.asking and not message_arg(command):
                    assert await person.say(answer) != question, (command.name, answer)
                    checked += 1
                course.store.save(person.chat, replace(person.state, dialog=None, drafts=()))
    assert checked >= 40


async def test_a_faulty_date_in_a_request_for_more_time_is_explained(course: Course) -> None:
    amara = await course.sign_in("amara")
    for date, why in (
        ("31 dec 9999", "too far from today"),
        ("1 jan 9999", "check the year"),
        ("31 feb", "not a date"),
    ):
        for lines in [f"/moretime A3 {date}"], [f'/moretime A3 "{date}" I am ill.'], ["/moretime A3", date]:
            for line in lines:
                shown = await amara.say(line)
            assert why in shown, lines
            assert amara.state.dialog.asking == "due"
            await amara.say("/cancel")


async def test_a_date_in_figures_needs_no_quotes_before_the_reason(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "too far from today" in await amara.say("/moretime A3 9999-12-31 I am ill.")
    await amara.say("/cancel")
    assert "20 Nov 2026 18:00" in await amara.say("/moretime A3 2026-11-20 18:00 I am ill.")
    assert amara.state.dialog.words["text"] == "I am ill."


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message",
    [
        pytest.param("yo prof my cat ate teh charger cant do hw3 b4 sunday", marks=MISREAD),
        pytest.param("hey sir bike got stolen w my bag cant submit hw2 b4 friday", marks=MISREAD),
        pytest.param("my hamster peed on the keyboard cant do the counter thing till monday", marks=MISREAD),
    ],
)
async def test_a_mishap_in_chat_spelling_asks_for_more_time(course: Course, message: str) -> None:
    amara = await course.sign_in("amara")
    assert (await amara.say(message)).startswith("Ask for more time")
    assert amara.state.dialog.words["text"] == message


def test_the_core_has_the_limits_of_the_nodes() -> None:
    assert parser.LINE_CHARACTERS_MAX == TEXT_CHARACTERS_MAX


async def test_a_pasted_essay_is_offered_for_handing_in(course: Course) -> None:
    """Also if it arrives in pieces, as from Telegram on a slow connection."""
    amara = await course.sign_in("amara")
    whole = (PARAGRAPH * 200)[:TEXT_CHARACTERS_MAX].strip()
    pieces = [(PARAGRAPH * 22).strip(), f"2. {PARAGRAPH * 21}Is that enough?", "So the choice is ours."]
    for sent in [whole], pieces:
        for piece in sent:
            assert "Which assignment?" in await amara.say(piece)
        await amara.press("Five logs")
        await amara.press("Hand in")
        handed_in = await course.classroom.client.as_user(amara.state.session.token).get_all(
            Submission, assignment_id="A3"
        )
        assert handed_in[-1].text == "\n\n".join(sent)
    assert "[Hand in]" in await amara.say(PARAGRAPH * 8)
    assert course.asked == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("user", "lines", "values"),
    [
        (
            "okonkwo",
            ["/grade A3 bilal", "12, tidy but the proof is missing"],
            ["12", "tidy but the proof is missing"],
        ),
        ("okonkwo", ["/grade A3 bilal", "about 12 points, a good proof"], ["12", "a good proof"]),
        (
            "okonkwo",
            ["/grade A3 bilal", "12, 3 of them for the good job on the proof"],
            ["12", "3 of them for the good job on the proof"],
        ),
        ("okonkwo", ["/grade S4", "7.5, see me, please"], ["7.5", "see me, please"]),
        ("amara", ["/moretime A3", "20 nov, because I move house"], ["2026-11-20", "because I move house"]),
        (
            "amara",
            ["/moretime A3", "Friday, 20 November. My laptop broke."],
            ["2026-11-20", "My laptop broke."],
        ),
        ("amara", ["/moretime A3", "20.11. weil ich umziehe"], ["2026-11-20", "weil ich umziehe"]),
    ],
)
async def test_a_remark_after_an_answer_becomes_the_text(
    course: Course, user: str, lines: list[str], values: list[str]
) -> None:
    person = await course.sign_in(user)
    course.saved.clear()
    for line in lines:
        shown = await person.say(line)
    words, (value, text) = person.state.dialog.words, values
    assert words.get("points", words.get("due", "")).startswith(value), shown
    assert words.get("feedback", words.get("text")) == text
    assert text in shown
    assert course.saved == []
    await person.say("yes")
    assert len(course.saved) == 1


@pytest.mark.parametrize(
    ("user", "command", "answer"),
    [
        ("okonkwo", "/grade A3 bilal", "12, or 13, good job but the warmup is missing"),
        ("amara", "/moretime A3", "20 nov, around 5 in Tokyo"),
    ],
)
async def test_an_unclear_answer_is_asked_for_again(
    course: Course, user: str, command: str, answer: str
) -> None:
    person = await course.sign_in(user)
    question = await person.say(command)
    course.saved.clear()
    assert question in await person.say(answer)
    assert person.state.dialog.asking
    assert course.saved == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("user", "message"),
    [
        ("amara", "can I have an extension for hw3 to 25 nov? My thesis is due by 20 nov"),
        ("amara", "I need more time for hw3, until 25 nov. I am in hospital until 20 nov"),
        ("okonkwo", "extend hw3 for bilal until 25 nov, he is away until 20 nov"),
        ("amara", "hw3 is due 17 nov, can I have an extension until 25 nov"),
        ("okonkwo", "extend hw3 for bilal from 17 nov to 25 nov"),
    ],
)
async def test_a_date_in_the_reason_is_not_the_new_due_date(course: Course, user: str, message: str) -> None:
    person = await course.sign_in(user)
    shown = await person.say(message)
    assert person.state.dialog.words.get("due", "")[:10] == "2026-11-25", shown
    assert not person.state.dialog.asking


@pytest.mark.parametrize(
    ("message", "days"), [("when is the quiz due", (6, 13)), ("when are hw2 and hw3 due", (10, 17))]
)
async def test_a_name_that_fits_several_gets_all_their_dates(
    course: Course, message: str, days: tuple
) -> None:
    amara = await course.sign_in("amara")
    shown = await amara.say(message)
    assert all(f" {day} Nov" in shown for day in days)


@pytest.mark.parametrize(
    ("user", "message"),
    [
        ("okonkwo", "give bilal two more days for hw3, he was ill for a week"),
        ("amara", "can I have two more days for hw3? I was ill for a week"),
    ],
)
async def test_a_period_in_the_reason_is_not_added(course: Course, user: str, message: str) -> None:
    person = await course.sign_in(user)
    shown = await person.say(message)
    if person.state.dialog.asking == "due":
        shown = await person.say("19 nov")
    assert "19 Nov 2026" in shown


async def test_a_period_can_have_two_units(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "26 Nov 2026" in await staff.say("extend hw3 for bilal by 1 week 2 days")


@pytest.mark.sweep
@pytest.mark.parametrize(
    "lines",
    [
        ["give dmitri 12 points for hw1 - oops, make it 14 points"],
        ["give dmitri 12 for hw1, no wait, 14"],
        ["give dmitri 12 points for hw1, a tidy proof. Sorry, I meant 14."],
        ["gib dmitri 12 Punkte für hw1, nein, doch 14"],
        ["/grade A3 bilal", "12, no make it 14"],
        ["/grade A3 bilal", "12 points, no, 14"],
    ],
)
async def test_points_that_are_taken_back_are_replaced_or_asked_for_again(
    course: Course, lines: list[str]
) -> None:
    staff = await course.sign_in("okonkwo")
    course.saved.clear()
    for line in lines:
        shown = await staff.say(line)
    assert staff.state.dialog.words.get("points") == (None if "How many points" in shown else "14")
    assert course.saved == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    "feedback", ["sorry, 3 tests fail", "the answer is actually 14", "you lost 8 points in the proof"]
)
async def test_a_number_in_the_feedback_takes_no_points_back(course: Course, feedback: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(f"give dmitri 12 points for hw1, {feedback}")
    words = staff.state.dialog.words
    assert (words["points"], words["feedback"]) == ("12", feedback)


@pytest.mark.sweep
@pytest.mark.parametrize("old", ["not 17", "instead of 17", "not the 17"])
async def test_the_day_that_a_date_replaces_is_no_number_of_points(course: Course, old: str) -> None:
    staff = await course.sign_in("okonkwo")
    card = await staff.say(f"hw3 is due nov 25 {old}")
    assert "25 Nov 2026" in card
    assert "Points" not in card
