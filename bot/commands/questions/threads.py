"""One thread of any audience: its card in the chat, and the parts that the page shares."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.client import (
    FollowUp,
    PostState,
    Query,
    QueryState,
    Rating,
    Recipient,
    Thread,
    ThreadAudience,
    ThreadPost,
)
from bot.commands.questions import personal_threads
from bot.commands.questions.answers import (
    answer_text,
    earlier_turns,
    source_buttons,
    tutor_draft,
    withdrawn_sources,
)
from bot.commands.questions.ask import PRIVATE, answer_buttons
from bot.commands.questions.attachments import file_lines, files_in_thread
from bot.commands.questions.thread_lists import me_too_count, view_button
from bot.commands.questions.thread_steps import steps_of_post, steps_of_thread
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Tone
from bot.core.command import BadValue
from bot.core.errors import LmsError, ignoring, unless_failed
from bot.core.i18n import N_, AnyText, _
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text, code, italic, lines, quote
from bot.replies import PAGE_ITEMS, button, card, in_rows, paginate
from protos.shared import fences

Buttons = tuple[tuple[Button, ...], ...]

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
NO_QUESTION = N_("The question was deleted.")
DRAFT = "draft"
"""Typed as the text of an answer, it means the tutor's answer."""


async def read_thread(chat: Chat, thread_id: str) -> tuple[Thread, Query | None]:
    """A thread that was not started for the class is also a Query, which has the tutor's conversation, the
    rating and the wording for the FAQ."""
    thread = await chat.lms.thread(thread_id)
    return thread, None if thread.started_for_class or thread.excerpt else await chat.lms.query(thread_id)


async def class_thread(chat: Chat, thread_id: str) -> Thread | None:
    """Returns None unless the user can read a thread with this id that was started for the class."""
    with ignoring("NOT_FOUND"):
        thread = await chat.lms.thread(thread_id)
        return thread if thread.started_for_class and not thread.excerpt else None
    return None


async def private_query(chat: Chat, thread_id: str) -> Query:
    """Reads the question for a command that cannot say which post of a class thread it means."""
    try:
        return await chat.lms.query(thread_id)
    except LmsError as error:
        if error.code != "NOT_FOUND" or not await class_thread(chat, thread_id):
            raise
        command = f"/questions {thread_id}"
        raise BadValue(
            _("That is a thread of the class. Open it with {command}, and use its buttons.", command=command)
        ) from error


def reply_call(role: Role, thread_id: str) -> str:
    return f"{'answer' if role is Role.INSTRUCTOR else 'followup'}:{thread_id}"


def typed_text(text: str) -> Text:
    """A post, with its blocks of code. Nothing else in it is markup."""
    blocks = (each for each in fences.typed_blocks(text) if "\n" in text[each.start : each.end])
    return lines(
        *(
            quote(part.strip("\n"))
            if isinstance(part, str)
            else code(part.body.removesuffix("\n"), part.info)
            for part in fences.split(text, blocks)
            if not isinstance(part, str) or part.strip()
        )
    )


def author_of(post: ThreadPost) -> str:
    return post.author or (
        _("The tutor") if post.by_tutor else _("The answer") if post.number else _("The question")
    )


def post_badges(post: ThreadPost) -> list[Badge]:
    badges = (
        (post.own, Badge(_("You"))),
        (post.by_staff, Badge(_("Staff"), Tone.NEW)),
        (post.anonymous and bool(post.author), Badge(_("Pseudonym"))),
        (post.endorsed, Badge(_("Endorsed"), Tone.GOOD)),
        (post.state is PostState.HELD, Badge(_("Waits for approval"), Tone.WARNING)),
        (post.state is PostState.HIDDEN, Badge(_("Hidden from the class"), Tone.WARNING)),
        (post.state is PostState.PRIVATE, Badge(_("Private"), Tone.WARNING)),
        (bool(post.reports), Badge(_("Reported"), Tone.BAD)),
        (post.edited, Badge(_("Edited"))),
    )
    return [badge for applies, badge in badges if applies]


def report_lines(post: ThreadPost) -> list[Text]:
    reasons = [quote(each) for each in dict.fromkeys(post.reports) if each]
    return [italic(_("Reported because:")), *reasons] if reasons else []


def _signature(post: ThreadPost) -> str:
    return f"{post.number}. {author_of(post)}" if post.number and post.author else author_of(post)


def signed_post(post: ThreadPost) -> Text:
    heading = " · ".join([_signature(post), *(each.words for each in post_badges(post))])
    return lines(
        italic(heading),
        typed_text(post.text) if post.text else NO_QUESTION,
        *file_lines(post.files),
        *report_lines(post),
    )


def readers_of(thread: Thread) -> str:
    if thread.excerpt:
        return _("From the FAQ")
    if thread.audience is ThreadAudience.INSTRUCTORS:
        return personal_threads.readers(asks_for_time=thread.time_request is not None)
    if thread.posts[0].state is PostState.HELD:
        return _("The class sees it when the staff have approved it.")
    if thread.audience is ThreadAudience.ASKER:
        return _("Only you can read this thread.")
    if thread.audience is ThreadAudience.CLASS and thread.started_for_class:
        return _("The class can read this thread.")
    return _("Only the asker and the staff can read this thread.")


def state_line(thread: Thread) -> str:
    why = ""
    if thread.started_for_class and thread.closed:
        why = _("The thread is closed.")
    elif thread.started_for_class and not thread.may_reply:
        why = _("Replies are not possible: posts to the class are turned off, or the term has ended.")
    return " ".join(filter(None, (readers_of(thread), why, me_too_count(thread))))


async def faq_entry(chat: Chat, thread: Thread) -> tuple[list[Text], list[Button]]:
    """For staff: what later classes get of a class thread if that differs from its posts, and the buttons
    that change it."""
    has_entry = chat.role is Role.INSTRUCTOR and thread.started_for_class and thread.endorsed
    if not (has_entry and (entry := await unless_failed(chat.lms.known_answer(thread.id)))):
        return [], []
    texts = [entry.question, entry.answer.text]
    is_same = texts == [each.text for each in thread.posts if each.endorsed or not each.number]
    shown = [italic(_("In the FAQ, also for later classes:")), *map(typed_text, texts)]
    return [] if is_same else shown, [
        button(_("Change the FAQ's question"), "rephrase", thread.id),
        button(_("Change the FAQ's answer"), "rephrase", thread.id, "part=answer"),
    ]


def links(thread: Thread) -> list[Button]:
    """The buttons to the thread that continues this one, and to its assignment or material."""
    found, subject = [], thread.subject_id
    if thread.merged_into:
        label = _("Continue in {thread}", thread=phrases.item_label(thread.merged_into))
        found.append(button(label, "questions", thread.merged_into).primary)
    if command := {"A": "assignments", "M": "materials"}.get(subject[:1]):
        found.append(button(phrases.open_item(subject), command, subject))
    return found


async def thread_card(chat: Chat, thread: Thread, query: Query | None, page: int | None) -> Reply:
    shown = await _private_card(chat, thread, query) if query else await _class_card(chat, thread, page)
    if thread.excerpt:
        return shown
    is_answered = thread.own and thread.may_reply and thread.posts[-1].by_staff and thread.posts[-1].unread
    return replace(shown, on_reply=reply_call(chat.role, thread.id), invites_reply=is_answered)


async def _class_card(chat: Chat, thread: Thread, page: int | None) -> Reply:
    """It begins at the page with the first unread reply, or else at the last."""
    question, *replies = thread.posts
    unread = next((at for at, each in enumerate(replies) if each.unread), len(replies))
    shown = paginate(replies, page or unread // PAGE_ITEMS + 1, "questions", thread.id)
    steps = [*steps_of_thread(chat.role, thread), *steps_of_post(chat.role, thread, question)]
    reply = Button(_("Write a reply"), reply_call(chat.role, thread.id))
    entry, changes = await faq_entry(chat, thread)
    return shown.card(
        state_line(thread),
        signed_post(question),
        *(lines("", signed_post(each)) for each in shown.items),
        *entry,
        buttons=[
            *([reply] if thread.may_reply else []),
            *links(thread),
            *(each.button(thread, question) for each in steps),
            *(
                button(_signature(each), "thread", thread.id, f"post={each.number}")
                for each in shown.items
                if steps_of_post(chat.role, thread, each)
            ),
            *changes,
            view_button("all"),
        ],
    )


async def _private_card(chat: Chat, thread: Thread, query: Query) -> Reply:
    request = query.time_request
    shown = card(
        _thread_headline(query, chat.calendar.absolute(query.asked_at)),
        *earlier_turns(query),
        *personal_threads.message_lines(query, chat.calendar, in_thread=True),
        *_messages(chat, query),
        *([_("Not decided yet.")] if request and request.waits else []),
        *([] if query.answers or request else [_("Not answered yet.")]),
        *([italic(readers_of(thread))] if query.is_personal else [italic(PRIVATE)] if query.private else []),
        *remarks(query),
    )
    merged = in_rows(links(thread) if thread.merged_into else [])
    return replace(shown, buttons=(*merged, *await private_buttons(chat, query)))


async def private_buttons(chat: Chat, query: Query) -> Buttons:
    if query.is_personal:
        return in_rows([*_personal_buttons(query), menu_button("questions" if query.own else "inbox")])
    withdrawn = await withdrawn_sources(chat.lms, query.answers)
    return (_instructor_buttons if chat.role is Role.INSTRUCTOR else _student_buttons)(query, withdrawn)


def _personal_buttons(query: Query) -> list[Button]:
    request, is_open = query.time_request, query.state is not QueryState.RESOLVED
    if query.own:
        return [button(_("Follow up"), "followup", query.id), *(_closing_buttons(query) if is_open else ())]
    buttons = personal_threads.staff_buttons(query)
    if query.answers:
        buttons.append(button(_("Edit the answer"), "edit", query.id))
    if is_open and (not request.waits if request else query.answers):
        buttons.append(button(_("Resolve"), "resolve", query.id))
    return buttons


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


def remarks(query: Query) -> list[Text]:
    conditions = [
        (query.published and not query.wording, _("In the FAQ.")),
        (query.published and bool(query.wording), _("In the FAQ as: “{question}”", question=query.wording)),
        (query.state is QueryState.RESOLVED and not query.time_request, closed_word(query)),
    ]
    found = [italic(str(words)) for applies, words in conditions if applies]
    if query.rating is not None:
        found.append(italic(rating_remark(query, query.rating)))
    return found


def rating_remark(query: Query, rating: Rating) -> AnyText:
    unhelpful = rating is Rating.WRONG and query.tutor_answer is not None and query.tutor_answer.abstained
    return (_OWN_RATINGS if query.own else _RATINGS)["unhelpful" if unhelpful else rating.value]


def _student_buttons(query: Query, withdrawn: set[str]) -> Buttons:
    rows = list(answer_buttons(query, withdrawn)) if query.recipient is Recipient.TUTOR else []
    last = [] if query.is_about_feedback else [button(_("Follow up"), "followup", query.id)]
    if query.state is not QueryState.RESOLVED:
        last += _closing_buttons(query)
    return (*rows, *([tuple(last)] if last else []), (menu_button("questions"),))


def _instructor_buttons(query: Query, withdrawn: set[str]) -> Buttons:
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
    if query.is_personal:
        return f"{personal_threads.headline(query)}, {when}"
    if query.own:
        if query.recipient is Recipient.TUTOR:
            return _("You asked the tutor, {when}", when=when)
        return _("You asked the instructors, {when}", when=when)
    if query.recipient is Recipient.TUTOR:
        return _("{pseudonym} to the tutor, {when}", pseudonym=query.pseudonym, when=when)
    return _("{pseudonym} to the instructors, {when}", pseudonym=query.pseudonym, when=when)
