"""The effects of importing a roster."""

from collections.abc import Iterator

from lms_cluster.classroom.class_list.dropped import dropped_students
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.mail.addresses import matched_by_name
from lms_cluster.classroom.mail.outbox import mailed_since
from lms_cluster.classroom.people.effects import people_named, person_effect
from lms_cluster.classroom.section_members import sections_by_user
from protos import lms_pb2 as lms
from storage.state.models.mail import Mailbox
from storage.state.sets import among

NAMES_SHOWN_MAX = 20


@effects_of("import_roster")
def _import_roster_effects(data: lms.NewRoster, context: ApplyContext) -> Iterator[Effect]:
    usernames = [*(row.username for row in data.rows), *(each.username for each in data.renames)]
    sections = sections_by_user([row.username for row in data.rows if row.sections])
    users = people_named(usernames)
    for user in users:
        yield person_effect(
            user, user.sourced_id, user.email, user.left_term, sections.get(user.username, [])
        )
    if dropped := dropped_students(data):
        yield Effect("DROPS_STUDENTS", dropped, count=len(dropped), students=dropped[:NAMES_SHOWN_MAX])
    rows = {row.username: row for row in data.rows}
    doubtful = matched_by_name([(user, rows[user.username]) for user in users if user.username in rows])
    past = {user.username for user in users if user.left_term}
    if returning := [each for each in doubtful if each in past]:
        yield Effect("RETURNS_BY_NAME", returning, count=len(returning), students=returning[:NAMES_SHOWN_MAX])
    addressed = {row.username for row in data.rows if row.email}
    if mailed_since() and (unproved := [each for each in doubtful if each in addressed]):
        yield Effect("DOUBTS_ADDRESSES", unproved, count=len(unproved), students=unproved[:NAMES_SHOWN_MAX])
    if Mailbox.select().where(among(Mailbox.user, sorted(addressed)), Mailbox.is_restored).exists():
        yield Effect("OPENS_RESTORED_ADDRESSES")
