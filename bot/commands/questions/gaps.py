"""What the materials lack: /gaps, /answergap and /dismissgap."""

import json
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Gap, GapAnswer, ListSlice, NewReply, NewResolution
from bot.commands.questions import router
from bot.commands.questions.corrections import names_warning
from bot.commands.questions.questions import QUESTION_ID
from bot.commands.questions.threads import withdraw_button
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row
from bot.core.declarations.args import Arg, Choice, PartQuestion
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import STAFF
from bot.core.errors import ignoring
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply
from bot.core.references import reference
from bot.core.richtext import Content, Text, italic, join, quote
from bot.replies import PAGE, PAGE_ITEMS, button, card, read_page, saved_card
from protos.limits import POST_CHARACTERS_MAX, TEXT_CHARACTERS_MAX

LINE_CHARACTERS = 160
EXAMPLE_CHARACTERS = 500
GAPS_HINT = N_("Questions that the tutor could not answer for sure are in /gaps.")
_WHICH_GAP = N_("Which gap?")
_ONLY_PRIVATE = N_("This was only asked privately, so the FAQ needs the question in your own words.")
_NO_GAPS = N_("There are no gaps in the materials.")


async def _gap(chat: Chat, query_id: str) -> Gap:
    with ignoring("NOT_FOUND"):
        return await chat.lms.gap(query_id)
    raise BadValue(_("{query} is not listed in /gaps.", query=phrases.item_label(query_id)))


async def _choices(chat: Chat, values: object) -> list[Choice]:
    largest = await chat.lms.gaps_part(ListSlice(0, PAGE_ITEMS))
    if not largest.items:
        raise BadValue(_NO_GAPS)
    return [Choice(gap.id, phrases.item_label(gap.id, gap.examples[0].text)) for gap in largest.items]


_GAP = Arg("question", _WHICH_GAP, parse=QUESTION_ID, choices=_choices, check=_gap)


class GapsArgs(TypedDict):
    question: str | None
    page: int | None


@router.command(
    "gaps",
    N_("list what the materials do not answer"),
    "/gaps",
    STAFF,
    Arg("question", _WHICH_GAP, parse=QUESTION_ID, required=False),
    PAGE,
    aside=True,
    lists=("inbox",),
    title=N_("Gaps in the materials"),
)
async def list_gaps(chat: Chat, values: GapsArgs) -> Reply:
    if values["question"]:
        return _opened(await _gap(chat, values["question"]))
    page = await read_page(chat.lms.gaps_part, values["page"], "gaps")
    if not page.total:
        return card(_NO_GAPS, buttons=[menu_button("inbox")])
    return page.card(
        ngettext("{count} gap in the materials", "{count} gaps in the materials", page.total),
        _("The tutor had no sure answer to these questions, or a student rated its answer as wrong."),
        Listing([_row(gap) for gap in page.items]),
    )


class AnswerGapArgs(Prepared):
    question: str
    text: str
    faq: str


async def preview_answer(chat: Chat, values: AnswerGapArgs) -> Card:
    gap = await _gap(chat, values["question"])
    first, wording = gap.examples[0], arguments.or_no(str)(values["faq"])
    if wording.strip().lower() in arguments.YES_WORDS:
        if first.private:
            raise BadValue(str(_ONLY_PRIVATE))
        wording = first.text
    shown: list[Content]
    if wording:
        # The core adds the entry's texts, which the nodes have previewed.
        shown = [
            _("The answer enters the FAQ, and the tutor will quote it."),
            *await names_warning(chat, wording, values["text"]),
        ]
    else:
        shown = [_("Only the students who asked will see this:"), quote(values["text"])]
    reply = card(
        ngettext("Answer {count} question?", "Answer {count} questions?", len(gap.query_ids)),
        *_examples(gap, LINE_CHARACTERS),
        "",
        *shown,
    )
    return Card(reply, json.dumps([gap.query_ids, wording]))


class AnswerGapSoFar(TypedDict):
    question: str
    faq: str | None


async def _ask_for_wording(chat: Chat, values: AnswerGapSoFar) -> PartQuestion | None:
    if values["faq"] is not None or values["question"] is None:
        return None
    first = (await _gap(chat, values["question"])).examples[0]
    if first.private:
        return PartQuestion(f"{_ONLY_PRIVATE} {_('How should it read?')}", str, whole=True)
    prompt = _(
        "The tutor learns your answer from the FAQ. The question there would be:\n{text}\n\nKeep it, or "
        "type a better one.",
        text=first.text,
    )
    return PartQuestion(prompt, str, whole=True)


async def _faq_choices(chat: Chat, values: AnswerGapSoFar) -> list[Choice]:
    first = (await _gap(chat, values["question"])).examples[0]
    keep = [] if first.private else [Choice("yes", _("Keep the question"))]
    return [Choice("no", _("Not in the FAQ")), *keep]


@router.command(
    "answergap",
    N_("answer all questions of a gap, and teach the tutor"),
    "/answergap Q1 Yes, you may bring a calculator.",
    STAFF,
    _GAP,
    arguments.text_arg("text", N_("What is your answer?"), TEXT_CHARACTERS_MAX),
    Arg(
        "faq",
        N_("How should the question read in the FAQ? yes keeps it, no leaves it out."),
        parse=arguments.bounded(POST_CHARACTERS_MAX),
        named=True,
        choices=_faq_choices,
        parts=_ask_for_wording,
    ),
    confirm=Confirmation(preview_answer),
    title=N_("Answer a gap"),
)
async def answer_gap(chat: Chat, values: AnswerGapArgs) -> Reply:
    query_ids, wording = json.loads(values[PREPARED])
    gap = GapAnswer(same_query_ids=query_ids[1:], wording=wording)
    reply = NewReply(thread_id=query_ids[0], text=values["text"], endorse=bool(wording), gap=gap)
    receipt = await chat.lms.post(chat.request_id, reply)
    in_faq = _("It is in the FAQ, and the tutor uses it for answers.")
    return saved_card(
        receipt,
        ngettext("Answered {count} question", "Answered {count} questions", len(query_ids)),
        _("Those who asked are notified."),
        *([in_faq] if wording else []),
        buttons=[*([withdraw_button(receipt.item)] if wording else []), gaps_button()],
    )


class DismissGapArgs(Prepared):
    question: str


async def preview_dismissal(chat: Chat, values: DismissGapArgs) -> Card:
    gap = await _gap(chat, values["question"])
    reply = card(
        ngettext("Dismiss {count} question?", "Dismiss {count} questions?", len(gap.query_ids)),
        *_examples(gap, LINE_CHARACTERS),
        _("Nobody is notified. Questions that wait for you stay in /inbox."),
    )
    return Card(reply, json.dumps(gap.query_ids))


@router.command(
    "dismissgap",
    N_("remove a gap from the list without an answer"),
    "/dismissgap Q1",
    STAFF,
    _GAP,
    confirm=Confirmation(preview_dismissal, is_dangerous=True),
    title=N_("Dismiss a gap"),
)
async def dismiss_gap(chat: Chat, values: DismissGapArgs) -> Reply:
    query_ids = json.loads(values[PREPARED])
    receipt = await chat.lms.post(chat.request_id, NewResolution(dismissed_ids=query_ids))
    dismissed = ngettext("Dismissed {count} question", "Dismissed {count} questions", len(query_ids))
    return saved_card(receipt, dismissed, buttons=[gaps_button()])


def gaps_button() -> Button:
    return button(_("Gaps in the materials"), "gaps")


def _opened(gap: Gap) -> Reply:
    shown = card(
        _("Gap: {counts}", counts=_counts(gap)),
        *_examples(gap, EXAMPLE_CHARACTERS),
        buttons=[
            button(ngettext("Answer it", "Answer all", len(gap.query_ids)), "answergap", gap.id).primary,
            button(_("Dismiss"), "dismissgap", gap.id),
            *(
                button(phrases.open_item(each.query_id, each.text), "questions", each.query_id).as_choice
                for each in gap.examples
            ),
        ],
    )
    return replace(shown, on_reply=f"answergap:{gap.id}")


def _row(gap: Gap) -> Row:
    title = reference(gap.id, phrases.shorten(gap.examples[0].text, LINE_CHARACTERS))
    return Row(title, [_counts(gap)], button=button(phrases.open_item(gap.id), "gaps", gap.id))


def _counts(gap: Gap) -> str:
    asked = ngettext("{count} question", "{count} questions", len(gap.query_ids))
    return _("{asked}, {count} rated wrong", asked=asked, count=gap.rated_wrong) if gap.rated_wrong else asked


def _examples(gap: Gap, characters_max: int) -> list[Text | str]:
    shown: list[Text | str] = []
    for each in gap.examples:
        text = quote(phrases.shorten(each.text, characters_max))
        shown.append(join((text, italic(_("(private)"))), " ") if each.private else text)
    return [*shown, *phrases.and_more(len(gap.query_ids) - len(shown))]
