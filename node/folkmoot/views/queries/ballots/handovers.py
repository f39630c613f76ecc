"""Find the committee to which a proposal was handed over: the one whose remit is the proposal's title.

No operation links the two, and a committee's vote cannot adopt a text.
"""

from collections import defaultdict
from collections.abc import Mapping
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.opened_ballots import opens_election
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import load_title, proposal_title
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.queries.ballots.ballot_results import read_outcome
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_undecided
from folkmoot.views.queries.cache import cache_value, cached_by_proposals_and_ballots
from folkmoot.views.schemas.proposals import HandoverAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.committees import Form
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id


class Handover(NamedTuple):
    """A committee that decides on a proposal, or is proposed for that.

    request: the id of the motion or ballot that would form it, None once it was formed.
    ballot: its latest vote whose result stands, or that can still get a result.
    """

    committee: str
    request: bytes | None = None
    ballot: Ballot | None = None


def find_handover(service: CouncilSource, council: Council, proposal: Proposal) -> Handover | None:
    """Return to whom a proposal was handed over. A committee that has ended counts only if it has decided."""
    titles = _list_titles(service, council, proposal)
    if handover := _find_formed(service, council, proposal, titles):
        return handover
    for id, motion in council.pending().motions.items():
        effect = motion.effect
        if isinstance(effect, Form) and _normalize(effect.remit) in titles and council.count(motion).yes:
            return Handover(effect.committee, id)
    for ballot in _list_undecided(service, council):
        asked = read_effect(ballot.body.effect)
        if isinstance(asked, Form) and _normalize(asked.remit) in titles:
            return Handover(asked.committee, ballot.id)
    return None


def find_deciding_committee(service: CouncilSource, council: Council, proposal: Proposal) -> Handover | None:
    """Return the committee that is asked about an open proposal instead of everyone, also after it has voted."""
    if not collect_remits(council) or proposal.id in council.head.adopted or council.withdrawn(proposal.id):
        return None
    return _find_formed(service, council, proposal, _list_titles(service, council, proposal))


def is_remit(council: Council, title: str | None) -> bool:
    """Return whether a proposal with this title could have been handed over. This is a cheap first check."""
    remits = collect_remits(council)
    return bool(remits) and _normalize(title or "") in remits


def list_awaiting_proposals(service: CouncilSource, council: Council, committee: str) -> list[Proposal]:
    """List the proposals on which a committee has yet to open its vote. This reads all open proposals' titles."""
    proposals = council.discussion.proposals.values()
    return [one for one in proposals if find_deciding_committee(service, council, one) == Handover(committee)]


def find_implied_proposal(service: CouncilSource, council: Council, ballot: Ballot) -> Proposal | None:
    """Return the latest proposal that a committee's running ballot answers, if the ballot's title is the remit."""
    if ballot.body.committee is None or ballot.final is not None:
        return None
    title = load_title(service, council, ballot.id, ballot.body.title)
    if _normalize(title or "") != _normalize(ballot.remit):
        return None
    for proposal in reversed(council.discussion.proposals.values()):
        handover = find_deciding_committee(service, council, proposal)
        if handover is not None and handover.ballot is ballot:
            return proposal
    return None


def build_handover_answer(service: CouncilSource, council: Council, proposal: Proposal) -> HandoverAnswer | None:
    """Return the result of `find_handover` as the API's type."""
    handover = find_handover(service, council, proposal)
    if handover is None:
        return None
    return HandoverAnswer(
        handover.committee,
        request=None if handover.request is None else format_operation_id(handover.request),
        ballot=None if handover.ballot is None else format_operation_id(handover.ballot.id),
    )


def can_hand_over(service: CouncilSource, council: Council, proposal: Proposal) -> bool:
    """Return whether a proposal is neither handed over nor being voted on. Forming a committee cancels no vote."""
    is_voted_on = any(_find_proposal(council, one.body) is proposal for one in _list_undecided(service, council))
    return not is_voted_on and find_handover(service, council, proposal) is None


def list_handover_warnings(service: CouncilSource, council: Council, body: OpenBallot, language: Language) -> list[str]:
    """Warn if a ballot with these terms asks the whole council about a proposal that was handed over."""
    proposal = _find_proposal(council, body) if body.committee is None and body.endorses is None else None
    warning = "" if proposal is None else describe_second_answer(service, council, proposal, language)
    return [warning] if warning else []


def describe_second_answer(service: CouncilSource, council: Council, proposal: Proposal, language: Language) -> str:
    """Say that a vote of the whole council on a proposal could contradict a committee. Empty if it could not."""
    handover = find_handover(service, council, proposal)
    if handover is None:
        return ""
    if handover.request is not None:
        return language.gettext(
            "Someone has asked to leave this to the committee “%(name)s”. If all of us vote on it too, we could get two different answers.",
            name=handover.committee,
        )
    return language.gettext(
        "We left this to the committee “%(name)s”. If all of us vote on it too, we could get two different answers.",
        name=handover.committee,
    )


def _find_formed(service: CouncilSource, council: Council, proposal: Proposal, titles: set[str]) -> Handover | None:
    """Return the handover to a committee that exists, or has decided. titles: those of the proposal."""
    if titles.isdisjoint(collect_remits(council)):
        return None
    ballots = [council.ballot_box.ballots[id] for title in titles for id in _map_remits(council).get(title, ())]
    for ballot in sorted(ballots, key=lambda one: (council.time_of(one.id), one.id), reverse=True):
        if _is_about(council, ballot, proposal) and _can_settle(service, council, ballot):
            return Handover(ballot.body.committee or "", ballot=ballot)
    for name, committee in sorted(council.head.committees.items()):
        if _normalize(committee.remit) in titles:
            return Handover(name)
    return None


def _is_about(council: Council, ballot: Ballot, proposal: Proposal) -> bool:
    """Return whether a ballot under the remit is about this proposal, as opposed to another with the same title."""
    if (named := _find_proposal(council, ballot.body)) is not None:
        return named is proposal
    is_later = council.dag.depth[council.dag.rows[ballot.id]] > proposal.versions[proposal.id].depth
    return is_later and not opens_election(ballot.body)


def _can_settle(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a committee's ballot has a result that stands, or can still get one."""
    if find_standing(service, council, ballot).phase == "failed":
        return False
    if ballot.final is None:
        return True
    if read_outcome(read_decision(ballot.final.record)) != "decided":
        return False
    is_set_aside = ballot.id in council.head.decided and ballot.id not in council.head.resolved
    return not is_set_aside


def _list_undecided(service: CouncilSource, council: Council) -> list[Ballot]:
    return [ballot for ballot in council.ballot_box.running.values() if is_undecided(service, council, ballot)]


def _find_proposal(council: Council, body: OpenBallot) -> Proposal | None:
    """Return the proposal that a ballot with these terms is about."""
    effect = read_effect(body.effect)
    discussion = council.discussion
    named = [effect.version] if isinstance(effect, Adopt) else [body.proposal, *body.pins]
    return next(
        (discussion.proposals[discussion.proposal_of[id]] for id in named if id and id in discussion.proposal_of), None
    )


def _list_titles(service: CouncilSource, council: Council, proposal: Proposal) -> set[str]:
    """Return the titles of a proposal's text and of its proposer's versions, so that a new title undoes nothing."""
    own = [one for one in proposal.versions.values() if one.author == proposal.author and one.body.title is not None]
    versions = [find_current_text(council, proposal).version, *own]
    titles = (proposal_title(service, council, proposal, version) for version in versions)
    return {_normalize(title) for title in titles if title}


def _normalize(text: str) -> str:
    return normalize("NFC", collapse_spaces(text))


@cached_by_proposals_and_ballots
def _map_remits(council: Council) -> Mapping[str, list[bytes]]:
    """Map each remit to the ids of the ballots that committees have opened under it."""
    ballots = defaultdict[str, list[bytes]](list)
    for ballot in council.ballot_box.ballots.values():
        if ballot.body.committee is not None:
            ballots[_normalize(ballot.remit)].append(ballot.id)
    return ballots


def _compute_remits(council: Council) -> frozenset[str]:
    """Return the remits of the present committees, and all under which a ballot was opened."""
    present = (_normalize(committee.remit) for committee in council.head.committees.values())
    return frozenset((*present, *_map_remits(council)))


collect_remits = cache_value(
    _compute_remits, lambda council: (council.head, council.ballot_box.results, len(council.ballot_box.ballots))
)
