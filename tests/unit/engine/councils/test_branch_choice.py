"""Tests of choosing between two histories (branches) of a council whose tellers signed both.

The node follows the chosen branch from its next start on, and keeps the other one.
"""

from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import OnOtherBranch, WaitingForDependencies
from folkmoot.engine.home.config import Config
from folkmoot.engine.p2p.gossip import Gossip
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.repair import repair_database
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.councils.small_councils import Person, World, seed, wire

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
pytestmark = pytest.mark.trio


def start_service(path: Path) -> CouncilService:
    service = CouncilService(Store(path), lambda: 1_790_000_000_000, derive_public_key(seed("node", "here")))
    service.load()
    return service


def read_database(folder: Path) -> bytes:
    return b"".join(file.read_bytes() for file in folder.glob("folkmoot.db*"))


def encode_log(world: World) -> list[bytes]:
    return [envelope.encode() for envelope in world.said]


async def test_a_chosen_branch_is_followed_from_the_next_start_on(tmp_path: Path) -> None:
    path = tmp_path / "folkmoot.db"
    ours, theirs = World(), World()
    for world in (ours, theirs):
        world.admit(BEN, ADA)
    assert ours.council.id == theirs.council.id
    # The teller signs two records for one number: with Ada's leave of absence, and with Ben's.
    ours.say(ADA, "member.absent", {})
    ours.epoch()
    mine = ours.proposal(ADA, title="On our side")
    theirs.say(BEN, "member.absent", {})
    theirs.epoch()
    yours = theirs.proposal(BEN, title="On their side")

    # Operations from before the split belong to both branches.
    absences = [
        next(envelope for envelope in world.said if envelope.operation.kind == "member.absent")
        for world in (theirs, ours)
    ]
    for world, absence in zip((ours, theirs), absences, strict=True):
        world.council.insert(absence)

    service = start_service(path)
    await service.submit(encode_log(ours))
    outcomes = await service.submit(encode_log(theirs))
    assert any(isinstance(outcome, OnOtherBranch) for outcome in outcomes)
    assert isinstance(outcomes[-1], WaitingForDependencies)
    council = ours.council.id
    head = service.get_council(council).head
    with pytest.raises(Refused, match="has not seen such an epoch"):
        service.choose_branch(council, bytes(32))
    wanted = theirs.council.head.digest
    assert service.choose_branch(council, wanted) == 2
    # Until the next start nothing changes.
    assert service.get_council(council).head == head

    service = start_service(path)
    assert service.get_council(council).head.digest == wanted
    assert mine not in service.get_council(council)
    await service.submit(encode_log(theirs))
    assert yours in service.get_council(council)
    assert service.get_council(council).digest() == theirs.council.digest()
    # The operations of the abandoned branch are kept outside the log, texts included.
    rivals = dict(service.list_rivals(council))
    assert rivals[mine] == encode_log(ours)[-1]
    assert wanted not in rivals

    # The choice survives a restart, and can be reversed.
    service = start_service(path)
    assert service.get_council(council).digest() == theirs.council.digest()
    assert service.choose_branch(council, ours.council.head.digest) == 2
    service = start_service(path)
    assert service.get_council(council).head.digest == ours.council.head.digest
    assert service.get_council(council).digest() == ours.council.digest()
    content = service.find_attachment(council, mine, 0)
    assert content is not None
    assert content.data == b"On our side"
    assert yours in dict(service.list_rivals(council))


async def test_gossip_goes_to_the_nodes_of_the_current_branch(tmp_path: Path) -> None:
    """The two branches have the same length, so the number of operations does not show which one is followed."""
    ours, theirs = World(), World()
    ours.admit(BEN, ADA)
    theirs.admit(CLEO, ADA)
    council = ours.council.id
    service = start_service(tmp_path / "folkmoot.db")
    gossip = Gossip(None, service, None, None)
    await service.submit(encode_log(ours))
    assert gossip._list_enrolled_nodes(council) == {ADA.node, BEN.node, ours.teller.node}
    await service.submit(encode_log(theirs))
    service.switch_branch(council, theirs.council.head.digest)
    assert gossip._list_enrolled_nodes(council) == {ADA.node, CLEO.node, ours.teller.node}


async def test_large_texts_are_stored_beside_the_log_and_loaded_again(tmp_path: Path) -> None:
    """Two of the attached texts fit into an envelope singly but not together; the third does not fit at all."""
    ours, theirs = World(), World()
    for world, who in ((ours, ADA), (theirs, BEN)):
        world.admit(BEN, ADA)
        world.say(who, "member.absent", {})
        world.epoch()
    council = ours.council.id
    texts = ("x" * 40_000, "y" * 40_000, "z" * 90_000)
    mine = ours.say(ADA, "comment.write", {"on": council, "text": 0}, (council,), texts=texts)
    path = tmp_path / "folkmoot.db"
    service = start_service(path)
    await service.submit([wire(envelope) for envelope in (*ours.said, *theirs.said)])
    for index, content in enumerate(ours.said[-1].contents):
        await service.add_attachment(council, mine, index, content)
    service.switch_branch(council, theirs.council.head.digest)
    assert mine in dict(service.list_rivals(council))
    service = start_service(path)
    service.switch_branch(council, ours.council.head.digest)
    for instance in (service, start_service(path)):
        assert [instance.find_attachment(council, mine, index) for index in range(3)] == list(ours.said[-1].contents)


async def test_oversized_rival_operation_from_an_older_version_is_loaded(tmp_path: Path) -> None:
    """Older versions stored an operation of another branch with all its texts in one record, however large.

    Repairing the database for other reasons keeps these texts too.
    """
    ours, theirs = World(), World()
    for world, who in ((ours, ADA), (theirs, BEN)):
        world.admit(BEN, ADA)
        world.say(who, "member.absent", {})
        world.epoch()
    council = ours.council.id
    texts = ("x" * 60_000, "y" * 60_000, "z" * 60_000, "a" * 60_000)
    mine = ours.say(ADA, "comment.write", {"on": council, "text": 0}, (council,), texts=texts)
    config = Config(tmp_path)
    config.prepare()
    service = start_service(config.database_path)
    await service.submit([wire(envelope) for envelope in (*ours.said, *theirs.said)])
    service.switch_branch(council, theirs.council.head.digest)
    store = Store(config.database_path)
    store.replace_rival(store.load_council_numbers()[council], mine, ours.said[-1].encode())
    for index in range(len(texts)):
        store.save_fact(f"aside {mine.hex()} {index}", None)
    store.save(StoreBatch(operations=[(store.reserve_rows(1)[0], 99, bytes(32), b"rubbish")]))
    store.close()
    assert repair_database(config).damage == ["an operation belongs to an unknown council"]
    service = start_service(config.database_path)
    assert mine in dict(service.list_rivals(council))
    assert all(decode_envelope(raw) for _, raw in service.list_rivals(council)), "they may travel"
    service.switch_branch(council, ours.council.head.digest)
    assert [service.find_attachment(council, mine, index) for index in range(len(texts))] == list(
        ours.said[-1].contents
    )


async def test_damaged_operations_outside_the_log_are_reported_and_repaired(tmp_path: Path) -> None:
    ours, theirs = World(), World()
    for world, who in ((ours, ADA), (theirs, BEN)):
        world.admit(BEN, ADA)
        world.say(who, "member.absent", {})
        world.epoch()
    council = ours.council.id
    mine = ours.say(ADA, "comment.write", {"on": council, "text": 0}, (council,), texts=("Here I am.",))
    config = Config(tmp_path)
    config.prepare()
    service = start_service(config.database_path)
    await service.submit(encode_log(ours) + encode_log(theirs))
    service.switch_branch(council, theirs.council.head.digest)
    store = Store(config.database_path)
    encoded = ours.said[-1].encode()
    store.replace_rival(store.load_council_numbers()[council], mine, encoded[:-1] + bytes((encoded[-1] ^ 1,)))
    store.close()
    with pytest.raises(Refused, match="moot repair"):
        start_service(config.database_path)
    assert len(repair_database(config).damage) == 1
    service = start_service(config.database_path)
    assert service.get_council(council).head.digest == theirs.council.head.digest
    assert service.list_rivals(council)
    assert mine not in dict(service.list_rivals(council))


@pytest.mark.parametrize("is_older_home", [False, True])
async def test_erasing_reaches_an_abandoned_branch_but_spares_its_adopted_text(
    tmp_path: Path, is_older_home: bool
) -> None:
    ours = World()
    theirs = World()
    for world, who in ((ours, ADA), (theirs, BEN)):
        world.admit(BEN, ADA)
        shared = world.proposal(ADA, "Keys", "Secret one")
        world.say(who, "member.absent", {})
        world.epoch()
    council = ours.council.id
    suggestion = {"on": shared, "text": 0, "note": 1}
    ours.say(BEN, "proposal.suggest", suggestion, (shared,), texts=("Secret one, changed", "A reason"))
    comment = ours.say(
        ADA, "comment.write", {"on": council, "text": 0}, (council,), texts=("Secret two", "Secret " * 10_000)
    )
    ours.say(ADA, "talk.edit", {"on": comment, "text": 0}, (comment,), texts=("Secret three",))
    draft = ours.proposal(ADA, "The title", "Secret four")
    version = ours.say(
        ADA, "proposal.amend", {"proposal": draft, "replaces": draft, "text": 0}, (draft,), texts=("The rule",)
    )
    ours.assent(BEN, ours.move(ADA, {"kind": "adopt", "proposal": draft, "version": version}, (version,)))
    ours.epoch()
    assert ours.council.head.adopted[draft].version == version
    envelopes = {one.operation.id: one for one in ours.said}
    path = tmp_path / "folkmoot.db"
    service = start_service(path)
    await service.submit([wire(one) for one in (*ours.said, *theirs.said)])
    await service.add_attachment(council, comment, 1, envelopes[comment].contents[1])

    theirs.say(ADA, "talk.erase", {"operation": shared, "attachments": [1]}, (shared,))
    for id in (comment, draft, version):
        contents = envelopes[id].contents
        copy = theirs.draft(
            ADA.device_seed(), "comment.write", {"on": council, "text": 0}, (council,), contents=contents
        )
        theirs.insert(copy)
        erasure = {"operation": copy.operation.id, "attachments": list(range(len(contents)))}
        theirs.say(ADA, "talk.erase", erasure, (copy.operation.id,))
    service.switch_branch(council, theirs.council.head.digest)
    rivals = service.list_rivals(council)
    await service.submit([wire(one) for one in theirs.said])
    if is_older_home:
        with closing(Store(path)) as store:
            for id, raw in rivals:
                store.replace_rival(store.load_council_numbers()[council], id, raw)
        service = start_service(path)

    stored = read_database(tmp_path)
    assert b"Secret" not in stored
    service.switch_branch(council, ours.council.branch.links[2].digest)
    assert [service.find_attachment(council, id, 0).data for id in (draft, version)] == [b"The title", b"The rule"]
    assert b"A reason" in stored
