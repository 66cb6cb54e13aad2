"""Searches what a list shows of threads and the index lacks: who asks, the assignment of a request for more
time, questions to the tutor, and parts of words."""

import re
from typing import Any

from peewee import ModelSelect

from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.questions.visibility import pseudonym_of
from protos.shared import fixed_unicode
from storage.state.models.assignments import Assignment
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.threads import Post, Thread
from storage.state.sets import among, records, tuples
from storage.state.signed_words import SignedWords


def unindexed_matches(threads: ModelSelect[Any], words: str, *, in_words: bool) -> list[int]:
    """Returns the numbers of the `threads` that have all the words, with `in_words` also inside others."""
    border = ("", "") if in_words else ("(?<![a-z0-9])", "(?![a-z0-9])")
    patterns = [re.compile(re.escape(each).join(border)) for each in set(fixed_unicode.lower(words).split())]
    rows = Post.select(Post.thread, Post.shown_as, Post.text).where(Post.number == 0)
    questions = records(rows.where(Post.thread.in_(threads.select(Thread.number))))
    pseudonyms = {post.thread_id: pseudonym_of(post) for post in questions}
    named = [number for number, pseudonym in pseudonyms.items() if not pseudonym]
    askers = dict(tuples(Thread.select(Thread.number, Thread.asker).where(among(Thread.number, named))))
    names = shown_names(askers.values())
    requests = TimeRequest.select(TimeRequest.thread, Assignment.title).join(Assignment)
    titles = dict(tuples(requests.where(among(TimeRequest.thread, named))))
    found, signed = [], SignedWords.of(words)
    for post in questions:
        number = post.thread_id
        # The question of an erased asker has no text, and shows no name.
        if text := f"{post.text} {titles.get(number, '')}".strip():
            shown = fixed_unicode.lower(f"{pseudonyms[number] or names[askers[number]]} {text}")
            if all(pattern.search(shown) for pattern in patterns) and signed.are_in(shown):
                found.append(number)
    return found
