"""/grades, /regrade and /regrades: grades with their feedback, and requests to change them."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments.sections import SECTION, by_section
from bot.arguments.timely_work import on_grades, on_own_grade
from bot.arguments.titles import work_label
from bot.chat import Chat
from bot.client import (
    Assignment,
    Grade,
    ListSlice,
    LmsError,
    NewRegrade,
    NewRegradeReply,
    NewRegradeWithdrawal,
    Regrade,
    Submission,
)
from bot.commands.grading import own_selection, router
from bot.commands.grading.own_grades import grade_row, grades_reply, open_grade_button, with_title
from bot.commands.grading.own_marks import DEDUCTION, mark_button, mark_card
from bot.commands.grading.regrade_sentences import with_whole_reason
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import grade_of
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row, facts
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.listeners import with_item
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.errors import BadArgument, unless_failed
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Document, OutgoingFile, Reply, Role
from bot.core.richtext import Content, Text, bold, lines, quote
from bot.replies import (
    FILE_NUMBER,
    NAME_SEARCH,
    PAGE,
    PAGE_ITEMS,
    WORD_SEARCH,
    button,
    card,
    file_card,
    files_or_buttons,
    paginate,
    read_page,
    saved_card,
    searched,
)
from bot.replies.admissions import own_admission
from bot.replies.commented_work import commented_document, commented_pdf_buttons
from bot.replies.disabled_students import REPLY_NOT_READ
from bot.replies.grade_lines import (
    grade_details,
    grade_points,
    is_from_tests,
    regrade_deadline,
    release_one_button,
)
from bot.replies.late_day_lines import late_days_spent
from bot.replies.mark_lines import about_mark
from bot.replies.people_lists import in_name_order, nobody_matches
from bot.replies.regrades import request_row
from bot.replies.review_lines import review_buttons
from documents.language.name_order import name_list
from protos.limits import REGRADE_REASON_CHARACTERS_MAX

LATEST_SHOWN = 3

REGRADE_ID = arguments.item_id("R")


class GradesArgs(own_selection.OwnConditions):
    assignment: str | None
    file: int | None
    page: int | None
    about: str | None
    search: str | None
    deduction: str | None


@router.command(
    "grades",
    N_("your grades and feedback"),
    "/grades A1",
    STUDENTS,
    Arg("assignment", N_("Which assignment's grade?"), parse=arguments.item_id("A"), required=False),
    FILE_NUMBER,
    PAGE,
    ButtonOption("about", arguments.one_of("graded")),
    WORD_SEARCH,
    DEDUCTION,
    *own_selection.OWN_CONDITIONS,
    aside=True,
    lists=("assignments",),
    label=N_("My grades"),
    sentence_fit=on_grades,
    shows_own_record=True,
)
async def list_grades(chat: Chat, values: GradesArgs) -> Reply:
    wanted = values["assignment"]
    if wanted or values["about"] or own_selection.typed_options(values):
        newest = counting_grades(await chat.lms.get_all(Grade))
        if values["about"]:
            return await _whether_graded(chat, wanted or "", newest)
        if wanted:
            return await _one_grade(chat, wanted, newest, values)
        if newest:
            return _selected_grades(chat, own_selection.with_scores(newest.values()), values)
    return await grades_reply(chat, values["page"], values["search"])


async def _one_grade(chat: Chat, wanted: str, newest: Mapping[str, Grade], values: GradesArgs) -> Reply:
    if wanted not in newest and (admission := await own_admission(chat, wanted)):
        return card(await _no_grade(chat, wanted), *admission, buttons=[menu_button("progress")])
    grade = await require_grade(chat, newest, wanted)
    if values["deduction"]:
        return await mark_card(chat, wanted, values["deduction"])
    if values["file"]:
        back = menu_button("grades")
        return await file_card(chat, grade.id, grade.files, values["file"], back)
    content = await grade_content(chat, grade)
    return card(
        content.title,
        *content.details,
        buttons=[*content.links, *content.commented_pdf, *content.actions, menu_button("grades")],
        files=content.files,
        document=content.document,
    ).at("grades", wanted)


def _selected_grades(chat: Chat, grades: Iterable[Grade], values: GradesArgs) -> Reply:
    words = values["search"]
    titled = with_title(grades, words)
    found = own_selection.selected(titled, values)
    shown = paginate(found, values["page"], "grades", *own_selection.typed_options(values), *searched(words))
    headline, *details = own_selection.summary(found, len(titled), values)
    rows = Listing([grade_row(chat, each) for each in shown.items])
    return shown.card(headline, *details, rows, buttons=[menu_button("grades")])


def counting_grades(grades: Iterable[Grade]) -> dict[str, Grade]:
    """By assignment. They are sorted by attempt, so the newest one stays, unless a better one counts."""
    return {grade.assignment_id: grade for grade in grades if not grade.outdone}


async def require_grade(chat: Chat, grades: Mapping[str, Grade], assignment_id: str) -> Grade:
    """Raises BadValue without a grade, and LmsError if there is no such assignment."""
    if assignment_id not in grades:
        raise BadValue(await _no_grade(chat, assignment_id))
    return grades[assignment_id]


async def _no_grade(chat: Chat, assignment_id: str) -> str:
    label = (await chat.lms.get(Assignment, assignment_id)).label
    return _("You have no grade for {assignment} yet.", assignment=label)


async def _whether_graded(chat: Chat, assignment_id: str, grades: Mapping[str, Grade]) -> Reply:
    """`grades` are those that count, by assignment. Without an assignment the answer covers all work."""
    attempts = await chat.lms.get_all(Submission, assignment_id=assignment_id)
    newest = {each.assignment_id: each for each in attempts}
    if not assignment_id:
        return await _what_is_graded(chat, newest, grades)
    assignment = await chat.lms.get(Assignment, assignment_id)
    title = phrases.item_label(assignment_id, assignment.title)
    grade, attempt = grades.get(assignment_id), newest.get(assignment_id)
    if grade is not None and (attempt is None or attempt.graded):
        graded = _("{assignment} is graded: {points}", assignment=title, points=grade_points(grade))
        chat.opened_id = grade.id
        return card(
            phrases.yes_or_no(True, graded), *grade_details(grade), buttons=[open_grade_button(grade)]
        )
    details = [] if attempt or assignment.rules.on_paper else [_("You have not handed it in yet.")]
    if grade is not None:
        details.append(
            phrases.capitalize(_("an earlier attempt graded {points}", points=grade_points(grade)))
        )
    return card(
        phrases.yes_or_no(False, _("{assignment} has no grade yet.", assignment=title)),
        *details,
        *await own_admission(chat, assignment_id),
        buttons=[menu_button("grades")],
    )


async def _what_is_graded(chat: Chat, newest: Mapping[str, Submission], grades: Mapping[str, Grade]) -> Reply:
    assignments = await chat.lms.get_all(Assignment, without_counts=True)
    waiting = [
        each.label
        for each in assignments
        if each.id in newest and not (newest[each.id].graded or each.withdrawn)
    ]
    latest = sorted(grades.values(), key=lambda grade: grade.graded_at, reverse=True)[:LATEST_SHOWN]
    if waiting:
        headline = _("Not graded yet: {assignments}", assignments=", ".join(waiting))
    else:
        headline = _("All your work is graded.") if latest else _("You have no grades yet.")
    return card(
        headline, Listing([grade_row(chat, each) for each in latest]), buttons=[menu_button("grades")]
    )


@dataclass(frozen=True, slots=True)
class GradeContent:
    """What a student sees of a grade, on the card and in the place."""

    title: str
    details: Sequence[Content]
    links: Sequence[Button]
    """They lead to the files of the feedback, and to the scanned paper."""
    has_paper: bool
    commented_pdf: Sequence[Button]
    actions: Sequence[Button]
    files: Sequence[OutgoingFile]
    document: Document | None


async def grade_content(chat: Chat, grade: Grade) -> GradeContent:
    chat.opened_id = grade.id
    assignment = await chat.lms.get(Assignment, grade.assignment_id)
    files, links = await files_or_buttons(chat, "grades", grade.assignment_id, grade.id, grade.files)
    has_paper = assignment.rules.on_paper and not grade.recorded
    if has_paper:
        links.append(button(_("Your paper"), "submissions", grade.id))
    requests = [each for each in await chat.lms.get_all(Regrade) if each.assignment_id == grade.assignment_id]
    waiting = next((request for request in requests if not request.resolved), None)

    details: list[Content] = []
    if requests:
        rows = [replace(_regrade_row(chat, request), title=_("Regrade request")) for request in requests]
        details.append(Listing(rows))
    details += _grade_lines(chat, grade, assignment)
    if not waiting:
        details += regrade_deadline(grade, chat.calendar)
    details += await own_admission(chat, grade.assignment_id)

    actions = []
    if waiting:
        actions += _request_buttons(waiting, chat.role)
    elif not grade.regrade_closed:
        actions.append(button(_("Request a regrade"), "regrade", grade.assignment_id))
    actions += review_buttons(assignment)
    return GradeContent(
        f"{grade.assignment_label}, {grade_points(grade)}",
        details,
        links,
        has_paper,
        commented_pdf_buttons(grade),
        actions,
        files,
        commented_document(grade),
    )


def _grade_lines(chat: Chat, grade: Grade, assignment: Assignment) -> list[Content]:
    """Says how the grade came about, and who has given it."""
    details: list[Content] = []
    if grade.recorded and not (grade.earned or grade.excused or assignment.rules.on_paper):
        details.append(_("It was not handed in here."))
    details += late_days_spent(grade.late_days)
    if assignment.rules.best_attempt:
        details.append(_("The best attempt counts"))
    details += grade_details(grade, assignment.rules.rubric, with_files=False, mark_button=mark_button)
    graders = _("the tests") if is_from_tests(grade) else name_list([*grade.other_graders, grade.grader])
    graded_on = chat.calendar.absolute(grade.graded_at)
    details.append(facts((_("Graded by"), graders), (_("Graded on"), graded_on)))
    return details


async def _graded_assignments(chat: Chat, values: object) -> list[Choice]:
    grades = await chat.lms.get_all(Grade)
    if not grades:
        raise BadValue(_("You have no grades yet."))
    newest = {grade.assignment_id: grade for grade in grades}
    return [
        Choice(each, phrases.item_label(each, grade.assignment_title), grade.graded_at)
        for each, grade in newest.items()
    ]


class RegradeArgs(TypedDict):
    assignment: str
    reason: str
    deduction: str | None


@router.command(
    "regrade",
    N_("request a regrade"),
    "/regrade A1 My proof is on page 2.",
    STUDENTS,
    Arg(
        "assignment",
        N_("Which assignment's grade?"),
        parse=arguments.item_id("A"),
        choices=_graded_assignments,
        known=arguments.only_choice(_graded_assignments),
    ),
    TextArg(
        "reason",
        N_("Why should it be regraded?"),
        parse=arguments.bounded(REGRADE_REASON_CHARACTERS_MAX),
        grows_on_card=True,
    ),
    DEDUCTION,
    lists=("grades",),
    recipient=with_item(lambda item: _("Regrade request for {item}", item=item)),
    title=N_("Regrade request"),
    sentence_fit=on_own_grade,
    sentence_tags=with_whole_reason,
)
async def request_regrade(chat: Chat, values: RegradeArgs) -> Reply:
    receipt = await chat.lms.post(
        chat.request_id,
        NewRegrade(
            assignment_id=values["assignment"], reason=values["reason"], mark_id=values["deduction"] or ""
        ),
    )
    regrade = receipt.item
    title = phrases.item_label(regrade.assignment_id, regrade.assignment_title)
    if len(regrade.messages) == 1:
        headline = _("Requested a regrade of {assignment}", assignment=title)
    else:
        headline = _("Added to your request about {assignment}", assignment=title)
    return saved_card(
        receipt,
        headline,
        *about_mark(regrade.messages[-1].mark),
        _("The instructors are notified. You will be notified when they answer."),
        buttons=[
            button(_("Open the request"), "regrades", regrade.id),
            menu_button("grades"),
            withdraw_button(regrade),
        ],
    )


def withdraw_button(regrade: Regrade) -> Button:
    return button(_("Withdraw the request"), "resolve", regrade.id).dangerous


async def withdraw_regrade(chat: Chat, regrade_id: str) -> Reply:
    receipt = await chat.lms.post(chat.request_id, NewRegradeWithdrawal(regrade_id=regrade_id))
    grades = counting_grades(
        await unless_failed(chat.lms.get_all(Grade, assignment_id=receipt.item.assignment_id)) or ()
    )
    deadline = [line for each in grades.values() for line in regrade_deadline(each, chat.calendar)]
    return saved_card(
        receipt,
        _("Withdrew your regrade request for {work}", work=_regrade_label(chat, receipt.item)),
        *(deadline or [_("You can request a regrade again.")]),
        buttons=[menu_button("grades")],
    )


class RegradesArgs(TypedDict):
    request: str | None
    page: int | None
    section: str | None
    search: str | None


@router.command(
    "regrades",
    N_("list regrade requests"),
    "/regrades R1",
    STUDENTS | STAFF,
    Arg("request", N_("Which regrade request?"), parse=REGRADE_ID, required=False),
    PAGE,
    SECTION,
    NAME_SEARCH,
    aside=True,
    lists=("regrades",),
    label=N_("Regrade requests"),
)
@by_section("regrades", unless=("request",))
async def list_regrades(chat: Chat, values: RegradesArgs) -> Reply:
    if values["request"]:
        regrade = await chat.lms.get(Regrade, values["request"])
        return regrade_thread(chat, regrade)
    instructor = chat.role is Role.INSTRUCTOR
    if words := values["search"]:
        requests = await chat.lms.get_all(Regrade, pending=instructor)
        found = in_name_order(requests, lambda each: (each.student_name, each.student), words)
        shown = paginate(found, values["page"], "regrades", *searched(words))
    else:
        fetch = partial(chat.lms.get_part, Regrade, pending=instructor)
        shown = await read_page(fetch, values["page"], "regrades")
    search = shown.name_search(words) if instructor else []
    if words and not shown.total:
        return card(nobody_matches(words), *search, buttons=[menu_button("regrades")])
    if not shown.total and instructor:
        return card(
            _("No open regrade requests."),
            _("Closed ones are with their submissions."),
            buttons=[menu_button("pending")],
        )
    if not shown.total:
        return card(_("You have no regrade requests."), buttons=[menu_button("grades")])
    return shown.card(
        ngettext("{count} regrade request", "{count} regrade requests", shown.total),
        *search,
        Listing([_regrade_row(chat, each) for each in shown.items]),
    )


async def open_regrades(chat: Chat) -> list[Choice]:
    oldest = await chat.lms.get_part(Regrade, ListSlice(0, PAGE_ITEMS), pending=True)
    return [Choice(each.id, _regrade_label(chat, each)) for each in oldest.items]


async def buttons_to_close_regrade(chat: Chat, grade: Grade) -> list[Button]:
    """For the open request about a grade that was just released."""
    with suppress(LmsError):  # the grade is released, so an error must not hide that
        requests = await chat.lms.get_part(
            Regrade, ListSlice(0, PAGE_ITEMS), pending=True, student=grade.student
        )
        about = (each for each in requests.items if each.assignment_id == grade.assignment_id)
        return [button(_("Close the regrade request"), "resolve", each.id) for each in about]
    return []


def still_open(count: int) -> list[Text]:
    line = ngettext(
        "{count} regrade request is still open. The student sees “Waiting” until you close it.",
        "{count} regrade requests are still open. The students see “Waiting” until you close them.",
        count,
    )
    return [bold(line)] if count else []


async def regrades_after_release(chat: Chat, assignment_id: str = "") -> tuple[list[Text], list[Button]]:
    """A release closes no request, so its receipt leads to the open ones of the assignment, or of all."""
    requests = await unless_failed(
        chat.lms.get_part(Regrade, ListSlice(0, 1), pending=True, assignment_id=assignment_id)
    )
    if requests is None or not requests.total:
        return [], []
    if requests.total > 1:
        return still_open(requests.total), [menu_button("regrades").primary]
    answer = button(_("Answer the request"), "gradenext", f"request={requests.items[0].id}")
    return still_open(1), [answer.primary]


def regrade_thread(chat: Chat, regrade: Regrade) -> Reply:
    messages = [
        Row(
            each.author,
            when=chat.calendar.when(each.written_at),
            body=lines(*about_mark(each.mark), quote(each.text)),
        )
        for each in regrade.messages
    ]
    shown = card(
        _regrade_headline(chat, regrade),
        Listing(messages),
        *([] if regrade.resolved else _not_read(regrade)),
        buttons=_request_buttons(regrade, chat.role),
    )
    if chat.role is Role.INSTRUCTOR and not regrade.resolved:
        return replace(shown, on_reply=f"resolve:{regrade.id}:close=no")
    return shown


class ResolveArgs(TypedDict):
    item: str
    close: bool | None
    text: str | None


async def ask_before_reply(chat: Chat, values: ResolveArgs) -> Reply | None:
    """A reply is final. The card warns if the student would hear that the request is closed and still see
    the old grade, or would not read the reply."""
    if not values["item"].startswith("R") or chat.role is not Role.INSTRUCTOR:
        return None
    regrade = await chat.lms.get(Regrade, values["item"])
    if regrade.resolved:  # the nodes refuse it
        return None
    draft = None if values["close"] is False else await _draft(chat, regrade)
    reply = [quote(values["text"]), *_not_read(regrade)] if values["text"] else []
    if draft is not None:
        return card(
            _("Close the request about {work} without the new grade?", work=_work(regrade)),
            *reply,
            _not_released(draft),
            buttons=[release_one_button(draft, regrade.student_name)],
        )
    if chat.incoming.press.startswith("confirm:") and not regrade.student_disabled:
        return None  # its card has warned, and the grade has been released since
    if values["close"] is not False:
        return card(_("Close the request about {work}?", work=_work(regrade)), *reply)
    return card(_("Answer the request about {work}?", work=_work(regrade)), *reply) if reply else None


def _not_read(regrade: Regrade) -> list[Text]:
    return [bold(REPLY_NOT_READ)] if regrade.student_disabled else []


async def _draft(chat: Chat, regrade: Regrade) -> Grade | None:
    grade = await grade_of(chat, regrade.submission_id)
    return None if grade is None or grade.released else grade


def _not_released(draft: Grade) -> str:
    return _(
        "The new grade, {points}, is not released yet, so the student does not see it.",
        points=grade_points(draft),
    )


async def reply_to_regrade(chat: Chat, values: ResolveArgs) -> Reply:
    """Reply with values["text"], close the request, or both. Raises LmsError."""
    close = values["close"] is not False
    if not close and not values["text"]:
        raise BadArgument("text", _("Write a reply, or close the request."))
    receipt = await chat.lms.post(
        chat.request_id, NewRegradeReply(regrade_id=values["item"], text=values["text"] or "", resolve=close)
    )
    regrade = receipt.item
    work, draft = _work(regrade), None
    with suppress(LmsError):  # the reply is saved, so an error must not hide that
        draft = await _draft(chat, regrade)
    return saved_card(
        receipt,
        _("Closed the request about {work}", work=work)
        if regrade.resolved
        else _("Answered the request about {work}", work=work),
        *([quote(values["text"])] if values["text"] else []),
        *([_not_released(draft)] if draft else []),
        buttons=[
            *([release_one_button(draft, regrade.student_name).primary] if draft else []),
            button(_("Open the request"), "regrades", regrade.id),
            menu_button("regrades"),
        ],
    )


def _request_buttons(regrade: Regrade, role: Role) -> list[Button]:
    if role is not Role.INSTRUCTOR:
        if regrade.resolved:
            return [menu_button("grades")]
        return [button(_("Add a comment"), "regrade", regrade.assignment_id), withdraw_button(regrade)]
    look = button(_("Open {item}", item=_work(regrade)), "submissions", regrade.submission_id)
    if regrade.resolved:
        return [look]
    return [
        look,
        button(_("Change the grade"), "gradenext", f"submission={regrade.submission_id}"),
        button(_("Answer"), "resolve", regrade.id, "close=no").primary,
        button(_("Close"), "resolve", regrade.id),
    ]


def _work(regrade: Regrade) -> str:
    title = phrases.item_label(regrade.assignment_id, regrade.assignment_title)
    return work_label(regrade.submission_id, regrade.student_name, title)


def _regrade_label(chat: Chat, regrade: Regrade) -> str:
    title = phrases.item_label(regrade.assignment_id, regrade.assignment_title)
    return phrases.item_label(regrade.id, _work(regrade) if chat.role is Role.INSTRUCTOR else title)


def _regrade_row(chat: Chat, regrade: Regrade) -> Row:
    return request_row(chat, regrade, _regrade_label(chat, regrade))


def _regrade_headline(chat: Chat, regrade: Regrade) -> str:
    work = _regrade_label(chat, regrade)
    if regrade.withdrawn:
        return _("Regrade request for {work}, withdrawn", work=work)
    if regrade.resolved:
        return _("Regrade request for {work}, closed", work=work)
    return _("Regrade request for {work}, open", work=work)
