"""The settings of a material. Their record is a Publication."""

from dataclasses import dataclass, fields, replace
from datetime import datetime

from bot.client import File, Material, NewMaterial
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.i18n import N_
from bot.settings import kinds
from bot.settings.setting import Setting, no_line
from bot.settings.table import SettingTable
from protos.limits import TITLE_CHARACTERS_MAX


@dataclass(frozen=True, slots=True)
class Publication:
    content: NewMaterial
    at: datetime | None = None
    """None publishes it at once."""


MATERIAL_SETTINGS = SettingTable(
    Setting(
        "title",
        "content.title",
        kinds.line(TITLE_CHARACTERS_MAX),
        N_("Title"),
        N_("What is the title? The default is the file name."),
        example="Leader election",
        card_line=no_line,
    ),
    Setting(
        "topic",
        "content.topic",
        replace(
            kinds.line(TITLE_CHARACTERS_MAX, may_be_empty=True),
            input=Input(Kind.LINE, meaning=Meaning(Sort.TOPIC)),
        ),
        N_("Week or topic"),
        N_("What is its topic?"),
        example="Raft",
        hint=N_("For example Week 5. The material is listed there."),
        card_label=N_("Topic"),
    ),
    Setting(
        "notify",
        "content.silent",
        kinds.YES_OR_NO,
        N_("Notify the students?"),
        N_("Notify the students?"),
        example="no",
        default=True,
        is_negated=True,
        card_label=N_("Notification"),
        card_line=no_line,
    ),
    Setting(
        "tutor",
        "content.unquotable",
        kinds.YES_OR_NO,
        N_("May the tutor quote it?"),
        N_("May the tutor quote it? Choose no for solutions."),
        example="no",
        is_negated=True,
        card_label=N_("The tutor may quote it"),
        card_line=no_line,
        released_origin_key="tutor",
    ),
    Setting(
        "at",
        "at",
        kinds.OPENING,
        N_("Publish later"),
        N_("When is it published? Until then, only staff see it."),
        example="week 2 mon 9:00",
        default_text=N_("immediately"),
        hint=N_("Until then, only staff see it."),
        card_label=N_("Opens"),
        card_line=no_line,
        released_key="opens",
        released_origin_key="opens",
    ),
)
"""The defaults of title, topic and tutor depend on the file's path, so an export always has them."""


def content_of(material: Material) -> NewMaterial:
    """The request that would publish this material again."""
    names = (field.name for field in fields(NewMaterial))
    stored = {name: getattr(material, name) for name in names if hasattr(material, name)}
    stored["file"] = material.file or File()
    return NewMaterial(**stored)
