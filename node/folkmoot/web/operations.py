"""Routes with which a member's browser prepares and submits operations, which it signs itself.

The browser asks which earlier operations a new one has to build on, submits the signed operation, and listens for
changes in the council.
"""

import contextlib
from collections.abc import Sequence
from itertools import chain
from typing import Annotated, Any

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody, RawBody
from litestar.response import ServerSentEvent
from msgspec import structs

from folkmoot.api.routes.log import build_outcome
from folkmoot.api.routes.signed_operations import check_signed, check_takes_texts, raise_if_rejected, submit_signed
from folkmoot.engine.councils import submission_result
from folkmoot.engine.councils.scheduled_returns import schedule_return
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_status import describe_unopened_ballot
from folkmoot.views.messages.failure_reasons import PAGE_OUTDATED
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.ballot_checks import find_obstacle
from folkmoot.views.queries.federation.matter_motions import MAX_MATTER_LENGTH
from folkmoot.views.queries.ineffective_operations import find_ignored_reason
from folkmoot.views.queries.motions.assent_operations import build_assent_plan, build_version_plan
from folkmoot.views.queries.motions.motion_checks import check_not_in_vote
from folkmoot.views.schemas import Accepted, AgreeingAnswer, DraftAsked, Outcome
from folkmoot.views.schemas.votes import CastDraft
from folkmoot.web.auth.new_phones import NewPhone
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.council_move import check_move_rules
from folkmoot.web.council_stream import CouncilStream
from folkmoot.web.error_messages import describe_refusal
from folkmoot.web.rescue_uploads import is_on_branch, is_replacement, is_waiting_for_copies
from folkmoot.web.seen_terms import limit_to_seen
from folkmoot.web.visits import AccessDenied, Hall, HallDependency, Visit, VisitDependency
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import EnrolDevice, Move, Rekey, parse_body
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE, Operation, decode_envelope

_COUNCIL_PATH = "/c/{council:str}"


class LogPosition(msgspec.Struct, frozen=True):
    """The fields that a browser copies into a new operation to place it at the end of the council's log.

    deps: the ids of the operations that come directly before it.
    depth: 1 more than the highest depth of those operations.
    epoch_digest: the hash of the epoch on which it builds.
    now: the web server's clock in ms, since the clocks of some phones are years off.
    """

    deps: list[str]
    depth: int
    epoch_digest: str
    now: int


class AssentRequest(msgspec.Struct, frozen=True):
    """A request to draft an assent: a member's signed agreement to a text, a motion, or someone's request to join.

    holds: the version of the text that the page showed as being in force; empty if there was none, null if this is not
        about a text.
    voter: the member who agrees, if the reader enters their answer from paper.
    matter: the subject that a text's author chose or its page shows, empty for none; null keeps the one that it has.
    seen: the keys of what the form showed (seen_terms.py).
    """

    holds: str | None = None
    voter: str | None = None
    matter: Annotated[str, msgspec.Meta(max_length=MAX_MATTER_LENGTH)] | None = None
    seen: str | None = None


class ChoiceRequest(msgspec.Struct, frozen=True):
    """A voter's choice, to be validated before the browser signs the vote.

    choice: null if it is confidential and must not leave the phone.
    voter: the member who votes, if the reader enters their vote from paper.
    """

    choice: Any = None
    voter: str | None = None


class SubmissionResult(Outcome, frozen=True):
    """The answer to a browser that submitted an operation: whether it was accepted, and if not, why.

    ended: whether the browser needs a new key, since its old one was removed from the council.
    has_other_person: whether `id` is an earlier request to join of this device, which has another person key.
    """

    ended: bool = False
    has_other_person: bool = False


@post(f"{_COUNCIL_PATH}/draft", status_code=200, sync_to_thread=False)
def get_log_position(visit: VisitDependency, data: JSONBody[DraftAsked]) -> LogPosition:
    """Return the header fields, such as `deps` and `depth`, that put a new operation at the end of the council's log.

    The browser copies them into the operation before signing it.

    data: the ids of earlier operations that the new one has to build on.
    """
    return build_log_position(visit, data.needs)


def build_log_position(visit: Visit, needs: Sequence[str]) -> LogPosition:
    """Return the position of a new operation that builds on those with the ids `needs`."""
    heads = visit.service.get_heads(visit.council.id, [parse_operation_id(need) for need in needs])
    return LogPosition(
        deps=[format_operation_id(dep) for dep in heads.deps],
        depth=heads.depth,
        epoch_digest=visit.council.head.digest.hex(),
        now=visit.hall.local.clock(),
    )


@post(f"{_COUNCIL_PATH}/agree/{{what:str}}", status_code=200, sync_to_thread=False)
def draft_assent(visit: VisitDependency, what: FromPath[str], data: JSONBody[AssentRequest]) -> AgreeingAnswer:
    """Return what a member has to sign to agree with a text, a request or a motion, or to withdraw that.

    what: the id of the text, request or motion.
    """
    member = visit.me if data.voter is None else Membership(parse_operation_id(data.voter))
    id: bytes = parse_operation_id(what)
    discussion = visit.council.discussion
    # The id of a proposal is that of its first version, and pages mean exactly that one.
    if id in discussion.proposal_of:
        proposal = discussion.proposals[discussion.proposal_of[id]]
        plan = build_version_plan(visit.service, visit.council, proposal, id, member, data.holds, data.matter)
    else:
        plan = build_assent_plan(visit.service, visit.council, id, member)
    check_not_in_vote(visit.service, visit.council, id, plan)  # The page may be older than the vote.
    return limit_to_seen(visit, id, plan, data.seen)


@post(f"{_COUNCIL_PATH}/b/{{ballot:str}}/draft", status_code=200, sync_to_thread=False)
def draft_vote(visit: VisitDependency, ballot: FromPath[str], data: JSONBody[ChoiceRequest]) -> CastDraft:
    """Return the fields of a vote other than its choice, so that the browser can sign it.

    They include the id of the earlier vote that it replaces, if any, and the keys for encrypting a hidden choice.
    """
    ballot_state = ballots.get_ballot(visit.council, parse_operation_id(ballot))
    voter = visit.me if data.voter is None else parse_operation_id(data.voter)
    return ballots.build_vote_draft(visit.service, visit.council, ballot_state, voter, data.choice)


@post("/operations", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def submit_operation(hall: HallDependency, request: BrowserRequest, body: RawBody) -> Response[SubmissionResult]:
    """Submit one signed operation with its attachments (an envelope).

    A visitor can submit a request to join, with an invitation whose code this server has stored. A member can submit
    any operation for a council that they can read here. Its author is not checked here, because the log's own rules do
    that, and because delegates sign with a different key than their browser's. Nothing else is accepted, so no one can
    found a council on the web server's disk this way.
    """
    operation = decode_envelope(body).operation
    if not _can_submit(hall, request, operation):
        raise AccessDenied
    council = hall.service.councils[operation.council]
    device = operation.body.get("device")
    if operation.kind == "council.request" and isinstance(device, bytes):
        if hall.is_device_removed(council, device):
            refused = SubmissionResult(
                id=None, state="refused", rule="ended", message=None, without_effect=None, ended=True
            )
            return Response(refused)
        if (earlier := _find_earlier_request(council, operation.deps[0], device)) is not None:
            earlier_id, person = earlier
            repeated = SubmissionResult(
                id=format_operation_id(earlier_id),
                state="accepted",
                rule=None,
                message=None,
                without_effect=None,
                has_other_person=person != operation.body.get("person"),
            )
            return Response(repeated, cookies=[hall.cookies.build_invitation_cookie("", 0)])
        if device in council.head.devices_ever:  # It cannot return to this council, but another one needs it.
            message = hall.get_language(request).gettext(
                "This browser’s key is still needed. Open the invitation in another browser."
            )
            needed = SubmissionResult(id=None, state="refused", rule="key-needed", message=message, without_effect=None)
            return Response(needed)
        for rule in filter(
            None, map(hall.check_uses_left, hall.invitation_codes.list_for_invitation(operation.deps[0]))
        ):
            message = describe_refusal(rule, hall.get_language(request))
            return Response(SubmissionResult(id=None, state="refused", rule=rule, message=message, without_effect=None))
    if (declined := _check_new_ballot(hall, council, operation, hall.get_language(request))) is not None:
        return Response(declined)
    renewal = _find_renewal(operation)
    async with contextlib.nullcontext() if renewal is None else hall.key_renewals.proposing:
        if (motion_id := _find_equal_motion(council, operation, renewal)) is not None:
            # Someone else confirmed this a moment ago. The browser then agrees to that motion.
            refused = SubmissionResult(
                id=format_operation_id(motion_id),
                state="refused",
                rule="renewal-open",
                message=None,
                without_effect=None,
            )
            return Response(refused)
        async with (
            contextlib.nullcontext()
            if hall.list_device_memberships(hall.find_device(request))
            else hall.signature_limiter
        ):
            (submitted,) = await submit_from_browser(hall, [body])
    outcome = build_outcome(hall.service, submitted)
    me = hall.find_membership(council, hall.find_device(request))
    if outcome.rule in ("standing", "signature") and me is not None and council.head.members[me].seat is not None:
        outcome = structs.replace(outcome, rule="standing-above")
    localized = _localize_outcome(outcome, council, submitted, hall.get_language(request))
    response = Response(SubmissionResult(**{name: getattr(localized, name) for name in localized.__struct_fields__}))
    if operation.kind == "council.request" and localized.state == "accepted":
        response.cookies.append(hall.cookies.build_invitation_cookie("", 0))  # The code is used up.
    return response


@post(f"{_COUNCIL_PATH}/operations", status_code=200, request_max_body_size=1 << 20)
async def submit_operations(visit: VisitDependency, body: RawBody) -> Accepted:
    """Submit several signed operations for this council at once.

    If this node is a teller, it sees them together, and so does not act on the first one without the others. Raises
    `Refused` if one of them is refused.

    body: a CBOR list of envelopes (operations with their attachments).
    """
    raise_if_rejected(*await submit_from_browser(visit.hall, decode_batch(visit, body)))
    return Accepted()


def decode_batch(visit: Visit, body: bytes) -> list[bytes]:
    """Return the envelopes in a CBOR list. Raises `AccessDenied` if one is not for the visited council."""
    envelopes = decode(body, 1 << 20)
    if not isinstance(envelopes, list) or not all(isinstance(envelope, bytes) for envelope in envelopes):
        raise Malformed("operations", "The body must be a list of envelopes.")
    operations = [decode_envelope(envelope).operation for envelope in envelopes]
    if any(operation.council != visit.council.id for operation in operations):
        raise AccessDenied
    return envelopes


async def submit_from_browser(hall: Hall, envelopes: Sequence[bytes]) -> list[submission_result.Outcome]:
    """Check and submit encoded operations that a browser has handed in, and return an outcome for each.

    Raises `Refused` and submits none if a hosted council has no space for one, if one conflicts with its move, or if
    one is a rival epoch, or replaces a restored teller that waits.
    """
    decoded = [decode_envelope(envelope) for envelope in envelopes]
    operations = [envelope.operation for envelope in decoded]
    if hall.space is not None:
        hall.space.reserve(hall.service.councils, decoded)
    for operation in operations:
        check_move_rules(hall, operation)
        check_takes_texts(hall.local, operation, from_browser=True)
    for envelope in decoded:
        council = hall.service.councils.get(envelope.operation.council)
        # A founder can always sign a rival of epoch 1, and a stored rival can stop this node's teller.
        if envelope.operation.kind == "council.epoch" and council is not None and not is_on_branch(council, envelope):
            raise Refused("rival", "This epoch does not follow the council's latest one.")
        if council is not None and is_replacement(envelope) and is_waiting_for_copies(hall.local, council):
            raise Refused("rival", "The counting computer was restored, and may not have the latest epoch yet.")
    outcomes = await submit_signed(hall.local, envelopes)
    for operation, outcome in zip(operations, outcomes, strict=True):
        if isinstance(outcome, submission_result.Accepted):
            _drop_recorded_keys(hall, operation)
    return outcomes


@post(f"{_COUNCIL_PATH}/returning", status_code=200, request_max_body_size=MAX_ENVELOPE, sync_to_thread=False)
def store_return(visit: VisitDependency, body: RawBody) -> Accepted:
    """Schedule the end of a member's absence.

    The body is a `member.return` operation that the member has signed in advance. The node submits it on the day of
    their return.
    """
    operation = decode_envelope(body).operation
    if (
        operation.kind != "member.return"
        or (operation.council, operation.author) != (visit.council.id, visit.device)
        or not operation.deps
    ):
        raise AccessDenied
    raise_if_rejected(check_signed(visit.service, decode_envelope(body)))
    schedule_return(visit.hall.local.service, operation.time, body)
    return Accepted()


def _check_new_ballot(
    hall: Hall, council: Council, operation: Operation, language: Language
) -> SubmissionResult | None:
    """Return the refusal of a ballot that would not be counted, so that it stays out of the log. Otherwise None."""
    if operation.kind != "ballot.open" or operation.id in council or not all(dep in council for dep in operation.deps):
        return None
    check_move_rules(hall, operation)
    body = parse_body(operation)
    standing = council.standings.at(operation.author, council.head.number)
    assert isinstance(body, OpenBallot)
    if standing is None or standing.membership is None or body.epoch != council.head.digest:
        return None  # Only the log and the tellers can judge it.
    obstacle = find_obstacle(hall.local, council, standing.membership, body, operation.deps)
    if obstacle is None:
        return None
    if isinstance(obstacle, str):
        rule = "ballot-declined"
        message = describe_unopened_ballot([obstacle], language)
    else:
        rule = obstacle.rule
        message = describe_refusal(obstacle.rule, language, obstacle.message)
    return SubmissionResult(id=None, state="refused", rule=rule, message=message, without_effect=None)


def _find_earlier_request(council: Council, invitation: bytes, device: bytes) -> tuple[bytes, bytes] | None:
    """Return the id and the person key of this device's request with this invitation, pending or granted, or None.

    This makes joining idempotent: if the response was lost, the applicant presses the button again.
    """
    waiting = [
        (id, body.person)
        for id, (used_invitation, _, body) in council.pending().requests.items()
        if (used_invitation, body.device) == (invitation, device)
    ]
    members = ((id, member.person) for id, member in council.head.members.items() if device in member.devices)
    return next(chain(waiting, members), None)


def _find_renewal(operation: Operation) -> Rekey | None:
    """Return the new keys that an operation proposes for a member, or None."""
    if operation.kind != "motion.move":
        return None
    try:
        body = parse_body(operation)
    except Malformed:
        return None  # The log stores a malformed operation without effect.
    return body.effect if isinstance(body, Move) and isinstance(body.effect, Rekey) else None


def _find_equal_motion(council: Council, operation: Operation, renewal: Rekey | None) -> bytes | None:
    """Return the id of an open motion other than `operation` that proposes the same new keys for a member, or None.

    renewal: the new keys that `operation` proposes, None if it proposes none.
    """
    motions = council.pending().motions.items() if renewal is not None else ()
    return next((id for id, motion in motions if motion.effect == renewal and id != operation.id), None)


def _drop_recorded_keys(hall: Hall, operation: Operation) -> None:
    """Remove a member's new phone or new keys from the web server's waiting lists, now that the log has them.

    They stay if the operation has no effect or its proofs are invalid, so that no member can delete those of another.

    operation: one that was just accepted. Only a `device.enrol`, or a motion for new keys, removes anything.
    """
    if operation.kind not in ("device.enrol", "motion.move"):
        return
    council = hall.service.councils[operation.council]
    if operation.id in council.without_effect:
        return
    body = parse_body(operation)
    if isinstance(body, EnrolDevice):
        phone = NewPhone(body.membership, body.device, body.grant, body.possession)
        member = council.head.members.get(Membership(body.membership))
        if member is not None and phone.has_valid_proofs(council.id, member.person):
            hall.new_phones.drop(body.membership, body.device)
    if isinstance(body, Move) and isinstance(body.effect, Rekey) and body.effect.proven():
        hall.key_renewals.drop(body.effect.membership, body.effect.person)


def _localize_outcome(
    outcome: Outcome, council: Council, submitted: submission_result.Outcome, language: Language
) -> Outcome:
    id = submitted.id
    cause = submitted.refusal.message if isinstance(submitted, submission_result.Rejected) else None
    rule = outcome.rule or ("waiting" if outcome.state == "waiting" else None)
    refusal = None if id is None else council.without_effect.get(id)
    message = None if rule is None else describe_refusal(rule, language, cause)
    without_effect = None
    if outcome.without_effect is not None and id is not None and find_ignored_reason(council, id):
        without_effect = language.gettext(PAGE_OUTDATED)
    elif outcome.without_effect is not None:
        without_effect = describe_refusal("idle" if refusal is None else refusal.rule, language)
    return structs.replace(outcome, message=message, without_effect=without_effect)


def _can_submit(hall: Hall, request: BrowserRequest, operation: Operation) -> bool:
    if operation.kind == "council.request":
        return len(operation.deps) == 1 and hall.invitation_codes.has_invitation(operation.deps[0])
    return any(
        operation.council == council.id for council, _ in hall.list_device_memberships(hall.find_device(request))
    )


@get(f"{_COUNCIL_PATH}/events", sync_to_thread=False, media_type="text/event-stream")
def serve_events(visit: VisitDependency, behind: FromQuery[bool] = False) -> ServerSentEvent:
    """Send the browser a server-sent event for each change in the council, as long as it belongs to a member.

    behind: whether the page has lost its earlier stream, and asks for a turn to reload.
    """
    return CouncilStream(visit, visit.council.id).build_response(behind=behind)


ROUTES = [draft_assent, get_log_position, draft_vote, serve_events, store_return, submit_operation, submit_operations]
