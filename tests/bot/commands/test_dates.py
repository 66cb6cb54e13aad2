"""Due dates are read as typed, and shown unambiguously. The course is in Berlin, on a Tuesday."""

from datetime import UTC, datetime, timedelta

import pytest

from bot.core.bad_values import BadValue
from bot.core.date_reader import continues_date
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg
from bot.core.i18n import LANGUAGES, N_, using_language
from bot.core.parsing import parser
from tests.bot.commands.conftest import Clock

_DUE = Arg("due", N_("When?"), goes_on=continues_date)
_TEXT = TextArg("text", N_("What?"))


@pytest.mark.parametrize(
    ("words", "moment"),
    [
        ("2026-11-30 18:00", datetime(2026, 11, 30, 17, 0, tzinfo=UTC)),
        ("2026-11-30", datetime(2026, 11, 30, 22, 59, tzinfo=UTC)),
        ("fri 18:00", datetime(2026, 11, 6, 17, 0, tzinfo=UTC)),
        ("Friday", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("tue 18:00", datetime(2026, 11, 3, 17, 0, tzinfo=UTC)),
        ("tue 9:30", datetime(2026, 11, 10, 8, 30, tzinfo=UTC)),
        ("+7d", datetime(2026, 11, 10, 22, 59, tzinfo=UTC)),
        ("+2h", datetime(2026, 11, 3, 14, 0, tzinfo=UTC)),
        ("+15min", datetime(2026, 11, 3, 12, 15, tzinfo=UTC)),
        ("in 15 Minuten", datetime(2026, 11, 3, 12, 15, tzinfo=UTC)),
        ("+0d 23:00", datetime(2026, 11, 3, 22, 0, tzinfo=UTC)),
        ("fri, 18:00,", datetime(2026, 11, 6, 17, 0, tzinfo=UTC)),
        ("fri at 18.00", datetime(2026, 11, 6, 17, 0, tzinfo=UTC)),
        ("fri 6pm", datetime(2026, 11, 6, 17, 0, tzinfo=UTC)),
        ("fri at 6:30 P.M.", datetime(2026, 11, 6, 17, 30, tzinfo=UTC)),
        ("fri 12pm", datetime(2026, 11, 6, 11, 0, tzinfo=UTC)),
        ("fri 12am", datetime(2026, 11, 5, 23, 0, tzinfo=UTC)),
        ("fr 18:00", datetime(2026, 11, 6, 17, 0, tzinfo=UTC)),
        ("Mo. 18:00", datetime(2026, 11, 9, 17, 0, tzinfo=UTC)),
        ("Donnerstag", datetime(2026, 11, 5, 22, 59, tzinfo=UTC)),
        ("6 nov 2026", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("Mo 28. Dez. 2026 at 6 pm", datetime(2026, 12, 28, 17, 0, tzinfo=UTC)),
        ("2026-12-24T18:00", datetime(2026, 12, 24, 17, 0, tzinfo=UTC)),
        ("24.12.2026 18:00", datetime(2026, 12, 24, 17, 0, tzinfo=UTC)),
        ("24.12. 18 Uhr", datetime(2026, 12, 24, 17, 0, tzinfo=UTC)),
        ("12/24 5pm", datetime(2026, 12, 24, 16, 0, tzinfo=UTC)),
        ("24/12/26", datetime(2026, 12, 24, 22, 59, tzinfo=UTC)),
        ("Dec 24", datetime(2026, 12, 24, 22, 59, tzinfo=UTC)),
        ("Thursday, December 24th at noon", datetime(2026, 12, 24, 11, 0, tzinfo=UTC)),
        ("1 nov", datetime(2027, 11, 1, 22, 59, tzinfo=UTC)),
        ("29 feb", datetime(2028, 2, 29, 22, 59, tzinfo=UTC)),
        ("next friday 5pm", datetime(2026, 11, 6, 16, 0, tzinfo=UTC)),
        ("next tuesday", datetime(2026, 11, 10, 22, 59, tzinfo=UTC)),
        ("next tue 9:30", datetime(2026, 11, 10, 8, 30, tzinfo=UTC)),
        ("bis kommenden Dienstag 18 Uhr", datetime(2026, 11, 10, 17, 0, tzinfo=UTC)),
        ("this tuesday", datetime(2026, 11, 3, 22, 59, tzinfo=UTC)),
        ("tomorrow noon", datetime(2026, 11, 4, 11, 0, tzinfo=UTC)),
        ("today midnight", datetime(2026, 11, 3, 22, 59, tzinfo=UTC)),
        ("in 3 days", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("in two weeks 18:00", datetime(2026, 11, 17, 17, 0, tzinfo=UTC)),
        ("freitag 18 Uhr", datetime(2026, 11, 6, 17, 0, tzinfo=UTC)),
        ("am nächsten Freitag um 18:30 Uhr", datetime(2026, 11, 6, 17, 30, tzinfo=UTC)),
        ("übermorgen", datetime(2026, 11, 5, 22, 59, tzinfo=UTC)),
        ("in einer Woche", datetime(2026, 11, 10, 22, 59, tzinfo=UTC)),
        ("friday next week", datetime(2026, 11, 13, 22, 59, tzinfo=UTC)),
        ("nächste Woche Freitag 18 Uhr", datetime(2026, 11, 13, 17, 0, tzinfo=UTC)),
        ("two weeks from now", datetime(2026, 11, 17, 22, 59, tzinfo=UTC)),
        ("in einem Monat", datetime(2026, 12, 3, 22, 59, tzinfo=UTC)),
        ("the day after tomorrow 9am", datetime(2026, 11, 5, 8, 0, tzinfo=UTC)),
        ("6th of November", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("Donnerstag, den 5. November", datetime(2026, 11, 5, 22, 59, tzinfo=UTC)),
        ("6.11", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("2026/11/30 18:00", datetime(2026, 11, 30, 17, 0, tzinfo=UTC)),
        ("2026-11-30T18:00Z", datetime(2026, 11, 30, 18, 0, tzinfo=UTC)),
        ("fri 18:00 UTC", datetime(2026, 11, 6, 18, 0, tzinfo=UTC)),
        ("freitag 12 Uhr nachts", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("friday evening at 12", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("3. Mär 2027 8 Uhr morgens", datetime(2027, 3, 3, 7, 0, tzinfo=UTC)),
        ("Freitag Morgen 8 Uhr", datetime(2026, 11, 6, 7, 0, tzinfo=UTC)),
        ("Freitagmorgen 8 Uhr", datetime(2026, 11, 6, 7, 0, tzinfo=UTC)),
        ("bis morgen 8 Uhr", datetime(2026, 11, 4, 7, 0, tzinfo=UTC)),
        ("freitag 24 Uhr", datetime(2026, 11, 6, 22, 59, tzinfo=UTC)),
        ("Freitagabend 8 Uhr", datetime(2026, 11, 6, 19, 0, tzinfo=UTC)),
        ("friday at 6 in the evening", datetime(2026, 11, 6, 17, 0, tzinfo=UTC)),
        ("tomorrow evening 8 o'clock", datetime(2026, 11, 4, 19, 0, tzinfo=UTC)),
        ("tonight 8:30", datetime(2026, 11, 3, 19, 30, tzinfo=UTC)),
    ],
)
def test_a_due_date_is_read_in_the_course_s_zone(calendar: Calendar, words: str, moment: datetime) -> None:
    assert calendar.parse(words) == moment


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("month", range(1, 13))
def test_a_date_is_read_as_the_bot_writes_it(calendar: Calendar, language: str, month: int) -> None:
    moment = datetime(2027, month, 28, 17, 0, tzinfo=UTC)
    with using_language(language):
        written = calendar.absolute(moment)
        assert calendar.parse(written) == moment
        words = parser.parse_arguments(f"{written} EXPLAIN it.", (_DUE, _TEXT)).words
    assert words == {"due": written, "text": "EXPLAIN it."}


@pytest.mark.parametrize(
    "words",
    [
        "",
        "soon",
        "mo 18",
        "mon 31 feb 2027",
        "6 nov 2026 18:00 EST",
        "2026-13-01",
        "2026-02-30",
        "fri 25:00",
        "fri 18",
        "fri at 18",
        "fri 18 pm",
        "fri 0am",
        "+d",
        "monatsende",
        "friendly",
        "dec",
        "31 apr",
        "13/13",
        "in 3",
        "0001-01-01 00:00",
        "9999-12-31 23:59",
    ],
)
def test_what_is_no_date_is_refused_with_examples(calendar: Calendar, words: str) -> None:
    with pytest.raises(BadValue, match="fri 18:00"):
        calendar.parse(words)


@pytest.mark.parametrize(
    ("words", "question"),
    [
        ("18:00", "On which day"),
        ("6pm", "tomorrow 6pm"),
        ("tomorrow evening", "At what time.*tomorrow 18:00"),
        ("freitagabend", "freitag 18:00"),
        ("tommorow 5pm", "Did you mean tomorrow 5pm"),
        ("firday", "Did you mean friday"),
    ],
)
def test_what_a_date_lacks_or_may_mean_is_asked(calendar: Calendar, words: str, question: str) -> None:
    with pytest.raises(BadValue, match=question):
        calendar.parse(words)


def test_a_time_after_midnight_in_the_evening_is_not_taken_for_noon(calendar: Calendar) -> None:
    with pytest.raises(BadValue):
        calendar.parse("Freitag Abend um 0:30")


def test_an_ambiguous_date_is_asked_except_in_a_language_with_one_order(calendar: Calendar) -> None:
    with pytest.raises(BadValue, match="Is 03/04 3 Apr or 4 Mar"):
        calendar.parse("03/04")
    with using_language("de"):
        assert calendar.parse("03/04") == datetime(2027, 4, 3, 21, 59, tzinfo=UTC)


def test_a_wrong_weekday_is_pointed_out(calendar: Calendar) -> None:
    with pytest.raises(BadValue, match="24 Dec 2026 is a Thursday"):
        calendar.parse("fri 24 dec 18:00")


@pytest.mark.parametrize(
    "written",
    [
        *("next friday 5pm", "24. Dezember 2026, 18 Uhr", "in 3 days", "Dec 24 at noon"),
        *("tomorrow evening", "Freitagabend 8 Uhr", "friday next week", "day after tomorrow 9am"),
    ],
)
def test_a_date_of_several_words_is_one_argument(written: str) -> None:
    words = parser.parse_arguments(f"{written} EXPLAIN it.", (_DUE, _TEXT)).words
    assert words == {"due": written, "text": "EXPLAIN it."}


@pytest.mark.parametrize(
    ("word", "is_one"),
    [
        ("18:00", True),
        ("9:30", True),
        ("18:00,", True),
        ("18.00", True),
        ("23.59", True),
        ("6pm", True),
        ("6 pm", True),
        ("at 18:00", True),
        ("3.14", False),
        ("18", False),
        ("at", False),
        ("pm", False),
    ],
)
def test_a_time_behind_a_day_is_known_by_its_form(word: str, is_one: bool) -> None:
    assert continues_date("fri", word) == is_one
    assert not continues_date("fri 12:00,", word)


def test_a_time_goes_on_with_the_half_of_the_day_alone() -> None:
    assert continues_date("fri 6:00", "pm")
    assert not continues_date("fri 6:00", "18:00")
    assert not continues_date("fri 6 pm", "pm")


@pytest.mark.parametrize("words", ["2026-11-03 12:59", "2001-01-01", "+0d 00:01"])
def test_a_past_date_is_refused_and_named(calendar: Calendar, words: str) -> None:
    with pytest.raises(BadValue, match=r"is in the past"):
        calendar.parse(words)


@pytest.mark.parametrize(
    ("words", "moment"),
    [
        ("2026-11-01", datetime(2026, 10, 31, 23, 0, tzinfo=UTC)),
        ("2026-11-01 18:00", datetime(2026, 11, 1, 17, 0, tzinfo=UTC)),
        ("2026-11-01 18.00", datetime(2026, 11, 1, 17, 0, tzinfo=UTC)),
        ("fri 18:00", datetime(2026, 10, 30, 17, 0, tzinfo=UTC)),
        ("tue", datetime(2026, 11, 2, 23, 0, tzinfo=UTC)),
        ("tue 12:59", datetime(2026, 11, 3, 11, 59, tzinfo=UTC)),
        ("tue 13:01", datetime(2026, 10, 27, 12, 1, tzinfo=UTC)),
        ("yesterday", datetime(2026, 11, 1, 23, 0, tzinfo=UTC)),
        ("Gestern 18 Uhr", datetime(2026, 11, 2, 17, 0, tzinfo=UTC)),
        ("last Monday", datetime(2026, 11, 1, 23, 0, tzinfo=UTC)),
        ("last tue", datetime(2026, 10, 26, 23, 0, tzinfo=UTC)),
        ("am letzten Freitag 18:00", datetime(2026, 10, 30, 17, 0, tzinfo=UTC)),
        ("-7d", datetime(2026, 10, 26, 23, 0, tzinfo=UTC)),
        ("+0d", datetime(2026, 11, 2, 23, 0, tzinfo=UTC)),
        ("0999-05-01", datetime(999, 4, 30, 23, 6, 32, tzinfo=UTC)),
    ],
)
def test_since_when_is_read_backwards(calendar: Calendar, words: str, moment: datetime) -> None:
    assert calendar.parse_since(words) == moment
    to_the_minute = calendar.parse_since(calendar.canonical(moment))
    assert to_the_minute == moment


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ("lately", "-7d"),
        ("", "-7d"),
        ("2026-02-30", "-7d"),
        ("0001-01-01", "-7d"),
        ("fri 25:00", "-7d"),
        ("2026-11-04", "is in the future"),
        ("+1d", "is in the future"),
    ],
)
def test_since_when_is_no_moment_to_come(calendar: Calendar, words: str, said: str) -> None:
    with pytest.raises(BadValue, match=said):
        calendar.parse_since(words)


@pytest.mark.parametrize("words", ["fri 18:00", "+7d", "2027-03-28 02:30", "2027-10-31 02:30"])
def test_the_canonical_words_mean_the_same_moment_tomorrow(
    calendar: Calendar, clock: Clock, words: str
) -> None:
    moment = calendar.parse(words)
    clock.pass_by(timedelta(days=1))
    assert calendar.parse(calendar.canonical(moment)) == moment


def test_the_calendar_s_last_moment_can_be_shown_everywhere(calendar: Calendar) -> None:
    last = datetime(9999, 12, 31, 23, 59, tzinfo=UTC)
    assert calendar.absolute(last) == "Fri 31 Dec 9999 23:59 UTC"
    assert calendar.due(last).endswith("(Fri 31 Dec 9999 23:59 UTC)")


def test_a_moment_is_shown_with_its_zone(calendar: Calendar) -> None:
    assert calendar.absolute(datetime(2026, 11, 6, 17, 0, tzinfo=UTC)) == "Fri 6 Nov 2026 18:00 CET"
    assert calendar.absolute(datetime(2026, 7, 6, 16, 0, tzinfo=UTC)) == "Mon 6 Jul 2026 18:00 CEST"


@pytest.mark.parametrize(
    ("span", "words"),
    [
        (timedelta(seconds=30), "in less than a minute"),
        (timedelta(minutes=1), "in 1 minute"),
        (timedelta(minutes=119), "in 119 minutes"),
        (timedelta(hours=47, minutes=59), "in 47 hours"),
        (timedelta(days=2), "in 2 days"),
        (-timedelta(days=3), "3 days ago"),
    ],
)
def test_how_long_it_is_until_then(calendar: Calendar, clock: Clock, span: timedelta, words: str) -> None:
    assert calendar.relative(clock() + span) == words


@pytest.mark.parametrize(
    ("second", "words"), [(0, "in less than a minute"), (59, "in less than a minute"), (60, "1 minute ago")]
)
def test_a_deadline_is_ahead_until_its_minute_ends(
    calendar: Calendar, clock: Clock, second: int, words: str
) -> None:
    due = clock().replace(second=0, microsecond=0) + timedelta(minutes=1)
    clock.pass_by(due + timedelta(seconds=second) - clock())
    assert words in calendar.due(due)
    assert words in calendar.until(due)


@pytest.mark.parametrize(
    ("written", "shown"),
    [
        ("It is due 2026-11-10 22:59 UTC.", "It is due Tue 10 Nov 2026 23:59 CET."),
        ("2026-06-01 10:00 UTC, 2026-12-01 10:00 UTC", "Mon 1 Jun 2026 12:00 CEST, Tue 1 Dec 2026 11:00 CET"),
        ("9999-12-31 23:59 UTC", "Fri 31 Dec 9999 23:59 UTC"),
        ("2026-13-45 99:00 UTC, 2026-11-10", "2026-13-45 99:00 UTC, 2026-11-10"),
    ],
)
def test_times_that_the_servers_wrote_are_shown_in_the_readers_zone(
    calendar: Calendar, written: str, shown: str
) -> None:
    assert calendar.reread(written, calendar.absolute) == shown


@pytest.mark.parametrize(
    ("words", "shown"),
    [
        ("mon", "2026-11-09 08:00"),
        ("tue", "2026-11-10 08:00"),
        ("+3d", "2026-11-06 08:00"),
        ("2 nov", "2027-11-02 08:00"),
        ("mon 23:59", "2026-11-09 23:59"),
        ("+2h", "2026-11-03 15:00"),
    ],
)
def test_a_day_on_which_something_opens_means_its_morning(calendar: Calendar, words: str, shown: str) -> None:
    assert calendar.canonical(calendar.parse_opening(words)) == shown


@pytest.mark.parametrize("words", ["today", "3 nov"])
def test_this_morning_is_not_taken_for_the_next_year(calendar: Calendar, words: str) -> None:
    with pytest.raises(BadValue, match="3 Nov 2026 08:00 CET is in the past"):
        calendar.parse_opening(words)


def test_minutes_after_uhr_do_not_become_text(calendar: Calendar) -> None:
    words = parser.parse_arguments("Freitag 13 Uhr 20 Lest das.", (_DUE, _TEXT)).words
    assert words["text"] == "Lest das."
    with pytest.raises(BadValue, match="13 Uhr 20” is not a date"):
        calendar.parse(words["due"])
    assert not continues_date("Freitag 13 Uhr,", "20")
