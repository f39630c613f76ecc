"""Say what the door will require of a ballot's result, before anyone votes."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.opened_ballots import opens_election
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch import door
from folkmoot_protocol.council.epoch.consent import Consent
from folkmoot_protocol.council.epoch.state import EpochState
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Elect, Office
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import count_needed_in_favour
from folkmoot_protocol.counting.elections import ApprovalElection
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.secret_votes import MIN_VOTES

NEEDS_BACKING: Final = gettext_noop(
    "A winner only gets the role if more votes are for them than for no candidate at all."
)


def list_ballot_needs(council: Council, ballot: Ballot, language: Language) -> list[str]:
    """List what a running ballot needs besides its own terms, or why it cannot take effect."""
    state = council.coming()
    effect = read_effect(ballot.body.effect)
    if not _meets_door(state, ballot, effect):
        return []
    if ballot.drawn:
        if not isinstance(effect, Elect):
            return []
        pool = frozenset(ballot.now(Membership(one)) for one in effect.candidates if one is not None)
        return list_lot_warnings(state, effect.office, pool, language)
    consent = _build_consent(ballot)
    if not door.asks_majority(state, consent):
        today = state.list_voters().keys()
        text = language.gettext(
            "This vote only asks %(asked)s of today’s %(people)s members. It has to ask more than half, so it will have no effect. Start a new vote.",
            asked=len(today & consent.asked),
            people=len(today),
        )
        return [text]
    if effect is None and ballot.assembly is None:
        return []
    return [
        *_describe_turnout(state, ballot, consent, language),
        *_describe_signatures(state, ballot, effect, language),
        *_describe_backing(state, ballot, effect, language),
    ]


def list_lot_warnings(state: EpochState, office: str, pool: frozenset[Membership], language: Language) -> list[str]:
    """Return a warning if a lot among `pool` would not fill an office by itself, otherwise an empty list."""
    consent = Consent("lot", asked=pool)
    if not state.charter.behaviour.one_door or not door.find_fault(state, Office(office, []), consent):
        return []
    reason = (
        language.gettext("A lot can only fill a vacant role without special rights.")
        if door.asks_majority(state, consent)
        else language.gettext("A lot only fills a role if it is drawn among more than half of us.")
    )
    return [reason + " " + language.gettext("Those who are drawn here only get the role if we agree to it afterwards.")]


def count_effective_turnout(council: Council, ballot: Ballot, needed: int) -> int:
    """Return how many have to vote for a ballot's result to take effect. needed: how many for any result."""
    state = council.coming()
    effect = read_effect(ballot.body.effect)
    if not _meets_door(state, ballot, effect) or (effect is None and ballot.assembly is None):
        return needed
    return _raise_turnout(state, _build_consent(ballot), needed)


def _meets_door(state: EpochState, ballot: Ballot, effect: object) -> bool:
    """Return whether the door will check who took part in a ballot."""
    if ballot.endorsing or ballot.body.committee is not None:
        return False
    return state.charter.behaviour.one_door and not door.ends_first_day(state.charter, effect)


def _build_consent(ballot: Ballot) -> Consent:
    return Consent("ballot" if ballot.assembly is None else "assembly", asked=frozenset(map(ballot.now, ballot.roll)))


def _raise_turnout(state: EpochState, consent: Consent, needed: int) -> int:
    """Return the lowest number of voters, from `needed` upwards, that the door accepts."""
    asked = [*state.list_voters().keys() & consent.asked]
    while needed < len(asked) and door.find_fault(state, None, replace(consent, voted=frozenset(asked[:needed]))):
        needed += 1
    return needed


def _describe_turnout(state: EpochState, ballot: Ballot, consent: Consent, language: Language) -> Iterator[str]:
    """Yield a sentence if the door requires more voters than the ballot's own quorum."""
    own = max(ballot.quorum.needed(len(ballot.roll)), MIN_VOTES if ballot.secret else 1)
    if (needed := _raise_turnout(state, consent, own)) > own:
        yield describe_effective_turnout(needed, language)


def describe_effective_turnout(needed: int, language: Language) -> str:
    """Say how many have to vote for a result to take effect."""
    return language.gettext("This only takes effect if at least %(needed)s of us vote.", needed=needed)


def _describe_signatures(state: EpochState, ballot: Ballot, effect: object, language: Language) -> Iterator[str]:
    needed = door.count_needed_signatures(state, effect)
    if door.changes_who_decides(effect):  # The door asks for a majority at most, and the count for the charter's share.
        needed = max(needed, count_needed_in_favour(ballot, effect, ()))
    if needed > 1:
        yield language.gettext(
            "This only takes effect if at least %(needed)s of today’s %(people)s members vote for it.",
            needed=needed,
            people=len(state.list_voters()),
        )
    if not door.has_share_majority(state, effect, Consent("ballot")):
        yield language.gettext("Those in favour have to hold more than half of today’s shares.")


def _describe_backing(state: EpochState, ballot: Ballot, effect: object, language: Language) -> Iterator[str]:
    # An election by ticks states its own rule, which is stricter.
    if not isinstance(effect, Elect | ElectDelegates) or opens_election(ballot.body):
        return
    yield language.gettext(NEEDS_BACKING)
    if None in effect.candidates and get_rule(ballot.body.question).takes is ApprovalElection:
        yield language.gettext("If you also choose the answer that elects no one, your answer is for no candidate.")
    if share := door.compute_needed_backing(state, effect, ballot.body.question.seats):
        yield language.gettext("At least %(share)s of the votes have to be for them.", share=str(share))
