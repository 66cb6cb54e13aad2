"""The classroom that tests begin with: one administrator, two instructors, three students."""

import secrets
from dataclasses import replace
from datetime import UTC, datetime, timedelta

from bot.client import Assignment, AssignmentContent, LmsClient, LmsError, assignment_change
from demo.classroom import Account

PEOPLE = {
    username: Account(username, username.capitalize(), role, f"correct horse {username}")
    for username, role in (
        ("root", "administrator"),
        ("grace", "instructor"),
        ("alan", "instructor"),
        ("ada", "student"),
        ("linus", "student"),
        ("edsger", "student"),
    )
}


async def sign_in(client: LmsClient, username: str) -> str:
    """A token of this person."""
    return (await client.login(username, PEOPLE[username].password)).token


async def move_into_the_past(instructor: LmsClient, assignment: Assignment) -> None:
    """Lets the due date and any cut-off pass. To wait for that would take until the end of their minute."""
    due = datetime.now(UTC) - timedelta(minutes=2)
    rules = replace(assignment.rules, cutoff=assignment.rules.cutoff and due)
    content = AssignmentContent(assignment.title, assignment.instructions, assignment.points, due, rules)
    change = assignment_change(assignment.id, assignment.version, content)
    await instructor.change_assignment(secrets.token_hex(16), change)


def descriptions(error: LmsError) -> dict[str, str]:
    """The violations of an error, as they are shown."""
    return {field: str(description) for field, description in error.violations.items()}
