"""The digest of a write's effects, as the state machine compares it. tests/cards has the whole way."""

import hashlib
import re
from hashlib import sha256
from pathlib import Path

import pytest

from lms_cluster import classroom
from lms_cluster.classroom.effect import EFFECTS, Effect, require_declared_effects
from lms_cluster.classroom.operations import COMMANDS, POSTS
from lms_cluster.classroom.state_machine import read_effects
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.effects import KINDS
from tests.lms_cluster.course import MINUTE_MS


def preview(course, username, **data):
    with course.classroom.reading():
        return read_effects(course.command(username, preview_effects=True, **data)).preview


def test_a_command_that_clients_can_post_must_declare_its_effects(monkeypatch):
    monkeypatch.delitem(EFFECTS, "release")
    with pytest.raises(ValueError, match=r'Add a function with @effects_of\("release"\)'):
        require_declared_effects()


def test_a_command_cannot_both_have_effects_and_have_none(monkeypatch):
    monkeypatch.setattr(COMMANDS["release"], "has_effects", False)
    with pytest.raises(ValueError, match="needs a @command"):
        require_declared_effects()


def test_every_effect_has_a_sentence():
    source = "".join(path.read_text("utf-8") for path in Path(classroom.__file__).parent.rglob("*.py"))
    reasons = set(re.findall(r'\bEffect\(\s*"(\w+)"', source))
    only_a_digest = {"DATES"}
    assert reasons - KINDS.keys() == only_a_digest, "Add it to a module in protos/effects/."


def test_every_typed_value_is_named_like_the_reason_of_an_effect():
    fields = lms.Effect.DESCRIPTOR.oneofs_by_name["value"].fields
    assert {field.name.upper() for field in fields} <= KINDS.keys()


def test_a_preview_has_the_usernames_and_numbers_of_its_effects(course):
    release = lms.NewRelease(assignment_id=course.assignment())
    course.grade(course.submission("ann", release.assignment_id))
    effects = preview(course, "grace", release=release).effects
    (grade,) = (effect.releases_grade for effect in effects if effect.HasField("releases_grade"))
    ann = lms.Person(username="ann", name="Ann")
    assert grade == lms.ReleasesGrade(student=ann, score=1500, maximum=2000)


def test_only_those_who_may_write_get_a_preview_and_an_empty_request_breaks_none(course):
    for username, role in {
        "ann": lms.ROLE_STUDENT,
        "grace": lms.ROLE_INSTRUCTOR,
        "root": lms.ROLE_ADMINISTRATOR,
    }.items():
        for name in sorted({each.name for each in POSTS.values()}):
            if role in COMMANDS[name].roles:
                assert not preview(course, username, **{name: {}}).digest or name == "start_term"
            else:
                with pytest.raises(LmsError, match="Only"):
                    preview(course, username, **{name: {}})


def test_the_encoding_of_a_digest_is_fixed_because_logs_contain_it():
    effect = Effect("FOR_TEAM", lms.Letter(name="Ä", from_hundredths=5), None, True, students=["ann"])
    encoded = "[8:FOR_TEAM [[[1 3:1:Ä] [2 1:5]] none 1] [[8:students [3:ann]]]]"
    assert effect.digest == int.from_bytes(hashlib.sha256(encoded.encode()).digest()[:8])


def test_other_feedback_for_the_same_points_is_another_effect_and_a_write_without_a_digest_works(course):
    release = lms.NewRelease(assignment_id=course.assignment())
    work = course.submission("ann", release.assignment_id)
    course.grade(work)
    shown = preview(course, "grace", release=release)
    assert [each.text.english for each in shown.effects if each.listed] == ["Ann gets 15 / 20."]
    course.accepted("alan", grade=lms.NewGrade(submission_id=work, points=15, feedback="Copied?", version=1))
    assert course.refused("grace", release=release, effects_digest=shown.digest).reason == "EFFECTS_CHANGED"
    assert course.accepted("grace", release=release).released == 1


@pytest.mark.parametrize("has_work", [False, True])
def test_the_preview_of_a_student_does_not_depend_on_draft_grades(course, has_work):
    new = lms.NewSubmission(assignment_id=course.assignment())
    if has_work:
        course.submission("ann", new.assignment_id)
    before = preview(course, "ann", submit=new)
    course.accepted("grace", grade=lms.NewGrade(assignment_id=new.assignment_id, student="ann", points=3))
    assert preview(course, "ann", submit=new) == before


@pytest.mark.parametrize(
    ("student", "text", "is_late"),
    [("ann", "Mine.", False), ("ann", "Better.", True), ("bob", "Mine.", True)],
)
def test_only_the_same_work_of_the_same_student_counts_from_a_refused_press(course, student, text, is_late):
    new = lms.NewSubmission(assignment_id=course.assignment(due_ms=course.now_ms + MINUTE_MS), text="Mine.")
    course.refused("ann", "first-press", submit=new, effects_digest=1)
    course.now_ms += 30 * MINUTE_MS
    new.text = text
    stored = course.accepted(student, submit=new, refused_request_id="first-press").item.submission
    assert stored.late is is_late


@pytest.mark.parametrize(
    ("text", "is_late"),
    [("A1\n\nB\n\nC", False), ("A1\n\nB", False), ("A1", False), ("A", True), ("B", True), ("A1\n\nC", True)],
)
def test_work_keeps_its_time_without_its_last_paragraphs_but_not_as_another_text(course, text, is_late):
    assignment = course.assignment(due_ms=course.now_ms + MINUTE_MS)
    pressed = lms.NewSubmission(assignment_id=assignment, text="A1\n\nB\n\nC", only_time=True)
    assert course.refused("ann", "first-press", submit=pressed).reason == "EFFECTS_CHANGED"
    course.now_ms += 30 * MINUTE_MS
    new = lms.NewSubmission(assignment_id=assignment, text=text)
    work = course.accepted("ann", submit=new, refused_request_id="first-press").item.submission
    assert (work.attempt, work.late) == (1, is_late)


@pytest.mark.parametrize(("sent", "is_late"), [(b"My scan", False), (b"A better scan", True)])
def test_only_the_file_of_a_noted_press_is_in_time_even_if_its_card_said_late(course, sent, is_late):
    assignment = course.assignment(due_ms=course.now_ms + MINUTE_MS)
    noted = lms.File(name="scan.pdf", sha256=sha256(b"My scan").hexdigest())
    course.refused(
        "ann", "first-press", submit={"assignment_id": assignment, "files": [noted], "only_time": True}
    )
    pressed_ms = course.now_ms
    course.now_ms += 30 * MINUTE_MS
    new = lms.NewSubmission(assignment_id=assignment, files=[course.upload("ann", sent, "scan.pdf")])
    card = {"effects_digest": preview(course, "ann", submit=new).digest, "made_ms": pressed_ms}
    assert (
        course.accepted("ann", submit=new, refused_request_id="first-press", **card).item.submission.late
        is is_late
    )


@pytest.mark.parametrize(("chosen", "is_late"), [("version-one", True), ("version-two", False)])
def test_after_a_solution_only_the_last_refused_work_is_in_time(course, chosen, is_late):
    new = lms.NewSubmission(assignment_id=course.assignment(due_ms=course.now_ms + MINUTE_MS))
    for new.text in ("version-one", "version-two"):
        course.refused("ann", new.text, submit=new, effects_digest=1)
    other = lms.NewSubmission(assignment_id=course.assignment(), text="Other work.")
    assert course.refused("ann", submit=other, effects_digest=1).reason == "EFFECTS_CHANGED"
    course.now_ms += 30 * MINUTE_MS
    course.accepted("grace", announce=lms.NewAnnouncement(text="The solution is one."))
    new.text = chosen
    course.refused("ann", "pressed-again", submit=new, effects_digest=1, refused_request_id=chosen)
    assert (
        course.accepted("ann", submit=new, refused_request_id="pressed-again").item.submission.late is is_late
    )
