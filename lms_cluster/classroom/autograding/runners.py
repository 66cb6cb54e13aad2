"""Runners, which an operator adds and removes, and the environments that they name."""

from peewee import fn

from lms_cluster.classroom.autograding.settings import check_short_name
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.operations import AuditPolicy, collection, command
from lms_cluster.classroom.permissions import CLUSTER, STAFF
from lms_cluster.classroom.rules_versions import MODULES_VERSION
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordEnvironments
from protos.limits import ENVIRONMENTS_MAX, MODULES_CHARACTERS_MAX, TITLE_CHARACTERS_MAX
from storage.state.connection import PARAMETER, CompiledSelect, CompiledStatement
from storage.state.models.autograding import Runner, RunnerEnvironment
from storage.state.sets import insert_rows, tuples, values

_DIGEST_BYTES = 32
_name = CompiledStatement(Runner.select(Runner.name).where(Runner.token_sha256 == PARAMETER))
_environments = CompiledSelect(
    RunnerEnvironment.select(
        RunnerEnvironment.name, RunnerEnvironment.description, RunnerEnvironment.modules
    ).where(RunnerEnvironment.runner == PARAMETER)
)


def runner_name(token_sha256: bytes) -> str:
    """Raises LmsError UNKNOWN_RUNNER."""
    if (row := _name.first(token_sha256)) is None:
        raise lms_error("UNKNOWN_RUNNER")
    return str(row[0])


def environments_of(runner: str) -> dict[str, tuple[str, str]]:
    """Their descriptions and modules, by name."""
    return {name: (description, modules) for name, description, modules in _environments.tuples(runner)}


def environment_exists(name: str) -> bool:
    return bool(RunnerEnvironment.select().where(RunnerEnvironment.name == name).exists())


def all_runners() -> list[lms.RegisteredRunner]:
    names = values(Runner.select(Runner.name).order_by(Runner.name))
    return [lms.RegisteredRunner(name=name, environments=sorted(environments_of(name))) for name in names]


@command(
    "change_runner",
    roles=CLUSTER,
    action="add or remove a runner",
    label="the operator changes the runners",
    audit=AuditPolicy.OPERATOR,
)
def change_runner(data: lms.ChangeRunnerRequest, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    check_short_name("name", data.name, fields)
    if len(data.token_sha256) not in {0, _DIGEST_BYTES}:
        fields.wrong("token_sha256", "WRONG_LENGTH", expected=_DIGEST_BYTES, sent=len(data.token_sha256))
    fields.done()
    if data.token_sha256:
        Runner.insert(name=data.name, token_sha256=data.token_sha256).on_conflict_replace().execute()
    elif not Runner.delete().where(Runner.name == data.name).execute():
        raise lms_error("NO_SUCH_RUNNER", name=data.name)
    RunnerEnvironment.delete().where(RunnerEnvironment.runner == data.name).execute()
    context.detail = f"{'+' if data.token_sha256 else '-'}{data.name}"
    return context.accepted()


def check_environments(data: RecordEnvironments) -> None:
    """Raises LmsError INVALID_FIELD."""
    fields = Fields(named_max=5)
    fields.at_most("environments", len(data.environments), ENVIRONMENTS_MAX)
    for each in data.environments:
        check_short_name("name", each.name, fields)
        fields.line("description", each.description, TITLE_CHARACTERS_MAX, optional=True)
        fields.line("modules", each.modules, MODULES_CHARACTERS_MAX, optional=True)
    fields.done()


@command(
    "record_environments",
    roles=CLUSTER,
    action="record the environments of a runner",
    label="a runner names its environments",
    once=False,
    new_fields={"Environment.modules": MODULES_VERSION},
)
def record_environments(data: RecordEnvironments, context: ApplyContext) -> lms.PostResponse:
    runner = runner_name(data.token_sha256)
    check_environments(data)
    RunnerEnvironment.delete().where(RunnerEnvironment.runner == runner).execute()
    named = {each.name: (runner, each.name, each.description, each.modules) for each in data.environments}
    insert_rows(RunnerEnvironment._meta.sorted_fields, sorted(named.values()))
    return context.accepted()


@collection(
    lms.KIND_TEST_ENVIRONMENT, noun="environment", see_all=STAFF, action="see the environments for tests"
)
def find_environments(search: Search) -> list[lms.Item]:
    name, description, modules = (
        RunnerEnvironment.name,
        RunnerEnvironment.description,
        RunnerEnvironment.modules,
    )
    rows = RunnerEnvironment.select(name, fn.MAX(description), fn.COUNT(name), fn.MAX(modules)).group_by(name)
    return [
        lms.Item(
            id=id_,
            test_environment=lms.TestEnvironment(description=text, runners=count, modules=names.split()),
        )
        for id_, text, count, names in tuples(search.page(rows, name))
    ]
