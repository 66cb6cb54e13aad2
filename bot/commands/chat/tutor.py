"""/tutor: how the tutor answers."""

from typing import TypedDict

from bot.chat import Chat
from bot.client import Tutoring, TutorPolicy
from bot.commands.chat import router
from bot.commands.chat.model_consent import CONSENT, EXPLAIN, consent_card, save_consent, switch_buttons
from bot.commands.routing import menu_button
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.command import Present
from bot.core.declarations.roles import SIGNED_IN
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply
from bot.core.richtext import Content
from bot.replies import as_saved, button, card
from bot.replies.model_server import EXPLANATIONS, server_lines
from bot.replies.quiz_rules import why_off
from bot.replies.setting_buttons import change_buttons
from bot.settings.course import TUTOR

_TUTOR_DETAILS = {
    TutorPolicy.QUOTE: N_(
        "It answers with quotes and their sources, or says that the materials have no answer. It quotes "
        "assignments only after their last deadline, and never solutions."
    ),
    TutorPolicy.HINT: N_("It names the section of the materials that has the answer, and quotes nothing."),
    TutorPolicy.OFF: N_("Students can ask only instructors. Earlier questions to the tutor are kept."),
}
_TUTOR_BUTTONS = {
    TutorPolicy.QUOTE: N_("Let it quote"),
    TutorPolicy.HINT: N_("Hints only"),
    TutorPolicy.OFF: N_("Turn off"),
}


class TutorArgs(TypedDict):
    policy: str | None
    explain: bool | None
    consent: str | None


def _is_about_model(values: TutorArgs) -> bool:
    return bool(values["consent"]) or values["explain"] is not None


def _only_shows(chat: Chat, values: TutorArgs) -> bool:
    """To turn explanations on, the command only shows the card that asks for consent."""
    return bool(values["explain"]) or not (_is_about_model(values) or TUTOR.table.given(values))


async def _present(chat: Chat, values: TutorArgs) -> Present | None:
    return None if _is_about_model(values) else await TUTOR.present(chat, values)


@router.command(
    "tutor",
    N_("show or change how the tutor answers"),
    "/tutor hint",
    SIGNED_IN,
    EXPLAIN,
    CONSENT,
    *TUTOR.args(rest=True),
    present=_present,
    only_shows=_only_shows,
    aside=True,
    title=TUTOR.heading,
)
async def tutor(chat: Chat, values: TutorArgs) -> Reply:
    if _is_about_model(values):
        if TUTOR.table.given(values):
            raise BadValue(_("Turn explanations on or off in a message of its own. Nothing was changed."))
        return await (
            consent_card(chat) if values["explain"] else save_consent(chat, values["consent"] or "")
        )
    if not TUTOR.table.given(values):
        current = await chat.lms.get_only(Tutoring)
        if current.paused_by:
            return card(why_off(current), buttons=[menu_button("ask")])
        return _card(chat, current)
    receipt = await TUTOR.save(chat, values)
    reply = as_saved(_card(chat, receipt.item), receipt)
    if values["policy"] == TutorPolicy.OFF.value and receipt.report.notifies:
        return reply.with_line(_("Students who are waiting for an answer are notified."))
    return reply


def _card(chat: Chat, current: Tutoring) -> Reply:
    policy, *others = TUTOR.table
    details: list[Content] = [_TUTOR_DETAILS[current.policy]]
    if current.set_at is not None:
        when = chat.calendar.relative(current.set_at)
        details.append(_("Set by {author}, {when}", author=current.author, when=when))
    details.append(facts(*((setting.label, setting.shown(current, chat.calendar)) for setting in others)))
    if server := current.model_server:
        details += [
            facts((EXPLANATIONS, _("on") if server.on else _("off"))),
            *server_lines(server, chat.calendar),
        ]
    return card(policy.shown(current, chat.calendar), *details, buttons=_buttons(chat, current))


def _buttons(chat: Chat, current: Tutoring) -> list[Button]:
    if not TUTOR.may_change(chat):
        return [menu_button("ask")]
    others = [policy for policy in TutorPolicy if policy is not current.policy]
    policies = [button(_TUTOR_BUTTONS[policy], "tutor", policy.value) for policy in others]
    return [*policies, *switch_buttons(chat, current.model_server), *change_buttons(chat, TUTOR)]
