"""`moot demo`: run simulated councils on this computer, for people who want to see how Folkmoot works."""

import io
import os
import shlex
import sys
from collections.abc import Callable
from contextlib import redirect_stdout
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, print_json
from folkmoot.cli.terminal.formatting import print_data, print_lines, print_notes, style_text
from folkmoot.errors import Refused
from folkmoot.support.manual import locate_pages
from folkmoot.support.system import IS_WINDOWS, refuse_on_windows

if TYPE_CHECKING:
    from folkmoot.runtime.demo.village import DemoNetwork


@click.command("demo", short_help="Watch three simulated councils decide something together.")
@click.option(
    "--street",
    is_flag=True,
    help="Run the demo about failures. A council keeps working while its five computers lose their connections, or are switched off without warning.",
)
@click.option(
    "--hall",
    "hall",
    is_flag=True,
    help="Run the demo of a council's web pages, with 24 simulated neighbours and a question from their federation. The demo prints a link. Open the link in a browser on this computer, and press the button that appears. You are then Nina, one of the neighbours. Press Ctrl+C to stop.",
)
@click.option(
    "--wifi",
    is_flag=False,
    flag_value="",
    metavar="[IP]",
    help="Run the demo of --hall, and print a QR code for phones in the same Wi-Fi. They warn about its certificate. On Windows or with a VPN, add this computer's IP address in the Wi-Fi. You cannot use --keep with this demo.",
)
@click.option(
    "--host",
    is_flag=True,
    help="Run the demo of a server that hosts councils. The demo prints two links. To join a group of eight simulated people, open the first link. To start your own group, open the second. Press Enter to watch the server die and the group come back from its phones. Press Ctrl+C to stop.",
)
@click.option(
    "--keep",
    type=click.Path(file_okay=False, path_type=Path),
    metavar="FOLDER",
    help="Keep the demo's data in FOLDER, so that you can look at it afterwards. The folder has to be new or empty.",
)
@json_option
@pass_command_context
def command(caller: CommandContext, street: bool, hall: bool, wifi: str | None, host: bool, keep: Path | None) -> None:
    """Watch three simulated councils decide something together.

    The demo runs entirely on this computer, and does not touch your own data.

    In the demo, three councils form a federation. One of the three makes a proposal to the federation. One
    delegate is overruled, and another is recalled. The votes are counted while the founder's computer is off. The
    proposal comes into force when two of the three councils have agreed to it. Finally, a forged result is refused.

    The votes have real deadlines. If this computer is so busy that the councils miss one, the demo says so, and starts
    again with more time.

    There are three other demos. To run one of them, add --street, --hall or --host. To try the pages on a phone,
    add --wifi.

    JSON:
    One object, whose main fields are:
        nodes: The simulated computers, each with the fields `name`, `council`, `operations` and `state_digest`.
        decided: Whether all computers reached the same decision.
        seconds: How long the demo took.
    With --hall or --wifi, the fields are:
        url: The address to open.
        council: The id of the demo's council.
        seconds: How long the demo took to start.
    With --host, the fields are:
        join: The address for joining the simulated group.
        start: The address for starting your own group.
        seconds: How long the demo took to start.
    """
    if wifi is not None and (street or host):
        raise click.UsageError("--wifi runs the demo of --hall. Use it without --street and --host.")
    if wifi is not None and keep is not None:
        raise click.UsageError("Use --wifi without --keep. Its address is only safe for data that is thrown away.")
    if street + hall + host > 1:
        raise click.UsageError("Use only one of --street, --hall and --host.")
    if host:
        refuse_on_windows("host councils", "try 'moot demo --hall'")
    import tempfile

    from folkmoot.runtime.demo.federation_story import play_ferry_story
    from folkmoot.runtime.demo.street_story import StreetStory
    from folkmoot.runtime.demo.village import DemoNetwork, interrupt_on_termination
    from folkmoot.runtime.demo.wifi import choose_wifi_ip

    wifi_ip = "" if wifi is None else choose_wifi_ip(wifi)
    interrupt_on_termination()
    narrate: Callable[[str], None] = (lambda line: None) if caller.as_json else print_lines
    with tempfile.TemporaryDirectory(prefix="folkmoot-demo-") as temporary:
        if keep is not None and keep.exists() and any(keep.iterdir()):
            raise Refused("demo-folder", f"{keep} is not empty. Choose a new folder.")
        folder = (keep or Path(temporary)).absolute()
        village = DemoNetwork(folder)
        if hall or wifi_ip:
            return _run_hall_demo(village, narrate, wifi_ip, as_json=caller.as_json)
        if host:
            return _host(village, narrate, as_json=caller.as_json)
        try:
            report = StreetStory(village, narrate).play() if street else play_ferry_story(village, narrate, verify_at)
        finally:
            village.close()
    if caller.as_json:
        print_json(report)
    elif street:
        _print_street_summary(report)
        _print_next_steps(folder / "ana", is_kept=keep is not None)
    else:
        _print_federation_summary(report)
        _print_next_steps(folder / "mill", is_kept=keep is not None)
    if not report["decided"]:
        raise Refused("demo", "The nodes did not reach the same decision. Report this, with the lines above.")
    return None


def verify_at(home: Path, file: Path) -> str:
    """Return what `moot verify FILE` prints at a terminal with the data folder `home`, or raise its `Refused`.

    Running that command would not do, since it prints its long report into a pipe.
    """
    from folkmoot.cli.actions.proofs.files import check_file
    from folkmoot.cli.actions.proofs.verdict import print_verdict

    with file.open("rb") as stream:
        report = check_file(stream, seals=frozenset(), wanted=None, details=False)
    own_home = os.environ.get("MOOT_HOME")
    os.environ["MOOT_HOME"] = str(home)
    try:
        with redirect_stdout(io.StringIO()) as output:
            print_verdict(CommandContext(), report, seals=frozenset())
    finally:
        if own_home is None:
            del os.environ["MOOT_HOME"]
        else:
            os.environ["MOOT_HOME"] = own_home
    return output.getvalue()


def _run_hall_demo(village: "DemoNetwork", narrate: Callable[[str], None], wifi_ip: str, *, as_json: bool) -> None:
    """Run the demo of Mill Street, a council of neighbours, and serve its web pages until Ctrl+C.

    Every browser that opens the printed address can sign in as the example member Nina.

    village: the nodes of the demo.
    narrate: prints each line of its story.
    wifi_ip: the IP address at which phones open the pages. Empty if they are only for this computer.
    """
    import time

    from folkmoot.runtime.demo.mill_street import MillStreet
    from folkmoot_protocol.ids import format_operation_id

    started = time.monotonic()
    street = MillStreet(village, narrate)
    try:
        origin = street.play(wifi_ip)
        door = street.create_sign_in()
        address = door.address()
        link = f"{origin}/open#{address.rpartition('#')[2]}"
        if as_json:
            seconds = round(time.monotonic() - started, 1)
            print_json({"url": link, "council": format_operation_id(street.council), "seconds": seconds})
        else:
            _print_things_to_try(address)
            if wifi_ip:
                _print_phone_link(link)
        while True:
            if door.enrol_browser(address):
                narrate("A browser has signed in as Nina.")
            # Renew the address, so that it works for the next browser and does not expire after 15 minutes.
            address = door.address(address)
    except KeyboardInterrupt:
        narrate("\nThe hall is closed.")
    finally:
        village.close()


def _print_things_to_try(address: str) -> None:
    print_lines(
        f"\nOpen this in a browser on this computer, and press the button there:\n\n  {address}\n\n"
        "You are then Nina, and your neighbours are waiting for you. Things to try:\n",
        hang=0,
    )
    print_lines(
        "  1. Press 'Topics', 'A swing in the yard', then 'Yes, I agree'. "
        "Only one yes is missing, so yours decides it.\n"
        "  2. On 'Now', open the vote on 'Our stove', and give your answer.\n"
        "  3. On 'Now', say 'Yes' to the ferry. "
        "That settles your street's answer to its federation. You then find the answer under 'Decided'.\n",
        hang=3,
    )
    print_lines("Press Ctrl+C here when you are done.")


def _print_phone_link(link: str) -> None:
    """Print the link for phones. Its QR code comes last, so that a small window shows all of it."""
    import segno

    print_lines(
        "\nA phone in the same Wi-Fi can be Nina too, and so can anyone there who sees the code below. Type nothing "
        "private. Notifications and offline pages do not work. If nothing loads, check this computer's firewall, and "
        "avoid a Wi-Fi for guests.\n\n"
        "Scan the code. The phone warns that the connection is not private: open the details, and continue. Skip that "
        f"warning only for this demo.\n\n  {link}\n",
        hang=0,
    )
    picture = io.StringIO()
    segno.make_qr(link).terminal(picture, border=2, compact=True)
    for line in picture.getvalue().splitlines():
        # The characters draw the light dots, so a terminal with dark text would invert the code.
        print_data(style_text(line, sys.stdout, fg="bright_white", bg="black") + "\n")


def _host(village: "DemoNetwork", narrate: Callable[[str], None], *, as_json: bool) -> None:
    """Run the demo of a server that hosts groups until Ctrl+C, and admit everyone who joins the example group.

    village: the nodes of the demo.
    narrate: prints each line of its story.
    """
    import select
    import time

    from folkmoot.runtime.demo.hosted_group import HostedGroup

    started = time.monotonic()
    group = HostedGroup(village, narrate)
    try:
        group.play()
        join, start = (address.replace("https://", "http://") for address in (group.invitation, group.start_link))
        if as_json:
            print_json({"join": join, "start": start, "seconds": round(time.monotonic() - started, 1)})
        else:
            print_lines(
                f"\nOpen one of these in a browser on this computer:\n\n  {join}\n      joins Larch House: Ana lets you in"
            )
            print_lines(
                f"  {start}\n      starts a group of your own, which seven friends ask to join\n\nPress Enter here to watch the server die and Larch House come back. Press Ctrl+C when you are done."
            )
        can_lose = sys.stdin is not None
        while True:
            if can_lose and select.select([sys.stdin], [], [], 0)[0]:
                can_lose = False
                if sys.stdin.readline():  # Without a terminal, the input may have ended.
                    link = group.lose_server()
                    (print_notes if as_json else print_lines)(
                        f"\nIf you had joined, open this link from Ana in the same browser:\n\n  {link}"
                    )
            if group.phones[0].admit_applicants():
                narrate("Someone has joined Larch House.")
            group.visit_other_groups()
            time.sleep(1)
    except KeyboardInterrupt:
        narrate("\nThe server has stopped.")
    finally:
        village.close()


def _print_federation_summary(report: dict[str, Any]) -> None:
    nodes = report["nodes"]
    print_lines("")
    print_lines(
        f"All {len(nodes)} computers have the same {nodes[0]['operations']} signed records, and each has checked for itself that the decision is in force. This took {report['seconds']:.0f} seconds."
    )


def _print_street_summary(report: dict[str, Any]) -> None:
    nodes = report["nodes"]
    print_lines("")
    for node in nodes:
        print_lines(f"  {node['name']:<5} {node['operations']:>4} operations   state {node['state_digest'][:16]}...")
    print_lines("")
    print_lines(
        f"'Heat the workshop', version {report['adopted']['number']}, was adopted in epoch {report['adopted']['epoch']} by "
        f"{report['members']} people on {len(nodes)} nodes, in {report['seconds']:.0f} seconds. Every signature and rule "
        "was checked again."
    )
    ballot = report["ballot"]
    print_lines(
        f"'{ballot['title']}' {ballot['words']} {ballot['voted']} voted; {ballot['signatures']} of {ballot['tellers']} "
        f"counting computers signed the result (round {ballot['round']}), and its certificate proves it to anyone."
    )


def _print_next_steps(home: Path, *, is_kept: bool) -> None:
    from folkmoot.runtime.demo.village import PASSPHRASE

    if not is_kept:
        print_lines("The demo's data has been deleted. To keep it and look around next time: moot demo --keep FOLDER")
    else:
        start = f"To look around: export MOOT_HOME={shlex.quote(str(home))}"
        if IS_WINDOWS:
            start = "To look around, in PowerShell: $env:MOOT_HOME='{}'".format(str(home).replace("'", "''"))
        print_lines(f"{start}; moot node start; moot federation show; moot ballot list --all")
        print_lines(f"The passphrase of everyone in the demo is: {PASSPHRASE}")
    print_lines("To see a council in your browser, as its members do: make demo ARGS=--hall (or: moot demo --hall).")
    print_lines(locate_pages("To found your own council, read docs/guides/first-council.md."))
    print_lines(locate_pages("To decide together with other councils, read docs/guides/federate.md."))
