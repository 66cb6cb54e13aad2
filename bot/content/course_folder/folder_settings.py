"""The settings of the course at the top of a course file."""

from dataclasses import dataclass

from bot.content.course_folder.course_file import Table
from bot.core.i18n import _
from bot.settings.course import COURSE_GROUPS, LETTERS, NUMBERS
from bot.settings.groups import SettingGroup, part_of
from bot.settings.setting import Setting

SETTING_KEYS = tuple(key for group in COURSE_GROUPS for key in group.table.file_keys)


@dataclass(frozen=True, slots=True)
class FolderPart:
    """Settings that the nodes store together, such as the letters and their rounding. Those that the file
    leaves out have their defaults."""

    group: SettingGroup
    settings: list[Setting]
    record: object


def read_settings(top: Table) -> list[FolderPart]:
    """A part that the file does not name stays as it is in the course."""
    parts = []
    for group in COURSE_GROUPS:
        values = top.settings(group.table)
        record = group.table.with_values(group.source.empty, values)
        for setting in group.table:
            if not group.applies(setting, record):
                record = setting.put(record, setting.default)
        for name in dict.fromkeys(part_of(setting) for setting in group.table if setting.key in top.values):
            settings = [setting for setting in group.table if part_of(setting) == name]
            parts.append(FolderPart(group, settings, record))
    scales = [(part.settings[0], part.record) for part in parts if part.group in (LETTERS, NUMBERS)]
    if sum(setting.of(record) != setting.default for setting, record in scales) > 1:
        top.wrong("numbers", _("A course has either letters or number grades. Remove one of the two keys."))
    return parts
