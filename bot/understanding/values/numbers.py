"""Numbers, points and grades."""

import re
from decimal import Decimal

from bot import arguments
from bot.arguments.assignment_rules import typed_criterion
from bot.client import Assignment, Thread
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.meanings import Sort, Unit
from bot.core.phrases import plain_points
from bot.understanding.stored_grades import stored_grade, stored_points
from bot.understanding.values.dates import days_since
from bot.understanding.values.items import work_parts
from bot.understanding.values.names import names_like
from bot.understanding.values.number_words import (
    BY_AMOUNT,
    POINTS,
    in_figures,
    read_megabytes,
    read_number,
    read_percent,
    read_period,
    read_score,
    written,
)
from bot.understanding.values.slot import Slot, records
from documents.language.person_names import people_like
from documents.language.words import NEGATIONS, split

SHARES = {"full": "100%", "half": "50%"}
_GERMAN_MARK = re.compile(r"\b(?:einer?|ner?|note) (?:glatten? )?[1-6](?:[.,][037])?$")
_WITH_UNIT = re.compile(rf"\D*[\d.,]+ ?(?:{POINTS}|[%/])")


def _amount(slot: Slot, typed: str) -> Decimal | None:
    unit = slot.meaning.unit
    if unit is Unit.MEGABYTES:
        return read_megabytes(typed)
    number, period = read_number(typed), read_period(typed)
    if unit and period is not None:
        return Decimal(int(period.total_seconds())) / int(unit.value)
    return None if period and period.days not in {0, number} else number  # "two weeks" are not 2


def _changed(slot: Slot, start: Decimal | None) -> list[str]:
    more, less = (
        _amount(slot, slot.one(part).lstrip("+ ")) if slot.has(part) else Decimal()
        for part in ("more", "less")
    )
    if start is None or more is None or less is None or start + more < less:
        return slot.give_up()
    return [written(start + more - less)]


async def _stored(slot: Slot) -> Decimal | None:
    if slot.meaning.sort is Sort.MARKS:
        return read_number(await stored_points(slot.chat, slot.subject))
    return read_number(await slot.stored() or slot.arg.none_word)


async def add_amount(slot: Slot, difference: str) -> list[str]:
    stored = await _stored(slot)
    if stored is None or stored + Decimal(difference) < 0:
        return slot.give_up()
    return slot.as_sum([written(stored + Decimal(difference))], difference)


async def _by_difference(slot: Slot) -> list[str]:
    """It counts from the stored value. In a correction it counts from the card, unless it replaces the
    card's own difference: "no, 3 more", unlike "raise it by one"."""
    text, stored = slot.job.source.text, await _stored(slot)
    on_card = read_number(slot.earlier.partition("/")[0])
    is_anew = not slot.earlier or (slot.has_other_target and stored is not None)
    if stored is None or not (is_anew or slot.earlier_difference):
        return _changed(slot, on_card)
    is_negated = any(word.text in NEGATIONS for word in split(text))
    goes_on = not (is_anew or is_negated) and BY_AMOUNT.search(text[: slot.spans[0].start])
    words = _changed(slot, on_card if goes_on else stored)
    return slot.as_sum(words, str(Decimal(words[0]) - stored)) if words else []


async def read_count(slot: Slot) -> list[str]:
    replaces_file = any(
        slot.arg.name in arg.replaced_by for arg in slot.job.command.args if isinstance(arg, FilesArg)
    )
    if replaces_file and len(said := dict.fromkeys(slot.words(""))) > 1:
        return [", ".join(said)]  # so that the command asks for this number, and not for the file
    if slot.has("student") or slot.one() == "latest":
        return await _post(slot)
    if slot.has("more", "less") and not slot.has(""):
        return await _by_difference(slot)
    if slot.has("since"):
        return days_since(slot, slot.one("since"))
    if slot.has("over"):
        amount = _amount(slot, slot.one("over"))
        return slot.give_up() if amount is None else [str(int(amount) + 1)]
    amount = _amount(slot, slot.one())
    return [slot.one() if amount is None else written(amount)]


async def _post(slot: Slot) -> list[str]:
    """The number of the latest post of a thread, or of somebody's only one."""
    if not arguments.is_item_id(slot.subject, "Q"):
        return slot.give_up() or slot.unclear()
    authors = {
        str(post.number): post.author for post in (await slot.chat.lms.get(Thread, slot.subject)).posts
    }
    found = people_like(slot.one("student"), authors) if slot.has("student") else list(authors)
    return found[-1:] if len(found) == 1 or (found and slot.one() == "latest") else slot.unclear()


async def read_range(slot: Slot) -> list[str]:
    typed = " ".join(slot.words(""))
    ends = re.findall(r"\d+", re.sub(r"\b(?:first|ersten) ", "1 to ", in_figures(typed)))
    return ["-".join(ends) if len(ends) == 2 else typed]


async def read_factor(slot: Slot) -> list[str]:
    is_extra = not slot.has("")
    typed = slot.one("extra" if is_extra else "")
    if (percent := read_percent(typed)) is not None:
        return [written(percent / 100 + is_extra)]
    return slot.give_up() if is_extra else [in_figures(typed)]


def as_grade(typed: str) -> str:
    """ "B+" for "b plus", and "80%" for "eighty percent"."""
    if letter := re.fullmatch(r"(?:an? )??([a-f])(?:[ -]?(plus|\+)|[ -]?(minus|-))?", typed, re.IGNORECASE):
        return letter[1].upper() + "+" * bool(letter[2]) + "-" * bool(letter[3])
    figures = read_score(typed) or in_figures(typed)
    return figures if figures[:1].isdecimal() else typed


def has_unit(slot: Slot) -> bool:
    """Whether the sentence calls the number points or a share."""
    text = slot.job.source.text
    return any(_WITH_UNIT.match(in_figures(text[span.start : span.end + 20])) for span in slot.spans)


def is_german_mark(slot: Slot) -> bool:
    """ "Eine 1,7" is a good mark, and would be very few points."""
    endings = (slot.job.source.text[: span.end][-30:] for span in slot.spans if not span.part)
    return any(_GERMAN_MARK.search(in_figures(each)) for each in endings) and not has_unit(slot)


async def read_grade(slot: Slot) -> list[str]:
    return [*map(as_grade, slot.words(""))]


async def read_signed_points(slot: Slot) -> list[str]:
    """A number without a sign keeps that of the present value."""
    current = re.fullmatch(r"(.*?)([-+]?)([\d.]+)", await slot.current())
    name, sign, amount = current.groups() if current and "," not in current[1] else ("", "", "")
    sign = {"minus": "-", "plus": "+"}.get(slot.one("sign"), sign)
    typed = "half a" if slot.one().lower() == "half" else slot.one()  # a comment has no share of anything
    number = read_number(typed) if re.fullmatch(r"[^\W\d]+(?: a)?", typed) else None
    said = in_figures(slot.one()) if number is None else written(number)
    amounts = [said] if slot.has("") else _changed(slot, read_number(amount))
    return [f"{name}{sign}{each}" if each[:1].isdecimal() else each for each in amounts]


async def read_marks(slot: Slot) -> list[str]:
    assignment_id, _student = await work_parts(slot, slot.subject)
    assignment = next((each for each in slot.course.assignments if each.id == assignment_id), None)
    if slot.has("name"):
        return await _by_criterion(slot, assignment)
    if is_german_mark(slot):
        return slot.give_up()
    points = in_figures(slot.one() or slot.one("number") or SHARES.get(slot.one("word"), ""))
    points = read_score(points) or points
    if assignment and (percent := read_percent(points)) is not None:
        maximums = [100 * line.points for line in assignment.rules.rubric] or [assignment.maximum]
        points = ",".join(plain_points(round(maximum * percent / 100)) for maximum in maximums)
    if not slot.has("", "number", "word"):
        points = "".join(await _by_difference(slot))
    if points and slot.has("bonus"):
        earned, slash, maximum = points.partition("/")
        bonus = read_number(slot.one("bonus"))
        return slot.give_up() if bonus is None else [f"{earned}+{written(bonus)}{slash}{maximum}"]
    return [points]


async def _by_criterion(slot: Slot, assignment: Assignment | None) -> list[str]:
    """The criteria that are not named keep their points."""
    criteria = [typed_criterion(line.criterion) for line in assignment.rules.rubric] if assignment else []
    grade = await stored_grade(slot.chat, slot.subject)
    scores = (
        {typed_criterion(each.criterion): plain_points(each.earned) for each in grade.rubric} if grade else {}
    )
    scores |= dict(re.findall(r"\s*([^:,]+):([^,]+)", slot.earlier))
    for record in records(slot.take("name", "number", "more", "less")):
        said = {part: slot.word(span) for part, (span,) in record.items()}
        found = names_like(said.get("name", ""), {each: each for each in criteria})
        name = found[0] if len(found) == 1 else said.get("name", "")
        points = read_number(in_figures(said.get("number") or scores.get(name, "")).partition("/")[0])
        more, less = read_number(said.get("more", "0")), read_number(said.get("less", "0"))
        if not name or len(said) < 2 or points is None or more is None or less is None:
            return slot.give_up()
        scores[name] = written(points + more - less)
    return [",".join(f"{name}:{points}" for name, points in scores.items())]
