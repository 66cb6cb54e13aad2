"""What the client adds to the generated values: properties, and the few values that it has in another form.

`class Grade(GradeFields)` gets its fields from the message Grade. Run `./cluster.sh generate` after adding
such a class.
"""

from dataclasses import dataclass, field
from datetime import datetime, timedelta

from bot.client.values import (
    Access,
    AnswerFields,
    AssignmentFields,
    AssignmentRules,
    CitationFields,
    Explanation,
    ExtensionFields,
    File,
    GradeChangeFields,
    GradeFields,
    GroupTotalFields,
    MaterialFields,
    ProgressFields,
    PublicationState,
    QuizFields,
    QuizQuestionFields,
    Rating,
    RubricScoreFields,
    StatisticsFields,
    TeamFields,
    TeamMember,
    ThreadFields,
    ThreadPostFields,
    TimeRequestFields,
    TimeRequestState,
    Turn,
    UserFields,
)
from bot.core.phrases import item_label


@dataclass(frozen=True, slots=True, kw_only=True)
class Answer(AnswerFields):
    @property
    def is_unsure(self) -> bool:
        """Whether the tutor has no sure answer to the question, or to one of several."""
        return self.abstained or any(part.abstained for part in self.parts)

    @property
    def is_complete(self) -> bool:
        """Whether the text answers everything that was asked, and is still true."""
        return not (self.is_unsure or self.hint or self.outdated)

    @property
    def can_be_rated(self) -> bool:
        return not self.abstained or bool(self.citations)

    @property
    def preview(self) -> str:
        """An excerpt is cut from this text. Of quotes with marks, it has only the marked parts."""
        if self.generated or not any(each.marks for each in self.citations):
            return self.text
        return " … ".join(part for each in self.citations for part in each.best_parts)


@dataclass(frozen=True, slots=True, kw_only=True)
class Citation(CitationFields):
    @property
    def best_parts(self) -> list[str]:
        """Returns the marked parts of the quote. A quote without marks is one part."""
        marked = [self.quote[mark.start : mark.end] for mark in self.marks]
        return marked or ([self.quote] if self.quote else [])


@dataclass(frozen=True, slots=True, kw_only=True)
class Material(MaterialFields):
    @property
    def state(self) -> PublicationState:
        if self.unpublished:
            return PublicationState.SCHEDULED if self.publish_at else PublicationState.UNPUBLISHED
        return PublicationState.WITHDRAWN if self.withdrawn else PublicationState.PUBLISHED


@dataclass(frozen=True, slots=True, kw_only=True)
class Assignment(AssignmentFields):
    everybodys_due: datetime = field(metadata={"message": "due"})
    rules: AssignmentRules
    access: Access = Access.OPEN

    @property
    def label(self) -> str:
        return item_label(self.id, self.title)

    @property
    def is_owed(self) -> bool:
        """Whether the student still has to hand it in."""
        return self.duty in {"open", "missing"}

    @property
    def is_missing(self) -> bool:
        return self.duty == "missing"

    @property
    def is_published(self) -> bool:
        return not (self.rules.unpublished or self.rules.awaited_week_id)

    @property
    def has_opened(self) -> bool:
        """False while it is unpublished, or waits for its opening date."""
        return self.is_published and not self.opens_later

    @property
    def state(self) -> PublicationState:
        if self.withdrawn:
            return PublicationState.WITHDRAWN
        if self.is_published:
            return PublicationState.PUBLISHED
        return PublicationState.SCHEDULED if self.publish_at else PublicationState.UNPUBLISHED

    @property
    def can_hand_in(self) -> bool:
        return self.access is Access.OPEN

    @property
    def is_open(self) -> bool:
        """Whether it accepts work from students with attempts left."""
        return self.access in {Access.OPEN, Access.ATTEMPTS_USED}

    def is_late_at(self, time: datetime) -> bool:
        """For another time than that of the read, for which there is `past_due`."""
        return self.late_from is not None and self.late_from <= time

    def closed_after(self, time: datetime | None) -> bool:
        """Whether it has closed, but had not at that time."""
        return time is not None and self.closed_since is not None and time < self.closed_since

    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points + self.hundredths

    @property
    def due(self) -> datetime:
        return self.extended_due or self.everybodys_due

    @property
    def content(self) -> AssignmentContent:
        return AssignmentContent(
            self.title, self.instructions, self.points, self.everybodys_due, self.rules, self.hundredths
        )


@dataclass(frozen=True, slots=True)
class AssignmentContent:
    """What an instructor sets."""

    title: str
    instructions: str
    points: int
    due: datetime
    rules: AssignmentRules
    hundredths: int = 0
    """0 to 99, in addition to `points`."""

    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points + self.hundredths

    @property
    def accepts_late_work(self) -> bool:
        return not self.rules.on_paper and self.rules.cutoff != self.due


@dataclass(frozen=True, slots=True, kw_only=True)
class Extension(ExtensionFields):
    @property
    def effective_due(self) -> datetime:
        """The date that counts for the student."""
        return self.section_due or self.due


@dataclass(frozen=True, slots=True, kw_only=True)
class Grade(GradeFields):
    @property
    def assignment_label(self) -> str:
        return item_label(self.assignment_id, self.assignment_title)

    @property
    def written_feedback(self) -> str:
        """This is the feedback without the lines that repeat the marks."""
        return self.own_feedback if self.marks else self.feedback

    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points_max + self.hundredths_max

    @property
    def earned(self) -> int:
        """Before the late penalty, in hundredths of a point."""
        return 100 * self.points + self.hundredths

    @property
    def score_hundredths(self) -> int:
        """After the late penalty, in hundredths of a point."""
        return self.earned - self.deducted_hundredths


@dataclass(frozen=True, slots=True, kw_only=True)
class GradeChange(GradeChangeFields):
    @property
    def earned(self) -> int:
        """Before the late penalty, in hundredths of a point."""
        return 100 * self.points + self.hundredths


@dataclass(frozen=True, slots=True, kw_only=True)
class GroupTotal(GroupTotalFields):
    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points_max + self.hundredths_max


@dataclass(frozen=True, slots=True)
class LateStep:
    """Work that is more than so late loses `percent` of the maximum points in all."""

    after_minutes: int
    percent: int


@dataclass(frozen=True, slots=True)
class LatePolicy:
    """Deducts `percent` of the maximum points for every interval that has begun after the due date, or else
    has steps. An empty one is false, and asks for no penalty whatever the course's default is."""

    percent: int = 0
    interval: timedelta = field(default=timedelta(0), metadata={"message": "interval_seconds"})
    minimum_percent: int = 0
    """Of the maximum points: late penalties do not lower a grade below it."""
    steps: tuple[LateStep, ...] = ()

    def __post_init__(self) -> None:
        if self.steps:
            # The nodes add a rate for earlier clients. Without it, typed steps equal the stored ones.
            object.__setattr__(self, "percent", 0)
            object.__setattr__(self, "interval", timedelta(0))
        elif not self.percent:
            object.__setattr__(self, "minimum_percent", 0)

    def __bool__(self) -> bool:
        return bool(self.percent or self.steps)


@dataclass(frozen=True, slots=True, kw_only=True)
class Progress(ProgressFields):
    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points_max + self.hundredths_max


@dataclass(frozen=True, slots=True, kw_only=True)
class Quiz(QuizFields):
    @property
    def next_question(self) -> int | None:
        """The index of the first question without an answer; None if the attempt is finished."""
        answered = {answer.question for answer in self.answers}
        places = (place for place in range(len(self.questions)) if place not in answered)
        return None if self.finished else next(places, None)

    @property
    def revisions(self) -> list[int]:
        """The revision of each question in the unfinished attempt."""
        found = [0] * len(self.questions)
        for each in (*self.answers, *self.drafts):
            found[each.question] = max(found[each.question], each.revision)
        return found

    def is_final(self, place: int) -> bool:
        """Whether the answer to the question cannot be replaced, because the right one follows it."""
        return self.practice and not self.questions[place].essay


@dataclass(frozen=True, slots=True, kw_only=True)
class QuizQuestion(QuizQuestionFields):
    @property
    def takes_text(self) -> bool:
        return self.essay or self.short_text

    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points + self.hundredths


@dataclass(frozen=True, slots=True, kw_only=True)
class RubricScore(RubricScoreFields):
    @classmethod
    def of(cls, criterion: str, earned: int) -> RubricScore:
        return cls(criterion=criterion, points=earned // 100, hundredths=earned % 100)

    @property
    def earned(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points + self.hundredths


@dataclass(frozen=True, slots=True)
class Session:
    token: str
    user: User
    cursor: str
    """For `watch`: the events since this login."""
    time_zone: str = ""
    """The course's time zone."""
    unseen_cursor: str = ""
    is_already_open: bool = False
    """Of a checked launch of the Mini App: the caller needs no new session."""

    @property
    def first_cursor(self) -> str:
        """Where a new chat begins. What it skipped would count as seen, and would not be mailed."""
        return self.unseen_cursor or self.cursor


@dataclass(frozen=True, slots=True, kw_only=True)
class Statistics(StatisticsFields):
    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points_max + self.hundredths_max


@dataclass(frozen=True, slots=True, kw_only=True)
class Team(TeamFields):
    @property
    def joined(self) -> tuple[TeamMember, ...]:
        return tuple(member for member in self.members if not member.invited)


@dataclass(frozen=True, slots=True, kw_only=True)
class TimeRequest(TimeRequestFields):
    @property
    def waits(self) -> bool:
        return self.state is TimeRequestState.WAITING


@dataclass(frozen=True, slots=True, kw_only=True)
class User(UserFields):
    @property
    def shown_role(self) -> str:
        return "assistant" if self.assistant else self.role

    @property
    def name(self) -> str:
        """The display name, with the user name if somebody else has the same one."""
        return self.distinct_name or self.display_name


@dataclass(frozen=True, slots=True, kw_only=True)
class ThreadPost(ThreadPostFields):
    details: Answer | None = None
    """For an answer in a private thread: its edits, and how the tutor has found it."""


@dataclass(frozen=True, slots=True, kw_only=True)
class TutorConversation:
    """What only a question to the tutor has. See the message Query in protos/lms/questions.proto."""

    rating: Rating | None = None
    ahead: int = 0
    continues: bool = False
    earlier: tuple[Turn, ...] = ()
    spelling_corrected: bool = False
    about_id: str = ""
    study_ids: tuple[str, ...] = ()
    explainable: bool = False
    explanation: Explanation | None = None

    @property
    def is_about_feedback(self) -> bool:
        """A question about feedback cannot be passed to the instructors."""
        return self.about_id.startswith("S")


@dataclass(frozen=True, slots=True, kw_only=True)
class Thread(ThreadFields):
    """A question and its replies.

    A private thread from an event, a receipt or `tutor_turn` has what was written in it, but not what the
    reader may do or has read. Read it with `get` if you need one of these fields, which keep their defaults:

    - of the thread: `title`, `audience`, `subject_id`, `unread`, `active_at`, `unanswered`, `pinned`,
      `merged_into`, `me_too`, `following`, `own_name`, `may_reply`, `needs_review`, `student_disabled`
    - of its posts: `anonymous`, `own`, `edited`, `endorsed`, `unread`, `reports`, `may_edit`
    """

    started_in_private: bool = False
    """It is neither a thread for the class nor an excerpt. The fields below are only set for such a thread,
    and it has its replies also in a list."""
    to_tutor: bool = False
    """The student has asked the tutor first."""
    tutor: TutorConversation = TutorConversation()
    awaits_answer: bool = False
    """From the tutor or the staff. `unanswered` counts only the staff."""
    is_private: bool = False
    """The question must stay out of the FAQ."""
    faq_wording: str = ""
    """The question in the FAQ, if an instructor has reworded it."""
    student: str = ""
    """The username of the student, if this is a personal message."""
    student_name: str = ""

    @property
    def question(self) -> ThreadPost:
        """The first post."""
        return self.posts[0]

    @property
    def answers(self) -> list[ThreadPost]:
        """The replies of the staff and the tutor."""
        return [each for each in self.posts[1:] if each.by_staff or each.by_tutor]

    @property
    def follow_ups(self) -> list[ThreadPost]:
        """The replies of students. One without a text has passed the question to the instructors."""
        return [each for each in self.posts[1:] if not (each.by_staff or each.by_tutor)]

    @property
    def answer_details(self) -> list[Answer]:
        return [each.details for each in self.posts if each.details]

    @property
    def tutor_answer(self) -> Answer | None:
        return next((each.details for each in self.posts if each.by_tutor), None)

    @property
    def naming_text(self) -> str:
        """The text by whose beginning replies name the thread."""
        return self.question.text if self.started_in_private else self.title

    @property
    def label(self) -> str:
        return item_label(self.id, self.naming_text)

    @property
    def public_question(self) -> str:
        """The question that the FAQ would get."""
        return self.faq_wording or self.question.text

    @property
    def asker_name(self) -> str:
        """The name or the pseudonym of the thread's student."""
        return self.student_name or self.question.author

    @property
    def is_personal(self) -> bool:
        return bool(self.student)

    @property
    def is_staff_message(self) -> bool:
        """Whether staff have begun it with one student."""
        return self.started_in_private and self.question.by_staff

    @property
    def with_instructors(self) -> bool:
        """False for a question that was only put to the tutor."""
        return not self.to_tutor or bool(self.follow_ups)

    @property
    def all_files(self) -> list[File]:
        """In the order of their numbers in /questions."""
        posts = [self.question, *self.follow_ups, *self.answers] if self.started_in_private else self.posts
        return [file for post in posts for file in post.files]

    def started_after(self, moment: datetime) -> bool:
        return self.question.posted_at is not None and self.question.posted_at > moment

    def preview_of(self, answer: ThreadPost) -> str:
        """An instructor can send the tutor's answer as their own. Only the original has the marks."""
        original = self.tutor_answer
        return original.preview if original and original.text.split() == answer.text.split() else answer.text

    @property
    def can_be_withdrawn(self) -> bool:
        if self.time_request is not None:
            return self.time_request.waits
        return self._lacks_staff_answer and not self.closed

    @property
    def is_withdrawn(self) -> bool:
        """Whether a private thread was closed before the staff answered."""
        if self.time_request is not None:
            return self.time_request.state is TimeRequestState.WITHDRAWN
        return self._lacks_staff_answer and self.closed

    @property
    def _lacks_staff_answer(self) -> bool:
        if self.is_staff_message or not (self.started_in_private and self.with_instructors):
            return False
        return not (self.answered_by_staff or any(each.endorsed_by for each in self.answer_details))
