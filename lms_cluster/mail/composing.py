"""Writes an owed mail from the classroom as it is now."""

import hashlib
from dataclasses import dataclass
from datetime import UTC, datetime

from lms_cluster.classroom.course.details import course_title
from lms_cluster.classroom.mail.links import ends_access, link_lifetime_ms, may_get_link
from lms_cluster.classroom.mail.notifications import happenings_in, recipient_of, unsubscribe_code_of
from lms_cluster.classroom.mail.outbox import MINUTE_MS, MailKind
from lms_cluster.config import MailConfig
from lms_cluster.mail.letters import Letters, known_language
from lms_cluster.mail.message import Party, as_bytes
from storage.state.models.mail import OwedMail


@dataclass(frozen=True, slots=True)
class ComposedMail:
    """A mail that is ready to be sent: the address, and the message with its headers."""

    recipient: str
    message: bytes
    has_link: bool


def compose_mail(number: int, link_code: str, config: MailConfig, now_ms: int) -> ComposedMail | None:
    """None if the mail is not owed, or nothing is left to say in it. Call it within a read."""
    mail: OwedMail | None = OwedMail.get_or_none(OwedMail.number == number)
    if mail is None or mail.is_given_up:
        return None
    user, has_link = mail.user, mail.kind != MailKind.NOTIFICATIONS
    language = known_language(recipient_of(user.username).settings.language, mail.language)
    course = course_title(config.course)
    letters = Letters(course, config.web_url, user.display_name, user.username, language)
    if has_link and may_get_link(mail, now_ms):
        letter = letters.link(
            link_code,
            link_lifetime_ms(mail) // MINUTE_MS,
            is_invitation=mail.kind == MailKind.INVITATION,
            ends_access=ends_access(mail),
        )
    elif not has_link and (happenings := happenings_in(mail, now_ms)):
        letter = letters.notifications(happenings, unsubscribe_code_of(user.username))
    else:
        return None
    # The same on every node, so that mail programs recognize a mail that was sent twice.
    key = hashlib.sha256(f"{config.web_url} {number} {mail.created_ms}".encode()).hexdigest()[:32]
    parties = Party(course, config.sender), Party(user.display_name, user.email)
    return ComposedMail(
        user.email, as_bytes(letter, *parties, key, datetime.fromtimestamp(now_ms / 1000, UTC)), has_link
    )
