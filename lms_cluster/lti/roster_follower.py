"""Reads the members of the platform's course, and proposes what has changed. Only the leader does."""

import asyncio
from dataclasses import dataclass, field
from functools import partial

from lms_cluster.classroom.lti.connection import connected_course, connected_platform
from lms_cluster.classroom.lti.roster import changes_anything, expected_subjects, roster_changes
from lms_cluster.errors import LmsError
from lms_cluster.lti import pauses
from lms_cluster.lti.services import MEMBER_SCOPES, Failure, services_of
from lms_cluster.lti.tool_key import ToolKey
from lms_cluster.node.replication import Proposer, Reader
from protos.command_pb2 import Command, FollowLtiRoster
from protos.limits import ROSTER_ROWS_MAX
from protos.shared.logs import Logger
from storage.state.models.lti import LtiCourse

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class RosterFollower:
    reader: Reader
    proposer: Proposer
    tool_key: ToolKey
    _pauses: pauses.Pauses = field(default_factory=pauses.Pauses, init=False)

    async def run(self) -> None:
        while True:
            await asyncio.sleep(pauses.POLL_SECONDS)
            course = self.reader.read_now(connected_course) if self.proposer.leads else None
            if course and self._pauses.is_due(work := (course.number, course.members_url)):
                try:
                    await self._follow(course, work)
                except LmsError as error:
                    self._pauses.failed(work)
                    _log.info("the roster of the LMS waits", reason=error.reason)

    async def _follow(self, course: LtiCourse, work: tuple[int, str]) -> None:
        try:
            changes = await self._changes(course)
            self._pauses.succeeded(work)
        except Failure as failure:
            changes = FollowLtiRoster(course=course.number, problem=failure.text)
            self._pauses.failed(work)
            _log.warning("the roster of the LMS was not read", problem=failure.text.english)
        if self.reader.read_now(partial(changes_anything, changes)):
            await self.proposer.propose_own(Command(follow_lti_roster=changes))
            _log.info("the roster follows the LMS", listed=len(changes.members), dropped=len(changes.dropped))

    async def _changes(self, course: LtiCourse) -> FollowLtiRoster:
        platform = self.reader.read_now(connected_platform)
        if platform is None or not course.members_url:
            raise Failure("LTI_NO_SERVICE")
        expected = await self.reader.read(partial(expected_subjects, course.number))
        async with services_of(platform, self.tool_key, MEMBER_SCOPES) as services:
            members = {each.subject: each for each in await services.members(course.members_url)}
            if expected - members.keys():
                # If somebody drops between two pages, another member moves to a page that was already read.
                members |= {each.subject: each for each in await services.members(course.members_url)}
        if len(members) > ROSTER_ROWS_MAX:
            raise Failure("LTI_TOO_MANY_MEMBERS", max=ROSTER_ROWS_MAX)
        return await self.reader.read(partial(roster_changes, course.number, [*members.values()], expected))
