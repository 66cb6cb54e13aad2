"""A course's registers of attendance, such as lectures and labs.

The first register has no row until it is changed, so the data of earlier releases needs no migration.
"""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.polls.lectures import counting_lectures
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import REGISTER_CHARACTERS_MAX, REGISTERS_MAX
from protos.shared.fixed_unicode import casefold
from storage.state.models.polls import FIRST_REGISTER, Lecture, Register

REGISTER = ids.IdKind("K", "register")


def all_registers() -> dict[int, Register]:
    """Returns the registers by number, including removed ones."""
    stored = {row.number: row for row in Register.select().order_by(Register.number)}
    return {FIRST_REGISTER: Register(number=FIRST_REGISTER, name="Lectures"), **stored}


def current_registers() -> list[Register]:
    return [row for row in all_registers().values() if not row.is_removed]


def existing_register(id_or_name: str) -> Register:
    """An empty text means the first register. Raises LmsError NO_SUCH_ITEM."""
    registers = current_registers()
    number = REGISTER.number(id_or_name) if id_or_name else FIRST_REGISTER
    found = [row for row in registers if row.number == number]
    found += [row for row in registers if casefold(row.name) == casefold(id_or_name)]
    if not found:
        raise REGISTER.unknown(id_or_name)
    return found[0]


def require_fitting_section(register: Register, section: str) -> None:
    """A meeting of the whole class would make the other sections absent."""
    if register.by_section and not section:
        raise lms_error("MEETS_BY_SECTION", register=register.name)


def register_item(row: Register, column: lms.AttendanceColumn | None = None) -> lms.Item:
    data = lms.Register(
        name=row.name, by_section=row.by_section, right_percent=row.right_percent, column=column
    )
    return lms.Item(id=REGISTER.id(row.number), register=data)


@command(
    "set_register",
    posted="register",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="change registers of attendance",
    label="a register of attendance is changed",
    correctable=True,
    has_effects=False,
)
def set_register(data: lms.NewRegister, context: ApplyContext) -> lms.PostResponse:
    if data.register_id or data.removed:
        row = existing_register(data.register_id)
    elif len(current_registers()) < REGISTERS_MAX:
        row = Register(number=max(all_registers()) + 1, name="")
    else:
        raise lms_error("TOO_MANY_REGISTERS", max=REGISTERS_MAX)
    if data.removed:
        _remove(row)
    else:
        _change(row, data)
    row.save(force_insert=not Register.select().where(Register.number == row.number).exists())
    return context.accepted(register_item(row))


def _change(row: Register, data: lms.NewRegister) -> None:
    fields = Fields()
    if data.HasField("name") or not row.name:
        row.name = data.name.strip()
        fields.line("name", row.name, REGISTER_CHARACTERS_MAX)
    if data.HasField("by_section"):
        row.by_section = data.by_section
    if data.HasField("right_percent"):
        row.right_percent = data.right_percent
        fields.between("right_percent", row.right_percent, 0, 100)
    fields.done()
    for other in current_registers():
        if other.number != row.number and casefold(other.name) == casefold(row.name):
            raise lms_error("REGISTER_EXISTS", register=other.name)


def _remove(row: Register) -> None:
    if row.number == FIRST_REGISTER:
        raise lms_error("FIRST_REGISTER_STAYS")
    if counting_lectures(register=row.number):
        raise lms_error("REGISTER_IN_USE", register=row.name)
    Lecture.update(is_left_out=True).where(Lecture.past_term == 0, Lecture.register == row.number).execute()
    row.is_removed = True
