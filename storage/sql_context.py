"""Shortcuts for Peewee's translation of queries to SQL, which takes longer than SQLite needs to run most of
them. The SQL is the same as Peewee's own."""

from typing import Any, Final, Self

from peewee import (
    OP,
    SCOPE_SOURCE,
    SCOPE_VALUES,
    SQL,
    Context,
    Expression,
    Field,
    FieldAlias,
    ModelBase,
    Node,
    NodeList,
    SelectBase,
)

# Peewee finds its operators and settings with `__getattr__`, which Python calls only after it has built an
# AttributeError. Real attributes are many times faster.
vars(OP).update(OP)
_USUALLY_UNSET: Final = dict.fromkeys(
    ("bare_subquery", "converter", "in_expr", "in_function", "in_projection", "subquery", "value_literals")
)
_PLAIN_VALUES: Final = frozenset({bool, int, str, bytes})
_MEMBERSHIPS: Final = frozenset({OP.IN, OP.NOT_IN})


class _State:
    """Like Peewee's State, but each setting is a real attribute."""

    __slots__ = ("__dict__", "parentheses", "scope", "settings")

    def __init__(self, scope: int, parentheses: bool | None, settings: dict[str, Any]) -> None:
        self.scope = scope
        self.parentheses = parentheses
        self.settings = self.__dict__ = settings

    def __getattr__(self, unset: str) -> None:
        return None


class SqlContext(Context):
    __slots__ = ()
    state: Any
    stack: list[Any]
    _sql: list[str]

    def __init__(self, **settings: Any) -> None:
        super().__init__(**settings)
        self.state = _State(self.state.scope, self.state.parentheses, _USUALLY_UNSET | self.state.settings)

    def __call__(self, scope: int | None = None, parentheses: bool | None = None, **changes: Any) -> Self:
        outer = self.state
        self.stack.append(outer)
        settings = outer.settings | changes if changes else outer.settings
        self.state = _State(outer.scope if scope is None else scope, parentheses, settings)
        return self

    def __enter__(self) -> Self:
        if self.state.parentheses:
            self._sql.append("(")
        return self

    def __exit__(self, *_: object) -> None:
        if self.state.parentheses:
            self._sql.append(")")
        self.state = self.stack.pop()

    def sql(self, obj: Any) -> Any:
        """Most of a query are names and simple conditions, and Peewee makes a dozen calls for each."""
        if not isinstance(obj, Node):
            if isinstance(obj, ModelBase) and self.state.scope == SCOPE_SOURCE:
                return self._source(obj)
            return super().sql(obj)  # type: ignore[no-untyped-call]
        node: Any = obj
        translate = type(node).__sql__
        if translate is Field.__sql__:
            self._sql.append(f'{self._prefix(node.model._meta.table)}"{node.column_name}"')
        elif translate is Expression.__sql__ and _is_simple(node):
            self._simple_expression(node)
        elif translate is Expression.__sql__ and node.op in _MEMBERSHIPS and _has_subquery(node):
            self._membership(node)
        elif translate is FieldAlias.__sql__:
            self._sql.append(f'{self._prefix(node.source)}"{node.field.column_name}"')
        elif translate is NodeList.__sql__ and not node.parens:
            self._list(node.nodes, node.glue)
        else:
            return translate(node, self)
        return self

    def _source(self, model: Any) -> Self:
        meta = model._meta
        self._sql.append(f'"{meta.table_name}" AS "{self._alias(meta.table)}"')
        return self

    def _simple_expression(self, node: Any) -> None:
        """Needs no state of its own, because neither side reads one."""
        left, right, parts = node.lhs, node.rhs, self._sql
        if not node.flat:
            parts.append("(")
        self.sql(left)
        parts.append(f" {self.state.operations.get(node.op, node.op)} ")
        if type(right) in _PLAIN_VALUES:
            self.value(right, left.db_value)
        else:
            self.sql(right)
        if not node.flat:
            parts.append(")")

    def _membership(self, node: Any) -> None:
        """Peewee would translate the right side of an IN twice, first to see whether it is `()`. A subquery
        never is."""
        with self(parentheses=not node.flat, in_expr=True, converter=None):
            self.sql(node.lhs)
            self._sql.append(f" {node.op} ")
            self.sql(node.rhs)

    def _list(self, nodes: list[Any], glue: str) -> None:
        """Looks the alias of a table up once for all of its columns that follow each other."""
        model, prefix = None, ""
        with self(parentheses=False):
            for place, node in enumerate(nodes):
                if place:
                    self._sql.append(glue)
                if getattr(type(node), "__sql__", None) is not Field.__sql__:
                    model = None
                    self.sql(node)
                    continue
                if node.model is not model:
                    model, prefix = node.model, self._prefix(node.model._meta.table)
                self._sql.append(f'{prefix}"{node.column_name}"')

    def _prefix(self, table: object) -> str:
        is_alone = self.state.scope == SCOPE_VALUES  # in INSERT and UPDATE
        return "" if is_alone else f'"{self._alias(table)}".'

    def _alias(self, table: object) -> str:
        alias: str = self.alias_manager.mapping.get(table) or self.alias_manager.add(table)
        return alias


def _is_simple(expression: Any) -> bool:
    """Whether it joins two expressions, or a column with another one or with a plain value."""
    left, right = type(expression.lhs), type(expression.rhs)
    if expression.op in _MEMBERSHIPS:
        return False
    if left is Expression:
        return right is Expression
    if getattr(left, "__sql__", None) is not Field.__sql__ or not expression.lhs._coerce:
        return False
    return right in _PLAIN_VALUES or getattr(right, "__sql__", None) is Field.__sql__


def _has_subquery(expression: Any) -> bool:
    right = expression.rhs
    return isinstance(right, SelectBase) or (isinstance(right, SQL) and right.sql.startswith("(SELECT "))
