"""`moot motion`: propose a decision to the council, and see what others have proposed."""

import unicodedata
from typing import Any

import click

from folkmoot.cli.actions.discussion.proposals import check_not_reserved
from folkmoot.cli.actions.federation.matters import pick_matter
from folkmoot.cli.actions.federation.reviews import resolve_reviewer
from folkmoot.cli.actions.motions.charter import (
    ballot_terms_options,
    build_changed_charter,
    class_options,
    parse_charter_terms,
    size_and_threshold_options,
)
from folkmoot.cli.actions.motions.charter_prices import (
    add_voters_terms,
    check_voters_decide,
    fetch_effect_warnings,
    voters_decide_option,
)
from folkmoot.cli.actions.motions.committees import get_upcoming_state
from folkmoot.cli.actions.motions.motions import propose_or_assent, show_earlier_decision, withdraw_from_motion
from folkmoot.cli.actions.motions.sole_decisions import moves_or_decides_alone
from folkmoot.cli.actions.motions.text_assents import choose_version, present_version, version_options
from folkmoot.cli.actions.output import get_member_reader, show_motion
from folkmoot.cli.actions.rule_versions import (
    check_rules_support,
    rules_option,
    secret_votes_option,
    warn_of_dropped_ballots,
    with_secret_votes,
)
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.single_points import show_single_points
from folkmoot.cli.actions.tellers.teller_changes import choose_tellers, prepared_option
from folkmoot.cli.actions.wait_for_effect import wait_for_motion, wait_until
from folkmoot.cli.terminal.common_options import (
    in_council,
    may_be_off_option,
    moves_in_council,
    reason_option,
    signs_in_council,
)
from folkmoot.cli.terminal.context import CommandContext, details_option, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import (
    clean_text,
    one_line,
    print_columns,
    print_json,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.selection import (
    PROPOSAL_KINDS,
    council_option,
    pick_council,
    pick_member,
    pick_operation,
    wait_for_options,
    wait_options,
)
from folkmoot.cli.terminal.text_options import matter_option, read_pasted_text
from folkmoot.client.motions import build_adoption
from folkmoot.errors import Refused
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.motions.motion_status import format_tally
from folkmoot.views.messages.tellers.tellers import REPLACE_TELLERS_COMMAND, describe_teller_quorum, needs_all_tellers
from folkmoot.views.schemas import CharterAnswer, MemberAnswer, MotionAnswer, OperationAnswer, ProposalAnswer
from folkmoot.views.schemas.ways import WaysAsked
from folkmoot_protocol.ids import (
    format_did_key,
    format_node_key,
    format_operation_id,
    parse_did_key,
    parse_operation_id,
)
from folkmoot_protocol.ids import parse_operation_id as parse_operation


@click.group("motion", short_help="Ask the council to do something, such as change its rules.")
def command() -> None:
    """Ask the council to do something, such as change its rules or choose a treasurer.

    A motion is a proposed decision. When you make a motion, you also agree to it. To agree, the other members type
    `moot assent`. The decision takes effect once enough members have agreed.

    Some decisions have commands of their own:

    \b
      moot admit          Let a person join.
      moot remove         Remove a member.
      moot assent TITLE   Adopt a text that someone has proposed.
    """


@command.command("list")
@click.option("--all", "everything", is_flag=True, help="Also show motions that are no longer open.")
@wait_for_options("motions are listed")
@in_council
def list_(caller: CommandContext, everything: bool, wait_for: int | None, seconds: float | None) -> None:
    """List the motions that are open, or wait for the communes.

    JSON:
        motions: A list of MotionAnswer objects.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)

    def poll() -> list[MotionAnswer] | None:
        motions = client.get(f"/v1/councils/{line.council}/motions", list[MotionAnswer])
        listed = [motion for motion in motions if everything or motion.state in ("open", "waiting")]
        count = sum(everything or motion.state == "open" for motion in listed)
        return listed if count >= (wait_for or 0) else None

    motions = wait_until(client, line.council, poll, seconds, f"there are fewer than {wait_for} motions")
    if caller.as_json:
        return print_json({"motions": motions})
    if not motions:
        print_lines("There are no motions." if everything else "There are no open motions.")
    print_columns(
        [
            [
                short_id(motion.motion),
                _format_progress(motion),
                clean_text(", ".join(dict.fromkeys([motion.mover.name, *(twin.mover.name for twin in motion.twins)]))),
                one_line(motion.words),
            ]
            for motion in motions
        ],
        ("id", "agreed", "author", "motion"),
    )


def _format_progress(motion: MotionAnswer) -> str:
    if motion.state == "open":
        return format_tally(motion, after=" needed")
    return "led" if motion.is_lead else motion.state


@command.command("show", short_help="Show a motion, and who has agreed to it.")
@click.argument("motion")
@council_option
@wait_options("the motion is decided, or ends without a decision")
@details_option
@json_option
@pass_command_context
def show(caller: CommandContext, motion: str, wait: bool, seconds: float | None, details: bool) -> None:
    """Show the details of a motion, including who has agreed to it.

    Arguments:
        MOTION: The first characters of the motion's id, which `moot motion list` shows.

    JSON: the MotionAnswer.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    picked = pick_operation(client, motion, line.council, ("motion.move",))
    path = f"/v1/councils/{line.council}"
    answer = (
        wait_for_motion(client, path, picked.id, seconds)
        if wait
        else client.get(f"{path}/motions/{picked.id}", MotionAnswer)
    )
    return (
        print_json(answer) if caller.as_json else show_motion(answer, get_member_reader(caller, client, path), details)
    )


@command.command("charter", short_help="Propose changing the council's rules (its charter).")
@click.option("--name", help="A new name for the council.")
@click.option("--purpose", help="A new purpose for the council, in one sentence.")
@size_and_threshold_options("--size-reason")
@click.option(
    "--motion-epochs",
    type=click.IntRange(min=1),
    metavar="N",
    help="A motion expires if it is still undecided after the council has made N other decisions.",
)
@voters_decide_option
@ballot_terms_options
@rules_option(
    "Switch to a newer version of the Folkmoot protocol. The newest is folkmoot/10. Before you sign in a terminal, you are shown what it gives and what it costs."
)
@secret_votes_option
@class_options
@click.option("--no-classes", is_flag=True, help="Stop dividing the members into classes.")
@moves_or_decides_alone
def charter(caller: CommandContext, /, **params: Any) -> None:
    """Propose changing the council's rules (its charter).

    Add an option for each rule that you want to change. All other rules stay as they are. For example, to require
    voting to stay open for at least three days:

    \b
      moot motion charter --notice 3d

    Details:

    Use --class to divide the members into classes, such as workers and customers. A yes-or-no vote then has to pass
    within each class, as well as overall. If you also use --share, each class gets a fixed share of the voting power,
    and only the overall result matters.

    Main options: --name, --purpose, --max, --threshold, --voters-decide, --quorum, --notice, --discussion, --reason.

    JSON: the MotionAnswer.
    """
    from folkmoot.formats.parsing.member_classes import parse_classes
    from folkmoot_protocol.council.charter import parse_charter
    from folkmoot_protocol.council.operations.kinds import CharterChange
    from folkmoot_protocol.council.rules import with_version

    terms = parse_charter_terms(params)
    if params["voters_decide"]:
        add_voters_terms(terms, params)
    signer = unlock_signer(caller)
    terms = resolve_reviewer(signer.client, terms, signer.council.council)
    answer = signer.client.get(f"{signer.path}/charter", CharterAnswer)
    old = parse_charter(answer.coming or answer.charter)
    if params["no_classes"] and params["classes"]:
        raise click.UsageError("Use either --class or --no-classes, not both.")
    classes = parse_classes(
        params["classes"],
        params["shares"],
        lambda who: pick_member(signer.client, signer.council.council, who).membership,
    )
    if classes is not None or params["no_classes"]:
        terms["ballots"] = {**terms["ballots"], "classes": classes}
    old_rules = old.data()["rules"]
    version = old_rules if params["rules"] is None else with_version(old_rules, params["rules"])
    rules = with_secret_votes(version, params["secret_votes"])
    if rules != old_rules and (warning := check_rules_support(signer, rules)):
        print_notes(warning)
    warn_of_dropped_ballots(signer, old_rules, rules)
    new = build_changed_charter(
        old.data(),
        rules=rules,
        name=params["name"],
        purpose=params["purpose"],
        smallest=params["smallest"],
        largest=params["largest"],
        size_reason=params["size_reason"],
        visibility=params["visibility"],
        thresholds=params["thresholds"],
        motion_epochs=params["motion_epochs"],
        terms=terms,
    )
    if params["voters_decide"]:
        check_voters_decide(new)
    if new == old:
        common_options = ("reason", "wait", "seconds")
        if params["secret_votes"] is False or any(
            value for name, value in params.items() if name not in common_options
        ):
            raise Refused("charter-same", "This is already in the charter, so there is nothing to change.")
        raise click.UsageError("Say what to change, with at least one option. To see them: moot help motion charter")
    print_notes(fetch_effect_warnings(signer, CharterChange(new.data(), old.digest()).data()))
    profile = old.tellers if params["secret_votes"] else None
    next_step = (
        ""
        if profile is None or not needs_all_tellers(profile)
        else f"{describe_teller_quorum(profile)} For secret votes, it is better if counting still works when one computer is off: {REPLACE_TELLERS_COMMAND}"
    )
    propose_or_assent(signer, CharterChange(new.data(), old.digest()), (), params, next_step)


@command.command("tellers", short_help="Propose changing which computers count the council's votes.")
@click.argument("offers", nargs=-1, metavar="OFFER...")
@prepared_option
@may_be_off_option
@moves_or_decides_alone
def tellers(
    caller: CommandContext, /, offers: tuple[str, ...], may_be_off: int | None, prepared: bool, **params: Any
) -> None:
    """Propose changing which computers count the council's votes.

    The computers that you propose replace all the present counting computers (tellers). To keep a present counting
    computer, propose it again along with the new ones, or use --prepared.

    \b
    1. On each computer that should count, type `moot node teller COUNCIL-ID`.
    2. Type `moot motion tellers`, followed by the offers that they printed.
    3. Ask the other members to agree.

    For how many computers to choose, see docs/guides/counting-computers.md.

    Arguments:
        OFFER: A block of text that identifies a proposed computer. To get it, type `moot node teller COUNCIL-ID` on
            that computer. Enter one offer for each computer.

    JSON: the MotionAnswer.
    """
    from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES

    signer, council, effect = choose_tellers(caller, offers, may_be_off, prepared=prepared)
    profile = effect.profile
    keys = effect.tellers
    is_same = {format_did_key(teller.key) for teller in keys} == {teller.key for teller in council.tellers}
    if is_same and profile == council.profile:
        return show_earlier_decision(signer, effect, params, "These are already the council's counting computers.")
    if not caller.as_json:
        change = WaysAsked([format_node_key(teller.node) for teller in keys], TELLER_PROFILES[profile].q)
        show_single_points(signer.client, council.council, change)
    return propose_or_assent(signer, effect, (), params, describe_teller_quorum(profile) or "")


@command.command("rekey")
@click.argument("offer", required=False)
@click.option(
    "--to",
    "new_name",
    metavar="NAME",
    help="Replace your own key with the key NAME on this computer. The command asks for the new key's passphrase first.",
)
@click.option("--keep-node", is_flag=True, help="With --to: keep sending the council's data to your other computers.")
@moves_or_decides_alone
def rekey(caller: CommandContext, /, offer: str | None, new_name: str | None, keep_node: bool, **params: Any) -> None:
    """Propose replacing a member's secret key.

    To replace your own key, because someone else may know your recovery words:

    \b
    1. Type `moot key new NAME`, with a new name.
    2. Type `moot key export NAME`, and write down the words.
    3. Type `moot motion rekey --to NAME`, and ask the others to agree.
    4. Add your phone again. See `moot device add --help`.
    5. Type `moot node enrol --as NAME` to confirm that this computer is yours.

    When the new key first signs something, it removes the nodes of your other computers. Those that have ever counted
    votes, or that another member lists, stay.

    If another member has lost their key:

    \b
    1. The member creates a new key, and types `moot device offer` on their new
       computer. That command prints the OFFER, which the member sends to you.
    2. Make sure that the offer really comes from this member.
    3. Type `moot motion rekey OFFER`, and wait until enough members have agreed.
    4. Type `moot device pass OFFER`, and send its output to the member.
       With this text, the new computer can copy the council's data.

    Once the others agree, the old key no longer works in this council. The member has to vote again in any votes that
    are in progress, and agree again to any undecided motions. A delegate has to be chosen again.

    JSON: the MotionAnswer.
    """
    from folkmoot.cli.actions.members.lost_nodes import warn_of_locked_out_computers
    from folkmoot.cli.actions.members.own_new_key import propose_own_key
    from folkmoot.engine.serialization.key_offers import DeviceOffer
    from folkmoot_protocol.council.operations.kinds import Rekey

    if new_name is not None and offer is None:
        propose_own_key(caller, new_name, params, keep_node=keep_node)
        return
    if keep_node:
        raise click.UsageError("--keep-node needs --to NAME. Another member adds it to: moot join PASS")
    if new_name is not None or offer is None:
        raise click.UsageError("Enter either another member's OFFER, or --to NAME for your own new key.")
    parsed = DeviceOffer.parse(read_pasted_text(offer))
    signer = unlock_signer(caller)
    roll = signer.client.get(f"{signer.path}/roll", list[MemberAnswer])
    membership = format_operation_id(parsed.membership)
    member = next((member for member in roll if member.membership == membership), None)
    if member is None:
        raise Refused(
            "unknown-member", "This offer is not from a member of this council. To see the members: moot council roll"
        )
    if parse_did_key(member.person) == parsed.person:
        raise Refused(
            "rekey-same",
            "This member still has the same key, and only needs to add the new device: moot device enrol OFFER",
        )
    effect = Rekey(
        membership=parsed.membership,
        person=parsed.person,
        device=parsed.device,
        grant=parsed.grant,
        possession=parsed.possession,
        replaces=parse_did_key(member.person),
    )
    warn_of_locked_out_computers(signer, member.person, has_new_keys=True)
    propose_or_assent(signer, effect, (), params)


@command.command("adopt")
@click.argument("proposal")
@version_options
@matter_option
@reason_option
@moves_in_council
def adopt(caller: CommandContext, /, proposal: str, **params: Any) -> None:
    """Ask the council to adopt a text that has already been proposed.

    If another member has already made a motion to adopt the text, the command records that you agree. You can always
    use `moot assent PROPOSAL` instead of this command. Both choose and show the text in the same way.

    Arguments:
        PROPOSAL: The title of the proposal, or the first characters of its id. To choose a particular version, enter
            the first characters of that version's id.

    JSON: the MotionAnswer.
    """

    signer = unlock_signer(caller, about=proposal)
    picked = pick_operation(signer.client, proposal, signer.council.council, PROPOSAL_KINDS, prefer_open=True)
    answer = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer)
    chosen = choose_version(signer, answer, picked, proposal, params["version"], params["yes"])
    version = chosen.version
    matter = None if params["matter"] is None else pick_matter(signer, params["matter"])
    check_not_reserved(answer)
    effect = build_adoption(answer, version.version, matter)
    adopted = answer.adopted
    if adopted is not None and adopted.version == version.version and (adopted.matter or "") == effect.matter:
        return show_earlier_decision(signer, effect, params, "The council has already adopted this.")
    present_version(signer, answer, chosen, signs=True)
    signer.show_summary({"Matter": effect.matter} if effect.matter else {})
    return propose_or_assent(signer, effect, (answer.proposal, version.version), params)


@command.command("erase", short_help="Propose deleting something that another member wrote.")
@click.argument("operation", metavar="ITEM")
@click.argument("attachment", type=click.IntRange(min=0), required=False)
@reason_option
@moves_in_council
def erase(caller: CommandContext, /, operation: str, attachment: int | None, **params: Any) -> None:
    """Propose deleting something that another member wrote or attached.

    To delete something that you wrote yourself, use `moot erase`.

    Arguments:
        ITEM: What to delete. For a proposal, enter its title. For anything else, such as a comment, enter the first
            characters of the id that `moot show` prints beside it.
        ATTACHMENT: The number of an attached file, if you want to delete only that file. To see the numbers, type `moot
            show ITEM --raw`.

    JSON: the MotionAnswer.
    """
    from folkmoot.plugins.own_kinds import is_own_kind
    from folkmoot_protocol.council.operations.kinds import Erase

    signer = unlock_signer(caller, about=operation)
    picked = pick_operation(signer.client, operation, signer.council.council)
    answer = signer.client.get(f"{signer.path}/operations/{picked.id}", OperationAnswer)
    states = {content.index: content.state for content in answer.contents if content.sort == "attachment"}
    if not states and is_own_kind(answer.kind):
        states = {0: "here"}  # Plug-ins then leave the entry out, even if its author put a text into the body.
    if attachment is None:
        if len(states) > 1:
            raise Refused(
                "erase-several",
                f"This has {len(states)} attachments. Add the number of the one to delete; "
                f"to see them: moot show {short_id(picked.id)} --raw",
            )
        attachment = next(iter(states), None)
    if attachment is None or attachment not in states:
        raise Refused(
            "erase-nothing",
            f"There is no such attachment. To list the attachments: moot show {short_id(picked.id)} --raw",
        )
    if states[attachment] == "erased":
        raise Refused("erased", "This has already been deleted.")
    propose_or_assent(signer, Erase(parse_operation_id(picked.id), attachment), (picked.id,), params)


@command.command("office", short_help="Propose who should have a role, such as treasurer.")
@click.argument("office")
@click.argument("members", nargs=-1, metavar="[MEMBER]...")
@reason_option
@moves_in_council
def office(caller: CommandContext, /, office: str, members: tuple[str, ...], **params: Any) -> None:
    """Propose who should have a role (an office), such as treasurer.

    For example:

    \b
      moot motion office Treasurer ana

    The members whom you name replace everyone who has the role now. To hold an election instead, use `moot ballot open
    --elect OFFICE`.

    Arguments:
        OFFICE: The name of the role.
        MEMBER: The name of a member who should have the role. To leave the role vacant, leave out MEMBER.

    JSON: the MotionAnswer.
    """
    from folkmoot_protocol.council.operations.kinds import Office

    signer = unlock_signer(caller)
    offices = {normalized_name(post.office): post for post in get_upcoming_state(signer).offices}
    office_name = unicodedata.normalize("NFC", collapse_spaces(office))
    if not 0 < len(office_name) <= 80:
        raise Refused("office", "The name of the role must be 1 to 80 characters long.")
    existing = offices.get(normalized_name(office_name))
    chosen = [pick_member(signer.client, signer.council.council, query).membership for query in members]
    if len(set(chosen)) != len(chosen):
        raise Refused("office", "You named a member twice. Name each one once.")
    if chosen == ([] if existing is None else [member.membership for member in existing.members]):
        reason = "No one has this role now" if not chosen else "They already have this role"
        raise Refused("office", f"{reason}, so there is nothing to decide.")
    # Two spellings of one name would make two offices.
    effect = Office(
        office_name if existing is None else existing.office, [parse_operation(member) for member in chosen]
    )
    propose_or_assent(signer, effect, (), params)


@command.command("withdraw")
@click.argument("motion")
@signs_in_council
def withdraw(caller: CommandContext, motion: str) -> None:
    """Withdraw your agreement to a motion.

    You can also use this command for a motion that you made yourself. If other members have agreed to the motion, it
    stays open, and only your own agreement is withdrawn.

    Arguments:
        MOTION: The first characters of the motion's id, which `moot motion list` shows.

    JSON: the MotionAnswer.
    """

    signer = unlock_signer(caller, about=motion)
    picked = pick_operation(signer.client, motion, signer.council.council, ("motion.move",))
    withdraw_from_motion(signer, picked.id)
    answer = signer.client.get(f"{signer.path}/motions/{picked.id}", MotionAnswer)
    return caller.print_answer(
        answer,
        f"You no longer agree to this: {clean_text(answer.words)}. {name_those_asked(answer.federation).capitalize()} who agree: {format_tally(answer, 'of the', ' needed')}.",
    )
