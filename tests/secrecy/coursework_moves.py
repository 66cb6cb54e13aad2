"""Assignments, work and grades."""

from typing import Any

from lms_cluster.classroom.search.sheets import sheets_to_index
from protos import lms_pb2 as lms
from tests.lms_cluster.course import at
from tests.secrecy.model import Content, Person, Task, Work, inherits_from, is_staff, learns_in, runs_course
from tests.secrecy.story import MINUTE_MS, Story, move


def running(story: Story) -> list[Task]:
    return [task for task in story.tasks if task.is_running]


def random_times(story: Story) -> tuple[int, int]:
    """When an assignment opens and closes."""
    opens_ms = story.course.now_ms + story.pick((-1, -1, 60, 400)) * MINUTE_MS
    return opens_ms, opens_ms + story.pick((100, 600)) * MINUTE_MS


def dates(opens_ms: int, closes_ms: int) -> dict[str, Any]:
    return {"opens": at(opens_ms), "due": at(closes_ms), "cutoff": at(closes_ms)}


def task_texts(story: Story, content: Content, author: Person | None) -> dict[str, Any]:
    def tasks_of(reader: Person) -> list[Task]:
        return [each for each in story.tasks if each.content is content and learns_in(reader, each.term)]

    def is_open(reader: Person) -> bool:
        return any(task.is_open for task in tasks_of(reader))

    def was_open(reader: Person) -> bool:
        return any(learns_in(reader, term) for term in content.opened_in)

    def is_closed(reader: Person) -> bool:
        return any(task.is_closed for task in tasks_of(reader))

    new: dict[str, Any] = {
        "title": story.mark(runs_course, lambda reader: reader.term in content.listed_in),
        "instructions": f"{story.mark(runs_course, is_open)}\n\n<!-- {story.mark(runs_course)} -->",
        "points": 3,
    }
    if content.is_quiz:
        asked, right = story.mark(is_staff, was_open), story.mark(is_staff, is_closed)
        partly = story.mark(is_staff, is_closed)
        kinds: list[dict[str, Any]] = [
            {"short_text": True, "texts": [right], "partial_credit": [{"answer": partly, "percent": "50"}]},
            {"choices": [asked, "no"], "right": [0]},
            {"number": "1", "unit": asked},
            {"essay": True, "points": 1},
            {"items": [asked, "b"], "choices": sorted([asked, "no"]), "right": [1, 0], "points": 0},
        ]
        questions = [{"text": asked, "points": 1, "explanation": right, **kind} for kind in kinds]
        new["points"] = sum(question["points"] for question in questions)
        questions[0]["group"] = group = story.mark(is_staff, was_open)
        questions.insert(1, questions[0] | {"text": f"{asked} again"})
        return new | {"quiz": {"questions": questions, "groups": [{"name": group, "draw": 1}]}}
    new["ratings_due"] = at(story.course.now_ms + 1_200 * MINUTE_MS)
    new["rating_criteria"] = story.mark(runs_course, lambda reader: reader.term in content.listed_in)
    content.criterion = story.mark(runs_course, was_open)
    rubric = [{"criterion": content.criterion, "points": 3}]
    return new | {"rubric": rubric, "files": [story.file(author, runs_course, is_open)]}


@move(5)
def create_assignment(story: Story, group: str = "") -> None:
    author, content = story.author_for("create_assignment"), Content(is_quiz=story.chance(0.4))
    times = random_times(story)
    new = task_texts(story, content, author) | dates(*times)
    item = story.send("create_assignment", author, group=group, uncounted=not group, **new).item
    story.tasks.append(Task(item.id, story.term, content, *times))


@move(3)
def change_assignment(story: Story, group: str | None = None) -> None:
    task, author = story.pick(running(story)), story.author_for("change_assignment")
    content, times = Content(task.content.is_quiz), random_times(story)
    new = task_texts(story, content, author) | dates(*times)
    story.send(
        "change_assignment", author, assignment_id=task.id, version=task.version, assignment=new, group=group
    )
    task.content, task.version = content, task.version + 1
    task.opens_ms, task.closes_ms = times


@move(4)
def index_sheet(story: Story) -> None:
    """A sheet's text has the marker of its name, and a word that every reader searches for."""
    with story.course.classroom.reading():
        unread = sheets_to_index(1)
    for sha256, name in unread:
        sections = [{"place": name, "heading": name, "text": f"A quorum of {name}"}]
        story.send("index_sheet", sha256=sha256, name=name, extraction=1, sections=sections)


@move(2)
def withdraw_assignment(story: Story) -> None:
    task = story.pick(running(story))
    story.send("withdraw_assignment", assignment_id=task.id)
    task.is_running = False


def _open_task(story: Story, *, is_quiz: bool = False) -> Task:
    tasks = [task for task in running(story) if task.content.is_quiz == is_quiz]
    return story.pick([task for task in tasks if task.is_open and not task.is_closed] or tasks)


@move(2)
def answer_quiz(story: Story) -> None:
    task, student = _open_task(story, is_quiz=True), story.pick(story.students)
    typed = story.mark(is_staff, lambda reader: reader is student)
    answers: list[dict[str, Any]] = [{"text": typed}, {"choices": [1]}, {"number": "2"}]
    answers += [{"text": f"{typed}\n{typed}"}, {"choices": [1, 0]}]
    count = story.pick((1, 5))
    if count == 1:
        answers[0] |= {"draft": True, "salt": story.mark()}
    for place, given in enumerate(answers[:count]):
        story.send("answer_quiz", student, assignment_id=task.id, attempt=1, question=place, **given)


@move()
def set_teams(story: Story) -> None:
    task, members = _open_task(story), story.random.sample(story.students, 2)
    readers = set(members)
    name = story.mark(is_staff, lambda reader: reader in readers)
    teams = [{"members": [each.username for each in members], "name": name}]
    story.send("set_teams", assignment_id=task.id, teams=teams)
    task.partners.update(members)
    task.named_teams.append(readers)


@move(2)
def rate_team(story: Story) -> None:
    """teams/test_ratings.py checks the scores, which can have no marker."""
    task, members = _open_task(story), story.random.sample(story.students, 2)
    story.send("set_teams", assignment_id=task.id, teams=[{"members": [each.username for each in members]}])
    task.partners.update(members)
    for team in task.named_teams:
        if team.intersection(members):
            team.update(members)
    rater = members[0]
    comment = story.mark(is_staff, lambda reader: reader is rater, is_erased=lambda: rater.erased)
    scores = [{"student": each.username, "score": 3} for each in members]
    story.send("rate_team", rater, assignment_id=task.id, scores=scores, comment=comment)


@move()
def grade_ratings(story: Story) -> None:
    """The column is withdrawn at once, because the other moves know no work on paper."""
    rated = story.pick([task for task in running(story) if task.partners])
    column = Task(f"A{len(story.tasks) + 1}", story.term, Content(is_quiz=False), 0, 0, is_running=False)
    title = story.mark(runs_course, lambda each: learns_in(each, column.term))
    story.send("grade_ratings", assignment_id=rated.id, title=title, column_points=10)
    story.tasks.append(column)
    story.course.accepted(story.accepted[-1][0].username, withdraw_assignment={"assignment_id": column.id})


@move(2)
def change_team_membership(story: Story) -> None:
    task, (one, other) = _open_task(story), story.random.sample(story.students, 2)
    story.send("set_teams", assignment_id=task.id, team_max=2)
    story.send("change_team_membership", one, assignment_id=task.id, invited=[other.username])
    task.partners.update((one, other))


@move(3)
def submit(story: Story) -> None:
    work = Work(_open_task(story), story.pick(story.students), is_handed_in=True)
    text = story.mark(is_staff, work.is_of, is_erased=work.is_erased)
    file = story.file(work.student, is_staff, work.is_of, is_erased=work.is_erased)
    criterion = story.mark(is_staff, work.is_of, is_erased=work.is_erased)
    answers = [{"criterion": criterion, "place": {"sha256": file.sha256, "page": 1}}]
    work.id = story.send(
        "submit", work.student, assignment_id=work.task.id, text=text, files=[file], answer_places=answers
    ).item.id
    story.work.append(work)


@move(1)
def submit_for_student(story: Story) -> None:
    work = Work(_open_task(story), story.pick(story.students), is_handed_in=True)
    text = story.mark(is_staff, work.is_of, is_erased=work.is_erased)
    author = story.author_for("submit_for_student")
    file = story.file(author, is_staff, work.is_of, is_erased=work.is_erased)
    new = {"assignment_id": work.task.id, "student": work.student.username, "text": text, "files": [file]}
    work.id = story.send("submit_for_student", author, **new).item.id
    story.work.append(work)


def _recent_work(story: Story) -> Work:
    return story.pick([each for each in story.work if not each.student.erased][-3:])


def _new_grade(story: Story, work: Work, uploader: Person | None) -> dict[str, Any]:
    """Has a file if there is an uploader."""
    version = work.grades + 1

    def is_released(reader: Person) -> bool:
        """A partner has a grade of their own, which may still be an earlier version."""
        released = version in work.released if reader is work.student else work.released
        return work.is_of(reader) and bool(released)

    def has_later_release(reader: Person) -> bool:
        """A later version can keep the files."""
        return work.is_of(reader) and version <= max(work.released, default=0)

    return {
        "submission_id": work.id,
        "version": work.grades,
        "points": 2,
        "rubric": [{"criterion": work.task.content.criterion, "points": 2}],
        "feedback": story.mark(is_staff, is_released, is_erased=work.is_erased),
        "files": uploader and [story.file(uploader, is_staff, has_later_release, is_erased=work.is_erased)],
    }


def _release(story: Story, work: Work) -> None:
    """A release also brings back the hidden grades of the student's earlier attempts."""
    work.released.add(work.grades)
    for earlier in story.work[: story.work.index(work)]:
        if earlier.task is work.task and earlier.is_of(work.student) and earlier.is_hidden:
            earlier.released.add(earlier.grades)


@move(3)
def grade(story: Story) -> None:
    work, author, at_once = _recent_work(story), story.author_for("grade"), story.chance(0.4)
    story.send("grade", author, **_new_grade(story, work, author), release=at_once)
    work.grades += 1
    if at_once:
        _release(story, work)


@move()
def grade_team(story: Story) -> None:
    submit(story)
    work, author = story.work[-1], story.author_for("grade_team")
    story.send("grade_team", author, grade=_new_grade(story, work, author))
    work.grades += 1


@move(2)
def import_grades(story: Story) -> None:
    work = _recent_work(story)
    row = _new_grade(story, work, None) | {"assignment_id": work.task.id, "student": work.student.username}
    del row["files"]
    story.send("import_grades", grades=[row])
    work.grades += 1


def _comment(story: Story, work: Work, grader: Person | None) -> lms.Piece:
    text = story.mark(is_staff, lambda reader: work.is_of(reader) and work.released)
    comment = {"text": text, "deductions": [{"criterion": work.task.content.criterion, "amount": 100}]}
    own = story.mark(is_staff, lambda reader: work.is_of(reader) and work.released, is_erased=work.is_erased)
    story.send("claim", grader, submission_id=work.id, own_feedback=own)
    places = (
        {"sha256": file.sha256, "member": own, "page": 1} for id_, file in story.files if id_ == work.id
    )
    mark = {"comment": {"text": own}, "only_here": True, "add_place": next(places, None)}
    story.send("claim", grader, submission_id=work.id, mark=mark)
    return story.send("claim", grader, submission_id=work.id, new_comment=comment).piece


@move()
def claim(story: Story) -> None:
    _comment(story, _recent_work(story), story.author_for("claim"))


@move()
def grade_piece(story: Story) -> None:
    submit(story)
    work, grader = story.work[-1], story.author_for("grade_piece")
    story.send("grade_piece", grader, submission_id=work.id, earned=_comment(story, work, grader).earned)
    work.grades += 1


@move()
def change_comment(story: Story) -> None:
    """Rewords the comment of a released grade. The student may read that only after another release."""
    submit(story)
    work, grader = story.work[-1], story.author_for("grade_piece")
    piece = _comment(story, work, grader)
    story.send("grade_piece", grader, submission_id=work.id, earned=piece.earned)
    work.grades += 1
    story.send("release", submission_id=work.id)
    _release(story, work)
    version = work.grades + 1
    text = story.mark(
        is_staff, lambda reader: work.is_of(reader) and version <= max(work.released, default=0)
    )
    points = [{"criterion": work.task.content.criterion, "amount": 50}]
    for kind in ("bonuses", "deductions"):
        story.send(
            "change_comment", comment_id=piece.comments[-1].id, replacement={"text": text, kind: points}
        )
        work.grades += 1


@move(2)
def release(story: Story) -> None:
    task = _recent_work(story).task
    story.send("release", assignment_id=task.id)
    for work in story.work:
        if work.task is task and work.grades:
            work.released.add(work.grades)


@move()
def hide_grades(story: Story) -> None:
    task = story.pick(each for each in story.work if each.released).task
    story.send("hide_grades", assignment_id=task.id)
    for work in story.work:
        if work.task is task:
            work.was_released |= bool(work.released)
            work.released.clear()


def _regrade_message(story: Story, student: Person) -> str:
    return story.mark(is_staff, lambda reader: reader is student, is_erased=lambda: student.erased)


@move(2)
def request_regrade(story: Story) -> None:
    work = story.pick(each for each in story.work if each.released and each.student in story.students)
    reason = _regrade_message(story, work.student)
    item = story.send("request_regrade", work.student, assignment_id=work.task.id, reason=reason).item
    story.regrades[item.id] = work.student


@move(2)
def reply_regrade(story: Story) -> None:
    id_, student = story.pick(story.regrades.items())
    story.send("reply_regrade", regrade_id=id_, text=_regrade_message(story, student))


def _course_rule(story: Story) -> str:
    term = story.term
    return story.mark(lambda reader: inherits_from(reader, term) and reader.role != lms.ROLE_GROUP)


@move()
def set_grade_weights(story: Story) -> None:
    group = _send_weights(story, kind=lms.RULE_KIND_EQUAL)
    change_assignment(story, group)
    create_assignment(story, group)


def _send_weights(story: Story, **rule: Any) -> str:
    group = {"name": _course_rule(story), "weight": 100, "assignment_ids": [story.pick(running(story)).id]}
    rule["work"] = {"group_names": [group["name"]]}
    others = {
        "assignment_ids": [task.id for task in running(story) if task.id not in group["assignment_ids"]]
    }
    story.send("set_grade_weights", groups=[group], rules={"rules": [rule]}, uncounted=others)
    return str(group["name"])


@move()
def set_final_grade(story: Story) -> None:
    _send_weights(story, kind=lms.RULE_KIND_EQUAL)
    student = story.pick(story.students)
    grade = {"letter": _regrade_message(story, student), "reason": _regrade_message(story, student)}
    story.send("set_final_grade", student=student.username, grade=grade)


@move()
def set_region(story: Story) -> None:
    task, place = _open_task(story), {"page": 1, "width": 500, "height": 500}
    story.send("set_region", assignment_id=task.id, criterion=task.content.criterion, place=place)


@move()
def add_papers(story: Story) -> None:
    author, due = story.author_for("add_papers"), at(story.course.now_ms - MINUTE_MS)
    exam = story.send("create_assignment", title=story.new_username(), points=3, due=due, on_paper=True).item
    story.tasks.append(Task(exam.id, story.term, Content(is_quiz=False), 0, 0, is_running=False))
    try:
        file = story.file(author, is_staff)
        stack = {"sha256": file.sha256, "name": file.name, "page_count": 1, "exam_pages": 1}
        papers = [{"sha256": file.sha256, "pages": [{"scan": 1}]}]
        story.send("add_papers", author, assignment_id=exam.id, stack=stack, papers=papers)
    finally:
        story.course.accepted("grace", withdraw_assignment={"assignment_id": exam.id})


@move()
def set_course_rules(story: Story) -> None:
    set_grade_weights(story)  # without the rule that names an earlier letter
    letters = [{"name": _course_rule(story), "from_hundredths": 5_000}, {"name": "F"}]
    story.send(
        "set_course_rules",
        letters={"letters": letters, "pass_mark": letters[0]["name"]},
        late_days={"days": 2},
    )
    _send_weights(story, kind=lms.RULE_KIND_MINIMUM, amount=5_000, letter=letters[0]["name"])
