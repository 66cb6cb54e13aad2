"""An assignment with five pieces, and what graders do with them."""

from typing import Any

from protos import lms_pb2 as lms
from protos.limits import CLAIM_LIFETIME
from tests.lms_cluster.course import Course, at

LIFETIME_MS = int(CLAIM_LIFETIME.total_seconds()) * 1000
STUDENTS = ("ann", "bob", "cat", "dan", "eve")


def five_pieces(course: Course) -> None:
    """A1, with S1 to S5 in the order of STUDENTS. Tom and Uma are assistants."""
    rubric = [lms.RubricLine(criterion="clarity", points=8), lms.RubricLine(criterion="proof", points=12)]
    due = at(course.now_ms + 100 * LIFETIME_MS)
    new = lms.NewAssignment(title="Elections", instructions="Why?", points=20, due=due, rubric=rubric)
    course.accepted("grace", create_assignment=new)
    for student in STUDENTS[2:]:
        course.add(student, lms.ROLE_STUDENT)
    for assistant in ("tom", "uma"):
        course.add(assistant, lms.ROLE_ASSISTANT)
    for student in STUDENTS:
        course.submission(student, "A1")


def claim(course: Course, grader: str, **fields: Any) -> lms.Piece:
    course.now_ms += 1
    target = {} if "submission_id" in fields else {"assignment_id": "A1"}
    return course.accepted(grader, claim=lms.NewClaim(**target, **fields)).piece


def grade_all(course: Course, grader: str, **fields: Any) -> list[str]:
    piece, graded = claim(course, grader, **fields), []
    while piece.submission_id:
        graded.append(piece.submission_id)
        piece = save(course, grader, piece).piece
    return graded


def comment(text: str, **deductions: int) -> lms.Comment:
    parts = [lms.Deduction(criterion=name, amount=amount) for name, amount in deductions.items()]
    return lms.Comment(text=text, deductions=parts)


def scores(clarity: int, proof: int) -> list[lms.RubricScore]:
    return [
        lms.RubricScore(criterion="clarity", points=clarity),
        lms.RubricScore(criterion="proof", points=proof),
    ]


def offered(course: Course) -> list[lms.Comment]:
    wanted = lms.Filter(assignment_id="A1")
    return [item.comment for item in course.get("uma", lms.KIND_COMMENT, filter=wanted, page_size=100).items]


def saving(piece: lms.Piece, **fields: Any) -> dict[str, Any]:
    """Returns the command that saves the piece as it was shown."""
    points: dict[str, Any] = {} if "grade" in fields else {"earned": piece.earned}
    new = lms.NewPieceGrade(
        submission_id=piece.submission_id, part=piece.part, version=piece.version, **points, **fields
    )
    return {"grade_piece": new, "effects_digest": piece.effects_digest}


def save(course: Course, grader: str, piece: lms.Piece, **fields: Any) -> lms.PostResponse:
    return course.accepted(grader, **saving(piece, **fields))


def edit(course: Course, grader: str = "tom", submission_id: str = "S1", **fields: Any) -> lms.Piece:
    return claim(course, grader, submission_id=submission_id, reopen=True, **fields)


def refusal(course: Course, grader: str = "tom", submission_id: str = "S1", **fields: Any) -> str:
    error = course.refused(grader, claim=lms.NewClaim(submission_id=submission_id, **fields))
    return error.violations[0].reason if error.violations else error.reason


def note(text: str, **deductions: int) -> lms.NewMark:
    return lms.NewMark(comment=comment(text, **deductions), only_here=True)


def words(marked: lms.Piece | lms.Grade) -> list[str]:
    return [mark.comment.text for mark in marked.marks]


def form_team(course: Course, *members: str) -> None:
    course.accepted("grace", set_teams=lms.NewTeams(assignment_id="A1", teams=[lms.NewTeam(members=members)]))
