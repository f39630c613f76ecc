"""Find out whether a decision is in force: its changes may have been replaced, or never took effect."""

from collections.abc import Sequence

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.effects import find_unendorsed_subject
from folkmoot.views.messages.failure_reasons import NOT_IN_FORCE_YET, describe_failure
from folkmoot.views.messages.federation.referrals import find_entry_referral
from folkmoot.views.messages.motions.charter_history import find_revision
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.phrases import format_member_names
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.recorded_outcomes import is_refused
from folkmoot.views.queries.members.returning_members import list_returned_members
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import EpochState
from folkmoot_protocol.council.epoch_entry import EpochEntry, MandateEntry, OfficeEntry
from folkmoot_protocol.ids import Membership, digest


def find_end_reason(council: Council, names: PeopleNames, epoch: int, effect: EpochEntry) -> str | None:
    """Return why a decision is no longer valid, as a clause such as `our rules have changed again since`.

    None while it is valid.

    epoch: the number of the council's signed state that put the decision into effect.
    effect: the change that it made, as plain data.
    """
    if (referral := find_entry_referral(council, effect)) is not None:
        if referral.failure is not None:
            return describe_failure(referral.failure, names.language)
        return None if referral.end is None else find_end_reason(council, names, *referral.end)
    return _find_text_end_reason(council, names.language, epoch, effect) or _find_role_end_reason(
        council, names, epoch, effect
    )


def describe_not_in_force(council: Council, names: PeopleNames, epoch: int, effect: EpochEntry) -> str | None:
    """Describe that a decision is no longer in force, or not yet, and why.

    An example is `No longer valid: ben is no longer a member`. Returns None if the decision is in force.

    epoch: the number of the council's signed state with the decision.
    effect: the change that it made, as plain data.
    """
    if has_failed_endorsement(council, effect):
        return "Not in force: too few of the member councils agreed"
    if find_unendorsed_subject(council, effect) is not None:
        return NOT_IN_FORCE_YET
    reason = find_end_reason(council, names, epoch, effect)
    if reason is None:
        return None
    if (referral := find_entry_referral(council, effect)) is not None and referral.failure is not None:
        return f"Not in force: {reason}"
    return f"{'No longer in force' if effect['kind'] in ('adopt', 'charter') else 'No longer valid'}: {reason}"


def has_failed_endorsement(council: Council, effect: EpochEntry) -> bool:
    """Return whether the member councils refused what an entry of an epoch put to them."""
    if (referral := find_entry_referral(council, effect)) is not None:
        return is_refused(council, referral.subject, referral)
    if effect["kind"] != "adopt" or find_unendorsed_subject(council, effect) is None:
        return False
    return is_refused(council, effect["version"])


def _find_text_end_reason(council: Council, language: Language, epoch: int, effect: EpochEntry) -> str | None:
    """Return why a decision about a text, the charter, a committee or another council no longer holds, or None.

    epoch: the number of the council's signed state that put the decision into effect.
    effect: the change that the decision made, as plain data.
    """
    head = council.head
    match effect["kind"]:
        case "adopt":
            adoption = head.adopted[effect["proposal"]]
            # A text stays in force while its successor waits for the member councils.
            if adoption.version != effect["version"] and not head.is_version_in_force(effect["version"]):
                return language.gettext("another text has replaced it")
            if has_failed_endorsement(council, effect):
                return language.gettext("too few of our communes agreed")
            return language.gettext("its text was deleted") if _is_text_erased(council, effect["version"]) else None
        case "charter":
            revision = find_revision(council, epoch, effect)
            return (
                None
                if revision is None or revision.end is None
                else language.gettext("our rules have changed again since")
            )
        case "form" | "reform":
            committee = head.committees.get(effect["committee"])
            if committee is None:
                return language.gettext("that committee no longer exists")
            is_same = digest(committee.remit.encode()) == effect["remit"] and set(committee.members) <= {
                *effect["members"]
            }
            return None if is_same else language.gettext("the committee has changed since")
        case "join":
            return None if effect["parent"] in head.parents else language.gettext("we have since left that council")
        case "part":
            return language.gettext("we have since decided otherwise") if effect["parent"] in head.parents else None
        case "instruct":
            instruction = own_instruction(council, effect["parent"], effect["ballot"])
            return (
                None
                if instruction is None or instruction.number <= epoch
                else language.gettext("we have since decided otherwise")
            )
        case "hand-up":
            is_handed_up = (effect["parent"], effect["matter"]) in head.matters
            return None if is_handed_up == effect["handed"] else language.gettext("we have since decided otherwise")
        case _:
            return None


def _is_text_erased(council: Council, version: bytes) -> bool:
    proposal = council.discussion.proposals[council.discussion.proposal_of[version]]
    return proposal.versions[version].body.text in council.erased(version)


def _describe_departures(names: PeopleNames, departed: Sequence[bytes]) -> str:
    """Say that these people are no longer members."""
    return names.language.ngettext(
        "%(people)s is no longer a member",
        "%(people)s are no longer members",
        len(departed),
        people=format_member_names(names, departed),
    )


def _list_round_winners(council: Council, effect: OfficeEntry) -> Sequence[Membership]:
    """List whom a round of an election at an assembly added to an office. Empty for other changes of an office.

    Such a result holds as long as these members have the office, whoever else has it.
    """
    if "step" not in effect:
        return ()
    results = (one for found in council.head.results.values() for one in found if one.office == effect["office"])
    ballots = council.ballot_box.ballots
    return next(
        (
            one.winners
            for one in results
            if one.ballot in ballots and effect["reason"] in ballots[one.ballot].certificates
        ),
        (),
    )


def _find_role_end_reason(council: Council, names: PeopleNames, epoch: int, effect: EpochEntry) -> str | None:
    """Return why a decision about a person's membership or role, or about the tellers, no longer holds, or None.

    epoch: the number of the council's signed state that put the decision into effect.
    effect: the change that the decision made, as plain data.
    """
    head = council.head
    language = names.language
    match effect["kind"]:
        case "office":
            holders = head.offices.get(effect["office"], ())
            returned = list_returned_members(council)
            winners = _list_round_winners(council, effect)
            members = winners or effect["members"]
            former = [member for member in members if member not in head.members]
            if departed := [member for member in former if member not in returned]:
                return _describe_departures(names, departed)
            if rejoined := [returned[member] for member in former if returned[member] not in holders]:
                return language.ngettext(
                    "%(people)s left and rejoined, and has to be elected again",
                    "%(people)s left and rejoined, and have to be elected again",
                    len(rejoined),
                    people=format_member_names(names, rejoined),
                )
            given = {returned.get(member, member) for member in members}
            if not (given <= set(holders) if winners else given == set(holders)):
                if not holders:
                    return language.gettext("no one has that task now")
                return language.gettext(
                    "that task now belongs to %(people)s", people=format_member_names(names, holders)
                )
        case "admit" | "rekey":
            member = head.members.get(Membership(effect["membership"]))
            if member is None:
                is_back = effect["membership"] in list_returned_members(council)
                return None if is_back else _describe_departures(names, [effect["membership"]])
            if effect["kind"] == "rekey" and member.person != effect["person"]:
                return language.gettext(
                    "%(name)s has newer recovery words now", name=names.person(effect["membership"]).name
                )
        case "tellers":
            if {teller.key for teller in head.tellers} != {teller["key"] for teller in effect["tellers"]}:
                return language.gettext("the counting computers have changed since")
        case "recall":
            mandate = head.mandates.get(effect["parent"])
            is_delegate = mandate is not None and effect["person"] in dict(mandate.delegates)
            return language.gettext("we have since decided otherwise") if is_delegate else None
        case "mandate":
            return _find_mandate_end_reason(head, language, effect)
    return None


def _find_mandate_end_reason(head: EpochState, language: Language, effect: MandateEntry) -> str | None:
    """Return why a decision that appointed a delegate to a parent council is no longer in force, or None if it is.

    head: the council's latest state.
    effect: the appointment, as plain data.
    """
    mandate = head.mandates.get(effect["parent"])
    if effect["parent"] not in head.parents:
        return language.gettext("we have since left that council")
    if mandate is None:
        return language.gettext("no one represents us there now")
    if mandate.delegates[0][0] != effect["delegates"][0]["person"]:
        return language.gettext("someone else represents us there now")
    is_same_term = (mandate.since, mandate.until) == (effect["since"], effect["until"])
    return None if is_same_term else language.gettext("we have since decided otherwise")


def format_result_headline(verdict: str, chosen: Sequence[str], *, drawn: bool, but: str | None) -> str:
    """Return the headline of a ballot's result. If the result is not in force, the headline starts with the reason.

    verdict: the headline while the result is in force.
    chosen: the names of those who were elected.
    drawn: whether they were chosen by lot.
    but: a clause that says why the result is not in force; None if it is in force.
    """
    if but is None:
        return verdict
    if chosen:
        return f"{but}. {'Lots were drawn for' if drawn else 'The vote elected'} {', '.join(chosen)}."
    return f"{but}. The vote was in favour."
