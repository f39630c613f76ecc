"""A program that only knows `folkmoot/5` reads the logs of a council that moves to `folkmoot/6`, and of its parent."""

from pathlib import Path
from typing import Any

import pytest

from node.engine.serialization.log_export import LogHead, pack_log
from tests.support.councils.small_councils import Teller, World
from tests.support.federations.federations import (
    build_mandate,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)
from tests.support.nodes.homes import CommandResult
from tests.vectors.council_histories import charter_change, decide
from tests.vectors.share_rules import build_rekey

from .earlier_releases import WITHOUT_SUGGESTIONS, Installation, Releases

pytestmark = pytest.mark.long


def test_earlier_program_stops_at_the_new_rules_and_still_follows_from_above(
    tmp_path: Path, releases: Releases
) -> None:
    parent = found_parent(rules=["folkmoot/5"])
    child, people = found_test_commune("Mill", rules=["folkmoot/5"])
    seat = seat_council(parent, child, people)
    decide(child, people, charter_change(child, rules=["folkmoot/6"]))
    child.epoch()
    for who in people[:2]:
        child.move(who, {"kind": "hand-up", "parent": parent.council.id, "matter": "water", "handed": True})
    child.epoch()

    def decide_apart(effect: dict[str, Any]) -> None:
        """Let two of the three members ask for a change without knowing of each other, and tell the parent."""
        heads = tuple(child.council.heads())
        for who in people[:2]:
            child.insert(child.draft(who.device_seed(), "motion.move", {"effect": effect}, deps=heads))
        record = child.epoch()
        assert record is not None
        assert [one["kind"] for one in record.effects] == [effect["kind"]]
        known = parent.council.head.seats[seat].number
        deliver_epochs(parent, parent.founder.device_seed(), seat, epochs_from(child, known + 1))
        parent.epoch()

    decide_apart(build_mandate(child, parent, people[0]))
    assert people[0].device(5) in parent.council.head.members[seat].devices
    decide_apart(build_rekey(child, people[2]))
    decide_apart({"kind": "recall", "parent": parent.council.id, "person": people[0].key})
    assert people[0].device(5) not in parent.council.head.members[seat].devices
    fresh, replaced = Teller("new hall"), child.council.head.tellers_digest()
    decide_apart({"kind": "tellers", "profile": "1", "replaces": replaced, "tellers": [fresh.keys(child.council.id)]})
    child.tellers = (fresh,)
    decide_apart(build_mandate(child, parent, people[1]))
    assert people[1].device(5) in parent.council.head.members[seat].devices
    assert parent.council.head.seats[seat].number == child.council.head.number

    old = Installation(tmp_path / "home", "ben", releases.get(WITHOUT_SUGGESTIONS))

    def verify(world: World) -> CommandResult:
        head, file = LogHead(world.council.id, len(world.said), world.council.digest()), tmp_path / "council.log"
        file.write_bytes(b"".join(pack_log(head, ((envelope, ()) for envelope in world.said))))
        return old.moot("verify", str(file))

    above, below = verify(parent), verify(child)
    assert above.code == 0, above
    assert (below.code, "folkmoot/6" in below.out + below.err) == (1, True), below
