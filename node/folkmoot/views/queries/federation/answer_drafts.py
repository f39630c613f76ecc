"""Plan the votes that go with a member's answer to a question from above."""

from contextlib import suppress

from folkmoot.engine.context import NodeContext
from folkmoot.errors import Refused
from folkmoot.views.messages.federation.answer_title import ANSWER_TITLE, compute_answer_deadline
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.queries.federation.answer_ballots import (
    list_answer_ballots,
    map_choices,
    map_crossed_voters,
    needs_answer_ballot,
)
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.councils_above import list_questions
from folkmoot.views.queries.motions.other_devices import has_several_devices
from folkmoot.views.schemas.ballot_drafts import AnswerVotes, AnswerVotesAsked, BallotAsked
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


def plan_answer_votes(local: NodeContext, council: Council, question: bytes, asked: AnswerVotesAsked) -> AnswerVotes:
    """Return the ballots to open and to vote in. Raise `Refused` unless the ballot `question` asks for an endorsement.

    An abstention only replaces a vote. Otherwise it would fill the quorum, and one yes could answer for everyone.
    """
    service = local.service
    me = Membership(parse_operation_id(asked.membership))
    above = next((one for _, one in list_questions(service, council) if one.id == question), None)
    if above is None or not above.endorsing or find_answer_window(service, council, above) is None:
        raise Refused("unknown-endorsement", "No federation is asking this council about that now.")
    check_ballot_keys(service, service.councils[above.council], above).refuse_yes(asked.answer)
    skipped = set(map(parse_operation_id, asked.skipped))
    opening = None
    running = [one for one in list_answer_ballots(service, council, above) if one.id not in skipped]
    if asked.answer != "abstain" and needs_answer_ballot(service, council, above, running):
        terms = encode({"effect": Instruct(above.council, above.id, [(1, 1, "yes")]).data()})
        request = BallotAsked(asked.membership, ANSWER_TITLE, deadline=compute_answer_deadline(above), terms=terms)
        with suppress(Refused):  # A member who cannot open a ballot still agrees to the answer.
            opening = build_ballot_draft(local, council, request)
    due = [one for one in running if me in one.roll and map_choices(council, one).get(me, "abstain") != asked.answer]
    if has_several_devices(council, me):  # She may have voted otherwise on another one.
        due += [one for one in running if one not in due and me in map_choices(council, one)]
    due += [one for one in running if one not in due and me in map_crossed_voters(service, council, [one])]
    return AnswerVotes(opening, [format_operation_id(one.id) for one in due])
