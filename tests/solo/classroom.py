"""A classroom in one process, for tests of whatever speaks to one: a node's services, rules and storage, with
nothing replicated, behind a real server on loopback."""

import asyncio
import secrets
from collections import Counter
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractContextManager, asynccontextmanager
from datetime import UTC, datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from types import TracebackType
from typing import cast
from zoneinfo import ZoneInfo

import grpc
from argon2 import PasswordHasher
from google.protobuf.message import Message

from bot.client import LmsClient
from lms_cluster.api.auth import Passwords, digest, new_token
from lms_cluster.classroom.lti.connection import connected_course
from lms_cluster.classroom.scheduled_work import scheduled_commands
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.config import DEFAULT_LIMITS, ClusterConfig, HourlyLimits, MailConfig, SignInConfig
from lms_cluster.node.health import Alarms, DiskMonitor
from lms_cluster.node.node import Services, UnregisteredMethods
from lms_cluster.node.replication import new_command
from protos import lms_pb2
from protos.command_pb2 import (
    AddFirstAdministrator,
    AddUser,
    Command,
    ConnectProvider,
    CreateSession,
    EndSession,
    LtiLaunch,
    LtiMember,
    Outcome,
    ProviderIdentity,
    SwitchMail,
)
from protos.shared.model_server import ModelServerConfig
from raft.runtime.grpc_transport import SERVER_OPTIONS
from raft.runtime.secret import ClusterSecret
from storage.files import STATE_FILE
from tests.solo.raft_node import NODE_ID, SoloRaftNode
from tests.solo.tutor import SoloTutor, Tutor
from tests.storage.copies import opened_copy, whole_state
from tests.world import PEOPLE

QUICK = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)


def time_of_day() -> datetime:
    return datetime.now(UTC)


class SoloClassroom:
    """Open while it is entered; any number at once. Begins empty but for the people added with `seat`.

    `now` is the classroom's clock, and `tutor` None while the tutor is away.
    """

    client: LmsClient
    address: str
    """Where it serves, "host:port"."""
    secret: str
    """What its operators show."""
    folder: Path
    """Where its data are."""

    def __init__(
        self,
        now: Callable[[], datetime] = time_of_day,
        tutor: Tutor | None = None,
        state: bytes = b"",
        hourly: HourlyLimits = DEFAULT_LIMITS,
        time_zone: str = "UTC",
        *,
        sign_in: SignInConfig | None = None,
        mail: MailConfig | None = None,
        push_services: tuple[str, ...] = (),
        model_server: ModelServerConfig | None = None,
    ) -> None:
        """`state`: the content of a classroom.db to begin with."""
        self._time_zone = ZoneInfo(time_zone)
        self._mail = mail
        self._model_server = model_server
        self._push_services = push_services
        self._now = now
        self._tutor = SoloTutor(tutor)
        self._state = state
        self._hourly = hourly
        self._sign_in = sign_in
        self._administrator = "root" if state else ""
        self.secret = secrets.token_hex(16)

    async def __aenter__(self) -> SoloClassroom:
        self._folder = TemporaryDirectory(prefix="classroom-")
        self.folder = folder = Path(self._folder.name)
        self._classroom = opened_copy(folder / STATE_FILE, apply_command, self._state)
        self._raft_node = SoloRaftNode(self._classroom, self._time)
        alarms = Alarms()
        self._services = Services(
            self._raft_node,
            self._classroom,
            self._tutor,
            DiskMonitor(folder, self._raft_node, alarms),
            alarms,
            ClusterSecret(self.secret),
            ClusterConfig(
                "",
                self._time_zone,
                (),
                folder,
                (),
                self._hourly,
                sign_in=self._sign_in,
                mail=self._mail,
                model_server=self._model_server,
                push_services=self._push_services,
            ),
            folder=folder,
            passwords=Passwords(
                QUICK, administrators_only=bool(self._sign_in and not self._sign_in.passwords)
            ),
            clock=self._time,
        )
        self._raft_node.on_applied = lambda index: self._services.applied()
        port = await self.serve("127.0.0.1:0")
        self._background = [
            asyncio.create_task(run(), name=name)
            for name, run in self._services.background.items()
            if name != "sheets"
        ]
        self.address = f"127.0.0.1:{port}"
        self.client = LmsClient({NODE_ID: self.address})
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        await self.client.close()
        await self._server.stop(None)
        for task in self._background:
            task.cancel()
        ended = await asyncio.gather(*self._background, return_exceptions=True)
        await self._services.close()
        self._classroom.close()
        self._folder.cleanup()
        for failure in ended:
            if not isinstance(failure, asyncio.CancelledError):
                raise AssertionError("a background task has ended") from failure

    def start_indexing_sheets(self) -> None:
        """Off by default, because its writes would come at any time in tests that count or compare writes."""
        self._background.append(asyncio.create_task(self._services.background["sheets"]()))

    def seat(self, username: str, display_name: str, role: str, password: str) -> None:
        """Add a user. The first is an administrator, in whose name the others are added."""
        password_hash = QUICK.hash(password)
        if not self._administrator:
            if role != "administrator":
                raise ValueError("the first person seated is to be an administrator")
            self._administrator = username
            first = AddFirstAdministrator(
                username=username, display_name=display_name, password_hash=password_hash
            )
            self._carry_out(b"", add_first_administrator=first)
            return
        token_sha256 = digest(new_token())
        session = CreateSession(username=self._administrator, token_sha256=token_sha256)
        user = AddUser(
            username=username,
            display_name=display_name,
            role=lms_pb2.Role.Value(f"ROLE_{role.upper()}"),
            password_hash=password_hash,
        )
        self._carry_out(b"", create_session=session)
        self._carry_out(token_sha256, add_user=user)
        self._carry_out(token_sha256, end_session=EndSession())

    def turn_on_mail(self) -> None:
        """Without a server: mails are owed, and never sent."""
        self._carry_out(b"", switch_mail=SwitchMail(on=True))

    def connect(self, username: str) -> None:
        """Gives the user a university account, without a provider."""
        own = digest(username)
        identity = ProviderIdentity(issuer="https://example.edu", subject_sha256=own, profile_sha256=own)
        session = digest(self.open_session(username))
        self._carry_out(session, connect_provider=ConnectProvider(identity=identity))

    def connect_campus_course(self, grades: lms_pb2.LtiGrades.ValueType, instructor: str) -> None:
        """Without a platform: scores are owed, and never sent. A later call only changes the choice."""
        with self.reading():
            is_connected = connected_course() is not None
        if not is_connected:
            session = digest(self.open_session(self._administrator))
            names = {"issuer": "https://lms.example.edu", "client_id": "7"}
            urls = dict.fromkeys(["authorization_url", "token_url", "keys_url"], names["issuer"])
            self._carry_out(session, connect_lti_platform=lms_pb2.NewLtiPlatform(platform=names | urls))
            member = LtiMember(subject="teacher", role=lms_pb2.ROLE_INSTRUCTOR)
            launch = LtiLaunch(**names, member=member, session_sha256=session, context_id="c")
            offer = self._carry_out(b"", launch_by_lti=launch)
            self._carry_out(session, connect_lti_course=lms_pb2.NewLtiCourse(number=offer.index))
        session = digest(self.open_session(instructor))
        self._carry_out(session, choose_lti_grades=lms_pb2.NewLtiGrades(grades=grades))

    def open_session(self, username: str) -> str:
        """Returns the token. Faster than a sign-in."""
        token = new_token()
        self._carry_out(b"", create_session=CreateSession(username=username, token_sha256=digest(token)))
        return token

    async def serve(self, address: str) -> int:
        """Returns the port. With its own `address`, the classroom is back after `stop_serving`."""
        self._server = grpc.aio.server(options=SERVER_OPTIONS)
        self._services.add_to(cast("grpc.aio.Server", UnregisteredMethods(self._server)))
        port = self._server.add_insecure_port(address)
        await self._server.start()
        return port

    async def stop_serving(self) -> None:
        """As if all nodes were down."""
        await self._server.stop(None)

    def state(self) -> bytes:
        return whole_state(self.folder / STATE_FILE)

    @property
    def kinds(self) -> Counter[str]:
        """How many commands of each kind were applied; together they count what was."""
        return self._raft_node.kinds

    def after_each(self, listen: Callable[[Command], None]) -> None:
        """Have `listen` told of every command from now on, once it is applied."""
        self._raft_node.on_command = listen

    def reading(self) -> AbstractContextManager[None]:
        """The rows, for the storage's models used inside."""
        return self._classroom.reading()

    def set_tutor(self, tutor: Tutor | None) -> None:
        """Send the tutor away, or let it return and answer what waited."""
        self._tutor.become(tutor)

    def problems(self) -> list[str]:
        return [each.kind for each in self._services.problems.current()]

    def run_scheduled(self) -> None:
        """Applies what is due, without waiting for the scheduler's next round."""
        with self.reading():
            due = scheduled_commands(int(1000 * self._time()))
        for scheduled in due:
            command = new_command("", b"")
            command.MergeFrom(scheduled)
            self._raft_node.apply(command)

    def _carry_out(self, token_sha256: bytes, **data: Message) -> lms_pb2.PostResponse:
        """Raises ValueError for what the classroom refuses."""
        command = new_command(secrets.token_hex(16), token_sha256)
        for kind, message in data.items():
            getattr(command, kind).CopyFrom(message)
        outcome = Outcome.FromString(self._raft_node.apply(command).response)
        if outcome.HasField("refused"):
            raise ValueError(outcome.refused.message)
        return outcome.accepted

    def _time(self) -> float:
        return self._now().timestamp()


@asynccontextmanager
async def seated(
    now: Callable[[], datetime] = time_of_day,
    tutor: Tutor | None = None,
    hourly: HourlyLimits = DEFAULT_LIMITS,
    time_zone: str = "UTC",
    *,
    sign_in: SignInConfig | None = None,
    mail: MailConfig | None = None,
    push_services: tuple[str, ...] = (),
    model_server: ModelServerConfig | None = None,
) -> AsyncIterator[SoloClassroom]:
    """One with the people of tests/world.py in it."""
    begins = None if now is time_of_day else now()
    async with SoloClassroom(
        now,
        tutor,
        _states_with_people.get(begins, b""),
        hourly,
        time_zone,
        sign_in=sign_in,
        mail=mail,
        model_server=model_server,
        push_services=push_services,
    ) as classroom:
        if begins not in _states_with_people:
            for person in PEOPLE.values():
                classroom.seat(person.username, person.display_name, person.role, person.password)
            _states_with_people[begins] = classroom.state()
        yield classroom


_states_with_people: dict[datetime | None, bytes] = {}
"""By the time when the classroom begins, None for the time of day: to copy one is faster than to make it."""
