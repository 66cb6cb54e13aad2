"""How the grading of an assignment is divided, and how much each grader has left."""

from collections import Counter

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment, require_not_withdrawn
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.classroom.submissions.shares import Shares, can_grade
from lms_cluster.classroom.submissions.submissions import awaits_grade
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import GRADERS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import EvenGrader
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import grouped, tuples


def ungraded_pieces(assignment: Assignment) -> dict[int, list[int]]:
    """The numbers of each piece's submissions that await a grade, the oldest piece first."""
    rows = (
        Submission.select(PIECE, Submission.number)
        .join(Assignment)
        .where((Submission.assignment == assignment) & (Submission.attempt > 0) & awaits_grade())
        .where(Submission.student.in_(class_list(assignment.past_term)))
        .order_by(Submission.number)
    )
    return dict(grouped(tuples(rows)))


@command(
    "divide_grading",
    posted="division",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="divide the grading",
    label="the grading of {assignment_id} is divided",
    correctable=True,
    has_effects=False,
)
def divide_grading(data: lms.NewDivision, context: ApplyContext) -> lms.PostResponse:
    """Graders keep the piece that they have claimed."""
    assignment = existing_assignment(data.assignment_id)
    require_not_withdrawn(assignment)
    graders = _checked_graders(data)
    EvenGrader.delete().where(EvenGrader.assignment == assignment).execute()
    for place, grader in enumerate(graders):
        EvenGrader.create(assignment=assignment, place=place, grader=grader)
    context.detail = ", ".join(graders)
    return context.accepted(_division_item(assignment))


def _checked_graders(data: lms.NewDivision) -> list[str]:
    """The graders who share the work evenly, or none if it goes by section. Raises LmsError INVALID_FIELD."""
    staff = {row.username: row.role for row in User.select().where(can_grade()).order_by(User.username)}
    fields = Fields()
    if data.graders and not data.evenly:
        fields.wrong("graders", "ONLY_WITH_EVENLY")
    fields.at_most("graders", len(data.graders), GRADERS_MAX)
    for username in data.graders[:GRADERS_MAX]:
        if username not in staff:
            fields.wrong("graders", "NOT_A_GRADER", username=username[:32])
    fields.done()
    if not data.evenly:
        return []
    assistants = [username for username, role in staff.items() if role == lms.ROLE_ASSISTANT]
    return sorted(set(data.graders)) or assistants or list(staff)


@collection(lms.KIND_DIVISION, ids=ids.ASSIGNMENT, see_all=STAFF, action="see how the grading is divided")
def find_divisions(search: Search) -> list[lms.Item]:
    return [_division_item(each) for each in list(search.page(Assignment.select(), Assignment.number))]


def _division_item(assignment: Assignment) -> lms.Item:
    shares = Shares(assignment)
    owners = [shares.owners(piece) for piece in ungraded_pieces(assignment)]
    left = Counter(grader for each in owners for grader in each)
    names = shown_names(shares.graders)
    division = lms.Division(evenly=shares.evenly, unassigned=sum(not each for each in owners))
    for grader, sections in shares.graders.items():
        division.shares.add(grader=names[grader], sections=sections, left=left[grader])
    return lms.Item(id=ids.ASSIGNMENT.id(assignment.number), division=division)
