"""Format the value of an operation's field, with dates, and with keys as other commands print them."""

import json
import re
from typing import Any, Final

from folkmoot.cli.terminal.formatting import format_deadline
from folkmoot.engine.home.ssh_agent import AgentKey, format_fingerprint
from folkmoot.views.messages.json_data import ID_FIELDS, KEY_FORMATS
from folkmoot_protocol.ids import format_operation_id

_TIME_FIELDS: Final = frozenset({"at", "begins", "begun", "deadline", "ended", "expires", "since", "until"})


def format_field(name: str, value: Any) -> str:
    """Format the JSON value of the field `name`, in which times are in ms since 1970 and keys are in hex."""
    readable = _make_readable(name, value)
    return readable if isinstance(readable, str) else json.dumps(readable, ensure_ascii=False)


def _make_readable(name: str, value: Any) -> Any:
    if isinstance(value, dict) and name != "data":  # An app chooses the names within its data.
        return {key: _make_readable(key, item) for key, item in value.items()}
    if isinstance(value, list):
        return [_make_readable(name, item) for item in value]
    if name in _TIME_FIELDS and type(value) is int:
        return format_deadline(value)
    if not (isinstance(value, str) and re.fullmatch("[0-9a-f]{64}", value)):
        return value
    raw = bytes.fromhex(value)
    text = format_operation_id(raw) if name in ID_FIELDS else KEY_FORMATS.get(name, bytes.hex)(raw)
    return f"{text} ({format_fingerprint(AgentKey(raw).blob)})" if name == "device" else text
