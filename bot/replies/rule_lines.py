"""The rules of the course total in sentences, and what they have done for a student."""

from collections.abc import Callable, Iterator, Mapping

from bot.arguments.letter_scales import exact_percent
from bot.client import AppliedRule, CourseTotal, FinalGrade, Replaced, RuleKind, RuleWork, TotalRule
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import _, ngettext
from bot.core.phrases import format_points, item_label
from bot.core.richtext import Content, plain

MINIMUMS = (RuleKind.MINIMUM, RuleKind.MISSED, RuleKind.PASSED)


def rule_line(rule: TotalRule, titles: Mapping[str, str] | None = None) -> str:
    """With `titles`, the rule's assignments need not exist yet."""
    title_of = item_label if titles is None else titles.__getitem__
    return f"{work_label(rule.work, title_of)}: {_sentence(rule, title_of)}"


def rule_row(rule: TotalRule) -> Row:
    return Row(work_label(rule.work), body=plain(_sentence(rule)))


def applied_rules(total: CourseTotal) -> list[Content]:
    """Without the minimums, which have their own list."""
    rows = [_applied_row(each) for each in total.applied if each.rule.kind not in MINIMUMS]
    return [Listing(rows, _("Rules that apply"))] if rows else []


def minimums(total: CourseTotal) -> list[Content]:
    """For a total with assumed scores."""
    rows = [_applied_row(each) for each in total.applied if each.rule.kind in MINIMUMS]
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


def reached(minimum: TotalRule, value: int) -> str:
    """`value` is a student's percentage or count."""
    if minimum.kind is RuleKind.PASSED:
        return _("passed: {count}", count=value)
    return _("missed: {count}", count=value) if minimum.kind is RuleKind.MISSED else exact_percent(value)


def _applied_row(applied: AppliedRule) -> Row:
    rule, after = applied.rule, exact_percent(applied.after)
    body = plain(_sentence(rule))
    if rule.kind in MINIMUMS:
        state = reached(rule, applied.after)
        badge = Badge(_("not met"), Tone.BAD) if applied.unmet else Badge(_("met"), Tone.GOOD)
        return Row(work_label(rule.work), [state], badge=badge, body=body)
    title = item_label(applied.assignment_id) if applied.assignment_id else applied.group or _("Course total")
    nothing = _("excused") if applied.assignment_id else "–"
    before = nothing if applied.before is None else exact_percent(applied.before)
    return Row(title, badge=Badge(f"{before} → {after}"), body=body)


def work_label(work: RuleWork, title: Callable[[str], str] = item_label) -> str:
    return ", ".join([*work.group_names, *map(title, work.assignment_ids)])


def _sentence(rule: TotalRule, title: Callable[[str], str] = item_label) -> str:
    amount = _amount(rule)
    weights = [*map(format_points, rule.weights)]
    match rule.kind:
        case RuleKind.CURVE:
            added = amount if rule.in_points else _("{percent} of the maximum", percent=amount)
            text = _("A curve adds {amount} to each score above 0.", amount=added)
        case RuleKind.FLOOR:
            text = _("Each score counts as at least {amount}.", amount=amount)
        case RuleKind.FULL:
            text = _("Full credit at {amount}; more adds nothing.", amount=amount)
        case RuleKind.REPLACE:
            source = work_label(rule.source or RuleWork(), title)
            text = " ".join([_replacement(rule, source), *_limits_of_replacement(rule)])
        case RuleKind.DROP:
            text = _("The lowest {percent} of the grades are dropped, rounded down.", percent=amount)
        case RuleKind.EXTRA:
            text = _(
                "The points of {work} are extra credit within the group.", work=work_label(rule.work, title)
            )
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
        case RuleKind.MINIMUM | RuleKind.MISSED | RuleKind.PASSED:
            exam = (
                [_("This is required for admission to {exam}.", exam=work_label(rule.admits_to, title))]
                if rule.admits_to
                else []
            )
            text = " ".join([_requirement(rule), *exam, _otherwise(rule)])
    return text


def _requirement(rule: TotalRule) -> str:
    if rule.kind is RuleKind.MINIMUM:
        if len(rule.work.group_names) + len(rule.work.assignment_ids) > 1:
            return _("At least {percent} is needed in these together, not in each.", percent=_amount(rule))
        return _("At least {percent} is needed.", percent=_amount(rule))
    if rule.kind is RuleKind.MISSED:
        return _("Work with 0 points counts as missed; the limit is {count}.", count=rule.count)
    text = _("Each assignment must be passed.")
    if rule.count:
        text = ngettext(
            "At least {count} assignment must be passed.",
            "At least {count} assignments must be passed.",
            rule.count,
        )
    each = _("A pass needs {percent} of the points.", percent=_amount(rule))
    return f"{text} {each}" if rule.amount else text


def _limits_of_replacement(rule: TotalRule) -> Iterator[str]:
    if rule.cap:
        yield _("It counts as at most {percent}.", percent=exact_percent(rule.cap))
    if rule.share:
        yield _("It replaces only {percent} of the lower score.", percent=exact_percent(rule.share))


def _amount(rule: TotalRule) -> str:
    if not rule.in_points:
        return exact_percent(rule.amount)
    if rule.amount % 100:
        return _("{points} points", points=format_points(rule.amount))
    return ngettext("{count} point", "{count} points", rule.amount // 100)


def _replacement(rule: TotalRule, source: str) -> str:
    if rule.below:
        text = _(
            "The percentage of {source} replaces a score below {percent}, even if it is lower.",
            source=source,
            percent=exact_percent(rule.below),
        )
        excused = _("It also replaces an excused score.")
        return f"{text} {excused}" if rule.replaces is Replaced.LOWER_OR_EXCUSED else text
    match rule.replaces:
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
    if rule.keeps_grade:
        return _("Otherwise, the grade stands, but the course is not passed.")
    limit = rule.letter if rule.percent_hundredths is None else exact_percent(rule.percent_hundredths)
    if limit:
        return _("Otherwise, the final grade is at most {grade}.", grade=limit)
    return _("Otherwise, the course is not passed.")
