"""What counts as a problem of a cluster: the same for the chat, `lmsctl` and Prometheus.

Nodes report their problems in their status, and the leader also those of the whole cluster. `survey` adds
what only a client can see: nodes that do not answer it, and that there is no majority.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Final, NamedTuple

from protos.lms_pb2 import NODE_ROLE_LEADER, GetClusterStatusResponse, Membership, Problem, Text
from protos.texts import TEXTS

DAY_SECONDS: Final = 86_400
CERTIFICATE_WARNING_DAYS: Final = 60
CERTIFICATE_CRITICAL_DAYS: Final = 7
BACKUP_DAYS: Final = 2
DISK_LOW_BYTES: Final = 1 << 30

NO_MAJORITY: Final = "no_majority"
NODE_DOWN: Final = "node_down"
TUTOR_DOWN: Final = "tutor_down"
NO_BACKUP: Final = "no_backup"
CERTIFICATE: Final = "certificate"
DISK_LOW: Final = "disk_low"
DISK_FILLING: Final = "disk_filling"
SIGN_IN: Final = "sign_in"
SUBJECTS_CHANGED: Final = "subjects_changed"
MAIL: Final = "mail"
"""Also the subject of these problems."""
MAIL_CONTENT: Final = "mail_content"
MAIL_GIVEN_UP: Final = "mail_given_up"
MAIL_UNDELIVERED: Final = "mail_undelivered"
PUSH: Final = "push"
SOLUTION_WAITS: Final = "solution_waits"
WEB: Final = "web"
"""The subject of the next two."""
WEB_DOWN: Final = "web_down"
WEB_CERTIFICATE: Final = "web_certificate"


class Kind(NamedTuple):
    is_critical: bool
    alert_seconds: int
    """How long it lasts before somebody is notified. A restart or an election is over sooner."""


KINDS: Final[Mapping[str, Kind]] = {
    NO_MAJORITY: Kind(True, 30),
    NODE_DOWN: Kind(False, 120),
    TUTOR_DOWN: Kind(False, 120),
    NO_BACKUP: Kind(False, 30),
    CERTIFICATE: Kind(False, 30),
    DISK_LOW: Kind(False, 30),
    DISK_FILLING: Kind(False, 600),
    SIGN_IN: Kind(True, 30),
    SUBJECTS_CHANGED: Kind(False, 30),
    MAIL: Kind(False, 120),
    MAIL_CONTENT: Kind(False, 600),
    MAIL_GIVEN_UP: Kind(False, 30),
    MAIL_UNDELIVERED: Kind(False, 600),
    PUSH: Kind(False, 600),
    SOLUTION_WAITS: Kind(False, 30),
    WEB_DOWN: Kind(True, 120),
    WEB_CERTIFICATE: Kind(False, 30),
    "unsynced": Kind(False, 600),
    "files_repaired": Kind(False, 30),
    "converting": Kind(False, 3600),
    "bucket_shared": Kind(False, 30),
    "versions_kept": Kind(False, 30),
    "clock_wrong": Kind(False, 30),
    "diverged": Kind(True, 0),
}
OTHER_ALARM: Final = Kind(True, 30)
"""All other alarms of a node."""

Views = Mapping[str, GetClusterStatusResponse | None]
"""By node id; None for a node that does not answer."""


def kind_of(name: str) -> Kind:
    return KINDS.get(name, OTHER_ALARM)


def problem(kind: str, subject: str, text: Text, *, is_critical: bool = False) -> Problem:
    """`is_critical` makes a problem critical although its kind is a warning."""
    return Problem(kind=kind, subject=subject, text=text, critical=is_critical or kind_of(kind).is_critical)


@dataclass(frozen=True, slots=True)
class Expiry:
    """When a certificate and its authority expire, in Unix seconds."""

    own: float
    authority: float

    def has_passed(self, now: float) -> bool:
        return now >= min(self.own, self.authority)

    def problems(self, subject: str, now: float) -> list[Problem]:
        """The problem of the certificate or of its authority, whichever expires first, if that is soon."""
        end = min(self.own, self.authority)
        days = (end - now) / DAY_SECONDS
        if days > CERTIFICATE_WARNING_DAYS:
            return []
        if self.authority < self.own:
            reason = "AUTHORITY_EXPIRES" if days > 0 else "AUTHORITY_EXPIRED"
        else:
            reason = "CERTIFICATE_EXPIRES" if days > 0 else "CERTIFICATE_EXPIRED"
        text = _text(reason, date=day_of(end))
        return [problem(CERTIFICATE, subject, text, is_critical=days <= CERTIFICATE_CRITICAL_DAYS)]


def day_of(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).date().isoformat()


def no_answer(details: str) -> Text:
    """Says that a process does not answer, and why if the `details` of the gRPC error name a certificate."""
    return certificate_refusal(details) or _text("NO_ANSWER")


def too_old_for_bot(node_id: str, release: str) -> Problem:
    return problem(NODE_DOWN, node_id, _text("TOO_OLD_FOR_BOT", release=release))


def certificate_refusal(details: str) -> Text | None:
    """Why this process has refused a server's certificate; None if the gRPC error has another cause."""
    if "certificate has expired" in details:
        return _text("PEER_CERTIFICATE_EXPIRED")
    if "certificate is not yet valid" in details:
        return _text("PEER_CERTIFICATE_EARLY")
    if any(sign in details for sign in ("CERTIFICATE_VERIFY_FAILED", "Hostname Verification", "Peer name")):
        return _text("PEER_CERTIFICATE_FOREIGN")
    return None


def backup_age_hours(view: GetClusterStatusResponse) -> int | None:
    """The age of the last remote backup that the node knows of; None if there is none."""
    remote_ms = view.backups.remote_ms
    return max(0, view.clock_ms - remote_ms) // 3_600_000 if remote_ms else None


def leader_of(views: Views) -> GetClusterStatusResponse | None:
    """The leader of the newest term; None if no node leads."""
    leaders = [view for view in views.values() if view and view.role == NODE_ROLE_LEADER]
    return max(leaders, key=lambda view: view.term, default=None)


@dataclass(frozen=True, slots=True)
class Survey:
    problems: tuple[Problem, ...]
    """One for each kind and subject, the critical ones first."""
    members: frozenset[str]
    """The ids of the members as the leader knows them; empty if it has not answered."""

    def has(self, kind: str, subject: str = "") -> bool:
        return any((each.kind, each.subject) == (kind, subject) for each in self.problems)

    def rules_out(self, kind: str, subject: str) -> bool:
        """Whether the problem is known not to exist. It may, if the process that would report it is
        silent."""
        if self.has(kind, subject):
            return False
        is_silent = self.has(NODE_DOWN, subject) or self.has(TUTOR_DOWN, subject)
        return kind == NO_MAJORITY or (bool(self.members) and not is_silent)


def survey(views: Views, failures: Mapping[str, str], own: Iterable[Problem] = ()) -> Survey:
    """Collects the problems of a cluster. `failures` has the details of the gRPC errors of nodes that did not
    answer, and `own` the problems of the client itself."""
    leader = leader_of(views)
    answers = [view for view in views.values() if view]
    membership = leader.membership if leader else Membership()
    members = frozenset({*membership.voters, *membership.outgoing, *membership.learners})
    found = list(own)
    if not (leader or _majority_follows(answers)):
        found.append(problem(NO_MAJORITY, "", _text("NO_LEADER" if answers else "NO_NODE_ANSWERS")))
    for node_id in sorted(members or views):
        if node_id in views and views[node_id] is None:
            found.append(problem(NODE_DOWN, node_id, no_answer(failures.get(node_id, ""))))
    found += (each for view in answers for each in view.problems)
    distinct: dict[tuple[str, str], Problem] = {}
    for each in found:
        distinct.setdefault((each.kind, each.subject), each)
    return Survey(tuple(sorted(distinct.values(), key=lambda each: not each.critical)), members)


def _majority_follows(answers: list[GetClusterStatusResponse]) -> bool:
    """Whether a majority follows one leader. The classroom works then, even if the client cannot reach it."""
    following = [view for view in answers if view.leader_id and view.node_id in view.membership.voters]
    counts = Counter((view.term, view.leader_id) for view in following)
    return any(counts[view.term, view.leader_id] > len(view.membership.voters) // 2 for view in following)


def sentences(problems: Iterable[tuple[str, str]]) -> list[str]:
    """Joins subjects and texts. Subjects with the same text share a sentence: "n1, n2: does not answer"."""
    subjects: dict[str, list[str]] = {}
    for subject, text in problems:
        subjects.setdefault(text, []).extend([subject] if subject else [])
    return [f"{', '.join(sorted(names))}: {text}" if names else text for text, names in subjects.items()]


def in_english(problems: Iterable[Problem]) -> list[str]:
    return sentences((each.subject, each.text.english) for each in problems)


def _text(reason: str, **values: str) -> Text:
    return Text(english=TEXTS[reason].format(**values), reason=reason, metadata=values)
