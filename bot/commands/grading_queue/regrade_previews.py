"""What the answer to a regrade request would do, for its card and for the desk."""

from bot.chat import Chat
from bot.client import Piece, RegradeAnswer
from bot.commands.grading_queue.work import Work
from bot.core.errors import ignoring
from bot.core.previews.effect_values import ReleasesGrade, ReleasesResult
from bot.core.previews.effects import Preview, collecting_previews


async def preview_of(
    chat: Chat, work: Work, earned: int, answer: RegradeAnswer | None, *, alone: bool | None
) -> Preview:
    """It is empty if the piece has changed."""
    with collecting_previews() as previews, ignoring("ABORTED"):
        await chat.lms.previewing.grade_piece(chat.request_id, work.key, earned, answer, alone=alone)
    return Preview.sum_of(previews)


async def released_scores(
    chat: Chat, piece: Piece, work: Work, text: str = "", *, alone: bool | None = None
) -> str:
    """Says what students would get. The scores are after the late penalty, and include those of teammates."""
    answer = RegradeAnswer(piece.regrade_id, text)
    preview = await preview_of(chat, work, piece.earned, answer, alone=alone)
    releases = preview.effects_of(ReleasesGrade, ReleasesResult)
    return " ".join(str(effect.shown(chat.hides_names)) for effect in releases)
