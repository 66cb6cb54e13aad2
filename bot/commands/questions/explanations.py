"""The button "Explain" below the tutor's quotes, and the model's reply."""

import time
from collections.abc import AsyncIterator

from bot import arguments
from bot.chat import Chat
from bot.client import Event, ExplanationState, LmsError, ModelServer, NewExplanation, Thread, Tutoring
from bot.commands.questions import router
from bot.commands.questions.answers import handover_button, source_buttons, written_text
from bot.commands.routing import Notice
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.memory.shown_answers import explanation_key
from bot.core.messages import Button, Reply, StreamedReply
from bot.core.richtext import Text, italic, lines, plain
from bot.replies import button, card, in_rows
from bot.replies.model_server import BY_DEFAULT, allowance, destination
from protos import lms_pb2 as lms

REPLY_SECONDS = 4.0
"""A later explanation is a notification, because the chat's next message waits for this reply."""
READ_SECONDS_MAX = 15.0
_STOP = "stop"
"""In the place of a server's id, it ends the explanations that come without the button."""


def _question_and_server(word: str) -> tuple[str, str]:
    """Only the button below the notice names a server, as in "Q1/3fa94c07d2e1b0aa"."""
    query_id, _slash, server_id = word.partition("/")
    return arguments.item_id("Q")(query_id), server_id


EXPLAIN = ButtonOption("explain", _question_and_server)


def explain_buttons(thread: Thread) -> list[Button]:
    return [button(_("Explain"), "ask", "tutor", f"explain={thread.id}")] if thread.tutor.explainable else []


async def explain(chat: Chat, query_id: str, seen: str) -> Reply | StreamedReply:
    if seen == _STOP:
        await chat.lms.post(chat.request_id, NewExplanation(query_id=query_id, ends_default=True))
        return Reply(plain(_("Your questions now go to the language model only when you press Explain.")))
    server_id = seen.removesuffix(BY_DEFAULT)
    chat_id, key = chat.incoming.chat, explanation_key(query_id)
    try:
        await chat.lms.post(
            chat.request_id,
            NewExplanation(query_id=query_id, server_id=server_id, by_default=server_id != seen),
        )
    except LmsError as error:
        if error.reason == "MODEL_NOTICE_NEEDED" and (
            server := (await chat.lms.get_only(Tutoring)).model_server
        ):
            return _first_use_card(query_id, server)
        raise
    chat.services.shown_answers.begin(chat_id, key, REPLY_SECONDS + READ_SECONDS_MAX)

    async def pieces() -> AsyncIterator[Text]:
        """The model's text is in no piece, because Telegram's drafts cannot turn link previews off."""
        deadline, shown = time.monotonic() + REPLY_SECONDS, []
        try:
            yield italic(_("Asking the language model…"))
            while thread := await unless_failed(chat.lms.tutor_turn(query_id)):
                if thread.tutor.explanation and thread.tutor.explanation.ended_at:
                    shown.append(thread.tutor.explanation.ended_at)
                    reply.final = Reply(_outcome(thread), _buttons(thread), on_reply="ask")
                if shown or time.monotonic() >= deadline:
                    return
                await chat.services.shown_answers.pause(chat_id, key, deadline - time.monotonic())
        finally:
            chat.services.shown_answers.end(chat_id, key, shown)

    reply = StreamedReply(pieces(), Reply(_still_writing()))
    return reply


@router.notification(Thread, lms.EVENT_KIND_EXPLANATION_ENDED)
def ended(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    if thread.tutor.explanation is None or thread.tutor.explanation.ended_at != event.happened_at:
        return None  # The student has tried again since.
    return Notice(
        _("About your question {query}", query=thread.label), _outcome(thread), _buttons(thread), "ask"
    )


def explanation_lines(thread: Thread) -> list[Text]:
    """The explanation with its label, or why there is none; nothing if none was requested."""
    if (explanation := thread.tutor.explanation) is None:
        return []
    match explanation.state:
        case ExplanationState.WRITTEN:
            label = _(
                "Written by the language model {model}. It may be wrong, so compare it with the quotes:",
                model=explanation.model,
            )
            return [italic(label), written_text(explanation.text)]
        case ExplanationState.PENDING:
            return [_still_writing()]
        case ExplanationState.NOT_COVERED:
            why = _("The language model found no explanation in the materials.")
        case ExplanationState.FAILED:
            why = _(
                "The language model gave no explanation. Its server may be unavailable, or may have filtered"
                " the text. You can try again, or ask an instructor."
            )
    return [plain(why), plain(_("This does not count towards your daily limit."))]


def announced_explanation(thread: Thread) -> list[Text]:
    """The line below a new answer whose explanation comes by default, as a notification."""
    explanation = thread.tutor.explanation
    return [_still_writing()] if explanation and explanation.state is ExplanationState.PENDING else []


def _still_writing() -> Text:
    return plain(_("The explanation will follow in the chat. You can go on meanwhile."))


def _outcome(thread: Thread) -> Text:
    shown = explanation_lines(thread)
    if thread.tutor.explanation and thread.tutor.explanation.text:
        shown.append(italic(_("Explanations left: {count}", count=thread.tutor.explanation.left)))
    return lines(*shown)


def _buttons(thread: Thread) -> tuple[tuple[Button, ...], ...]:
    to_instructor = [] if thread.with_instructors else [handover_button(thread)]
    buttons = [*explain_buttons(thread), *source_buttons(thread.id, thread.answer_details), *to_instructor]
    if thread.tutor.explanation and thread.tutor.explanation.by_default:
        buttons.append(button(_("Explain only on request"), "ask", "tutor", f"explain={thread.id}/{_STOP}"))
    return in_rows(buttons)


def _first_use_card(query_id: str, server: ModelServer) -> Reply:
    has_failed = server.check is not None and not server.check.passed
    seen = server.id + BY_DEFAULT * server.by_default
    once = button(_("Only for this question"), "ask", "tutor", f"explain={query_id}/{server.id}")
    return card(
        _("Send your question to a language model?"),
        destination(server),
        _(
            "It gets this message and up to four earlier ones to the tutor, as you typed them, with the "
            "tutor's replies. It also gets passages of the course and the tasks of assignments. "
            "It does not get your account, your submissions or your grades. Its explanation may be wrong. "
            "Instructors do not see it."
        ),
        *(
            [_("From now on, this happens for each of your questions to the tutor.")]
            if server.by_default
            else []
        ),
        *([_("This model has failed a check on true and false statements.")] if has_failed else []),
        allowance(server),
        buttons=[
            button(_("Send and explain"), "ask", "tutor", f"explain={query_id}/{seen}").primary,
            *([once] if server.by_default else []),
            button(_("Back to the quotes"), "questions", query_id),
        ],
    )
