"""The steps of `moot mandate instruct` for a yes-or-no vote that tellers pass down, from any number of tiers up."""

from typing import TYPE_CHECKING

from folkmoot.cli.actions.federation.answer_warnings import describe_deciding_votes
from folkmoot.cli.actions.federation.endorsement_output import format_answer_time, list_relay_notes
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text, indent, one_line, print_lines, print_notes, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.client import Client
from folkmoot.client.passed_questions import build_passed_answer, build_passed_question, fetch_passed_lines
from folkmoot.errors import Refused
from folkmoot.support.name_matching import is_whole_title
from folkmoot.views.schemas import Resolved
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.mandates import MandateAnswer

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.seats import Instruct


def find_passed_item(client: Client, mandate: MandateAnswer, query: str, *, by_vote: bool) -> AskedItem | None:
    """Return the passed vote that `query` names, or None if it means a ballot of the parent.

    by_vote: whether a delegate asked to answer by votes. Otherwise she can move an instruction for her parent's vote.
    """
    lines = fetch_passed_lines(client, mandate.council, query)
    if not lines:
        return None
    own = _list_parent_ballots(client, mandate, query)
    titles = {one.id: one.title or "" for one in lines} | own
    meant = [id for id, title in titles.items() if is_whole_title(title, query)] or list(titles)
    if len(meant) > 1:
        choices = "; ".join(f"{short_id(id)} ('{one_line(titles[id], 40)}')" for id in meant[:5])
        raise Refused("ambiguous", f"{query!r} matches several: {choices}. Enter the first characters of the id.")
    if meant[0] in own and not (by_vote and any(one.id == meant[0] for one in lines)):
        return None
    item = client.get(f"/v1/councils/{mandate.council}/asked/{meant[0]}", AskedItem)
    if item.passed is None or item.passed.parent != mandate.parent:
        return None
    check_named_in_full(query, [titles[meant[0]]], meant)
    return item


def _list_parent_ballots(client: Client, mandate: MandateAnswer, query: str) -> dict[str, str]:
    """Map the ids of the parent's own open questions that `query` names to their titles."""
    if not mandate.here:
        return {}
    matches = client.get("/v1/resolve", list[Resolved], what=query, council=mandate.parent, kind="ballot")
    ids = (one.id for one in matches if one.open and one.kind == "ballot.open")
    ballots = (client.get(f"/v1/councils/{mandate.parent}/ballots/{id}", BallotAnswer) for id in ids)
    return {one.ballot: one.title or "" for one in ballots if one.part_of is None}


def parse_passed_answer(item: AskedItem, choice: str | None) -> "Instruct":
    """Return the instruction for a typed answer. Raise `Refused` if it is none, or a yes to missing words."""
    from folkmoot.cli.actions.ballots.typed_choices import parse_typed_choice

    if choice is None:
        raise Refused("instruction", "Give one answer to this vote, without --share or --allow.")
    effect = build_passed_answer(item, parse_typed_choice(build_passed_question(item), choice))
    if item.missing and effect.split[0][2] in ("yes", "agree"):
        raise Refused("endorsement-wording", clean_text(item.missing))
    return effect


def show_passed_words(item: AskedItem) -> None:
    """Print what a passed vote asks, and whether that is only a copy."""
    print_lines([indent(part) for part in (*item.changes, item.text) if part], hang=0)
    print_notes(list_relay_notes(item))


def show_passed_question(signer: Signer, item: AskedItem) -> None:
    """Print who asks, the signer's own deadline, and the question."""
    time = format_answer_time(item.answer_time) if item.answer_time else ""
    asker = one_line(item.origin or item.council_name, 80)
    print_lines(f"{asker} asks for an answer{time}: {one_line(item.title or '(no title)', 200)}")
    show_passed_words(item)
    print_notes(describe_deciding_votes(item, signer.council.council))
