"""What students who have left the class still read of the materials and the FAQ."""

from __future__ import annotations

from peewee import Expression, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import without_index
from protos.texts import ACTIONS
from storage.state.models import Audit, KnownAnswer, Material, Query

_PUBLISHING = (ACTIONS["publish_material"], ACTIONS["replace_material"])


def material_existed_in(past_term: int) -> Expression:
    """A condition on Material: it was neither published nor replaced after that term. The audit log has the
    order of both, which times do not have if they are equal or were reset."""
    next_term = (Audit.object == ids.TERM.id(past_term + 1)) & (Audit.deed == ACTIONS["start_term"])
    ended = Audit.select(Audit.log_index).where(next_term).scalar() or 0
    later = Audit.select(Audit.log_index).where(
        (Audit.object == fn.PRINTF(f"{ids.MATERIAL.letter}%d", Material.number))
        & (without_index(Audit.log_index) > ended)
        & Audit.deed.in_(_PUBLISHING)
    )
    condition: Expression = ~fn.EXISTS(later)
    return condition


def faq_existed_in(past_term: int) -> Expression:
    """A condition on KnownAnswer: its question was asked in that term or before."""
    condition: Expression = KnownAnswer.query.in_(
        Query.select(Query.number).where(Query.past_term.between(1, past_term))
    )
    return condition
