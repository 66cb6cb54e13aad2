"""What stays of a reply with the receipt of a hand-in after an erasure. It is the student's evidence.

It reads the text, because the replies of earlier releases have no other mark.
"""

from functools import cache

from bot.core.i18n import LANGUAGES, _, using_language
from protos.receipts import read_receipt


def receipt_in(text: str, *, is_saved: bool) -> str:
    """The lines that prove a hand-in and name nobody; empty if the text has no receipt. Only the reply to the
    hand-in itself `is_saved`. The headline of any other can name a teammate."""
    facts = [(*line.partition(": ")[::2], line) for line in text.splitlines()]
    for of_receipt, of_time in _labels():
        receipts = [line for label, value, line in facts if label == of_receipt and read_receipt(value)]
        if receipts and is_saved:
            times = [line for label, _value, line in facts if label == of_time]
            return "\n".join([text.partition("\n")[0], *times, *receipts])
        if receipts:
            return "\n".join(receipts)
    return ""


@cache
def _labels() -> list[tuple[str, str]]:
    labels = []
    for language in LANGUAGES:
        with using_language(language):
            labels.append((_("Receipt"), _("Time")))
    return labels
