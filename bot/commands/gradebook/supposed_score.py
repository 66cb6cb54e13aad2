"""/progress score=: what a supposed score would make of a student's course total."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from bot import arguments
from bot.chat import Chat
from bot.client import FinalGrade, Progress, TotalPart
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.richtext import Content
from bot.replies.grade_lines import out_of, total_and_letter
from bot.replies.rule_lines import minimums, set_by_hand

SCORE_QUESTION = N_("Which score do you want to try out? For example 17, 17/20 or 85%.")


@dataclass(frozen=True, slots=True)
class TotalAnswer:
    """The answer to a question about a course total."""

    headline: str
    details: Sequence[Content] = ()


def answer_if_set_by_hand(grade: FinalGrade) -> TotalAnswer:
    (sentence,) = set_by_hand(grade)
    return TotalAnswer(sentence, [_("Further points do not change it.")])


@dataclass(frozen=True, slots=True)
class Score:
    hundredths: int
    whole: int = 0
    """If it is a share, the hundredths of the whole."""

    def on(self, part: TotalPart) -> int:
        return round(self.hundredths * part.maximum / self.whole) if self.whole else self.hundredths


def parse_score(word: str) -> Score:
    points, slash, whole = word.strip().partition("/")
    with suppress(BadValue):
        if not slash:
            return (
                Score(arguments.percent(points), 100 * 100)
                if "%" in points
                else Score(arguments.points(points))
            )
        if arguments.points(whole):
            return Score(arguments.points(points), arguments.points(whole))
    raise BadValue(_("“{word}” is not a score, such as 17, 17/20 or 85%.", word=phrases.shorten(word)))


def _open_work(now: Progress) -> list[TotalPart]:
    ungraded = (part for part in now.parts if part.earned is None)
    return [part for part in ungraded if not (part.excused or part.missing or part.extra_credit)]


async def best_total(chat: Chat) -> str:
    """What the student can still reach, with 0 points for missing work. Empty if nothing is open."""
    now = await chat.lms.progress_with_parts("")
    if now is None or now.total is None or now.total.final_grade or not _open_work(now):
        return ""
    scores = {part.assignment_id: 0 for part in now.parts if part.missing and part.earned is None}
    scores |= {part.assignment_id: part.maximum for part in _open_work(now)}
    best = await chat.lms.progress_supposing("", scores)
    if best is None or best.supposed_total is None:
        return ""
    return _(
        "With full points on all open work, you reach {total}.", total=total_and_letter(best.supposed_total)
    )


async def supposed_answer(
    chat: Chat, student: str, now: Progress, scores: Mapping[str, Score]
) -> TotalAnswer | None:
    """Says what the total would be. `scores` are by assignment, and "" is all open work. Returns None if the
    course has no total. Raises BadArgument."""
    if now.total is None:
        return None
    if now.total.final_grade:
        return answer_if_set_by_hand(now.total.final_grade)
    ungraded = [part for part in now.parts if part.earned is None and not part.excused]
    supposed: dict[TotalPart, Score] = {}
    for assignment_id, score in scores.items():
        parts = _open_work(now)
        if assignment_id:
            parts = [part for part in now.parts if part.assignment_id == assignment_id]
            if not parts:
                title = phrases.item_label(assignment_id)
                return TotalAnswer(_("{assignment} does not count in the course total.", assignment=title))
        if not parts or (len(parts) > 1 and score.hundredths and not score.whole):
            raise BadArgument("on", _("I am not sure which assignment you mean."))
        supposed |= dict.fromkeys(parts, score)
    described = [described_score(score, part) for part, score in supposed.items()]
    answer = await chat.lms.progress_supposing(
        student, {part.assignment_id: score.on(part) for part, score in supposed.items()}
    )
    if answer is None or (total := answer.supposed_total) is None:
        return None
    headline = _(
        "With {scores}, your total would be {total}.",
        scores=phrases.names_together(described),
        total=total_and_letter(total),
    )
    lines: list[Content] = [*minimums(total)]
    if others := [part.assignment_id for part in ungraded if part not in supposed]:
        lines.append(
            _("This leaves out work without a grade: {assignments}", assignments=phrases.item_labels(others))
        )
    if now.total.percent_hundredths is not None:
        lines.append(_("Your total so far: {total}", total=total_and_letter(now.total)))
    return TotalAnswer(headline, lines)


def described_score(score: Score, part: TotalPart) -> str:
    """Raises BadArgument for a score above the maximum."""
    title = phrases.item_label(part.assignment_id)
    if score.on(part) > part.maximum:
        most = phrases.format_points(part.maximum)
        raise BadArgument(
            "score", _("The highest score on {assignment} is {points}.", assignment=title, points=most)
        )
    return _("{score} on {assignment}", score=out_of(score.on(part), part.maximum), assignment=title)
