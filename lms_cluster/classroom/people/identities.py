"""Who an account belongs to. Nobody gets a second account, or that of somebody else."""

from collections.abc import Iterable

from lms_cluster.classroom.rules_versions import IDENTITIES_VERSION, PROOF_VERSION
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.shared import fixed_unicode
from protos.texts import is_same_name
from storage.state.models.people import FormerName, User
from storage.state.sets import among, grouped, insert_rows, records

SHARING_MAX = 5
"""A row is compared with at most so many users who have its e-mail address, which limits the work."""


def plain_number(sourced_id: str) -> str:
    """The student number without leading zeros, which spreadsheets drop."""
    return sourced_id.lstrip("0")


def check_same_person(fields: Fields, field: str, row: lms.RosterRow, account: User, version: int) -> None:
    """Refuses another name for the account if a second sign points to somebody else. An account in use gets
    no first address or number with another name: a link by mail would open it."""
    if row.sourced_id and account.sourced_id:
        differs = plain_number(row.sourced_id) != plain_number(account.sourced_id)
        if differs and account.left_term and version >= PROOF_VERSION:
            fields.wrong(field, "OTHER_NUMBER", username=account.username)
            return
    elif account.left_term:
        differs = True  # schools give a username such as jsmith again in a later term
    elif (
        (account.arrived or account.is_restored)
        and version >= PROOF_VERSION
        and not (row.email and account.email)
    ):
        differs = bool(row.email or row.sourced_id)
    else:
        differs = len({fixed_unicode.lower(each.email) for each in (row, account) if each.email}) > 1
    if differs and not is_same_name(account.display_name, row.display_name):
        fields.wrong(
            field, "OTHER_PERSON", username=account.username, name=account.display_name, sent=row.display_name
        )


def keep_former_names(changes: Iterable[tuple[User, lms.RosterRow]], version: int) -> None:
    """Stores the values of each user that the row is about to replace."""
    if version < IDENTITIES_VERSION:
        return
    replaced = []
    for user, row in changes:
        for field in "display_name", "sourced_id", "email":
            old, new = getattr(user, field), getattr(row, field)
            if old and new and old != new:
                replaced.append((user.username, old, field == "display_name"))
    insert_rows((FormerName.user, FormerName.text, FormerName.is_display_name), replaced)


class UnlistedUsers:
    """The users who are not in a roster, by e-mail address. Siblings can share one."""

    def __init__(self, listed: Iterable[str]) -> None:
        unlisted = User.select().where(User.email != "", ~among(User.username, listed))
        users = records(unlisted.order_by(User.username))
        self._by_email = grouped((fixed_unicode.lower(user.email), user) for user in users)

    def check_new_person(self, fields: Fields, field: str, row: lms.RosterRow) -> None:
        for user in self._by_email[fixed_unicode.lower(row.email)][:SHARING_MAX]:
            if is_same_name(user.display_name, row.display_name):
                fields.wrong(field, "SECOND_ACCOUNT", username=user.username, name=user.display_name)
