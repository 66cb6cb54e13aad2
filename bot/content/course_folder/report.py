"""A plan in words, for the chat and the command line."""

import shlex
from collections.abc import Mapping, Sequence

from bot.content.course_folder.answers import ABOUT_FILES, ABOUT_FOLDERS, Target, Verb
from bot.content.course_folder.lines import Line, Section, Step
from bot.content.course_folder.questions import earlier_choices, questions_of
from bot.content.course_folder.steps import Plan
from bot.core.i18n import N_, _, ngettext

_HEADINGS = {
    Section.QUESTION: N_("Left alone until you decide ({count}):"),
    Section.HELD_BACK: N_("Held back. May students get these? ({count}):"),
    Section.CHOICE: N_("Who gets these files? Check the answer after each arrow ({count}):"),
    Section.HIDE: N_("Hide until their dates; answers that quote them leave the FAQ ({count}):"),
    Section.UNPUBLISH: N_("Unpublish ({count}):"),
    Section.CHANGE: N_("Change ({count}):"),
    Section.PUBLISH: N_("Publish now ({count}):"),
    Section.SCHEDULE: N_("Schedule ({count}):"),
    Section.UNPUBLISHED: N_("Save unpublished ({count}):"),
    Section.REFUSED: N_("Not possible ({count}):"),
    Section.KEPT: N_("Kept as decided in the chat ({count}):"),
    Section.LEFT_OUT: N_("Left out ({count}):"),
    Section.WITHDRAW: N_("In the course, but not in the folder ({count}):"),
    Section.UNSYNCED: N_("Made in the chat, and not in the folder ({count}):"),
    Section.CHOSEN: N_("Chosen earlier ({count}):"),
    Section.OTHER: N_("Other files that students get ({count}):"),
}
_MEANINGS = {
    Verb.SAME: N_("it is that item"),
    Verb.NEW: N_("it is a new item"),
    Verb.PUBLISH: N_("students get it"),
    Verb.PRIVATE: N_("it stays private, also in later runs"),
    Verb.SKIP: N_("strike the line this time"),
}


def all_lines(plan: Plan) -> list[Line]:
    """The lines of the full list, which has every file."""
    lines = [*plan.lines(), *(line for line in questions_of(plan) if line.section is Section.CHOICE)]
    keys = {line.key for line in lines}
    others = [path for path in dict.fromkeys(plan.screening.screened) if path not in keys]
    lines += [*earlier_choices(plan), *(Line(Section.OTHER, path, (), path, ABOUT_FILES) for path in others)]
    return sorted(lines, key=lambda line: line.section.value)


def targets_of(plan: Plan, earlier: Sequence[Target] = ()) -> list[Target]:
    """Numbers the lines, the questions first. Those of an earlier plan keep their numbers, because the user
    may still see them."""
    numbered = {each.key: Target(each.key, (), "", each.number) for each in earlier if each.number}
    lines, questions = all_lines(plan), questions_of(plan)
    joined = {key for line in questions for key in line.members}
    for line in (*questions, *sorted(lines, key=lambda line: line.key in joined)):
        if line.key:
            known = numbered.get(line.key, Target(line.key, (), "", len(numbered) + 1))
            verbs = list(dict.fromkeys([*known.verbs, *line.verbs]))
            item_id = known.item_id or line.item_id
            numbered[line.key] = Target(line.key, verbs, item_id, known.number, line.name, line.members)
    files = [Target(path, ABOUT_FILES) for path in dict.fromkeys(plan.screening.screened)]
    folders = {
        f"{each}/" for group in plan.choices.groups for each in (group.folder, *group.folder.parents[:-1])
    }
    return [*numbered.values(), *files, *(Target(each, ABOUT_FOLDERS) for each in sorted(folders))]


def marks_of(targets: Sequence[Target]) -> dict[str, str]:
    return {each.key: f"{each.number}." for each in targets if each.number}


def heading(section: Section, count: int) -> str:
    return _(_HEADINGS[section].message, count=count)


def in_words(line: Line, marks: Mapping[str, str]) -> str:
    return f"{marks.get(line.key, '•')} {line.name}: {'; '.join(line.details)}".removesuffix(": ")


def describe(
    lines: Sequence[Line], targets: Sequence[Target] = (), lines_max: int | None = None
) -> list[str]:
    """Lists up to `lines_max` lines below each heading. They have numbers only if `targets` is given."""
    marks, described = marks_of(targets), []
    for section in Section:
        found = [in_words(each, marks) for each in lines if each.section is section]
        described += _listed(heading(section, len(found)), found, lines_max)
    return described


def example(verb: Verb, what: str, *, as_options: bool) -> str:
    return shlex.join(["--answer", f"{verb} {what}"]) if as_options else f"{verb} {what}"


def describe_answers(plan: Plan, targets: Sequence[Target], *, as_options: bool = False) -> list[str]:
    """An example of each answer that the plan calls for. `as_options`: for a command line."""
    numbers = {each.key: each.number for each in targets if each.number}
    # An example must not tempt anybody to publish a solution.
    questions = sorted(questions_of(plan), key=lambda line: line.section is Section.HELD_BACK)
    undecided = [*questions, *plan.lines(Section.KEPT, Section.LEFT_OUT)]
    examples = []
    for verb, meaning in _MEANINGS.items():
        fitting = plan.changes if verb is Verb.SKIP else [line for line in undecided if verb in line.verbs]
        for line in fitting[:1]:
            key = line.members[0] if line.members else line.key
            path = _("FOLDER/") if line.section is Section.CHOICE else key
            what = path if as_options else str(numbers[line.key])
            examples.append(f"{example(verb, what, as_options=as_options)}: {meaning}")
    return examples


def describe_outcome(
    plan: Plan, steps: Sequence[Step], refusals: Sequence[str], lines_max: int | None = None
) -> list[str]:
    """A headline with the number of changes, and then the steps that were refused."""
    if not steps:
        has_new_answers = plan.records() and (plan.answers or plan.choices.open)
        return [_("Saved your answers.") if has_new_answers else _("Nothing to change.")]
    done = ngettext("Made {count} change.", "Made {count} changes.", len(steps) - len(refusals))
    refused = _("Refused ({count}):", count=len(refusals))
    return [done, *_listed(refused, [f"• {each}" for each in refusals], lines_max)]


def _listed(title: str, lines: Sequence[str], lines_max: int | None) -> list[str]:
    shown = lines[:lines_max]
    return [title, *shown, *(["…"] if len(shown) < len(lines) else [])] if lines else []
