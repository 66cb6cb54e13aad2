"""Assignments and their changes, submissions, and questions about a student's total."""

import base64
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from bot.client.derived import Assignment, AssignmentContent, Progress
from bot.client.reading import item_of
from bot.client.types import (
    Receipt,
    file_from,
    from_message,
    to_file,
    to_message,
    to_text,
    to_timestamp,
)
from bot.client.uploads import UploadCalls
from bot.client.values import (
    AnswerPlace,
    AssignmentEffects,
    AssignmentRules,
    AssumedScore,
    File,
    Rescoring,
    Submission,
    TestRun,
    TotalQuestion,
)
from bot.client.writing import post_request, receipt
from bot.core.previews.effects import Preview
from protos import lms_pb2

NO_RULES = AssignmentRules()


@dataclass(frozen=True, slots=True)
class ChangedAssignment:
    assignment: Assignment
    effects: AssignmentEffects


def assignment_change(
    assignment_id: str,
    version: int,
    content: AssignmentContent,
    *,
    move_cutoff: bool = False,
    group: str | None = None,
) -> str:
    """A request for `change_assignment`, as a text that a dialog can store. `version` is the one that is
    changed. With `move_cutoff`, the cut-off moves with the due date. Only `group` changes the group."""
    new = new_assignment(content.title, content.instructions, content.points, content.due, content.rules)
    return encoded_change(assignment_id, version, new, move_cutoff=move_cutoff, group=group)


def encoded_change(
    assignment_id: str,
    version: int,
    new: lms_pb2.NewAssignment,
    *,
    move_cutoff: bool = False,
    group: str | None = None,
) -> str:
    change = lms_pb2.NewAssignmentChange(
        assignment_id=assignment_id, version=version, assignment=new, move_cutoff=move_cutoff, group=group
    )
    change.assignment.ClearField("group")
    change.assignment.ClearField("uncounted")
    return to_text(change)


def with_rescoring(change: str, method: Rescoring | None) -> str:
    """Returns the request with this choice for graded work. With None, the nodes choose."""
    request = lms_pb2.NewAssignmentChange.FromString(base64.b64decode(change))
    request.rescoring = lms_pb2.Rescoring.Value(f"RESCORING_{method.name if method else 'UNSPECIFIED'}")
    return to_text(request)


class CourseworkCalls(UploadCalls):
    async def assignments_lacking_zeros(self) -> list[Assignment]:
        """Returns the assignments with missing work that has no grade."""
        return await self.get_all(
            Assignment, lacks_zeros=True, sections=self.options.sections, without_counts=True
        )

    async def assignment_for(self, assignment_id: str, student: str) -> Assignment:
        """For staff: an assignment with the student's dates, attempts and state."""
        found = await self.get_all(
            Assignment, assignment_id=assignment_id, state_of=student, without_counts=True, limit=1
        )
        if not found:
            await self.get(Assignment, assignment_id)  # raises the nodes' NOT_FOUND
        return found[0]

    async def progress_with_parts(
        self, student: str, goal: str | int | None = None, assignment_id: str = ""
    ) -> Progress | None:
        """None if the student is not in the class. `student` is empty for the user. `goal`: a letter, or
        hundredths of a percent. Without `assignment_id`, it is to be reached with all open work."""
        if isinstance(goal, str):
            question = TotalQuestion(assignment_id=assignment_id, letter=goal)
        else:
            question = TotalQuestion(assignment_id=assignment_id, percent_hundredths=goal)
        return await self.get_first(Progress, student=student, total_question=question)

    async def progress_supposing(self, student: str, scores: Mapping[str, int]) -> Progress | None:
        """`scores` are hundredths of a point, by assignment."""
        supposed = [AssumedScore(assignment_id=key, score=score) for key, score in scores.items()]
        return await self.get_first(
            Progress, student=student, total_question=TotalQuestion(supposed=supposed)
        )

    async def add_assignment(
        self,
        request_id: str,
        title: str,
        instructions: str,
        points: int,
        due: datetime,
        rules: AssignmentRules = NO_RULES,
    ) -> Receipt[Assignment]:
        new = new_assignment(title, instructions, points, due, rules)
        return await self._write(Assignment, request_id, new, "assignment")

    async def add_copy(
        self, request_id: str, template_id: str, encoded: str, *, resit_cap: int | None = None
    ) -> Receipt[Assignment]:
        """`encoded` comes from `encoded_assignment`, and has files of the template. With `resit_cap`, in
        hundredths of a percent, the copy is the template's resit."""
        new = lms_pb2.NewAssignment.FromString(base64.b64decode(encoded))
        if resit_cap is not None:
            new.resit.first_try_id, new.resit.cap = template_id, resit_cap
        # The files belong to whoever uploaded them, perhaps another instructor.
        for file in new.files:
            await self.upload_again(template_id, file_from(file))
        field = "quiz" if new.HasField("quiz") else "assignment"
        return await self._write(Assignment, request_id, new, field)

    async def change_assignment(self, request_id: str, change: str) -> Receipt[ChangedAssignment]:
        """`change` comes from `assignment_change`. Raises LmsError ABORTED if somebody else has changed the
        assignment since."""
        new = lms_pb2.NewAssignmentChange.FromString(base64.b64decode(change))
        response = await self._post(post_request(request_id, new))
        effects = from_message(AssignmentEffects, response.effects)
        return receipt(response, ChangedAssignment(item_of(Assignment, response.item), effects))

    async def submit(
        self,
        request_id: str,
        assignment_id: str,
        text: str,
        files: tuple[File, ...],
        sent_at: datetime | None = None,
        shorter_files: Sequence[File] = (),
        *,
        answer_places: Sequence[AnswerPlace] = (),
        draft: lms_pb2.DraftChange | None = None,
        new_file: bytes = b"",
    ) -> Receipt[Submission]:
        new = lms_pb2.NewSubmission(
            assignment_id=assignment_id,
            text=text,
            files=map(to_file, files),
            sent_at=to_timestamp(sent_at),
            shorter_files=map(to_file, shorter_files),
            answer_places=[to_message(lms_pb2.AnswerPlace, each) for each in answer_places],
            draft=draft,
            new_file=new_file,
        )
        response = await self._post(post_request(request_id, new, "submission"))
        run = from_message(TestRun, response.test_run) if response.HasField("test_run") else None
        return Receipt(item_of(Submission, response.item), response.index, response.term, test_run=run)

    async def effects_of_submission(self, assignment_id: str, sent_at: datetime | None) -> Preview:
        new = lms_pb2.NewSubmission(assignment_id=assignment_id, sent_at=to_timestamp(sent_at))
        return await self._effects(lms_pb2.PostRequest(submission=new))


def new_assignment(
    title: str, instructions: str, points: int, due: datetime, rules: AssignmentRules
) -> lms_pb2.NewAssignment:
    return to_message(
        lms_pb2.NewAssignment,
        rules,
        title=title,
        instructions=instructions,
        points=points,
        due=to_timestamp(due),
    )
