"""The bot understands each sentence that the page's message box teaches."""

import pytest

from bot.commands.overview.hints import hints_for
from bot.core.i18n import using_language
from bot.core.messages import Role
from tests.understanding.course import Course

pytestmark = pytest.mark.slow

COMMANDS = {
    Role.STUDENT: {
        "": "assignments",
        "assignments": "assignments",
        "grades": "progress",
        "materials": "news",
        "questions": "questions",
    },
    Role.INSTRUCTOR: {
        "": "announce",
        "assignments": "changeassignment",
        "course": "latedays",
        "gradebook": "gradebook",
        "materials": "publishweek",
        "pending": "gradenext",
        "polls": "takeattendance",
        "questions": "inbox",
        "students": "behind",
    },
    Role.ADMINISTRATOR: {"": "status", "course": "backup", "users": "adduser"},
}
USERS = {Role.STUDENT: "amara", Role.INSTRUCTOR: "okonkwo", Role.ADMINISTRATOR: "admin"}


@pytest.mark.parametrize("language", ["en", "de"])
@pytest.mark.parametrize("role", COMMANDS)
async def test_each_hint_begins_its_command(course: Course, role: Role, language: str) -> None:
    person, begun = await course.sign_in(USERS[role]), {}
    with using_language(language):
        hints = hints_for(role)
    for place, sentence in hints.items():
        await person.say(sentence)
        begun[place] = (person.state.dialog or course.begun[-1]).command
        await person.say("/cancel")
    assert begun == COMMANDS[role]


def test_the_hints_of_assistants_are_among_those_of_instructors() -> None:
    assert set(hints_for(Role.ASSISTANT).values()) <= set(hints_for(Role.INSTRUCTOR).values())
