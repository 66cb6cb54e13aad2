"""The client of the classroom. Most calls are `post` (writing.py), `get` (reading.py) and their relatives.

Their types are generated from protos/lms/ into `values`:

- A class can be read if its field in `Item` is named like a `Kind`: `live_poll` and `KIND_LIVE_POLL`.
- A field of `PostRequest` gets a request class if its option `result` names the part of the response that
  becomes `Receipt.item`, as in `[(result) = "item.extension"]`.
- A field with `[(mandatory) = true]` has no default, so mypy reports a call that omits it. A field that is
  `None` is not sent; to send an optional enum as unspecified, give `""`.

A domain has a module only for calls that do more than send one message, such as a sign-in, an upload, a
stream, a longer timeout, or a request that a dialog stores until the user confirms.

A read is complete, or it fails. `get_all` follows the pages of a list to its end, however long it is, and
`get_part` asks again for the rows that did not fit into a response. Pass `limit` only where the first items
are all that is needed. `get_first` returns the first item of a list or None, and `get_only` the item of a
list that always has one. `get_for` returns the items of any number of people, in any section.

A single call usually gives up after ten seconds, because the user can easily repeat it. Put a loop of many
writes into `with long_work(chat.lms) as lms`. Each call of that client then waits for minutes, so that a slow
node does not stop the work halfway.

Every question is a `Thread`, whether it comes from a read, a receipt or an event. A private thread has its
conversation with the tutor and its rating in `Thread.tutor`, and the edits and sources of an answer in
`ThreadPost.details`. Read a thread with `get(Thread, id)`. A group chat cannot do that, and reads its own
questions with `tutor_turn`.

In events, in receipts and for `tutor_turn`, the nodes send a private thread only as the older message
`Query`. `private_threads` makes a `Thread` of it, and no other module may use a `Query`. Such a thread has
all its posts, but not what the reader may do or has read, such as `may_reply` and `unread`; the docstring of
`Thread` lists those fields. The nodes do not add them, because that would take further reads for each
question and each notification.

The bot has no fallbacks for older nodes, because each would be a second way to do the same thing. If the
nodes are older than the release in `node_versions`, the bot treats that as an outage, and asks for an
upgrade.
"""

from bot.client.autograders import AutograderCalls
from bot.client.calendars import CalendarCalls
from bot.client.chats import ChatCalls, FoundChat
from bot.client.cluster import ClusterCalls, NodeStatus, SavedBackup, TutorWriter
from bot.client.course_total import CourseTotalCalls, weights_change
from bot.client.coursework import ChangedAssignment, CourseworkCalls, assignment_change
from bot.client.derived import *
from bot.client.events import Event, EventCalls, RecheckSource
from bot.client.grading import CommentChange, GradeImportOutcome, GradingCalls, ImportedGrade, staged_import
from bot.client.grading_queue import GivenGrade, GradedPiece, GradingQueueCalls, PieceKey, RegradeAnswer
from bot.client.invitations import Decisions, InvitationCalls
from bot.client.lti import LtiCalls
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
from bot.client.reading import PAGE_SIZE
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
    LtiCalls,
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
