"""The effects of adding and changing accounts."""

from collections.abc import Iterator, Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.people.accounts import is_person
from lms_cluster.classroom.people.reconnection import is_recognisable
from lms_cluster.classroom.permissions import role_name
from protos import lms_pb2 as lms
from protos.command_pb2 import AddUser, ResetPassword
from storage.state.models.people import ProviderAccount, User
from storage.state.sets import among, records


def people_named(usernames: Sequence[str]) -> list[User]:
    return list(
        records(User.select().where(among(User.username, usernames), is_person()).order_by(User.username))
    )


def person_effect(user: User, *details: object) -> Effect:
    return Effect(
        "FOR_PERSON", details, name=user.display_name, username=user.username, role=role_name(user.role)
    )


@effects_of("set_disabled", "rename_user", "reset_password")
def _account_change_effects(
    data: lms.NewDisabling | lms.NewName | ResetPassword, context: ApplyContext
) -> Iterator[Effect]:
    return map(
        person_effect, people_named([(data.code if isinstance(data, ResetPassword) else data).username])
    )


@effects_of("add_user")
def _add_user_effects(data: AddUser, context: ApplyContext) -> Iterator[Effect]:
    return (person_effect(user) for user in people_named([data.username]) if user.left_term)


@effects_of("allow_reconnection")
def _allow_reconnection_effects(data: lms.NewReconnection, context: ApplyContext) -> Iterator[Effect]:
    if ProviderAccount.select().join(User).where(ProviderAccount.is_restored, is_recognisable()).exists():
        yield Effect("OPENS_RESTORED_CONNECTIONS")
    yield from map(person_effect, records(User.select().where(is_recognisable()).order_by(User.username)))
