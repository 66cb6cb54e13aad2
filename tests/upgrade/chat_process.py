"""A bot that reads messages as lines of JSON, and answers each with a line. It runs with the code of either
release: `chat_process.py CLUSTER_FOLDER STATE_FOLDER`."""

import asyncio
import json
import secrets
import sys
from pathlib import Path

from bot.core.messages import Incoming
from tests.classday.chat import Bot, RecordingAdapter, buttons_of
from tests.classday.run import SimulatedCluster


async def serve(folder: Path, state: Path) -> None:
    cluster, adapter = SimulatedCluster.open(folder), RecordingAdapter()
    bot = Bot(cluster.config.addresses, state, adapter, cluster.clock)
    await bot.start()
    while line := await asyncio.to_thread(sys.stdin.readline):
        chat, text, press = json.loads(line)
        id_ = secrets.token_hex(8)
        await adapter.handle(
            Incoming(adapter.name, chat, id_, text, press=press, message=id_ if text else "")
        )
        replies = adapter.replies.pop(chat)
        buttons = {label: button.data for label, button in buttons_of(replies[-1]).items()}
        shown = "\n".join(reply.text.plain for reply in replies)
        print(json.dumps([shown, buttons, any(reply.saved for reply in replies)]), flush=True)
    await bot.stop()


if __name__ == "__main__":
    asyncio.run(serve(Path(sys.argv[1]), Path(sys.argv[2])))
