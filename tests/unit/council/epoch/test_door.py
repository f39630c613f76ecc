"""The door's checks of a decision against today's tellers, members and charter."""

from dataclasses import replace
from fractions import Fraction

import pytest
from msgspec import structs

from folkmoot.engine.councils.founding_rules import build_usual_charter
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.epoch.consent import Consent
from folkmoot_protocol.council.epoch.door import (
    drop_unbacked_winners,
    find_fault,
    has_enough_signatures,
    has_share_majority,
    permit_chosen_applicant,
)
from folkmoot_protocol.council.epoch.state import Invitation
from folkmoot_protocol.council.member_classes import Class, Classes
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.operations.kinds import Admit, Adopt, CharterChange, Office, Remove
from folkmoot_protocol.council.operations.seats import Believe, Delegate, Mandated
from folkmoot_protocol.council.voting.ballot_consent import read_consent
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.support.councils.real_charters import PLAIN, build_hosted_charter, build_setup_charter
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import World, small_charter

REMOVAL = Remove(b"f")


def build_state(charter=None, **changes):
    """Return a council of the members a to f, whose devices are A to F.
    changes: a member's name -> her other fields.
    """
    members = {
        name.encode(): replace(
            Member(name.encode(), b"", 0, frozenset({name.upper().encode()}), {}), **changes.get(name, {})
        )
        for name in "abcdef"
    }
    return replace(World().council.head, charter=charter or build_setup_charter(), members=members)


def signed_by(names, **more):
    return Consent("ballot", {name.encode(): name.upper().encode() for name in names}, **more)


@pytest.mark.parametrize(
    ("changes", "consent", "expected"),
    [
        pytest.param({}, signed_by("abcd"), True, id="more than half"),
        pytest.param({}, signed_by("abc"), False, id="half"),
        pytest.param({}, signed_by("abcxyz"), False, id="former members"),
        pytest.param({"f": {"absent": True}}, signed_by("abc"), False, id="away"),
        pytest.param({"f": {"since": 1}}, signed_by("abc"), True, id="a newcomer is not needed"),
        pytest.param({"f": {"since": 1}}, signed_by("abf"), False, id="a newcomer does not count"),
        pytest.param({"d": {"devices": frozenset()}}, signed_by("abcd"), False, id="revoked before"),
        pytest.param(
            {"d": {"devices": frozenset()}},
            signed_by("abcd", begun=build_state().find_start(b"")),
            True,
            id="revoked since",
        ),
        pytest.param(
            {"d": {"devices": frozenset(), "person": b"new"}},
            signed_by("abcd", begun=build_state().find_start(b"")),
            False,
            id="new keys since",
        ),
        pytest.param({}, Consent("ballot", dict.fromkeys([b"a", b"b", b"c", b"d"], b"")), True, id="instructions"),
        pytest.param({}, signed_by("abcde", unknown_others=1), True, id="secret"),
        pytest.param({}, signed_by("abcdx", unknown_others=1), False, id="secret, with a former member"),
    ],
)
def test_a_removal_needs_more_than_half_of_todays_members(changes, consent, expected):
    assert has_enough_signatures(build_state(**changes), REMOVAL, consent) is expected


def test_an_everyday_decision_needs_no_further_signatures():
    assert has_enough_signatures(build_state(), Office("Cook", [b"a"]), signed_by(""))


def test_a_lower_threshold_of_the_charter_suffices():
    assert has_enough_signatures(build_state(build_hosted_charter()), Admit(b"x"), signed_by("a"))
    assert not has_enough_signatures(build_state(build_hosted_charter()), Admit(b"x"), signed_by("x"))


def test_the_signers_need_most_of_todays_shares_except_for_new_keys():
    state = build_state(structs.replace(build_setup_charter(), shares=1), e={"shares": 3})
    assert has_share_majority(state, REMOVAL, signed_by("abce"))
    assert not has_share_majority(state, REMOVAL, signed_by("abcd"))
    assert not has_share_majority(state, REMOVAL, signed_by("abcde", unknown_others=1))
    assert has_share_majority(state, Believe(b"e", b""), signed_by("abcd"))


def test_a_founder_alone_can_end_the_first_day_but_change_nothing_else():
    charter = build_hosted_charter()
    usual = build_usual_charter(charter)

    def passes(**changes):
        effect = CharterChange(charter={**usual, **changes}, replaces=charter.digest())
        return not find_fault(build_state(charter), effect, signed_by("a"))

    assert passes()
    assert not passes(name="Ada's Street")
    assert not passes(size={**usual["size"], "max": 6})
    assert not passes(size="any")


def test_lowering_a_higher_threshold_for_admissions_needs_the_members() -> None:
    usual = build_usual_charter(build_hosted_charter())
    strict = parse_charter({**usual, "thresholds": {**usual["thresholds"], "admission": ["at_least", 2, 3]}})
    effect = CharterChange(charter=usual, replaces=strict.digest())
    assert find_fault(build_state(strict), effect, signed_by("a")) == lapse_reasons.TOO_FEW_ASKED


def test_only_the_choice_of_a_sole_member_admits_without_a_decision() -> None:
    invitations = {b"alone": Invitation(b"a", 1, None, decided=True), b"among others": Invitation(b"a", 1, None)}
    state = replace(build_state(), invitations=invitations)
    assert permit_chosen_applicant(state, b"alone", b"request").effect == Admit(b"request")
    assert permit_chosen_applicant(state, b"among others", b"request") is None
    assert permit_chosen_applicant(state, b"unknown", b"request") is None


def test_a_ballot_needs_the_charters_quorum_and_an_assembly_its_own() -> None:
    everyone = frozenset(build_state().members)
    two = signed_by("ab", asked=everyone, voted=frozenset({b"a", b"b"}))
    state = build_state(small_charter(ballots={"quorum": ["more_than", 1, 2]}))
    assert find_fault(state, Office("Cook", [b"a"]), two) == lapse_reasons.TOO_FEW_AGREED
    assert not find_fault(state, Office("Cook", [b"a"]), replace(two, way="assembly"))


@pytest.mark.parametrize(
    ("by", "workers", "away", "signers", "passes"),
    [
        pytest.param("each", "abc", "", "abde", True, id="a majority in each"),
        pytest.param("each", "abc", "", "adef", False, id="a minority of the workers"),
        pytest.param("shares", "abc", "", "adef", True, id="classes with shares"),
        pytest.param("each", "abc", "ab", "abde", True, id="signers count although they are away"),
        pytest.param("each", "a", "a", "bcd", True, id="no worker is present"),
    ],
)
def test_a_motion_for_a_text_needs_a_majority_in_each_class(by, workers, away, signers, passes) -> None:
    listed = [format_operation_id(name.encode()) for name in workers]
    classes = Classes(by, [Class("users"), Class("workers", listed)])
    charter = build_setup_charter()
    charter = structs.replace(charter, ballots=structs.replace(charter.ballots, classes=classes))
    state = build_state(charter, **{name: {"absent": True} for name in away})
    consent = replace(signed_by(signers), way="motion")
    assert (not find_fault(state, Adopt(b"text", b"version", None), consent)) is passes


def test_an_election_of_delegates_without_a_backed_winner_has_no_effect() -> None:
    election = Mandated(b"parent", [Delegate(b"a", b"A", b"", b"")], 0, 1)
    for share, expected in ((Fraction(1, 2), (election, [])), (Fraction(1, 3), (None, [b"a"]))):
        consent = signed_by("abc", backing={b"a": share}, seats=2)
        assert drop_unbacked_winners(build_state(), election, consent) == expected


def test_a_secret_ballot_names_all_voters_and_how_many_were_not_in_favour():
    council = SecretCouncil("Ben", "Cyd", "Dov", profile="1")
    ballot, voters = council.open(PLAIN), council.people[:3]
    for who, choice in zip(voters, ("yes", "no", "abstain"), strict=True):
        council.vote(ballot, who, choice)
    council.run(900)
    consent = read_consent(ballot, ballot.final, council.council.branch.links[-1])
    assert consent.signers == {membership(council.world, who): who.device() for who in voters}
    assert consent.unknown_others == 2
    assert consent.way == "ballot"
