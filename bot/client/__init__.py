"""The client of the classroom: one module per domain."""

from bot.client.announcements import Announcement, AnnouncementCalls
from bot.client.cluster import ClusterCalls, NodeStatus, SavedBackup, TutorWriter
from bot.client.connection import PAGE_SIZE
from bot.client.course_total import (
    CorrectedTotals,
    CourseTotal,
    CourseTotalCalls,
    GradeGroup,
    GradeWeights,
    GroupTotal,
    weights_change,
)
from bot.client.coursework import (
    UPLOAD_BYTES_MAX,
    Assignment,
    AssignmentChange,
    AssignmentContent,
    AssignmentEffects,
    AssignmentRules,
    ChangedAssignment,
    CourseworkCalls,
    EarlierFile,
    Extension,
    ExtraAttempts,
    Lateness,
    LatePolicy,
    Material,
    Progress,
    RubricLine,
    Submission,
    assignment_change,
)
from bot.client.events import Event, EventCalls
from bot.client.grading import (
    Grade,
    GradeImportOutcome,
    GradingCalls,
    ImportedChange,
    ImportedGrade,
    Regrade,
    RegradeMessage,
    RubricScore,
    Statistics,
    staged_import,
)
from bot.client.invitations import (
    Admission,
    Decisions,
    Invitation,
    InvitationCalls,
    JoinMatch,
    JoinRequest,
    JoinState,
    JoinStatus,
)
from bot.client.personal_data import Erasure, OwnData, PersonalDataCalls
from bot.client.questions import (
    Answer,
    Citation,
    CorrectedWord,
    FollowUp,
    KnownAnswer,
    Outdated,
    Query,
    QueryState,
    QuestionCalls,
    Rating,
    Recipient,
    Spelling,
    Tutoring,
    TutorPolicy,
)
from bot.client.quizzes import (
    NumberCount,
    QuestionResults,
    Quiz,
    QuizAnswer,
    QuizCalls,
    QuizQuestion,
    quiz_change,
)
from bot.client.schedule import NewAnnouncement, NewMaterial, ScheduleCalls, Scheduled
from bot.client.sections import Section, SectionCalls
from bot.client.teams import Team, TeamCalls, TeamMember, team_change
from bot.client.terms import (
    CopiedAssignment,
    StartedTerm,
    Term,
    TermCalls,
    TermEffects,
    current_term,
    new_term,
)
from bot.client.types import FETCHED_PAGES_MAX, File, ImportCounts, Page, Part, Receipt, TextEdit, Window
from bot.client.users import Audit, LinkCode, RosterRow, Session, User, UserCalls
from bot.core.errors import LmsError


class LmsClient(
    InvitationCalls,
    UserCalls,
    PersonalDataCalls,
    CourseworkCalls,
    TeamCalls,
    AnnouncementCalls,
    ScheduleCalls,
    QuizCalls,
    GradingCalls,
    CourseTotalCalls,
    QuestionCalls,
    TermCalls,
    SectionCalls,
    EventCalls,
    ClusterCalls,
):
    """Calls the classroom over gRPC, on any node that answers. Every call has a deadline and raises LmsError.

    `nodes` maps node ids to "host:port". Without `certificate`, connections are not encrypted. Calls that
    need a session are made with `as_user(token)`. Writes take a `request_id` and are idempotent: a retry with
    the same id has no further effect.
    """

    async def close(self) -> None:
        await self._nodes.close()


__all__ = [
    "FETCHED_PAGES_MAX",
    "PAGE_SIZE",
    "UPLOAD_BYTES_MAX",
    "Admission",
    "Announcement",
    "Answer",
    "Assignment",
    "AssignmentChange",
    "AssignmentContent",
    "AssignmentEffects",
    "AssignmentRules",
    "Audit",
    "ChangedAssignment",
    "Citation",
    "CopiedAssignment",
    "CorrectedTotals",
    "CorrectedWord",
    "CourseTotal",
    "Decisions",
    "EarlierFile",
    "Erasure",
    "Event",
    "Extension",
    "ExtraAttempts",
    "File",
    "FollowUp",
    "Grade",
    "GradeGroup",
    "GradeImportOutcome",
    "GradeWeights",
    "GroupTotal",
    "ImportCounts",
    "ImportedChange",
    "ImportedGrade",
    "Invitation",
    "JoinMatch",
    "JoinRequest",
    "JoinState",
    "JoinStatus",
    "KnownAnswer",
    "LatePolicy",
    "Lateness",
    "LinkCode",
    "LmsClient",
    "LmsError",
    "Material",
    "NewAnnouncement",
    "NewMaterial",
    "NodeStatus",
    "NumberCount",
    "Outdated",
    "OwnData",
    "Page",
    "Part",
    "Progress",
    "Query",
    "QueryState",
    "QuestionResults",
    "Quiz",
    "QuizAnswer",
    "QuizQuestion",
    "Rating",
    "Receipt",
    "Recipient",
    "Regrade",
    "RegradeMessage",
    "RosterRow",
    "RubricLine",
    "RubricScore",
    "SavedBackup",
    "Scheduled",
    "Section",
    "Session",
    "Spelling",
    "StartedTerm",
    "Statistics",
    "Submission",
    "Team",
    "TeamMember",
    "Term",
    "TermEffects",
    "TextEdit",
    "TutorPolicy",
    "TutorWriter",
    "Tutoring",
    "User",
    "Window",
    "assignment_change",
    "current_term",
    "new_term",
    "quiz_change",
    "staged_import",
    "team_change",
    "weights_change",
]
