"""Generate the reference of the Python library from the signatures and docstrings of its public names."""

import ast
import inspect
import typing
from collections.abc import Callable, Iterator
from pathlib import Path
from textwrap import dedent
from typing import Any

import folkmoot
import folkmoot.testing
from scripts.docstrings import format_docstring, read_attribute_docs

__all__ = ["LIBRARY", "library_reference"]

LIBRARY = Path(__file__).parents[1] / "docs" / "reference" / "library.md"
_FIRST = ("Person", "Program", "Reader", "Refused", "people", "hall_at", "Hall")
_CODE_WIDTH = 72  # The site shows this many characters on a desktop without scrolling.
_HEAD = """# The Python library

`make docs` writes this page from the docstrings of `folkmoot` and `folkmoot.testing`. Start with [the guide to programs](../guides/programs.md), which also covers JavaScript. To verify results without a node, use [`folkmoot_protocol`](../../protocol/README.md).

- Ids, digests, tickets and offers are text. Pass them on as you got them.
- A `Duration` is a `timedelta`, or a text such as `"3d"`.
- A call that is refused raises [`Refused`](#refused), with [one of these rules](errors.md).
- `folkmoot` also exports [the types of the API's answers](json.md#answers) about councils, such as `BallotLine`, and those of their keys, such as `PersonAnswer`."""


def library_reference() -> str:
    """Return the text of docs/reference/library.md. Raise `ValueError` if a public name has no docstring."""
    parts = [_HEAD]
    anchors: dict[object, str] = {}
    for module, prefix in (folkmoot, ""), (folkmoot.testing, "testing."):
        for name in sorted(module.__all__, key=lambda name: (*_FIRST, name).index(name)):
            value = getattr(module, name)
            if value.__module__.startswith("folkmoot.views.schemas"):
                continue
            parts.append(f"## {prefix}{name}")
            parts += _describe_class(value, anchors) if inspect.isclass(value) else _describe_function(name, value)
    return "\n\n".join(parts) + "\n"


def _describe_class(owner: type, anchors: dict[object, str]) -> Iterator[str]:
    """Yield the paragraphs about a class.

    anchors: where each method is described so far. A class only links to those that it shares with an earlier one.
    """
    attributes = {name: text for name, text in read_attribute_docs(owner).items() if not name.startswith("_")}
    yield format_docstring(_get_docstring(owner), attributes, with_notes=False)
    bases = [base for base in owner.__mro__ if base.__module__.startswith("folkmoot.")]
    constructor = vars(owner).get("__init__")
    if constructor is not None and constructor.__doc__:
        yield from _describe_function(owner.__name__, constructor)
    members = {name: getattr(owner, name) for base in bases for name in vars(base) if not name.startswith("_")}
    attributes |= {
        name: " ".join(_get_docstring(one).split()) for name, one in members.items() if type(one) is property
    }
    fields = [name for base in bases for name in inspect.get_annotations(base) if not name.startswith("_")]
    if attributes := dict.fromkeys(fields, "") | attributes:
        yield "Keys:" if typing.is_typeddict(owner) else "Attributes:"
        yield "\n".join(f"- `{name}`: {text}".removesuffix(": ") for name, text in attributes.items())
    methods = {name: member for name, member in members.items() if inspect.isroutine(member)}
    own = {name: method for name, method in methods.items() if method not in anchors}
    anchors |= {method: f"#{owner.__name__.lower()}{name}" for name, method in own.items()}
    if methods:
        yield "Methods: " + ", ".join(f"[`{name}`]({anchors[method]})" for name, method in methods.items()) + "."
    for name, method in own.items():
        yield f"### {owner.__name__}.{name}"
        yield from _describe_function(f"{owner.__name__}.{name}" if inspect.ismethod(method) else name, method)


def _describe_function(name: str, function: Callable[..., Any]) -> list[str]:
    text = format_docstring(_get_docstring(function), inspect.signature(function).parameters)
    return [f"```python\n{_format_signature(name, function)}\n```", text]


def _get_docstring(value: object) -> str:
    if not value.__doc__:
        raise ValueError(f"{value!r} is public, and needs a docstring.")
    return value.__doc__


def _format_signature(name: str, function: Callable[..., Any]) -> str:
    """Return a signature as the source spells it, since the text of `inspect.signature` depends on Python's version."""
    definition = ast.parse(dedent(inspect.getsource(function))).body[0]
    assert isinstance(definition, ast.FunctionDef | ast.AsyncFunctionDef)
    before = "await " if isinstance(definition, ast.AsyncFunctionDef) else ""
    after = "" if definition.returns is None else f" -> {_format_type(definition.returns)}".removesuffix(" -> None")
    if any(ast.unparse(decorator).endswith("contextmanager") for decorator in definition.decorator_list):
        assert isinstance(definition.returns, ast.Subscript)
        before = "async with " if before else "with "
        after = f" as {_format_type(definition.returns.slice)}".removesuffix(" as None")
    parameters = [one for one in _list_parameters(definition.args) if one not in ("self", "cls")]
    line = f"{before}{name}({', '.join(parameters)}){after}"
    if len(line) <= _CODE_WIDTH:
        return line
    return "\n".join([f"{before}{name}(", *(f"    {one}," for one in parameters), f"){after}"])


def _list_parameters(arguments: ast.arguments) -> Iterator[str]:
    def spell(argument: ast.arg, default: ast.expr | None = None) -> str:
        hint = "" if argument.annotation is None else f": {_format_type(argument.annotation)}"
        return argument.arg + hint + ("" if default is None else f" = {ast.unparse(default)}")

    positional = [*arguments.posonlyargs, *arguments.args]
    defaults = dict(zip(reversed(positional), reversed(arguments.defaults), strict=False))
    for argument in positional:
        yield spell(argument, defaults.get(argument))
        if argument in arguments.posonlyargs[-1:]:
            yield "/"
    if arguments.vararg or arguments.kwonlyargs:
        yield "*" + (spell(arguments.vararg) if arguments.vararg else "")
    yield from map(spell, arguments.kwonlyargs, arguments.kw_defaults)
    if arguments.kwarg:
        yield f"**{spell(arguments.kwarg)}"


def _format_type(hint: ast.expr) -> str:
    text = str(hint.value) if isinstance(hint, ast.Constant) else ast.unparse(hint)
    return text.replace("_Path", "str | PathLike[str]").replace("PersonLike", "Person")
