"""Where all papers of an assignment have the name and the answer to each question."""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment, require_not_withdrawn
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.grading.mark_places import check_rectangle
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.standing.markings import maximums
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.limits import CRITERION_CHARACTERS_MAX
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import Region
from storage.state.sets import delete_rows, insert_rows

_NAME_FIELD = ""
_regions = CompiledSelect(Region.select().where(Region.assignment == PARAMETER))


@command(
    "set_region",
    posted="region",
    roles=STAFF,
    action="mark regions",
    label="a region of {assignment_id} is marked",
    correctable=True,
    has_effects=False,
)
def set_region(data: lms.NewRegion, context: ApplyContext) -> lms.PostResponse:
    assignment, place = existing_assignment(data.assignment_id), data.place
    require_not_withdrawn(assignment)
    if data.criterion not in (_NAME_FIELD, *maximums(assignment)):
        raise invalid_field(
            "criterion", "NO_SUCH_CRITERION", criterion=data.criterion[:CRITERION_CHARACTERS_MAX]
        )
    key = assignment.number, data.criterion
    delete_rows([Region.assignment, Region.criterion], [key])
    if data.HasField("place"):
        check_rectangle(place)
        rectangle = place.x, place.y, place.width, place.height
        insert_rows(Region._meta.sorted_fields, [(*key, place.page, *rectangle, data.on_every_page)])
    return context.accepted(_regions_item(assignment))


def move_regions(
    assignment: Assignment, before: Sequence[lms.RubricLine], after: Sequence[lms.RubricLine]
) -> None:
    """A renamed criterion keeps its region, and a removed one loses it."""
    old, new = ([line.criterion for line in lines] for lines in (before, after))
    for place, name in enumerate(old):
        if name in new:
            continue
        is_its_region = (Region.assignment == assignment) & (Region.criterion == name)
        if len(old) == len(new) and new[place] not in old:
            Region.update(criterion=new[place]).where(is_its_region).execute()
        else:
            Region.delete().where(is_its_region).execute()


@collection(lms.KIND_REGIONS, ids=ids.ASSIGNMENT, see_all=STAFF, action="see regions")
def find_regions(search: Search) -> list[lms.Item]:
    return [_regions_item(each) for each in list(search.page(Assignment.select(), Assignment.number))]


def _regions_item(assignment: Assignment) -> lms.Item:
    rows = list(_regions.rows(assignment.number))
    places = {
        row.criterion: lms.MarkPlace(page=row.page, x=row.x, y=row.y, width=row.width, height=row.height)
        for row in rows
    }
    answers = [
        lms.AnswerPlace(criterion=name, place=places[name]) for name in maximums(assignment) if name in places
    ]
    regions = lms.Regions(name_field=places.get(_NAME_FIELD), answers=answers)
    regions.name_on_every_page = any(row.on_every_page for row in rows if row.criterion == _NAME_FIELD)
    return lms.Item(id=ids.ASSIGNMENT.id(assignment.number), regions=regions)
