"""The check of Python code reports real errors, and nothing else."""

import sys
from pathlib import Path

import pytest

from bot.replies.python_check import process
from bot.replies.python_check.causes import cause_of
from bot.replies.python_check.faults import faults_in_file, faults_in_message
from bot.replies.python_check.pasted import last_line_of_traceback
from documents import worker

pytestmark = pytest.mark.slow

MESSAGES = ("{}", "Why does this fail?\n{}\nI have tried it twice.", "Help: ```python\n{}\n``` Thanks!")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("code", "line", "cause"),
    [
        ("def half(n)\n    return n / 2", 1, "expects a colon"),
        ("def half(n):\nreturn n / 2", 2, "must be indented"),
        ("def half(n):\n  n = n / 2\n    return n", 3, "indented too far"),
        ("def half(n):\n    n = n / 2\n  return n", 3, "does not line up"),
        ("def half(n):\n    n = n / 2\n\treturn n", 3, "tabs and spaces"),
        ("n = int(input()\nprint(n)", 1, "never closed"),
        ('print("hi)', 1, "quotation mark"),
        ("print(Good morning)", 1, "needs quotation marks"),
        ("print(Hello, my dear old friend!)", 1, "needs quotation marks"),
        ("import os\nprint(“hi”)", 2, "curly"),
        ("n = 1\nif n = 2:\n    print(n)", 2, "write =="),
        ("if 1 > 2:\n    print(1)\nelse if 2 > 1:\n    print(2)", 3, "elif instead"),
        ("total = 1\nprint(totl)", 2, "Did you mean “total”?"),
        ("def root(n):\n    return math.sqrt(n)", 2, "“math” is not defined"),
        ("def half(n):\n    return n /", 2, "value is missing"),
        ("def half(n):\n    return n 2", 2, "cannot read this line"),
        ("print('don't')", 1, "quotation mark"),
    ],
)
def test_an_error_has_its_line_and_cause(code: str, line: int, cause: str) -> None:
    (fault,) = faults_in_file(code.encode())
    assert fault.line == line
    assert cause in str(cause_of(fault))
    for message in MESSAGES:
        assert faults_in_message(message.format(code)) == [fault]


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message", ["why does my code fail: {}", "`{}` why does this not work", "Hi! What is wrong with {}?"]
)
@pytest.mark.parametrize("space", [" ", "\n    "])
@pytest.mark.parametrize(
    "code",
    [
        "def halve(x){}return x / 2",
        "for i in range(len('ab')){}print(i)",
        "for x in items{}print(x)",
        "for k, v in ages.items(){}print(k)",
        "if n % 2 == 0{}print('even')",
        "while n < 3{}print(n)",
    ],
)
def test_a_block_may_begin_in_the_line_of_the_question(message: str, space: str, code: str) -> None:
    assert faults_in_message(message.format(code.format(f":{space}"))) == []
    (fault,) = faults_in_message(message.format(code.format(space)))
    assert "expects a colon" in str(cause_of(fault))


@pytest.mark.parametrize("code", ["for x in items{} print(x)", "for i in range(3){} print(i)"])
def test_the_words_after_the_code_are_no_error(code: str) -> None:
    assert faults_in_message(f"{code.format(':')} whats wrong") == []
    (fault,) = faults_in_message(f"{code.format('')} whats wrong")
    assert "expects a colon" in str(cause_of(fault))


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("If n > 1:", "lower case"),
        ("if n => 1:", "compares with"),
        ("if n == 1 or n = 2:", "write =="),
        ("if n > 1 and < 5:", "both of its sides"),
        ('if n == "t"', "colon"),
        ('if n == "a && b"', "colon"),
        ('if n == "a" && m:', "instead of &&"),
        ("if n > 1 print(n)", "colon"),
        ("while:", "condition is missing"),
        ("for n range(3):", "for loop begins"),
        ("def half:", "function begins"),
        ("class = 3", "reserves"),
        ("my name = 3", "one word"),
        ("n = 07", "begin with 0"),
        ('open("C:\\Users")', "In a path"),
        ("n = 4 \\ 2", "To divide"),
        ('print(f"{n")', "curly brackets"),
        ("print(n):", "Remove the colon"),
    ],
)
def test_a_common_mistake_gets_a_beginners_words(line: str, cause: str) -> None:
    (fault,) = faults_in_file(line.encode())
    assert cause in str(cause_of(fault))


@pytest.mark.sweep
@pytest.mark.parametrize(
    "code",
    [
        'def f():\n    """Does nothing, and\nsays so quite plainly."""',
        "from turtle import *\nforward(10)",
        "for n in range(3):\n    if n:\n        print(last)\n    last = n",
        'import os\nexec("n = 1")\nprint(n)',
        'import os\nprint(f"{os.environ["HOME"]}")',
        "def first[T](items: list[T]) -> T:\n    return items[0]",
        'import os\nprint(f"{", ".join(f"{n}" for n in os.environ)}")',
        'import os\nprint(\n    f"{" ".join(os.environ)}"\n)',
        'import os\nprint(f"{1 +\n    2}")',
        'import os\nprint(1,\n    rt"{os}")',
        "def first[\n    T\n](item: T): pass",
        "lazy import os\nprint([*part for part in os.environ])",
        "class Node:\n    def next(self) -> Node: pass",
        "size: int = 3\nfor n in range(size):\n    print(n)",
        "import os\nsizes = [1,\n2]",
    ],
)
def test_correct_code_gets_no_report(code: str) -> None:
    assert faults_in_file(code.encode("utf-8-sig")) == []
    for message in MESSAGES:
        assert faults_in_message(message.format(code)) == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message",
    [
        "if n > 2 the proof fails because:\nfor all n it has no base case",
        "import duties are high\nprint (or scan) the form",
        "what does this do? def f(n):\n    for i in range(n):\n        print(i)",
        "for n in range(3):\n    print(n) why does it stop at 2?",
        "What does this line mean?\nfor n in range(3):",
        "why does my code fail: def halve(x) return x / 2 end",
        "is this right: def sign(x): if x: return 1",
        "what does this mean: def halve(x)",
        "for students in Berlin print the form",
        "if n > 2 return the form to the office",
        "for i in pairs(t) do print(i) end",
        "if n > 2 then print(n)",
        "for row in rows:\n    save(row)",
        "elif n > 2:\n    print(n)",
        "n = 3\n    for i in range(n):\n        return i",
        ">>> for n in range(3):\n...     print(n)",
        "def half(n)\n  n / 2\nend",
        "print (Both sides)",
        "print(Both sides) and bring it",
        "print(sum xs)",
        "print(N if N else 0)",
        "x = c(1, 2)\nprint(mean(x))",
        "for i in 1..3:\n  echo i",
        "def half(n: Int): Int = n / 2",
        "int n = 1;\nprint(n;",
        "```lua\nprint(1\n```",
    ],
)
def test_prose_excerpts_and_other_languages_get_no_report(message: str) -> None:
    assert faults_in_message(message) == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    "code",
    [
        "for n in range(3):\n    for k in range(n):\n        print(last)\n    last = n",
        "for n in range(3):\n    print([last for k in range(n)])\n    last = n",
        "for n in range(3):\n    print(n and last)\n    last = n",
        "for n in 1, 0:\n  try:\n    1 / n\n  except ArithmeticError:\n    print(last)\n  last = n",
        "for n in 0, 1:\n  match n:\n    case 1:\n      print(last)\n    case last:\n      pass",
        "for n in range(3):\n    while n:\n        n = half(n)\n    def half(n): return n // 2",
        "for n in range(3):\n    if n:\n        print(os.sep)\n    import os.path",
        "print([last if n else (last := 1) for n in range(3)])",
        "size = 1\ntry:\n    1 / 0\n    del size\nexcept ArithmeticError:\n    print(size)",
        "size = 1\ndef show():\n    print(size)\nshow()\ndel size",
        "def start():\n    global size\n    size = 1\nstart()\nprint(size)",
        "doubles = (n * factor for n in range(3))\nfactor = 2\nprint(*doubles)",
        "try:\n    from math import *\nexcept ImportError:\n    pass\nprint(pi)",
        "try:\n    unicode\nexcept NameError:\n    unicode = str",
    ],
)
def test_a_name_that_some_path_defines_is_not_reported(code: str) -> None:
    exec(code, {})
    assert faults_in_file(code.encode()) == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    "code",
    [
        "for n in range(3):\n    total = total + n",
        "for n in range(3):\n    if n:\n        total += n",
        "for n in range(3):\n    print(total)\n    if n:\n        total = n",
        "while total < 3:\n    total = 3",
        "print(total)\ntotal = 1",
        "def add():\n    total = 1\nprint(total)",
        "class Sum:\n    total = 1\n    def show(self):\n        print(total)\nSum().show()",
        "[total for total in range(3)]\nprint(total)",
    ],
)
def test_a_name_that_no_path_defines_is_reported(code: str) -> None:
    with pytest.raises(NameError, match="total"):
        exec(code, {})
    assert [fault.message for fault in faults_in_file(code.encode())] == ["total"]


def test_the_cells_of_a_notebook_may_run_in_any_order() -> None:
    cells = b"# In[2]:\ndisplay(size, Out[1], width)\n# In[1]:\nsize = 1"
    assert [fault.message for fault in faults_in_file(cells)] == ["width"]
    assert faults_in_file(b"get_ipython().run_line_magic('run', 'setup.py')\nprint(width)") == []


def test_the_last_of_chained_exceptions_counts() -> None:
    frame = 'Traceback (most recent call last):\n  File "a.py", line 1\n'
    assert last_line_of_traceback(f"{frame}KeyError: 1\n\n{frame}ValueError: no\nWhy?") == "ValueError: no"
    assert last_line_of_traceback("ValueError: what does it mean?") == ""


async def test_code_is_never_run_and_hostile_code_does_no_harm(tmp_path: Path) -> None:
    harmful = [
        f"open({str(tmp_path / 'ran')!r}, 'w')".encode(),
        b"-" * 90_000 + b"1",
        b"1+" * 40_000 + b"1",
        b"\xff",
    ]
    assert [len(faults) for faults in await process.check([*harmful, b"("])] == [0, 0, 0, 0, 1]
    assert not (tmp_path / "ran").exists()


async def test_the_check_stops_at_its_cpu_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(process, "CPU_SECONDS_MAX", 1)
    programs = [b"(", *[b"print(1)\n" * 10_000] * 30]
    assert 1 <= len(await process.check(programs)) < len(programs)


@pytest.mark.skipif(sys.platform != "linux", reason="other systems do not enforce the limit at once")
async def test_the_check_stops_at_its_memory_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(worker, "_idle", {})  # another test's worker has its libraries in memory
    monkeypatch.setattr(process, "CPU_SECONDS_MAX", 300)
    programs = [b"(", b"a\n" * 45_000 + b"a a"]
    assert sum(map(len, await process.check(programs))) == 2
    monkeypatch.setattr(process, "MEMORY_BYTES_MAX", 64 * 1024 * 1024)
    assert sum(map(len, await process.check(programs))) == 1


def test_a_traceback_may_have_lost_its_beginning() -> None:
    assert last_line_of_traceback("line 4, in <module>\n    ages[1]\nKeyError: 1\nwhy?") == "KeyError: 1"
