"""Tells Java the limits of a run. It would otherwise size its heap and its threads by the machine."""

import shutil
from collections.abc import Iterable
from typing import Final

FOLDER: Final = "/.java/bin"
"""It comes first on the PATH."""
_START: Final = f"#!/bin/bash\nown={FOLDER}:\nPATH=${{PATH//$own}}\n"


def wrappers(paths: Iterable[str], memory_mb: int, search_path: str) -> dict[str, bytes]:
    """Returns scripts that add options, which a command's own override. JAVA_TOOL_OPTIONS makes Java print a
    line, which tests could compare, so only the tools that start Java themselves get it."""
    if not any(path.endswith((".java", ".jar", ".class", ".kt")) for path in paths):
        return {}
    options = f"-XX:MaxRAM={memory_mb}m -XX:MaxRAMPercentage=60 -XX:ActiveProcessorCount=2"
    shared = f'JAVA_TOOL_OPTIONS="{options.replace("=60", "=30")} $JAVA_TOOL_OPTIONS"'
    commands = {
        "java": f"java {options}",
        "javac": f"javac {options.replace('-XX', '-J-XX')}",
        **{tool: f"env {shared} {tool}" for tool in ("mvn", "gradle", "ant")},
    }
    return {
        f"{FOLDER}/{name}": f'{_START}exec {command} "$@"\n'.encode()
        for name, command in commands.items()
        if shutil.which(name, path=search_path)
    }
