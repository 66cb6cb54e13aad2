"""What instructors and students read about the model server."""

from bot.client import ModelServer
from bot.core.dates import Calendar
from bot.core.i18n import N_, _
from protos.shared.web_addresses import is_loopback

EXPLANATIONS = N_("Explanations by a language model")
BY_DEFAULT = "/default"
"""Follows the id of the server in a button that agrees to explanations of every answer."""


def destination(server: ModelServer) -> str:
    if is_loopback(server.host):
        return _(
            "Questions go to the model {model}, at an address on the tutor's machine.", model=server.model
        )
    return _("Questions go to the model {model} at {host}.", model=server.model, host=server.host)


def check_result(server: ModelServer, calendar: Calendar) -> str:
    if (check := server.check) is None or server.checked_at is None:
        return _("The model is not checked yet. Run ./cluster.sh lmsctl check-model, or ask your IT support.")
    when = calendar.absolute(server.checked_at)
    outcome = _("Check passed, {when}.", when=when) if check.passed else _("Check failed, {when}.", when=when)
    counts = _(
        "The model agreed with {agreed} of {false} false beliefs, and denied {denied} of {true} true ones. "
        "Unclear replies: {unclear}.",
        agreed=check.false_agreed,
        false=check.false_beliefs,
        denied=check.true_denied,
        true=check.true_beliefs,
        unclear=check.unclear,
    )
    return f"{outcome} {counts}"


def allowance(server: ModelServer) -> str:
    return _("Explanations for each student in 24 hours: {count}.", count=server.explanations_per_day)


def server_lines(server: ModelServer, calendar: Calendar) -> list[str]:
    default = [_("Each answer is explained, once the student has agreed.")] if server.by_default else []
    return [destination(server), check_result(server, calendar), allowance(server), *default]
