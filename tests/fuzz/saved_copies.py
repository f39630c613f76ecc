"""The fuzz target for the scripts with which the page `/check` reads a saved copy of a council."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import cache
from pathlib import Path

from tests.support.pages.phone_copies import PhoneFailure, run_phones
from tests.support.pages.saved_copies import build_council, pack_copy, read_copy

from .target import Target, Try

__all__ = ["SAVED_COPIES"]


@cache
def _build_seeds() -> list[bytes]:
    return [pack_copy(build_council().said)]


@asynccontextmanager
async def _open_page(_: Path) -> AsyncIterator[Try]:
    with run_phones() as new_phone:
        phone = new_phone(bytes(32), b"")
        genuine = read_copy(phone, _build_seeds()[0])

        async def read(data: bytes) -> str:
            try:
                report = read_copy(phone, data)
            except PhoneFailure as failure:
                if failure.args[0] not in {"damaged", "cut", "newer"}:
                    raise
                return failure.args[0]
            assert report == genuine
            return "read"

        yield read


SAVED_COPIES = (Target("saved-copy", 10, _build_seeds, _open_page),)
