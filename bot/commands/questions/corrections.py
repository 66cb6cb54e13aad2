"""/edit corrects announcements and answers; /rephrase changes how the FAQ shows a question."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NotRequired, TypedDict

from bot import arguments
from bot.arguments.people import student_names
from bot.arguments.sections import listed
from bot.chat import Chat
from bot.client import (
    Announcement,
    FaqEntry,
    ListSlice,
    NewAnnouncementEdit,
    NewPostEdit,
    NewWording,
    Receipt,
    Thread,
    ThreadPost,
)
from bot.commands.questions import router
from bot.commands.questions.answers import answer_for_faq
from bot.commands.questions.questions import QUESTION_ID, WHICH_QUESTION, latest_questions
from bot.commands.questions.threads import class_thread
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.args import Arg, Choice, PartQuestion
from bot.core.declarations.confirmation import (
    AMENDMENTS,
    PREPARED,
    AmendableConfirmation,
    Card,
    Confirmation,
    Prepared,
    amendment_button,
)
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import STAFF
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply
from bot.core.richtext import Text, bold, quote
from bot.replies import button, card, saved_card
from bot.replies.text_edits import corrected, marked_changes
from documents.language.name_order import name_list
from documents.language.person_names import people_named_in
from protos.limits import ANSWERS_MAX, POST_CHARACTERS_MAX, TEXT_CHARACTERS_MAX

CHOICES_MAX = 8
NAMES_MAX = 5
_SILENT, _NOTIFY = "silent", "notify"
ADD_TO_FAQ = N_("Add this to the FAQ?")


@dataclass(frozen=True, slots=True)
class _Published:
    """The text that is corrected."""

    text: str
    edits: int
    """The number of earlier corrections."""
    place: int = 0
    """In Thread.answers."""
    sections: Sequence[str] = ()
    """Of an announcement that is not for the whole course."""
    recipients: int = 0
    is_hidden: bool = False
    """An unpublished announcement."""


class EditArgs(Prepared):
    amendments: NotRequired[str]
    item: str
    answer: int | None
    notify: bool | None
    text: str


def _is_silent(values: EditArgs) -> bool:
    chosen = values.get(AMENDMENTS)
    return values["notify"] is False if chosen is None else chosen == _SILENT


def _choose_notification(values: object, line: str) -> str | None:
    return line if line in {_SILENT, _NOTIFY} else None


def _notification_buttons(*, is_silent: bool) -> list[Button]:
    if is_silent:
        return [amendment_button(_("Notify them"), _NOTIFY)]
    return [amendment_button(_("Do not notify anybody"), _SILENT)]


def _new_text(chat: Chat, before: str, values: EditArgs | RephraseArgs) -> str:
    """A form sends the whole text, in which an arrow replaces nothing. So do its later cards."""
    is_whole = chat.incoming.form is not None or values["text"] in json.loads(values.get(PREPARED, "[]"))
    return values["text"] if is_whole else corrected(before, values["text"])


async def preview_edit(chat: Chat, values: EditArgs) -> Card:
    item_id = values["item"]
    now = await _published(chat, item_id, values["answer"])
    text, label = _new_text(chat, now.text, values), phrases.item_label(item_id)
    if text == now.text:
        raise BadValue(_("{item} already has this text.", item=label))
    thread = await chat.lms.get(Thread, item_id) if item_id.startswith("Q") else None
    can_notify = not (now.is_hidden or (thread and thread.started_for_class))
    is_silent = _is_silent(values) or not can_notify
    if is_silent:
        notice = _("Nobody is notified.")
    elif now.recipients:
        notice = _("The students who got it are notified.")
    elif now.sections:
        notice = _("The students of {sections} are notified.", sections=listed(now.sections))
    elif item_id.startswith("N"):
        notice = _("Everyone in the course is notified.")
    else:
        notice = _("The student is notified.")
    names = await names_warning(chat, "", text) if thread and thread.endorsed else []
    buttons = _notification_buttons(is_silent=is_silent) if can_notify else []
    reply = card(_("Correct this text?"), *marked_changes(now.text, text), *names, notice, buttons=buttons)
    return Card(reply, json.dumps([now.place, now.edits, text]), only_repeats_input=not names)


class WhichText(TypedDict):
    item: str
    answer: int | None


async def _present_text(chat: Chat, values: WhichText) -> Present:
    now = await _published(chat, values["item"], values["answer"])
    return Present({"text": now.text} | ({} if now.is_hidden else {"notify": "yes"}))


class EditSoFar(TypedDict):
    item: str
    answer: int | None
    text: str | None


async def _ask_for_text(chat: Chat, values: EditSoFar) -> PartQuestion | None:
    if values["text"] is not None or values["item"] is None:
        return None
    now = await _published(chat, values["item"], values["answer"])
    return _asking_for_correction(now.text)


def _asking_for_correction(text: str) -> PartQuestion:
    prompt = _(
        "The text is:\n{text}\n\nWhat is the correct text? To replace only a part of it, type for "
        "example: 10:15 -> 11:15",
        text=text,
    )
    return PartQuestion(prompt, str, whole=True)


async def _announcement_choices(chat: Chat, values: object) -> list[Choice]:
    newest = await chat.lms.get_part(Announcement, ListSlice(0, CHOICES_MAX, newest_first=True))
    return [Choice(each.id, phrases.item_label(each.id, each.text)) for each in newest.items]


@router.command(
    "edit",
    N_("correct an announcement or an answer"),
    "/edit N1 10:15 -> 11:15",
    STAFF,
    Arg(
        "item",
        N_("Which announcement? To correct an answer, open its question with /questions."),
        parse=arguments.item_id("N", "Q"),
        choices=_announcement_choices,
        label=N_("Announcement"),
    ),
    arguments.number_option(
        "answer", N_("Which answer? 1 is the first one by an instructor."), 1, ANSWERS_MAX
    ),
    arguments.switch(
        "notify", N_("Notify those who got the text: yes or no?"), N_("Notify the readers again")
    ),
    TextArg(
        "text",
        N_("What is the correct text? Or a replacement, such as 10:15 -> 11:15."),
        parse=arguments.bounded(TEXT_CHARACTERS_MAX),
        parts=_ask_for_text,
        label=N_("Text"),
        hint=N_("Readers see that it was edited."),
        meaning=Meaning(Sort.TEXT, letters="N", separator=" -> "),
    ),
    confirm=AmendableConfirmation(preview_edit, amend=_choose_notification, by_buttons=True),
    present=_present_text,
    lists=("announcements", "questions"),
    title=N_("Correction"),
)
async def edit(chat: Chat, values: EditArgs) -> Reply:
    item_id, silent = values["item"], _is_silent(values)
    place, edits, text = json.loads(values[PREPARED])
    is_announcement = item_id.startswith("N")
    receipt = (
        await chat.lms.post(
            chat.request_id,
            NewAnnouncementEdit(announcement_id=item_id, text=text, edits=edits, silent=silent),
        )
        if is_announcement
        else await _edit_answer(chat, item_id, place, text, edits, silent=silent)
    )
    opened = button(phrases.open_item(item_id), "announcements" if is_announcement else "questions", item_id)
    return saved_card(
        receipt, _("Corrected {item}", item=phrases.item_label(item_id)), quote(text), buttons=[opened]
    )


async def _edit_answer(
    chat: Chat, thread_id: str, place: int, text: str, edits: int, *, silent: bool
) -> Receipt[str]:
    answers = (await chat.lms.get(Thread, thread_id)).answers
    if place >= len(answers):
        raise BadValue(_("This thread has no reply with that number."))
    return await chat.lms.post(
        chat.request_id,
        NewPostEdit(thread_id=thread_id, post=answers[place].number, text=text, edits=edits, silent=silent),
    )


class RephraseArgs(Prepared):
    question: str
    part: str | None
    text: str


async def _text_in_entry(chat: Chat, thread_id: str, part: str | None) -> str | None:
    """The question or the answer that the FAQ has of a class thread. None for another thread."""
    if (thread := await class_thread(chat, thread_id)) is None:
        return None
    if not thread.endorsed:
        raise BadValue(_("This thread is not in the FAQ. Endorse one of its answers first."))
    entry = await chat.lms.get(FaqEntry, thread_id)
    return entry.answer.text if part else entry.question


async def preview_rephrasing(chat: Chat, values: RephraseArgs) -> Card:
    if before := await _text_in_entry(chat, values["question"], values["part"]):
        text = _new_text(chat, before, values)
        names = await names_warning(chat, *(("", text) if values["part"] else (text, "")))
        headline = _("Change this text in the FAQ? The thread stays as it is.")
        return Card(card(headline, *marked_changes(before, text), *names), json.dumps([text, False]))
    thread = await _public_question(chat, values["question"])
    text = _new_text(chat, thread.public_question, values)
    if text == thread.public_question:
        raise BadValue(_("The FAQ already shows the question like this."))
    answer = answer_for_faq(thread)
    shown: list[Text]
    if not thread.endorsed and answer is not None and not answer.outdated:
        publishes = True
        headline, shown = str(ADD_TO_FAQ), []
    else:
        publishes = False
        headline = _("Show the question in the FAQ like this?")
        shown = marked_changes(thread.public_question, text)
    names = await names_warning(chat, text, answer.text if answer else "")
    return Card(card(headline, *shown, *names), json.dumps([text, publishes]))


class RephraseSoFar(TypedDict):
    question: str
    part: str | None
    text: str | None


async def _present_wording(chat: Chat, values: RephraseSoFar) -> Present:
    text = await _text_in_entry(chat, values["question"], values["part"])
    return Present({"text": text or (await _public_question(chat, values["question"])).public_question})


async def _ask_for_question(chat: Chat, values: RephraseSoFar) -> PartQuestion | None:
    if values["text"] is not None or values["question"] is None:
        return None
    if before := await _text_in_entry(chat, values["question"], values["part"]):
        return _asking_for_correction(before)
    thread = await _public_question(chat, values["question"])
    prompt = _(
        "The question is:\n{text}\n\nHow should it read in the FAQ? To replace only a part of it, type "
        "for example: Ben -> my partner",
        text=thread.public_question,
    )
    return PartQuestion(prompt, str, whole=True)


@router.command(
    "rephrase",
    N_("change how the FAQ shows a question"),
    "/rephrase Q1 Ben -> my partner",
    STAFF,
    Arg("question", WHICH_QUESTION, parse=QUESTION_ID, choices=latest_questions, label=N_("Question")),
    ButtonOption("part", arguments.one_of("answer")),
    TextArg(
        "text",
        N_("How should the question read? Or a replacement, such as Ben -> my partner."),
        parse=arguments.bounded(POST_CHARACTERS_MAX),
        parts=_ask_for_question,
        label=N_("Text"),
        meaning=Meaning(Sort.TEXT, separator=" -> "),
    ),
    confirm=Confirmation(preview_rephrasing),
    present=_present_wording,
    lists=("questions",),
    title=N_("Question in the FAQ"),
)
async def rephrase(chat: Chat, values: RephraseArgs) -> Reply:
    text, publishes = json.loads(values[PREPARED])
    receipt = await chat.lms.post(
        chat.request_id,
        NewWording(query_id=values["question"], text=text, publish=publishes, of_answer=bool(values["part"])),
    )
    thread_id = receipt.item
    thread = await unless_failed(chat.lms.get(Thread, thread_id))
    if thread and thread.started_for_class and not thread.excerpt:
        opens = button(_("Open the thread"), "questions", thread_id)
        return saved_card(receipt, _("In the FAQ, also for later classes:"), quote(text), buttons=[opens])
    is_in_faq = thread.endorsed if thread else publishes
    return saved_card(
        receipt,
        _("The question is in the FAQ") if is_in_faq else _("The FAQ will show the question like this"),
        quote(text),
        _("The student still sees the original question."),
        buttons=[button(phrases.open_item(thread_id, text), "faq" if is_in_faq else "questions", thread_id)],
    )


async def _published(chat: Chat, item_id: str, number: int | None) -> _Published:
    """`number` is that of the answer, from 1. Raises BadValue if it is missing and there are several."""
    if item_id.startswith("N"):
        announcement = await chat.lms.get(Announcement, item_id)
        return _Published(
            announcement.text,
            len(announcement.edits),
            sections=announcement.sections,
            recipients=announcement.recipients,
            is_hidden=announcement.unpublished,
        )
    thread = await chat.lms.get(Thread, item_id)
    label = phrases.item_label(thread.id, thread.title)
    answers = [(place, answer) for place, answer in enumerate(thread.answers) if not answer.by_tutor]
    if not answers:
        raise BadValue(_("No instructor has answered {query} yet.", query=label))
    if not thread.started_in_private:
        answers = [(place, answer) for place, answer in answers if answer.may_edit]
    if not answers:
        raise BadValue(_("Only its author can edit a reply to the class. You can hide it, or add your own."))
    if number is None and len(answers) > 1:
        raise BadValue(_which_answer(thread.id, [answer for _place, answer in answers]))
    if number is not None and number > len(answers):
        raise BadValue(phrases.out_of_range(str(number), 1, len(answers)))
    place, answer = answers[(number or 1) - 1]
    return _Published(answer.text, len(answer.details.edits) if answer.details else 0, place)


async def _public_question(chat: Chat, query_id: str) -> Thread:
    thread = await chat.lms.get(Thread, query_id)
    if not thread.started_in_private:
        raise BadValue(_("This thread is not in the FAQ. Endorse one of its answers first."))
    if thread.is_private and not thread.faq_wording:
        raise BadValue(_("{query} is private, so it is never in the FAQ.", query=thread.label))
    return thread


def _which_answer(query_id: str, answers: list[ThreadPost]) -> str:
    lines = [
        f"/edit {query_id} answer={place} – {phrases.shorten(each.text)}"
        for place, each in enumerate(answers, start=1)
    ]
    question = _(
        "{query} has several answers. Type the command for one of them:", query=phrases.item_label(query_id)
    )
    return "\n".join([question, *lines])


async def names_warning(chat: Chat, question: str, answer: str) -> list[Text]:
    """Says which students an entry of the FAQ would name."""
    students = await student_names(chat.lms)
    in_question, in_answer = people_named_in(question, students), people_named_in(answer, students)
    warnings = (
        (in_question, _("The question names {students}.", students=name_list(in_question[:NAMES_MAX]))),
        (in_answer, _("The answer names {students}.", students=name_list(in_answer[:NAMES_MAX]))),
    )
    return [
        bold(" ".join([line, *phrases.and_more(len(named) - NAMES_MAX)])) for named, line in warnings if named
    ]


def rephrase_button(thread: Thread) -> Button:
    return button(_("Edit the question"), "rephrase", thread.id)


async def publication_card(chat: Chat, thread: Thread, answer: str, *buttons: Button) -> Reply:
    """Asks before a thread enters the FAQ. The core adds the entry's texts, which the nodes have previewed.
    They remove the names from the entry of a class thread."""
    is_private = thread.started_in_private
    return card(
        ADD_TO_FAQ,
        *(await names_warning(chat, thread.public_question, answer) if is_private else ()),
        *([_("The attachments are not added to the FAQ.")] if thread.all_files else []),
        buttons=[*buttons, *([rephrase_button(thread)] if is_private else [])],
    )
