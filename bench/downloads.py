"""A class downloads large materials: `python -m bench.downloads FILE... [--students 200] [--seconds 20]`.

An instructor publishes each file. One student downloads it through the web chat, then all at once for some
seconds. It prints the most memory that the processes have had so far. Only on Linux.
"""

import argparse
import asyncio
import hashlib
import time
from collections.abc import Sequence
from contextlib import AsyncExitStack, suppress
from pathlib import Path
from uuid import uuid4

import aiohttp

from bench.cluster import connect, running_cluster
from bench.desk import sign_in_codes
from bot.client import Material, NewMaterial
from demo.classroom import first_account, load_accounts
from documents.large_files import MB, on_disk
from lms_cluster.dev_cluster.process import Process

STALL_SECONDS = 120


async def signed_in(stack: AsyncExitStack, url: str, code: str) -> aiohttp.ClientSession:
    http = aiohttp.ClientSession(
        url,
        headers={"Origin": url.rstrip("/")},
        cookie_jar=aiohttp.CookieJar(unsafe=True),
        timeout=aiohttp.ClientTimeout(sock_read=STALL_SECONDS),
        raise_for_status=True,
    )
    await stack.enter_async_context(http)
    owner = (await (await http.get("api/chat")).json())["owner"]
    message = {"id": str(uuid4()), "owner": owner, "text": f"/start {code}"}
    await (await http.post("api/messages", json=message)).read()
    return http


async def download(http: aiohttp.ClientSession, item: str, until: float = float("inf")) -> int:
    """Returns the number of bytes. A download that ends in time must have the right digest."""
    digest, size = hashlib.sha256(), 0
    async with http.get("api/view/download", params={"item": item}) as response:
        async for piece in response.content.iter_any():
            digest.update(piece)
            size += len(piece)
            if time.monotonic() > until:
                return size
    if digest.hexdigest() not in response.headers["ETag"]:
        raise SystemExit(f"{item} has arrived with other content.")
    return size


async def first_download(http: aiohttp.ClientSession, item: str) -> None:
    """On a slow machine, a node can still be making the students' copy."""
    for _attempt in range(5):
        with suppress(aiohttp.ClientResponseError):
            await download(http, item)
            return
    raise SystemExit(f"The web chat refuses {item}.")


def peak_mb(process: Process) -> int:
    return int(Path(f"/proc/{process.pid()}/status").read_text().split("VmHWM:")[1].split()[0]) // 1024


async def measure(paths: Sequence[Path], students: int, seconds: float) -> None:
    async with running_cluster() as (cluster, token), AsyncExitStack() as stack:
        client, account = connect(cluster), first_account(load_accounts(cluster.folder), "administrator")
        stack.push_async_callback(client.close)
        administrator = client.as_user((await client.login(account.username, account.password)).token)
        url, teacher = (await asyncio.to_thread(cluster.start_web)).url, client.as_user(token)
        codes = await sign_in_codes(administrator, "student", students)
        browsers = [await signed_in(stack, url, code) for code in codes]
        for path in paths:
            with path.open("rb") as opened:
                file = await teacher.upload(path.name, "application/octet-stream", on_disk(opened))
            uploaded = time.monotonic()
            item = (await teacher.post(uuid4().hex, NewMaterial(title=path.name, file=file))).item.id
            published = time.monotonic()
            await first_download(browsers[0], item)
            began = time.monotonic()
            size = sum(await asyncio.gather(*(download(each, item, began + seconds) for each in browsers)))
            print(
                f"{path.name}, {file.size // MB} MB: published in {published - uploaded:.1f} s, "
                f"first download {began - published:.1f} s, "
                f"class {size / MB / (time.monotonic() - began):.0f} MB/s, "
                f"{len((await teacher.get(Material, item)).text)} characters of text; "
                f"node {max(peak_mb(cluster.node(each)) for each in cluster.nodes)} MB, "
                f"web chat {peak_mb(cluster.process('web'))} MB",
                flush=True,
            )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", type=Path, nargs="+")
    parser.add_argument("--students", type=int, default=200)
    parser.add_argument("--seconds", type=float, default=20)
    given = parser.parse_args()
    asyncio.run(measure(given.files, given.students, given.seconds))


if __name__ == "__main__":
    main()
