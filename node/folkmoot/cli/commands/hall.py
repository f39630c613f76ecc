"""`moot hall`: open the council's pages in the browser."""

import click

from folkmoot.cli.actions.members.browser_devices import enrol_browser
from folkmoot.cli.actions.members.invitation_reach import mention_proxy
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.context import (
    DEFAULT_COUNCIL,
    CommandContext,
    json_option,
    pass_command_context,
    passphrase_option,
)
from folkmoot.cli.terminal.dry_run import dry_run_option, end_dry_run
from folkmoot.cli.terminal.formatting import print_json, print_lines, print_notes
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.hall import DoorAnswer, DoorAsked, HallAnswer, KnockAnswer, KnockAsked


@click.command("hall", short_help="Open your council's web pages in your browser.")
@click.option("--no-browser", is_flag=True, help="Print the address of the pages, without opening a browser.")
@click.option(
    "-c",
    "--council",
    metavar="COUNCIL",
    default=lambda: click.get_current_context().meta.get(DEFAULT_COUNCIL),
    help="The name or id of the council to open. You need this option only if you are in several councils.",
)
@passphrase_option
@dry_run_option
@json_option
@pass_command_context
def command(caller: CommandContext, no_browser: bool, council: str | None) -> None:
    """Open your council's web pages in your browser.

    On these pages, you can read, write and vote without a terminal.

    The first time, you have to allow the browser to act in your name. Press the button on the page, and then type your
    passphrase in this terminal. The browser then gets a key of its own, and appears in the output of `moot device
    list`. To withdraw the permission, use `moot device revoke`.

    JSON:
        url: The address of the pages.
        device: The browser's public key, or null with --no-browser.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home

    use_shared_home("hall")
    client = connect_to_node(caller)
    hall = client.get("/v1/hall", HallAnswer)
    chosen = None if council is None else pick_council(client, council).council
    path = "" if chosen is None else f"/c/{chosen}"
    if no_browser:
        if caller.as_json:
            return print_json({"url": hall.url + path, "device": None})
        print_lines(hall.url + path)
        return mention_proxy(hall)
    if not caller.keystore().names():
        end_dry_run("open the pages in your browser")
        # This computer stores no member's key, so the browser has to use its own, or create one on the page.
        return _open_sign_in_page(hall.here + path, caller.as_json)
    if not client.get("/v1/councils", list[CouncilLine]):
        raise Refused(
            "no-council",
            "There is no council here yet, so there are no pages to open. To found one: moot council found --name NAME. To join one: moot join TICKET",
        )
    end_dry_run("open the pages in your browser, and let it sign for you in your councils if it cannot yet")
    browser = _wait_for_browser(caller, client, chosen)
    assert browser.device is not None
    enrol_browser(caller, client, browser, chosen)
    return caller.print_answer(
        {"url": hall.here + path, "device": browser.device}, f"Your browser can now sign for you, at {hall.here}{path}"
    )


def _open_sign_in_page(address: str, as_json: bool) -> None:
    """Open this node's web pages in the browser, print their address, and tell the user to sign in there.

    This is for a computer that stores no member's key, so the command cannot authorize the browser itself. The user
    needs an invitation or their recovery words.
    """
    import webbrowser

    opened = webbrowser.open(address)
    if as_json:
        return print_json({"url": address, "device": None})
    print_lines(
        f"Opening {address} in your browser." if opened else f"Open this in a browser on this computer: {address}"
    )
    print_lines(
        "No one has a key on this computer, so sign in on the page: with an invitation, or with your 24 recovery words."
    )
    return None


def _wait_for_browser(caller: CommandContext, client: "Client", council: str | None) -> KnockAnswer:
    """Open the sign-in page in a browser, and wait until the user has confirmed there.

    Return the browser's public key, with the signatures that prove that the browser holds it.

    council: the id of the council whose page to open, or None for the start page.
    """
    import webbrowser

    person = caller.keystore().person(caller.person())
    door = client.post("/v1/hall/doors", DoorAsked(person=person.person, name=person.name), DoorAnswer)
    address = door.url if council is None else door.url.replace("#", f"?c={council}#")
    if webbrowser.open(address):
        print_notes("Opening the page in your browser. If it asks whether it is you, press the button there.")
    else:
        hint = "If it asks whether it is you, press the button there"
        print_notes(f"Open this in a browser on this computer. {hint}:\n{address}")
    while True:
        browser = client.post("/v1/hall/knocks", KnockAsked(url=door.url), KnockAnswer)
        if browser.device is not None:
            return browser
