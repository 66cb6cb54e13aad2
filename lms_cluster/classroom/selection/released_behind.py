"""KIND_BEHIND, for clients up to 0.7.0. Its contract lists everybody with any missing work, a low total or no
recent activity, and knows no exams on paper."""

from lms_cluster.classroom.context import Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.selection.conditions import select
from lms_cluster.classroom.selection.records import Records
from lms_cluster.classroom.times import DAY_MS, timestamp
from protos import lms_pb2 as lms
from protos.limits import LOW_TOTAL_PERCENT, QUIET_DAYS

STUDENTS_AT_ONCE = 250


@collection(
    lms.KIND_BEHIND,
    noun="student",
    see_all=STAFF,
    action="see who is falling behind",
    filters=["below_percent", "quiet_days", "sections"],
)
def find_behind(search: Search) -> list[lms.Item]:
    """Looks at the class in parts, until the page is full."""
    students = sorted(filter(search.includes, select(lms.Selection(), search).records.students))
    items: list[lms.Item] = []
    for start in range(0, len(students), STUDENTS_AT_ONCE):
        items += _behind(Records(students[start : start + STUDENTS_AT_ONCE], search, search.past_term))
        if len(items) >= search.limit:
            break
    return items[: search.limit]


def _behind(records: Records) -> list[lms.Item]:
    wanted, today = records.search.filter, records.search.now_ms // DAY_MS
    below = wanted.below_percent if wanted.HasField("below_percent") else LOW_TOTAL_PERCENT
    names, items = shown_names(records.students), []
    for student in records.students:
        total, activity = records.total_percent(student), records.activity[student]
        data = lms.Behind(
            student=student,
            student_name=names[student],
            missing=[row.title for row in records.cells.missing(student) if not row.on_paper],
            percent_hundredths=total,
            low=total is not None and total < 100 * below,
            active_at=timestamp((today - activity.inactive_days) * DAY_MS) if activity.was_active else None,
            quiet=not records.past_term and activity.inactive_days >= (wanted.quiet_days or QUIET_DAYS),
        )
        if data.missing or data.low or data.quiet:
            items.append(lms.Item(id=student, behind=data))
    return items
