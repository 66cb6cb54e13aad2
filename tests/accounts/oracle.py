"""Who may hold which account, by the rules of the manual. It imports nothing of the product.

It is told what was shown and what the classroom has accepted, and never reads the classroom's tables.
A restore does not make it forget who has used or lost an account.
"""

from copy import deepcopy
from dataclasses import dataclass, field
from itertools import count

DAY_MS = 86_400_000


@dataclass(frozen=True)
class Identity:
    """What the university says. Two people can have the same `claim`, but not the same `person`."""

    person: str
    claim: str
    registration: int
    """Every new registration of the client changes all subjects."""

    @property
    def address(self) -> str:
        return f"{self.person}@example.org"


@dataclass(eq=False)
class Account:
    name: str
    is_administrator: bool = False
    is_used: bool = False
    is_disabled: bool = False
    password: str = ""
    identity: Identity | None = None
    is_on_roster: bool = True
    """False while it has the username that a request to join has made."""
    is_connected_by_session: bool = False
    """The claim did not name the account, so the connection ends with the password."""
    reconnects_until_ms: int = 0
    email: str = ""
    mailbox_is_owners: bool = False
    key: int = field(default_factory=count().__next__)
    """The same in every backup."""
    has_lost_use: bool = False
    """It was first used, disabled or erased in writes that a restore has lost."""
    has_ended_identity: bool = False
    """Such writes have shut `identity` out."""
    has_ended_address: bool = False
    """Such writes have shut `email` out, and no administrator has used it since."""


@dataclass(frozen=True)
class Link:
    account: Account
    expires_ms: int
    is_own: bool = False
    """It adds a device. Any other link gives the account a new owner."""
    session: bytes = b""
    """The link ends with it."""
    is_mailed: bool = False


@dataclass
class Oracle:
    accounts: list[Account] = field(default_factory=list)
    sessions: dict[bytes, Account] = field(default_factory=dict)
    links: dict[bytes, Link] = field(default_factory=dict)
    requests: dict[bytes, Identity | None] = field(default_factory=dict)
    invitation: str = ""
    authentications: dict[bytes, int] = field(default_factory=dict)
    """When the university has authenticated the person for each session."""
    signed_out: set[tuple[Identity | None, int]] = field(default_factory=set)
    """The authentications whose sessions were left. A restore does not undo that."""
    latest: dict[int, Account] = field(default_factory=dict)
    """By key: the true state of the accounts, also of those that were erased or that a backup lacked."""
    added_devices: set[bytes] = field(default_factory=set)

    def named(self, name: str) -> Account | None:
        return next((each for each in self.accounts if each.name == name), None)

    def proof(self, identity: Identity, account: Account, now_ms: int) -> str:
        """Why the identity may open the account."""
        has_address = account.email == identity.address and not account.has_ended_address
        if account.identity == identity:
            is_decided = has_address or now_ms < account.reconnects_until_ms
            assert is_decided or not account.has_ended_identity, "a restore revived a university account"
            return "subject"
        assert all(each.identity != identity for each in self.accounts), "a subject opened a second account"
        if account.identity and account.identity.person == identity.person:
            assert now_ms < account.reconnects_until_ms, "a new subject needed no administrator"
            assert not account.is_administrator, "an administrator was reconnected without a proof"
            return "move"
        assert account.name == identity.claim, "an identity opened an account that it does not name"
        assert not account.is_used, "an equal name opened an account in use"
        assert has_address or not account.email, "a namesake got an account with another's address"
        assert has_address or not account.has_lost_use, "a restore made an account unused"
        return "claim"

    def open(self, token: bytes, account: Account) -> None:
        assert not account.is_disabled, "a disabled account was opened"
        self.sessions[token], account.is_used = account, True

    def use_link(self, code: bytes, token: bytes, now_ms: int) -> None:
        link = self.links.pop(code, None)
        assert link, "a link worked after it was used or revoked"
        assert now_ms < link.expires_ms, "an expired link worked"
        assert not link.session or link.session in self.sessions, "a link worked after its session"
        if link.session:
            self.added_devices.add(token)
        if not link.is_own:
            self.change_owner(link.account)
        link.account.mailbox_is_owners |= link.is_mailed
        self.open(token, link.account)

    def use_identity(self, identity: Identity, account: Account, authenticated_ms: int, token: bytes) -> None:
        if not account.is_used:
            self.change_owner(account)
            account.mailbox_is_owners = True
        assert (identity, authenticated_ms) not in self.signed_out, "the next person at a computer got in"
        self.connect(account, identity)
        self.authentications[token] = authenticated_ms
        self.open(token, account)

    def connect(self, account: Account, identity: Identity | None) -> None:
        for other in self.accounts:
            if other.identity == identity:
                other.identity = None
        account.identity, account.reconnects_until_ms, account.has_ended_identity = identity, 0, False

    def sign_out(self, token: bytes) -> None:
        account = self.sessions.pop(token)
        if token in self.authentications:
            self.signed_out.add((account.identity, self.authentications[token]))

    def end_sessions(self, account: Account) -> None:
        self.sessions = {token: each for token, each in self.sessions.items() if each is not account}

    def end_links(self, account: Account) -> None:
        self.links = {code: each for code, each in self.links.items() if each.account is not account}

    def change_owner(self, account: Account) -> None:
        self.end_sessions(account)
        self.end_links(account)
        account.password, account.identity, account.mailbox_is_owners = "", None, False
        account.is_connected_by_session = False

    def erase(self, account: Account) -> None:
        self.change_owner(account)
        self.accounts.remove(account)
        account.is_disabled, self.latest[account.key] = True, account

    def go_back(self, accounts: list[Account], *, resets_passwords: bool) -> None:
        """Old passwords work again only because the operator has decided to keep them."""
        self.latest |= {each.key: each for each in self.accounts}
        self.accounts = deepcopy(accounts)
        self.sessions, self.links, self.requests, self.invitation = {}, {}, {}, ""
        for account in self.accounts:
            true = self.latest[account.key]
            account.has_lost_use = true.is_disabled or true.is_used or true.has_lost_use
            account.has_ended_identity = (
                true.is_disabled or true.has_ended_identity or true.identity != account.identity
            )
            account.has_ended_address = (
                true.is_disabled or true.has_ended_address or true.email != account.email
            )
            account.reconnects_until_ms = 0
            if resets_passwords:
                self.change_owner(account)
