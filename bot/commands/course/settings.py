"""/course: the present settings of the course, each with a button that changes it."""

from collections.abc import Sequence
from dataclasses import replace

from bot import arguments
from bot.arguments.letter_scales import exact_percent
from bot.chat import Chat
from bot.client import GradeGroup
from bot.commands.chat.model_consent import switch_buttons
from bot.commands.course import details, lms, lms_grades, router
from bot.commands.course.terms import CURRENT, latest_term_name, past_term_named, term_label
from bot.commands.course.title_sentences import with_one_title
from bot.commands.routing import menu_button
from bot.core.blocks import Listing, Row
from bot.core.command import Present
from bot.core.declarations.arg_kinds import CHANGE
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import ADMINISTRATORS, MAY_END_TERM, STAFF
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply, Role
from bot.replies import button, card
from bot.replies.model_server import EXPLANATIONS, server_lines
from bot.replies.rule_lines import rule_line
from bot.replies.setting_buttons import change_button
from bot.settings.course import CONTACT, COURSE_GROUPS, LETTERS, TUTOR
from bot.settings.groups import SettingGroup


class CourseArgs(details.DetailArgs, lms.LmsArgs):
    group: str | None
    lmsgrades: str | None


async def _present(chat: Chat, values: CourseArgs) -> Present | None:
    return lms.present(values) if lms.is_meant(values) else await details.present_details(chat, values)


async def _preview(chat: Chat, values: CourseArgs) -> Reply | None:
    if word := values["lmsgrades"]:
        return await lms_grades.preview(chat, word)
    return await (lms.preview if lms.is_meant(values) else details.preview_details)(chat, values)


@router.command(
    "course",
    N_("show or change the settings of the course"),
    "/course",
    STAFF | ADMINISTRATORS,
    Arg(
        "group",
        N_("Which settings? Name their command, such as latedays or tutor."),
        arguments.one_of(*(group.command for group in COURSE_GROUPS)),
        required=False,
    ),
    details.TITLE,
    details.ZONE,
    lms.STEP,
    *lms.FIELDS,
    lms_grades.CHOICE,
    CHANGE,
    present=_present,
    confirm=Confirmation(
        _preview,
        when=N_("Asks for confirmation before it changes the title or the time zone."),
    ),
    label=N_("Settings"),
    sentence_tags=with_one_title,
)
async def course_settings(chat: Chat, values: CourseArgs) -> Reply:
    """A button for each setting would fill a phone's screen, so the first card has one for each group."""
    if lms.is_meant(values):
        return await lms.run(chat, values)
    if word := values["lmsgrades"]:
        return await lms_grades.run(chat, word)
    if details.is_change(values):
        return await details.change_details(chat, values)
    lists = await setting_lists(chat)
    if chosen := lists.get(values["group"] or ""):
        return card(chosen.heading, Listing(chosen.rows), buttons=[menu_button("course")]).at("course")
    shown, buttons = [], []
    for command, listing in lists.items():
        shown.append(Listing([replace(row, actions=()) for row in listing.rows], listing.heading))
        actions = [action for row in listing.rows for action in row.actions]
        buttons += [button(listing.heading, "course", command)] if len(actions) > 1 else actions
    buttons += other_buttons(chat)
    return card(_("Course settings"), *limits_of_role(chat), *shown, buttons=buttons).at("course")


async def setting_lists(chat: Chat) -> dict[str, Listing]:
    """The groups that the user sees, by their commands."""
    lists = {}
    for group in COURSE_GROUPS:
        if chat.role is Role.ADMINISTRATOR and not group.may_change(chat):
            continue
        rows = await _declared_rows(chat, group)
        if group is CONTACT:
            rows = [*_detail_rows(chat), await _term_row(chat), *rows, *await lms.rows(chat)]
            rows += await lms_grades.rows(chat)
        if group is LETTERS:
            rows = [*await _total_rows(chat), *rows]
        if rows:
            lists[group.command] = Listing(rows, str(group.heading))
    return lists


def limits_of_role(chat: Chat) -> list[str]:
    """Says why settings or their buttons are missing."""
    if chat.options.past_term:
        return [_("The settings of a past term cannot be changed.")]
    if chat.role is Role.ADMINISTRATOR:
        return [_("Instructors set the rules for late work, grades and the forum.")]
    if Role.ASSISTANT in chat.roles:
        return [_("Ask an instructor to change a setting that has no button.")]
    return []


def other_buttons(chat: Chat) -> list[Button]:
    teach = [menu_button("teach")] if chat.role is Role.ADMINISTRATOR else []
    return [*teach, button(_("Your notifications and language"), "settings")]


async def _declared_rows(chat: Chat, group: SettingGroup) -> list[Row]:
    if chat.options.past_term and not group.source.is_per_term:
        return []
    record = await group.source.read(chat.lms)
    rows = []
    for setting in group.table:
        if group.applies(setting, record):
            change = change_button(setting.short_label, group.command, setting.name)
            rows.append(_row(chat, group, change, [setting.shown(record, chat.calendar)]))
    if group is TUTOR and (server := record.model_server):
        values = [_("on") if server.on else _("off"), " ".join(server_lines(server, chat.calendar))]
        rows.append(Row(str(EXPLANATIONS), values, actions=switch_buttons(chat, server)))
    return rows


def _row(chat: Chat, group: SettingGroup, change: Button, values: Sequence[str]) -> Row:
    if chat.options.past_term or not group.may_change(chat):
        return Row(change.label, values)
    return Row(change.label, values, actions=[change], action_label=_("Edit"))


def _detail_rows(chat: Chat) -> list[Row]:
    """The same people change these as the contact."""
    labels = {details.TITLE.name: details.TITLE_LABEL, details.ZONE.name: details.ZONE_LABEL}
    return [
        _row(chat, CONTACT, change_button(labels[name], "course", name), [value])
        for name, value in details.current_details(chat).items()
    ]


async def _term_row(chat: Chat) -> Row:
    if chat.options.past_term:
        shown = await past_term_named(chat, str(chat.options.past_term))
        return Row(_("Term"), [term_label(shown)], actions=[button(_("Current term"), "term", CURRENT)])
    name = await latest_term_name(chat)
    actions = [button(_("Past terms"), "term")] if name else []
    if chat.roles & (MAY_END_TERM | ADMINISTRATORS):
        actions.append(button(_("New term"), "newterm"))
    return Row(_("Term"), [name or _("The first term")], actions=actions)


async def _total_rows(chat: Chat) -> list[Row]:
    weights = await chat.lms.grade_weights()
    change_groups = change_button(_("Weights"), "weights", "groups")
    if weights is None:
        return [_row(chat, LETTERS, change_groups, [_("none, so all points are added up")])]
    rules = [rule_line(rule) for rule in weights.rules]
    change_rules = change_button(_("Rules"), "weights", "rules")
    return [
        _row(chat, LETTERS, change_groups, [*map(_weight, weights.groups)]),
        _row(chat, LETTERS, change_rules, rules or [_("none")]),
    ]


def _weight(group: GradeGroup) -> str:
    sign = "+" if group.extra_credit else ""
    return f"{group.name} {sign}{exact_percent(100 * group.weight + group.weight_hundredths)}"
