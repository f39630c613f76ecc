"""The edits that anyone can make to a proof file, without the key of any member or teller."""

from typing import Any, NamedTuple

from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed

from . import stranger
from .trees import GONE, Packed, change_any_leaf, change_leaf, find_role, format_path, is_envelope, put, unpack, walk

_SPLICES = 3
"""How many parts of honest files are tried in one place."""
_INVENTED_IDS = (bytes(32), b"\1" * 32)


class Edit(NamedTuple):
    name: str
    path: tuple
    value: Any

    def __str__(self):
        return f"{self.name} at {format_path(self.path)}"

    def apply(self, tree):
        return put(tree, self.path, self.value)


class Editor:
    """Lists the edits of one honest file.

    tree: that file.
    kin, others: the parts of its own family's files, and of all honest files, by role.
    """

    def __init__(self, tree, kin, others, chance):
        ids = {value for _, value in walk(tree) if isinstance(value, bytes) and len(value) == 32}
        self.ids = sorted({*ids, *_INVENTED_IDS})
        self.kin = kin
        self.others = others
        self.chance = chance

    def list_edits(self, path, value):
        """List the edits of one place, which has this value."""
        changes = [*self._replace(path, value), *self._change_signed(path, value)]
        if isinstance(value, list) or (value is None and isinstance(path[-1], str)):
            changes += self._rearrange(path, value or [])
        return [Edit(name, path, new) for name, new in changes]

    def list_takeovers(self, tree):
        """List the edits by which a stranger's teller signs a leg of a trace. The tree must be honest."""
        edits = []
        for number, leg in enumerate(tree.get("legs", ())):
            path = ("legs", number)
            edits.append(Edit("a stranger's council", path, stranger.copy_into_her_council(leg)))
            for kept in range(len(leg["epochs"]) + 1):
                edits.append(Edit("a takeover", path, stranger.take_over(leg, kept, prepares=False)))
                edits.append(Edit("a prepared takeover", path, stranger.take_over(leg, kept, prepares=True)))
        return edits

    def _pick(self, path):
        parts = self.kin if self.chance.random() < 0.7 else self.others
        found = parts.get(find_role(path), [])
        return self.chance.sample(found, min(_SPLICES, len(found)))

    def _replace(self, path, value):
        if not path:
            return
        yield "remove", GONE
        yield "null", None
        yield from (("splice", part) for part in self._pick(path))
        if isinstance(value, Packed | bytes):
            yield "empty", b""
        if isinstance(value, int | str):
            yield "change", change_leaf(value, self.chance)
        if isinstance(value, bytes) and len(value) == 32:
            yield "another id", self.chance.choice(self.ids)
        if isinstance(value, bytes) and value:
            changed = bytearray(value)
            changed[self.chance.randrange(len(value))] ^= self.chance.randrange(1, 256)
            yield "change a byte", bytes(changed)

    def _change_signed(self, path, value):
        if _is_operation(value):
            yield "a stranger signs", stranger.sign_again(value.value, self.chance)
        elif path[-1:] == ("charter",):
            yield "change what is signed", change_any_leaf(value, self.chance)
        elif isinstance(value, bytes) and _is_cbor(value):
            yield "change what is signed", encode(change_any_leaf(unpack(value), self.chance))

    def _rearrange(self, path, items):
        chance = self.chance
        yield "empty", []
        if items:
            at = chance.randrange(len(items))
            yield "repeat", [*items[: at + 1], *items[at:]]
            yield "reorder", chance.sample(items, len(items))
        added = self._pick((*path, 0))
        added += [stranger.sign_again(one.value, chance) for one in added if _is_operation(one)]
        added += self._invent_rows(path[-1])
        row = chance.choice(items) if items else None
        if isinstance(row, list) and row:
            added.append(put(row, (chance.randrange(len(row)),), b""))
        for item in added:
            at = chance.randrange(len(items) + 1)
            yield "insert", [*items[:at], item, *items[at:]]

    def _invent_rows(self, field):
        """Return rows for the two lists of a certificate that no signature covers."""
        members = self._list_known(("roll", "*", 0))
        devices = self._list_known(("roll", "*", 3, 0))
        choose = self.chance.choice
        if field == "back":
            return [[choose(members), choose(members)] for _ in range(_SPLICES)]
        if field == "devices":
            return [[choose(devices), choose(members), None] for _ in range(_SPLICES)]
        return []

    def _list_known(self, role):
        return [*(one for one in self.kin.get(role, []) if one in self.ids), _INVENTED_IDS[0]]


def _is_cbor(data):
    try:
        return isinstance(unpack(data), list | dict)
    except Malformed:
        return False


def _is_operation(value):
    if not isinstance(value, Packed) or not is_envelope(value.value):
        return False
    header = value.value[0]
    return isinstance(header, bytes) and _is_cbor(header) and len(unpack(header)) > stranger.BODY
