"""All tables of settings. The manual's reference and the test of every setting follow this list."""

from dataclasses import dataclass

from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.course import COURSE_GROUPS
from bot.settings.materials import MATERIAL_SETTINGS
from bot.settings.quizzes import QUIZ_SETTINGS
from bot.settings.table import SettingTable


@dataclass(frozen=True, slots=True)
class Listed:
    heading: str
    table: SettingTable
    commands: tuple[str, ...]
    """The commands that have its options. The last one changes what exists."""
    entry: str = ""
    """The entry of course.toml that has its keys, such as "quiz". Empty for the top of the file."""


CATALOG: tuple[Listed, ...] = (
    *(Listed(group.heading.message, group.table, (group.command,)) for group in COURSE_GROUPS),
    Listed("Assignments", ASSIGNMENT_SETTINGS, ("newassignment", "changeassignment"), "assignment"),
    Listed("Quizzes", QUIZ_SETTINGS, ("newquiz", "changequiz"), "quiz"),
    Listed("Materials", MATERIAL_SETTINGS, ("upload",), "material"),
)
