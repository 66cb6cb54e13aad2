"""Shows the outcome of a step in the chat: as a block that opens the desk, or as cards."""

from dataclasses import replace

from bot.chat import Chat
from bot.commands.grading_queue import calls, piece_cards, unapplied_lines
from bot.commands.grading_queue.desk import desk_of
from bot.commands.grading_queue.hidden_names import without_names
from bot.commands.grading_queue.outcomes import NoPiece, Outcome, PriceQuestion, ShownPiece
from bot.core import phrases
from bot.core.messages import Reply
from bot.core.richtext import lines, plain
from bot.core.turn import repeatable
from bot.replies import card, in_rows


async def as_reply(chat: Chat, outcome: Outcome, page: int = 1, *, explain: bool = False) -> Reply:
    if isinstance(outcome, PriceQuestion):
        return _question(chat, outcome)
    if outcome.receipt:
        await chat.send(outcome.receipt)
    if isinstance(outcome, NoPiece):
        reply, entry = card(outcome.title, *outcome.notes, buttons=outcome.buttons), outcome.entry
        return replace(reply.ending_question(), refused=bool(outcome.refusal), saved=bool(entry), entry=entry)
    reply = await _piece(chat, outcome, page, explain=explain)
    return piece_cards.refused(outcome.refusal, reply) if outcome.refusal else reply


async def _piece(chat: Chat, shown: ShownPiece, page: int, *, explain: bool) -> Reply:
    if chat.incoming.draws_blocks:
        # The desk moves on without a message, so a line in the chat must not reach its first piece.
        return Reply(lines(await desk_of(chat, shown))).ending_question()
    if shown.is_new:
        await chat.send(without_names(chat, await piece_cards.work_card(chat, shown.piece, shown.work)))
    return await piece_cards.points_card(chat, shown.piece, shown.work, page, explain=explain)


def _question(chat: Chat, question: PriceQuestion) -> Reply:
    choices = repeatable.choices(
        chat,
        {key: phrases.shorten(label) for key, label in question.labels.items()},
        calls.options_of(question.request, question.work),
    )
    return unapplied_lines.not_applied(chat, Reply(plain(question.text), in_rows(choices)), question.work)
