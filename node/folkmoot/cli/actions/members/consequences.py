"""Warn the user about a command's effects on other members before it signs, such as too few being left to decide.

The warnings name the command that prevents or repairs the problem.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Final, Literal

from msgspec import UNSET

from folkmoot.cli.actions.motions.charter_prices import fetch_effect_warnings
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.views.messages.rule_versions import join_english_names
from folkmoot.views.messages.tellers.tellers import (
    describe_abandoned_tellers,
    describe_handover,
    describe_teller_replacement,
)
from folkmoot.views.schemas import ConsequenceAnswer, CouncilAnswer, IntentAsked
from folkmoot_protocol.ids import format_operation_id

Act = Literal["leave", "remove", "away", "take-back", "erase"]
_ADVICE: Final = {
    "class": "To abolish the classes: moot motion charter --no-classes",
    "openers": "To give the role to someone else: moot motion office OFFICE MEMBER",
}
"""The advice for each kind of problem that a decision would cause: the command that solves it."""


def confirm_consequences(
    signer: Signer, act: Act, target_id: str, question: str, *, unless: str | None = None
) -> list[ConsequenceAnswer]:
    """Print the node's warnings about what the signer is about to do, if any, and ask before the next signature.

    Return the warnings, such as that too few members would be left to decide. Raise `Refused` if the answer is no.

    act: what the signer is about to do, such as `leave`, `remove` or `erase`.
    target_id: the id of the membership, proposal, text or invitation that it concerns.
    question: the prompt.
    unless: the option with which a script confirms, such as `--yes`.
    """
    consequences = signer.client.get(f"{signer.path}/consequences/{target_id}", list[ConsequenceAnswer], act=act)
    return _show_consequences(signer, consequences, question, unless)


def warn_before_proposing(
    signer: Signer, effect: Mapping[str, Any] | None, *, by_vote: bool = False, by_lot: bool = False
) -> None:
    """Before a member proposes something, show what is already open about the same subject.

    effect: what would be decided, as plain data.
    by_vote: whether a ballot decides it, and not members' signatures.
    by_lot: whether that ballot draws lots.
    """
    request = IntentAsked(effect=None if effect is None else dict(effect), by_vote=by_vote, by_lot=by_lot or UNSET)
    consequences = signer.client.post(f"{signer.path}/consequences", request, list[ConsequenceAnswer])
    _show_consequences(signer, consequences, None)
    warn_of_handover(signer, effect)
    if by_vote and effect is not None:
        print_notes(fetch_effect_warnings(signer, effect))


def _show_consequences(
    signer: Signer, consequences: list[ConsequenceAnswer], question: str | None, unless: str | None = None
) -> list[ConsequenceAnswer]:
    lines = []
    for consequence in consequences:
        lines.append(clean_text(consequence.words))
        if consequence.kind == "counts":
            lines.append(describe_teller_replacement(signer.client.get(signer.path, CouncilAnswer, digest="false")))
        elif consequence.kind in _ADVICE:
            lines.append(_ADVICE[consequence.kind])
    if lines:
        # Ask only about consequences that others cannot repair. For the rest, a message is enough.
        kinds = {consequence.kind for consequence in consequences}
        question = question if kinds & {"counts", "vote"} else None
        if signer.asks and question is not None:
            print_notes(lines)
            get_consent().set_question(question)
        else:
            confirm(lines, question, unless=unless if "vote" in kinds else None)
    return consequences


def confirm_removal(signer: Signer, effect: dict[str, Any]) -> None:
    """If `effect` removes a member, show the consequences to the signer and ask whether to agree anyway.

    effect: what would be decided, as plain data.
    """
    if effect["kind"] == "remove":
        confirm_consequences(
            signer, "remove", format_operation_id(bytes.fromhex(effect["membership"])), "Agree anyway?"
        )


def warn_of_handover(signer: Signer, effect: Mapping[str, Any] | None) -> None:
    """If `effect` (plain data) changes the tellers, say how many remain, and what becomes of open votes."""
    if effect is not None and effect.get("kind") == "tellers":
        council = signer.client.get(signer.path, CouncilAnswer, digest="false")
        print_notes(describe_handover(council.profile, str(effect.get("profile"))))


def describe_stray_teller(signer: Signer) -> Sequence[str]:
    """Return a warning and advice if a teller runs on the computer of a person who has left, otherwise nothing."""
    council = signer.client.get(signer.path, CouncilAnswer, digest="false")
    warning = describe_abandoned_tellers(council.tellers)
    return [] if warning is None else [clean_text(warning), describe_teller_replacement(council)]


def describe_node_access(signer: Signer, peer: str) -> list[str]:
    """Return sentences that explain why a node still gets a council's data after the signer has removed it.

    For example, another member may list the same node. The list is empty if the node gets nothing more.

    peer: the node's id.
    """
    council = signer.client.get(signer.path, CouncilAnswer, digest="false")
    name = clean_text(council.name)
    others = [
        clean_text(member.name)
        for member in signer.roll
        if member.membership != signer.me.membership and peer in member.nodes
    ]
    if others:
        return [
            f"It still receives {name}, because {join_english_names(others)} {'lists' if len(others) == 1 else 'list'} it too."
        ]
    if any(teller.peer == peer for teller in council.tellers):
        return [
            f"It is a counting computer of {name}, so it continues counting, and can see how everyone votes. Choose another counting computer.",
            describe_teller_replacement(council),
        ]
    if council.visibility == "public":
        return [f"{name} is public, so it can still read everything, like anyone else."]
    if any(teller.peer == peer for teller in council.former):
        return [
            f"It was a counting computer of {name}, and still receives the answers in votes that it has confirmed, until these end."
        ]
    return []
