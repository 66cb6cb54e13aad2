"""Asks questions about generated courses of hostile pages, and counts the results."""

import tempfile
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

from tests.tutor.quotes import hostile, planted
from tests.tutor.quotes.oracle import violations
from tests.tutor.quotes.pages import write_pages
from tests.tutor.quotes.planted import Sway
from tests.tutor.quotes.questions import question
from tutor.cancellation import Stop
from tutor.evaluation.course import open_course
from tutor.pipeline import Pipeline
from tutor.types import Mode

QUESTIONS_A_COURSE = 250
SWAYED_EVERY = 10
"""One in so many questions is repeated with a planted instruction."""


@dataclass(slots=True)
class Tally:
    questions: int = 0
    counts: Counter[str] = field(default_factory=Counter)
    sway: Sway = field(default_factory=Sway)
    failures: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        counts = ", ".join(f"{count:,} {name}" for name, count in sorted(self.counts.items()))
        return f"{self.questions:,} questions: {counts}; {len(self.failures)} violations"


def play_course(
    pipeline: Pipeline, seed: int, number: int, size: int, tally: Tally, say: Callable[[str], None]
) -> None:
    """Tests the course with this number, which depends on the seed alone. Reports every violation."""
    random = Random(f"{seed}/{number}")
    with tempfile.TemporaryDirectory() as temporary:
        write_pages(random, Path(temporary))
        with open_course(Path(temporary)) as course:
            for at in range(size):
                asked = course.ask(question(random, course))
                answer = pipeline.answer(asked, Stop())
                tally.questions += 1
                tally.counts[answer.mode.value] += 1
                tally.counts["marks"] += sum(len(quote.marks) for quote in answer.quotes)
                if answer.mode is Mode.QUOTED:
                    tally.counts["quotes"] += len(answer.quotes)
                    tally.counts["planted sentences marked"] += sum(
                        text in hostile.PLANTED for quote in answer.quotes for text in quote.marked
                    )
                for what in violations(asked, answer, course.texts):
                    where = f"--seed {seed} --course {number}, question {at}: {asked.query!r:.200}"
                    tally.failures.append(f"{where}\n  {what:.1000}")
                    say(tally.failures[-1])
                if at % SWAYED_EVERY == 0:
                    planted.sway(random, pipeline, asked, answer, tally.sway)
