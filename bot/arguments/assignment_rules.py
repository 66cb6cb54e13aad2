"""The rules of an assignment: dates, attempts, late policy and rubric. Parses and describes them."""

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from bot import arguments
from bot.arguments.named_lists import named_items
from bot.chat import Chat
from bot.client import Access, Assignment, AssignmentRules, RubricLine
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import FactPair
from bot.core.dates import Calendar, elapsed
from bot.core.declarations.inputs import Column, Kind, Rows
from bot.core.errors import unless_failed
from bot.core.i18n import N_, LazyText, LazyTimeZone, _, ngettext
from bot.core.parsing.parser import quote
from protos.limits import (
    CRITERION_CHARACTERS_MAX,
    POINTS_MAX,
    RUBRIC_LINES_MAX,
)
from protos.rules.dates import moved_cutoff

_RUBRIC_NOT_UNDERSTOOD = N_("Enter the rubric as clarity:8,proof:12, each criterion once with its points.")
_RUBRIC_NEEDS_WHOLE_POINTS = N_(
    "A criterion needs whole points. Round each one up or down, so that they add up to your total."
)

_NEEDS_QUOTES = re.compile('[:,]|^"')


def with_moved_ratings(
    calendar: Calendar, rules: AssignmentRules, due: datetime, new_due: datetime
) -> AssignmentRules:
    """The date for rating teammates moves with the due date, as the cut-off does."""
    if rules.ratings_due is None:
        return rules
    return replace(rules, ratings_due=moved_cutoff(rules.ratings_due, due, new_due, calendar.course_zone))


def percent(word: str) -> int:
    """Reads `40%`, or `40`. Raises BadValue."""
    return arguments.whole_number(0, 100)(word.strip().removesuffix("%"))


def rubric(words: str) -> tuple[RubricLine, ...]:
    """Reads `clarity:8,"Part 2: proof":12`. Raises BadValue."""
    lines = []
    for name, part in named_items(words, ",", ":", needing=':,"'):
        plain, colon, points = (piece.strip() for piece in part.rpartition(":"))
        criterion = name.strip() or plain
        if colon and re.fullmatch(r"\d*\.\d+", points, re.ASCII):
            raise BadValue(_RUBRIC_NEEDS_WHOLE_POINTS)
        well_formed = colon and re.fullmatch(r"\d{1,4}", points, re.ASCII) and ":" not in plain
        if not (
            well_formed and 0 < len(criterion) <= CRITERION_CHARACTERS_MAX and 1 <= int(points) <= POINTS_MAX
        ):
            raise BadValue(_RUBRIC_NOT_UNDERSTOOD)
        lines.append(RubricLine(criterion=" ".join(criterion.split()), points=int(points)))
    if len({_criterion_key(line.criterion) for line in lines}) < len(lines) or len(lines) > RUBRIC_LINES_MAX:
        raise BadValue(_RUBRIC_NOT_UNDERSTOOD)
    return tuple(lines)


def rubric_text(lines: Sequence[RubricLine], separator: str = ",") -> str:
    """Writes what `rubric` reads."""
    return separator.join(
        f"{quote(each.criterion) if _NEEDS_QUOTES.search(each.criterion) else each.criterion}:{each.points}"
        for each in lines
    )


def typed_criterion(name: str) -> str:
    """The name as a grader types it before a score, where colons and commas are separators."""
    return " ".join(re.sub("[:,]", " ", name).split()) or name


def _criterion_key(name: str) -> str:
    return typed_criterion(arguments.bounded(CRITERION_CHARACTERS_MAX)(name)).casefold()


RUBRIC_ROWS = Rows(
    (
        Column(N_("Criterion"), Kind.LINE, _criterion_key, is_unique=True),
        Column(N_("Points"), Kind.NUMBER, arguments.whole_number(1, POINTS_MAX), is_summed=True),
    ),
    lambda words: [(line.criterion, str(line.points)) for line in rubric(words)],
    lambda rows: rubric_text([RubricLine(criterion=name, points=int(points)) for name, points in rows]),
    N_("Add a criterion"),
    RUBRIC_LINES_MAX,
    is_ordered=True,
)


def main_facts(maximum: int, due: datetime, rules: AssignmentRules, calendar: Calendar) -> list[FactPair]:
    """The dates and the points. `maximum` is in hundredths of a point."""
    return [opening_fact(rules, calendar), due_fact(due, rules, calendar), points_fact(maximum)]


def opening_fact(rules: AssignmentRules, calendar: Calendar) -> FactPair:
    """It has no value once the date has passed."""
    opens = opens_later(rules, calendar.now())
    return _("Opens"), calendar.due(opens) if opens else None


def due_fact(due: datetime, rules: AssignmentRules, calendar: Calendar) -> FactPair:
    return _("Takes place") if rules.on_paper else _("Due"), calendar.due(due)


def points_fact(maximum: int) -> FactPair:
    return _("Points"), phrases.format_points(maximum)


def rubric_fact(rules: AssignmentRules) -> FactPair:
    return _("Rubric"), "\n".join(
        f"{line.criterion} ({ngettext('{count} point', '{count} points', line.points)})"
        for line in rules.rubric
    )


def quiz_fact(questions: int) -> FactPair:
    return _("Quiz"), ngettext("{count} question", "{count} questions", questions) if questions else None


def late_work(rules: AssignmentRules, due: datetime, calendar: Calendar) -> str:
    cutoff = rules.cutoff
    if cutoff is None:
        return "" if rules.late else _("accepted without penalty")
    when = calendar.until(cutoff)
    if cutoff <= due:
        return _("not accepted")
    if calendar.is_past(cutoff):
        return _("was accepted until {when}", when=when)
    if rules.late is None:
        return _("accepted until {when}, without penalty", when=when)
    return _("accepted until {when}", when=when)


def opens_later(rules: AssignmentRules, now: datetime) -> datetime | None:
    """The opening date of proposed rules, or None once it has passed."""
    return rules.opens if rules.opens is not None and rules.opens > now else None


def refusal(assignment: Assignment, calendar: Calendar, sent: datetime | None = None) -> str:
    """Why this student cannot hand in work, with dates in their time zone; empty if they can. `sent`: when
    they sent it, if that was earlier."""
    title, reason = phrases.quoted(assignment.title), ""
    if not (assignment.is_published or assignment.withdrawn):
        return _("{assignment} is not published at the moment. Saved work is kept.", assignment=title)
    match assignment.access:
        case Access.PAST_TERM:
            reason = _("{assignment} belongs to a past term.", assignment=title)
        case Access.WITHDRAWN:
            reason = _("{assignment} was withdrawn.", assignment=title)
        case Access.ON_PAPER:
            reason = _("{assignment} takes place on paper, so nothing is handed in.", assignment=title)
        case Access.NOT_OPEN if opens := assignment.opens_later:
            reason = _("{assignment} opens on {when}.", assignment=title, when=calendar.absolute(opens))
        case Access.CLOSED if (closes := assignment.closes) and not assignment.closed_after(sent):
            reason = _("{assignment} closed on {when}.", assignment=title, when=calendar.deadline(closes))
        case Access.ATTEMPTS_USED if assignment.closed_by_review:
            reason = _(
                "You cannot hand in {assignment} again, because you or a teammate have begun the peer "
                "review. An instructor can allow another attempt.",
                assignment=title,
            )
        case Access.ATTEMPTS_USED | Access.CLOSED if assignment.closed_by_grade:
            reason = _(
                "Your work for {assignment} has been graded, so you cannot hand it in again. "
                "An instructor can allow another attempt.",
                assignment=title,
            )
        case Access.ATTEMPTS_USED | Access.CLOSED if assignment.attempts_left == 0:
            reason = ngettext(
                "You have used your only attempt at {assignment}. An instructor can allow another one.",
                "You have used all {count} attempts at {assignment}. An instructor can allow another one.",
                assignment.rules.attempts_max,
                assignment=title,
            )
    return reason


def due_question(calendar: Calendar) -> LazyText:
    zone = LazyTimeZone(lambda: calendar.zone)
    return N_("When is it due ({zone})? For example 30 nov 18:00, fri 18:00 or +7d.", zone=zone)


async def corrections_to_offer(chat: Chat, only_id: str = "") -> list[tuple[str, str]]:
    """The id and a button's label for the two most current assignments that the student can hand in again."""
    assignments = await unless_failed(chat.lms.get_all(Assignment)) or []
    handed_in = [each for each in assignments if each.submissions and each.can_hand_in and not each.questions]
    handed_in = [each for each in handed_in if only_id in ("", each.id)]
    handed_in.sort(key=lambda each: abs(elapsed(each.due, chat.calendar.now())))
    return [(each.id, _("Correct {assignment}", assignment=each.label)) for each in handed_in[:2]]
