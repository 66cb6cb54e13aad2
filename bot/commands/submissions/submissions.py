"""/submissions: lists and opens submissions, accepts held ones, and lets an earlier attempt count."""

import asyncio
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import TypedDict

from bot import arguments
from bot.arguments import late_penalties
from bot.arguments.people import STUDENT, require_instructor, student_name
from bot.arguments.sections import SECTION, by_section
from bot.arguments.titles import original_id, submission_label
from bot.chat import Chat
from bot.client import Assignment, Grade, ListSlice, LmsClient, NewSentTimeAcceptance, Regrade, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.assignments.extensions import another_attempt_button
from bot.commands.assignments.submission_drafts import describe_drafts
from bot.commands.routing import menu_button
from bot.commands.submissions import arrival, counted_attempt, last_answers, router
from bot.commands.submissions.arrival_sentences import add_latest_work
from bot.commands.teams.teams import member_names
from bot.content.autograder import runs
from bot.content.commented_pdf import commented_pdf
from bot.content.files.previews import Preview, preview_of, work_document
from bot.core import phrases
from bot.core.bad_values import BadValue, NotThisArgument, too_many_words
from bot.core.blocks import Attached, Badge, FactPair, Listing, Row, Tone, facts, in_panel
from bot.core.dates import Calendar, elapsed
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Arg, Option
from bot.core.declarations.roles import MAY_EXTEND, MAY_RELEASE, STAFF, STUDENTS
from bot.core.errors import ignoring
from bot.core.i18n import N_, _, ngettext, percentage
from bot.core.messages import Button, Proof, Reply, Role
from bot.core.richtext import Content
from bot.replies import (
    FILE_NUMBER,
    NAME_SEARCH,
    PAGE,
    PAGE_ITEMS,
    attached_files,
    button,
    card,
    file_buttons,
    file_card,
    nothing_matches,
    paginate,
    read_page,
    saved_card,
    searched,
)
from bot.replies.commented_work import commented_document, commented_pdf_buttons
from bot.replies.grade_lines import (
    excuse_warning,
    grade_details,
    grade_points,
    grade_score,
    grading_buttons,
    hide_button,
    is_from_tests,
    open_work_button,
    release_one_button,
)
from bot.replies.item_content import ItemContent, item_card
from bot.replies.late_day_lines import late_days_spent
from bot.replies.regrades import request_row
from documents.language.name_search import fit
from protos.receipts import short_receipt

EXAMPLE = "/submissions S1"

SUBMISSION_ID = arguments.never_text(arguments.item_id("S"))
"""Rejects anything but an id: feedback typed after a name must never reach another student."""


def _submission_id(word: str) -> str:
    """An assignment id is left to the next argument."""
    if arguments.is_item_id(arguments.plain_id(word), "A"):
        raise NotThisArgument(phrases.not_an_id(word, "S1"))
    return arguments.item_id("S")(word)


class SubmissionsArgs(TypedDict):
    page: int | None
    submission: str | None
    file: int | None
    assignment: str | None
    waiting: bool | None
    accept: str | None
    acceptupto: str | None
    decline: str | None
    count: str | None
    about: str | None
    latest: str | None
    comments: bool | None
    student: str | None
    section: str | None
    search: str | None


@router.command(
    "submissions",
    N_("list submissions"),
    EXAMPLE,
    STUDENTS | STAFF,
    PAGE,
    Arg("submission", N_("Which submission?"), parse=_submission_id, required=False),
    FILE_NUMBER,
    replace(ASSIGNMENT, required=False),
    arguments.yes_no_option("waiting", N_("Only work that waits to be accepted: yes or no?")),
    ButtonOption("accept", SUBMISSION_ID),
    ButtonOption("acceptupto", SUBMISSION_ID),
    ButtonOption("decline", SUBMISSION_ID),
    ButtonOption("count", SUBMISSION_ID),
    Option(
        "about",
        N_("What do you want to know? arrived, time, or tests."),
        parse=arguments.one_of(arrival.ARRIVED, arrival.TIME, runs.TESTS),
    ),
    ButtonOption("latest", arguments.one_of(arrival.HOMEWORK, arrival.QUIZ, arrival.ANY)),
    arguments.yes_no_option("comments", N_("With a submission: as a PDF with its comments, yes or no?")),
    STUDENT,
    SECTION,
    NAME_SEARCH,
    aside=True,
    lists=("submissions",),
    label=N_("Submissions"),
    sentence_row=add_latest_work,
    shows_own_record=True,
)
@by_section("submissions", unless=("submission", "student", "accept", "decline", "count"))
async def list_submissions(chat: Chat, values: SubmissionsArgs) -> Reply:
    wanted, student = values["assignment"] or "", values["student"] or ""
    if values["accept"] or values["decline"] or values["acceptupto"] or values["count"]:
        return await _decide(chat, values)
    if values["submission"] and (wanted or student):
        raise BadValue(too_many_words(wanted or student, EXAMPLE))
    if values["about"] == runs.TESTS:
        return await _test_report(chat, values["submission"] or await _latest_tested(chat, wanted, student))
    chosen = values["submission"]
    names_work = wanted and (student or chat.role is Role.STUDENT)
    if not chosen and names_work and (values["comments"] or values["file"]):
        newest = await chat.lms.get_part(
            Submission, ListSlice(0, 1, newest_first=True), assignment_id=wanted, student=student
        )
        chosen = next((work.id for work in newest.items), None)
    if values["comments"]:
        return await _with_comments(chat, chosen)
    if chosen:
        return await (_one_file(chat, chosen, values["file"]) if values["file"] else _open(chat, chosen))
    if values["about"] and chat.role is Role.STUDENT and not student:
        return await arrival.own_arrival(chat, values["about"], wanted, values["latest"])
    return await _list(chat, values, await find_assignment(chat, wanted) if wanted else None)


async def _list(chat: Chat, values: SubmissionsArgs, assignment: Assignment | None) -> Reply:
    wanted, student = values["assignment"] or "", values["student"] or ""
    named = [phrases.item_label(wanted, assignment.title)] if assignment else []
    if values["waiting"]:
        if student:
            raise BadValue(too_many_words(student, "/submissions waiting=yes"))
        return await _waiting(chat, values["page"], wanted)
    if student:
        require_instructor(chat, student, EXAMPLE)
        name = await student_name(chat, student)
        if values["about"] and assignment:
            return await arrival.arrival_of(chat, values["about"], assignment, student, name)
    instructor = chat.role is Role.INSTRUCTOR
    if values["search"] and not (instructor or wanted):
        return await _own_by_title(chat, values["search"], values["page"])
    words = (values["search"] or "") if instructor and not student else ""
    of = [
        *([f"assignment={wanted}"] if wanted else []),
        *([f"student={student}"] if student else []),
    ]
    shown = await read_page(
        lambda part: chat.lms.get_part(Submission, part, assignment_id=wanted, student=student, words=words),
        values["page"],
        "submissions",
        *of,
        *searched(words),
        newest_first=True,
        by_family_name=instructor and bool(wanted),
        one_per_team=instructor and not student,
    )
    search = shown.name_search(words, *of) if instructor and not student else []
    if not (instructor or wanted):
        search = shown.option_search(_("Search by title"), "")
    if words and not shown.total:
        nothing = _("No submission matches “{words}”.", words=phrases.shorten(words))
        return card(nothing, *named, *search, buttons=[menu_button("submissions", *of)])
    drafts, draft_buttons = await describe_drafts(chat)
    waiting: Sequence[Content]
    waiting, waiting_buttons = (
        await sent_earlier.waiting(chat, wanted) if instructor else (await own_waiting(chat, wanted), [])
    )
    aside = await not_counting(chat, wanted, student) if student or not instructor else []
    if not shown.total:
        buttons = [*waiting_buttons, *draft_buttons, menu_button("assignments")]
        nothing = _("No submission counts yet.") if waiting and not instructor else _("No submissions yet.")
        return card(nothing, *named, *aside, *waiting, *drafts, buttons=buttons)
    reply = card(
        ngettext("{count} submission", "{count} submissions", shown.total),
        *named,
        *search,
        await submission_list(chat, shown.items, of_assignment=bool(wanted)),
        *shown.place,
        *aside,
        *waiting,
        *drafts,
        buttons=[*waiting_buttons, *draft_buttons],
        pager=shown.pager,
    )
    return reply if wanted and student else reply.at("submissions", wanted or student, words)


async def own_waiting(chat: Chat, assignment_id: str) -> list[Listing]:
    """A student's work that waits to be accepted."""
    found = await sent_earlier.read_waiting(chat, assignment_id, count=PAGE_ITEMS)
    rows = [_waiting_row(chat, each) for each in found.items]
    return [Listing(rows, sent_earlier.headline(found.total))] if rows else []


async def not_counting(chat: Chat, assignment_id: str, student: str = "") -> list[Listing]:
    """One student's attempts that are set aside, and their work that was turned down, the newest first."""
    part = ListSlice(0, PAGE_ITEMS, newest_first=True)
    found = await chat.lms.get_part(
        Submission, part, assignment_id=assignment_id, student=student, not_counting=True
    )
    rows = [_row(chat, each, {}, of_assignment=False) for each in found.items]
    return [Listing(rows, _("Does not count"))] if rows else []


async def own_with_title(chat: Chat, words: str, assignment_id: str = "") -> list[Submission]:
    """A student's submissions, the newest first. `words` are of an assignment's title, or empty."""
    found = (await chat.lms.get_all(Submission, assignment_id=assignment_id))[::-1]
    if not words:
        return found
    titled = {
        each.id for each in await chat.lms.get_all(Assignment, without_counts=True) if fit(words, each.title)
    }
    return [each for each in found if each.assignment_id in titled]


async def _own_by_title(chat: Chat, words: str, page: int | None) -> Reply:
    found = await own_with_title(chat, words)
    shown = paginate(found, page, "submissions", *searched(words))
    return shown.card(
        ngettext("{count} submission", "{count} submissions", len(found))
        if found
        else nothing_matches(words),
        *shown.option_search(_("Search by title"), words),
        await submission_list(chat, shown.items, of_assignment=False),
        buttons=[menu_button("submissions")],
    ).at("submissions", words=words)


async def submission_list(chat: Chat, submissions: Sequence[Submission], *, of_assignment: bool) -> Listing:
    """In the list `of_assignment`, the rows do not repeat that."""
    students = defaultdict[str, set[str]](set)
    is_of_one = len({each.student for each in submissions}) == 1 and not of_assignment
    for each in submissions:
        if each.graded:
            team = () if is_of_one or chat.role is not Role.INSTRUCTOR else each.team
            students["" if is_of_one else each.assignment_id] |= {
                each.student,
                *(member.username for member in team),
            }
    found = await asyncio.gather(
        *(chat.lms.get_for(Grade, names, assignment_id=id_) for id_, names in students.items())
    )
    grades = {grade.id: grade for each in found for grade in each}
    return Listing([_row(chat, each, grades, of_assignment=of_assignment) for each in submissions])


def _score_badge(submission: Submission, grades: Mapping[str, Grade]) -> Badge | None:
    """It has each of the different scores of a team."""
    ids = submission.id, *(each.submission_id for each in submission.team)
    if not (own := [grades[each] for each in ids if each in grades]):
        return None
    points = "; ".join(
        dict.fromkeys(grade_points(each) if each.excused else grade_score(each) for each in own)
    )
    return (
        Badge(points, Tone.SCORE) if all(each.released for each in own) else Badge(f"{points}, {_('draft')}")
    )


def _row(chat: Chat, submission: Submission, grades: Mapping[str, Grade], *, of_assignment: bool) -> Row:
    for_staff = chat.role is Role.INSTRUCTOR
    title = label = submission_label(submission, for_staff=for_staff)
    details = [*sent_earlier.mark(submission), *_being_graded(submission)]
    if of_assignment and for_staff:
        title = student_names_of(submission)
        details[:0] = [_("attempt {number}", number=submission.attempt)] if submission.attempt > 1 else []
    elif of_assignment and not submission.recorded:
        title = _("Attempt {attempt}", attempt=submission.attempt)
    badge = Badge(_("Late"), Tone.WARNING) if submission.late else None
    if score := _score_badge(submission, grades):
        badge, details = score, [_("late") if submission.late else "", *details]
    when = chat.calendar.when(submission.submitted_at)
    return Row(title, details, when, badge, button=button(label, "submissions", submission.id))


def _waiting_row(chat: Chat, submission: Submission) -> Row:
    for_staff = chat.role is Role.INSTRUCTOR
    label = submission_label(submission, for_staff=for_staff)
    return Row(
        label,
        sent_earlier.mark(submission),
        chat.calendar.when(submission.sent_at or submission.submitted_at),
        button=button(label, "submissions", submission.id),
        actions=sent_earlier.accept_buttons(submission) if chat.roles & MAY_EXTEND else (),
        action_label=_("Accept"),
    )


async def _waiting(chat: Chat, page: int | None, assignment_id: str) -> Reply:
    instructor = chat.role is Role.INSTRUCTOR
    shown = await read_page(
        lambda part: chat.lms.get_part(Submission, part, assignment_id=assignment_id, sent_earlier=True),
        page,
        "submissions",
        "waiting=yes",
        *([f"assignment={assignment_id}"] if assignment_id else []),
        one_per_team=instructor,
    )
    if not shown.total:
        return card(_("No work waits to be accepted."), buttons=[menu_button("submissions")])
    rows = [_waiting_row(chat, each) for each in shown.items]
    offered, buttons = await last_answers.offer(chat, assignment_id)
    return shown.card(sent_earlier.headline(shown.total), *offered, Listing(rows), buttons=buttons)


async def _decide(chat: Chat, values: SubmissionsArgs) -> Reply:
    accept, decline = values["accept"], values["decline"]
    if values["count"]:
        return await counted_attempt.count_attempt(chat, values["count"])
    if chat.role is not Role.INSTRUCTOR:
        raise BadValue(_("Only instructors can accept work or turn it down."))
    if values["acceptupto"]:
        return await last_answers.accept_all(chat, values["assignment"] or "", values["acceptupto"])
    if accept and decline:
        raise BadValue(too_many_words(f"decline={decline}", f"/submissions accept={accept}"))
    receipt = await chat.lms.post(
        chat.request_id, NewSentTimeAcceptance(submission_id=accept or decline or "", decline=bool(decline))
    )
    if decline:
        return saved_card(
            receipt,
            _("Turned down {submission}", submission=submission_label(receipt.item, for_staff=True)),
            _("No grade changes, and the student is notified. You can still accept it."),
            buttons=[open_work_button(receipt.item, for_staff=True), sent_earlier.list_button()],
        )
    accepted = receipt.item
    grade = await grade_of(chat, accepted.id) if accepted.id != accept else None
    return saved_card(
        receipt,
        _("Accepted {submission}", submission=submission_label(accepted, for_staff=True)),
        facts(
            (_("Handed in"), when_handed_in(accepted, chat.calendar)),
            (_("Grade"), _for_staff(grade) if grade else None),
        ),
        buttons=[
            open_work_button(accepted, for_staff=True),
            sent_earlier.list_button(),
        ],
    )


async def _open(chat: Chat, submission_id: str) -> Reply:
    submission = await chat.lms.get(Submission, submission_id)
    reply = item_card(await submission_content(chat, submission)).at("submissions", submission_id)
    return with_proof(reply, submission) if _shows_receipt(chat, submission) else reply


def _shows_receipt(chat: Chat, submission: Submission) -> bool:
    """Whether the reader gets the receipt. Submissions from before there were receipts have no hash."""
    return bool(submission.sha256) and chat.role is not Role.INSTRUCTOR


async def submission_content(chat: Chat, submission: Submission, *, with_work: bool = True) -> ItemContent:
    """Describes a submission. A place leaves out the work itself, because it shows the document."""
    assignment = await chat.lms.get(Assignment, submission.assignment_id)
    grade = None if submission.set_aside else await grade_of(chat, submission.id)
    instructor = chat.role is Role.INSTRUCTOR
    read_work = preview_of if instructor else _as_handed_in
    work = await read_work(chat, submission) if with_work else Preview()
    run = await runs.run_of(chat, submission, assignment)
    names = [phrases.file_line(file.name, file.size) for file in submission.files]
    further_facts = []
    if grade:
        further_facts.append(_grade_fact(grade, instructor))
    if _shows_receipt(chat, submission):
        further_facts.append(receipt_fact(submission))
    details = [
        *await circumstances(chat, submission, assignment, *further_facts),
        Attached([] if instructor else names),
        in_panel(*work.lines),
        *same_files(submission),
        *runs.card_lines(chat, run, assignment),
        *_being_graded(submission),
    ]
    actions = [
        *file_buttons(chat, "submissions", submission.id, submission.files),
        *runs.card_buttons(run),
        *commented_pdf_buttons(grade),
    ]
    if instructor:
        details.append(facts(*await _different_grades(chat, submission, grade)))
        if grade:
            details += grade_details(grade)
        details += await _regrade_requests(chat, submission)
        actions += _instructor_buttons(chat, submission, assignment, grade)
    else:
        actions += _student_buttons(submission, assignment)
    return ItemContent(
        submission_label(submission, for_staff=instructor),
        details,
        actions,
        files=[*work.files, *work.shown],
        document=commented_document(grade) or work_document(submission),
    )


async def _with_comments(chat: Chat, submission_id: str | None) -> Reply:
    if not submission_id:
        raise BadValue(_("Name the submission, as in {example}.", example=f"{EXAMPLE} comments=yes"))
    submission, for_staff = await chat.lms.get(Submission, submission_id), chat.role is Role.INSTRUCTOR
    if await grade_of(chat, submission_id) is None:
        raise BadValue(_("This work has no grade yet, so there are no comments."))
    file, notes = await commented_pdf(chat, submission_id)
    return card(
        _("{assignment} with comments", assignment=submission_label(submission, for_staff=for_staff)),
        *notes,
        buttons=[open_work_button(submission, for_staff=for_staff)],
        files=[file],
    )


async def _latest_tested(chat: Chat, assignment_id: str, student: str) -> str:
    """The id of the newest submission to an assignment with tests."""
    if student:
        require_instructor(chat, student, EXAMPLE)
        await student_name(chat, student)
    tested = {each.id for each in await chat.lms.get_all(Assignment, without_counts=True) if each.autograded}
    last = ListSlice(0, 1, newest_first=True)
    newest: list[Submission] = []
    for id_ in tested & {assignment_id} if assignment_id else tested:
        newest += (await chat.lms.get_part(Submission, last, assignment_id=id_, student=student)).items
    if not newest:
        raise BadValue(_("There is no test report yet."))
    return max((each.id for each in newest), key=arguments.number_of)


async def _test_report(chat: Chat, submission_id: str) -> Reply:
    submission, for_staff = await chat.lms.get(Submission, submission_id), chat.role is Role.INSTRUCTOR
    assignment = await chat.lms.get(Assignment, submission.assignment_id)
    buttons = [] if for_staff else _student_buttons(submission, assignment)
    buttons.append(open_work_button(submission, for_staff=for_staff))
    return await runs.run_card(chat, submission, assignment, buttons)


async def _as_handed_in(chat: Chat, submission: Submission) -> Preview:
    """Students get their files back."""
    work = Preview()
    work.add_text(submission.text, f"{submission.id}.txt")
    work.files += await attached_files(chat, submission.id, submission.files)
    return work


async def circumstances(
    chat: Chat, submission: Submission, assignment: Assignment, *further: FactPair
) -> list[Content]:
    """When it was handed in, and what that costs. `further` facts join these."""
    return [
        *([_("Not handed in here")] if submission.recorded else []),
        facts(
            (
                _("Scanned") if submission.scanned else _("Handed in"),
                None if submission.recorded else when_handed_in(submission, chat.calendar),
            ),
            (_("Handed in by"), submission.handed_in_by_name or None),
            (_("Late penalty"), await _lateness(chat, submission, assignment)),
            *further,
        ),
        *([] if submission.held or submission.set_aside else late_days_spent(submission.late_days)),
        *(
            [_("It does not count: an instructor has chosen an earlier attempt.")]
            if submission.set_aside
            else []
        ),
        *sent_earlier.details(submission, chat.calendar, for_staff=chat.role is Role.INSTRUCTOR),
        *(await earlier_excuses(chat, submission) if chat.role is Role.INSTRUCTOR else []),
        *essays_wait(submission, for_staff=chat.role is Role.INSTRUCTOR),
    ]


def essays_wait(submission: Submission, *, for_staff: bool) -> list[str]:
    """What the grade of an attempt at a quiz waits for."""
    if submission.score_waits:
        return [_("Handed in. Scores are held back until the quiz has closed for everybody.")]
    parts = submission.essay_attempt
    if parts is None or submission.graded or submission.held:
        return []
    least, most = map(phrases.format_points, (parts.automatic, parts.automatic + parts.essays_max))
    earned = _(
        "The other questions have earned {points} / {points_max}.",
        points=least,
        points_max=phrases.format_points(parts.automatic_max),
    )
    next_step = (
        _(
            "Grade the essays, and give the points of the whole quiz: {least} to {most}.",
            least=least,
            most=most,
        )
        if for_staff
        else _("Handed in. You get your grade when an instructor has graded what you wrote.")
    )
    unconfirmed = [
        _(
            "Question {number} was still open at the close. You decide what it earns. If a text arrives "
            "later, /pending lists it under “To accept”.",
            number=place + 1,
        )
        for place in parts.unconfirmed
        if for_staff
    ]
    return [next_step, *([earned] if parts.automatic_max else []), *unconfirmed]


async def earlier_excuses(chat: Chat, submission: Submission) -> list[str]:
    """Warns of each excuse that points for this work replace. The nodes report no conflict for it, because
    it is the grade of another attempt."""
    work = {each.username: each.submission_id for each in submission.team}
    work[submission.student] = submission.id
    excuses: dict[str, Grade | None] = {}
    for grade in await chat.lms.get_for(Grade, work, assignment_id=submission.assignment_id):
        if arguments.number_of(grade.id) < arguments.number_of(work[grade.student]):
            excuses[grade.student] = grade if grade.excused else None
        elif grade.excused:
            excuses[grade.student] = None  # excused again
    return [excuse_warning(each) for each in excuses.values() if each]


def same_files(submission: Submission) -> list[str]:
    same = submission.same_files_as
    return [_("The same file is in {submissions}", submissions=phrases.item_labels(same))] if same else []


def _being_graded(submission: Submission) -> list[str]:
    if not submission.claimed_by or submission.own_claim:
        return []
    return [_("{grader} is grading it", grader=submission.claimed_by)]


async def _regrade_requests(chat: Chat, submission: Submission) -> list[Listing]:
    """For staff: the requests about this work, by any member of its team."""
    work = {each.username: each.submission_id for each in submission.team}
    work[submission.student] = submission.id
    rows = [
        request_row(chat, each, _("Regrade request by {student}", student=each.student_name))
        for student, submission_id in work.items()
        for each in await chat.lms.get_all(Regrade, assignment_id=submission.assignment_id, student=student)
        if each.submission_id == submission_id
    ]
    return [Listing(rows)] if rows else []


async def _different_grades(chat: Chat, submission: Submission, grade: Grade | None) -> list[FactPair]:
    """Lists the members of the team whose grade differs from `grade`."""
    points = grade and grade_points(grade)
    different: list[FactPair] = []
    for member in submission.team:
        other = await grade_of(chat, member.submission_id)
        if other is not None and grade_points(other) != points:
            different.append((member.display_name, grade_points(other)))
    return different


async def _lateness(chat: Chat, submission: Submission, assignment: Assignment) -> str:
    """The late penalty and its explanation."""
    policy = assignment.rules.late
    if submission.held or not submission.late_percent or policy is None:
        return ""
    if chat.role is Role.INSTRUCTOR:
        assignment = await chat.lms.assignment_for(assignment.id, submission.student)
    # Work from before an upgrade can be late by less than a minute.
    late_by = max(elapsed(assignment.due, submission.submitted_at), timedelta(minutes=1))
    how_late = late_penalties.explain(policy, late_by, submission.late_days)
    percent = percentage(submission.late_percent)
    return _("{how_late}: up to {percent} of the points off", how_late=how_late, percent=percent)


def _student_buttons(submission: Submission, assignment: Assignment) -> list[Button]:
    if not assignment.can_hand_in:
        return [menu_button("assignments")]
    if assignment.questions:
        return [button(_("Open the quiz"), "quiz", assignment.id)]
    label = _("Hand in") if submission.recorded else _("Hand in again")
    return [button(label, "submit", assignment.id)]


async def _one_file(chat: Chat, submission_id: str, number: int) -> Reply:
    submission = await chat.lms.get(Submission, submission_id)
    back = button(phrases.open_item(submission_id), "submissions", submission_id)
    return await file_card(chat, submission_id, submission.files, number, back)


def one_for_each_team(submissions: Iterable[Submission]) -> list[Submission]:
    """Keeps the first of a team's copies of one work. Its `team` lists only the members whose copies are
    among `submissions`."""
    together: dict[str, list[Submission]] = {}
    for each in submissions:
        together.setdefault(original_id(each), []).append(each)
    found = []
    for same in together.values():
        students = {each.student for each in same}
        team = tuple(member for member in same[0].team if member.username in students)
        found.append(replace(same[0], team=team))
    return found


def student_names_of(submission: Submission) -> str:
    """Names the student, or all members of the team."""
    return member_names(submission.team) if submission.team else submission.student_name


async def newest_attempts(
    lms: LmsClient, assignment_id: str, students: Iterable[str]
) -> Mapping[str, Submission]:
    """Maps each user name to the newest attempt."""
    # Sorted by time: the newest attempt overwrites the others.
    return {
        each.student: each for each in await lms.get_for(Submission, students, assignment_id=assignment_id)
    }


async def grade_of(chat: Chat, submission_id: str) -> Grade | None:
    """The grade, or None if this user has no access to one."""
    with ignoring("NOT_FOUND"):
        return await chat.lms.get(Grade, submission_id)
    return None


def _grade_fact(grade: Grade, instructor: bool) -> FactPair:
    return (_("Current grade"), _for_staff(grade)) if instructor else (_("Your grade"), grade_points(grade))


def _for_staff(grade: Grade) -> str:
    points = grade_points(grade)
    if is_from_tests(grade):
        if grade.released:
            return _("{points}, from the tests, released", points=points)
        return _("{points}, from the tests, draft", points=points)
    if grade.released:
        return _("{points}, by {grader}, released", points=points, grader=grade.grader)
    return _("{points}, by {grader}, draft", points=points, grader=grade.grader)


def _instructor_buttons(
    chat: Chat, submission: Submission, assignment: Assignment, grade: Grade | None
) -> list[Button]:
    decisions = sent_earlier.decision_buttons(submission) if chat.roles & MAY_EXTEND else []
    if submission.held:
        return [*decisions, menu_button("pending")]
    if submission.replaced_by:
        is_shown = grade and grade.released and chat.roles & MAY_RELEASE
        return [
            *counted_attempt.replaced_buttons(chat, submission),
            *(
                [release_one_button(grade, student_names_of(submission))]
                if grade and not grade.released
                else []
            ),
            menu_button("pending").quiet,
            *([hide_button(submission.id).quiet] if is_shown else []),
        ]
    extra = {each.student: each.attempts_max for each in assignment.extra_attempts}
    is_final = assignment.rules.final_grade and grade is not None and grade.released
    attempts_max = extra.get(
        submission.student, submission.attempt if is_final else assignment.rules.attempts_max
    )
    label = _("Change the grade") if grade else _("Grade it")
    grade_it = grading_buttons(label, submission.id, grade)
    another = another_attempt_button(assignment.id, submission.student)
    return [
        *decisions,
        *(each if grade else each.primary for each in grade_it),
        *([menu_button("feedback", submission.id)] if grade else []),
        *(
            [release_one_button(grade, student_names_of(submission)).primary]
            if grade and not grade.released
            else []
        ),
        *([another] if attempts_max and submission.attempt >= attempts_max else []),
        *counted_attempt.all_attempts_buttons(submission),
        menu_button("pending").quiet,
        *(
            [hide_button(submission.id).quiet]
            if grade and grade.released and chat.roles & MAY_RELEASE
            else []
        ),
    ]


def when_handed_in(submission: Submission, calendar: Calendar) -> str:
    when = calendar.absolute(submission.submitted_at)
    return _("{when}, LATE", when=when) if submission.late else when


def receipt_fact(submission: Submission) -> tuple[str, str]:
    """The receipt that `lmsctl receipt verify` checks."""
    return _("Receipt"), short_receipt(submission.id, submission.sha256, submission.index, submission.term)


def receipt_line(submission: Submission) -> str:
    return ": ".join(receipt_fact(submission))


def with_proof(reply: Reply, submission: Submission, *heading: str) -> Reply:
    """Notes that the reply shows the receipt. `heading` are those of its lines that a history keeps too."""
    return replace(reply, proofs=(Proof(receipt_line(submission), heading),))


def time_line(submission: Submission, calendar: Calendar) -> str:
    return ": ".join((_("Time"), when_handed_in(submission, calendar)))
