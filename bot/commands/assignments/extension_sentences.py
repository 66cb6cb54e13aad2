"""Reads "give Ada the extension" as the answer to her request. The tagger cannot know that one waits."""

from bot.core.errors import unless_failed
lazy from bot.understanding.tags import GENERAL_TAGS
lazy from bot.understanding.values.implied import assignments_named_in
lazy from bot.understanding.values.slot import Job, Row


async def grant_waiting_request(job: Job, row: Row) -> None:
    """Only for an extension without a date. An assignment counts if it is named, not if it was just shown."""
    said = sorted(span.arg for span in job.spans if span.arg not in GENERAL_TAGS)
    if job.source.words or said not in (["student"], ["assignment", "student"]):
        return
    is_named = "assignment" in said or assignments_named_in(job.source)
    fitting = [
        thread.id
        for thread in await unless_failed(job.source.chat.lms.waiting_time_requests()) or ()
        if thread.time_request and thread.student == row.get("student")
        if not is_named or thread.time_request.assignment_id == row.get("assignment")
    ]
    if fitting and row.keys() <= {"assignment", "student"}:
        # Of several, the command asks which.
        job.instead = "decide", {"request": fitting[0]} if len(fitting) == 1 else {}
