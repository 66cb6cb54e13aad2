"""/withdrawmaterial: hides a material that was published by mistake."""

from dataclasses import replace
from typing import Any

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Material,
    NewMaterialVersion,
    NewMaterialWithdrawal,
    NewPublication,
    Publication,
    PublicationState,
    Receipt,
)
from bot.commands.materials import router
from bot.commands.routing import menu_button
from bot.content.reading.display import published_materials
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import MAY_PUBLISH
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.replies import button, card, saved_card
from bot.settings.materials import content_of

_UNPUBLISHED = "unpublished"
_CONSEQUENCE = N_(
    "Students can no longer find, open or download it. The tutor no longer uses it. Answers that quote it "
    "are marked as outdated."
)


async def _material_choices(chat: Chat, values: object) -> list[Choice]:
    return arguments.item_choices(reversed(await published_materials(chat)), _("There are no materials yet."))


class WithdrawMaterialArgs(Prepared):
    material: str
    captions: bool | None


async def preview_withdrawal(chat: Chat, values: WithdrawMaterialArgs) -> Card | Reply:
    material = await chat.lms.get(Material, values["material"])
    label = phrases.item_label(material.id, material.title)
    if material.state is PublicationState.WITHDRAWN:
        raise BadValue(_("{material} was already withdrawn.", material=label))
    if values["captions"]:
        return card(_("Withdraw the captions of {material}?", material=label), _("The recording stays."))
    if material.unpublished:
        note = _("It is then no longer published with its week, or at a time.")
        return Card(card(_("Withdraw {material}?", material=label), note), _UNPUBLISHED)
    copies = [
        _("{material} has the same file, and stays.", material=phrases.item_label(each.id, each.title))
        for each in await published_materials(chat)
        if each.id != material.id and _sha256(each) == _sha256(material)
    ]
    return card(_("Withdraw {material}?", material=label), _CONSEQUENCE, *copies)


@router.command(
    "withdrawmaterial",
    N_("hide a material that was published by mistake"),
    "/withdrawmaterial M14",
    MAY_PUBLISH,
    Arg(
        "material",
        N_("Which material?"),
        parse=arguments.item_id("M"),
        choices=_material_choices,
    ),
    ButtonOption("captions", arguments.yes_or_no),
    confirm=Confirmation(preview_withdrawal, label=N_("Withdraw"), is_dangerous=True),
    lists=("materials",),
    title=N_("Withdraw a material"),
)
async def withdraw_material(chat: Chat, values: WithdrawMaterialArgs) -> Reply:
    if values["captions"]:
        return await _withdraw_captions(chat, values["material"])
    material = await chat.lms.get(Material, values["material"])
    receipt: Receipt[Any]
    if values.get(PREPARED) == _UNPUBLISHED:
        withdrawn = Publication(item_id=material.id, state=PublicationState.WITHDRAWN)
        receipt = await chat.lms.post(chat.request_id, NewPublication(items=[withdrawn]))
    else:
        receipt = await chat.lms.post(chat.request_id, NewMaterialWithdrawal(material_id=material.id))
    return saved_card(
        receipt,
        _("Withdrew {material}", material=phrases.item_label(material.id, material.title)),
        _("Only instructors still see it."),
        buttons=[button(phrases.open_item(material.id), "materials", material.id), menu_button("upload")],
    )


async def _withdraw_captions(chat: Chat, material_id: str) -> Reply:
    new = replace(content_of(await chat.lms.get(Material, material_id)), captions=None, silent=True)
    receipt = await chat.lms.post(chat.request_id, NewMaterialVersion(material_id=material_id, material=new))
    return saved_card(
        receipt,
        _("Withdrew the captions of {material}", material=phrases.item_label(material_id, new.title)),
        buttons=[button(phrases.open_item(material_id), "materials", material_id)],
    )


def _sha256(material: Material) -> str:
    return "" if material.file is None else material.file.sha256
