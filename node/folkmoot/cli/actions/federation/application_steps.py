"""Say what a council still has to decide before it applies to a federation: joining, and a delegate.

The pages ask for both at once. `moot assent` and `moot vote` sign one motion, so they have to name the other.
"""

from folkmoot.cli.actions.answer_hints import suggest_command
from folkmoot.cli.actions.federation.seats import describe_own_code, get_seats
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_notes
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.client.parent_motions import fetch_mandate, list_offered_delegates
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.ids import format_operation_id


def describe_missing_delegate(mandate: MandateAnswer) -> list[str]:
    """Say that a council without a seat does not apply before it has a delegate. Empty if it has one."""
    if mandate.state == "running":
        return []
    return [f"To apply to {one_line(mandate.parent_name)}, {one_line(mandate.council_name)} still needs a delegate."]


def show_application_steps(signer: Signer, motion: MotionAnswer) -> None:
    """After an agreement to `motion`, print on stderr what its council's application still lacks, or else its code.

    Print nothing unless the motion is to join a federation, or to choose a delegate before the council has a seat.
    """
    if motion.kind not in ("join", "mandate") or signer.caller.as_json:
        return
    mandate = fetch_mandate(signer, format_operation_id(bytes.fromhex(motion.effect["parent"])))
    parents = get_seats(signer.client, signer.council.council).parents
    joined = next((one for one in parents if one.council == mandate.parent), None)
    if joined is not None and joined.code is None:
        return
    if joined is not None and mandate.state == "running":
        print_notes([describe_own_code(joined)])
    elif motion.kind == "join":
        print_notes(_list_delegate_steps(signer, mandate))
    elif joined is None and (steps := _list_agreements(signer, mandate, "join")):
        print_notes([f"To apply, {one_line(mandate.council_name)} also has to decide to join.", *steps])


def _list_delegate_steps(signer: Signer, mandate: MandateAnswer) -> list[str]:
    offered = [motion for motion, _ in list_offered_delegates(signer, mandate)]
    if mandate.state == "running" or any(motion.met for motion in offered):
        return []
    steps = _list_agreements(signer, mandate, "mandate")
    if offered and not steps:
        steps = [f"It is proposed to {clean_text(offered[0].words)}. To see whether you are asked, now or later: moot"]
    elif not steps:
        parent = quote_argument(clean_text(mandate.parent_name))
        steps = [f"To offer to be the delegate: moot federation join {parent} --delegate me{_format_option(signer)}"]
    return [*describe_missing_delegate(mandate), *steps]


def _list_agreements(signer: Signer, mandate: MandateAnswer, kind: str) -> list[str]:
    """List the motions of this kind about the mandate's parent that wait for the signer, each with its command."""
    turns = signer.client.get(f"{signer.path}/turns", list[TurnAnswer], membership=signer.me.membership, each="true")
    lines = []
    for turn in turns:
        if turn.kind == "motion" and turn.page == f"together/{mandate.parent}":
            motion = signer.client.get(f"{signer.path}/motions/{turn.id}", MotionAnswer)
            if motion.kind == kind:
                lines += [
                    f"To agree to {clean_text(motion.words)}:",
                    f"  {suggest_command(turn, _format_option(signer))}",
                ]
    return lines


def _format_option(signer: Signer) -> str:
    return f" -c {council_argument(signer.client, signer.council.council)}"
