"""The argument for the students on whom one card acts."""

from bot.arguments import people
from bot.chat import Chat
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.inputs import Input, Kind, Rows
from bot.core.declarations.naming import People
from bot.core.i18n import N_, _
from protos.limits import CHOSEN_STUDENTS_MAX


def usernames(words: str) -> list[str]:
    """Reads "ada, linus". Raises BadValue."""
    found = list(dict.fromkeys(people.person_name(name) for name in words.split(",") if name.strip()))
    if not 1 <= len(found) <= CHOSEN_STUDENTS_MAX:
        raise BadValue(_("Choose 1 to {count} students.", count=CHOSEN_STUDENTS_MAX))
    return found


async def names_of(chat: Chat, students: list[str]) -> dict[str, str]:
    """Returns the names by username. Raises BadValue with a suggestion unless all are students."""
    names = await people.student_names(chat.lms, students)
    return {username: names[people.require_student(names, username)] for username in students}


PICKER = Rows(
    (people.people_column(N_("Students"), "students"),),
    lambda words: [[" ".join(usernames(words))]],
    lambda rows: ",".join(rows[0][0].split()),
)
STUDENT_LIST = PeopleArg(
    "students",
    N_("Which students? Separate the names with commas."),
    parse=usernames,
    check=names_of,
    people=People("students", with_commas=True),
    label=N_("Students"),
    input=Input(Kind.PERSON, rows=PICKER),
)
