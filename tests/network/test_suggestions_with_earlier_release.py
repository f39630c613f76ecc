"""A node that knows no suggestions, likes or talks, or no anchors or passes, between two current nodes."""

import signal
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from protocol.ids import format_node_key, format_operation_id
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.harness.repetitions import repetitions
from tests.support.nodes.node_processes import NodeProcess
from tests.warm_moot import PreloadedMoot

from .councils import HALL, all_envelopes, keys_of, make_people
from .earlier_releases import WITHOUT_DOOR, WITHOUT_SUGGESTIONS, Releases, wait_for_agreement

pytestmark = [pytest.mark.slow, pytest.mark.long]

ADA, BEN = make_people(2)


@pytest.fixture(
    params=repetitions([(WITHOUT_SUGGESTIONS, "folkmoot/5"), (WITHOUT_DOOR, "folkmoot/6")], quick=0, long=1),
    ids=["5", "6"],
)
def nodes(
    tmp_path: Path, request: pytest.FixtureRequest, releases: Releases, real_time_moot: PreloadedMoot
) -> Iterator[tuple[World, NodeProcess, NodeProcess, NodeProcess]]:
    """A council, and the nodes of its teller, which has the earlier program, of Ada and of Ben. None has started."""
    release, rules = request.param
    world = World(founder=ADA, charter=small_charter(rules=[rules]))
    world.admit(BEN, ADA)
    old, ada, ben = made = [NodeProcess(tmp_path / str(n), keys_of(who)) for n, who in enumerate((HALL, ADA, BEN))]
    old.program = releases.get(release)
    ada.warm = ben.warm = real_time_moot
    for node in made:
        node.hold(all_envelopes(world))
    yield world, old, ada, ben
    for node in made:
        node.end(signal.SIGKILL)


def start(node: NodeProcess, teller: NodeProcess | None = None) -> None:
    """Start a node that knows no address but that of the `teller`."""
    peers = [f"{teller.ask('GET', '/v1/node')['addresses'][0]}/p2p/{format_node_key(HALL.node)}"] if teller else []
    node.settle("/ip4/127.0.0.1/tcp/0", peers)
    node.begin()
    node.ready()


def test_earlier_node_passes_on_suggestions_likes_and_talks_and_keeps_the_same_state(
    nodes: tuple[World, NodeProcess, NodeProcess, NodeProcess],
) -> None:
    world, old, ada, ben = nodes
    id, first = world.council.id, world.council.head.number
    path = f"/v1/councils/{format_operation_id(id)}"

    def say(
        who: Person, kind: str, body: dict[str, Any], *texts: str, on: bytes = id, node: NodeProcess = ada
    ) -> bytes:
        return node.say(who, id, kind, body, texts, [format_operation_id(on)])

    def read(node: NodeProcess, address: str) -> Any:
        return node.ask("GET", f"{path}/{address}")

    start(old)
    start(ada, old)
    heating = say(ADA, "proposal.open", {"title": 0, "text": 1}, "Heating", "One stove.")
    say(ADA, "talk.draft", {"on": heating, "draft": True}, on=heating)
    kept, withdrawn, insult = (
        say(BEN, "proposal.suggest", {"on": heating, "text": 0}, text, on=heating)
        for text in ("Two stoves.", "No stove.", "Ada can freeze.")
    )
    slugs, regretted, gossip = (say(BEN, "talk.open", {"title": 0}, title) for title in ("Slugs", "Oops", "About Ada"))
    comments = [say(ADA, "comment.write", {"on": on, "text": 0}, "Well said.", on=on) for on in (kept, slugs)]
    about = {"council": bytes(32), "on": bytes(32)}
    anchor = say(ADA, "talk.about", about)
    argument = say(ADA, "comment.write", {"on": anchor, "text": 0}, "The weir.", on=anchor)
    opening = {"title": 0, "names": 1, "until": world.clock}
    totals = {"round": 1, "figures": [[1, 1]]}
    plan = say(ADA, "plan.open", opening, "Harvest", "Wheat")
    say(BEN, "plan.say", {"plan": plan, "at": world.clock, **totals}, on=plan)
    say(ADA, "plan.again", {"plan": plan, "round": 2, "until": world.clock}, on=plan)
    say(ADA, "plan.pass", {"origin": "above", "state": "open", "people": 1, **opening, **totals}, "Harvest", "Wheat")
    for on in (kept, *comments):
        say(ADA, "talk.like", {"on": on, "likes": True}, on=on)
    for on in (insult, gossip):
        say(ADA, "talk.hide", {"on": on, "hidden": True, "reason": 0}, "Rude.", on=on)
    wait_for_agreement(world, first, old, ada)

    # Only the earlier node accepts these, since it cannot tell that they are malformed.
    malformed = [
        say(BEN, kind, body, "Broken", on=heating, node=old)
        for kind, body in (
            ("proposal.suggest", {"on": heating, "text": 5}),
            ("proposal.suggest", {"on": slugs, "text": 0}),
            ("talk.like", {"on": heating, "likes": True}),
            ("talk.like", {"on": [1], "likes": "yes"}),
            ("talk.draft", {"on": heating, "draft": False}),
            ("talk.pass", {**about, "source": argument, "text": 0}),
            ("talk.open", {"title": 0, "more": 1}),
        )
    ]
    wait_for_agreement(world, first, old, ada)
    for on in malformed:
        say(ADA, "comment.write", {"on": on, "text": 0}, "What is this?", on=on)
    erased = [withdrawn, regretted, malformed[0], insult, gossip, malformed[-1]]
    for on in erased[:3]:
        say(BEN, "talk.erase", {"operation": on, "attachments": [0]}, on=on)
    for epoch, on in enumerate(erased[3:], start=first + 1):
        motion = say(ADA, "motion.move", {"effect": {"kind": "erase", "operation": on, "attachment": 0}}, on=on)
        say(BEN, "motion.assent", {"motion": motion}, on=motion)
        operations = wait_for_agreement(world, epoch, old, ada)

    assert ada.end(signal.SIGTERM) == 0
    start(ben, old)
    assert wait_for_agreement(world, epoch, old, ben) == operations
    for node in (old, ben):
        for on, state in (*((on, "erased") for on in erased), (kept, "here"), (slugs, "here")):
            (content,) = read(node, f"operations/{format_operation_id(on)}")["contents"]
            assert content["state"] == state
    (version,) = read(old, f"proposals/{format_operation_id(heating)}")["versions"]
    assert version["text"] == "One stove."
    suggestions = {
        one["suggestion"]: one for one in read(ben, f"proposals/{format_operation_id(heating)}")["suggestions"]
    }
    assert suggestions[format_operation_id(kept)]["text"] == "Two stoves."
    assert suggestions[format_operation_id(kept)]["likes"] == [format_operation_id(id)]
    assert suggestions.keys() == {format_operation_id(kept)}
