"""Follow a yes to the text that it would adopt, in this council or above, and say what comes with that text."""

from folkmoot.engine.councils.relayed_words import is_relay, load_text
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.federation.relay_notes import MISSING_NOTE, build_relay_notes
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.views.queries.discussion.text_changes import list_effects
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.motions.riders import compute_riders_key, list_riders
from folkmoot.views.schemas.terms import TermsAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Adopt, Move
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


def build_terms(service: CouncilSource, home: Council, id: bytes) -> TermsAnswer:
    """Return what a yes by a member of `home` covers, as far as the logs here show it.

    id: that of a version, a motion, or a ballot of this council or one above it. Anything else covers nothing.
    """
    motion = home.motions.get(id)
    subject = _find_approved(motion.body.effect) if motion is not None and isinstance(motion.body, Move) else id
    visited = set[bytes]()
    ballot: Ballot | None = None
    while subject is not None and subject not in visited:
        visited.add(subject)
        for council in service.councils.values():
            if subject in council.discussion.proposal_of:
                return _build_text_terms(service, council, subject, ballot)
        ballots = (
            one.ballot_box.ballots[subject] for one in service.councils.values() if subject in one.ballot_box.ballots
        )
        ballot = next(ballots, None)
        if (missing := _describe_missing(service, home, subject, ballot)) is not None:
            return TermsAnswer(missing=missing)
        subject = None if ballot is None else _find_voted(service, ballot)
    return TermsAnswer()


def _find_approved(effect: object) -> bytes | None:
    """Return the id of the version that an effect adopts, or of the ballot in which it allows a yes. Otherwise None."""
    if isinstance(effect, Adopt):
        return effect.version
    if not isinstance(effect, Instruct):
        return None
    choices = (*effect.allowed, *(part[2] for part in effect.split))
    return effect.ballot if "yes" in choices or "agree" in choices else None


def _find_voted(service: CouncilSource, ballot: Ballot) -> bytes | None:
    """Return the id of the version or ballot that a yes in `ballot` approves, or None."""
    if not ballot.endorsing or is_relay(ballot):
        return _find_approved(read_effect(ballot.body.effect))
    asked = find_asked_effect(service, service.councils[ballot.council], ballot)
    return ballot.body.endorses if asked is None else _find_approved(asked.sheet.effect)


def _describe_missing(service: CouncilSource, home: Council, id: bytes, ballot: Ballot | None) -> str | None:
    passed = find_passed_question(service, home, id)
    if passed is not None and passed.words is None:
        return audience_language(service).gettext(MISSING_NOTE)
    return build_relay_notes(service, ballot).missing


def _build_text_terms(service: CouncilSource, council: Council, version: bytes, ballot: Ballot | None) -> TermsAnswer:
    body = council.discussion.proposals[council.discussion.proposal_of[version]].versions[version].body
    _, is_arriving = load_text(service, council.id, version, body.text)
    is_adopting = ballot is not None and ballot.council == council.id and not ballot.endorsing
    riders = list_riders(council, version, ballot.id if ballot is not None and is_adopting else None)
    return TermsAnswer(
        attached=compute_riders_key(riders),
        words=list_effects(service, council, version) if riders else [],
        authors=sorted({format_operation_id(one.author) for one in riders if one.author is not None}),
        has_text=not is_arriving,
    )
