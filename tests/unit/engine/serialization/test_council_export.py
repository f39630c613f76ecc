"""Tests of how a node reads its log for an export or a bundle."""

from pathlib import Path

import pytest

from folkmoot.engine.serialization.bundle_packing import list_missing, pack_bundle
from folkmoot.engine.serialization.council_export import pack_council
from folkmoot.engine.serialization.log_export import LogHead, pack_content
from folkmoot.errors import Refused
from folkmoot_protocol.log.operation import MAX_INLINE
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages
from tests.support.replication.log_files import pack_log

pytestmark = pytest.mark.trio

ADA = Person("Ada")


async def test_exports_and_bundles_need_far_fewer_queries_than_operations(tmp_path: Path) -> None:
    world = World()
    for number in range(70):
        world.proposal(ADA, f"Bench {number}", "Of larch.")
    async with open_pages(tmp_path, world) as hall:
        service = hall.node.service
        council = service.councils[world.council.id]
        queries = list[str]()
        hall.node.store._db.set_trace_callback(queries.append)
        export = list(pack_council(service, council))
        bundle = list(pack_bundle(service, council, list_missing(council, ())))
        hall.node.store._db.set_trace_callback(None)
        with pytest.raises(Refused, match="The log changed"):
            list(pack_bundle(service, council, [council.id, bytes(32)]))
    assert 0 < len(queries) < len(world.said) / 4
    assert export[1:] == bundle[1:]
    assert len(export) == 1 + len(world.said)


async def test_an_export_has_large_files_and_no_erased_text(tmp_path: Path) -> None:
    world = World()
    plan = "plan " * MAX_INLINE
    shed = world.say(ADA, "proposal.open", {"title": 0, "text": 1, "files": [2]}, texts=("A shed", "See it.", plan))
    regret = world.say(ADA, "comment.write", {"on": shed, "text": 0}, (shed,), texts=("Said in anger.",))
    async with open_pages(tmp_path, world) as hall:
        service = hall.node.service
        council = service.councils[world.council.id]
        large = next(one for one in world.said if one.operation.id == shed).contents[2]
        await service.add_attachment(council.id, shed, 2, large)
        assert b"Said in anger." in b"".join(pack_council(service, council))
        world.say(ADA, "talk.erase", {"operation": regret, "attachments": [0]}, (regret,))
        await hall.hears()
        export = b"".join(pack_council(service, council))
        log = [
            (one, [pack_content(2, large)] * (one.operation.id == shed)) for one in service.list_envelopes(council.id)
        ]
    assert export == b"".join(pack_log(LogHead(council.id, len(council), council.digest()), log))
    assert b"Said in anger." not in export
