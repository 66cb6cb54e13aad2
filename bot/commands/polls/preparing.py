"""/preparepoll, /changepoll and /removepoll: polls that are written before the lecture."""

from dataclasses import replace
from typing import TypedDict

from bot.chat import Chat
from bot.client import ListSlice, NewPreparedPoll, PreparedPoll
from bot.commands.polls import router
from bot.commands.polls.cards import prepared_card
from bot.commands.polls.choices import split_sentence, typed_choices, without_choices
from bot.commands.polls.fields import CHOICES, PREPARED_ID, QUESTION
from bot.commands.polls.poll_sentences import with_whole_question
from bot.commands.routing import menu_button
from bot.content.polls import with_choices
from bot.content.quiz_formats.display import question_title
from bot.core.bad_values import BadValue
from bot.core.command import Present
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import STAFF
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.replies import as_saved, card, saved_card

OFFERED_POLLS = 100


class PrepareArgs(TypedDict):
    question: str
    choices: tuple[str, ...]


@router.command(
    "preparepoll",
    N_("write a poll now, and open it later"),
    "/preparepoll Which is larger? 1/2 / 3/4",
    STAFF,
    QUESTION,
    CHOICES,
    label=N_("Prepare a poll"),
    submit_label=N_("Save and preview"),
    sentence_tags=with_whole_question,
)
async def prepare_poll(chat: Chat, values: PrepareArgs) -> Reply:
    choices = values["choices"]
    new = NewPreparedPoll(text=without_choices(values["question"], choices), choices=choices)
    receipt = await chat.lms.post(chat.request_id, new)
    return as_saved(prepared_card(_("Prepared the poll"), receipt.item), receipt)


async def _changeable_polls(chat: Chat, values: object) -> list[Choice]:
    found = await chat.lms.get_part(PreparedPoll, ListSlice(0, OFFERED_POLLS))
    choices = [Choice(poll.id, question_title(poll.question)) for poll in found.items if poll.changeable]
    if not choices:
        raise BadValue(_("You have no prepared polls. To write one, use /preparepoll."))
    return choices


_POLL = Arg("poll", N_("Which poll?"), PREPARED_ID, choices=_changeable_polls, label=N_("Poll"))


class WhichPoll(TypedDict):
    poll: str


class ChangeArgs(WhichPoll):
    question: str | None
    choices: tuple[str, ...] | None


async def _present(chat: Chat, values: WhichPoll) -> Present:
    question = (await chat.lms.get(PreparedPoll, values["poll"])).question
    return Present({"question": question.text, "choices": typed_choices(question.choices)}, opens=True)


@router.command(
    "changepoll",
    N_("correct a prepared poll"),
    "/changepoll F1 Which is smaller? 1/2 / 3/4",
    STAFF,
    _POLL,
    replace(QUESTION, required=False),
    replace(CHOICES, required=False, known=None),
    present=_present,
    only_shows=lambda chat, values: not (values["question"] or values["choices"]),
    lists=("polls",),
    label=N_("Edit the poll"),
    sentence_tags=with_whole_question,
)
async def change_poll(chat: Chat, values: ChangeArgs) -> Reply:
    text, choices = values["question"] or "", values["choices"] or ()
    if not (text or choices or (chat.incoming.form and chat.incoming.form.present)):
        stored = await chat.lms.get(PreparedPoll, values["poll"])
        if chat.incoming.draws_blocks:  # the form opens in the place of this card
            return card(_("Prepared poll"), with_choices(stored.question))
        raise BadArgument("question", _("Send the new question. New choices can follow its question mark."))
    if not (choices or chat.incoming.form):
        text, choices = split_sentence(text)
    change = NewPreparedPoll(prepared_poll_id=values["poll"], text=text, choices=choices)
    receipt = await chat.lms.post(chat.request_id, change)
    return as_saved(prepared_card(_("Saved the poll"), receipt.item), receipt)


async def _preview_removal(chat: Chat, values: WhichPoll) -> Reply:
    poll = await chat.lms.get(PreparedPoll, values["poll"])
    return card(_("Remove this poll?"), with_choices(poll.question))


@router.command(
    "removepoll",
    N_("remove a prepared poll"),
    "/removepoll F1",
    STAFF,
    _POLL,
    confirm=Confirmation(_preview_removal, label=N_("Remove"), is_dangerous=True),
    lists=("polls",),
    label=N_("Remove the poll"),
)
async def remove_poll(chat: Chat, values: WhichPoll) -> Reply:
    removal = NewPreparedPoll(prepared_poll_id=values["poll"], removed=True)
    receipt = await chat.lms.post(chat.request_id, removal)
    return saved_card(receipt, _("Removed the poll"), buttons=[menu_button("polls")]).at("polls")
