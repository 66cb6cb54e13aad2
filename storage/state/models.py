"""The tables of classroom.db, as Peewee models. Handed-in work and grade versions never change.

Only `Query.asker` contains who asked a question; no view shows it.
"""

from __future__ import annotations

from collections.abc import Sequence

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)
from playhouse.sqlite_ext import FTS5Model, RowIDField, SearchField

from storage.state.connection import BaseModel, current_database

OPERATOR = "(operator)"
"""The author of what was done with the cluster's secret. No username contains parentheses."""


class UsernameField(TextField):
    """A username without a foreign key, because the column has other values as well. It changes when the user
    is renamed."""


class User(BaseModel):
    username = TextField(primary_key=True)
    display_name = TextField()
    role = IntegerField()
    """lms.v1.Role."""
    password_hash = TextField()
    """Argon2id in PHC format. Empty if the person has only signed in with links."""
    created_ms = BigIntegerField()
    disabled = BooleanField(default=False)
    sourced_id = TextField(default="")
    """The person's id in the school's information system."""
    teaching_since = BigIntegerField(default=0)
    """For an administrator who became an instructor as well: the log index of that change. The role is then
    that of an instructor. 0 for users with one role."""
    left_term = IntegerField(default=0)
    """For a student who is no longer in the class: the last term in which they were. 0 for everybody else."""


class FormerUsername(BaseModel):
    """An earlier username. It stays reserved, so that old files and notes never refer to somebody else."""

    name = TextField(primary_key=True)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str

    class Meta:
        table_name = "former_username"


class Session(BaseModel):
    """A session is valid as long as its row exists. Logging out deletes it."""

    token_sha256 = BlobField(primary_key=True)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    started_ms = BigIntegerField()


class CourseGroup(BaseModel):
    """A group chat that was linked to the course. It is a User without a password, and linked as long as it
    has a Session."""

    number = AutoField()
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """Who linked it."""

    class Meta:
        table_name = "course_group"


class LinkCode(BaseModel):
    """A one-time sign-in code. Each person has at most one; it is deleted when it is used."""

    code_sha256 = BlobField(primary_key=True)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    expires_ms = BigIntegerField()

    class Meta:
        table_name = "link_code"


class Audit(BaseModel):
    """Each log entry writes at most one record."""

    log_index = BigIntegerField(primary_key=True)
    term = BigIntegerField()
    username = UsernameField()
    """Empty if it would reveal who asked a question. OPERATOR for operators."""
    deed = TextField()
    object = TextField()
    """The id of an item, or a username."""
    detail = TextField()
    time_ms = BigIntegerField()


class Chunk(BaseModel):
    sha256 = BlobField(primary_key=True)
    data = BlobField()


class StoredFile(BaseModel):
    """Exists only if all chunks of the file are stored."""

    sha256 = TextField(primary_key=True)
    size = BigIntegerField()

    class Meta:
        table_name = "stored_file"


class FileChunk(BaseModel):
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id", backref="chunks")
    file_id: str
    place = IntegerField()
    """Counts from 0."""
    chunk = ForeignKeyField(Chunk, column_name="chunk_sha256", object_id_name="chunk_id")
    chunk_id: bytes

    class Meta:
        table_name = "file_chunk"
        primary_key = CompositeKey("file", "place")


class FileOwner(BaseModel):
    """Who uploaded a file. Only they may attach it."""

    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str

    class Meta:
        table_name = "file_owner"
        primary_key = CompositeKey("file", "user")


class Material(BaseModel):
    number = AutoField()
    title = TextField()
    topic = TextField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    file_name = TextField()
    media_type = TextField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    passages = IntegerField()
    """The number of passages."""
    published_ms = BigIntegerField()
    unquotable = BooleanField(default=False)
    """The tutor may not use this material, nor any other with the same file."""
    withdrawn = BooleanField(default=False)
    """Only instructors still see it."""
    version = IntegerField(default=1)
    """Earlier versions are in MaterialVersion."""
    only_term = IntegerField(default=0)
    """The number of the past CourseTerm to which the material belongs. 0 for those of the whole course."""
    extraction = IntegerField(default=1)
    """The newest version of the text extraction that has read the file."""
    after_term = IntegerField(default=0)
    """The number of the last CourseTerm that had ended when this version was published; 0 if none had."""


class MaterialVersion(BaseModel):
    """An earlier version of a material. The current one is in Material and MaterialText."""

    material = ForeignKeyField(Material, column_name="material")
    material_id: int
    version = IntegerField()
    title = TextField()
    topic = TextField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    file_name = TextField()
    media_type = TextField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    published_ms = BigIntegerField()
    unquotable = BooleanField()
    text = TextField()

    class Meta:
        table_name = "material_version"
        primary_key = CompositeKey("material", "version")


class MaterialText(BaseModel):
    """A separate table, because lists of materials do not need the text."""

    material = ForeignKeyField(Material, column_name="material", primary_key=True)
    material_id: int
    text = TextField()

    class Meta:
        table_name = "material_text"


class Passage(BaseModel):
    """`text` is the part of the material's text that starts at `offset`, in characters."""

    number = AutoField()
    material = ForeignKeyField(Material, column_name="material")
    material_id: int
    place = TextField()
    heading = TextField()
    offset = IntegerField()
    text = TextField()


class PassageIndex(FTS5Model):  # type: ignore[misc]
    """Full-text index of Passage; `rowid` is the passage's number."""

    rowid = RowIDField()
    heading = SearchField()
    text = SearchField()

    class Meta:
        database = current_database
        table_name = "passage_index"


class Reading(BaseModel):
    material = ForeignKeyField(Material, column_name="material")
    material_id: int
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    read_ms = BigIntegerField()

    class Meta:
        primary_key = CompositeKey("user", "material")


class CourseTerm(BaseModel):
    """There are none before the first `start_term`, then the past ones and the current one."""

    number = AutoField()
    name = TextField()
    """Empty for a first term without a name."""
    starts_ms = BigIntegerField()
    """0 for the first term."""
    ended_ms = BigIntegerField(null=True)
    """Null for the current term."""

    class Meta:
        table_name = "course_term"


class TermStudent(BaseModel):
    """A student who was in the class when the term ended."""

    term = ForeignKeyField(CourseTerm, column_name="term")
    term_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str

    class Meta:
        table_name = "term_student"
        primary_key = CompositeKey("term", "student")


class Announcement(BaseModel):
    number = AutoField()
    text = TextField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    announced_ms = BigIntegerField()
    past_term = IntegerField(default=0)
    """The number of the CourseTerm. 0 for the current one."""


class Tutoring(BaseModel):
    """How the tutor may answer. One row, or none as long as nobody has changed the default."""

    id = IntegerField(primary_key=True)
    policy = IntegerField()
    """lms.v1.TutorPolicy."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    set_ms = BigIntegerField()


class Assignment(BaseModel):
    number = AutoField()
    title = TextField()
    instructions = TextField()
    points = IntegerField()
    due_ms = BigIntegerField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    created_ms = BigIntegerField()
    opens_ms = BigIntegerField(null=True)
    cutoff_ms = BigIntegerField(null=True)
    attempts_max = IntegerField(default=0)
    """0 means unlimited."""
    late_percent = IntegerField(default=0)
    """Deducted for each started interval, as a share of the maximum points. 0 means no late penalty."""
    late_interval_ms = BigIntegerField(default=0)
    late_minimum_percent = IntegerField(default=0)
    announced_ms = BigIntegerField(null=True)
    """When students were notified, also of a new due date. Null until the assignment first opens."""
    withdrawn_ms = BigIntegerField(null=True)
    past_term = IntegerField(default=0)
    """The number of the CourseTerm. 0 for the current one."""
    team_max = IntegerField(default=0)
    """Students can form teams of up to this size. 0 or 1: they cannot."""
    hundredths = IntegerField(default=0)
    """In addition to `points`. Only a quiz has them."""

    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points + self.hundredths


class AssignmentVersion(BaseModel):
    """An earlier version of an assignment. The newest one is in the table `assignment`."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    version = IntegerField()
    """From 0 for each assignment."""
    content = BlobField()
    """A serialized NewAssignment."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """Of the next version."""
    replaced_ms = BigIntegerField()
    """When the next version replaced it."""
    log_index = BigIntegerField()
    """Of the next version."""

    class Meta:
        table_name = "assignment_version"
        primary_key = CompositeKey("assignment", "version")


class AssignmentVersionFile(BaseModel):
    """Keeps the files of an earlier version."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    version = IntegerField()
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str

    class Meta:
        table_name = "assignment_version_file"
        primary_key = CompositeKey("assignment", "version", "place")


class RubricLine(BaseModel):
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    place = IntegerField()
    criterion = TextField()
    points = IntegerField()

    class Meta:
        table_name = "rubric_line"
        primary_key = CompositeKey("assignment", "place")


class AssignmentFile(BaseModel):
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = TextField()
    media_type = TextField()

    class Meta:
        table_name = "assignment_file"
        primary_key = CompositeKey("assignment", "place")


class Quiz(BaseModel):
    """The questions of an assignment that is a quiz."""

    assignment = ForeignKeyField(Assignment, column_name="assignment", primary_key=True)
    assignment_id: int
    content = BlobField()
    """A serialized NewQuiz."""


class Extension(BaseModel):
    """The newest extension of a student for an assignment applies."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    due_ms = BigIntegerField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    granted_ms = BigIntegerField()


class ExtraAttempt(BaseModel):
    """The newest one of a student for an assignment applies."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    attempts_max = IntegerField()
    """For this student, if it is more than that of the assignment."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    allowed_ms = BigIntegerField()

    class Meta:
        table_name = "extra_attempt"


class Reminder(BaseModel):
    """A reminder that was sent: to everybody, or to one student with an extension."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = UsernameField()
    """Empty for everybody without an extension."""
    due_ms = BigIntegerField()
    """The due date in the reminder."""
    reminded_ms = BigIntegerField()

    class Meta:
        primary_key = CompositeKey("assignment", "student", "due_ms")


class Submission(BaseModel):
    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    attempt = IntegerField()
    """From 1 for each student and assignment. 0 if an instructor has recorded the submission, to grade oral
    work, work on paper or missing work. Negative for held work, which arrived after the cut-off."""
    text = TextField()
    late = BooleanField()
    submitted_ms = BigIntegerField()
    """The time by which lateness is judged. 0 for a recorded submission, which is never late."""
    team_submission = ForeignKeyField("self", column_name="team_submission", null=True)
    """For a member of a team: the submission of the member who handed in. Null for that submission itself."""
    team_submission_id: int | None
    sent_ms = BigIntegerField(default=0)
    """When the student's client says that the work was sent; 0 if it says nothing."""
    arrived_ms = BigIntegerField(default=0)
    """If an instructor has accepted `sent_ms`: when the work arrived. Otherwise 0."""

    @property
    def is_held(self) -> bool:
        return bool(self.attempt < 0)


class Team(BaseModel):
    """Rows are never deleted, so that an invitation never leads to another team."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    fixed = BooleanField()
    """Set by an instructor: students cannot change it."""


class TeamMember(BaseModel):
    """A student has joined at most one team for each assignment."""

    team = ForeignKeyField(Team, column_name="team")
    team_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    joined = BooleanField()
    """False for somebody who is invited."""
    since_ms = BigIntegerField()
    """The time of the invitation, or when an instructor set the team."""

    class Meta:
        table_name = "team_member"
        primary_key = CompositeKey("team", "student")


class QuizAnswer(BaseModel):
    """A student's answer to one question of a quiz."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    question = IntegerField()
    """Its index, from 0."""
    answer = TextField()
    """The indexes of the choices, separated by commas, or a number."""
    answered_ms = BigIntegerField()
    submission = ForeignKeyField(Submission, column_name="submission", null=True)
    submission_id: int | None
    """None until the attempt is finished."""

    class Meta:
        table_name = "quiz_answer"


class SubmissionFile(BaseModel):
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = TextField()
    media_type = TextField()

    class Meta:
        table_name = "submission_file"
        primary_key = CompositeKey("submission", "place")


class SubmissionReceipt(BaseModel):
    """Where a submission is in the log, and a hash of its complete content."""

    submission = ForeignKeyField(Submission, column_name="submission", primary_key=True)
    submission_id: int
    sha256 = TextField()
    log_index = BigIntegerField()
    term = BigIntegerField()

    class Meta:
        table_name = "submission_receipt"


class GradeVersion(BaseModel):
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    points = IntegerField()
    """Whole points; `hundredths` has the rest."""
    feedback = TextField()
    grader = ForeignKeyField(User, column_name="grader")
    grader_id: str
    graded_ms = BigIntegerField()
    released_ms = BigIntegerField(null=True)
    """Null for a draft. Set once, when the grade is released."""
    deducted_hundredths = IntegerField(default=0)
    """The late penalty that was applied, in hundredths of a point."""
    late_percent = IntegerField(default=0)
    """The late penalty by the policy, as a share of the maximum points."""
    hundredths = IntegerField(default=0)
    """0 to 99."""
    excused = BooleanField(default=False)
    """There are no points."""

    @property
    def earned(self) -> int:
        """Before the late penalty, in hundredths of a point."""
        return 100 * self.points + self.hundredths

    @property
    def score(self) -> int:
        """After the late penalty, in hundredths of a point."""
        return self.earned - self.deducted_hundredths

    class Meta:
        table_name = "grade_version"
        primary_key = CompositeKey("submission", "version")


class RubricScore(BaseModel):
    """`place` is that of the rubric line."""

    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    place = IntegerField()
    points = IntegerField()
    hundredths = IntegerField(default=0)
    """As in GradeVersion."""

    class Meta:
        table_name = "rubric_score"
        primary_key = CompositeKey("submission", "version", "place")


class GradeWeights(BaseModel):
    """A definition of the course total. The newest one of a term applies."""

    number = AutoField()
    content = BlobField()
    """A serialized NewGradeWeights. Without groups, there is no course total."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    set_ms = BigIntegerField()
    past_term = IntegerField(default=0)
    """As in Assignment."""
    reviewed = BooleanField(default=False)
    """False for a definition of an earlier release, until instructors were told which totals have changed."""

    class Meta:
        table_name = "grade_weights"


class FeedbackFile(BaseModel):
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = TextField()
    media_type = TextField()

    class Meta:
        table_name = "feedback_file"
        primary_key = CompositeKey("submission", "version", "place")


class Regrade(BaseModel):
    """A request to review a grade. A student has at most one open request for each assignment."""

    number = AutoField()
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    resolved = BooleanField()
    requested_ms = BigIntegerField()


class RegradeMessage(BaseModel):
    regrade = ForeignKeyField(Regrade, column_name="regrade")
    regrade_id: int
    place = IntegerField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    text = TextField()
    written_ms = BigIntegerField()

    class Meta:
        table_name = "regrade_message"
        primary_key = CompositeKey("regrade", "place")


class Query(BaseModel):
    number = AutoField()
    asker = ForeignKeyField(User, column_name="asker")
    asker_id: str
    text = TextField()
    recipient = IntegerField()
    """lms.v1.Recipient."""
    answered = BooleanField()
    """Set by the first answer."""
    delay_reported = BooleanField()
    """Set when the asker has been notified that the tutor is unavailable."""
    asked_ms = BigIntegerField()
    private = BooleanField(default=False)
    """Not shown to classmates, not even anonymously."""
    resolved = BooleanField(default=False)
    past_term = IntegerField(default=0)
    """The number of the CourseTerm. 0 for the current one."""
    wording = TextField(default="")
    """The question in the FAQ, if an instructor has reworded it."""
    dismissed = BooleanField(default=False)
    """An instructor has decided that it is no gap in the materials."""
    after_term = IntegerField(default=0)
    """As in Material."""


class TextVersion(BaseModel):
    """An earlier text of an announcement, of an instructor's answer, or of a question in the FAQ."""

    item_id = TextField()
    """Such as N1 or Q1."""
    answer = IntegerField()
    """The answer's place in the query. -1 for the text of the item itself."""
    version = IntegerField()
    """From 0 for each text."""
    text = TextField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """Of the next version."""
    replaced_ms = BigIntegerField()
    """When the next version replaced it."""

    class Meta:
        table_name = "text_version"
        primary_key = CompositeKey("item_id", "answer", "version")


class FollowUp(BaseModel):
    """Text that the asker added later."""

    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the query."""
    after_answers = IntegerField()
    """The number of answers before it."""
    text = TextField()
    asked_ms = BigIntegerField()

    class Meta:
        table_name = "follow_up"
        primary_key = CompositeKey("query", "place")


class Answer(BaseModel):
    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the query."""
    text = TextField()
    author = ForeignKeyField(User, column_name="author", null=True)
    author_id: str | None
    """None for the tutor."""
    model = TextField()
    abstained = BooleanField()
    generated = BooleanField()
    answered_ms = BigIntegerField()
    correction = BooleanField(default=False)
    """An instructor's correction of the tutor's answer."""
    hint = BooleanField(default=False)
    """Points to the relevant materials without quoting them."""
    outdated = IntegerField(default=0)
    """lms.v1.Outdated: why the answer is outdated. 0 if it is not."""

    class Meta:
        primary_key = CompositeKey("query", "place")


class AnswerCitation(BaseModel):
    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    answer_place = IntegerField()
    place = IntegerField()
    material_id = TextField()
    material_title = TextField()
    material_place = TextField()
    quote = TextField()
    heading = TextField(default="")
    quote_start = BigIntegerField(default=0)
    """In characters, from the start of the material's text."""
    quote_end = BigIntegerField(default=0)

    class Meta:
        table_name = "answer_citation"
        primary_key = CompositeKey("query", "answer_place", "place")


class AnswerPart(BaseModel):
    """The tutor's answer to one of several questions in a message."""

    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the tutor's answer."""
    question = TextField()
    abstained = BooleanField()
    hint = BooleanField()
    short_answer = TextField()
    citation_count = IntegerField()
    """Its citations follow those of the part before."""

    class Meta:
        table_name = "answer_part"
        primary_key = CompositeKey("query", "place")


class Endorsement(BaseModel):
    """An instructor's approval of the tutor's answer. The first one counts."""

    query = ForeignKeyField(Query, column_name="query", primary_key=True)
    query_id: int
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    endorsed_ms = BigIntegerField()


class AnswerRating(BaseModel):
    """The asker's rating of the tutor's answer. The newest one counts."""

    query = ForeignKeyField(Query, column_name="query", primary_key=True)
    query_id: int
    rating = IntegerField()
    """lms.v1.Rating."""
    rated_ms = BigIntegerField()
    doubted = BooleanField()
    """Set when the answer was first rated as wrong, and the instructors were notified."""

    class Meta:
        table_name = "answer_rating"


class KnownAnswer(BaseModel):
    """A question with an answer that an instructor published, endorsed or corrected. Everybody can see it,
    and the tutor uses it for later questions. It does not contain who asked."""

    query = ForeignKeyField(Query, column_name="query", primary_key=True)
    query_id: int
    question = TextField()
    answer = TextField()
    answer_place = IntegerField()
    published = BooleanField()
    """False if the answer was only reviewed, and not published in the FAQ."""
    known_ms = BigIntegerField()

    class Meta:
        table_name = "known_answer"


class KnownAnswerIndex(FTS5Model):  # type: ignore[misc]
    """Full-text index of KnownAnswer; `rowid` is the query's number."""

    rowid = RowIDField()
    question = SearchField()
    answer = SearchField()

    class Meta:
        database = current_database
        table_name = "known_answer_index"


class Applied(BaseModel):
    """One row: how far the log has been applied."""

    id = IntegerField(primary_key=True)
    log_index = BigIntegerField()
    time_ms = BigIntegerField()
    """The newest time of any applied command. Time never runs backward."""
    chain = BlobField()
    """The history hash, over every entry and its response."""
    term = BigIntegerField()
    """Of the entry at `log_index`."""
    membership = BlobField()
    """In force at `log_index`, encoded."""


class ChainCheckpoint(BaseModel):
    """Earlier values of `Applied.chain`."""

    log_index = BigIntegerField(primary_key=True)
    chain = BlobField()

    class Meta:
        table_name = "chain_checkpoint"


class StoredOutcome(BaseModel):
    """The outcome of a request, for when it is repeated."""

    request_id = TextField()
    username = UsernameField()
    """Empty for commands of the cluster itself."""
    fingerprint = BlobField()
    """Hash of the request. It distinguishes a repetition from another request with the same id."""
    log_index = BigIntegerField(index=True)
    outcome = BlobField()
    """A serialized Outcome."""

    class Meta:
        table_name = "stored_outcome"
        primary_key = CompositeKey("request_id", "username")


class Event(BaseModel):
    """A notification. Its recipients are decided when it is created."""

    log_index = BigIntegerField()
    place = IntegerField()
    """From 0 within the log entry."""
    kind = IntegerField()
    """lms.v1.EventKind."""
    item_id = TextField()
    audience = IntegerField()
    """storage.state.events.Audience."""
    username = UsernameField()
    """The recipient for Audience.PERSON; otherwise the person who caused the event and is not notified."""
    time_ms = BigIntegerField()

    class Meta:
        primary_key = CompositeKey("log_index", "place")


REPLICATED: Sequence[type[BaseModel]] = (
    Applied,
    StoredOutcome,
    Event,
    User,
    Session,
    Chunk,
    StoredFile,
    FileChunk,
    FileOwner,
    Material,
    MaterialText,
    Passage,
    Reading,
    Announcement,
    Assignment,
    Submission,
    SubmissionFile,
    GradeVersion,
    Query,
    Answer,
    AnswerCitation,
    LinkCode,
    Audit,
    RubricLine,
    AssignmentFile,
    Extension,
    Reminder,
    SubmissionReceipt,
    RubricScore,
    FeedbackFile,
    Regrade,
    RegradeMessage,
    FollowUp,
    Endorsement,
    AnswerRating,
    KnownAnswer,
    Tutoring,
    AssignmentVersion,
    AssignmentVersionFile,
    MaterialVersion,
    CourseTerm,
    TermStudent,
    Quiz,
    QuizAnswer,
    Team,
    TeamMember,
    ExtraAttempt,
    FormerUsername,
    TextVersion,
    GradeWeights,
    CourseGroup,
    AnswerPart,
)
"""The tables in `state_hash`, in this order. ChainCheckpoint and the full-text indexes are left out: they are
derived."""
