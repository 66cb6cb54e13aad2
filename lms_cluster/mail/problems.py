"""What operators are told when mail does not go out. A node's status is public, so it names no recipient."""

from collections.abc import Mapping, Sequence
from typing import Final

from lms_cluster.config import MailConfig
from lms_cluster.errors import translatable
from lms_cluster.mail.replies import Reply
from lms_cluster.mail_causes import Cause
from protos.lms_pb2 import Problem, Text
from protos.problems import MAIL, MAIL_CONTENT, MAIL_GIVEN_UP, MAIL_UNDELIVERED, problem

CODES_SHOWN_MAX: Final = 5
_PASSWORDS_OFF: Final = "5.7.30"
"""Microsoft 365 refuses a login with this status. Gmail has the same one for a sender without DKIM."""


class ServerProblem(Exception):
    """No mail can be sent. `text` says why, and what to do."""

    def __init__(self, reason: str, **values: str) -> None:
        self.text: Text = translatable(reason, **values)
        super().__init__(self.text.english)


def server_problem(config: MailConfig, reply: Reply) -> ServerProblem:
    """For a refusal that cannot name a recipient. After AUTH, its words could repeat the secret."""
    shown = reply.code if reply.step == "AUTH" else reply.line
    if reply.refuses_passwords:
        return ServerProblem("MAIL_PASSWORDS_OFF", server=config.server, reply=shown)
    return _explained(config, reply.cause(config.sender), shown)


def refusal_problems(
    config: MailConfig, codes: Mapping[Cause, Sequence[str]], days: int, *, has_given_up: bool
) -> list[Problem]:
    """For the refusals of owed mails, which are repeated for `days`. At most one problem of each kind."""

    def listed(*causes: Cause) -> str:
        found = dict.fromkeys(code or "?" for cause in causes for code in codes.get(cause, ()))
        return ", ".join(list(found)[:CODES_SHOWN_MAX])

    texts: dict[str, Text] = {}
    if shared := next((cause for cause in Cause if cause.is_shared and cause in codes), None):
        texts[MAIL] = _explained(config, shared, listed(shared)).text
    if reply := listed(Cause.CONTENT):
        texts[MAIL_CONTENT] = translatable("MAIL_CONTENT", reply=reply, days=days)
    if reply := listed(Cause.RECIPIENT, Cause.UNKNOWN):
        reason = "MAIL_UNDELIVERED" if Cause.UNKNOWN in codes else "MAIL_RECIPIENT"
        texts[MAIL_UNDELIVERED] = translatable(reason, reply=reply, days=days)
    if has_given_up:
        texts[MAIL_GIVEN_UP] = translatable("MAIL_GIVEN_UP")
    return [problem(kind, MAIL, text) for kind, text in texts.items()]


def _explained(config: MailConfig, cause: Cause, reply: str) -> ServerProblem:
    match cause:
        case Cause.LOGIN if not config.user:
            return ServerProblem("MAIL_NEEDS_USER", server=config.server)
        case Cause.LOGIN if config.oauth:
            reason = "MAIL_TOKEN_REFUSED"
        case Cause.LOGIN:
            reason = "MAIL_PASSWORDS_OFF" if _PASSWORDS_OFF in reply else "MAIL_PASSWORD"
        case Cause.SENDER:
            return ServerProblem("MAIL_SENDER", server=config.server, sender=config.sender, reply=reply)
        case Cause.RATE:
            reason = "MAIL_RATE"
        case _:
            reason = "MAIL_REFUSED"
    return ServerProblem(reason, server=config.server, reply=reply)
