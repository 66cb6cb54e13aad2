"""The card of one question, with its answers, follow-ups and buttons."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.client import FollowUp, Query, QueryState, Rating, Recipient
from bot.commands.questions import personal_threads
from bot.commands.questions.answers import answer_text, earlier_turns, source_buttons, tutor_draft
from bot.commands.questions.ask import PRIVATE, answer_buttons
from bot.commands.questions.attachments import files_in_thread
from bot.commands.routing import menu_button
from bot.core.i18n import N_, AnyText, _
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text, italic, lines, quote
from bot.replies import button, card

_RATINGS = {
    "helpful": N_("The student rated the tutor's answer as helpful."),
    "wrong": N_("The student rated the tutor's answer as wrong."),
    "unhelpful": N_("The student rated the tutor's passages as not helpful."),
}
_OWN_RATINGS = {
    "helpful": N_("You rated the tutor's answer as helpful."),
    "wrong": N_("You rated the tutor's answer as wrong."),
    "unhelpful": N_("You rated the tutor's passages as not helpful."),
}
DRAFT = "draft"
"""Typed as the text of an answer, it means the tutor's answer."""


def question_thread(chat: Chat, query: Query, withdrawn: set[str]) -> Reply:
    shown = card(
        _thread_headline(query, chat.calendar.absolute(query.asked_at)),
        *earlier_turns(query),
        quote(query.text),
        *files_in_thread(query, query.files),
        *_messages(chat, query),
        *([] if query.answers else [_("Not answered yet.")]),
        *_remarks(query),
    )
    instructor = chat.role is Role.INSTRUCTOR
    buttons = _instructor_buttons(query, withdrawn) if instructor else _student_buttons(query, withdrawn)
    begun = "answer" if instructor else "followup"
    return replace(shown, buttons=buttons, on_reply=f"{begun}:{query.id}")


def personal_thread(chat: Chat, query: Query) -> Reply:
    request, is_open = query.time_request, query.state is not QueryState.RESOLVED
    waits = request is not None and request.waits
    if query.own:
        buttons = [button(_("Follow up"), "followup", query.id)]
        if is_open:
            buttons += _closing_buttons(query)
    else:
        buttons = personal_threads.staff_buttons(query)
        if query.answers:
            buttons.append(button(_("Edit the answer"), "edit", query.id))
        if is_open and not waits and (query.answers or request):
            buttons.append(button(_("Resolve"), "resolve", query.id))
    shown = card(
        f"{personal_threads.headline(query)}, {chat.calendar.absolute(query.asked_at)}",
        *personal_threads.message_lines(query, chat.calendar, in_thread=True),
        *_messages(chat, query),
        *([_("Not decided yet.")] if waits else [] if query.answers or request else [_("Not answered yet.")]),
        italic(personal_threads.readers(asks_for_time=request is not None)),
        *([] if is_open or request else [italic(closed_word(query))]),
        buttons=[*buttons, menu_button("questions" if query.own else "inbox")],
    )
    return replace(shown, on_reply=f"{'followup' if query.own else 'answer'}:{query.id}")


def _closing_buttons(query: Query) -> list[Button]:
    return personal_threads.withdrawal_buttons(query) or [button(_("Resolved"), "resolve", query.id)]


def closed_word(query: Query) -> str:
    return _("Withdrawn") if query.is_withdrawn else _("Resolved")


def _messages(chat: Chat, query: Query) -> list[Text]:
    """Answers and follow-ups in their order."""
    found: list[Text] = []
    for place, answer in enumerate((*query.answers, None)):
        found += [_followed_up(chat, query, each) for each in query.follow_ups if each.after_answers == place]
        if answer is not None:
            found.append(lines(answer_text(answer, chat.calendar), *files_in_thread(query, answer.files)))
    return found


def _followed_up(chat: Chat, query: Query, follow_up: FollowUp) -> Text:
    files = files_in_thread(query, follow_up.files)
    if not follow_up.text:
        return lines(italic(_("Forwarded to the instructors.")), *files)
    return lines(
        italic(_("Follow-up, {when}:", when=chat.calendar.absolute(follow_up.asked_at))),
        quote(follow_up.text),
        *files,
    )


def _remarks(query: Query) -> list[Text]:
    conditions = [
        (query.private, PRIVATE),
        (query.published and not query.wording, _("In the FAQ.")),
        (query.published and bool(query.wording), _("In the FAQ as: “{question}”", question=query.wording)),
        (query.state is QueryState.RESOLVED, closed_word(query)),
    ]
    remarks = [italic(str(words)) for applies, words in conditions if applies]
    if query.rating is not None:
        remarks.append(italic(rating_remark(query, query.rating)))
    return remarks


def rating_remark(query: Query, rating: Rating) -> AnyText:
    unhelpful = rating is Rating.WRONG and query.tutor_answer is not None and query.tutor_answer.abstained
    return (_OWN_RATINGS if query.own else _RATINGS)["unhelpful" if unhelpful else rating.value]


def _student_buttons(query: Query, withdrawn: set[str]) -> tuple[tuple[Button, ...], ...]:
    rows = list(answer_buttons(query, withdrawn)) if query.recipient is Recipient.TUTOR else []
    last = [] if query.is_about_feedback else [button(_("Follow up"), "followup", query.id)]
    if query.state is not QueryState.RESOLVED:
        last += _closing_buttons(query)
    return (*rows, *([tuple(last)] if last else []), (menu_button("questions"),))


def _instructor_buttons(query: Query, withdrawn: set[str]) -> tuple[tuple[Button, ...], ...]:
    by_instructor = any(not answer.by_tutor for answer in query.answers)
    answer = button(_("Answer"), "answer", query.id)
    rows = [answer.primary if query.state is QueryState.PENDING else answer]
    if (draft := tutor_draft(query)) is not None:
        if not by_instructor:
            rows.append(button(_("Send the tutor's answer"), "answer", query.id, DRAFT))
        if not draft.endorsed_by:
            rows.append(button(_("Endorse the tutor's answer"), "endorse", query.id))
        rows.append(button(_("Correct it"), "correct", query.id))
    if by_instructor and not (query.private or query.published):
        rows.append(button(_("Add to the FAQ"), "publish", query.id))
    if query.published:
        rows += [withdraw_button(query.id), button(_("Change the question"), "rephrase", query.id)]
    if by_instructor:
        rows.append(button(_("Edit the answer"), "edit", query.id))
    if query.answers and query.state is not QueryState.RESOLVED:
        rows.append(button(_("Resolve"), "resolve", query.id))
    rows += source_buttons(query.id, query.answers, withdrawn)
    asker = button(_("Who asked?"), "questions", query.id, "asker=yes")
    return (*((each,) for each in rows), (menu_button("inbox"), asker))


def withdraw_button(query_id: str) -> Button:
    return button(_("Remove from the FAQ"), "publish", query_id, "faq=no").dangerous


def _thread_headline(query: Query, when: str) -> str:
    if query.own:
        if query.recipient is Recipient.TUTOR:
            return _("You asked the tutor, {when}", when=when)
        return _("You asked the instructors, {when}", when=when)
    if query.recipient is Recipient.TUTOR:
        return _("{pseudonym} to the tutor, {when}", pseudonym=query.pseudonym, when=when)
    return _("{pseudonym} to the instructors, {when}", pseudonym=query.pseudonym, when=when)
