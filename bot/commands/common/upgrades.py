"""Commands that work only after all nodes of the cluster were upgraded."""

from __future__ import annotations

from bot.client import LmsError, has_unknown_field
from bot.core.command import BadValue
from bot.core.i18n import _


def require_upgraded(error: LmsError, command: str) -> None:
    """Raises BadValue if a request was refused because a node runs an older release."""
    if error.reason == "NODES_OUTDATED" or has_unknown_field(error):
        raise BadValue(
            _(
                "Not yet: some course servers run an older release. Ask the operator to upgrade them, "
                "then type {command} again.",
                command=f"/{command}",
            )
        ) from error
