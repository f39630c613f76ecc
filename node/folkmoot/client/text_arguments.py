"""Refuse text that cannot be encoded, such as half of an emoji, before a method of the library does anything."""

import inspect
import os
from collections.abc import Callable, Iterator, Mapping
from functools import wraps
from typing import Any, Final, TypeVar

from folkmoot.errors import Refused

_C = TypeVar("_C", bound=type)
_PATHS: Final = ("home", "key", "once_folder", "cursor_file")
"""The arguments that name files. A file's name may have bytes that are not UTF-8."""
_MAX_DEPTH: Final = 32
"""More than an operation allows, so deeper data is refused anyway."""


def refuse_invalid_text(cls: _C) -> _C:
    """Make a class's own constructor and public methods raise `Refused` for an argument with invalid text."""
    for name, member in list(vars(cls).items()):
        if name.startswith("_") and name != "__init__":
            continue
        if isinstance(member, classmethod):
            setattr(cls, name, classmethod(_add_check(member.__func__)))
        elif inspect.isfunction(member):
            setattr(cls, name, _add_check(member))
    return cls


def _add_check(method: Callable[..., Any]) -> Callable[..., Any]:
    signature = inspect.signature(method)

    @wraps(method)
    def call(*args: Any, **kwargs: Any) -> Any:
        for name, value in signature.bind(*args, **kwargs).arguments.items():
            if name != "passphrase":  # It is refused with a rule of its own.
                _check_argument(name, value)
        return method(*args, **kwargs)

    return call


def _check_argument(name: str, value: object) -> None:
    encode: Callable[[str], bytes] = os.fsencode if name in _PATHS else str.encode
    try:
        for text in _list_texts(value):
            encode(text)
    except UnicodeEncodeError as error:
        character = error.object[error.start]
        raise Refused(
            "text",
            f"`{name}` contains {character!r}, which is not valid Unicode and may be half of an emoji. Remove or replace it.",
        ) from error


def _list_texts(value: object, depth: int = 0) -> Iterator[str]:
    """Yield the texts and paths in a value, as deep as an operation can be nested. Iterators are left unread."""
    if depth > _MAX_DEPTH:
        return
    if isinstance(value, str | os.PathLike):
        yield os.fsdecode(value)
    elif isinstance(value, Mapping):
        yield from _list_texts([*value.keys(), *value.values()], depth)
    elif isinstance(value, list | tuple | set | frozenset):
        for item in value:
            yield from _list_texts(item, depth + 1)
