"""Tests: encrypted votes that a node has verified are not verified again when it starts."""

from pathlib import Path
from unittest import mock

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.tellers import secret_votes
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import wire

pytestmark = pytest.mark.trio


async def test_vote_with_a_malformed_ballot_id_causes_no_error(tmp_path: Path) -> None:
    lane = SecretCouncil("Ben")
    service = CouncilService(Store(tmp_path / "db"), lambda: 0, bytes(32))
    await service.submit([wire(envelope) for envelope in lane.world.said])
    for ballot in ([1], {"a": 1}, 7, None):
        body = {"ballot": ballot, "revision": 0, "choice": "yes"}
        envelope = lane.world.draft(lane.people[0].device_seed(), "ballot.cast", body)
        (outcome,) = await service.submit([wire(envelope)])
        assert isinstance(outcome, Accepted)  # stored without effect, as on every node
    service.close()


@pytest.mark.slow
async def test_sealed_votes_are_checked_once(tmp_path: Path) -> None:
    lane = SecretCouncil("Ben", "Cyd", "Dov")
    ballot = lane.open({"rule": "majority-simple/1"})
    stolen = None
    for who in lane.people[:3]:
        cast = lane.vote(ballot, who, "yes")
        assert ballot.votes is not None
        stolen = ballot.votes.sealed[cast][1]
    assert stolen is not None
    copied = lane.hand_in(ballot, lane.people[3], stolen)
    lane.run(900)

    def start_service() -> CouncilService:
        service = CouncilService(Store(tmp_path / "db"), lambda: 0, bytes(32))
        service.load()
        return service

    service = start_service()
    await service.submit([wire(envelope) for envelope in lane.world.said])
    result = lane.result(ballot)
    assert service.get_council(lane.council.id).digest() == lane.council.digest()
    service.close()
    with (
        mock.patch.object(secret_votes, "verify_sealed_vote", side_effect=AssertionError),
        mock.patch.object(secret_votes, "verify_turn", side_effect=AssertionError),
    ):
        again = start_service()
        council = again.get_council(lane.council.id)
        assert council.digest() == lane.council.digest()
        assert lane.result(council.ballot_box.ballots[ballot.id]) == result
        assert council.ballot_box.checked.get(copied, False) is False
    again.close()
