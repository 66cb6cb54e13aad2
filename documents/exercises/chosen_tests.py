"""Finds the files of tests in Python that a command or the repository's configuration chooses."""

import re
from fnmatch import fnmatchcase
from typing import Final

from documents.exercises import github, roles
from documents.exercises.trees import Files, text_of

_PYTEST: Final = re.compile(r"(?:python3? -m )?pytest( [\w.*/= -]*|)")
_ONLY_OUTPUT: Final = re.compile(r"-[qvxs]+|--verbose|--tb=\w+")
_IN_WORKFLOW: Final = re.compile(
    r'(?m)^[ -]{0,40}(?:"?(?:run|command)"?: "?)?((?:python3? -m )?pytest\b[^"\n]{0,500})'
)
_COMMANDS_MAX: Final = 20


def chosen_tests(tree: Files, command: str) -> set[str]:
    """The result is empty unless the command only starts pytest on files or folders."""
    if not (plain := _PYTEST.fullmatch(command.strip())):
        return set()
    tests = roles.python_tests(tree)
    if words := [word for word in plain[1].split() if not _ONLY_OUTPUT.fullmatch(word)]:
        groups = [_below(word, tests) for word in words]
        return {path for group in groups for path in group} if all(groups) else set()
    return {path for word in roles.pytest_setting(tree, "testpaths") for path in _below(word, tests)} or set(
        tests
    )


def authors_command(tree: Files) -> str:
    """Returns a command if the author runs only some files. A workflow that adds files to those of another
    is for extra credit. Hidden tests always count, because that configuration is the students'."""
    tests, runs = roles.python_tests(tree), []
    for path in [github.CLASSROOM_FILE, *github.workflows(tree)][:_COMMANDS_MAX]:
        commands = _IN_WORKFLOW.findall(text_of(tree.get(path, b"")))
        if len(commands) > _COMMANDS_MAX:
            commands = ["pytest"]
        if commands:
            runs.append(
                {
                    test
                    for each in commands
                    for test in chosen_tests(tree, each) or chosen_tests(tree, "pytest")
                }
            )
    chosen = {test for run in runs if not any(other < run for other in runs) for test in run}
    hidden = [path for path in tests if re.search("(?i)hidden|secret|private", path)]
    if chosen and chosen != chosen_tests(tree, "pytest"):
        return " ".join(["pytest", *sorted(chosen.union(hidden))])
    folders = [word for word in roles.pytest_setting(tree, "testpaths") if _below(word, tests)]
    return " ".join(["pytest", *folders, *hidden]) if folders else ""


def with_chosen_tests(tree: Files, command: str) -> dict[str, bytes]:
    """Leaves out the files of tests that the command neither runs nor needs."""
    chosen = chosen_tests(tree, command)
    others = set(roles.python_tests(tree)) - chosen - roles.used_by(chosen, tree) if chosen else set()
    return {path: content for path, content in tree.items() if path not in others}


def _below(word: str, tests: list[str]) -> list[str]:
    return [path for path in tests if fnmatchcase(f"{path}/", f"{word.rstrip('/')}/*".removeprefix("./"))]
