"""Disables the students whom a roster marks as dropped."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.people.accounts import is_in_class, store_disabled_users
from lms_cluster.classroom.people.disabling_reversal import DISABLED
from lms_cluster.classroom.people.enrolment_changes import before_enrolment_changes
from lms_cluster.classroom.people.identities import plain_number
from lms_cluster.classroom.reversal import Keys, reverse_of
from protos import lms_pb2 as lms
from protos.shared import fixed_unicode
from protos.texts import is_same_name
from storage.state.models.people import User
from storage.state.sets import grouped, records


def dropped_students(data: lms.NewRoster) -> list[str]:
    """Returns the sorted usernames of the students of the class who leave it. Somebody who has dropped one
    section and is enrolled in another stays."""
    if not data.dropped:
        return []
    staying = {*(row.username for row in data.rows), *(each.username for each in data.renames)}
    in_class = records(User.select().where(is_in_class()).order_by(User.username))
    students = _Students([each for each in in_class if each.username not in staying], data)
    return sorted({student.username for row in data.dropped if (student := students.find(row))})


class _Students:
    def __init__(self, students: list[User], data: lms.NewRoster) -> None:
        self._by_number = {plain_number(each.sourced_id): each for each in students}
        self._by_number.pop("", None)
        self._by_username = {each.username: each for each in students}
        # Those who joined before the roster was imported have only their name.
        enrolled = {fixed_unicode.lower(row.display_name) for row in data.rows}
        joined = (each for each in students if each.self_named and not (each.sourced_id or each.email))
        named = grouped((fixed_unicode.lower(each.display_name), each) for each in joined)
        self._by_name = {
            name: own[0] for name, own in named.items() if len(own) == 1 and name not in enrolled
        }

    def find(self, row: lms.RosterRow) -> User | None:
        """Schools give usernames again, so an equal one does not count with another number or name."""
        if student := self._by_number.get(plain_number(row.sourced_id)):
            return student
        if student := self._by_username.get(row.username):
            has_other_number = bool(row.sourced_id and student.sourced_id)
            has_other_name = bool(row.display_name) and not is_same_name(
                student.display_name, row.display_name
            )
            return None if has_other_number or has_other_name else student
        return self._by_name.get(fixed_unicode.lower(row.display_name))


def drop_students(usernames: list[str], context: ApplyContext) -> None:
    if usernames:
        before_enrolment_changes(usernames, context)
        store_disabled_users(usernames, context, disabled=True)


def _warn(earlier: Mapping[str, bool], context: ApplyContext) -> Iterator[Effect]:
    yield Effect("KEEPS_REST_OF_IMPORT")


DROPPED = replace(DISABLED, name="dropped", warn=_warn)


@reverse_of("import_roster")
def _import_roster_values(data: lms.NewRoster, context: ApplyContext) -> Iterator[Keys]:
    if usernames := dropped_students(data):
        yield DROPPED.at(usernames)
