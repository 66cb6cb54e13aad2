"""Every command of the bot, in the order in which help and menus show them."""

from __future__ import annotations

from bot.client import LmsClient
from bot.commands.questions import plain_questions
from bot.commands.announcements.announcements import AnnounceCommand, Announcements
from bot.commands.questions.answers import Sources
from bot.commands.questions.ask import AskCommand, ShownAnswers, TutorReplies
from bot.commands.assignments.assignments import Assignments
from bot.commands.people.audit import Audit
from bot.commands.assignments.change_assignment import ChangeAssignment
from bot.commands.chat.cluster import Cluster
from bot.core.dates import Calendar
from bot.commands.announcements.corrections import Corrections
from bot.commands.gradebook.course_total import WeightsCommand
from bot.commands.submissions.download import DownloadCommand
from bot.commands.chat.exposed_secrets import ExposedSecrets
from bot.commands.assignments.extensions import Extensions
from bot.commands.grading.feedback_import import FeedbackImport
from bot.commands.materials.gaps import Gaps
from bot.commands.gradebook.grade_import import GradeImport
from bot.commands.gradebook.gradebook import GradebookCommand
from bot.commands.grading.grades import Grades, Regrades
from bot.commands.grading.grading import FeedbackCommand, Grading
from bot.commands.quizzes.group_quiz import GroupQuizCommand
from bot.commands.course.groups import Groups
from bot.commands.chat.help import ESSENTIALS, HelpCommand
from bot.commands.questions.inbox import Inbox, RevealCommand
from bot.commands.materials.withdrawal import WithdrawMaterialCommand
from bot.commands.materials.materials import Materials
from bot.commands.submissions.missing_work import MissingWorkCommand
from bot.commands.assignments.new_assignment import NewAssignment
from bot.commands.quizzes.new_quiz import NewQuizCommand
from bot.commands.questions.questions import Faq, Questions, ResolveCommand
from bot.commands.quizzes.quiz import QuizCommand
from bot.commands.quizzes.draft import DraftQuizCommand
from bot.commands.grading.release import ReleaseCommand
from bot.commands.people.renaming import RenameCommand
from bot.commands.people.roster_import import RosterImport
from bot.commands.chat.session import FIRST_STEPS, SessionCommands
from bot.commands.chat.settings import ChatSettings, TutorPolicyCommand
from bot.commands.people.sign_in_links import SignInLinks
from bot.commands.gradebook.statistics import ProgressCommand, StatisticsCommand
from bot.commands.submissions.submissions import Submissions
from bot.commands.submissions.submit import SubmitCommand
from bot.commands.course.teaching import TeachCommand
from bot.commands.teams.teams import Teams
from bot.commands.course.terms import NewTermCommand, TermCommand
from bot.commands.people.users import Users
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
