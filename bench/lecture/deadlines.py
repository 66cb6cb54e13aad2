"""The scenes in which the hall hands in."""

import asyncio
import json
import time
from collections import Counter
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import cycle
from typing import cast

from pypdfium2 import PdfDocument

from bench.lecture import camera, work
from bench.lecture.hall import QUIET_SECONDS, Hall, request_id
from bench.lecture.page import Page
from bench.lecture.report import Result, rows_of, steps_in
from bench.lecture.students import Step, Student, Waits, one_by_one, together
from bot.client import Assignment, Submission
from tests.world import move_into_the_past

KILLED_BEFORE_SECONDS = 0.5
LOOKED_BEFORE_SECONDS = 1.5
SPARE_SECONDS = 5.0
SENDING_SECONDS = 20.0
REAL_DEADLINE_STUDENTS = 20
"""A deadline lasts until the end of its minute. A smaller hall measures nothing, and does not wait for it."""
CALM_SECONDS = {"file": 60, "photos": 400}
"""The time in which a full hall hands in without a deadline."""


class _HandingIn:
    """One student's work, and the steps to hand it in."""

    KINDS = ("text", "file", "photos")
    PHOTOS_SHARE = 0.1
    CAPTIONS = ("/submit {}", "here is my work for {}", "")
    """If a file has no caption, the bot asks for the assignment."""

    def __init__(self, hall: Hall, student: Student, kind: str) -> None:
        self._hall, self._student, self.kind = hall, student, kind
        self.text = work.essay(hall.random) if kind == "text" else ""
        document = partial(work.scan, size=hall.scan_bytes) if hall.scan_bytes else work.document
        self.name, self.content = document(hall.random) if kind == "file" else ("", b"")
        photo = work.photo if hall.service.reduces_photos else camera.photo
        self._photos = [photo(hall.random) for _ in range(2 if kind == "photos" else 0)]
        self.pressed_at = 0.0
        """The first time, in seconds since the epoch."""

    def script(self, assignment: Assignment, pause: float, caption: str) -> list[Step]:
        random, student = self._hall.random, self._student
        send, card = (
            partial(self._send, assignment.id, caption.format(assignment.id)),
            f"Hand in {assignment.title}",
        )
        if self._hall.service.has_sheet and not self.text:
            files = {self.name: self.content} if self.content else {}
            open_sheet = partial(cast(Page, student.app).open_sheet, assignment.id, files, self._photos)
            steps = [Step("open the sheet", pause, open_sheet, card)]
        elif self.kind == "file" and not caption:
            choose = partial(student.press, assignment.title)
            steps = [
                Step("send file", pause, send, "Which assignment"),
                Step("choose the assignment", random.uniform(1, 2), choose, card, self._hall.patience()),
            ]
        else:
            steps = [Step(f"send {self.kind}", pause, send, card)]
        hand_in = Step(
            f"hand in {self.kind}", random.uniform(1, 3), self.press, "Handed in|LATE", self._hall.patience()
        )
        return [*steps, hand_in]

    def _send(self, assignment: str, caption: str) -> None:
        app = self._student.app
        if self.text:
            app.say(f"/submit {assignment} {self.text}")
        if self.content:
            app.send_file(self.name, self.content, caption)
        for place, photo in enumerate(self._photos):
            app.send_photo(
                photo, "" if place else f"/submit {assignment}", album=f"album-{self._student.number}"
            )

    def press(self) -> None:
        self.pressed_at = self.pressed_at or time.time()
        self._student.press("Hand in")

    def is_whole(self, text: str, files: list[bytes]) -> bool:
        """Whether a submission has this work. Photos must have lost their location."""
        if self._photos:
            return len(files) == 1 and len(PdfDocument(files[0])) == 2 and camera.PLACE not in files[0]
        return (text, files) == (self.text, [self.content] if self.content else [])


async def file(hall: Hall) -> Result:
    """All hand in a file of about 100 KB, long before the deadline."""
    return await _hand_in_calmly(hall, "file", "Clocks")


async def photos(hall: Hall) -> Result:
    """All hand in two photos, long before the deadline."""
    return await _hand_in_calmly(hall, "photos", "Quorums")


async def _hand_in_calmly(hall: Hall, kind: str, title: str) -> Result:
    """Measures the cost of one kind of work, without that of a failover."""
    due, caption = datetime.now(UTC) + timedelta(days=7), _HandingIn.CAPTIONS[0]
    assignment = (await hall.lms.add_assignment(request_id(), title, "Explain.", 10, due)).item
    handing_in = {each: await asyncio.to_thread(_HandingIn, hall, each, kind) for each in hall.students}
    await hall.quiet()
    alone = await one_by_one(
        {each: _HandingIn(hall, each, kind).script(assignment, 0.0, caption) for each in hall.lone}
    )
    await hall.quiet()
    scripts = {
        each: own.script(assignment, hall.arrival(CALM_SECONDS[kind], 1, 1), caption)
        for each, own in handing_in.items()
    }
    await hall.meet_other_hall()
    with hall.counting() as cost:
        waits = await together(scripts)
        await hall.quiet()
    result = Result(len(scripts), steps_in(scripts), cost, rows_of(scripts, waits, alone))
    await _check_submissions(hall, result, assignment, due, handing_in)
    return result


async def deadline(hall: Hall) -> Result:
    """All hand in during the last minute, most of them near its end, when the leader is killed."""
    return await _hand_in(hall, hall.scaled(57) + 3, only_press=False)


async def rush(hall: Hall) -> Result:
    """All have sent their work, and press "Hand in" in the last five seconds. The leader is killed."""
    return await _hand_in(hall, hall.scaled(5), only_press=True)


async def _hand_in(hall: Hall, seconds: float, *, only_press: bool) -> Result:
    """Lets the hall hand in during the last `seconds` before the deadline."""
    typed, photos = hall.service.typed_share, _HandingIn.PHOTOS_SHARE
    kinds = hall.random.choices(_HandingIn.KINDS, (typed, 1 - typed - photos, photos), k=len(hall.students))
    handing_in = {
        each: await asyncio.to_thread(_HandingIn, hall, each, "file" if hall.scan_bytes else kind)
        for each, kind in zip(hall.students, kinds, strict=True)
    }
    alone = await _hand_in_alone(hall)

    # Before the scene all get the notification of the assignment, and perhaps their card.
    message_for_all = 1.3 * len(hall.everybody) / hall.service.messages_per_second + 2 * QUIET_SECONDS
    sending = max(message_for_all, hall.scaled(SENDING_SECONDS)) if only_press else 0.0
    due = datetime.now(UTC) + timedelta(seconds=message_for_all + sending + seconds)
    if is_real := hall.is_full or len(hall.students) >= REAL_DEADLINE_STUDENTS:
        due = due.replace(second=59, microsecond=999_000)
    title = "Snapshots" if only_press else "Leases"  # replies add the id to a title that occurs twice
    assignment = (await hall.lms.add_assignment(request_id(), title, "Explain.", 10, due)).item
    scripts = {}
    for each, own in handing_in.items():
        caption = own.CAPTIONS[0] if only_press else hall.random.choice(own.CAPTIONS)
        scripts[each] = own.script(
            assignment, hall.arrival(SENDING_SECONDS if only_press else 57, 2, 1), caption
        )
    raft_terms = [await _raft_term(hall)]
    if only_press:
        await together({each: steps[:-1] for each, steps in scripts.items()})
        scripts = {each: [replace(steps[-1], pause=hall.arrival(5, 1, 1))] for each, steps in scripts.items()}
    await asyncio.sleep(due.timestamp() - seconds - time.time())

    async def kill_leader() -> str:
        await asyncio.sleep(due.timestamp() - LOOKED_BEFORE_SECONDS - time.time())
        leader = await asyncio.to_thread(hall.cluster.wait_for_leader)
        raft_terms.append(await _raft_term(hall))
        await asyncio.sleep(due.timestamp() - KILLED_BEFORE_SECONDS - time.time())
        await asyncio.to_thread(hall.kill, leader)
        return leader

    with hall.counting() as cost:
        waits, killed = await asyncio.gather(together(scripts), kill_leader())
        # The bot asks again if the work has become late. A page takes no press until the last one has ended.
        asked = [each for each in scripts if "Hand in" in each.reply.labels]
        await together({each: [Step("", 1, handing_in[each].press, "Handed in")] for each in asked})
        await hall.quiet()
    first, before_kill, last = *raft_terms, await _raft_term(hall)
    hall.cluster.node(killed).start()
    await asyncio.to_thread(hall.cluster.wait_caught_up, killed)
    result = Result(len(scripts), steps_in(scripts), cost, rows_of(scripts, waits, alone))
    result.aim("elections before the leader was killed", before_kill - first, 0)
    won = sum(before_kill < term <= last for term in _terms_with_leader(hall))
    result.aim(f"leaders elected after that, in {last - before_kill} Raft terms", won, 1)
    late = await _check_submissions(hall, result, assignment, due, handing_in)
    spare = [seconds - sum(step.pause for step in scripts[each]) for each in late]
    delayed = sum(each >= SPARE_SECONDS for each in spare)
    result.aim(f"late by waiting for replies, with {SPARE_SECONDS:g} s or more to spare", delayed, 0)
    if not is_real:
        await move_into_the_past(hall.lms, assignment)
        await hall.quiet()
    await _check_late_work(hall, result, assignment, due)
    return result


async def _raft_term(hall: Hall) -> int:
    statuses = await asyncio.to_thread(hall.cluster.operator().statuses)
    return max(status.term for status in statuses.values() if status)


def _terms_with_leader(hall: Hall) -> set[int]:
    """A split vote takes a Raft term too."""
    lines = (line for log in hall.cluster.folder.glob("run/n*.log") for line in log.read_text().splitlines())
    events = (json.loads(line) for line in lines if '"event": "leader"' in line)
    return {event["term"] for event in events if event["leader"]}


async def _hand_in_alone(hall: Hall) -> Waits:
    """Lets the lone students hand in the assignments of the demo course."""
    waits: Waits = {}
    for id_, caption in zip(("A1", "A2", "A3"), _HandingIn.CAPTIONS, strict=True):
        assignment = await hall.lms.get(Assignment, id_)
        kinds = zip(hall.lone, cycle(_HandingIn.KINDS))
        scripts = {
            each: _HandingIn(hall, each, kind).script(assignment, 0.0, caption) for each, kind in kinds
        }
        for step, found in (await one_by_one(scripts)).items():
            waits.setdefault(step, []).extend(found)
    return waits


async def _check_late_work(hall: Hall, result: Result, assignment: Assignment, due: datetime) -> None:
    """Checks that late work is marked. Otherwise nodes that find nothing late would pass."""
    await asyncio.sleep(due.timestamp() + 2 - time.time())
    student = hall.lone[0]
    await one_by_one({student: _HandingIn(hall, student, "text").script(assignment, 0.0, "")})
    stored = await hall.lms.get_for(Submission, [student.username], assignment_id=assignment.id)
    result.check("work that was sent after the deadline is late", sum(each.late for each in stored), 1)


async def _check_submissions(
    hall: Hall, result: Result, assignment: Assignment, due: datetime, handing_in: dict[Student, _HandingIn]
) -> list[Student]:
    """Returns the students whose work is late."""
    stored = await hall.lms.get_for(
        Submission, (each.username for each in handing_in), assignment_id=assignment.id
    )
    by_student = {each.student: each for each in stored}
    whole = in_time = 0
    for student, own in handing_in.items():
        if (found := by_student.get(student.username)) is not None:
            files = [(await hall.lms.download(found.id, file.sha256))[1] for file in found.files]
            whole += own.is_whole(found.text, files)
            in_time += own.pressed_at <= due.timestamp() and not found.late
    pressed = sum(own.pressed_at <= due.timestamp() for own in handing_in.values())
    counts = Counter(each.student for each in stored)
    result.check("stored once, so neither lost nor doubled", list(counts.values()).count(1), len(handing_in))
    result.check("downloaded as sent", whole, len(handing_in))
    receipt = f"Handed in {assignment.title}, attempt"
    result.check("got one receipt", sum(each.count(receipt) == 1 for each in handing_in), len(handing_in))
    result.check("pressed in time and not late", in_time, pressed)
    ended = due.timestamp() - time.time() + time.monotonic()
    waited = sum(
        own.pressed_at <= due.timestamp()
        and any(each.at > ended for each in student.shown if receipt in each.text)
        for student, own in handing_in.items()
    )
    result.notes.append(f"of these, got their receipt after the deadline: {waited}")
    late = {each.student for each in stored if each.late}
    result.notes.append(
        f"could press only after the deadline: {len(handing_in) - pressed}; late: {len(late)}"
    )
    result.notes.append(f"MB handed in: {sum(file.size for each in stored for file in each.files) / 1e6:.0f}")
    return [student for student in handing_in if student.username in late]
