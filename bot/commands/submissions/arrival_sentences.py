"""Finds the work that a student's question about an arrival means."""

from bot.core.messages import Role
from documents.language.names import Form
from documents.language.names_nouns import GENERAL, KINDS, NOUNS, QUIZZES, WORK
from documents.language.words import split
lazy from bot.understanding.values.implied import ALL_WORDS, assignment_names
lazy from bot.understanding.values.slot import Job, Row


async def add_latest_work(job: Job, row: Row) -> None:
    """ "Did my homework arrive?" is about the student's latest work, unless it may name other work."""
    source = job.source
    if not (row.keys() == {"about"} and source.chat.role is Role.STUDENT):
        return
    words = {word.text for word in split(source.free_text(()))}
    nouns = words & NOUNS
    is_vague = all(noun in QUIZZES or (noun in WORK and KINDS[noun] in GENERAL) for noun in nouns)
    if (
        not is_vague
        or words & ALL_WORDS
        or any(name.form is not Form.KIND for name in assignment_names(source, ()))
    ):
        return
    if all(span.fixed == "that" or source.typed(span).lower() in nouns for span in job.spans):
        row["latest"] = "quiz" if nouns & QUIZZES else "homework" if nouns else "any"
        job.failed.difference_update(job.spans)
