"""The connection to the university's LMS, which LTI calls the platform."""

from peewee import (
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import SHARED, Fate, OnRestore, Owned, impersonal, secret, written


class LtiPlatform(BaseModel):
    """At most one row. lms.v1.LtiPlatform describes the columns."""

    issuer = impersonal(TextField(primary_key=True))
    client_id = impersonal(TextField())
    authorization_url = impersonal(TextField())
    token_url = impersonal(TextField())
    keys_url = impersonal(TextField())
    audience = impersonal(TextField())

    class Meta:
        since = 15


class LtiRegistration(BaseModel):
    """The code with which a platform may register. At most one row."""

    code_sha256 = secret(BlobField(primary_key=True), OnRestore.ROW_DELETED)
    expires_ms = BigIntegerField()

    class Meta:
        since = 15


class LtiCourse(BaseModel):
    """A course of the platform. Each term has at most one row."""

    number = BigIntegerField(primary_key=True)
    """The log index of the launch that offered it."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """The administrator who made that launch."""
    is_connected = BooleanField(default=False)
    """False until the author has confirmed it."""
    title = written(TextField())
    deployment_id = impersonal(TextField())
    context_id = impersonal(TextField())
    members_url = impersonal(TextField())
    """Empty without Names and Roles. The latest launch by an instructor sets this and the next column."""
    line_items_url = impersonal(TextField())
    """Empty if the platform lets the tool add no columns to its gradebook."""
    past_term = IntegerField(default=0)

    class Meta:
        since = 15
        personal = SHARED


class LtiAccount(BaseModel):
    """Links a user to their account at the platform."""

    subject = impersonal(TextField(primary_key=True))
    """The platform's id of the user."""
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id", unique=True)
    user_id: str
    issuer = impersonal(TextField())
    by_session = BooleanField(default=False)
    """Only a session of the user has linked it, and no identifier."""
    is_revoked = BooleanField(default=False)
    """Grades are still sent, but the next launch must prove again whose account it is."""
    listed_in = BigIntegerField(default=0)
    """The number of the LtiCourse whose members have last included the user."""
    is_dropped = BooleanField(default=False)
    """The user was disabled because the platform no longer listed them."""

    class Meta:
        since = 15
        personal = Owned("user", Fate.DELETED)


class LtiExchange(BaseModel):
    """The state of the exchange with a term's course."""

    past_term = IntegerField(primary_key=True)
    grades = IntegerField(default=0)
    """lms.v1.LtiGrades."""
    timestamp_ms = BigIntegerField(default=0)
    """Scores are sent with this time. It rises with each change of them."""
    grades_problem = impersonal(BlobField(default=b""))
    """This and the next column have a serialized lms.v1.Text, or are empty."""
    roster_problem = impersonal(BlobField(default=b""))

    class Meta:
        since = 15


class LtiScore(BaseModel):
    """What a cell of the platform's gradebook should have. It is stored before it is sent."""

    past_term = IntegerField()
    resource_id = impersonal(TextField())
    """The id of the assignment, or "total"."""
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    score = BigIntegerField()
    maximum = BigIntegerField()
    """Both are in hundredths. With a maximum of 0, the cell is cleared."""
    is_excused = BooleanField()
    receipt = impersonal(TextField())
    """A digest of the column and the subject for which the platform has accepted it. Empty until then."""
    refusal = IntegerField()
    """The HTTP status with which the platform has last refused it, or 0."""

    class Meta:
        since = 15
        personal = Owned("student", Fate.DELETED)
        primary_key = CompositeKey("past_term", "resource_id", "student")


class LtiKey(BaseModel):
    """The private key with which the nodes sign their requests to the platform."""

    secret_id = impersonal(TextField(primary_key=True))
    """Identifies the cluster's secret. Another secret gets another key."""
    encrypted = secret(BlobField(), OnRestore.KEPT)
    """PEM. Its password is derived from the cluster's secret, which is in no log and no backup."""

    class Meta:
        since = 15
