"""/publish and /unpublish."""

from collections.abc import Sequence
from dataclasses import replace

from bot import arguments
from bot.arguments.titles import AnyItemArg
from bot.arguments.weeks import week_named, week_word
from bot.chat import Chat
from bot.client import (
    Assignment,
    LmsError,
    NewPublication,
    Publication,
    PublicationResult,
    PublicationState,
    Receipt,
)
from bot.commands.materials.outline import store_guessed_weeks
from bot.commands.publishing import router
from bot.commands.publishing.items import Target, hidden_items, published_items, target_of
from bot.commands.publishing.wording import listed, opened_line, what_students_lose
from bot.commands.questions.inbox import INTO_FAQ, FaqArgs, change_faq, preview_faq
from bot.commands.questions.questions import QUESTION_ID, WHICH_QUESTION, latest_questions
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Choice, Option, Words
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import STAFF
from bot.core.errors import unless_failed
from bot.core.i18n import N_, AnyText, _
from bot.core.messages import Button, Reply
from bot.core.previews.effects import Preview, collecting_previews, report, with_digest
from bot.core.previews.write_reports import outside_undo
from bot.replies import button, card, saved_card
from bot.replies.total_group import choice_button

_ID = arguments.item_id(*"AMNPQ")


def _item_word(words: str) -> str:
    """Returns an id, or the number of a week."""
    if week_named(words) is not None:
        return week_word(words.upper())
    return _ID(words)


_ITEM = AnyItemArg(
    "item",
    N_("What do you want to unpublish? A material, week, assignment, quiz or announcement."),
    _item_word,
    goes_on=lambda _title, _word: True,
    choices=published_items,
    replaced_by=("week",),
    meaning=Meaning(Sort.ITEM, letters="AMN", takes_withdrawn=True),
)


def _unpublishing(target: Target, guessed: Sequence[str]) -> NewPublication:
    hidden = Publication(item_id=target.id, state=PublicationState.UNPUBLISHED, restores=True)
    return NewPublication(items=[hidden, *(replace(hidden, item_id=each) for each in guessed)])


def _publishing(target: Target, *, silent: bool) -> NewPublication:
    item = Publication(item_id=target.id, state=PublicationState.PUBLISHED)
    return NewPublication(items=[item], silent=silent)


class UnpublishArgs(Prepared):
    item: str | None
    week: str | None


async def preview_unpublishing(chat: Chat, values: UnpublishArgs) -> Card:
    target = await target_of(chat, values["item"] or values["week"] or "")
    guessed = [each.id for each in target.guessed.items if each.is_published] if target.guessed else []
    result = (await chat.lms.previewing.post(chat.request_id, _unpublishing(target, guessed))).item
    if not result.changes:
        raise BadValue(_("Students cannot see {item} at the moment.", item=target.label))
    shown = card(
        _("Restore {item} as unpublished?", item=target.label)
        if _was_withdrawn(result)
        else _("Unpublish {item}?", item=target.label),
        *listed(target, result),
        what_students_lose(target, result),
        *opened_line(target, result),
    )
    return Card(shown, " ".join(guessed))


@router.command(
    "unpublish",
    N_("hide a material, week, assignment, quiz or announcement from students"),
    "/unpublish M14",
    STAFF,
    _ITEM,
    Option("week", N_("Which week? Its number."), week_word, meaning=Meaning(Sort.WEEK)),
    confirm=Confirmation(preview_unpublishing, label=N_("Unpublish")),
    lists=("materials", "assignments", "announcements"),
    title=N_("Unpublish"),
)
async def unpublish(chat: Chat, values: UnpublishArgs) -> Reply:
    target = await target_of(chat, values["item"] or values["week"] or "")
    receipt = await chat.lms.post(chat.request_id, _unpublishing(target, values.get(PREPARED, "").split()))
    if target.guessed:  # so that they return with the week
        with outside_undo():
            await store_guessed_weeks(chat, [target.guessed])
    if not receipt.item.changes:
        return card(
            _("Students cannot see {item} at the moment.", item=target.label), buttons=[target.button]
        )
    return saved_card(
        receipt,
        _("Unpublished {item}", item=target.label),
        _("Only staff see it."),
        *opened_line(target, receipt.item),
        buttons=[target.button],
    )


class PublishArgs(Prepared):
    item: str | None
    question: str | None
    faq: bool | None
    notify: bool | None


def _for_faq(values: PublishArgs) -> FaqArgs | None:
    """None unless the item is a question. Raises BadValue."""
    item = values["item"] or values["question"] or ""
    if item.startswith("Q"):
        return {"question": item, "faq": values["faq"], PREPARED: values.get(PREPARED, "")}
    if values["faq"] is not None:
        raise BadValue(_("Only a question can be in the FAQ. To hide anything else, use /unpublish."))
    return None


class _ToPublish(AnyItemArg):
    async def question(self, chat: Chat, words: Words) -> AnyText:
        return WHICH_QUESTION if INTO_FAQ.name in words else self.prompt


async def _to_publish(chat: Chat, values: PublishArgs) -> list[Choice]:
    hidden = await hidden_items(chat) if values.get("faq") is None else []
    return hidden or await latest_questions(chat, values)


async def _try_publishing(chat: Chat, target: Target, request: NewPublication) -> PublicationResult:
    try:
        return (await chat.lms.previewing.post(chat.request_id, request)).item
    except LmsError as error:
        is_too_late = error.reason == "DUE_BEFORE_PUBLICATION" and not target.is_week
        if is_too_late and (await chat.lms.get(Assignment, target.id)).withdrawn:
            why = _(
                "Its due date has passed. Restore it with /unpublish {id}, and move that date.", id=target.id
            )
            raise BadValue(why) from error
        raise


async def preview_publishing(chat: Chat, values: PublishArgs) -> Card | Reply | None:
    if faq := _for_faq(values):
        return await preview_faq(chat, faq)
    if values["notify"] is not None and chat.incoming.press:  # the button of this card
        return None
    target = await target_of(chat, values["item"] or "")
    request = _publishing(target, silent=values["notify"] is False)
    with collecting_previews() as previews:
        result = await _try_publishing(chat, target, request)
    report(preview := Preview.sum_of(previews))
    if not result.changes:
        raise BadValue(_nothing_to_publish(target))
    silently = with_digest(button(_("Publish silently"), "publish", target.id, "notify=no"), preview.digest)
    shown = card(
        _("Restore and publish {item}?", item=target.label)
        if _was_withdrawn(result)
        else _("Publish {item} now?", item=target.label),
        *listed(target, result),
        _("The students are notified.") if result.notified else _("Nobody is notified."),
        buttons=[silently] if result.notified else [],
    )
    return replace(shown, has_other_ways_to_confirm=True)


@router.command(
    "publish",
    N_("publish what is unpublished or withdrawn, or add an answered question to the FAQ"),
    "/publish Q1",
    STAFF,
    _ToPublish.like(
        _ITEM,
        prompt=N_("What do you want to publish?"),
        choices=_to_publish,
        replaced_by=("question",),
        meaning=Meaning(Sort.ITEM, letters="AMNP", takes_withdrawn=True),
    ),
    Option(
        "question",
        WHICH_QUESTION,
        QUESTION_ID,
        choices=latest_questions,
        required=True,
        replaced_by=("item",),
    ),
    INTO_FAQ,
    ButtonOption("notify", arguments.yes_or_no),
    confirm=Confirmation(
        preview_publishing, when=N_("Asks for confirmation, unless it removes a question from the FAQ.")
    ),
    lists=("questions", "materials", "assignments"),
    title=N_("Publish"),
)
async def publish(chat: Chat, values: PublishArgs) -> Reply:
    if faq := _for_faq(values):
        return await change_faq(chat, faq)
    target = await target_of(chat, values["item"] or "")
    request = _publishing(target, silent=values["notify"] is False)
    return await _published(chat, target, await chat.lms.post(chat.request_id, request))


async def _published(chat: Chat, target: Target, receipt: Receipt[PublicationResult]) -> Reply:
    result = receipt.item
    if not result.changes:
        return card(_nothing_to_publish(target), buttons=[target.button])
    if not target.is_week:  # A scheduled item has another id now.
        target = await target_of(chat, result.changes[0].item_id)
    return saved_card(
        receipt,
        _("Restored {item}", item=target.label)
        if _was_withdrawn(result)
        else _("Published {item}", item=target.label),
        *listed(target, result),
        _("The students are notified.") if result.notified else _("Nobody is notified."),
        buttons=[*await _group_choice(chat, result), target.button],
    )


async def _group_choice(chat: Chat, result: PublicationResult) -> list[Button]:
    """Returns a button for restored work whose group was removed meanwhile."""
    if not _was_withdrawn(result):
        return []
    restored = {each.item_id for each in result.changes}
    assignments = await unless_failed(chat.lms.get_all(Assignment, without_counts=True)) or []
    return [choice_button(each).primary for each in assignments if each.needs_group and each.id in restored]


def _was_withdrawn(result: PublicationResult) -> bool:
    return any(each.before is PublicationState.WITHDRAWN for each in result.changes)


def _nothing_to_publish(target: Target) -> str:
    if target.is_week:
        return _("{item} has nothing unpublished.", item=target.label)
    return _("{item} is already published.", item=target.label)
