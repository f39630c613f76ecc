"""Tests of ballot operations by members and tellers that have no effect, each with the rule that it breaks."""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.voting.ballot import hash_repeatedly
from folkmoot_protocol.council.voting.ballot_terms import check_opening
from folkmoot_protocol.council.voting.decision_record import encode_decision_record, read_decision
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from folkmoot_protocol.tellers.ballot_close import CastVote, CountedCasts
from folkmoot_protocol.tellers.votes_hidden_until_close import BOX_SIZE, compute_commitment, seal_boxes
from tests.support.councils.ballot_councils import ADA, BEN, CYD, HOUR, BallotCouncil, open_adoption_ballot
from tests.support.councils.small_councils import Person, attachment
from tests.vectors.council_histories import accept_anyway

DOV = Person("Dov")
SECRET = bytes(16)


@pytest.fixture
def hall() -> BallotCouncil:
    """A council of Ada, Ben and Cyd with four tellers."""
    hall = BallotCouncil("4", 4)
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    return hall


def try_operation(
    hall: BallotCouncil,
    author: bytes,
    kind: str,
    body: dict[str, Any],
    needs: tuple[bytes, ...] = (),
    parts: tuple[bytes, ...] = (),
    *,
    title: str = "",
    deps: tuple[bytes, ...] | None = None,
) -> str | None:
    """Sign an operation with the seed `author`; return the rule that it breaks, or None if it takes effect.

    needs: the operations to which it refers.
    parts, title: its attachments.
    deps: the operations that it builds on.
    """
    contents = (*([attachment(title)] if title else []), *(Content(b"", part) for part in parts))
    envelope = hall.world.draft(author, kind, body, needs, contents=contents, deps=deps)
    assert isinstance(hall.world.insert(envelope), InsertedOperation)
    hall.note()
    refusal = hall.world.council.without_effect.get(envelope.operation.id)
    return None if refusal is None else refusal.rule


def try_as_ada(
    hall: BallotCouncil, kind: str, body: dict[str, Any], needs: tuple[bytes, ...] = (), **more: Any
) -> str | None:
    """Sign an operation as Ada; return the rule that it breaks, or None if it takes effect.

    needs: the operations to which it refers.
    more: other arguments of `try_operation`.
    """
    return try_operation(hall, ADA.device_seed(), kind, body, needs, **more)


def pack_close(hall: BallotCouncil, casts: list[bytes]) -> bytes:
    """Return the attachment of a close that lists these casts, and no one who joined or left."""
    return encode([casts, []] if hall.world.council.charter.behaviour.ballots_follow_roll else casts)


def opening_body(hall: BallotCouncil, **more: Any) -> dict[str, Any]:
    """Return the body of an operation that opens a valid ballot, with the extra fields in `more`."""
    body = {"epoch": hall.world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    return {**body, "deadline": hall.now + HOUR, **more}


def open_ballot(hall: BallotCouncil, **more: Any) -> bytes:
    """Open a ballot with the extra fields in `more`, let the tellers agree to count it, and return its id."""
    ballot = hall.world.say(ADA, "ballot.open", opening_body(hall, **more), texts=("A stove?",))
    assert ballot not in hall.world.council.without_effect
    hall.now = max(hall.now, hall.world.clock)
    hall.until(hall.now + 1000)
    return ballot


def make_closed_ballot(hall: BallotCouncil) -> bytes:
    """Return a ballot that all tellers have closed, but whose result they have not agreed on."""
    ballot = open_ballot(hall)
    hall.cast(ADA, ballot, "yes")
    hall.now = hall.world.council.ballot_box.ballots[ballot].body.deadline
    for pair in hall.tellers:
        assert hall._act(*pair)
    assert len(hall.world.council.ballot_box.ballots[ballot].instances[0].closes) == 4
    return ballot


# --- opening ------------------------------------------------------------------------------------


def test_ballot_opened_on_an_old_roll_is_refused(hall: BallotCouncil) -> None:
    old = hall.world.council.branch.links[1].digest
    assert try_as_ada(hall, "ballot.open", opening_body(hall, epoch=old), title="A stove?") == "ballot-epoch"


def test_ballot_with_an_impossible_quorum_is_refused(hall: BallotCouncil) -> None:
    question = {"rule": "majority-simple/1", "settings": {"quorum": ["at_least", 5, 4]}}
    assert try_as_ada(hall, "ballot.open", opening_body(hall, question=question), title="A stove?") is not None


def test_ballot_is_refused_while_the_council_is_below_its_minimum_size() -> None:
    for least, expected_rule in ((2, "ballot-forming"), (1, None)):
        hall = BallotCouncil("1", 1, size={"min": least, "max": 24, "reason": "a test"})
        assert try_as_ada(hall, "ballot.open", opening_body(hall), title="A stove?") == expected_rule


def test_ballot_can_only_pin_texts_among_its_deps(hall: BallotCouncil) -> None:
    proposal = hall.world.proposal(BEN)
    (tip,) = hall.world.council.heads()
    comment = hall.world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Why?",))
    body = opening_body(hall, pins=[comment])
    assert try_as_ada(hall, "ballot.open", body, (comment,), title="A stove?") == "ballot-pins"
    body = opening_body(hall, pins=[proposal])
    link = hall.world.council.branch.links[-1].operation
    assert try_as_ada(hall, "ballot.open", body, title="A stove?", deps=(link,)) == "ballot-pins"
    assert try_as_ada(hall, "ballot.open", body, (proposal,), title="A stove?") is None
    assert tip == proposal


def test_a_ballot_needs_the_supporters_that_the_charter_asks_for() -> None:
    hall = BallotCouncil("1", 1, ballots={"supporters": 2})
    hall.admit(BEN, ADA)
    world = hall.world
    proposal, other = world.proposal(BEN), world.proposal(BEN, "Another")
    mine = world.say(ADA, "ballot.support", {"proposal": proposal}, (proposal,))
    elsewhere = world.say(BEN, "ballot.support", {"proposal": other}, (other,))
    support = world.say(BEN, "ballot.support", {"proposal": proposal}, (proposal,))
    for supports, expected_rule in (
        ([], "ballot-supporters"),
        ([mine], "ballot-supporters"),
        ([elsewhere], "ballot-supporters"),
        ([support], None),
    ):
        body = opening_body(hall, proposal=proposal, supports=supports)
        assert try_as_ada(hall, "ballot.open", body, (proposal, *supports), title="A stove?") == expected_rule


def test_a_support_of_something_other_than_a_proposal_has_no_effect(hall: BallotCouncil) -> None:
    proposal = hall.world.proposal(BEN)
    link = hall.world.council.branch.links[-1].operation
    assert try_as_ada(hall, "ballot.support", {"proposal": proposal}, deps=(link,)) == "support"
    assert try_as_ada(hall, "ballot.support", {"proposal": link}, (link,)) == "support"
    assert try_as_ada(hall, "ballot.support", {"proposal": proposal}, (proposal,)) is None


def test_invalid_ballot_terms_are_refused(hall: BallotCouncil) -> None:
    (who, *_) = hall.world.council.head.members
    stranger = Membership(bytes(32))
    low = {"rule": "majority-qualified/1", "settings": {"threshold": ["at_least", 1, 3]}}
    half = {"rule": "majority-qualified/1", "settings": {"threshold": ["at_least", 1, 2]}}
    effect = {"kind": "remove", "membership": who}
    for more, expected_rule in (
        ({"weights": [[who, 1, 1], [who, 2, 1]]}, "ballot-weights"),
        ({"weights": [[stranger, 1, 1]]}, "ballot-weights"),
        ({"effect": {"kind": "dance"}}, "ballot-effect"),
        ({"effect": effect, "question": {"rule": "irv/1", "options": ["Stove", "Pump"]}}, "ballot-effect"),
        ({"effect": effect, "question": low}, "ballot-effect"),
        ({"effect": effect, "question": half}, "ballot-effect"),
        ({"effect": {"kind": "adopt", "proposal": bytes(32), "version": bytes(32)}}, "motion-version"),
        ({"effect": effect}, None),
    ):
        assert try_as_ada(hall, "ballot.open", opening_body(hall, **more), title="A stove?") == expected_rule, more


def test_every_voter_can_have_a_weight(hall: BallotCouncil) -> None:
    weights = [[member, 2, 1] for member in hall.world.council.head.members]
    assert try_as_ada(hall, "ballot.open", opening_body(hall, weights=weights), title="A stove?") is None


def test_hidden_ballot_with_too_many_voters_is_refused(hall: BallotCouncil) -> None:
    head = hall.world.council.head
    (member, *_) = head.members.values()
    roll = {Membership(n.to_bytes(32, "big")): member for n in range(300)}
    body = msgspec.convert(opening_body(hall, hidden=True), OpenBallot, builtin_types=(bytes,))
    refusal = check_opening(body, roll, head.charter)
    assert refusal is not None
    assert refusal.rule == "ballot-hidden"
    assert check_opening(body, head.members, head.charter) is None


# --- casts --------------------------------------------------------------------------------------


def try_cast(hall: BallotCouncil, ballot: bytes, choice: object = "yes", **more: Any) -> str | None:
    """Cast Ada's vote; return the rule that it breaks, or None if it takes effect.

    more: other fields of the vote, and the `deps` and `parts` of its operation.
    """
    needs = tuple(dict.fromkeys((ballot, *([more["replaces"]] if "replaces" in more else []))))
    deps, parts = more.pop("deps", None), more.pop("parts", ())
    body = {"ballot": ballot, "revision": 0, "choice": choice, **more}
    return try_as_ada(hall, "ballot.cast", body, needs, deps=deps, parts=parts)


def test_cast_must_build_on_an_existing_ballot(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    link = hall.world.council.branch.links[-1].operation
    assert try_cast(hall, ballot, deps=(link,)) == "ballot"
    assert try_as_ada(hall, "ballot.cast", {"ballot": link, "revision": 0, "choice": "yes"}, (link,)) == "ballot"
    assert try_as_ada(hall, "teller.certify", certify_body(link), (link,), parts=(b"", b"")) == "ballot"


def test_a_vote_by_a_non_voter_is_refused(hall: BallotCouncil) -> None:
    """From `folkmoot/4` on, the tellers' closes decide whether a new member is asked."""
    ballot = open_ballot(hall)
    hall.admit(DOV, ADA, BEN)
    body = {"ballot": ballot, "revision": 0, "choice": "yes"}
    rule = None if hall.world.council.charter.behaviour.ballots_follow_roll else "cast-roll"
    assert try_operation(hall, DOV.device_seed(), "ballot.cast", body, (ballot,)) == rule


def test_cast_by_a_teller_is_refused(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    body = {"ballot": ballot, "revision": 0, "choice": "yes"}
    assert try_operation(hall, hall.tellers[0][0].seed, "ballot.cast", body, (ballot,)) == "voice"


def test_a_choice_unknown_to_the_rule_is_refused(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    assert try_cast(hall, ballot, "perhaps") == "ballot.answer"
    assert try_cast(hall, ballot, [0]) == "choice"


def test_revision_must_replace_the_voters_own_last_cast(hall: BallotCouncil) -> None:
    world, ballot = hall.world, open_ballot(hall)

    def cast_revision(who: Person, revision: int, *replaces: bytes) -> bytes:
        body: dict[str, Any] = {"ballot": ballot, "revision": revision, "choice": "yes"}
        if replaces:
            body["replaces"] = replaces[0]
        return world.say(who, "ballot.cast", body, (ballot, *replaces))

    first, bens = cast_revision(ADA, 0), cast_revision(BEN, 0)
    assert try_cast(hall, ballot, replaces=first) == "cast-revision"
    assert try_cast(hall, ballot, revision=1) == "cast-revision"
    assert try_cast(hall, ballot, revision=1, replaces=bens) == "cast-revision"
    assert try_cast(hall, ballot, revision=2, replaces=first) == "cast-revision"
    assert try_cast(hall, ballot, revision=1, replaces=first, deps=(ballot,)) == "cast-revision"
    assert try_cast(hall, ballot) == "cast-revision"  # it builds on Ada's first cast
    assert try_cast(hall, ballot, revision=64, replaces=first) == "cast-revision"
    assert try_cast(hall, ballot, "no", revision=1, replaces=first) is None
    state = world.council.ballot_box.ballots[ballot]
    assert [one.choice for one in state.latest(Membership(state.opener or b""))] == ["no"]


def test_two_casts_with_the_same_device_and_revision_are_reported_as_equivocation(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    twice = []
    for choice in ("yes", "no"):
        body = {"ballot": ballot, "revision": 0, "choice": choice}
        twice.append(hall.world.say(ADA, "ballot.cast", body, deps=(ballot,)))
    hall.cast(BEN, ballot, "yes")
    state = hall.world.council.ballot_box.ballots[ballot]
    assert state.equivocations() == {(ADA.device(), 0): tuple(sorted(twice))}
    assert [one.id for one in state.latest(Membership(state.opener or b""))] == sorted(twice)
    assert len(state.latest(Membership(bytes(32)))) == 0


def test_cast_must_be_hidden_exactly_if_its_ballot_is(hall: BallotCouncil) -> None:
    plain, hidden = open_ballot(hall), open_ballot(hall, hidden=True)
    keys = tuple(teller.key for teller, _ in hall.tellers)
    boxes = seal_boxes(keys, SECRET, "yes")
    sealed = {"commitment": compute_commitment(SECRET, "yes"), "boxes": 0}
    assert try_cast(hall, plain, None, **sealed, parts=(boxes,)) == "cast-open"
    assert try_cast(hall, hidden, "yes") == "cast-hidden"
    assert try_cast(hall, hidden, "yes", **sealed, parts=(boxes,)) == "cast-hidden"
    assert try_cast(hall, hidden, None, commitment=sealed["commitment"]) == "cast-hidden"
    stranger = encode([[bytes(32), bytes(BOX_SIZE)]])
    assert try_cast(hall, hidden, None, **sealed, parts=(stranger,)) == "cast-boxes"
    assert try_cast(hall, hidden, None, **sealed, parts=(encode([[keys[0], b"short"]]),)) == "cast-boxes"
    assert try_cast(hall, hidden, None, **sealed, parts=(b"\xff",)) is not None
    assert try_cast(hall, hidden, None, **sealed, parts=(boxes,)) is None


# --- tellers ------------------------------------------------------------------------------------


def certify_body(ballot: bytes, **more: Any) -> dict[str, Any]:
    """Return the body of a `teller.certify` operation, which publishes a result, with the extra fields in `more`."""
    return {"ballot": ballot, "instance": 0, "round": 0, "record": 0, "signatures": 1, **more}


def by_teller(
    hall: BallotCouncil, number: int, kind: str, body: dict[str, Any], needs: tuple[bytes, ...], **more: Any
) -> str | None:
    """Sign an operation as the teller with this number; return the rule that it breaks, or None if it takes effect.

    needs: the operations to which it refers.
    more: other arguments of `try_operation`.
    """
    return try_operation(hall, hall.tellers[number][0].seed, kind, body, needs, **more)


def test_only_tellers_of_the_ballot_count_it(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    body = {"ballot": ballot, "commitment": bytes(32)}
    assert try_as_ada(hall, "teller.accept", body, (ballot,)) == "teller"
    vote = {"of": ballot, "instance": 0, "round": 0, "value": NIL_VALUE}
    assert try_as_ada(hall, "teller.prevote", vote, (ballot,)) == "teller"
    assert by_teller(hall, 0, "teller.prevote", {**vote, "of": bytes(32)}, (ballot,)) == "ballot"


def test_tellers_operations_on_a_ballot_have_to_name_it(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    link = hall.world.council.branch.links[-1].operation
    body = {"ballot": ballot, "rule": "notice"}
    assert by_teller(hall, 0, "teller.decline", body, (), deps=(link,)) == "ballot"
    assert by_teller(hall, 0, "teller.decline", body, (ballot,)) is None
    state = hall.world.council.ballot_box.ballots[ballot]
    assert state.declines == {hall.tellers[0][0].key: "notice"}
    assert not state.refused()  # it had accepted before


def test_a_ballot_that_too_many_tellers_decline_is_refused(hall: BallotCouncil) -> None:
    ballot = hall.world.say(ADA, "ballot.open", opening_body(hall), texts=("A stove?",))
    state = hall.world.council.ballot_box.ballots[ballot]
    for number, refused in ((0, False), (1, True)):
        body = {"ballot": ballot, "rule": "notice"}
        assert by_teller(hall, number, "teller.decline", body, (ballot,)) is None
        assert state.refused() is refused
    assert not state.accepted()


def test_receipt_may_only_list_casts_of_its_ballot_that_it_builds_on(hall: BallotCouncil) -> None:
    ballot, other = open_ballot(hall), open_ballot(hall)
    hall.cast(ADA, ballot, "yes")
    (mine,) = hall.world.council.ballot_box.ballots[ballot].casts
    for wrong, expected_rule in (
        (encode([other]), "seen-casts"),
        (encode(b"no list"), "casts"),
        (encode([b"short"]), "casts"),
        (encode([mine, mine]), "casts"),
        (encode([mine]), None),
    ):
        body = {"ballot": ballot, "casts": 0}
        assert by_teller(hall, 0, "teller.seen", body, (ballot, mine), parts=(wrong,)) == expected_rule
    beside = {"ballot": ballot, "casts": 0}
    assert by_teller(hall, 1, "teller.seen", beside, (), parts=(encode([mine]),), deps=(ballot,)) == "seen-casts"


def test_close_must_match_its_accept_its_instance_and_its_deps(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    hall.cast(ADA, ballot, "yes")
    state = hall.world.council.ballot_box.ballots[ballot]
    (mine,) = state.casts
    teller, tasks = hall.tellers[0]
    nonce = tasks._ballots._compute_nonce(state, 0)
    accepts = {who: id for id, (who, _) in state.accepts.items()}
    body = {"ballot": ballot, "instance": 0, "casts": 0, "nonce": nonce, "at": hall.now, "attended": True}
    own = accepts[teller.key]
    theirs = accepts[hall.tellers[1][0].key]
    assert hash_repeatedly(nonce, 1) == state.accepts[own][1]

    def close(needs: tuple[bytes, ...], casts: list[bytes], **more: Any) -> str | None:
        deps = more.pop("deps", None)
        return by_teller(hall, 0, "teller.close", {**body, **more}, needs, parts=(pack_close(hall, casts),), deps=deps)

    assert close((own,), [mine], nonce=bytes(32)) == "close-nonce"
    assert close((theirs,), [mine], deps=(theirs, mine)) == "close-nonce"
    later = tasks._ballots._compute_nonce(state, 1)
    assert close((own,), [mine], instance=1, nonce=later) == "close-instance"
    assert close((own,), [own]) == "close-casts"
    assert close((own,), [mine], deps=(own,)) == "close-casts"
    assert close((own,), [mine]) is None


def test_invalid_openings_of_hidden_votes_are_ignored(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall, hidden=True)
    state = hall.world.council.ballot_box.ballots[ballot]
    keys = tuple(teller.key for teller, _ in hall.tellers)
    sealed = {"commitment": compute_commitment(SECRET, "yes"), "boxes": 0}
    assert try_cast(hall, ballot, None, **sealed, parts=(seal_boxes(keys, SECRET, "yes"),)) is None
    (mine,) = state.casts
    teller, tasks = hall.tellers[0]
    own = next(id for id, (who, _) in state.accepts.items() if who == teller.key)
    nonce = tasks._ballots._compute_nonce(state, 0)
    body = {
        "ballot": ballot,
        "instance": 0,
        "casts": 0,
        "nonce": nonce,
        "at": hall.now,
        "attended": True,
        "openings": 1,
    }
    for openings in (
        "no list",
        [[mine, SECRET]],
        [[1, SECRET, "yes"]],
        [[mine, "salt", "yes"]],
        [[mine, b"short", "yes"]],
        [[mine, SECRET, "yes"], [mine, SECRET, "yes"]],
    ):
        parts = (pack_close(hall, [mine]), encode(openings))
        assert by_teller(hall, 0, "teller.close", body, (own,), parts=parts) == "openings"
    # An opening is ignored if it does not match the commitment, or if its cast is not listed.
    for openings, listed in (
        ([[mine, SECRET, "no"]], frozenset[bytes]()),
        ([[bytes(32), SECRET, "yes"]], frozenset[bytes]()),
        ([[mine, SECRET, "yes"]], frozenset({mine})),
    ):
        before = set(state.instances[0].closes)
        parts = (pack_close(hall, [mine]), encode(openings))
        assert by_teller(hall, 0, "teller.close", body, (own,), parts=parts) is None
        (close,) = state.instances[0].closes.keys() - before
        assert state.instances[0].closes[close].casts == listed


def test_teller_proposal_must_list_one_close_each_from_a_quorum(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    state = hall.world.council.ballot_box.ballots[ballot]
    instance = state.instances[0]
    closes = sorted(instance.closes)
    number = next(n for n, (teller, _) in enumerate(hall.tellers) if teller.key == instance.agreement.proposer(0))
    body = {"of": ballot, "instance": 0, "round": 0, "valid_round": -1}

    def propose(named: list[bytes], **more: Any) -> str | None:
        deps = more.pop("deps", tuple(sorted(set(closes))))
        return by_teller(hall, number, "teller.propose", {**body, "closes": named, **more}, (), deps=deps)

    assert propose(closes, instance=1) == "propose-closes"
    assert propose(closes[::-1]) == "propose-closes"
    assert propose(closes, deps=tuple(closes[:3])) == "propose-closes"
    assert propose(closes[:2]) == "propose-closes"
    assert propose([*closes[:2], ballot], deps=tuple(sorted((*closes, ballot)))) == "propose-closes"
    assert propose(closes, valid_round=0) == "V2"
    assert instance.values == {}
    assert propose(closes) is None
    assert list(instance.values.values()) == [tuple(closes)]


def test_two_closes_of_one_teller_do_not_count_twice_towards_the_quorum(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    state = hall.world.council.ballot_box.ballots[ballot]
    instance = state.instances[0]
    first = min(instance.closes)
    liar = next(n for n, (teller, _) in enumerate(hall.tellers) if teller.key == instance.closes[first].teller)
    own = next(id for id, (who, _) in state.accepts.items() if who == instance.closes[first].teller)
    nonce = instance.closes[first].nonce
    body = {"ballot": ballot, "instance": 0, "casts": 0, "nonce": nonce, "at": 1, "attended": True}
    assert by_teller(hall, liar, "teller.close", body, (own,), parts=(pack_close(hall, []),)) is None
    (second,) = {id for id, close in instance.closes.items() if close.teller == instance.closes[first].teller} - {first}
    honest = next(id for id in instance.closes if id not in (first, second))
    number = next(n for n, (teller, _) in enumerate(hall.tellers) if teller.key == instance.agreement.proposer(0))
    named = sorted((first, second, honest))
    proposal = {"of": ballot, "instance": 0, "round": 0, "valid_round": -1, "closes": named}
    assert by_teller(hall, number, "teller.propose", proposal, tuple(named)) == "propose-closes"


def test_teller_vote_must_build_on_a_close_of_its_instance(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    vote = {"of": ballot, "instance": 0, "round": 0, "value": NIL_VALUE}
    assert by_teller(hall, 0, "teller.prevote", vote, (), deps=(ballot,)) == "vote-close"
    assert by_teller(hall, 0, "teller.prevote", {**vote, "instance": 1}, ()) == "vote-close"
    assert (
        by_teller(hall, 0, "teller.prevote", {**vote, "value": bytes(32)}, (min(first_close_ids(hall, ballot)),))
        == "V3"
    )
    assert by_teller(hall, 0, "teller.prevote", vote, (min(first_close_ids(hall, ballot)),)) is None


def first_close_ids(hall: BallotCouncil, ballot: bytes) -> set[bytes]:
    """Return the ids of the operations with which tellers closed a ballot the first time."""
    return set(hall.world.council.ballot_box.ballots[ballot].instances[0].closes)


# --- certificates -------------------------------------------------------------------------------


def test_invalid_certificates_in_the_log_have_no_effect(hall: BallotCouncil) -> None:
    _, ballot = open_adoption_ballot(hall)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 2 * HOUR)
    state = hall.world.council.ballot_box.ballots[ballot]
    proof, agreement = state.certified[0], state.instances[0].agreement
    needs = agreement.quorum(agreement.precommits, *agreement.decided or (0, b""))
    good = list(proof.signatures)
    round = proof.round

    def certificate(record: bytes, signatures: bytes, **more: Any) -> str | None:
        deps = more.pop("deps", None)
        body = certify_body(ballot, **{"round": round, **more})
        return try_as_ada(hall, "teller.certify", body, () if deps else needs, parts=(record, signatures), deps=deps)

    signatures = pack_signatures(round, good)
    assert certificate(proof.record, signatures, round=round + 1) == "certify-round"
    assert certificate(proof.record[:-1] + b"\0", signatures) == "certify-record"
    assert certificate(proof.record, signatures, instance=1) == "certify-record"
    assert certificate(proof.record, signatures, deps=needs[:2]) == "certify-deps"
    assert certificate(proof.record, pack_signatures(round + 1, good), round=round + 1) == "certify-deps"
    assert certificate(proof.record, pack_signatures(round, good[:2])) == "certify-signatures"
    changed = good[0][1][:-1] + bytes([good[0][1][-1] ^ 1])
    assert certificate(proof.record, pack_signatures(round, [(good[0][0], changed), *good[1:]])) == "certify-signatures"
    stranger = sorted([(ADA.device(), good[0][1]), *good[1:]])
    assert certificate(proof.record, pack_signatures(round, stranger)) == "certify-signatures"
    assert certificate(proof.record, pack_signatures(round, [good[0], *good])) is not None
    assert certificate(proof.record, signatures) is None
    assert len(state.certificates) == 2
    assert state.certified[0].operation == min(state.certificates)


def test_an_extension_is_not_certified(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    hall.now += 3 * HOUR
    hall.until(hall.now + 60_000)
    state = hall.world.council.ballot_box.ballots[ballot]
    instance = state.instances[0]
    assert instance.agreement.decided is not None
    round, value = instance.agreement.decided
    assert len(state.instances) == 2
    needs = instance.agreement.quorum(instance.agreement.precommits, round, value)
    parts = (state.record(instance, value), pack_signatures(round, instance.agreement.signatures(round, value)))
    assert (
        try_as_ada(hall, "teller.certify", certify_body(ballot, round=round), needs, parts=parts) == "certify-extended"
    )


def test_certificate_of_an_unknown_instance_is_refused(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    parts = (b"\0", pack_signatures(0, []))
    assert (
        try_as_ada(hall, "teller.certify", certify_body(ballot, instance=5), (ballot,), parts=parts) == "certify-record"
    )


def test_recount_reports_an_invalid_choice(hall: BallotCouncil) -> None:
    """Tellers never count an answer that the question does not offer, but a forged certificate can contain one.

    The recount must then report that the answer is invalid.
    """
    state = hall.world.council.ballot_box.ballots[open_ballot(hall)]
    casts = [CastVote(bytes([n]), who, bytes(32), 0, 0, "perhaps") for n, who in enumerate(sorted(state.roll))]
    record = encode_decision_record(state, 0, bytes(32), [], CountedCasts(frozenset()), casts)
    assert read_decision(record)["result"] == {"elected": [], "refused": "ballot.answer"}


def test_a_dropped_certificate_ends_no_other_ballot(hall: BallotCouncil) -> None:
    certified, running = open_ballot(hall), open_ballot(hall, deadline=hall.now + 20 * HOUR)
    for ballot in (certified, running):
        hall.cast(ADA, ballot, "yes")
    hall.until(hall.now + 2 * HOUR)
    ballot_box = hall.world.council.ballot_box
    for ballot in (certified, running):
        (mine,) = ballot_box.ballots[ballot].casts
        ballot_box.discard(mine, ballot)
    assert ballot_box.running.keys() == {running}
    assert ballot_box.ballots.keys() == {certified, running}
    assert not ballot_box.ballots[running].casts
    # A ballot that loses its certificate is running again.
    ballot_box.discard(min(ballot_box.ballots[certified].certificates), certified)
    assert ballot_box.running.keys() == {certified, running}


@pytest.mark.parametrize(
    ("accepting", "declining", "is_late", "joins"),
    [
        pytest.param([0, 0], [], False, False, id="one teller twice"),
        pytest.param([0, 1], [], False, True, id="more than may lie"),
        pytest.param([0, 1], [], True, False, id="no quorum by the deadline"),
        pytest.param([0, 1], [2, 3], False, False, id="declined"),
        pytest.param([0, 1, 2], [], True, True, id="a quorum"),
    ],
)
def test_teller_sets_its_objections_aside_only_if_enough_others_accept(
    hall: BallotCouncil, accepting: list[int], declining: list[int], is_late: bool, joins: bool
) -> None:
    id = hall.world.say(ADA, "ballot.open", opening_body(hall), texts=("A stove?",))
    ballot = hall.world.council.ballot_box.ballots[id]
    tasks = [one for _, one in hall.tellers]
    accept_anyway(hall.world, [tasks[number] for number in accepting], id)
    assert len(ballot.accepts) == len(accepting)
    for number in declining:
        assert by_teller(hall, number, "teller.decline", {"ballot": id, "rule": "notice"}, (id,)) is None
    now = ballot.body.deadline if is_late else ballot.body.deadline - 1
    assert tasks[3]._ballots._answers.joins(ballot, now) is joins
