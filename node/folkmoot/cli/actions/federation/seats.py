"""Look up a council's parent councils, member councils and applicants by name or id, and print them at the terminal.

A seat is a council's place among the members of another, its parent council.
"""

from collections.abc import Sequence
from typing import TypeVar

from folkmoot.cli.actions.wait_for_effect import describe_endorsement_step
from folkmoot.cli.terminal.advice import name_council, print_advice
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_time,
    indent,
    pluralize,
    print_lines,
    print_notes,
    short_id,
    start_group,
)
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import format_name_argument
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.messages.federation.rescue_advice import advise_on_belief
from folkmoot.views.schemas.seats import ApplicationAnswer, ArrivedAnswer, ParentAnswer, SeatAnswer, SeatsAnswer

_FORGERY_RULE = "seat-signatures"
_T = TypeVar("_T", "ApplicationAnswer", "ParentAnswer", "SeatAnswer")


def describe_outdated_council(application: ApplicationAnswer | ArrivedAnswer) -> str:
    """Return a warning that a council which applies to join this one runs a program too old for the rules here.

    It names the missing rules, and advises installing the latest version there.

    application: that council's application.
    """
    return f"{clean_text(application.name)} uses a version of Folkmoot that is too old for the rules here ({', '.join(application.lacks or [])}). With a seat, it could not follow what is decided, and would hold up all the others. Install the latest version there first."


def get_seats(client: Client, council: str) -> SeatsAnswer:
    """Return a council's seats (places of councils in another council), applications and parent councils.

    council: its id as text.
    """

    return client.get(f"/v1/councils/{council}/seats", SeatsAnswer)


def pick_seat(answer: SeatsAnswer, query: str) -> SeatAnswer:
    """Return the member council that `query` names, with its seat (a council's place in another council).

    answer: the seats of a council.
    """
    return _pick_council(
        answer.seats, query, "No council called {} has a seat here. To see those that do: moot seat list"
    )


def pick_application(answer: SeatsAnswer, query: str) -> ApplicationAnswer:
    """Return the application to become a member council that `query` names, by the applicant's name or id.

    answer: all member councils and applications of one council.
    """
    if _named(answer.seats, query):
        raise Refused("seat-there", f"{pick_seat(answer, query).name} already has a seat here.")
    if chosen := [one for one in answer.applications if one.application == query]:
        return chosen[0]
    ready = {one.council for one in answer.applications if one.belongs}
    return _pick_council(
        [one for one in answer.applications if not (one.ended_at and one.council in ready)],
        query,
        "No council called {} has asked for a seat. To see those that have: moot seat list",
    )


def pick_child(answer: SeatsAnswer, query: str) -> tuple[str, SeatAnswer | ApplicationAnswer]:
    """Return the member council or applicant whose name or id is `query`, as `(id, details)`.

    The id is that of its seat (its membership in this council), or of its application if it has no seat yet.

    answer: all member councils and applications of one council.
    """
    is_applicant = _named(answer.applications, query) or any(one.application == query for one in answer.applications)
    if _named(answer.seats, query) or not is_applicant:
        seat = pick_seat(answer, query)
        return seat.seat, seat
    application = pick_application(answer, query)
    return application.application, application


def pick_parent(answer: SeatsAnswer, query: str | None) -> ParentAnswer:
    """Return the parent council that `query` names, or the only one if it is None."""
    if query is None and len(answer.parents) == 1:
        return answer.parents[0]
    if query is None:
        raise Refused(
            "parent",
            "This council belongs to several federations. Name one."
            if answer.parents
            else "This council does not belong to a federation.",
        )

    return _pick_council(
        answer.parents,
        query,
        "This council does not belong to a federation called {}. To see which ones it belongs to: moot seat list",
    )


def _named(councils: Sequence[_T], query: str) -> list[_T]:
    return find_by_name(councils, query, lambda entry: [entry.name], lambda entry: [entry.council])


def _pick_council(councils: Sequence[_T], query: str, not_found: str) -> _T:

    matches = _named(councils, query)
    if not matches:
        raise Refused("seat-unknown", not_found.format(repr(query)))
    if len(matches) > 1:
        choices = "; ".join(f"{entry.name} ({entry.council})" for entry in matches[:5])
        raise Refused(
            "ambiguous", f"{query!r} matches several councils: {choices}. Enter the first characters of its id."
        )
    check_named_in_full(query, [matches[0].name], [matches[0].council])
    return matches[0]


def show_seats(name: str, answer: SeatsAnswer, own: str | None = None) -> None:
    """Print the councils that have or ask for a seat in a council, and those in which it has a seat itself.

    A seat is a council's place in another council.

    own: what follows `-c` for this council, if not its short id.
    """
    own = own or short_id(answer.council)
    names = {one.council: one.name for group in (answer.seats, answer.applications, answer.arrived) for one in group}
    if answer.seats:
        prefix = start_group(use_page_terms(f"Member councils of {clean_text(name)}:"))
        for seat in answer.seats:
            _show_seat(seat, format_name_argument(names, seat.council), prefix)
    for application in answer.applications:
        _show_application(application, format_name_argument(names, application.council))
    for arrived in answer.arrived:
        _show_arrived(arrived, format_name_argument(names, arrived.council))
    for parent in answer.parents:
        _show_parent(name, answer.council, own, parent)
    if not (answer.seats or answer.applications or answer.arrived or answer.parents):
        print_lines(
            use_page_terms(f"{clean_text(name)} has no member councils, and does not belong to a common council.")
        )
    elif answer.seats and answer.people:
        _show_founders(answer)
    elif answer.people == 1 and (answer.applications or answer.arrived):
        print_notes([f"To let them all in at once and hand over: moot federation start -c {own}"])


def _show_seat(seat: SeatAnswer, label: str, prefix: str = "  ") -> None:

    print_lines(f"{prefix}{clean_text(seat.name)}  {short_id(seat.council)}")
    people = (
        "number of people unknown"
        if seat.people is None
        else f"{pluralize(seat.people, 'person', 'people')} by its own count"
    )
    print_lines(f"    {people}")
    if seat.reviews:
        print_advice("    reviews what is adopted here, and does not vote: moot review list")
    elif seat.suspended:
        print_lines("    suspended: it has no vote here until the suspension is lifted")
    elif seat.speaks and seat.until is not None:
        substitutes = (
            f" (next to take over: {', '.join(map(clean_text, seat.delegates[1:]))})" if seat.delegates[1:] else ""
        )
        print_lines(
            f"    represented by {clean_text(seat.delegates[0])} until {format_deadline(seat.until)}{substitutes}"
        )
    else:
        print_lines("    no one represents it here now")
    if seat.sole:
        print_lines("    has only one counting computer, which could report anything in its name")
    if seat.behind:
        print_lines(
            f"    {seat.behind} of its epochs have not arrived here yet"
            if seat.behind > 1
            else "    one of its epochs has not arrived here yet"
        )
    forged = sum(1 for refusal in seat.refused if refusal.rule == _FORGERY_RULE)
    if forged:
        times = "once" if forged == 1 else f"{forged} times"
        print_advice(
            f"    WARNING: someone has submitted decisions in its name that its counting computers did not sign, {times}. To see them: moot seat show {label}"
        )
    for rival in seat.rivals:
        print_lines(
            f"    WARNING: the counting computer there has signed {len(rival.digests)} contradictory decisions. The proof is kept here. Ask its members about it."
        )
    if seat.history_warning:
        print_lines(f"    WARNING: {clean_text(seat.history_warning)}")
    if seat.split and not seat.replaced:
        print_lines("    WARNING: its decisions do not count here. Ask its members to type: moot seat resume")
    if seat.replaced:
        print_advice(f"    new counting computers sign for it. {advise_on_new_tellers(seat, label)}")


def advise_on_new_tellers(seat: SeatAnswer, label: str) -> str:
    """Return a delegate's next step for a seat with new tellers. label: the seat's name in a command."""
    if seat.vote is not None:
        return f"The delegates are voting on it: moot ballot show {short_id(seat.vote)}"
    if seat.vote_days is not None:
        return f"Too few other communes can approve that. If its members confirm it, hold a vote instead: moot seat believe {label} --in {seat.vote_days}d"
    return f"If its members confirm this, agree to accept it: moot seat believe {label}"


def show_seat(seat: SeatAnswer) -> None:
    """Print the details of one member council, such as its name, its number of people and its delegate.

    Operations that were submitted in its name and not accepted follow, each with the reason.
    """

    _show_seat(seat, short_id(seat.council))
    print_lines(f"    its id: {seat.council}")
    if seat.refused:
        print_lines("    Submitted in its name, and not accepted:")
    for refusal in seat.refused:
        print_lines(
            f"      {format_time(refusal.time)}, by {clean_text(refusal.by.name)}  {short_id(refusal.operation)}"
        )
        print_lines(indent(refusal.why, 8), hang=0)


def _show_application(application: ApplicationAnswer, label: str) -> None:

    people = (
        "" if application.people is None else f", {pluralize(application.people, 'person', 'people')} by its own count"
    )
    print_lines(f"{clean_text(application.name)} asks for a seat  {short_id(application.council)}{people}")
    if application.history_warning:
        print_lines(f"  WARNING: {clean_text(application.history_warning)}")
    if application.letter:
        print_lines(indent(application.letter), hang=0)
    if application.replaced:
        print_advice(
            f"  New counting computers sign for it. What it has decided since then only counts here once this is accepted. If its members confirm it: moot seat believe {label}"
        )
    if application.lacks:
        print_lines(f"  {describe_outdated_council(application)}")
    if not application.belongs:
        early = "It has not decided to join this council yet, and cannot get a seat until it does."
        print_lines(f"  {describe_dead_end(application) if application.ended_at else early}")
    elif application.waits is not None:
        print_lines(f"  The delegates agree. {describe_endorsement_step(application.waits)}")
    else:
        action = "To agree to that" if application.motions else "To propose that"
        print_advice(f"  {action}: moot seat grant {label}")


def describe_dead_end(application: ApplicationAnswer) -> str:
    """Say how an applicant gets past the epoch at which its earlier seat ended."""
    name = clean_text(application.name)
    id = short_id(application.council)
    if application.replaced:
        return f"Other computers count for {name} than when its seat ended. Ask its members for the code that 'moot seat apply' shows them. Then type: moot seat believe {application.application} --code CODE"
    return f"The earlier seat of {name} ended with decisions that this application lacks. If these were lost or forged, both councils need the newest rules. Ask for a new application once its members have agreed to this: moot seat resume -c {id} --after {application.ended_at}"


def _show_arrived(application: ArrivedAnswer, label: str) -> None:

    people = (
        "" if application.people is None else f", {pluralize(application.people, 'person', 'people')} by its own count"
    )
    print_lines(f"{clean_text(application.name)} has applied for a seat  {short_id(application.council)}{people}")
    print_lines(
        f"  {describe_outdated_council(application)}"
        if application.lacks
        else name_council(f"  To let it in: moot seat grant {label}")
    )


def _show_parent(name: str, council: str, own: str, parent: ParentAnswer) -> None:

    print_lines(f"{clean_text(name)} belongs to {clean_text(parent.name)}  {short_id(parent.council)}")
    if parent.split:
        print_lines(f"  Its decisions do not count there. To repair this: moot seat resume -c {own}")
    if parent.application is not None:
        print_lines(f"  {clean_text(parent.application)}")
    elif parent.lost:
        print_lines("  It was removed from that council, and no longer has a seat.")
        print_advice("  To ask for a seat again: moot seat apply FILE. To stop belonging to it: moot federation leave")
    elif parent.seat is None and parent.here:
        print_lines("  It has no seat there yet.")
    elif parent.seat is None and not parent.unbelieved:
        print_lines(
            "  Its log is not here yet. It arrives once a seat has been granted and one of its computers is connected. To see which are: moot node peers"
            if parent.way
            else "  The addresses of its computers are missing. To add them: moot federation join INVITATION"
        )
    elif parent.reviews:
        print_advice("  It reviews what is adopted there, and does not vote: moot review list")
    elif parent.suspended:
        print_lines("  Its seat there is suspended.")
    elif parent.unbelieved:
        print_lines(
            "  Its members have replaced its counting computers. What it has decided since then only counts there once that council accepts this."
        )
        print_lines(f"  {advise_on_belief(council, parent)}")
    elif parent.behind:
        print_lines(f"  {pluralize(parent.behind, 'epoch')} still to be sent there. This happens automatically.")
    if parent.code is not None and not parent.lost:
        print_lines(f"  {describe_own_code(parent)}")


def describe_own_code(parent: ParentAnswer) -> str:
    """Say with which code an applicant identifies itself to the founder of `parent`."""
    return f"If the founder of {clean_text(parent.name)} asks for your council's code, it is: {parent.code}"


def _show_founders(answer: SeatsAnswer) -> None:

    print_lines(f"Besides the councils, {pluralize(answer.people, 'person is a member', 'people are members')}.")
    if all(seat.speaks or seat.reviews for seat in answer.seats):
        print_advice(
            use_page_terms(
                "Every member council has a delegate, so these people are no longer needed here. To leave: moot leave"
            )
        )
