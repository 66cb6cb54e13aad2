"""Random steps of a class and its operator. People keep every secret, and try it again at any time."""

from collections import Counter
from collections.abc import Callable, Sequence
from copy import deepcopy
from hashlib import sha256
from pathlib import Path
from random import Random
from typing import Any

from lms_cluster.classroom.invitations.proofs import confirmation_code
from protos import lms_pb2 as lms
from storage.state.models.mail import OwedMail
from storage.state.models.people import Session
from tests.accounts.oracle import DAY_MS, Account, Identity, Link, Oracle
from tests.accounts.site import Site

NAMES = ("ann", "ben", "cem", "dee", "eli", "fay", "gus")
STEP_MS = 660_000
"""No sign-in or authentication of an earlier step counts as recent."""


def digest(text: object) -> bytes:
    return sha256(str(text).encode()).digest()


class NotPossible(Exception):
    """There is nothing to do the step with."""


class Story:
    def __init__(self, site: Site, seed: int) -> None:
        self.site, self.random, self.oracle = site, Random(seed), Oracle()
        self.happened: Counter[str] = Counter()
        self.tokens: list[bytes] = []
        self.codes: list[bytes] = []
        self.invitations: list[str] = []
        self.passwords: list[tuple[Account, str]] = []
        self.browsers: list[tuple[Identity, int]] = []
        """Sessions that are still open at the university."""
        self.backups: list[tuple[Path, list[Account]]] = []
        self.registration = 0
        self.introductions: dict[str, bytes] = {}
        root = Account("root", is_administrator=True, password="$argon2id$first")
        self.oracle.accounts.append(root)
        self.passwords.append((root, root.password))
        first = {"username": "root", "display_name": "Root", "password_hash": root.password}
        assert site.send(add_first_administrator=first)
        assert site.send(switch_mail={"on": True})
        self.type_password()

    def play(self, steps: int) -> None:
        for step in self.random.choices(list(STEPS), list(STEPS.values()), k=steps):
            self.site.now_ms += STEP_MS
            try:
                step(self)
            except NotPossible:
                continue
            print(step.__name__, self.oracle.accounts)
            self.check()

    def check(self) -> None:
        """The proved sessions open their accounts, and there are no others."""
        proved = {token: account.name for token, account in self.oracle.sessions.items()}
        assert self.site.users_of(list(proved)) == proved
        with self.site.classroom.reading():
            assert Session.select().count() == len(proved), "somebody holds a session without a proof"

    # --- material for the steps ---

    def pick[T](self, choices: Sequence[T]) -> T:
        """Prefers the latest ones, which are more often valid."""
        if not choices:
            raise NotPossible
        return self.random.choice(choices[-2:] if self.random.random() < 0.5 else choices)

    def new(self, secrets: list[bytes]) -> bytes:
        secrets.append(self.random.randbytes(32))
        return secrets[-1]

    def member(self) -> Account:
        return self.pick(self.oracle.accounts[1:])

    def session(self) -> tuple[bytes, Account]:
        return self.pick(list(self.oracle.sessions.items()))

    def identity(self) -> Identity:
        """Each name belongs to two people at the university."""
        connected = [each.identity for each in self.oracle.accounts if each.identity]
        if connected and self.random.random() < 0.5:
            claim = self.pick(connected).claim
        else:
            claim = self.pick(self.oracle.accounts).name
        return Identity(f"{claim}.{self.random.choice('aab')}", claim, self.registration)

    def root(self) -> bytes:
        """The only administrator always has a way back in."""
        root = self.oracle.accounts[0]
        if root not in self.oracle.sessions.values():
            code = self.new(self.codes)
            reset = {"code": {"username": "root", "code_sha256": code}, "lifetime_ms": DAY_MS}
            assert self.site.send(reset_administrator=reset)
            self.oracle.change_owner(root)
            self.note_link(code, root)
            assert self.open_link(code)
        return next(token for token, each in self.oracle.sessions.items() if each is root)

    def send(self, token: bytes = b"", /, **data: Any) -> lms.PostResponse | None:
        response = self.site.send(token, **data)
        self.happened.update(data.keys() if response else ())
        return response

    def note_link(self, code: bytes, account: Account, session: bytes = b"") -> None:
        self.oracle.end_links(account)
        self.oracle.links[code] = Link(account, self.site.now_ms + DAY_MS, bool(session), session)

    def request(self, token: bytes) -> dict[str, Any]:
        self.introductions[token.hex()] = token
        name = self.random.choice(NAMES)
        return {"token_sha256": token, "introduction": token.hex(), "display_name": name, "username": name}

    # --- the administrator ---

    def import_roster(self) -> None:
        name = self.random.choice(NAMES)
        role = lms.ROLE_INSTRUCTOR if name == "gus" else lms.ROLE_STUDENT
        email = self.random.choice(("", *(f"{name}.{each}@example.org" for each in "aab")))
        row = {"username": name, "display_name": name, "role": role, "email": email}
        if not self.send(self.root(), import_roster={"rows": [row]}):
            return
        if not (account := self.oracle.named(name)):
            self.oracle.accounts.append(account := Account(name))
        if email:
            account.mailbox_is_owners &= account.email == email
            account.is_on_roster, account.email, account.has_ended_address = True, email, False

    def rename(self) -> None:
        account, name = self.member(), self.random.choice(NAMES) + self.random.choice(("", "x"))
        if self.send(self.root(), rename_user={"username": account.name, "new_username": name}):
            assert not self.oracle.named(name)
            account.name, account.is_on_roster = name, True

    def erase(self) -> None:
        account = self.member()
        (item,) = self.site.items(self.root(), kind=lms.KIND_ERASURE, filter={"person": account.name})
        assert self.send(self.root(), erase=item.erasure.request)
        self.oracle.erase(account)

    def disable_or_enable(self) -> None:
        account = next((each for each in self.oracle.accounts if each.is_disabled), None) or self.member()
        account.is_disabled = not account.is_disabled
        assert self.send(
            self.root(), set_disabled={"username": account.name, "disabled": account.is_disabled}
        )
        self.oracle.end_sessions(account)
        self.oracle.end_links(account)

    def make_link(self, account: Account | None = None, *, newcomers: bool = False) -> bytes:
        root, account, code = self.root(), account or self.member(), self.new(self.codes)
        codes = [{"username": account.name, "code_sha256": code}]
        if self.send(root, create_link_codes={"codes": codes, "lifetime_ms": DAY_MS, "newcomers": newcomers}):
            self.note_link(code, account)
        return code

    def reset_password(self) -> None:
        root, account, code = self.root(), self.member(), self.new(self.codes)
        reset = {"code": {"username": account.name, "code_sha256": code}, "lifetime_ms": DAY_MS}
        if self.send(root, reset_password=reset):
            self.oracle.change_owner(account)
            self.note_link(code, account)

    def mail_invitation(self) -> None:
        account = self.member()
        if self.send(self.root(), mail_invitations={"usernames": [account.name]}):
            account.has_ended_address = False
        self.deliver(Link(account, self.site.now_ms + 7 * DAY_MS, is_mailed=True))

    def deliver(self, link: Link) -> None:
        with self.site.classroom.reading():
            numbers = [mail.number for mail in OwedMail.select()]
        for number in numbers:
            code = self.new(self.codes)
            if self.send(issue_mail_link={"number": number, "code_sha256": code}):
                assert not link.account.has_ended_address, "a restore revived an address"
                self.oracle.links[code] = link
            self.send(record_mail={"number": number})

    def invite(self) -> None:
        response = self.send(self.root(), set_invitation={"new_code": self.random.random() < 0.5})
        assert response
        code = response.item.invitation.code
        assert code == self.oracle.invitation or code not in self.invitations, "an old code is back"
        self.oracle.invitation = code
        self.invitations.append(code)

    def approve(self) -> None:
        root, takes_over = self.root(), self.random.random() < 0.5
        item = self.pick(self.site.items(root, kind=lms.KIND_JOIN_REQUEST))
        account = self.member() if self.random.random() < 0.8 else Account("", is_on_roster=False)
        token = self.introductions.get(item.join_request.introduction, b"")
        approval = {
            "id": item.id,
            "username": account.name,
            "take_over": takes_over,
            "code": confirmation_code(token),
        }
        response = self.send(root, decide_join_requests={"approvals": [approval]})
        if not (response and response.added):
            return
        assert token in self.oracle.requests, "a request that had ended was approved"
        is_used = account.is_used or account.has_lost_use
        assert takes_over or not is_used, "an account in use was given away without a decision"
        if not account.name:
            account.name = self.site.users_of([token])[token]
            assert not self.oracle.named(account.name)
            self.oracle.accounts.append(account)
        self.oracle.change_owner(account)
        self.oracle.connect(account, self.oracle.requests.pop(token))
        self.oracle.open(token, account)

    def reconnect(self) -> None:
        if self.send(self.root(), allow_reconnection={}):
            for account in self.oracle.accounts:
                account.reconnects_until_ms = self.site.now_ms + 30 * DAY_MS

    # --- anybody ---

    def open_link(self, code: bytes = b"") -> bool:
        code, token = code or self.pick(self.codes), self.new(self.tokens)
        if works := bool(self.send(create_session={"link_code_sha256": code, "token_sha256": token})):
            self.oracle.use_link(code, token, self.site.now_ms)
        return works

    def type_password(self, known: tuple[Account, str] | None = None) -> None:
        (earlier, password), token = known or self.pick(self.passwords), self.new(self.tokens)
        account = self.oracle.named(earlier.name)
        typed = {"username": earlier.name, "password_hash_sha256": digest(password), "token_sha256": token}
        is_right = account is not None and account.password == password and not account.is_disabled
        assert bool(self.send(create_session=typed)) == is_right
        if account and is_right:
            self.oracle.open(token, account)

    def request_mail(self, account: Account | None = None) -> None:
        account = account or self.member()
        self.send(request_mail_link={"username": account.name})
        self.deliver(Link(account, self.site.now_ms + DAY_MS, account.mailbox_is_owners, is_mailed=True))

    def ask_to_join(self, code: str = "") -> None:
        code, token = code or self.pick(self.invitations), self.new(self.tokens)
        if self.send(ask_to_join={"code": code, **self.request(token)}):
            assert code == self.oracle.invitation, "a revoked invitation worked"
            self.oracle.requests[token] = None

    def sign_in_at_university(self) -> None:
        self.press_button(self.identity(), self.site.now_ms)

    def visit_library(self) -> None:
        self.sign_in_at_university()
        if self.tokens[-1] in self.oracle.sessions:
            self.sign_out(self.tokens[-1])

    def use_shared_computer(self) -> None:
        self.press_button(*self.pick(self.browsers))

    def press_button(self, identity: Identity, authenticated_ms: int) -> None:
        token = self.new(self.tokens)
        data = {"identity": id_token(identity, authenticated_ms), "request": self.request(token)}
        accepted = self.send(sign_in_by_provider=data)
        if account := self.oracle.named(self.site.users_of([token]).get(token, "")):
            self.happened[self.oracle.proof(identity, account, self.site.now_ms)] += 1
            self.oracle.use_identity(identity, account, authenticated_ms, token)
            self.browsers.append((identity, authenticated_ms))
        elif accepted:
            self.oracle.requests[token] = identity

    # --- somebody who is signed in ---

    def sign_in_and_connect(self) -> None:
        ways: list[Callable[[], object]] = [self.type_password, self.open_link, self.add_device]
        self.random.choice(ways)()
        if self.tokens[-1] in self.oracle.sessions:
            self.connect(self.tokens[-1])

    def connect(self, new_session: bytes = b"") -> None:
        token, identity = new_session or self.session()[0], self.identity()
        account, (shown,) = self.oracle.sessions[token], self.site.items(token, kind=lms.KIND_ACCOUNT)
        is_described = identity.claim == account.name and account.is_on_roster
        is_described &= account.email in ("", identity.address) and not shown.user.email_unproved
        if self.send(token, connect_provider={"identity": id_token(identity, self.site.now_ms)}):
            is_proved = new_session and token not in self.oracle.added_devices
            assert is_described or is_proved, "an unattended session connected a stranger"
            assert all(each is account for each in self.oracle.accounts if each.identity == identity)
            if account.identity != identity:
                account.is_connected_by_session = not is_described
            self.oracle.connect(account, identity)

    def set_password(self) -> None:
        token, account = self.session()
        had_one, account.password = bool(account.password), f"$argon2id${len(self.passwords)}"
        assert self.send(token, set_password={"password_hash": account.password})
        if had_one and account.is_connected_by_session:
            account.identity = None
        self.passwords.append((account, account.password))
        self.oracle.end_sessions(account)
        self.oracle.open(token, account)

    def link_device(self) -> None:
        (token, account), code = self.session(), self.new(self.codes)
        if self.send(token, create_own_link={"code_sha256": code, "lifetime_ms": DAY_MS}):
            self.note_link(code, account, token)

    def add_device(self) -> None:
        self.link_device()
        self.open_link(self.codes[-1])

    def sign_out(self, token: bytes = b"") -> None:
        token = token or self.session()[0]
        assert self.send(token, end_session={})
        self.oracle.sign_out(token)

    # --- the operator, and the world ---

    def change_subjects(self) -> None:
        self.registration += 1
        self.browsers.clear()

    def wait(self) -> None:
        self.site.now_ms += self.random.choice((2, 31)) * DAY_MS

    def back_up(self) -> None:
        self.backups.append((self.site.back_up(), deepcopy(self.oracle.accounts)))

    def restore(self) -> None:
        """Afterwards every old way in is tried, and somebody without a password comes back."""
        copy, accounts = self.pick(self.backups)
        recovers, resets = self.random.random() < 0.5, self.random.random() < 0.3
        self.site.go_back(copy, recovers=recovers, resets_passwords=resets)
        self.site.now_ms += STEP_MS
        self.oracle.go_back(accounts, resets_passwords=resets)
        self.happened["recovery" if recovers else "restore"] += 1
        self.check()
        assert not self.site.users_of(self.tokens)
        for code in self.codes:
            self.open_link(code)
        for known in self.passwords:
            self.type_password(known)
        for invitation in sorted(set(self.invitations)):
            self.ask_to_join(invitation)
        for browser in [each for each in self.browsers if each in self.oracle.signed_out]:
            self.press_button(*browser)
        for each in self.oracle.accounts:
            self.request_mail(each)
            namesake = Identity(f"{each.name}.b", each.name, self.registration)
            self.press_button(each.identity or namesake, self.site.now_ms)
        account = self.member()
        if not (account.password or account.is_disabled):
            assert self.open_link(self.make_link(account, newcomers=True)), "there is no way back in"


def id_token(identity: Identity, authenticated_ms: int) -> dict[str, Any]:
    return {
        "issuer": "https://login.example.edu",
        "subject_sha256": digest(identity),
        "profile_sha256": digest(identity.person),
        "username": identity.claim,
        "addresses": [identity.address],
        "stated_address": identity.address,
        "authenticated_ms": authenticated_ms,
    }


STEPS: dict[Callable[[Story], object], int] = {
    Story.import_roster: 6, Story.rename: 2, Story.erase: 2, Story.disable_or_enable: 2, Story.make_link: 3,
    Story.reset_password: 1, Story.mail_invitation: 2, Story.invite: 2, Story.approve: 4, Story.reconnect: 2,
    Story.open_link: 9, Story.type_password: 4, Story.request_mail: 2, Story.ask_to_join: 2,
    Story.sign_in_at_university: 8, Story.use_shared_computer: 4, Story.connect: 4, Story.set_password: 3,
    Story.link_device: 3, Story.sign_out: 3, Story.change_subjects: 1, Story.wait: 1, Story.back_up: 3,
    Story.restore: 2, Story.visit_library: 10, Story.sign_in_and_connect: 4,
}  # fmt: skip
"""With their weights."""
