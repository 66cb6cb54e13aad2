"""How late the page of the live view shows an election: `python -m bench.live_view [--tries 10]`.

Kills the leader again and again, and compares when it ended, when another node asked for votes and when that
node was elected with the times at which a browser shows this.
"""

import argparse
import asyncio
import json
import time
from collections import defaultdict
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Thread

from playwright.async_api import Page, async_playwright

from bench.browser import BROWSER, MISSING, launch_options
from bench.cluster import running_cluster
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.watch.collector import Access, Collector
from lms_cluster.watch.command import operator_access
from lms_cluster.watch.recording import Recording
from lms_cluster.watch.server import WatchServer

SENTENCES = {"stopped": "has stopped", "candidate": "hears no leader", "leader": "is the leader"}
"""What the page says about a node in each role."""
WAIT = """sentence => new Promise(resolve => {
    const isNew = ({ addedNodes }) => [...addedNodes].some(node => node.textContent.includes(sentence));
    const look = changes => changes.some(isNew) && resolve(Date.now() / 1000);
    new MutationObserver(look).observe(document.querySelector("#milestones"), { childList: true });
})"""
SECONDS_MAX = 60.0


async def measure(tries: int) -> None:
    late = defaultdict[str, list[float]](list)
    async with running_cluster() as (cluster, _):

        def load_access() -> Access:
            return operator_access(cluster.folder / CLUSTER_FILE)

        recording = Recording("Homeroom", [])
        collector = Collector(load_access, recording)
        with (
            WatchServer(0, recording, None, lambda at: {}) as server,
            TemporaryDirectory() as folder,
        ):
            collector.start()
            Thread(target=server.serve_forever, daemon=True).start()
            async with async_playwright() as playwright:
                options = launch_options(Path(folder) / "profile")
                context = await playwright.chromium.launch_persistent_context(**options)
                page = context.pages[0]
                await page.goto(server.url)
                for _ in range(tries):
                    await kill_leader(cluster, recording, page, late)
                await context.close()
            collector.close()
            server.shutdown()
    for role, seconds in late.items():
        print(
            f"{role:10} shown after {sorted(seconds)[len(seconds) // 2]:.2f} s, at most {max(seconds):.2f} s"
        )


async def kill_leader(
    cluster: LocalCluster, recording: Recording, page: Page, late: defaultdict[str, list[float]]
) -> None:
    leader = await asyncio.to_thread(cluster.wait_for_leader)
    await asyncio.sleep(2.0)  # the page has shown everything before
    shown = {role: asyncio.create_task(page.evaluate(WAIT, text)) for role, text in SENTENCES.items()}
    await asyncio.sleep(0.5)
    killed_at = time.time()
    await asyncio.to_thread(cluster.node(leader).kill)
    async with asyncio.timeout(SECONDS_MAX):
        shown_at = {role: await task for role, task in shown.items()}
    events = map(json.loads, recording.between(killed_at, killed_at + SECONDS_MAX))
    states = [event for event in events if event["kind"] == "state" and event["at"] > killed_at]
    for role, at in shown_at.items():
        happened_at = killed_at
        if role != "stopped":
            happened_at = min(state["at"] for state in states if state["role"] == role)
        late[role].append(at - happened_at)
    cluster.node(leader).start()
    await asyncio.to_thread(cluster.wait_ready, [cluster.node(leader)], [cluster.address(leader)])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tries", type=int, default=10)
    if not BROWSER:
        raise SystemExit(MISSING)
    asyncio.run(measure(parser.parse_args().tries))


if __name__ == "__main__":
    main()
