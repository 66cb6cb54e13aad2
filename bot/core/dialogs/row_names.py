"""Names the rows of a batch in questions and replies."""

from bot.core.chat_state import Dialog
from bot.core.declarations.arg_kinds import DecidingArg
from bot.core.declarations.args import Arg
from bot.core.i18n import _
from bot.core.phrases import shorten
from bot.core.references import reference


def row_line(dialog: Dialog, arg: Arg) -> list[str]:
    """Says which row a question is about, unless its answer is for all."""
    batch = dialog.batch
    target = (
        batch.target(dialog.words)
        if batch and (arg.name in batch.differing or isinstance(arg, DecidingArg))
        else ""
    )
    return [_("For {subject}", subject=row_name(target))] if target else []


def row_name(target: str) -> str:
    return " ".join(map(reference, shorten(target).split()))
