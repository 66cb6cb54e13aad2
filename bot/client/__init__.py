"""The client of the classroom. Most calls are `post`, `get` and their relatives in connection.py.

A domain has a module only for calls that do more than send one message.
"""

from bot.client.autograders import AutograderCalls
from bot.client.calendars import CalendarCalls
from bot.client.chats import ChatCalls, FoundChat
from bot.client.cluster import ClusterCalls, NodeStatus, SavedBackup, TutorWriter
from bot.client.connection import PAGE_SIZE
from bot.client.course_total import CourseTotalCalls, weights_change
from bot.client.coursework import ChangedAssignment, CourseworkCalls, assignment_change
from bot.client.derived import *
from bot.client.events import Event, EventCalls, RecheckSource
from bot.client.grading import CommentChange, GradeImportOutcome, GradingCalls, ImportedGrade, staged_import
from bot.client.grading_queue import GivenGrade, GradedPiece, GradingQueueCalls, PieceKey, RegradeAnswer
from bot.client.invitations import Decisions, InvitationCalls
from bot.client.mail import MailCalls, MailedInvitations
from bot.client.papers import PaperCalls
from bot.client.peer_review import PeerReviewCalls
from bot.client.personal_data import OwnData, PersonalDataCalls
from bot.client.personal_messages import PersonalMessageCalls, TimeDecision
from bot.client.polls import PollCalls
from bot.client.provider import ProviderCalls
from bot.client.push import BrowserSubscription, PushCalls, PushState
from bot.client.questions import QuestionCalls, Spelling
from bot.client.quizzes import QuizCalls, drawn_points, quiz_change
from bot.client.syllabus import ChangedRules, SyllabusCalls
from bot.client.sync_records import SyncRecordCalls
from bot.client.teams import TeamCalls, team_change
from bot.client.terms import StartedTerm, TermCalls, new_term
from bot.client.threads import ThreadCalls
from bot.client.types import ImportCounts, ListSlice, Receipt, Window
from bot.client.users import UserCalls
from bot.client.values import *
from bot.core.errors import LmsError


class LmsClient(
    ProviderCalls,
    InvitationCalls,
    MailCalls,
    PushCalls,
    CalendarCalls,
    UserCalls,
    PersonalDataCalls,
    CourseworkCalls,
    TeamCalls,
    PaperCalls,
    PeerReviewCalls,
    AutograderCalls,
    SyncRecordCalls,
    QuizCalls,
    PollCalls,
    GradingCalls,
    GradingQueueCalls,
    CourseTotalCalls,
    SyllabusCalls,
    QuestionCalls,
    ThreadCalls,
    PersonalMessageCalls,
    TermCalls,
    EventCalls,
    ChatCalls,
    ClusterCalls,
):
    """Calls the classroom over gRPC, on any node that answers. Every call has a deadline and raises LmsError.

    `nodes` maps node ids to "host:port". Without `certificate`, connections are not encrypted. Calls that
    need a session are made with `as_user(token)`. Writes take a `request_id` and are idempotent: a retry with
    the same id has no further effect.
    """

    async def close(self) -> None:
        await self._nodes.close()
