"""Gives the members of the platform's course their accounts.

An e-mail address or a student number links an existing account. A name never does: it only prevents a second
account. Some platforms let users edit one of the two identifiers, so a single one needs further evidence.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.invitations.introductions import username_for
from lms_cluster.classroom.invitations.join_requests import NewStudents
from lms_cluster.classroom.people.accounts import is_person
from lms_cluster.classroom.people.arrivals import is_unused
from lms_cluster.classroom.people.enrolment_changes import before_enrolment_changes, note_new_students
from lms_cluster.classroom.people.identities import plain_number
from lms_cluster.classroom.permissions import ADMINISTRATOR, roles_of
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiMember
from protos.shared import fixed_unicode
from protos.texts import search_words, without_umlauts
from storage.state.models.lti import LtiAccount, LtiPlatform
from storage.state.models.people import User
from storage.state.sets import among, grouped, insert_rows, records, tuples, values


class Matches(NamedTuple):
    links: dict[str, str]
    """The username of each subject whose account is proved."""
    new: list[LtiMember]
    """Those who have no account."""


def link_members(
    members: Sequence[LtiMember], context: ApplyContext, *, is_whole_course: bool
) -> dict[str, str]:
    """Links or creates accounts, and returns the username of each subject. Leaves out the members who may
    have an account that their identifiers do not prove. Students of a past term are in the class again."""
    members = list({member.subject: member for member in members}.values())
    accounts = LtiAccount.select(LtiAccount.subject, LtiAccount.user)
    linked: dict[str, str] = dict(
        tuples(accounts.where(among(LtiAccount.subject, (m.subject for m in members))))
    )
    if unknown := [member for member in members if member.subject not in linked]:
        links, new = People().match(unknown, is_whole_course=is_whole_course)
        links |= _add_accounts(new, context)
        store_links(links)
        linked |= links
    students = (linked.get(member.subject, "") for member in members if member.role == lms.ROLE_STUDENT)
    returning = values(User.select(User.username).where(among(User.username, students), User.left_term != 0))
    before_enrolment_changes(returning, context)
    User.update(left_term=0).where(among(User.username, returning)).execute()
    return linked


def store_links(usernames: Mapping[str, str], *, is_revoked: bool = False) -> None:
    """Links each subject to its username, in the place of that user's earlier link."""
    LtiAccount.delete().where(among(LtiAccount.user, usernames.values())).execute()
    issuer = LtiPlatform.get().issuer
    columns = LtiAccount.subject, LtiAccount.user, LtiAccount.issuer, LtiAccount.is_revoked
    insert_rows(columns, ((subject, name, issuer, is_revoked) for subject, name in usernames.items()))


def equal_identifiers(member: LtiMember, user: User) -> list[bool]:
    """Compares the identifiers that both have."""
    pairs = zip(_identifiers(member), _identifiers(user), strict=True)
    return [one == other for one, other in pairs if one and other]


def administers(user: User) -> bool:
    return bool(roles_of(user.role, user.teaching_since) & ADMINISTRATOR)


class People:
    """The existing accounts, by identifier and by name."""

    def __init__(self) -> None:
        users = records(User.select().where(is_person()).order_by(User.username))
        self._by_key = grouped((key, user) for user in users for key in _keys(user))
        self._linked = set(values(LtiAccount.select(LtiAccount.user)))

    def candidates(self, member: LtiMember) -> list[User]:
        """Returns the accounts that may be the member's."""
        found = {user.username: user for key in _keys(member) for user in self._by_key[key]}
        return [user for user in found.values() if self._may_be(member, user)]

    def _may_be(self, member: LtiMember, user: User) -> bool:
        if (member.role == lms.ROLE_STUDENT) != (user.role == lms.ROLE_STUDENT):
            return False
        equal = equal_identifiers(member, user)
        if user.left_term:  # schools give an address again
            return any(equal) and (_name(member) == _name(user) or equal == [True, True])
        # A name is enough in spite of another address, because many people have two.
        return any(equal) or not (user.username in self._linked or (equal and user.disabled))

    def match(self, members: Sequence[LtiMember], *, is_whole_course: bool) -> Matches:
        """Links an account only if no other member may be its owner. One identifier is enough for an unused
        account, and if the members are the whole course."""
        unused = set(values(User.select(User.username).where(is_unused())))
        claims, rivals = {}, Counter[str]()
        for member in members:
            proved, possible = [], []
            for user in self.candidates(member):
                equal = equal_identifiers(member, user)
                needed = 1 if is_whole_course or user.username in unused else 2
                is_free = user.username not in self._linked and not administers(user)
                if is_free and all(equal) and len(equal) >= needed:
                    proved.append(user.username)
                elif any(equal) or not equal:
                    possible.append(user.username)
            rivals.update(proved or possible)
            if len(proved) == 1:
                claims[member.subject] = proved[0]
        links = {subject: name for subject, name in claims.items() if rivals[name] == 1}
        self._linked.update(links.values())
        return Matches(links, [each for each in members if not self.candidates(each)])


def _identifiers(person: LtiMember | User) -> tuple[str, str]:
    return plain_number(person.sourced_id), fixed_unicode.lower(person.email)


def _name(person: LtiMember | User) -> str:
    return " ".join(sorted(search_words(without_umlauts(person.display_name))))


def _keys(person: LtiMember | User) -> list[tuple[int, str]]:
    return [(kind, value) for kind, value in enumerate((*_identifiers(person), _name(person))) if value]


def _add_accounts(members: Sequence[LtiMember], context: ApplyContext) -> dict[str, str]:
    """Returns the username of each subject. A student number that is taken is left out."""
    names, usernames, rows = NewStudents(), {}, []
    taken = set(map(plain_number, values(User.select(User.sourced_id))))
    for member in members:
        wanted = username_for(member.display_name)
        username = usernames[member.subject] = names.add(wanted, member.display_name)
        number = "" if plain_number(member.sourced_id) in taken else member.sourced_id
        taken.add(plain_number(number))
        rows.append((username, member.display_name or username, member.role, number, member.email))
    columns = User.username, User.display_name, User.role, User.sourced_id, User.email
    new = User.password_hash, User.created_ms, User.self_named
    insert_rows((*columns, *new), ((*row, "", context.now_ms, True) for row in rows))
    note_new_students((usernames[each.subject] for each in members if each.role == lms.ROLE_STUDENT), context)
    return usernames
