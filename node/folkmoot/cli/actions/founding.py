"""Found a council: build its charter from the options, sign the founding operation, and set up the first node."""

import secrets
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from folkmoot.cli.actions.duplicates import confirm_second_council
from folkmoot.cli.actions.first_run import connect_or_start_node, prepare_first_run, prepare_founders
from folkmoot.cli.actions.motions.charter import explain_charter_errors, parse_threshold
from folkmoot.cli.actions.signing import unlock_keys
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run
from folkmoot.cli.terminal.formatting import pluralize, print_lines
from folkmoot.cli.terminal.text_options import read_pasted_text
from folkmoot.client import Client
from folkmoot.client.enrolment import (
    build_founding,
    build_teller,
    check_founder_count,
    get_node_proofs,
    submit_founding,
)
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilAnswer

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets
    from folkmoot_protocol.council.charter import Charter
    from folkmoot_protocol.council.operations.kinds import TellerKeys


def build_charter(
    template: str,
    name: str,
    purpose: str,
    smallest: int | None,
    largest: int | None,
    reason: str | None,
    visibility: str | None,
    thresholds: Sequence[str],
    profile: str,
    terms: Mapping[str, Mapping[str, Any]],
    rules: str | None = None,
) -> "Charter":
    """Build a new council's charter (its rules) from a template and the command-line options that override it.

    Raise `Malformed` if it is not valid.

    smallest, largest, reason: the minimum and maximum number of members, and the reason for an unusual size.
    thresholds: the share of members that has to agree to each kind of decision, as typed.
    profile: the name of the rule that sets how many tellers there are, and how many may be offline.
    terms: further sections of the charter that options set, as `{section: {field: value}}`.
    rules: the version of the protocol's rules, by default the newest for the template.
    """
    from folkmoot.client.charters import build_new_charter

    changes = {
        **terms,
        "tellers": profile,
        "rules": rules,
        "size": {"min": smallest, "max": largest, "reason": reason},
        "visibility": visibility,
        "thresholds": dict(parse_threshold(text) for text in thresholds),
    }
    with explain_charter_errors():
        return build_new_charter(template, name, purpose, changes)


def summarize_council(answer: "CouncilAnswer") -> dict[str, Any]:
    """Return what `--json` prints about a council that was just founded.

    The keys are `council` (its id), `name`, `members` (their number), `smallest` (how many it needs before it can
    decide) and `forming` (whether it is still waiting for them).
    """
    return {name: getattr(answer, name) for name in ("council", "name", "forming", "smallest", "members")}


def mention_sole_teller(council: CouncilAnswer) -> None:
    """Say how to add tellers, if this computer is the council's only one."""
    if len(council.tellers) == 1 and council.tellers[0].here:
        print_lines("This computer alone counts the votes. To add others: moot help motion tellers")


def found_council(
    caller: CommandContext,
    *,
    template: str,
    name: str,
    purpose: str,
    smallest: int | None,
    largest: int | None,
    reason: str | None,
    visibility: str | None,
    thresholds: Sequence[str],
    terms: Mapping[str, Mapping[str, Any]],
    nonce: str | None,
    tellers: Sequence[str],
    as_name: str | None,
    no_node: bool,
    rules: str | None = None,
    people: Sequence[str] = (),
    may_be_off: int | None = None,
    review: "Callable[[Charter], None]",
) -> "FoundedCouncil":
    """Found a council on this computer's node, with the options of `moot council found`.

    Each keyword argument is the value of the matching option.

    people: the names of the founding members at this computer, or empty if there is only the founder.
    review: as for `found_with_charter`.
    """

    def charter(profile: str) -> "Charter":
        return build_charter(
            template, name, purpose, smallest, largest, reason, visibility, thresholds, profile, terms, rules
        )

    return found_with_charter(
        caller,
        charter,
        nonce=nonce,
        tellers=tellers,
        as_name=as_name,
        no_node=no_node,
        people=people,
        may_be_off=may_be_off,
        review=review,
    )


class FoundedCouncil(NamedTuple):
    """A council that was just founded: the node's client, the council's id, and the founder's name and keys."""

    client: Client
    council: str
    name: str
    secrets: "Secrets"
    people: list[CommandContext]
    """The founding members at this computer; the founder first."""


def found_with_charter(
    caller: CommandContext,
    charter_for: "Callable[[str], Charter]",
    *,
    nonce: str | None,
    tellers: Sequence[str],
    as_name: str | None,
    no_node: bool,
    people: Sequence[str] = (),
    may_be_off: int | None = None,
    review: "Callable[[Charter], None]",
    replaces: str | None = None,
) -> FoundedCouncil:
    """Found a council with the charter that `charter_for` returns.

    charter_for: called with the name of a teller profile, which sets how many tellers there are.
    nonce: identifies the new council in the offers in `tellers`.
    tellers: offers of other nodes to run a teller.
    as_name: the founder's name in the council.
    no_node: whether to leave out this computer's node.
    people: the founding members at this computer, if there are others.
    may_be_off: how many tellers may be offline.
    review: called with the charter before anything is created, to warn of it or refuse it.
    replaces: the id of the council that this one founds again, if any.
    """
    from folkmoot.cli.actions.dry_run_signing import plan_operation

    context = _parse_or_create_nonce(nonce, tellers)
    offers = _parse_teller_offers(tellers, context)
    charter = charter_for(choose_teller_profile(len(offers) or 1, may_be_off))
    review(charter)
    # Ask before any passphrase or new key. A new home has no councils, and its node starts after the keys exist.
    if caller.config().database_path.exists():
        confirm_second_council(lambda: connect_or_start_node(caller.config()), charter.name, replaces)
    founders = prepare_founders(caller, people) if people else [prepare_first_run(caller)]
    check_founder_count(charter, len(founders))
    client = connect_or_start_node(caller.config())
    proofs = get_node_proofs(client, context)
    key_name, keys = unlock_keys(founders[0])
    offers = offers or [build_teller(proofs)]
    node = None if no_node else proofs
    body, contents = build_founding(keys, as_name or key_name, charter, context, offers, node)
    if is_dry_run():
        plan_operation(client, None, charter.name, f"{as_name or key_name}, founder", "council.found", body, contents)
        end_dry_run(f"let in {', '.join(str(one.name) for one in founders[1:])}" if founders[1:] else None)
    council = submit_founding(client, keys, body, contents)
    return FoundedCouncil(client, council, key_name, keys, founders)


def choose_teller_profile(count: int, may_be_off: int | None = None, before: str | None = None) -> str:
    """Return the name of the profile that sets how many tellers there are, and how many of them may be offline.

    If `may_be_off` is None, keep the profile `before` if it has `count` tellers. Otherwise choose the one that
    tolerates the fewest offline tellers, which is the safest against dishonest ones.
    """
    from folkmoot_protocol.council.charter import TELLER_PROFILES

    if may_be_off is None and before is not None and TELLER_PROFILES[before].n == count:
        return before
    profiles = {profile.n - profile.q: key for key, profile in TELLER_PROFILES.items() if profile.n == count}
    if not profiles:
        counts = sorted({profile.n for profile in TELLER_PROFILES.values()})
        raise Refused(
            "tellers",
            f"A council cannot have {pluralize(count, 'counting computer')}. Possible numbers are: {', '.join(map(str, counts))}.",
        )
    if may_be_off is None:
        return profiles[min(profiles)]
    if may_be_off not in profiles:
        allowed = " or ".join(map(str, sorted(profiles)))
        raise Refused(
            "tellers-off", f"With {pluralize(count, 'counting computer')}, {allowed} may be off, not {may_be_off}."
        )
    return profiles[may_be_off]


def _parse_or_create_nonce(nonce: str | None, tellers: Sequence[str]) -> bytes:
    if nonce is None:
        if tellers:
            raise Refused(
                "nonce",
                "The counting computers made their offers for a text from 'moot council nonce'. Enter the same text with --nonce.",
            )
        return secrets.token_bytes(32)
    try:
        context = bytes.fromhex(nonce)
    except ValueError:
        context = b""
    if len(context) != 32:
        raise Refused("nonce", "A nonce has 64 hex digits. To get a new one: moot council nonce")
    return context


def _parse_teller_offers(texts: Sequence[str], context: bytes) -> "list[TellerKeys]":
    from folkmoot.engine.serialization.key_offers import TellerOffer

    keys = []
    for text in texts:
        offer = TellerOffer.parse(read_pasted_text(text))
        if offer.context != context:
            raise Refused(
                "teller-context",
                "One of the offers was made for another nonce. On that computer, type 'moot node teller NONCE' with this nonce.",
            )
        keys.append(offer.teller)
    return keys
