"""What must hold after every step. Each check yields a sentence for each fault."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.facts import Facts, Term
from tests.lms_cluster.classroom.standing_model.model import Standing
from tests.lms_cluster.classroom.standing_model.shown import VIEWS, Lines, Place, Shown, hour_of, prefix

STAFF = {"grace", "alan"}
GRADE_EVENTS = {lms.EVENT_KIND_GRADE_RELEASED, lms.EVENT_KIND_GRADE_RECALCULATED}
ASSIGNMENT_EVENTS = {lms.EVENT_KIND_ASSIGNMENT_WITHDRAWN, lms.EVENT_KIND_ZERO_ENDED}
TAKING_GRADES_AWAY = {"withdraw_assignment", "hide_grades", "count_attempt"}
"""With these commands, staff themselves ask that a grade no longer counts."""


class Post(NamedTuple):
    """A command that was accepted."""

    command: str
    author: str
    preview: lms.PostResponse
    response: lms.PostResponse


def differences(left: Lines, right: Lines, names: tuple[str, str]) -> Iterator[str]:
    for line in sorted(left.keys() | right.keys()):
        if left.get(line) != right.get(line):
            yield f"{line}: {left.get(line)} {names[0]}, {right.get(line)} {names[1]}"


def standing_equals_the_model(shown: Shown, facts: Facts, thorough: bool) -> Iterator[str]:
    expected: Lines = {}
    for term in facts.terms:
        if term.tasks:
            for student in facts.students(term):
                expected |= _lines_of_student(Standing(term, student, facts.now), thorough)
    if thorough and facts.students(facts.term):
        expected |= _lines_of_class(facts, facts.term)
    expected = {line: value for line, value in expected.items() if value}
    return differences(shown.lines, expected, ("in the API", "in the model"))


def _lines_of_student(standing: Standing, thorough: bool) -> Lines:
    term, student = standing.term, standing.student
    lines: Lines = {}

    def note(what: str, value: Any, title: str = "", attempt: int | None = None) -> None:
        lines[f"{prefix(term, student, title, attempt)}: {what}"] = value

    for title, task in term.tasks.items():
        for work in term.attempts(student, title):
            note("handed in", work.attempt and [hour_of(work.time)], title, work.attempt)
            if task.withdrawn:
                continue
            note("late", standing.is_late(work), title, work.attempt)
            note("percent", standing.percent(work), title, work.attempt)
            note("late days", standing.late_days(work), title, work.attempt)
            note("is a draft", work.draft is not None, title, work.attempt)
            for drafts, view in VIEWS.items():
                score = standing.score(work, drafts)
                text = "excused" if score is None else f"{score / 100} of {float(task.points)}"
                note(f"score {view}", work.grade(drafts) and text, title, work.attempt)
        if not task.withdrawn:
            note("due", [hour_of(standing.due[title])], title)
            for drafts, view in VIEWS.items():
                counting = standing.counting(title, drafts)
                note(f"attempt that counts {view}", counting and [counting.attempt], title)
            if not term.number:
                duty = "OPEN" if standing.is_owed(title, drafts=False) else "NONE"
                note("duty", f"DUTY_{'MISSING' if standing.is_missing(title, False) else duty}", title)
    scores = standing.scores(drafts=False).values()
    points = sum(score for score, _ in scores), sum(maximum for _, maximum in scores)
    totals = {
        d: None if standing.total(d) is None else (standing.total(d), standing.letter(d)) for d in VIEWS
    }
    note("total with drafts", totals[True])
    for whose in ("", "own ") if thorough else ("",):
        note(f"{whose}points", points)
        note(f"{whose}total released", totals[False])
    if not term.number:
        for title, days in standing.spent().items():
            note("late days spent", days, title)
        note("late days left", standing.budget - sum(standing.spent().values()))
        note("missing", sorted(title for title in term.tasks if standing.is_missing(title, drafts=True)))
    return lines


def _lines_of_class(facts: Facts, term: Term) -> Lines:
    """Statistics count erased students, but not disabled ones."""
    standings = [Standing(term, each, facts.now) for each in term.sections if each not in facts.disabled]
    scores = [each.scores(drafts=True) for each in standings]
    lines: Lines = {}
    for title in term.tasks:
        start = prefix(term, "the class", title)
        lines[f"{start}: missing"] = sum(each.is_missing(title, drafts=True) for each in standings)
        lines[f"{start}: scores"] = sorted(each[title][0] for each in scores if title in each)
    return lines


def previews_equal_the_responses(posts: list[Post]) -> Iterator[str]:
    for post in posts:
        if post.preview.score_changes != post.response.score_changes:
            yield (
                f"the preview of {post.command} names {list(post.preview.score_changes.changes)}, "
                f"its response {list(post.response.score_changes.changes)}"
            )


def responses_name_the_changes(
    posts: list[Post], before: Shown, after: Shown, graded: set[Place], facts: Facts
) -> Iterator[str]:
    """`graded`: the grades that the step itself gave or released, which a response leaves out."""
    students = before.students & after.students
    authors = {post.author for post in posts}
    named: Lines = {}
    for post in posts:
        changes = post.response.score_changes
        released = sum(change.released for change in changes.changes)
        if (changes.released, changes.drafts) != (released, len(changes.changes) - released):
            yield f"{post.command} counts other changes than it names: {changes}"
        for change in changes.changes:
            student = facts.student(change.student)
            if student in students and change.ends_zero:
                place = Place(change.assignment_id, student)
                if place not in before.counting[not change.released]:
                    yield f"{post.command} ends a zero that {student} did not have"
            elif student in students:
                scores = (change.score_before, change.maximum_before), (change.score, change.maximum)
                named[f"{student}, {change.assignment_id}: change {VIEWS[not change.released]}"] = scores
    followed: Lines = {}
    for drafts, view in VIEWS.items():
        for place, new in after.counting[drafts].items():
            old = before.counting[drafts].get(place)
            if old is None or old.score == new.score or None in (old.score, new.score) or place in graded:
                continue
            may_see = authors & STAFF or (place.student in authors and not drafts)
            if may_see and not (drafts and old.released and new.released):
                followed[f"{place.student}, {place.assignment_id}: change {view}"] = old.score, new.score
    ended = {
        Place(change.assignment_id, facts.student(change.student) or "")
        for post in posts
        for change in post.response.score_changes.changes
        if change.ends_zero
    }
    for place in before.counting[False].keys() - after.counting[False].keys() - ended:
        withdraws = any(post.command in TAKING_GRADES_AWAY for post in posts)
        if place.student in students and (authors & STAFF or place.student in authors) and not withdraws:
            yield f"{place.student}, {place.assignment_id}: no response says that the grade has ended"
    yield from differences(named, followed, ("in the response", "in fact"))


def student_is_notified(
    student: str, before: Shown, after: Shown, events: list[lms.WatchResponse], posts: list[Post]
) -> Iterator[str]:
    """`before` is what the student saw last, and `events` are those since then. The grade of a quiz
    needs none, if the student has just finished it. Nobody is told that a grade is hidden."""
    told = {event.item.grade.assignment_id for event in events if event.kind in GRADE_EVENTS}
    told |= {event.item.id for event in events if event.kind in ASSIGNMENT_EVENTS}
    told |= {
        event.item.submission.assignment_id
        for event in events
        if event.kind == lms.EVENT_KIND_ATTEMPT_COUNTED
    }
    answers = [
        post for post in posts if post.command in {"answer_quiz", "hand_in_quiz"} and post.author == student
    ]
    told |= {post.response.item.submission.assignment_id for post in answers}
    old, new = before.counting[False], after.counting[False]
    if any(post.command == "hide_grades" for post in posts):
        told |= {place.assignment_id for place in old.keys() - new.keys() if place.student == student}
    for place in sorted(old.keys() | new.keys()):
        if place.student == student and old.get(place) != new.get(place) and place.assignment_id not in told:
            yield f"{student}, {place.assignment_id}: {old.get(place)} became {new.get(place)} unannounced"
