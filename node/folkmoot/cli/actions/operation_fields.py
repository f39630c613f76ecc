"""Describe the fields of an operation that is not signed yet, for people and for scripts."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from folkmoot.cli.terminal.formatting import format_size, short_id
from folkmoot.client import Client
from folkmoot.views.messages.json_data import ID_FIELDS, KEY_FORMATS
from folkmoot.views.schemas import MemberAnswer, MotionAnswer, Resolved
from folkmoot_protocol.ids import format_did_key, format_operation_id

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.base import Body
    from folkmoot_protocol.log.operation import Content


@dataclass(frozen=True, slots=True)
class FieldReader:
    """Converts the bodies of one council's operations to JSON values, with texts in place of attachments.

    council: the council's id, or None for a new one.
    roll: its members, or nothing if it is not on this node.
    steps: the stand-in ids of a dry run's earlier operations.
    """

    client: Client
    council: str | None
    roll: Sequence[MemberAnswer]
    steps: Sequence[str] = ()

    def describe(self, body: "Body", contents: "Sequence[Content]") -> dict[str, Any]:
        """Return the fields with members' names, and with titles beside short ids."""
        return self._convert(body, contents, self._describe_id)

    def list_values(self, body: "Body", contents: "Sequence[Content]") -> dict[str, Any]:
        """Return the fields with full ids and keys, as the API writes them."""
        return self._convert(body, contents, self._format_id)

    def _convert(
        self, body: "Body", contents: "Sequence[Content]", convert_id: Callable[[str, bytes], str]
    ) -> dict[str, Any]:
        from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS

        def convert(name: str, value: Any) -> Any:
            if isinstance(value, Mapping):
                return {str(key): convert(key, item) for key, item in value.items()}
            if isinstance(value, list | tuple):
                return [convert(name, item) for item in value]
            if not isinstance(value, bytes):
                return value
            if len(value) != 32:
                return "(a signature)" if len(value) == 64 else f"({format_size(len(value))} of data)"
            id = format_operation_id(value)
            return f"(step {self.steps.index(id) + 1})" if id in self.steps else convert_id(name, value)

        def read(index: Any) -> Any:
            return [read(one) for one in index] if isinstance(index, list) else _read_content(contents[index])

        return {
            name: read(value) if name in CONTENT_FIELDS[type(body)] else convert(name, value)
            for name, value in body.data().items()
            if value is not None
        }

    def _describe_id(self, _field: str, value: bytes) -> str:
        id = format_operation_id(value)
        key = format_did_key(value)
        for member in self.roll:
            if member.membership == id or member.person == key:
                return member.name
        for match in self._resolve(id):
            if match.kind == "motion.move":
                motion = self.client.get(f"/v1/councils/{self.council}/motions/{id}", MotionAnswer)
                return f"{short_id(id)} (to {motion.words})"
            return f"{short_id(id)} ({match.title or f'{match.kind} by {match.author}'})"
        return value.hex()

    def _format_id(self, field: str, value: bytes) -> str:
        id = format_operation_id(value)
        if field in ID_FIELDS or self.client.get("/v1/resolve", list[Resolved], what=id):
            return id
        return KEY_FORMATS.get(field, bytes.hex)(value)

    def _resolve(self, id: str) -> list[Resolved]:
        return self.client.get("/v1/resolve", list[Resolved], what=id, council=self.council) if self.roll else []


def _read_content(content: "Content") -> str:
    size = format_size(len(content.data))
    if not content.salt:
        return f"({size} of data)"
    text = content.data.decode(errors="replace")
    return f"(a file, {size})" if "\0" in text or text.encode() != content.data else text
