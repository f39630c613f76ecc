"""Additions to the API's schema that Litestar cannot derive from the routes, for programs that generate clients."""

from typing import Any, Final, Union

from litestar.openapi.datastructures import ResponseSpec

from folkmoot.api.routes.operation_names import name_operation
from folkmoot.views.schemas.events import EVENTS

EVENT_STREAM: Final = "text/event-stream"
EVENT_RESPONSE: Final = ResponseSpec(
    Union[tuple(EVENTS.values())],  # noqa: UP007  # `|` cannot build a union from a sequence.
    generate_examples=False,
    description="Events as they happen",
    media_type=EVENT_STREAM,
)
"""The response of `GET /v1/events`. Declaring it adds the types of all events to the schema."""
# The format `binary` tells client generators not to convert a body to text.
_BYTES: Final = {"type": "string", "format": "binary"}
_TEXT: Final = {"type": "string"}
_REFUSAL: Final = {"type": "object", "properties": {"rule": _TEXT, "message": _TEXT}, "required": ["rule", "message"]}
_REFUSED: Final = {
    "description": "Refused: the rule's stable short name, and one sentence for a person.",
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Refusal"}}},
}


def complete_schema(schema: dict[str, Any]) -> None:
    """Complete the OpenAPI schema in place.

    This replaces Litestar's error responses with the API's own, describes binary bodies, tuples and the event stream,
    and gives each route and each type a unique name.
    """
    _complete_tuples(schema)
    names: set[str] = set()
    for path, methods in schema["paths"].items():
        for method, operation in methods.items():
            answer = next(iter(operation["responses"].values())).get("content", {}).get("application/json", {})
            name = name_operation(method, path, is_list=answer.get("schema", {}).get("type") == "array")
            while name in names:
                name += "_"
            names.add(name)
            operation["operationId"] = operation["summary"] = name
            operation["responses"].pop("400", None)
            # With `default` instead of these ranges, some generators expect JSON in responses of unknown types.
            operation["responses"] |= {status: {"$ref": "#/components/responses/Refusal"} for status in ("4XX", "5XX")}
            for body in (operation.get("requestBody", {}), *operation["responses"].values()):
                for media_type, spec in body.get("content", {}).items():
                    if media_type == EVENT_STREAM:
                        spec["schema"] = build_stream_schema()
                    if media_type.startswith(("application/", "*/")) and media_type != "application/json":
                        spec["schema"] = _BYTES
    components = schema["components"]
    components["responses"] = {"Refusal": _REFUSED}
    components["schemas"]["Refusal"] = dict(_REFUSAL)
    for name, spec in components["schemas"].items():
        # Two types in different modules share a class name, and some generators name types by their titles.
        spec["title"] = name
        for field in spec.get("properties", {}).values():
            if len(field.get("oneOf", ())) == 1:
                field.update(field.pop("oneOf")[0])


def _complete_tuples(value: object) -> None:
    """Describe each tuple in a schema as a plain array of a fixed length, since many tools fail at `prefixItems`.

    The type of each position moves to `x-positions`.
    """
    if isinstance(value, dict) and "prefixItems" in value:
        parts = value["x-positions"] = value.pop("prefixItems")
        types = [part for index, part in enumerate(parts) if part not in parts[:index]]
        value |= {"minItems": len(parts), "maxItems": len(parts), "items": {"anyOf": types} if types[1:] else types[0]}
    if isinstance(value, dict):
        for item in value.values():
            _complete_tuples(item)
    elif isinstance(value, list):
        for item in value:
            _complete_tuples(item)


def build_stream_schema() -> dict[str, Any]:
    """Return the schema of the event stream, in the manner of OpenAPI 3.2.

    Each event has a name, and JSON as its data.
    """
    return {"type": "array", "items": {"oneOf": [_build_event_schema(name) for name in EVENTS]}}


def _build_event_schema(name: str) -> dict[str, Any]:
    data = {
        "type": "string",
        "contentMediaType": "application/json",
        "contentSchema": {"$ref": f"#/components/schemas/{EVENTS[name].__name__}"},
    }
    fields = {"event": {"type": "string", "const": name}, "data": data, "id": _TEXT}
    return {"type": "object", "properties": fields, "required": ["event", "data"]}
