"""What is particular to a list of students in a sentence."""

from collections.abc import Mapping

from bot.arguments.exams import exams_with_admission
from bot.core.errors import unless_failed
from documents.language.words import NEGATIONS, split
lazy from bot.understanding.values.conditions import ADMISSION
lazy from bot.understanding.values.number_words import read_number
lazy from bot.understanding.values.people import TOP, students_meeting
lazy from bot.understanding.values.slot import Job, Row


async def complete_conditions(job: Job, row: Row) -> None:
    await _add_admission(job, row)
    await _keep_top(job, row)


async def _add_admission(job: Job, row: Row) -> None:
    """Beside an exam that has an admission, "admitted" is a condition even without a tag."""
    if "minimums" in row or "assignment" not in row:
        return
    words = {word.text for word in split(job.source.free_text(job.spans))}
    if words & ADMISSION and row["assignment"] in await exams_with_admission(job.source.chat):
        row["minimums"] = "unmet" if words & NEGATIONS else "met"


async def _keep_top(job: Job, row: Row) -> None:
    """A list has no length, so "the top three" become its names. "And in Lab B?" chooses them anew."""
    if "sort" not in row:
        return

    async def top(conditions: Mapping[str, str], count: int) -> str:
        return ", ".join(await unless_failed(students_meeting(job.source.chat, [conditions], count)) or ())

    earlier, count = job.source.words, 0
    spans = [span for span in job.spans if span.tag == TOP][:1]
    is_other_list = spans or any(
        row.get(name) != earlier.get(name) for name in ("assignment", "section", "sort")
    )
    if (
        is_other_list
        and "sort" in earlier
        and (listed := earlier.get("names"))
        and listed == row.get("names")
    ):
        usernames = listed.replace(",", " ").split()
        if ", ".join(usernames) == await top({**earlier, "names": ""}, len(usernames)):
            count = len(usernames)
            del row["names"]
    if spans:
        count = int(read_number(job.source.typed(spans[0])) or 0)
    if count and (listed := await top(row, count)):
        row["names"] = listed
        job.taken.update(spans)
