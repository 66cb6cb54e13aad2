"""An assignment's group in the course total: which one the user names, and which one is likely."""

from collections.abc import Sequence
from itertools import takewhile

from bot import arguments
from bot.client import Assignment, GradeWeights, RuleKind
from bot.core import phrases
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from documents.language.names_nouns import KINDS
from documents.language.words import split

DOES_NOT_COUNT = N_("Does not count")
_SECOND_TRIES = frozenset(
    {"resit", "retake", "retry", "makeup", "nachklausur", "nachpruefung", "wiederholung"}
)
"""Such work counts through a rule. In a group, it would count besides the first try."""


def open_groups(weights: GradeWeights | None) -> list[str]:
    """The names of the groups that can have assignments. A fixed bonus cannot."""
    if weights is None:
        return []
    bonuses = {
        name for rule in weights.rules if rule.kind is RuleKind.BONUS for name in rule.work.group_names
    }
    return [group.name for group in weights.groups if group.name not in bonuses]


def groups_called(words: str, names: Sequence[str]) -> list[str]:
    """The groups with this name, in any case, or else with its singular or a synonym: "hw" for Homework."""
    same = [name for name in names if name.casefold() == words.strip().casefold()]
    return same or [name for name in names if nouns_of(name) == nouns_of(words) != []]


def find_group(words: str, weights: GradeWeights | None, argument: str = "group") -> str:
    """Returns the name as it is stored, or "" if the work does not count. Raises BadArgument."""
    found = groups_called(words, [group.name for group in weights.groups] if weights else [])
    if len(found) == 1:
        return found[0]
    if not words or words.lower() in {*arguments.NONE_WORDS, str(DOES_NOT_COUNT).lower()}:
        return ""
    if weights is None:
        raise BadArgument(argument, _("The course has no groups yet. Add them in Weights, or type none."))
    why = _(
        "There is no group “{name}”. The course total has these: {groups}.",
        name=phrases.shorten(words),
        groups=", ".join(open_groups(weights)),
    )
    raise BadArgument(argument, why)


def likely_group(
    title: str, weights: GradeWeights | None, assignments: Sequence[Assignment], *, is_quiz: bool = False
) -> str:
    """Returns the group that fits, or else the only one. Empty if there is no such group."""
    names = open_groups(weights)
    if len(names) == 1 and _SECOND_TRIES.isdisjoint(nouns_of(title)):
        return names[0]
    return fitting_group(title, weights, assignments, is_quiz=is_quiz)


def fitting_group(
    title: str, weights: GradeWeights | None, assignments: Sequence[Assignment], *, is_quiz: bool = False
) -> str:
    """The first of these that only one group fits: it has titles of the same series, the title has its name,
    or it has the quizzes. Empty if there is no such group."""
    names, nouns, series = open_groups(weights), nouns_of(title), _series(title)
    if not _SECOND_TRIES.isdisjoint(nouns):
        return ""
    members = {name: [each for each in assignments if each.rules.group == name] for name in names}
    for found in (
        [name for name in names if series and any(_series(each.title) == series for each in members[name])],
        [name for name in names if set() < {*nouns_of(name)} <= {*nouns}],
        [name for name in names if is_quiz and _is_for_quizzes(name, members[name])],
    ):
        if len(found) == 1:
            return found[0]
    return ""


def looks_like_second_try(work: Assignment, first_try: Assignment) -> bool:
    """Whether its title says so, or it has the points and the series or the task of the first try."""
    if not _SECOND_TRIES.isdisjoint(nouns_of(work.title)):
        return True
    task, first_task = ((each.instructions, each.rules.files, each.questions) for each in (work, first_try))
    is_alike = _series(work.title) == _series(first_try.title) or (any(task) and task == first_task)
    return is_alike and work.maximum == first_try.maximum


def _is_for_quizzes(name: str, members: Sequence[Assignment]) -> bool:
    return all(each.questions for each in members) if members else "quiz" in nouns_of(name)


def nouns_of(text: str) -> list[str]:
    """Its words, with one spelling for a noun, its plural and its synonyms."""
    words = (word.text for word in split(text) if word.text.isalnum())
    return [KINDS.get(word) or KINDS.get(word.removesuffix("s")) or word.removesuffix("s") for word in words]


def _series(title: str) -> list[str]:
    """The words before the number or the colon: "lab" for "Lab 4: Trees"."""
    return [*takewhile(str.isalpha, nouns_of(title.partition(":")[0]))]
