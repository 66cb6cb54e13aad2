"""Checks the rules of a course total, and follows the assignments that they name."""

from collections.abc import Container, Mapping, Sequence

from lms_cluster.classroom.gradebook.group_shares import FULL
from lms_cluster.classroom.gradebook.letters import check_name, name_in
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.rules_versions import RULES_VERSION, SCALES_VERSION
from lms_cluster.classroom.standing.stored_rules import assignments_in
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import TOTAL_RULES_MAX

LOWER = (lms.REPLACED_LOWER, lms.REPLACED_LOWER_OR_EXCUSED)
ONLY_ONE = (lms.REPLACED_LOWEST, lms.REPLACED_LOWEST_IF_ALL_TAKEN)
"""A course can have one such rule, because the total is calculated for each score that it could replace."""
_BY_RANK = (lms.RULE_KIND_EQUAL, lms.RULE_KIND_RANKS)
_SELECTIVE = (*_BY_RANK, lms.RULE_KIND_DROP)
_POINTS_MAX = 100_000
"""In hundredths."""


def with_assignments(rules: Sequence[lms.TotalRule], new_ids: Mapping[str, str]) -> list[lms.TotalRule]:
    """The rules with the new ids of their assignments. A rule that loses all of a list is left out."""
    copies = lms.TotalRules(rules=rules).rules
    for rule in copies:
        for work in _lists(rule):
            work.assignment_ids[:] = [new_ids[each] for each in work.assignment_ids if each in new_ids]
        if not _names(rule.admits_to):
            rule.ClearField("admits_to")  # The minimum stays without its exam.
    return [rule for rule in copies if all(map(_names, _lists(rule)))]


def check_rules(
    rules: Sequence[lms.TotalRule],
    groups: Sequence[lms.GradeGroup],
    existing: Container[str],
    scale: lms.LetterScale,
    version: int = RULES_VERSION,
) -> None:
    """`existing` has the ids of the assignments. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.at_most("rules", len(rules), TOTAL_RULES_MAX)
    fields.done()
    # The points that count in these depend on the scores, so full credit in points could fall as they rise.
    selective = {group.name for group in groups if group.drop_lowest}
    selective.update(name for rule in rules if rule.kind in _SELECTIVE for name in rule.work.group_names)
    decided: set[tuple[int, str]] = set()
    for place, rule in enumerate(rules):
        field = f"rules[{place}]"
        if reason := _fault(rule, version) or ("RULE_REPEATED" if decided & _decisions(rule) else ""):
            fields.wrong(field, reason)
        decided |= _decisions(rule)
        for work in _lists(rule):
            _check_work(work, {group.name for group in groups}, existing, field, fields)
        if rule.below and rule.replaces not in LOWER:
            fields.wrong(field, "RULE_BELOW")
        if {*assignments_in(rule.work, groups)} & {*assignments_in(rule.admits_to, groups)}:
            fields.wrong(field, "RULE_ADMITS_ITSELF")
        _check_numbers(rule, field, fields)
        check_name(field, rule.letter, scale, fields, optional=True)
        check_letters([rule], scale, field, fields)
        if rule.kind == lms.RULE_KIND_FULL and rule.in_points:
            for name in sorted(selective.intersection(rule.work.group_names)):
                fields.wrong(field, "RULE_NEEDS_PERCENT", group=name)
        if rule.kind in (lms.RULE_KIND_EXTRA, lms.RULE_KIND_BONUS):
            _check_bonus(rule.work, [*rules[:place], *rules[place + 1 :]], groups, field, fields)
    fields.done()


def check_letters(rules: Sequence[lms.TotalRule], scale: lms.LetterScale, field: str, fields: Fields) -> None:
    """The rules can be set before there is a scale."""
    for rule in rules:
        if rule.letter and scale.letters and not name_in(scale, rule.letter):
            fields.wrong(field, "RULE_WITHOUT_LETTER", letter=rule.letter)


def _fault(rule: lms.TotalRule, version: int) -> str:
    is_complete = {
        lms.RULE_KIND_CURVE: rule.amount > 0,
        lms.RULE_KIND_FLOOR: version >= SCALES_VERSION and rule.amount > 0,
        lms.RULE_KIND_FULL: rule.amount > 0,
        lms.RULE_KIND_REPLACE: lms.REPLACED_LOWER <= rule.replaces <= lms.REPLACED_LOWEST_IF_ALL_TAKEN,
        lms.RULE_KIND_EQUAL: True,
        lms.RULE_KIND_RANKS: min(rule.weights, default=0) > 0,
        lms.RULE_KIND_WEIGHTING: True,
        lms.RULE_KIND_MINIMUM: rule.amount > 0 and not rule.in_points,
        lms.RULE_KIND_MISSED: True,
        lms.RULE_KIND_PASSED: version >= SCALES_VERSION and not rule.in_points,
        lms.RULE_KIND_DROP: rule.amount > 0 and not rule.in_points,
        lms.RULE_KIND_EXTRA: True,
        lms.RULE_KIND_BONUS: True,
    }
    if not (is_complete.get(rule.kind) and all(map(_names, _lists(rule)))):
        return "RULE_INCOMPLETE"
    if rule.kind in (*_SELECTIVE, lms.RULE_KIND_WEIGHTING, lms.RULE_KIND_BONUS) and rule.work.assignment_ids:
        return "RULE_NEEDS_GROUPS"
    if rule.kind == lms.RULE_KIND_EXTRA and rule.work.group_names:
        return "RULE_NEEDS_ASSIGNMENTS"
    if rule.kind == lms.RULE_KIND_WEIGHTING and len(rule.weights) != len(rule.work.group_names):
        return "WEIGHT_FOR_EACH_GROUP"
    return "RULE_REPLACES_ITSELF" if rule.work == rule.source else ""


def _decisions(rule: lms.TotalRule) -> set[tuple[int, str]]:
    """What no other rule may decide as well."""
    if rule.kind in _BY_RANK:
        return {(lms.RULE_KIND_RANKS, name) for name in rule.work.group_names}
    if rule.kind in (lms.RULE_KIND_CURVE, lms.RULE_KIND_FULL, lms.RULE_KIND_DROP):
        return {(rule.kind, name) for name in _names(rule.work)}
    return {(rule.kind, "")} if rule.replaces in ONLY_ONE else set()


def _check_work(
    work: lms.RuleWork, groups: Container[str], existing: Container[str], field: str, fields: Fields
) -> None:
    if unknown := [name for name in work.group_names if name not in groups]:
        fields.wrong(field, "RULE_WITHOUT_GROUP", group=unknown[0])
    elif unknown := [id_ for id_ in work.assignment_ids if id_ not in existing]:
        fields.wrong(field, "NO_SUCH_ASSIGNMENT", assignment=unknown[0])
    elif (work.group_names and work.assignment_ids) or len(set(_names(work))) < len(_names(work)):
        fields.wrong(field, "RULE_MIXES_WORK")


def _check_bonus(
    work: lms.RuleWork,
    others: Sequence[lms.TotalRule],
    groups: Sequence[lms.GradeGroup],
    field: str,
    fields: Fields,
) -> None:
    """Extra credit within a group and a fixed bonus have no percentage that another rule could use."""
    if filled := [group.name for group in groups if group.name in work.group_names and group.assignment_ids]:
        fields.wrong(field, "RULE_NEEDS_EMPTY_GROUP", group=filled[0])
    elif {name for rule in others for each in _lists(rule) for name in _names(each)} & {*_names(work)}:
        fields.wrong(field, "RULE_NAMES_BONUS")


def _check_numbers(rule: lms.TotalRule, field: str, fields: Fields) -> None:
    limits = [(rule.amount, _POINTS_MAX if rule.in_points else FULL)]
    for value, most in (
        *limits,
        *(
            (each, FULL)
            for each in (*rule.weights, rule.percent_hundredths, rule.cap, rule.share, rule.below)
        ),
    ):
        if value > most:
            fields.wrong(field, "OUT_OF_RANGE", min=0, max=most // 100, sent=points_text(value))


def _lists(rule: lms.TotalRule) -> list[lms.RuleWork]:
    has_source = rule.kind == lms.RULE_KIND_REPLACE or rule.HasField("source")
    exam = [rule.admits_to] if rule.HasField("admits_to") else []
    return [rule.work, *([rule.source] if has_source else []), *exam]


def _names(work: lms.RuleWork) -> list[str]:
    return [*work.group_names, *work.assignment_ids]
