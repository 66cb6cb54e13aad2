"""A student answers on two devices that go offline, while staff move deadlines and correct the quiz, and the
leader fails. Every acknowledged answer counts or is listed, and none counts late without a decision.

The model has its own deadline, and every answer has a number that no other one has.
"""

from dataclasses import dataclass, field
from itertools import count
from random import Random

import pytest

from lms_cluster.classroom.rules_versions import RULES_VERSION, SIXTH_RULES_VERSION
from lms_cluster.classroom.state_machine import apply_command
from protos import lms_pb2 as lms
from storage.state.classroom import Classroom
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, QUORUM, like, quiz, scheduled, seen
from tests.lms_cluster.classroom.quizzes.saved_answers import held, work
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at
from tests.seeds import seeds
from tests.storage.copies import with_tables

LIMIT_MINUTES = 4
ESSAY_SLOT = 3
"""A question is known by its points, which no correction changes."""


@dataclass(eq=False)
class Entry:
    slot: int
    mark: str
    typed_ms: int
    request: dict


@dataclass
class Device:
    is_online: bool = True
    version: int = 0
    slots: list[int] = field(default_factory=list)
    revisions: dict[int, int] = field(default_factory=dict)
    essay: str = ""
    unsent: list[Entry] = field(default_factory=list)


class Story:
    def __init__(self, course: Course, seed: int, kind: str) -> None:
        self.course, self.random, self.is_timed = course, Random(seed), kind == "timed"
        self.rules = SIXTH_RULES_VERSION if kind == "upgraded" else RULES_VERSION
        self.is_shuffled = kind != "upgraded" and seed % 2 == 1
        self.questions = [
            like(QUORUM, text="How many nodes vote?"),
            like(QUORUM, text="Which term is it?", points=2),
        ]
        self.questions.append(like(ESSAY, points=ESSAY_SLOT))
        self.version, self.marks = 0, map(str, count(70_000))
        self.close_ms = self.own_close_ms = START_MS + self.random.choice((2, 5)) * MINUTE_MS
        self.percent, self.granted_ms, self.lost_ms = self.random.choice((100, 150)), 0, 0
        self.added_ms = 0
        self.saved: list[Entry] = []
        self.late: list[Entry] = []
        self.allowed: list[Entry] = []
        """Late entries after which staff have added time."""
        self.acknowledged: list[Entry] = []
        self.post("grace", create_assignment=self.content())
        if self.is_timed:
            self.post("grace", set_extra_time={"student": "ann", "percent": self.percent})
            self.post("ann", start_quiz={"assignment_id": "A1", "attempt": 1})
        self.devices = [Device(), Device()]
        for device in self.devices:
            self.load(device)

    def content(self) -> lms.NewAssignment:
        new = quiz(*self.questions, due=at(self.close_ms), cutoff=at(self.close_ms), attempts_max=1)
        if self.is_timed:
            new.quiz.settings.limit_minutes = LIMIT_MINUTES
        if self.is_shuffled:
            new.quiz.settings.shuffle_questions = True
        return new

    @property
    def end_ms(self) -> int:
        close_ms = self.own_close_ms + MINUTE_MS - 1
        if not self.is_timed:
            return close_ms
        gain_ms = LIMIT_MINUTES * MINUTE_MS * (self.percent - 100) // 100
        return max(
            self.granted_ms, gain_ms + min(START_MS + LIMIT_MINUTES * MINUTE_MS, close_ms) + self.added_ms
        )

    @property
    def is_open(self) -> bool:
        return seen(self.course).attempt == 1

    def post(self, author: str, **data):
        """Sometimes the leader fails before it replies, and the client asks the next one."""
        command = self.course.command(author, version=self.rules, **data)
        (outcome,) = self.course.apply(command)
        if self.random.random() < 0.04:
            self.fail_over()
            (again,) = self.course.apply(command)
            assert (again.accepted, again.refused.reason) == (outcome.accepted, outcome.refused.reason)
        return outcome

    def fail_over(self) -> None:
        """Another node has only the log."""
        course = self.course
        folder = course.path.parent / f"node-{len(course.log)}"
        folder.mkdir()
        before, course.classroom = (
            course.classroom,
            Classroom(with_tables(folder / "classroom.db"), apply_command),
        )
        course.classroom.apply(course.log)
        assert course.classroom.state_hash() == before.state_hash()
        before.close()

    def load(self, device: Device) -> None:
        own = seen(self.course)
        device.version, device.slots = self.version, [each.points for each in own.questions]
        rows = [*own.answers, *own.drafts]
        device.revisions = {device.slots[each.question]: each.revision for each in rows}
        device.essay = "".join(each.text for each in rows)

    def answer(self) -> None:
        device, place, mark = self.random.choice(self.devices), self.random.randrange(3), next(self.marks)
        request = {"question": place, "version": device.version, "was_offline": not device.is_online}
        if device.slots[place] == ESSAY_SLOT:
            request["text"] = device.essay = f"{device.essay} {mark}"
        else:
            request["number"] = mark
        device.unsent.append(Entry(device.slots[place], mark, self.course.now_ms, request))
        self.send(device)

    def send(self, device: Device) -> None:
        must_load = False
        while device.is_online and device.unsent:
            entry, was_open = device.unsent.pop(0), self.is_open
            request = {"assignment_id": "A1", "attempt": 1, "typed_at": at(entry.typed_ms), **entry.request}
            outcome = self.post(
                "ann",
                answer_quiz={**request, "replaces": device.revisions.get(entry.slot, 0)},
                # With a time limit, the client always claims to be in time.
                made_ms=min(entry.typed_ms, self.end_ms) if self.is_timed else 0,
            )
            is_in_time, item = was_open and self.course.now_ms <= self.end_ms, outcome.accepted.item
            if reason := outcome.details.reason:
                is_knowingly_late = entry.typed_ms > self.end_ms and not (
                    request["was_offline"] or self.is_timed
                )
                assert reason in {"ANSWER_CHANGED", "QUESTION_CHANGED"} if is_in_time else is_knowingly_late
                must_load = True
                continue
            assert (
                (item.submission.held and (item.submission.unmatched or not is_in_time))
                if item.id
                else is_in_time
            )
            (self.late if item.id else self.saved).append(entry)
            self.acknowledged.append(entry)
            device.revisions[entry.slot] = outcome.accepted.index
        if must_load:
            self.load(device)

    def switch_network(self) -> None:
        device = self.random.choice(self.devices)
        device.is_online = not device.is_online
        self.send(device)

    def wait(self, time_ms: int = 20_000) -> None:
        self.course.now_ms += time_ms
        for due in scheduled(self.course):
            command = self.course.command("", "", version=self.rules)
            command.MergeFrom(due)
            self.course.apply(command)

    def outage(self) -> None:
        self.lost_ms += max(0, min(80_000, self.end_ms - self.course.now_ms))
        self.wait(80_000)

    def extend(self) -> None:
        if self.is_open:
            self.own_close_ms += 2 * MINUTE_MS
            self.post(
                "grace",
                grant_extension={"assignment_id": "A1", "student": "ann", "due": at(self.own_close_ms)},
            )

    def add_time(self) -> None:
        if self.is_timed and self.is_open:
            time = {"give_back": True} if self.lost_ms else {"minutes": 1}
            assert self.post("grace", add_time={"assignment_id": "A1", **time}).accepted.changed == 1
            end_ms = self.end_ms
            self.granted_ms = max(end_ms, self.course.now_ms) + (self.lost_ms or MINUTE_MS)
            self.added_ms, self.lost_ms = self.added_ms + self.granted_ms - end_ms, 0
            self.allowed += self.late

    def correct(self) -> None:
        # Release 0.6.0 made a personal message of an answer to a reworded question.
        if self.rules == RULES_VERSION and self.random.random() < 0.5:
            self.random.choice(self.questions).text += "?"
        else:
            self.questions.append(self.questions.pop(0))
        change = {"assignment_id": "A1", "version": self.version, "assignment": self.content()}
        self.version += 1
        if self.post("grace", change_assignment=change).details.reason == "ANSWERS_AWAITED":
            self.version, self.questions = self.version - 1, list(seen(self.course, "grace").questions)

    def hand_in(self) -> None:
        if self.random.random() < 0.3:
            device = self.random.choice(self.devices)
            revisions = [device.revisions.get(slot, 0) for slot in device.slots]
            self.post("ann", hand_in_quiz={"assignment_id": "A1", "attempt": 1, "revisions": revisions})

    def play(self) -> None:
        steps = [self.outage, self.extend, self.add_time, self.correct, self.hand_in]
        steps += 3 * [self.switch_network] + 9 * [self.answer] + 12 * [self.wait]
        upgrade = self.random.randrange(20, 80)
        for step in range(80):
            self.rules = RULES_VERSION if step == upgrade else self.rules
            self.random.choice(steps)()
            if self.is_timed and self.is_open:
                clock = seen(self.course).timed_attempt
                assert (clock.ends_at.ToMilliseconds(), clock.lost_seconds) == (
                    self.end_ms,
                    -(-self.lost_ms // 1000),
                )
        for device in self.devices:
            device.is_online = True
            self.send(device)
            self.wait(2000 * MINUTE_MS)

    def is_replaced(self, entry: Entry) -> bool:
        """By a number that was given or saved later. An essay only grows."""
        others = [each for each in self.acknowledged if each.slot == entry.slot != ESSAY_SLOT]
        following = others[others.index(entry) + 1 :] if others else []
        return bool(following) or (
            entry in self.late and any(each.typed_ms > entry.typed_ms for each in others)
        )

    def check(self) -> None:
        course = self.course
        counted = "".join(work(course, id_).text for id_ in course.ids("grace", lms.KIND_SUBMISSION))
        listed = {id_: work(course, id_).text for id_ in held(course)}
        everything = counted + "".join(listed.values())
        for slot, entry in {each.slot: each for each in self.saved}.items():
            assert any(each.mark in counted for each in (entry, *self.allowed) if each.slot == slot)
        for entry in self.acknowledged:
            assert entry.mark in everything or self.is_replaced(entry), entry
            assert any(each.mark in everything for each in self.acknowledged if each.slot == entry.slot)
        may_count = str([each.request for each in (*self.saved, *self.allowed)])
        assert not [each for each in self.late if each.mark in counted and each.mark not in may_count]
        assert not course.ids("grace", lms.KIND_QUERY)
        if listed:
            id_ = self.random.choice(sorted(listed))
            accepted = course.accepted("grace", accept_sent_time={"submission_id": id_}).item.id
            assert (seen(course).submission_id, work(course, accepted).text) == (accepted, listed[id_])


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["timed", "untimed", "upgraded"])
@pytest.mark.parametrize("seed", seeds(80, in_every_run=4))
def test_every_acknowledged_answer_counts_or_is_listed(course: Course, seed: int, kind: str) -> None:
    story = Story(course, seed, kind)
    story.play()
    story.check()
