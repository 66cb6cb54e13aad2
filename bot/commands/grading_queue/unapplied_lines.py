"""The replies about a line that was refused or is doubtful.

Until the next card, Reply.next_message has the line in its argument `unapplied`. So a button can choose one
of its meanings, and Save knows that the card lacks something that the grader has typed.
"""

import hashlib
from urllib.parse import quote, unquote

from bot.chat import Chat
from bot.client import GivenGrade
from bot.commands.grading_queue.piece_cards import describe
from bot.commands.grading_queue.typed_lines import Doubt, Meaning
from bot.commands.grading_queue.work import Work
from bot.core import phrases
from bot.core.dispatch.prompts import SHOWN
from bot.core.i18n import AnyText, _
from bot.core.messages import Reply
from bot.core.previews.effects import digest_in, with_digest
from bot.core.richtext import plain
from bot.replies import card
from bot.replies.grade_lines import out_of
from bot.replies.mark_lines import amounts

WITHOUT_LINE = "none"
"""The `meaning` with which Save goes on although a line was not applied."""
_REFUSED = "-"
"""Stands for a refused line, whose words are not needed again."""


def unapplied_line(chat: Chat, work: Work) -> str:
    """The last line that was typed for this piece, or an empty text if it was applied."""
    before, _name, line = chat.expected.partition(":unapplied=")
    return unquote(line) if before.partition(f":{SHOWN}=")[0] == work.call() else ""


def shown_digest(chat: Chat, work: Work) -> int:
    """The Piece.effects_digest of this chat's last card for the piece."""
    before, _name, rest = chat.expected.partition(f":{SHOWN}=")
    return int(rest.partition(":")[0] or 0) if before == work.call() else 0


def _remembering_line(reply: Reply, work: Work, line: str, shown: int) -> Reply:
    call = work.call(shown)
    reply = reply.on_items(work.assignment.id, work.submission.id)
    return reply.answered_by(f"{call}:unapplied={quote(line, safe='')}", on_reply=call)


def refusal(reason: AnyText, work: Work, shown: int) -> Reply:
    return _remembering_line(Reply(plain(reason), refused=True), work, _REFUSED, shown)


def not_applied(chat: Chat, reply: Reply, work: Work) -> Reply:
    """For a question whose buttons keep the line themselves."""
    return _remembering_line(reply, work, _REFUSED, shown_digest(chat, work))


def question(doubt: Doubt, line: str, work: Work, maximum: int, shown: int) -> Reply:
    rows = []
    for key, meaning in meanings_by_key(doubt, line).items():
        choice = work.button(_label(meaning, doubt, maximum), f"meaning={key}")
        rows.append((with_digest(choice, shown) if isinstance(meaning, GivenGrade) else choice,))
    return _remembering_line(Reply(plain(doubt.question), tuple(rows)), work, line, shown)


def grade_to_check(given: GivenGrade) -> Doubt:
    return Doubt(
        _("Not saved yet. Check the student, the points and the feedback, and press the button."), (given,)
    )


def meanings_by_key(doubt: Doubt, line: str) -> dict[str, Meaning]:
    """A key fits only this meaning of this line, so an old button never applies another one."""
    return {hashlib.sha256(f"{line}{each}".encode()).hexdigest()[:8]: each for each in doubt.meanings}


def _label(meaning: Meaning, doubt: Doubt, maximum: int) -> str:
    if isinstance(meaning, GivenGrade):
        if meaning.excused:
            return _("Confirm")
        return _("Give {points}", points=out_of(meaning.earned, maximum))
    if not amounts(meaning):
        return _("Comment without a deduction")
    return phrases.shorten(amounts(meaning)[0][0] if doubt.about_criterion else describe(meaning))


def save_question(chat: Chat, work: Work, earned: int, maximum: int) -> Reply:
    points = out_of(earned, maximum)
    save = work.button(
        _("Give {points}", points=points), f"save={phrases.plain_points(earned)}", f"meaning={WITHOUT_LINE}"
    )
    reply = card(
        _("Your last line was not applied."),
        _("Type it again, or save {points} without it.", points=points),
        buttons=[with_digest(save, digest_in(chat.incoming.press))],
    )
    return _remembering_line(reply, work, unapplied_line(chat, work), shown_digest(chat, work))
