"""A page to print, with a slip for each sign-in link. It is for a roster without e-mail addresses."""

from collections.abc import Sequence
from html import escape
from typing import NamedTuple

import segno

from bot.core.messages import OutgoingFile

HEAD = """<!doctype html><meta charset="utf-8"><style>
body { font: 11pt sans-serif; margin: 0 }
section { display: flex; gap: 6mm; align-items: center; padding: 3mm; border-bottom: 1px dashed gray;
  break-inside: avoid }
svg { flex: none; width: 28mm }
p { margin: 1mm 0; overflow-wrap: anywhere }
</style>"""


class Slip(NamedTuple):
    name: str
    link: str


def slips_file(slips: Sequence[Slip], title: str, note: str) -> OutgoingFile:
    page = f"{HEAD}<title>{escape(title)}</title>" + "".join(_section(slip, title, note) for slip in slips)
    return OutgoingFile("sign-in-slips.html", "text/html", page.encode())


def _section(slip: Slip, title: str, note: str) -> str:
    # Choosing the best mask would take most of the time.
    qr_code = segno.make_qr(slip.link, error="m", mask=0).svg_inline(omitsize=True)
    lines = (f"<b>{escape(slip.name)}</b> · {escape(title)}", escape(slip.link), escape(note))
    return f"<section>{qr_code}<div>{''.join(f'<p>{line}</p>' for line in lines)}</div></section>"
