"""The write that /latedays, /regradewindow and /letters share."""

from collections.abc import Mapping

from bot.chat import Chat
from bot.client import ChangedRules, LmsClient, Receipt
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import Role
from bot.settings.groups import SettingGroup


def refuse_student(chat: Chat, group: SettingGroup) -> None:
    if chat.role is Role.STUDENT:
        command = f"/{group.command}"
        raise BadValue(_("Only instructors can change this. {command} shows it.", command=command))


async def set_rules(
    chat: Chat, lms: LmsClient, group: SettingGroup, words: Mapping[str, object]
) -> Receipt[ChangedRules]:
    """Settings that are not given keep their values."""
    refuse_student(chat, group)
    parts = await group.new_parts(chat, words)
    return await lms.set_course_rules(chat.request_id, **parts)
