"""Tests: once a council has decided to join a federation, its node submits the application by itself."""

from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.federation.seat_applications import SeatApplicationExchange, build_application, verify_application
from folkmoot.engine.serialization.seat_application import pack_application, read_application
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.seats import build_seats
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Teller, seed
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    submit_application,
)
from tests.support.federations.seat_applicants import (
    ABOVE,
    ELSEWHERE,
    build_applicant,
    create_service,
    fail_to_send,
    submit_logs,
)

pytestmark = pytest.mark.trio


async def test_application_is_submitted_once_there_is_a_delegate(tmp_path: Path) -> None:
    parent, child, people = build_applicant()
    below = await create_service(tmp_path / "below.db", child.teller, child)
    above = await create_service(tmp_path / "above.db", ABOVE, parent)
    receiver = SeatApplicationExchange(above, fail_to_send, set, trio.Event, 60)
    sent: list[bytes] = []

    async def send(peer: bytes, council: bytes, paper: bytes) -> bool:
        sent.append(peer)
        return receiver.receive_application(council, paper, child.teller.node) is None

    async with trio.open_nursery() as nursery:
        nursery.start_soon(SeatApplicationExchange(below, send, lambda: {ABOVE.node, ELSEWHERE}, trio.Event, 3600).run)
        await trio.testing.wait_all_tasks_blocked()
        assert sent == [], "nobody would speak for it"
        decide(child, people, build_mandate(child, parent, people[1]))
        await submit_logs(below, child)
        await trio.testing.wait_all_tasks_blocked()
        assert sent == [ABOVE.node]
        nursery.cancel_scope.cancel()
    council = above.get_council(parent.council.id)
    (application,) = above.seat_applications.list_waiting(council)
    assert (application.link.council, application.link.people, application.name) == (child.council.id, 3, "Mill Lane")
    (turn,) = (
        item
        for item in list_inbox_items(above, council, council.membership_of(parent.council.id))
        if item.kind == "seat"
    )
    assert (turn.id, turn.words) == (format_operation_id(child.council.id), "Mill Lane")
    (shown,) = build_seats(above, council).arrived
    assert (shown.name, shown.people) == ("Mill Lane", 3)
    # Once a member adds the application to the log, the node no longer lists it separately.
    submit_application(parent, VALLEY[0], child)
    await submit_logs(above, parent)
    assert above.seat_applications.list_waiting(council) == []


async def test_application_needs_a_decision_to_join_and_a_sender_from_the_council(tmp_path: Path) -> None:
    parent, child, people = build_applicant()
    below = await create_service(tmp_path / "below.db", child.teller, child)
    above = await create_service(tmp_path / "above.db", ABOVE, parent)
    papers: list[bytes] = []

    async def send(peer: bytes, council: bytes, paper: bytes) -> bool:
        papers.append(paper)
        return True

    decide(child, people, build_mandate(child, parent, people[1]))
    await submit_logs(below, child)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(SeatApplicationExchange(below, send, lambda: {ABOVE.node}, trio.Event, 3600).run)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    (paper,), node = papers, child.teller.node
    receive = SeatApplicationExchange(above, send, set, trio.Event, 60).receive_application

    def get_refusal_rule(council: bytes, paper: bytes, peer: bytes) -> str:
        refused = receive(council, paper, peer)
        return "" if refused is None else refused.rule

    assert read_application(paper).founding
    assert get_refusal_rule(child.council.id, paper, node) == "closed", "that council is not here"
    assert get_refusal_rule(parent.council.id, paper, ELSEWHERE) == "seat-node"
    assert get_refusal_rule(parent.council.id, paper[:-1], node) == "application"
    assert above.seat_applications.list_waiting(above.get_council(parent.council.id)) == []
    other = await create_service(tmp_path / "other.db", Teller("region 0"), region := found_parent(name="The region"))
    refused = SeatApplicationExchange(other, fail_to_send, set, trio.Event, 60).receive_application(
        region.council.id, paper, node
    )
    assert refused is not None
    assert refused.rule == "seat-early"


async def test_a_council_that_left_needs_a_new_application_to_return(tmp_path: Path) -> None:
    parent, child, people = build_applicant()
    decide(child, people, build_mandate(child, parent, people[1]))
    above = await create_service(tmp_path / "above.db", ABOVE, parent, child)
    council = above.get_council(parent.council.id)
    papers: list[bytes] = []

    async def send(peer: bytes, council: bytes, paper: bytes) -> bool:
        papers.append(paper)
        return True

    def is_due() -> bool:
        below = SeatApplicationExchange(mill_service, send, lambda: {ABOVE.node}, trio.Event, 3600)
        return (mill_service.get_council(child.council.id), parent.council.id) in below._list_due()

    mill_service = await create_service(tmp_path / "below.db", child.teller, child, parent)
    assert is_due()
    first_paper = pack_application(build_application(mill_service, mill_service.get_council(child.council.id)))
    above.seat_applications.add(parent.council.id, verify_application(above, council, first_paper))
    assert len(above.seat_applications.list_waiting(council)) == 1
    asked = submit_application(parent, VALLEY[0], child)
    decide(parent, VALLEY, {"kind": "seat", "application": asked}, asked)
    link_count = len(child.council.branch.links)
    decide(child, people, {"kind": "part", "parent": parent.council.id})
    deliver_epochs(parent, seed("node", child.teller.name), asked, epochs_from(child)[link_count - 1 :])
    assert parent.epoch() is not None
    for service in (above, mill_service):
        await submit_logs(service, parent, child)
    assert above.seat_applications.list_waiting(council) == []
    assert not is_due()
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    decide(child, people, build_mandate(child, parent, people[2]))
    await submit_logs(mill_service, child)
    assert is_due()
    second_paper = pack_application(build_application(mill_service, mill_service.get_council(child.council.id)))
    above.seat_applications.add(parent.council.id, verify_application(above, council, second_paper))
    assert len(above.seat_applications.list_waiting(council)) == 1
