"""The unlisted aliases of commands: the verbs that users of other programs type, such as `create` and `view`."""

from itertools import takewhile
from typing import Final

import click

from folkmoot.cli.terminal.formatting import print_lines
from folkmoot.support.manual import locate_pages

ALIASES: Final = {
    "list ls": "* list, node peers ., council tellers .",
    "show view info inspect describe": "* show, node status, node peers ., council tellers ., year report",
    "get": "key show, council show, ballot show, motion show, meeting show, order show, survey show, seat show",
    "status": "council show, ballot show, motion show, mandate show, endorse show, month show, order show, survey show, seat list, federation show, review list, till list, money list, hours list, rota list, council tellers .",
    "create new": "* create, * new, council found, federation found, ballot open, committee form, meeting call, order open, survey ask, bundle write, invite .",
    "init": "council found, federation found, key new",
    "generate gen": "key new, invite .",
    "start": "ballot open, order open, meeting begin",
    "schedule": "meeting call",
    "edit update modify": "* edit, committee change",
    "cancel abort": "* cancel, ballot withdraw, invite withdraw, meeting off, order back",
    "delete remove rm": "* delete, invite withdraw, device revoke, node peers forget, seat remove",
    "delete disband": "committee dissolve",
    "revoke": "invite withdraw, mandate recall",
    "close finish": "survey end, ideas end, meeting end",
    "undo revert": "* undo",
    "import load": "hours bring, money bring, seat bring, bundle read",
    "export save download": "hours export, money export, bundle write, ballot votes, certificate get",
    "confirm approve accept": "hours yes, money yes, till yes, seat grant",
    "reject decline deny": "hours no, money no, till no",
    "verify check validate": "* verify",
    "log logs history": "node logs, council epochs",
    "history": "hours list, money list, till list",
    "vote": "ballot cast",
    "result results outcome": "ballot show, survey show, ideas show",
    "balance": "hours list, money list, till list",
    "members": "council roll, committee show",
    "rules": "council charter",
    "archive hide": "council put-away",
    "restore recover": "key import",
    "passwd password": "key passphrase",
    "enroll": "* enrol",
    "up": "node start",
    "down shutdown": "node stop",
    "uninstall": "service remove",
    "connect": "node peers add, gate use",
    "block ban": "node peers away",
    "unblock unban": "node peers near, gate reopen",
    "reply": "review answer",
    "agenda": "meeting show",
    "unbundle": "bundle read",
    "unlink unpair": "device revoke",
    "rsvp": "meeting answer",
    "extend": "order longer",
    "reimburse": "till back",
    "deposit": "till put",
    "appoint": "mandate give",
}
"""Words with one meaning -> the commands that do exactly that. Each word is accepted in place of the last name.

`*` is any group, such as that of a new feature, and `.` is the group without a subcommand. Most commands are named in
full, because one name can mean different things: `order back` cancels, but `till back` reimburses.
"""

_MISLEADING: Final = ("app show", "device show", "month list")
"""The commands that `*` leaves out: they show an app's entries, a member's devices and a single month."""

_EXIT_CODES: Final = """Exit codes:
  0    Done.
  1    Refused, or a check found a problem. The output says why.
  2    Wrong usage.
  130  Ended with Ctrl-C.
For scripts, see docs/guides/scripting.md"""


def expand_top_alias(root: click.Context, moot: click.Group, args: list[str]) -> list[str]:
    """Return the words that `help ...` stands for. `help` alone prints the help, and exits."""
    alias, *rest = args
    # Help leaves out the options: one of them could take `--help` as its value, and the command would run.
    words = list(takewhile(lambda word: not word.startswith("-"), rest))
    if alias != "help" or root.resilient_parsing:
        return args
    if not words:
        print_lines(root.get_help())
        root.exit()
    if words[0] in ("exit", "exit-code", "exit-codes"):
        print_lines(locate_pages(_EXIT_CODES))
        root.exit()
    topic = expand_top_alias(root, moot, words)
    return [*topic, "--help"] if topic[0] in ("status", *moot.list_commands(root)) else args


def is_ballot_verb(root: click.Context, moot: click.Group, word: str) -> bool:
    """Return whether a word after `moot vote` seems to be a subcommand, such as `list`, and not a title."""
    from folkmoot.cli.terminal.hint_words import COMMON_VERBS, HINTS

    if word in {*COMMON_VERBS, *" ".join(HINTS["ballot"]).split()}:
        return True
    ballot = moot.get_command(root, "ballot")
    return isinstance(ballot, click.Group) and find_subcommand(ballot, "ballot", word) is not None


def find_subcommand(group: click.Group, path: str, word: str) -> list[str] | None:
    """Return the words that replace `word` after a group: one name, or none for the group itself. None if unknown.

    path: the group's words after `moot`, such as `node peers`.
    """
    if word in group.commands:
        return [word]
    for words, commands in ALIASES.items():
        for command in commands.split(", ") if word in words.split() else ():
            parent, _, name = command.rpartition(" ")
            if parent == "*" and f"{path} {name}" in _MISLEADING:
                continue
            if parent in (path, "*") and name in (".", *group.commands):
                return [] if name == "." else [name]
    return None
