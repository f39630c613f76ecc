"""`moot doctor`: check this computer's settings, keys, disk, clock and connections, and say how to fix problems."""

from collections.abc import Iterator

import click

from folkmoot.cli.actions.pending_items import list_pending_items
from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas.maintenance import Finding

_STATE_PREFIXES = {"ok": "  ", "note": "- ", "bad": "! "}


@click.command("doctor", short_help="Find problems, and explain how to fix them.")
@json_option
@pass_command_context
def command(caller: CommandContext) -> None:
    """Find problems, and explain how to fix them.

    The command checks everything that Folkmoot needs on this computer. This includes the settings, the secret keys, the
    disk, the clock, the connections, and the address of the council's web pages.

    The command does not change anything. If there is a problem to fix, the exit code is 1.

    JSON:
        ok: True if there is no problem to fix.
        findings: A list of Finding objects.
    """

    from folkmoot.cli.commands._shared_home import use_shared_home
    from folkmoot.runtime.maintenance.council_doctor import STANDSTILL_CHECK

    use_shared_home("doctor")
    findings = []
    for finding in _collect_findings(caller):
        findings.append(finding)
        # A long log or a busy node takes a while, so print each finding at once.
        if not caller.as_json:
            print_lines(f"{_STATE_PREFIXES[finding.state]}{finding.check}: {clean_text(finding.message)}", hang=4)
            if finding.advice:
                print_lines(make_pasteable(f"    {use_page_terms(clean_text(finding.advice))}"))
    bad = [finding for finding in findings if finding.state == "bad"]
    if caller.as_json:
        print_json({"ok": not bad, "findings": findings})
    if bad:
        raise Refused("doctor", f"{pluralize(len(bad), 'problem')} to fix. Start with '{bad[0].check}'.")
    if not caller.as_json:
        is_stopped = any(finding.check == STANDSTILL_CHECK for finding in findings)
        print_lines(f"Decisions are on hold: see '{STANDSTILL_CHECK}' above." if is_stopped else "No problems found.")


def _collect_findings(caller: CommandContext) -> "Iterator[Finding]":
    from folkmoot.runtime.maintenance.doctor import examine_home

    is_running = False
    for finding in examine_home():
        yield finding
        is_running = is_running or (finding.check, finding.state) == ("node", "ok")
    if is_running:
        try:
            yield from list_pending_items(Client(caller.config()), caller)
        except Refused as refused:
            yield Finding(check="node", state="bad", message=refused.message, advice=None)
