"""Every command of the bot, in the order in which help and menus show them."""

from __future__ import annotations

from bot.client import LmsClient
from bot.commands import plain_questions
from bot.commands.announcements import AnnounceCommand, Announcements
from bot.commands.answers import Sources
from bot.commands.ask import AskCommand, ShownAnswers, TutorReplies
from bot.commands.assignments import Assignments
from bot.commands.audit import Audit
from bot.commands.change_assignment import ChangeAssignment
from bot.commands.cluster import Cluster
from bot.commands.common.dates import Calendar
from bot.commands.corrections import Corrections
from bot.commands.course_total import WeightsCommand
from bot.commands.download import DownloadCommand
from bot.commands.exposed_secrets import ExposedSecrets
from bot.commands.extensions import Extensions
from bot.commands.feedback_import import FeedbackImport
from bot.commands.gaps import Gaps
from bot.commands.grade_import import GradeImport
from bot.commands.gradebook import GradebookCommand
from bot.commands.grades import Grades, Regrades
from bot.commands.grading import FeedbackCommand, Grading
from bot.commands.group_quiz import GroupQuizCommand
from bot.commands.groups import Groups
from bot.commands.help import ESSENTIALS, HelpCommand
from bot.commands.inbox import Inbox, RevealCommand
from bot.commands.material_withdrawal import WithdrawMaterialCommand
from bot.commands.materials import Materials
from bot.commands.missing_work import MissingWorkCommand
from bot.commands.new_assignment import NewAssignment
from bot.commands.new_quiz import NewQuizCommand
from bot.commands.questions import Faq, Questions, ResolveCommand
from bot.commands.quiz import QuizCommand
from bot.commands.quiz_draft import DraftQuizCommand
from bot.commands.release import ReleaseCommand
from bot.commands.renaming import RenameCommand
from bot.commands.roster_import import RosterImport
from bot.commands.session import FIRST_STEPS, SessionCommands
from bot.commands.settings import ChatSettings, TutorPolicyCommand
from bot.commands.sign_in_links import SignInLinks
from bot.commands.statistics import ProgressCommand, StatisticsCommand
from bot.commands.submissions import Submissions
from bot.commands.submit import SubmitCommand
from bot.commands.teaching import TeachCommand
from bot.commands.teams import Teams
from bot.commands.terms import NewTermCommand, TermCommand
from bot.commands.users import Users
from bot.core.command import Registry


def build_registry(client: LmsClient, calendar: Calendar, shown_answers: ShownAnswers) -> Registry:
    """`calendar` is the course's clock and time zone; the chats' Notifier shares `shown_answers`."""
    registry = Registry(
        first_steps=FIRST_STEPS,
        essentials=ESSENTIALS,
        items={"A": "assignments", "M": "materials", "Q": "questions", "S": "submissions"},
        answers=plain_questions.command_for,
        revoke_secret=ExposedSecrets(client, calendar).revoke,
    )
    registry.add(Materials(client, calendar).commands())
    registry.add(WithdrawMaterialCommand(client).commands())
    registry.add(Assignments(client, calendar).commands())
    registry.add(NewAssignment(client, calendar).commands())
    registry.add(NewQuizCommand(client, calendar).commands())
    registry.add(DraftQuizCommand(client).commands())
    registry.add(ChangeAssignment(client, calendar).commands())
    registry.add(Extensions(client, calendar).commands())
    registry.add(SubmitCommand(client, calendar).commands())
    registry.add(QuizCommand(client, calendar).commands())
    registry.add(Teams(client, calendar).commands())
    registry.add(Submissions(client, calendar).commands())
    registry.add(DownloadCommand(client, calendar).commands())
    registry.add(Grades(client, calendar).commands())
    registry.add(ProgressCommand(client).commands())
    registry.add(Grading(client, calendar).commands())
    registry.add(FeedbackCommand(client, calendar).commands())
    registry.add(MissingWorkCommand(client, calendar).commands())
    registry.add(ReleaseCommand(client, calendar).commands())
    registry.add(Regrades(client, calendar).commands())
    registry.add(GradebookCommand(client).commands())
    registry.add(GradeImport(client, calendar).commands())
    registry.add(WeightsCommand(client, calendar).commands())
    registry.add(FeedbackImport(client, calendar).commands())
    registry.add(StatisticsCommand(client, calendar).commands())
    registry.add(AskCommand(client, TutorReplies(client, shown_answers, calendar)).commands())
    registry.add(Questions(client, calendar).commands())
    registry.add(Sources(client, calendar).commands())
    registry.add(Faq(client, calendar).commands())
    registry.add((*Inbox(client, calendar).commands(), *Gaps(client).commands()))
    registry.add(ResolveCommand(client).commands())
    registry.add(RevealCommand(client).commands())
    registry.add(Announcements(client, calendar).commands())
    registry.add(TutorPolicyCommand(client, calendar).commands())
    registry.add(AnnounceCommand(client).commands())
    registry.add((*Groups(client).commands(), *GroupQuizCommand(client, calendar).commands()))
    registry.add(Corrections(client, calendar).commands())
    registry.add(NewTermCommand(client, calendar).commands())
    registry.add(TermCommand(client, calendar).commands())
    registry.add(Users(client, calendar).commands())
    registry.add(RenameCommand(client).commands())
    registry.add(RosterImport(client).commands())
    registry.add(SignInLinks(client, calendar).commands())
    registry.add(TeachCommand(client).commands())
    registry.add(Audit(client, calendar).commands())
    registry.add((*HelpCommand(registry).commands(), *SessionCommands(client).commands()))
    registry.add(ChatSettings(calendar).commands())
    registry.add(Cluster(client).commands())
    return registry


__all__ = ["Calendar", "build_registry"]
