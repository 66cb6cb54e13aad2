"""Sets and shows the course's rules for late work, regrades and letters, and each student's late days."""

from collections.abc import Iterator, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_student
from lms_cluster.classroom.assignments.late_policies import check_policy, stored_policy
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.gradebook.letters import check_scale, scale_of
from lms_cluster.classroom.gradebook.number_scales import as_letters, check_numbers
from lms_cluster.classroom.gradebook.statistics import students_on_page
from lms_cluster.classroom.gradebook.total_rules import check_letters
from lms_cluster.classroom.gradebook.weights import current_rules
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import EVERYONE, INSTRUCTOR, STAFF, STUDENT
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.standing.late_days import load_late_days
from lms_cluster.classroom.standing.stored_rules import course_rules, store_rules
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import LATE_DAYS_MAX, REGRADE_DAYS_MAX
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.syllabus import ExtraLateDays

RULES_ID = "rules"
"""The id of the only item."""

declare_event(
    lms.EVENT_KIND_LATE_DAYS_CHANGED,
    of=lms.KIND_COURSE_RULES,
    mail=MailText(
        en="The rules for late days have changed", de="Die Regeln für Kulanztage haben sich geändert"
    ),
)
declare_event(
    lms.EVENT_KIND_LETTERS_CHANGED,
    of=lms.KIND_COURSE_RULES,
    mail=MailText(en="The grading scale has changed", de="Die Notenskala hat sich geändert"),
)


@command(
    "set_course_rules",
    posted="course_rules",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="set late days and letter grades",
    label="the rules of the course are set",
)
def set_course_rules(data: lms.NewCourseRules, context: ApplyContext) -> lms.PostResponse:
    """Nobody is notified of a part that stays the same."""
    fields = Fields()
    fields.points("late_days.days", data.late_days.days, LATE_DAYS_MAX)
    fields.points("late_days.per_assignment", data.late_days.per_assignment, LATE_DAYS_MAX)
    fields.points("regrade_days", data.regrade_days, REGRADE_DAYS_MAX)
    check_scale(data.letters, fields, context.version)
    check_letters(current_rules(), data.letters, "letters", fields)
    if data.numbers.ListFields():
        _check_number_grades(data, fields)
    before = course_rules(0)
    late = stored_policy(data.late if data.HasField("late") else before.late)
    if late is not None:
        check_policy(late, fields)
    fields.done()
    budget = data.late_days if data.HasField("late_days") else before.late_days
    scale = data.letters if data.HasField("letters") or data.numbers.step else before.letters
    numbers = data.numbers if data.HasField("numbers") or data.letters.letters else before.numbers
    rules = lms.CourseRules(
        late_days=budget if budget.days else None,
        letters=scale if scale.letters else None,
        numbers=numbers if numbers.step else None,
        late=late,
    )
    rules.regrade_days = data.regrade_days if data.HasField("regrade_days") else before.regrade_days
    store_rules(rules)
    response = context.accepted(_rules_item(rules))
    author = context.author.username
    if has_other_scale := scale_of(rules) != scale_of(before):
        context.notify(lms.EVENT_KIND_LETTERS_CHANGED, RULES_ID, Audience.STUDENTS, author)
    if rules.late_days != before.late_days:
        context.notify(lms.EVENT_KIND_LATE_DAYS_CHANGED, RULES_ID, Audience.STUDENTS, author)
    response.effects.notified = has_other_scale or rules.late_days != before.late_days
    return response


@effects_of("set_course_rules")
def _set_course_rules_effects(data: lms.NewCourseRules, context: ApplyContext) -> Iterator[Effect]:
    rules = course_rules(0)
    if data.HasField("regrade_days") and rules.regrade_days:
        yield Effect("REPLACES_REGRADE_DAYS", count=rules.regrade_days)
    if data.HasField("late") and rules.HasField("late"):
        yield Effect("REPLACES_LATE_PENALTY", rules.late)
    if data.HasField("late_days") and rules.late_days.days:
        yield Effect("REPLACES_LATE_DAYS", rules.late_days, count=rules.late_days.days)
    if (data.HasField("numbers") or data.letters.letters) and rules.HasField("numbers"):
        worst, best = points_text(rules.numbers.worst), points_text(rules.numbers.best)
        yield Effect("REPLACES_NUMBER_GRADES", rules.numbers, worst=worst, best=best)
    if (data.HasField("letters") or data.numbers.step) and rules.letters.letters:
        names = ", ".join(
            f"{each.name} {points_text(each.from_hundredths)}" for each in rules.letters.letters
        )
        yield Effect("REPLACES_LETTERS", rules.letters, letters=names)


def _check_number_grades(data: lms.NewCourseRules, fields: Fields) -> None:
    check_numbers(data.numbers, fields)
    if data.letters.letters:
        fields.wrong("numbers", "TWO_SCALES")
    if not fields.count:
        check_letters(current_rules(), as_letters(data.numbers), "numbers", fields)


def _rules_item(rules: lms.CourseRules) -> lms.Item:
    item = lms.Item(id=RULES_ID, course_rules=rules)
    if rules.HasField("numbers"):
        item.course_rules.number_grades.CopyFrom(as_letters(rules.numbers))
    return item


@collection(
    lms.KIND_COURSE_RULES,
    noun="rules",
    see_all=EVERYONE,
)
def find_course_rules(search: Search) -> list[lms.Item]:
    return [_rules_item(course_rules(search.past_term))] if search.includes(RULES_ID) else []


@command(
    "grant_late_days",
    posted="extra_late_days",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="give extra late days",
    label="a student gets extra late days",
)
def grant_late_days(data: lms.NewExtraLateDays, context: ApplyContext) -> lms.PostResponse:
    student = existing_student(data.student)
    fields = Fields()
    fields.points("days", data.days, LATE_DAYS_MAX)
    fields.done()
    if not course_rules(0).late_days.days:
        raise lms_error("NO_LATE_DAYS")
    own = (ExtraLateDays.past_term == 0) & (ExtraLateDays.student == student.username)
    ExtraLateDays.delete().where(own).execute()
    if data.days:
        ExtraLateDays.create(past_term=0, student=student.username, days=data.days)
    context.notify(lms.EVENT_KIND_LATE_DAYS_GRANTED, RULES_ID, Audience.PERSON, student.username)
    # As with extensions, administrators must not learn from the audit log who has got more time.
    context.object = RULES_ID
    return context.accepted(_items([student], 0)[0])


@effects_of("grant_late_days")
def _grant_late_days_effects(data: lms.NewExtraLateDays, context: ApplyContext) -> Iterator[Effect]:
    if row := ExtraLateDays.get_or_none(ExtraLateDays.past_term == 0, ExtraLateDays.student == data.student):
        yield Effect("REPLACES_EXTRA_LATE_DAYS", student=data.student, count=row.days)


@collection(
    lms.KIND_LATE_DAYS,
    noun="student",
    see_all=STAFF,
    see_own=STUDENT,
    action="see late days",
    filters=["sections", "student"],
)
def find_late_days(search: Search) -> list[lms.Item]:
    return _items(students_on_page(search), search.past_term)


def find_own_late_days(search: Search) -> list[lms.Item]:
    """The item of the notification. Its id is not the username, which could change."""
    items = _items([User.get_by_id(search.principal.username)], search.past_term)
    return [lms.Item(id=RULES_ID, late_days=item.late_days) for item in items]


declare_event(
    lms.EVENT_KIND_LATE_DAYS_GRANTED,
    of=lms.KIND_COURSE_RULES,
    mail=MailText(en="Your late days have changed", de="Deine Kulanztage haben sich geändert"),
    find=find_own_late_days,
)


def _items(students: Sequence[User], past_term: int) -> list[lms.Item]:
    """The late days of each student, or no items if the term has no budget."""
    days = load_late_days(past_term, [student.username for student in students])
    if not days.budget.days:
        return []
    given = Assignment.select(Assignment.number, Assignment.title).where(Assignment.past_term == past_term)
    titles = dict(given.tuples().iterator())
    items = []
    for student in students:
        name = student.username
        balance = lms.LateDays(
            student=name,
            student_name=shown_name(student),
            days=days.total(name),
            extra=days.extra_of(name),
            left=days.left(name),
        )
        for number, count in days.spent(name).items():
            id_ = ids.ASSIGNMENT.id(number)
            balance.spent.add(assignment_id=id_, assignment_title=titles[number], days=count)
        items.append(lms.Item(id=name, late_days=balance))
    return items
