"""Code that calls the work is told apart from data, and from a command that only starts the work."""

from types import SimpleNamespace

import pytest

from lms_cluster.runner.kinds.callers import COMMAND, Callers
from lms_cluster.runner.kinds.workspace import Workspace
from protos import lms_pb2 as lms


def programs(command: str, name: str, provided: dict) -> list[str]:
    work = {name: b"int add(int a) {}"}
    read = [SimpleNamespace(used=provided | work)]
    return Callers(Workspace(lms.AutograderSettings(), provided, work, {}, None, read), command).programs


@pytest.mark.parametrize(
    ("command", "name"),
    [
        ("perl -I lib -MMy::Hw \\\n\t-le 'f()'", "lib/My/Hw.pm"),
        ("perl -e '1; do \"./hw.pl\"'", "hw.pl"),
        ("node -r ./hw.js -e 'f()'", "hw.js"),
        ("ruby -r./hw -e 'f'", "hw.rb"),
        ("lua -lhw -e 'f()'", "hw.lua"),
        ('swipl -g "f(1); halt(1)" hw.pl', "hw.pl"),
        ('octave -q --eval "x = 1; assert(hw(x))"', "hw.m"),
        ("ghc hw.hs -e 'f 1'", "hw.hs"),
        ("python3 -c 'import sys, hw'", "hw.py"),
        ("python3 -c 'from src.hw import f'", "src/hw.py"),
        ('echo "import hw" | python3', "hw.py"),
        ("if . ./hw.sh; then f; fi", "hw.sh"),
        ('. "$(dirname "$0")/hw.sh"', "hw.sh"),
        (". $work >/dev/null", "hw.sh"),
    ],
)
def test_a_command_that_loads_the_work_is_a_test_program(command: str, name: str) -> None:
    assert programs(command, name, {}) == [COMMAND]


@pytest.mark.parametrize(
    ("command", "name"),
    [
        ('echo -e "1" | python3 hw.py', "hw.py"),
        ('./hw -c "x"', "hw.c"),
        ('source "$library"; awk -f hw.awk', "hw.awk"),
        ('perl -w hw.pl -e "x"', "hw.pl"),
        ("perl -e 'print 1' | perl hw.pl", "hw.pl"),
        ("perl -ne 'die if /goto/' hw.c", "hw.c"),
        ("swipl -g main -t halt hw.pl", "hw.pl"),
        ("python3 hw.py || echo Wrong output from hw.py", "hw.py"),
        ('python3 hw.py || echo "Cannot load hw.py"', "hw.py"),
        ("gcc -I include hw.c # use hw", "hw.c"),
        ('for n in 1 2; do "./hw" $n; done', "hw.c"),
        (". $HOME/.profile; bash hw.sh", "hw.sh"),
    ],
)
def test_a_command_that_starts_the_work_is_none(command: str, name: str) -> None:
    assert programs(command, name, {}) == []


@pytest.mark.parametrize(
    ("command", "name", "path", "text", "is_program"),
    [
        ("./a.out <ops.trace", "hw.c", "ops.trace", b"add 1", False),
        ("bash hw.sh words", "hw.sh", "words", b"a word", False),
        ("bash hw.sh a.txt", "hw.sh", "a.txt", b". ./hw.sh", False),
        ("bash a.txt", "hw.sh", "a.txt", b". ./hw.sh", True),
        ("gcc a.s hw.c", "hw.c", "a.s", b"call add", True),
        ("python3 a.py", "hw.py", "a.py", b"__import__('hw').f()", True),
    ],
)
def test_data_is_no_test_program(command: str, name: str, path: str, text: bytes, is_program: bool) -> None:
    assert programs(command, name, {path: text}) == [path] * is_program
