"""`moot till share` and `moot till pay`: divide the common fund's surplus among the members, and record the payouts.

Each share depends on the hours that the member worked for the group, and on how hard the council rated those tasks.
"""

from datetime import date

import click

from folkmoot.cli.actions.answer_hints import suggest_agreement
from folkmoot.cli.actions.duplicates import confirm_second_proposal
from folkmoot.cli.actions.motions.motions import propose_adoption
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.effect_rows import format_title
from folkmoot.cli.terminal.formatting import clean_text, indent, now_ms, one_line, print_json, print_lines, print_notes
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import command_argument, pick_operation
from folkmoot.cli.terminal.titles import check_one_title
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import UnclearAmount, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.repeats_command import warn_of_repeats
from folkmoot.features.accounts.surplus_sharing import PAY_HEADING
from folkmoot.features.till import surplus_messages as words
from folkmoot.features.till.count_question_command import ask_about_count, count_option, day_option, sign_offsets
from folkmoot.features.till.messages import CASH_NOTICE
from folkmoot.features.till.schemas import TillAnswer
from folkmoot.features.till.surplus_schemas import AgreedAnswer, EffortAnswer, ShareAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.support.name_matching import find_by_title
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.ids import parse_operation_id as parse_operation


def add_surplus_commands(group: click.Group) -> None:
    """Add the commands for sharing out a surplus to `moot till`."""
    group.add_command(share)
    group.add_command(pay)


@click.command("share", short_help="Divide a surplus among the members who did work for the group.")
@click.argument("vote")
@click.argument("amount")
@click.option(
    "--since",
    type=click.DateTime(["%Y-%m-%d"]),
    metavar="DAY",
    help="The first day for which hours are counted, such as 2027-01-01. By default, the hours that have not been paid for yet are counted.",
)
@click.option(
    "--until",
    type=click.DateTime(["%Y-%m-%d"]),
    metavar="DAY",
    help="The last day for which hours are counted.  [default: today]",
)
@click.option(
    "--write",
    is_flag=True,
    help="Propose the shares to the council, and record that you agree to them. Without this option, the command only shows the shares.",
)
@signs_in_council
def share(caller: CommandContext, vote: str, amount: str, since: date | None, until: date | None, write: bool) -> None:
    """Divide a surplus among the members who did work for the group.

    More hours and harder tasks earn a larger share. The following steps divide 300 euros among the members who cooked
    or cleared snow:

    \b
    1. Members record their hours:
         moot hours gave 2h --for-us cooking
    2. The council votes on how hard each task is.
       The value of --seats must be the number of tasks:
         moot ballot open "How hard is it?" --rule majority-judgement \\
             --setting best=5 --option cooking --option snow --seats 2
    3. When the vote has ended, calculate the shares:
         moot till share "How hard is it?" 300
    4. To propose these shares to the council, repeat step 3 with --write.

    Arguments:
        VOTE: The title of the vote on how hard each task is.
        AMOUNT: The amount of money to share out.

    JSON:
        share: The shares, as one ShareAnswer object.
        proposal: The id of the proposal, or null without --write.
        motion: The id of the motion to adopt the proposal, or null without --write.
    """
    signer = unlock_signer(caller, members_only=True)
    reader = terminal_reader(signer.me.membership)
    day = today(now_ms())
    total, unit = _parse_amount(signer, amount)
    ballot = pick_operation(signer.client, vote, signer.council.council, ("ballot.open",)).id
    first_unpaid = date.fromisoformat(signer.client.get(f"{signer.path}/effort", EffortAnswer).since)
    first = since or min(day, first_unpaid)
    last = until or day
    days = {"since": f"{first:%Y-%m-%d}", "until": f"{last:%Y-%m-%d}"}
    shares = signer.client.get(f"{signer.path}/effort/{ballot}", ShareAnswer, amount=total, unit=unit, **days)
    proposal, motion = _propose_share(signer, shares) if write else (None, None)
    if caller.as_json:
        return print_json({"share": shares, "proposal": proposal, "motion": motion})
    print_lines(f"{clean_text(shares.title)}\n")
    for line in shares.text.splitlines():
        print_lines(clean_text(line))
    for note in (
        words.describe_unrated_tasks(shares.without, reader.language),
        words.describe_former_members(shares, reader.language),
    ):
        if note:
            print_lines(clean_text(note))
    if proposal is None:
        print_lines("Nothing has been recorded yet. If this is correct, add --write.")
    else:
        label = command_argument(signer.client, signer.council.council, proposal, shares.title, "proposal")
        print_lines(f"You proposed this to the council. To agree: {suggest_agreement(proposal, clean_text(label))}")
    return None


def _parse_amount(signer: Signer, text: str) -> tuple[int, str]:
    parsed = parse_amount(text, signer.client.get(f"{signer.path}/till/{signer.me.membership}", TillAnswer).unit)
    if isinstance(parsed, UnclearAmount):
        raise Refused(
            "money-amount", clean_text(describe_amount_error(parsed, terminal_reader(signer.me.membership).language))
        )
    return parsed


def _propose_share(signer: Signer, shares: ShareAnswer) -> tuple[str, str]:
    confirm_second_proposal(signer, shares.title)
    if signer.asks:
        signer.show_summary({"Agree to": format_title("adopt", title=shares.title)})
        print_notes([indent(shares.text)])
    proposal = signer.sign("proposal.open", title=shares.title, text=shares.text)
    return proposal, propose_adoption(signer, proposal)


@click.command("pay", short_help="Record that members have been paid their shares of a surplus.")
@click.argument("text", required=False, metavar="[PROPOSAL]")
@day_option
@count_option
@signs_in_council
def pay(caller: CommandContext, text: str | None, day: str, is_before: bool | None) -> None:
    """Record that the common fund has paid members their shares of a surplus in cash.

    First use `moot till share` to propose how to divide the surplus, and wait until the council has adopted the
    proposal.

    Only treasurers can use this command. A treasurer cannot record the payment of their own share, so another treasurer
    has to do that. Afterwards, each member confirms that they got their share.

    Arguments:
        PROPOSAL: The title of the proposal that lists the shares, or the first characters of its id. By default, the
            command uses the most recently adopted proposal of this kind.

    JSON:
        entries: The ids of the new entries.
    """
    signer = unlock_signer(caller, members_only=True)
    matches = signer.client.get(f"{signer.path}/effort", EffortAnswer).agreed
    if text is not None:
        matches = find_by_title(matches, text, lambda one: [one.title], lambda one: [one.proposal, one.version])
        check_one_title(text, {one.version: one.title for one in matches})
        if matches:
            check_named_in_full(text, [matches[0].title], [matches[0].version, matches[0].proposal])
    if not matches:
        raise Refused(
            "effort-none",
            "Your council has not adopted such a proposal. To propose how to share out a surplus: moot till share VOTE AMOUNT",
        )
    keepers = signer.client.get(f"{signer.path}/till/{signer.me.membership}", TillAnswer).keepers
    if all(one.membership != signer.me.membership for one in keepers):
        raise Refused("effort-keeper", "Only a treasurer can pay this out. To see who that is: moot till list")
    entries = _sign_payments(signer, matches[0], day, is_before)
    if caller.as_json:
        print_json({"entries": entries})
    else:
        _print_payments(signer, matches[0].version)
    warn_of_repeats(signer, *entries)


def _print_payments(signer: Signer, version: str) -> None:
    (updated,) = [
        one for one in signer.client.get(f"{signer.path}/effort", EffortAnswer).agreed if one.version == version
    ]
    print_lines(clean_text(one_line(updated.title or "", 100)))
    for one in updated.parts:
        print_lines(clean_text(words.describe_payment(one, updated, terminal_reader(signer.me.membership).language)))
    if is_read_at_terminal():
        print_lines(CASH_NOTICE)


def _sign_payments(signer: Signer, agreed: AgreedAnswer, day: str, is_before: bool | None) -> list[str]:
    """Record each member's share of a surplus, and its payment from the common fund. Return the new entries' ids.

    Shares and payments that are already recorded are skipped, and so is the payment to the signer.

    agreed: the shares that the council has adopted.
    """
    from folkmoot.features.accounts.common_fund import TILL, make_entry_lines

    entries = []
    due = [one for one in agreed.parts if one.state in ("open", "owed") and one.who.membership != signer.me.membership]
    is_before = ask_about_count(signer, is_before, day=day, unit=agreed.unit, amount=-sum(one.amount for one in due))
    for part in agreed.parts:
        account = (MEMBER_ACCOUNT, parse_operation(part.who.membership or ""))
        entry = part.entry
        if entry is None:
            earned = make_entry_lines(account, (COMMON_ACCOUNT, b""), part.amount)
            entry = signer.sign(
                "book.entry", day=day, unit=agreed.unit, lines=earned, heading=PAY_HEADING, on=agreed.version
            )
            entries.append(entry)
        if part in due:
            paid = make_entry_lines((PLACE_ACCOUNT, TILL), account, part.amount)
            entries.append(
                signer.sign("book.entry", day=day, unit=agreed.unit, lines=paid, heading=PAY_HEADING, on=entry)
            )
            sign_offsets(signer, entries[-1], is_before)
    return entries
