"""The rules of the course total, as they are typed in the chat and in a course file."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from bot import arguments
from bot.arguments.named_lists import QUOTED_NAME
from bot.client import Assignment, GradeGroup, Replaced, RuleKind, RuleWork, TotalRule
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.parsing.parser import quote
from bot.core.phrases import plain_points, shorten

EXAMPLES = {
    RuleKind.REPLACE: "replace lowest Midterms: Final",
    RuleKind.WEIGHTING: "weighting Midterm, Final: 15 45",
    RuleKind.RANKS: "ranks Midterms: 10 14 14",
    RuleKind.EQUAL: "equal Labs",
    RuleKind.FULL: "full Exercises: 70%",
    RuleKind.CURVE: "curve Midterm: 5 points",
    RuleKind.FLOOR: "floor Tests: 1 point",
    RuleKind.MINIMUM: "minimum Exams: 65% else C-",
    RuleKind.MISSED: "missed Labs: 3 else 45%",
    RuleKind.PASSED: "passed Sheets: 6 at 60% for Exam",
    RuleKind.DROP: "drop Quizzes: 20%",
    RuleKind.EXTRA: "extra Survey",
    RuleKind.BONUS: "bonus Goodwill",
}
SHORT_FORMS = {"resit": "resit Exam: Retake max 60%", "admission": "admission Sheets: 50% for Exam"}
"""Other words for "replace lower-or-excused", and for "minimum" or "passed", with their examples."""
KEEP = "keep"
"""After "else": the student keeps the grade, but does not pass."""
_WITHOUT_VALUE = (RuleKind.EQUAL, RuleKind.EXTRA, RuleKind.BONUS)
COUNT = arguments.whole_number(0, 99)
PASSED_COUNT = arguments.whole_number(1, 99)
_REPLACED = {each.value.replace("_", "-"): each for each in Replaced}
_AMOUNT = re.compile(r"\+?([0-9.,]++) ?(%|points?)", re.IGNORECASE)
_SHARE = r"[0-9.,]++(?: ?%| ?/ ?[0-9.,]++)"
_MINIMUM = re.compile(
    rf"(?P<least>all|{_SHARE}|[0-9.,]++)(?: at (?P<each>{_SHARE}))?"
    rf"(?: for (?P<exam>(?>{QUOTED_NAME}|.)+?))? ?(?:else (?P<limit>.+))?",
    re.IGNORECASE,
)
_AFTER_SOURCE = re.compile(rf" (below|max|share) ({_SHARE})$", re.IGNORECASE)
_ID = re.compile(r"A[0-9]{1,9}")
_ASSIGNMENT = "assignment "
"""Before a title in quotes, it tells an assignment from a group with the same name."""


@dataclass(frozen=True, slots=True)
class Names:
    """What rules can name. A group comes before an assignment with the same name."""

    groups: Sequence[str] = ()
    titles: Mapping[str, str] = field(default_factory=dict)
    """By the assignment's id."""

    @classmethod
    def of(cls, groups: Sequence[GradeGroup], assignments: Sequence[Assignment]) -> Names:
        return cls(
            [each.name for each in groups],
            {each.id: each.title for each in assignments if not each.withdrawn},
        )

    def read(self, words: str) -> RuleWork:
        """An unknown name is returned as a group, so that a form can still show its row."""
        groups, ids = [], []
        for word in filter(None, _split(words, ",")):
            is_title = word.startswith(f'{_ASSIGNMENT}"')
            name = _unquoted(word.removeprefix(_ASSIGNMENT) if is_title else word)
            group = next((each for each in self.groups if _folded(each) == _folded(name)), "")
            found = [id_ for id_, title in self.titles.items() if _folded(title) == _folded(name)]
            if _ID.fullmatch(word):
                ids.append(word)
            elif len(found) == 1 and (is_title or not group):
                ids += found
            else:
                groups.append(word if is_title else group or name)
        return RuleWork(group_names=tuple(groups), assignment_ids=tuple(ids))

    def written(self, work: RuleWork) -> str:
        return ", ".join([*map(_quoted_if_needed, work.group_names), *map(self._title, work.assignment_ids)])

    def _title(self, id_: str) -> str:
        title = self.titles.get(id_, "")
        spellings = _quoted_if_needed(title), _ASSIGNMENT + quote(title)
        return next((each for each in spellings if self.read(each).assignment_ids == (id_,)), id_)


def parse_rules(words: str, names: Names) -> list[TotalRule]:
    """Reads rules such as the EXAMPLES, between semicolons or on their own lines. Raises BadValue."""
    if words.strip().lower() in arguments.NONE_WORDS:
        return []
    return [_rule(" ".join(each.split()), names) for each in _split(words, ";\n") if each]


def named_resits(words: str, names: Names) -> set[str]:
    """Returns the ids of the assignments that these rules call resits. Raises BadValue."""
    lines = (" ".join(each.split()) for each in _split(words, ";\n"))
    rules = (_rule(line, names) for line in lines if line.lower().startswith("resit "))
    return {id_ for rule in rules if rule.source for id_ in rule.source.assignment_ids}


def _rule(line: str, names: Names) -> TotalRule:
    word, _space, rest = line.partition(" ")
    first, replaces = word.lower(), None
    kind = next((each for each in RuleKind if each.value == first), None)
    if kind is RuleKind.REPLACE:
        word, _space, rest = rest.partition(" ")
        replaces = _REPLACED.get(word.lower())
    work, *values = _split(rest, ":")
    if first == "resit":
        kind, replaces = RuleKind.REPLACE, Replaced.LOWER_OR_EXCUSED
    elif first == "admission":
        kind = RuleKind.MINIMUM if re.match(_SHARE, "".join(values)) else RuleKind.PASSED
    if kind and work and len(values) == (kind not in _WITHOUT_VALUE):
        begun = TotalRule(kind=kind, work=names.read(work), replaces=replaces)
        if rule := _with_value(begun, "".join(values), names):
            return rule
    example = SHORT_FORMS.get(first, EXAMPLES[kind]) if kind else "; ".join(EXAMPLES.values())
    raise BadValue(
        _("I cannot read the rule “{rule}”. Example: {example}", rule=shorten(line), example=example)
    )


def _with_value(rule: TotalRule, value: str, names: Names) -> TotalRule | None:
    """Adds what follows the colon. None if that does not fit the kind of the rule."""
    match rule.kind:
        case RuleKind.REPLACE if rule.replaces:
            return _with_source(rule, value, names)
        case RuleKind.CURVE | RuleKind.FLOOR | RuleKind.FULL | RuleKind.DROP if found := _AMOUNT.fullmatch(
            value
        ):
            return replace(rule, amount=arguments.percent(found[1]), in_points=found[2] != "%")
        case RuleKind.RANKS | RuleKind.WEIGHTING:
            return replace(rule, weights=parse_weights(value))
        case RuleKind.MINIMUM | RuleKind.MISSED | RuleKind.PASSED if found := _MINIMUM.fullmatch(value):
            return _with_minimum(rule, found, names)
    return rule if rule.kind in _WITHOUT_VALUE else None


def _with_source(rule: TotalRule, value: str, names: Names) -> TotalRule:
    """A cap of 4/7 is rounded up, so that it does not fall short of that grade."""
    options: dict[str, int] = {}
    while (found := _AFTER_SOURCE.search(value)) and (name := found[1].lower()) not in options:
        options[name], value = parse_share(found[2], rounds_up=name == "max"), value[: found.start()]
    return replace(
        rule,
        source=names.read(value),
        below=options.get("below", 0),
        cap=options.get("max", 0),
        share=options.get("share", 0),
    )


def _with_minimum(rule: TotalRule, found: re.Match[str], names: Names) -> TotalRule | None:
    least, each = found["least"].lower(), found["each"]
    if rule.kind is RuleKind.PASSED:
        count = 0 if least == "all" else PASSED_COUNT(least)
        rule = replace(rule, count=count, amount=parse_share(each) if each else 0)
    elif each or least == "all":
        return None
    elif rule.kind is RuleKind.MISSED:
        rule = replace(rule, count=COUNT(least))
    else:
        rule = replace(rule, amount=parse_share(least))
    exam = names.read(found["exam"]) if found["exam"] else None
    return with_limit(replace(rule, admits_to=exam), _unquoted(found["limit"] or ""))


def parse_share(word: str, *, rounds_up: bool = False) -> int:
    """Reads "60%" and "3.5/7", in hundredths of a percent. Raises BadValue, also for 0."""
    if "/" not in word:
        share = arguments.percent(word)
    else:
        part, whole = (arguments.points(each.strip()) for each in word.split("/", 1))
        share = whole and (100 * 100 * part + (whole - 1 if rounds_up else whole // 2)) // whole
    if not share:
        raise BadValue(_("“{word}” must be a share above 0, such as 60% or 4/7.", word=shorten(word)))
    return share


def parse_weights(words: str) -> tuple[int, ...]:
    return tuple(arguments.percent(each.rstrip(",")) for each in words.split())


def letter_or_percent(word: str) -> tuple[str, int | None]:
    """Letters can be numbers, so only the sign makes a percentage. Raises BadValue."""
    return ("", arguments.percent(word)) if word.endswith("%") else (word, None)


def letter_or_percent_text(letter: str, percent: int | None) -> str:
    return letter if percent is None else f"{plain_points(percent)}%"


def with_limit(rule: TotalRule, word: str) -> TotalRule:
    if word.lower() == KEEP:
        return replace(rule, keeps_grade=True)
    letter, percent = letter_or_percent(word)
    return replace(rule, letter=letter, percent_hundredths=percent)


def rule_text(rule: TotalRule, names: Names) -> str:
    """Writes the rule so that `parse_rules` reads it."""
    which = f" {rule.replaces.value.replace('_', '-')}" if rule.replaces else ""
    start = f"{rule.kind.value}{which} {names.written(rule.work)}"
    if rule.kind in _WITHOUT_VALUE:
        return start
    if rule.source:
        options = (("below", rule.below), ("max", rule.cap), ("share", rule.share))
        return f"{start}: {names.written(rule.source)}" + "".join(
            f" {name} {plain_points(value)}%" for name, value in options if value
        )
    if rule.kind in {RuleKind.RANKS, RuleKind.WEIGHTING}:
        return f"{start}: {' '.join(map(plain_points, rule.weights))}"
    amount = plain_points(rule.amount) + (" points" if rule.in_points else "%")
    limit = letter_or_percent_text(
        KEEP if rule.keeps_grade else _quoted_if_needed(rule.letter), rule.percent_hundredths
    )
    if rule.kind is RuleKind.PASSED:
        amount = str(rule.count or "all") + (f" at {amount}" if rule.amount else "")
    elif rule.kind is RuleKind.MISSED:
        amount = str(rule.count)
    exam = f" for {names.written(rule.admits_to)}" if rule.admits_to else ""
    return f"{start}: {amount}{exam}" + (limit and f" else {limit}")


def _split(words: str, separators: str) -> list[str]:
    """Splits at the separators that are not in quotes."""
    pieces = re.findall(rf"(?:^|(?<=[{separators}]))(?:(?<!\\){QUOTED_NAME}|[^{separators}])*", words)
    return [each.strip() for each in pieces]


def _quoted_if_needed(name: str) -> str:
    has_syntax = re.search(r'[,:;"\\]|(?i:else\b)', name) or _AFTER_SOURCE.search(f" {name}")
    return quote(name) if has_syntax or _ID.fullmatch(name) else name


def _unquoted(word: str) -> str:
    return re.sub(r'\\([\\"])', r"\1", word[1:-1]) if re.fullmatch(QUOTED_NAME, word) else word


def _folded(name: str) -> str:
    return " ".join(name.casefold().split())
