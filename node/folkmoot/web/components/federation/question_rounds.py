"""Give a text one row in a middle tier's lists, although its communes are asked about it in several rounds.

They first answer the delegates' vote above, in helper ballots. If that passes, a relay asks for their consent.
"""

from collections.abc import Sequence, Set

from folkmoot.views.messages.federation.answer_title import read_tier_instruction
from folkmoot.views.queries.federation.federation_questions import FederationQuestion
from folkmoot.views.queries.federation.helper_ballots import find_question_id, find_readable_vote
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import parse_operation_id


def map_consents(visit: Visit, middle: Council, questions: Sequence[FederationQuestion]) -> dict[bytes, Ballot]:
    """Map the id of each question that answers a vote above to the relay that followed, if that is listed too."""
    outcomes = OutcomesAbove(visit.service, visit.council)
    relays = dict[bytes, Ballot]()
    for one in questions:
        if one.relays is not None and one.asking is not None:
            asked = one.relays.ballot if middle is visit.council else one.asking.id
            relays |= dict.fromkeys(map(parse_operation_id, outcomes.list_votes(asked)), one.asking)
    votes = {one.id: find_question_id(visit.service, middle, one.vote) for one in questions if one.vote is not None}
    return {id: relays[vote] for id, vote in votes.items() if vote in relays}


def drop_repeated_votes(visit: Visit, questions: Sequence[FederationQuestion]) -> list[FederationQuestion]:
    """Of the answers to several votes above on one version, keep only the first, and those that are open."""
    kept = []
    versions = set[bytes | None]()
    for one in questions:
        vote = _find_vote_above(visit, one)
        version = None if vote is None else vote.adopts
        if version is None or one.is_open or version not in versions:
            kept.append(one)
        versions.add(version)
    return kept


def drop_earlier_rounds(
    visit: Visit, middle: Council, questions: Sequence[FederationQuestion], debated: Set[bytes]
) -> list[FederationQuestion]:
    """Leave out the answers to a past vote above if its text has had a later round, or is `debated` again."""
    consents = map_consents(visit, middle, questions)
    latest = drop_repeated_votes(visit, questions)
    return [one for one in latest if one.is_open or not (one.id in consents or _is_debated(visit, one, debated))]


def _find_vote_above(visit: Visit, question: FederationQuestion) -> Ballot | None:
    if question.vote is None:
        return None
    instruction = read_tier_instruction(visit.service, visit.service.councils[question.vote.council], question.vote)
    return None if instruction is None else find_readable_vote(visit.service, instruction)


def _is_debated(visit: Visit, question: FederationQuestion, debated: Set[bytes]) -> bool:
    vote = _find_vote_above(visit, question)
    if vote is None or vote.adopts is None:
        return False
    return visit.service.councils[vote.council].discussion.proposal_of.get(vote.adopts) in debated
