"""`lmsctl watch`: the live view of any cluster, without buttons."""

import argparse
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace

import grpc

from lms_cluster.config import ClusterConfig, load_config
from lms_cluster.lmsctl.classroom import password_of
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.watch.collector import Access
from lms_cluster.watch.command import add_options, operator_access, run
from lms_cluster.watch.recording import Recording
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub
from protos.shared.keepalive import TRANSPORT_FAILURES
from protos.shared.tls import CLIENT, open_blocking_channel

SIGN_IN_SECONDS = 5.0


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("watch", help="show what the nodes do, in the browser or as text")
    add_options(command)
    command.add_argument(
        "--user", metavar="NAME", help="sign in as this administrator, instead of using the cluster's secret"
    )
    command.set_defaults(run=_watch)


def _watch(arguments: argparse.Namespace) -> None:
    config = load_config(arguments.config)
    recording = Recording(config.title, [])
    if not arguments.user:
        run(config, lambda: operator_access(arguments.config), arguments, recording)
        return
    with _signed_in(config, arguments.user, password_of(arguments.user)) as access:

        def load_access() -> Access:
            return replace(access, addresses=load_config(arguments.config).addresses)

        run(config, load_access, arguments, recording)


@contextmanager
def _signed_in(config: ClusterConfig, username: str, password: str) -> Iterator[Access]:
    """Raises CommandFailed."""
    certificate = config.certificate(CLIENT)
    request = lms.LoginRequest(username=username, password=password)
    for address in config.addresses.values():
        with open_blocking_channel(address, certificate) as channel:
            service = LmsServiceStub(channel)
            try:
                session = service.Login(request, timeout=SIGN_IN_SECONDS)
            except grpc.RpcError as error:
                if error.code() not in TRANSPORT_FAILURES:
                    raise CommandFailed(error.details() or error.code().name) from None
                continue
            metadata = (("authorization", f"Bearer {session.token}"),)
            try:
                if session.user.role != lms.ROLE_ADMINISTRATOR:
                    raise CommandFailed(f"{username} is not an administrator")
                yield Access(config.addresses, metadata, certificate)
            finally:
                with suppress(grpc.RpcError):
                    service.Logout(lms.LogoutRequest(), timeout=SIGN_IN_SECONDS, metadata=metadata)
            return
    raise CommandFailed("no node answers")
