"""Plan the ballot in which a member asks the member councils to endorse a decision."""

import re

from folkmoot.engine.context import NodeContext
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import ZONED_TIME_FORMAT, format_duration, format_local_time
from folkmoot.views.messages.federation.waiting_details import word_question
from folkmoot.views.queries.ballots.ballot_checks import SIGNING_SECONDS, check_ballot, check_notice, read_deadline
from folkmoot.views.queries.ballots.short_notice import list_notice_warnings
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.schemas.ballot_drafts import BallotAsked, BallotDraft
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import FEDERATION_NOTICE
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.teller_tasks.accepting_endorsements import GATHERING_TIME, is_gathering_due
from folkmoot_protocol.council.voting.ballot_terms import compute_endorsement_limit
from folkmoot_protocol.council.voting.endorsement import build_endorsement_question
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


def build_endorsement_draft(
    local: NodeContext, council: Council, opener: Membership, asked: BallotAsked
) -> BallotDraft:
    """Return what to sign for a request with `endorses`, or the ballot that is running. Raise `Refused` otherwise."""
    charter = council.charter
    named = parse_subject(asked.endorses or "")
    source = council if asked.parent is None else local.get_council(asked.parent)
    if charter.endorsement is None and named not in council.head.waiting():
        raise Refused("endorsement", "Under this council's charter, decisions do not need endorsement.")
    if charter.endorsement is None:
        raise Refused(
            "endorsement",
            "The charter no longer requires endorsement. Adopt the text again, and it comes into force at once.",
        )
    decision = get_endorsement(local.service, source, named)
    subject = parse_subject(decision.subject)
    effect = None
    parts = [asked.text]
    if asked.parent is not None:
        if decision.ballot is None:
            raise Refused("unknown-endorsement", "The parent council has not asked about this.")
        effect = Instruct(source.id, parse_operation_id(decision.ballot)).data()
        # The member councils may not have the parent council's log, so send the text with the question.
        worded = word_question(local.service, source, named, source.ballot_box.ballots.get(named))
        parts.append(decision.text if worded is None else worded[1])
        title = f"{decision.asker} asks: do we endorse {decision.title}?"
        notice = charter.durations.notice if charter.behaviour.delegates_only_propose else charter.endorsement.notice
    elif named != subject and council.discussion.proposal_of.get(named, named) != named:
        raise Refused("unknown-endorsement", "That is not the version that the council has adopted.")
    elif decision.state == "asked" and decision.ballot is not None:
        return BallotDraft(b"", [], [], ready=True, running=decision.ballot)
    elif decision.state == "endorsed":
        raise Refused("endorsement-subject", "The communes have endorsed this already.")
    else:
        title = f"Do we endorse {decision.title}?"
        notice = decision.notice or (FEDERATION_NOTICE if subject in council.head.pending else 0)
    text = "\n\n".join(part for part in parts if part and part.strip())
    pins = [subject] if decision.proposal is not None and effect is None else []
    deadline = _choose_deadline(asked, decision, notice, local.clock())
    if is_gathering_due(council, subject):  # The tellers would decline less than they give themselves.
        deadline = max(deadline, local.clock() + GATHERING_TIME)
    body = OpenBallot(
        epoch=council.head.digest,
        question=build_endorsement_question(charter.endorsement),
        title=0,
        deadline=deadline,
        text=1 if text else None,
        pins=pins,
        effect=effect,
        endorses=subject,
    )
    check_ballot(local, council, opener, body, pins)
    is_automatic = effect is None and decision.state == "waits" and notice > 0
    texts = [title, text] if text else [title]
    warnings = list_notice_warnings(local, council, notice, body.deadline)
    return BallotDraft(
        encode(body.data()), texts, list(map(format_operation_id, pins)), ready=not is_automatic, warnings=warnings
    )


def parse_subject(text: str) -> bytes:
    """Parse an operation's id, or a digest in hex."""
    return bytes.fromhex(text) if re.fullmatch("[0-9a-f]{64}", text) else parse_operation_id(text)


def _choose_deadline(asked: BallotAsked, decision: EndorsementAnswer, notice: int, now: int) -> int:
    """Return the time by which the councils have to answer, in ms. `notice` is their shortest time, in seconds."""
    end = read_deadline(asked, notice, now)
    earliest = now + (notice + SIGNING_SECONDS) * 1000 if notice else 0
    if asked.parent is not None and decision.deadline is not None:
        # Leave time for the answers to reach this council, and for its own answer to reach the next one.
        end = max(now + (decision.deadline - now) * 2 // 3, earliest) if end is None else end
        if end >= decision.deadline:
            hint = f"; your charter gives them at least {format_duration(notice)}" if notice else ""
            raise Refused(
                "endorsement-deadline",
                f"{decision.council_name} counts the answers at {format_local_time(decision.deadline, ZONED_TIME_FORMAT)}, which leaves your communes too little time{hint}.",
            )
    elif end is None:
        if not notice:
            raise Refused("endorsement-duration", "The charter sets no time for the councils to answer. Give `lasts`.")
        end = earliest
    check_notice(notice, end - now)
    limit = compute_endorsement_limit(decision.notice)
    # The margin is for a teller whose clock is behind.
    if asked.parent is None and end > now + (limit - SIGNING_SECONDS) * 1000:
        raise Refused(
            "endorsement-deadline",
            f"The councils have to answer in less than {format_duration(limit)}. Choose an earlier end.",
        )
    return end
