"""Values with rows: penalties, rubrics, letters, the course total, and the columns of a file."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from itertools import pairwise

from bot.arguments import late_penalties
from bot.arguments.grade_groups import group_rows
from bot.arguments.letter_scales import LETTER_ROWS
from bot.arguments.titles import items_called
from bot.arguments.total_rules import Names, parse_rules, rule_text
from bot.client import RuleKind, RuleWork
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.i18n import _
from bot.core.parsing.parser import quote
from bot.core.phrases import shorten
from bot.understanding.intents import intents
from bot.understanding.tags import EXCEPT, OLD, Span
from bot.understanding.values.items import assignments_in, titled
from bot.understanding.values.late_rules import is_certain, is_whole_rule
from bot.understanding.values.names import names_like
from bot.understanding.values.number_words import POINTS, in_figures, read_number, read_period, written
from bot.understanding.values.numbers import SHARES, as_grade
from bot.understanding.values.slot import Slot, records
from documents.language.name_search import Fit

_REPLACING = ("below", "max", "share")
"""The options of a rule that replaces a score."""
_SET_RULES, _CREATE = "set_weights", "newassignment"
_PASSING = re.compile(r"\b(?:pass(?:ed|ing)?|bestehen|bestanden)\b", re.IGNORECASE)
_USUAL_MINIMUMS = ("40%", "50%", "60%")
_LOWEST_LETTER = re.compile(
    r"\b(?:(?:last|lowest|bottom|worst) (?:letter|grade)|(?:letzte|unterste|schlechteste) note)\b",
    re.IGNORECASE,
)
_AND = re.compile(r" (?:and|und|&|\+) (?:(?:the|der|die|das) )?", re.IGNORECASE)


def _number(typed: str) -> str:
    number = read_number(in_figures(typed).removesuffix("%"))
    return typed if number is None else written(number)


def _lower_end(typed: str) -> str:
    """Of a range such as "90-100", or the only number."""
    ends = [_number(each) for each in re.split(r"(?<=[\d%]) ?[-–] ?(?=\d)", typed)]
    return min(ends, key=lambda end: read_number(end) or 0)


def _known(typed: str, names: Iterable[str]) -> str:
    """The row that a name means, or the name for a new one. "B" is not "B+"."""
    rows = {name: name for name in names}
    found = [name for name in rows if name.casefold() == typed.casefold()]
    found = found or (names_like(typed, rows) if len(typed.rstrip("+-")) > 1 else [])
    return found[0] if len(found) == 1 else typed


def _ask_for_penalty(slot: Slot) -> list[str]:
    slot.job.refusal = _(
        "I am not sure which late rule you mean, so nothing has changed. How much is deducted, and from "
        "when? Say it again with a rule such as “10% per day” or “10% at once, 30% after 2 days”."
    )
    return slot.give_up()


async def read_penalty(slot: Slot) -> list[str]:
    """What is not said of a rate stays as it is. A new penalty without a period is deducted at once."""
    if not slot.has("percent", "per", "after"):
        return [in_figures(slot.one())]
    source = slot.job.source
    if not is_certain(source, slot.job.spans):
        return _ask_for_penalty(slot)
    is_new = not slot.earlier and is_whole_rule(source, slot.job.spans)
    current = "" if is_new else await slot.current()
    old_percent, _sign, old_when = ("" if "," in current else current).partition("%")
    steps: list[str] = []
    spans = slot.take("percent", "per", "after")
    if slot.has("after") and spans[0].fixed == "once" and len(slot.take("percent")) > 1:
        spans[0] = replace(spans[0], tag=f"{slot.arg.name}.after=once")  # "at once 10%, after a day 40%"
    for record in records(spans):
        said = {part: slot.word(span) for part, (span,) in record.items()}
        when = old_when or ("" if current or steps else " at once")
        if "per" in said:
            when = " at once" if said["per"] == "once" else f"/{said['per']}"
        if said.get("after", "once") != "once":
            period = read_period(said["after"])
            if period is None or said.get("per", "once") != "once":
                return _ask_for_penalty(slot)  # a rate cannot begin later
            when = f" after {period // timedelta(minutes=1)} min"
        elif slot.has("after") and "per" not in said:
            when = " at once"
        steps.append(f"{_number(said.get('percent', old_percent))}%{when}")
    words = ", ".join(steps)
    return [late_penalties.typed(late_penalties.parse(words)) if slot.arg.takes(words) else words]


async def read_named_numbers(slot: Slot) -> list[str]:
    """The other rows stay, unless the sentence has several rows and all are new."""
    rows, start = slot.arg.declared_input.rows, slot.one() or await slot.current()
    if rows is None:
        return slot.give_up()
    table = {name: number for name, number in rows.read(start)} if start else {}  # noqa: C416
    said, before = {}, dict(table)
    for record in records(slot.take("name", "number")):
        if "name" not in record:
            return slot.give_up()
        name = slot.typed(record["name"][0])
        name = _known(as_grade(name) if name[0].isalpha() else name, table)
        number = slot.word(record["number"][0]) if "number" in record else "0"
        said[name] = _lower_end(number) if rows is LETTER_ROWS else _number(number)
    if len(said) > 1 and not slot.earlier and (said.keys().isdisjoint(table) or "0" in said.values()):
        table = {}
    elif rows is LETTER_ROWS and "0" in said.values() and _LOWEST_LETTER.search(slot.job.source.text):
        table = {name: number for name, number in table.items() if number != "0"}
    for span in (*slot.job.tagged(EXCEPT), *slot.job.tagged(OLD)):
        if table.pop(_known(as_grade(slot.typed(span)), table), None):
            slot.job.taken.add(span)
    if not slot.spans and table == before:
        return [slot.earlier]
    for number in said.values():
        rows.columns[1].parse(number)
    return [rows.write(list((table | said).items()))]


def _work_called(slot: Slot, name: str) -> list[str]:
    """The assignments that fit the name of a group, or a part of "Homework 1 and the quiz"."""
    parts = [name] if items_called(name, slot.course.assignments, Fit.ALL_WORDS) else _AND.split(name)
    noun = parts[0].rstrip("0123456789")  # "Lab 1 and 2"
    found = (titled(slot.job.source, noun + part if part.isdecimal() else part) for part in parts)
    return list(dict.fromkeys(each for ids in found for each in ids))


def _said_of_groups(spans: Iterable[Span]) -> list[dict[str, list[Span]]]:
    """In "exams 60%, drop the lowest homework", the drop belongs to the name after it."""
    said = records(spans, lists=("assignment",))
    for before, after in pairwise(said):
        if after.keys() == {"name"} and list(before)[-1] == "drop" and "name" in before:
            after["drop"] = before.pop("drop")
    return said


def _is_whole_total(slot: Slot, said: Sequence[Mapping[str, Sequence[Span]]]) -> bool:
    shares = (row["number"][0] for row in said if "number" in row and "extra" not in row)
    weights = [read_number(_number(slot.word(span))) or 0 for span in shares]
    return len(weights) > 1 and sum(weights) == 100


def _refuse_half_row(slot: Slot, span: Span) -> list[str]:
    slot.job.refusal = _(
        "I cannot tell which name and weight belong together at “{words}”. Say it again with both for each "
        "group, such as: weights: homework 40%, exams 60%",
        words=shorten(slot.typed(span)),
    )
    return slot.give_up()


async def read_groups(slot: Slot) -> list[str]:
    """What is not named stays, unless the named weights are the whole 100. A new group gets the free
    assignments that its name fits."""
    rows, start = group_rows(slot.course.assignments), await slot.current()
    columns = ("name", "number", "assignment", "drop", "extra")
    groups = {cells[0]: dict(zip(columns, cells, strict=True)) for cells in rows.read(start)}
    fitting: dict[str, list[str]] = {}

    def take_out(ids: list[str]) -> None:
        for group in groups.values():
            group["assignment"] = " ".join(each for each in group["assignment"].split() if each not in ids)

    for span in slot.job.tagged(EXCEPT):
        ids = titled(slot.job.source, slot.typed(span))
        if groups.pop(_known(slot.typed(span), groups), None):
            slot.job.taken.add(span)
        elif len(ids) == 1:
            take_out(ids)
            slot.job.taken.add(span)
    said = _said_of_groups(slot.take(*columns))
    if _is_whole_total(slot, said):
        named = {_known(slot.typed(row["name"][0]), groups) for row in said if "name" in row}
        for name, group in list(groups.items()):
            if not (name in named or group["extra"] or group["number"] == "0"):
                del groups[name]
    for record in said:
        if len(said) > 1 and record.keys() == {"number"}:
            return _refuse_half_row(slot, record["number"][0])
        fits = [await assignments_in(slot, span) for span in record.pop("assignment", ())]
        if "name" not in record or any(len(ids) != 1 for ids in fits):
            return slot.give_up()
        (named_by,) = record.pop("name")
        name, ids = _known(slot.typed(named_by), groups), [each for (each,) in fits]
        if len(said) > 1 and name not in groups and "number" not in record:
            return _refuse_half_row(slot, named_by)
        if name not in groups and not ids:
            ids = fitting[name] = _work_called(slot, name)
            # "Labs" takes its work from a new group with a wider name, such as "assignments".
            closed = (key for key in groups if not set(ids) < set(fitting.get(key, ())))
            placed = " ".join(groups[key]["assignment"] for key in closed).split()
            ids = [each for each in ids if each not in placed]
        take_out(ids)
        group = groups.setdefault(name, dict.fromkeys(columns, "") | {"name": name})
        group |= {part: _number(slot.word(span)) for part, (span,) in record.items()}
        group["assignment"] = " ".join([*group["assignment"].split(), *ids])
        rows.columns[columns.index("drop")].parse(group["drop"] or "0")
    return [rows.write([list(group.values()) for group in groups.values()])]


async def _work_in_rule(slot: Slot, spans: Iterable[Span]) -> str:
    found = []
    for span in spans:
        name, ids = _known(slot.typed(span), slot.course.groups), await assignments_in(slot, span)
        is_group = name in slot.course.groups and (
            len(ids) != 1 or name.casefold() == slot.typed(span).casefold()
        )
        found.append(ids[0] if len(ids) == 1 and not is_group else quote(name))
    return ", ".join(found)


async def _is_resit(slot: Slot, source: str) -> bool:
    """Work without a group counts only through its rule, so it must count for an excused student too."""
    weights = await slot.chat.lms.grade_weights()
    return weights is not None and source in weights.ungrouped


def _implied_kind(slot: Slot) -> str:
    """Only an admission has an exam, only a replacement has a source or its options, and only a minimum is
    about passing."""
    if slot.has("exam"):
        is_count = any(in_figures(each).isdecimal() for each in slot.words("number"))
        return str((RuleKind.PASSED if is_count else RuleKind.MINIMUM).value)
    if slot.has("source", *_REPLACING):
        return f"{RuleKind.REPLACE.value} lower"
    return str(RuleKind.MINIMUM.value) if _PASSING.search(slot.job.source.free_text(slot.spans)) else ""


def _with_possible_parts(slot: Slot) -> Slot:
    """Moves words to the part that they can be. "Half" is no work, and only a replacement has a source."""
    spans: list[Span] = []
    kinds = {span.fixed for span in slot.spans if span.part == "kind"}
    has_no_source = kinds and kinds <= {each.value for each in RuleKind if each is not RuleKind.REPLACE}
    is_share = any(_share(slot.typed(span)).endswith("%") for span in slot.spans)
    for span in slot.spans:
        part = span.part
        if span.fixed == RuleKind.PASSED.value and RuleKind.MINIMUM.value in kinds and is_share:
            slot.job.taken.add(span)  # in "at least 45% to pass", the course is passed
            continue
        if part in {"name", "exam"} and _share(slot.typed(span)).endswith("%"):
            part = "number"
        elif part == "source" and has_no_source and not slot.has("name"):
            part = "name"
        elif part == "name" and has_no_source and _follows_work(slot, span, spans):
            part = "exam"
        if part != span.part:
            slot.job.taken.add(span)
        spans.append(span if part == span.part else replace(span, tag=f"{span.arg}.{part}"))
    return replace(slot, spans=spans)


def _follows_work(slot: Slot, span: Span, before: Sequence[Span]) -> bool:
    """The exam in "half of the quiz points for the final"."""
    is_after_for = re.search(r"\b(?:for|für) (?:\w{3} )?$", slot.job.source.text[: span.start])
    return bool(is_after_for) and [each.part for each in before[-1:]] == ["name"] and not slot.has("exam")


def _share(typed: str) -> str:
    return SHARES.get(typed.lower()) or in_figures(typed)


def _offer(slot: Slot, label: str, rules: list[str]) -> None:
    words = {slot.arg.name: "\n".join(rules)}
    slot.job.answers.append(Reading(Sense.COMMAND, 1.0, _SET_RULES, label, slot.job.command.name, words))


async def _ask_for_source(slot: Slot, kept: list[str], head: str, options: str) -> None:
    """A resit is in no group, because it counts only through its rule."""
    weights = await slot.chat.lms.grade_weights()
    ungrouped = [each for each in slot.course.assignments if weights and each.id in weights.ungrouped]
    head = head.replace(" lower ", " lower-or-excused ", 1)
    for each in ungrouped[-CHOICES_MAX:]:
        _offer(slot, each.title, [*kept, f"{head}: {each.id}{options}"])
    slot.job.answers.append(Reading(Sense.COMMAND, 1.0, _CREATE, _(intents()[_CREATE].label), _CREATE))
    slot.job.refusal = _("Which assignment is the resit? If it is a new one, create it, and say this again.")


def _ask_for_minimum(slot: Slot, kept: list[str], work: str, ending: str) -> None:
    for share in _USUAL_MINIMUMS:
        _offer(slot, share, [*kept, f"{RuleKind.MINIMUM.value} {work}: {share}{ending}"])
    slot.job.refusal = _(
        "Which share of the points do students need? Choose one, or name it in the sentence."
    )


async def read_rules(slot: Slot) -> list[str]:
    """Adds a rule, or replaces or removes the one of the same kind for the same work and exam."""
    slot, names = _with_possible_parts(slot), Names(slot.course.groups)
    parsed = parse_rules(await slot.current(), names)
    rules = [rule_text(rule, names) for rule in parsed]
    exams = {
        text: names.written(rule.admits_to or RuleWork()) for text, rule in zip(rules, parsed, strict=True)
    }
    kind = slot.one("kind")
    if kind and kind not in {each.value for each in RuleKind}:
        kind = f"{RuleKind.REPLACE.value} {kind}"
    work = names.written(names.read(await _work_in_rule(slot, slot.take("name"))))
    exam = names.written(names.read(await _work_in_rule(slot, slot.take("exam"))))
    removes = slot.one("remove")
    if work and not (kind or removes):
        kind = _implied_kind(slot)
    heads = {rule: rule.partition(":")[0] for rule in rules}
    same = [
        rule for rule, head in heads.items() if head.startswith(kind) and head.endswith(f" {work}".rstrip())
    ]
    if exam if removes else kind and work:
        same = [rule for rule in same if exams[rule] == exam]
    if removes:
        kept = [rule for rule in rules if rule not in same]
        return ["\n".join(kept) or slot.arg.none_word] if len(same) == 1 else slot.give_up()
    head, value, limit = f"{kind} {work}", "", ""
    if not (kind and work):
        if not same or not (slot.earlier or len(same) == 1):
            return slot.give_up()
        same = same[-1:]
        head, _colon, value = same[0].partition(": ")
        value, _else, limit = value.partition(" else ")
        exam = exam or exams[same[0]]
    numbers = [each for each in map(_share, slot.words("number")) if not re.fullmatch(POINTS, each)]
    has_unit = head.split()[0] in {RuleKind.CURVE.value, RuleKind.FLOOR.value, RuleKind.FULL.value}
    unit = "" if not has_unit else "%" if value.endswith("%") and "".join(numbers).isdecimal() else " points"
    amounts = " ".join(each if each.endswith("%") else _number(each) + unit for each in numbers)
    source = await _work_in_rule(slot, slot.take("source"))
    if head.startswith(f"{RuleKind.REPLACE.value} lower ") and await _is_resit(slot, source):
        head = head.replace("lower", "lower-or-excused", 1)
    value = source or amounts or value
    is_incomplete = not value
    for option in _REPLACING:
        if share := in_figures(slot.one(option)):
            value = re.sub(rf" {option} \S+%", "", value) + f" {option} {share.removesuffix('%')}%"
    if exam:
        value = f"{value.partition(' for ')[0]} for {exam}"
    limit = as_grade(slot.one("otherwise")) or limit
    rule = head + (value and f": {value}") + (limit and f" else {limit}")
    kept = [each for each in rules if each not in same]
    if is_incomplete and head.startswith(f"{RuleKind.REPLACE.value} lower"):
        await _ask_for_source(slot, kept, head, value)
    elif is_incomplete and kind in {RuleKind.MINIMUM.value, RuleKind.PASSED.value}:
        _ask_for_minimum(slot, kept, work, value + (limit and f" else {limit}"))
    return ["\n".join([*kept, rule])]


async def read_columns(slot: Slot) -> list[str]:
    """A part says what a column has. With an assignment, `name` is the heading of its column."""
    columns = dict(slot.arg.parse(slot.earlier)) if slot.earlier else {}
    paired = slot.take("name", "assignment") if slot.has("assignment") else []
    for record in records(paired):
        ids = await assignments_in(slot, record["assignment"][0]) if len(record) == 2 else []
        if len(ids) != 1:
            return slot.give_up()
        columns[ids[0]] = slot.typed(record["name"][0])
    spans = slot.take("student", "username", "name", "section")
    last = {span.part: span for span in spans if span not in paired}
    slot.give_up(span for span in spans if span not in (*paired, *last.values()))
    columns |= {part: slot.typed(span) for part, span in last.items()}
    return [", ".join(f"{content}: {heading}" for content, heading in columns.items())]
