"""Generate the TypeScript types of the npm package from the API's OpenAPI document and from the kinds of operations."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any, Final, get_type_hints

import msgspec

from folkmoot.api.app import build_litestar_application
from folkmoot.api.routes.openapi import complete_schema
from folkmoot.views.schemas.events import EVENTS
from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS

__all__ = ["TOOLS", "build_schema", "generate_types", "run_tool"]

TOOLS: Final = Path(sys.prefix) / "javascript" / "node_modules" / ".bin"
"""The programs that `scripts/lint/setup` installs."""
_COUNCIL_PATH: Final = "/v1/councils/{council}"
_BANNER: Final = "// Generated from Folkmoot's OpenAPI document. Do not edit."
_Schema = dict[str, Any]


def generate_types() -> str:
    """Return the text of `api.d.ts`."""
    options = ("--no-additionalProperties", "--no-unknownAny", "--maxItems=3", f"--bannerComment={_BANNER}")
    done = run_tool("json2ts", *options, text=json.dumps(build_schema()))
    if done.returncode:
        raise RuntimeError(f"The types could not be generated:\n{done.stderr}")
    return done.stdout


def run_tool(name: str, *words: str, text: str = "", folder: Path | None = None) -> subprocess.CompletedProcess[str]:
    """Run one of the `TOOLS` in `folder`, with `text` as its input."""
    path = os.pathsep.join([str(Path(sys.prefix) / "tools" / "bin"), os.environ.get("PATH", "")])
    return subprocess.run(
        [TOOLS / name, *words],
        input=text,
        cwd=folder,
        env={**os.environ, "PATH": path},
        capture_output=True,
        text=True,
        check=False,
    )


def build_schema() -> _Schema:
    """Return a JSON schema with the API's types, and with four tables.

    `Routes` has the answer to each `GET` path of a council, and `Events` the data of each event. `Written` has the
    fields of each kind as `Program.sign` takes them, and `Read` as the API returns them.
    """
    document = build_litestar_application().openapi_schema.to_schema()
    complete_schema(document)
    routes = {
        path.removeprefix(_COUNCIL_PATH): content["schema"]
        for path, methods in document["paths"].items()
        if path.startswith(_COUNCIL_PATH) and "get" in methods
        if (content := methods["get"]["responses"]["200"].get("content", {}).get("application/json"))
    }
    events = {name: {"$ref": f"#/components/schemas/{data.__name__}"} for name, data in EVENTS.items()}
    tables = {
        "Routes": routes,
        "Events": events,
        "Written": {kind: _describe_fields(kind, is_read=False) for kind in OPERATION_KINDS},
        "Read": {kind: _describe_fields(kind, is_read=True) for kind in OPERATION_KINDS},
    }
    schema = _build_object({name: _build_object(table) | {"title": name} for name, table in tables.items()})
    converted: _Schema = _convert_for_generator(schema | {"title": "Api", "components": document["components"]})
    return converted


def _build_object(properties: dict[str, _Schema], required: list[str] | None = None) -> _Schema:
    return {"type": "object", "properties": properties, "required": list(properties) if required is None else required}


def _describe_fields(kind: str, *, is_read: bool) -> _Schema:
    body = OPERATION_KINDS[kind]
    hints, fields = get_type_hints(body), msgspec.structs.fields(body)

    def describe(name: str) -> _Schema:
        info = msgspec.inspect.type_info(hints[name])
        if name in CONTENT_FIELDS[body]:
            content = "string | null" if is_read else "string | Uint8Array"
            return {"tsType": _format_type(info, {msgspec.inspect.IntType: content})}
        binary = "string" if is_read else "string | Uint8Array"
        numbers = "number" if is_read else "number | bigint"
        return {"tsType": _format_type(info, {msgspec.inspect.BytesType: binary, msgspec.inspect.IntType: numbers})}

    required = [field.encode_name for field in fields if field.required]
    return _build_object({field.encode_name: describe(field.name) for field in fields}, required)


def _format_type(info: msgspec.inspect.Type, simple: dict[type, str]) -> str:
    """Return the TypeScript type of a field. Nested structures, such as effects, are not described.

    simple: the types to use for integers and bytes.
    """
    match info:
        case msgspec.inspect.UnionType(types=types):
            return " | ".join(dict.fromkeys(_format_type(part, simple) for part in types))
        case msgspec.inspect.CollectionType(item_type=item):
            return f"readonly ({_format_type(item, simple)})[]"
        case msgspec.inspect.LiteralType(values=values):
            return " | ".join(map(json.dumps, values))
    plain = {msgspec.inspect.StrType: "string", msgspec.inspect.BoolType: "boolean", msgspec.inspect.NoneType: "null"}
    return (plain | simple).get(type(info), "any")


def _convert_for_generator(value: Any) -> Any:
    """Return a schema with its tuples in the form of JSON Schema draft 7, which the generator reads."""
    if isinstance(value, list):
        return [_convert_for_generator(item) for item in value]
    if not isinstance(value, dict):
        return value
    schema = {key: _convert_for_generator(item) for key, item in value.items()}
    if "x-positions" in schema:
        schema["items"] = schema.pop("x-positions")
    return schema
