"""The fields in Grades with which a student tries scores. Nothing is saved."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.chat import Chat
from bot.commands.gradebook.supposed_score import Score, described_score, parse_score, supposed_answer
from bot.commands.places import router
from bot.commands.places.views import details
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Blocks
from bot.core.declarations.roles import STUDENTS
from bot.core.errors import BadArgument
from bot.core.i18n import _
from bot.core.richtext import bold


@dataclass(frozen=True, slots=True)
class TypedScore:
    assignment: str
    typed: str


@dataclass(frozen=True, slots=True)
class TypedScores:
    scores: tuple[TypedScore, ...] = ()


@dataclass(frozen=True, slots=True)
class ScoreField:
    assignment: str
    title: str
    maximum: str
    earned: str
    """Empty without a grade."""
    error: str


@dataclass(frozen=True, slots=True)
class TriedScores:
    fields: Sequence[ScoreField]
    """Work without a grade comes first."""
    answer: Blocks
    """For the valid scores."""


@router.query("try_scores", STUDENTS)
async def try_scores(chat: Chat, request: TypedScores) -> TriedScores:
    own = await chat.lms.progress_with_parts("")
    if own is None or own.total is None:
        raise BadValue(_("The instructors have not defined a course total, so I cannot calculate this."))
    typed = {score.assignment: score.typed.strip() for score in request.scores}
    parts = {part.assignment_id: part for part in own.parts if not part.excused}
    scores: dict[str, Score] = {}
    fields = []
    for assignment_id, part in parts.items():
        error = ""
        try:
            if word := typed.get(assignment_id):
                score = parse_score(word)
                described_score(score, part)  # refuses a score above the maximum
                scores[assignment_id] = score
        except BadArgument as bad:
            error = str(bad.message)
        except BadValue as bad:
            error = str(bad)
        earned = "" if part.earned is None else phrases.format_points(part.earned - part.deducted)
        title, maximum = phrases.item_label(assignment_id), phrases.format_points(part.maximum)
        fields.append(ScoreField(assignment_id, title, maximum, earned, error))
    fields.sort(key=lambda field: bool(field.earned))
    answer = await supposed_answer(chat, "", own, scores) if scores else None
    if answer is None:
        return TriedScores(fields, details())
    return TriedScores(fields, details(bold(answer.headline), *answer.details))
