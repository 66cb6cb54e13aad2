"""Answers of a tutor, from texts that have their marked parts between » and «."""

import re
from collections.abc import Mapping

from bot.client import Answer, Citation, QuoteMark


def unmarked(text: str) -> str:
    return re.sub("[»«]", "", text)


def marked_answer(quotes: Mapping[str, str], *, abstained: bool = False, start: int = 0) -> Answer:
    """`quotes` has one text by title for each of the materials M1, M2 and so on."""
    citations = tuple(
        Citation(
            material_id=f"M{number}",
            material_title=title,
            quote=unmarked(text),
            start=start,
            end=start + len(unmarked(text)),
            marks=tuple(
                QuoteMark(start=len(unmarked(text[: each.start()])), end=len(unmarked(text[: each.end()])))
                for each in re.finditer("»[^«]*«", text)
            ),
        )
        for number, (title, text) in enumerate(quotes.items(), start=1)
    )
    text = unmarked("\n\n".join(quotes.values()))
    return Answer(text=text, by_tutor=True, citations=citations, model="small", abstained=abstained)
