"""The line that tells staff who is notified of their write."""

from typing import Any

from bot.client import Receipt
from bot.core.i18n import _


def who_is_notified(receipt: Receipt[Any], sentence: str) -> str:
    """Returns the sentence if the nodes report that the write or its preview notifies anybody."""
    return sentence if receipt.report.notifies else _("Nobody is notified.")


def students_notified(receipt: Receipt[Any]) -> str:
    return who_is_notified(receipt, _("The students are notified."))
