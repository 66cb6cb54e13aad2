"""The tutor's command line: serves answers, downloads the models and evaluates them."""

import argparse
import asyncio
import ctypes
import os
import sys
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from protos.shared.logs import log_to_stderr
from protos.shared.model_server import CONTEXT_LENGTH, MAX_TOKENS, PROMPT_TOKENS_MIN
from protos.shared.tls import TUTOR, Certificate
from protos.shared.web_addresses import is_loopback
from tutor.backends.base import INSTALL_TORCH
from tutor.cancellation import Stop
from tutor.errors import SetupError
from tutor.evaluation import BASELINES
from tutor.pipeline import Pipeline
from tutor.types import Mode
lazy from protos.shared.cluster_file import read_cluster_file

if TYPE_CHECKING:
    from tutor.service.loading import HubLoader

WEIGHTS = Path(__file__).parent / "weights"
WRITER = WEIGHTS / "writer"
_M_TRIM_THRESHOLD, _M_MMAP_THRESHOLD, _M_ARENA_MAX = -1, -3, -8
"""From malloc.h."""
_Run = Callable[[argparse.Namespace], None]


def main(arguments: list[str] | None = None) -> int:
    """Returns the exit code: 0, 1 if the command failed, 2 for invalid arguments."""
    parser = _parser()
    options = parser.parse_args(arguments)
    if options.command == "serve" and (problem := _invalid_combination(options)):
        parser.error(problem)
    return run_command(options)


def run_command(options: argparse.Namespace) -> int:
    """Returns 0, or 1 after it has printed why the command failed."""
    try:
        options.run(options)
    except ModuleNotFoundError as error:
        print(f"tutor: {options.command} needs {error.name}: {INSTALL_TORCH}", file=sys.stderr)
        return 1
    except (SetupError, OSError) as error:
        print(f"tutor: {error}", file=sys.stderr)
        return 1
    return 0


def _add_serve_options(serve: argparse.ArgumentParser) -> None:
    serve.add_argument("--port", type=_port, required=True, help="0 lets the system choose")
    serve.add_argument("--host", default="127.0.0.1")
    serve.add_argument(
        "--tls", type=Path, metavar="DIR", help="a folder with certificates, to encrypt connections"
    )
    serve.add_argument(
        "--accept-plaintext",
        action="store_true",
        help="with --tls: also accept unencrypted connections, while the cluster changes to TLS",
    )
    serve.add_argument(
        "--config", type=Path, metavar="FILE", help="cluster.toml, for [model_server] and tls = false"
    )
    serve.add_argument(
        "--backend",
        choices=("gpt2", "openai"),
        default="gpt2",
        help="a model in this process, or an OpenAI-compatible server (its key: HOMEROOM_TUTOR_API_KEY)",
    )
    serve.add_argument(
        "--base-url", metavar="URL", help="address of that server, for example http://127.0.0.1:8000"
    )
    serve.add_argument(
        "--context-length",
        type=_positive,
        metavar="TOKENS",
        help="of prompt and reply together; no more than that server's own, which is OLLAMA_CONTEXT_LENGTH, "
        f"llama-server's --ctx-size or vLLM's --max-model-len ({CONTEXT_LENGTH})",
    )
    serve.add_argument(
        "--max-tokens",
        type=_positive,
        metavar="TOKENS",
        help=f"of one reply, including reasoning ({MAX_TOKENS})",
    )
    serve.add_argument(
        "--reasoning-effort",
        metavar="LEVEL",
        help="none, low, medium or high, if the server supports it (default: the server's own)",
    )
    serve.add_argument(
        "--model",
        help="the folder of a tuned reranker, or the folder or hub name of a GPT-2 "
        "(default: the tutor's own); with --backend openai, the server's name for the model",
    )
    serve.add_argument(
        "--mode",
        choices=("quote", "free", "explain"),
        default="quote",
        help="quote the materials, generate free text (GPT-2), or explain them (--backend openai)",
    )
    serve.add_argument(
        "--quotes-only",
        action="store_true",
        default=bool(os.environ.get("HOMEROOM_QUOTES_ONLY")),
        help="use no model from the hub: no short answers, no search by meaning, less memory "
        "(also: HOMEROOM_QUOTES_ONLY=1)",
    )
    serve.add_argument(
        "--queue", type=_positive, default=32, metavar="N", help="maximum number of waiting questions"
    )
    serve.add_argument(
        "--metrics",
        type=_address,
        metavar="HOST:PORT",
        help="serve Prometheus metrics at this address",
    )


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="tutor", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)

    def add(name: str, run: _Run, purpose: str) -> argparse.ArgumentParser:
        command = commands.add_parser(name, help=purpose)
        command.set_defaults(run=run)
        return command

    _add_serve_options(add("serve", _serve, "answer questions over gRPC"))
    add("fetch", _fetch, "download the models from the hub, so that `serve` need not")

    evaluate = add("evaluate", _evaluate, "evaluate the tutor on a course")
    evaluate.add_argument(
        "--course",
        type=Path,
        required=True,
        metavar="DIR",
        help="a folder of files in any format that /upload takes",
    )
    asked = evaluate.add_mutually_exclusive_group(required=True)
    asked.add_argument("--questions", type=Path, metavar="FILE.jsonl", help="one JSON object per line")
    asked.add_argument(
        "--conversations", type=Path, metavar="FILE.jsonl", help="one conversation per line; no baselines"
    )
    evaluate.add_argument(
        "--baseline",
        choices=BASELINES,
        action="append",
        help="may be repeated (default: all that can run here)",
    )
    evaluate.add_argument(
        "--replies", type=Path, metavar="FILE.jsonl", help="write the tutor's replies there"
    )
    evaluate.add_argument(
        "--alone",
        action="store_true",
        help="ask each question as a new student (default: one asks all in a row)",
    )
    evaluate.add_argument("--model", help="as for serve")
    return parser


def _port(text: str) -> int:
    port = int(text)
    if not 0 <= port <= 65535:
        raise argparse.ArgumentTypeError("a port is 0 to 65535")
    return port


def _address(text: str) -> str:
    host, _, port = text.rpartition(":")
    if not host:
        raise argparse.ArgumentTypeError("an address is host:port")
    _port(port)
    return text


def _positive(text: str) -> int:
    number = int(text)
    if number < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return number


def _invalid_combination(options: argparse.Namespace) -> str:
    """The problem with the options of `serve` taken together, if any."""
    if options.accept_plaintext and not options.tls:
        return "--accept-plaintext: only with --tls"
    if not (options.tls or is_loopback(options.host.strip("[]")) or _turns_encryption_off(options.config)):
        return (
            f"--host {options.host} is not a loopback address, so its connections need encryption. Add "
            "--tls DIR, or --config with a valid cluster.toml that has tls = false"
        )
    if options.backend == "gpt2":
        remote = ("base_url", "context_length", "max_tokens", "reasoning_effort")
        given = [f"--{name.replace('_', '-')}" for name in remote if getattr(options, name)]
        given += ["--mode explain"] if options.mode == "explain" else []
        return f"{', '.join(given)}: only with --backend openai" if given else ""
    if not options.base_url or not options.model:
        return "--backend openai needs --base-url and --model"
    context_length, max_tokens = _lengths(options)
    if context_length < max_tokens + PROMPT_TOKENS_MIN:
        return f"--context-length must be at least {max_tokens + PROMPT_TOKENS_MIN}, or --max-tokens less"
    return "--mode free is only available with --backend gpt2" if options.mode == "free" else ""


def _turns_encryption_off(cluster_file: Path | None) -> bool:
    try:
        return cluster_file is not None and read_cluster_file(cluster_file).tls is False
    except ValueError:
        return False


def _lengths(options: argparse.Namespace) -> tuple[int, int]:
    """The values of --context-length and --max-tokens."""
    return options.context_length or CONTEXT_LENGTH, options.max_tokens or MAX_TOKENS


def _serve(options: argparse.Namespace) -> None:
    log_to_stderr()
    _save_memory()
    _avoid_busy_waiting()
    from tutor.service.server import serve

    asyncio.run(
        serve(
            options.host,
            options.port,
            options.queue,
            partial(_load_pipeline, options),
            options.metrics,
            _loader(options),
            Certificate(options.tls, TUTOR) if options.tls else None,
            accepts_plaintext=options.accept_plaintext,
            cluster_file=options.config,
        )
    )


def _load_pipeline(options: argparse.Namespace, stop: Stop) -> Pipeline:
    from tutor.service.loading import load_pipeline, load_remote

    if options.backend == "gpt2":
        return load_pipeline(options.model, WEIGHTS, Mode.FREE if options.mode == "free" else Mode.QUOTED)
    from tutor.backends.openai import Generation

    generation = Generation(*_lengths(options), options.reasoning_effort)
    explains = options.mode == "explain"
    return load_remote(options.base_url, options.model, generation, stop, explains=explains)


def _loader(options: argparse.Namespace) -> HubLoader | None:
    """None if no model from the hub is used."""
    from tutor.backends.cross_encoder import is_cross_encoder
    from tutor.service.loading import HubLoader

    if options.quotes_only:
        return None
    has_other_writer = options.model is not None and not is_cross_encoder(options.model)
    return HubLoader(WEIGHTS, writes=options.mode != "free" and not has_other_writer)


def _fetch(options: argparse.Namespace) -> None:
    from tutor.backends.hub import HubModel
    from tutor.service.loading import hub_models, total_percent

    models = hub_models(WEIGHTS)

    def progress(model: HubModel, percent: int) -> None:
        total = total_percent(models, model, percent)
        print(f"\rdownloading the models: {total} %", end="", file=sys.stderr, flush=True)

    for model in models:
        model.prepare(partial(progress, model))
    print(f"the models are ready in {models[0].folder.parent}")


def _save_memory() -> None:
    """Must run before the models are loaded."""
    if sys.platform != "linux":
        return
    # On Intel's processors CTranslate2 would prefer MKL to oneDNN. With MKL the tutor needs twice the memory.
    os.environ.setdefault("CT2_USE_MKL", "0")
    if hasattr(libc := ctypes.CDLL(None), "mallopt"):
        # Otherwise glibc keeps the memory of large arrays, hundreds of megabytes, and a heap for each thread.
        libc.mallopt(_M_MMAP_THRESHOLD, 4 << 20)
        libc.mallopt(_M_ARENA_MAX, 1)
        # It would then return the small arrays of each layer to the system, and fault them in again.
        libc.mallopt(_M_TRIM_THRESHOLD, 16 << 20)


def _avoid_busy_waiting() -> None:
    """Makes idle threads sleep instead of spinning, which would use ten times the CPU time of the answers
    on a busy machine. Must run before the libraries of the models are imported."""
    os.environ.setdefault("OMP_WAIT_POLICY", "PASSIVE")


def _evaluate(options: argparse.Namespace) -> None:
    log_to_stderr()
    _avoid_busy_waiting()
    from tutor.evaluation.conversations import evaluate_conversations
    from tutor.evaluation.run import evaluate, load_tutor

    if options.conversations:
        tutor = load_tutor(options.model, WEIGHTS)
        evaluate_conversations(options.course, options.conversations, tutor, options.replies)
    else:
        baselines = _baselines(options.baseline)
        evaluate(
            options.course,
            options.questions,
            options.model,
            WEIGHTS,
            baselines,
            options.replies,
            alone=options.alone,
        )


def _baselines(requested: Sequence[str] | None) -> Sequence[str]:
    """The requested baselines, or all that can run here."""
    from tutor.service.loading import hub_models

    if requested or all(each.is_prepared() for each in hub_models(WEIGHTS)):
        return requested or BASELINES
    print(
        "tutor: skipped the baselines untuned and free: download the models with `tutor fetch`",
        file=sys.stderr,
    )
    return [each for each in BASELINES if each not in ("untuned", "free")]


if __name__ == "__main__":
    sys.exit(main())
