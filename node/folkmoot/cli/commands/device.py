"""`moot device`: add and remove the computers and phones that can sign for a member."""

import sys
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import click

from folkmoot.cli.actions.ballots.revoked_votes import RevokedVote, list_votes_by_device, repeat_votes
from folkmoot.cli.actions.first_run import connect_or_start_node
from folkmoot.cli.actions.members.agent_keys import list_agent_devices, retire_agent_key
from folkmoot.cli.actions.members.device_passes import create_device_pass
from folkmoot.cli.actions.members.lost_nodes import (
    fetch_own_nodes,
    find_earlier_revocation,
    is_group,
    list_group_signers,
    print_remaining_access,
    warn_of_locked_out_computers,
    warn_of_orphaned_nodes,
)
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_keys, unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_effect
from folkmoot.cli.commands.subcommands._device_add import add
from folkmoot.cli.commands.subcommands._device_agent import agent
from folkmoot.cli.commands.subcommands._device_program import program
from folkmoot.cli.terminal.advice import make_pasteable, print_advice
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.context import (
    CommandContext,
    json_option,
    pass_command_context,
    passphrase_option,
    signing_options,
)
from folkmoot.cli.terminal.dry_run import dry_run_option, end_dry_run, is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, print_notes, start_group
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.cli.terminal.selection import council_option, own_membership, pick_council, pick_member, wait_options
from folkmoot.cli.terminal.text_options import read_pasted_text
from folkmoot.client.enrolment import get_node_proofs
from folkmoot.engine.serialization.key_offers import DeviceOffer
from folkmoot.errors import Refused
from folkmoot.views.schemas import MemberAnswer, NodeAnswer
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import (
    format_did_key,
    format_node_key,
    format_operation_id,
    parse_did_key,
    parse_node_key,
    parse_operation_id,
)
from folkmoot_protocol.ids import format_did_key as person_text
from folkmoot_protocol.ids import parse_did_key as parse_person
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, sign


@click.group("device", short_help="Choose which computers and phones can act in your name.")
def command() -> None:
    """Choose which computers and phones can act in your name.

    Each computer, phone or browser that you use is called a device, and has a key of its own. You have one vote in a
    council, no matter how many devices you use.

    To add a phone, use `moot device add`. To add a key in ssh-agent, use `moot device agent`.

    To add a second computer, type `moot join WEB-ADDRESS` on it. If it cannot reach the council's pages:

    \b
    1. On your first computer, type `moot device list`.
       It shows your membership id. Use this id as MEMBERSHIP in step 3.
    2. On the new computer, type `moot key import NAME`.
       It asks for your 24 recovery words.
    3. On the new computer, type `moot device offer MEMBERSHIP`.
       That command prints a block of text called the OFFER.
    4. On your first computer, type `moot device enrol OFFER --wait`.
       That command prints a block of text called the PASS.
    5. On the new computer, type `moot join PASS`.
    """


command.add_command(add)
command.add_command(agent)
command.add_command(program)


@command.command("list", short_help="List the computers and phones that can act in your name.")
@click.argument("member", required=False)
@in_council
def list_(caller: CommandContext, member: str | None) -> None:
    """List the computers and phones that can act in your name in a council.

    Arguments:
        MEMBER: A member whose devices you want to see instead of your own.

    JSON:
        membership: The id of the membership.
        name: The member's name.
        devices: One object for each device. Its fields are `device` (a public key) and `here` (true if that key is on
            this computer).
        nodes: The ids of the member's nodes.
        programs: An object that maps each program's public key to what the program may write.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    owner = own_membership(client, caller, line) if member is None else pick_member(client, line.council, member)
    local_devices = {person.device for person in caller.keystore().people()}
    in_agent = {device for name in caller.keystore().names() for device in list_agent_devices(caller, name)}
    if caller.as_json:
        return print_json(
            {
                "membership": owner.membership,
                "name": owner.name,
                "devices": [{"device": device, "here": device in local_devices} for device in owner.devices],
                "nodes": owner.nodes,
                "programs": owner.programs,
            }
        )
    prefix = start_group(f"{clean_text(owner.name)}, membership {owner.membership}")
    if not owner.devices:
        print_lines(f"{prefix}no devices")
    for device in owner.devices:
        place = ""
        if device in local_devices:
            place = " (here)"
        elif device in in_agent:
            place = " (ssh-agent)"
        print_lines(f"{prefix}device {device}{place}")
    for key, kinds in owner.programs.items():
        print_lines(f"{prefix}program {key}, which may write {', '.join(map(clean_text, kinds))}")
    for node in owner.nodes:
        print_lines(f"{prefix}node {node}")
    if member is None:
        warn_of_orphaned_nodes(fetch_own_nodes(client, line.council, owner.membership))


@command.command("offer", short_help="Print an offer: the text that is needed to add this computer to a council.")
@click.argument("membership")
@click.option("--no-node", is_flag=True, help="Do not keep a copy of the council's data on this computer.")
@passphrase_option
@dry_run_option
@json_option
@pass_command_context
def offer(caller: CommandContext, membership: str, no_node: bool) -> None:
    """Print an offer: the text that is needed to add this computer to a council.

    Type this command on your new computer. You have to be a member of the council already.

    The offer is not secret. Your next step depends on how your key came to this computer:

    \b
    - If you restored your key from its 24 recovery words, type
      `moot device enrol OFFER` on your other computer.
      Or ask another member to type it on theirs.
    - If you lost your key and made a new one, ask a member to type
      `moot motion rekey OFFER`.

    Arguments:
        MEMBERSHIP: The id of your membership in the council. To see this id, type `moot device list` on your other
            computer, or ask a member to type `moot device list YOUR-NAME`.

    JSON:
        offer: The text of the offer.
    """
    context = parse_operation_id(membership)
    caller.person()  # fail before starting a node if there is no key here
    end_dry_run(f"sign an offer to add this computer to the membership {membership}")
    proofs = None if no_node else get_node_proofs(connect_or_start_node(caller.config()), context)
    _, keys = unlock_keys(caller)
    person = keys.person
    device = keys.device
    message = enrolment_message(context, person, device)
    offer_text = DeviceOffer(
        membership=context,
        person=person,
        device=device,
        grant=sign(keys.person_seed, ENROLMENT_DOMAIN, message),
        possession=sign(keys.device_seed, POSSESSION_DOMAIN, message),
        node=None if proofs is None else bytes.fromhex(proofs.node),
        node_possession=None if proofs is None else bytes.fromhex(proofs.node_possession),
        addresses=() if proofs is None else tuple(proofs.addresses),
    ).text()
    return caller.print_answer({"offer": offer_text}, offer_text)


@command.command(
    "pass", short_help="Print a pass: the text that a new computer needs in order to copy a council's data."
)
@click.argument("offer")
@in_council
def pass_(caller: CommandContext, offer: str) -> None:
    """Print a pass: the text that a new computer needs in order to copy a council's data.

    \b
    1. Add the new computer to the council, with `moot device enrol OFFER`.
       If the computer's owner has lost their key, use
       `moot motion rekey OFFER` instead.
    2. Type `moot device pass OFFER`. It prints the PASS.
    3. On the new computer, type `moot join PASS`.

    The pass is not secret, because only the new computer can use it.

    Arguments:
        OFFER: The text that `moot device offer` printed on the new computer.

    JSON:
        pass: The text of the pass.
    """
    parsed = DeviceOffer.parse(read_pasted_text(offer))
    client = connect_to_node(caller)
    pass_text = create_device_pass(client, pick_council(client, caller.council).council, parsed)
    return caller.print_answer({"pass": pass_text}, pass_text)


@command.command("enrol", short_help="Add another computer to a council.")
@click.argument("offer")
@council_option
@wait_options("the device has been added")
@signing_options
@json_option
@pass_command_context
def enrol(caller: CommandContext, offer: str, wait: bool, seconds: float | None) -> None:
    """Add another computer to a council, so that the computer can act in its owner's name.

    The new computer can be your own, or belong to a member who has asked you for help. Type this command on a computer
    that is already in the council.

    Afterwards, the new computer needs a pass. This is a block of text that lets the computer copy the council's data.
    If you add --wait, this command prints the pass. Otherwise, get the pass later with `moot device pass OFFER`.

    Arguments:
        OFFER: The text that `moot device offer` printed on the new computer.

    JSON:
        device: The new computer's public key.
        node: The id of the new computer's node, or null if no node was added.
        operations: The ids under which this action was recorded.
    """
    parsed = DeviceOffer.parse(read_pasted_text(offer))
    signer = unlock_signer(caller, members_only=True)
    roll = signer.client.get(f"{signer.path}/roll", list[MemberAnswer])
    member = next((member for member in roll if member.membership == format_operation_id(parsed.membership)), None)
    if member is None:
        raise Refused(
            "unknown-member",
            f"The offer is not for a member of {signer.council.name}. If it is for another council, name that one with -c NAME.",
        )
    if parse_did_key(member.person) != parsed.person:
        raise Refused(
            "offer-person",
            f"The offer was not signed with {clean_text(member.name)}'s key. If that key is lost: moot motion rekey OFFER",
        )
    operations = [
        signer.sign(
            "device.enrol",
            membership=parsed.membership,
            device=parsed.device,
            grant=parsed.grant,
            possession=parsed.possession,
        )
    ]
    is_own = member.membership == signer.me.membership
    if is_own and parsed.node is not None and parsed.node_possession is not None:
        proof = parsed.node_possession
        addresses = list(parsed.addresses)
        operations.append(signer.sign("node.enrol", node=parsed.node, possession=proof, addresses=addresses))
    if wait:
        for operation in operations:
            wait_for_effect(signer.client, signer.path, operation, seconds)
    node = format_node_key(parsed.node) if len(operations) > 1 and parsed.node is not None else None
    if caller.as_json:
        return print_json({"device": format_did_key(parsed.device), "node": node, "operations": operations})
    name = clean_text(member.name)
    if not wait:
        print_lines(f"The new computer can sign for {name} as soon as the counting computer has recorded it.")
        return print_lines("After that, to copy the council to it: moot device pass OFFER")
    try:
        pass_text = create_device_pass(signer.client, signer.council.council, parsed)
    except Refused as refused:  # such as too many computers; the device is enrolled anyway
        return print_lines(
            f"The new computer can now sign for {name}, but it cannot get a copy of the council yet: {refused}"
        )
    print_lines(f"The new computer can now sign for {name}. To copy the council to it, type this on the new computer:")
    print_lines(f"moot join {pass_text}")
    if parsed.node is None:
        print_lines("A program that uses this computer's node does not need this step, and can start now.")
    if node is not None:
        own_node = signer.client.get("/v1/node", NodeAnswer)
        address = f"{own_node.addresses[0]}/p2p/{own_node.peer}" if own_node.addresses else "ADDRESS"
        print_lines(f"Or, if that is too long to type: moot node follow {signer.council.council} --from {address}")
    return None


@command.command("revoke")
@click.argument("device")
@click.option(
    "--again/--drop",
    "again",
    default=None,
    help="Send the cancelled answers again from this computer (--again), or leave them cancelled (--drop). If you use neither option, the command asks you.",
)
@click.option(
    "--keep-node", is_flag=True, help="Keep sending the council's data to the computer that was added with the device."
)
@council_option
@wait_options("the device can no longer sign for you")
@signing_options
@json_option
@pass_command_context
def revoke(
    caller: CommandContext, device: str, again: bool | None, keep_node: bool, wait: bool, seconds: float | None
) -> None:
    """Stop a lost or sold device from acting in your name.

    Answers that were sent from the device are cancelled in all votes and motions that are still undecided. The command
    lists the cancelled answers, and asks whether you want to send them again from this computer. Read the list first,
    because someone else may have used the lost device.

    The node that was added with the device is removed too, so that a lost computer gets no more updates. It stays if it
    runs on this computer, if another member lists it, or if it has ever counted votes: see `moot node revoke`.

    The device is also removed from those of your groups in which this computer can sign.

    Arguments:
        DEVICE: The first characters of the device's key, which `moot device list` shows. For a program, you can enter
            the path of its key file instead.

    JSON:
        device: The device's public key.
        operation: The id under which this action was recorded.
        effective: True if you used --wait, and the change has taken effect.
        again: The ids of the votes and motions in which your answer was sent again.
        lost: The ids of the votes and motions in which your answer no longer counts.
        nodes: The ids of the nodes that were removed too.
    """
    is_program = Path(device).is_file()
    if is_program:
        from folkmoot.engine.home.program_keys import read_program_key

        device = read_program_key(device)
    signer = unlock_signer(caller, members_only=True)
    matches = [
        key
        for key in (*signer.me.devices, *signer.me.programs)
        if key.startswith(device) or key.removeprefix("did:key:").startswith(device)
    ]
    # Scripts repeat the command for each group, from which the first call may have removed the device already.
    if (
        not matches
        and is_group(signer.client, signer.council.council)
        and (earlier := find_earlier_revocation(signer, device))
    ):
        answer = {
            "device": earlier[0],
            "operation": earlier[1],
            "effective": wait,
            "again": [],
            "lost": [],
            "nodes": [],
        }
        caller.print_answer(answer, "That phone or computer is already removed from this group.")
        return
    if len(matches) != 1:
        raise Refused(
            "device", f"{len(matches) or 'None'} of your devices start with {device!r}. To see them: moot device list"
        )
    if signer.me.devices == matches:
        raise Refused(
            "last-device",
            "That is your only device. Add another one first ('moot device'), or leave the council ('moot leave').",
        )
    file_device = caller.keystore().person(signer.name).device
    in_agent = list_agent_devices(caller, signer.name)
    if matches[0] in in_agent and file_device in signer.me.devices:
        signer = replace(signer, get_agent_key=lambda: None)  # The token may be lost, and cannot repeat its own votes.
    agent_key = None if is_dry_run() else signer.get_agent_key()
    is_this_device = matches[0] == (file_device if agent_key is None else person_text(agent_key.public))
    groups = list_group_signers(signer, matches[0])
    if matches[0] in signer.me.devices:
        warn_of_locked_out_computers(signer, signer.me.person, has_new_keys=False)
    votes = [vote for one in (signer, *groups) for vote in list_votes_by_device(one, matches[0])]
    if not caller.as_json:
        _print_revoked_votes(votes)
    if (
        votes
        and again is None
        and not is_this_device
        and not caller.as_json
        and sys.stdin.isatty()
        and not is_dry_run()
    ):
        again = caller.yes or ask_yes_no("Repeat these from this computer?", default=True)
        get_consent().is_complete = True
    elif votes and again and not is_this_device:
        signer.show_summary({"Action": "repeat these from this computer, and remove the device"})
        signer.confirm()
    _ = signer.secrets  # A wrong passphrase must not end the command between its two steps.
    # Sign them again before revoking the device, so that nothing is missing in between.
    lost = repeat_votes(votes) if again and not is_this_device else [(vote, None) for vote in votes]
    with_nodes = not keep_node and not is_this_device
    # Groups come first, because they refuse a device that the council has removed.
    in_groups = _revoke_in_groups(groups, matches[0], with_nodes=with_nodes)
    operations, removed = _sign_revocation(signer, matches[0], with_nodes=with_nodes)
    operation = operations[0]
    if matches[0] in in_agent:
        retire_agent_key(caller, signer.name, matches[0], signer.council.council)
    if wait:
        for one, ids in ((signer, operations), *in_groups):
            for signed in ids:
                wait_for_effect(one.client, one.path, signed, seconds)
    if caller.as_json:
        lost_ids = [vote.about for vote, _ in lost]
        repeated_ids = [vote.about for vote in votes if vote.about not in lost_ids]
        print_json(
            {
                "device": matches[0],
                "operation": operation,
                "effective": wait,
                "again": repeated_ids,
                "lost": lost_ids,
                "nodes": removed,
            }
        )
    else:
        if len(lost) < len(votes):
            print_lines(
                f"{pluralize(len(votes) - len(lost), 'of these was', 'of these were')} repeated from this computer."
            )
        noun = "program" if is_program or matches[0] in signer.me.programs else "phone or computer"
        print_lines(
            f"{'That' if wait else 'Once the counting computer has recorded this, that'} {noun} can no longer sign for you."
        )
        _print_lost_votes(lost, is_this_device=is_this_device)
        if signer.me.absent:
            print_advice(
                "You are away, and a return that was planned on that device is cancelled too. When you are back: moot absent --back"
            )
        print_remaining_access(signer, matches[0], removed, [one for one, _ in in_groups])


def _revoke_in_groups(groups: Sequence[Signer], device: str, *, with_nodes: bool) -> list[tuple[Signer, list[str]]]:
    """Return the groups that accepted the revocation, with the operations. A refusal must not stop the council's."""
    accepted = []
    for group in groups:
        try:
            accepted.append((group, _sign_revocation(group, device, with_nodes=with_nodes)[0]))
        except Refused as refused:
            print_notes([clean_text(f"{group.council.name}: {refused.message}")])
    return accepted


def _sign_revocation(signer: Signer, device: str, *, with_nodes: bool) -> tuple[list[str], list[str]]:
    """Revoke a device in one council. Return the operations, beginning with the revocation, and the removed nodes."""
    key = parse_person(device)
    message = revocation_message(signer.council_id, signer.membership, key)
    grant = sign(signer.secrets.person_seed, REVOCATION_DOMAIN, message)
    # The rules ignore what a device says about nodes in the epoch that revokes it.
    nodes = fetch_own_nodes(signer.client, signer.council.council, signer.me.membership) if with_nodes else ()
    removed = [node.peer for node in nodes if node.personal and node.device == device]
    operation = signer.sign("device.revoke", membership=signer.membership, device=key, grant=grant)
    return [operation, *(signer.sign("node.revoke", node=parse_node_key(peer)) for peer in removed)], removed


def _print_revoked_votes(votes: Sequence[RevokedVote]) -> None:
    """Print the votes and agreements that a device signed in open ballots and motions, before it is revoked.

    The user can then decide whether to repeat them from another device.
    """
    if votes:
        print_lines("From that device, in votes and motions that are still open:")
    for vote in votes:
        print_lines(f"  {vote.words}")


def _print_lost_votes(lost: Sequence[tuple[RevokedVote, str | None]], *, is_this_device: bool) -> None:
    """Print the votes and agreements that a revoked device had signed, each with the command that repeats it.

    lost: each vote or agreement, with the reason why it could not be repeated automatically, if any.
    is_this_device: whether the revoked device is this computer.
    """
    if lost:
        where = " on another computer of yours" if is_this_device else ""
        print_lines(f"These no longer count. To vote or agree again, type{where}:")
    for vote, reason in lost:
        print_lines(make_pasteable(f"  {vote.command}"))
        if reason is not None:
            print_lines(f"    ({clean_text(reason)})")
