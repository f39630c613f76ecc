"""A proof file as a tree, in which nested CBOR is decoded too, so that each part can be edited."""

from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed

GONE = object()
"""The new value of a place that is removed."""
_OPTIONAL_FIELDS = ("voters", "votes", "keys", "turns", "back", "shares", "assembly")
_SIGNATURE_BYTES = 64


@dataclass(frozen=True)
class Packed:
    """A byte string that contains CBOR. In a path, the step into it is None."""

    value: Any


def unpack(data):
    return decode(data, len(data))


def is_envelope(value):
    if not isinstance(value, list) or len(value) != 3:
        return False
    return isinstance(value[1], bytes) and len(value[1]) == _SIGNATURE_BYTES


def unfold(value, key=None):
    """Decode nested CBOR, except for what a signature covers: headers and records."""
    if isinstance(value, dict):
        return {name: item if name == "record" else unfold(item, name) for name, item in value.items()}
    if isinstance(value, list) and key == "epochs":
        return [[record, *map(unfold, rest)] for record, *rest in value]
    if isinstance(value, list):
        return value if is_envelope(value) else [unfold(item) for item in value]
    if isinstance(value, bytes) and len(value) > _SIGNATURE_BYTES:
        with suppress(Malformed):
            return Packed(unfold(unpack(value)))
    return value


def fold(value):
    """Undo `unfold`."""
    if isinstance(value, Packed):
        return encode(fold(value.value))
    if isinstance(value, dict):
        return {name: fold(item) for name, item in value.items()}
    return [fold(item) for item in value] if isinstance(value, list) else value


def read_tree(data):
    return unfold(unpack(data))


def write_tree(tree):
    return encode(fold(tree))


def walk(value, path=()):
    """Yield the path and value of each place, including the optional fields that a certificate leaves out."""
    yield path, value
    if isinstance(value, Packed):
        yield from walk(value.value, (*path, None))
    elif isinstance(value, dict) and path[-1:] != ("charter",):
        for name, item in value.items():
            yield from walk(item, (*path, name))
        if value.get("sort") == "folkmoot certificate":
            yield from (((*path, name), None) for name in _OPTIONAL_FIELDS if name not in value)
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from walk(item, (*path, index))


def put(value, path, new):
    """Return a copy with `new` at `path`, or without that place if `new` is `GONE`."""
    if not path:
        return new
    step, *rest = path
    if step is None:
        inner = put(value.value, rest, new)
        return GONE if inner is GONE else Packed(inner)
    copy = value.copy()
    copy[step] = put(value[step], rest, new) if rest else new
    if copy[step] is GONE:
        del copy[step]
    return copy


def format_path(path):
    return ".".join(str(step) for step in path if step is not None)


def find_role(path):
    """Return what two places share if a part of one fits into the other: the field's name, and the way from there."""
    start = max((at for at, step in enumerate(path) if isinstance(step, str)), default=0)
    return tuple("*" if at == 1 and isinstance(step, int) else step for at, step in enumerate(path[start:]))


def collect_parts(trees):
    """Map each role to the different values that these trees have in it."""
    parts = defaultdict(dict)
    for tree in trees:
        for path, value in walk(tree):
            if value is not None and path:
                parts[find_role(path)][write_tree(value)] = value
    return {role: list(values.values()) for role, values in parts.items()}


def change_leaf(leaf, chance):
    """Return another number, text or truth value."""
    if isinstance(leaf, bool):
        return not leaf
    if isinstance(leaf, int):
        return chance.choice((0, leaf + 1)) if leaf else 1
    return {"yes": "no", "no": "yes"}.get(leaf, leaf + "x")


def change_any_leaf(value, chance):
    """Return a copy in which one number or text differs, if it has one."""
    leaves = [(path, leaf) for path, leaf in walk(value) if type(leaf) in (int, str)]
    if not leaves:
        return value
    path, leaf = chance.choice(leaves)
    return put(value, path, change_leaf(leaf, chance))
