"""`moot service`: manage the systemd service that starts the node when the computer boots, or set up a server."""

import contextlib
import os
import shlex
from pathlib import Path
from typing import TYPE_CHECKING

import click

from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import print_data, print_json, print_lines
from folkmoot.client import stop
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.config import load_config as load
from folkmoot.errors import Refused
from folkmoot.support.host_names import encode_host
from folkmoot.support.system import get_user, refuse_on_windows

if TYPE_CHECKING:
    from folkmoot.runtime.maintenance.host_setup import HostSetup


@click.group("service", short_help="Set up a server, or make Folkmoot start automatically.")
def command() -> None:
    """Set up a server, or make Folkmoot start automatically when the computer starts.

    These commands use systemd, the service manager of most Linux systems.
    """
    refuse_on_windows("run as a service", "type 'moot node start' after you sign in")


def _scope_options(function: click.decorators.FC) -> click.decorators.FC:
    function = click.option(
        "--user",
        metavar="NAME",
        default="folkmoot",
        show_default=True,
        help="The user account under which the node runs. Only for use with --system.",
    )(function)
    return click.option(
        "--system",
        is_flag=True,
        help="Use the system-wide service, instead of your personal one. The system-wide service is the usual choice for a computer that serves a council's web pages. With this option, you have to run the command as root.",
    )(function)


@command.command("install", short_help="Start Folkmoot now, and whenever the computer starts.")
@_scope_options
@click.option("--print", "only_print", is_flag=True, help="Print the systemd unit file, without installing it.")
@json_option
@pass_command_context
def install(caller: CommandContext, system: bool, user: str, only_print: bool) -> None:
    """Start Folkmoot now, and whenever the computer starts.

    The command installs the node as a systemd service. If the node is already running, the command restarts it. You can
    therefore use this command to restart the node after you update Folkmoot.

    With --system, the command also creates the data folder /var/lib/folkmoot and a user account for the node.

    If you installed Folkmoot as a Debian package, you do not need this command.

    JSON:
        unit: The path of the unit file, or null with --print.
        text: The content of the unit file.
        started: Whether the service was started.
        todo: The commands that you still have to run.
    """

    from folkmoot.runtime.maintenance import systemd as units

    if system and get_user() and not only_print:
        raise Refused(
            "unit-root",
            "Only root can install this for the whole system. Use sudo, or leave out --system to install it for your own account.",
        )
    home = Path("/var/lib/folkmoot") if system and "MOOT_HOME" not in os.environ else caller.config().home
    unit = units.Unit(home, units.get_node_command(), user if system else None)
    if only_print:
        if caller.as_json:
            return print_json({"unit": None, "text": unit.text(), "started": False, "todo": []})
        return print_data(f"{unit.text().rstrip()}\n")
    if (conflict := unit.check_available()) is not None:
        raise conflict
    config = load_config(home)  # the node would not start with wrong settings
    if not system:
        config.prepare()
    setup_commands = unit.list_setup_commands()
    start_commands = unit.list_start_commands()
    has_systemd = units.is_systemd_running()
    error = None
    if has_systemd:
        setup_commands, error = units.run_commands(setup_commands)
        if error is None and (refused := unit.check_runnable()) is not None:
            raise refused
    # Keep the unit that the package installed, since a second one would override it.
    packaged_unit = units.find_packaged_unit(home) if system else None
    path = packaged_unit or units.install_unit(unit)
    if has_systemd and error is None:
        with contextlib.suppress(Refused):
            stop(config)  # a node started by hand would keep systemd's from starting
        start_commands, error = units.run_commands(start_commands)
    started = not start_commands
    linger = [] if system or error is not None else ["loginctl enable-linger"]
    todo = [] if started else [*map(shlex.join, [*setup_commands, *start_commands]), *linger]
    if caller.as_json:
        print_json({"unit": str(path), "text": path.read_text(), "started": started, "todo": todo})
    else:
        print_lines(f"Installed as {path}.")
    if error is not None:
        raise Refused(
            "unit-start",
            f"systemd could not start the node ({error.splitlines()[0].rstrip('.')}). To find the cause: {unit.format_command('doctor')}\n"
            f"Once it is fixed: {' && '.join(todo)}"
            + (
                ""
                if system or get_user()
                else "\nThis is a node for root's own account. For the hall's node, add --system."
            ),
        )
    if caller.as_json:
        return None
    if started:
        print_lines(
            f"The node is running, and will start with the computer. To check it: {unit.format_command('node', 'status')}"
        )
        if not system:
            print_lines("To keep it running while you are logged out: loginctl enable-linger")
        return None
    print_lines("This computer does not run systemd, so the node was not started.")
    print_lines("On a computer with systemd, run:")
    for line in todo:
        print_lines(f"  {line}")
    print_lines("Without systemd, make the computer run this when it starts, as the user who owns the data folder:")
    print_lines(f"  MOOT_HOME={shlex.quote(str(home))} {shlex.join(unit.command)}")
    return None


@command.command("hall", short_help="Serve the council's web pages under your own domain name.")
@click.argument("name", metavar="DOMAIN")
@click.option("--mail", required=True, help="Your email address, for messages from the certificate authority.")
@click.option(
    "--dns",
    "service",
    default="desec",
    show_default=True,
    help="The name of your DNS provider, as listed by `lego dnshelp`.",
)
@click.option(
    "--user", metavar="NAME", default="folkmoot", show_default=True, help="The user account under which Folkmoot runs."
)
@click.option("--print", "only_print", is_flag=True, help="Print the systemd files, without installing them.")
@json_option
@pass_command_context
def hall(caller: CommandContext, name: str, mail: str, service: str, user: str, only_print: bool) -> None:
    """Serve the council's web pages under your own domain name, so that phones can open them.

    The command uses a program called `lego` to get an HTTPS certificate for this domain. Follow these steps as root:

    \b
    1. Type `moot service install --system`.
       Skip this step if you installed the Debian package.
    2. Install lego.
    3. At your DNS provider, create an access token for lego.
    4. Save the token in /etc/folkmoot/dns, as a line such as DESEC_TOKEN=...
    5. Type `moot service hall DOMAIN --mail ADDRESS`.

    The pages keep their old address until the certificate has been issued.

    Arguments:
        DOMAIN: The domain name for the pages, such as hall.example.org.

    JSON:
        files: An object that maps the path of each systemd file to its content.
        started: Whether the service was started.
        todo: The commands that you still have to run.
    """

    from folkmoot.runtime.maintenance import systemd as units
    from folkmoot.runtime.maintenance.lego_certificate_renewal import LegoCertificate, check_hall_name, set_hall_name
    from folkmoot.runtime.maintenance.lego_providers import check_provider

    home = Path("/var/lib/folkmoot") if "MOOT_HOME" not in os.environ else caller.config().home
    name = encode_host(name)
    certificate = LegoCertificate(name, home, user, service, encode_host(mail))
    files = {str(path): text for path, text in certificate.list_systemd_files().items()}
    if only_print:
        return _print_files(caller, files)
    if get_user():
        raise Refused("unit-root", "Only root can change what the system starts. Use sudo.")
    config = load(home)
    check_hall_name(config, name)
    check_provider(service)
    for path, text in certificate.list_systemd_files().items():
        units.write_unit_file(path, text)
    has_systemd = units.is_systemd_running()
    if has_systemd and (error := units.run_commands(certificate.list_fetch_commands())[1]) is not None:
        raise Refused(
            "hall-certificate",
            f"{'The certificate was not renewed' if certificate.chain.exists() else 'No certificate was issued'}, so the pages have not changed ({error.splitlines()[0].rstrip('.')}). To find the cause: "
            "journalctl -u folkmoot-hall\nThen run this command again.",
        )
    pending = certificate.list_start_commands()
    if has_systemd or certificate.chain.exists():
        # Set the name only now, because a hall that has a name but no certificate cannot serve anyone.
        set_hall_name(config, name)
    else:
        retry = ["moot", "service", "hall", name, "--mail", mail, "--dns", service, "--user", user]
        pending = [*certificate.list_fetch_commands(), tuple(retry)]
    if has_systemd:
        pending = _start_node(pending, "The certificate was issued, but the node did not start with it")
    todo = [shlex.join(argv) for argv in pending]
    return caller.print_answer(
        {"files": files, "started": not pending, "todo": todo},
        f"The pages are now at https://{name}"
        if not pending
        else "This computer does not run systemd. On one that does, run:\n" + "\n".join(f"  {line}" for line in todo),
    )


@command.command("gate")
@click.argument("domain")
@click.option(
    "--rooms",
    type=click.IntRange(1, 10_000),
    metavar="NUMBER",
    help="Also host up to NUMBER councils that have no computer of their own.",
)
@click.option(
    "--name",
    help="The name of the person or group that runs this server, such as 'Valley Federation'. Only for use with --rooms.",
)
@click.option(
    "--address", help="The postal address that appears in the server's legal notice. Only for use with --rooms."
)
@click.option(
    "--mail",
    help="The email address that receives problem reports and messages from the certificate authority. Only for use with --rooms.",
)
@click.option(
    "--dns",
    "service",
    help="The name of your DNS provider, as listed by `lego dnshelp`. Only for use with --rooms.  [default: desec]",
)
@click.option("--print", "only_print", is_flag=True, help="Print the systemd files, without installing them.")
@json_option
@pass_command_context
def gate(
    caller: CommandContext,
    domain: str,
    rooms: int | None,
    name: str | None,
    address: str | None,
    mail: str | None,
    service: str | None,
    only_print: bool,
) -> None:
    """Set up this server as a gate, which connects phones to councils' web pages.

    Each council that uses the gate gets a subdomain, such as millstreet.example.org. Port 443 must be free, and you
    need a domain that is used for nothing else. Follow these steps as root:

    \b
    1. Type `moot service install --system`.
    2. In the DNS settings of your domain, point *.DOMAIN to this server.
    3. Type `moot service gate DOMAIN`.

    With --rooms, the server also hosts councils that have no computer of their own. The server then needs an HTTPS
    certificate for *.DOMAIN, which it gets with a program called `lego`. In that case, also do the following before
    step 3:

    \b
    - Point DOMAIN itself to this server.
    - At your DNS provider, create an access token for lego.
    - Save the token in /etc/folkmoot/dns, as a line such as DESEC_TOKEN=...

    To change a setting later, repeat the command with the new value.

    Arguments:
        DOMAIN: The domain of the gate, such as example.org.

    JSON:
        files: An object that maps the path of each systemd file to its content.
        started: Whether the service was started.
        todo: The commands that you still have to run.
    """

    from folkmoot.runtime.maintenance import gate_setup
    from folkmoot.runtime.maintenance import systemd as units

    home = Path("/var/lib/folkmoot") if "MOOT_HOME" not in os.environ else caller.config().home
    if rooms is not None:
        from folkmoot.runtime.maintenance.host_setup import build_host_setup

        host = build_host_setup(load(home), domain, rooms, name, address, mail, service)
        return _set_up_host(caller, host, only_print=only_print)
    if any(option is not None for option in (name, address, mail, service)):
        raise click.UsageError("--name, --address, --mail and --dns can only be used with --rooms.")
    files = {str(path): text for path, text in gate_setup.list_systemd_files().items()}
    if only_print:
        return _print_files(caller, files)
    if get_user():
        raise Refused("unit-root", "Only root can change what the system starts. Use sudo.")
    config = load(home)
    domain = gate_setup.parse_gate_domain(config, domain)
    for path, text in gate_setup.list_systemd_files().items():
        units.write_unit_file(path, text)
    gate_setup.set_gate_domain(config, domain)
    pending = gate_setup.list_start_commands()
    if units.is_systemd_running():
        pending = _start_node(pending, "The node did not start as a gate")
    todo = [shlex.join(argv) for argv in pending]
    if caller.as_json:
        return print_json({"files": files, "started": not pending, "todo": todo})
    if pending:
        print_lines("This computer does not run systemd. On one that does, run:")
        for line in todo:
            print_lines(f"  {line}")
        return None
    print_lines(f"This server is now a gate. Point *.{domain} to it, if you have not done so yet.")
    unit = units.find_shared_unit()
    invite = "moot gate invite NAME" if unit is None else unit.format_command("gate", "invite", "NAME")
    print_lines(f"Then invite the first hall: {invite}")
    return None


def _print_files(caller: CommandContext, files: dict[str, str]) -> None:
    lines = "\n".join(f"# {path}\n{text}" for path, text in files.items()).rstrip()
    if caller.as_json:
        caller.print_answer({"files": files, "started": False, "todo": []}, lines)
    else:
        print_data(f"{lines}\n")


def _start_node(commands: list[tuple[str, ...]], failure: str) -> list[tuple[str, ...]]:
    """Run commands, and return those that remain. If one fails, raise `Refused` with the sentence `failure`."""
    from folkmoot.runtime.maintenance import systemd as units

    pending, error = units.run_commands(commands)
    if error is not None:
        raise Refused("unit-start", f"{failure} ({error.splitlines()[0].rstrip('.')}). To find the cause: moot doctor")
    return pending


def _set_up_host(caller: CommandContext, host: "HostSetup", *, only_print: bool) -> None:
    """Set up this server to host councils: write the systemd files, get an HTTPS certificate, and start the node.

    only_print: whether to print the systemd files, and change nothing.
    """

    from folkmoot.runtime.maintenance import systemd as units

    unit_files = host.list_systemd_files()
    files = {str(path): text for path, text in unit_files.items()}
    if only_print:
        return _print_files(caller, files)
    if get_user():
        raise Refused("unit-root", "Only root can change what the system starts. Use sudo.")
    host.check()
    for path, text in unit_files.items():
        units.write_unit_file(path, text)
    has_systemd = units.is_systemd_running()
    certificate = host.certificate
    if has_systemd and (error := units.run_commands(certificate.list_fetch_commands())[1]) is not None:
        raise Refused(
            "host-certificate",
            f"The server has no {'new ' if certificate.chain.exists() else ''}certificate yet ({error.splitlines()[0].rstrip('.')}). "
            f"To find the cause: journalctl -u {certificate.unit}\nThen run this command again.",
        )
    host.save_settings()
    pending = certificate.list_start_commands()
    if not has_systemd:
        pending = [*certificate.list_fetch_commands(), *pending[1:]]
    else:
        pending = _start_node(pending, "The node did not start with the new certificate")
    todo = [shlex.join(argv) for argv in pending]
    if pending:
        lines = ["systemd is not running here. Run these commands where it is:", *(f"  {line}" for line in todo)]
    else:
        link = host.find_start_link()
        domain = certificate.name
        lines = [
            f"This server hosts up to {host.rooms} councils. Point {domain} and *.{domain} to it, if you have not done so yet.",
            f"Anyone with this link can start one: {link}"
            if link
            else "To see the link for starting one: moot gate link",
        ]
    return caller.print_answer({"files": files, "started": not pending, "todo": todo}, lines)


@command.command("remove", short_help="Stop Folkmoot, and turn off its automatic start.")
@_scope_options
@json_option
@pass_command_context
def remove(caller: CommandContext, system: bool, user: str) -> None:
    """Stop Folkmoot, and turn off its automatic start.

    This command undoes `moot service install`. Your data is kept.

    JSON:
        removed: Whether there was a service to remove.
    """
    from folkmoot.runtime.maintenance import systemd as units

    unit = units.Unit(caller.config().home, (), user if system else None)
    if unit.path.exists() and units.is_systemd_running():
        units.run_command(unit.systemctl("disable", "--now", units.UNIT_NAME))
    removed = units.remove_unit(unit)
    if removed and units.is_systemd_running():
        units.run_command(unit.systemctl("daemon-reload"))
    return caller.print_answer(
        {"removed": removed},
        "The node no longer starts with the computer. Its data is still here."
        if removed
        else f"There is nothing to remove: {unit.path} does not exist.",
    )
