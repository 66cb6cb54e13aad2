"""Which mails are owed, what they say, and whose account a mailed link opens."""

from datetime import UTC, datetime
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from lms_cluster.classroom.invitations.proofs import confirmation_code
from lms_cluster.classroom.mail.addresses import owner_of_address
from lms_cluster.classroom.mail.notifications import owner_of_unsubscribe_code
from lms_cluster.classroom.mail.outbox import HOUR_MS, REFUSED_DAYS, due_mails
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.config import MailConfig
from lms_cluster.errors import LmsError
from lms_cluster.mail.composing import compose_mail
from lms_cluster.mail.unseen import UnseenEvents
from protos import lms_pb2 as lms
from storage.state.models.mail import OwedMail
from tests.lms_cluster.course import HASH, MINUTE_MS, PEOPLE, Course, at, token
from tests.mail_server import HOST, SENDER, WEB_URL, Received

pytestmark = pytest.mark.slow

CONFIG = MailConfig(f"{HOST}:1", SENDER, "Raft", WEB_URL)
IDENTITY = {"issuer": "https://example.edu", "subject_sha256": token("one")}


class Office:
    """Does what the leader does, without a server."""

    def __init__(self, course: Course) -> None:
        self.course = course
        self.unseen = UnseenEvents(ZoneInfo("UTC"))
        self.codes: list[str] = []

    def addresses(self, version: int = RULES_VERSION, **addresses: str) -> None:
        rows = [
            {
                "username": name,
                "display_name": name.title(),
                "role": PEOPLE.get(name, lms.ROLE_STUDENT),
                "email": email,
            }
            for name, email in addresses.items()
        ]
        self.course.accepted("root", version=version, import_roster={"rows": rows})

    def chat(self, username: str, **record: Any) -> None:
        chat = {"token_sha256": token(username), "record": {"service": "web", **record}}
        self.course.accepted("", save_chats={"chats": [chat]})

    def sees(self, username: str) -> None:
        self.chat(username, cursor=self.course.events(username)[-1].cursor)

    def queue(self, minutes: int = 0) -> None:
        self.course.now_ms += minutes * MINUTE_MS
        with self.course.classroom.reading():
            queue = self.unseen.due(self.course.now_ms, 10)
        if queue.recipients:
            self.course.accepted("", queue_notification_mails=queue)

    def due(self) -> list[OwedMail]:
        with self.course.classroom.reading():
            return due_mails(self.course.now_ms)

    def send(self, minutes: int = 0, *, records: bool = True) -> dict[str, Received]:
        """The mails after so many more minutes, by username."""
        self.queue(minutes)
        sent = {}
        for mail in self.due():
            code = f"code-{len(self.course.log)}"
            with self.course.classroom.reading():
                composed = compose_mail(mail.number, code, CONFIG, self.course.now_ms)
            if composed and composed.has_link:
                self.course.accepted("", issue_mail_link={"number": mail.number, "code_sha256": token(code)})
                self.codes.append(code)
            if composed:
                sent[mail.user_id] = Received([composed.recipient], composed.message)
            if records:
                self.course.accepted("", record_mail={"number": mail.number})
        return sent

    def request(self, address: str) -> None:
        with self.course.classroom.reading():
            username = owner_of_address(address)
        self.course.accepted("", request_mail_link={"username": username, "language": "de"})

    def open(self, code: str) -> str:
        """The user who is signed in, or the reason of the refusal."""
        session = {"link_code_sha256": token(code), "token_sha256": token(f"session {len(self.course.log)}")}
        outcome = self.course.outcome("", create_session=session)
        return outcome.accepted.item.id or LmsError.of(outcome).reason


@pytest.fixture
def office(course: Course) -> Office:
    office = Office(course)
    row = {"username": "ann", "display_name": "Ann", "role": lms.ROLE_STUDENT, "email": "Ann@example.org"}
    # As imported by 0.4.0, which has no mailboxes.
    course.apply(course.command("root", version=10, import_roster={"rows": [row]}))
    course.announcement("From before mail was turned on.")
    course.accepted("", switch_mail={"on": True})
    return office


def lines(mail: Received) -> list[str]:
    return [line[2:] for line in mail.text.splitlines() if line.startswith("- ")]


# --- notifications ---


def test_mail_follows_the_title_and_the_time_zone_that_staff_have_set(office: Office) -> None:
    course = office.course
    course.now_ms += 36 * 60 * MINUTE_MS - course.now_ms % (24 * 60 * MINUTE_MS)  # 21:00 in Tokyo
    office.chat("ann", settings={"quiet_from": "20:00", "quiet_until": "23:00", "changed_ms": course.now_ms})
    course.accepted("grace", set_course_details={"title": "Soils", "time_zone": "Asia/Tokyo"})
    course.announcement()
    assert not office.send(120)
    assert office.send(10)["ann"].message["From"].startswith("Soils ")


def test_what_stays_unseen_is_gathered_into_one_mail_and_then_nothing_is_written(office: Office) -> None:
    course = office.course
    assert not office.send(60)
    course.material("Week 1")
    assert not office.send(9)
    course.announcement()
    assert lines(office.send(1)["ann"]) == ["New material: “Week 1”", "An announcement"]
    entries = len(course.log)
    assert not office.send(600)
    office.unseen = UnseenEvents(ZoneInfo("UTC"))
    assert not office.send(600)
    assert len(course.log) == entries


def test_the_next_mail_waits_for_an_hour(office: Office) -> None:
    office.course.announcement()
    assert office.send(10)
    office.course.material("Week 1")
    assert not office.send(59)
    assert lines(office.send(1)["ann"]) == ["New material: “Week 1”"]


def test_what_a_chat_has_shown_is_not_mailed_even_if_it_is_owed_already(office: Office) -> None:
    office.course.announcement()
    office.sees("ann")
    office.course.material("Week 1")
    assert lines(office.send(10, records=False)["ann"]) == ["New material: “Week 1”"]
    office.sees("ann")
    assert not office.send()
    assert not office.due()


def test_a_mail_has_no_grade_feedback_or_text_of_a_question(office: Office) -> None:
    course = office.course
    office.addresses(version=11, grace="grace@example.org")
    assignment = course.assignment(points=987, due_ms=course.now_ms + 100 * HOUR_MS)
    course.grade(course.submission("ann", assignment, "zqx work"), points=543)
    course.release(assignment)
    question = course.question("ann", text="zqx question", private=True)
    course.accepted("grace", answer={"query_id": question, "text": "zqx answer"})
    course.announcement("zqx announcement")
    mails = office.send(10)
    assert lines(mails["ann"]) == [
        "New assignment: “Elections”",
        "A grade was released: “Elections”",
        "A reply for you",
        "An announcement",
    ]
    assert lines(mails["grace"]) == ["Work was handed in", "A message from a student"]
    for mail in mails.values():
        words = [word for word in f"{mail.message['Subject']} {mail.text}".split() if WEB_URL not in word]
        assert not any(secret in word for word in words for secret in ("zqx", "543", "987", "argued"))
    assert "Ann" not in mails["grace"].text


def test_a_mail_follows_language_muting_digest_and_quiet_hours(office: Office) -> None:
    course = office.course
    assert datetime.fromtimestamp(course.now_ms / 1000, UTC).hour == 8
    office.addresses(version=11, bob="bob@example.org", alan="alan@example.org")
    office.chat("ann", app_language="de", settings={"muted": ["materials"], "changed_ms": 1})
    office.chat("bob", settings={"quiet_from": "08:05", "quiet_until": "09:00", "changed_ms": 1})
    office.chat("alan", settings={"digest_at": "13:00", "time_zone": "Europe/Berlin", "changed_ms": 1})
    course.material("Week 1")
    course.announcement()
    mails = office.send(59)
    assert {name: lines(mail) for name, mail in mails.items()} == {"ann": ["Eine Ankündigung"]}
    assert mails["ann"].message["Subject"] == "Raft: eine neue Benachrichtigung"
    assert list(office.send(1)) == ["bob"]
    assert not office.send(3 * 60 + 9)
    assert list(office.send(1)) == ["alan"]


def test_nobody_is_notified_who_is_disabled_has_never_signed_in_or_has_no_usable_address(
    office: Office,
) -> None:
    office.addresses(bob="bob@example.org, eve@example.org", cleo="cleo@example.org", alan="alan@example.org")
    office.course.announcement()
    office.queue(10)
    office.course.accepted("root", set_disabled={"username": "alan", "disabled": True})
    assert list(office.send()) == ["ann"]


def test_a_mail_does_not_call_a_withdrawn_assignment_new(office: Office) -> None:
    course = office.course
    assignment = course.assignment(due_ms=course.now_ms + 48 * HOUR_MS)
    course.accepted("grace", withdraw_assignment={"assignment_id": assignment})
    assert lines(office.send(10)["ann"]) == ["An assignment was withdrawn: “Elections”"]


def test_a_reminder_is_not_mailed_after_the_work_was_handed_in(office: Office) -> None:
    course = office.course
    office.addresses(bob="bob@example.org")
    assignment = course.assignment(due_ms=course.now_ms + 48 * HOUR_MS)
    office.send(25 * 60)
    course.accepted("", remind_of_due={"assignment_id": assignment})
    course.submission("bob", assignment)
    assert {name: lines(mail) for name, mail in office.send(60).items()} == {"ann": ["Due soon: “Elections”"]}


def test_a_reminder_is_mailed_by_the_student_s_own_due_date(office: Office) -> None:
    course = office.course
    assignment = course.assignment(due_ms=course.now_ms + 48 * HOUR_MS)
    office.send(25 * 60)
    course.accepted("", remind_of_due={"assignment_id": assignment})
    due = at(course.now_ms + 72 * HOUR_MS)
    course.accepted("grace", grant_extension={"assignment_id": assignment, "student": "ann", "due": due})
    assert lines(office.send(60)["ann"]) == ["Your due date has changed"]
    course.now_ms += 50 * HOUR_MS
    course.accepted("", remind_of_due={"assignment_id": assignment, "student": "ann"})
    assert lines(office.send(10)["ann"]) == ["Due soon: “Elections”"]


def test_a_notification_that_waited_for_the_old_address_goes_to_the_new_one(office: Office) -> None:
    office.course.announcement("No class.")
    office.queue(10)
    office.addresses(ann="lee@example.org")
    assert not office.send(60)  # it may be a namesake's
    office.course.accepted("", create_session={"username": "ann", "token_sha256": token("again")})
    office.course.accepted(
        "again", connect_provider={"identity": IDENTITY | {"addresses": ["lee@example.org"]}}
    )
    mail = office.send(60)["ann"]
    assert mail.recipients == ["lee@example.org"]
    assert lines(mail) == ["An announcement", "A university account was connected to your account"]


def test_a_restored_address_gets_notifications_only_after_an_import(office: Office) -> None:
    office.course.announcement()
    office.course.accepted("", revoke_secrets={})
    assert not office.send(60)
    office.course.sign_in("root")
    office.addresses(ann="Ann@example.org")
    assert lines(office.send(60)["ann"]) == ["An announcement"]


def test_a_repeated_mail_has_the_same_id_and_later_events_get_another(office: Office) -> None:
    course = office.course
    course.announcement()
    course.now_ms += 10 * MINUTE_MS
    with course.classroom.reading():
        of_other_leader = UnseenEvents(ZoneInfo("UTC")).due(course.now_ms, 10)
    first = office.send(records=False)["ann"]
    course.material("Week 1")
    again = office.send(5)["ann"]
    assert (again.message["Message-ID"], again.text) == (first.message["Message-ID"], first.text)
    course.accepted("", queue_notification_mails=of_other_leader)
    assert not office.due()
    assert office.send(60)["ann"].message["Message-ID"] != first.message["Message-ID"]


def test_nothing_is_mailed_from_the_time_when_it_was_off(office: Office) -> None:
    course = office.course
    for author, name in (("", "switch_mail"), ("ann", "set_mail")):
        course.announcement()
        office.queue(60)
        assert office.due()
        course.accepted(author, **{name: {"on": False}})
        course.announcement()
        assert not office.send(60)
        course.accepted(author, **{name: {"on": True}})
        assert not office.send(60)
    course.announcement()
    assert lines(office.send(60)["ann"]) == ["An announcement"]


def test_a_refused_mail_is_repeated_for_days_and_only_administrators_learn_for_whom(office: Office) -> None:
    course = office.course
    course.announcement()
    office.queue(10)
    ((mail,), first_ms) = office.due(), course.now_ms
    while course.get("root", lms.KIND_USER, filter={"refused_mail": True}).items or course.now_ms == first_ms:
        for due in office.due():
            refusal = {"number": mail.number, "refusal": due.refusals + 1, "reply_code": "550"}
            course.apply(*[course.command("", record_mail=refusal)] * 2)
            assert not office.due()
        course.now_ms += HOUR_MS
    assert (course.now_ms - first_ms) // (24 * HOUR_MS) == REFUSED_DAYS
    assert course.refusal("grace", lms.KIND_USER, filter={"refused_mail": True}).reason == "WRONG_ROLE"


def invite(office: Office, *names: str) -> None:
    office.addresses(**{name: f"{name}@example.org" for name in names})
    office.course.accepted("root", mail_invitations={"usernames": names})


def refuse(office: Office, mail: OwedMail, cause: str) -> None:
    refusal = {"number": mail.number, "refusal": mail.refusals + 1, "reply_code": "550", "cause": cause}
    office.course.apply(*[office.course.command("", record_mail=refusal)] * 2)


def test_after_a_rate_limit_the_rest_goes_out_at_that_rate_with_one_refusal_a_minute(office: Office) -> None:
    invite(office, *(f"student{number}" for number in range(12)))
    refusals = []
    while office.due():
        attempts = 0
        while due := office.due():
            if (attempts := attempts + 1) <= 3:
                office.course.accepted("", record_mail={"number": due[0].number})
            else:
                refuse(office, due[0], "rate")
        refusals.append(attempts - 3)
        office.course.now_ms += MINUTE_MS
    assert refusals == [9, 1, 1, 0]


@pytest.mark.parametrize("cause", ["login", "sender", "rate", "content", "recipient", ""])
def test_a_mail_that_is_always_refused_goes_last(office: Office, cause: str) -> None:
    invite(office, "cleo", "dan")
    for _ in range(3):
        refuse(office, office.due()[0], cause)
        office.course.now_ms += HOUR_MS
    invite(office, "eve")
    assert [each.user_id for each in office.due()] == ["eve", "dan", "cleo"]


def test_a_refused_sender_uses_up_no_attempts_of_a_mail_which_waits_for_two_weeks(office: Office) -> None:
    invite(office, "cleo")
    for cause in ["sender"] * 50 + ["recipient"]:
        refuse(office, office.due()[0], cause)
        office.course.now_ms += 5 * MINUTE_MS
    days = 0
    while due := office.due():
        refuse(office, due[0], "sender")
        office.course.now_ms += 24 * HOUR_MS
        days += bool(office.due())
    assert days == 14
    office.course.accepted("root", mail_invitations={"newcomers": True})
    assert ("cleo", 0) in [(each.user_id, each.refusals) for each in office.due()]


# --- links ---


def is_signed_in(course: Course, username: str) -> bool:
    return course.outcome(username, set_mail={"on": True}).HasField("accepted")


def test_a_requested_link_works_once(office: Office) -> None:
    office.request("ann@EXAMPLE.org")
    mail = office.send(records=False)["ann"]
    assert mail.recipients == ["Ann@example.org"]
    assert mail.message["Subject"] == "Anmeldung bei Raft"
    assert f"{WEB_URL}#start={office.codes[0]}\n" in mail.text
    assert office.send(records=False)["ann"].message["Message-ID"] == mail.message["Message-ID"]
    assert [office.open(code) for code in (*office.codes, office.codes[0])] == [
        "ann",
        "LINK_USED",
        "LINK_USED",
    ]
    assert not office.due()


@pytest.mark.parametrize("way", ["password", "link", "approval", "mail"])
def test_a_requested_link_shares_the_account_only_with_a_confirmed_owner(office: Office, way: str) -> None:
    """Somebody else may have asked to join in Ann's name, or have found her link."""
    course, session = office.course, {"token_sha256": token("ann")}
    names = {"introduction": "Ann", "display_name": "Ann", "username": "ann", **session}
    if way != "password":
        office.request("ann@example.org")
        office.send()
        office.open(office.codes[-1])
        course.outcome("ann", end_session={})
    match way:
        case "link":
            codes = [{"username": "ann", "code_sha256": token("on paper")}]
            course.accepted("root", create_link_codes={"codes": codes, "lifetime_ms": HOUR_MS})
            course.accepted("", create_session={"link_code_sha256": token("on paper"), **session})
        case "approval":
            code = course.accepted("grace", set_invitation={}).item.invitation.code
            course.accepted("", ask_to_join={"code": code, **names})
            approval = {
                "id": "J1",
                "username": "ann",
                "take_over": True,
                "code": confirmation_code(session["token_sha256"]),
            }
            course.accepted("root", decide_join_requests={"approvals": [approval]})
        case "mail":
            course.accepted("root", mail_invitations={"usernames": ["ann"]})
            office.send()
            course.accepted("", create_session={"link_code_sha256": token(office.codes[-1]), **session})
    assert is_signed_in(course, "ann")
    course.now_ms += MINUTE_MS
    office.request("ann@example.org")
    is_confirmed = way == "mail"
    assert ("Sitzungen" in office.send()["ann"].text) != is_confirmed
    assert office.open(office.codes[-1]) == "ann"
    assert is_signed_in(course, "ann") == is_confirmed


@pytest.mark.parametrize("verified", [["noor@example.org"], []])
def test_a_requested_link_shares_an_account_only_if_the_provider_knows_the_address(
    office: Office, verified: list[str]
) -> None:
    office.addresses(noor="noor@example.org")
    identity = IDENTITY | {"username": "noor", "stated_address": "noor@example.org", "addresses": verified}
    office.course.accepted(
        "", sign_in_by_provider={"identity": identity, "request": {"token_sha256": token("noor")}}
    )
    assert is_signed_in(office.course, "noor")
    office.request("noor@example.org")
    assert ("Sitzungen" in office.send()["noor"].text) != bool(verified)
    assert office.open(office.codes[-1]) == "noor"
    assert is_signed_in(office.course, "noor") == bool(verified)


@pytest.mark.parametrize("proof", ["invitation", "provider"])
@pytest.mark.parametrize(("name", "number"), [("ann", ""), ("bob", ""), ("bob", "4711")])
def test_an_address_that_a_roster_adds_by_name_opens_no_used_account(
    office: Office, name: str, number: str, proof: str
) -> None:
    course, address = office.course, "namesake@example.edu"
    row = {"username": name, "display_name": name.title(), "role": lms.ROLE_STUDENT, "sourced_id": number}
    for email in "", address, address:
        course.accepted("root", import_roster={"rows": [row | {"email": email}]})
    code = {"username": name, "code_sha256": token("on paper")}
    course.accepted("root", reset_password={"code": code, "lifetime_ms": HOUR_MS})
    office.request(address)
    course.accepted("root", mail_invitations={"newcomers": True})
    assert not office.due()
    if proof == "invitation":
        course.accepted("root", mail_invitations={"usernames": [name]})
        office.send()
        office.open(office.codes[-1])
    else:
        course.sign_in(name)
        course.accepted(name, connect_provider={"identity": IDENTITY | {"addresses": [address]}})
    office.request(address)
    assert office.send()[name].recipients == [address]


def test_an_address_of_a_past_term_may_be_somebody_elses_now(office: Office) -> None:
    office.course.accepted("root", start_term={"name": "Next", "starts": at(office.course.now_ms)})
    office.request("ann@example.org")
    assert not office.due()
    office.addresses(ann="Ann@example.org")
    office.request("ann@example.org")
    assert not office.due()


def test_links_are_limited_but_a_stranger_s_requests_always_leave_a_valid_one(office: Office) -> None:
    sent = []
    for minutes in (0, 0, 1, 1, 1, 58):
        office.course.now_ms += minutes * MINUTE_MS
        office.request("ann@example.org")
        sent.append(len(office.send()))
    assert sent == [1, 0, 1, 1, 0, 0]
    assert [office.open(code) for code in office.codes] == ["LINK_EXPIRED", "LINK_EXPIRED", "ann"]
    office.course.now_ms += MINUTE_MS
    office.request("ann@example.org")
    assert office.due()
    assert not office.send(60)


def test_no_link_is_mailed_on_request_to_an_administrator_a_shared_address_or_a_disabled_user(
    office: Office,
) -> None:
    shared = "family@example.org"
    office.addresses(
        root="root@example.org", bob=shared, cleo=shared.upper(), alan="alan@example.org", version=11
    )
    office.course.accepted("root", set_disabled={"username": "alan", "disabled": True})
    for address in ("root@example.org", shared, "alan@example.org", "nobody@example.org", ""):
        office.request(address)
    assert not office.due()


def test_a_new_address_ends_the_old_one_s_links_and_its_first_link_ends_the_sessions(office: Office) -> None:
    course = office.course
    course.announcement()
    unsubscribe_code = office.send(10)["ann"].text.split("/")[-1].strip()
    office.request("ann@example.org")
    office.send()
    office.open(office.codes.pop())
    course.sign_in("ann")
    course.now_ms += MINUTE_MS
    office.request("ann@example.org")
    office.send(records=False)
    row = {"username": "ann", "display_name": "Ann", "role": lms.ROLE_STUDENT, "email": "eve@example.org"}
    assert course.refused("grace", import_roster={"rows": [row]}).reason == "WRONG_ROLE"
    for email in "ann@example.org", "eve@example.org":
        course.accepted("root", import_roster={"rows": [row | {"email": email, "sourced_id": "4711"}]})
    assert (office.open(office.codes[0]), office.due()) == ("LINK_USED", [])
    with course.classroom.reading(), pytest.raises(LmsError):
        owner_of_unsubscribe_code(unsubscribe_code)
    for ends_sessions in (True, False):
        office.request("eve@example.org")
        assert ("Sitzungen" in office.send(1)["ann"].text) == ends_sessions
        assert office.open(office.codes[-1]) == "ann"
        assert is_signed_in(course, "ann") != ends_sessions
        course.sign_in("ann")


def test_newcomers_with_an_address_of_their_own_are_invited_once(office: Office) -> None:
    course, newcomers = office.course, {"newcomers": True, "language": "de"}
    office.addresses(cleo="cleo@example.org", dan="", eve="twins@example.org", fay="twins@example.org")
    assert course.refused("grace", mail_invitations=newcomers).reason == "WRONG_ROLE"
    response = course.accepted("root", mail_invitations=newcomers)
    assert (response.added, [item.id for item in response.items]) == (1, ["dan", "eve", "fay"])
    assert not course.accepted("root", mail_invitations=newcomers).added
    assert "7 Tage" in office.send()["cleo"].text
    assert not course.accepted("root", mail_invitations=newcomers).added
    course.accepted("root", mail_invitations={"usernames": ["cleo"]})
    assert office.send()["cleo"].message["Subject"] == "Your invitation to Raft"
    course.now_ms += 6 * 24 * HOUR_MS
    assert [office.open(code) for code in office.codes] == ["LINK_USED", "cleo"]


def test_a_request_leaves_an_administrator_s_link_valid(office: Office) -> None:
    codes = [{"username": "ann", "code_sha256": token("on paper")}]
    office.course.accepted("root", create_link_codes={"codes": codes, "lifetime_ms": HOUR_MS})
    office.request("ann@example.org")
    assert office.send()
    assert [office.open(code) for code in ("on paper", *office.codes)] == ["ann", "LINK_USED"]


# --- ways in that must end ---


def hand_out(office: Office, username: str, how: str = "link", author: str = "root") -> str:
    """Returns the code of a link that an administrator passes on."""
    code = f"handed out {len(office.course.log)}"
    digest = {"username": username, "code_sha256": token(code)}
    if how == "reset":
        office.course.accepted(author, reset_password={"code": digest, "lifetime_ms": HOUR_MS})
    else:
        office.course.accepted(author, create_link_codes={"codes": [digest], "lifetime_ms": HOUR_MS})
    return code


def test_a_corrected_address_ends_a_link_of_a_mail_merge_and_a_first_address_does_not(office: Office) -> None:
    codes = [hand_out(office, username) for username in ("ann", "bob")]
    office.addresses(ann="right@example.org", bob="bob@example.org")
    assert [office.open(code) for code in codes] == ["LINK_USED", "bob"]


def test_a_new_password_ends_links_of_every_author(office: Office) -> None:
    code = hand_out(office, "ann")
    office.request("ann@example.org")
    office.send()
    office.course.accepted("ann", set_password={"password_hash": HASH})
    assert [office.open(each) for each in (code, *office.codes)] == ["LINK_USED"] * 2


def test_after_a_reset_nobody_returns_by_mail_without_an_invitation(office: Office) -> None:
    office.request("ann@example.org")
    office.send()
    assert office.open(office.codes[-1]) == office.open(hand_out(office, "ann", "reset")) == "ann"
    office.course.now_ms += HOUR_MS
    office.request("ann@example.org")
    assert not office.send()
    office.course.accepted("root", mail_invitations={"usernames": ["ann"]})
    office.send()
    assert office.open(office.codes[-1]) == "ann"
    office.request("ann@example.org")
    assert office.send()


@pytest.mark.parametrize("how", ["link", "reset"])
def test_whoever_loses_an_account_loses_the_links_that_they_made(office: Office, how: str) -> None:
    office.course.add("boss", lms.ROLE_ADMINISTRATOR)
    code = hand_out(office, "ann", author="boss")
    assert office.open(hand_out(office, "boss", how)) == "boss"
    assert office.open(code) == "LINK_USED"


@pytest.mark.parametrize(
    ("subject", "address", "gets_link"),
    [
        ("one", "cleo@example.org", True),
        ("one", "cleo@private.example", True),
        ("one", "new@example.org", False),
        ("another", "cleo@example.org", False),
    ],
)
def test_an_address_that_the_provider_has_taken_back_opens_no_account(
    office: Office, subject: str, address: str, gets_link: bool
) -> None:
    office.addresses(cleo="Cleo@example.org")
    for number, (who, email) in enumerate([("one", "cleo@example.org"), (subject, address)]):
        claims = {"email": email, "addresses": [email], "profile_sha256": token(f"profile {number}")}
        identity = {**IDENTITY, **claims, "subject_sha256": token(who)}
        request = {"token_sha256": token(f"browser {number}")}
        office.course.accepted("", sign_in_by_provider={"identity": identity, "request": request})
    office.request("cleo@example.org")
    assert ("cleo" in office.send()) == gets_link
