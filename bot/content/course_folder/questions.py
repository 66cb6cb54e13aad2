"""Joins the doubtful files and the open choices of a plan into a few questions."""

from collections import Counter
from collections.abc import Iterable, Sequence
from enum import IntEnum, auto
from pathlib import PurePosixPath

from bot.content.course_folder.answers import ABOUT_FILES, ABOUT_FOLDERS
from bot.content.course_folder.choices import TOP, Choice, Choices, Group
from bot.content.course_folder.kinds import SIDE_KINDS, Kind, counted
from bot.content.course_folder.lines import Line, Section
from bot.content.course_folder.screening import Doubt
from bot.content.course_folder.steps import Plan
from bot.content.course_folder.suggestions import is_for_staff
from bot.core.i18n import _, ngettext

QUESTIONS_MAX = 8
ITEMS_MIN = 2
"""So many questions are kept free for items that may be new."""
NAMES_SHOWN = 8
FILES_NAMED_MAX = 2
NAME_CHARACTERS_MAX = 45


class _Rank(IntEnum):
    """Groups of different ranks never share a question, so that a yes to one does not publish the other."""

    SUGGESTED = auto()
    UNKNOWN = auto()
    SIDE_KIND = auto()
    FOR_STAFF = auto()


def questions_of(plan: Plan) -> list[Line]:
    """At most QUESTIONS_MAX lines. Further questions about items come when these are answered."""
    items = plan.lines(Section.QUESTION)
    kinds = {plan.screening.doubt_of(line) for line in plan.lines(Section.HELD_BACK)}
    folders = _about_folders(plan, plan.choices.open, QUESTIONS_MAX - len(kinds) - min(len(items), ITEMS_MIN))
    doubts = _about_doubts(plan, QUESTIONS_MAX - len(folders) - min(len(items), ITEMS_MIN))
    return [*items[: QUESTIONS_MAX - len(folders) - len(doubts)], *doubts, *folders]


def earlier_choices(plan: Plan) -> list[Line]:
    """A line for the choices in each folder that are no longer asked about."""
    choices = plan.choices
    settled = [
        group
        for group in choices.groups
        if group not in choices.open and (group.kind not in SIDE_KINDS or choices.choice(group).publishes)
    ]
    parts: dict[str, list[Group]] = {}
    for group in settled:
        rank = _rank(group, is_suggested=choices.choice(group).publishes)
        parts.setdefault(f"/chosen {rank} {_top(group)}", []).append(group)
    return [_line(plan, Section.CHOSEN, key, groups) for key, groups in parts.items()]


def _about_doubts(plan: Plan, count_max: int) -> list[Line]:
    held = plan.lines(Section.HELD_BACK)
    if len(held) <= count_max:
        return held
    questions = []
    for doubt in Doubt:
        lines = [line for line in held if plan.screening.doubt_of(line) is doubt]
        name, keys = _name_of(doubt, len(lines)), [line.key for line in lines]
        joined = Line(Section.HELD_BACK, name, (), doubt.value, ABOUT_FILES, members=keys)
        questions += [joined] if len(lines) > 1 else lines
    return questions


def _name_of(doubt: Doubt, count: int) -> str:
    return {
        Doubt.FOR_STAFF: ngettext(
            "{count} file may be a solution, an exam or for staff",
            "{count} files may be solutions, exams or for staff",
            count,
        ),
        Doubt.FINISHED_WORK: ngettext(
            "{count} file looks like finished work for a task",
            "{count} files look like finished work for tasks",
            count,
        ),
        Doubt.INSIDE: ngettext(
            "{count} file has parts that may not be for students",
            "{count} files have parts that may not be for students",
            count,
        ),
        Doubt.UPGRADE: ngettext(
            "{count} file may have been held back before the upgrade",
            "{count} files may have been held back before the upgrade",
            count,
        ),
    }[doubt]


def _about_folders(plan: Plan, groups: Iterable[Group], count_max: int) -> list[Line]:
    """One question for each folder at the top and each rank, and one for each side kind. The smallest ones
    of the same rank are joined until they are few enough. Unknown folders are joined last, because one may be
    harmless and the other secret."""
    choices = plan.choices
    parts: dict[tuple[_Rank, str], list[Group]] = {}
    for group in groups:
        rank = _rank(group, is_suggested=choices.open[group])
        name = group.kind.name if rank is _Rank.SIDE_KIND else str(_top(group))
        parts.setdefault((rank, name), []).append(group)
    for _join in range(len(parts) - count_max):
        sizes = {key: sum(len(choices.groups[each]) for each in groups) for key, groups in parts.items()}
        by_size = sorted(parts, key=lambda key: (key[0] is _Rank.UNKNOWN, sizes[key]))
        smallest: dict[_Rank, tuple[_Rank, str]] = {}
        for key in by_size:
            if (smaller := smallest.setdefault(key[0], key)) != key:
                parts[key] += parts.pop(smaller)
                break
    ordered = sorted(parts, key=lambda key: key[0])
    return [_line(plan, Section.CHOICE, f"/{rank} {name}", parts[rank, name]) for rank, name in ordered]


def _rank(group: Group, *, is_suggested: bool) -> _Rank:
    if is_suggested:
        return _Rank.SUGGESTED
    if is_for_staff(group.folder):
        return _Rank.FOR_STAFF
    return _Rank.SIDE_KIND if group.kind in SIDE_KINDS else _Rank.UNKNOWN


def _top(group: Group) -> PurePosixPath:
    return PurePosixPath(*group.folder.parts[:1])


def _line(plan: Plan, section: Section, key: str, groups: Sequence[Group]) -> Line:
    choices, held = plan.choices, plan.screening.held_back
    paths = [(group, str(file.path)) for group in groups for file in choices.groups[group]]
    kinds = Counter(group.kind for group, path in paths if path not in held)
    counts = [counted(kind, kinds[kind]) for kind in Kind if kinds[kind]]
    if kinds[Kind.OTHER]:
        endings = (_short(each.ending.lstrip("/")) for each in groups if each.kind is Kind.OTHER)
        counts[-1] += f" ({few_names(endings)})"
    if doubtful := len(paths) - kinds.total():
        counts.append(
            _("{count} more held back", count=doubtful) if counts else _("{count} held back", count=doubtful)
        )
    details = [f"{', '.join(counts)} → {_in_words(choices, groups)}"]
    name = few_names(_places(choices, groups))
    return Line(section, name, details, key, ABOUT_FOLDERS, members=[group.key for group in groups])


def _places(choices: Choices, groups: Sequence[Group]) -> list[str]:
    """The groups' folders without those inside another one. Where that would name files that are not meant,
    as for a part of the top folder, the files' own names."""
    folders = dict.fromkeys(group.folder for group in groups)
    meant = set(groups)
    others = {each.folder for each in choices.groups if each not in meant and each.kind not in SIDE_KINDS}
    is_about_side_kinds = all(group.kind in SIDE_KINDS for group in groups)
    places: list[str] = []
    for folder in folders:
        paths = [file.path for each in groups if each.folder == folder for file in choices.groups[each]]
        if not folders.keys().isdisjoint(folder.parents[:-1]):
            continue
        is_alone = not any(folder in each.parents for each in folders)
        if folder in others and (folder == TOP or (is_alone and len(paths) <= FILES_NAMED_MAX)):
            places += map(_short, paths)
        elif folder == TOP:
            places.append(_("top folder"))
        elif is_about_side_kinds or not any(folder in each.parents for each in others):
            places.append(f"{_short(folder)}/")
        elif is_alone:
            places.append(_("{folder}/ without its folders", folder=_short(folder)))
        else:
            places.append(_("part of {folder}/", folder=_short(folder)))
    return places


def _short(name: object) -> str:
    """Keeps the end of a long path, which tells it from the others."""
    text = str(name)
    return text if len(text) <= NAME_CHARACTERS_MAX else f"…{text[1 - NAME_CHARACTERS_MAX :]}"


def few_names(names: Iterable[str]) -> str:
    every = list(dict.fromkeys(names))
    shown = ", ".join(every[:NAMES_SHOWN])
    more = len(every) - NAMES_SHOWN
    return _("{names} and {count} more", names=shown, count=more) if more > 0 else shown


def _in_words(choices: Choices, groups: Sequence[Group]) -> str:
    answers = [(choices.choice(group), group.has_weeks) for group in groups]
    weekly = {
        choice is Choice.WEEKLY or (has_weeks and choice is not Choice.NOW)
        for choice, has_weeks in answers
        if choice.publishes
    }
    if not weekly:
        return _("private")
    if not all(choice.publishes for choice, _has_weeks in answers):
        return _("partly students, partly private")
    if len(weekly) > 1:
        return _("students, by week if the name has one")
    return _("students, by week") if weekly.pop() else _("students, now")
