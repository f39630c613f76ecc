import pytest

from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.operation_outcomes import AttachmentsErased, InsertedOperation
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person, World, attachment, seed

ADA = Person("Ada")
NOTHING = seed("nothing")


def erasure_events(outcome: object) -> list[AttachmentsErased]:
    assert isinstance(outcome, InsertedOperation), outcome
    return [event for event in outcome.events if isinstance(event, AttachmentsErased)]


def test_authors_erase_their_own_attachments() -> None:
    world, (_ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ben)
    body = {"operation": proposal, "attachments": [1]}
    outcome = world.insert(world.draft(ben.device_seed(), "talk.erase", body, (proposal,)))
    assert erasure_events(outcome) == [AttachmentsErased(proposal, frozenset({1}))]
    assert world.council.erased(proposal) == {1}
    more = world.insert(world.draft(ben.device_seed(), "talk.erase", {**body, "attachments": [0]}, (proposal,)))
    assert erasure_events(more) == [AttachmentsErased(proposal, frozenset({0, 1}))]


def test_edits_are_erased_with_the_text_of_their_comment_even_if_they_arrive_later() -> None:
    world, (ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ada)
    comment = world.say(ben, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Moved", "a file"))
    body = {"on": comment, "text": 0}
    edit = world.say(ben, "talk.edit", body, (comment,), texts=("To Quince Road",))

    def erase(*indexes: int) -> list[bytes]:
        erasure = {"operation": comment, "attachments": list(indexes)}
        outcome = world.insert(world.draft(ben.device_seed(), "talk.erase", erasure, (comment,)))
        return [event.operation for event in erasure_events(outcome)]

    assert erase(1) == [comment]
    assert not world.council.erased(edit)
    assert erase(0) == [comment, edit]
    assert world.council.erased(edit) == {0}
    assert erase(0, 1) == [comment]
    late = world.draft(ben.device_seed(), "talk.edit", body, (comment,), contents=(attachment("Number 4"),))
    assert erasure_events(world.insert(late)) == [AttachmentsErased(late.operation.id, frozenset({0}))]
    assert {event.operation for event in world.council.fold.edit_erasures.list_all()} == {edit, late.operation.id}


def test_a_motion_erases_an_attachment_once() -> None:
    world, (ada, ben) = found_with_members("Ben")
    picture = world.draft(
        world.teller.seed, "comment.write", {"on": NOTHING, "text": 0}, contents=(attachment("ugly"),)
    )
    assert isinstance(world.insert(picture), InsertedOperation)
    target = picture.operation.id
    world.assent(ben, world.move(ada, {"kind": "erase", "operation": target, "attachment": 0}, (target,)))
    record = world.council.compose()
    assert isinstance(record, ComposedEpoch)
    outcome = world.insert(world.teller.seal(world.council, record))
    assert erasure_events(outcome) == [AttachmentsErased(target, frozenset({0}))]
    assert world.council.erased(target) == {0}
    world.assent(ben, world.move(ada, {"kind": "erase", "operation": target, "attachment": 0}, (target,)))
    again_ = world.epoch()
    assert again_ is not None
    assert again_.effects[0]["why"] == "it was erased already"


def adopt(world: World, version: bytes, proposal: bytes, replaces: bytes | None = None) -> object:
    """Let Ada and Ben adopt a version of a proposal, and return the outcome of inserting the teller's epoch.

    replaces: the version that was adopted before, if any.
    """
    effect = {"kind": "adopt", "proposal": proposal, "version": version}
    motion = world.move(ADA, effect | ({} if replaces is None else {"replaces": replaces}), (version,))
    world.assent(Person("Ben"), motion)
    record = world.council.compose()
    assert isinstance(record, ComposedEpoch)
    return world.insert(world.teller.seal(world.council, record))


def test_an_author_cannot_erase_an_adopted_text() -> None:
    world, (_ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ben)
    assert erasure_events(adopt(world, proposal, proposal)) == []
    body = {"operation": proposal, "attachments": [0, 1]}
    assert erasure_events(world.insert(world.draft(ben.device_seed(), "talk.erase", body, (proposal,)))) == []
    assert world.council.erased(proposal) == frozenset()
    # The author can erase it once another version has replaced it.
    amendment = {"proposal": proposal, "replaces": proposal, "text": 0}
    second = world.say(ben, "proposal.amend", amendment, (proposal,), texts=("better",))
    outcome = adopt(world, second, proposal, proposal)
    assert erasure_events(outcome) == [AttachmentsErased(proposal, frozenset({0, 1}))]
    assert world.council.erased(proposal) == {0, 1}
    assert world.council.erased(second) == frozenset()


def test_adoption_needs_the_replaced_version_and_an_existing_text() -> None:
    world, (ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ben)
    other = world.proposal(ben, "Roof")
    gone = world.proposal(ben, "Gone")
    world.say(ben, "talk.erase", {"operation": gone, "attachments": [1]}, (gone,))
    world.say(ben, "proposal.withdraw", {"proposal": other}, (other,))
    for version, why in ((other, "the proposal was withdrawn"), (gone, "the text was erased")):
        adopt(world, version, version)
        assert world.council.branch.links[-1].effects[0]["why"] == why
    adopt(world, proposal, proposal)
    assert world.council.head.adopted[proposal].version == proposal
    world.assent(ada, world.move(ben, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,)))
    assert world.epoch() is None
    body = {"proposal": proposal, "replaces": proposal, "text": 0}
    version = world.say(ben, "proposal.amend", body, (proposal,), texts=("Better.",))
    adopt(world, version, proposal)
    assert world.council.branch.links[-1].effects[0]["why"] == "another version was adopted meanwhile"


def test_the_title_of_an_adopted_text_cannot_be_erased() -> None:
    """The second version of the adopted proposal has no title of its own, so it keeps the first one's."""
    world, (ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ada)
    body = {"proposal": proposal, "replaces": proposal, "text": 0}
    second = world.say(ben, "proposal.amend", body, (proposal,), texts=("better",))
    adopt(world, second, proposal)
    gone = {"operation": proposal, "attachments": [0, 1]}
    outcome = world.insert(world.draft(ada.device_seed(), "talk.erase", gone, (proposal,)))
    assert erasure_events(outcome) == [AttachmentsErased(proposal, frozenset({1}))]
    assert world.council.erased(proposal) == {1}
    third = world.say(
        ben, "proposal.amend", {**body, "replaces": second, "title": 1}, (second,), texts=("best", "A stove")
    )
    outcome = adopt(world, third, proposal, second)
    assert erasure_events(outcome) == [AttachmentsErased(proposal, frozenset({0, 1}))], (
        "another title stands in its place"
    )
    assert world.council.discussion.proposals[proposal].titled(NOTHING) is None


@pytest.mark.parametrize("kind", ["proposal.open", "ballot.open", "comment.write", "talk.open"])
def test_names_are_erased_with_a_file_even_if_they_arrive_later(kind: str) -> None:
    world, (ada, ben) = found_with_members("Ben")
    first = world.proposal(ada)
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}}
    bodies = {
        "proposal.open": {"title": 0, "text": 1, "files": [2]},
        "ballot.open": {"title": 0, "text": 1, "deadline": world.clock + 86_400_000, **terms},
        "comment.write": {"on": first, "text": 1},
        "talk.open": {"title": 0, "text": 1, "files": [2]},
    }
    on = world.say(ben, kind, bodies[kind], (first,), texts=("Roof", "Mend it.", "a file"))
    body = {"on": on, "names": 0}
    names = world.say(ben, "talk.names", body, (on,), texts=("diagnosis.pdf",))
    for index in (1, 2):
        assert not world.council.erased(names)
        world.assent(ben, world.move(ada, {"kind": "erase", "operation": on, "attachment": index}, (on,)))
        world.epoch()
    assert world.council.erased(names) == {0}
    late = world.draft(ben.device_seed(), "talk.names", body, (on,), contents=(attachment("again.pdf"),))
    assert erasure_events(world.insert(late)) == [AttachmentsErased(late.operation.id, frozenset({0}))]
    assert {event.operation for event in world.council.fold.list_derived_erasures()} == {names, late.operation.id}
