"""What is particular to /upload in a sentence."""

from dataclasses import replace

from bot.commands.materials.captions import main_files
lazy from bot.understanding.tags import UNUSED, Span
lazy from bot.understanding.values.probes import Probe


async def without_shared_title(probe: Probe, spans: list[Span]) -> list[Span]:
    """Several materials cannot have one title. Each keeps the name of its file."""
    if probe.source.words or len(main_files(probe.source.chat.incoming.files)) < 2:
        return spans
    return [replace(span, tag=UNUSED) if span.tag == "title" else span for span in spans]
