"""What the card of /sync shows. The card keeps it, because a plan takes long for a large folder."""

import json
from collections import Counter
from collections.abc import Iterable, Sequence
from itertools import groupby
from pathlib import PurePosixPath
from typing import NamedTuple

from bot.content.course_folder.answers import Target, Verb
from bot.content.course_folder.lines import Line, Section
from bot.content.course_folder.origins import digest
from bot.content.course_folder.questions import questions_of
from bot.content.course_folder.report import all_lines, heading
from bot.content.course_folder.steps import Plan
from bot.content.course_folder.summary import opens_at_once, summarize, to_schedule
from bot.content.course_folder.tree import TreeFile, is_in_tree, tree_of
from bot.core.i18n import _, ngettext
from bot.core.references import plain_titles

LEFT_OUT_LISTED_MAX = 5
"""A folder with more files that are left out has one row for them."""
FOLDER_DEPTH = 2


class Listed(NamedTuple):
    heading: str
    name: str
    details: Sequence[str]
    key: str = ""
    is_outside: bool = False
    """An item of the course that the folder does not have. Confirming the card leaves it as it is."""


class Offer(NamedTuple):
    """A button that types an answer."""

    label: str
    line: str


class Review(NamedTuple):
    headline: str
    summary: Sequence[str]
    choices: Sequence[Offer]
    """The opposite answer to each question about folders."""
    weekly: str
    """The answer that opens the numbered files by week, if there are any."""
    rows: Sequence[Listed]
    """The full list."""
    files: Sequence[TreeFile]
    notes: Sequence[Listed]
    """The lines that the tree does not show."""
    asked: Sequence[str]
    """The keys of the entries that may be new."""
    hints: Sequence[str]
    start: str
    draft: str
    scores: Sequence[str]
    version: str
    """Changes with the answers."""

    def encoded(self) -> str:
        return json.dumps(self._asdict())


def decoded(text: str) -> Review | None:
    """None if the prepared input has no review."""
    if not text.startswith("{"):
        return None
    review = Review(**json.loads(text))
    return review._replace(
        choices=[Offer(*each) for each in review.choices],
        rows=[Listed(*each) for each in review.rows],
        files=[TreeFile(*each) for each in review.files],
        notes=[Listed(*each) for each in review.notes],
    )


def review_of(plan: Plan, targets: Sequence[Target], scores: Sequence[str]) -> Review:
    numbers, questions = {each.key: each.number for each in targets if each.number}, questions_of(plan)
    files, draft = tree_of(plan, targets), "" if plan.contents.assignments else plan.contents.draft
    paths = {file.path for file in files}
    about_draft = _(
        "This creates no assignment or quiz, because the folder has no course.toml. "
        "I have attached a suggested one: check its dates and points, put it beside the folders, and send "
        "the new zip with /sync."
    )
    about_tasks = _(
        "{answer}: make that file an assignment with these points and this due date",
        answer=f"{Verb.ASSIGN} {_('NUMBER')} 10 {plan.calendar.now().year + 1}-02-19 18:00",
    )
    separate = [_("Withdrawing items is a separate step.")] if plan.withdrawals else []
    summary = [about_draft, *summarize(plan, targets), about_tasks] if draft else summarize(plan, targets)
    hints = [_("The folder has no weeks, so everything opens at once.")] if opens_at_once(plan) else []
    hints += [_("For quizzes and tests, complete the attached course.toml and add it to the folder.")] * bool(
        draft
    )
    weekly = " ".join(str(numbers[line.key]) for line in to_schedule(plan, questions))
    question = ngettext("Make {count} change?", "Make {count} changes?", len(plan.changes))
    return Review(
        headline=question if plan.changes else _("No change so far. Confirm to save your answers."),
        summary=[*map(plain_titles, summary), *separate],
        choices=[
            _opposite(plan, each, numbers[each.key]) for each in questions if each.section is Section.CHOICE
        ],
        weekly=weekly and f"{Verb.WEEKLY} {weekly}",
        rows=_listed(all_lines(plan), paths),
        files=files,
        notes=_listed([line for line in plan.lines() if not is_in_tree(line, paths)], ()),
        asked=[line.key for line in questions if line.section is Section.QUESTION],
        hints=[*plan.contents.exports, *plan.contents.encodings, *hints, *separate],
        start=plan.choices.start.isoformat() if plan.choices.start else "",
        draft=draft,
        scores=[*map(plain_titles, scores)],
        version=digest(plan.answers),
    )


def _opposite(plan: Plan, question: Line, number: int) -> Offer:
    published = {group.key for group in plan.choices.open if plan.choices.choice(group).publishes}
    if published.isdisjoint(question.members):
        return Offer(_("Publish {number}", number=number), f"{Verb.PUBLISH} {number}")
    return Offer(_("Keep {number} private", number=number), f"{Verb.PRIVATE} {number}")


def _listed(lines: Sequence[Line], paths: Iterable[str]) -> list[Listed]:
    """Those of `paths` that are left out are joined by their folders."""

    def place(line: Line) -> tuple[Section, str]:
        is_minor = line.section is Section.LEFT_OUT and is_in_tree(line, paths)
        return line.section, "/".join(
            PurePosixPath(line.name).parent.parts[:FOLDER_DEPTH]
        ) if is_minor else ""

    counts, rows = Counter(line.section for line in lines), []
    for (section, folder), found in groupby(
        sorted(lines, key=lambda x: (x.section.value, place(x)[1])), place
    ):
        title, members = heading(section, counts[section]).removesuffix(":"), list(found)
        if folder and len(members) > LEFT_OUT_LISTED_MAX:
            count = ngettext("{count} file", "{count} files", len(members))
            endings = Counter(PurePosixPath(each.name).suffix for each in members)
            common = ", ".join(ending for ending, _count in endings.most_common(5) if ending)
            rows.append(Listed(title, f"{folder}/", [count, common]))
        else:
            is_outside = section in {Section.WITHDRAW, Section.UNSYNCED}
            rows += [
                Listed(title, plain_titles(x.name), [*map(plain_titles, x.details)], x.key, is_outside)
                for x in members
            ]
    return rows
