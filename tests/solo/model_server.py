"""A classroom whose explanations pass through a real tutor server to a scripted model server."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from bot.client import NewMaterial, NewModelConsent
from lms_cluster.config import load_config, write_config
from lms_cluster.operator_client import operator_client
from lms_cluster.tutor_client.client import TutorClient
from protos import lms_pb2 as lms
from tests.solo.classroom import SoloClassroom, seated
from tests.solo.real_tutor import PAGE, pipeline_of_words, real_tutor
from tests.tutor.chat_server import ChatServer
from tests.waiting import eventually
from tutor.service.server import listen

KEY = "sk-secret"
OWN_WORDS = "Tiny creatures blow it up."


@dataclass(frozen=True)
class WithModel:
    classroom: SoloClassroom
    model: ChatServer
    tutor: TutorClient
    cluster_file: Path
    server_id: str

    def client_of(self, username: str):
        return self.classroom.client.as_user(self.classroom.open_session(username))

    async def prepare(self, *, on: bool = True) -> None:
        """Adds a material on bread, and the result of a check."""
        alan = self.client_of("alan")
        file = await alan.upload("bread.md", "text/markdown", PAGE.encode())
        await alan.post("bread-page", NewMaterial(title="Bread", file=file))
        check = lms.ModelCheck(false_beliefs=12, true_beliefs=12, passed=True)
        request = lms.RecordModelCheckRequest(request_id="model-check", server_id=self.server_id, check=check)
        await asyncio.to_thread(operator_client(load_config(self.cluster_file)).record_model_check, request)
        if on:
            await alan.post("explanations-on", NewModelConsent(server_id=self.server_id))


@asynccontextmanager
async def with_model(folder: Path) -> AsyncIterator[WithModel]:
    file = folder / "cluster.toml"

    def write_secret(name: str, text: str) -> None:
        (folder / name).write_text(f"{text}\n")
        (folder / name).chmod(0o600)

    def configure(tutor: str, node: str) -> None:
        write_config(file, "Baking", [tutor], "cluster.secret", {"n1": node})
        table = f'url = "{model.url}/v1"\nmodel = "large"\nkey_file = "model.key"\nexplanations_per_day = 2'
        file.write_text(f"{file.read_text()}\n[model_server]\n{table}\n")

    async with AsyncExitStack() as stack:
        model = await stack.enter_async_context(ChatServer())
        model.reply = OWN_WORDS
        write_secret("model.key", KEY)
        configure(*2 * [model.url.removeprefix("http://")])  # their ports are not known yet
        running = await listen("127.0.0.1", 0, 8, cluster_file=file)
        stack.push_async_callback(running.stop)
        await running.load(pipeline_of_words)
        tutor = TutorClient(address := f"127.0.0.1:{running.port}")
        stack.push_async_callback(tutor.close)
        server = load_config(file).model_server
        assert server
        classroom = await stack.enter_async_context(
            seated(tutor=replace(real_tutor, explain=tutor.explain), model_server=server)
        )
        configure(address, classroom.address)
        write_secret("cluster.secret", classroom.secret)
        await eventually(lambda: classroom.kinds["record_model_server"])
        yield WithModel(classroom, model, tutor, file, server.id)
