"""The command `moot app try`, which runs an app in a demonstration council with three example members.

An app is one HTML file that a member attaches to a proposal for everyone to use.
"""

from pathlib import Path

import click

from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, print_json
from folkmoot.cli.terminal.formatting import print_lines, print_notes
from folkmoot.errors import Refused


@click.command("try", short_help="Test an app with three simulated members.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@json_option
@pass_command_context
def command(caller: CommandContext, file: Path) -> None:
    """Test an app with three simulated members: Ana, Ben and Cleo.

    The command prints a web address for each member. Open the three addresses in separate tabs of the same browser.
    Each page shows a button, which you have to press. Each tab then acts as one member's computer.

    After you change the app's file, reload the page. Errors appear below the app. To stop the test, press Ctrl+C. The
    test does not touch your own data.

    Arguments:
        FILE: The app's HTML file.

    JSON:
        council: The id of the simulated council.
        people: The simulated members, each with the fields `name` and `url`.
    """
    import tempfile
    import time

    from folkmoot.features.app.app_html import MAX_APP_BYTES, decode_app_html
    from folkmoot.features.app.trial_demo import AppTrial
    from folkmoot.runtime.demo.village import DemoNetwork, interrupt_on_termination
    from folkmoot.support.text_decoding import decode_unicode
    from folkmoot_protocol.ids import format_operation_id

    if file.stat().st_size > MAX_APP_BYTES:
        raise Refused("app-file", f"{file.name} is larger than 2 MB. If it contains pictures, make them smaller.")
    if decode_app_html(file.read_bytes()) is None:
        raise Refused(
            "app-file", f"{file.name} is not an app. An app is one HTML file that starts with <!doctype html>."
        )
    if decode_unicode(file.read_bytes()) is None:
        raise Refused("app-file", f"{file.name} is not UTF-8 text. Save it again as UTF-8.")
    interrupt_on_termination()

    def echo(line: str) -> None:
        (print_notes if caller.as_json else print_lines)(line)

    with tempfile.TemporaryDirectory(prefix="folkmoot-app-") as folder:
        trial = AppTrial(DemoNetwork(Path(folder)))
        try:
            echo("Starting three computers. This takes a moment ...")
            trial.begin(file)
            urls = trial.addresses()
            if caller.as_json:
                people = [{"name": name, "url": url} for name, url in urls.items()]
                print_json({"council": format_operation_id(trial.council), "people": people})
            else:
                echo("\nOpen each of these in a tab of one browser, and press the button there:\n")
                for name, url in urls.items():
                    echo(f"  {name}\n  {url}\n")
                echo(f"After you change {file.name}, reload the page. Press Ctrl+C here when you are done.")
            while True:
                time.sleep(3600)
        except KeyboardInterrupt:
            echo("\nStopping the three computers.")
        finally:
            trial.village.close()
