"""One thread of any audience: its card in the chat, and the parts that the page shares."""

from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.client import (
    FaqEntry,
    PostState,
    Rating,
    Thread,
    ThreadAudience,
    ThreadPost,
)
from bot.commands.questions import personal_threads
from bot.commands.questions.answers import (
    answer_for_faq,
    answer_notes,
    answer_text,
    earlier_turns,
    source_buttons,
    tutor_draft,
    withdrawn_sources,
)
from bot.commands.questions.ask import PRIVATE, answer_buttons
from bot.commands.questions.attachments import file_lines, files_in_thread
from bot.commands.questions.explanations import explanation_lines
from bot.commands.questions.thread_lists import closed_word, me_too_count
from bot.commands.questions.thread_steps import ThreadStep, steps_of_post, steps_of_thread
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Tone
from bot.core.errors import ignoring, unless_failed
from bot.core.i18n import N_, AnyText, _
from bot.core.messages import Button, LineBelow, Reply, Role
from bot.core.richtext import Content, Text, code, italic, lines, quote
from bot.replies import PAGE_ITEMS, button, card, in_rows, paginate
from bot.replies.disabled_students import REPLY_NOT_READ
from bot.replies.unfenced_code import prose_and_code
from documents import fences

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


async def class_thread(chat: Chat, thread_id: str) -> Thread | None:
    """Returns None unless the user can read a thread with this id that was started for the class."""
    with ignoring("NOT_FOUND"):
        thread = await chat.lms.get(Thread, thread_id)
        return thread if thread.started_for_class and not thread.excerpt else None
    return None


def reply_call(role: Role, thread_id: str) -> str:
    return f"{'answer' if role is Role.INSTRUCTOR else 'followup'}:{thread_id}"


def typed_text(text: str) -> Text:
    """A post, with its blocks of code. Nothing else in it is markup."""
    blocks = (each for each in fences.typed_blocks(text) if "\n" in text[each.start : each.end])
    parts: list[Text] = []
    for part in fences.split(text, blocks):
        if isinstance(part, str):
            parts.extend(prose_and_code(part))
        else:
            parts.append(code(part.body.removesuffix("\n"), part.info))
    return lines(*parts)


def author_of(post: ThreadPost) -> str:
    return post.author or (
        _("The tutor") if post.by_tutor else _("The answer") if post.number else _("The question")
    )


def post_badges(post: ThreadPost) -> list[Badge]:
    whose = (
        (post.own, Badge(_("You"))),
        (post.by_staff, Badge(_("Staff"), Tone.NEW)),
        (post.anonymous and bool(post.author), Badge(_("Pseudonym"))),
    )
    return [*(badge for applies, badge in whose if applies), *_state_badges(post)]


def _state_badges(post: ThreadPost) -> list[Badge]:
    badges = (
        (post.endorsed, Badge(_("Endorsed"), Tone.GOOD)),
        (post.state is PostState.HELD, Badge(_("Awaiting approval"), Tone.WARNING)),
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
    if thread.is_staff_message:
        return personal_threads.message_readers(
            thread.asker_name, with_assistants=thread.audience is ThreadAudience.STAFF
        )
    if thread.audience is ThreadAudience.INSTRUCTORS:
        return personal_threads.readers(asks_for_time=thread.time_request is not None)
    if thread.posts[0].state is PostState.HELD:
        return _("The class sees it when the staff have approved it.")
    if thread.audience is ThreadAudience.ASKER:
        return _("Only you can read this thread.")
    is_public = thread.audience is ThreadAudience.CLASS and thread.started_for_class
    return (
        _("The class can read this thread.")
        if is_public
        else _("Only the asker and the staff can read this thread.")
    )


def state_line(thread: Thread) -> str:
    why = ""
    if thread.closed and not (thread.may_reply or thread.started_in_private):
        why = _("The thread is closed.")
    elif thread.started_for_class and not thread.may_reply:
        why = _("Replies are not possible: posts to the class are turned off, or the term has ended.")
    return " ".join(filter(None, (readers_of(thread), why, me_too_count(thread))))


async def faq_entry(chat: Chat, thread: Thread) -> tuple[list[Text], list[Button]]:
    """For staff: what later classes get of a class thread if that differs from its posts, and the buttons
    that change it."""
    has_entry = chat.role is Role.INSTRUCTOR and thread.started_for_class and thread.endorsed
    if not (has_entry and (entry := await unless_failed(chat.lms.get(FaqEntry, thread.id)))):
        return [], []
    texts = [entry.question, entry.answer.text]
    is_same = texts == [each.text for each in thread.posts if each.endorsed or not each.number]
    shown = [italic(_("In the FAQ, also for later classes:")), *map(typed_text, texts)]
    return [] if is_same else shown, [
        button(_("Edit the FAQ question"), "rephrase", thread.id),
        button(_("Edit the FAQ answer"), "rephrase", thread.id, "part=answer"),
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


async def entry_card(chat: Chat, thread_id: str) -> Reply:
    """What somebody gets who reads only the thread's entry in the FAQ."""
    known = await chat.lms.get(FaqEntry, thread_id)
    return card(
        _("From the FAQ"),
        quote(known.question),
        answer_text(known.answer, chat.calendar),
        buttons=[*source_buttons(known.id, [known.answer]), menu_button("faq")],
    )


async def thread_card(chat: Chat, thread: Thread, page: int | None, post: int | None = None) -> Reply:
    """It begins at the page with `post`, or with the first unread reply, or else at the last."""
    if thread.excerpt:
        return await entry_card(chat, thread.id)
    (question, *replies), request = thread.posts, thread.time_request
    unread = next((at for at, each in enumerate(replies) if each.unread), len(replies))
    first = unread if post is None else sum(reply.number < post for reply in replies)
    listed = paginate(replies, page or first // PAGE_ITEMS + 1, "questions", thread.id)
    entry, changes = await faq_entry(chat, thread)
    is_unanswered = not (thread.answers or request or thread.is_staff_message) and (
        thread.unanswered or thread.started_in_private
    )
    shown = listed.card(
        _with_badges(_thread_headline(chat, thread), question),
        *earlier_turns(thread),
        *(personal_threads.message_lines(thread, chat.calendar) if request else _body(thread, question)),
        *(_reply_text(chat, thread, each) for each in listed.items),
        *([_("Not decided yet.")] if request and request.waits else []),
        *([_("Not answered yet.")] if is_unanswered else []),
        *_readers_lines(thread),
        *remarks(thread),
        *([REPLY_NOT_READ] if thread.student_disabled and thread.may_reply else []),
        *entry,
        buttons=[*links(thread), *_step_buttons(chat.role, thread, listed.items), *changes],
    )
    is_answered = thread.own and thread.may_reply and thread.posts[-1].by_staff and thread.posts[-1].unread
    is_in_chat = not chat.incoming.draws_blocks
    if is_answered:
        line_below = LineBelow.INVITED
    elif chat.role is Role.STUDENT and is_in_chat and thread.with_instructors and thread.may_reply:
        line_below = LineBelow.ALLOWED
    else:
        line_below = LineBelow.UNRELATED
    return replace(
        shown,
        buttons=(*await command_buttons(chat, thread), *_last_row(chat.role, thread), *shown.buttons),
        on_reply=reply_call(chat.role, thread.id),
        line_below=line_below,
    )


def _readers_lines(thread: Thread) -> list[Text]:
    if thread.is_personal or not thread.started_in_private:
        return [italic(state_line(thread))]
    return [italic(PRIVATE)] if thread.is_private else []


def _with_badges(heading: str, post: ThreadPost) -> str:
    return " · ".join([heading, *(each.words for each in _state_badges(post))])


def _body(thread: Thread, post: ThreadPost) -> list[Content]:
    missing = italic(_("Forwarded to the instructors.") if post.number else NO_QUESTION)
    text = typed_text(post.text) if post.text else missing
    return [text, *files_in_thread(thread, post.files), *report_lines(post)]


def _reply_text(chat: Chat, thread: Thread, post: ThreadPost) -> Text:
    answer = post.details
    if answer and post.by_tutor:
        return lines(answer_text(answer, chat.calendar), *explanation_lines(thread))
    if thread.started_for_class:
        return lines("", signed_post(post))
    if answer is None:
        heading = _("Follow-up, {when}:", when=_posted_at(chat, post))
        if thread.is_staff_message:
            heading = _("From {author}:", author=post.author)
        return lines(*([italic(_with_badges(heading, post))] if post.text else []), *_body(thread, post))
    name = post.author
    heading = (
        _("Correction by {author}:", author=name) if answer.correction else _("From {author}:", author=name)
    )
    return lines(italic(heading), *_body(thread, post), *answer_notes(answer, chat.calendar))


def _posted_at(chat: Chat, post: ThreadPost) -> str:
    return chat.calendar.absolute(post.posted_at) if post.posted_at else ""


def _step_buttons(role: Role, thread: Thread, replies: Sequence[ThreadPost]) -> list[Button]:
    """A reply's button leads to its steps. The staff's replies are edited with "Edit the answer"."""
    question = thread.posts[0]
    steps = [*steps_of_thread(role, thread), *steps_of_post(role, thread, question)]
    buttons = [each.button(thread, question) for each in steps]
    for post in replies:
        offers = steps_of_post(role, thread, post)
        if any(each.step is not ThreadStep.EDIT for each in offers):
            buttons.append(button(_signature(post), "thread", thread.id, f"post={post.number}"))
        elif offers and not post.by_staff:
            label = _("Edit {text}", text=phrases.quoted(phrases.shorten(post.text)))
            buttons.append(replace(offers[0], label=label).button(thread, post))
    return buttons


async def command_buttons(
    chat: Chat, thread: Thread, *, with_reply: bool = True, with_edit: bool = True
) -> Buttons:
    """Returns the buttons that begin a command of the chat. A page has fields for a reply and an edit."""
    if thread.excerpt:
        return ()
    withdrawn = await withdrawn_sources(chat.lms, thread.answer_details)
    if chat.role is Role.INSTRUCTOR:
        return _staff_buttons(thread, withdrawn, with_reply=with_reply, with_edit=with_edit)
    return _student_buttons(thread, withdrawn, with_reply=with_reply)


def _last_row(role: Role, thread: Thread) -> Buttons:
    """Returns the card's way back to the list. For staff, it also reveals an anonymous asker."""
    if thread.excerpt:
        return ()
    if role is not Role.INSTRUCTOR:
        return ((menu_button("questions"),),)
    row = [menu_button("inbox")]
    if thread.posts[0].anonymous:
        row.append(button(_("Who asked?"), "questions", thread.id, "asker=yes"))
    return (tuple(row),)


def _student_buttons(thread: Thread, withdrawn: set[str], *, with_reply: bool) -> Buttons:
    rows = answer_buttons(thread, withdrawn) if thread.to_tutor else ()
    label = _("Follow up") if thread.own and not thread.is_staff_message else _("Write a reply")
    last = [button(label, "followup", thread.id)] if thread.may_reply and with_reply else []
    if thread.own and not (thread.closed or thread.is_staff_message):
        last += personal_threads.withdrawal_buttons(thread) or [button(_("Resolved"), "resolve", thread.id)]
    return (*rows, tuple(last)) if last else rows


def _staff_buttons(thread: Thread, withdrawn: set[str], *, with_reply: bool, with_edit: bool) -> Buttons:
    request = thread.time_request
    answer = button(_("Answer"), "answer", thread.id)
    if thread.is_personal:
        rows = personal_threads.staff_buttons(thread, with_reply=with_reply)
    else:
        rows = [answer.primary if thread.unanswered else answer] if thread.may_reply and with_reply else []
        rows += _review_buttons(thread) if thread.started_in_private else []
    may_edit = any(each.may_edit for each in thread.answers)
    if with_edit and (thread.answered_by_staff if thread.started_in_private else may_edit):
        rows.append(button(_("Edit the answer"), "edit", thread.id))
    may_resolve = (
        thread.answers or thread.started_for_class or (thread.is_staff_message and thread.unanswered)
    )
    if not thread.closed and (not request.waits if request else may_resolve):
        rows.append(button(_("Resolve"), "resolve", thread.id))
    rows += source_buttons(thread.id, thread.answer_details, withdrawn)
    return in_rows(rows)


def _review_buttons(thread: Thread) -> list[Button]:
    """The buttons that judge the tutor's answer, and that add a question to the FAQ or remove it."""
    rows, by_instructor = [], thread.answered_by_staff
    if (draft := tutor_draft(thread)) is not None:
        if not by_instructor:
            rows.append(button(_("Send the tutor's answer"), "answer", thread.id, DRAFT))
        if not draft.endorsed_by:
            rows.append(button(_("Endorse the tutor's answer"), "endorse", thread.id))
        rows.append(button(_("Correct the tutor's answer"), "correct", thread.id))
    if answer_for_faq(thread) and not (thread.is_private or thread.endorsed):
        rows.append(button(_("Add to the FAQ"), "publish", thread.id))
    if thread.endorsed:
        rows += [withdraw_button(thread.id), button(_("Edit the question"), "rephrase", thread.id)]
    return rows


def remarks(thread: Thread) -> list[Text]:
    found: list[AnyText] = []
    if thread.endorsed and not thread.excerpt:
        wording = thread.faq_wording
        found.append(_("In the FAQ as: “{question}”", question=wording) if wording else _("In the FAQ."))
    if thread.closed and not (thread.time_request or thread.merged_into):
        found.append(closed_word(thread))
    if thread.tutor.rating is not None:
        found.append(rating_remark(thread, thread.tutor.rating))
    return [italic(each) for each in found]


def rating_remark(thread: Thread, rating: Rating) -> AnyText:
    unhelpful = rating is Rating.WRONG and thread.tutor_answer is not None and thread.tutor_answer.abstained
    return (_OWN_RATINGS if thread.own else _RATINGS)["unhelpful" if unhelpful else rating.value]


def withdraw_button(query_id: str) -> Button:
    return button(_("Remove from the FAQ"), "publish", query_id, "faq=no").dangerous


def _thread_headline(chat: Chat, thread: Thread) -> str:
    question = thread.question
    when = _posted_at(chat, question)
    if not thread.started_in_private:
        name = author_of(question)
        return _("{pseudonym} to the class, {when}", pseudonym=name, when=when) if when else name
    if thread.is_personal:
        return f"{personal_threads.headline(thread)}, {when}"
    if thread.own:
        if thread.to_tutor:
            return _("You asked the tutor, {when}", when=when)
        return _("You asked the instructors, {when}", when=when)
    if thread.to_tutor:
        return _("{pseudonym} to the tutor, {when}", pseudonym=thread.asker_name, when=when)
    return _("{pseudonym} to the instructors, {when}", pseudonym=thread.asker_name, when=when)
