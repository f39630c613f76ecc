"""Mark the decisions that took effect under older rules, although the door would have refused them."""

from dataclasses import replace

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect
from folkmoot.views.queries.ballots.old_assemblies import map_outdated_results
from folkmoot.views.queries.tellers.teller_alarm import list_alarming_ballots
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch import door
from folkmoot_protocol.council.epoch.consent import Consent
from folkmoot_protocol.council.epoch.state import DecidedEffect, EpochState
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_consent import read_consent
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision


def describe_ballot_doubt(council: Council, ballot: Ballot, language: Language) -> str | None:
    """Return a warning if the door would have refused a ballot's result, or one of its winners.

    The result of an assembly under terms that the council had given up also gets one.
    """
    if ballot.assembly is not None and ballot.id in map_outdated_results(council):
        return language.gettext(
            "This vote followed rules for assemblies that we had given up, but its result counts. "
            "If you did not know of this assembly, replace the counting computer, and then decide the question again."
        )
    settled = find_epoch_effect(council, ballot)
    certified = ballot.final
    if settled is None or certified is None or ballot.endorsing or not _is_unchecked(council, certified.operation):
        return None
    effect = ballot.effect(certified)
    is_question = ballot.body.effect is None and ballot.voters is None and not ballot.drawn
    if effect is None and not (is_question and is_decision_adopted(read_decision(certified.record))):
        return None
    if ballot in list_alarming_ballots(council):
        return _format_doubt(describe_failure(lapse_reasons.TELLERS_REPLACED, language), language)
    consent = read_consent(ballot, certified, council.branch.links[settled[0] - 1])
    # Older rules do not record which devices a ballot began with, so all count.
    consent = replace(consent, signers=dict.fromkeys(consent.signers, b""))
    return _describe_doubt(council, settled[0], effect, consent, language)


def describe_motion_doubt(council: Council, motion: bytes, language: Language) -> str | None:
    """Return a warning if the door would have kept a decided motion open."""
    if not _is_unchecked(council, motion):
        return None
    epoch, entry = council.settled[motion]
    body = council.motions[motion].body
    assert isinstance(body, Move)
    signers = filter(None, map(council.membership_of, entry.get("assents", ())))
    return _describe_doubt(council, epoch, body.effect, Consent("motion", dict.fromkeys(signers, b"")), language)


def describe_adoption_doubt(council: Council, proposal: bytes, language: Language) -> str | None:
    """Return a warning if the door would have refused the decision that adopted a proposal's text."""
    adopted = council.head.adopted.get(proposal)
    entries = () if adopted is None else council.branch.links[adopted.epoch].effects
    entry = next((one for one in reversed(entries) if one["kind"] == "adopt" and one["proposal"] == proposal), None)
    if entry is None:
        return None
    if "ballot" in entry:
        return describe_ballot_doubt(council, council.ballot_box.ballots[entry["ballot"]], language)
    return describe_motion_doubt(council, entry["reason"], language)


def _is_unchecked(council: Council, cause: bytes) -> bool:
    """Return whether an epoch applied a motion or a certificate under rules without a door."""
    if cause not in council.settled:
        return False
    epoch, entry = council.settled[cause]
    return entry["kind"] != "lapse" and not council.charters[epoch - 1].behaviour.one_door


def _describe_doubt(
    council: Council, epoch: int, effect: DecidedEffect | None, consent: Consent, language: Language
) -> str | None:
    before, after = council.branch.links[epoch - 1 : epoch + 1]
    state = replace(council.head, number=before.number, charter=council.charters[before.number], offices=before.offices)
    # The states within an epoch are not kept, so a decision is judged with and without those who left in it.
    stayed = {who: member for who, member in before.members.items() if who in after.members}
    faults = [_find_fault(replace(state, members=roll), effect, consent, language) for roll in (before.members, stayed)]
    return _format_doubt(faults[0], language) if all(faults) else None


def _find_fault(state: EpochState, effect: DecidedEffect | None, consent: Consent, language: Language) -> str:
    if why := door.find_fault(state, effect, consent):
        return describe_failure(why, language) if effect is not None or why == lapse_reasons.TOO_FEW_ASKED else ""
    _, dropped = door.drop_unbacked_winners(state, effect, consent)
    return language.gettext("too few votes were for one of the winners") if dropped else ""


def _format_doubt(why: str, language: Language) -> str:
    return language.gettext(
        "This was decided under older rules. The newest rules would refuse it: %(why)s. If you doubt that most of us want it, ask again.",
        why=why,
    )
