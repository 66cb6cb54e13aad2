"""Whom students in distress can contact. It is public, because they may need it before they sign in."""

from collections.abc import Iterator, Mapping

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import ADMINISTRATOR, INSTRUCTOR
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.validation import require_text
from protos import lms_pb2 as lms
from protos.limits import SUPPORT_CONTACT_CHARACTERS_MAX
from storage.state.models.support import SupportContact


@command(
    "set_support_contact",
    posted="support_contact",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="set the contact for students in distress",
    label="the course's contact is changed",
)
def set_support_contact(data: lms.NewSupportContact, context: ApplyContext) -> lms.PostResponse:
    """An empty text removes the contact."""
    require_text("text", data.text, SUPPORT_CONTACT_CHARACTERS_MAX, optional=True)
    SupportContact.delete().execute()
    if data.text.strip():
        SupportContact.create(id=1, text=data.text)
    return context.accepted()


@effects_of("set_support_contact")
def _set_support_contact_effects(data: lms.NewSupportContact, context: ApplyContext) -> Iterator[Effect]:
    if row := SupportContact.get_or_none():
        yield Effect("REPLACES_CONTACT", text=row.text)


def support_contact() -> str:
    """Returns an empty text if the course has set no contact."""
    return str(SupportContact.select(SupportContact.text).scalar() or "")


def _restore(earlier: Mapping[int, str], context: ApplyContext) -> None:
    set_support_contact(lms.NewSupportContact(text=earlier[1]), context)


def _describe(earlier: Mapping[int, str]) -> Iterator[Effect]:
    yield Effect("RESTORES_CONTACT", text=earlier[1]) if earlier[1] else Effect("REMOVES_CONTACT")


CONTACT = Restorable("support_contact", lambda _: {1: support_contact()}, _restore, _describe)


@reverse_of("set_support_contact")
def _set_support_contact_values(data: lms.NewSupportContact, context: ApplyContext) -> Iterator[Keys]:
    yield CONTACT.at([1])
