"""Signs people in over Telegram, sets an assignment, and links a group."""

from bot.client import LmsClient, Submission
from tests.bot.telegram.people import Person
from tests.world import PEOPLE, sign_in

GROUP = -1001


async def enter(person: Person, username: str) -> None:
    person.say(f"/login {username}")
    await person.hears("What is your password?")
    person.say(PEOPLE[username].password)
    await person.hears("Welcome")


async def set_assignment(grace: Person) -> str:
    """Returns its id."""
    await enter(grace, "grace")
    grace.say('/newassignment "Elections" 20 +7d Why?')
    grace.tap(await grace.hears("Publish the assignment"), "Confirm")
    published = await grace.hears("Published")
    return published.rows[0][0][1].removeprefix("assignments:")


async def submissions(client: LmsClient) -> list[str]:
    """The texts and files of all that was handed in."""
    token = await sign_in(client, "grace")
    found = await client.as_user(token).get_all(Submission)
    return [one.text or " ".join(file.name for file in one.files) for one in found]


async def link(grace: Person, in_group: Person) -> None:
    await enter(grace, "grace")
    in_group.say("/start@homeroom_bot linkgroup")  # what Telegram sends when she has chosen the group
    await in_group.hears("now linked to the course")
