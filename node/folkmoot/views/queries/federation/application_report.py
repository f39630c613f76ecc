"""Work out from a federation's log what an applicant is told about its application for a seat."""

from folkmoot.engine.councils.seat_applications import ApplicationReport
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.referrals import list_referrals
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.seats import find_applicant
from folkmoot_protocol.council.operations.seats import SeatChild
from folkmoot_protocol.light_client.epoch_link import EpochLink


def build_application_report(
    service: CouncilSource, parent: Council, child: bytes, peer: bytes
) -> ApplicationReport | None:
    """Return how the application of `child` stands. None unless it is in the log, and `peer` is a node of `child`."""
    epoch = parent.head.number
    if (seated := next((one for one in parent.head.seats.values() if one.council == child), None)) is not None:
        return ApplicationReport("admitted", epoch) if _has_node(seated, peer) else None
    pending = parent.pending()
    links = {id: link for id in pending.carried if (link := find_applicant(pending, id)) and link.council == child}
    sent = service.seat_applications.find(parent.id, child)
    known = [*links.values(), *([] if sent is None else [sent.link])]
    if not any(_has_node(link, peer) for link in known):
        return None
    referrals = (one for one in reversed(list_referrals(parent)) if one.effect["kind"] == "seat")
    referral = next((one for one in referrals if _find_applicant_id(parent, one.effect["application"]) == child), None)
    if referral is None:
        return ApplicationReport("delegates", epoch) if links else None
    outcome = QuestionOutcomes(service, parent).find_referred(referral)
    if outcome.is_open:
        standing = None if outcome.asking is None else find_standing(service, parent, outcome.asking)
        return ApplicationReport("asked", epoch, standing.end if standing and standing.takes_votes else None)
    effects = (motion.effect for motion in pending.motions.values())
    is_proposed_again = any(isinstance(one, SeatChild) and one.application in links for one in effects)
    if is_proposed_again or referral.state == "in force":  # The latter is a seat that has ended since.
        return ApplicationReport("delegates", epoch) if links else None
    return ApplicationReport("refused" if outcome.stage == "refused" else "lapsed", epoch)


def _has_node(link: EpochLink, node: bytes) -> bool:
    return node in link.nodes or any(node == one for _, one in link.tellers)


def _find_applicant_id(parent: Council, application: bytes) -> bytes | None:
    carried = parent.fold.seats.carried.get(application)
    return carried.links[0].council if carried is not None and carried.links else None
