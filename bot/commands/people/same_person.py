"""The part of a roster's card on which the administrator says who has an account already."""

import json
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict, dataclass

from bot.arguments.people import user_label
from bot.content.tables.roster_namesakes import NOBODY, Decisions, Namesake, Namesakes
from bot.core.blocks import Row
from bot.core.declarations.confirmation import AMENDMENTS, PREPARED, Prepared, amendment_button
from bot.core.i18n import _, ngettext
from bot.core.messages import Button
from bot.core.richtext import Content
from bot.replies.people_lists import first_rows
from protos.limits import RENAMES_MAX

PAIRS_SHOWN = 10
_ALL_SAME, _ALL_NEW = "all=same", "all=new"

type Pairs = Sequence[Sequence[str]]


class Decided(Prepared, total=False):
    amendments: str


@dataclass(frozen=True, slots=True)
class Plan:
    """What a card has shown, by user names."""

    renames: Pairs = ()
    """The old and the new one."""
    waiting: Sequence[str] = ()
    """The rows that are skipped."""
    undecided: Pairs = ()
    """A row, and an account that may be of the same person."""

    @classmethod
    def stored_in(cls, values: Prepared) -> Plan:
        stored = json.loads(values.get(PREPARED) or "{}")
        # An open card of 0.9.0 has only the renames.
        return cls(stored) if isinstance(stored, list) else cls(**stored)

    def as_text(self) -> str:
        return json.dumps(asdict(self))

    def answer_for_all(self, line: str) -> Decisions:
        """Where a name fits several rows or accounts, "same" would not say which."""
        if line == _ALL_NEW:
            return {row: NOBODY for row, account in self.undecided if row != account}
        rows, accounts = (Counter(pair[side] for pair in self.undecided) for side in (0, 1))
        return {row: account for row, account in self.undecided if rows[row] == accounts[account] == 1}


def decisions_in(values: Decided) -> Decisions:
    return dict(json.loads(values.get(AMENDMENTS) or "{}"))


def decide(values: Decided, line: str) -> str | None:
    """Reads the line of a button. It decides only about those whom its card has counted."""
    plan = Plan.stored_in(values)
    answers = {each: plan.answer_for_all(each) for each in (_ALL_SAME, _ALL_NEW)}
    answers |= {f"{row}/{account}": {row: account} for row, account in plan.undecided}
    answers |= {f"{row}/{NOBODY}": {row: NOBODY} for row in answers[_ALL_NEW]}
    return json.dumps({**decisions_in(values), **answers[line]}) if line in answers else None


def namesake_details(namesakes: Namesakes) -> list[Content]:
    details: list[Content] = []
    if namesakes.open:
        heading = _("These may have an account already, and are skipped until you decide:")
        details += first_rows(list(map(_row, namesakes.open)), PAIRS_SHOWN, heading)
        details.append(
            _(
                "Anybody can type a name when they join. Choose “Same person” only if you know who uses the "
                "account: it gets this student's grades."
            )
        )
    if namesakes.same:
        rows = [Row(f"{user_label(each.user)} → {user_label(each.row)}") for each in namesakes.same]
        details += first_rows(rows, RENAMES_MAX, _("These keep their account, with the details of the file:"))
    if namesakes.later:
        details.append(
            ngettext(
                "One import renames {most} accounts. For the last one, send the file again afterwards.",
                "One import renames {most} accounts. For the other {count}, send the file again afterwards.",
                len(namesakes.later),
                most=RENAMES_MAX,
            )
        )
    return details


def _row(pair: Namesake) -> Row:
    row, account = pair.row.username, pair.user.username
    details = [pair.row.sourced_id, pair.row.email, _("account: {user}", user=user_label(pair.user))]
    same = _("Same person: {users}", users=", ".join(dict.fromkeys((row, account))))
    actions = [amendment_button(same, f"{row}/{account}")]
    if pair.has_same_username:
        details.append(_("if it is somebody else's, change the user name in the file"))
    else:
        actions.append(amendment_button(_("New account: {user}", user=row), f"{row}/{NOBODY}"))
    return Row(user_label(pair.row), details, actions=actions, action_label=_("Same person"))


def buttons_for_all(plan: Plan) -> list[Button]:
    same, new = (len(plan.answer_for_all(line)) for line in (_ALL_SAME, _ALL_NEW))
    return [
        *([amendment_button(_("Same people ({count})", count=same), _ALL_SAME)] if same > 1 else []),
        *([amendment_button(_("New accounts ({count})", count=new), _ALL_NEW)] if new > 1 else []),
    ]
