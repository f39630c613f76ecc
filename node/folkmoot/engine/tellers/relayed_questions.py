"""Compare a relay, the ballot that passes on a parent council's question, with that question in the logs above."""

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.relayed_leads import has_lead_mark, needs_lead_mark
from folkmoot.engine.councils.relayed_words import (
    RelayedWords,
    is_relay,
    list_relayed_ballots,
    read_copy,
    read_relayed_words,
)
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.tellers.answer_checks import check_answer_ballot
from folkmoot.formats.parsing.effect_sheet import read_sheet
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot


def check_with_parent(service: CouncilService, ballot: Ballot) -> bool | None:
    """Return whether a teller may accept a ballot that answers a parent council, or None until that is known."""
    return check_relay(service, ballot) if ballot.endorsing else check_answer_ballot(service, ballot)


def check_relay(service: CouncilService, relay: Ballot) -> bool | None:
    """Return whether a relay has the subject of the ballot that it answers, ends before it, and has the right words.

    Those are the words in the highest log that has them. None while that ballot or a text is missing. True if this node
    does not receive the parent's log, since the council could otherwise never answer.
    """
    effect = read_effect(relay.body.effect)
    subject = relay.body.endorses
    assert isinstance(effect, Instruct)
    view = VisitorView(service)  # The logs from which this teller would copy the words itself.
    chain = list_relayed_ballots(view.councils, relay)
    if len(chain) == 1:
        parent = service.councils.get(effect.parent)
        return None if parent is not None and parent.entitled(service.node) else True
    if any(one.body.endorses != subject for one in chain) or relay.body.deadline >= chain[1].current.deadline:
        return False
    if relay.standpoints.counts_leads and has_lead_mark(view, relay) != needs_lead_mark(view, relay.charter, chain[1]):
        return False  # Members would be told that their answers bind when they do not, or the reverse.
    top = chain[-1]
    words = read_relayed_words(view, chain[1])
    copy = read_copy(service, relay)
    if copy.is_arriving:
        return None
    if not is_relay(top) and subject not in service.councils[top.council].discussion.proposal_of:
        return _check_sheet(relay, copy, top, words)
    if relay.body.text is None:
        # A teller also asks if the text has not reached it. One that has the text declines, and then asks itself.
        return relay.opener is None and words.text is None
    has_reason = any(is_relay(one) and one.opener is not None for one in chain)
    return None if words.is_arriving else _has_same_words(copy, words, subject, has_reason=has_reason)


def _check_sheet(relay: Ballot, copy: RelayedWords, original: Ballot, words: RelayedWords) -> bool:
    """Return whether a relay carries the effect that it asks about, its origin, and any charter that it replaces."""
    sheet = read_sheet(copy.text or "", relay.body.endorses)
    if sheet is None:  # Earlier releases attach none for a charter.
        is_plain = relay.body.text is None or relay.opener is not None
        return is_plain and not original.charter.behaviour.delegates_only_propose
    is_charter = isinstance(sheet.effect, CharterChange)
    return copy.origin == words.origin and (not is_charter or sheet.before == original.charter.data())


def _has_same_words(copy: RelayedWords, words: RelayedWords, subject: bytes | None, *, has_reason: bool) -> bool:
    """Return whether a copy repeats `words`.

    has_reason: whether a member opened a relay on the way. She words its title, and may put a reason before the text.
    """
    if copy.text is None or words.text is None:
        return False
    if (sheet := read_sheet(words.text, subject)) is not None:
        return read_sheet(copy.text, subject) == sheet  # Readers word an effect themselves.
    if has_reason:
        return collapse_spaces(copy.text).endswith(collapse_spaces(words.text))
    return (copy.origin, copy.text) == (words.origin, words.text) and words.title in (None, copy.title)
