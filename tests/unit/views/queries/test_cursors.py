"""Tests of cursors: a client that resumes gets each event once, in order of arrival, or learns that it cannot."""

import json
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from random import Random

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.cursors import Place, format_cursor, parse_cursor
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused, StoreFailed
from folkmoot.views.queries.event_stream import LIVE_EVENTS, EventPosition, stream_events
from folkmoot.views.queries.operations import build_operation_answer, list_arrived_ids, list_operation_ids
from folkmoot_protocol.codec import MAX_DEPTH
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import Person, World
from tests.vectors.make import FOLDER

pytestmark = pytest.mark.trio
ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
Start = Callable[[str], CouncilService]


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Start]:
    """A function that starts a service with the database of a given name."""
    with ExitStack() as stack:

        def start(name: str) -> CouncilService:
            service = CouncilService(stack.enter_context(closing(Store(tmp_path / name))), lambda: 0, bytes(32))
            service.load()
            return service

        yield start


async def submit(service: CouncilService, *envelopes: Envelope) -> None:
    for envelope in envelopes:
        await service.submit([envelope.encode()])


def read(service: CouncilService, cursor: str, council: bytes | None = None) -> list[tuple[str, object, str]]:
    """Return the events after a cursor, as their name, the operation's id or the epoch's number, and their cursor."""
    return [
        (str(message.event), data.get("operation", data.get("number")), str(message.id))
        for message in EventPosition(service, council, cursor).read_messages()
        for data in [json.loads(str(message.data))]
    ]


def get_rule(service: CouncilService, cursor: str, council: bytes | None = None) -> str:
    with pytest.raises((Refused, Malformed)) as error:
        read(service, cursor, council)
    return error.value.rule


async def test_resuming_after_any_event_gives_the_rest_also_after_a_restart(start: Start) -> None:
    mill, barn = World(), World(founder=CLEO)
    mill.admit(BEN, ADA)
    proposal = mill.proposal(BEN)
    mill.say(BEN, "talk.erase", {"operation": proposal, "attachments": [1]}, (proposal,))
    mill.say(ADA, "member.absent", {})
    mill.epoch()
    barn.proposal(CLEO)
    service = start("db")
    await submit(service, *mill.said, *barn.said)
    events = read(service, "start")
    ids = [format_operation_id(envelope.operation.id) for envelope in (*mill.said, *barn.said)]
    assert [what for name, what, _ in events if name == "operation"] == ids
    assert [what for name, what, _ in events if name == "epoch"] == [1, 2]
    restarted = start("db")
    for index, (_, _, cursor) in enumerate(events):
        assert read(restarted, cursor) == events[index + 1 :]
    assert read(restarted, "now") == []


@pytest.mark.slow
async def test_replay_has_each_ballot_event_once(start: Start) -> None:
    steps = json.loads((FOLDER / "council-ballots.json").read_text())["steps"]
    service, live = start("db"), list[tuple[str, object, str]]()
    for step in steps:
        await service.submit([bytes.fromhex(step["envelope"])])
        live += read(service, live[-1][2] if live else "start")
    assert read(start("db"), "start") == live
    (council,) = service.councils.values()
    ballots = council.ballot_box.ballots.values()
    assert any(ballot.certificates for ballot in ballots)
    assert [name for name, _, _ in live].count("ballot") == sum(1 + bool(ballot.certificates) for ballot in ballots)


async def test_epoch_events_say_that_a_program_was_added(start: Start) -> None:
    steps, service = json.loads((FOLDER / "council-programs.json").read_text())["steps"], start("db")
    await service.submit([bytes.fromhex(step["envelope"]) for step in steps])
    epochs = [one for one in EventPosition(service, None, "start").read_messages() if one.event == "epoch"]
    effects = [effect for epoch in epochs for effect in json.loads(str(epoch.data))["effects"]]
    words = next(effect["words"] for effect in effects if effect["kind"] == "enrol-program")
    assert words.endswith(" let a program write in their name")


async def test_late_and_waiting_operations_come_after_the_cursor(start: Start) -> None:
    world, service = World(), start("db")
    for title in ("One", "Two", "Three"):
        world.proposal(ADA, title)
    await submit(service, *world.said)
    late = world.say(ADA, "proposal.open", {"title": 0, "text": 1}, texts=("Late", "."), deps=(world.council.id,))
    child = world.say(ADA, "comment.write", {"on": late, "text": 0}, texts=("Yes",), deps=(late,))
    await submit(service, world.said[-1])
    cursor = read(service, "start")[-1][2]
    await submit(service, world.said[-2])
    assert [what for _, what, _ in read(service, cursor)] == [format_operation_id(late), format_operation_id(child)]
    council = service.get_council(world.council.id)
    count = parse_cursor(cursor, [council])[council.id].operations
    assert list(list_arrived_ids(service, council, "comment.write", count)) == [[child]]


async def test_the_deepest_operation_hides_no_others_from_a_list(start: Start) -> None:
    world, service = World(), start("db")
    proposal = world.proposal(ADA, "A bench")
    beds: object = 0
    for _ in range(MAX_DEPTH - 2):  # The header and the body are levels too.
        beds = [beds]
    layout = world.say(ADA, "org.example.garden.layout", {"beds": beds})
    await submit(service, *world.said)
    council = service.get_council(world.council.id)
    assert list(list_arrived_ids(service, council, "proposal.open", 0)) == [[proposal]]
    assert list(list_operation_ids(service, council, "org.example.garden.layout", None)) == [[layout]]


@pytest.mark.parametrize("first", [b"\x82", b"\x9f"], ids=["another value", "no value"])
async def test_a_list_is_refused_if_an_operation_cannot_be_read(start: Start, tmp_path: Path, first: bytes) -> None:
    world, service = World(), start("db")
    world.proposal(ADA, "A bench")
    await submit(service, *world.said)
    with closing(sqlite3.connect(tmp_path / "db")) as database, database:
        row, raw = database.execute("select row, raw from operations order by row").fetchone()
        database.execute("update operations set raw = ? where row = ?", (first + raw[1:], row))
    with pytest.raises(Refused, match="moot repair"):
        list(list_arrived_ids(service, service.get_council(world.council.id), "proposal.open", 0))


async def test_cursor_is_invalid_unless_the_log_begins_with_the_same_operations(start: Start) -> None:
    """The other logs are shorter, or as long or longer with the same operation at the cursor's position."""
    world = World()
    for text in "abcd":
        world.say(ADA, "proposal.open", {"title": 0, "text": 1}, texts=(text, text), deps=(world.council.id,))
    founding, a, b, c, d = world.said
    original = start("original")
    await submit(original, founding, a, b)
    cursor = read(original, "start")[-1][2]
    for name, log in {"empty": [], "older": [founding, a], "grown": [founding, c, b, a, d]}.items():
        await submit(service := start(name), *log)
        assert get_rule(service, cursor) == "cursor-invalid", name
    await submit(same := start("same"), founding, a, b, c)
    assert [what for _, what, _ in read(same, cursor)] == [format_operation_id(c.operation.id)]
    other = World(founder=BEN)
    await submit(same, *other.said)
    assert get_rule(same, cursor, other.council.id) == "cursor-invalid"


@pytest.mark.slow
async def test_cursors_cover_the_whole_of_a_long_log() -> None:
    def build(first: str) -> World:
        world = World()
        world.say(ADA, "org.example.note", {"text": first}, deps=(world.council.id,))
        for _ in range(260):
            world.say(ADA, "org.example.note", {}, deps=(world.council.id,))
        return world

    ours, twin, other = build("a").council, build("a").council, build("b").council
    for count in (262, 2, 257, 255, 256):
        cursor = format_cursor(ours, Place(count))
        assert parse_cursor(cursor, [twin]) == {twin.id: Place(count)}
        assert cursor != format_cursor(other, Place(count))


async def test_changed_cursors_are_refused_or_name_the_same_place(start: Start) -> None:
    world, service, chance = World(), start("db"), Random(1)
    world.proposal(ADA)
    await submit(service, *world.said)
    cursor = read(service, "start")[-1][2]
    assert get_rule(service, f"{cursor}.{cursor}") == "cursor-invalid"
    for _ in range(300):
        place = chance.randrange(len(cursor))
        changed = cursor[:place] + chance.choice(["", "-", ".", "7", "f", "٣", "\n", "9" * 5000]) + cursor[place + 1 :]
        assert changed == cursor or get_rule(service, changed) in ("cursor", "cursor-invalid")


async def test_operation_that_was_not_saved_gets_no_cursor(start: Start, tmp_path: Path) -> None:
    world, service = World(), start("db")
    await submit(service, *world.said)
    cursor = read(service, "start")[-1][2]
    world.proposal(ADA)
    (tmp_path / "db").rename(tmp_path / "moved")
    with pytest.raises(StoreFailed):
        await submit(service, world.said[-1])
    with pytest.raises(StoreFailed):
        read(service, cursor)
    (tmp_path / "moved").rename(tmp_path / "db")
    assert read(start("db"), cursor) == []


@pytest.mark.parametrize(("cursor", "expected"), [("now", None), (None, "missed")])
async def test_switching_branch_ends_or_marks_a_stream(start: Start, cursor: str | None, expected: str | None) -> None:
    ours, theirs, service = World(), World(), start("db")
    ours.admit(BEN, ADA)
    theirs.admit(CLEO, ADA)
    await submit(service, *ours.said, *theirs.said)
    position = EventPosition(service, ours.council.id, cursor)
    events = stream_events(service, service.subscribe(ours.council.id, LIVE_EVENTS), position)
    ready = await anext(events)
    service.switch_branch(ours.council.id, theirs.council.head.digest)
    message = await anext(events, None)
    await events.aclose()
    assert (message and message.event) == expected
    assert get_rule(service, str(ready.id)) == "cursor-invalid"


async def test_fields_have_ids_keys_and_texts_as_the_rest_of_the_api(start: Start) -> None:
    world, service = World(), start("db")
    request = world.admit(BEN, ADA)
    motion = world.said[-2].operation.id
    proposal = world.proposal(BEN, "A bench", "Of larch.")
    comment = world.say(ADA, "comment.write", {"on": proposal, "text": 0}, texts=("Yes",))
    world.say(BEN, "talk.erase", {"operation": proposal, "attachments": [1]}, (proposal,))
    body = {"on": proposal, "names": [{"attachment": 0}, {"attachment": 0}, {"attachment": [{}]}], "grams": 0}
    own = world.say(ADA, "org.example.seeds.offer", body, texts=("Beans",))
    await submit(service, *world.said)

    def get_fields(id: bytes) -> dict[str, object]:
        answer = build_operation_answer(service, service.get_council(world.council.id), id)
        assert answer is not None
        return answer.fields

    assert get_fields(comment) == {"on": format_operation_id(proposal), "text": "Yes"}
    assert get_fields(own) == {"on": format_operation_id(proposal), "names": ["Beans", None, [None]], "grams": 0}
    assert get_fields(proposal) == {"title": "A bench", "text": None}
    assert get_fields(motion) == {"effect": {"kind": "admit", "request": format_operation_id(request)}}
    assert get_fields(request)["person"] == format_did_key(BEN.key)
    assert get_fields(request)["node"] == format_node_key(BEN.node)
