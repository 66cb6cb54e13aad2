"""/status, /cluster and /backup."""

from collections.abc import Sequence
from typing import TypedDict

from bot.chat import Chat
from bot.client import PAGE_SIZE, NodeStatus, User
from bot.client.cluster import TutorServer, TutorWriter, problem_lines
from bot.client.node_versions import RELEASE_MIN, RULES_VERSION_MIN
from bot.commands.chat import router
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Table, facts
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import ADMINISTRATORS, EVERYONE
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _, ngettext, percentage, unless_zero
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Content, code
from bot.replies import button, card
from protos.problems import MAIL_CONTENT, MAIL_GIVEN_UP, MAIL_UNDELIVERED, NO_BACKUP, NO_MAJORITY

_NODE_ROLES = {
    "leader": N_("leader"),
    "follower": N_("follower"),
    "candidate": N_("candidate"),
}
_TUTOR_MODELS = {"words alone": N_("without a language model")}
"""The tutor's own name for having no model. All others are names of models."""
_NO_SHORT_ANSWERS = {
    "unreachable": N_(
        "It answers with quotes only: GPT-2 and RoBERTa could not be downloaded, because huggingface.co "
        "cannot be reached."
    ),
    "failed": N_("It answers with quotes only: GPT-2 and RoBERTa could not be loaded. See the tutor's log."),
}

TRANSFER = "transfer"


@router.command(
    "status",
    N_("show the state of the course servers"),
    "/status",
    EVERYONE,
    aside=True,
    label=N_("Course servers"),
)
async def status(chat: Chat, values: object) -> Reply:
    """Only administrators get details."""
    nodes = await chat.client.status()
    refresh = button(_("Refresh"), "status")
    if Role.ADMINISTRATOR not in chat.roles:
        return card(_headline(nodes), *_tutor_lines(nodes, in_brief=True), buttons=[refresh])
    problems = (await chat.client.survey()).problems
    # The other lines already show who does not answer.
    further = (each for each in problems if each.kind != NO_MAJORITY and each.text.reason != "NO_ANSWER")
    details: list[Content] = [
        *_servers(nodes),
        *_tutor_lines(nodes),
        *(f"⚠ {line}" for line in problem_lines(further)),
    ]
    if all(each.kind != NO_BACKUP for each in problems):
        details += _backup_lines(nodes)
    if any(each.kind in (MAIL_CONTENT, MAIL_GIVEN_UP, MAIL_UNDELIVERED) for each in problems):
        details += await _refused_mail_lines(chat)
    return card(_headline(nodes), *details, buttons=[refresh, menu_button("cluster")])


async def _refused_mail_lines(chat: Chat) -> list[str]:
    """A node's status is public, so it names nobody."""
    # The status also works without a majority.
    users = await unless_failed(chat.lms.get_all(User, refused_mail=True, with_left=True)) or []
    shown = [
        _("Mail was not sent to {user}: {address}", user=each.username, address=each.email)
        for each in users[:PAGE_SIZE]
    ]
    return [*shown, *phrases.and_more(len(users) - PAGE_SIZE)]


class ClusterArgs(TypedDict):
    action: str | None
    node: str | None


async def preview_transfer(chat: Chat, values: ClusterArgs) -> Reply | None:
    """Returns no card without an action: showing the servers needs no confirmation."""
    if values["action"] is None:
        return None
    wanted = values["node"] or ""
    known = [node.node_id for node in await chat.client.status()]
    if wanted and wanted not in known:
        raise BadValue(
            _(
                "There is no server {node}. The servers are {others}.",
                node=phrases.shorten(wanted),
                others=", ".join(known),
            )
        )
    return card(
        _("Transfer leadership to {node}?", node=wanted)
        if wanted
        else _("Transfer leadership to the most up-to-date server?"),
        _("Writes pause for a moment; nothing is lost. The transfer is recorded in the audit log."),
    )


def _action(word: str) -> str:
    if word.strip().lower() != TRANSFER:
        raise BadValue(_("Use /cluster to see the servers, or /cluster transfer n2 to transfer leadership."))
    return TRANSFER


@router.command(
    "cluster",
    N_("show server details, or transfer leadership"),
    "/cluster transfer n2",
    ADMINISTRATORS,
    Arg("action", N_("Type transfer to transfer leadership."), parse=_action, required=False),
    Arg("node", N_("Which server should become the leader?"), required=False),
    confirm=Confirmation(preview_transfer, when=N_("Asks for confirmation before a transfer.")),
    label=N_("Server details"),
)
async def cluster(chat: Chat, values: ClusterArgs) -> Reply:
    if values["action"] == TRANSFER:
        leader = await chat.lms.transfer_leadership(values["node"] or "")
        return card(_("{node} is the leader now", node=leader), buttons=[menu_button("cluster")])
    nodes = await chat.client.status()
    leader_view = _leader(nodes)
    voters = leader_view.voters if leader_view is not None else ()
    return card(
        _headline(nodes),
        *_servers(nodes, in_detail=True),
        *(f"⚠ {node.node_id}: {alarm}" for node in nodes for alarm in node.alarms),
        facts(
            *((node.node_id, ", ".join(_states(node, leader_view))) for node in nodes if not node.error),
            (_("Voters"), ", ".join(voters)),
        ),
        *_tutor_lines(nodes),
        buttons=[*_transfer_buttons(nodes, leader_view), button(_("Refresh"), "cluster")],
    )


async def preview_backup(chat: Chat, values: object) -> Reply:
    return card(
        _("Save a copy of the whole classroom?"),
        _(
            "It contains all submissions and grades, password hashes, and who asked which question. It "
            "stays on the server's disk and is not sent to a chat. The copy is recorded in the audit "
            "log."
        ),
    )


@router.command(
    "backup",
    N_("save a backup on a course server"),
    "/backup",
    ADMINISTRATORS,
    confirm=Confirmation(preview_backup),
    title=N_("Backup"),
)
async def backup(chat: Chat, values: object) -> Reply:
    saved = await chat.lms.save_backup()
    return card(
        _("Saved a copy on {node}, up to entry {index}", node=saved.node_id, index=saved.index),
        facts(
            (_("File"), code(saved.path)),
            (_("Size"), phrases.format_size(saved.size)),
            ("SHA-256", saved.sha256),
        ),
        _("The server keeps five copies, which are lost with it. Restore one with lmsctl restore."),
        *_backup_lines(await chat.client.status()),
        buttons=[menu_button("cluster"), menu_button("audit", saved.node_id)],
    )


def _backup_lines(nodes: Sequence[NodeStatus]) -> list[str]:
    if all(node.error for node in nodes):
        return []
    ages = [node.backup_age_hours for node in nodes if node.backup_age_hours is not None]
    if not ages:
        return [_("The course has no backup on another machine.")]
    return [
        ngettext(
            "The last backup on another machine is {count} hour old.",
            "The last backup on another machine is {count} hours old.",
            min(ages),
        )
    ]


def _headline(nodes: Sequence[NodeStatus]) -> str:
    up = [node for node in nodes if not node.error]
    if up and all(node.rules_version < RULES_VERSION_MIN for node in up):
        return _("The course servers need an upgrade to {release} or later", release=RELEASE_MIN)
    if _leader(up) is not None:
        return _("{up} of {nodes} course servers are up", up=len(up), nodes=len(nodes))
    return _(
        "{up} of {nodes} course servers are up; there is no leader at the moment",
        up=len(up),
        nodes=len(nodes),
    )


def _tutor_lines(nodes: Sequence[NodeStatus], *, in_brief: bool = False) -> list[str]:
    """The state of the tutor, from the node with the newest term: a partitioned node can be out of date."""
    up = [node for node in nodes if not node.error]
    up.sort(key=lambda node: (node.term, node.applied_index), reverse=True)
    if not up:
        return []
    waiting = up[0].pending_queries
    connected = next((node for node in up if node.tutor_reachable), None)
    if connected is None:
        return [
            ngettext(
                "The tutor is offline; {count} question is waiting.",
                "The tutor is offline; {count} questions are waiting.",
                waiting,
            )
        ]
    if in_brief:
        return [_("The tutor is online.")]
    online = _tutor_online(connected.tutor_model, connected.tutor_generates, waiting)
    if len(connected.tutors) > 1:
        return [online, *map(_tutor_server, connected.tutors)]
    queue = _(
        "Tutor queue: {length} of {limit}", length=connected.tutor_queue, limit=connected.tutor_queue_limit
    )
    missing = _no_short_answers(connected.tutor_writer, connected.tutor_writer_percent)
    return [online, *([missing] if missing else []), queue]


def _tutor_server(server: TutorServer) -> str:
    if not server.reachable:
        return _("Tutor server {address}: does not answer", address=server.address)
    queue = _(
        "Tutor server {address}: queue {length} of {limit}",
        address=server.address,
        length=server.queue,
        limit=server.queue_limit,
    )
    missing = _no_short_answers(server.writer, server.writer_percent)
    return f"{queue}. {missing}" if missing else queue


def _leader(nodes: Sequence[NodeStatus]) -> NodeStatus | None:
    leaders = [node for node in nodes if node.role == "leader"]
    return max(leaders, key=lambda node: node.term, default=None)


def _servers(nodes: Sequence[NodeStatus], *, in_detail: bool = False) -> list[Content]:
    """A table of those that answer, and a line for each other one."""
    head = [_("Server"), _("Role"), _("Raft term"), _("Applied")]
    head += [_("Committed"), _("Last entry"), _("Free disk")] if in_detail else []
    rows = [_cells(node)[: len(head)] for node in nodes if not node.error]
    return [Table(head, rows), *(f"{node.node_id}: {node.error}" for node in nodes if node.error)]


def _cells(node: NodeStatus) -> list[str]:
    role = _NODE_ROLES.get(node.role, node.role)
    numbers = node.term, node.applied_index, node.commit_index, node.last_index
    return [node.node_id, str(role), *map(str, numbers), phrases.format_size(node.disk_free)]


def _states(node: NodeStatus, leader: NodeStatus | None) -> list[str]:
    states = [] if node.synced else [_("not synchronized yet")]
    if leader is not None:
        states += [_("no vote yet")] if node.node_id in leader.learners else []
        lag = leader.lags.get(node.node_id, 0)
        states += unless_zero("{count} entry behind", "{count} entries behind", lag)
    return states


def _transfer_buttons(nodes: Sequence[NodeStatus], leader: NodeStatus | None) -> list[Button]:
    if leader is None:
        return []
    voters = [node for node in nodes if not node.error and node.node_id in leader.voters]
    return [
        button(_("Transfer to {node}", node=node.node_id), "cluster", TRANSFER, node.node_id)
        for node in voters
        if node.node_id != leader.node_id
    ]


def _tutor_online(model: str, generates: bool, waiting: int) -> str:
    model_name = _TUTOR_MODELS.get(model, model)
    if generates:
        return ngettext(
            "The tutor is online ({model}) and writes its own answers; {count} question is waiting.",
            "The tutor is online ({model}) and writes its own answers; {count} questions are waiting.",
            waiting,
            model=model_name,
        )
    return ngettext(
        "The tutor is online ({model}); {count} question is waiting.",
        "The tutor is online ({model}); {count} questions are waiting.",
        waiting,
        model=model_name,
    )


def _no_short_answers(state: TutorWriter | None, percent: int) -> str:
    """Why the tutor only quotes: the writer is "loading", "unreachable" or "failed". Empty otherwise."""
    writer = state.value if state else ""
    if writer == "loading" and percent == 100:
        return _("It answers with quotes only until GPT-2 and RoBERTa are loaded.")
    if writer == "loading":
        return _(
            "It answers with quotes only until GPT-2 and RoBERTa are ready ({percent} downloaded).",
            percent=percentage(percent),
        )
    return str(_NO_SHORT_ANSWERS.get(writer, ""))
