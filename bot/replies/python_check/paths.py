"""Decides whether any path through a program can define a name before one of its uses.

Pyflakes reads each statement once, from top to bottom. So it misses the value that an earlier round of a loop
has set, and takes a `del` on one path for all paths.
"""

import ast
from collections import defaultdict
from collections.abc import Iterator

_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)
_SCOPES = (ast.Module, ast.ClassDef, *_FUNCTIONS)
_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)
_LOOPS = (ast.For, ast.AsyncFor, ast.While, *_COMPREHENSIONS)
_MAY_SKIP_A_PART = (ast.IfExp, ast.BoolOp, ast.ExceptHandler, ast.match_case, ast.Assert, *_COMPREHENSIONS)

_Definition = ast.stmt | ast.expr | ast.pattern | ast.alias


class Paths:
    """When in doubt, a path exists."""

    def __init__(self, tree: ast.Module, *, in_any_order: bool) -> None:
        """`in_any_order`: the program is a notebook, whose cells need not run from top to bottom."""
        self._in_any_order = in_any_order
        self._parents = {child: node for node in ast.walk(tree) for child in ast.iter_child_nodes(node)}
        self._shared = {name for node in self._parents if isinstance(node, ast.Global) for name in node.names}
        self._definitions = defaultdict[str, list[_Definition]](list)
        for node in self._parents:
            if isinstance(node, _Definition) and (name := self._defined_by(node)):
                self._definitions[name].append(node)

    def may_define(self, use: ast.Name) -> bool:
        around = list(self._ancestors(use))
        return any(self._may_reach(each, use, around) for each in self._definitions[use.id])

    def _may_reach(self, definition: _Definition, use: ast.Name, around: list[ast.AST]) -> bool:
        scope = self._scope(definition)
        if use.id in self._shared:
            return True
        if scope not in around or (isinstance(scope, ast.ClassDef) and scope is not self._scope(use)):
            return False
        between = around[: around.index(scope)]
        if any(isinstance(each, (*_FUNCTIONS, ast.GeneratorExp)) for each in between):
            return True  # the use runs later, at a time that is not known
        if self._in_any_order and isinstance(scope, ast.Module):
            return self._statement(definition) is not self._statement(use)
        if self._needs(definition, use, between):
            return False
        loops = {each for each in between if isinstance(each, _LOOPS)}
        is_earlier = (definition.lineno, definition.col_offset) < (use.lineno, use.col_offset)
        return is_earlier or not loops.isdisjoint(self._ancestors(definition))

    def _needs(self, definition: _Definition, use: ast.Name, between: list[ast.AST]) -> bool:
        """Whether every path to the definition passes the use, as in `total = total + 1`."""
        statement = self._statement(use)
        if any(isinstance(each, _MAY_SKIP_A_PART) for each in between[: between.index(statement) + 1]):
            return False
        blocks = (value for _field, value in ast.iter_fields(self._parents[statement]))
        block = next(each for each in blocks if isinstance(each, list) and statement in each)
        return not {definition, *self._ancestors(definition)}.isdisjoint(block[block.index(statement) :])

    def _defined_by(self, node: _Definition) -> str | None:
        """The variable of a comprehension or of an `except` does not count, because it ends with them."""
        match node:
            case ast.Name(ctx=ast.Store()):
                holder = next(
                    each
                    for each in self._ancestors(node)
                    if not isinstance(each, ast.Tuple | ast.List | ast.Starred)
                )
                return None if isinstance(holder, ast.comprehension) else node.id
            case ast.alias():
                return node.asname or node.name.partition(".")[0]
            case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
                return node.name
            case ast.MatchAs(name=name) | ast.MatchStar(name=name) | ast.MatchMapping(rest=name):
                return name
        return None

    def _ancestors(self, node: ast.AST) -> Iterator[ast.AST]:
        while node in self._parents:
            node = self._parents[node]
            yield node

    def _scope(self, node: ast.AST) -> ast.AST:
        return next(each for each in self._ancestors(node) if isinstance(each, _SCOPES))

    def _statement(self, node: ast.AST) -> ast.AST:
        return next(each for each in (node, *self._ancestors(node)) if isinstance(each, ast.stmt))
