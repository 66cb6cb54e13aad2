"""Sections of the class, their due dates and their announcements. A section is known by its name."""

from peewee import (
    AutoField,
    BigIntegerField,
    BooleanField,
    CompositeKey,
    Expression,
    ForeignKeyField,
    IntegerField,
    TextField,
    fn,
)

from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.course import Announcement
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, impersonal


class SectionMember(BaseModel):
    """A student of a section, or an assistant or instructor who looks after it."""

    past_term = IntegerField(default=0)
    """The number of the CourseTerm. 0 for the current one."""
    section = impersonal(TextField())
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str

    class Meta:
        since = 8
        primary_key = CompositeKey("past_term", "section", "user")
        personal = Owned("user", Fate.KEPT)


class FormerEnrolment(BaseModel):
    """A student's place in the class until a change."""

    number = AutoField()
    past_term = IntegerField(default=0)
    student = ForeignKeyField(User, column_name="student")
    until_ms = PastTimeField()
    enrolled = BooleanField()
    """False until the student joins, or returns from a past term."""
    disabled = BooleanField()
    sections = impersonal(TextField())
    """With commas, which no section's name has."""

    class Meta:
        since = 14
        personal = Owned("student", Fate.DELETED)


class SectionDue(BaseModel):
    """A section's due date, which applies as long as it is later than that of the assignment."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    section = impersonal(TextField())
    due_ms = BigIntegerField()
    cutoff_ms = BigIntegerField(null=True)
    set_ms = PastTimeField()

    class Meta:
        since = 8
        primary_key = CompositeKey("assignment", "section")


class AnnouncementSection(BaseModel):
    """An announcement without such a row or a recipient is for the whole class."""

    announcement = ForeignKeyField(Announcement, column_name="announcement")
    announcement_id: int
    section = impersonal(TextField())

    class Meta:
        since = 8
        primary_key = CompositeKey("announcement", "section")


class AnnouncementRecipient(BaseModel):
    """Among the students, only these can read the announcement. It has no sections then."""

    announcement = ForeignKeyField(Announcement, column_name="announcement")
    announcement_id: int
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str

    class Meta:
        since = 11
        primary_key = CompositeKey("announcement", "user")
        # Without its last row, the announcement would be for the whole class.
        personal = Owned("user", Fate.KEPT)


def is_for_class() -> Expression:
    """A condition on Announcement: it is published, and limited neither to sections nor to some students."""
    for_sections = AnnouncementSection.select(AnnouncementSection.announcement)
    for_some = AnnouncementRecipient.select().where(AnnouncementRecipient.announcement == Announcement.number)
    is_limited = Announcement.number.in_(for_sections) | fn.EXISTS(for_some)
    condition: Expression = ~Announcement.unpublished & ~is_limited
    return condition
