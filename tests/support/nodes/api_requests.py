"""Send random requests to every route of the local API, valid and invalid ones, generated from its OpenAPI description.

Addresses and invitations in these requests lead nowhere, since a node dials every address that it receives.
"""

import http.client
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from random import Random
from typing import Any, Final
from urllib.parse import quote, urlencode

from folkmoot_protocol.codec import encode

__all__ = ["Api", "ApiRequest", "find_schema_violation"]

_ODD_STRINGS: Final = (
    "", " ", "0", "-1", "\x00", "../..", "%", "a" * 300, "é", "\u202e", "null", "[]", "bafyrei", "did:key:z6Mk", "12D3KooW", "2027-02-30",
    "2027-02", "9999-12-31", "1000-01-01", "2027-05-01", "EUR", "min", "QQQ", "en", "ar", "xx", "hours.csv", "money.xlsx", "money.journal", "x.x",
    "/ip4/127.0.0.1/tcp/1", "abcdefgh.ijklmnop", "comment.write", ",,", "=1+1",
)  # fmt: skip
_NUMBERS: Final = (0, 1, -1, 7, 10**3, 2**31, 2**53, 2**63 - 1, 2**63, 2**64, -(2**63), 10**30)
_BANK_STATEMENT: Final = b"Date,Text,Amount\n2027-05-02,Mill Bakery,-12.50\n2027-05-03,Flat 7,300.00\n"
_TIMEOUT: Final = 30.0
"""Seconds within which an answer of the API must begin."""


@dataclass(frozen=True, slots=True)
class ApiRequest:
    """An API request as text, and what a test found out about its response.

    fault: what is wrong with the response; empty if it is correct.
    """

    words: str
    status: int
    fault: str


@dataclass
class Api:
    """A node's API, to which random requests can be sent.

    schema: its OpenAPI description.
    known: for each council, ids and other values that exist there, by the name of the parameter or field.
    """

    port: int
    headers: Mapping[str, str]
    schema: Mapping[str, Any]
    known: Mapping[str, Mapping[str, Sequence[Any]]]
    binary: Sequence[bytes] = ()
    """Examples of request bodies for routes that expect something other than JSON; some are sent
    with one bit changed.
    """
    chance: Random = field(default_factory=lambda: Random(0))

    def routes(self) -> Iterator[tuple[str, str, Mapping[str, Any]]]:
        """Yield the path, the method and the OpenAPI description of each operation of the API."""
        for path, methods in self.schema["paths"].items():
            for method, operation in methods.items():
                yield path, method.upper(), operation

    def ask(self, path: str, method: str, described: Mapping[str, Any]) -> ApiRequest:
        """Send one request with random values, and check the response.

        described: the OpenAPI description of this method.
        """
        query: list[tuple[str, str]] = []
        headers = dict(self.headers)
        council = self.chance.choice(sorted(self.known))
        for parameter in described.get("parameters", ()):
            name, where = parameter["name"], parameter["in"]
            if not parameter.get("required") and self.chance.random() < 0.4:
                continue
            value = self._value(parameter["schema"], name, council)
            text = value if isinstance(value, str) else json.dumps(value)
            if where == "path":
                path = path.replace(f"{{{name}}}", quote(text, safe="") or "-")
            elif where == "query":
                query.append((name, text))
            else:
                headers[name] = self.chance.choice(("handling=strict", "x", ","))
        content_type, body = self._pick_body(described.get("requestBody", {}).get("content", {}), council)
        if content_type:
            headers["content-type"] = content_type
        target = f"{path}?{urlencode(query, errors='surrogatepass')}" if query else path
        request = f"{method} {target} {body[:200]!r}"
        try:
            status, response_type, response = self._send(method, target, body, headers)
        except (TimeoutError, http.client.HTTPException, ConnectionError) as fault:
            return ApiRequest(request, 0, f"no answer: {fault!r}")
        return ApiRequest(request, status, self._check_response(status, response_type, response, described))

    def _send(self, method: str, target: str, body: bytes, headers: Mapping[str, str]) -> tuple[int, str, bytes]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=_TIMEOUT)
        try:
            connection.request(method, target, body or None, dict(headers))
            response = connection.getresponse()
            content_type = response.headers.get_content_type()
            # A stream of events never ends, so its first event counts as the answer.
            return (
                response.status,
                content_type,
                response.readline() if content_type == "text/event-stream" else response.read(),
            )
        finally:
            connection.close()

    def _check_response(self, status: int, content_type: str, body: bytes, operation: Mapping[str, Any]) -> str:
        if status >= 500:
            return f"{status}: {body[:300]!r}"
        if status >= 400:
            refusal = json.loads(body)
            is_valid = set(refusal) == {"rule", "message"} and refusal["rule"] and refusal["message"]
            return "" if is_valid else f"a refusal without rule or message: {body[:300]!r}"
        contents = next(iter(operation["responses"].values())).get("content", {})
        contents = {media_type.partition(";")[0]: content for media_type, content in contents.items()}
        if "*/*" not in contents and content_type not in contents:
            return f"{content_type} was answered, and {', '.join(contents)} promised"
        return (
            find_schema_violation(json.loads(body), contents[content_type]["schema"], self.schema)
            if content_type == "application/json"
            else ""
        )

    def _value(self, schema: Mapping[str, Any], name: str, council: str) -> Any:
        """Return a random value for a parameter or field of an API request.

        Usually it is one that exists in this council under this name, otherwise it fits the schema; sometimes it has
        another type.
        """
        known, roll = self.known[council], self.chance.random()
        if name in known and roll < 0.8 and schema.get("type") != "array":
            return self.chance.choice(known[name])
        if roll > 0.96:
            return self.chance.choice((None, True, "", [], {}, *_NUMBERS))
        if "$ref" in schema:
            schema = self.schema["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
        if "oneOf" in schema:
            return self._value(self.chance.choice(schema["oneOf"]), name, council)
        if "enum" in schema:
            return self.chance.choice(schema["enum"])
        match schema.get("type"):
            case "object":
                fields = schema.get("properties", {})
                chosen = [key for key in fields if key in schema.get("required", ()) or self.chance.random() < 0.6]
                return {key: self._value(fields[key], key, council) for key in chosen}
            case "array":
                return [
                    self._value(schema.get("items", {}), name, council)
                    for _ in range(self.chance.choice((0, 1, 1, 2, 30)))
                ]
            case "integer" | "number":
                return self.chance.choice(_NUMBERS)
            case "boolean":
                return self.chance.random() < 0.5
            case "null":
                return None
            case "string" if schema.get("format") == "date" and roll < 0.9:
                return self.chance.choice(("2027-05-01", "2026-01-01", "9999-12-31"))
            case _:
                others = known[self.chance.choice(sorted(known))]
                return self.chance.choice(others if roll < 0.9 else _ODD_STRINGS)

    def _pick_body(self, contents: Mapping[str, Any], council: str) -> tuple[str, bytes]:
        for content_type, content in contents.items():
            if content_type == "application/json":
                return content_type, json.dumps(self._value(content["schema"], "body", council)).encode()
            roll = self.chance.random()
            if roll < 0.5 and self.binary:
                body = bytearray(self.chance.choice(self.binary))
                if roll < 0.25:
                    body[self.chance.randrange(len(body))] ^= 1 << self.chance.randrange(8)
                return content_type, bytes(body)
            odd: Any = self.chance.choice(
                (
                    [],
                    [b"", b""],
                    [b"x" * 16, b"y"],
                    {},
                    b"",
                    0,
                    [[]],
                    [_BANK_STATEMENT, None, ""],
                    [_BANK_STATEMENT, "EUR", "till"],
                    [[b"\x80"]],
                )
            )
            return content_type, encode(odd)
        return "", b""


def find_schema_violation(
    value: Any, schema: Mapping[str, Any], document: Mapping[str, Any], path: str = "answer"
) -> str:
    """Return a message that says where a value violates a JSON schema, or an empty string if the value is valid.

    document: the OpenAPI description that contains the schema.
    path: the name of the value in the message.

    Supports only the keywords of JSON Schema that this API's description uses.
    """
    if "$ref" in schema:
        return find_schema_violation(
            value, document["components"]["schemas"][schema["$ref"].rpartition("/")[2]], document, path
        )
    if "oneOf" in schema:
        faults = [find_schema_violation(value, option, document, path) for option in schema["oneOf"]]
        return "" if "" in faults else max(faults, key=len)
    if "enum" in schema and value not in schema["enum"]:
        return f"{path}: {value!r} is none of {schema['enum']}"
    types = schema.get("type", [])
    if types and not any(_has_json_type(value, name) for name in ([types] if isinstance(types, str) else types)):
        return f"{path}: {value!r:.80} is no {types}"
    if isinstance(value, list):
        inner = schema.get("x-positions") or [schema.get("items", {})] * len(value)
        return next(
            filter(
                None,
                (
                    find_schema_violation(item, item_schema, document, f"{path}[{n}]")
                    for n, (item, item_schema) in enumerate(zip(value, inner, strict=False))
                ),
            ),
            "",
        )
    if isinstance(value, dict):
        fields, rest = schema.get("properties", {}), schema.get("additionalProperties", {})
        missing = [name for name in schema.get("required", ()) if name not in value]
        if missing:
            return f"{path}: lacks {', '.join(missing)}"
        if fields and not rest and (extra := value.keys() - fields.keys()):
            return f"{path}: nothing is said of {', '.join(sorted(extra))}"
        return next(
            filter(
                None,
                (
                    find_schema_violation(item, fields.get(name, rest), document, f"{path}.{name}")
                    for name, item in value.items()
                ),
            ),
            "",
        )
    return ""


def _has_json_type(value: Any, name: str) -> bool:
    kinds: dict[str, type | tuple[type, ...]] = {
        "object": dict, "array": list, "string": str, "boolean": bool, "null": type(None), "integer": int, "number": (int, float),
    }  # fmt: skip
    return isinstance(value, kinds[name]) and (name == "boolean" or not isinstance(value, bool))
