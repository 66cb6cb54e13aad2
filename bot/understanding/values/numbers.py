"""Numbers, points and grades."""

import re
from decimal import Decimal

from bot import arguments
from bot.client import Thread
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.meanings import Unit
from bot.understanding.values.dates import days_since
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
from bot.understanding.values.slot import Slot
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
    return read_number(await slot.stored() or slot.arg.none_word)


async def add_amount(slot: Slot, difference: str) -> list[str]:
    return added(slot, await _stored(slot), difference)


def added(slot: Slot, stored: Decimal | None, difference: str) -> list[str]:
    if stored is None or stored + Decimal(difference) < 0:
        return slot.give_up()
    return slot.as_sum([written(stored + Decimal(difference))], difference)


def by_difference(slot: Slot, stored: Decimal | None) -> list[str]:
    """It counts from the stored value. In a correction it counts from the card, unless it replaces the
    card's own difference: "no, 3 more", unlike "raise it by one"."""
    text = slot.job.source.text
    on_card = read_number(slot.earlier.partition("/")[0])
    if slot.added_before and on_card is not None:
        stored = on_card - Decimal(slot.added_before)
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
        return by_difference(slot, await _stored(slot))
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
