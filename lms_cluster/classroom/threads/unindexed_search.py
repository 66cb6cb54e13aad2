"""Searches what a list shows of threads and the index lacks: who asks, the assignment of a request for more
time, questions to the tutor, and parts of words."""

from __future__ import annotations

import re
from typing import Any

from peewee import ModelSelect

from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.questions.posts import with_questions
from lms_cluster.classroom.questions.visibility import asker_pseudonym
from protos.shared import fixed_unicode
from storage.state.models.assignments import Assignment
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.threads import Thread
from storage.state.sets import among, tuples


def unindexed_matches(threads: ModelSelect[Any], words: str, *, in_words: bool) -> list[int]:
    """Returns the numbers of the `threads` that have all the words, with `in_words` also inside others."""
    border = ("", "") if in_words else ("(?<![a-z0-9])", "(?![a-z0-9])")
    patterns = [re.compile(re.escape(each).join(border)) for each in set(fixed_unicode.lower(words).split())]
    rows = with_questions(Thread.select().where(Thread.number.in_(threads.select(Thread.number))))
    pseudonyms = {row.number: asker_pseudonym(row) for row in rows}
    names = shown_names(row.asker_id for row in rows if not pseudonyms[row.number])
    requests = TimeRequest.select(TimeRequest.thread, Assignment.title).join(Assignment)
    titles = dict(
        tuples(requests.where(among(TimeRequest.thread, [row.number for row in rows if row.is_personal])))
    )
    found = []
    for row in rows:
        # The question of an erased asker has no text, and shows no name.
        if text := f"{row.question.text} {titles.get(row.number, '')}".strip():
            shown = fixed_unicode.lower(f"{pseudonyms[row.number] or names[row.asker_id]} {text}")
            if all(each.search(shown) for each in patterns):
                found.append(row.number)
    return found
