"""The base type of all answers of the API."""

import msgspec


class Answer(msgspec.Struct, frozen=True, kw_only=True):
    """The base class of the API's request and response types: an immutable msgspec struct."""
