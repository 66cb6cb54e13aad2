"""/erase: removes a person's data for good, or that of the students of a past term."""

from dataclasses import replace

from bot import arguments
from bot.arguments.people import USER, require_user, user_label
from bot.chat import Chat
from bot.client import Erasure, Term
from bot.commands.course.terms import past_term_named, term_label
from bot.commands.people import router
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Option
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, AnyText, _, ngettext, unless_zero
from bot.core.messages import Reply, Role
from bot.replies import card, saved_card
from protos.limits import TITLE_CHARACTERS_MAX

_OF_STAFF = (
    N_("This deletes name and account. Group chats that they have linked are unlinked."),
    N_(
        "These stay without the name: their materials, assignments, announcements, answers, grades "
        "and the audit log."
    ),
)


class EraseArgs(Prepared):
    username: str | None
    term: str | None


async def preview_erasure(chat: Chat, values: EraseArgs) -> Card:
    username = values["username"] or ""
    if bool(username) == bool(values["term"]):
        raise BadValue(_("Name one person, as in /erase barbara, or one past term, as in /erase term=1."))
    if values["term"]:
        term = await past_term_named(chat, values["term"])
        erasure = await chat.lms.preview_erasure(past_term=int(term.id))
    else:
        user = await require_user(chat, username)
        erasure = await chat.lms.preview_erasure(username=user.username)
    if erasure is None:
        raise BadValue(_("There is nobody to erase."))
    headline = _of_term(term, erasure) if values["term"] else [_("Erase {name}?", name=user_label(user))]
    is_student = erasure.people[0].role == Role.STUDENT.value
    reply = card(
        *headline,
        *(_of_students(erasure) if is_student else _OF_STAFF),
        _("Full names and user names in the texts of others are replaced by [erased]."),
        *_in_materials(erasure),
        _(
            "In the web chat, only other students who are signed in keep their history. They lose the "
            "replies that may show this person: all with posts or peer reviews, and all from before Homeroom "
            "0.9. Their receipts stay, and so does a name that somebody has typed."
        ),
        _(
            "The next daily backup replaces all earlier ones. Copies that an operator has made by hand, "
            "downloaded files, sent e-mails, calendar apps and messages in Telegram do not change. A phone "
            "deletes its offline copy when it next connects."
        ),
    )
    return Card(reply, erasure.request)


def _of_term(term: Term, erasure: Erasure) -> list[str]:
    return [
        ngettext(
            "Erase {count} student of {term}?",
            "Erase {count} students of {term}?",
            erasure.count,
            term=term_label(term),
        ),
        ", ".join(user.username for user in erasure.people),
        *phrases.and_more(erasure.count - len(erasure.people)),
        *unless_zero(
            "{count} student is not erased, because they were also in a later term.",
            "{count} students are not erased, because they were also in a later term.",
            erasure.returned,
        ),
    ]


def _of_students(erasure: Erasure) -> list[AnyText]:
    return [
        _(
            "This deletes name and account, {submissions} with {files}, feedback, the messages of "
            "regrade requests, and all questions with their answers.",
            submissions=ngettext("{count} submission", "{count} submissions", erasure.submissions),
            files=ngettext("{count} file", "{count} files", erasure.files),
        ),
        _(
            "It also deletes posts, personal messages, attendance, votes, a final grade that was set by "
            "hand, the texts of peer reviews, and comments on the team."
        ),
        _(
            "These stay without the name: points, the scores in peer reviews and team ratings, quiz "
            "answers, the audit log, and FAQ entries that were rephrased."
        ),
        _(
            "Instructors should first download the gradebook if they must keep it, and /rephrase the FAQ "
            "entries that they want to keep."
        ),
        *unless_zero(
            "{count} submission stays with its files, because it is the work of a team.",
            "{count} submissions stay with their files, because they are the work of teams.",
            erasure.shared_submissions,
        ),
        *unless_zero(
            "{count} scanned paper has no student, and stays. Have it matched first if it may be theirs.",
            "{count} scanned papers have no student, and stay. Have them matched first if one may be theirs.",
            erasure.nameless_papers,
        ),
    ]


def _in_materials(erasure: Erasure) -> list[AnyText]:
    naming = [*erasure.naming_materials, *erasure.naming_assignments]
    if not naming:
        return []
    materials = phrases.item_labels(naming)
    return [_("The name stays in the files of {materials}.", materials=materials)]


@router.command(
    "erase",
    N_("erase a person, or the students of a past term"),
    "/erase barbara",
    ADMINISTRATORS,
    replace(USER, required=False, check=None),
    Option(
        "term",
        N_("Which past term? Its number or name."),
        parse=arguments.bounded(TITLE_CHARACTERS_MAX),
        meaning=Meaning(Sort.TERM),
    ),
    confirm=Confirmation(preview_erasure, label=N_("Erase"), is_dangerous=True),
    title=N_("Erase personal data"),
)
async def erase(chat: Chat, values: EraseArgs) -> Reply:
    receipt = await chat.lms.erase(chat.request_id, values[PREPARED])
    return saved_card(
        receipt,
        ngettext("Erased {count} person", "Erased {count} people", receipt.item),
        _("The course servers now remove the data from their files. One that is down does so later."),
        _("The daily backups keep the data until the next one is made."),
        buttons=[menu_button("users")],
    )
