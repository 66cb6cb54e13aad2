"""The title and the time zone of the course. Of cluster.toml and Settings, the later change applies.

Apply reads neither the configuration nor the tz database. So the accepting node adds its keys to a write, and
the leader removes a stored value when its own key differs from that.
"""

import hashlib
import json
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from typing import Final
from zoneinfo import ZoneInfo

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import ADMINISTRATOR, CLUSTER, INSTRUCTOR
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.times import DAY_MS, changes_in
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, FollowConfiguration, UtcOffsetChange
from protos.limits import COURSE_TITLE_CHARACTERS_MAX
from protos.rules.settings_messages import known_zone
from storage.state.connection import CompiledStatement
from storage.state.models.course_details import CourseDetails

FORMER_ZONES_MAX: Final = 100

Value = tuple[str, str]
"""What staff have set, and the digest of the key in cluster.toml at that time."""
_NOT_SET: Final[Value] = ("", "")
_NAMES: Final = ("title", "time_zone")
"""The fields of the messages, and the columns."""

_zones = CompiledStatement(CourseDetails.select(CourseDetails.time_zone, CourseDetails.former_zones))
_public = CompiledStatement(
    CourseDetails.select(CourseDetails.title, CourseDetails.time_zone, CourseDetails.version)
)


def stored_details() -> lms.CourseDetails | None:
    row = _public.first()
    return None if row is None else lms.CourseDetails(title=row[0], time_zone=row[1], version=row[2])


def course_title(configured: str) -> str:
    return (stored_details() or lms.CourseDetails()).title or configured


def course_zone(configured: ZoneInfo) -> ZoneInfo:
    return _zone((stored_details() or lms.CourseDetails()).time_zone, configured)


def _zone(name: str, configured: ZoneInfo) -> ZoneInfo:
    """This machine's tz database can be older than that of the node which has accepted the name."""
    return ZoneInfo(name) if known_zone(name) else configured


def clock_changes(configured: ZoneInfo, now_ms: int) -> Sequence[UtcOffsetChange]:
    """The changes of the course's clock, each by the zone of its time. So a new zone changes no penalty."""
    row = _zones.first()
    if row is None:
        return changes_in(configured, now_ms)
    return _clock_changes(row[0], row[1], configured, now_ms - now_ms % DAY_MS)


@lru_cache(maxsize=4)
def _clock_changes(name: str, former: str, configured: ZoneInfo, day_ms: int) -> Sequence[UtcOffsetChange]:
    found: list[UtcOffsetChange] = []
    since_ms = 0
    for until_ms, zone in [*json.loads(former), (day_ms + DAY_MS, name)]:
        changes = changes_in(_zone(zone, configured), day_ms)
        found += (each for each in changes if since_ms < each.time_ms <= until_ms)
        since_ms = until_ms
    return tuple(found)


def add_configuration(data: lms.NewCourseDetails, configured: lms.CourseDetails) -> None:
    """Runs on the accepting node. Raises LmsError INVALID_FIELD."""
    if data.HasField("time_zone") and (data.time_zone == "localtime" or not known_zone(data.time_zone)):
        raise invalid_field("time_zone", "NOT_A_TIME_ZONE")
    data.configured.CopyFrom(configured)


def _without_configuration(data: lms.NewCourseDetails) -> lms.NewCourseDetails:
    request = lms.NewCourseDetails.FromString(data.SerializeToString())
    request.ClearField("configured")
    return request


@command(
    "set_course_details",
    posted="course_details",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="change the course's title or time zone",
    label="the course's title or time zone is changed",
    fingerprint=_without_configuration,
)
def set_course_details(data: lms.NewCourseDetails, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    if data.HasField("title"):
        fields.line("title", data.title, COURSE_TITLE_CHARACTERS_MAX)
    fields.done()
    changed = {}
    for name, (value, _) in _read(_given(data)).items():
        new, key = getattr(data, name), getattr(data.configured, name)
        if new != (value or key):
            changed[name] = new, _digest(key)
    _store(changed, context)
    return context.accepted()


@effects_of("set_course_details")
def _set_course_details_effects(data: lms.NewCourseDetails, context: ApplyContext) -> Iterator[Effect]:
    for name, (value, _) in _read(_given(data)).items():
        if value:
            yield Effect("REPLACES_COURSE_TITLE" if name == "title" else "REPLACES_TIME_ZONE", text=value)


def due_after_edit(configured: lms.CourseDetails) -> list[Command]:
    """Returns the leader's command if an operator has edited a key whose value staff have replaced."""
    edited = _edited_keys(configured)
    return [Command(follow_configuration=FollowConfiguration(configured=configured))] if edited else []


@command(
    "follow_configuration",
    roles=CLUSTER,
    action="take the title or time zone from cluster.toml",
    label="the title or time zone follows cluster.toml",
)
def follow_configuration(data: FollowConfiguration, context: ApplyContext) -> lms.PostResponse:
    _store(dict.fromkeys(_edited_keys(data.configured), _NOT_SET), context)
    return context.accepted()


def _edited_keys(configured: lms.CourseDetails) -> list[str]:
    stored = _read(_NAMES).items()
    return [name for name, (value, key) in stored if value and key != _digest(getattr(configured, name))]


def _given(data: lms.NewCourseDetails) -> list[str]:
    return [name for name in _NAMES if data.HasField(name)]


def _digest(key: str) -> str:
    return hashlib.sha256(key.encode()).hexdigest()


def _read(names: Sequence[str]) -> Mapping[str, Value]:
    row = CourseDetails.get_or_none() or CourseDetails()
    return {name: (getattr(row, name), getattr(row, f"{name}_key_sha256")) for name in names}


def _store(values: Mapping[str, Value], context: ApplyContext) -> None:
    if not values:
        return
    row = CourseDetails.get_or_none() or CourseDetails.create(id=1)
    if "time_zone" in values:
        former = [*json.loads(row.former_zones), (context.now_ms, row.time_zone)]
        row.former_zones = json.dumps(former[-FORMER_ZONES_MAX:])
    for name, (value, key) in values.items():
        setattr(row, name, value)
        setattr(row, f"{name}_key_sha256", key)
    row.version += 1
    row.save()


def _describe(earlier: Mapping[str, Value]) -> Iterator[Effect]:
    if "title" in earlier:
        title = earlier["title"][0]
        yield Effect("RESTORES_COURSE_TITLE", text=title) if title else Effect("RESETS_COURSE_TITLE")
    if "time_zone" in earlier:
        zone = earlier["time_zone"][0]
        yield Effect("RESTORES_TIME_ZONE", text=zone) if zone else Effect("RESETS_TIME_ZONE")


DETAILS = Restorable("course_details", _read, _store, _describe)


@reverse_of("set_course_details")
def _set_course_details_values(data: lms.NewCourseDetails, context: ApplyContext) -> Iterator[Keys]:
    yield DETAILS.at(_given(data))
