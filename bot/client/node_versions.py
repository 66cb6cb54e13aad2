"""The oldest release of the nodes that the bot works with. An older node gets no call but for its status."""

from collections.abc import Mapping

from bot.core.errors import LmsError
from bot.core.i18n import N_
from protos.lms_pb2 import Problem
from protos.problems import in_english, too_old_for_bot
from protos.shared.logs import Logger

log = Logger(__name__)

RELEASE_MIN = "0.10.0"
RULES_VERSION_MIN = 16
"""What a node of RELEASE_MIN reports in its status."""
NODES_OUTDATED = "NODES_OUTDATED"
UPGRADE_FIRST = N_(
    "The course servers need an upgrade. Nothing was saved. Tell an administrator, and try again after the "
    "upgrade."
)


class NodesOutdated(LmsError):
    """Counts as an outage, so drafts stay, and the same request can be sent again."""

    def __init__(self, for_operator: str) -> None:
        super().__init__("UNAVAILABLE", NODES_OUTDATED, UPGRADE_FIRST)
        self._for_operator = for_operator

    def __str__(self) -> str:
        return self._for_operator


class NodeVersions:
    """What the nodes have last reported. A node that has never answered is neither supported nor too old."""

    def __init__(self, addresses: Mapping[str, str]) -> None:
        self._addresses = addresses
        self.supported: set[str] = set()
        self.too_old: set[str] = set()
        self._last_refusals: dict[str, str] = {}

    def note(self, node_id: str, rules_version: int) -> None:
        if rules_version >= RULES_VERSION_MIN:
            if node_id in self.too_old:
                log.info("a node is upgraded", node=node_id)
            self.too_old.discard(node_id)
            self.supported.add(node_id)
        elif node_id not in self.too_old:
            self.supported.discard(node_id)
            self.too_old.add(node_id)
            advice = too_old_for_bot(node_id, RELEASE_MIN).text.english
            log.warning(f"{node_id} at {self._addresses[node_id]} {advice}")

    def note_refusal(self, node_id: str, error: NodesOutdated) -> None:
        """Logs it once, because work in the background repeats its requests."""
        if self._last_refusals.get(node_id) != str(error):
            self._last_refusals[node_id] = str(error)
            log.warning("a node has refused a request", node=node_id, why=str(error))

    @property
    def are_all_too_old(self) -> bool:
        return bool(self.too_old) and not self.supported

    def problems(self) -> list[Problem]:
        return [too_old_for_bot(node_id, RELEASE_MIN) for node_id in sorted(self.too_old)]

    def error(self) -> NodesOutdated:
        return NodesOutdated("".join(in_english(self.problems())))
