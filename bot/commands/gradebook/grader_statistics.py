"""The part of /stats about frequent deductions, and about differences between graders."""

from bot.client import GraderComparison, Statistics
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Reply
from bot.core.richtext import Content, lines, quote
from bot.replies import button, card
from bot.replies.mark_lines import comment_label, price

ROWS_SHOWN = 5
COMMENT_SHOWN = 200


def frequent_deductions(stats: Statistics) -> Listing:
    rows = [
        Row(
            price(each),
            [_share(each.uses, stats.pieces)],
            body=quote(phrases.excerpt(each.text, COMMENT_SHOWN)),
            button=button(comment_label(each), "deductions", stats.assignment_id, f"comment={each.id}"),
        )
        for each in stats.frequent_deductions[:ROWS_SHOWN]
    ]
    return Listing(rows, _("Most frequent deductions"))


def clear_differences(stats: Statistics) -> list[Content]:
    rows = [_row(each) for each in stats.comparisons[:ROWS_SHOWN] if each.differs]
    return [Listing(rows, _("Where graders differ")), _verdict(stats)] if rows else []


def graders_button(stats: Statistics) -> list[Button]:
    compare = button(_("Compare the graders"), "stats", stats.assignment_id, "about=graders")
    return [compare] if stats.comparisons else []


def graders_card(stats: Statistics, title: str) -> Reply:
    return card(
        _("The graders of {assignment}", assignment=title),
        _verdict(stats),
        Listing([_row(each) for each in stats.comparisons]),
        buttons=[button(_("Statistics"), "stats", stats.assignment_id)],
    )


def _verdict(stats: Statistics) -> str:
    if not stats.comparisons:
        return _("There is nothing to compare until two people have graded the same part.")
    if any(each.differs for each in stats.comparisons):
        return _("A clear difference is unlikely to be chance, but it can also come from the students.")
    return _("With this number of grades, the differences can be chance.")


def _row(comparison: GraderComparison) -> Row:
    if comparison.deduction:
        title = comment_label(comparison.deduction)
        figures = [f"{each.grader}: {_share(each.uses, each.pieces)}" for each in comparison.figures]
    else:
        title = comparison.criterion or _("Total")
        figures = [
            ngettext(
                "{grader}: {mean} in {count} submission",
                "{grader}: mean {mean} in {count} submissions",
                each.pieces,
                grader=each.grader,
                mean=phrases.format_points(each.mean_hundredths),
            )
            for each in comparison.figures
        ]
    badge = Badge(_("Clear difference"), Tone.WARNING) if comparison.differs else None
    return Row(title, badge=badge, body=lines(*figures))


def _share(part: int, pieces: int) -> str:
    return ngettext("{part} of {count} submission", "{part} of {count} submissions", pieces, part=part)
