"""What is particular to /upload in a sentence."""

from dataclasses import replace

from bot.commands.materials.captions import main_files
from documents.language.words import LINKING_WORDS, split
lazy from bot.understanding.guess import FLOOR
lazy from bot.understanding.tags import UNUSED, Span
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.wording import wording_of


async def without_false_title(probe: Probe, spans: list[Span]) -> list[Span]:
    """Several materials cannot have one title. Each keeps the name of its file."""
    spans = [span for span in spans if not _is_half_of_term(probe.source.text, span)]
    if probe.source.words or len(main_files(probe.source.chat.incoming.files)) < 2:
        return spans
    return [replace(span, tag=UNUSED) if span.tag == "title" else span for span in spans]


def _is_half_of_term(text: str, span: Span) -> bool:
    """An unsure title such as the first word of "lecture notes" is none."""
    if span.tag != "title" or span.probability >= FLOOR or " " in text[span.start : span.end]:
        return False
    term = {word.text for word in split(text[span.start :])[:2]} - LINKING_WORDS
    return len(term) == 2 and any(term <= example for example in wording_of("upload"))
