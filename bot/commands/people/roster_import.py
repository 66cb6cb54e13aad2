"""/importusers: adds and renames users from a table, all of them or none."""

import asyncio
from collections.abc import Mapping, Sequence, Set
from dataclasses import replace

from bot.arguments.people import user_label
from bot.arguments.sections import listed
from bot.chat import Chat
from bot.client import ImportCounts, LmsClient, LmsError, Receipt, User
from bot.commands.people import router
from bot.commands.people.same_person import (
    Decided,
    Plan,
    buttons_for_all,
    decide,
    decisions_in,
    namesake_details,
)
from bot.commands.routing import menu_button
from bot.content.files.code_pages import spellings
from bot.content.tables import csv_files
from bot.content.tables.columns import parse_columns, unknown_column
from bot.content.tables.csv_files import BadSheet, row_problems
from bot.content.tables.roster_files import (
    Roster,
    UnknownColumn,
    find_unknown_column,
    find_unknown_status,
    read_roster,
)
from bot.content.tables.roster_identities import (
    Rename,
    changed_identities,
    changed_sections,
    find_renames,
    listed_twice,
    loses_zeros,
    with_other_address_or_number,
)
from bot.content.tables.roster_names import CHOICES as NAME_CHOICES
from bot.content.tables.roster_namesakes import find_namesakes, without_rows
from bot.content.tables.roster_statuses import SEPARATOR, Status, word_of
from bot.content.tables.student_rows import LOST_ZEROS
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row, facts
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.args import Choice, Option, PartQuestion
from bot.core.declarations.confirmation import AmendableConfirmation, Card
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, AnyText, _, ngettext, unless_zero
from bot.core.messages import Button, FileRef, Reply, Role
from bot.core.richtext import Content
from bot.replies import card, saved_card
from bot.replies.links import newcomer_buttons
from bot.replies.people_lists import first_rows
from documents.encodings import stated_encoding
from documents.formats import ZIP_SIGNATURE
from documents.text_files import OF_TEXTS

CHOICES_MAX = 5
CHANGES_SHOWN = 20

Renames = Sequence[Sequence[str]]
"""Pairs of an old and a new user name."""

_COLUMNS_EXAMPLE = N_("Type the columns like this: username: Login, name: Person")
_STATUS_LABELS = {
    Status.SKIPPED: N_("Skip these rows"),
    Status.ENROLLED: N_("They are in the class"),
    Status.DROPPED: N_("They have dropped"),
}


class ImportUsersArgs(Decided):
    file: tuple[FileRef, ...]
    encoding: str | None
    columns: Mapping[str, str] | None


async def _spelling_choices(chat: Chat, values: ImportUsersArgs) -> list[Choice]:
    if values["encoding"] or not values["file"]:
        return []
    content = await _content(chat, values)
    found = await asyncio.to_thread(spellings, content) if len(content) <= csv_files.FILE_BYTES_MAX else {}
    return [Choice(code_page, words) for code_page, words in found.items()]


async def _spelling_question(chat: Chat, values: ImportUsersArgs) -> PartQuestion | None:
    """A guess of the encoding is often wrong for names from several languages."""
    if not await _spelling_choices(chat, values):
        return None
    question = _("Which spelling is right? If none is, use /cancel, and import the file as CSV UTF-8.")
    return PartQuestion(question, _parse_encoding)


def _parse_encoding(word: str) -> str:
    if word not in OF_TEXTS:
        raise BadValue(_("Choose one of the spellings. Or use /cancel, and import the file as CSV UTF-8."))
    return word


async def _next_column(chat: Chat, values: ImportUsersArgs) -> PartQuestion | None:
    unknown = await _unknown_column(chat, values)
    if unknown is None:
        return await _status_question(chat, values)
    chosen = "".join(f"{meaning}: {name}, " for meaning, name in (values["columns"] or {}).items())

    def keep(answer: str) -> str:
        typed = answer.strip().casefold()
        name = next((name for name in unknown.names if name.casefold() == typed), None)
        if name is None:
            raise BadValue(unknown_column(answer, unknown.names))
        return f"{chosen}{unknown.meaning}: {name}"

    return PartQuestion(unknown.question, keep)


async def _status_question(chat: Chat, values: ImportUsersArgs) -> PartQuestion | None:
    if not values["file"]:
        return None
    chosen = values["columns"] or {}
    unknown = await asyncio.to_thread(find_unknown_status, await _content(chat, values), chosen)
    if unknown is None:
        return None

    def keep(answer: str) -> str:
        status = answer.strip().lower()
        if status not in Status:
            raise BadValue(_("Choose enrolled, dropped or skipped."))
        words = SEPARATOR.join(filter(None, (chosen.get(status), word_of(unknown.cell))))
        return ", ".join(f"{meaning}: {name}" for meaning, name in {**chosen, status: words}.items())

    question = _(
        "What does the status “{status}” mean? These people have it: {names}",
        status=phrases.shorten(unknown.cell),
        names=listed([*map(phrases.shorten, unknown.names)]),
    )
    return PartQuestion(question, keep)


async def _column_choices(chat: Chat, values: ImportUsersArgs) -> list[Choice]:
    unknown = await _unknown_column(chat, values)
    if unknown is None:
        asks = await _status_question(chat, values)
        return [Choice(status.value, str(label)) for status, label in _STATUS_LABELS.items()] if asks else []
    candidates = [*unknown.candidates.items()][:CHOICES_MAX]
    return [Choice(name, f"{name} ({cell})" if cell else name) for name, cell in candidates]


async def _unknown_column(chat: Chat, values: ImportUsersArgs) -> UnknownColumn | None:
    if not values["file"]:
        return None
    return await asyncio.to_thread(find_unknown_column, await _content(chat, values), values["columns"] or {})


async def preview_roster(chat: Chat, values: ImportUsersArgs) -> Card:
    roster = await _roster(chat, values)
    people = [each for row in roster.rows for each in (row.username, row.sourced_id) if each]
    users = await chat.lms.get_for(User, people, with_left=True)
    renames = find_renames(roster, users)
    known = {user.username for user in users if not user.self_named}
    everybody = await chat.lms.get_all(User) if any(row.username not in known for row in roster.rows) else []
    namesakes = await asyncio.to_thread(find_namesakes, roster, everybody, renames, decisions_in(values))
    joined = [Rename(each.user, each.row) for each in namesakes.same if not each.has_same_username]
    names = [(each.user.username, each.row.username) for each in (*renames, *joined)]
    undecided = [(each.row.username, each.user.username) for each in namesakes.open]
    plan = Plan(names, sorted(namesakes.waiting), undecided)
    about_namesakes, for_all = namesake_details(namesakes), buttons_for_all(plan)
    only_namesakes = Card(
        card(_("Are these the same people?"), *about_namesakes, buttons=for_all), plan.as_text()
    )
    roster = without_rows(roster, namesakes.waiting)
    if namesakes.waiting and not (roster.rows or roster.dropped):
        return only_namesakes
    roster = await _with_stored_names(chat, await _with_roles(chat, roster, names), names)
    counts = (await _import(chat, chat.lms.previewing, roster, names)).item
    if not counts.added and not counts.changed:
        if namesakes.waiting:
            return only_namesakes
        nothing = ngettext(
            "Nothing to import: the user is up to date.",
            "Nothing to import: all {count} users are up to date.",
            counts.unchanged,
        )
        if not roster.rows:
            nothing = _("Nothing to import: no user in the file is enabled.")
        raise BadValue("\n".join([nothing, *_left_as_is(roster, users)]))
    first = [f"{user_label(row)}, {phrases.role_name(row.role)}" for row in roster.rows[:1]]
    details: list[Content] = [
        facts(
            (_("First in the file"), "".join(first)),
            (_("New staff"), _new_staff(roster, users, [*renames, *joined])),
        ),
        *_renames_listed(renames, roster),
        *about_namesakes,
        *_below(
            _("These may be in the file twice, and would have two accounts:"), listed_twice(roster, users)
        ),
        *_below(_("Check that these are the same people:"), changed_identities(roster, users)),
        *await _doubtful_owners(chat, roster, users),
        *([LOST_ZEROS] if loses_zeros(roster, users) else []),
        *_below(_("These students move to another section:"), changed_sections(roster, users)),
        *_left_as_is(roster, users),
        *_remarks(counts, roster),
        _("If one row fails, nothing is imported."),
    ]
    if counts.added and chat.ways.provider:
        details.append(_("New users can sign in with {provider}.", provider=chat.ways.provider))
    elif counts.added:
        details.append(_("New users have no password: invite the class, or send sign-in links."))
    return Card(
        card(_import_question(counts.added, counts.changed), *details, buttons=for_all), plan.as_text()
    )


def _parse_columns(words: str) -> Mapping[str, str]:
    return parse_columns(words, ("username", *NAME_CHOICES, "section", "status", *Status), _COLUMNS_EXAMPLE)


@router.command(
    "importusers",
    N_("import users from a CSV file or workbook"),
    "/importusers",
    ADMINISTRATORS,
    FilesArg(
        "file",
        N_(
            "Please send the list of people, as a CSV file or Excel workbook. It needs "
            "names, and user names or e-mail addresses. Roles, sections and student numbers "
            "are optional."
        ),
        files_max=1,
    ),
    Option(
        "encoding",
        N_("Which encoding, if the file is not UTF-8? For example cp1252"),
        parse=_parse_encoding,
        parts=_spelling_question,
        choices=_spelling_choices,
    ),
    Option(
        "columns",
        N_("Which columns? For example username: Login, name: Person"),
        parse=_parse_columns,
        parts=_next_column,
        choices=_column_choices,
        meaning=Meaning(Sort.COLUMNS),
    ),
    confirm=AmendableConfirmation(preview_roster, amend=decide, by_buttons=True),
    label=N_("Import a roster"),
    for_instructors=N_("Send them your list, or let students join by the link in /invite."),
)
async def import_roster(chat: Chat, values: ImportUsersArgs) -> Reply:
    plan = Plan.stored_in(values)
    renames, waiting = plan.renames, {*plan.waiting}
    whole = await _roster(chat, values)
    roster, skipped = without_rows(whole, waiting), _skipped(whole, waiting)
    again = [menu_button("importusers")] if waiting else []
    if not (roster.rows or roster.dropped):
        return card(_("Nothing was imported"), *skipped, buttons=again)
    roster = await _with_stored_names(chat, await _with_roles(chat, roster, renames), renames)
    receipt = await _import(chat, chat.lms, roster, renames)
    dropped = receipt.item.dropped
    return saved_card(
        receipt,
        _imported(receipt.item.added, receipt.item.changed),
        *([_("Dropped, and disabled: {users}", users=listed(dropped))] if dropped else []),
        *skipped,
        *_remarks(receipt.item, roster),
        buttons=[*(_ways_in(chat, roster) if receipt.item.added else []), *again, menu_button("users")],
    )


def _skipped(roster: Roster, waiting: Set[str]) -> list[str]:
    names = listed([row.display_name for row in roster.rows if row.username in waiting])
    sentence = _(
        "Skipped, because they may have an account: {names}. Send the file again to decide.", names=names
    )
    return [sentence] if waiting else []


def _ways_in(chat: Chat, roster: Roster) -> list[Button]:
    """At the invitation, students prove who they are by their number."""
    invite, (links, *others) = menu_button("invite"), newcomer_buttons(chat)
    if chat.ways.provider or roster.has_secret_numbers:
        return [invite.primary, links, *others]
    return [links.primary, *others, invite]


async def _content(chat: Chat, values: ImportUsersArgs) -> bytes:
    """A school's export can contain passwords, so the bot does not keep it."""
    chat.host.expire_file(values["file"][0])
    content = await chat.fetch(values["file"][0])
    # After a refusal, the encoding is still that of the earlier file.
    if values["encoding"] and not (content.startswith(ZIP_SIGNATURE) or stated_encoding(content)):
        return content.decode(values["encoding"], "replace").encode()
    return content


async def _roster(chat: Chat, values: ImportUsersArgs) -> Roster:
    return await asyncio.to_thread(read_roster, await _content(chat, values), values["columns"] or {})


async def _with_roles(chat: Chat, roster: Roster, renames: Renames) -> Roster:
    if roster.with_roles:
        return roster
    # Existing users keep their role. A retry must send the same request, also if an administrator has
    # become an instructor meanwhile.
    usernames = [*(row.username for row in roster.rows), *(old for old, _new in renames)]
    users = await chat.lms.get_for(User, usernames)
    roles = {user.username: Role.ADMINISTRATOR.value if user.administers else user.role for user in users}
    roles |= {new: roles[old] for old, new in renames if old in roles}
    rows = tuple(replace(row, role=roles.get(row.username, row.role)) for row in roster.rows)
    return replace(roster, rows=rows)


async def _with_stored_names(chat: Chat, roster: Roster, renames: Renames) -> Roster:
    """Nobody is renamed only to get a middle name or a comma."""
    if not roster.simple_names:
        return roster
    users = await chat.lms.get_for(
        User, [*roster.simple_names, *(old for old, _new in renames)], with_left=True
    )
    stored = {user.username: user.display_name for user in users}
    stored |= {new: stored[old] for old, new in renames if old in stored}
    kept = {username: name for username, name in roster.simple_names.items() if stored.get(username) == name}
    rows = tuple(replace(row, display_name=kept.get(row.username, row.display_name)) for row in roster.rows)
    return replace(roster, rows=rows)


async def _import(chat: Chat, lms: LmsClient, roster: Roster, renames: Renames) -> Receipt[ImportCounts]:
    """Raises BadSheet for errors in single rows, else LmsError."""
    try:
        return await lms.import_roster(chat.request_id, roster.rows, renames, roster.dropped)
    except LmsError as error:
        problems = row_problems(error, roster.lines, roster.id_column)
        if not problems:
            raise
        raise BadSheet(problems) from error


def _below(heading: str, items: Sequence[object]) -> list[Content]:
    return first_rows([Row(str(each)) for each in items], CHANGES_SHOWN, heading)


async def _doubtful_owners(chat: Chat, roster: Roster, users: Sequence[User]) -> list[str]:
    """A wrong address or number may have let the wrong person in. Only the administrator knows whether it
    was wrong or has changed, so the import signs nobody out."""
    usernames = with_other_address_or_number(roster, users)
    if not usernames:
        return []
    absent = {each.username for each in await chat.lms.get_all(User, not_arrived=True)}
    heading = _(
        "Whoever has signed in with the old address or number keeps the account. If that may be somebody "
        "else, type this after the import:"
    )
    commands = [f"/resetpassword {each}" for each in usernames if each not in absent]
    return [heading, *phrases.first_lines(commands, CHANGES_SHOWN)] if commands else []


def _new_staff(roster: Roster, users: Sequence[User], renames: Sequence[Rename]) -> str:
    """Names the new users who are no students, administrators first: they can read the data of the class."""
    existing = {*(user.username for user in users), *(each.row.username for each in renames)}
    new = sorted((row.role, row.username) for row in roster.rows if row.username not in existing)
    staff = [f"{name} ({phrases.role_name(role)})" for role, name in new if role != Role.STUDENT.value]
    return listed(staff)


def _renames_listed(renames: Sequence[Rename], roster: Roster) -> list[Content]:
    if not renames:
        return []
    heading = ngettext(
        "{count} user has another user name in the file, but the same {column}, and is renamed:",
        "{count} users have other user names in the file, but the same {column}, and are renamed:",
        len(renames),
        column=f"“{roster.id_column}”",
    )
    return [
        Listing([Row(str(each)) for each in renames], heading),
        _("They keep their work and their password, and are notified."),
    ]


def _left_as_is(roster: Roster, users: Sequence[User]) -> list[str]:
    """Names the users of the file who keep another role or an address, or stay disabled."""
    roles = {row.username: row.role for row in roster.rows}
    in_file = [user for user in users if user.username in roles]
    with_other_role = [
        f"{user.username} ({phrases.role_name(user.shown_role)})"
        for user in in_file
        if roster.with_roles and {roles[user.username], user.shown_role} == {"instructor", "assistant"}
    ]
    lines = []
    if with_other_role:
        lines.append(
            _("These keep their role, which /assistants changes: {users}", users=listed(with_other_role))
        )
    without_address = {row.username for row in roster.rows if roster.with_addresses and not row.email}
    if kept := [user.username for user in in_file if user.email and user.username in without_address]:
        lines.append(
            _("These keep their e-mail address until you import another: {users}", users=listed(kept))
        )
    if disabled := [user.username for user in in_file if user.disabled]:
        lines.append(_("These stay disabled until you /enable them: {users}", users=listed(disabled)))
    return lines


def _import_question(added: int, changed: int) -> str:
    if not changed:
        return ngettext("Import {count} new user?", "Import {count} new users?", added)
    if not added:
        return ngettext("Change {count} user?", "Change {count} users?", changed)
    return _("Import the roster: {added} new, {changed} changed?", added=added, changed=changed)


def _imported(added: int, changed: int) -> str:
    if not changed:
        return ngettext("Imported {count} new user", "Imported {count} new users", added)
    if not added:
        return ngettext("Changed {count} user", "Changed {count} users", changed)
    return _("Imported the roster: {added} new, {changed} changed", added=added, changed=changed)


def _remarks(counts: ImportCounts, roster: Roster) -> list[AnyText]:
    unchanged = unless_zero("{count} user is unchanged.", "{count} users are unchanged.", counts.unchanged)
    skipped = unless_zero(
        "Skipped {count} row that is not enabled.",
        "Skipped {count} rows that are not enabled.",
        roster.left_out - len(counts.dropped),
    )
    return [*unchanged, *skipped, *roster.remarks]
