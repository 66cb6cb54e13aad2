"""Accounts: /adduser, /users, /disable and /enable."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.people import USER, find_user, require_user, user_label
from bot.arguments.sections import SECTION, by_section
from bot.chat import Chat
from bot.client import NewDisabling, NewLinkCodes, NewUser, RosterRow, User
from bot.commands.people import router
from bot.commands.people.sign_in_links import one_link
from bot.commands.people.user_sentences import add_username, link_after_sentence, with_each_person
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Cell, Column, Facts, Listing, Narrow, Row, Tone, facts
from bot.core.declarations.arg_kinds import ButtonOption, PasswordArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply
from bot.replies import PAGE, button, card, read_page, saved_card
from bot.replies.item_content import ItemContent, item_card
from bot.replies.links import ShownLinks
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX, EMAIL_CHARACTERS_MAX


async def _require_new(chat: Chat, username: str) -> None:
    """Checks the user name before the bot asks for the other arguments. A past student can be added again."""
    user = await find_user(chat.lms, username)
    if user is not None and not user.left:
        raise BadValue(
            _("There is already a user {username}: {name}.", username=username, name=user.display_name)
        )


async def _role_choices(chat: Chat, values: object) -> list[Choice]:
    return [Choice(role, phrases.capitalize(phrases.role_name(role))) for role in phrases.ROLES]


class AddUserArgs(TypedDict):
    username: str
    role: str
    display_name: str
    password: str
    email: str | None


async def _ask_about_past_student(chat: Chat, values: AddUserArgs) -> Reply | None:
    """Schools give a user name again, often to somebody with the same name."""
    if (user := await find_user(chat.lms, values["username"])) is None or not user.left:
        return None
    return card(
        _("Is this the past student {user}?", user=user_label(user)),
        _("They get the old account with its work. For somebody else, cancel and choose another user name."),
    )


@router.command(
    "adduser",
    N_("add a user"),
    "/adduser barbara student Barbara Liskov",
    ADMINISTRATORS,
    Arg(
        "username",
        N_("What is the new user name?"),
        parse=arguments.username,
        check=_require_new,
        label=N_("User name"),
    ),
    Arg("role", N_("Which role?"), parse=arguments.role, choices=_role_choices, label=N_("Role")),
    arguments.text_arg(
        "display_name", N_("What is their full name?"), DISPLAY_NAME_CHARACTERS_MAX, label=N_("Full name")
    ),
    ButtonOption("email", arguments.bounded(EMAIL_CHARACTERS_MAX)),
    PasswordArg(
        "password",
        N_("What is their first password? Type - for a sign-in link instead."),
        parse=arguments.new_password_or_none,
        choices=arguments.fixed_choices({arguments.NONE: N_("A sign-in link")}),
        known=link_after_sentence,
    ),
    confirm=Confirmation(
        _ask_about_past_student, when=N_("It asks first if a past student has the user name.")
    ),
    sentence_tags=with_each_person,
    sentence_row=add_username,
    label=N_("Add a user"),
)
async def add_user(chat: Chat, values: AddUserArgs) -> Reply:
    receipt = await chat.lms.post(
        chat.request_id,
        NewUser(
            username=values["username"],
            display_name=values["display_name"],
            role=values["role"],
            password=values["password"],
        ),
    )
    user = await _with_address(chat, receipt.item, values)
    way_in = await _sign_in_link(chat, user.username) if not values["password"] else ShownLinks()
    new_link = [_link_button(user)] if way_in.lines else []
    return saved_card(
        receipt,
        _("Added {username} as {role}", username=user.username, role=phrases.role_name(user.shown_role)),
        _user_facts(user),
        *way_in.lines,
        buttons=[*new_link, button(_("Add another"), "adduser"), menu_button("users")],
        files=way_in.qr_codes,
    )


async def _with_address(chat: Chat, user: User, values: AddUserArgs) -> User:
    """Only a roster stores addresses. An error does not undo the creation of the user."""
    if not (email := values["email"]):
        return user
    row = RosterRow(username=user.username, display_name=user.display_name, role=values["role"], email=email)
    is_stored = await unless_failed(chat.lms.import_roster(f"{chat.request_id}-address", [row]))
    return replace(user, email=email) if is_stored else user


def _link_button(user: User) -> Button:
    return button(_("Create a sign-in link"), "linkcode", user.username).about(user.username)


async def _sign_in_link(chat: Chat, username: str) -> ShownLinks:
    """A sign-in link for a new user. An error does not undo the creation of the user."""
    receipt = await unless_failed(
        chat.lms.post(f"{chat.request_id}-link", NewLinkCodes(usernames=[username]))
    )
    if receipt is None:
        return ShownLinks((_("The sign-in link could not be created."),))
    return one_link(chat, receipt.item[0])


class UsersArgs(TypedDict):
    page: int | None
    who: str | None
    section: str | None


@router.command(
    "users",
    N_("list and search users"),
    "/users student",
    ADMINISTRATORS,
    PAGE,
    arguments.text_arg(
        "who",
        N_("Which users? A user name, part of a name, or a role."),
        DISPLAY_NAME_CHARACTERS_MAX,
        required=False,
        meaning=Meaning(Sort.SEARCH),
    ),
    SECTION,
    aside=True,
    label=N_("Users"),
)
@by_section("users")
async def list_users(chat: Chat, values: UsersArgs) -> Reply:
    who = values["who"] or ""
    # The field of the list sends a page: whoever searches there for "ben" means every Ben.
    if who and not values["page"] and (user := await chat.lms.get_first(User, person=who.lower())):
        return item_card(user_content(chat, user)).at("users", user.username)
    shown = await read_page(
        lambda part: chat.lms.get_part(User, part, words=who),
        values["page"],
        "users",
        *([who] if who else []),
        by_family_name=True,
    )
    search = shown.search(_("Search by name"), who)
    if not shown.total:
        nobody = _("No user matches “{words}”.", words=phrases.shorten(who))
        return card(nobody, *search, buttons=[menu_button("users")])
    matching = ngettext(
        "{count} user matches “{words}”",
        "{count} users match “{words}”",
        shown.total,
        words=phrases.shorten(who),
    )
    return shown.card(
        matching if who else ngettext("{count} user", "{count} users", shown.total),
        *search,
        user_listing(shown.items),
        buttons=[menu_button("adduser")],
    ).at("users", words=who)


def user_content(chat: Chat, user: User) -> ItemContent:
    own = user.username == chat.username
    buttons: list[Button] = []
    if not user.disabled:
        buttons.append(_link_button(user))
    if not (user.disabled or _needs_link(user) or own):
        buttons.append(
            button(_("Reset the password"), "resetpassword", user.username).about(user.username).dangerous
        )
    if user.disabled:
        buttons.append(button(_("Enable"), "enable", user.username).about(user.username))
    elif not own:
        buttons.append(button(_("Disable"), "disable", user.username).about(user.username).dangerous)
    buttons.append(button(_("Rename"), "rename", user.username).about(user.username))
    buttons.append(menu_button("audit", user.username).about(user.username))
    return ItemContent(user.display_name, [_user_facts(user, with_name=False)], buttons)


class DisableArgs(TypedDict):
    username: str


async def preview_disabling(chat: Chat, values: DisableArgs) -> Reply:
    user = await require_user(chat, values["username"])
    if user.disabled:
        raise BadValue(_("{username} is already disabled.", username=user.username))
    if user.username == chat.username:
        raise BadValue(_("You cannot disable yourself; another administrator can."))
    return card(
        _("Disable {name} ({username})?", name=user.display_name, username=user.username),
        _("They are signed out immediately and cannot sign in. Their submissions and questions are kept."),
    )


@router.command(
    "disable",
    N_("disable a user"),
    "/disable barbara",
    ADMINISTRATORS,
    USER,
    confirm=Confirmation(preview_disabling, is_dangerous=True),
    title=N_("Disable an account"),
)
async def disable(chat: Chat, values: DisableArgs) -> Reply:
    receipt = await chat.lms.post(chat.request_id, NewDisabling(username=values["username"], disabled=True))
    again = button(_("Enable"), "enable", receipt.item.username).about(receipt.item.username)
    return saved_card(
        receipt,
        _("Disabled {username}", username=receipt.item.username),
        _user_facts(receipt.item),
        buttons=[again],
    )


class EnableArgs(TypedDict):
    username: str


async def preview_enabling(chat: Chat, values: EnableArgs) -> Reply:
    user = await require_user(chat, values["username"])
    if not user.disabled:
        raise BadValue(_("{username} is not disabled.", username=user.username))
    return card(
        _("Enable {name} ({username}) again?", name=user.display_name, username=user.username),
        _way_back(user),
    )


def _needs_link(user: User) -> bool:
    return user.without_password and not (user.connected or user.from_lms)


def _way_back(user: User) -> str:
    if _needs_link(user):
        return _("They have no password, so send them a new sign-in link.")
    return _("They can sign in again as before.")


@router.command(
    "enable",
    N_("enable a disabled user"),
    "/enable barbara",
    ADMINISTRATORS,
    USER,
    confirm=Confirmation(preview_enabling),
    title=N_("Enable an account"),
)
async def enable(chat: Chat, values: EnableArgs) -> Reply:
    receipt = await chat.lms.post(chat.request_id, NewDisabling(username=values["username"], disabled=False))
    user, link = receipt.item, _link_button(receipt.item)
    return saved_card(
        receipt,
        _("Enabled {username}", username=user.username),
        _user_facts(user),
        *([_way_back(user)] if _needs_link(user) else []),
        buttons=[link.primary if _needs_link(user) else link],
    )


def _states(user: User) -> list[str]:
    has_state = {
        _("in a past term"): user.left,
        _("disabled"): user.disabled,
        _("no password yet"): _needs_link(user),
        _("university account"): user.connected or user.from_lms,
    }
    return [state for state, applies in has_state.items() if applies]


def user_listing(users: Sequence[User]) -> Listing:
    columns = [_("Name"), _("User name"), _("Role"), _("Section")]
    return Listing(
        [*map(_user_row, users)], columns=[*map(Column, columns), Column(_("Status"), narrow=Narrow.BESIDE)]
    )


def _user_row(user: User) -> Row:
    roles, states = phrases.role_names(user.shown_role, administers=user.administers), _states(user)
    badge = Badge(states[0], Tone.BAD if user.disabled else Tone.NEUTRAL) if states else None
    return Row(
        user.display_name,
        [user.username, roles, *user.sections, *states[1:]],
        badge=badge,
        button=button(user.username, "users", user.username),
        cells=[
            *map(Cell, (user.username, phrases.capitalize(roles), ", ".join(user.sections))),
            Cell(", ".join(states[1:]), badge=badge),
        ],
        picture="avatar",
    )


def _user_facts(user: User, *, with_name: bool = True) -> Facts:
    """The headline has the name, or else the user name."""
    return facts(
        (_("Name"), user.display_name) if with_name else (_("User name"), user.username),
        (_("Role"), phrases.role_names(user.shown_role, administers=user.administers)),
        (_("Sections") if len(user.sections) > 1 else _("Section"), ", ".join(user.sections)),
        (_("Account"), ", ".join(_states(user))),
        (_("School id"), user.sourced_id),
        (_("E-mail"), user.email),
        (_("Earlier user names"), ", ".join(user.former_usernames)),
    )
