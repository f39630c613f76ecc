"""Propose a rota (who does which task on which day) to the council.

This signs three things: a proposal with the rota as readable text, the same shifts as data, and the author's agreement.
"""

from typing import NamedTuple

from folkmoot.cli.actions.duplicates import confirm_second_proposal
from folkmoot.cli.actions.motions.motions import propose_adoption
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.effect_rows import format_title
from folkmoot.cli.terminal.formatting import indent, print_notes
from folkmoot.client.terms import fetch_own_key
from folkmoot.features.rota.schemas import NextShiftsAnswer
from folkmoot_protocol.ids import parse_operation_id


class ProposedList(NamedTuple):
    """The ids of what proposes a list of shifts: the proposal, the list, and the motion to adopt it.

    attached: the value for `--attached`, or None if someone else has attached something too.
    """

    proposal: str
    list: str
    motion: str
    attached: str | None


def propose_list(signer: Signer, draft: NextShiftsAnswer) -> ProposedList:
    """Propose a rota to the council, and sign the user's agreement to it.

    draft: the rota that the node has drafted.
    """
    confirm_second_proposal(signer, draft.title)
    if signer.asks:
        signer.show_summary({"Agree to": format_title("adopt", title=draft.title)})
        print_notes([indent(draft.text)])
    proposal = signer.sign("proposal.open", title=draft.title, text=draft.text)
    people = [(parse_operation_id(who), part) for who, part in draft.people]
    # The list has to exist before anyone agrees.
    list_id = signer.sign(
        "rota.list", on=proposal, day=draft.day, days=draft.days, tasks=draft.tasks, people=people, shifts=draft.shifts
    )
    return ProposedList(proposal, list_id, propose_adoption(signer, proposal), fetch_own_key(signer, proposal))
