"""Erases a person, or the students of a past term.

The preview is a read, and the command names the people by a digest. So no name enters the log again.
"""

import hashlib
from collections.abc import Iterator, Sequence

from peewee import ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.autograding.results import end_finished_reruns
from lms_cluster.classroom.class_list.renaming import change_usernames
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.grading.comments import erase_personal_comments
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.papers.marks import holding_marks
from lms_cluster.classroom.papers.stacks import delete_nameless_papers
from lms_cluster.classroom.people.accounts import (
    class_list,
    current_username,
    existing_user,
    is_person,
    unlink_groups,
    user_item,
)
from lms_cluster.classroom.people.effects import person_effect
from lms_cluster.classroom.people.erased_users import erased_usernames
from lms_cluster.classroom.permissions import ADMINISTRATOR
from lms_cluster.classroom.privacy import mentions
from lms_cluster.classroom.privacy.owned_rows import belongs_to
from lms_cluster.classroom.privacy.row_erasure import erase_rows, shared_submissions
from lms_cluster.classroom.rules_versions import MARKS_VERSION, RULES_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state import sheet_index, thread_index
from storage.state.connection import bound_database
from storage.state.models.course import TermStudent
from storage.state.models.lti import LtiAccount, LtiCourse
from storage.state.models.papers import Paper
from storage.state.models.people import ErasedUser, User
from storage.state.models.submissions import Submission, SubmissionFile
from storage.state.search import rebuild_known_answer_index
from storage.state.sets import among, insert_rows, next_number, records, values

PEOPLE_SHOWN = 20


@collection(
    lms.KIND_ERASURE, noun="erasure", see_all=ADMINISTRATOR, action="erase people", filters=["person"]
)
def preview_erasure(search: Search) -> list[lms.Item]:
    """Nothing in it depends on questions: their number could show who asked one."""
    past_term = search.filter.past_term
    if search.filter.person:
        people, past_term = [existing_user(current_username(search.filter.person))], 0
    else:
        people = _students_who_left(past_term)
    if not people or search.after is not None:
        return []
    _require_others(people, search.principal.username)
    usernames = [person.username for person in people]
    handed_in, own = erased_work(usernames)
    files = SubmissionFile.select(SubmissionFile.file).where(SubmissionFile.submission.in_(own))
    returned = TermStudent.select().join(User).where(TermStudent.term == past_term, is_person())
    eraser = mentions.eraser_of(set(usernames), mentions.names_of_everybody(usernames), RULES_VERSION)
    preview = lms.Erasure(
        request=lms.NewErasure(past_term=past_term, people_sha256=_digest(people)),
        count=len(people),
        people=[user_item(person).user for person in people[:PEOPLE_SHOWN]],
        submissions=own.count(),
        files=files.distinct().count(),
        shared_submissions=handed_in.count() - own.count(),
        returned=returned.where(User.left_term != past_term).count(),
        nameless_papers=0 if past_term else Paper.select().where(Paper.student.is_null()).count(),
        naming_materials=mentions.materials_naming(eraser),
        naming_assignments=mentions.assignments_naming(eraser),
    )
    return [lms.Item(id="erasure", erasure=preview)]


def erased_work(usernames: Sequence[str]) -> tuple[ModelSelect[Submission], ModelSelect[Submission]]:
    """Selects all that these people have handed in, and the part of it that no teammate keeps."""
    erased = User.select(User.username).where(
        among(User.username, usernames) | User.username.in_(erased_usernames())
    )
    handed_in = Submission.select(Submission.number).where(
        belongs_to(Submission, usernames), Submission.was_handed_in()
    )
    return handed_in, handed_in.where(Submission.number.not_in(shared_submissions(erased)))


@command(
    "erase",
    posted="erasure",
    roles=ADMINISTRATOR,
    action="erase people",
    label="an administrator erases personal data",
    final="FINAL_ERASURE",
)
def erase(data: lms.NewErasure, context: ApplyContext) -> lms.PostResponse:
    people = people_to_erase(data)
    _require_others(people, context.author.username)
    usernames = [person.username for person in people]
    everybody = mentions.names_of_everybody(usernames)
    names = [everybody[username] for username in usernames]
    eraser = mentions.eraser_of(set(usernames), everybody, context.version)
    mentions.erase_from_audit(names, eraser)
    erased = _replace_users(people, context)
    if data.past_term:
        delete_nameless_papers(data.past_term)
    item_ids = []
    if context.version >= MARKS_VERSION:
        # The response to a claim has the comments on a piece of work, but not the student's name.
        is_own = among(Submission.student, erased) & Submission.number.not_in(holding_marks())
        work = values(Submission.select(Submission.number).where(is_own))
        item_ids = [*map(ids.SUBMISSION.id, work), *erase_personal_comments(work)]
    item_ids += erase_rows(context)
    end_finished_reruns(context)
    mentions.erase_from_texts(eraser)
    mentions.erase_from_outcomes(names, eraser, item_ids)
    rebuild_known_answer_index()
    thread_index.rebuild(bound_database())
    sheet_index.rebuild()
    if len(erased) == 1:
        context.object = erased[0]
    else:
        context.detail = ", ".join(erased)
    return context.accepted(changed=len(erased))


@effects_of("erase")
def _erase_effects(data: lms.NewErasure, context: ApplyContext) -> Iterator[Effect]:
    """Nothing here depends on questions: their number could show who asked one."""
    people = people_to_erase(data)
    handed_in, own = erased_work([person.username for person in people])
    yield Effect("ERASES_WORK", handed_in.count(), count=own.count())
    yield from (person_effect(each, each.left_term) for each in people)
    courses = LtiCourse.select(LtiCourse.number).where(LtiCourse.past_term == 0)
    is_listed = LtiAccount.listed_in.in_(courses) & ~LtiAccount.is_dropped
    if LtiAccount.get_or_none(is_listed, among(LtiAccount.user, (each.username for each in people))):
        yield Effect("RETURNS_FROM_LMS")


def _students_who_left(past_term: int) -> list[User]:
    """The students whose last term was `past_term`."""
    left = User.select().where(User.left_term == past_term, User.left_term != 0, is_person())
    return records(left.order_by(User.username))


def _digest(people: Sequence[User]) -> bytes:
    """Identifies the people without naming them. A later user with the same username has another digest."""
    return hashlib.sha256(
        "".join(f"{each.username} {each.created_ms}\n" for each in people).encode()
    ).digest()


def people_to_erase(data: lms.NewErasure) -> list[User]:
    """Raises LmsError PEOPLE_CHANGED."""
    if data.past_term:
        candidates = [_students_who_left(data.past_term)]
    else:
        candidates = [[user] for user in records(User.select().where(is_person()))]
    for people in candidates:
        if people and _digest(people) == data.people_sha256:
            return people
    raise lms_error("PEOPLE_CHANGED")


def _require_others(people: Sequence[User], author: str) -> None:
    """Nobody can erase themselves, so one administrator always remains. Raises LmsError
    OWN_ACCOUNT_ERASED."""
    if any(person.username == author for person in people):
        raise lms_error("OWN_ACCOUNT_ERASED")


def _replace_users(people: Sequence[User], context: ApplyContext) -> list[str]:
    """Returns the new usernames. Their numbers are shuffled, because the alphabet would show who is who."""
    in_class = set(values(class_list()))
    shuffled = sorted(
        people, key=lambda each: hashlib.sha256(context.token_sha256 + _digest([each])).digest()
    )
    usernames, users, erasures = {}, [], []
    for number, person in enumerate(shuffled, start=next_number(ErasedUser)):
        # No person's username contains parentheses.
        username = usernames[person.username] = f"(erased {number})"
        users.append(
            (username, f"Erased person {number}", person.role, person.left_term, "", context.now_ms, True)
        )
        erasures.append((number, username, person.username in in_class, context.index, context.now_ms))
    unlink_groups(linked_by=usernames)
    of_user = User.username, User.display_name, User.role, User.left_term
    insert_rows((*of_user, User.password_hash, User.created_ms, User.disabled), users)
    of_erasure = ErasedUser.number, ErasedUser.user, ErasedUser.was_in_class
    insert_rows((*of_erasure, ErasedUser.log_index, ErasedUser.erased_ms), erasures)
    change_usernames(usernames)
    return list(usernames.values())
