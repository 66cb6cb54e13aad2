"""Autograders, their test runs and trials, and the runners. Claims are not stored."""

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

from protos.lms_pb2 import AutograderSettings, TestReport
from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import SHARED, Fate, OnRestore, Owned, impersonal, secret, written


class Autograder(BaseModel):
    """The tests of an assignment."""

    assignment = ForeignKeyField(Assignment, column_name="assignment", primary_key=True)
    assignment_id: int
    tests = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="tests_id")
    tests_id: str
    environment = impersonal(TextField())
    content = written(BlobField(), AutograderSettings)
    has_setup_script = BooleanField()
    version = BigIntegerField()
    """The log index of the last change that can lead to other results."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    proven = BooleanField(default=False)
    """A run or an instructor has vouched for this version. Until then, lost points may be its own fault."""
    tried_score = BigIntegerField(default=0)
    """The maximum of these tests in a trial that has passed them all, in millionths; 0 without one."""
    alerts = IntegerField(default=0)
    """A bit for each kind of problem of which the instructors were notified."""
    alerted_ms = PastTimeField(default=0)
    rerun_ms = PastTimeField(default=0)
    """When the latest rerun started; 0 if there was none."""
    rerun_by = ForeignKeyField(User, column_name="rerun_by", null=True)
    """Who waits for the end of the rerun."""
    rerun_by_id: str | None
    exercise = since(11, impersonal(BlobField(default=b"")))
    """The serialized Exercise of the settings, if they have one."""
    failed_checks = since(11, IntegerField(default=0))
    """Bit n is set if the SetupCheck n has failed and no instructor has accepted that."""

    @property
    def settings(self) -> AutograderSettings:
        return _settings(self)

    class Meta:
        since = 10
        personal = SHARED


class SubmissionRun(BaseModel):
    """The test run of a submission. The members of a team have a row each, and get their result together."""

    submission = ForeignKeyField(Submission, column_name="submission", primary_key=True)
    submission_id: int
    ticket = BigIntegerField(default=0, index=True)
    """The log index at which it was queued, which its result must name. 0: it is not in the queue."""
    slot_ms = PastTimeField(default=0)
    """From when it counts as one of the runs of a day."""
    deferred = BooleanField(default=False)
    """It waits until `slot_ms`."""
    delayed = BooleanField(default=False)
    """It waits for a runner, and that was reported."""
    failures = IntegerField(default=0)
    """How often in a row a runner has failed."""
    retry_ms = PastTimeField(default=0)
    """It waits until then. After a reset of the time, nothing waits for this or for `slot_ms`."""
    failure = written(BlobField(default=b""), TestReport)
    """The report of the failure that keeps it from a new result."""
    report = written(BlobField(default=b""), TestReport)
    """The newest result. The following columns belong to it."""
    finished_ms = PastTimeField(default=0)
    version = BigIntegerField(default=0)
    """That of the Autograder."""
    score = BigIntegerField(null=True)
    """In millionths. Null if a limit has stopped the run before there was a score."""
    max_score = BigIntegerField(default=0)
    is_whole = BooleanField(default=False)
    """No test can be missing from `max_score`."""
    earned = IntegerField(null=True)
    """The points from the tests, in hundredths."""
    points = IntegerField(default=0)
    """The points of which `earned` is a share."""
    in_rerun = BooleanField(default=False)
    """It is part of the latest rerun."""
    earned_before = IntegerField(null=True)
    """`earned` when that rerun started."""

    class Meta:
        since = 10
        # The export has what the student may see instead.
        personal = Owned("submission", Fate.DELETED, exported=False)


class Trial(BaseModel):
    """A run of tests on an instructor's solution."""

    number = AutoField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    assignment = ForeignKeyField(Assignment, column_name="assignment", null=True)
    assignment_id: int | None
    tests = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="tests_id")
    tests_id: str
    environment = impersonal(TextField())
    content = written(BlobField(), AutograderSettings)
    has_setup_script = BooleanField()
    points = IntegerField()
    """The points that the tests can give; 0 for the report's maximum."""
    started_ms = PastTimeField()
    ticket = BigIntegerField(index=True)
    """As in SubmissionRun. The same is true of `failures`."""
    failures = IntegerField(default=0)
    report = written(BlobField(default=b""), TestReport)
    exercise = since(11, impersonal(BlobField(default=b"")))
    setup_check = since(11, IntegerField(default=0))
    """A SetupCheck, if the nodes have started the trial."""

    @property
    def settings(self) -> AutograderSettings:
        return _settings(self)

    class Meta:
        since = 10
        # It has the course's secrets, and says nothing about its author.
        personal = Owned("author", Fate.DELETED, exported=False)


class TrialFile(BaseModel):
    trial = ForeignKeyField(Trial, column_name="trial")
    trial_id: int
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    media_type = impersonal(TextField())

    class Meta:
        since = 10
        primary_key = CompositeKey("trial", "place")
        personal = Owned("trial", Fate.DELETED, exported=False)


class Runner(BaseModel):
    name = impersonal(TextField(primary_key=True))
    token_sha256 = secret(BlobField(unique=True), OnRestore.ROW_DELETED)

    class Meta:
        since = 10


class RunnerEnvironment(BaseModel):
    """An environment that a runner has named."""

    runner = impersonal(TextField())
    name = impersonal(TextField())
    description = impersonal(TextField())
    modules = since(15, impersonal(TextField(default="")))
    """The Python modules besides the standard library, separated by spaces."""

    class Meta:
        since = 10
        primary_key = CompositeKey("runner", "name")


def _settings(row: Autograder | Trial) -> AutograderSettings:
    """An erasure changes texts that look like a person's name or number, but not these columns."""
    settings = AutograderSettings.FromString(row.content)
    settings.tests.sha256, settings.environment = row.tests_id, row.environment
    if row.exercise:
        settings.exercise.ParseFromString(row.exercise)
    return settings
