"""Who has signed in, and whose account nobody has used yet."""

from peewee import Expression, fn

from lms_cluster.classroom.people.accounts import is_in_class, is_person
from protos import lms_pb2 as lms
from storage.state.models.people import Session, User
from storage.state.models.submissions import Submission


def has_arrived() -> Expression:
    """A condition on User. Sessions and work stand in for sign-ins from before `User.arrived`."""
    handed_in = Submission.select(Submission.number).where(
        (Submission.student == User.username) & (Submission.attempt > 0)
    )
    return (User.arrived == 1) | User.username.in_(Session.select(Session.user)) | fn.EXISTS(handed_in)


def may_have_arrived() -> Expression:
    """A condition on User. What protects an account in use asks this."""
    return has_arrived() | User.is_restored


def is_expected() -> Expression:
    """A condition on User: a student of the class without a known sign-in, and without a password."""
    condition: Expression = is_in_class() & (User.password_hash == "") & ~has_arrived()
    return condition


def is_unused() -> Expression:
    """A condition on User: an expected student who has certainly never signed in."""
    condition: Expression = is_expected() & ~User.is_restored
    return condition


def is_former_student() -> Expression:
    """A condition on User: a student who is disabled or of a past term, and not erased."""
    condition: Expression = (User.role == lms.ROLE_STUDENT) & ~is_in_class() & is_person()
    return condition


def has_unused_account(username: str) -> bool:
    return bool(User.select().where((User.username == username) & is_unused()).exists())
