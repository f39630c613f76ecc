"""Tests: suggestions and copies in the accounts are erased with their original in any order, and no adopted text is."""

import pytest

from folkmoot_protocol.council.batch_insert import insert_simple_operations
from folkmoot_protocol.council.operation_outcomes import AttachmentsErased
from tests.attacks.councils import copy_council, leave
from tests.support.councils.arrival_orders import check_arrival_orders
from tests.support.councils.restored_accounts import (
    ADA,
    BEN,
    CYD,
    DEBT,
    OLDER_RULES,
    PEOPLE,
    TWIN_RULES,
    adopt,
    bring_back,
    find_envelope,
    found_council,
    lose_a_day,
    record,
    sign_again,
)
from tests.support.councils.small_councils import attachment
from tests.support.federations.federations import decide
from tests.support.federations.passed_arguments import erase_text


def list_deletions(world):
    """Return what a node is told to delete while it gets the log, as `(operation, index)`."""
    council = copy_council(world, world.said[:1])
    deleted = set()
    for envelope in world.said[1:]:
        if not insert_simple_operations(council, [envelope.operation]):
            events = [one for one in council.insert(envelope).events if isinstance(one, AttachmentsErased)]
            deleted |= {(event.operation, index) for event in events for index in event.indices}
    assert deleted == {(id, index) for id in council.dag.ids for index in council.erased(id)}
    return deleted


def erase(world, operation, index, *, by_motion=False):
    if by_motion:
        decide(world, PEOPLE, {"kind": "erase", "operation": operation, "attachment": index}, operation)
    else:
        world.say(ADA, "talk.erase", {"operation": operation, "attachments": [index]}, (operation,))


def suggest(world, version):
    body = {"on": version, "text": 0, "title": 1, "note": 2}
    return world.say(BEN, "proposal.suggest", body, (version,), texts=("Words", "Title", "Reason"))


def repeat_attachment(world, who, kind, body, content):
    envelope = world.draft(who.device_seed(), kind, body, (body["on"],), contents=(content,))
    world.insert(envelope)
    assert envelope.operation.id not in world.council.without_effect
    return envelope.operation.id


@pytest.mark.parametrize("by_motion", [False, True])
def test_earlier_and_later_suggestions_lose_all_but_their_note(by_motion):
    world = found_council()
    version = world.proposal(ADA)
    early = suggest(world, version)
    erase(world, version, 0)
    assert list_deletions(world) == {(version, 0)}, "only the title is erased"
    erase(world, version, 1, by_motion=by_motion)
    late = suggest(world, version)
    assert list_deletions(world) == {(id, index) for id in (version, early, late) for index in (0, 1)}
    assert {event.operation for event in world.council.fold.list_derived_erasures()} == {early, late}
    assert [id for id, _ in world.council.data()["talk"]["erasures"]] == [version], "this is in the state's digest"
    assert not check_arrival_orders(world.said)


def test_suggestions_for_an_adopted_text_stay_until_that_is_replaced():
    world = found_council()
    first = world.proposal(ADA)
    adopt(world, first)
    suggestion = suggest(world, first)
    erase(world, first, 1)
    assert not list_deletions(world)
    ids = {"proposal": first, "replaces": first}
    second = world.say(BEN, "proposal.amend", {**ids, "text": 0}, (first,), texts=("Other words",))
    decide(world, PEOPLE, {"kind": "adopt", "version": second, **ids}, second)
    assert list_deletions(world) == {(first, 1), (suggestion, 0), (suggestion, 1)}


@pytest.mark.parametrize(("rules", "by_motion"), [(TWIN_RULES, False), (OLDER_RULES, True)])
@pytest.mark.parametrize("is_late", [False, True])
def test_the_original_of_an_entry_loses_the_text_that_was_erased_from_its_copy(rules, by_motion, is_late):
    world = found_council(rules)
    lost = lose_a_day(world)
    original = record(lost, ADA, *DEBT, text="Nursing")
    copy = sign_again(world, lost, original, ADA)
    if not is_late:
        bring_back(world, lost)
    erase(world, copy, 0, by_motion=by_motion)
    bring_back(world, lost)
    (accounts,) = world.council.fold.bulk_subjects
    assert accounts.count_operations() == 2, "a late copy changes this, so that phones are told of it"
    assert list_deletions(world) == {(original, 0), (copy, 0)}
    assert {event.operation for event in world.council.fold.list_derived_erasures()} == {original, copy}
    assert not check_arrival_orders(world.said)


def test_a_receipt_is_erased_with_its_copies_but_not_by_another_member():
    world = found_council()
    entry = record(world, ADA, *DEBT)
    body = {"on": entry, "files": [0]}
    photo = attachment("A receipt")
    first, second, bens = (repeat_attachment(world, who, "book.receipt", body, photo) for who in (ADA, ADA, BEN))
    erase_text(world, BEN, bens)
    erase(world, first, 5)
    assert world.council.erased(second) == set()
    erase(world, first, 0)
    assert [world.council.erased(id) for id in (second, entry)] == [{0}, set()]


@pytest.mark.parametrize(("kind", "fields"), [("comment.write", {"text": 0}), ("book.receipt", {"files": [0]})])
def test_erasing_a_copy_with_the_same_salt_leaves_the_adopted_text(kind, fields):
    world = found_council()
    version = world.proposal(ADA, "Loans", "The treasurer pays back what she has borrowed.")
    adopt(world, version)
    body = {"on": record(world, ADA, *DEBT), **fields}
    copy = repeat_attachment(world, ADA, kind, body, find_envelope(world, version).contents[1])
    erase(world, copy, 0)
    assert list_deletions(world) == {(copy, 0)}


@pytest.mark.parametrize("is_erased_before", [False, True])
def test_an_erasure_that_the_log_drops_no_longer_reaches_the_copies(is_erased_before):
    world = found_council()
    body = {"on": record(world, ADA, *DEBT), "files": [0]}
    photo = attachment("A receipt")
    first, second = (repeat_attachment(world, CYD, "book.receipt", body, photo) for _ in range(2))
    if is_erased_before:
        erase_text(world, CYD, second)
    leave(world, CYD)
    basis = tuple(world.council.heads())
    erase_text(world, CYD, first)
    dropped = repeat_attachment(world, CYD, "book.receipt", body, photo)
    assert world.council.erased(second) == world.council.erased(dropped) == {0}
    world.insert(world.teller.seal(world.council, world.council.compose(basis)))
    assert [bool(world.council.erased(id)) for id in (first, second)] == [is_erased_before] * 2
    assert dropped not in {event.operation for event in world.council.fold.list_derived_erasures()}
