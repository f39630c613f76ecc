"""Let a member reopen a ballot with the same question in one step, if it never opened or lost its tellers."""

from typing import Final

import msgspec
from litestar import post
from litestar.params import FromPath, FromQuery

from folkmoot.engine.councils.notice_margin import compute_safe_span
from folkmoot.engine.councils.passed_questions import passes_questions, read_instruction
from folkmoot.engine.tellers.answer_checks import has_own_words
from folkmoot.errors import Refused
from folkmoot.formats.parsing.opened_ballots import list_candidates, opens_election, opens_ranked_election
from folkmoot.views.messages.ballots.ballot_status import LASTING_DECLINES
from folkmoot.views.messages.discussion.attachments import attachment_text, list_ballot_files
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.secret_ballots import build_secrecy_answer
from folkmoot.views.queries.motions.obsolete_motions import find_obsolete_reason
from folkmoot.views.schemas.ballots import SettledAnswer
from folkmoot.web.components.rescue_notice import is_asked_again
from folkmoot.web.pages.new_ballot_or_proposal import can_open_ballot
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.teller_tasks.accepting_ballots import is_roll_settled
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_EXTRA_NOTICE_MS: Final = 300_000
"""Extra time in addition to the charter's notice period, in ms, for slow connections and inaccurate clocks."""


class RepeatedBallot(msgspec.Struct, frozen=True):
    """The content of a ballot that asks an earlier question again.

    body: the operation's body in CBOR as hex, without its deadline, and without the epoch that it has to name.
    texts: the title and the description.
    needs: the ids of the operations to which the body refers.
    deadline: in ms.
    parts: in hex. An election to a post has its mark there.
    """

    body: str
    texts: list[str]
    needs: list[str]
    deadline: int
    parts: list[str]


@post("/c/{council:str}/settled", status_code=200, sync_to_thread=False)
def is_settled(visit: VisitDependency, committee: FromQuery[str | None] = None) -> SettledAnswer:
    """Return whether a ballot opened now would have the right voters and rules.

    It would not while a change to them, such as an admission, has been decided but has yet to take effect.

    committee: the name of the committee that would vote, if any.
    """
    return SettledAnswer(settled=is_roll_settled(visit.council, committee))


@post("/c/{council:str}/b/{ballot:str}/anew", status_code=200, sync_to_thread=False)
def draft_repeated_ballot(visit: VisitDependency, ballot: FromPath[str]) -> RepeatedBallot:
    """Draft a new ballot that repeats the question of an earlier one. Raises `Refused` if it cannot be repeated."""
    earlier = ballots.get_ballot(visit.council, parse_operation_id(ballot))
    envelope = visit.service.find_envelope(visit.council.id, earlier.id)
    if envelope is None or not can_repeat_ballot(visit, earlier):
        raise Refused("ballot", "This question cannot be asked again as it was.")
    operation = envelope.operation
    effect = read_effect(earlier.body.effect)
    now = visit.hall.local.clock()
    body = {name: value for name, value in operation.body.items() if name not in ("epoch", "deadline")}
    keys = build_secrecy_answer(visit.service, visit.council).keys if earlier.secret else []
    if earlier.secret:
        body["secret"] = [parse_operation_id(key) for key in keys]
    encoded = encode(body)
    earliest_end = now + 1000 * compute_safe_span(visit.council, effect) + _EXTRA_NOTICE_MS
    end = earlier.body.deadline
    return RepeatedBallot(
        body=encoded.hex(),
        texts=[
            text
            for index in (earlier.body.title, earlier.body.text)
            if (text := attachment_text(visit.service, visit.council, earlier.id, index)) is not None
        ],
        needs=[*(format_operation_id(dep) for dep in operation.deps if encoded.find(dep) >= 0), *keys],
        deadline=end if end >= earliest_end else max(earliest_end, now + end - operation.time),
        parts=[part.hex() for part in envelope.parts()],
    )


def can_repeat_ballot(visit: Visit, ballot: Ballot) -> bool:
    """Return whether the reader can open a new ballot with the same question as `ballot`, without editing it.

    This is offered for a ballot in which no one was able to vote, that is stuck, or that ended because the members
    replaced the tellers, unless the change that it proposes is obsolete.
    """
    body = ballot.body
    council = visit.council
    standing = find_standing(visit.service, council, ballot)
    lacks_tellers = standing.stuck or ballot.epoch < council.head.replaced
    if not (_is_cut_short(visit, ballot) if lacks_tellers else standing.never_opened):
        return False
    if body.committee is not None or body.endorses is not None or not can_open_ballot(visit):
        return False
    if read_instruction(ballot) is not None and passes_questions(visit.council):  # It cannot get a later end.
        return False
    if has_own_words(visit.service, ballot):  # Tellers would decline it.
        return False
    if isinstance(ballot, ItemBallot):  # Only its chairs can, on the assembly's page.
        return False
    if "discussion" in ballot.declines.values():  # The question has to be discussed first.
        return False
    can_reject = opens_election(body) or opens_ranked_election(body)
    if list_candidates(body) and not can_reject:
        return False
    if LASTING_DECLINES.keys() & ballot.declines.values():
        return False
    is_plain = (body.title, body.text) in ((0, None), (0, 1)) and not list_ballot_files(
        visit.service, council, ballot.id
    )
    return (
        is_plain
        and find_obsolete_reason(council, read_effect(body.effect), visit.service.clock(), by_vote=True) is None
    )


def _is_cut_short(visit: Visit, ballot: Ballot) -> bool:
    """Return whether a ballot of replaced tellers has no result, has its texts here, and was not asked again."""
    texts = (index for index in (ballot.body.title, ballot.body.text) if index is not None)
    return (
        not ballot.certified
        and all(attachment_text(visit.service, visit.council, ballot.id, index) is not None for index in texts)
        and not is_asked_again(visit, ballot)
    )


ROUTES = [draft_repeated_ballot, is_settled]
