"""Every text has a marker. All roles send random commands while time passes, and nobody reads a marker that
the manual denies them."""

import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from google.protobuf.descriptor import Descriptor

from lms_cluster.classroom.operations import COMMANDS
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from tests.lms_cluster.course import Course
from tests.secrecy import reads, thread_moves
from tests.secrecy.other_commands import ABOUT_OWN_ACCOUNT, NOT_PLAYED, WITHOUT_TEXT
from tests.secrecy.rounds import ROUNDS_IN_TERM, play, play_round
from tests.secrecy.story import MOVES, Story
from tests.seeds import seeds

FURTHER_ROUNDS_MAX = 12
NO_TEXT = re.compile(
    r".*[._](ids?|sha256|hash|usernames?|students?|members|invited|graders|sections|code|model|media_type)"
    r"|.*\.(number|tolerance|percent|rejections)|NewClaim\.(add|remove|forget)|DeleteUploads\.files|MoveFiles\.to_bucket"
    r"|RecordModelServer\.host|CourseDetails\.(title|time_zone)"  # from cluster.toml
    r"|NewCourseDetails\.time_zone"  # a name of the tz database
    r"|Command\.approved_files|NewTerm\.solutions"  # digests
    r"|Draft(Change|Entry)\.(key|removed|order)"
    r"|Lti(Platform|Launch|Member|Score)\..*|FollowLtiRoster\.dropped"  # see NOT_PLAYED
    r"|BucketMark\.(name|gone)"  # random digits that the leader chooses
    r"|NewTeamMembership\.resolved_names|RecordMail\.cause|NewAnnouncement\.without_work|HoldLease\.name"
    r"|.*\.merge_into|(NewClaim|NewPieceGrade)\.part|MarkPlace\.name|Exercise\.folders"
    r"|(AddFirstAdministrator|ProviderIdentity)\..*|Answer\.(author|endorsed_by)|(Text|TextEdit|MetadataEntry)\..*"
)
"""String fields of commands that need no marker: keys, numbers, and what apply does not store."""


def text_fields(message: Descriptor) -> Iterator[str]:
    for field in message.fields:
        name = f"{message.name}.{field.name}"
        if field.message_type:
            yield from text_fields(field.message_type)
        elif field.type == field.TYPE_STRING and not NO_TEXT.fullmatch(name):
            yield name


def not_played(story: Story) -> set[str]:
    """The moves that were never accepted, and the fields that never had a marker."""
    accepted = {command.WhichOneof("data") for _, command in story.accepted}
    return (MOVES.keys() - accepted) | (set(text_fields(Command.DESCRIPTOR)) - story.marked_fields)


def read_as_every_role(story: Story) -> None:
    """One person of each role and term reads everything, including a student who has left."""
    shuffled = story.random.sample(story.people, len(story.people))
    for reader in {(each.role, each.term): each for each in shuffled}.values():
        reads.read_everything(story, reader)


def test_every_command_and_call_is_classified() -> None:
    """A new command needs a `@move` if it stores a text or changes who reads one. Otherwise, add it to
    WITHOUT_TEXT. New kinds of items and events are read without an entry."""
    assert {*MOVES, *WITHOUT_TEXT, *ABOUT_OWN_ACCOUNT, *NOT_PLAYED} == set(COMMANDS)
    calls = lms.DESCRIPTOR.services_by_name["LmsService"].methods_by_name
    assert set(calls) == reads.CALLS | reads.CALLS_ABOUT_CALLER


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(40))
def test_nobody_reads_a_text_that_the_manual_denies_them(tmp_path: Path, seed: int) -> None:
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        story, indexes = Story(course, seed), reads.Indexes()
        for _ in range(ROUNDS_IN_TERM):
            play_round(story, indexes)
        read_as_every_role(story)
        play(story, "start_term")
        for _ in range(FURTHER_ROUNDS_MAX):
            play_round(story, indexes)
            for name in sorted(not_played(story) & MOVES.keys()) * 5:
                play(story, name)
            if not not_played(story):
                break
        story.advance(minutes=200)
        read_as_every_role(story)
    assert not_played(story) == set(), "each needs a move that is accepted"
    assert story.read_by >= {person.role for person in story.people}


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(40))
def test_nobody_reads_a_post_of_a_busy_forum_that_the_manual_denies_them(tmp_path: Path, seed: int) -> None:
    names = ["ask", "record_tutor_answer"] * 3 + ["endorse", "rate"]
    for name, (function, times) in MOVES.items():
        names += [name] * times if function.__module__ == thread_moves.__name__ else []
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        story, indexes = Story(course, seed), reads.Indexes()
        for event in ("link_group", "erase", "start_term"):
            play(story, event)
            for name in story.random.choices(names, k=100):
                story.advance(minutes=1)
                play(story, name)
                indexes.check(story)
            read_as_every_role(story)
