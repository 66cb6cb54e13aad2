"""`lmsctl cluster`: status, membership and leadership."""

import argparse
from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom.rules_versions import PREVIOUS_RULES_VERSION
from lms_cluster.config import ClusterConfig, load_config
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.operator_client import Views, leader_of, operator_client
from protos import lms_pb2 as lms
from protos.problems import NODE_DOWN, Survey, in_english
from protos.shared.host_ports import ID_IN_WORDS, NODE_ID, is_address
from protos.shared.plaintext import first_beyond_loopback

NO_SHORT_ANSWERS = {
    lms.TUTOR_WRITER_UNREACHABLE: "GPT-2 and RoBERTa cannot be downloaded: huggingface.co cannot be reached",
    lms.TUTOR_WRITER_FAILED: "GPT-2 and RoBERTa cannot be loaded; the tutor's log says why",
}

HEADINGS = (
    "node",
    "address",
    "role",
    "term",
    "log",
    "commit",
    "applied",
    "lag",
    "sent",
    "disk free",
    "state",
)
NUMBERS = frozenset({"term", "log", "commit", "applied", "lag", "disk free"})
"""Right-aligned columns."""
NOTHING = "-"


def status_table(addresses: Mapping[str, str], views: Views, found: Survey) -> list[str]:
    """One line for each node, then membership, elections, tutor and problems."""
    leader = leader_of(views)
    # Of a node that is down, the leader knows only what it had before.
    peers = {p.node_id: p for p in leader.peers if not found.has(NODE_DOWN, p.node_id)} if leader else {}
    rows = [HEADINGS, *(_row(n, address, views[n], peers.get(n)) for n, address in addresses.items())]
    widths = [max(len(row[place]) for row in rows) for place in range(len(HEADINGS))]
    lines = [_aligned(row, widths) for row in rows]
    known = [view for view in views.values() if view]
    if known:
        newest = leader or max(known, key=lambda view: (view.term, view.applied_index))
        lines += ["", *_summary(newest, known)]
    mismatches = _mismatches(addresses, views, leader) if leader else ()
    return lines + [f"! {problem}" for problem in (*in_english(found.problems), *mismatches)]


def _row(
    node_id: str, address: str, view: lms.GetClusterStatusResponse | None, peer: lms.PeerStatus | None
) -> Sequence[str]:
    if view is None:
        return (node_id, address, "no answer", *(NOTHING,) * 8)
    return (
        node_id,
        address,
        _role(view),
        f"{view.term}",
        f"{view.first_index}..{view.last_index}",
        f"{view.commit_index}",
        f"{view.applied_index}",
        *_progress(peer),
        _size(view.disk_free),
        view.state_hash[:12] or NOTHING,
    )


def _role(view: lms.GetClusterStatusResponse) -> str:
    members = view.membership
    if view.node_id in members.learners:
        role = "learner"
    elif view.node_id in (*members.voters, *members.outgoing):
        role = lms.NodeRole.Name(view.role).removeprefix("NODE_ROLE_").lower()
    else:
        role = "no member"
    return role if view.synced else f"{role}, new"


def _progress(peer: lms.PeerStatus | None) -> tuple[str, str]:
    """Missing entries and replication state, as the leader sees them."""
    if peer is None:
        return NOTHING, NOTHING
    return f"{peer.lag}", lms.ReplicationState.Name(peer.state).removeprefix("REPLICATION_STATE_").lower()


def _summary(
    newest: lms.GetClusterStatusResponse, known: Sequence[lms.GetClusterStatusResponse]
) -> Iterator[str]:
    members = newest.membership
    yield f"voters: {' '.join(members.voters) or NOTHING}; learners: {' '.join(members.learners) or NOTHING}"
    if members.outgoing:
        yield f"a change is under way, from the voters {' '.join(members.outgoing)}"
    called = [f"{v.node_id} {n} by {cause}" for v in known for cause, n in sorted(v.elections.items()) if n]
    yield f"elections called since each node started: {', '.join(called) or 'none'}"
    tutor = f"reachable, model {newest.tutor_model}" if newest.tutor_reachable else "unreachable"
    yield f"tutor: {tutor}; pending questions: {newest.pending_queries}; users: {newest.users}"
    why = _no_short_answers(newest.tutor_writer, newest.tutor_writer_percent)
    if len(newest.tutors) > 1:
        yield from map(_tutor_server, newest.tutors)
    elif newest.tutor_reachable and why:
        yield f"the tutor answers with quotes alone: {why}"


def _tutor_server(server: lms.TutorServerStatus) -> str:
    if not server.reachable:
        return f"tutor {server.address}: unreachable"
    why = _no_short_answers(server.writer, server.writer_percent)
    state = (
        f"model {server.model}; queue: {server.queue} of {server.queue_limit}; answered: {server.answered}"
    )
    return f"tutor {server.address}: {state}" + (f"; quotes alone: {why}" if why else "")


def _no_short_answers(writer: lms.TutorWriter.ValueType, percent: int) -> str:
    """Why the tutor only quotes; empty if it does not."""
    if writer != lms.TUTOR_WRITER_LOADING:
        return NO_SHORT_ANSWERS.get(writer, "")
    state = "loaded" if percent == 100 else f"downloaded ({percent} %)"
    return f"GPT-2 and RoBERTa are being {state}"


def _mismatches(
    addresses: Mapping[str, str], views: Views, leader: lms.GetClusterStatusResponse
) -> Iterator[str]:
    """The differences between the configuration and the cluster, and between the nodes' states."""
    members = leader.membership
    named = {*members.voters, *members.outgoing, *members.learners}
    for node_id in sorted(named - addresses.keys()):
        where = members.addresses.get(node_id, "an unknown address")
        yield f"{node_id} at {where} is a member, but it is not in the configuration"
    for node_id in sorted(addresses.keys() - named):
        yield f"{node_id} is in the configuration, but it is not a member of the cluster"
    states: dict[int, dict[str, str]] = {}
    for node_id, view in views.items():
        # Older releases hash other tables.
        if view and view.state_hash and view.rules_version >= PREVIOUS_RULES_VERSION:
            states.setdefault(view.applied_index, {})[node_id] = view.state_hash
    for index, hashes in states.items():
        if len(set(hashes.values())) > 1:
            yield f"{' and '.join(sorted(hashes))} have different states at index {index}"


def _aligned(row: Sequence[str], widths: Sequence[int]) -> str:
    cells = (
        value.rjust(width) if heading in NUMBERS else value.ljust(width)
        for heading, value, width in zip(HEADINGS, row, widths, strict=True)
    )
    return "  ".join(cells).rstrip()


def _size(count: int) -> str:
    size = float(count)
    for unit in ("B", "KiB", "MiB", "GiB"):
        if size < 1024:
            return f"{size:.0f} {unit}"
        size /= 1024
    return f"{size:.0f} TiB"


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    verbs = areas.add_parser("cluster", help="status, membership and leadership").add_subparsers(
        required=True, metavar="VERB"
    )
    verb = verbs.add_parser("status", help="status of all nodes")
    verb.set_defaults(run=_status)
    verb = verbs.add_parser("add", help="add a node that receives the log, without a vote")
    verb.add_argument("node", metavar="ID")
    verb.add_argument("--address", metavar="HOST:PORT", help="as in cluster.toml by default")
    verb.set_defaults(run=_add)
    verb = verbs.add_parser("promote", help="give a vote to a node that has caught up")
    verb.add_argument("node", metavar="ID")
    verb.set_defaults(run=_promote)
    verb = verbs.add_parser("remove", help="remove a node for good")
    verb.add_argument("node", metavar="ID")
    verb.set_defaults(run=_remove)
    verb = verbs.add_parser("transfer", help="transfer leadership to another node")
    verb.add_argument(
        "node", metavar="ID", nargs="?", default="", help="the node with the most complete log by default"
    )
    verb.set_defaults(run=_transfer)


def _status(arguments: argparse.Namespace) -> None:
    config = load_config(arguments.config)
    client = operator_client(config)
    views = client.statuses(with_state_hash=True)
    print("\n".join(status_table(config.addresses, views, client.survey(views))))
    if not any(views.values()):
        raise CommandFailed("no node answers")


def _add(arguments: argparse.Namespace) -> None:
    config = load_config(arguments.config)
    if not NODE_ID.fullmatch(arguments.node):
        raise CommandFailed(f"a node's id has {ID_IN_WORDS}, not {arguments.node!r}")
    address = arguments.address or config.addresses.get(arguments.node)
    if not address:
        raise CommandFailed(f"{arguments.node} is not in {arguments.config}; give its --address")
    if not is_address(address):
        raise CommandFailed(f'expected --address "host:port", got {address!r}')
    members = config.addresses.values()
    if not config.tls and first_beyond_loopback([address]) and not first_beyond_loopback(members):
        raise CommandFailed(
            f"{address} is not a loopback address, and the cluster has no encryption. First add the node to "
            f"{arguments.config}: see docs/operators/encryption.md"
        )
    _change(config, lms.ChangeMembershipRequest(add_learners={arguments.node: address}))


def _promote(arguments: argparse.Namespace) -> None:
    _change(load_config(arguments.config), lms.ChangeMembershipRequest(promote=[arguments.node]))


def _remove(arguments: argparse.Namespace) -> None:
    """Removing a node twice is no error, so a mistyped id has to be noticed here."""
    config = load_config(arguments.config)
    if arguments.node not in config.addresses:
        client = operator_client(config)
        members = client.survey(client.statuses()).members
        if members and arguments.node not in members:
            raise CommandFailed(f"{arguments.node} is no member; the members are {' '.join(sorted(members))}")
    _change(config, lms.ChangeMembershipRequest(remove=[arguments.node]))


def _transfer(arguments: argparse.Namespace) -> None:
    config = load_config(arguments.config)
    print(f"{operator_client(config).transfer_leadership(arguments.node)} leads")


def _change(config: ClusterConfig, change: lms.ChangeMembershipRequest) -> None:
    membership = operator_client(config).change_membership(change)
    learners = f"; learners: {' '.join(membership.learners)}" if membership.learners else ""
    print(f"voters: {' '.join(membership.voters)}{learners}")
