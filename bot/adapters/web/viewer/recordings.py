"""A recording's captions and transcript, as the player gets them."""

import math
import textwrap
from collections.abc import Iterator
from itertools import islice

from bot.core.i18n import _
from documents.errors import ExtractionError
from documents.formats.subtitles import Cue, read_captions, transcript
from documents.model import Element, element

CUES_MAX = 20_000
"""Enough for ten hours."""
CUE_CHARACTERS = 84
"""Two lines on a phone. A cue of Zoom can have 400 characters, which would cover the picture."""


def transcript_element(content: bytes) -> tuple[Element, list[str]]:
    """Returns notes for the reader too."""
    damaged = _("The caption file is damaged, so captions may be missing.")
    try:
        captions = read_captions(content)
    except ExtractionError:
        return element("transcript"), [damaged]
    paragraphs = (element("paragraph", text, start=second) for second, text in transcript(captions.cues))
    cues = list(islice((part for cue in captions.cues for part in _parts(cue)), CUES_MAX))
    return element("transcript", *paragraphs, cues=cues), [damaged] if captions.damaged_line else []


def _parts(cue: Cue) -> Iterator[tuple[int, int, str]]:
    """Divides the cue's words and its time evenly."""
    words = textwrap.wrap(cue.text, CUE_CHARACTERS // 4, drop_whitespace=False)
    count, duration_ms = math.ceil(len(cue.text) / CUE_CHARACTERS), cue.end_ms - cue.start_ms
    for number in range(count):
        start_ms, end_ms = (cue.start_ms + duration_ms * step // count for step in (number, number + 1))
        first, last = (len(words) * step // count for step in (number, number + 1))
        yield start_ms, end_ms, "".join(words[first:last]).strip()
