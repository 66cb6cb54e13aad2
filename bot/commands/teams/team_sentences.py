"""Reads the teams of an assignment from a sentence."""

from dataclasses import replace

from bot.arguments import is_item_id
from bot.commands.teams.team_rows import stored_teams
from bot.core.declarations.meanings import Meaning, Reader, Sort
from documents.language.name_search import Fit, fit
lazy from bot.understanding.tags import EXCEPT, OLD, Span
lazy from bot.understanding.values.items import assignments_in
lazy from bot.understanding.values.number_words import in_figures
lazy from bot.understanding.values.people import full_names, people_in
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.slot import Job, Slot


async def read_teams(slot: Slot) -> list[str]:
    if slot.has("assignment"):
        span = slot.take("assignment")[-1]
        found = [each for each in await assignments_in(slot, span) if each != slot.subject]
        return found if len(found) == 1 else slot.give_up()
    if slot.has("size") and not slot.has("student"):
        return [in_figures(slot.one("size"))]
    known = full_names(slot).keys()
    teams = [team.split() for team in slot.earlier.split(",") if known & set(team.split())]
    said = _said_teams(slot)
    people = [each for team in said for each in team]
    replaced = [each for span in slot.job.tagged(OLD) for each in people_in(slot, span)]
    if slot.has("swap", "team"):
        stored = await stored_teams(slot.chat, slot.subject) if slot.assignment else []
        if not (said := _rearranged(slot, people, [*teams, *stored])):
            return slot.give_up()
    elif teams and len(replaced) == len(people) == 1:
        said = [
            [people[0] if each in replaced else each for each in team]
            for team in teams
            if replaced[0] in team
        ]
    elif teams and len(people) == 1 and not slot.has("next"):
        said = [list(dict.fromkeys([*teams[-1], *people]))]
    placed = {*replaced, *(each for team in said for each in team)}
    teams = [*([each for each in team if each not in placed] for team in teams), *said]
    for span in slot.job.tagged(EXCEPT):
        if len(alone := people_in(slot, span)) == 1:
            teams = [[each for each in team if each not in alone] for team in teams] or [alone]
            slot.job.taken.add(span)
    return [", ".join(" ".join(team) for team in teams if team) or slot.earlier]


def _said_teams(slot: Slot) -> list[list[str]]:
    """A comma after a single name continues its team: "Ada, Linus and Grace"."""
    teams: list[list[str]] = [[]]
    end = 0
    for span in slot.take("", "student", "next"):
        if span.part == "next" and slot.typed(span) == "," and len(teams[-1]) == 1:
            continue
        if span.part == "next" or "\n" in slot.job.source.text[end : span.start]:
            teams.append([])
        if span.part != "next":
            teams[-1] += people_in(slot, span, or_typed=True) or slot.give_up([span])
        end = span.end
    return [team for team in teams if team]


def _rearranged(slot: Slot, people: list[str], teams: list[list[str]]) -> list[list[str]]:
    """The teams that change if two people swap, or if they join somebody."""

    def partners(member: str) -> list[str]:
        team = next((team for team in teams if member in team), [member])
        return [each for each in team if each not in people]

    if slot.one("swap"):
        if len(people) != 2 or partners(people[0]) == partners(people[1]):
            return []
        return [[*partners(one), other] for one, other in (people, people[::-1])]
    hosts = [each for span in slot.take("team") for each in people_in(slot, span)]
    return [[*partners(hosts[0]), *people]] if len(hosts) == 1 and people else []


async def with_team_names(probe: Probe, spans: list[Span]) -> list[Span]:
    """The name in "team Pandas" is neither a student nor an assignment. It only divides the teams."""
    source = probe.source

    def is_name(span: Span) -> bool:
        is_student = probe.values(replace(span, tag="teams.student"))
        is_title = any(
            fit(source.typed(span), each.title) >= Fit.ALL_WORDS for each in source.course.assignments
        )
        follows = source.text[: span.start].lower().endswith(" team ")
        return follows and source.text[span.start].isupper() and not (source.words or is_student or is_title)

    return [replace(span, tag="teams.next=yes") if is_name(span) else span for span in spans]


async def with_size_in_its_field(job: Job, row: dict[str, str]) -> None:
    """The form that asks for the assignment has a field for the size, and none for typed teams."""
    words, is_known = row.get("teams", ""), is_item_id(row.get("assignment", ""), "A")
    if words.isdecimal() and row.get("random", "").isdecimal():  # "random teams of 2 or 3"
        row["random"] = max(row["random"], row.pop("teams"), key=int)
    elif words.isdecimal() and words != "1" and ("size" in row or not is_known):
        row["size"] = row.pop("teams")


TEAMS_MEANING = Meaning(
    Sort.TEAMS, reader=Reader(read_teams, "student next size assignment team swap", subtracts=True)
)
