"""What students who have left the class still read of the materials and the FAQ."""

from peewee import Expression, fn

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.rules_versions import AFTER_TERM_VERSION
from storage.state.models.course import CourseTerm
from storage.state.models.faq import KnownAnswer
from storage.state.models.materials import Material
from storage.state.models.threads import Thread


def last_ended_term(context: ApplyContext) -> int:
    """The value for the column `after_term` of a new material or question."""
    if context.version < AFTER_TERM_VERSION:
        return 0
    ended = CourseTerm.select(fn.MAX(CourseTerm.number)).where(CourseTerm.ended_ms.is_null(False))
    return int(ended.scalar() or 0)


def material_existed_in(past_term: int) -> Expression:
    """A condition on Material: it was neither published nor replaced after that term. Of those that earlier
    releases have stored, only solutions are known to be later: they would belong to a past term otherwise."""
    is_current_solution = Material.unquotable & (Material.only_term == 0)
    condition: Expression = (Material.after_term < past_term) & ~is_current_solution
    return condition


def faq_existed_in(past_term: int) -> Expression:
    """A condition on KnownAnswer: its question is not known to be from a later term."""
    return KnownAnswer.thread.in_(Thread.select(Thread.number).where(Thread.after_term < past_term))
