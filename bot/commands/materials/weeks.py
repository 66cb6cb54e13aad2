"""/week and /publishweek."""

from dataclasses import replace
from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.arguments.weeks import NOW, week_name, week_named, week_word
from bot.chat import Chat
from bot.client import Event, Material, NewMaterialVersion, NewWeekChange, NewWeekPublication, Scheduled, Week
from bot.client.weeks import week_id
from bot.commands.materials import router
from bot.commands.materials.materials import UPLOADS_MAX
from bot.commands.materials.outline import (
    Outline,
    OutlineGroup,
    read_outline,
    scheduled_note,
    set_week_title,
    store_guessed_weeks,
)
from bot.commands.materials.overview import LONG_PAGE_ITEMS
from bot.commands.materials.week_files import Addition, add_files, files_button, prepare_files
from bot.commands.materials.week_sentences import moved_material
from bot.commands.routing import Notice, menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row, row_buttons
from bot.core.command import Present
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import ButtonOption, DateArg, OptionalFiles
from bot.core.declarations.args import Arg, Choice, Option, PartQuestion
from bot.core.declarations.confirmation import PREPARED, Confirmation, NoCard, Prepared
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import MAY_PUBLISH
from bot.core.i18n import N_, _, ngettext, words_in_all_languages
from bot.core.messages import FileRef, Reply
from bot.core.previews.write_reports import outside_undo
from bot.core.richtext import lines
from bot.replies import PAGE, as_current_state, button, card, paginate, saved_card
from bot.replies.publication import unpublish_button
from bot.replies.scheduled import why_week_stopped
from bot.settings.kinds import OPENING_TIME
from bot.settings.materials import content_of
from protos import lms_pb2 as lms
from protos.limits import TITLE_CHARACTERS_MAX

NOT_YET = "no"
TITLES_SHOWN = 10
_WORDS = {
    **dict.fromkeys(words_in_all_languages(N_("now")), NOW),
    **dict.fromkeys(words_in_all_languages(N_("no")), NOT_YET),
}
_WEEK = Arg("week", N_("Which week? Its number."), parse=week_word, meaning=Meaning(Sort.WEEK))
_SEND = N_("Please send the files of the week, such as PDFs, slides or videos.")


class WeekArgs(Prepared):
    page: int | None
    add: bool | None
    material: str | None
    week: str | None
    title: str | None
    files: tuple[FileRef, ...]


async def preview_week(chat: Chat, values: WeekArgs) -> NoCard | None:
    if values["files"]:
        return await prepare_files(chat, values["week"], values["files"])
    if values["material"] and values["week"]:
        return NoCard(Addition((await read_outline(chat)).number_of(values["week"])).prepared)
    if values["title"]:
        outline = await read_outline(chat)
        number = outline.number_of(values["week"]) if values["week"] else outline.number_for(values["title"])
        return NoCard(Addition(number).prepared)
    return None


@router.command(
    "week",
    N_("list the weeks, name one, or add files to it"),
    '/week 3 title="Week 3: Loops"',
    MAY_PUBLISH,
    PAGE,
    ButtonOption("add", arguments.yes_or_no),
    ButtonOption("material", arguments.item_id("M")),
    replace(_WEEK, required=False),
    Option("title", N_("What is its title?"), parse=arguments.bounded(TITLE_CHARACTERS_MAX)),
    OptionalFiles(
        "files",
        _SEND,
        files_max=UPLOADS_MAX,
        sent_together=True,
        unasked=True,
        asked_for=lambda words: _SEND if "add" in words else "",
    ),
    confirm=Confirmation(
        preview_week, when=N_("Asks first if it finds hidden text or solutions that it cannot remove.")
    ),
    label=N_("Weeks"),
    only_shows=lambda chat, values: not (values["title"] or values["files"] or values["material"]),
    sentence_claim=moved_material,
)
async def week(chat: Chat, values: WeekArgs) -> Reply:
    if values["files"]:
        return await add_files(chat, Addition.read(values[PREPARED]), values["files"], values["title"])
    if values["material"] and values["week"]:
        return await _move(chat, values["material"], Addition.read(values[PREPARED]).week)
    if values["title"]:
        await set_week_title(chat, Addition.read(values[PREPARED]).week, values["title"])
    outline = await read_outline(chat)
    if values["title"]:
        return replace(_week_card(outline, Addition.read(values[PREPARED]).week, None), saved=True)
    if values["week"]:
        return _week_card(outline, outline.number_of(values["week"]), values["page"]).at("materials")
    return _list(outline, values["page"]).at("materials")


async def _move(chat: Chat, material_id: str, number: int) -> Reply:
    """A topic that only names the old week is replaced. A folder keeps its own."""
    old = await chat.lms.get(Material, material_id)
    await store_guessed_weeks(chat, [(await read_outline(chat)).week(number)])
    await chat.lms.post(chat.request_id, NewWeekChange(week_id=week_id(number), item_ids=[material_id]))
    if old.file and not (old.withdrawn or old.placement.path) and week_named(old.topic) not in {None, number}:
        new = replace(content_of(old), topic=week_name(number, ""), silent=True)
        with outside_undo():
            await chat.lms.upload_again(old.id, old.file)
            await chat.lms.unconfirmed().post(
                f"{chat.request_id}-topic", NewMaterialVersion(material_id=old.id, material=new)
            )
    return replace(_week_card(await read_outline(chat), number, None), saved=True)


def _list(outline: Outline, page: int | None) -> Reply:
    add = (
        [button(_("Add a week"), "week", "add=yes", week_id(outline.next_week))] if outline.next_week else []
    )
    if not outline.weeks:
        return card(_("There are no weeks yet."), buttons=add)
    rows = [
        Row(each.name, badge=each.badge, button=button(each.name, "week", week_id(each.week or 0)))
        for each in outline.weeks
    ]
    shown = paginate(rows, page, "week", size=LONG_PAGE_ITEMS)
    return shown.card(_("Weeks"), Listing(shown.items), buttons=add)


def _week_card(outline: Outline, number: int, page: int | None) -> Reply:
    group = outline.week(number)
    buttons = [*group.publishing, files_button(number), *group.adding]
    if not group.items:
        return card(group.name, _("It is empty."), buttons=buttons)
    shown = paginate([item.line for item in group.items], page, "week", week_id(number), size=LONG_PAGE_ITEMS)
    return shown.card(group.name, *filter(None, [group.note]), Listing(shown.items), buttons=buttons)


class WhichWeek(TypedDict):
    week: str


class PublishArgs(WhichWeek):
    when: datetime | str | None


def _when_arg(calendar: Calendar) -> Arg:
    def parse(words: str) -> str | datetime:
        return _WORDS.get(words.strip().lower()) or calendar.parse_opening(words)

    async def question(chat: Chat, values: PublishArgs) -> PartQuestion | None:
        """A page gets the form instead."""
        if values["when"] or chat.incoming.draws_blocks:
            return None
        return PartQuestion(prompt, keep=lambda words: when.canonical(parse(words)), whole=True)

    prompt = N_("When is it published? Type a date, now, or no for not yet.")
    when = DateArg(
        "when",
        prompt,
        parse,
        calendar=calendar,
        label=N_("Publish on"),
        parts=question,
        input=Input(Kind.DATE, time=OPENING_TIME),
        required=False,
        is_prominent=True,
        none_word=NOT_YET,
    )
    return when


async def _find(chat: Chat, word: str) -> tuple[int, OutlineGroup]:
    outline = await read_outline(chat)
    number = outline.number_of(word)
    return number, outline.week(number)


async def _unpublished_weeks(chat: Chat, values: object) -> list[Choice]:
    weeks = [each for each in (await read_outline(chat)).weeks if each.note]
    if not weeks:
        raise BadValue(_("Everything in the weeks is published. You can add files in /week."))
    return [Choice(week_id(each.week or 0), each.name) for each in weeks]


async def _present_time(chat: Chat, values: WhichWeek) -> Present:
    number, _group = await _find(chat, values["week"])
    at = next((each.publish_at for each in await chat.lms.get_all(Week) if each.number == number), None)
    return Present({"when": chat.calendar.canonical(at) if at else ""}, opens=True)


async def preview_publication(chat: Chat, values: PublishArgs) -> Reply | None:
    if values["when"] != NOW:
        return None
    _number, group = await _find(chat, values["week"])
    items = [item for item in group.items if item.is_unpublished]
    if not items:
        return None
    solutions = {scheduled.id for scheduled in await chat.lms.get_all(Scheduled) if scheduled.awaited_id}
    rows = [Row(item.title) for item in items if item.id not in solutions]
    held = [
        _("“{title}” will be put on hold, because it may be the solution of open work.", title=item.title)
        for item in items
        if item.id in solutions
    ]
    question = _("Publish “{week}” now?", week=group.name)
    if not rows:
        return card(question, *held)
    return card(question, Listing(rows), _("Students get one notification."), *held)


@router.command(
    "publishweek",
    N_("publish a week now, later or not yet"),
    "/publishweek 3 mon 9:00",
    MAY_PUBLISH,
    replace(_WEEK, choices=_unpublished_weeks, label=N_("Week")),
    _when_arg,
    confirm=Confirmation(preview_publication, when=N_("Asks before it publishes now."), label=N_("Publish")),
    submit_label=N_("Save"),
    recipient=lambda _words, _item: _("Publish the week"),
    present=_present_time,
    label=N_("Publish the week"),
)
async def publish_week(chat: Chat, values: PublishArgs) -> Reply:
    (number, group), when = await _find(chat, values["week"]), values["when"]
    if when is None:  # a page adds the form
        return card(group.name, group.note)
    if isinstance(when, datetime):
        receipt = await chat.lms.post(chat.request_id, NewWeekPublication(week_id=week_id(number), at=when))
        note = scheduled_note(chat, when, group.items)
        return saved_card(receipt, _("Scheduled {item}", item=phrases.quoted(group.name)), note)
    if when == NOT_YET:
        return await _remove_time(chat, number, group)
    receipt = await chat.lms.post(chat.request_id, NewWeekPublication(week_id=week_id(number), now=True))
    held = [
        _("“{title}” is on hold, because it may be the solution of open work.", title=each.material.title)
        if each.awaited_id
        else _("“{title}” is on hold, because it may give away a secret.", title=each.material.title)
        for each in await chat.lms.get_all(Scheduled)
        if each.material and (each.awaited_id or each.needs_approval) and each.placement.week == number
    ]
    return saved_card(
        receipt,
        _("Published “{week}”", week=group.name),
        *held,
        buttons=[menu_button("materials").outside_page],
    )


async def _remove_time(chat: Chat, number: int, group: OutlineGroup) -> Reply:
    """It hides nothing, so the reply names what students keep."""
    receipt = await chat.lms.post(chat.request_id, NewWeekPublication(week_id=week_id(number)))
    count = sum(item.is_published for item in group.items)
    if not count:
        return saved_card(receipt, _("“{week}” stays unpublished for now", week=group.name))
    kept = ngettext(
        "Students still get {count} item of “{week}”",
        "Students still get {count} items of “{week}”",
        count,
        week=group.name,
    )
    others = [_("The others wait until you publish them.")] if group.note else []
    buttons = [unpublish_button(week_id(number)).primary]
    return as_current_state(card(kept, *others, buttons=buttons), receipt)


@router.notification(Week, lms.EVENT_KIND_WEEK_PUBLISHED, lms.EVENT_KIND_WEEK_WITH_WORK_PUBLISHED)
def published(event: Event, item: Week, calendar: Calendar) -> Notice | None:
    rows = [
        Row(
            each.title,
            button=button(
                each.title, "assignments" if each.item_id.startswith("A") else "materials", each.item_id
            ),
        )
        for each in item.published
        if each.published_at == event.happened_at
    ]
    if not rows:
        return None
    details = lines(Listing(rows[:TITLES_SHOWN]), *phrases.and_more(len(rows) - TITLES_SHOWN))
    buttons = (*row_buttons(details.parts), (menu_button("materials"),))
    return Notice(_("New in “{week}”", week=week_name(item.number, item.title)), details, buttons)


@router.notification(Week, lms.EVENT_KIND_WEEK_STOPPED)
def stopped(event: Event, item: Week, calendar: Calendar) -> Notice | None:
    if not item.stopped:
        return None
    name = week_name(item.number, item.title)
    return Notice(
        _("{item} was not published", item=phrases.quoted(name)),
        why_week_stopped(),
        button(name, "week", item.id),
    )
