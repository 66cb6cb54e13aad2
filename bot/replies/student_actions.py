"""What staff can do with the students of a list: the buttons below it, and the names on their cards."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from bot.arguments.kept_lists import KEPT_LISTS
from bot.chat import Chat
from bot.core import phrases
from bot.core.declarations.roles import ADMINISTRATORS, INSTRUCTORS, MAY_EXTEND, STAFF
from bot.core.i18n import _, ngettext
from bot.core.messages import Button
from bot.core.richtext import Block, Content, Text, plain
from bot.replies import button
from documents.language.name_order import by_family_name, name_list

NAMES_IN_A_PARAGRAPH = 30


@dataclass(frozen=True, slots=True)
class Names(Block):
    """A page lets them scroll, so that the card's warnings and buttons stay in view."""

    names: str

    @property
    def text(self) -> Text:
        return plain(self.names)


def action_buttons(chat: Chat, usernames: Sequence[str], assignment_id: str = "") -> list[Button]:
    """Each begins a command for exactly these students. `assignment_id` is the list's work, if it has one."""
    return [*message_buttons(chat, usernames), *arrangement_buttons(chat, usernames, assignment_id)]


def message_buttons(chat: Chat, usernames: Sequence[str]) -> list[Button]:
    """Returns the button for a message to these students, if the user may send one."""
    if not (usernames and chat.roles & STAFF) or chat.options.past_term:
        return []
    students = KEPT_LISTS.word_for(chat.username, usernames)
    return [button(_("Send a message"), "message", f"students={students}").about(*usernames)]


def arrangement_buttons(chat: Chat, usernames: Sequence[str], assignment_id: str = "") -> list[Button]:
    """Returns the buttons for an extension, an excuse and a move, as far as the user may use them."""
    if not usernames or chat.options.past_term:
        return []
    students = KEPT_LISTS.word_for(chat.username, usernames)
    work = [assignment_id] if assignment_id else []
    offers = (
        (MAY_EXTEND, button(_("Grant an extension"), "extend", *work, f"student={students}")),
        (STAFF, button(_("Excuse"), "excuse", *work, f"students={students}")),
        (INSTRUCTORS | ADMINISTRATORS, button(_("Move to a section"), "move", f"students={students}")),
    )
    return [offer.about(*usernames) for roles, offer in offers if chat.roles & roles]


def all_names(names: Mapping[str, str]) -> str:
    """Takes names by username, and leaves nobody out. Namesakes also get their usernames."""
    counts = Counter(names.values())
    ordered = sorted(names.items(), key=lambda person: by_family_name(person[1], person[0]))
    return name_list(
        phrases.name_and_username(name, username) if counts[name] > 1 else name for username, name in ordered
    )


def name_or_count(names: Mapping[str, str]) -> str:
    """For the headline of a card: "Ada Lovelace", or "12 students"."""
    return (
        all_names(names) if len(names) == 1 else ngettext("{count} student", "{count} students", len(names))
    )


def name_lines(names: Mapping[str, str]) -> list[Content]:
    """The names that `name_or_count` has only counted."""
    if len(names) > NAMES_IN_A_PARAGRAPH:
        return [Names(all_names(names))]
    return [all_names(names)] if len(names) > 1 else []
