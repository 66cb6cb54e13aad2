"""The bot does not read its own texts. What code must know about a reply is a value beside the text."""

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

import bot
from bot.tools.generate import full_registry

pytestmark = pytest.mark.slow

BOT = Path(bot.__file__).parent
SEARCHES = {
    *("startswith", "endswith", "removeprefix", "removesuffix", "find", "index"),
    *("split", "rsplit", "splitlines", "partition", "rpartition"),
    *("match", "fullmatch", "search", "findall", "finditer"),
}
KNOWN = {
    "adapters/local.py": 1,  # a script presses a button by its label
    "arguments/pass_or_fail.py": 1,  # a typed answer
    "commands/questions/ask.py": 1,  # a user's message, which is typed or filled in by the page
    "content/reading/display.py": 1,  # the text of a document
    "core/dialogs/dialog_replies.py": 1,  # no two buttons may look the same
}
"""The number of places in a file that compare or search such a text."""


def is_own_text(node: ast.expr) -> bool:
    """Whether the expression is a translation, a label, or the text of a reply."""
    match node:
        case ast.Call(ast.Name("_" | "ngettext")) | ast.Attribute(attr="plain" | "label"):
            return True
        case ast.Call(ast.Name("Badge" | "str"), [first, *_rest]):
            return is_own_text(first)
    return False


def reads_own_text(node: ast.AST) -> bool:
    match node:
        case ast.Compare(left, [ast.Eq() | ast.NotEq() | ast.In() | ast.NotIn()], [right]):
            is_layout = isinstance(left, ast.Constant) and left.value == "\n"
            return not is_layout and (is_own_text(left) or is_own_text(right))
        case ast.Call(ast.Attribute(text, method), arguments) if method in SEARCHES:
            is_field = method == "search" and len(arguments) > 1  # ListPage.search takes a field's label
            return not is_field and any(map(is_own_text, [text, *arguments]))
    return False


def modules() -> Iterator[tuple[str, ast.Module]]:
    for path in sorted(BOT.rglob("*.py")):
        yield path.relative_to(BOT).as_posix(), ast.parse(path.read_text("utf-8"))


@pytest.mark.parametrize(
    "code",
    ['reply.text.plain.startswith("x")', 'badge == Badge(_("To do"))', "_ID.findall(button.label)"],
)
def test_the_usual_forms_are_found(code: str) -> None:
    assert any(map(reads_own_text, ast.walk(ast.parse(code))))


def test_no_further_code_compares_or_searches_a_reply_a_label_or_a_translation() -> None:
    for name, module in modules():
        found = [ast.unparse(node) for node in ast.walk(module) if reads_own_text(node)]
        assert len(found) == KNOWN.get(name, 0), f"{name}: {found}"


def is_button_for_person(node: ast.AST, commands: set[str]) -> bool:
    """Whether it makes a button that gives a username to one of the commands."""
    match node:
        case ast.Call(ast.Name("button"), [_, ast.Constant(command), *words]) | ast.Call(
            ast.Name("menu_button"), [ast.Constant(command), *words]
        ) if command in commands:
            for word in words:
                if ast.unparse(word).startswith(("f'student=", "f'students=")):
                    return True
                if ast.unparse(word).endswith(("username", "student")):
                    return True
    return False


def test_a_button_for_a_person_says_whom_it_is_about() -> None:
    commands = full_registry().commands
    for_people = {name for name, command in commands.items() if any(arg.people for arg in command.args)}
    for name, module in modules():
        if name == "replies/student_actions.py":  # it notes the people of all its buttons at once
            continue
        noted = [
            node.value
            for node in ast.walk(module)
            if isinstance(node, ast.Attribute) and node.attr == "about"
        ]
        for node in ast.walk(module):
            if is_button_for_person(node, for_people):
                assert node in noted, f"{name}: add .about(username) to {ast.unparse(node)}"
