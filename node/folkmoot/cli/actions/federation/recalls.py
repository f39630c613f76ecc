"""Fetch the node's plan for a recall, and print the ways that it offers."""

from folkmoot.cli.terminal.advice import name_council, print_advice, quote_words
from folkmoot.cli.terminal.formatting import clean_text, print_notes, short_id
from folkmoot.client import Client
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.ballot_drafts import RecallAsked, RecallPlan
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot_protocol.ids import format_did_key, format_operation_id


def fetch_recall_plan(client: Client, council: str, asked: RecallAsked) -> RecallPlan:
    """Ask the node whether a member supports a recall by a vote or by a motion."""
    return client.post(f"/v1/councils/{council}/recalls/draft", asked, RecallPlan)


def show_successors(plan: RecallPlan, delegate: str) -> None:
    """Print how to replace the delegate with this name by someone who is proposed already."""
    for one in plan.successors:
        title = clean_text(f"Replace {delegate} by {one.name}")
        if one.running is not None:
            command = f"moot ballot cast {short_id(one.running)} yes"
        elif one.by_vote:
            command = f"moot ballot open {quote_words(f'{title}?')} --motion {short_id(one.motion)} --in 5d"
        else:
            command = f"moot assent {short_id(one.motion)}"
        print_notes(name_council(f"{title} instead: {command}"))


def show_recall_vote(client: Client, council: str, motion: MotionAnswer, me: str | None) -> None:
    """Below an open motion for a recall, name the vote on it, or say how the member `me` starts one."""
    if motion.state != "open" or motion.met or me is None:
        return
    parent = format_operation_id(bytes.fromhex(motion.effect["parent"]))
    person = format_did_key(bytes.fromhex(motion.effect["person"]))
    plan = fetch_recall_plan(client, council, RecallAsked(me, parent, person))
    if plan.running is not None:
        print_advice(f"  We are voting on this now: moot ballot show {short_id(plan.running)}")
    elif plan.opening is not None:
        mandates = client.get(f"/v1/councils/{council}/mandates", list[MandateAnswer])
        name = next(one.name for mandate in mandates for one in mandate.delegates if one.person == person)
        command = f"moot mandate recall {quote_words(name)}"
        if len(mandates) > 1:
            command += f" --parent {short_id(parent)}"
        if not plan.by_vote:
            command = (
                f"moot ballot open {quote_words(plan.opening.texts[0])} --motion {short_id(motion.motion)} --in 5d"
            )
        print_advice(f"  Start a vote, which needs at least {plan.vote_needs} taking part: {command}")
