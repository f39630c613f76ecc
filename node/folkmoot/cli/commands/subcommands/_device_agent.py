"""`moot device agent`: sign with a key in `ssh-agent`."""

import click

from folkmoot.cli.actions.members.agent_keys import list_agent_devices, pick_agent_key, remember_agent_key
from folkmoot.cli.actions.signing import unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_effect
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.cli.terminal.selection import council_option, wait_options
from folkmoot.engine.home.ssh_agent import format_fingerprint
from folkmoot.errors import Refused
from folkmoot.views.schemas.terminal import AgentKeyAnswer
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign


@click.command("agent", short_help="Sign with a key in ssh-agent, or on a hardware token.")
@click.argument("key")
@council_option
@wait_options("the key has been added")
@signing_options
@json_option
@pass_command_context
def agent(caller: CommandContext, key: str, wait: bool, seconds: float | None) -> None:
    """Sign in a council with a key in ssh-agent, or on a hardware token that ssh-agent uses.

    The key becomes one of your devices. Commands then ask the agent to sign, and do not need your passphrase. You still
    need the passphrase to add or remove devices, and to leave.

    Only keys of the type ssh-ed25519 work. RSA, ECDSA and FIDO keys (sk-ssh-ed25519) do not. The agent is asked to sign
    twice: the second time is a test, because some cards cannot sign long messages.

    Anyone who can use your agent can sign as you. That includes the administrator of any server to which you forward
    the agent (ssh -A).

    To use such a key as your council's delegate, see `moot mandate stand --help`.

    Arguments:
        KEY: The file with the public key, such as ~/.ssh/council.pub. You can also enter the fingerprint or the comment
            that `ssh-add -l` shows.

    JSON: the AgentKeyAnswer.
    """
    signer = unlock_signer(caller, members_only=True)
    agent_key = pick_agent_key(key)
    device = format_did_key(agent_key.public)
    operation = None
    usable = list_agent_devices(caller, signer.name, signer.council.council)
    if device in list_agent_devices(caller, signer.name) and device not in usable:
        raise Refused("agent-key-used", f"You have revoked this key in {signer.council.name}. Choose another one.")
    if device not in signer.me.devices:
        if any(device in (member.person, *member.devices, *member.programs) for member in signer.roll):
            raise Refused("agent-key-used", f"This key is already used in {signer.council.name}. Choose another one.")
        message = enrolment_message(signer.membership, signer.secrets.person, agent_key.public)
        possession = signer.sign_proof(agent_key, POSSESSION_DOMAIN, message)
        if not is_dry_run():
            agent_key.check_long_messages()
        operation = signer.sign(
            "device.enrol",
            membership=signer.membership,
            device=agent_key.public,
            grant=sign(signer.secrets.person_seed, ENROLMENT_DOMAIN, message),
            possession=possession,
        )
    remember_agent_key(caller, signer.name, agent_key)
    if wait and operation is not None:
        wait_for_effect(signer.client, signer.path, operation, seconds)
    when = "From now on" if wait or operation is None else "Once the counting computer has recorded this"
    fingerprint = format_fingerprint(agent_key.blob)
    caller.print_answer(
        AgentKeyAnswer(device, fingerprint, operation),
        [
            f"{when}, ssh-agent signs for you in {clean_text(signer.council.name)}, with the key {fingerprint}.",
            "Do not forward this agent to a server (ssh -A): its administrator could sign as you.",
            f"To stop using the key: moot device revoke {device}",
        ],
    )
