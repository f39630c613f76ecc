"""Use small apps that members have built."""

import json

import click

from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import one_line, print_json, print_lines
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, pick_council, pick_operation
from folkmoot.errors import Refused
from folkmoot.features.app.schemas import AppEntryAnswer
from folkmoot.features.app.starter_command import example, types
from folkmoot.features.app.try_command import command as try_
from folkmoot.views.schemas import ProposalAnswer


@click.group("app", short_help="Use small apps that members have built.")
def command() -> None:
    """Use small apps that members have built.

    An app is a single HTML file. For example, an app might track who is bringing which cake. To make an app:

    \b
    1. Start from an example:
         moot app example cakes > cakes.html
    2. Edit the file, and test it:
         moot app try cakes.html
    3. Share the app in a proposal:
         moot propose "Cakes" --text "Our list" --attach cakes.html

    Members can then open the app on the council's web pages.
    """


command.add_command(example)
command.add_command(try_)
command.add_command(types)


@command.command("list")
@click.argument("app")
@in_council
def list_(caller: CommandContext, app: str) -> None:
    """List what members have entered in an app.

    Arguments:
        APP: The title of the proposal to which the app is attached, or the first characters of that proposal's id.

    JSON:
        entries: A list of AppEntryAnswer objects.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council, app)
    picked = pick_operation(client, app, line.council, PROPOSAL_KINDS)
    entries = client.get(f"/v1/councils/{line.council}/apps/{picked.id}", list[AppEntryAnswer])
    if caller.as_json:
        return print_json({"entries": entries})
    for entry in entries:
        if entry.erased:
            title = "(deleted)"
        elif entry.title is None:
            title = "(not received yet)"
        else:
            title = one_line(entry.title)
        print_lines(f"{title}, {one_line(entry.author)} ({one_line(entry.word)})")
    if not entries:
        print_advice('There are no entries yet. To add one: moot app say APP WORD "What you say"')
    return None


@command.command("say", short_help="Add an entry to an app from the terminal.")
@click.argument("app")
@click.argument("word")
@click.argument("title")
@click.option("--text", metavar="TEXT", help="A description that appears with the title.")
@click.option(
    "--data",
    metavar="JSON",
    help="Extra data for the app, as a JSON object. You can delete the title and the description later, but this data can never be deleted.",
)
@signs_in_council
def say_(caller: CommandContext, app: str, word: str, title: str, text: str | None, data: str | None) -> None:
    """Add an entry to an app from the terminal.

    For example, to tell the app "Cakes" that you will bring an apple cake:

    \b
      moot app say Cakes bring "Apple cake"

    Arguments:
        APP: The title of the proposal to which the app is attached, or the first characters of that proposal's id.
        WORD: A word that tells the app what kind of entry this is. Each app defines its own words.
        TITLE: The entry's title, which members see.

    JSON:
        entry: The id of the new entry.
        app: The id of the proposal to which the app is attached.
    """
    from folkmoot_protocol.council.operations.annotations import is_portable_json

    if not title.strip() or not 1 <= len(word) <= 40:
        raise Refused(
            "app-words",
            'Enter a word of 1 to 40 characters for the app, and a title for people, such as: bring "Apple cake"',
        )
    payload = None if data is None else _parse_data(data)
    if payload is not None and not (isinstance(payload, dict) and is_portable_json(payload)):
        raise Refused(
            "app-data", 'The data has to be a JSON object without decimals: for 1.5 euros, write {"cents": 150}.'
        )
    signer = unlock_signer(caller, about=app)
    picked = pick_operation(signer.client, app, signer.council.council, PROPOSAL_KINDS)
    proposal = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer)
    version = proposal.get_text().version
    entry = signer.sign(
        "app.say", on=proposal.proposal, version=version, word=word, title=title.strip(), text=text, own=payload
    )
    return caller.print_answer({"entry": entry, "app": proposal.proposal}, "Entry added.")


def _parse_data(data: str) -> object:
    try:
        return json.loads(data)
    except ValueError as fault:
        raise Refused("app-data", f"The text after --data is not JSON: {fault}.") from fault
