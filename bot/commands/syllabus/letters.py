"""/letters: the letter grades for the course total."""

from __future__ import annotations

from collections import Counter
from typing import TypedDict

from bot import arguments
from bot.arguments.letter_scales import EXAMPLE, LETTER_ROWS, parse_scale, scale_lines, scale_text
from bot.chat import Chat
from bot.client import ChangedRules, LetterScale, Receipt
from bot.commands.gradebook.open_work import with_open_work
from bot.commands.gradebook.total_changes import total_changes
from bot.commands.routing import menu_button
from bot.commands.syllabus import router
from bot.core.blocks import facts
from bot.core.command import INSTRUCTORS, STAFF, STUDENTS, BadValue, Present
from bot.core.errors import asking_again, unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply, Role
from bot.replies import button, card, saved_card
from protos.limits import QUESTION_CHARACTERS_MAX


class LettersArgs(TypedDict):
    round: bool | None
    exact: bool | None
    scale: str | None


async def preview(chat: Chat, values: LettersArgs) -> Reply | None:
    if not _is_change(values):
        return None
    scale = (await _set_scale(chat, values)).item.rules.letters
    if not scale.letters:
        return card(_("Remove the letter grades?"), _("The students are notified.")).dangerous
    return card(
        _("Use these letter grades?"),
        *scale_lines(scale),
        *await _needs_total(chat),
        *(await unless_failed(total_changes(chat, scale)) or []),
        _("The students are notified."),
    )


async def _present(chat: Chat, values: object) -> Present | None:
    if not chat.roles & INSTRUCTORS:
        return None
    scale = (await chat.lms.course_rules()).letters
    return Present(
        {"scale": scale_text(scale), "round": "yes" * scale.rounded, "exact": "yes" * scale.exact},
        opens=not scale.letters,
    )


@router.command(
    "letters",
    N_("show or define the letter grades"),
    f"/letters {EXAMPLE}",
    STUDENTS | STAFF,
    arguments.switch(
        "round",
        N_("Round the total to a whole percent first? Type yes or no."),
        N_("Round the total to a whole percent"),
    ),
    arguments.switch(
        "exact",
        N_("Use all decimals of the total, instead of two? Type yes or no."),
        N_("Use all decimals of the total"),
    ),
    arguments.text_arg(
        "scale",
        N_(
            "Each letter with the lowest total that gets it. "
            "“standard” is A 93, A- 90 and so on; “none” removes them."
        ),
        QUESTION_CHARACTERS_MAX,
        required=False,
        label=N_("Letters"),
        hint=N_("Each with the lowest total that gets it, such as: A 90; B 80; C 70; D 60; F 0"),
        none_word="none",
        rows=LETTER_ROWS,
    ),
    present=_present,
    label=N_("Letter grades"),
    confirm=preview,
    confirms=N_("Asks for confirmation before it changes the definition."),
)
async def letters(chat: Chat, values: LettersArgs) -> Reply:
    if not _is_change(values):
        return await _show(chat)
    receipt = await _set_scale(chat, values)
    if not receipt.item.rules.letters.letters:
        return saved_card(receipt, _("Removed the letter grades"), buttons=[_next_step(chat)])
    return saved_card(
        receipt, _("Saved the letter grades"), *await _needs_total(chat), buttons=[_next_step(chat)]
    )


def _is_change(values: LettersArgs) -> bool:
    return values["scale"] is not None or values["round"] is not None or values["exact"] is not None


async def _set_scale(chat: Chat, values: LettersArgs) -> Receipt[ChangedRules]:
    if chat.role is Role.STUDENT:
        raise BadValue(_("Only instructors can change this. {command} shows it.", command="/letters"))
    with arguments.blaming("scale"):
        scale = await _new_scale(chat, values)
    with asking_again("scale"):
        return await chat.lms.set_course_rules(chat.request_id, letters=scale, dry_run=chat.dry_run)


async def _new_scale(chat: Chat, values: LettersArgs) -> LetterScale:
    """The new scale. A part that the user has not given keeps its value. Raises BadValue."""
    words, current = values["scale"], (await chat.lms.course_rules()).letters
    if words is not None and words.lower() in arguments.NONE_WORDS:
        return LetterScale()
    if words is None and not current.letters:
        raise BadValue(_("There are no letter grades."))
    rounded = current.rounded if values["round"] is None else values["round"]
    exact = current.exact if values["exact"] is None else values["exact"]
    return LetterScale(
        letters=current.letters if words is None else parse_scale(words), rounded=rounded, exact=exact
    )


async def _show(chat: Chat) -> Reply:
    scale = (await chat.lms.course_rules()).letters
    if not scale.letters and chat.incoming.draws_blocks and chat.roles & INSTRUCTORS:
        standard = button(_("Begin with A to F"), "letters", "standard")
        return card(_("There are no letter grades."), buttons=[standard, _next_step(chat)])
    if not scale.letters:
        how = [] if chat.role is Role.STUDENT else [_("Example: {example}", example=f"/letters {EXAMPLE}")]
        return card(_("There are no letter grades."), *how, buttons=[_next_step(chat)])
    progress = await chat.lms.progress()
    totals = [each.draft_total or each.total for each in progress]
    counts = Counter(total.letter for total in totals if total and total.letter)
    if chat.role is Role.STUDENT:
        own = facts((_("With your grades so far"), next(iter(counts), None)))
        return card(_("Letter grades"), *scale_lines(scale), own, buttons=[_next_step(chat)])
    now = [_("The numbers of students include draft grades.")] if counts else await _needs_total(chat)
    reply = card(_("Letter grades"), *scale_lines(scale, counts), *now, buttons=[_next_step(chat)])
    return await with_open_work(chat, reply) if counts else reply


async def _needs_total(chat: Chat) -> list[str]:
    if await chat.lms.grade_weights() is not None:
        return []
    return [_("Students get a letter once there is a course total. /weights defines it.")]


def _next_step(chat: Chat) -> Button:
    return menu_button("grades") if chat.role is Role.STUDENT else button(_("Gradebook"), "gradebook")
