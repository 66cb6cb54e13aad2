"""The step for the weights and the rules of the course total."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.arguments.letter_scales import exact_percent
from bot.client import GradeGroup, GradeWeights, LmsClient, Origin, RuleWork, TotalRule, weights_change
from bot.content.course_folder.folder import COURSE_FILE
from bot.content.course_folder.lines import Section, Step
from bot.content.course_folder.origins import Settings, compare, digest, encoded, remembered
from bot.content.course_folder.steps import Plan, overwritten
from bot.core.i18n import _
from bot.replies.rule_lines import rule_line
from bot.settings.setting import NONE
from bot.settings.table import change_line

_WEIGHTS, _RULES = "weights", "rules"


class _Weights:
    """Merges the groups of the folder with those of the course. The list of groups is one setting, and so are
    the rules and each assignment's group. Work for which the folder names no group stays in its own, and
    gets the likely one if it needs a group."""

    def __init__(self, plan: Plan, ids: Mapping[str, str], in_use: GradeWeights | None) -> None:
        old, old_rules = (in_use.groups, in_use.rules) if in_use else ((), ())
        tasks = [each for each in plan.contents.assignments if ids.get(each.place)]
        declared = plan.contents.weights.groups
        has_no_group = {NONE} - {each.name for each in (*declared, *old)}
        wanted = {
            ids[each.place]: "" if each.group in has_no_group else each.group for each in tasks if each.group
        }
        current = dict.fromkeys(wanted, "") | {id_: each.name for each in old for id_ in each.assignment_ids}
        settings, stored = dict(_settings(declared, wanted)), plan.origins.get(_WEIGHTS)
        if not declared:
            del settings[_WEIGHTS]
        rules = [_with_ids(each, ids) for each in plan.contents.weights.rules or ()]
        if plan.contents.weights.rules is not None:
            settings = {**settings, _RULES: digest(rules)}
        in_course = {**_settings(old, current), _RULES: digest(old_rules)}
        self.differences = compare(settings, in_course, stored, plan.calendar.now())
        self.rules = rules if _RULES in self.differences.from_folder else None
        """None if those of the course stay."""
        groups = declared if _WEIGHTS in self.differences.from_folder else old
        names = {"", *(each.name for each in groups)}
        # Either side can have removed or renamed a group.
        for id_, name in wanted.items():
            if name in names and (id_ in self.differences.from_folder or current[id_] not in names):
                current[id_] = name
        self.uncounted = [id_ for id_, name in wanted.items() if not (name or current[id_])]
        decided = _decided_without_group(in_use) | wanted.keys()
        for place, name in plan.likely_groups.items():
            id_ = ids.get(place, "")
            needs_group = id_ and id_ not in decided and current.get(id_) not in names
            if needs_group and name and name in names:
                current[id_] = name
        self.groups = [
            replace(each, assignment_ids=tuple(id_ for id_, name in current.items() if name == each.name))
            for each in groups
        ]
        self.origin = Origin(item_id=_WEIGHTS, settings=encoded({**remembered(stored), **settings}))


def _decided_without_group(weights: GradeWeights | None) -> set[str]:
    """The ids of the work that does not count, or counts only by a rule."""
    if weights is None:
        return set()
    grouped = {id_ for group in weights.groups for id_ in group.assignment_ids}
    works = (work for rule in weights.rules for work in (rule.work, rule.source) if work)
    in_rules = {id_ for work in works for id_ in work.assignment_ids}
    return {*weights.ungrouped, *in_rules}.difference(grouped, weights.need_group)


def _with_ids(rule: TotalRule, ids: Mapping[str, str]) -> TotalRule:
    """An assignment that does not exist yet gets an empty id."""

    def changed(work: RuleWork) -> RuleWork:
        return replace(work, assignment_ids=tuple(ids.get(place, "") for place in work.assignment_ids))

    return replace(rule, work=changed(rule.work), source=rule.source and changed(rule.source))


def _can_be_checked(rule: TotalRule) -> bool:
    return all((*rule.work.assignment_ids, *(rule.source.assignment_ids if rule.source else ())))


def _settings(groups: Sequence[GradeGroup], names_by_id: Mapping[str, str]) -> Settings:
    shares = digest([replace(each, assignment_ids=()) for each in groups])
    return {_WEIGHTS: shares} | {id_: digest(name) for id_, name in names_by_id.items()}


async def plan_weights(plan: Plan, ids: Mapping[str, str]) -> None:
    """Adds the step for the weights, if they differ. `ids` is the result of `plan_assignments`."""
    named = {
        each.place: each.group or plan.likely_groups.get(each.place) for each in plan.contents.assignments
    }
    if not (plan.contents.weights.groups or any(named.values())):
        return
    lms, stored = plan.lms, await plan.lms.grade_weights()
    if not (stored or plan.contents.weights.groups):
        return
    old = stored.groups if stored else ()
    weights = _Weights(plan, ids, stored)
    plan.keep(COURSE_FILE, [_("Weights")] if weights.differences.from_chat else [])
    has_new_work = any(name and ids.get(place) == "" for place, name in named.items())
    is_decided = not (stored and set(stored.need_group).intersection(weights.uncounted))
    is_same = _comparable(weights.groups) == _comparable(old) and weights.rules is None and is_decided
    if is_same and not has_new_work:
        plan.remember(weights.origin)
        return

    async def preview(request_id: str) -> None:
        """The new assignments do not exist yet."""
        rules = weights.rules and [*filter(_can_be_checked, weights.rules)]
        await lms.previewing.set_grade_weights(
            request_id, weights_change(weights.groups, rules, weights.uncounted)
        )

    async def run(lms: LmsClient, request_id: str) -> None:
        with_new_ids = _Weights(plan, ids, stored)
        change = weights_change(with_new_ids.groups, with_new_ids.rules, with_new_ids.uncounted)
        await lms.set_grade_weights(request_id, change)
        await lms.record_sync([with_new_ids.origin])

    details = [
        f"{each.name} {exact_percent(100 * each.weight + each.weight_hundredths)}" for each in weights.groups
    ]
    details += _moves(plan, ids, old, weights.groups)
    if weights.rules is not None:
        titles = {each.place: each.content.title for each in plan.contents.assignments}
        details += [rule_line(each, titles) for each in plan.contents.weights.rules or ()] or [_("no rules")]
    details += overwritten([_("Weights")] if weights.differences.from_both else [])
    section = Section.CHANGE if old else Section.PUBLISH
    await plan.add(Step(section, _("Weights"), details, _WEIGHTS, run=run, decides_points=True), preview)


def _moves(
    plan: Plan, ids: Mapping[str, str], old: Sequence[GradeGroup], new: Sequence[GradeGroup]
) -> list[str]:
    """A line for each existing assignment that changes its group."""
    before, after = (
        {id_: each.name for each in groups for id_ in each.assignment_ids} for groups in (old, new)
    )
    titles = {ids.get(each.place, ""): each.content.title for each in plan.contents.assignments}
    return [
        change_line(title, before.get(id_, _("no group")), after.get(id_, _("no group")))
        for id_, title in titles.items()
        if old and before.get(id_) != after.get(id_)
    ]


def _comparable(groups: Sequence[GradeGroup]) -> list[GradeGroup]:
    return [replace(each, assignment_ids=tuple(sorted(each.assignment_ids))) for each in groups]
