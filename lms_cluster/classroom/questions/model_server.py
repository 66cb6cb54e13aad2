"""The course's model server: the leader records it from cluster.toml, an operator checks it, and an
instructor turns it on.

The check, the instructor's consent and each request name the digest of the server's address and model. The
tutor compares it with its own, so no prompt goes to a server that the instructor has not agreed to.
"""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import ADMINISTRATOR, CLUSTER, INSTRUCTOR, Principal
from lms_cluster.classroom.times import timestamp
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordModelServer
from storage.state.connection import CompiledSelect
from storage.state.models.explanations import ModelServer

_CHECK_FIELDS = ("false_beliefs", "false_agreed", "true_beliefs", "true_denied", "unclear", "passed")
_servers = CompiledSelect(ModelServer.select())


def model_server() -> ModelServer | None:
    return next(iter(_servers.rows()), None)


def recorded_setting() -> RecordModelServer:
    if (row := model_server()) is None:
        return RecordModelServer()
    return RecordModelServer(
        id=row.id, host=row.host, model=row.model, explanations_per_day=row.explanations_per_day
    )


@command(
    "record_model_server",
    roles=CLUSTER,
    action="record the model server",
    label="the model server has changed",
    once=False,
)
def record_model_server(data: RecordModelServer, context: ApplyContext) -> lms.PostResponse:
    ModelServer.delete().where(ModelServer.id != data.id).execute()
    per_day = data.explanations_per_day
    if data.id and not ModelServer.update(explanations_per_day=per_day).execute():
        ModelServer.create(id=data.id, host=data.host, model=data.model, explanations_per_day=per_day)
    return context.accepted()


@command(
    "record_model_check",
    roles=CLUSTER,
    action="check the language model",
    label="the operator has checked the language model",
    audit=AuditPolicy.OPERATOR,
)
def record_model_check(data: lms.RecordModelCheckRequest, context: ApplyContext) -> lms.PostResponse:
    """A failure turns explanations off, because the instructor has agreed to another result."""
    row = model_server()
    if row is None or row.id != data.server_id:
        raise lms_error("OTHER_MODEL_SERVER")
    result = {name: getattr(data.check, name) for name in _CHECK_FIELDS}
    ModelServer.update(checked_ms=context.now_ms, is_on=row.is_on and data.check.passed, **result).execute()
    context.detail = row.model
    return context.accepted()


@command(
    "set_explanations",
    posted="model_consent",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="turn explanations on or off",
    label="explanations are turned on or off",
    correctable=True,
    has_effects=False,
)
def set_explanations(data: lms.NewModelConsent, context: ApplyContext) -> lms.PostResponse:
    context.detail = "off"
    if data.server_id:
        row = model_server()
        if row is None or row.id != data.server_id:
            raise lms_error("MODEL_SERVER_CHANGED")
        if not row.checked_ms:
            raise lms_error("MODEL_NOT_CHECKED")
        if not (row.passed or data.despite_failure):
            raise lms_error("MODEL_SERVER_CHANGED")
        context.detail = f"{'default' if data.by_default else 'on'} {row.model} {row.host}"
    ModelServer.update(is_on=bool(data.server_id), by_default=data.by_default).execute()
    return context.accepted()


def model_server_for(reader: Principal) -> lms.ModelServer | None:
    """Students get it only while it is on, and group chats never."""
    row = model_server()
    runs_course = reader.is_staff or reader.role in ADMINISTRATOR
    if row is None or not (runs_course or (row.is_on and reader.role == lms.ROLE_STUDENT)):
        return None
    server = lms.ModelServer(
        id=row.id, host=row.host, model=row.model, explanations_per_day=row.explanations_per_day, on=row.is_on
    )
    server.by_default = row.is_on and row.by_default
    if row.checked_ms:
        server.check.CopyFrom(lms.ModelCheck(**{name: getattr(row, name) for name in _CHECK_FIELDS}))
        server.checked_at.CopyFrom(timestamp(row.checked_ms))
    return server
