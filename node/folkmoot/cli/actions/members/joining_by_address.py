"""Add this computer to the councils that a member already uses on a phone, given the address of their pages.

The server receives only public keys and signatures. Each step can be repeated, so an interrupted command goes on when
it is typed again.
"""

import math
import re
import time
from collections.abc import Set
from dataclasses import replace
from typing import Annotated, Any, Final, TypeVar

import msgspec

from folkmoot.cli.actions.first_run import connect_or_start_node
from folkmoot.cli.actions.members.device_passes import redeem_device_pass
from folkmoot.cli.actions.members.lost_nodes import fetch_own_nodes
from folkmoot.cli.actions.signing import unlock_keys
from folkmoot.cli.actions.wait_for_effect import HOW_TO_STOP
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.cli.terminal.key_passphrase import choose_key_passphrase
from folkmoot.cli.terminal.recovery_input import read_person_seed
from folkmoot.client import Client
from folkmoot.engine.home.keystore import Secrets
from folkmoot.engine.serialization.key_offers import DevicePass
from folkmoot.errors import Refused
from folkmoot.support.hall_requests import parse_hall_origin, post_to_hall
from folkmoot.views.schemas import CouncilLine, JoinAnswer, MemberAnswer, NodeAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, SESSION_DOMAIN, derive_public_key, sign

_T = TypeVar("_T")
_POLL_SECONDS: Final = 2.0
_MAX_MEMBERSHIPS: Final = 100


class _Challenge(msgspec.Struct):
    challenge: Annotated[str, msgspec.Meta(pattern=r"^([0-9a-f]{2})+$")]


class _Device(msgspec.Struct):
    device: str


class _Membership(msgspec.Struct):
    """The server's `OwnMembership`."""

    council: str
    membership: str
    name: str
    devices: list[_Device]
    free_nodes: int


class _Admission(msgspec.Struct):
    ended: bool


def join_by_address(
    caller: CommandContext, address: str, words_fd: int | None, language: str | None, seconds: float | None
) -> tuple[Client, list[tuple[str, JoinAnswer]]]:
    """Offer this computer, wait until it is confirmed, and let its node fetch the councils that have confirmed it.

    Return the node's client, and the name and the state of each of these councils. There is at least one.
    """
    origin = parse_hall_origin(address)
    end_dry_run(f"ask {origin} to add this computer to your councils there")
    ask_hall(origin, "/challenge", {}, _Challenge)  # A mistyped address fails before anyone types 24 words.
    caller, memberships = _identify(caller, origin, words_fd, language)
    _, keys = unlock_keys(caller)
    client = connect_or_start_node(caller.config())
    listed = {one.council for one in memberships if _is_node_listed(client, one)}
    begun = listed | {one.council for one in client.get("/v1/joining", list[JoinAnswer]) if one.state != "refused"}
    possible = {one.council: one for one in memberships if one.free_nodes or one.council in begun}
    if len(possible) < len(memberships):
        full = f"A council at {origin} allows you no more computers. On one of your others, remove one: moot node revoke PEERID"
        if not possible:
            raise Refused("pass-nodes", full)
        print_notes([full])
    for membership in possible.values():
        _offer_device(origin, keys, membership)
    answers = []
    for device_pass in _wait_for_passes(origin, keys, possible.keys(), seconds):
        council = format_operation_id(device_pass.council)
        if council in listed and _has_listed_node(client, possible[council], keys.device):
            answer = JoinAnswer(request=council, council=council, state="admitted", message="")
        else:
            answer = redeem_device_pass(client, caller, device_pass)
        answers.append((device_pass.name, answer))
    if len(answers) < len(possible):
        rest = "Not all of your councils and groups there have confirmed this computer yet. Confirm it in each, and type this command again."
        print_notes([rest])
    return client, answers


def _identify(
    caller: CommandContext, origin: str, words_fd: int | None, language: str | None
) -> tuple[CommandContext, list[_Membership]]:
    """Unlock the user's key, or restore it if the server knows it. Return a context for them, and their memberships."""
    keystore = caller.keystore()
    names = {name.casefold() for name in keystore.names()}
    if names and (caller.name is None or caller.name.casefold() in names):
        name, keys = unlock_keys(caller)
        unknown = f"the key of {name} on this computer. To type your recovery words instead, add --as NEW-NAME"
        return caller, _fetch_memberships(origin, keys.person_seed, unknown)
    if caller.name is not None:
        keystore.check_new(caller.name)
    seed = read_person_seed(words_fd, caller.passphrase_fd, language)
    memberships = _fetch_memberships(origin, seed, "these recovery words. Check the address, and use your latest words")
    first_word = re.search(r"\w{1,32}", memberships[0].name.lower())
    name = keystore.check_new(caller.name or (first_word[0] if first_word else "me"))
    passphrase = choose_key_passphrase(f"Choose a passphrase for {name}: ", caller.passphrase_fd)
    keystore.create(name, passphrase, seed)
    caller = replace(caller, name=name)
    unlock_keys(caller, passphrase)
    return caller, memberships


def _fetch_memberships(origin: str, person_seed: bytes, unknown: str) -> list[_Membership]:
    memberships = ask_hall(origin, "/who", sign_challenge(origin, person_seed), list[_Membership])
    if not memberships:
        raise Refused("unknown-member", f"No member at {origin} has {unknown}.")
    if len(memberships) > _MAX_MEMBERSHIPS:
        raise Refused("hall-address", f"{origin} lists you in {len(memberships)} councils, which is too many to add.")
    return memberships


def _is_node_listed(client: Client, membership: _Membership) -> bool:
    if all(line.council != membership.council for line in client.get("/v1/councils", list[CouncilLine])):
        return False
    node = client.get("/v1/node", NodeAnswer).peer
    return any(node in one.nodes for one in client.get(f"/v1/councils/{membership.council}/roll", list[MemberAnswer]))


def _has_listed_node(client: Client, membership: _Membership, device: bytes) -> bool:
    """Return whether this computer's node belongs to `device`. An older key's node may be removed."""
    here = client.get("/v1/node", NodeAnswer).peer
    nodes = fetch_own_nodes(client, membership.council, membership.membership)
    return all(node.device == format_did_key(device) for node in nodes if node.peer == here)


def _offer_device(origin: str, keys: Secrets, membership: _Membership) -> None:
    device = format_did_key(keys.device)
    if _Device(device) in membership.devices:
        return
    message = enrolment_message(parse_operation_id(membership.membership), keys.person, keys.device)
    proofs = {
        "membership": membership.membership,
        "device": device,
        "grant": sign(keys.person_seed, ENROLMENT_DOMAIN, message).hex(),
        "possession": sign(keys.device_seed, POSSESSION_DOMAIN, message).hex(),
        "is_computer": True,
    }
    if ask_hall(origin, "/phones", proofs, _Admission).ended:
        raise Refused(
            "device-ended",
            "This computer's key was removed from the council. To give it a new one, type this command with --as NEW-NAME.",
        )


def _wait_for_passes(origin: str, keys: Secrets, councils: Set[str], seconds: float | None) -> list[DevicePass]:
    """Ask until there is a pass for one of the councils. A broken connection, as after sleep, does not end the wait."""
    deadline = time.monotonic() + (math.inf if seconds is None else seconds)
    told = ""
    while True:
        status = f"Open {origin} on your phone, and confirm the new computer there."
        try:
            texts = ask_hall(origin, "/passes", sign_challenge(origin, keys.device_seed), list[str])
        except Refused as refused:
            if refused.rule == "stranger":
                message = (
                    "The council is not waiting for this computer any more. To ask again, type this command again."
                )
                raise Refused("pass-device", message) from refused
            if refused.rule != "hall-away":
                raise
            texts = []
            status = str(refused)
        # Each pass makes this computer sign and dial, so a server gets only one for each council.
        by_council = {format_operation_id(one.council): one for one in map(DevicePass.parse, texts)}
        if passes := [one for council, one in by_council.items() if council in councils]:
            return passes
        if time.monotonic() >= deadline:
            raise Refused("time", f"Stopped waiting. {status} Then type this command again.")
        if status != told:
            print_notes([status, HOW_TO_STOP])
            told = status
        time.sleep(max(0, min(_POLL_SECONDS, deadline - time.monotonic())))


def sign_challenge(origin: str, seed: bytes) -> dict[str, Any]:
    """Prove a key to the server. The signature covers its address, so it cannot use the proof at another server."""
    challenge = ask_hall(origin, "/challenge", {}, _Challenge).challenge
    signature = sign(seed, SESSION_DOMAIN, encode([origin, bytes.fromhex(challenge)]))
    return {"key": format_did_key(derive_public_key(seed)), "challenge": challenge, "signature": signature.hex()}


def ask_hall(origin: str, path: str, body: dict[str, Any], reply_type: type[_T]) -> _T:
    """Return the server's answer. Raise `Refused` if it has another type, or with a refusal that is safe to print."""
    try:
        return msgspec.convert(post_to_hall(origin, path, body), reply_type)
    except msgspec.ValidationError as error:
        raise Refused("hall-address", f"{origin} does not respond like a hall. Check the address.") from error
    except Refused as refused:
        raise Refused(clean_text(refused.rule), clean_text(str(refused))) from refused
