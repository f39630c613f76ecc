"""Tests of phones resubmitting what their owners signed after the backup from which the hall was restored."""

import re
from collections.abc import AsyncIterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.engine.councils.signed_again import load_signed_again
from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.support.councils.small_councils import Person, World, attachment, wire
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")


@pytest.fixture
async def hall(tmp_path: Path) -> AsyncIterator[PageClient]:
    """A hall that was restored from a backup, and so lacks every operation that the test writes."""
    world = World(named=True)
    world.admit(BEN, ADA)
    async with open_pages(tmp_path / "home", world) as made:
        made.node.store.save_fact(RESTORE_FACT, b"%d %d" % (world.clock, world.clock))
        world.insert(world.draft(world.teller.seed, "merge", {}))  # No phone has a copy of this operation.
        yield made


def write_lost_operation(
    hall: PageClient, who: Person, kind: str, body: dict[str, Any], *texts: str, needs: tuple[bytes, ...] = ()
) -> Envelope:
    hall.world.say(who, kind, body, needs, texts=texts)
    return hall.world.said[-1]


async def resubmit(hall: PageClient, who: Person, *signed: Envelope) -> list[dict[str, Any]]:
    status, answer = await hall.press(who, "/again", encode([wire(one) for one in signed]))
    assert status == 200, answer
    return answer


def replace_ids(value: Any, new_ids: Mapping[bytes, bytes]) -> Any:
    """Replace the ids in a field of an operation as the page's script does, keeping nested lists sorted.

    new_ids: the new id for each old one.
    """
    if isinstance(value, bytes):
        return new_ids.get(value, value)
    if isinstance(value, list):
        new = [replace_ids(one, new_ids) for one in value]
        return sorted(new) if new and isinstance(new[0], list) else new
    return value


async def sign_again(hall: PageClient, who: Person, old: Envelope, **changed: Any) -> tuple[int, bytes]:
    """Sign a lost operation again on the hall's current state, as a phone does; return the status and the new id.

    changed: fields of the new operation to override.
    """
    (state,) = await resubmit(hall, who, old)
    assert state["state"] == "sign"
    new_ids = {parse_operation_id(before): parse_operation_id(now) for before, now in state["named"].items()}
    heads = hall.node.service.get_heads(hall.world.council.id, list(new_ids.values()))
    operation = old.operation
    body = {name: replace_ids(value, new_ids) for name, value in operation.body.items()}
    fields = {"body": body, "contents": old.contents, **changed}
    new = Draft(
        operation.council, operation.author, heads.depth, heads.deps, operation.time, operation.kind, **fields
    ).signed(who.device_seed())
    status, _ = await hall.press(who, "/again/signed", encode([wire(old), wire(new)]))
    return status, new.operation.id


async def test_a_reply_finds_its_proposal_though_both_were_signed_again(hall: PageClient) -> None:
    text = write_lost_operation(hall, ADA, "proposal.open", {"title": 0, "text": 1}, "Bread", "Bake it on Friday.")
    reply = write_lost_operation(
        hall, BEN, "comment.write", {"on": text.operation.id, "text": 0}, "Yes!", needs=(text.operation.id,)
    )
    assert [one["state"] for one in await resubmit(hall, BEN, reply)] == ["later"]
    assert (await sign_again(hall, ADA, text, contents=(attachment("Cake"), attachment("Now"))))[0] == 403
    status, id = await sign_again(hall, ADA, text)
    assert status == 200
    assert "Bread" in await hall.page(BEN, "/proposals")
    assert (await sign_again(hall, BEN, reply))[0] == 200
    assert "Yes!" in await hall.page(ADA, f"/p/{format_operation_id(id)}")
    assert [one["state"] for one in (*await resubmit(hall, ADA, text), *await resubmit(hall, BEN, reply))] == [
        "here",
        "here",
    ]


async def test_answers_to_ideas_are_reordered_by_the_new_ids(hall: PageClient) -> None:
    until = hall.world.clock + 86_400_000
    ask = write_lost_operation(
        hall, ADA, "topic.ask", {"title": 0, "until": until}, "What do we do about the noise?"
    ).operation.id
    ideas = [
        write_lost_operation(hall, ADA, "topic.idea", {"ask": ask, "title": 0}, title, needs=(ask,))
        for title in "ABCDE"
    ]
    ids = sorted(envelope.operation.id for envelope in ideas)
    body = {"ask": ask, "marks": [[id, "no"] for id in ids]}
    mark = write_lost_operation(hall, BEN, "topic.mark", body, needs=(ask, *ids))
    question = next(envelope for envelope in hall.world.said if envelope.operation.id == ask)
    new = {}
    for envelope in (question, *ideas):
        status, new[envelope.operation.id] = await sign_again(hall, ADA, envelope)
        assert status == 200
    assert [new[id] for id in ids] != sorted(new[id] for id in ids), "the new ids have another order"
    assert (await sign_again(hall, BEN, mark))[0] == 200
    page = await hall.page(BEN, f"/ideas/{format_operation_id(new[ask])}")
    assert page.count("1 yes · 0 OK · 1 no") == len(ideas)


async def test_an_operation_that_depends_only_on_the_backup_is_accepted_unchanged(hall: PageClient) -> None:
    heads = tuple(hall.node.service.get_heads(hall.world.council.id).deps)
    hall.world.say(ADA, "book.gift", {}, deps=heads)
    envelope = hall.world.said[-1]
    assert [one["state"] for one in await resubmit(hall, ADA, envelope)] == ["here"]
    assert envelope.operation.id in hall.node.service.get_council(hall.world.council.id).dag


async def test_votes_and_past_questions_are_not_repeated(hall: PageClient) -> None:
    question = write_lost_operation(hall, ADA, "quick.ask", {"title": 0, "until": hall.world.clock + 60_000}, "Pizza?")
    hall.world.clock += 120_000
    gone = write_lost_operation(hall, ADA, "member.absent", {})
    assert [one["state"] for one in await resubmit(hall, ADA, question, gone)] == ["ended", "ended"]


async def test_members_repeat_only_what_they_signed(hall: PageClient) -> None:
    envelope = write_lost_operation(hall, ADA, "proposal.open", {"title": 0, "text": 1}, "Bread", "Bake it on Friday.")
    assert (await hall.press(BEN, "/again", encode([wire(envelope)])))[0] == 403
    for path, body in (("/again", encode({})), ("/again/signed", encode([wire(envelope)]))):
        assert (await hall.press(ADA, path, body))[0] == 400


async def test_nothing_is_repeated_in_a_hall_that_was_not_restored(hall: PageClient) -> None:
    hall.node.store.save_fact(RESTORE_FACT, None)
    envelope = write_lost_operation(hall, ADA, "proposal.open", {"title": 0, "text": 1}, "Bread", "Bake it on Friday.")
    assert [one["state"] for one in await resubmit(hall, ADA, envelope)] == ["ended"]


async def test_talks_suggestions_and_likes_are_signed_again_with_the_new_ids(hall: PageClient) -> None:
    text = write_lost_operation(hall, ADA, "proposal.open", {"title": 0, "text": 1}, "Bread", "Bake it on Friday.")
    on = text.operation.id
    suggestion = write_lost_operation(hall, BEN, "proposal.suggest", {"on": on, "text": 0}, "On Monday.", needs=(on,))
    on = suggestion.operation.id
    like = write_lost_operation(hall, ADA, "talk.like", {"on": on, "likes": True}, needs=(on,))
    talk = write_lost_operation(hall, BEN, "talk.open", {"title": 0}, "Yeast")
    signed = [await sign_again(hall, *lost) for lost in ((ADA, text), (BEN, suggestion), (ADA, like), (BEN, talk))]
    assert [status for status, _ in signed] == [200] * 4
    council, (new_text, new_suggestion, _, new_talk) = (
        hall.node.service.get_council(hall.world.council.id),
        (id for _, id in signed),
    )
    assert [one.id for one, _ in council.annotations.suggestions(new_text)] == [new_suggestion]
    assert council.annotations.likers(new_suggestion, council.head.members) == [council.id]
    assert list(council.talks.operations) == [new_talk]


async def test_an_operation_of_a_plugin_is_signed_again(hall: PageClient) -> None:
    body = {"variety": {"attachment": 0}, "until": 5}
    status, id = await sign_again(hall, BEN, write_lost_operation(hall, BEN, "org.example.seeds.offer", body, "Beans"))
    assert (status, id in hall.node.service.councils[hall.world.council.id]) == (200, True)


def sign_talk(hall: PageClient, dep: bytes, depth: int) -> Envelope:
    """Return the same operation of Ada's, at the position in the log that is given."""
    world = hall.world
    draft = Draft(
        world.council.id, ADA.device(), depth, (dep,), world.clock, "talk.open", {"title": 0}, (attachment("Yeast"),)
    )
    return draft.signed(ADA.device_seed())


async def test_two_windows_at_once_replace_an_operation_only_once(hall: PageClient) -> None:
    council = hall.node.service.get_council(hall.world.council.id)
    heads = hall.node.service.get_heads(council.id)
    old = sign_talk(hall, bytes(32), 99)
    copies = [sign_talk(hall, council.id, 1), sign_talk(hall, heads.deps[0], heads.depth)]
    async with trio.open_nursery() as nursery:
        for new in copies:
            nursery.start_soon(hall.press, ADA, "/again/signed", encode([wire(old), wire(new)]))
    assert sum(new.operation.id in council for new in copies) == 1


async def test_invented_losses_store_nothing_without_a_new_operation(hall: PageClient) -> None:
    council = hall.world.council.id
    heads = hall.node.service.get_heads(council)
    for new in (sign_talk(hall, heads.deps[0], heads.depth), sign_talk(hall, b"x" * 32, 50)):
        for depth in (97, 98, 99):
            await hall.press(ADA, "/again/signed", encode([wire(sign_talk(hall, bytes(32), depth)), wire(new)]))
    assert len(load_signed_again(hall.hall.service, council)) == 1


async def test_pages_tell_two_restores_of_one_backup_apart(hall: PageClient) -> None:
    now = hall.world.clock
    names = set()
    for restored_at in (now - 1000, now):
        hall.node.service.save_fact(RESTORE_FACT, b"%d %d" % (now - 2000, restored_at))
        names.update(re.findall(r'data-restored="([^"]+)"', await hall.page(ADA, "/proposals")))
    assert len(names) == 2
