"""The steps of `moot propose --up`."""

from node.api.schemas import ProposalAnswer
from node.api.schemas.seats import SeatsAnswer
from node.api.schemas.upward_proposals import UpwardPlanAnswer, UpwardProposalAnswer
from node.cli.actions.federation.seats import pick_parent
from node.cli.actions.signing import Signer, unlock_signer
from node.cli.terminal.effect_rows import format_title
from node.cli.terminal.formatting import indent, one_line, print_notes
from node.cli.terminal.selection import PROPOSAL_KINDS, pick_operation
from node.client.upward_proposals import ask_delegate, fetch_upward_plan, read_original, take_up
from node.errors import Refused


def pick_destination(signer: Signer, query: str | None) -> str:
    """Return the id of the parent council that `--to` names, or of the only one."""
    seats = signer.client.get(f"{signer.path}/seats", SeatsAnswer)
    if query is None and len(seats.parents) > 1:
        raise Refused("upward-parent", "This council belongs to several common councils. Name one with --to.")
    return pick_parent(seats, query).council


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


def send_up(signer: Signer, plan: UpwardPlanAnswer) -> None:
    """Ask the delegate, take the text up if the signer is the delegate, and print how far it has come."""
    status = plan.status
    title, parent = one_line(status.title or ""), one_line(status.parent_name)
    copy = status.copy if status.state == "taken up" else None
    if copy is not None:
        words = f"'{title}' has already been taken up to {parent}."
    elif plan.is_delegate:
        delegate, original = unlock_signer(signer.caller, status.parent), read_original(signer, plan)
        delegate.show_summary({"Agree to": format_title("adopt", title=title)})
        print_notes([indent(original[1].decode(errors="replace"))])
        copy = take_up(delegate, plan, original)
        words = f"You took '{title}' up to {parent}, word for word, and agreed to it there."
    else:
        words = f"You proposed '{title}' to {parent}. Our delegate is asked to take it up."
    ask_delegate(signer, plan)
    answer = {"proposal": status.proposal, "title": status.title, "parent": status.parent, "copy": copy}
    signer.caller.print_answer(answer, [words])
