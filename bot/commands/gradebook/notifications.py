"""Notifications about the course total."""

from bot.arguments.letter_scales import exact_percent
from bot.client import (
    CorrectedTotals,
    Event,
    GradeWeights,
)
from bot.commands.gradebook import router
from bot.commands.gradebook.course_total import describe_weights
from bot.commands.routing import Notice, menu_button
from bot.core.blocks import Badge, Listing, Row
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.phrases import and_more
from bot.core.richtext import lines
from bot.replies import button
from documents.language.name_order import by_family_name
from protos import lms_pb2 as lms


@router.notification(GradeWeights, lms.EVENT_KIND_GRADE_WEIGHTS_CHANGED)
def weights_changed(event: Event, weights: GradeWeights, calendar: Calendar) -> Notice:
    if not weights.groups:
        return Notice(_("The course total was removed"), "", menu_button("grades"))
    details = lines(*describe_weights(weights))
    return Notice(_("How your course total is calculated"), details, menu_button("grades"))


@router.notification(CorrectedTotals, lms.EVENT_KIND_TOTALS_CORRECTED)
def totals_corrected(event: Event, corrected: CorrectedTotals, calendar: Calendar) -> Notice | None:
    if not corrected.count:
        return None
    headline = ngettext(
        "The course total of {count} student is higher now",
        "The course totals of {count} students are higher now",
        corrected.count,
    )
    details = lines(
        *(
            [_("In the past term {name}", name=corrected.term_name or corrected.past_term)]
            if corrected.past_term
            else []
        ),
        _(
            "Earlier releases dropped the grades with the lowest percentage. Now the grades are dropped "
            "without which the total is highest. The students are not notified."
        ),
        Listing(
            [
                Row(
                    each.student_name,
                    badge=Badge(f"{exact_percent(each.before)} → {exact_percent(each.after)}"),
                )
                for each in sorted(corrected.totals, key=lambda each: by_family_name(each.student_name))
            ]
        ),
        *and_more(corrected.count - len(corrected.totals)),
    )
    if corrected.past_term:
        return Notice(headline, details, button(_("Open the term"), "term", str(corrected.past_term)))
    return Notice(headline, details, button(_("Gradebook"), "gradebook"))
