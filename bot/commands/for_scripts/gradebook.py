"""/gradebook and the imports of grades, for scripts."""

import re
from collections.abc import Mapping, Sequence

from bot.chat import Chat
from bot.client import Assignment
from bot.commands.for_scripts import scripts
from bot.commands.gradebook.grade_import import ImportGradesArgs, assignments_and_users, guessed_columns
from bot.commands.gradebook.gradebook import assignments_with_drafts, export_for_students, files_for_students
from bot.commands.gradebook.import_penalties import PenaltyQuestion, deduct_option
from bot.commands.gradebook.open_work import with_open_work
from bot.content.tables.csv_files import ImportedTable
from bot.content.tables.grade_columns import GuessedColumns, guess_columns, title_in
from bot.content.tables.gradebook import Gradebook
from bot.core.declarations.args import Arg
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.messages import Reply
from documents.language.name_search import plain_words


@scripts.instead_of(export_for_students)
async def _export_at_once(chat: Chat, book: Gradebook, form: str, *, with_drafts: bool | None) -> Reply:
    """There is no question about draft grades, and no button for the workbook before the other buttons."""
    reply = files_for_students(book, form, chat.calendar.now(), with_drafts=with_drafts)
    return await with_open_work(chat, reply, assignments_with_drafts(book))


@scripts.argument("importgrades", "deduct")
@scripts.argument("importfeedback", "deduct")
def _no_question_about_penalties(arg: Arg) -> Arg:
    async def no_question(chat: Chat, values: object) -> PenaltyQuestion:
        return PenaltyQuestion()

    return deduct_option(no_question)


@scripts.instead_of(guessed_columns)
async def _guess_boldly(chat: Chat, sheet: ImportedTable, values: ImportGradesArgs) -> GuessedColumns | None:
    """A script expects unknown columns to be skipped. They become assignments only if it asks for that."""
    assignments, users = await assignments_and_users(chat, sheet, {})
    may_create = bool(chat.roles & MAY_ASSIGN and values["columns"])
    return guess_columns(sheet, assignments, users, may_create=may_create, guess_assignments=bold_guesses)


def bold_guesses(
    columns: Sequence[str], assignments: Sequence[Assignment], known: Mapping[str, str]
) -> dict[str, Assignment | None]:
    """A script answers "yes" to the guesses that its author has checked with an earlier release: by half of
    a title's words, or "HW 2" for A2. `known` has the other columns, by assignment id."""
    by_number = all(_id_by_number(title_in(name)) in {"", id_} for id_, name in known.items())
    result = {}
    for name in dict.fromkeys(columns):
        title = title_in(name)
        words = set(plain_words(title))
        shared = {each.id: len(words.intersection(plain_words(each.title))) for each in assignments}
        most = max(shared.values(), default=0)
        guess = next((each for each in assignments if shared[each.id] == most), None)
        if guess and 2 * most < len(plain_words(guess.title)):
            guess = next(
                (each for each in assignments if by_number and each.id == _id_by_number(title)), None
            )
        result[name] = guess
        assignments = [each for each in assignments if each is not guess]
    return result


def _id_by_number(title: str) -> str:
    number = re.search(r"\d+", title)
    return f"A{int(number[0])}" if number else ""
