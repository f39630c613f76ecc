"""`moot mandate recall`: dismiss a delegate, by a vote or by a motion."""

from dataclasses import replace
from typing import Any

import click

from folkmoot.cli.actions.ballots.ballot_waiting import wait_for_ballot
from folkmoot.cli.actions.federation.mandates import (
    describe_petition,
    find_own_council,
    pick_delegate,
    pick_mandate,
    put_to_ballot,
)
from folkmoot.cli.actions.federation.recalls import fetch_recall_plan, show_successors
from folkmoot.cli.actions.members.consequences import warn_before_proposing
from folkmoot.cli.actions.motions.motions import propose_or_assent
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.commands.subcommands._ballot_cast import cast
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import (
    ballot_deadline_options,
    deciding_options,
    is_ballot_requested,
    parent_option,
    reason_option,
)
from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.context import CommandContext, pass_command_context
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, format_deadline, one_line, print_lines, print_notes, short_id
from folkmoot.client.answer_votes import sign_votes
from folkmoot.client.parent_motions import build_recall
from folkmoot.errors import Refused
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.schemas.ballot_drafts import AnswerVotes, RecallAsked, RecallPlan


@click.command("recall", short_help="Propose dismissing (recalling) your delegate or a substitute.")
@click.argument("who")
@click.option("--at-once", is_flag=True, help="Collect agreements instead of holding a vote, as a script does.")
@ballot_deadline_options
@parent_option
@reason_option
@deciding_options
@pass_command_context
def recall(caller: CommandContext, /, who: str, at_once: bool, **params: Any) -> None:
    """Propose dismissing (recalling) your delegate or a substitute.

    At a terminal, the command votes yes in the vote on this recall. If none is running, it starts one, provided that
    you may, and that a vote needs fewer people than a motion.

    Otherwise, and always in a script, it makes a motion or agrees to one. That takes effect as soon as enough members
    have agreed. Your charter may say that a few members must agree before a vote can start.

    After a recall, the next substitute takes over. In votes that are still open, the old delegate's answers no longer
    count.

    With --in or --deadline, the command only starts a vote with that end, also in a script.

    Arguments:
        WHO: The name of the delegate or substitute.

    JSON:
    One MotionAnswer object. With --in or --deadline, one BallotAnswer object.
    """
    by_ballot = is_ballot_requested(params)
    if at_once and by_ballot:
        raise click.UsageError("--at-once cannot be combined with --in or --deadline.")
    signer = unlock_signer(caller, find_own_council(connect_to_node(caller), caller, caller.council, params["parent"]))
    mandate = pick_mandate(signer, params["parent"])
    delegate = pick_delegate(mandate, who)
    effect = build_recall(mandate.parent, delegate.person)
    if by_ballot:
        return put_to_ballot(signer, f"Recall {delegate.name} from {mandate.parent_name}?", effect.data(), params)
    if is_typed_by_person() and not at_once:
        asked = RecallAsked(signer.me.membership, mandate.parent, delegate.person, params["reason"])
        plan = fetch_recall_plan(signer.client, mandate.council, asked)
        show_successors(plan, delegate.name)
        if plan.by_vote:
            print_notes(f"A motion would decide this at once, if {plan.motion_needs} agree. For that, add --at-once.")
            return _vote(signer, asked, plan, params)
    propose_or_assent(signer, effect, (), params)
    if not caller.as_json and (petition := describe_petition(signer, mandate, delegate.name, effect.data())):
        print_lines(petition)
    return None


def _vote(signer: Signer, asked: RecallAsked, plan: RecallPlan, params: dict[str, Any]) -> None:
    """Vote yes in the running ballot, or open the planned one and vote yes in that."""
    if plan.running is None:
        plan = _confirm_opening(signer, asked, plan)
    if plan.running is not None and plan.has_voted:
        end_dry_run()
        print_advice(f"You have already voted yes. To see the vote: moot ballot show {short_id(plan.running)}")
    elif plan.running is not None:
        ctx = click.get_current_context()
        ctx.obj = replace(signer.caller, council=signer.council.council)
        options = {name: params[name] for name in ("reason", "wait", "seconds")}
        ctx.invoke(cast, ballot=plan.running, choice="yes", **options)
    elif plan.opening is None:
        raise Refused("mandate-changed", "Nothing was signed, because something has changed. Type the command again.")
    else:
        (ballot,) = sign_votes(signer, AnswerVotes(plan.opening, []), "yes")
        end_dry_run()
        wait_for_ballot(signer.client, signer.path, ballot, "accepted" if params["wait"] else None, params["seconds"])
        print_lines(f"You started the vote, and voted yes: {one_line(plan.opening.texts[0], 200)}")
        print_advice(f"To see it: moot ballot show {short_id(ballot)}")


def _confirm_opening(signer: Signer, asked: RecallAsked, plan: RecallPlan) -> RecallPlan:
    """Ask whether to open the planned ballot, and return a fresh plan: someone else may have opened one meanwhile."""
    from folkmoot.cli.actions.ballots.ballot_opening import wait_for_pending_changes

    assert plan.opening is not None, "a plan with a vote has a running ballot or a new one"
    if not plan.opening.ready:
        wait_for_pending_changes(signer, None)
    print_notes(map(clean_text, plan.opening.warnings))
    warn_before_proposing(signer, effect_data(build_recall(asked.parent, asked.person).data()), by_vote=True)
    signer.show_summary(
        {
            "Action": "start a vote, and vote yes",
            "Question": plan.opening.texts[0],
            "Deadline": format_deadline(plan.ends),
            "Needs": f"at least {plan.vote_needs} taking part, and more yes than no",
        }
    )
    signer.confirm()
    _ = signer.device_key
    return fetch_recall_plan(signer.client, signer.council.council, asked)
