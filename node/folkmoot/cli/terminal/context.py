"""The context of a `moot` command: whose data folder is used, and which of its people acts.

A command receives this `CommandContext` with `@pass_command_context`.
"""

import json
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, TypeVar

import click

from folkmoot.cli.terminal.dry_run import dry_run_option, is_dry_run

if TYPE_CHECKING:
    import msgspec

    from folkmoot.engine.home.config import Config
    from folkmoot.engine.home.keystore import Keystore, Person

OFFLINE = "folkmoot.offline"
"""The key in click's context for the file that `--offline` names."""
DEFAULT_COUNCIL = "folkmoot.council"
"""The key in click's context for the council that `MOOT_COUNCIL`, or `-c` before the command, names."""
_F = TypeVar("_F", bound=Callable[..., Any])


@dataclass(frozen=True, slots=True)
class CommandContext:
    """The person who runs `moot`, and the options that most commands have.

    name: the NAME in `--as NAME`, or None.
    seat: the COUNCIL in `--as NAME@COUNCIL`, for which the person acts as a delegate, or None.
    council, passphrase_fd, as_json, yes: the options `--council`, `--passphrase-fd`, `--json` and `--yes`.
    attached: the KEY in `--attached KEY`, or None.
    """

    name: str | None = None
    seat: str | None = None
    council: str | None = None
    passphrase_fd: int | None = None
    as_json: bool = False
    yes: bool = False
    attached: str | None = None

    @classmethod
    def from_as_option(cls, value: str | None) -> "CommandContext":
        """Parse the value of `--as`: `NAME` or `NAME@COUNCIL`."""
        name, at, seat = (value or "").partition("@")
        return cls(name or None, seat if at else None)

    def config(self) -> "Config":
        """Return the configuration of the node's data folder. Raise `Refused` if its settings are wrong."""
        from folkmoot.engine.home import config

        return config.load_config()

    def config_or_defaults(self) -> "Config":
        """Return the configuration. If its settings are wrong, print a warning, and use the default ones."""
        from folkmoot.cli.terminal.formatting import print_notes
        from folkmoot.engine.home.config import locate_home
        from folkmoot.errors import Refused

        defaults = locate_home()
        try:
            return self.config()
        except Refused as refused:
            print_notes([f"Warning: the node cannot start with these settings. {refused.message}"])
            return defaults

    def keystore(self) -> "Keystore":
        """Return the keys of the people who use this node's data folder."""
        from folkmoot.engine.home.keystore import Keystore

        return Keystore(self.config().keys_dir)

    def print_answer(self, answer: "msgspec.Struct | Mapping[str, object]", lines: Iterable[str] | str) -> None:
        """Print the answer of a command: as JSON with `--json`, otherwise as these lines."""
        from folkmoot.cli.terminal.formatting import print_json, print_lines

        if self.as_json:
            print_json(answer)
        else:
            print_lines(lines)

    def person(self) -> str:
        """Return the name of the person who acts: `--as`, or the only person here. Raise `Refused` otherwise."""
        return self.keystore().pick_name(self.name)


pass_command_context = click.make_pass_decorator(CommandContext)


def list_home_people(caller: CommandContext) -> "list[Person]":
    """Return the people who have keys in the node's data folder, or the one whom `--as` names."""
    keystore = caller.keystore()
    return [keystore.person(caller.name)] if caller.name is not None else list(keystore.people())


def store_in_context(ctx: click.Context, option: click.Parameter, value: object) -> None:
    """Store the value of an option that every command has in the command's `CommandContext`."""
    if value is not None and value is not False:
        changes: dict[str, Any] = {str(option.name): value}
        ctx.obj = replace(ctx.ensure_object(CommandContext), **changes)


json_option = click.option(
    "--json",
    "as_json",
    is_flag=True,
    expose_value=False,
    callback=store_in_context,
    help='Print the output as JSON, for use by other programs. See "Output with --json" below.',
)

attached_option = click.option(
    "--attached",
    metavar="KEY",
    expose_value=False,
    callback=store_in_context,
    help="For scripts: agree to the attached rota or closing with this key.",
)

details_option = click.option("--details", is_flag=True, help="Also show technical details.")

passphrase_option = click.option(
    "--passphrase-fd",
    "passphrase_fd",
    type=click.IntRange(min=0),
    metavar="N",
    expose_value=False,
    callback=store_in_context,
    help="For scripts: read the passphrase as one line from file descriptor N, instead of asking for it.",
)


def _store_offline_file(ctx: click.Context, _: click.Parameter, file: str | None) -> None:
    if file is not None and not is_dry_run():
        from folkmoot.cli.terminal.output_files import check_new_file

        check_new_file(file, force="delete it if it has been handed in", replace_bundle=True)
        ctx.meta[OFFLINE] = file


def signing_options(function: _F) -> _F:
    """Add `--yes`, `--passphrase-fd`, `--offline` and `--dry-run` to a command that signs something in a council."""
    offline = click.option(
        "--offline",
        metavar="FILE",
        type=click.Path(dir_okay=False),
        expose_value=False,
        callback=_store_offline_file,
        help="Use this option if this computer has no connection. The node does not have to run. The command then also saves a record of your action in FILE. Take the file to another member's computer, and type `moot submit FILE` there. To save the record as a QR code, choose a file name that ends in .svg or .png. To save it as text, choose .txt.",
    )
    yes = click.option(
        "--yes", is_flag=True, expose_value=False, callback=store_in_context, help="Do not ask before signing."
    )
    return yes(passphrase_option(offline(dry_run_option(function))))


def print_json(answer: Mapping[str, object]) -> None:
    """Print `answer` on one line of stdout, keys in the order given."""
    from folkmoot.cli.terminal.formatting import print_encoded_json

    print_encoded_json(json.dumps(answer, ensure_ascii=False).encode())
