"""Let a member who still has their key propose its replacement, so that the others only have to agree."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from folkmoot.cli.actions.members.lost_nodes import fetch_own_nodes, warn_of_locked_out_computers
from folkmoot.cli.actions.members.old_nodes import keep_old_nodes
from folkmoot.cli.actions.motions.motions import propose_or_assent
from folkmoot.cli.actions.signing import remove_old_nodes_if_enrolled, unlock_keys, unlock_signer
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.engine.serialization.effect_code import format_effect_code
from folkmoot.errors import Refused
from folkmoot_protocol.council.operations.kinds import Rekey, enrolment_message
from folkmoot_protocol.ids import parse_did_key, parse_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign

_MIN_MEMBERS: Final = 3
_OTHER_NODES_NOTE: Final = "When the new key first signs something, it removes your other computers. If you still use them all, or one serves pages, type this command again with --keep-node."


def propose_own_key(caller: CommandContext, new_name: str, params: Mapping[str, Any], *, keep_node: bool) -> None:
    """Propose, with the user's present key, that the key `new_name` on this computer replaces it.

    params: the options of the command.
    keep_node: whether her other nodes stay listed once the new key has taken effect.
    """
    keystore = caller.keystore()
    new_name = keystore.pick_name(new_name)
    others = [name for name in keystore.names() if name != new_name]
    if caller.name is None and len(others) == 1:
        caller = replace(caller, name=others[0])
    signer = unlock_signer(caller, members_only=True)
    if keystore.person(new_name).person in {member.person for member in signer.roll}:
        raise Refused("rekey-same", f"A member already uses the key {new_name}. Create a new one: moot key new NAME")
    if len(signer.roll) < _MIN_MEMBERS:
        raise Refused("alone", "Your key cannot be replaced here, because at least two other members have to agree.")
    _, keys = unlock_keys(replace(caller, name=new_name))
    membership = parse_operation_id(signer.me.membership)
    message = enrolment_message(membership, keys.person, keys.device)
    effect = Rekey(
        membership=membership,
        person=keys.person,
        device=keys.device,
        grant=sign(keys.person_seed, ENROLMENT_DOMAIN, message),
        possession=sign(keys.device_seed, POSSESSION_DOMAIN, message),
        replaces=parse_did_key(signer.me.person),
    )
    next_step = f"Add --as {new_name} to your commands. On your phone, press “Set up this phone”, then “My key is on a computer”."
    warn_of_locked_out_computers(signer, signer.me.person, has_new_keys=True)
    if keep_node:
        keep_old_nodes(caller, signer.council.council, keys.device)
    elif any(node.personal for node in fetch_own_nodes(signer.client, signer.council.council, signer.me.membership)):
        print_notes([_OTHER_NODES_NOTE])
    propose_or_assent(signer, effect, (), params, next_step)
    remove_old_nodes_if_enrolled(replace(caller, name=new_name), signer.client, signer.council.council, keys.device)
    # Anyone who knows the old words could propose another key in the same name.
    print_notes([f"Tell the others to agree only if their page shows this code: {format_effect_code(effect.data())}"])
