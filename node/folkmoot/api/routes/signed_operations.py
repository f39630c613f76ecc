"""Check and submit the operations that are handed in on this node, through the API or the pages.

Every route that takes operations uses this module. The checks are this node's own, so they do not apply to operations
from other nodes.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from typing import get_args, get_type_hints

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.decoding import decode_incoming
from folkmoot.engine.councils.lost_devices import is_lost_in_group
from folkmoot.engine.councils.program_limits import find_program_limit
from folkmoot.engine.councils.submission_result import Outcome, Rejected
from folkmoot.engine.councils.validation import BUNDLE_SOURCE
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.home.founding_nonces import is_foreign_nonce
from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot.errors import Refused
from folkmoot.formats.texts.invisible import is_invisible
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.support.size_limits import find_excess
from folkmoot.views.messages.failure_reasons import ASK_PRESENT_TELLERS
from folkmoot.views.queries import hooks
from folkmoot.views.queries.federation.late_answers import check_late_operation
from folkmoot.views.queries.members.invitations import may_withdraw_invitation
from folkmoot_protocol.council.charter import KNOWN_RULES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.base import Body, Time
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, Found, parse_body
from folkmoot_protocol.council.rules import CHOOSABLE_RULES, may_choose_rules
from folkmoot_protocol.council.teller_tasks.accepting_lots import find_lot_fault
from folkmoot_protocol.council.teller_tasks.earlier_tellers import is_out_of_term
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.log.operation import ATTACHMENT, Envelope, Operation
from folkmoot_protocol.time_units import DAY_MS

_SURPLUS_LOT = Refusal(
    "ballot-lot",
    "Another lot is about to fill this role, or you have filled too many roles by lot within 30 days. Draw lots without a role, then propose the winners for it.",
)
_USED_OFFER = Refusal(
    "nonce",
    "These offers to count were used for another council, or their nonce is from another computer. Ask for new ones, after typing here: moot council nonce",
)
_RETIRED_VERSION = Refusal(
    "rules-retired",
    f"Under these rules a minority can take over, so no council can move to them. Choose one of: {', '.join(CHOOSABLE_RULES)}.",
)
_FOREIGN_INVITATION = Refusal(
    "invitation-author",
    "Only the member who made this invitation can withdraw it. Ask them, or say no when someone asks to join with it.",
)


async def submit_signed(
    local: NodeContext, envelopes: Sequence[bytes], *, carried: bool = False, may_be_bundle: bool = False
) -> list[Outcome]:
    """Submit those of the encoded operations that pass `check_signed`, and return an outcome for each.

    carried: whether they come from another node's log, as in a bundle.
    may_be_bundle: whether an operation on which another author's builds counts as carried too. Anyone can fake that,
        so this is only for callers who may also set `carried`.

    Raises `Refused` and submits none if `check_takes_texts` refuses one that is not carried.
    """
    service = local.service
    decoded = decode_incoming(envelopes)
    operations = [item.operation for item in decoded if isinstance(item, Envelope)]
    authors = {operation.id: operation.author for operation in operations}
    built_upon = {dep for operation in operations for dep in operation.deps if authors.get(dep) != operation.author}
    for operation in operations:
        if not carried:
            check_takes_texts(local, operation)
    find_limit = cache(partial(find_program_limit, service))
    rejections = [
        _check(service, item, find_limit, carried=carried or (may_be_bundle and item.operation.id in built_upon))
        if isinstance(item, Envelope)
        else item
        for item in decoded
    ]
    passed = [data for data, rejection in zip(envelopes, rejections, strict=True) if rejection is None]
    source = BUNDLE_SOURCE if carried else None
    submitted = iter(await service.submit(passed, source) if passed else [])
    outcomes = [next(submitted) if rejection is None else rejection for rejection in rejections]
    local.arrival_counts.note_submitted(outcomes)
    return [
        _explain_limit(service, item.operation, outcome) if isinstance(item, Envelope) else outcome
        for item, outcome in zip(decoded, outcomes, strict=True)
    ]


async def submit_history(service: CouncilService, envelopes: Sequence[Envelope], sender: bytes | None) -> None:
    """Submit operations from a phone's copy of a log. They are checked as those of a bundle are, and refused silently.

    sender: the device whose quota they count against, as for a peer. None for a founding, which no peer may send.
    """
    if passed := select_history(service, envelopes):
        await service.submit([one.encode() for one in passed], sender)


def select_history(service: CouncilService, envelopes: Sequence[Envelope]) -> list[Envelope]:
    """Return those operations from a phone's copy of a log that pass the checks for a bundle."""
    find_limit = cache(partial(find_program_limit, service))
    return [one for one in envelopes if _check(service, one, find_limit, carried=True) is None]


def is_text_held(local: NodeContext, operation: Operation) -> bool:
    """Return whether an operation is new and has texts or files, while this node's teller waits after a restore.

    The roll may then list people who were removed after the backup.
    """
    council = local.service.councils.get(operation.council)
    if council is None or operation.id in council or all(content.sort != ATTACHMENT for content in operation.contents):
        return False
    return local.teller.find_possible_sources(council.id) is not None


def check_takes_texts(local: NodeContext, operation: Operation, *, from_browser: bool = False) -> None:
    """Raise `Refused` if this node takes no such operation until someone has confirmed a restore (`is_text_held`).

    A data folder that was only copied to another place still takes those of commands and programs, which keep none.
    """
    is_from_backup = local.service.load_fact(RESTORE_FACT) is not None
    if (from_browser or is_from_backup) and is_text_held(local, operation):
        raise Refused(
            "restored",
            "This computer was restored, and may list people who have been removed since. It takes no new texts until it counts again. To see what it waits for: moot doctor",
        )


def check_signed(service: CouncilSource, envelope: Envelope) -> Rejected | None:
    """Return why this node does not take an operation that is handed in here, or None.

    It is refused if its program's key may not sign that kind, if a lost phone has signed it in a group, if it names
    a time that no calendar has, if a field exceeds its limit, if its title is invisible, if it names rules that no one
    can choose, if it is one lot too many, if it withdraws another's invitation in vain, if it is a vote that is
    sealed for tellers out of term, or if it changes an answer after the tally. An operation that is already in the log
    passes.
    """
    return _check(service, envelope, partial(find_program_limit, service), carried=False)


def raise_if_rejected(*outcomes: Outcome | None) -> None:
    """Raise `Refused` with the reason of the first outcome that is a rejection."""
    for outcome in outcomes:
        if isinstance(outcome, Rejected):
            raise Refused(outcome.refusal.rule, outcome.refusal.message)


def _check(
    service: CouncilSource, envelope: Envelope, find_limit: Callable[[bytes], list[str] | None], *, carried: bool
) -> Rejected | None:
    """Apply the checks of `check_signed`.

    find_limit: returns the kinds to which this node limits a key.
    carried: whether other nodes have accepted the operation. Only a program's limit applies then, since a refusal
        would block all later operations.
    """
    operation = envelope.operation
    council = service.councils.get(operation.council or operation.id)
    if council is not None and operation.id in council:
        return None
    allowed = find_limit(operation.author)
    if allowed is not None and operation.kind not in allowed:
        return _reject_beyond_limit(operation, allowed)
    if carried:
        return None
    if council is not None and is_lost_in_group(service.councils, council, operation.author):
        return Rejected(
            operation.id,
            Refusal("standing", "This device was removed from the council, so it cannot sign in its groups."),
        )
    if any(time > LAST_CALENDAR_TIME for time in _list_times(operation)):
        return Rejected(operation.id, Refusal("calendar", "That date is too far in the future. Choose an earlier one."))
    try:
        body = parse_body(operation)
    except Malformed as error:
        if find_excess(error.message) is not None:  # The log would keep the operation, without any effect.
            return Rejected(operation.id, Refusal("size", error.message))
        body = None  # The council reports other faults when it gets the operation.
    if _has_invisible_title(envelope):
        return Rejected(operation.id, Refusal("invisible", "A title or a name needs at least one visible character."))
    if isinstance(body, Found) and _has_used_offer(service, operation, body):
        return Rejected(operation.id, _USED_OFFER)
    if (refusal := _check_rules(council, operation)) is not None:
        return Rejected(operation.id, refusal)
    if council is not None and isinstance(body, OpenBallot) and _is_surplus_lot(council, operation, body):
        return Rejected(operation.id, _SURPLUS_LOT)
    if council is not None and _withdraws_foreign_invitation(council, operation):
        return Rejected(operation.id, _FOREIGN_INVITATION)
    if council is not None and _is_sealed_out_of_term(council, operation):
        return Rejected(operation.id, Refusal("ballot-term", ASK_PRESENT_TELLERS))
    if council is not None and (refusal := check_late_operation(service, council, body, operation.author)):
        return Rejected(operation.id, refusal)
    has_files = operation.kind in ("proposal.open", "proposal.amend") and operation.body.get("files")
    if council is not None and has_files:
        refusal = hooks.check_proposed_files.find(service.faults, service, council, envelope)
        return None if refusal is None else Rejected(operation.id, refusal)
    return None


def _has_used_offer(service: CouncilSource, operation: Operation, body: Found) -> bool:
    """Return whether an operation founds a council that its tellers on other nodes would ignore, or may ignore.

    A founding from another day passes, since its council may exist elsewhere, and only be copied here. For the same
    reason, one that lists another node as the founder's may have a nonce from there.
    """
    if abs(service.clock() - operation.time) > DAY_MS:
        return False
    others = {teller.node for teller in body.tellers} - {service.node}
    if others and body.node in (None, service.node) and is_foreign_nonce(service.get_data_folder(), body.nonce):
        return True
    earlier = (council.founded for council in service.councils.values() if council.founded.nonce == body.nonce)
    return any(teller.node in others for founded in earlier for teller in founded.tellers)


def _check_rules(council: Council | None, operation: Operation) -> Refusal | None:
    """Return why no one can choose the rules that a motion or a ballot names, or None.

    A founding with retired rules passes, since its council may exist elsewhere, and only be copied here.
    """
    match operation.body:
        case {"effect": {"kind": "charter", "charter": {"rules": [*names]}}} if council is not None:
            is_known = all(isinstance(name, str) and name in KNOWN_RULES for name in names)
            if is_known and not may_choose_rules(names, present=council.charter.rules):
                return _RETIRED_VERSION
    return None


def _is_sealed_out_of_term(council: Council, operation: Operation) -> bool:
    """Return whether an operation is a vote that earlier tellers could read, and that can never count.

    It may have been signed offline before the tellers changed, or by a program that does not check this.
    """
    id = operation.body.get("ballot") if operation.kind in ("ballot.cast", "proxy.cast") else None
    ballot = council.ballot_box.ballots.get(id) if isinstance(id, bytes) else None
    if ballot is None or not (ballot.secret or ballot.body.hidden):
        return False
    return ballot.epoch < council.head.replaced or is_out_of_term(council, ballot)


def _withdraws_foreign_invitation(council: Council, operation: Operation) -> bool:
    invitation = operation.body.get("invitation") if operation.kind == "council.uninvite" else None
    if not isinstance(invitation, bytes):
        return False
    standing = council.standings.at(operation.author, council.head.number)
    return standing is not None and not may_withdraw_invitation(council, invitation, standing.membership)


def _is_surplus_lot(council: Council, operation: Operation, body: OpenBallot) -> bool:
    """Return whether an operation opens a lot that tellers would decline because of other lots."""
    if body.question.rule != "sortition/1":
        return False
    opener = next((id for id, member in council.head.members.items() if operation.author in member.devices), None)
    return find_lot_fault(council, body, opener, Ballot.accepted) == "lots"


def _has_invisible_title(envelope: Envelope) -> bool:
    """Return whether an operation has a title or a person's name that is not empty, but shows nothing."""
    for field in ("title", "name"):
        index = envelope.operation.body.get(field)
        content = envelope.contents[index] if type(index) is int and 0 <= index < len(envelope.contents) else None
        if content is not None and content.data and envelope.operation.kind in OPERATION_KINDS:
            return is_invisible(content.data.decode(errors="replace"))
    return False


def _explain_limit(service: CouncilService, operation: Operation, outcome: Outcome) -> Outcome:
    """Return the outcome, with the program's limit as its reason if the council's log refused it for that."""
    council = service.councils.get(operation.council) if isinstance(outcome, Rejected) else None
    program = None if council is None else council.head.programs.get(operation.author)
    if program is not None and operation.kind not in program.kinds:
        return _reject_beyond_limit(operation, program.kinds)
    return outcome


def _reject_beyond_limit(operation: Operation, allowed: Sequence[str]) -> Rejected:
    message = f"This program's key can only be used for: {', '.join(allowed)}."
    if operation.kind.startswith(("ballot.", "motion.")):
        message += " To vote, agree or answer, a program needs a key that was made with '--may everything'."
    return Rejected(operation.id, Refusal("program-limit", message))


def _list_times(operation: Operation) -> Iterator[int]:
    """Yield an operation's own time and the times in its body, such as a deadline.

    The end of a delegate's term is left out: a time beyond every calendar is how programs say that it has none.
    """
    yield operation.time
    times = map(operation.body.get, _list_time_fields(OPERATION_KINDS.get(operation.kind, Body)))
    yield from (time for time in times if isinstance(time, int))


@cache
def _list_time_fields(body: type[Body]) -> list[str]:
    """Return the names of a body's fields that hold a time."""
    hints = get_type_hints(body, include_extras=True)
    return [name for name, hint in hints.items() if Time in (hint, *get_args(hint))]
