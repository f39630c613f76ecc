"""The steps of `moot propose --up`."""

import re
from functools import partial

from folkmoot.cli.actions.discussion.proposals import get_title
from folkmoot.cli.actions.discussion.version_output import fetch_changes, format_text_changes, format_title_change
from folkmoot.cli.actions.federation.matters import get_matters, pick_matter
from folkmoot.cli.actions.federation.seats import pick_parent
from folkmoot.cli.actions.motions.seen_terms import check_named, check_new_text, confirm_riders
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.advice import name_council
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.effect_rows import format_title
from folkmoot.cli.terminal.formatting import indent, one_line, print_notes, short_id
from folkmoot.cli.terminal.full_names import find_named
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, council_argument, list_represented, pick_operation
from folkmoot.client.motions import plan_assent
from folkmoot.client.terms import fetch_terms
from folkmoot.client.upward_proposals import ask_delegate, fetch_upward_plan, goes_further, read_original, take_up
from folkmoot.errors import Refused
from folkmoot.views.schemas import ProposalAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot.views.schemas.upward_proposals import DestinationAnswer, UpwardPlanAnswer, UpwardProposalAnswer


def pick_destination(signer: Signer, query: str | None) -> str:
    """Return the id of the council above that `--to` names, or of the only parent."""
    seats = signer.client.get(f"{signer.path}/seats", SeatsAnswer)
    if query is None and len(seats.parents) > 1:
        raise Refused("upward-parent", "This council belongs to several federations. Name one with --to.")
    try:
        return pick_parent(seats, query).council
    except Refused:
        known = signer.client.get(f"{signer.path}/destinations", list[DestinationAnswer])
        if query is None or len(known) <= len(seats.parents):
            raise
    named = find_named(known, query, lambda one: [one.name], lambda one: [one.council])
    if len(named) == 1:
        return named[0].council
    if re.fullmatch("b[a-z2-7]{58}", query):
        return query
    names = ", ".join(one_line(one.name) for one in known)
    raise Refused(
        "upward-parent", f"With --to, name one of these: {names}. For a council further up, give its full id."
    )


def pick_matter_above(signer: Signer, destination: str, query: str | None) -> str:
    """Return the subject of `destination` that `--matter` names, if any. Raise `Refused` unless she can sign there."""
    if not query:
        return ""
    try:
        delegate = unlock_signer(signer.caller, destination)
    except Refused as refused:
        advice = "Only a delegate in the council that is to decide can use --matter. Others can name the subject in the text."
        raise Refused("upward-matter", f"{advice} {refused}") from refused
    return pick_matter(delegate, query)


def plan_existing_text(signer: Signer, query: str, to: str | None) -> UpwardPlanAnswer:
    """Plan for the version that an id names, or for the text of the proposal that a title names.

    Raise `Refused` if a delegate names by its title a proposal of which members ask her for another version.
    """
    version = pick_operation(signer.client, query, signer.council.council, PROPOSAL_KINDS).id
    parent = None if to is None else pick_destination(signer, to)
    if version.startswith(query):
        return fetch_upward_plan(signer, version, parent)
    proposal = signer.client.get(f"{signer.path}/proposals/{version}", ProposalAnswer)
    plan = fetch_upward_plan(signer, proposal.get_text().version, parent)
    if plan.is_delegate and plan.status.by is None:
        for one in signer.client.get(f"{signer.path}/upward-proposals", list[UpwardProposalAnswer]):
            if (one.proposal, one.parent, one.state) == (proposal.proposal, plan.status.parent, "waiting"):
                choices = f"{one.version} for that one, or {plan.status.version} for the present text"
                raise Refused(
                    "upward-version", f"You were asked for another version. In place of the title, type {choices}."
                )
    return plan


def send_up(signer: Signer, plan: UpwardPlanAnswer, matter: str) -> None:
    """Ask the delegate, take the text up if the signer is the delegate, and print how far it has come."""
    status = plan.status
    title = one_line(status.title or "")
    destination = one_line(status.destination_name or status.parent_name)
    copy = status.copy if status.state == "taken up" else None
    if copy is not None and (status.arrived or not goes_further(plan)):
        words = f"'{title}' has already been taken up to {destination}." + " --matter changes nothing now." * bool(
            matter
        )
    elif plan.is_delegate:
        copy, words = _carry(signer, plan, matter)
    elif copy is not None:
        words = _describe_way(status, status.reached)
    else:
        words = f"You proposed '{title}' to {destination}. {_describe_request(signer, status)}"
    ask_delegate(signer, plan)
    answer = {"proposal": status.proposal, "title": status.title, "parent": status.parent, "copy": copy}
    signer.caller.print_answer(answer, [words])


def _describe_request(signer: Signer, status: UpwardProposalAnswer) -> str:
    from folkmoot.client.parent_motions import fetch_mandate

    mandate = fetch_mandate(signer, status.parent)
    if mandate.state == "running" and not mandate.void:
        return "Our delegate is asked to take it up."
    advice = name_council("To see how to choose one: moot mandate show")
    return f"No one represents us in {one_line(status.parent_name)}, so it waits until we have a delegate. {advice}"


def preview_taking_up(signer: Signer, destination: str, title: str, text: str, matter: str) -> bool:
    """Show a delegate what she signs in the parent for a new text, before its first signature needs her passphrase.

    Return whether that was shown. It is not if `destination` is further up, or if she is not the delegate there.
    """
    mandates = signer.client.get(f"{signer.path}/mandates", list[MandateAnswer]) if signer.asks else []
    person = signer.caller.keystore().person(signer.name).person
    if not any(one.parent == destination and one.here for one in mandates):
        return False
    if not list_represented(signer.client, destination, {person}):
        return False
    _show_taking_up(unlock_signer(signer.caller, destination), one_line(title), text, matter, None)
    return True


def _show_taking_up(delegate: Signer, title: str, text: str, matter: str, onward: str | None) -> None:
    """Show a text and what taking it up means, once. onward: the name of its destination, if that is further up."""
    agreeing = {"Agree to": format_title("adopt", title=title), **({"Matter": one_line(matter)} if matter else {})}
    summary = agreeing if onward is None else {"Pass on": title, "To": one_line(onward)}
    if summary in get_consent().shown:
        return
    delegate.show_summary(summary)
    if onward is None and not matter and (handed := get_matters(delegate.client, delegate.council.council).here):
        subjects = ", ".join(one_line(row.matter) for row in handed)
        print_notes([f"Without --matter, this text is for all communes. Subjects that were handed up: {subjects}."])
    print_notes([indent(text)])


def _show_suggestion(delegate: Signer, plan: UpwardPlanAnswer, text: str) -> None:
    """Show what a member's suggestion changes in the text of the delegate's council."""
    status = plan.status
    assert status.amends is not None
    proposal = delegate.client.get(f"{delegate.path}/proposals/{status.amends}", ProposalAnswer, newest=0)
    base = proposal.get_version(status.amends)
    title = get_title(proposal, base)
    delegate.show_summary({"Suggest": f"a change to '{one_line(title or '')}'"})
    print_notes([*format_title_change(title, status.title), *format_text_changes(base.text, text)])


def _show_reason(plan: UpwardPlanAnswer) -> None:
    if plan.reason:
        print_notes(["This reason goes with it, without its author's name:", indent(plan.reason)])


def _confirm_earlier_copy(delegate: Signer, copy: str) -> None:
    """Show the riders that a copy has got since it was made, and ask. Raise `Refused` if they change meanwhile."""
    plan = plan_assent(delegate, copy, is_text=True)
    if plan.steps.riders:
        print_notes(fetch_changes(delegate.client, delegate.council.council, [copy]))
        delegate.show_summary({"You also sign": "what is decided with this text"})
    confirm_riders(delegate, plan)


def _carry(signer: Signer, plan: UpwardPlanAnswer, matter: str) -> tuple[str, str]:
    """Take a text up as far as the signer is the delegate. Return its id in the parent, and a sentence."""
    status = plan.status
    title = one_line(plan.status.title or "")
    delegate = unlock_signer(signer.caller, status.parent)
    original = read_original(signer, plan)
    text = original[1].decode(errors="replace")
    if status.amends is not None and not goes_further(plan):
        _show_suggestion(delegate, plan, text)
        _show_reason(plan)
        words = f"You took the change to '{title}' up to {one_line(status.parent_name)}, as a suggestion. The text stays as it is."
        suggestion = take_up(delegate, plan, original)
        label = f"{short_id(status.amends)} -c {council_argument(delegate.client, status.parent)}"
        return suggestion, f"{words} To propose it there: moot amend {label} --take {short_id(suggestion)}"
    _show_taking_up(delegate, title, text, matter, status.destination_name if goes_further(plan) else None)
    _show_reason(plan)
    if status.copy is not None and status.state != "taken up" and not goes_further(plan):
        check_named(delegate, partial(fetch_terms, delegate, status.copy))
        if delegate.asks:
            _confirm_earlier_copy(delegate, status.copy)
    check_copy = partial(check_new_text, delegate, matter=matter) if status.copy is None else None
    copy = take_up(delegate, plan, original, matter, check_copy)
    if not goes_further(plan):
        return copy, f"You took '{title}' up to {one_line(status.parent_name)}, word for word, and agreed to it there."
    if is_dry_run():  # The node has not seen the copy.
        return copy, _describe_way(status, status.parent_name)
    onward = fetch_upward_plan(delegate, copy, status.destination)
    return copy, _carry(delegate, onward, matter)[1] if onward.is_delegate else _describe_way(
        status, onward.status.reached
    )


def _describe_way(status: UpwardProposalAnswer, reached: str) -> str:
    title = one_line(status.title or "")
    destination = one_line(status.destination_name)
    return (
        f"'{title}' is on its way to {destination}. As far as this computer knows, it has reached {one_line(reached)}."
    )
