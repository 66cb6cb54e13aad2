"""/tutor explain=: turns explanations on or off. It is no declared setting, because the consent is for the
server on its card, so neither a form nor course.toml may give it."""

from bot import arguments
from bot.chat import Chat
from bot.client import ModelServer, NewModelConsent, Tutoring, TutorPolicy
from bot.commands.routing import menu_button
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Option
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply
from bot.replies import button, card, saved_card
from bot.replies.model_server import BY_DEFAULT, server_lines
from bot.settings.course import TUTOR
from bot.settings.course_kinds import ON_OR_OFF

EXPLAIN = Option(
    "explain",
    N_("Let a language model explain the quotes when a student asks for it: on or off?"),
    arguments.on_or_off,
    input=ON_OR_OFF.input,
)
CONSENT = ButtonOption("consent")
_DESPITE_FAILURE = "/failed"


def switch_buttons(chat: Chat, server: ModelServer | None) -> list[Button]:
    if server is None or server.check is None or not TUTOR.may_change(chat):
        return []
    if server.on:
        same = f"consent={server.id}{'' if server.check.passed else _DESPITE_FAILURE}"
        return [
            button(_("Explain only on request"), "tutor", same)
            if server.by_default
            else button(_("Explain every answer"), "tutor", same + BY_DEFAULT),
            button(_("Turn explanations off"), "tutor", "explain=off"),
        ]
    return [button(_("Turn explanations on"), "tutor", "explain=on")]


async def consent_card(chat: Chat) -> Reply:
    """Raises BadValue."""
    if not TUTOR.may_change(chat):
        raise BadValue(_("Only instructors and administrators can turn explanations on."))
    if (server := (await chat.lms.get_only(Tutoring)).model_server) is None:
        raise BadValue(
            _(
                "This course has no model server. Add [model_server] to cluster.toml, or ask your IT "
                "support. The page “Model servers” of the manual explains how."
            )
        )
    facts = server_lines(server, chat.calendar)
    if server.on or server.check is None:
        headline = _("Explanations are on") if server.on else _("Explanations are off")
        return card(headline, *facts, buttons=[*switch_buttons(chat, server), menu_button("course")])
    if server.check.passed:
        caution = _("The check is short, and about other courses. The model can still be wrong.")
        agree = button(_("Turn on"), "tutor", f"consent={server.id}").primary
    else:
        caution = _(
            "This model is likely to mislead students. "
            "Name a better one under [model_server] in cluster.toml, or ask your IT support."
        )
        agree = button(_("Turn on anyway"), "tutor", f"consent={server.id}{_DESPITE_FAILURE}").dangerous
    sent = _(
        "Students get the quotes first. If they press “Explain”, the server gets their latest messages to "
        "the tutor, passages of the course and the tasks of assignments, without their account. They are "
        "told so before the first time."
    )
    return card(_("Turn explanations on?"), sent, *facts, caution, buttons=[agree, menu_button("course")])


async def save_consent(chat: Chat, consent: str) -> Reply:
    """An empty `consent` turns explanations off."""
    seen = consent.removesuffix(BY_DEFAULT)
    server_id, by_default = seen.removesuffix(_DESPITE_FAILURE), seen != consent
    quotes = (await chat.lms.get_only(Tutoring)).policy is TutorPolicy.QUOTE
    receipt = await chat.lms.post(
        chat.request_id,
        NewModelConsent(server_id=server_id, despite_failure=server_id != seen, by_default=by_default),
    )
    back = [menu_button("course")]
    if not server_id:
        return saved_card(receipt, _("Explanations are off"), buttons=back)
    if not quotes:
        effect = _("Students get them once you let the tutor quote again.")
    elif by_default:
        effect = _("Each answer is explained, once the student has agreed.")
    else:
        effect = _("Students now have the button “Explain” below the tutor's quotes.")
    return saved_card(receipt, _("Explanations are on"), effect, buttons=back)
