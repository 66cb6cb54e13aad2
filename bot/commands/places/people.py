"""A student's page, the progress of the class, and for administrators all accounts."""

from dataclasses import replace

from bot.arguments.people import require_instructor
from bot.chat import Chat
from bot.client import CourseRules, Progress, User
from bot.commands.gradebook.course_total import progress_of
from bot.commands.people.users import user_content, user_listing
from bot.commands.places import router
from bot.commands.places.tabs import in_students
from bot.commands.places.views import (
    Empty,
    PlaceRequest,
    PlaceView,
    ViewOption,
    details,
    has_more,
    in_sections,
    item_view,
    name_term,
)
from bot.commands.routing import menu_button
from bot.commands.students.progress import own_progress_content, progress_listing, student_content
from bot.commands.students.record import record_of
from bot.core.blocks import SEPARATOR, Cell, Column, Facts, Listing, Narrow, Row, Tone
from bot.core.declarations.roles import ADMINISTRATORS, MAY_EXTEND, STAFF, STUDENTS
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Role
from bot.replies import button
from documents.language.name_order import as_spoken


@router.query("progress", STUDENTS | STAFF, adapt=name_term)
async def progress(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item:
        require_instructor(chat, request.item, "/progress")
        return await _student(chat, await progress_of(chat, request.item), request)
    if chat.role is not Role.STUDENT:
        return in_students(chat, "progress", await in_sections(chat, request, _students))
    if own := await chat.lms.get_all(Progress):
        return item_view(own_progress_content(own[0]), button(_("Grades"), "grades"))
    return PlaceView(_("Progress"), empty=Empty(_("You have no grades yet.")))


async def _student(chat: Chat, progress: Progress, request: PlaceRequest) -> PlaceView:
    """Its later parts have older threads."""
    part = replace(request.rows(), by_family_name=False)
    record = await record_of(chat, progress.student, part)
    content = student_content(chat, progress, record.facts)
    buttons = [*content.links, *(message.primary for message in content.message), *content.arrangements]
    if chat.roles & MAY_EXTEND:
        buttons.append(button(_("Extra time"), "extratime", progress.student).about(progress.student))
    if chat.roles & ADMINISTRATORS:
        buttons.append(button(_("Account"), "users", progress.student))
    tabs = {"": _("Overview"), "total": _("Course total")}
    page = PlaceView(
        as_spoken(progress.student_name),
        buttons=buttons,
        parent=button(_("Students"), "students"),
        facts=[content.standing] if progress.total or progress.maximum else [],
        tabs=[ViewOption(value, label, value == request.tab) for value, label in tabs.items()],
    )
    if request.tab == "total":
        return replace(page, details=details(*content.details))
    lists = [record.threads] if request.part else [record.work, record.attendance, record.threads]
    return replace(
        page,
        details=details(Facts(record.facts)),
        empty=Empty(_("No assignments yet")),
        groups=[_as_table(listing) for listing in lists if listing.rows],
        has_more=has_more(part, record.thread_count),
    )


def _as_table(listing: Listing) -> Listing:
    def cells(row: Row) -> list[Cell]:
        notes = Cell(SEPARATOR.join(filter(None, row.details)))
        if row.badge and row.badge.tone is Tone.SCORE:
            return [Cell(when=row.when), notes, Cell(), Cell(row.badge.words)]
        return [Cell(when=row.when), notes, Cell(badge=row.badge), Cell()]

    columns = [
        Column(_("Title")),
        Column(_("Date")),
        Column(_("Details")),
        Column(_("Status"), narrow=Narrow.BESIDE),
        Column(_("Points"), True, Narrow.BESIDE),
    ]
    return replace(listing, rows=[replace(row, cells=cells(row)) for row in listing.rows], columns=columns)


async def class_buttons(chat: Chat) -> list[Button]:
    roster = [menu_button("importusers")] if chat.roles & ADMINISTRATORS else []
    late_days = [menu_button("latedays")] if (await chat.lms.get_only(CourseRules)).late_days.days else []
    return [menu_button("invite").primary, *roster, menu_button("sections"), *late_days]


async def _students(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = await chat.lms.get_part(Progress, request.rows(), words=request.words)
    return PlaceView(
        _("Progress"),
        buttons=[] if request.part else await class_buttons(chat),
        facts=[
            ngettext("{count} student", "{count} students", found.total),
            *([_("Points and totals count only released grades")] if found.total else []),
        ],
        empty=Empty(_("No students yet"), _("Invite the class with one link.")),
        search=_("Search by name") if found.total or request.words else "",
        groups=[progress_listing(found.items)],
        has_more=has_more(request.rows(), found.total),
    )


@router.query("users", ADMINISTRATORS, adapt=name_term)
async def users(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item and (user := await chat.lms.get_first(User, person=request.item)):
        accounts = button(_("Staff and accounts"), "users") if chat.roles & STAFF else menu_button("users")
        return replace(item_view(user_content(chat, user), accounts), title=as_spoken(user.display_name))
    # As for /users, the item can be a role.
    searched = replace(request, words=request.words or request.item)
    return in_students(chat, "users", await in_sections(chat, searched, _users))


async def _users(chat: Chat, request: PlaceRequest) -> PlaceView:
    roles = {
        "all": _("All"),
        Role.INSTRUCTOR.value: _("Teaching staff"),
        Role.ADMINISTRATOR.value: _("Administrators"),
        Role.STUDENT.value: _("Students"),
    }
    chosen = request.chip if request.chip in roles else "all"
    found = await chat.lms.get_part(
        User, request.rows(), words=request.words, enabled_role="" if chosen == "all" else chosen
    )
    return PlaceView(
        _("Users"),
        buttons=[menu_button("adduser").primary, menu_button("importusers"), menu_button("invite")],
        facts=[ngettext("{count} account", "{count} accounts", found.total)],
        chips=[ViewOption(role, label, role == chosen) for role, label in roles.items()],
        empty=Empty(_("Nobody has this role yet")),
        search=_("Search by name"),
        groups=[user_listing(found.items)],
        has_more=has_more(request.rows(), found.total),
    )
