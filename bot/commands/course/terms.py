"""/newterm starts the next term of the course, and /term shows a past one."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Assignment,
    MovedAssignment,
    Term,
    TermEffects,
    new_term,
)
from bot.commands.course import router
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, Tone, facts
from bot.core.call_options import long_work
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS, MAY_END_TERM, SIGNED_IN
from bot.core.errors import BadArgument, unless_failed
from bot.core.i18n import N_, LazyText, _, ngettext, unless_zero, words_in_all_languages
from bot.core.messages import Reply, Role
from bot.core.richtext import Content
from bot.replies import button, card, saved_card
from documents.language.name_search import called
from protos.limits import TITLE_CHARACTERS_MAX

ASSIGNMENTS_SHOWN = 15
CURRENT = "current"
_CURRENT_WORDS = words_in_all_languages(N_("current"))


def _day(calendar: Calendar, name: str, prompt: LazyText, label: LazyText) -> Arg:
    known = _known_start if name == "began" else None
    return DateArg(
        name, prompt, calendar.parse_any, calendar=calendar, known=known, label=label, input=Input(Kind.DAY)
    )


async def _known_start(chat: Chat, values: object) -> str | None:
    current = await _current(chat)
    if current is None or current.starts is None:
        return None
    return f"{current.starts.astimezone(chat.calendar.course_zone):%Y-%m-%d}"


async def _current(chat: Chat) -> Term | None:
    """Returns None in the first term, which is stored only when it ends."""
    terms = await chat.lms.get_all(Term)
    return next((term for term in terms if term.ended_at is None), None)


class NewTermArgs(Prepared):
    term: str
    starts: datetime
    began: datetime


async def preview_term(chat: Chat, values: NewTermArgs) -> Card:
    starts, began = (values[name].astimezone(chat.calendar.zone).date() for name in ("starts", "began"))
    weeks = (_monday(starts) - _monday(began)) // timedelta(weeks=1)
    if weeks < 1:
        why = _("The new term must start at least a week after the current one.")
        raise BadArgument("starts", why)
    current = await _current(chat)
    request = new_term(
        values["term"],
        datetime.combine(starts, time(), chat.calendar.course_zone),
        "" if current is None else current.id,
        " – ".join(dict.fromkeys((f"{began:%Y-%m}", f"{chat.calendar.now():%Y-%m}"))),
        weeks,
    )
    with long_work(chat.lms) as lms:  # the nodes read every published file
        receipt = await lms.previewing.start_term(chat.request_id, request)
    reply = card(
        _("Start the term {name}?", name=values["term"]),
        *unless_zero(
            "{count} student leaves the class now, and can still read their work, feedback and grades.",
            "{count} students leave the class now, and can still read their work, feedback and grades.",
            receipt.item.effects.students,
        ),
        *_dates(chat, receipt.item.effects.copies, weeks),
        *await _section_dates(chat),
        *_staying(receipt.item.effects),
        *await _faq_hint(chat),
        *_hidden_solutions(receipt.item.effects),
        *_unfinished(receipt.item.effects),
    )
    return Card(reply, receipt.item.request)


@router.command(
    "newterm",
    N_("start a new term with the same assignments and materials"),
    '/newterm "Spring 2027" 2027-02-15',
    MAY_END_TERM | ADMINISTRATORS,
    Arg(
        "term",
        N_("What is the name of the new term? For example Spring 2027."),
        label=N_("Name of the new term"),
        parse=arguments.bounded(TITLE_CHARACTERS_MAX),
    ),
    lambda calendar: _day(
        calendar, "starts", N_("On which day does it start? For example 2027-02-15."), N_("Its first day")
    ),
    lambda calendar: _day(
        calendar,
        "began",
        N_("On which day did the current term start? All dates move by the weeks between these days."),
        N_("First day of the current term"),
    ),
    confirm=Confirmation(preview_term, is_dangerous=True),
    title=N_("New term"),
)
async def start_term(chat: Chat, values: NewTermArgs) -> Reply:
    with long_work(chat.lms) as lms:
        receipt = await lms.start_term(chat.request_id, values[PREPARED])
    _show_term(chat, 0, "")
    roster = [menu_button("importusers")] if Role.ADMINISTRATOR in chat.roles else []
    return saved_card(
        receipt,
        _("The term {name} has started", name=receipt.item.term.name),
        *_hidden_solutions(receipt.item.effects),
        _("Next, check the dates of the assignments, and invite the new students."),
        buttons=[menu_button("assignments"), *roster, menu_button("invite"), button(_("Past terms"), "term")],
    )


def _dates(chat: Chat, copies: Sequence[MovedAssignment], weeks: int) -> list[Content]:
    if not copies:
        return []
    return [
        ngettext(
            "{count} assignment is copied, with its dates moved by {span}:",
            "{count} assignments are copied, with their dates moved by {span}:",
            len(copies),
            span=ngettext("{count} week", "{count} weeks", weeks),
        ),
        Listing([_copy_row(chat.calendar, each) for each in copies[:ASSIGNMENTS_SHOWN]]),
        *phrases.and_more(len(copies) - ASSIGNMENTS_SHOWN),
        _("You can change the dates afterwards. Students are notified when an assignment opens."),
    ]


async def _section_dates(chat: Chat) -> list[str]:
    """An administrator cannot read the assignments."""
    assignments = (
        await unless_failed(chat.lms.in_current_term().get_all(Assignment, without_counts=True)) or []
    )
    note = _("The due dates of sections are not copied, because the sections end with this class.")
    return [note] if any(each.section_dues and not each.withdrawn for each in assignments) else []


def _copy_row(calendar: Calendar, copy: MovedAssignment) -> Row:
    opens = [f"{_('opens')} {calendar.absolute(copy.dates.opens)}"] if copy.dates.opens else []
    return Row(copy.title, [*opens, f"{_('due')} {calendar.deadline(copy.dates.due)}"])


def _monday(day: date) -> date:
    return day - timedelta(days=day.weekday())


def _staying(effects: TermEffects) -> list[str]:
    lines = [_("Instructors, materials and the FAQ stay.")]
    lines += unless_zero(
        "{count} scheduled item is cancelled.",
        "{count} scheduled items are cancelled.",
        effects.scheduled,
    )
    return lines


def _hidden_solutions(effects: TermEffects) -> Iterator[str]:
    if effects.materials:
        yield _(
            "Only the past term keeps {items}, which may have solutions. When the new students may see "
            "these, upload a new copy.",
            items=phrases.item_labels(effects.materials),
        )
    if items := phrases.item_labels(effects.reverted_copies):
        yield _("{items}: copied as before the due date, without the solutions.", items=items)
    if items := phrases.item_labels(effects.unpublished_copies):
        yield _("{items}: the copy is unpublished, because it may have solutions.", items=items)
    if items := phrases.item_labels(effects.removed_entries):
        yield _("{items}: removed from the FAQ, because the answer may have solutions.", items=items)


async def _faq_hint(chat: Chat) -> list[str]:
    hint = _("/faq shows the answers that go along. Staff can change or remove each, also later.")
    return [hint] if await chat.lms.faq(limit=1) else []


def _unfinished(effects: TermEffects) -> list[str]:
    """What instructors may want to finish first. They can still do it afterwards."""
    items = [
        *unless_zero("{count} ungraded submission", "{count} ungraded submissions", effects.ungraded),
        *unless_zero("{count} unreleased grade", "{count} unreleased grades", effects.drafts),
        *unless_zero("{count} open question", "{count} open questions", effects.unanswered),
    ]
    return [_("Not finished: {items}. You can do this later.", items=", ".join(items))] if items else []


class TermArgs(TypedDict):
    term: str | None


@router.command(
    "term",
    N_("show a past term"),
    "/term 1",
    SIGNED_IN,
    arguments.text_arg(
        "term",
        N_("Which term? Its number or name, or current."),
        TITLE_CHARACTERS_MAX,
        required=False,
        meaning=Meaning(Sort.TERM),
    ),
    aside=True,
    label=N_("Terms"),
)
async def show_term(chat: Chat, values: TermArgs) -> Reply:
    terms = await chat.lms.get_all(Term)
    past = [term for term in terms if term.ended_at is not None]
    if values["term"] is None:
        return _list_terms(chat, terms, past)
    if values["term"].lower() in _CURRENT_WORDS:
        if terms and len(terms) == len(past):
            raise BadValue(_("You are not in the class of the current term."))
        _show_term(chat, 0, "")
        return card(_("You see the current term."), buttons=[menu_button("assignments")])
    term = await past_term_named(chat, values["term"])
    _show_term(chat, int(term.id), term_label(term))
    buttons = [menu_button("assignments")]
    if chat.role is Role.INSTRUCTOR:
        buttons += [menu_button("submissions"), button(_("Gradebook"), "gradebook")]
    if len(past) < len(terms):
        buttons.append(button(_("Current term"), "term", CURRENT))
    details = facts(
        (_("Ended"), chat.calendar.absolute(term.ended_at) if term.ended_at else None),
        (_("Students"), str(term.students)),
        (_("Assignments"), str(term.assignments)),
    )
    return card(term_label(term), details, buttons=buttons)


def _list_terms(chat: Chat, terms: Sequence[Term], past: Sequence[Term]) -> Reply:
    if not past:
        return card(_("There is no past term."), buttons=[menu_button("assignments")])
    return card(_("Terms"), Listing([_term_row(chat, term) for term in terms]))


def _term_row(chat: Chat, term: Term) -> Row:
    title = f"{term.id}: {term_label(term)}"
    if term.ended_at is None:
        opens = button(_("Current term"), "term", CURRENT)
        return Row(title, _sizes(term), badge=Badge(_("Current"), Tone.NEW), button=opens)
    opens = button(_("Show {term}", term=term_label(term)), "term", term.id)
    return Row(title, _sizes(term), chat.calendar.day(term.ended_at, _("ended")), button=opens)


def _sizes(term: Term) -> list[str]:
    return [
        ngettext("{count} student", "{count} students", term.students),
        ngettext("{count} assignment", "{count} assignments", term.assignments),
    ]


def term_label(term: Term) -> str:
    return term.name or _("Term {number}", number=term.id)


async def latest_term_name(chat: Chat) -> str:
    """The current term, or the last one of a student who has left. Empty while the course has only one."""
    terms = await chat.lms.get_all(Term)
    return term_label(terms[-1]) if terms else ""


async def past_term_named(chat: Chat, words: str) -> Term:
    """Finds a past term by its number or a part of its name. Raises BadValue."""
    terms = [term for term in await chat.lms.get_all(Term) if term.ended_at is not None]
    ids = [term.id for term in terms if term.id == words] or called(
        words, {term.id: term_label(term) for term in terms}
    )
    found = [term for term in terms if term.id in ids]
    if len(found) != 1:
        raise BadValue(_("There is no past term {term}. /term lists them.", term=phrases.shorten(words)))
    return found[0]


def _show_term(chat: Chat, number: int, name: str) -> None:
    """Lists in this chat show the past term from now on. 0 is the current one."""
    chat.state = replace(chat.state, past_term=number, past_term_name=name)
