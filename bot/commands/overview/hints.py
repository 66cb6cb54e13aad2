"""For each place, a sentence that the empty message box teaches. The overview is the place without a name."""

from collections.abc import Mapping

from bot.core.i18n import N_, LazyText
from bot.core.messages import Role

HINTS: Mapping[Role, Mapping[str, LazyText]] = {
    Role.STUDENT: {
        "": N_("What is due this week?"),
        "assignments": N_("What have I not handed in yet?"),
        "grades": N_("How am I doing?"),
        "materials": N_("What's new?"),
        "questions": N_("Show my questions"),
    },
    Role.INSTRUCTOR: {
        "": N_("Announce that there is no class tomorrow"),
        "assignments": N_("Move the quiz to Friday"),
        "course": N_("Give everybody 3 free late days"),
        "gradebook": N_("Export the grades"),
        "materials": N_("Publish week 3 on Monday"),
        "pending": N_("Grade the next submission"),
        "polls": N_("Take attendance"),
        "questions": N_("Which questions are unanswered?"),
        "students": N_("Who is falling behind?"),
    },
    Role.ASSISTANT: {
        "": N_("Grade the next submission"),
        "pending": N_("Grade the next submission"),
        "questions": N_("Which questions are unanswered?"),
        "students": N_("Who is falling behind?"),
    },
    Role.ADMINISTRATOR: {
        "": N_("Are the servers running?"),
        "course": N_("Make a backup"),
        "users": N_("Add an instructor"),
    },
}


def hints_for(role: Role) -> dict[str, str]:
    return {place: str(sentence) for place, sentence in HINTS[role].items()}
