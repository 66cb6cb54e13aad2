"""The requests about the whole class, or about as much as the limits allow. Clients can send all of them."""

from itertools import product

from google.protobuf.message import Message

from bench.apply.course import TODAY, Course, on_day
from bench.apply.history import (
    ADMINISTRATOR,
    DRAFTED,
    ESSAYS,
    EXAMS,
    INSTRUCTOR,
    PROJECT,
    QUIZ,
    RELEASED,
    SECTION_SIZE,
    TEAMWORK,
    Size,
    essay,
    material,
    prose,
)
from lms_cluster.api.auth import digest
from lms_cluster.classroom.gradebook.staged_import import STAGED_FEEDBACK_MAX
from protos import command_pb2 as log
from protos import limits
from protos import lms_pb2 as lms
from protos.limits import TEAMS_MAX
from protos.tutor_index import QUESTIONS_MAX


def send_largest(course: Course, size: Size) -> None:
    """Sends the largest requests. Call it after `send_everyday`, on the day TODAY."""
    for part in (_reads, _teams, _large_team, _dates, _chosen, _people, _grades, _materials, _end):
        part(course, size)


def _reads(course: Course, size: Size) -> None:
    for kind in (
        lms.KIND_ASSIGNMENT,
        lms.KIND_SUBMISSION,
        lms.KIND_GRADE,
        lms.KIND_PROGRESS,
        lms.KIND_STUDENT_LIST,
        lms.KIND_JOIN_REQUEST,
    ):
        course.get(INSTRUCTOR, "a page", lms.GetRequest(kind=kind, page_size=limits.PAGE_SIZE_MAX))
    course.get(INSTRUCTOR, "", lms.GetRequest(kind=lms.KIND_STATISTICS, id=RELEASED))
    course.get(INSTRUCTOR, "the results", lms.GetRequest(kind=lms.KIND_QUIZ, id=QUIZ))
    course.get(
        INSTRUCTOR, "by name", lms.GetRequest(kind=lms.KIND_USER, filter=lms.Filter(words=size.names[-1]))
    )


def _teams(course: Course, size: Size) -> None:
    members = max(2, size.students // TEAMS_MAX)
    usernames = size.usernames[: members * TEAMS_MAX]
    for username in usernames[::members]:
        course.send(username, None, submit=lms.NewSubmission(assignment_id=TEAMWORK, text="Our work."))
    for case, order in (("each shares its work", usernames), ("all change", usernames[1:])):
        teams = [lms.NewTeam(members=order[at : at + members]) for at in range(0, len(order), members)]
        course.send(INSTRUCTOR, case, set_teams=lms.NewTeams(assignment_id=TEAMWORK, teams=teams))


def _also_undone(course: Course, author: str, case: str, **data: Message) -> None:
    """Measures the write and its undoing, and then repeats the write."""
    undo_id = course.send(author, case, **data).report.undo_id
    course.send(author, next(iter(data)), undo=lms.NewUndo(undo_ids=[undo_id]))
    course.send(author, None, **data)


def _chosen(course: Course, size: Size) -> None:
    case, usernames = "the longest list", size.usernames[: limits.CHOSEN_STUDENTS_MAX]
    extensions = lms.NewExtensionList(assignment_id=TEAMWORK, usernames=usernames, due=on_day(90))
    _also_undone(course, INSTRUCTOR, case, grant_extensions=extensions)
    course.send(
        INSTRUCTOR, case, message_students=lms.NewStaffMessage(usernames=usernames, text=prose(2_000, 1))
    )


def _large_team(course: Course, size: Size) -> None:
    case, members = "a large team", size.usernames[: size.team]
    team = lms.NewTeams(assignment_id=PROJECT, teams=[lms.NewTeam(members=members)])
    course.send(INSTRUCTOR, None, set_teams=team)
    group = lms.NewAssignmentChange(assignment_id=PROJECT, assignment=essay(23, due_day=30), group="Essays")
    course.send(INSTRUCTOR, None, change_assignment=group)
    work = lms.NewSubmission(assignment_id=PROJECT, text="Our project.", sent_at=on_day(TODAY - 1.25))
    id_ = course.send(members[0], case, submit=work).item.id
    course.send(
        INSTRUCTOR, case, grade_team=lms.NewTeamGrade(grade=lms.NewGrade(submission_id=id_, points=9))
    )
    course.send(INSTRUCTOR, case, release=lms.NewRelease(submission_id=id_, team=True))
    earlier = lms.NewAssignmentChange(assignment_id=PROJECT, assignment=essay(23, due_day=TODAY - 1))
    course.send(INSTRUCTOR, None, change_assignment=earlier)
    course.send(INSTRUCTOR, case, accept_sent_time=lms.NewSentTimeAcceptance(submission_id=id_))
    extension = lms.NewExtension(assignment_id=PROJECT, student=members[0], due=on_day(31))
    course.send(INSTRUCTOR, case, grant_extension=extension)
    course.send(members[0], None, submit=work)
    course.send(INSTRUCTOR, case, count_attempt=lms.NewCountedAttempt(submission_id=id_))
    attempt = lms.NewExtraAttempt(assignment_id=PROJECT, student=members[0], due=on_day(32))
    course.send(INSTRUCTOR, case, allow_attempt=attempt)
    mailed = lms.NewStaffSubmission(assignment_id=PROJECT, student=members[0], text="By mail.")
    course.send(INSTRUCTOR, case, submit_for_student=mailed)


def _dates(course: Course, size: Size) -> None:
    def change(case: str, id_: str, new: lms.NewAssignment, version: int = 0) -> None:
        changed = lms.NewAssignmentChange(assignment_id=id_, assignment=new, version=version)
        course.send(INSTRUCTOR, case, change_assignment=changed)

    course.send(INSTRUCTOR, "the whole class", release=lms.NewRelease(assignment_id=DRAFTED))
    hiding = course.send(INSTRUCTOR, "the whole class", hide_grades=lms.NewGradeHiding(assignment_id=DRAFTED))
    course.send(
        INSTRUCTOR, "the grades of the whole class", undo=lms.NewUndo(undo_ids=[hiding.report.undo_id])
    )
    change("everybody is late", RELEASED, essay(1, due_day=0.5))
    change("another right answer", QUIZ, size.quiz(right=1))
    change("the questions move", QUIZ, size.quiz(right=1, reverse=True), version=1)
    sections = [f"Lab {at + 1}" for at in range(min(limits.SECTIONS_MAX, -(-size.students // SECTION_SIZE)))]
    due = lms.NewSectionDue(assignment_id=RELEASED, sections=sections, due=on_day(4))
    _also_undone(course, INSTRUCTOR, "", set_section_due=due)
    course.send(INSTRUCTOR, "sections", announce=lms.NewAnnouncement(text="More time.", sections=sections))
    fewer = lms.NewCourseRules(late_days=lms.LateDayBudget(days=1))
    _also_undone(course, INSTRUCTOR, "fewer late days", set_course_rules=fewer)


def _people(course: Course, size: Size) -> None:
    course.send(ADMINISTRATOR, "nothing changes", import_roster=size.roster())
    course.send(ADMINISTRATOR, "all change sections", import_roster=size.roster(shift=SECTION_SIZE))
    everybody = lms.NewSections(usernames=size.usernames, sections=["Hall"])
    _also_undone(course, ADMINISTRATOR, "the whole class", set_sections=everybody)
    codes = [
        log.LinkCodeDigest(username=username, code_sha256=digest(f"link of {username}"))
        for username in size.usernames[: limits.LINK_CODES_MAX]
    ]
    course.send(ADMINISTRATOR, create_link_codes=log.CreateLinkCodes(codes=codes, lifetime_ms=1))
    approvals = [lms.JoinApproval(id=f"J{number + 1}") for number in range(size.join_requests)]
    course.send(INSTRUCTOR, decide_join_requests=lms.NewJoinDecisions(approvals=approvals))


def _grades(course: Course, size: Size) -> None:
    def send_staged(case: str, staged: lms.StagedImport) -> None:
        file = course.upload(INSTRUCTOR, "import", staged.SerializeToString())
        course.send(INSTRUCTOR, case, import_grades=lms.NewGradeImport(staged_sha256=file.sha256))

    def grade(number: int, student: str, points: int) -> lms.ImportedGrade:
        return lms.ImportedGrade(assignment_id=f"A{number}", student=student, points=points, recorded=True)

    maximum = 100 * essay(EXAMS[0], due_day=0).points
    edits = [
        lms.ScoreEdit(
            assignment_id=f"A{EXAMS[0]}", student=each, value=500, seen_value=-1, seen_maximum=maximum
        )
        for each in size.usernames[: limits.SCORE_EDITS_MAX]
    ]
    pasted = course.send(INSTRUCTOR, "a column", enter_scores=lms.NewScores(edits=edits))
    course.send(INSTRUCTOR, "its undo", enter_scores=lms.NewScores(edits=pasted.undo))
    first = [grade(EXAMS[0], student, 5) for student in size.usernames[: limits.GRADES_MAX]]
    course.send(INSTRUCTOR, "one assignment", import_grades=lms.NewGradeImport(grades=first))
    exams = [grade(number, student, 5) for number, student in product(EXAMS, size.usernames)]
    send_staged("ten exams", lms.StagedImport(grades=exams))
    # The gradebook comes back with new points for the exams. An essay that is graded stays as it is.
    essays = [
        lms.ImportedGrade(assignment_id=f"A{number}", student=student, points=7)
        for number, student in product(ESSAYS, size.usernames[3:])
    ]
    for each in exams:
        each.points, each.version = 6, 1
    for each in exams[: len(edits)]:
        each.version += 1  # the undone draft had the first number
    send_staged("the whole gradebook", lms.StagedImport(grades=[*essays, *exams][: limits.STAGED_GRADES_MAX]))
    file = course.upload(INSTRUCTOR, "remarks.txt", b"See page 2.")
    numbers = range(size.students + 1, size.students + 1 + min(STAGED_FEEDBACK_MAX, size.students))
    feedback = [lms.ImportedFeedback(submission_id=f"S{number}", files=[file]) for number in numbers]
    send_staged("feedback files", lms.StagedImport(feedback=feedback))
    milder = lms.Comment(text="Say why.", deductions=[lms.Deduction(criterion="proof", amount=100)])
    change = lms.NewCommentChange(comment_id="C1", replacement=milder)
    course.send(INSTRUCTOR, "the whole class has it", change_comment=change)
    scaled = lms.NewAssignmentChange(
        assignment_id=RELEASED, version=1, assignment=essay(1, due_day=0.5), rescoring=lms.RESCORING_SCALE
    )
    scaled.assignment.points += 5
    scaled.assignment.rubric[0].points += 5
    course.send(INSTRUCTOR, "all grades are scaled", change_assignment=scaled)


def _materials(course: Course, size: Size) -> None:
    def uploaded(name: str, text: str) -> log.PublishMaterial:
        return material(course.upload(INSTRUCTOR, name, text.encode()), text)

    case = "everybody has a quote of it"
    course.send(INSTRUCTOR, publish_material=uploaded("book.txt", prose(len(size.lecture) - 100, seed=6)))
    # The first tenth is gone, with its quotes.
    version = uploaded("lecture.txt", size.lecture[len(size.lecture) // 10 :])
    course.send(INSTRUCTOR, case, replace_material=log.ReplaceMaterial(material_id="M1", version=version))
    course.send(INSTRUCTOR, case, withdraw_material=lms.NewMaterialWithdrawal(material_id="M1"))
    same = [f"Q{number}" for number in range(4, min(size.students, QUESTIONS_MAX) + 1)]
    answer = lms.NewAnswer(query_id="Q3", text="A period with one leader.", same_query_ids=same)
    course.send(INSTRUCTOR, "many questions", answer=answer)
    course.send(INSTRUCTOR, "many questions", resolve=lms.NewResolution(dismissed_ids=same))


def _end(course: Course, size: Size) -> None:
    def erase(case: str, whom: lms.Filter) -> None:
        (preview,) = course.get(ADMINISTRATOR, case, lms.GetRequest(kind=lms.KIND_ERASURE, filter=whom)).items
        course.send(ADMINISTRATOR, case, erase=preview.erasure.request)

    first, second, *others = size.usernames
    course.send(ADMINISTRATOR, rename_user=lms.NewName(username=first, new_username="renamed"))
    renamed = others[: size.renames]
    roster = lms.NewRoster(
        renames=[lms.NewName(username=name, new_username=f"{name}2") for name in renamed],
        rows=[
            lms.RosterRow(username=f"{name}2", display_name=name, role=lms.ROLE_STUDENT) for name in renamed
        ],
    )
    course.send(ADMINISTRATOR, "new usernames", import_roster=roster)
    erase("one person", lms.Filter(person=second))
    listed = lms.GetRequest(kind=lms.KIND_ASSIGNMENT, filter=lms.Filter(without_counts=True), page_size=100)
    copies = [
        lms.CopiedAssignment(
            assignment_id=each.id, due=on_day(200), cutoff=on_day(200) if each.assignment.questions else None
        )
        for each in course.get(INSTRUCTOR, "", listed).items
        if not each.assignment.withdrawn
    ]
    course.send(INSTRUCTOR, start_term=lms.NewTerm(name="Spring", starts=on_day(100), assignments=copies))
    roster = size.roster()
    for row in roster.rows:
        row.username, row.display_name = f"new.{row.username}", f"New {row.display_name}son"
        row.sourced_id, row.email = f"9{row.sourced_id}", ""
    course.send(ADMINISTRATOR, "a new class", import_roster=roster)
    erase("a whole term", lms.Filter(past_term=1))
