"""What may make a post needless: similar threads, and the tutor's passage. A failure only leaves them out."""

import asyncio
from collections.abc import Awaitable, Sequence
from contextlib import suppress
from dataclasses import replace

from bot.chat import Chat
from bot.client import Citation, PostState, Thread, TutorPassage
from bot.client.threads import TUTOR_SECONDS
from bot.commands.questions.answers import passages, source
from bot.commands.questions.thread_lists import state_badge, title_of
from bot.core import phrases
from bot.core.blocks import Listing, Row
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.richtext import Content, bold, quote
from bot.replies import button
from protos.tutor_index import abridged

SIMILAR_MAX = 3
WAIT_SECONDS = 5.0
EXCERPT_CHARACTERS = 160


async def in_time[T](call: Awaitable[T], seconds: float = WAIT_SECONDS) -> T | None:
    with suppress(TimeoutError):
        return await asyncio.wait_for(unless_failed(call), seconds)
    return None


async def similar_threads(chat: Chat, question: str) -> list[Thread]:
    return await in_time(chat.lms.similar_threads(abridged(question))) or []


async def tutor_passage(chat: Chat, question: str) -> TutorPassage | None:
    return await in_time(chat.lms.tutor_passage(abridged(question)), TUTOR_SECONDS)


async def _similar_ids(chat: Chat, question: str) -> list[str]:
    """Those of the class, then the student's own with an answer."""
    own = await in_time(chat.lms.similar_own_threads(abridged(question))) or []
    public = [each.id for each in await similar_threads(chat, question)]
    answered = (each.id for each in own if any(answer.is_complete for answer in each.answer_details))
    return [*dict.fromkeys([*public, *answered])][:SIMILAR_MAX]


async def _rows(chat: Chat, thread_ids: Sequence[str]) -> list[Row]:
    """The body of a row is the beginning of the thread's best answer, if it has one."""
    reads = (unless_failed(chat.lms.get(Thread, each)) for each in thread_ids)
    return [_with_answer(each) for each in await asyncio.gather(*reads) if each]


async def _similar_rows(chat: Chat, question: str) -> list[Row]:
    return await _rows(chat, await _similar_ids(chat, question))


async def before_handover(chat: Chat, thread: Thread) -> list[Content]:
    """The similar threads of the class, without those that the tutor has quoted to the student."""
    if thread.with_instructors or thread.tutor.is_about_feedback:
        return []
    # A later turn, such as "Why?", may not name its subject.
    question = "\n".join([thread.question.text, *(turn.text for turn in thread.tutor.earlier[:1])])
    seen = {
        thread.id,
        *(each.material_id for answer in thread.answers for each in answer.citations if each.quote),
    }
    rows = await _rows(
        chat, [each.id for each in await similar_threads(chat, question) if each.id not in seen]
    )
    return [Listing(rows, _("Similar threads"))] if rows else []


def _with_answer(thread: Thread) -> Row:
    opens = button(phrases.shorten(thread.title), "faq" if thread.excerpt else "questions", thread.id)
    row = Row(title_of(thread), button=opens)
    shown = (each for each in thread.posts[1:] if each.state is PostState.SHOWN)
    if not (answers := [each for each in shown if each.endorsed or each.by_staff or each.by_tutor]):
        return replace(row, badge=state_badge(thread))
    best = max(answers, key=lambda each: (each.endorsed, each.number))
    words = " ".join(part for each in best.citations for part in each.best_parts) or best.text
    return replace(row, body=quote(phrases.excerpt(" ".join(words.split()), EXCERPT_CHARACTERS)))


async def suggestions(chat: Chat, question: str) -> list[Content]:
    """The tutor finds an unsure passage for most questions, so that alone does not stop the student."""
    rows, passage = await asyncio.gather(_similar_rows(chat, question), tutor_passage(chat, question))
    is_answered = all(row.body for row in rows)
    heading = _("Similar questions have been answered:") if is_answered else _("Similar threads")
    found: list[Content] = [Listing(rows, heading)] if rows else []
    listed = {row.button.subject.items[0] for row in rows if row.button and row.body}
    cited = [each for each in passage.citations if each.material_id not in listed] if passage else []
    if passage and cited and (passage.sure or rows):
        found += [bold(_("The tutor found this in the course:")), *passages(cited, chat.calendar)]
    return found


def start_of_answer(citations: Sequence[Citation]) -> str:
    """The passage as a text that staff can edit."""
    return "\n\n".join(f"{source(each)}:\n{each.quote}" for each in citations if each.quote)
