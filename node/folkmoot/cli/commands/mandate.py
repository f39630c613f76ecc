"""`moot mandate`: choose who represents your council in a parent council, and how this delegate votes."""

import sys
from collections.abc import Callable
from typing import Any, TypeVar

import click
from msgspec.structs import replace

from folkmoot.cli.actions.ballots.ballot_output import fetch_ballot_changes
from folkmoot.cli.actions.ballots.pledge_rounds import format_own_pledges
from folkmoot.cli.actions.ballots.unconfirmed_votes import show_unconfirmed_votes
from folkmoot.cli.actions.discussion.signed_texts import check_wording, confirm_missing
from folkmoot.cli.actions.duplicates import confirm_second_vote
from folkmoot.cli.actions.federation.answer_totals import fetch_totals, format_totals
from folkmoot.cli.actions.federation.answer_warnings import show_answer_warnings, show_second_requests
from folkmoot.cli.actions.federation.asked import fetch_voted_rules
from folkmoot.cli.actions.federation.delegate_assents import list_delegate_assents, show_delegate_assents
from folkmoot.cli.actions.federation.delegate_motions import choose_delegates
from folkmoot.cli.actions.federation.delegate_offers import (
    create_delegate_offer,
    derive_delegate_key,
    parse_candidates,
    preview_delegate_offer,
)
from folkmoot.cli.actions.federation.delegates import list_mandates
from folkmoot.cli.actions.federation.instructions import (
    REPLACES_TALLY,
    instruct_seat,
    parse_instruction,
    show_parent_question,
    summarize_binding,
    summarize_force,
    summarize_implied,
)
from folkmoot.cli.actions.federation.mandates import (
    find_own_council,
    list_delegate_votes,
    parse_mandate_end,
    pick_mandate,
    put_to_ballot,
    show_delegate_votes,
    show_mandate,
)
from folkmoot.cli.actions.federation.passed_answers import find_passed_item, parse_passed_answer, show_passed_question
from folkmoot.cli.actions.federation.passed_arguments import pass_comment, pass_option, pick_question_to_pass
from folkmoot.cli.actions.federation.reported_lists import answer_reported
from folkmoot.cli.actions.federation.tier_answers import (
    instruct_as_member,
    pick_ballot_above,
    vote_as_delegate,
    warn_of_waiting_motion,
)
from folkmoot.cli.actions.members.agent_keys import pick_agent_key, remember_agent_key
from folkmoot.cli.actions.motions.motions import confirm_and_sign, propose_or_assent
from folkmoot.cli.actions.motions.seen_terms import check_named_change
from folkmoot.cli.actions.pending_items import list_relevant_councils
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.commands.subcommands._mandate_fetch import fetch
from folkmoot.cli.commands.subcommands._mandate_name import name as name_command
from folkmoot.cli.commands.subcommands._mandate_recall import recall
from folkmoot.cli.terminal.common_options import (
    ballot_deadline_options,
    deciding_options,
    in_council,
    is_ballot_requested,
    parent_option,
    reason_option,
    signs_in_council,
    term_options,
)
from folkmoot.cli.terminal.context import CommandContext, attached_option, list_home_people, pass_command_context
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, format_deadline, one_line, print_json, print_lines, print_notes
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.client.anchors import ensure_anchor
from folkmoot.client.answer_votes import fetch_tier_votes
from folkmoot.client.list_questions import fetch_list_item, find_list_item
from folkmoot.client.motions import plan_motion
from folkmoot.client.parent_motions import compute_mandate_end, limit_to_own_mandates
from folkmoot.errors import Refused
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballot_drafts import VotedBallotsAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.ids import format_did_key, parse_operation_id
from folkmoot_protocol.ids import parse_operation_id as parse_operation
from folkmoot_protocol.light_client.mandate import Delegate

_F = TypeVar("_F", bound=Callable[..., Any])


@click.group("mandate", short_help="Choose your council's delegate, and decide how the delegate votes.")
def command() -> None:
    """Choose your council's delegate in a federation, and decide how the delegate votes.

    To offer to be the delegate, type `moot mandate give me`. Your council then chooses a candidate, either by getting
    enough members to agree (`moot mandate give NAME`) or by holding an election (`moot mandate elect`). The council can
    also choose substitutes, and can dismiss the delegate at any time (`moot mandate recall NAME`).

    In the federation, the delegate uses the usual commands, such as `moot ballot cast` and `moot comment`. The other
    communes see the delegate's name only after `moot mandate name NAME`.
    """


def _decision_options(function: _F) -> _F:
    """Add the options of a command that proposes a decision: the parent council, a reason, and `deciding_options`."""
    return parent_option(reason_option(deciding_options(function)))


@command.command("show", short_help="Show who represents your council, and until when.")
@in_council
def show(caller: CommandContext) -> None:
    """Show who represents your council in a federation, and until when.

    You also see the substitutes. Without --council, the command shows the delegates of all your councils.

    JSON:
        mandates: A list of MandateAnswer objects.
    """

    client = connect_to_node(caller)
    mandates = list_mandates(client, caller.council)
    if caller.as_json:
        return print_json({"mandates": mandates})
    if not mandates:
        print_lines(
            use_page_terms("This council does not belong to a common council.")
            if caller.council
            else use_page_terms("None of your councils belongs to a common council.")
        )
    for mandate in mandates:
        show_mandate(client, mandate)
    return None


@command.command("stand", short_help="Offer to be your council's delegate.")
@parent_option
@click.option(
    "--ssh-key",
    metavar="KEY",
    help="As the delegate, sign with this key in ssh-agent. KEY is the file with the public key, or its fingerprint or comment. You can then act as the delegate only in a terminal. For the kinds of key that work, see `moot device agent --help`.",
)
@signs_in_council
def stand(caller: CommandContext, parent: str | None, ssh_key: str | None) -> None:
    """Offer to be your council's delegate in a federation.

    The command prints your offer as a block of text. Send the offer to a member, who can then use `moot mandate give`
    or `moot mandate elect` to propose you. The offer is not secret, and has no effect until your council chooses you.

    JSON:
        offer: The text to send.
    """

    signer = unlock_signer(caller, find_own_council(connect_to_node(caller), caller, caller.council, parent))
    mandate = pick_mandate(signer, parent)
    key = None if ssh_key is None else pick_agent_key(ssh_key)
    if key is not None and format_did_key(key.public) in mandate.spent:
        raise Refused("agent-key-used", f"This key was used in {mandate.parent_name} before. Choose another one.")
    end_dry_run(f"sign your offer to represent {mandate.council_name} in {mandate.parent_name}")
    offer = create_delegate_offer(signer, mandate, key or derive_delegate_key(signer, mandate)).text()
    if key is not None:
        key.check_long_messages()
        remember_agent_key(caller, signer.name, key)
    if caller.as_json:
        return print_json({"offer": offer})
    print_lines(offer)
    hint = f"Send this text to a member of {one_line(mandate.council_name)}, who can propose you with it: moot mandate give TEXT, or moot mandate elect TEXT"
    (print_lines if sys.stdout.isatty() else print_notes)(hint)
    return None


@command.command("give", short_help="Propose a delegate for your council, without an election.")
@click.argument("who", nargs=-1, required=True, metavar="CANDIDATE...")
@term_options
@click.option(
    "--same-term", is_flag=True, help="Keep the present delegate's term, and only change substitutes or keys."
)
@_decision_options
@pass_command_context
def give(caller: CommandContext, /, who: tuple[str, ...], **params: Any) -> None:
    """Propose a delegate for your council, without an election.

    If another member has already made the same proposal, the command records that you agree. Without --for or
    --until, you then agree to the term that was proposed.

    If you name several candidates, the first becomes the delegate. The others become the substitutes, in the order in
    which you name them. The people you name replace the current delegate and all current substitutes.

    To become a substitute, name the current delegate first: `moot mandate give dan me`. From the rules folkmoot/9 on,
    a new substitute or key continues the delegate's term, and uses up none. A script that names the candidates only by
    their offers or as `me` needs --same-term for that.

    Arguments:
        CANDIDATE: If you are the candidate, enter `me`. If the candidate has already been proposed, or stays for the
            same term, enter their name. Otherwise enter their offer, as printed by `moot mandate stand`.

    JSON: the MotionAnswer.
    """
    if params["same_term"] and (params["lasts"] or params["until"]):
        raise click.UsageError("--same-term cannot be combined with --for or --until.")
    signer = unlock_signer(caller, find_own_council(connect_to_node(caller), caller, caller.council, params["parent"]))
    delegates = choose_delegates(signer, pick_mandate(signer, params["parent"]), who, params)
    propose_or_assent(signer, delegates, (), params)


@command.command("elect", short_help="Start an election of your council's delegate.")
@click.argument("who", nargs=-1, required=True, metavar="CANDIDATE...")
@term_options
@ballot_deadline_options
@click.option(
    "--rule",
    metavar="RULE",
    help="The method by which the votes are counted. Without it, a candidate needs more yes than no. With a method such as 'approval', a candidate can win although most voters reject them. See docs/reference/counting.md.",
)
@click.option(
    "--seats",
    type=click.IntRange(1, 8),
    metavar="N",
    help="How many people to elect, counting the delegate and the substitutes.  [default: 3, or all candidates if there are fewer]",
)
@_decision_options
@pass_command_context
def elect(caller: CommandContext, /, who: tuple[str, ...], **params: Any) -> None:
    """Start an election of your council's delegate in a federation.

    Set the end of the election with --in or --deadline. The winner becomes the delegate as soon as the election ends.
    The runners-up become the substitutes. Voters name everyone they want, and each needs more yes than no.
    If your council is a federation, and there are more candidates than places, a terminal first offers a ranking.

    Arguments:
        CANDIDATE: If you are the candidate, enter `me`. If the candidate has already been proposed, enter their name.
            Otherwise enter their offer, as printed by `moot mandate stand`.

    JSON: the BallotAnswer.
    """
    from folkmoot.cli.actions.ballots.ballot_opening import choose_election_question, fetch_deadline
    from folkmoot.formats.parsing.elections import NONE_OF_THEM

    if not is_ballot_requested(params):
        raise click.UsageError("Say how long people can vote, with --in SPAN or --deadline TIME.")
    signer = unlock_signer(caller, find_own_council(connect_to_node(caller), caller, caller.council, params["parent"]))
    mandate = pick_mandate(signer, params["parent"])
    # The signer's own offer needs the passphrase, so the summary is worded with a stand-in.
    candidates = parse_candidates(
        signer, mandate, who, preview_delegate_offer if signer.asks else create_delegate_offer
    )
    since = fetch_deadline(signer, params)
    end = compute_mandate_end(mandate, since, parse_mandate_end(since, params["lasts"], params["until"]))
    until = limit_to_own_mandates(signer, candidates, since, end)
    seats = params["seats"] or min(3, len(candidates))
    title = f"Who should represent {mandate.council_name} in {mandate.parent_name}?"
    confirm_second_vote(signer, title)
    options = tuple(name for name, _ in candidates)
    question = None
    rule = params["rule"]
    if rule is None:
        question = choose_election_question(signer, options, min(seats, len(options)))
        is_ranked = question.options[-1] == NONE_OF_THEM
        rule = "voters rank the candidates" if is_ranked else "each candidate needs more yes than no"

    def build_effect() -> ElectDelegates:
        delegates: list[Delegate | None] = [offer.delegate for _, offer in candidates]
        if question is not None:
            delegates.append(None)
        return ElectDelegates(parse_operation(mandate.parent), delegates, since, until)

    if signer.asks:
        from folkmoot.cli.actions.decision_summary import fetch_effect_words

        signer.show_summary(
            {
                "Action": "start an election",
                "Title": title,
                "Rule": rule,
                "Places": str(seats),
                "Deadline": format_deadline(since),
                "Effect": fetch_effect_words(signer, build_effect().data()),
            }
        )
        candidates = parse_candidates(signer, mandate, who)
    # The mandate begins at the deadline, to the millisecond.
    put_to_ballot(
        signer,
        title,
        build_effect().data(),
        params,
        is_summarized=True,
        question=question,
        options=options,
        rule=params["rule"],
        seats=seats,
        at=since,
    )


@command.command("instruct", short_help="Propose how your council should vote in a federation.")
@click.argument("ballot")
@click.argument("choice", required=False)
@click.option(
    "--share",
    "shares",
    type=(str, str),
    multiple=True,
    metavar="PERCENT CHOICE",
    help="Split your council's vote between several answers, as in --share 70 yes --share 30 no. If the shares add up to less than 100%, the rest counts for no answer.",
)
@click.option(
    "--allow",
    "allowed",
    multiple=True,
    metavar="CHOICE",
    help="Let the delegate choose between several answers. Repeat this option for each answer that you allow.",
)
@click.option(
    "--vote",
    "votes",
    is_flag=True,
    help="As a delegate in a federation, answer a vote of its own federation by a vote of the delegates, which ends in time. A motion has to wait for the communes.",
)
@attached_option
@ballot_deadline_options
@_decision_options
@pass_option
@pass_command_context
def instruct(
    caller: CommandContext,
    /,
    ballot: str,
    choice: str | None,
    shares: tuple[tuple[str, str], ...],
    allowed: tuple[str, ...],
    votes: bool,
    passes: bool,
    **params: Any,
) -> None:
    """Propose how your council should vote in a federation.

    For example, suppose that the federation is voting on whether to buy a ferry, and you want your council to say
    yes:

    \b
      moot mandate instruct "A ferry?" yes

    The other members agree by typing the same command. Once enough have agreed, "yes" is your council's answer, even if
    your delegate votes differently. Your council can change its answer until the vote ends.

    If the vote has options, each member gives her own answer. Under the rules folkmoot/10, your council's vote is
    shared equally among those answers.

    Your --reason stays in your council. With --pass, it becomes a comment there that the federation reads too.

    Details:

    Answers that share your vote are due up to a day before the vote ends, and cannot be changed once they are
    recorded. You can also give them in a vote from further up.

    If too few members answer, add --in to hold a vote on one answer instead. That vote has to end well before the
    federation's, and only the votes that are cast in it count there.

    From the rules folkmoot/9 on, the answer that leads is enough, except in a change of who decides. To change your own
    answer, type the command again. With --wait, it then ends once the counting computers have nothing left to record.

    Sometimes the federation asks each council how much money or time it can give. To answer with the total that
    your own members can give, follow these steps:

    \b
    1. Ask your members how much they can give. In the following commands,
       TITLE is the title of the federation's vote.
         moot ballot open TITLE --need AMOUNT
    2. When your members have replied, propose the sum of their pledges:
         moot mandate instruct TITLE

    Arguments:
        BALLOT: The title of the vote in the federation, or the first characters of its id.
        CHOICE: Your council's answer. Depending on the question, this can be yes or no, a ranking such as "B > A", or a
            list such as "A, B".

    JSON:
    One MotionAnswer object. With --in or --deadline, one BallotAnswer object.
    With --vote, or for a list that only a vote of the delegates can decide, one VotedBallotsAnswer object.
    """

    by_ballot = is_ballot_requested(params)
    if votes and (by_ballot or params["reason"]):
        raise click.UsageError("With --vote, leave out --in, --deadline and --reason.")
    answer_count = sum(map(bool, (choice, shares, allowed)))
    usage = "Say how to vote: with CHOICE, with --share to split the vote, or with --allow to let the delegate choose."
    reason = (params["reason"] or "").strip()
    if passes and not reason:
        raise click.UsageError("Say with --reason what to pass on.")
    if answer_count > 1:
        raise click.UsageError(usage)
    signer = unlock_signer(caller, find_own_council(connect_to_node(caller), caller, caller.council, params["parent"]))
    home = signer.council.council
    listed = find_list_item(signer.client, home, ballot)
    route = None if listed is None else listed.route
    mandate = pick_mandate(signer, params["parent"] or (None if route is None else route.parent))
    if listed is not None and listed.reported_by is not None and choice and not (by_ballot or passes):
        check_named_in_full(ballot, [listed.title], [listed.id])
        return answer_reported(signer, listed, choice, params)
    if (passed := find_passed_item(signer.client, mandate, ballot, by_vote=votes)) is not None:
        if not answer_count:
            raise click.UsageError(usage)
        return _answer_passed(signer, mandate, passed, choice, params, passes=passes)
    asker, parent_ballot = pick_ballot_above(signer.client, mandate, ballot)
    if not answer_count and not parent_ballot.question.round:
        raise click.UsageError(usage)
    if not answer_count:
        choice = format_own_pledges(signer, parent_ballot)
    effect, description = parse_instruction(parent_ballot, choice, shares, allowed)
    check_wording(parent_ballot.endorsement, effect.data())
    effect = replace(effect, parent=parse_operation_id(mandate.parent))
    if listed is None or listed.id != parent_ballot.ballot:
        listed = fetch_list_item(signer.client, home, parent_ballot.ballot)
    route = None if listed is None else listed.route
    is_shared = route is not None and route.is_shared
    needs_ballots = (votes and not is_shared) or (asker is not mandate and route is None)
    tier_votes = fetch_tier_votes(signer, effect) if needs_ballots else None
    # A useless instruction is refused before its reason is passed on or a vote starts.
    if plan_motion(signer, effect).steps.by_vote and not by_ballot and tier_votes is None:
        tier_votes = fetch_tier_votes(signer, effect)
    check_named_change(signer, effect_data(effect.data()))
    title = f"Should we vote {description} on '{parent_ballot.title}' in {mandate.parent_name}?"
    if by_ballot:
        confirm_second_vote(signer, title)
    question = pick_question_to_pass(signer, parent_ballot.ballot, reason) if passes else None
    if not caller.as_json:
        lines = fetch_ballot_changes(signer.client, parent_ballot)
        lines += fetch_voted_rules(signer.client, signer.council.council, parent_ballot)
        show_parent_question(signer, asker, parent_ballot, lines)
        confirm_missing(signer, lines)
    if signer.seat is not None:
        print_notes(format_totals(fetch_totals(signer.client, signer.seat.council, parent_ballot.ballot)))
    binds = None if tier_votes is None else tier_votes.binds
    is_list = is_shared and choice is not None and not by_ballot
    force = (
        {} if by_ballot else summarize_force(signer, parent_ballot.ballot, binds) | summarize_implied(signer, effect)
    )
    if is_shared and not is_list:
        force["Effect"] = REPLACES_TALLY
    signer.show_summary({"Question": f"{parent_ballot.title} ({asker.parent_name})", "Answer": description, **force})
    if tier_votes is not None and asker is mandate:
        _place_reason(signer, mandate, question, params)
        return vote_as_delegate(signer, effect, tier_votes, description, params)
    binding = list[str]()
    if tier_votes is not None:
        binding = instruct_as_member(signer, effect, tier_votes)
    elif not (by_ballot or is_list or caller.as_json):
        warn_of_waiting_motion(signer)
    _place_reason(signer, mandate, question, params)
    if by_ballot:
        return put_to_ballot(signer, title, effect.data(), params)
    if votes and caller.as_json:  # A tally needs no ballots.
        confirm_and_sign(signer, [plan_motion(signer, effect)], None)
        return caller.print_answer(VotedBallotsAnswer([]), [])
    instruct_seat(signer, effect, description, params, binding=binding)
    return None


def _place_reason(signer: Signer, mandate: MandateAnswer, question: AskedItem | None, params: dict[str, Any]) -> None:
    """Pass the reason on as an argument about `question`, or else say that it is not passed on."""
    reason = (params["reason"] or "").strip()
    if question is not None:
        comment = signer.sign("comment.write", on=ensure_anchor(signer, question), text=reason)
        print_notes(pass_comment(signer, question, comment, reason))
        params["reason"] = None  # A copy in the motion would outlast the erasure of the comment.
    elif reason and not signer.caller.as_json:
        print_notes([clean_text(f"Your reason is not sent to {mandate.parent_name}. To send it, add --pass.")])


def _answer_passed(
    signer: Signer, mandate: MandateAnswer, item: AskedItem, choice: str | None, params: dict[str, Any], *, passes: bool
) -> None:
    """Answer a yes-or-no vote that tellers pass down: with one instruction, or as a delegate in their ballots."""
    assert item.passed is not None
    by_ballot = is_ballot_requested(params)
    if item.passed.by_vote and (by_ballot or params["reason"]):
        raise click.UsageError("The delegates answer this by their votes, so leave out --in, --deadline and --reason.")
    effect = parse_passed_answer(item, choice)
    check_named_change(signer, effect_data(effect.data()))
    word = effect.split[0][2]
    plan = fetch_tier_votes(signer, effect)
    title = f"Should we vote {word} on '{item.title}' in {mandate.parent_name}?"
    if by_ballot:
        confirm_second_vote(signer, title)
    question = pick_question_to_pass(signer, item.id, params["reason"].strip()) if passes else None
    if not signer.caller.as_json:
        show_passed_question(signer, item)
    if signer.seat is not None:
        print_notes(format_totals(fetch_totals(signer.client, signer.seat.council, item.id)))
    force = {} if by_ballot else summarize_binding(signer, plan.binds)
    if not (by_ballot or item.passed.by_vote):
        force |= summarize_implied(signer, effect)
    signer.show_summary({"Question": f"{item.title} ({item.origin})", "Answer": word, **force})
    if item.passed.by_vote:
        vote_as_delegate(signer, effect, plan, word, params)
        return
    _place_reason(signer, mandate, question, params)
    if by_ballot:
        put_to_ballot(signer, title, effect.data(), params)
    else:
        instruct_seat(signer, effect, word, params)


@command.command("check", short_help="Check whether your delegate voted as your council decided.")
@click.option("--all", "everything", is_flag=True, help="Also show votes that ended more than a month ago.")
@in_council
def check(caller: CommandContext, everything: bool) -> None:
    """Check whether your delegate voted as your council decided.

    The command lists the questions that your federation has voted on, and how your delegate answered each one.
    It also lists what your delegate agreed to without a vote. For a report with wording and reasons, use
    `moot minutes --since DAY`.

    Your federation may in turn send a delegate to an even larger council. If this computer has the data, you also
    see how that delegate voted.

    Notes on the answers of the people at this computer follow, each with their names. With --as, you only get that
    person's notes.

    JSON:
        stands: A list of StandAnswer objects.
        assents: A list of DelegateAssentAnswer objects.
    """

    client = connect_to_node(caller)
    lines = list_delegate_votes(client, caller.council, everything)
    assents = list_delegate_assents(client, caller.council, everything)
    if parents := {line.parent for line in lines if line.ballot.brief is None}:
        councils = list_relevant_councils(client, caller.keystore().people())
        show_unconfirmed_votes(client, [council for council in councils if council[0].council in parents])
    if caller.as_json:
        return print_json({"stands": lines, "assents": assents})
    if not lines and not assents:
        print_lines(use_page_terms("There are no recent votes of a common council to check."))
    show_delegate_votes(client, lines)
    show_delegate_assents(assents)
    chosen = None if caller.council is None else pick_council(client, caller.council).council
    for line, members, council_option in list_relevant_councils(client, list_home_people(caller)):
        if chosen in (None, line.council):
            show_answer_warnings(client, line.council, members)
        if ballots := {one.ballot.ballot for one in lines if one.parent == line.council}:
            show_second_requests(client, line.council, members, ballots, council_option)
    return None


command.add_command(fetch)
command.add_command(recall)
command.add_command(name_command)
