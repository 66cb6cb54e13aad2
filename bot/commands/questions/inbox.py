"""What instructors do with questions: /inbox, /answer, /endorse, /correct, /reveal, and the FAQ's entries."""

import json
from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import (
    PAGE_SIZE,
    ListSlice,
    NewModeration,
    NewReply,
    NewReveal,
    PostState,
    Rating,
    Thread,
)
from bot.commands.questions import personal_threads, router
from bot.commands.questions.answers import answer_for_faq, tutor_draft
from bot.commands.questions.attachments import FILES, file_lines, without_text
from bot.commands.questions.class_threads import POST_NUMBER, preview_reply, saved_step, send_reply
from bot.commands.questions.corrections import names_warning, publication_card, rephrase_button
from bot.commands.questions.gaps import GAPS_HINT
from bot.commands.questions.questions import QUESTION_ID, WHICH_QUESTION, latest_questions
from bot.commands.questions.thread_lists import (
    as_choices,
    label_of,
    read_view,
    read_waiting,
    thread_row,
    view_card,
    view_title,
)
from bot.commands.questions.thread_steps import ThreadStep
from bot.commands.questions.threads import (
    DRAFT,
    class_thread,
    rating_remark,
    readers_of,
    withdraw_button,
)
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg, Choice, CountedChoices
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.listeners import with_item
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.declarations.understanding import Addressee
from bot.core.errors import unless_failed
from bot.core.i18n import N_, AnyText, _, ngettext
from bot.core.messages import Button, FileRef, Reply
from bot.core.richtext import Text, bold, italic, lines, plain, quote
from bot.replies import (
    PAGE,
    WORD_SEARCH,
    button,
    card,
    read_page,
    saved_card,
    searched,
    upload_files,
)
from bot.replies.disabled_students import REPLY_NOT_READ
from protos.limits import REVEAL_REASON_CHARACTERS_MAX, TEXT_CHARACTERS_MAX

_IN_FAQ = N_("It is in the FAQ, without names, and the tutor uses it for answers.")
_FILES_STAY = N_("Only the student gets the attachments, unchanged. The FAQ never has them.")

INBOX_ITEMS = 5
"""Each is a separate message, which the instructor can reply to."""
INBOX_EXCERPT_CHARACTERS = 1_000
_REVEAL_RECORDED = N_(
    "Your name and the reason are recorded in the audit log, which all administrators can read."
)

_WORDS = arguments.bounded(TEXT_CHARACTERS_MAX)
_QUESTION = Arg("question", WHICH_QUESTION, parse=QUESTION_ID, choices=latest_questions)
INTO_FAQ = arguments.yes_no_option("faq", N_("Add it to the FAQ: yes or no?"))


class InboxArgs(TypedDict):
    page: int | None
    search: str | None


@router.command(
    "inbox",
    N_("list questions that wait for an instructor"),
    "/inbox",
    STAFF,
    PAGE,
    WORD_SEARCH,
    aside=True,
    label=N_("Inbox"),
)
async def inbox(chat: Chat, values: InboxArgs) -> Reply:
    """Lists the waiting threads, oldest first. Each is a message. A page shows its place."""
    words = values["search"] or ""
    if chat.incoming.draws_blocks:
        return await view_card(chat, "unanswered", values["page"], words)
    page = await read_page(
        lambda part: read_waiting(chat, part, words),
        values["page"],
        "inbox",
        *searched(words),
        size=INBOX_ITEMS,
    )
    to_review = [thread_row(chat, each) for each in await read_view(chat, "review", INBOX_ITEMS, words)]
    if to_review and not page.total:
        return await view_card(chat, "review", 1, words)
    if words and not page.total:
        no_match = _("No question matches “{words}”.", words=phrases.shorten(words))
        return card(no_match, buttons=[menu_button("inbox")])
    if not page.total:
        nothing = _("No questions are waiting for an answer.")
        return card(nothing, GAPS_HINT, buttons=[menu_button("questions")])
    count = ngettext("{count} unanswered question", "{count} unanswered questions", page.total)
    for thread in page.items:
        await chat.send(replace(_inbox_card(chat, thread), on_reply=f"answer:{thread.id}"))
    hint = _("Reply to one of these messages to answer it.")
    return card(
        count, *page.place, hint, Listing(to_review, view_title("review")), GAPS_HINT, pager=page.pager
    )


class AnswerArgs(Prepared):
    question: str
    faq: bool | None
    text: str
    files: tuple[FileRef, ...]


async def preview_answer(chat: Chat, values: AnswerArgs) -> Card | NoCard | Reply | None:
    if values["faq"]:
        return await _preview_answer_for_faq(chat, values)
    if thread := await class_thread(chat, values["question"]):
        return await preview_reply(chat, thread, values)
    if values["text"] != DRAFT:
        return await _answer_card(chat, values)
    thread = await chat.lms.get(Thread, values["question"])
    return card(
        _("Send the tutor's answer as yours?"),
        quote(_draft(thread)),
        *_not_read(thread),
        *file_lines(values["files"]),
    )


async def _preview_answer_for_faq(chat: Chat, values: AnswerArgs) -> Card | NoCard | Reply | None:
    thread = await chat.lms.get(Thread, values["question"])
    if thread.is_private:
        return None  # the nodes refuse it
    if not thread.started_in_private and thread.posts[0].state is not PostState.SHOWN:
        return await preview_reply(chat, thread, values)
    text = _draft(thread) if values["text"] == DRAFT and thread.started_in_private else values["text"]
    # A rehearsal would end at the upload of the files.
    await chat.lms.previewing.post(chat.request_id, NewReply(thread_id=thread.id, text=text, endorse=True))
    return card(
        _("Send this answer, and add it to the FAQ?"),
        *(await names_warning(chat, thread.public_question, text) if thread.started_in_private else ()),
        *_not_read(thread),
        *file_lines(values["files"]),
        *([_FILES_STAY] if values["files"] and thread.started_in_private else []),
        buttons=[rephrase_button(thread)] if thread.started_in_private else [],
    )


class AnswerContent(TypedDict):
    question: str
    text: str
    files: tuple[FileRef, ...]


async def _answer_card(chat: Chat, values: AnswerContent) -> Reply | None:
    """While the card for files is open, more can be added."""
    thread = await chat.lms.get(Thread, values["question"])
    if not (thread.started_in_private and (values["files"] or thread.student_disabled)):
        return None
    return card(
        _("Send this answer to {query}?", query=label_of(thread)),
        quote(phrases.excerpt(values["text"], INBOX_EXCERPT_CHARACTERS)),
        *file_lines(values["files"]),
        *([_FILES_STAY] if values["files"] else []),
        *_not_read(thread),
    )


def _not_read(thread: Thread) -> list[Text]:
    return [bold(REPLY_NOT_READ)] if thread.student_disabled else []


def _notice(thread: Thread) -> AnyText:
    return REPLY_NOT_READ if thread.student_disabled else _("The student is notified.")


async def _waiting_choices(chat: Chat, values: object) -> list[Choice]:
    if not (waiting := (await read_waiting(chat, ListSlice(0, PAGE_SIZE))).items):
        raise BadValue(_("No questions are waiting for an answer."))
    return as_choices(waiting)


async def _count_waiting(chat: Chat, values: object) -> int:
    return (await read_waiting(chat, ListSlice(0, 1))).total


class AnswerSoFar(TypedDict):
    question: str
    files: tuple[FileRef, ...]


async def _draft_choice(chat: Chat, values: AnswerSoFar) -> list[Choice]:
    thread = await chat.lms.get(Thread, values["question"])
    drafts = [Choice(DRAFT, _("Send the tutor's answer"))] if tutor_draft(thread) else []
    return [*drafts, *await without_text(chat, values)]


@router.command(
    "answer",
    N_("answer a question"),
    "/answer Q1 A term is a period with at most one leader.",
    STAFF,
    replace(
        _QUESTION,
        choices=CountedChoices(_waiting_choices, _count_waiting, lambda: menu_button("inbox")),
    ),
    INTO_FAQ,
    TextArg("text", N_("What is your answer?"), parse=_WORDS, choices=_draft_choice),
    FILES,
    confirm=Confirmation(
        preview_answer,
        when=N_(
            "Asks for confirmation before it sends files or the tutor's answer, writes to a disabled "
            "student, or adds a question to the FAQ."
        ),
    ),
    lists=("inbox",),
    recipient=with_item(lambda item: _("Answer to {item}", item=item)),
    title=N_("Answer"),
    writes_to=Addressee.STUDENT,
)
async def send_answer(chat: Chat, values: AnswerArgs) -> Reply:
    query_id, words = values["question"], values["text"]
    thread = await chat.lms.get(Thread, query_id)
    if not thread.started_in_private:
        return await send_reply(chat, thread, values, endorses=bool(values["faq"]))
    if words == DRAFT:
        # The tutor answers only once, so a retry sends the same text.
        words = _draft(thread)
    files = await upload_files(chat, values["files"])
    receipt = await chat.lms.post(
        chat.request_id, NewReply(thread_id=query_id, text=words, endorse=bool(values["faq"]), files=files)
    )
    if thread.is_personal:
        decisions = personal_threads.decision_buttons(thread)
        return saved_card(
            receipt,
            _("Answered {student}", student=thread.asker_name),
            quote(words),
            _notice(thread),
            *([_("You have not granted or declined the request yet.")] if decisions else []),
            buttons=[*decisions, menu_button("inbox")],
        )
    publish = [] if values["faq"] else _publish_buttons(thread)
    return saved_card(
        receipt,
        _("Sent your answer to this question:"),
        quote(phrases.excerpt(thread.question.text, INBOX_EXCERPT_CHARACTERS)),
        # An older answer can already be in the FAQ. This one replaces it only if it is published.
        _IN_FAQ if values["faq"] else _notice(thread),
        buttons=[*publish, menu_button("inbox")],
    )


class FaqArgs(Prepared):
    question: str
    faq: bool | None


async def preview_faq(chat: Chat, values: FaqArgs) -> Card | Reply | None:
    """Returns None if the question cannot be published, or is being removed."""
    if values["faq"] is False:
        return None
    thread = await chat.lms.get(Thread, values["question"])
    if not thread.started_in_private:
        return await _preview_class_answer(chat, thread)
    answer = answer_for_faq(thread)
    if thread.is_private or answer is None or answer.outdated:
        return None
    return await publication_card(chat, thread, answer.text)


async def _preview_class_answer(chat: Chat, thread: Thread) -> Card:
    """Proposes the staff's newest reply, or else a classmate's."""
    question, *replies = thread.posts
    if question.state is not PostState.SHOWN:
        raise BadValue(_("The question is private, so nobody else sees the answer."))
    if not (shown := [each for each in replies if each.state is PostState.SHOWN]):
        raise BadValue(_("No instructor has answered {query} yet.", query=label_of(thread)))
    best = max(shown, key=lambda each: (each.by_staff, each.author != question.author, each.number))
    opens = button(_("Open the thread"), "questions", thread.id)
    return Card(await publication_card(chat, thread, best.text, opens), json.dumps([best.number, best.text]))


async def change_faq(chat: Chat, values: FaqArgs) -> Reply:
    """/publish for a question."""
    if values["faq"] is False:
        return await _withdraw(chat, values["question"])
    if proposed := values.get(PREPARED):
        return await saved_step(chat, values["question"], ThreadStep.ENDORSE, *json.loads(proposed))
    thread = await chat.lms.get(Thread, values["question"])
    receipt = await chat.lms.post(chat.request_id, NewModeration(thread_id=thread.id, action="publish"))
    return saved_card(
        receipt,
        _("The question is in the FAQ"),
        _IN_FAQ,
        buttons=[
            button(phrases.open_item(thread.id, thread.public_question), "faq", thread.id),
            withdraw_button(thread.id),
        ],
    )


async def _withdraw(chat: Chat, query_id: str) -> Reply:
    thread = await chat.lms.get(Thread, query_id)
    receipt = await chat.lms.post(chat.request_id, NewModeration(thread_id=thread.id, action="unpublish"))
    return saved_card(
        receipt,
        _("{query} is no longer in the FAQ", query=label_of(thread)),
        _("The student keeps the answer; the tutor no longer uses it."),
        buttons=[button(phrases.open_item(thread.id), "questions", thread.id)],
    )


class EndorseArgs(Prepared):
    question: str


async def _preview_endorsement(chat: Chat, values: EndorseArgs) -> Card | None:
    thread = await class_thread(chat, values["question"])
    return await _preview_class_answer(chat, thread) if thread else None


@router.command(
    "endorse",
    N_("endorse an answer of the tutor"),
    "/endorse Q1",
    STAFF,
    _QUESTION,
    confirm=Confirmation(
        _preview_endorsement, when=N_("Asks for confirmation in a class thread, whose answer enters the FAQ.")
    ),
    lists=("questions",),
    title=N_("Endorse an answer"),
)
async def endorse(chat: Chat, values: EndorseArgs) -> Reply:
    if proposed := values.get(PREPARED):
        return await saved_step(chat, values["question"], ThreadStep.ENDORSE, *json.loads(proposed))
    thread = await chat.lms.get(Thread, values["question"])
    if (answer := next((post for post in thread.posts if post.by_tutor), None)) is None:
        raise BadValue(
            _("The tutor gave no answer to {question}; answer it yourself.", question=label_of(thread))
        )
    receipt = await chat.lms.post(
        chat.request_id, NewModeration(thread_id=thread.id, action="endorse", post=answer.number)
    )
    return saved_card(
        receipt,
        _("Endorsed the tutor's answer to {query}", query=label_of(thread)),
        _("The student is notified."),
        buttons=[*([] if thread.endorsed else _publish_buttons(thread)), menu_button("inbox")],
    )


class CorrectArgs(TypedDict):
    question: str
    text: str
    files: tuple[FileRef, ...]


@router.command(
    "correct",
    N_("correct an answer of the tutor"),
    "/correct Q1 A candidate needs a majority of all voters.",
    STAFF,
    _QUESTION,
    TextArg("text", N_("What is the correct answer?"), parse=_WORDS),
    FILES,
    confirm=Confirmation(
        _answer_card,
        when=N_("Asks for confirmation before it sends files, or writes to a disabled student."),
    ),
    lists=("questions",),
    title=N_("Correct the tutor"),
)
async def correct(chat: Chat, values: CorrectArgs) -> Reply:
    files = await upload_files(chat, values["files"])
    thread = await chat.lms.get(Thread, values["question"])
    receipt = await chat.lms.post(
        chat.request_id, NewReply(thread_id=thread.id, text=values["text"], files=files, corrects_tutor=True)
    )
    corrected = await unless_failed(chat.lms.get(Thread, thread.id)) if thread.endorsed else None
    has_left_faq = corrected is not None and not corrected.endorsed
    return saved_card(
        receipt,
        _("Corrected the tutor's answer to {query}", query=label_of(thread)),
        quote(values["text"]),
        _notice(thread),
        *([_("The earlier answer is no longer in the FAQ.")] if has_left_faq else []),
        buttons=[*_publish_buttons(thread), menu_button("inbox")],
    )


def _publish_buttons(thread: Thread) -> list[Button]:
    return [] if thread.is_private else [button(_("Add to the FAQ"), "publish", thread.id)]


def _inbox_card(chat: Chat, thread: Thread) -> Reply:
    question = thread.question
    since = chat.calendar.relative(thread.waiting_since or chat.calendar.now())
    if thread.is_personal:
        return card(
            f"{personal_threads.headline(thread)}, {since}",
            *personal_threads.message_lines(thread, chat.calendar, is_preview=True),
            *_reasons(thread),
            *_not_read(thread),
            buttons=[*personal_threads.staff_buttons(thread), personal_threads.thread_button(thread.id)],
        )
    has_draft = tutor_draft(thread)
    return card(
        f"{question.author}, {since}",
        quote(phrases.excerpt(question.text, INBOX_EXCERPT_CHARACTERS)),
        *file_lines(question.files),
        *(_reasons(thread) if thread.started_in_private else [italic(readers_of(thread))]),
        buttons=[
            button(_("Answer {query}", query=label_of(thread)), "answer", thread.id).primary,
            *([button(_("Send the tutor's answer"), "answer", thread.id, DRAFT)] if has_draft else []),
            button(_("Open the question"), "questions", thread.id),
        ],
    )


def _draft(thread: Thread) -> str:
    answer = tutor_draft(thread)
    if answer is None:
        raise BadValue(_("The tutor has no answer to this question; please write one."))
    return answer.text


def _reasons(thread: Thread) -> Sequence[Text]:
    """Why the question waits for an instructor, if that is not obvious."""
    why: list[Text] = []
    if thread.tutor.continues:
        why.append(italic(_("This continues a conversation with the tutor. Open it to read the beginning.")))
    if thread.tutor.rating is Rating.WRONG:
        why.append(italic(rating_remark(thread, thread.tutor.rating)))
    if thread.follow_ups and thread.follow_ups[-1].text:
        words = phrases.excerpt(thread.follow_ups[-1].text, INBOX_EXCERPT_CHARACTERS)
        why.append(lines(italic(_("Follow-up:")), quote(words)))
    elif thread.follow_ups:
        why.append(italic(_("The tutor was asked first.")))
    return [*why, *map(plain, file_lines(thread.follow_ups[-1].files if thread.follow_ups else ()))]


class RevealArgs(TypedDict):
    question: str
    post: int | None
    reason: str


def _revealed(values: RevealArgs) -> str:
    if not values["post"]:
        return values["question"]
    return _("{query}, reply {number}", query=values["question"], number=values["post"])


async def preview_reveal(chat: Chat, values: RevealArgs) -> Reply:
    return card(
        _(
            "Show who asked {query}? Reason: “{reason}”",
            query=_revealed(values),
            reason=values["reason"],
        ),
        _REVEAL_RECORDED,
    )


@router.command(
    "reveal",
    N_("show who asked a question; the audit log records it"),
    "/reveal Q1 A threat in the question; the dean asked.",
    ADMINISTRATORS,
    Arg("question", WHICH_QUESTION, parse=QUESTION_ID),
    POST_NUMBER,
    arguments.text_arg(
        "reason",
        N_("Why do you need to know who asked? The audit log records the reason."),
        REVEAL_REASON_CHARACTERS_MAX,
    ),
    confirm=Confirmation(preview_reveal),
    title=N_("Author of a question"),
)
async def reveal(chat: Chat, values: RevealArgs) -> Reply:
    receipt = await chat.lms.post(
        chat.request_id,
        NewReveal(query_id=values["question"], reason=values["reason"], post=values["post"] or 0),
    )
    asker = receipt.item
    headline = _(
        "{query} was asked by {name} ({username})",
        query=_revealed(values),
        name=asker.display_name,
        username=asker.username,
    )
    return saved_card(
        receipt,
        headline,
        _REVEAL_RECORDED,
        buttons=[menu_button("audit", values["question"])],
    )
