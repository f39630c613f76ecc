"""Show a person at a terminal the text behind a motion or a ballot, before they sign. Scripts get no text."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from folkmoot.cli.actions.discussion.version_output import fetch_changes, format_for_signing
from folkmoot.cli.actions.federation.question_progress import fetch_upward_texts
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.formatting import clean_text, indent, one_line, print_notes
from folkmoot.errors import Refused
from folkmoot.views.messages.discussion.change_lines import NOT_ARRIVED
from folkmoot.views.schemas import CouncilLine, MotionAnswer, ProposalAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot_protocol.ids import format_operation_id


def show_motion_text(signer: Signer, motion: MotionAnswer) -> None:
    """Print the text that a motion adopts, or on which it instructs the council's delegate."""
    if not is_at_terminal(signer.caller):
        return
    if motion.kind == "instruct":
        if (above := _fetch_instructed_ballot(signer, motion.effect)) is not None:
            check_wording(above.endorsement, motion.effect)
            show_voted_texts(signer, above)
        else:
            print_notes(["The federation's vote is not on this computer, so its text cannot be shown."])
    print_notes(lines := list(_format_versions(signer, motion.council, _list_adopted(motion.effect))))
    for version in _list_adopted(motion.effect):
        proposal = signer.client.get(f"/v1/councils/{motion.council}/proposals/{version}", ProposalAnswer, newest=0)
        print_notes([line for line in proposal.vote_warnings.get(version, ()) if line not in lines])
        confirm_overruling(signer, proposal, version)
    confirm_missing(signer, lines)


def _fetch_instructed_ballot(signer: Signer, effect: Mapping[str, Any]) -> BallotAnswer | None:
    parent, ballot = (format_operation_id(bytes.fromhex(effect[key])) for key in ("parent", "ballot"))
    is_here = any(line.council == parent for line in signer.client.get("/v1/councils", list[CouncilLine]))
    if is_here and signer.client.get("/v1/resolve", list[object], what=ballot, council=parent):
        return signer.client.get(f"/v1/councils/{parent}/ballots/{ballot}", BallotAnswer)
    return None


def show_answered_question(signer: Signer, ballot: BallotAnswer, choice: object) -> None:
    """Before a yes for an answer to an endorsement, print that question's text, or raise as `check_wording` does."""
    if choice != "yes" or not is_at_terminal(signer.caller) or not ballot.effect or ballot.effect["kind"] != "instruct":
        return
    if (above := _fetch_instructed_ballot(signer, ballot.effect)) is not None and above.endorsement is not None:
        check_wording(above.endorsement, ballot.effect)
        show_voted_texts(signer, above)


def show_voted_texts(signer: Signer, ballot: BallotAnswer) -> None:
    """Print a ballot's explanation, and each version that it names or would adopt."""
    if is_at_terminal(signer.caller):
        versions = [*(text.version for text in ballot.texts), *_list_adopted(ballot.effect)]
        print_notes([indent(ballot.text)] if ballot.text else [])
        missing = fetch_changes(signer.client, ballot.council, [ballot.ballot])
        print_notes(lines := [*_format_versions(signer, ballot.council, versions), *missing])
        confirm_missing(signer, lines)


def check_wording(question: EndorsementAnswer | None, instruction: Mapping[str, Any]) -> None:
    """Raise `Refused` for a yes to a question that was passed on without its wording.

    instruction: the answer's effect, as plain data.
    """
    choices = [*instruction.get("allowed", ()), *(part[2] for part in instruction.get("split", ()))]
    if question is not None and question.missing is not None and "yes" in choices:
        raise Refused("endorsement-wording", clean_text(question.missing))


def confirm_missing(signer: Signer, lines: Sequence[str]) -> None:
    """Add a warning to the question before signing if the printed `lines` of `fetch_changes` say
    that a part is missing.
    """
    if NOT_ARRIVED in lines and signer.asks:
        get_consent().set_question("A part is missing. Continue anyway?")


def confirm_overruling(signer: Signer, proposal: ProposalAnswer, version: str) -> None:
    """Say in the question before signing if agreeing to a version would overrule a vote or a committee."""
    if version in proposal.vote_warnings and signer.asks:
        get_consent().set_question(choose_question(proposal, version))


def describe_home_adoption(signer: Signer, proposal: ProposalAnswer) -> list[str]:
    """Return the warning that adopting a text here is no answer to the council above to which it was proposed."""
    texts = fetch_upward_texts(signer.client, proposal.council, proposal.proposal)
    destinations = dict.fromkeys(one_line(text.destination_name) for text in texts if not text.has_left)
    home = one_line(signer.council.name)
    return [
        f"This text was proposed to {name}. A yes here adopts it only for {home}, and is no answer to {name}."
        for name in destinations
    ]


def choose_question(proposal: ProposalAnswer, version: str) -> str:
    """Return what a member is asked before she agrees to a version."""
    if version not in proposal.vote_warnings:
        return "Agree?"
    if proposal.standing is not None and proposal.standing.committee is not None:
        return "Agree anyway?"
    return "Agree in spite of the vote?"


def _list_adopted(effect: Mapping[str, Any] | None) -> list[str]:
    if effect is None or effect["kind"] != "adopt":
        return []
    return [format_operation_id(bytes.fromhex(effect["version"]))]


def _format_versions(signer: Signer, council: str, versions: list[str]) -> Iterator[str]:
    for version in dict.fromkeys(versions):
        proposal = signer.client.get(f"/v1/councils/{council}/proposals/{version}", ProposalAnswer, newest=0)
        yield from fetch_changes(signer.client, council, [version], signer.me.membership)
        yield from format_for_signing(proposal, proposal.get_version(version))
