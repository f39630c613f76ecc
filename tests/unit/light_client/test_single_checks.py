"""Tests of checks in traces and carried epochs, each with data that no other check refuses."""

from collections.abc import Mapping
from dataclasses import replace

import msgspec
import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.council.operations.seats import Delegate, Mandated
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from folkmoot_protocol.light_client.epoch_link import EpochLink, follow_epoch, read_resumed_epochs
from folkmoot_protocol.light_client.founding import read_founding_link
from folkmoot_protocol.light_client.instruction import (
    MAX_CHOICES,
    MAX_INSTRUCTIONS,
    apply_instruction,
    check_instruction,
)
from folkmoot_protocol.light_client.mandate import delegate_message
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, TraceStep, verify_leg, verify_trace
from folkmoot_protocol.light_client.trace_leg import TracedCouncil, TraceLeg, read_traced_council
from folkmoot_protocol.log.operation import MAX_PARTS
from folkmoot_protocol.tellers.signatures import unpack_signatures
from tests.attacks.councils import forge_epoch, new_tellers
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, seed
from tests.support.federations.federation_ballots import SIMPLE, FederationBallot
from tests.support.federations.federations import (
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_test_commune,
    pack_seals,
    roll_bytes,
    roll_summary,
    synced_light_client,
)
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain, require_valid_trace
from tests.vectors.council_histories import open_ballot


def get_rule(top: TraceLeg, below: TraceLeg, epochs: list[tuple[bytes, bytes, bytes | None]]) -> str:
    legs = [top, msgspec.structs.replace(below, epochs=epochs)]
    return broken_rule(verify_trace(Trace(1, TRACE_FORMAT, legs, None)))


def test_a_trace_has_only_the_epochs_that_the_parent_counted() -> None:
    chain = CouncilChain(ChainLevel("elm"), ChainLevel("oak"))
    elm, oak = chain.floors
    ballot = open_ballot(elm.world, elm.duties, SIMPLE)
    decide(oak.world, oak.people, {"kind": "instruct", "parent": elm.id, "ballot": ballot, "split": [[1, 1, "no"]]})
    decide(oak.world, oak.people, {"kind": "office", "office": "chair", "members": [oak.id]})
    chain.bring(elm, oak)
    chain.tells(elm, ballot)
    chain.count(0, ballot)
    top, below = chain.legs(ballot)
    (record, _, _), last = below.epochs
    fields = decode(record, MAX_PARTS)
    fields["effects"][0]["split"] = [[1, 1, "yes"]]
    invented = encode(fields)
    assert get_rule(top, below, [(invented, b"", None), last]) == "trace-epochs"
    rival = encode({**decode(last[0], MAX_PARTS), "previous": digest(invented)})
    assert (
        get_rule(top, below, [(invented, b"", None), (rival, pack_seals(rival, oak.world.teller), None)])
        == "trace-seat"
    )


def test_a_trace_proves_only_the_latest_instruction_for_its_ballot() -> None:
    chain = CouncilChain(ChainLevel("elm"), ChainLevel("oak"))
    elm, oak = chain.floors
    ballot = open_ballot(elm.world, elm.duties, SIMPLE)
    for about, choice in ((ballot, "yes"), (ballot, "no"), (seed("another ballot"), "yes")):
        instruct = {"kind": "instruct", "parent": elm.id, "ballot": about, "split": [[1, 1, choice]]}
        decide(oak.world, oak.people, instruct)
    chain.bring(elm, oak)
    chain.tells(elm, ballot)
    chain.count(0, ballot)
    top, below = chain.legs(ballot)
    answer = require_valid_trace(Trace(1, TRACE_FORMAT, [top, below], None)).steps[-1].word
    assert (answer.decided["ballot"], answer.decided["split"]) == (ballot, [[1, 1, "no"]])
    *_, earlier, replaced, _, last = epochs_from(oak.world, 1)
    assert get_rule(top, below, [earlier, replaced, last]) == "trace-epochs"

    def follow(kind: str) -> TraceStep | Refusal:
        """Verify a further epoch with an effect of this kind, as if the parent had counted that epoch."""
        record = forge_epoch(oak.world, [{**answer.decided, "kind": kind}]).data
        voices = {digest(encode([elm.seat, digest(record)])): (elm.seat, oak.world.council.head.number + 1)}
        leg = msgspec.structs.replace(below, epochs=[(record, pack_seals(record, oak.world.teller), None)])
        return verify_leg(replace(verify_leg(None, top), voices=voices), leg)

    assert isinstance(follow("instruct"), TraceStep)
    assert broken_rule(follow("other")) == "trace-seat"


def test_a_mandate_for_another_parent_proves_nothing() -> None:
    chain = CouncilChain(ChainLevel("elm"), ChainLevel("oak"))
    elm, oak = chain.floors
    ballot = open_ballot(elm.world, elm.duties, SIMPLE)
    elm.world.say(oak.people[1], "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5)
    chain.count(0, ballot)
    mandate = {**build_mandate(oak.world, ChainLevel("ash").world, oak.people[1]), "assents": []}
    record = forge_epoch(oak.world, [mandate]).data
    assert get_rule(*chain.legs(ballot), [(record, pack_seals(record, oak.world.teller), None)]) == "trace-mandate"
    other_kind = {**build_mandate(oak.world, elm.world, oak.people[1]), "assents": [], "kind": "other"}
    record = forge_epoch(oak.world, [other_kind]).data
    assert get_rule(*chain.legs(ballot), [(record, pack_seals(record, oak.world.teller), None)]) == "trace-mandate"


def test_members_replace_tellers_by_two_thirds_and_change_nothing_else() -> None:
    world, people = found_test_commune("mill", *(f"Miller {number}" for number in range(5)))
    link = synced_light_client(world.council, world.said).tip
    roll = roll_summary(world.council)
    epoch = world.council.compose_replacement(new_tellers(world.council, Teller("barn")))
    assert not isinstance(epoch, Refusal)

    def follow(record: bytes, signers: int, *others: Person) -> EpochLink | Refusal:
        signing = [*people[:signers], *others]
        signed = [(who.device(), sign_replacement(who.device_seed(), digest(record))) for who in signing]
        return follow_epoch(link, record, pack_signatures(0, signed), roll)

    assert isinstance(follow(epoch.data, 4), EpochLink)
    assert broken_rule(follow(epoch.data, 3)) == "seat-signatures"
    assert broken_rule(follow(epoch.data, 3, Person("Stranger"))) == "seat-signatures"
    fields = decode(epoch.data, MAX_PARTS)
    change = fields["effects"][0]
    change["tellers"] *= 2
    fields["tellers"] = digest(encode([change["profile"], [[one["key"], one["node"]] for one in change["tellers"]]]))
    assert broken_rule(follow(encode(fields), 5)) == "seat-tellers"
    fields = decode(epoch.data, MAX_PARTS)
    fields["effects"].append({"kind": "join", "parent": seed("elsewhere")})
    assert broken_rule(follow(encode(fields), 5)) == "seat-signatures"


def test_a_carrier_cannot_show_another_councils_roll() -> None:
    vote = FederationBallot()
    decide(vote.child, vote.people, {"kind": "part", "parent": vote.parent.council.id})
    ((record, signatures, _),) = epochs_from(vote.child, vote.child.council.head.number)
    epochs = [(record, signatures, roll_bytes(vote.parent.council))]
    carry = deliver_epochs(vote.parent, vote.parent.founder.device_seed(), vote.seat, epochs)
    assert not vote.parent.council.fold.seats.carried[carry].shown


def test_a_light_client_forgets_the_matters_of_a_council_that_has_left() -> None:
    world, people = found_test_commune("mill")
    parent = seed("valley")
    for effect in ({"kind": "join"}, {"kind": "hand-up", "matter": "roads", "handed": True}, {"kind": "part"}):
        assert decide(world, people, {**effect, "parent": parent})["kind"] == effect["kind"]
    assert not synced_light_client(world.council, world.said).tip.matters


@pytest.mark.parametrize(("missing", "voted"), [(1, 4), (0, 5)])
def test_a_mandate_that_is_shortened_to_before_the_deadline_cancels_the_vote(missing: int, voted: int) -> None:
    vote = FederationBallot()
    vote.says("no")
    until = vote.parent.council.ballot_box.ballots[vote.ballot].body.deadline - missing
    decide(vote.child, vote.people, build_mandate(vote.child, vote.parent, vote.ben, until=until))
    vote.bring()
    vote.tells()
    assert vote.answers() == {"voted": voted, "no": voted}


def test_the_key_of_a_parents_teller_cannot_become_a_delegates() -> None:
    vote = FederationBallot()
    teller = vote.parent.teller
    message = delegate_message(vote.child.council.id, vote.parent.council.id, vote.ben.key, teller.key)
    grant = sign(vote.ben.seed, ENROLMENT_DOMAIN, message)
    delegate = Delegate(vote.ben.key, teller.key, grant, sign(teller.seed, POSSESSION_DOMAIN, message))
    decide(vote.child, vote.people, Mandated(vote.parent.council.id, [delegate], 0, LATEST).data())
    vote.bring()
    state = vote.parent.council.head
    assert state.seats[vote.seat].mandates[state.council].delegates[0][1] == teller.key
    assert not state.members[vote.seat].devices


def test_a_rival_of_the_latest_epoch_cannot_follow_it() -> None:
    world, _ = found_test_commune("mill")
    link = synced_light_client(world.council, world.said).tip
    fields = decode(forge_epoch(world, []).data, MAX_PARTS)
    following = encode(fields)
    assert isinstance(follow_epoch(link, following, pack_seals(following, world.teller), None), EpochLink)
    rival = encode({**fields, "number": link.number})
    assert broken_rule(follow_epoch(link, rival, pack_seals(rival, world.teller), None)) == "seat-conflict"


def test_a_signed_epoch_in_a_trace_must_follow_the_one_before_it() -> None:
    world, _ = found_test_commune("mill")
    ((first, signatures, _), *_) = epochs_from(world, 1)
    fields = {**decode(first, MAX_PARTS), "number": 2, "previous": digest(first), "effects": []}

    def read(first_signatures: bytes, **changes: object) -> TracedCouncil | Refusal:
        second = encode(fields | changes)
        epochs = [(first, first_signatures, None), (second, pack_seals(second, world.teller), None)]
        return read_traced_council(TraceLeg(world.said[0].encode(), epochs, None, None))

    assert isinstance(read(signatures), TracedCouncil)
    assert isinstance(read(b""), TracedCouncil)
    assert broken_rule(read(signatures, previous=seed("rival"))) == "seat-conflict"
    assert broken_rule(read(signatures, number=1)) == "seat-conflict"
    assert broken_rule(read(b"", number=3)) == "trace-epochs"


def test_an_effect_of_another_kind_gives_no_instruction_and_moves_no_matter() -> None:
    world, _ = found_test_commune("mill")
    link = synced_light_client(world.council, world.said).tip
    fields = {"parent": seed("valley"), "ballot": seed("ballot"), "split": [[1, 1, "yes"]], "after": seed("lost")}
    fields |= {"matter": "roads", "handed": True}

    def follow(*kinds: str) -> EpochLink:
        record = forge_epoch(world, [{**fields, "kind": kind} for kind in kinds]).data
        return follow_epoch(link, record, pack_seals(record, world.teller), None)

    assert follow("instruct").instructions
    assert follow("hand-up", "other").matters
    assert not follow("other").instructions
    assert not follow("other").matters
    assert read_resumed_epochs([{**fields, "kind": "resume"}])
    assert not read_resumed_epochs([{**fields, "kind": "other"}])


def test_a_signature_that_is_no_list_is_refused() -> None:
    with pytest.raises(Malformed, match="a key and a signature"):
        unpack_signatures(encode({"round": 0, "signatures": [7]}))


def test_a_founding_builds_on_nothing() -> None:
    world = World()
    founding = world.said[0]
    assert isinstance(read_founding_link(founding), EpochLink)
    later = world.draft(world.founder.device_seed(), "council.found", founding.operation.body)
    assert broken_rule(read_founding_link(later)) == "seat-founding"


def test_the_oldest_instruction_is_dropped_only_beyond_the_limit() -> None:
    instructions: Mapping = {}
    for number in range(MAX_INSTRUCTIONS + 1):
        effect = {
            "kind": "instruct",
            "parent": seed("valley"),
            "ballot": seed("ballot", number),
            "split": [[1, 1, "no"]],
        }
        instructions = apply_instruction(instructions, number, effect)
    assert sorted(one.number for one in instructions.values()) == list(range(1, MAX_INSTRUCTIONS + 1))


def test_the_choices_of_an_instruction_can_fill_their_limit() -> None:
    frame = len(encode([[], [bytes(MAX_CHOICES)]])) - MAX_CHOICES
    assert check_instruction([], [bytes(MAX_CHOICES - frame)]) is None
    assert broken_rule(check_instruction([], [bytes(MAX_CHOICES - frame + 1)])) == "instruction"


def test_a_mandate_is_renewed_although_there_is_no_room_for_another(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot_protocol.light_client.epoch_link.MAX_PARENTS", 1)
    vote = FederationBallot()
    decide(vote.child, vote.people, build_mandate(vote.child, vote.parent, vote.cyd))
    mandate = synced_light_client(vote.child.council, vote.child.said).tip.mandates[vote.parent.council.id]
    assert [person for person, _ in mandate.delegates] == [vote.cyd.key]
