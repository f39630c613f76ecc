"""Check the change of the tellers on a real council and a real light client, with every set of signers.

The search shows that one set of tellers decides one record. That record names the next set. It remains to show that
only a quorum of that set, in one round, can sign the epoch after it.
"""

from dataclasses import replace
from itertools import product

import pytest

from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.light_client.epoch_chain import EpochChain
from folkmoot_protocol.light_client.epoch_link import EpochLink
from tests.attacks.councils import found_with_members, insert_signed_epoch, new_tellers
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import synced_light_client


@pytest.mark.long
def test_only_a_quorum_of_the_serving_tellers_signs_an_epoch():
    """Two of four tellers are replaced. Each of the six signs for round 0, for round 1, or not at all."""
    halls = tuple(Teller(name) for name in ("a", "b", "c", "d", "e", "f"))
    old, new = halls[:4], halls[2:]
    world, people = found_with_members("Ben", halls=old)
    council = world.council
    office = {"kind": "office", "office": "Cashier", "members": [next(iter(council.head.members))]}
    for tellers, effect in ((old, new_tellers(council, *new, profile="4").data()), (new, office)):
        world.assent(people[1], world.move(people[0], effect))
        record, links = council.compose(), synced_light_client(council, world.said).links
        claim = council.read_record(record.data)
        signed = {(hall.key, round): sign_epoch(hall.seed, record.digest, round) for hall in halls for round in (0, 1)}
        for rounds in product((None, 0, 1), repeat=len(halls)):
            signers = [(hall, round) for hall, round in zip(halls, rounds, strict=True) if round is not None]
            signatures = sorted((hall.key, signed[hall.key, round]) for hall, round in signers)
            is_right = sum(hall in tellers and round == 0 for hall, round in signers) >= 3
            by_node = council.branch.signed(replace(claim, round=0, signatures=signatures))
            by_client = isinstance(EpochChain(list(links)).take(record.data, pack_signatures(0, signatures)), EpochLink)
            assert by_node == by_client == is_right, (record.number, rounds)
        for hall in halls:
            body = {"of": council.head.digest, "instance": 0, "round": 0, "value": b""}
            world.insert(envelope := world.draft(hall.seed, "teller.prevote", body))
            counts = envelope.operation.id in council.ballot_box.epoch(council.head.number).agreement.valid
            assert counts == (hall in tellers)
        insert_signed_epoch(world, record, *tellers[:3])
        assert council.head.digest == record.digest
