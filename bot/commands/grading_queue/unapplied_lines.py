"""The replies about a line that was refused or is doubtful.

Until the next card, Reply.next_message has the line in its argument `unapplied`. So a button can choose one
of its meanings, and Save knows that the card lacks something that the grader has typed.
"""

from __future__ import annotations

import hashlib
from dataclasses import replace
from urllib.parse import quote, unquote

from bot.chat import Chat
from bot.client import Assignment, GivenGrade, Submission
from bot.commands.grading_queue.piece_cards import COMMAND, describe, typed_call
from bot.commands.grading_queue.typed_lines import Doubt, Meaning
from bot.core import phrases
from bot.core.effects import with_digest
from bot.core.i18n import AnyText, _
from bot.core.messages import Reply
from bot.core.prompts import SHOWN
from bot.core.richtext import plain
from bot.replies import button, card

WITHOUT_LINE = "none"
"""The `meaning` with which Save goes on although a line was not applied."""
_REFUSED = "-"
"""Stands for a refused line, whose words are not needed again."""


def unapplied_line(chat: Chat, submission: Submission) -> str:
    """The last line that was typed for this piece, or an empty text if it was applied."""
    before, _name, line = chat.expected.partition(":unapplied=")
    return unquote(line) if before.partition(f":{SHOWN}=")[0] == typed_call(submission) else ""


def shown_digest(chat: Chat, submission: Submission) -> int:
    """The Piece.effects_digest of this chat's last card for the piece."""
    before, _name, rest = chat.expected.partition(f":{SHOWN}=")
    return int(rest.partition(":")[0] or 0) if before == typed_call(submission) else 0


def _remembering_line(reply: Reply, submission: Submission, line: str, shown: int) -> Reply:
    call = typed_call(submission, shown)
    return replace(
        reply, next_message=f"{call}:unapplied={quote(line, safe='')}", on_reply=call, free_text=True
    )


def refusal(reason: AnyText, submission: Submission, shown: int) -> Reply:
    return _remembering_line(Reply(plain(reason), refused=True), submission, _REFUSED, shown)


def question(doubt: Doubt, line: str, submission: Submission, assignment: Assignment, shown: int) -> Reply:
    rows = []
    for key, meaning in meanings_by_key(doubt, line).items():
        choice = button(
            _label(meaning, doubt, assignment), COMMAND, f"submission={submission.id}", f"meaning={key}"
        )
        rows.append((with_digest(choice, shown) if isinstance(meaning, GivenGrade) else choice,))
    return _remembering_line(Reply(plain(doubt.question), tuple(rows)), submission, line, shown)


def grade_to_check(given: GivenGrade) -> Doubt:
    return Doubt(
        _("Not saved yet. Check the student, the points and the feedback, and press the button."), (given,)
    )


def meanings_by_key(doubt: Doubt, line: str) -> dict[str, Meaning]:
    """A key fits only this meaning of this line, so an old button never applies another one."""
    return {hashlib.sha256(f"{line}{each}".encode()).hexdigest()[:8]: each for each in doubt.meanings}


def _label(meaning: Meaning, doubt: Doubt, assignment: Assignment) -> str:
    if isinstance(meaning, GivenGrade):
        if meaning.excused:
            return _("Confirm")
        return _("Give {points}", points=_out_of(meaning.earned, assignment))
    if not meaning.deductions:
        return _("Comment without a deduction")
    return phrases.shorten(meaning.deductions[0].criterion if doubt.about_criterion else describe(meaning))


def _out_of(earned: int, assignment: Assignment) -> str:
    return f"{phrases.format_points(earned)} / {phrases.format_points(assignment.maximum)}"


def save_question(
    earned: int, digest: int, line: str, submission: Submission, assignment: Assignment, shown: int
) -> Reply:
    points = _out_of(earned, assignment)
    words = f"submission={submission.id}", f"save={phrases.plain_points(earned)}", f"meaning={WITHOUT_LINE}"
    reply = card(
        _("Your last line was not applied."),
        _("Type it again, or save {points} without it.", points=points),
        buttons=[with_digest(button(_("Give {points}", points=points), COMMAND, *words), digest)],
    )
    return _remembering_line(reply, submission, line, shown)
