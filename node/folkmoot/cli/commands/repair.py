"""`moot repair`: repair a damaged database."""

from typing import TYPE_CHECKING

import click

from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, short_id

if TYPE_CHECKING:
    from folkmoot.runtime.maintenance.repair import RepairedCouncil


@click.command("repair", short_help="Repair a damaged database.")
@click.option(
    "--anew",
    is_flag=True,
    help="Start with an empty database if nothing in the old one can be read. If the node's keys are lost, this option also creates new keys. If you have a backup, restore it first: afterwards it cannot bring everything back.",
)
@json_option
@pass_command_context
def command(caller: CommandContext, anew: bool) -> None:
    """Check this computer's database, and repair it if it is damaged.

    \b
    1. Stop Folkmoot with `moot node stop`.
    2. Type `moot repair`. If the database is damaged, this builds a new one
       from the intact parts.
    3. Start Folkmoot again with `moot node start`.

    Folkmoot then fetches any lost data from other members' computers.

    JSON:
        damaged: Whether the database was damaged.
        damage: Sentences that describe the damage.
        councils: The councils, as a list of objects with the fields below.
        attachments: How many attached texts and files were checked.
        attachments_lost: How many attachments the damage destroyed.
        attachments_missing: How many attachments are missing in all, whether destroyed or never received.
        kept: The path at which the damaged database is kept, or null.
        renewed: Whether the node has new keys.
    Each object in the list `councils` has these fields:
        council: The council's id.
        name: The council's name, or null if the beginning of its history is lost.
        operations: How many signed records were checked.
        lost: How many records were lost.
        unplaced: How many records are intact, but depend on lost ones.
    """
    from folkmoot.cli.commands._shared_home import choose_home
    from folkmoot.runtime.maintenance.repair import describe_repair, repair_database
    from folkmoot_protocol.ids import format_operation_id

    choose_home(caller, "repair", *(["--anew"] if anew else []))
    config = caller.config()
    report = repair_database(config, anew=anew)
    councils = [council for _, council in sorted(report.councils.items())]
    if caller.as_json:
        return print_json(
            {
                "damaged": bool(report.damage),
                "damage": report.damage,
                "councils": [
                    {
                        "council": format_operation_id(council.id),
                        "name": council.name,
                        "operations": council.operations,
                        "lost": council.lost,
                        "unplaced": council.unplaced,
                    }
                    for council in councils
                ],
                "attachments": report.contents,
                "attachments_lost": report.contents_lost,
                "attachments_missing": report.contents_missing,
                "kept": None if report.kept is None else str(report.kept),
                "renewed": report.renewed,
            }
        )
    print_lines(describe_repair(report))
    print_lines(f"Data folder: {config.home}")
    for council in councils:
        if council.name is None:
            print_advice(
                f"{short_id(format_operation_id(council.id))}: the beginning of this council's log is lost, so the rest cannot be checked. {_describe_recovery(council)}"
            )
        else:
            damage_note = f", {council.lost} damaged" if council.lost else ""
            print_lines(
                f"{clean_text(council.name)}: {pluralize(council.operations, 'operation')} checked{damage_note}."
            )
        if council.unplaced:
            print_lines(
                f"  {pluralize(council.unplaced, 'more operation is', 'more operations are')} intact and kept, but cannot be used until the lost ones "
                "before them have been fetched again."
            )
    if report.renewed:
        print_advice("The node has new keys now. Start it, and add it to each of your councils again: moot node enrol")
    if report.damage and not councils:
        print_advice(
            "Start the node, and fetch each council from another member's node: moot node follow COUNCIL --from ADDRESS"
        )
    elif report.damage:
        if report.contents_missing:
            print_lines(f"{pluralize(report.contents_missing, 'text or file is', 'texts or files are')} missing.")
        if any(council.lost or council.unplaced for council in councils):
            print_advice("If you have a backup, you can restore the lost parts from it: moot restore FILE")
        print_advice(
            "Now start the node: moot node start. It fetches the missing parts from other members' nodes. To check a council's log afterwards: moot verify"
        )
    return None


def _describe_recovery(council: "RepairedCouncil") -> str:
    if council.fetched:
        return "The node will fetch it again."
    return "Restore it from a backup: moot restore FILE. Or fetch it from another member's node: moot node follow COUNCIL --from ADDRESS"
