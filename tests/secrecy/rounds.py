"""Plays rounds of random moves."""

from contextlib import suppress

from tests.secrecy import (  # noqa: F401 -- they declare the moves
    autograder_moves,
    course_moves,
    coursework_moves,
    poll_moves,
    question_moves,
    reads,
    review_moves,
    thread_moves,
    week_moves,
)
from tests.secrecy.other_commands import ABOUT_OWN_ACCOUNT, WITHOUT_TEXT, send_random
from tests.secrecy.story import MOVES, NotPossible, Story

ROUNDS_IN_TERM = 2


def play(story: Story, name: str) -> None:
    """Afterwards, somebody looks at the item at once: some secrets last only until the next command."""
    known = len(story.ids)
    with suppress(NotPossible):
        if name in MOVES:
            MOVES[name][0](story)
        else:
            send_random(story, name)
    story.advance()
    while story.responses:
        author, outcome = story.responses.pop()
        story.check(author, f"the response to {name}", outcome)
    reads.read_items(story, story.pick(story.people), story.ids[known:][-1:])
    if name == "erase":
        reads.check_erased(story)


def play_round(story: Story, indexes: reads.Indexes) -> None:
    names = [
        *WITHOUT_TEXT,
        *ABOUT_OWN_ACCOUNT,
        *(name for name, (_, times) in MOVES.items() for _ in range(times)),
    ]
    story.random.shuffle(names)
    for name in names:
        story.advance(story.pick((0, 1, 5)))
        play(story, name)
        if story.chance(0.1):
            indexes.check(story)
