"""Compare a relay, the ballot that passes on a parent council's question, with that question in the parent's log."""

from node.councils.council_service import CouncilService
from node.parsing.effect_sheet import read_sheet
from protocol.council.operations.ballot_effects import read_effect
from protocol.council.operations.kinds import CharterChange
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot


def check_relay(service: CouncilService, relay: Ballot) -> bool | None:
    """Return whether a relay has the subject and the text of the ballot that it answers, and ends before it.

    None while that ballot or a text is missing. True if this node does not receive the parent's log, since the council
    could otherwise never answer.
    """
    effect = read_effect(relay.body.effect)
    assert isinstance(effect, Instruct)
    parent = service.councils.get(effect.parent)
    if parent is None:
        return True
    original, subject = parent.box.ballots.get(effect.ballot), relay.body.endorses
    if original is None:
        return None if parent.entitled(service.node) else True
    if subject != original.body.endorses or relay.body.deadline >= original.current.deadline:
        return False
    if subject is None or subject not in parent.talk.proposal_of:
        # A question from further up has no wording in this log, and earlier releases attach none for a charter.
        needs_sheet = original.body.effect is None and original.charter.behaviour.delegates_only_propose
        return _check_sheet(service, relay, original) if needs_sheet else True
    if relay.body.text is None:
        return relay.opener is None  # A teller also asks if the text has not reached it yet.
    version = parent.talk.proposals[parent.talk.proposal_of[subject]].versions[subject]
    text = service.find_attachment(parent.id, subject, version.body.text)
    copy = service.find_attachment(relay.council, relay.id, relay.body.text)
    if text is None or copy is None:
        return None
    # The opener may put her reason for asking before the text.
    return _normalize(copy.data).endswith(_normalize(text.data))


def _check_sheet(service: CouncilService, relay: Ballot, original: Ballot) -> bool | None:
    """Return whether a relay carries the effect that it asks about, and any charter that this would replace."""
    if relay.body.text is None:
        return False
    copy = service.find_attachment(relay.council, relay.id, relay.body.text)
    if copy is None:
        return None
    sheet = read_sheet(copy.data.decode(errors="replace"), relay.body.endorses)
    return sheet is not None and (
        not isinstance(sheet.effect, CharterChange) or sheet.before == original.charter.data()
    )


def _normalize(text: bytes) -> str:
    return " ".join(text.decode(errors="replace").split())
