"""/newquiz, /addtime and the answers in a quiz, for scripts."""

from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, Quiz
from bot.commands.for_scripts import scripts
from bot.commands.quizzes import text_answers
from bot.commands.quizzes.question_message import ask_question
from bot.commands.quizzes.quiz import confirm_after_time_limit
from bot.core.command import Command
from bot.core.declarations.listeners import KEEPS_ESSAY
from bot.core.i18n import AnyText
from bot.core.messages import Reply
from bot.core.richtext import Text

scripts.always_ask("newquiz", "title")


@scripts.command("addtime")
def _add_time_without_card(command: Command) -> Command:
    return replace(command, confirm=None)


@scripts.instead_of(ask_question)
def _reply_is_the_whole_essay(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    place: int,
    remarks: Sequence[Text | AnyText],
    *,
    is_chosen: bool,
) -> Reply:
    """In the console, a reply to the question is saved as the answer, and not as its first paragraph."""
    question = ask_question.for_people(chat, assignment, quiz, place, remarks, is_chosen=is_chosen)
    if is_chosen or chat.has_history or text_answers.messages(quiz, place):
        return question
    return replace(question, on_reply=question.on_reply.removesuffix(KEEPS_ESSAY))


@scripts.instead_of(confirm_after_time_limit)
def _send_late_answer_at_once(chat: Chat, assignment: Assignment, quiz: Quiz, attempt: int) -> None:
    return None
