"""`moot council`: found a council, list those here, and look at one."""

import click
import msgspec

from folkmoot.cli.actions.answer_hints import is_action_offered, suggest_agreement
from folkmoot.cli.actions.members.own_requests import describe_join_state, describe_undelivered, pick_furthest_requests
from folkmoot.cli.actions.members.quorum_warning import warn_of_quorum_of_one
from folkmoot.cli.actions.motions.charter import describe_charter_terms
from folkmoot.cli.actions.motions.committees import list_committees
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.actions.tellers.teller_alarm import format_alarm
from folkmoot.cli.actions.wait_for_effect import wait_until
from folkmoot.cli.commands.subcommands._council_branch import branch
from folkmoot.cli.commands.subcommands._council_found import found, nonce
from folkmoot.cli.commands.subcommands._council_tellers import tellers
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext, details_option, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_time,
    one_line,
    pluralize,
    print_columns,
    print_json,
    print_lines,
    short_id,
    start_group,
)
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.reader_language import terminal_language, terminal_reader
from folkmoot.cli.terminal.selection import council_option, list_represented, pick_council, pick_member, wait_options
from folkmoot.client import Client
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.council_status import describe_council_status
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.federation.post_holders import describe_post_rights, format_post
from folkmoot.views.messages.motions.motion_status import format_tally
from folkmoot.views.messages.tellers.tellers import (
    describe_teller,
    describe_teller_quorum,
    describe_unreachable_tellers,
)
from folkmoot.views.schemas import (
    Accepted,
    CharterAnswer,
    CouncilAnswer,
    CouncilLine,
    EpochAnswer,
    JoinAnswer,
    MemberAnswer,
    MotionAnswer,
    PetnameAsked,
    ProposalLine,
    RequestAnswer,
)
from folkmoot.views.schemas.ballots import BallotLine


@click.group("council", short_help="Start a council, or look at the councils that you are in.")
def command() -> None:
    """Start a council, or look at the councils that you are in.

    A council is a group that discusses and decides together, such as a co-op, a village or a club.

    If you use several councils on this computer, add `-c COUNCIL` to a command to say which one you mean. COUNCIL is
    the council's name, or the first characters of its id.
    """


command.add_command(found)
command.add_command(nonce)
command.add_command(tellers)
command.add_command(branch)


@command.command("list", short_help="List the councils on this computer.")
@click.option(
    "--all",
    "everything",
    is_flag=True,
    help="Also list the councils that you have hidden with `moot council put-away`.",
)
@wait_options("all your requests to join have been answered")
@details_option
@json_option
@pass_command_context
def list_(caller: CommandContext, everything: bool, wait: bool, seconds: float | None, details: bool) -> None:
    """List the councils on this computer, and the councils that you have asked to join.

    JSON:
        councils: A list of CouncilLine objects.
        joining: The requests to join, as a list of JoinAnswer objects.
    """

    client = connect_to_node(caller)
    keystore = caller.keystore()
    # Other people who use this computer may have to wait longer, so do not wait for their requests.
    people = [keystore.person(keystore.pick_name(caller.name))] if caller.name else keystore.people()
    own_keys = {None, *(key for person in people for key in (person.person, person.device))}

    def list_unanswered() -> list[JoinAnswer]:
        joining = [request for request in client.get("/v1/joining", list[JoinAnswer]) if request.by in own_keys]
        return [request for request in joining if request.state not in ("admitted", "refused", "seat")]

    def describe_wait() -> str:
        undelivered = [one for one in pick_furthest_requests(list_unanswered()) if one.by and one.state == "waiting"]
        return describe_undelivered(undelivered[0]) if undelivered else "a request to join has not been answered yet"

    if wait:
        wait_until(client, None, lambda: None if list_unanswered() else True, seconds, describe_wait)
    councils = client.get("/v1/councils", list[CouncilLine])
    joining = [request for request in client.get("/v1/joining", list[JoinAnswer]) if request.state != "admitted"]
    if caller.as_json:
        return print_json({"councils": councils, "joining": joining})
    if not councils and not joining:
        print_lines(
            "You are not in a council yet. To found one: moot council found --name NAME. To join one: moot join TICKET"
        )
    shown = [line for line in councils if everything or not line.put_away]
    if len(shown) < len(councils):
        print_lines(
            f"{pluralize(len(councils) - len(shown), 'council is', 'councils are')} hidden. To see all: moot council list --all"
        )
    requested = {request.council for request in joining if request.state in ("waiting", "delivered")}
    rows = []
    for line in shown:
        row = [clean_text(line.name), short_id(line.council)]
        if details:
            row.append(f"epoch {line.epoch}")
        state = "too few to decide yet" if line.forming and line.members else ""
        note = "hidden" if line.put_away else _explain_presence(client, line, own_keys, line.council in requested)
        rows.append([*row, pluralize(line.members, "member"), state, note])
    print_columns(rows, ("council", "id", *(["epoch"] if details else []), "members", "state", "note"))
    for request in pick_furthest_requests(joining):
        print_lines(f"joining {short_id(request.council)}: {describe_join_state(request)}")


def _explain_presence(client: Client, line: CouncilLine, own_keys: set[str | None], has_join_request: bool) -> str:
    """Return a note on why this node has a council's log, or why the log is no longer updated.

    Empty in the usual case, in which the node belongs to a member.

    own_keys: the public keys of the user, or of everyone here if no one is named.
    has_join_request: whether a user of this node has asked to join the council.
    """
    if not line.current:
        return (
            "copied from a file" if has_join_request else "no longer updated: none of its members lists this computer"
        )
    if not line.members:
        return "everyone has left"
    if line.reads and (represented := list_represented(client, line.council, own_keys)):
        return f"you are the delegate of {one_line(' and '.join(represented))}"
    return "read-only: your council has a seat there" if line.reads else ""


@command.command("put-away", short_help="Hide a council that has ended, or that was started by mistake.")
@click.argument("council")
@click.option("--back", is_flag=True, help="Stop hiding the council.")
@pass_command_context
def put_away(caller: CommandContext, council: str, back: bool) -> None:
    """Hide a council that has ended, or that was started by mistake.

    The council is hidden only on this computer. Other commands then ignore it, unless you name it with `-c COUNCIL`.

    Hiding a council does not change it, and does not end your membership. To leave a council, use `moot leave`.

    Arguments:
        COUNCIL: The council's name, or the first characters of its id.
    """
    client = connect_to_node(caller)
    line = pick_council(client, council)
    path = f"/v1/councils/{line.council}/away"
    if back:
        client.delete(path, Accepted)
        print_lines(f"{clean_text(line.name)} is in your list again.")
    else:
        client.put(path, None, Accepted)
        print_lines(
            f"{clean_text(line.name)} is hidden. To show it again: moot council put-away {short_id(line.council)} --back"
        )


@command.command("show", short_help="Show a council, with its open votes and proposals.")
@details_option
@in_council
def show(caller: CommandContext, details: bool) -> None:
    """Show a council, with its open votes, proposals, motions and requests to join.

    JSON:
    One CouncilAnswer object, with these extra fields:
        proposals: A list of ProposalLine objects.
        motions: A list of MotionAnswer objects.
        requests: A list of RequestAnswer objects.
        ballots: A list of BallotLine objects.
        committees: A list of CommitteeAnswer objects.
    """
    client, path = _connect_to_council(caller, caller.council)
    answer = client.get(path, CouncilAnswer)
    proposals = client.get(f"{path}/proposals", list[ProposalLine])
    motions = client.get(f"{path}/motions", list[MotionAnswer])
    requests = client.get(f"{path}/requests", list[RequestAnswer])
    ballots = client.get(f"{path}/ballots", list[BallotLine])
    committees = [committee for committee in list_committees(client, path) if not committee.dissolved]
    if caller.as_json:
        data = msgspec.to_builtins(answer)
        parts = {"proposals": proposals, "motions": motions, "requests": requests, "ballots": ballots}
        parts["committees"] = committees
        return print_json({**data, **parts})
    print_lines(clean_text(answer.name))
    if details:
        print_lines(f"  {answer.council}")
    if answer.purpose:
        print_lines(f"  {one_line(answer.purpose, 200)}")
    absent_note = f", {answer.absent} away" if answer.absent else ""
    absent_note += f", {answer.suspended} without a vote" if answer.suspended else ""
    print_lines(f"{pluralize(answer.members, 'member')}{absent_note}.")
    warn_of_quorum_of_one(caller, client, answer.council)
    if (state := describe_council_status(answer, terminal_language())) is not None:
        print_lines(str(state))
    if details:
        print_lines(
            f"Epoch {answer.epoch}, {pluralize(answer.operations, 'operation')}, state {answer.state_digest[:16]}"
        )
        print_lines(f"It can have {answer.smallest} to {answer.largest} members.")
    for teller in answer.tellers:
        print_lines(clean_text(describe_teller(teller, only=len(answer.tellers) == 1)))
        if details:
            print_lines(f"  counting computer {teller.peer}")
        if teller.silent:
            print_lines(f"Warning: {teller.silent}. {clean_text(teller.advice or '')}")
        if teller.astray:
            print_lines(f"Warning: {teller.astray}.")
    if (offline_note := describe_unreachable_tellers(answer)) is not None:
        print_lines(f"{clean_text(offline_note)}")
    for office in answer.offices:
        print_lines(f"{one_line(office.office)}: {', '.join(clean_text(holder.name) for holder in office.members)}")
    for post in answer.posts:
        print_lines(clean_text(format_post(post, terminal_language())))
    if answer.posts:
        print_lines(describe_post_rights(terminal_language()))
    for committee in committees:
        members = ", ".join(clean_text(member.name) for member in committee.members)
        print_lines(f"Committee {one_line(committee.committee)}: {members}")
    if answer.rivals:
        print_advice(
            "Warning: the council has split, and some computers follow another branch. To see both: moot council branch"
        )
    if answer.baseless is not None:
        print_advice(f"Warning: {answer.baseless}. Ask their administrators. To replace them: moot council tellers")
    if answer.out_of_term:
        print_lines(format_alarm(answer))
    if answer.outdated is not None:
        print_lines(f"Warning: {answer.outdated}. Install the latest version of Folkmoot here, then restart the node.")
    for request in requests:
        advice = " To agree: moot admit" if is_action_offered(answer.council) else ""
        print_advice(f"{clean_text(request.name)} wants to join.{advice}")
    for motion in motions:
        if motion.state == "open" and motion.kind != "adopt":  # texts are listed with the proposals
            who = name_those_asked(motion.federation)
            tally = format_tally(motion, "of the", f" {who} needed {'agrees' if motion.yes == 1 else 'agree'}")
            if motion.standing is not None:
                tally = f"given by {tally}"
            can_agree = motion.key_refusal is None and is_action_offered(answer.council)
            advice = f" To agree: {suggest_agreement(motion.motion)}" if can_agree else ""
            print_lines(f"Motion to {one_line(motion.words)}: {tally}.{advice}")
    for ballot in ballots:
        if ballot.state not in ("certified", "declined"):
            title = one_line(ballot.title or "(title missing)")
            state_text = clean_text(
                str(describe_ballot_status(ballot, terminal_reader(), off=offline_note is not None))
            )
            print_lines(f"Vote '{title}': {state_text}")
    for proposal in proposals:
        title = one_line(proposal.title or "(title missing)")
        state_text = clean_text(str(describe_proposal_status(proposal, terminal_reader())))
        print_lines(f"Proposal '{title}': {state_text}")


@command.command("roll")
@in_council
def roll(caller: CommandContext) -> None:
    """List the members of a council.

    JSON:
        members: A list of MemberAnswer objects.
    """

    client, path = _connect_to_council(caller, caller.council)
    members = client.get(f"{path}/roll", list[MemberAnswer])
    if caller.as_json:
        return print_json({"members": members})
    rows = []
    for member in members:
        devices = "a council" if member.sits else pluralize(len(member.devices), "device")
        state = ""
        if member.suspended:
            state = "without a vote"
        elif member.absent:
            state = "absent"
        rows.append([clean_text(member.name), member.person, short_id(member.membership), devices, state])
    print_columns(rows, ("name", "key", "membership", "devices", "state"))


@command.command("petname")
@click.argument("member")
@click.argument("name", required=False, metavar="[NICKNAME]")
@council_option
@pass_command_context
def petname(caller: CommandContext, member: str, name: str | None) -> None:
    """Give a member a nickname that appears only on this computer.

    For example, to display Ana's name as "Mum":

    \b
      moot council petname ana Mum

    If another member then takes the name "Mum", Folkmoot adds part of that member's public key to the name. This keeps
    you from mistaking them for Ana.

    Arguments:
        MEMBER: The member's name, or the first characters of their id.
        NICKNAME: The name to show. To remove a nickname, leave out NICKNAME.
    """

    client = connect_to_node(caller)
    picked = pick_member(client, pick_council(client, caller.council).council, member)
    client.put(f"/v1/petnames/{picked.person}", PetnameAsked(name=name), Accepted)
    print_lines(
        f"{clean_text(picked.name)} is now shown as {clean_text(name)} on this computer."
        if name
        else f"{clean_text(picked.name)} is shown by their own name again."
    )


@command.command("charter")
@in_council
def charter(caller: CommandContext) -> None:
    """Show the council's rules (its charter).

    JSON: the CharterAnswer.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    path = f"/v1/councils/{line.council}"
    answer = client.get(f"{path}/charter", CharterAnswer)
    if caller.as_json:
        return print_json(answer)
    rules = answer.charter
    size = rules["size"]
    print_lines(f"{clean_text(rules['name'])} (from the template {clean_text(rules['template'])})")
    if rules["purpose"]:
        print_lines(f"  {clean_text(rules['purpose'])}")
    print_lines(
        f"Members: {size['min']} to {size['max']}" + (f" ({clean_text(size['reason'])})" if size.get("reason") else "")
    )
    print_lines(f"Who can read the record: {rules['visibility']}")
    if answer.other_readers:
        print_lines(f"  {clean_text(answer.other_readers)}")
    print_lines(f"How many {name_those_asked(line.federation)} have to agree:")
    print_columns([[f"  {matter}", threshold] for matter, threshold in answer.words.items()])
    roll = client.get(f"{path}/roll", list[MemberAnswer])
    names = {member.membership: clean_text(member.name) for member in roll}
    for sentence in describe_charter_terms(
        rules, lambda member: names.get(member, "someone who is not a member"), answer.reviewer or "", line.federation
    ):
        print_lines(use_page_terms(clean_text(sentence)))
    quorum_note = describe_teller_quorum(rules["tellers"]) or ""
    print_lines(
        f"Tellers: profile {rules['tellers']}. {quorum_note and f'{quorum_note} '}A motion lapses after {rules['durations']['motion_epochs']} epochs that contain a decision."
    )
    print_lines(f"Digest: {answer.digest}")


@command.command("epochs", short_help="Show the council's history: everything that has taken effect.")
@details_option
@in_council
def epochs(caller: CommandContext, details: bool) -> None:
    """Show the council's history: everything that has taken effect.

    The history is divided into steps, called epochs. The council's counting computers sign each epoch.

    JSON:
        epochs: A list of EpochAnswer objects.
    """

    client, path = _connect_to_council(caller, caller.council)
    answer = client.get(f"{path}/epochs", list[EpochAnswer])
    if caller.as_json:
        return print_json({"epochs": answer})
    for epoch in answer:
        heading = format_time(epoch.time) + (f"  epoch {epoch.number}, {epoch.digest[:16]}" if details else "")
        if epoch.number and not epoch.effects:
            print_lines(heading)
            continue
        prefix = start_group(heading)
        if not epoch.number:
            print_lines(f"{prefix}the council was founded")
        for effect in epoch.effects:
            verb = "gave that answer" if effect.kind == "lead" else "agreed"
            assent_note = f" ({len(effect.assents)} {verb})" if effect.assents else ""
            print_lines(f"{prefix}{clean_text(effect.words)}{assent_note}")


def _connect_to_council(caller: CommandContext, council: str | None) -> tuple[Client, str]:
    """Connect to the local node, and return its API client and the path `/v1/councils/ID` of the chosen council."""

    client = connect_to_node(caller)
    return client, f"/v1/councils/{pick_council(client, council).council}"
