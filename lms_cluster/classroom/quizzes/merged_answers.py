"""An attempt as it would be if its late answers counted. The last choice or number replaces the others. A
text replaces only what its writer has seen, so the grader reads the texts of both devices."""

from collections.abc import Sequence
from string import ascii_lowercase
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import earlier_version
from lms_cluster.classroom.assignments.shown_questions import request_as_sent
from lms_cluster.classroom.quiz_content.draws import places_of
from lms_cluster.classroom.quiz_content.earlier_questions import as_shown, moved_request, stored_answer
from lms_cluster.classroom.quiz_content.stored_draws import draw_in
from lms_cluster.classroom.quizzes.answer_times import Times
from lms_cluster.classroom.quizzes.quiz_grades import AnswerSheet
from lms_cluster.classroom.quizzes.undecided_texts import UNDECIDED_NOTE
from lms_cluster.classroom.rules_versions import ATTEMPTS_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFT_SEPARATOR
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt, LateAnswer
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import grouped

AGAIN_NOTE = "[Sent after the close. The student says that they had sent this text in time:]"
TYPED_NOTE = "[Arrived after the attempt had ended. Only the student's browser says when it was typed:]"


class Given(NamedTuple):
    """An answer, or a part of a text."""

    question: int
    answer: str
    text: str
    is_draft: bool
    revision: int
    note: str = ""

    @property
    def content(self) -> tuple[int, str, str, bool]:
        return self.question, self.answer, self.text, self.is_draft


class Merged:
    def __init__(
        self,
        assignment: Assignment,
        quiz: lms.NewQuiz,
        attempt: Attempt,
        saved: Sequence[QuizAnswer],
        late: Sequence[LateAnswer],
        versions: dict[int, lms.NewQuiz] | None = None,
    ) -> None:
        """`versions` caches the questions by the assignment's version."""
        self._assignment, self._quiz = assignment, quiz
        self._attempt, self._draw = attempt, draw_in(attempt.draw)
        self._versions = {} if versions is None else versions
        self._saved = grouped(
            (row.question, Given(row.question, row.answer, row.text, row.is_draft, row.revision))
            for row in saved
        )
        self._parts = dict(self._saved)
        self._unmatched: list[str] = []
        self.changed: set[int] = set()
        self.add(*late)

    def add(self, *late: LateAnswer) -> bool:
        """Returns whether one of them still matters. Sets their `is_unmatched`."""
        added = [self._add(each) for each in sorted(late, key=lambda each: (each.claimed_ms, each.number))]
        return any(added)

    def _add(self, late: LateAnswer) -> bool:
        data = self._for_current_questions(late.data)
        late.is_unmatched = data is None
        if data is None:
            self._unmatched.append(
                _unmatched_text(request_as_sent(self._assignment, self._attempt, late.data))
            )
            return True
        place, answer = data.question, stored_answer(data, self._quiz, ATTEMPTS_VERSION)
        text = UNDECIDED_NOTE if data.draft and data.undecided_sha256 else data.text
        saved, parts = self._saved[place], self._parts.get(place, [])
        if any(each.revision > late.revision and text in each.text for each in saved):
            return False  # the student has answered again since
        if answer:
            parts = []
        elif not data.draft:
            seen = saved if saved and saved[-1].revision == data.replaces else ()
            is_essay = self._quiz.questions[place].essay
            parts = [
                each
                for each in parts
                if each not in seen
                and each.revision != data.replaces
                and not (text.startswith(each.text) if is_essay else text == each.text)
            ]
        note = (
            AGAIN_NOTE
            if data.sent_again
            else TYPED_NOTE
            if data.HasField("typed_at") and not data.draft
            else ""
        )
        self._parts[place] = [
            *parts,
            Given(place, answer, text, data.draft, late.revision, "" if answer else note),
        ]
        self.changed.add(place)
        return True

    def _for_current_questions(self, data: lms.NewQuizAnswer) -> lms.NewQuizAnswer | None:
        if data.version not in self._versions:
            earlier = earlier_version(self._assignment, data.version)
            self._versions[data.version] = earlier.quiz if earlier else self._quiz
        if (shown := self._versions[data.version]) is self._quiz:
            return data
        read = as_shown(data, shown, ATTEMPTS_VERSION)
        moved = moved_request(read, shown, self._quiz, ATTEMPTS_VERSION) if read else None
        return moved if moved and moved.question in places_of(self._quiz, self._draw) else None

    def require_change(self, late: LateAnswer) -> None:
        """Raises LmsError QUESTION_ANSWERED if the question has this answer, or one that must stay."""
        if (data := self._for_current_questions(late.data)) is None:
            return
        final = [each.answer or each.text for each in self._saved[data.question] if not each.is_draft]
        is_fixed = self._quiz.practice and not self._quiz.questions[data.question].essay
        is_same = final == [data.text or stored_answer(data, self._quiz, ATTEMPTS_VERSION)]
        if final and (
            is_fixed or not data.HasField("replaces") or (is_same and data.question not in self.changed)
        ):
            id_ = ids.ASSIGNMENT.id(self._assignment.number)
            raise lms_error("QUESTION_ANSWERED", assignment=id_, question=data.question + 1)

    def characters(self) -> int:
        return sum(len(row.text) for row in self.rows()) + sum(map(len, self._unmatched))

    def rows(self, *, saved_as: int = 0) -> list[Given]:
        """One for each question. A late text has its note, and is a draft so that staff grade it, unless
        it is to be saved. No device has seen joined texts, so they get the new revision `saved_as`."""
        rows, as_saved = [], bool(saved_as)
        for place, parts in sorted(self._parts.items()):
            texts = [each for part in parts for each in ("" if as_saved else part.note, part.text) if each]
            is_draft = (
                parts[-1].is_draft or len(parts) > 1 or bool(texts and place in self.changed and not as_saved)
            )
            row = parts[-1]._replace(text=QUIZ_DRAFT_SEPARATOR.join(texts), is_draft=is_draft)
            rows.append(row._replace(revision=saved_as) if as_saved and len(parts) > 1 else row)
        return rows

    def sheet(self, student: str, times: Times) -> AnswerSheet:
        rows = self.rows()
        return AnswerSheet(
            student,
            {row.question: row.answer or row.text for row in rows},
            times,
            drafts=tuple(row.question for row in rows if row.is_draft),
            delayed=tuple(row.question for row in rows if row.answer and row.question in self.changed),
            remarks=tuple(self._unmatched),
            draw=self._draw,
        )


def _unmatched_text(data: lms.NewQuizAnswer) -> str:
    """The student can read this, so it has no word of the earlier question."""
    letters = [
        f"{ascii_lowercase[at]})" for at in ([] if data.text else data.choices) if at < len(ascii_lowercase)
    ]
    for item in sorted(set(data.open_items)):
        letters.insert(item, "–")
    return (
        f"[Question {data.question + 1} was changed while this answer was on its way. It earns points only "
        f"if staff give them.]\nAnswer: {data.text or ' '.join(letters) or data.number or UNDECIDED_NOTE}"
    )
