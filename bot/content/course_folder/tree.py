"""A plan as the state of each file, and the answers that ticks on these files and their folders stand for."""

from collections.abc import Iterable, Iterator, Sequence
from enum import StrEnum
from pathlib import PurePosixPath
from typing import NamedTuple

from bot.content.course_folder.answers import CHOOSE, Answer, Target, Verb, named_by
from bot.content.course_folder.folder import natural_order
from bot.content.course_folder.kinds import SIDE_KINDS, Kind, kind_of
from bot.content.course_folder.lines import Line, Section
from bot.content.course_folder.steps import Plan
from bot.content.course_folder.suggestions import is_for_staff
from bot.content.files.doubtful_names import reason_in_path
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.phrases import shorten
from bot.core.references import plain_titles

TICK, UNTICK = "tick", "untick"
OWN_TICK = 1_000
"""The `reach` of a file that no folder brings along."""

_MAY_BE_TASKS = frozenset({Kind.PDF, Kind.DOCUMENT, Kind.NOTEBOOK, Kind.CODE, Kind.ARCHIVE})


class State(StrEnum):
    NEW = "new"
    CHANGED = "changed"
    PUBLISHED = "published"
    """Or scheduled."""
    PRIVATE = "private"
    HELD = "held"


_STATES = {
    **dict.fromkeys((Section.PUBLISH, Section.SCHEDULE, Section.UNPUBLISHED), State.NEW),
    **dict.fromkeys((Section.CHANGE, Section.HIDE, Section.UNPUBLISH), State.CHANGED),
    **dict.fromkeys((Section.HELD_BACK, Section.QUESTION, Section.REFUSED), State.HELD),
    Section.LEFT_OUT: State.PRIVATE,
}


class TreeFile(NamedTuple):
    path: str
    state: str
    detail: str
    number: int
    """That of its line, or 0 if no tick can change it."""
    reach: int
    """A tick on a folder brings it along if that folder's path has at least so many names."""
    is_part: bool
    """A figure, an include or a part of a layout. It follows its text, and not its folder."""
    task: str
    """"possible" if it can be made an assignment, "typed" if an answer has just done that, "chosen" if an
    earlier one has, and "listed" if course.toml does."""
    group: str
    """The key of the choice that it follows, if any."""
    group_publishes: bool
    is_decided: bool
    """Whether an answer about this very file applies."""
    is_unchecked: bool = False
    """Held for its path alone. Nobody has seen what is inside, so its first tick only has it screened."""

    @property
    def is_ticked(self) -> bool:
        return self.state not in {State.PRIVATE, State.HELD}


def tree_of(plan: Plan, targets: Sequence[Target]) -> list[TreeFile]:
    screening, choices, embedder = plan.screening, plan.choices, plan.contents.embedder
    numbers = {each.key: each.number for each in targets if each.number}
    numbers = {path: numbers.get(path, 0) for path in screening.screened}
    groups = {str(file.path): group for group, files in choices.groups.items() for file in files}
    tasks = {str(each.source.path): "listed" for each in plan.contents.assignments if each.source}
    tasks |= {str(each.path): "chosen" for each in screening.tasks}
    tasks |= {each.key: "typed" for each in plan.answers if each.verb == Verb.ASSIGN}
    paths = {str(path): path for path in screening.paths}
    lines = {line.key or line.name: line for line in reversed(plan.lines(*_STATES))}
    waiting = {line.key or line.name for line in plan.remarks if line.section in _STATES}
    waiting |= {
        each.name for each in screening.lines.values() if not each.key and tasks.get(each.name) != "typed"
    }
    attached = {str(file.path): each.place for each in plan.contents.assignments for file in each.attachments}
    attached |= {
        str(each.captions.path): str(each.source.path) for each in plan.contents.materials if each.captions
    }

    def state_of(name: str) -> tuple[State, str]:
        if line := lines.get(name):
            return _STATES[line.section], plain_titles("; ".join(line.details))
        owner = str(attached.get(name) or embedder.shown_in.get(paths[name]) or name)
        if owner == name or paths[name] in embedder.material_paths:
            return State.PUBLISHED, ""
        state = _STATES[lines[owner].section] if owner in lines else State.PUBLISHED
        return State.NEW if state is State.NEW else State.PUBLISHED, _("It goes with {path}.", path=owner)

    files = []
    for name in sorted(paths.keys() & {*numbers, *lines}, key=natural_order):
        path, group = paths[name], groups.get(name)
        state, detail = state_of(name)
        is_shown = path in embedder.shown_in and path not in embedder.material_paths
        is_part = (is_shown or path in screening.parts) and state is not State.HELD
        number = 0 if name in waiting else numbers.get(name, 0)
        is_unchosen = state is State.PRIVATE and number and not (is_part or screening.is_decided(name))
        if doubt := reason_in_path(path) if is_unchosen else "":
            state, detail = State.HELD, f"{doubt} {_('Tick it to have its content checked.')}"
        is_ordinary = group and group.kind not in SIDE_KINDS and not screening.is_decided(name)
        may_be_task = kind_of(path, ()) in _MAY_BE_TASKS and not (
            is_part or path in embedder.assignment_paths
        )
        files.append(
            TreeFile(
                name,
                state.value,
                detail,
                number,
                _reach(path) if is_ordinary and state is not State.HELD else OWN_TICK,
                is_part,
                tasks.get(name, "possible" if may_be_task else ""),
                group.key if group else "",
                group is not None and choices.choice(group).publishes,
                screening.is_decided(name),
                bool(doubt),
            )
        )
    return list(_with_unticked_folders(files))


def _reach(path: PurePosixPath) -> int:
    """A folder brings none along that looks private."""
    names = enumerate(path.parent.parts, start=1)
    return max((depth for depth, name in names if is_for_staff(PurePosixPath(name))), default=0)


def _with_unticked_folders(files: Sequence[TreeFile]) -> Iterator[TreeFile]:
    """A file that is kept private needs its own tick. If all files of its folder are, that folder was
    unticked, and a tick on it counts."""

    def is_kept(file: TreeFile) -> bool:
        return file.is_decided and file.state == State.PRIVATE

    ordinary = [file for file in files if file.group and file.number and file.state != State.HELD]
    mixed = {PurePosixPath(each.path).parent for each in ordinary if each.is_ticked or each.reach < OWN_TICK}
    for file in files:
        folder = PurePosixPath(file.path).parent
        is_unticked = file.group_publishes and is_kept(file) and folder not in mixed
        yield file._replace(reach=len(folder.parts)) if is_unticked else file


def is_in_tree(line: Line, paths: Iterable[str]) -> bool:
    """Whether the row of a file says all that the line does."""
    own_lines = {Section.HIDE, Section.UNPUBLISH, Section.UNPUBLISHED, Section.QUESTION}
    is_ordinary = line.section in _STATES and line.section not in own_lines
    return is_ordinary and not line.decides_points and (line.key or line.name) in paths


def is_tick(line: str) -> bool:
    return line.strip().partition(" ")[0].lower() in {TICK, UNTICK}


def with_ticks(
    earlier: Iterable[Answer], lines: Iterable[str], files: Sequence[TreeFile], targets: Sequence[Target]
) -> list[Answer]:
    """Adds the answers for lines such as "tick slides/" and "untick 3 5-7". Only its own tick releases
    a file that is held back. Any other file is screened first. Raises BadValue."""
    by_path = {file.path: file for file in files if file.number}
    wanted: dict[TreeFile, bool] = {}
    groups: dict[str, bool] = {}
    for line in lines:
        word, _space, rest = line.strip().partition(" ")
        is_on, rest = word.lower() == TICK, rest.strip()
        if not rest.endswith("/"):
            named = [by_path[each.key] for each in named_by(rest, targets) if each.key in by_path]
        elif any(file.path.startswith(rest) for file in files):
            inside = [file for file in by_path.values() if file.path.startswith(rest) and not file.is_part]
            reached = [file for file in inside if not is_on or file.reach <= rest.count("/")]
            # The folders of all weeks share their choices.
            shared = {"", *(file.group for file in files if not file.path.startswith(rest))}
            groups |= {file.group: is_on for file in reached if file.group not in shared}
            named = [file for file in inside if file.is_ticked or not is_on] + reached
            wanted = {
                file: is_wanted
                for file, is_wanted in wanted.items()
                if is_on or not file.path.startswith(rest)
            }
            named = [file for file in named if file.state != State.HELD]
        else:
            raise BadValue(_("There is no folder {path}.", path=shorten(rest)))
        wanted |= dict.fromkeys(named, is_on)
    publishing = {file.group for file in files if file.group_publishes}
    new = [
        Answer(Verb.PUBLISH if is_on else Verb.PRIVATE, key)
        for key, is_on in groups.items()
        if not (is_on and key in publishing)
    ]
    for file, is_on in wanted.items():
        follows_group = file.group in groups and not file.is_decided
        if file.state == State.HELD:
            yes = CHOOSE if file.is_unchecked else Verb.PUBLISH
            new.append(Answer(yes if is_on else Verb.PRIVATE, file.path))
        elif is_on != (groups[file.group] if follows_group else file.is_ticked):
            new.append(Answer(CHOOSE if is_on else Verb.PRIVATE, file.path))
    repeated = set(new)
    return [*(answer for answer in earlier if answer not in repeated), *new]
