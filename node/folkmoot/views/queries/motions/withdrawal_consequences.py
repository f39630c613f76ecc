"""Warn a member of the ballots and copies that depend on a proposal, an invitation or a text that she is about
to withdraw.
"""

from collections.abc import Iterator
from dataclasses import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.ballots.ballot_events import describe_ballot
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.upward_proposals import list_upward_proposals
from folkmoot.views.schemas import ConsequenceAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effects import predict_lapse
from folkmoot_protocol.council.epoch.record import EpochState
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Admit, Adopt
from folkmoot_protocol.council.voting.consequences import MAX_TEXT_PINNING


def list_withdrawal_consequences(
    service: CouncilSource, council: Council, names: PeopleNames, operation: bytes, *, erased: bool = False
) -> list[ConsequenceAnswer]:
    """Return a warning for each undecided ballot that depends on a proposal or an invitation about to be withdrawn.

    The warning says whether the ballot would have no result, or would go on anyway. Copies in councils above go on.

    operation: the id of the proposal or the invitation, or of the text to erase.
    erased: True if a text is to be erased, and not withdrawn.
    """
    before = council.pending()
    after = (
        replace(before, own_erased=before.own_erased | {(operation, 0)})
        if erased
        else _mark_withdrawn(before, operation)
    )
    warnings = [] if erased else list(_list_copy_warnings(service, council, names, operation))
    for ballot in council.ballot_box.ballots.values():
        if ballot.id in council.head.decided:
            continue
        effect = read_effect(ballot.body.effect)
        if not isinstance(effect, Adopt | Admit) or find_standing(service, council, ballot).phase in (
            "waiting",
            "failed",
        ):
            continue
        if predict_lapse(before, effect) is not None or predict_lapse(after, effect) is None:
            continue
        title = capitalize(describe_ballot(service, council, ballot), names.language)
        language = names.language
        # Under newer rules the vote continues anyway, unless its text is erased and it runs for months.
        if council.charter.behaviour.ballots_protect_texts and not (erased and ballot.lasts > MAX_TEXT_PINNING):
            text = language.gettext("%(title)s is about this, and will go on anyway.", title=title)
            warnings.append(ConsequenceAnswer(kind="goes-on", words=text))
        else:
            text = language.gettext(
                "%(title)s is about this. If you go ahead, that vote will have no result.", title=title
            )
            warnings.append(ConsequenceAnswer(kind="vote", words=text))
    return warnings


def _list_copy_warnings(
    service: CouncilSource, council: Council, names: PeopleNames, proposal: bytes
) -> Iterator[ConsequenceAnswer]:
    for text in list_upward_proposals(service, council, proposal):
        if text.last_copy is not None and not text.last_copy.withdrawn:
            words = names.language.gettext(
                "This was already taken up to %(name)s. Withdrawing it here does not withdraw the copy there.",
                name=text.last_copy.council_name,
            )
            yield ConsequenceAnswer(kind="goes-on", words=words)
        elif text.state == "unknown":
            words = names.language.gettext(
                "This may have been taken up to %(name)s. Withdrawing it here does not withdraw a copy there.",
                name=text.parent_name,
            )
            yield ConsequenceAnswer(kind="goes-on", words=words)


def _mark_withdrawn(state: EpochState, operation: bytes) -> EpochState:
    """Return a copy of the council's state in which the proposal or invitation with the id `operation` is withdrawn."""
    invitation = state.invitations.get(operation)
    rest = {id: other for id, other in state.invitations.items() if id != operation}
    return replace(
        state,
        withdrawn=state.withdrawn | {operation},
        invitations=rest if invitation is None else {**rest, operation: replace(invitation, withdrawn=True)},
    )
