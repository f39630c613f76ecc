"""`moot council tellers`: show the computers that count votes, and replace lost ones with the members' signatures."""

import click
from msgspec import structs

from folkmoot.cli.actions.bundle_files import save_offline_copy
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.actions.tellers.teller_alarm import format_exchange_advice
from folkmoot.cli.actions.tellers.teller_changes import choose_tellers, prepared_option
from folkmoot.cli.actions.wait_for_effect import wait_until
from folkmoot.cli.terminal.common_options import in_council, may_be_off_option, signs_in_council
from folkmoot.cli.terminal.context import (
    CommandContext,
    details_option,
    json_option,
    pass_command_context,
    signing_options,
)
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, print_notes, short_id
from folkmoot.cli.terminal.selection import (
    council_argument,
    council_option,
    pick_council,
    pick_operation,
    wait_for_options,
    wait_options,
)
from folkmoot.client.federation_margins import fetch_federation_margins
from folkmoot.client.teller_replacements import (
    draft_replacement,
    fetch_replacement,
    follow_replacement,
    submit_replacement,
)
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.readers import describe_teller_access
from folkmoot.views.messages.tellers.tellers import (
    describe_lost_votes,
    describe_teller,
    describe_teller_count,
    describe_teller_quorum,
    describe_unreachable_tellers,
)
from folkmoot.views.schemas import CouncilAnswer, ReplacementAnswer
from folkmoot_protocol.ids import format_node_key


@click.group(
    "tellers",
    invoke_without_command=True,
    short_help="Show or replace the tellers: the computers that count the votes.",
)
@wait_for_options("members have proposed new counting computers")
@details_option
@in_council
@click.pass_context
def tellers(
    ctx: click.Context, caller: CommandContext, wait_for: int | None, seconds: float | None, details: bool
) -> None:
    """Show the council's counting computers (tellers), and any proposals to replace them.

    There are two ways to replace the counting computers:

    \b
    - If they still work, use `moot motion tellers`.
    - If they are gone, or ignore you, use `moot council tellers replace`.
      This way needs the agreement of two thirds of all members.

    JSON:
        tellers: A list of TellerAnswer objects.
        replacements: A list of ReplacementAnswer objects.
    """
    if ctx.invoked_subcommand is not None:
        return

    client = connect_to_node(caller)
    path = f"/v1/councils/{pick_council(client, caller.council).council}"
    answer = client.get(path, CouncilAnswer, digest="false")

    def poll() -> list[ReplacementAnswer] | None:
        offers = client.get(f"{path}/replacements", list[ReplacementAnswer])
        return offers if sum(offer.state == "open" for offer in offers) >= (wait_for or 0) else None

    offers = wait_until(client, answer.council, poll, seconds, f"fewer than {wait_for} offers are open")
    if caller.as_json:
        print_json({"tellers": answer.tellers, "replacements": offers})
        return
    for teller in answer.tellers:
        print_lines(clean_text(describe_teller(teller, only=len(answer.tellers) == 1)))
        if details:
            print_lines([f"  key {teller.key}", f"  node {teller.peer}"])
    if details:
        print_lines(f"The council's seal, for checking its proofs: {answer.seal}")
    if (text := describe_teller_quorum(answer.profile)) is not None:
        print_lines(text)
    print_lines(format_exchange_advice(client, answer.council, f" -c {council_argument(client, answer.council)}"))
    for offer in offers:
        _print_offer(offer, details)


def _print_offer(offer: ReplacementAnswer, details: bool) -> None:
    label = f"{short_id(offer.offer)} by {clean_text(offer.by.name)}"
    if offer.state != "open":
        print_lines(f"{offer.state.capitalize()}: {label}")
        return
    print_lines(f"Offered: {label}. It has {offer.signed} of the {offer.needed} signatures needed.")
    print_lines([f"  {clean_text(warning)}" for warning in offer.key_warnings])
    if details:
        print_lines(f"  {', '.join(offer.tellers)}")
    if offer.lost:
        _print_loss(offer)
    elif offer.signed >= offer.needed:
        print_lines(f"  That is enough. To put it into effect here: moot council tellers sign {short_id(offer.offer)}")


@tellers.command("replace", short_help="Propose new counting computers if the old ones are gone, or ignore you.")
@click.argument("offers", nargs=-1, metavar="OFFER...")
@click.option(
    "--same",
    is_flag=True,
    help="Appoint the present counting computers again. This cancels all open votes, and all results that have not taken effect.",
)
@prepared_option
@may_be_off_option
@signs_in_council
def replace(
    caller: CommandContext, offers: tuple[str, ...], same: bool, prepared: bool, may_be_off: int | None
) -> None:
    """Propose new counting computers if the old ones are gone, or ignore you.

    All open votes are lost, and the council's history may split into conflicting versions. So first check with the
    other members that the old computers are really gone, or that they ignore `moot motion tellers`. Then follow these
    steps:

    \b
    1. On each computer that should count, type `moot node teller COUNCIL-ID`.
       That command prints a block of text called the OFFER.
    2. Type `moot council tellers replace`, followed by all the offers.
       This proposes the replacement, and records that you agree to it.
    3. Ask the other members to type `moot council tellers sign` if they agree.

    JSON: the ReplacementAnswer.
    """
    if same == bool(offers or prepared) or (same and may_be_off is not None):
        raise click.UsageError("Give either the offers of the new counting computers, or only --same or --prepared.")
    if same:
        signer = unlock_signer(caller)
        profile = signer.client.get(signer.path, CouncilAnswer, digest="false").profile
        keys = []
    else:
        signer, _, change = choose_tellers(caller, offers, may_be_off, prepared=prepared)
        profile = change.profile
        keys = change.tellers
    reply = draft_replacement(signer, profile, keys)
    _show_replacement(signer, reply.record, [format_node_key(one.node) for one in keys])
    print_notes(map(clean_text, reply.key_warnings))
    offer = reply.offer or signer.sign("replacement.offer", record=reply.record)
    end_dry_run("sign your agreement to this offer")
    _add_signature(signer, offer)
    answer = _apply_if_agreed(signer, offer, follow=False)
    _report_outcome(answer, caller.as_json)


@tellers.command("sign", short_help="Agree to a proposal to replace lost counting computers.")
@click.argument("offer", metavar="ID")
@click.option(
    "--follow",
    is_flag=True,
    help="If enough members have signed, give up what the old counting computers have signed since the proposal.",
)
@council_option
@wait_options("the new counting computers have taken over")
@signing_options
@json_option
@pass_command_context
def sign(caller: CommandContext, offer: str, follow: bool, wait: bool, seconds: float | None) -> None:
    """Agree to a proposal to replace lost counting computers.

    The new counting computers take over once two thirds of all members have agreed. If the old ones have gone on
    working since the proposal, the command shows what would be lost.
    Each computer then changes over only with --follow.

    Arguments:
        ID: The id of the proposal. `moot council tellers` shows this id after the word "Offered".

    JSON: the ReplacementAnswer.
    """

    signer = unlock_signer(caller, about=offer)
    picked = pick_operation(signer.client, offer, signer.council.council, ("replacement.offer",))
    answer = fetch_replacement(signer, picked.id)
    if answer.state == "open":
        _show_replacement(signer, answer.record, answer.tellers)
        print_notes(map(clean_text, answer.key_warnings))
        if signer.asks and answer.lost and follow:
            _print_loss(answer)
    _add_signature(signer, picked.id)
    answer = _apply_if_agreed(signer, picked.id, follow=follow)
    if wait and answer.state == "open":
        answer = _wait_and_apply(signer, picked.id, seconds, follow=follow)
    _report_outcome(answer, caller.as_json)


def _show_replacement(signer: Signer, record: bytes, nodes: list[str]) -> None:
    """Say what the signer agrees to. Scripts get the warnings too.

    nodes: those of the new tellers, or empty if the present ones are appointed again.
    """
    from folkmoot.cli.actions.ballots.ballot_selection import list_running_ballots
    from folkmoot_protocol.codec import decode
    from folkmoot_protocol.log.operation import MAX_PARTS

    council = signer.client.get(signer.path, CouncilAnswer, digest="false")
    titles = [ballot.title for ballot in list_running_ballots(signer.client, council.council) if ballot.is_undecided]
    notes = [describe_teller_count(len(council.tellers), len(nodes or council.tellers)), describe_lost_votes(titles)]
    if nodes and describe_unreachable_tellers(council) is None:
        notes.append(
            "Enough counting computers can be reached. Unless they ignore you, use 'moot motion tellers', which ends no vote."
        )
    notes += [one.if_replaced for one in fetch_federation_margins(signer.client, council.council) if one.if_replaced]
    notes.append(describe_teller_access(TERMINAL_LANGUAGE))
    print_notes(map(clean_text, notes))
    (entry,) = decode(record, MAX_PARTS)["effects"]
    signer.show_effects([{field: entry[field] for field in ("kind", "profile", "tellers", "replaces")}])


def _add_signature(signer: Signer, offer: str) -> None:
    """Sign an open offer, unless the member has signed it already, or it only remains to be followed."""
    from folkmoot_protocol.keys import REPLACEMENT_DOMAIN

    answer = fetch_replacement(signer, offer)
    has_signed = any(one.member.membership == signer.me.membership for one in answer.signatures)
    can_be_followed = answer.lost and answer.signed >= answer.needed
    if answer.state != "open" or has_signed or can_be_followed:
        return
    if answer.key_refusal is not None:
        raise Refused("teller-key-false", clean_text(answer.key_refusal))
    signer.confirm()
    signature = signer.sign_proof(signer.device_key, REPLACEMENT_DOMAIN, bytes.fromhex(answer.digest))
    signer.sign("replacement.sign", offer=offer, signature=signature)


def _apply_if_agreed(signer: Signer, offer: str, *, follow: bool) -> ReplacementAnswer:
    """Put an offer into effect if it has enough signatures, and return its state afterwards.

    follow: whether to do so even if that loses what the old tellers have signed since the offer.
    """
    answer = fetch_replacement(signer, offer)
    if answer.state != "open" or answer.signed < answer.needed:
        return answer
    if answer.lost and not follow:
        return answer
    end_dry_run("put the new counting computers in place")
    signer.confirm()
    if answer.lost:
        follow_replacement(signer, answer)
        # The offer itself may be among the operations that were given up, so it cannot be fetched again.
        return structs.replace(answer, state="effective")
    operation = submit_replacement(signer, answer)
    save_offline_copy(signer.client, signer.council.council, operation)
    return fetch_replacement(signer, offer)


def _wait_and_apply(signer: Signer, offer: str, seconds: float | None, *, follow: bool) -> ReplacementAnswer:
    """Repeat `_apply_if_agreed` until the offer has enough signatures, or is no longer open."""

    def try_to_apply() -> ReplacementAnswer | None:
        answer = _apply_if_agreed(signer, offer, follow=follow)
        lacks_signatures = answer.state == "open" and answer.signed < answer.needed
        return None if lacks_signatures else answer

    timeout_reason = "fewer than two thirds of the members have signed"
    return wait_until(signer.client, signer.council.council, try_to_apply, seconds, timeout_reason)


def _report_outcome(answer: ReplacementAnswer, as_json: bool) -> None:
    if as_json:
        print_json(answer)
    elif answer.state == "effective":
        print_lines("Decided: the new counting computers have taken over.")
        if answer.lost:
            print_lines("Ask the other members to type the same command on their computers.")
    elif answer.state == "lapsed":
        raise Refused(
            "replacement-lapsed",
            "The council has decided other things since then, or the offer is too old, so it can no longer take effect. To make a new one, name every computer that should count: moot council tellers replace OFFER",
        )
    elif answer.lost:
        print_lines(f"The offer has {answer.signed} of the {answer.needed} signatures needed.")
        _print_loss(answer)
    else:
        print_lines(
            f"The offer has {answer.signed} of the {answer.needed} signatures needed. To sign it: moot council tellers sign {answer.offer}"
        )


def _print_loss(offer: ReplacementAnswer) -> None:
    """Say what following an overtaken offer would undo, and what to do next."""
    print_lines("  The old counting computers have gone on working since. This would be lost:")
    for words in dict.fromkeys(effect.words for epoch in offer.lost for effect in epoch.effects):
        print_lines(f"    {clean_text(words)}")
    for name, number in offer.said.items():
        print_lines(f"    {pluralize(number, 'entry', 'entries')} by {clean_text(name)}")
    print_lines(
        "  If they were only off, change them without any loss: moot motion tellers" + " OFFER" * len(offer.tellers)
    )
    command = f"moot council tellers sign {short_id(offer.offer)}"
    if offer.signed >= offer.needed:
        print_lines(f"  Otherwise type on each computer: {command} --follow")
    else:
        print_lines(f"  Otherwise sign, even if you did before they went on: {command}")
