"""Tests of a federation's member councils as the API and the command show them, including ineffective operations."""

from dataclasses import dataclass
from pathlib import Path

import pytest

from folkmoot.cli.actions.federation.seats import pick_child, show_seat, show_seats
from folkmoot.engine.context import Network
from folkmoot.engine.p2p.peer_connections import KnownPeer
from folkmoot.views.queries.federation.seats import build_seats, list_council_tree
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import forge_epoch, new_tellers
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation, seed
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    pack_seals,
    roll_bytes,
    seat_council,
    submit_application,
)
from tests.support.nodes.homes import open_service
from tests.unit.council.federation.test_seats import apply_after_recovery

NODE = seed("node", "mill 0")


@dataclass
class NetworkWithPrograms(Network):
    """A simulated network with nodes that run different programs.

    `programs` maps a node's key to the versions of the council's rules that its program supports.
    """

    programs: dict[bytes, tuple[str, ...]]

    def list_known_peers(self) -> list[KnownPeer]:
        return [KnownPeer(peer, (), "met", True, 0, None, rules) for peer, rules in self.programs.items()]


def build_seated_commune() -> tuple[World, World, list[Person], bytes]:
    parent, (child, people) = found_parent(), found_test_commune("mill")
    return parent, child, people, seat_council(parent, child, people)


def test_operations_carried_without_effect_are_shown_with_their_author(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    parent, child, _, seat_id = build_seated_commune()
    lie = forge_epoch(child, [{"kind": "part", "parent": parent.council.id}]).data
    deliver_epochs(parent, NODE, seat_id, [(lie, pack_seals(lie, Teller("a stranger")), None)])
    deliver_epochs(parent, VALLEY[1].device_seed(), seat_id, epochs_from(child, 1))
    deliver_epochs(parent, NODE, seat_id, [(lie, pack_seals(lie, child.teller), None)])
    forged = forge_epoch(child, [{"kind": "join", "parent": seed("elsewhere")}]).data
    deliver_epochs(parent, NODE, seat_id, [(forged, pack_seals(forged, child.teller), None)])
    with open_service(tmp_path, parent) as service:
        answer = build_seats(service, service.councils[parent.council.id])
    (shown_seat,) = answer.seats
    assert [refused.rule for refused in shown_seat.refused] == ["seat-stale", "seat-signatures"]
    assert [len(rival.digests) for rival in shown_seat.rivals] == [2]
    show_seats("The valley", answer)
    output = capsys.readouterr().out
    assert (
        "WARNING: someone has submitted decisions in its name that its counting computers did not sign, once. To see them: moot seat show bafyrei"
        in output
    )
    assert "WARNING: the counting computer there has signed 2 contradictory decisions." in output
    show_seat(shown_seat)
    output = capsys.readouterr().out
    assert "by a node of Mill Lane" in output
    assert "0 of the tellers that are known here signed the epoch, but the required number is 1." in output
    assert "the epoch is older than number" in output


def test_the_seat_list_asks_to_verify_a_replacement_of_tellers(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    parent, child, people, seat_id = build_seated_commune()
    before = roll_bytes(child.council)
    record = child.council.compose_replacement(new_tellers(child.council, Teller("hall")))
    assert not isinstance(record, Refusal)
    signed = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    assert isinstance(
        child.insert(build_epoch_operation(child.council, record, signed, people[0].device_seed())), InsertedOperation
    )
    deliver_epochs(parent, NODE, seat_id, [(record.data, pack_signatures(0, sorted(signed)), before)])
    with open_service(tmp_path, parent) as service:
        answer = build_seats(service, service.councils[parent.council.id])
    assert answer.seats[0].replaced == [record.digest.hex()]
    show_seats("The valley", answer)
    assert "new counting computers sign for it" in capsys.readouterr().out
    (tmp_path / "mill").mkdir()
    with open_service(tmp_path / "mill", parent, child) as service:
        own = build_seats(service, service.councils[child.council.id])
    assert own.parents[0].unbelieved
    show_seats("Mill", own)
    assert f"Ask the members there to type: moot seat believe {own.council[:15]}" in capsys.readouterr().out


def test_an_applicant_councils_replacement_of_tellers_is_reported(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    parent, _, asked, record = apply_after_recovery()
    with open_service(tmp_path, parent) as service:
        answer = build_seats(service, service.councils[parent.council.id])
    assert answer.applications[0].replaced == [record.digest.hex()]
    show_seats("The valley", answer)
    assert "If its members confirm it: moot seat believe bafyrei" in capsys.readouterr().out
    assert pick_child(answer, "mill") == (format_operation_id(asked), answer.applications[0])


def test_a_delegate_has_the_name_used_in_her_own_council(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    parent, child, people, seat_id = build_seated_commune()
    decide(child, people, build_mandate(child, parent, people[1], people[2]))
    deliver_epochs(parent, NODE, seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1))
    assert parent.epoch() is not None
    with open_service(tmp_path, parent, child) as service:
        service.set_petname(people[1].key, "Ben")
        service.set_petname(people[2].key, "Cyd")
        answer = build_seats(service, service.councils[parent.council.id])
        own = build_seats(service, service.councils[child.council.id])
    assert answer.seats[0].delegates == ["Ben", "Cyd"]
    assert (own.parents[0].behind, own.parents[0].seat) == (0, answer.seats[0].seat)
    show_seats("The valley", answer)
    output = capsys.readouterr().out
    assert "represented by Ben until" in output
    assert "4 people are members" in output
    assert "these people are no longer needed here" in output


def test_council_tree_is_finite_despite_a_cycle_of_seats(tmp_path: Path) -> None:
    parent, child, people, _ = build_seated_commune()
    other, _ = found_test_commune("barn")
    with open_service(tmp_path, parent, child, other) as service:
        top, alone = sorted(list_council_tree(service), key=lambda line: -len(line.seats))
        assert [line.council for line in top.seats] == [
            build_seats(service, service.councils[child.council.id]).council
        ]
        assert (top.people, top.members, alone.people, alone.seats) == (7, 4, 3, [])
    # The federation now also gets a seat in the commune, which makes a cycle.
    decide(parent, VALLEY, {"kind": "join", "parent": child.council.id})
    asked = submit_application(child, people[0], parent)
    assert decide(child, people, {"kind": "seat", "application": asked}, asked)["kind"] == "seat"
    (tmp_path / "ring").mkdir()
    with open_service(tmp_path / "ring", parent, child) as service:
        (first,) = list_council_tree(service)
        assert first.seats[0].seats[0].council == first.council
        assert first.seats[0].seats[0].seats == []


def test_outdated_programs_are_reported_before_a_seat_is_granted(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    parent, (child, people) = found_parent(rules=["folkmoot/2"]), found_test_commune("mill")
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    submit_application(parent, parent.founder, child)
    hall, laptop, other = child.teller.node, people[0].node, seed("node", "elsewhere")
    old, new = ("folkmoot/1",), ("folkmoot/1", "folkmoot/2")
    with open_service(tmp_path, parent) as service:

        def lacks(**met: tuple[str, ...]) -> list[str] | None:
            programs = {{"hall": hall, "laptop": laptop, "other": other}[who]: rules for who, rules in met.items()}
            answer = build_seats(service, service.councils[parent.council.id], NetworkWithPrograms(programs))
            show_seats("The valley", answer)
            return answer.applications[0].lacks

        assert lacks(other=new) is None, "nobody of theirs was met"
        assert "too old" not in capsys.readouterr().out
        assert lacks(hall=old) == ["folkmoot/2"]
        assert (
            "Mill Lane uses a version of Folkmoot that is too old for the rules here (folkmoot/2)"
            in capsys.readouterr().out
        )
        assert lacks(hall=new) == []
        assert lacks(hall=old, laptop=new) == [], "one of them is enough to follow"
