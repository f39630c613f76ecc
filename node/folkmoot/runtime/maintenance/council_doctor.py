"""Find problems in a council, as its running node sees them: tellers, split logs, missing data, and parent councils."""

from collections.abc import Iterator
from typing import Final

from folkmoot.client import Client
from folkmoot.client.federation_margins import fetch_federation_margins
from folkmoot.client.teller_exchange import fetch_teller_exchange, fetch_teller_waits
from folkmoot.engine.tellers.clock import DOUBT_PREFIX
from folkmoot.engine.tellers.restored_teller import RUNNING_COPY_TEXT
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.runtime.maintenance.address_doctor import examine_ways
from folkmoot.runtime.maintenance.doctor_findings import build_note_finding, build_ok_finding, build_problem_finding
from folkmoot.runtime.maintenance.federation_doctor import examine_federation
from folkmoot.runtime.maintenance.margin_doctor import examine_margin, fetch_margin
from folkmoot.runtime.maintenance.outdated_nodes import examine_outdated_nodes
from folkmoot.support.system import read_wall_clock
from folkmoot.support.system.shell import SET_CLOCK
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.rescue_advice import advise_on_belief
from folkmoot.views.messages.tellers.tellers import (
    REAPPOINT_COMMAND,
    advise_on_exchange,
    describe_abandoned_tellers,
    describe_alarm,
    describe_false_keys,
    describe_teller_replacement,
    describe_unreachable_tellers,
    format_administrator,
    format_computer,
)
from folkmoot.views.schemas import CouncilAnswer, CouncilLine, JoinAnswer, RivalAnswer, TellerAnswer
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.views.schemas.seats import RepairAnswer, SeatsAnswer
from folkmoot.views.schemas.teller_exchange import TellerExchangeAnswer
from folkmoot.views.schemas.ways import WaysAnswer, WaysAsked
from folkmoot_protocol.council.rules import NEWEST_RULES

STANDSTILL_CHECK: Final = "decisions"
"""The check that reports a council which does not decide, for a reason that may lie outside this computer."""
_MAX_EPOCHS_BEHIND: Final = 3  # This many epochs may still be in transit to a parent council.


def examine_teller(name: str, teller: TellerAnswer, is_needed: bool, if_gone: str = "") -> Iterator[Finding]:
    """Yield `moot doctor` findings if a teller (a vote-counting computer) has a wrong clock, is paused or is offline.

    name: the council's name.
    is_needed: whether too few tellers can be reached to decide.
    if_gone: the advice for a teller that does not come back.
    """
    if teller.astray:
        yield build_problem_finding("clock", f"{name}: {teller.astray}.", SET_CLOCK)
    if teller.silent and DOUBT_PREFIX in teller.silent:
        yield build_problem_finding(
            "clock", f"{name}: {teller.silent}.", f"Until then, it does not count. {teller.advice or ''}"
        )
    elif teller.silent and RUNNING_COPY_TEXT in teller.silent:
        yield build_problem_finding("teller", f"{name}: {teller.silent}.", teller.advice or "")
    elif teller.silent:
        yield build_problem_finding(
            "teller",
            f"{name}: {teller.silent}.",
            f"Until then, it does not count. Ask the others to switch on their computers. {teller.advice or ''}",
        )
    elif not teller.is_reachable:
        consequence = " No decision takes effect at the moment." if is_needed else ""
        yield (build_problem_finding if is_needed else build_note_finding)(
            "teller",
            f"{name}: {format_computer(teller)}, a counting computer, cannot be reached.{consequence}",
            f"Ask {format_administrator(teller)} to type: moot doctor. If it has a new address, which 'moot node status' prints there, type here: moot node peers add ADDRESS. {if_gone}",
        )


def examine_council(client: Client, line: CouncilLine) -> Iterator[Finding]:
    """Yield the `moot doctor` findings for one council, such as unreachable tellers, missing data or a split log.

    If there are no problems, yield one finding that says so.
    """
    name = collapse_spaces(line.name)
    if not line.current:
        if any(
            request.council == line.council and request.state in ("waiting", "delivered")
            for request in client.get("/v1/joining", list[JoinAnswer])
        ):
            return  # `examine_join_requests` reports the pending request to join.
        yield build_note_finding(
            "council",
            f"{name} is no longer updated here, because none of its members lists this computer.",
            "If your council had a seat there: moot seat list. If you are a delegate there: moot mandate fetch. Otherwise, type 'moot node enrol', or ask to join again.",
        )
        return
    ways = client.post(f"/v1/councils/{line.council}/ways", WaysAsked(), WaysAnswer)
    yield from examine_ways(ways)
    council = client.get(f"/v1/councils/{line.council}", CouncilAnswer, digest="false")
    exchange = fetch_teller_exchange(client, line.council)
    is_stopped = describe_unreachable_tellers(council) is not None
    if exchange.reasons and not exchange.settled:
        reasons = " ".join(exchange.reasons)
        yield build_note_finding("exchange", f"{name}: {reasons}", advise_on_exchange(exchange, council))
    for teller in council.tellers:
        yield from examine_teller(name, teller, is_stopped, _advise_on_loss(council, exchange, is_stopped=is_stopped))
        if teller.empty and teller.connected:
            yield build_problem_finding(
                "teller",
                f"{name}: {format_computer(teller)}, a counting computer, has no data of this council, so it cannot put anything into effect.",
                f"Type this on that computer, with an address that 'moot node status' prints here: moot node follow {line.council} --from ADDRESS",
            )
    yield from _examine_teller_keys(name, council)
    seats = client.get(f"/v1/councils/{line.council}/seats", SeatsAnswer)
    yield from examine_stray_tellers(name, council, has_people=seats.people > 0)
    yield from _examine_quorum(name, council)
    waits = list(_examine_progress(client, name, council))
    yield from waits
    yield from examine_margin(name, fetch_margin(client, line.council))
    yield from _examine_missing_data(client, name, council)
    if council.rivals:
        yield build_problem_finding(
            "branch",
            f"{name} has split: some computers follow another branch.",
            "Talk to each other first. Then: moot council branch",
        )
    if council.baseless is not None:
        yield build_problem_finding(
            "epoch", f"{name}: {council.baseless}.", "Ask their administrators. To replace them: moot council tellers"
        )
    if council.out_of_term:
        yield build_problem_finding(
            "tellers",
            f"{name}: {describe_alarm(TERMINAL_LANGUAGE, is_withheld=council.withheld)}",
            f"To see the vote: moot ballot show {council.out_of_term[0]}. To sign, which also cancels all open votes: {REAPPOINT_COMMAND}",
        )
    alarms = list(_examine_votes(client, name, line))
    yield from alarms
    if council.outdated is not None:
        yield build_problem_finding(
            "rules",
            f"{name}: {council.outdated}.",
            "Install the latest version of Folkmoot here, then restart the node.",
        )
    yield from examine_outdated_nodes(client, name, line, seats)
    splits = list(_examine_splits(client, name, seats))
    yield from splits
    yield from _examine_parents(seats, name, line)
    # A parent whose log is here is examined in its own turn.
    for federation in fetch_federation_margins(client, line.council) if seats.seats else ():
        if federation.council == line.council:
            yield from examine_federation(federation)
    problems = [
        alarms,
        splits,
        waits and not council.forming,
        council.rivals,
        council.baseless,
        council.outdated,
        council.out_of_term,
    ]
    problems += [teller.silent or teller.formerly or teller.empty or teller.contradicted for teller in council.tellers]
    is_cut_off = ways.state in ("stopped", "untested") or is_stopped
    if not (is_cut_off or any(problems)):
        yield build_ok_finding("council", f"{name}: everything is up to date, as far as this computer knows.")


def _advise_on_loss(council: CouncilAnswer, exchange: TellerExchangeAnswer, *, is_stopped: bool) -> str:
    """Say what to do if an unreachable teller is gone. Signatures are only advised if too few others are left."""
    if exchange.effect is not None:
        return "A change is proposed already." if exchange.settled else "If it is gone for good, see 'exchange' above."
    way = (
        "two thirds of all members can replace it, which ends all open votes"
        if is_stopped
        else "replace it by an ordinary decision"
    )
    return f"If it is gone for good, {way}. {describe_teller_replacement(council, by_signatures=is_stopped)}"


def _examine_progress(client: Client, name: str, council: CouncilAnswer) -> Iterator[Finding]:
    """Yield a finding if a council does not decide, whatever its connections say: a connected teller may be paused."""
    if council.forming:
        yield build_note_finding(
            STANDSTILL_CHECK, f"{name} needs {council.smallest} members to decide, and has {council.members}."
        )
        return
    for wait in fetch_teller_waits(client, council.council):
        if wait.council == council.council:  # A parent is examined in its own turn.
            yield (build_problem_finding if wait.overdue else build_note_finding)(
                STANDSTILL_CHECK, f"{name}: {wait.message}", f"{wait.advice} To find the cause, type there: moot doctor"
            )


def _examine_teller_keys(name: str, council: CouncilAnswer) -> Iterator[Finding]:
    """Yield a finding if tellers were appointed with other keys than the ones that their nodes report."""
    if computers := [format_computer(teller) for teller in council.tellers if teller.contradicted]:
        yield build_problem_finding(
            "teller-key",
            f"{name}: {describe_false_keys(TERMINAL_LANGUAGE, computers)}",
            f"{describe_teller_replacement(council)}. If that is not put into effect: moot council tellers replace{' OFFER' * len(council.tellers)}",
        )


def examine_stray_tellers(name: str, council: CouncilAnswer, *, has_people: bool = True) -> Iterator[Finding]:
    """Yield a finding for each teller that still counts or receives votes although its administrator has left.

    has_people: False if all members are councils. No one can then take charge of a teller.
    """
    advice = "Choose another counting computer."
    if has_people:
        advice = "If it stays with you, a member has to open the pages on it and press “I’ll take charge”, or type there: moot node enrol. Otherwise, choose another counting computer."
    cut_off = "" if council.visibility == "public" else " Other computers send it no new texts."
    for teller in council.tellers:
        if teller.founding:
            message = f"{name}: {describe_abandoned_tellers([teller])}"
            yield build_problem_finding("tellers", message, describe_teller_replacement(council))
        elif teller.formerly is not None:
            yield build_problem_finding(
                "tellers",
                f"{name}: the computer that {teller.formerly} looked after still does the counting, and can see how everyone votes, although no member lists it any more.{cut_off}",
                f"{advice} {describe_teller_replacement(council)}. If the old one does not put that into effect: moot council tellers replace{' OFFER' * len(council.tellers)}",
            )
    for teller in council.former:
        if teller.formerly is not None:
            yield build_note_finding(
                "tellers",
                f"{name}: the computer that {teller.formerly} looked after no longer does the counting, but still receives the answers in votes that it has confirmed, until these end.",
            )


def _examine_votes(client: Client, name: str, line: CouncilLine) -> Iterator[Finding]:
    for item in client.get(f"/v1/councils/{line.council}/turns", list[TurnAnswer], seen=str(read_wall_clock())):
        if item.kind == "old-assembly":
            yield build_problem_finding(
                "assembly",
                f"{name}: an assembly voted under rules that the council had given up, and its result counts.",
                f"To see the vote, and what to do: {item.command}",
            )
        elif item.kind == "unopenable":
            yield build_note_finding(
                "ballot",
                f"{name}: a secret vote cannot be counted, because its keys are lost. Backups do not contain them.",
                f"Hold the vote again. To see it: {item.command}",
            )


def _examine_quorum(name: str, council: CouncilAnswer) -> Iterator[Finding]:
    """Yield a finding if this node reaches fewer tellers than a decision needs.

    Other nodes may reach more.

    name: the council's name.
    """
    reachable = sum(teller.is_reachable for teller in council.tellers)
    if len(council.tellers) > 1 and reachable < council.quorum:
        yield build_note_finding(
            "tellers",
            f"{name}: {reachable} of the {len(council.tellers)} counting computers can be reached from here, and {council.quorum} have to agree. If no one can reach more of them, decisions are stored, and take effect once enough are back.",
            "Ask their administrators to switch them on. If they do not come back: moot council tellers",
        )


def _examine_missing_data(client: Client, name: str, council: CouncilAnswer) -> Iterator[Finding]:
    """Yield findings about operations and attachments that this node knows of, but has not received.

    name: the council's name.
    """
    if council.waiting:
        yield build_note_finding(
            "waiting",
            f"{name}: some imported entries ({council.waiting}) are waiting for earlier ones.",
            "Entries of another branch are not imported: see 'moot council branch'. The others arrive from other computers, or in a file: see 'moot bundle have'."
            if client.get(f"/v1/councils/{council.council}/rivals", list[RivalAnswer])
            else "Connect this computer to another member's, or ask for a file with the rest: moot bundle have",
        )
    if council.lacking:
        yield build_note_finding(
            "attachments",
            f"{name}: {'1 text or file has' if council.lacking == 1 else f'{council.lacking} texts or files have'} not arrived here yet.",
            "They arrive from other members' computers. To see which are connected: moot node peers. Without a connection, a member can save them to a file: moot bundle write FILE",
        )


def _examine_splits(client: Client, name: str, seats: SeatsAnswer) -> Iterator[Finding]:
    """Yield a problem for each split seat: this council's in a parent, or that of a member council."""
    if any(parent.split for parent in seats.parents):
        repair = client.get(f"/v1/councils/{seats.council}/seats/repair", RepairAnswer)
        advice = repair.obstacle or "The repair is decided, but the common council has not followed yet."
        if repair.needs_rules is not None:
            advice += f" To propose them: moot motion charter --rules {NEWEST_RULES} -c {repair.needs_rules[:15]}"
        elif repair.steps:
            advice = (
                f"Some decisions were lost. To repair this, the members type: moot seat resume -c {seats.council[:15]}"
            )
        else:
            advice += " If this does not end, ask the common council to remove your seat, and apply again: moot seat apply FILE"
        yield from (build_problem_finding("seats", split, advice) for split in repair.splits)
    for seat in seats.seats:
        if seat.split and not seat.here and not seat.replaced:
            yield build_problem_finding(
                "seats",
                f"{collapse_spaces(seat.name)}'s decisions do not count in {name}.",
                f"It may have restored a backup. Both councils need the newest rules. Ask its members to type: moot seat resume -c {seat.council[:15]}",
            )


def _examine_parents(seats: SeatsAnswer, name: str, line: CouncilLine) -> Iterator[Finding]:
    """Yield the problems between a council and its parent councils, such as that it is no longer a member there."""
    for parent in seats.parents:
        parent_name = collapse_spaces(parent.name)
        if parent.lost:
            yield build_note_finding(
                "seats",
                f"{name} was removed from {parent_name}, and no longer has a seat there.",
                "To ask for a seat again: moot seat apply FILE. To stop belonging to it: moot federation leave",
            )
        elif not (parent.here or parent.way):
            yield build_note_finding(
                "seats",
                f"{name} belongs to {parent_name}, but the addresses of its computers are missing here.",
                "Ask a member there for the text that 'moot federation invite' prints, and type here: moot federation join TEXT",
            )
        if parent.unbelieved:
            yield build_problem_finding(
                "seats",
                f"The members of {name} have replaced its counting computer, but {parent_name} has not accepted that yet. What {name} has decided since then does not count there.",
                advise_on_belief(line.council, parent),
            )
        elif parent.behind and parent.behind > _MAX_EPOCHS_BEHIND:
            yield build_note_finding(
                "seats",
                f"The latest decisions of {name} have not reached {parent_name} yet.",
                f"Check whether this computer is connected to a computer of {parent_name}: moot node peers",
            )


def examine_join_requests(client: Client) -> Iterator[Finding]:
    """Yield a finding for each request to join a council that is not granted yet, or was refused."""
    for request in client.get("/v1/joining", list[JoinAnswer]):
        reason = request.message.rstrip(".") if request.message else None
        if request.state == "waiting":
            detail = reason or "none of its computers could be reached yet"
            yield build_note_finding(
                "joining", f"A council has not been copied to this computer yet: {detail}.", "See 'peers' above."
            )
        elif request.state == "refused":
            yield build_note_finding(
                "joining", f"A request to join was refused{f': {reason}' if reason else ''}.", None
            )
        elif request.state == "delivered":
            yield build_note_finding(
                "joining",
                "A council has received a request to join from this computer, and its members will decide.",
                "Ask one of them to type: moot admit",
            )
