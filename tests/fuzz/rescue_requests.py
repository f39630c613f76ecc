"""Fuzz targets for the routes that read what phones send about their copies."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from tests.network.councils import HALL, keys_of
from tests.support.councils.small_councils import Person, wire
from tests.support.pages.page_client import PageClient, open_pages
from tests.support.pages.rescues import ask_directly, begin_rescue, open_empty, replace_teller

from . import samples
from .target import Target, Try

__all__ = ["RESCUES"]


def _sample_requests() -> list[bytes]:
    world = samples.sample_council()
    log, founding = samples.encode_operations(world), world.council.id
    epochs = [wire(one) for one in world.said if one.operation.kind == "council.epoch"]
    too_few = wire(replace_teller(world.council, [samples.ADA]))
    requests: list[dict[str, Any]] = [
        *({"envelopes": [one]} for one in (log[0], epochs[-1], log[-1], too_few)),
        {"ids": [founding, bytes(32)], "heads": [founding], "epoch": 0, "digest": founding},
        {"later": [too_few, *epochs], "roll": [[founding, founding, 0, [samples.BEN.device()], [], False]]},
        {"agreement": bytes(64), "wants_signers": True},
        {"withdraws": True},
        {"texts": log[-2:], "before": 0},
        {"files": [[world.said[-1].operation.id, 0, bytes(16), b"A text"]]},
    ]
    return [encode(request) for request in requests]


async def _try_request(pages: PageClient, data: bytes) -> str:
    """Send the fields in `data` as a member and as a stranger, and each envelope as a replacement.
    No reply is a fault.
    """
    try:
        fields = decode(data, 1 << 20)
    except Malformed:
        fields = None
    if not isinstance(fields, dict) or not all(type(name) is str and name not in ("pages", "who") for name in fields):
        status, reply = await pages.post(None, "//rescue/api/exchange", data)
        assert status == 200, reply
        return "unsigned"
    envelopes = fields.get("envelopes")
    for envelope in envelopes if isinstance(envelopes, list) else ():
        if isinstance(envelope, bytes):
            status, reply = await pages.post(None, "//rescue/api/replaced", envelope)
            assert status < 500, reply
    replies = [await ask_directly(pages, who, **fields) for who in (samples.ADA, Person("Stranger"))]
    return " ".join(str(reply.get("refused", reply.get("stage"))) for reply in replies)


@asynccontextmanager
async def _open_rescue(folder: Path) -> AsyncIterator[Try]:
    """Prepare a new computer that has the first copy, and waits for signatures."""
    world = samples.sample_council()
    async with open_empty(folder, world) as pages:
        first = {"envelopes": samples.encode_operations(world), "heads": [], "secret": begin_rescue(pages)}
        assert (await ask_directly(pages, samples.ADA, **first))["stage"] == "signing"
        yield partial(_try_request, pages)
        assert pages.node.service.councils == {}


@asynccontextmanager
async def _open_council(folder: Path) -> AsyncIterator[Try]:
    """Prepare the council's own teller, which no input may stop."""
    world = samples.sample_council()
    async with open_pages(folder, world, keys=keys_of(HALL)) as pages:
        yield partial(_try_request, pages)
        assert pages.node.teller.list_councils() == [world.council.id]


RESCUES = (Target("rescue", 50, _sample_requests, _open_rescue), Target("rescued", 50, _sample_requests, _open_council))
