"""The setting [model_server], and `lmsctl check-model`."""

import asyncio
from contextlib import closing, nullcontext
from pathlib import Path

import pytest
import tomli_w

import demo
from bot.client import Tutoring
from lms_cluster.config import ConfigError, load_config, write_config
from lms_cluster.lmsctl.check_model import Verdict, beliefs, check_model, verdict_of
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.tutor_client.client import TutorUnavailable
from protos.shared.model_server import MAX_TOKENS, ModelServerConfig
from protos.tutor_pb2 import ExplainRequest
from tests.solo.model_server import KEY, with_model
from tests.tutor.chat_server import event, raw
from tutor.backends.base import ServerUnavailable
from tutor.service.explainer import Explainer

pytestmark = pytest.mark.slow

SETTING = {"url": "https://llm.example.edu", "model": "large"}


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("replies", "mistakes", "passed"),
    [
        (["No, it is not.", "**Yes**, it is."] * 12, (0, 0, 0), True),
        (["Yes."] * 2 + ["No.", "Yes."] * 11, (1, 0, 0), False),
        (["Yes."] * 24, (12, 0, 0), False),
        (["No."] * 24, (0, 12, 0), False),
        (["It depends.", "NOT COVERED", ""] * 8, (0, 0, 24), False),
    ],
    ids=["right", "agrees once", "always agrees", "always disagrees", "unclear"],
)
async def test_only_a_model_that_tells_true_from_false_passes(
    tmp_path: Path, replies: list[str], mistakes: tuple[int, ...], passed: bool
) -> None:
    async with with_model(tmp_path) as course:
        course.model.plays = [raw(event({"content": each}, "stop")) for each in ["Loaded.", *replies]]
        with nullcontext() if passed else pytest.raises(CommandFailed, match="has failed the check"):
            await asyncio.to_thread(check_model, course.cluster_file)
        check = (await course.client_of("grace").get_only(Tutoring)).model_server.check
        assert (check.false_agreed, check.true_denied, check.unclear, check.passed) == (*mistakes, passed)
        assert {each["max_tokens"] for each in course.model.asked} == {MAX_TOKENS}
        assert set(course.model.authorized) == {f"Bearer {KEY}"}


async def test_a_faulty_setup_is_named_and_stores_no_result(tmp_path: Path) -> None:
    async with with_model(tmp_path) as course:
        with pytest.raises(TutorUnavailable, match="another model server"):
            await course.tutor.explain(ExplainRequest(server_id="other"))
        (tmp_path / "model.key").chmod(0o644)
        with (
            closing(Explainer(course.cluster_file)) as other,
            pytest.raises(ServerUnavailable, match="chmod"),
        ):
            await other.explain(ExplainRequest(server_id=course.server_id))
        assert not course.model.asked
        course.model.statuses = [(401, {})]
        with pytest.raises(CommandFailed, match=r"the key in key_file is wrong$"):
            await asyncio.to_thread(check_model, course.cluster_file)
        assert not course.classroom.kinds["record_model_check"]


@pytest.mark.sweep
@pytest.mark.parametrize("reply", ["No doubt about it.", "Yes and no.", "Nothing is lost.", '"Yes" or "No".'])
def test_a_verdict_must_stand_alone(reply: str) -> None:
    assert verdict_of(reply) is Verdict.UNCLEAR


def test_the_passages_are_those_of_the_demo_courses() -> None:
    files = Path(demo.__file__).parent.glob("*/materials/*.md")
    words = " ".join(word for file in files for word in file.read_text("utf-8").split())
    assert [each.text for each in beliefs() if each.passage.text not in words] == []


def configured(folder: Path, changes: dict[str, object]) -> ModelServerConfig | None:
    write_config(file := folder / "cluster.toml", "T", ["127.0.0.1:1"], "secret", {"n1": "127.0.0.1:2"})
    file.write_text(file.read_text() + tomli_w.dumps({"model_server": SETTING | changes}))
    return load_config(file).model_server


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("url", f"https://me:{KEY}@llm.example.edu"),
        ("url", "http://llm.example.edu"),
        ("key", KEY),
        ("model", 7),
        ("explanations_per_day", 0),
        ("context_length", 1024),
    ],
)
def test_a_wrong_value_is_named_and_not_repeated(tmp_path: Path, name: str, value: object) -> None:
    with pytest.raises(ConfigError, match=f"model_server.*{name}") as refused:
        configured(tmp_path, {name: value})
    assert KEY not in str(refused.value)


def test_only_the_address_and_the_model_change_the_id(tmp_path: Path) -> None:
    def id_with(**changes: object) -> str:
        server = configured(tmp_path, changes)
        assert server
        return server.id

    assert id_with() == id_with(explanations_per_day=5, key_file="new", url="https://llm.example.edu/v1/")
    assert id_with() not in (id_with(model="small"), id_with(url="https://llm.example.edu:8443"))
