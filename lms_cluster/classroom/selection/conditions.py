"""Evaluates a Selection: finds the students who meet all its conditions, and sorts them."""

import operator
from collections.abc import Callable
from fractions import Fraction
from functools import partial, reduce
from typing import Any, NamedTuple

from peewee import ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.gradebook.group_shares import FULL
from lms_cluster.classroom.people.accounts import is_in_class
from lms_cluster.classroom.people.name_lists import in_name_order, usernames_fitting
from lms_cluster.classroom.permissions import STAFF, wrong_role
from lms_cluster.classroom.polls.registers import existing_register
from lms_cluster.classroom.selection.behind import Concerns
from lms_cluster.classroom.selection.records import Records
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment, is_published
from storage.state.models.people import User
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among

_COMPARISONS = {"below": operator.lt, "above": operator.gt, "at_least": operator.ge, "at_most": operator.le}
"""By the field of Bounds."""


def _score(records: Records, student: str) -> int | None:
    return records.score(records.named, student) if records.named else None


def _score_percent(records: Records, student: str) -> Fraction | None:
    score = _score(records, student)
    if score is None or not records.named or not records.named.maximum:
        return None
    return Fraction(FULL * score, records.named.maximum)


_MEASURES: dict[str, Callable[[Records, str], int | Fraction | None]] = {
    "score": _score,
    "score_percent": _score_percent,
    "absences": Records.absences,
    "attendance": Records.attendance_percent,
    "inactive_days": Records.inactive_days,
    "missing": Records.missing_count,
    "total": Records.total_percent,
}
"""By the field of Selection that has their Bounds, which is also their name as an order. Cheapest first."""


class Selected(NamedTuple):
    records: Records
    concerns: Concerns | None
    """Only with Selection.behind."""


def select(selection: lms.Selection, search: Search) -> Selected:
    """Also applies Filter.sections. Raises LmsError NO_SUCH_ITEM, INVALID_FIELD, WRONG_ROLE."""
    if search.own and selection.HasField("behind"):
        raise wrong_role(STAFF, "see_behind")
    named = _named_assignment(selection, search)
    past_term = named.past_term if named else search.past_term
    register = existing_register(selection.register_id).number if selection.register_id else None
    records = Records(_candidates(selection, search, past_term), search, past_term, named, register)
    if selection.was_active:
        records.keep(lambda student: records.activity[student].was_active)
    if selection.HasField("extension"):
        records.keep(lambda student: (student in records.extended) == selection.extension)
    if selection.states:
        records.keep(partial(records.has_state, states=reduce(operator.or_, selection.states)))
    for name, measure in _MEASURES.items():
        for side, limit in getattr(selection, name).ListFields():
            records.keep(partial(_compares, partial(measure, records), _COMPARISONS[side.name], limit))
    if selection.HasField("passed"):
        records.keep(lambda student: records.has_passed(student, selection.pass_mark) == selection.passed)
    if selection.minimum_states:
        records.exam = named.number if named else None
        records.keep(lambda student: records.minimum_state(student) in selection.minimum_states)
    concerns = Concerns(records, selection.behind) if selection.HasField("behind") else None
    if concerns:
        records.keep(concerns.is_behind)
    selected = Selected(records, concerns)
    _sort(selected, selection)
    return selected


def _named_assignment(selection: lms.Selection, search: Search) -> Assignment | None:
    if not selection.assignment_id:
        if selection.score.ListFields() or selection.score_percent.ListFields():
            raise invalid_field("filter.selection.assignment_id", "EMPTY")
        return None
    assignment = ids.ASSIGNMENT.existing(Assignment, selection.assignment_id)
    if search.own and (not is_published(assignment) or assignment.past_term != search.past_term):
        raise ids.ASSIGNMENT.unknown(selection.assignment_id)
    return assignment


def _candidates(selection: lms.Selection, search: Search, past_term: int) -> list[str]:
    """Applies the conditions that need no grades. Returns usernames, ordered by family name."""
    people = search.in_sections(User.select().where(is_in_class(past_term)), User.username, past_term)
    if search.own:
        people = people.where(User.username == search.principal.username)
    if selection.usernames:
        people = people.where(among(User.username, selection.usernames))
    if selection.teammate:
        people = people.where(User.username.in_(_team_members(selection, past_term)))
    if selection.words:
        people = people.where(among(User.username, usernames_fitting(selection.words, people)))
    return in_name_order(people)


def _team_members(selection: lms.Selection, past_term: int) -> ModelSelect[TeamMember]:
    teams = TeamMember.select(TeamMember.team).join(Team).join(Assignment)
    teams = teams.where(
        TeamMember.student == selection.teammate, TeamMember.joined, Assignment.past_term == past_term
    )
    if selection.assignment_id:
        teams = teams.where(Team.assignment == ids.ASSIGNMENT.number(selection.assignment_id))
    else:
        teams = teams.where(Assignment.withdrawn_ms.is_null(), IS_PUBLISHED)
    return TeamMember.select(TeamMember.student).where(TeamMember.joined, TeamMember.team.in_(teams))


def _compares(
    measure: Callable[[str], object], comparison: Callable[[Any, int], bool], limit: int, student: str
) -> bool:
    value = measure(student)
    return value is not None and comparison(value, limit)


def _sort(selected: Selected, selection: lms.Selection) -> None:
    """Students without a value come last, and those with equal values stay in the order of their names."""
    students = selected.records.students
    sort_key = _sort_key(selected, selection.sort_by)
    keys = {student: sort_key(student) for student in students}
    with_value = [student for student in students if keys[student] is not None]
    with_value.sort(key=keys.__getitem__, reverse=selection.descending)
    selected.records.students = with_value + [student for student in students if keys[student] is None]


def _sort_key(selected: Selected, sort_by: str) -> Callable[[str], Any]:
    records, concerns = selected
    if concerns and not sort_by:
        return concerns.gravity
    if sort_by in ("", "name"):
        return {student: place for place, student in enumerate(records.students)}.get
    if sort_by == "section":
        return lambda student: records.sections[student] or None
    if sort_by in _MEASURES:
        return partial(_MEASURES[sort_by], records)
    for row in records.assignments:
        if sort_by == ids.ASSIGNMENT.id(row.number):
            return partial(records.score, row)
    # The column may have been withdrawn since the client read it.
    return lambda student: None
