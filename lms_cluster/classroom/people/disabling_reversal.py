"""Undoes the disabling or enabling of an account. Sessions and sign-in links that have ended stay ended,
but a student without a password can sign in again from the same chats."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.people.accounts import store_disabled_users, user_items
from lms_cluster.classroom.people.effects import people_named
from lms_cluster.classroom.people.enrolment_changes import take_back_enrolment_changes
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from protos import lms_pb2 as lms
from storage.state.models.people import LinkCode
from storage.state.sets import among, values


def _read(usernames: Sequence[str]) -> Mapping[str, bool]:
    return {user.username: bool(user.disabled) for user in people_named(usernames)}


def _restore(earlier: Mapping[str, bool], context: ApplyContext) -> None:
    for disabled in (False, True):
        usernames = [username for username, was_disabled in earlier.items() if was_disabled == disabled]
        store_disabled_users(usernames, context, disabled=disabled)
    take_back_enrolment_changes(earlier)


def _describe(earlier: Mapping[str, bool]) -> Iterator[Effect]:
    paused = set(values(LinkCode.select(LinkCode.user).where(among(LinkCode.user, earlier))))
    for item in user_items(people_named(list(earlier))):
        if earlier[item.id]:
            yield Effect("DISABLES_AGAIN", student=item.id)
        elif item.user.without_password and not item.user.connected and item.id not in paused:
            yield Effect("ENABLES_WITHOUT_PASSWORD", student=item.id)
        else:
            yield Effect("ENABLES_AGAIN", student=item.id)


DISABLED = Restorable("disabled", _read, _restore, _describe)


@reverse_of("set_disabled")
def _set_disabled_values(data: lms.NewDisabling, context: ApplyContext) -> Iterator[Keys]:
    yield DISABLED.at([data.username])
