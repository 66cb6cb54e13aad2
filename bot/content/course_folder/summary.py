"""A plan on one screen: the questions first, then the beginning of each section."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from bot.arguments.weeks import task_number
from bot.content.course_folder.answers import Target, Verb
from bot.content.course_folder.choices import Choice, Group
from bot.content.course_folder.lines import Line, Section
from bot.content.course_folder.questions import questions_of
from bot.content.course_folder.report import describe_answers, example, heading, in_words, marks_of
from bot.content.course_folder.steps import Plan
from bot.core.i18n import _
from bot.core.phrases import and_more

LINES_MAX = 32
"""With a headline and the buttons, that makes 40."""
SECTION_LINES_MAX = 6
EXAMPLES_MAX = 3

_ASKING = (Section.QUESTION, Section.HELD_BACK, Section.CHOICE)


def summarize(plan: Plan, targets: Sequence[Target], *, as_options: bool = False) -> list[str]:
    """`as_options`: nobody can type an answer, so lines have no numbers, and hints are for a command line."""
    marks, questions = {} if as_options else marks_of(targets), questions_of(plan)
    asked = [*plan.contents.exports, *plan.contents.encodings]
    for section in _ASKING:
        lines = [line for line in questions if line.section is section]
        count = len(plan.lines(section)) or len(lines)
        asked += [heading(section, count)] if lines else []
        for line in lines:
            asked += [in_words(line, marks), *_examples(plan, line)]
    hints = _about_weeks(plan, questions, targets, as_options=as_options)
    if examples := describe_answers(plan, targets, as_options=as_options):
        typed = (
            _("To decide a line, add for example:") if as_options else _("Before you confirm, you can type:")
        )
        hints += [typed, *examples]
    sections = {each: found for each in Section if each not in _ASKING and (found := plan.lines(each))}
    if left_out := sections.get(Section.LEFT_OUT):
        # What no answer can change is news; the rest follows from the choices.
        left_out.sort(key=lambda line: (not line.decides_points, bool(line.key)))
    shown = _share(sections, LINES_MAX - len(asked) - len(hints) - len(sections))
    listed = []
    for section, lines in sections.items():
        count = shown[section]
        listed += [heading(section, len(lines)), *(in_words(line, marks) for line in lines[:count])]
        if 0 < count < len(lines):
            listed[-1] += f" {and_more(len(lines) - count)[0]}"
    return [*asked, *listed, *hints]


def _examples(plan: Plan, line: Line) -> list[str]:
    """The first files of a question about several, with different reasons if there are any."""
    if line.section is not Section.HELD_BACK:
        return []
    files = [plan.screening.lines[path] for path in line.members]
    first_by_reason = {tuple(each.details): each for each in reversed(files)}
    files.sort(key=lambda each: first_by_reason[tuple(each.details)] is not each)
    return [in_words(replace(each, key=""), {}) for each in files[:EXAMPLES_MAX]]


def _share(sections: dict[Section, list[Line]], room: int) -> Counter[Section]:
    """How many lines each section shows. After its first line, those that decide points get the room."""
    if sum(map(len, sections.values())) <= room:
        return Counter({section: len(lines) for section, lines in sections.items()})
    turns = [
        (bool(turn) and not line.decides_points, turn, section)
        for section, lines in sections.items()
        for turn, line in enumerate(lines)
        if line.decides_points or turn < SECTION_LINES_MAX
    ]
    turns.sort(key=lambda each: each[:2])
    return Counter(section for _is_minor, _turn, section in turns[: max(room, 0)])


def to_schedule(plan: Plan, questions: Sequence[Line]) -> list[Line]:
    """The questions whose files could open by week, because they are numbered or everything opens at
    once. One that is partly private is left out, because `weekly` would publish all of it."""
    choices, at_once = plan.choices, opens_at_once(plan)

    def is_numbered(group: Group) -> bool:
        opens_now = choices.choice(group) is Choice.PUBLISH and not group.has_weeks
        return opens_now and all(task_number(file.path) for file in choices.groups[group])

    published = {
        group.key
        for group in choices.open
        if choices.choice(group).publishes and (at_once or is_numbered(group))
    }
    return [line for line in questions if line.members and published.issuperset(line.members)]


def opens_at_once(plan: Plan) -> bool:
    has_dates = plan.contents.assignments or any(each.opens for each in plan.contents.materials)
    return not has_dates and len(plan.lines(Section.PUBLISH)) > 1


def about_start(plan: Plan, *, as_options: bool) -> list[str]:
    if not (plan.choices.start and plan.lines(Section.PUBLISH, Section.SCHEDULE)):
        return []
    day = plan.choices.start.isoformat()
    how = example(Verb.START, day, as_options=as_options)
    return [_("Week 1 begins on {day}. For another day: {answer}", day=day, answer=how)]


def _about_weeks(
    plan: Plan, questions: Sequence[Line], targets: Sequence[Target], *, as_options: bool
) -> list[str]:
    if plan.choices.start:
        return about_start(plan, as_options=as_options)
    if not opens_at_once(plan):
        return []
    numbers = {each.key: each.number for each in targets}
    lines = [] if as_options else to_schedule(plan, questions)
    what = " ".join(str(numbers[line.key]) for line in lines) or _("FOLDER/")
    return [
        _(
            "The folder has no weeks, so everything opens at once. "
            "To open lecture 1 in week 1, and so on: {answer}",
            answer=example(Verb.WEEKLY, what, as_options=as_options),
        )
    ]
