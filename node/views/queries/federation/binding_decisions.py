"""Find out whether the texts that a council's parent councils adopted are in force in that council."""

from msgspec.structs import replace

from node.engine.councils.relayed_words import list_relayed_ballots, read_relayed_words
from node.engine.councils.visitor_view import CouncilSource
from node.engine.federation.endorsement_ballots import is_dead_duplicate
from node.views.messages.audience_language import audience_language
from node.views.messages.discussion.attachments import format_version_title, signed_at
from node.views.messages.federation.referrals import find_referral
from node.views.messages.federation.waiting_effects import find_asked_effect, format_effect_title
from node.views.queries.ballots.ballot_results import find_certificate
from node.views.queries.federation.endorsement_outcomes import TERMS, find_ballot_outcome
from node.views.queries.federation.endorsement_subjects import find_epoch_in_force
from node.views.queries.federation.endorsements import build_ballot_endorsement
from node.views.queries.federation.matters import is_bound_by
from node.views.queries.federation.repeated_endorsements import find_void_cause
from node.views.queries.federation.seats import find_seat
from node.views.schemas.endorsements import BindingAnswer
from node.views.schemas.news import DecidedAnswer
from protocol.council.council import Council
from protocol.council.operations.ballot_effects import read_effect
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot
from protocol.ids import format_operation_id


def build_endorsement_result(
    service: CouncilSource, parent: Council, ballot: Ballot, child: Council
) -> DecidedAnswer | None:
    """Return the outcome of a parent council's endorsement ballot, or None if it has none or did not ask `child`."""
    was_asked = any(
        member.person == child.id and member.seat is not None and not member.seat.suspended
        for member in ballot.roll.values()
    )
    binding = build_binding_answer(service, parent, ballot, child) if was_asked else None
    return None if binding is None else _build_decided_answer(service, parent, ballot, binding)


def find_entry_time(service: CouncilSource, council: Council, ballot: Ballot) -> int:
    """Return the latest time (ms) at which the subject of an endorsement ballot may have come into force, or 0.

    This is far cheaper than `build_endorsement_result`, whose time is at most this or that of the certificate.
    """
    subject, effect = ballot.body.endorses or b"", ballot.body.effect
    if effect is not None:
        parent = service.councils.get(effect.get("parent", b""))
        relayed = None if parent is None else parent.box.ballots.get(effect.get("ballot", b""))
        return 0 if parent is None or relayed is None else find_entry_time(service, parent, relayed)
    referral = None if subject in council.talk.proposal_of else find_referral(council, subject, ballot.epoch)
    link = council.branch.links[referral.end[0]] if referral and referral.end else find_epoch_in_force(council, subject)
    return 0 if link is None else council.time_of(link.operation)


def _build_decided_answer(
    service: CouncilSource, parent: Council, ballot: Ballot, binding: BindingAnswer
) -> DecidedAnswer:
    certified, endorsement = find_certificate(ballot), binding.endorsement
    assert certified is not None
    title = get_endorsement_title(service, parent, ballot)
    return DecidedAnswer(
        sort="ballot",
        id=format_operation_id(ballot.id),
        title=title,
        kind={"holds": "in-force", "refused": "returned"}.get(binding.state),
        words=title,
        time=max(
            signed_at(service, parent, certified.operation), endorsement.since or 0 if binding.state == "holds" else 0
        ),
        epoch=None,
        agreed=None,
        brief=None,
        above=binding,
    )


def get_endorsement_title(service: CouncilSource, parent: Council, ballot: Ballot) -> str:
    """Return the title of the text that a parent council's ballot asks the member councils to endorse.

    Without the log in which the text was proposed, it is the title that was passed on, or a description.
    """
    top, subject = list_relayed_ballots(service.councils, ballot)[-1], ballot.body.endorses or b""
    origin, language = service.councils[top.council], audience_language(service)
    if top.body.effect is None and top.body.endorses == subject and subject in origin.talk.proposal_of:
        return format_version_title(service, origin, subject)
    if (asked := find_asked_effect(service, parent, ballot)) is not None:
        return format_effect_title(asked.sheet, language)
    return read_relayed_words(service, ballot).title or language.gettext("A question from further up")


def build_binding_answer(
    service: CouncilSource, parent: Council, ballot: Ballot, child: Council
) -> BindingAnswer | None:
    """Return the outcome of a ballot in which `parent` asked its member councils to endorse a text.

    None until the result is recorded, and for a dead duplicate. If `parent` only forwarded the question from its own
    parent council, return the outcome in that higher council.

    child: the member council for which the outcome is described.
    """
    if ballot.final is None or is_dead_duplicate(parent, ballot):
        return None
    state, effect = TERMS[find_ballot_outcome(service, parent, ballot)].binding, read_effect(ballot.body.effect)
    if state is None:
        return None
    has_left = parent.id not in child.head.parents or find_seat(parent, child.id) is None
    if isinstance(effect, Instruct) and not find_void_cause(parent, ballot) and effect.parent in service.councils:
        top = service.councils[effect.parent]
        relayed = top.box.ballots.get(effect.ballot)
        if relayed is not None and relayed.endorsing and (above := build_binding_answer(service, top, relayed, parent)):
            return replace(above, has_left=has_left or above.has_left)
    endorsement = build_ballot_endorsement(service, parent, ballot)
    return BindingAnswer(state, endorsement, not is_bound_by(child, parent.id, endorsement.matter or ""), has_left)
