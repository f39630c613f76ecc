"""Lets mypy check the kinds and fields of `Program.sign`, and the paths and results of `Program.get`.

Annotations cannot do that: if they accept a plug-in's kind or a path with an id, they accept every misspelt one too.
The types come from the installed kinds of operation and from the API's OpenAPI document.
"""

import re
from collections.abc import Callable
from difflib import get_close_matches
from functools import cache
from typing import Any, Final

from mypy.errorcodes import ARG_TYPE, CALL_ARG
from mypy.nodes import ARG_STAR2, CallExpr, Expression, ListExpr, MemberExpr, StrExpr
from mypy.plugin import MethodContext, Plugin, ReportConfigContext
from mypy.typeops import try_getting_str_literals
from mypy.types import AnyType, NoneType, Type, TypedDictType, TypeOfAny, UnionType, get_proper_type

from folkmoot.support.build import COMMIT, get_version

_Schema = dict[str, Any]
_PROGRAM: Final = "folkmoot.client.program.Program"
_READER: Final = "folkmoot.client.reader.Reader"
_COUNCIL_PATH: Final = "/v1/councils/{council}"
_UNKNOWN: Final = "{}"  # Stands for a value in an f-string.
_SCALARS: Final = {"string": "str", "integer": "int", "number": "float", "boolean": "bool"}
_ANY: Final = AnyType(TypeOfAny.special_form)


class _ProgramPlugin(Plugin):
    def get_method_hook(self, fullname: str) -> Callable[[MethodContext], Type] | None:
        hooks = {f"{_PROGRAM}.sign": _check_sign, f"{_PROGRAM}.get": _check_get, f"{_READER}.get": _check_get}
        return hooks.get(fullname)

    def report_config_data(self, ctx: ReportConfigContext) -> str:
        return self._release  # Another release has other types, so mypy must not use its cache.

    _release = f"{get_version()} {COMMIT}"


def plugin(version: str) -> type[Plugin]:
    """Return the plug-in's class, as mypy expects."""
    return _ProgramPlugin


def _check_sign(ctx: MethodContext) -> Type:
    from folkmoot.client.program import check_fields
    from folkmoot.errors import Refused

    kinds = try_getting_str_literals(ctx.args[0][0], ctx.arg_types[0][0]) if ctx.args[0] else None
    fields = dict.fromkeys(name for name in ctx.arg_names[-1] if name is not None)
    for kind in kinds or ():
        try:
            check_fields(kind, fields, is_complete=ARG_STAR2 not in ctx.arg_kinds[-1])
        except Refused as refused:
            ctx.api.fail(refused.message, ctx.context, code=CALL_ARG)
    return ctx.default_return_type


def _check_get(ctx: MethodContext) -> Type:
    path = _read_text(ctx.args[0][0]).partition("?")[0].rstrip("/") if ctx.args[0] else _UNKNOWN
    if path.startswith((_UNKNOWN, "/plugins/")):
        return ctx.default_return_type
    routes, types = _load_api()
    matches = [route for route in routes if re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", route), path)]
    if not matches:
        # A value can contain slashes, so only the first word of an f-string is certain.
        start = "/".join(path.partition(_UNKNOWN)[0].split("/")[:2])
        if _UNKNOWN not in path or not any(route.startswith(start) for route in routes):
            hint = "".join(f' Did you mean "{route}"?' for route in get_close_matches(path, routes, 1))
            ctx.api.fail(f'The API has no path "{path}" for a council.{hint}', ctx.context, code=ARG_TYPE)
    elif "answer" not in ctx.callee_arg_names and isinstance(get_proper_type(ctx.default_return_type), AnyType):
        return _build_type(ctx, routes[min(matches, key=lambda route: route.count("{"))], types)
    return ctx.default_return_type


def _read_text(expression: Expression) -> str:
    """Return the text of a string or an f-string, with `_UNKNOWN` for whatever is computed."""
    match expression:
        case StrExpr(value=text):
            return text
        case CallExpr(callee=MemberExpr(expr=StrExpr(value=""), name="join"), args=[ListExpr(items=parts)]):
            return "".join(map(_read_text, parts))
    return _UNKNOWN


@cache
def _load_api() -> tuple[dict[str, _Schema], dict[str, _Schema]]:
    """Return the schemas of the answers to a council's `GET` paths, and those of the API's types by name."""
    from folkmoot.api.app import build_litestar_application
    from folkmoot.api.routes.openapi import complete_schema

    document = build_litestar_application().openapi_schema.to_schema()
    complete_schema(document)
    routes = {}
    for path, methods in document["paths"].items():
        if path.startswith(_COUNCIL_PATH) and "get" in methods:
            content = methods["get"]["responses"]["200"].get("content", {})
            routes[path.removeprefix(_COUNCIL_PATH)] = content.get("application/json", {}).get("schema", {})
    return routes, document["components"]["schemas"]


def _build_type(ctx: MethodContext, schema: _Schema, types: dict[str, _Schema]) -> Type:
    """Return the type of decoded JSON. Where a type contains itself, the inner one is `Any`."""
    named = ctx.api.named_generic_type
    match schema:
        case {"$ref": reference}:
            name = reference.rpartition("/")[2]
            return _build_type(ctx, types[name], types | {name: {}})
        case {"oneOf": parts} | {"anyOf": parts}:
            return UnionType.make_union([_build_type(ctx, part, types) for part in parts])
        case {"properties": properties}:
            items = {key: _build_type(ctx, value, types) for key, value in properties.items()}
            return TypedDictType(items, set(items), set(), named("typing._TypedDict", []))
        case {"type": "object", "additionalProperties": dict(value)}:
            return named("builtins.dict", [named("builtins.str", []), _build_type(ctx, value, types)])
        case {"type": "array", "items": dict(item)} if "x-positions" not in schema:
            return named("builtins.list", [_build_type(ctx, item, types)])
        case {"type": "null"}:
            return NoneType()
        case {"type": str(name)} if name in _SCALARS:
            return named(f"builtins.{_SCALARS[name]}", [])
    return _ANY
