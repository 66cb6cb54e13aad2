"""The rules of the course total in sentences, and what they have done for a student."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from bot.arguments.letter_scales import exact_percent
from bot.client import AppliedRule, CourseTotal, FinalGrade, Replaced, RuleKind, RuleWork, TotalRule
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import _, ngettext
from bot.core.phrases import format_points, item_label
from bot.core.richtext import Content, plain

_MINIMUMS = (RuleKind.MINIMUM, RuleKind.MISSED)


def rule_line(rule: TotalRule, titles: Mapping[str, str] | None = None) -> str:
    """With `titles`, the rule's assignments need not exist yet."""
    title_of = item_label if titles is None else titles.__getitem__
    return f"{_label(rule.work, title_of)}: {_sentence(rule, title_of)}"


def rule_row(rule: TotalRule) -> Row:
    return Row(_label(rule.work), body=plain(_sentence(rule)))


def applied_rules(total: CourseTotal) -> list[Content]:
    return [Listing([*map(_applied_row, total.applied)], _("Rules that apply"))] if total.applied else []


def minimums(total: CourseTotal) -> list[Content]:
    """For a total with assumed scores."""
    rows = [_applied_row(each) for each in total.applied if each.rule.kind in _MINIMUMS]
    return [Listing(rows, _("The minimums with these points"))] if rows else []


def set_by_hand(grade: FinalGrade | None) -> list[str]:
    if grade is None:
        return []
    return [
        _(
            "An instructor has set the final grade to {grade}: {reason}",
            grade=final_grade_text(grade),
            reason=grade.reason,
        )
    ]


def final_grade_text(grade: FinalGrade) -> str:
    return grade.letter or exact_percent(grade.percent_hundredths or 0)


def _applied_row(applied: AppliedRule) -> Row:
    rule, after = applied.rule, exact_percent(applied.after)
    body = plain(_sentence(rule))
    if rule.kind in _MINIMUMS:
        state = _("missed: {count}", count=applied.after) if rule.kind is RuleKind.MISSED else after
        badge = Badge(_("not met"), Tone.BAD) if applied.unmet else Badge(_("met"), Tone.GOOD)
        return Row(_label(rule.work), [state], badge=badge, body=body)
    title = item_label(applied.assignment_id) if applied.assignment_id else applied.group or _("Course total")
    nothing = _("excused") if applied.assignment_id else "–"
    before = nothing if applied.before is None else exact_percent(applied.before)
    return Row(title, badge=Badge(f"{before} → {after}"), body=body)


def _label(work: RuleWork, title: Callable[[str], str] = item_label) -> str:
    return ", ".join([*work.group_names, *map(title, work.assignment_ids)])


def _sentence(rule: TotalRule, title: Callable[[str], str] = item_label) -> str:
    amount = _amount(rule)
    weights = [*map(format_points, rule.weights)]
    match rule.kind:
        case RuleKind.CURVE:
            added = amount if rule.in_points else _("{percent} of the maximum", percent=amount)
            text = _("A curve adds {amount} to each score above 0.", amount=added)
        case RuleKind.FULL:
            text = _("Full credit at {amount}; more adds nothing.", amount=amount)
        case RuleKind.REPLACE:
            text = _replacement(rule.replaces, _label(rule.source or RuleWork(), title))
        case RuleKind.DROP:
            text = _("The lowest {percent} of the grades are dropped, rounded down.", percent=amount)
        case RuleKind.EXTRA:
            text = _("The points of {work} are extra credit within the group.", work=_label(rule.work, title))
        case RuleKind.BONUS:
            text = _("Everybody gets this weight as a fixed bonus.")
        case RuleKind.EQUAL:
            text = _("Each assignment weighs the same, whatever its points.")
        case RuleKind.RANKS:
            text = _(
                "From the lowest score to the highest, the weights are {weights}.",
                weights=" : ".join(weights),
            )
        case RuleKind.WEIGHTING:
            pairs = zip(rule.work.group_names, map(exact_percent, rule.weights), strict=False)
            text = _(
                "If the total is higher that way, these weights count: {weights}.",
                weights=", ".join(map(" ".join, pairs)),
            )
        case RuleKind.MINIMUM:
            text = _("At least {percent} is needed.", percent=amount)
        case RuleKind.MISSED:
            text = _("Work with 0 points counts as missed; the limit is {count}.", count=rule.count)
    return f"{text} {_otherwise(rule)}" if rule.kind in _MINIMUMS else text


def _amount(rule: TotalRule) -> str:
    if not rule.in_points:
        return exact_percent(rule.amount)
    if rule.amount % 100:
        return _("{points} points", points=format_points(rule.amount))
    return ngettext("{count} point", "{count} points", rule.amount // 100)


def _replacement(replaces: Replaced | None, source: str) -> str:
    match replaces:
        case Replaced.EXCUSED:
            return _("The percentage of {source} replaces an excused score.", source=source)
        case Replaced.LOWER_OR_EXCUSED:
            return _("The percentage of {source} replaces a lower or excused score.", source=source)
        case Replaced.LOWEST:
            return _("The percentage of {source} replaces one lower score.", source=source)
        case Replaced.LOWEST_IF_ALL_TAKEN:
            return _(
                "The percentage of {source} replaces one lower score, if none is excused or 0.", source=source
            )
    return _("The percentage of {source} counts instead, if it is higher.", source=source)


def _otherwise(rule: TotalRule) -> str:
    limit = rule.letter if rule.percent_hundredths is None else exact_percent(rule.percent_hundredths)
    if limit:
        return _("Otherwise, the final grade is at most {grade}.", grade=limit)
    return _("Otherwise, the final grade is the lowest letter.")
