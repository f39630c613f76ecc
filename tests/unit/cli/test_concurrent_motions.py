"""Tests with `moot`: two people make the same motion before they receive each other's."""

import threading
from pathlib import Path

import pytest

from folkmoot.client import Client
from folkmoot.views.schemas import Accepted, AwayAsked, MotionAnswer, NodeAnswer
from folkmoot_protocol.council.charter import NEWEST_RULES
from tests.support.nodes.homes import PATIENCE, two_members


@pytest.mark.long
@pytest.mark.slow
@pytest.mark.parametrize(("rules", "listed"), [("folkmoot/5", 2), (NEWEST_RULES, 1)])
def test_same_motion_of_two_members_is_decided_while_one_waits(tmp_path: Path, rules: str, listed: int) -> None:
    """Under older rules, the waiting command assents to the other motion. Under newer ones, they are twins."""
    with two_members(tmp_path, "--min", "2", "--rules", rules) as (ana, ben):
        ana_client, ben_client = ana.client(), ben.client()
        council = ana_client.get("/v1/node", NodeAnswer).councils[0].council
        for one, other in ((ana_client, ben_client), (ben_client, ana_client)):
            one.put(f"/v1/peers/{other.get('/v1/node', NodeAnswer).peer}/away", AwayAsked(), Accepted)
        args = ("committee", "form", "Roads", "ana", "ben", "--remit", "Repairs of the lane.")
        ana.sign(*args)

        def list_motions(client: Client) -> list[MotionAnswer]:
            motions = client.get(f"/v1/councils/{council}/motions", list[MotionAnswer])
            return [motion for motion in motions if motion.kind == "form"]

        def reconnect() -> None:
            """Reconnect the two nodes once both members have made the motion."""
            ben_client.wait(council, lambda: list_motions(ben_client) or None, float(PATIENCE))
            for one, other in ((ana_client, ben_client), (ben_client, ana_client)):
                one.delete(f"/v1/peers/{other.get('/v1/node', NodeAnswer).peer}/away", Accepted)

        reconnecting = threading.Thread(target=reconnect)
        reconnecting.start()
        done = ben.sign(*args, "--wait", "--seconds", PATIENCE, "--json").json
        reconnecting.join()
        assert done["state"] == "effective"
        assert len({motion.mover.name for motion in list_motions(ben_client)}) == listed
