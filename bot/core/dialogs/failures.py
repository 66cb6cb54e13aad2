"""Explains why a command has failed, and offers the next step: a retry, a sign-in, or another answer."""

from collections.abc import Iterable
from dataclasses import replace

from bot.core.chat_state import Dialog, count_wrong_password
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg, LinkCodeArg, SecretArg
from bot.core.declarations.confirmation import PREPARED
from bot.core.dialogs.access import sign_in_first, signs_in, wrong_role
from bot.core.dialogs.asking import Asking
from bot.core.dialogs.cards import Refusal
from bot.core.dialogs.dialog_replies import Advance, DialogReplies
from bot.core.dialogs.forms import rejected_fields
from bot.core.drafts.drafts import Drafts
from bot.core.errors import LmsError, NotSignedIn
from bot.core.i18n import N_, AnyText, _, duration
from bot.core.messages import Button, Frontend, Role
from bot.core.registry import Registry
from bot.core.sentences import joined
from bot.core.turn import dialog_steps as steps
from bot.core.turn import repeatable
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.deletion import delete_text_of
from bot.core.turn.recent import Sight
from protos.shared.logs import Logger

log = Logger(__name__)

NOT_LINKED = N_("This group is not linked to the course. An instructor can link it with /linkgroup.")
SESSION_ENDED = N_("Your session ended. To continue, use /login.")
_NO_QUORUM = N_(
    "The course servers are not available right now. Nothing was saved. Please try again in a "
    "moment, or check /status."
)

# The codes whose message is meant for the user. Any other code is a bug.
_FOR_USERS = frozenset(
    {"INVALID_ARGUMENT", "FAILED_PRECONDITION", "ABORTED", "ALREADY_EXISTS", "PERMISSION_DENIED"}
)


class Failures:
    def __init__(
        self,
        conversation: ChatConversation,
        replies: DialogReplies,
        advance: Advance,
        asking: Asking,
        secrets: dict[str, str],
        now: float,
    ) -> None:
        self._registry = conversation.registry
        self._conversation = conversation
        self._replies = replies
        self._advance = advance
        self._asking = asking
        self._secrets = secrets
        self._now = now
        self._drafts = Drafts(conversation)

    async def report(self, command: Command, dialog: Dialog, error: LmsError) -> None:
        """Explain the error, and offer the next step as a button."""
        log.info(
            f"/{command.name} was refused (ref {log_reference(dialog)})", code=error.code, reason=error.reason
        )
        if error.code not in steps.MAY_BE_SAVED:
            self._drafts.update(steps.new_request(dialog))
        match error.code:
            case "UNAUTHENTICATED":
                await self._report_unauthenticated(command, dialog, error)
            case _ if error.reason == "TEXT_IS_PASSWORD":
                self._replies.offers = []
                self._conversation.state = self._conversation.state.without_offers()
                await delete_text_of(self._conversation, dialog)
                await self._replies.refuse(error.message)
                self._conversation.outcome.sight = Sight()  # no follow-up may repeat the text
            case "PERMISSION_DENIED" if not self._conversation.roles & command.roles:
                await self._replies.refuse(wrong_role(command, self._conversation.roles))
            case "INVALID_ARGUMENT" if error.violations:
                await self._report_fields(command, dialog, error)
            case _:
                await self._report_by_code(command, dialog, error)

    async def refuse_unread(self, error: LmsError) -> None:
        """The nodes could not say what a plain message is for. No guess may wait for them, and run later."""
        if error.code == "UNAUTHENTICATED":
            self._conversation.note_session_ended()
            await self._replies.refuse(joined((SESSION_ENDED, _("Then send your message again.")), " "))
        else:
            why = _NO_QUORUM if error.reason == "NO_QUORUM" else error.message
            await self._replies.refuse(why, self._conversation.hold(_("Try again")))

    async def _report_by_code(self, command: Command, dialog: Dialog, error: LmsError) -> None:
        match error.code:
            case "RESOURCE_EXHAUSTED":
                await self._replies.refuse(_try_again(error))
            case "UNAVAILABLE":
                message = _NO_QUORUM if error.reason == "NO_QUORUM" else error.message
                await self._replies.refuse(message, self._repeat_button(_("Try again"), dialog))
            case "UNKNOWN" if error.reason == "OUTCOME_UNKNOWN":
                message = _(
                    "I could not confirm that it was saved. Choose “Check now”: it is never saved twice."
                )
                await self._replies.refuse(message, self._repeat_button(_("Check now"), dialog))
            case "ABORTED" if PREPARED in dialog.words:
                await self._advance(steps.without_prepared(dialog), refusal=Refusal(None, error.message))
            case "NOT_FOUND" if str(error.message):
                lists = buttons_for(self._registry, command.lists, self._conversation.roles)
                await self._replies.refuse_input(command, dialog, error.message, *lists)
            case code if code in _FOR_USERS and str(error.message):
                await self._replies.refuse_input(
                    command, dialog, error.message, *self._retry_later(dialog, error)
                )
            case _:
                log.error(
                    f"an unexpected error (ref {log_reference(dialog)})", code=error.code, why=str(error)
                )
                await self.report_bug(dialog)

    def _retry_later(self, dialog: Dialog, error: LmsError) -> list[Button]:
        """A button after a temporary refusal. The nodes have stored that, so the retry is a new request."""
        if error.reason != "ANSWERS_AWAITED":
            return []
        return [self._repeat_button(_("Try again"), steps.new_request(dialog))]

    def _repeat_button(self, text: AnyText, dialog: Dialog) -> Button:
        return repeatable.button(self._conversation, text, self._replies.with_send_times(dialog))

    async def report_bug(self, dialog: Dialog) -> None:
        await self._replies.refuse(
            _(
                "Something went wrong on our side. If it happens again, tell an administrator: "
                "ref {reference}.",
                reference=log_reference(dialog),
            )
        )

    async def _report_unauthenticated(self, command: Command, dialog: Dialog, error: LmsError) -> None:
        conversation = self._conversation
        if conversation.role is Role.GROUP:
            conversation.state = replace(conversation.state, session=None)
            await self._replies.refuse(NOT_LINKED)
            return
        with_code = command.has_given(LinkCodeArg, self._secrets)
        if isinstance(error, NotSignedIn):
            await self._replies.refuse(sign_in_first(command))
        elif with_code:  # Codes are too long to be guessed, so wrong ones are not counted.
            await self._replies.refuse(error.message)
        elif any(steps.use_unformatted(arg, self._secrets) for arg in command.args if signs_in(command)):
            await self._advance(dialog)
        elif signs_in(command):
            conversation.state = count_wrong_password(conversation.state, self._now)
            if self._now < conversation.state.locked_until:
                await self._replies.refuse(_("Five wrong attempts. You can sign in again in ten minutes."))
            else:
                # Ask at once: the user retypes the password, which must not be taken for an ordinary message.
                secret = next(arg for arg in command.args if isinstance(arg, SecretArg))
                self._secrets.clear()
                message = _("Wrong user name or password. For another user name, use /login.")
                if conversation.incoming.frontend is Frontend.PAGE:
                    message = _("Wrong user name or password.")
                if self._registry.services and not conversation.ways.passwords:
                    who_has_one = _(
                        "In this course, only administrators have passwords. Everybody else signs in with "
                        "their university account or a link."
                    )
                    message = joined((message, who_has_one), "\n")
                await self._advance(dialog, message, secret)
        else:
            conversation.note_session_ended()
            expires_at = self._now + steps.LIFETIME_SECONDS
            waiting = replace(self._replies.with_send_times(dialog), expires_at=expires_at).out_of_sight()
            conversation.state = replace(conversation.state, waiting=waiting)
            await self._replies.refuse(SESSION_ENDED)

    async def _report_fields(self, command: Command, dialog: Dialog, error: LmsError) -> None:
        """Ask again for the first invalid argument."""
        error.labels = {arg.name: arg.label for arg in command.args if arg.label} | error.labels
        reason = error.explanation()
        invalid = rejected_fields(command, error.violations)
        for each, why in invalid:
            self._replies.forms.reject(each, dialog.words.get(each.name), why)
        arg = invalid[0][0] if invalid else None
        if arg is None:
            await self._replies.refuse_input(command, dialog, reason)
        elif isinstance(arg, FilesArg):
            dialog = steps.without_files(dialog)
            has_sentence = any(map(error.is_sentence, error.violations.values()))
            await self._asking.ask_for_files(command, dialog, reason, repeats_question=not has_sentence)
        elif steps.use_unformatted(arg, self._secrets):
            await self._advance(steps.new_request(dialog))
        else:
            # A page's form sends the later passwords again, and the user may have changed them.
            is_form = self._conversation.incoming.frontend is Frontend.PAGE
            for each in command.args[command.args.index(arg) :] if is_form else [arg]:
                self._secrets.pop(each.name, None)
            await self._advance(steps.ask_again(dialog, arg), reason, arg)


def buttons_for(registry: Registry, names: Iterable[str], roles: frozenset[Role]) -> list[Button]:
    """A button for each of these commands that one of the roles may use."""
    offered = [registry.commands[name] for name in names]
    return [Button(str(each.label or f"/{each.name}"), each.name) for each in offered if roles & each.roles]


def _try_again(error: LmsError) -> str:
    message = (str(error.message) or _("Too many requests")).rstrip(".")
    if error.retry_after > 0:
        return _("{refusal}; try again in {span}.", refusal=message, span=duration(error.retry_after))
    return _("{refusal}; try again later.", refusal=message)


def log_reference(dialog: Dialog) -> str:
    return dialog.request_id[:4]
