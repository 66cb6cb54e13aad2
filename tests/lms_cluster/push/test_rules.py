"""Which notifications are pushed, when, and to which addresses. Nothing here opens a connection."""

import json
from zoneinfo import ZoneInfo

import pytest

from lms_cluster.classroom.chats.push_subscriptions import DEVICES_MAX
from lms_cluster.config import ConfigError, load_config, write_config
from lms_cluster.push.due import DAY_MS, PUSHES_AT_ONCE, DuePushes, Push
from lms_cluster.push.keys import ServerKey
from lms_cluster.push.services import KNOWN_SERVICES, service_of
from protos import lms_pb2 as lms
from protos.limits import TITLE_CHARACTERS_MAX
from raft.runtime.secret import ClusterSecret
from storage.state.models.push import PushSubscription
from tests.lms_cluster.course import Course, token

pytestmark = pytest.mark.slow

HOUR = 3_600


class Leader:
    """Does what the leader does, without a service. It begins at noon, with a subscription of Ann."""

    def __init__(self, course: Course) -> None:
        self.course, self.due = course, DuePushes("Raft", ZoneInfo("UTC"))
        course.now_ms += DAY_MS - course.now_ms % DAY_MS + DAY_MS // 2
        course.announcement("From before the subscription.")
        self.subscribe("ann")

    def subscribe(self, session: str, endpoint: str = "") -> None:
        self.course.accepted(session, set_push_subscription={"endpoint": endpoint or session})

    def chat(self, cursor: str = "", **settings) -> None:
        record = {
            "service": "web",
            "cursor": cursor,
            "settings": settings | {"changed_ms": self.course.now_ms},
        }
        self.course.accepted("", save_chats={"chats": [{"token_sha256": token("ann"), "record": record}]})

    def find(self, seconds: int) -> list[Push]:
        self.course.now_ms += seconds * 1000
        with self.course.classroom.reading():
            pushes = self.due.find(self.course.now_ms, bool)
            of_new_leader = DuePushes("Raft", ZoneInfo("UTC")).find(self.course.now_ms, bool)
        assert pushes == of_new_leader
        return pushes

    def send(self, seconds: int = 60) -> list[tuple[str, str]]:
        """The texts and places after so many more seconds."""
        if pushes := self.find(seconds):
            self.course.accepted("", record_pushes={"sent": [push.position for push in pushes]})
        messages = [json.loads(push.message) for push in pushes]
        return [(message["body"], message["place"]) for message in messages]

    def endpoints(self) -> set[str]:
        with self.course.classroom.reading():
            return {row.endpoint for row in PushSubscription.select()}


@pytest.fixture
def leader(course: Course) -> Leader:
    return Leader(course)


def test_unseen_news_is_pushed_once_and_gathered_for_a_minute(leader: Leader, course: Course) -> None:
    course.material("Week 1")
    assert not leader.send(9)
    (first,) = leader.find(1)
    assert leader.send(0) == [("New material: “Week 1”", "materials/M1")]
    course.announcement()
    course.announcement("Again.")
    assert not leader.send(59)
    assert leader.send(1) == [("An announcement (2 times)", "chat")]
    course.accepted("", record_pushes={"sent": [first.position]})
    assert not leader.send(HOUR)


def test_a_grade_and_an_answer_open_their_places_and_say_nothing(leader: Leader, course: Course) -> None:
    assignment = course.assignment()
    assert leader.send() == [("New assignment: “Elections”", "assignments/A1")]
    course.grade(course.submission("ann", assignment))
    assert not leader.send()
    course.release(assignment)
    assert leader.send() == [("A grade was released: “Elections”", "grades/A1")]
    leader.chat(language="de")
    course.accepted("grace", answer={"query_id": course.question("ann"), "text": "Get well."})
    assert leader.send() == [("Eine Antwort für dich", "questions/Q1")]
    leader.subscribe("grace")
    course.submission("bob", assignment)
    assert leader.send() == [("Work was handed in", "submissions/S2")]


def test_what_is_seen_muted_or_a_day_old_is_left_out(leader: Leader, course: Course) -> None:
    course.announcement()
    leader.chat(course.events("ann")[-1].cursor, muted=["materials"])
    course.material()
    assert not leader.send()
    course.announcement("During an outage.")
    assert leader.find(23 * HOUR)
    assert not leader.find(HOUR)


def test_no_phone_rings_in_the_quiet_hours_of_its_zone(leader: Leader, course: Course) -> None:
    leader.chat(time_zone="Asia/Tokyo", quiet_from="22:00", quiet_until="07:00")
    course.announcement()
    assert leader.find(60)[0].kept_seconds == HOUR - 60
    assert not leader.send(HOUR - 60)  # the service was down until then
    course.assignment()
    assert not leader.send(9 * HOUR - 1)
    assert leader.send(1) == [("An announcement\nNew assignment: “Elections”", "chat")]


def test_a_push_follows_the_title_and_the_time_zone_that_staff_have_set(
    leader: Leader, course: Course
) -> None:
    leader.chat(quiet_from="20:00", quiet_until="23:00")
    course.accepted("grace", set_course_details={"title": "Soils", "time_zone": "Asia/Tokyo"})
    course.announcement()
    assert not leader.find(HOUR)
    assert json.loads(leader.find(HOUR + 60)[0].message)["title"] == "Soils"


def test_only_work_that_is_due_within_a_day_passes_a_digest(leader: Leader, course: Course) -> None:
    leader.chat(digest_at="18:00")
    course.material("Week 1")
    course.assignment(due_ms=course.now_ms + 3 * DAY_MS)
    assert not leader.send(HOUR)
    course.assignment(due_ms=course.now_ms + DAY_MS // 2)
    assert leader.send(HOUR) == [("New assignment: “Elections”", "assignments/A2")]
    assert not leader.send(4 * HOUR - 1)
    assert leader.send() == [("New material: “Week 1”\nNew assignment: “Elections”", "chat")]
    assert not leader.send(24 * HOUR)


def test_only_work_that_is_due_within_a_day_wakes_a_phone(leader: Leader, course: Course) -> None:
    course.assignment(due_ms=course.now_ms + 3 * DAY_MS)
    assert [push.is_urgent for push in leader.find(60)] == [False]
    course.assignment(due_ms=course.now_ms + DAY_MS // 2)
    assert [push.is_urgent for push in leader.find(60)] == [True]


def test_the_longest_message_fits_into_one_record(leader: Leader, course: Course) -> None:
    for number in range(5):
        course.material(str(number).ljust(TITLE_CHARACTERS_MAX, "𠀀"))
    with course.classroom.reading():
        (push,) = DuePushes("𠀀" * 1000, ZoneInfo("UTC")).find(course.now_ms + 60_000, bool)
    assert len(push.message) < 3_000
    assert json.loads(push.message)["body"].endswith("\nand more")


@pytest.mark.parametrize("way", ["off", "sign-out", "elsewhere", "disabled", "erasure", "next user"])
def test_a_subscription_ends(leader: Leader, course: Course, way: str) -> None:
    course.announcement()
    if way == "off":
        course.accepted("ann", set_push_subscription={})
    elif way == "sign-out":
        course.accepted("ann", end_session={})
    elif way == "elsewhere":
        course.accepted("", create_session={"username": "ann", "token_sha256": token("laptop")})
        course.accepted("laptop", end_session={"others": True})
    elif way == "disabled":
        course.accepted("root", set_disabled={"username": "ann", "disabled": True})
    elif way == "erasure":
        (preview,) = course.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items
        course.accepted("root", erase=preview.erasure.request)
    else:
        leader.subscribe("bob", endpoint="ann")
    assert not leader.send()
    assert leader.endpoints() == ({"ann"} if way == "next user" else set())


def test_devices_are_limited_and_served_in_parts_also_after_a_rename(leader: Leader, course: Course) -> None:
    course.add("cem", lms.ROLE_STUDENT)
    for username in ("ann", "bob", "cem"):
        for session in (f"{username} {number}" for number in range(DEVICES_MAX)):
            course.accepted("", create_session={"username": username, "token_sha256": token(session)})
            leader.subscribe(session)
    assert "ann" not in leader.endpoints()
    course.accepted("root", rename_user={"username": "bob", "new_username": "robert"})
    course.announcement()
    assert [len(leader.send()) for _ in range(3)] == [PUSHES_AT_ONCE, 3 * DEVICES_MAX - PUSHES_AT_ONCE, 0]


def test_only_the_exact_origins_of_services_match() -> None:
    for host in ("fcm.googleapis.com", "web.push.apple.com", "updates.push.services.mozilla.com"):
        assert service_of(f"https://{host}/send/a:b-c_d", KNOWN_SERVICES)
    assert service_of("https://wns2-am3p.notify.windows.com/w/?token=a%2b", KNOWN_SERVICES)
    services = ["https://*.push.example"]
    assert service_of("https://a.push.example/x", services)
    for endpoint in (
        *("http://a.push.example/x", "https://a.push.example:8443/x", "https://apush.example/x"),
        *("https://a.push.example.other.example/x", "https://a.push.example@other.example/x"),
        *(f"https://other.example{sign}.push.example/x" for sign in "/\\?#@\t"),
        *("https://a.push.example/x\n", "https://.push.example/x", ""),
    ):
        assert not service_of(endpoint, services), endpoint


def test_an_operator_adds_services_or_turns_push_off(tmp_path) -> None:
    def services(line: str) -> tuple[str, ...]:
        path = tmp_path / "cluster.toml"
        write_config(path, "Raft", ["127.0.0.1:1"], "secret", {"n1": "127.0.0.1:2"})
        path.write_text(f"{line}\n{path.read_text()}")
        return load_config(path).push_services

    assert services("") == KNOWN_SERVICES
    assert services("push_services = false") == ()
    assert services('push_services = ["https://*.push.example/"]') == (
        *KNOWN_SERVICES,
        "https://*.push.example",
    )
    for wrong in ('"https://a.example"', '["http://a.example"]', '["https://*"]', '["a.example"]', "[1]"):
        with pytest.raises(ConfigError, match=r"push_services(\[0\])?: expected"):
            services(f"push_services = {wrong}")


def test_the_key_depends_only_on_the_secret_that_every_release_has_made() -> None:
    assert ServerKey(ClusterSecret("a" * 43)).public.hex().startswith("04e0f38d4093572e")
    assert ServerKey(ClusterSecret("b" * 43)).public != ServerKey(ClusterSecret("a" * 43)).public
