"""The `moot` command: parse, call, print. It contains no rules.

`moot --help` must start at once, so only click is imported here. A command's module is loaded when the command is used,
and `COMMANDS` has what `--help` says about it.

Exit codes: 0 done, 1 refused (the reason on stderr), 2 wrong usage. Ctrl-C ends the process by its signal.
"""

import errno
import gc
import io
import os
import re
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from copy import copy
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

if TYPE_CHECKING:
    from click.shell_completion import CompletionItem

__all__ = ["COMMANDS", "FULL_HELP", "main", "moot"]

_NODE_DIR = Path(__file__).parent
_JSON_ERRORS = "--json-errors"
_TYPED_WORDS = "folkmoot.words"
_LISTS_ALL = "folkmoot.all"

FULL_HELP = "folkmoot.full-help"
"""With this key in `Context.meta`, a command's help is the full page of `moot help COMMAND`."""


@cache
def _list_feature_commands() -> dict[str, str]:
    """Map the name of each feature's command to its short help, which is the first line of its `command.py`."""
    commands = {}
    for path in sorted(_NODE_DIR.glob("features/*/command.py")):
        with path.open(encoding="utf-8") as file:
            commands[path.parent.name] = file.readline().strip('"\n')
    return commands


# Heading -> command -> short help. A test compares each line with the command's own.
COMMANDS: dict[str, dict[str, str]] = {
    "Get started": {
        "demo": "Watch three simulated councils decide something together.",
        "key": "Create and manage the secret key that proves who you are.",
        "node": "Start, stop and check Folkmoot's background program (the node).",
        "hall": "Open your council's web pages in your browser.",
        "completion": "Set up tab completion for moot in your shell.",
    },
    "Councils and their members": {
        "council": "Start a council, or look at the councils that you are in.",
        "invite": "Invite people to your council.",
        "join": "Ask to join a council.",
        "admit": "List requests to join, and let people in.",
        "absent": "Tell your council that you are away, or that you are back.",
        "leave": "Leave a council.",
        "remove": "Propose removing a member from the council.",
        "device": "Choose which computers and phones can act in your name.",
    },
    "Federations": {
        "federation": "Found, join or look at a federation of councils.",
        "seat": "Let further communes into a federation, or suspend or remove them.",
        "mandate": "Choose your council's delegate, and decide how the delegate votes.",
        "endorse": "Approve or reject a federation's decision before it applies.",
        "matter": "Choose which subjects your council leaves to a federation.",
        "review": "Ask or answer questions about a federation's decisions.",
    },
    "Discuss and decide": {
        "vote": "Answer a vote, a proposal, or a question of your federation.",
        "propose": "Propose a text for the council to discuss and adopt.",
        "amend": "Suggest a new version of a proposal.",
        "comment": "Comment on a proposal.",
        "touched": "Tell the others that a proposal or a vote strongly affects you.",
        "summary": "Summarise the reasons for and against a proposal.",
        "hide": "Ask that a comment be hidden.",
        "erase": "Delete something that you wrote.",
        "motion": "Ask the council to do something, such as change its rules.",
        "assent": "Agree to a proposal, a motion or someone's request to join.",
        "ballot": "Start a vote, take part in it, and see its result.",
        "remind": "Show who has not voted yet, and draft a reminder for them.",
        "count": "Count votes that are stored in a file, such as a spreadsheet.",
        "committee": "Let a few members (a committee) decide on the council's behalf.",
        "deed": "Record who will carry out a decision, and by when.",
    },
    "Everyday life": {},  # The commands of features that no other heading lists.
    "Look up and verify": {
        "show": "List the proposals, or show one item, such as a proposal or a vote.",
        "watch": "Follow a council's activity as it happens.",
        "verify": "Check a council's history, or a file that proves a decision.",
        "certificate": "Save or verify the proof of a vote's result.",
        "trace": "Show how the vote that you cast contributed to a decision.",
        "minutes": "Make a one-page record of a decision or a meeting.",
        "export": "Save all of a council's discussions and decisions in a file.",
    },
    "Without a connection": {
        "submit": "Hand in a vote or another action that was saved on an offline computer.",
        "bundle": "Use a file to carry a council's data to another computer.",
    },
    "Maintenance": {
        "doctor": "Find problems, and explain how to fix them.",
        "backup": "Save all your data, including your secret keys, in a backup file.",
        "restore": "Restore your data from a backup.",
        "repair": "Repair a damaged database.",
        "service": "Set up a server, or make Folkmoot start automatically.",
        "gate": "Let members open the council's web pages from anywhere.",
    },
}

COMMANDS["Everyday life"] = {
    name: line
    for name, line in _list_feature_commands().items()
    if all(name not in group for group in COMMANDS.values())
}

_MAIN_COMMANDS = {
    "Decide": ("vote", "propose", "show", "comment", "ballot", "verify"),
    "Councils and federations": ("council", "invite", "join", "admit", "federation", "mandate"),
    "This computer": ("demo", "key", "node", "hall", "doctor"),
}
"""What `moot --help` lists. `moot help all` lists all of `COMMANDS`."""


@cache
def _find_command_modules() -> dict[str, str]:
    """Map the name of each available command to the dotted name of its module."""
    packages = {
        file.removesuffix(".py"): "folkmoot.cli.commands." for file in os.listdir(_NODE_DIR / "cli" / "commands")
    }
    return {name: package + name for name, package in packages.items()} | {
        name: f"folkmoot.features.{name}.command" for name in _list_feature_commands()
    }


def _store_as_option(ctx: click.Context, _: click.Parameter, name: str | None) -> None:
    """Store the value of an `--as NAME` that follows a subcommand in the command's `CommandContext`."""
    if name is not None:
        from dataclasses import replace

        from folkmoot.cli.terminal.context import CommandContext

        parsed = CommandContext.from_as_option(name)
        ctx.obj = replace(ctx.ensure_object(CommandContext), name=parsed.name, seat=parsed.seat)


def _store_default_council(ctx: click.Context, _: click.Parameter, council: str | None) -> None:
    """Store the council for a command that has `--council`, but is given none."""
    if council is not None:
        from folkmoot.cli.terminal.context import DEFAULT_COUNCIL

        ctx.meta[DEFAULT_COUNCIL] = council


def _check_council_option(ctx: click.Context) -> None:
    """Raise `UsageError` if `-c` was typed before a command that would ignore it. `MOOT_COUNCIL` is only a default."""
    root = ctx.find_root()
    is_used = ctx is not root and any("--council" in param.opts for param in ctx.command.params)
    is_typed = root.get_parameter_source("council") is click.core.ParameterSource.COMMANDLINE
    if is_typed and not is_used and ctx.invoked_subcommand is None:
        raise _build_council_error(ctx)


def _build_council_error(ctx: click.Context) -> click.UsageError:
    subject = "Without a command, moot" if ctx.parent is None else f"'{ctx.command_path}'"
    return click.UsageError(f"{subject} does not take -c (--council). Type it without that option.", ctx)


def _check_texts(ctx: click.Context) -> None:
    """Raise `UnicodeEncodeError` for a text that is not UTF-8, unless it names a file, before anything is signed."""
    for param in ctx.command.params:
        value = ctx.params.get(param.name or "") if param.type is click.STRING else None
        for text in value if isinstance(value, tuple) else [value]:
            if isinstance(text, str) and not text.isascii() and not os.path.exists(text):
                text.encode()


class _Context(click.Context):
    """The context of every command below `moot`. It lays out the command's help in sections, and checks its input."""

    def invoke(self, callback: Any, /, *args: Any, **kwargs: Any) -> Any:
        _check_council_option(self)
        _check_texts(self)
        return super().invoke(callback, *args, **kwargs)

    def get_help(self) -> str:
        from folkmoot.cli.terminal.help_pages import format_full_page, format_short_page
        from folkmoot.support.manual import locate_pages

        format_page = format_full_page if FULL_HELP in self.meta else format_short_page
        return _lay_out_help(self, format_page, locate_pages)


def _lay_out_help(ctx: click.Context, format_page: Callable[[click.Context], str], locate: Callable[[str], str]) -> str:
    """Return a help page that fits the terminal.

    locate: replaces the names of the manual's pages with their full paths. It runs after click has wrapped the text,
        since click would break a long path.
    """
    if ctx.terminal_width is not None:  # The reference and the man pages set it, and are read on other computers.
        return format_page(ctx)
    if not sys.stdout.isatty():
        return locate(format_page(ctx))
    from folkmoot.cli.terminal.help_width import fit_help

    return fit_help(ctx, lambda ctx: locate(format_page(ctx)))


def _locate_index(text: str) -> str:
    """Do for the manual's first page what `folkmoot.support.manual.locate_pages` does, without importing it."""
    folder = _NODE_DIR / "manual" if (_NODE_DIR / "manual").is_dir() else _NODE_DIR.parents[1]
    return text.replace("docs/index.md", str(folder.resolve() / "docs" / "index.md"))


def _adapt_command(command: click.Command) -> None:
    """Accept `--as NAME` and `--json-errors` after a command and its subcommands too, and lay out their help.

    A command that has `--reason` or `--why` accepts both.
    """
    command.context_class = _Context
    if any(name in ("--reason", "--why") for param in command.params for name in param.opts):
        command.context_settings["token_normalize_func"] = lambda name: "reason" if name == "why" else name
    if all("--as" not in param.opts for param in command.params):
        command.params.append(
            click.Option(["--as"], metavar="NAME", hidden=True, expose_value=False, callback=_store_as_option)
        )
    if all(_JSON_ERRORS not in param.opts for param in command.params):
        command.params.append(click.Option([_JSON_ERRORS], is_flag=True, hidden=True, expose_value=False))
    for subcommand in command.commands.values() if isinstance(command, click.Group) else ():
        _adapt_command(subcommand)


def _add_list_show_aliases(command: click.Command) -> None:
    """Accept `list` for `show`, and the reverse, if a command has only one of them: no one remembers which."""
    if isinstance(command, click.Group):
        for missing, existing in (("list", "show"), ("show", "list")):
            if missing not in command.commands and existing in command.commands:
                alias = copy(command.commands[existing])
                alias.hidden = True
                command.add_command(alias, missing)


def _resolve_aliases(root: click.Context, path: str, command: click.Command, args: list[str]) -> list[str]:
    """Return the words after the command `path`, with the real name of each subcommand in place of an alias."""
    if not args:
        return args
    word = args[0]
    if word == _JSON_ERRORS or word.partition("=")[0] in ("--as", "-c", "--council"):
        length = 1 if word == _JSON_ERRORS or "=" in word else 2
        return args[:length] + _resolve_aliases(root, path, command, args[length:])
    if not re.fullmatch("[a-z][a-z-]*", word):
        return args
    if isinstance(command, click.Group):
        if word in command.commands:
            return [word, *_resolve_aliases(root, f"{path} {word}", command.commands[word], args[1:])]
        from folkmoot.cli.terminal.aliases import find_subcommand

        if (names := find_subcommand(command, path, word)) is not None:
            return names + args[1:]
    # A subclass of `Group` can take a title too. `moot show` changes nothing, so it tries the word first.
    # `moot vote` has checked its word already.
    is_checked = " " not in path and path not in ("show", "vote")
    if type(command) is not click.Group and is_checked and not root.resilient_parsing:
        from folkmoot.cli.terminal.hints import check_first_argument

        check_first_argument(root, path, command, args)
    return args


def _explain_unused_words(root: click.Context) -> str:
    """Return a hint after a command such as `moot show members` has failed, or an empty text."""
    from folkmoot.cli.terminal.hints import explain_unused_words

    name, *args = root.meta.get(_TYPED_WORDS, [""])
    return explain_unused_words(root, name, args)


class _Interrupted(BaseException):
    """Carries Ctrl-C past click, which would turn it into exit code 1."""


class _NodeStarted(BaseException):
    """The node was started for a command, which can now run again."""


class _MootGroup(click.Group):
    """The top-level group of `moot`, which imports each command only when it is used.

    The commands are the modules in `folkmoot.cli.commands`, and the `command.py` of each folder in `folkmoot.features`.
    """

    owns_process = False
    """Whether the process runs only this command, instead of being another program that calls `main`."""

    @contextmanager
    def loading_modules(self) -> Iterator[None]:
        """Keep the garbage collector from searching the modules that the block imports, which stay to the end."""
        from folkmoot.support.gc_pause import paused_gc

        with paused_gc():
            yield
            if self.owns_process:
                gc.freeze()

    def list_commands(self, ctx: click.Context) -> list[str]:
        modules = _find_command_modules()
        return [name for names in COMMANDS.values() for name in names if name in modules]

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in self.list_commands(ctx):
            return None
        from importlib import import_module

        with self.loading_modules():
            command = import_module(_find_command_modules()[cmd_name]).command
        assert isinstance(command, click.Command)
        _adapt_command(command)
        _add_list_show_aliases(command)
        return command

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        ctx.meta["folkmoot.line"] = list(args)  # A refusal may repeat the line with a correction.
        return super().parse_args(ctx, args)

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        ctx.meta[_TYPED_WORDS] = list(args)
        if args[0] == "help":
            ctx.meta[FULL_HELP] = True
        if args[:2] == ["help", "all"]:
            ctx.meta[_LISTS_ALL] = True
            args = ["help"]
        if args[0] in ("help", "status") and args[0] not in self.list_commands(ctx):
            from folkmoot.cli.terminal.aliases import expand_top_alias

            args = expand_top_alias(ctx, self, args)
            if args[0] == "status":
                _adapt_command(_status)
                return "status", _status, args[1:]
        if args[0] == "vote" and len(args) > 1 and not ctx.resilient_parsing:
            from folkmoot.cli.terminal.aliases import is_ballot_verb

            if is_ballot_verb(ctx, self, args[1]):
                from folkmoot.cli.terminal.hints import explain_ballot_verb

                raise click.UsageError(explain_ballot_verb(ctx, args[1:]), ctx)
        name, command, rest = super().resolve_command(ctx, args)
        return name, command, rest if command is None else _resolve_aliases(ctx, args[0], command, rest)

    def invoke(self, ctx: click.Context) -> object:
        try:
            return self._invoke_with_hints(ctx)
        except (KeyboardInterrupt, click.Abort) as error:
            # A prompt turns both Ctrl-C and the end of its input into `Abort`.
            if self.owns_process and KeyboardInterrupt in (type(error), type(error.__context__)):
                raise _Interrupted from error
            raise

    def _invoke_with_hints(self, ctx: click.Context) -> object:
        from folkmoot.errors import Refused, StoreFailed

        try:
            return super().invoke(ctx)
        except Refused as refused:
            from folkmoot.cli.terminal.advice import name_council, name_home

            if refused.rule == "no-node":
                from folkmoot.cli.commands._node_offer import offer_node

                if offer_node(ctx):
                    raise _NodeStarted from refused
            hint = _explain_unused_words(ctx) if refused.rule == "id-unknown" else ""
            message = name_home(name_council(refused.message, is_refusal=True))
            raise Refused(refused.rule, f"{message}\n{hint}" if hint else message) from refused
        except StoreFailed as failure:
            from folkmoot.cli.terminal.advice import name_home

            failure.args = (name_home(str(failure)),)
            raise
        except click.exceptions.NoSuchCommand as error:
            from folkmoot.cli.terminal.hints import explain_unknown_command

            path = (error.ctx or ctx).command_path.removeprefix(ctx.command_path).strip()
            words = ctx.meta[_TYPED_WORDS]
            unknown = words[words.index(error.command_name, len(path.split())) :]
            raise click.UsageError(explain_unknown_command(ctx, path, unknown), error.ctx) from error
        except click.NoSuchOption as error:
            from folkmoot.cli.terminal.hints import find_options

            command = (error.ctx or ctx).command
            is_last_word = not isinstance(command, click.Group) or command.invoke_without_command
            if error.option_name in ("-c", "--council") and is_last_word:
                raise _build_council_error(error.ctx or ctx) from error
            meant = " or ".join(map(repr, find_options(command, error.option_name)))
            raise click.UsageError(error.message + (f" Did you mean {meant}?" if meant else ""), error.ctx) from error
        except click.BadParameter as error:
            message = re.sub(r"a valid integer( range)?\.$", "a whole number.", error.message)
            message = re.sub(r"a valid float( range)?\.$", "a number.", message)
            message = re.sub(r"in the range (\d+)<=x<=(\d+)\.$", r"a number from \1 to \2.", message)
            message = re.sub(r"not in the range x>=(\d+)\.$", r"too small. Enter at least \1.", message)
            message = re.sub(r"not in the range x>(\d+)\.$", r"too small. Enter more than \1.", message)
            if message == error.message:
                raise
            raise click.BadParameter(message, error.ctx, error.param, error.param_hint) from error
        except click.UsageError as error:
            if error.ctx is None or not error.message.startswith("Got unexpected extra argument"):
                raise
            option_names = {name for option in error.ctx.command.params for name in option.opts}
            extra = re.search(r"^Got unexpected extra argument \((.*)\)$", error.message, re.DOTALL)
            has_no_arguments = not any(isinstance(param, click.Argument) for param in error.ctx.command.params)
            if hint := _explain_unused_words(ctx):
                advice = f"{error.message}. {hint}"
            elif has_no_arguments and "--council" in option_names and extra is not None:
                from folkmoot.support.system.shell import quote_argument

                advice = f"{error.message}. If that is a council, add: -c {quote_argument(extra[1])}"
            else:
                text_hint = ", and put your text after --text" if "--text" in option_names else ""
                advice = f"{error.message}. Put quotes around words that belong together{text_hint}."
            raise click.UsageError(advice, error.ctx) from error

    def get_help(self, ctx: click.Context) -> str:
        return _lay_out_help(ctx, super().get_help, _locate_index)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        summaries = {name: line for lines in COMMANDS.values() for name, line in lines.items()}
        available = set(self.list_commands(ctx))
        for heading, names in (COMMANDS if _LISTS_ALL in ctx.meta else _MAIN_COMMANDS).items():
            rows = [(name, summaries[name]) for name in names if name in available]
            if rows:
                with formatter.section(heading):
                    formatter.write_dl(rows, col_max=14)

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        # click's own version puts the options before the commands.
        self.format_commands(ctx, formatter)
        click.Command.format_options(self, ctx, formatter)

    def shell_complete(self, ctx: click.Context, incomplete: str) -> "list[CompletionItem]":
        # click's own version would load every command's module to read its short help.
        from click.shell_completion import CompletionItem

        available = set(self.list_commands(ctx))
        items = [
            CompletionItem(name, help=line)
            for lines in COMMANDS.values()
            for name, line in lines.items()
            if name in available and name.startswith(incomplete)
        ]
        return items or super(click.Group, self).shell_complete(ctx, incomplete)


def _print_version(ctx: click.Context, _: click.Parameter, is_requested: bool) -> None:
    if is_requested:
        from folkmoot.support.build import COMMIT, format_build, get_version

        click.echo(f"moot {format_build(get_version(), COMMIT)}")  # noqa: TID251  # one short line, at once
        ctx.exit()


@click.group(
    cls=_MootGroup,
    invoke_without_command=True,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
)
@click.option(
    "--as",
    "name",
    metavar="NAME",
    help="Say who you are, if several people use this computer. To act as your council's delegate, add its name: ana@Mill.",
)
@click.option(
    "-c",
    "--council",
    metavar="COUNCIL",
    envvar="MOOT_COUNCIL",
    expose_value=False,
    callback=_store_default_council,
    help="Say which council you mean, by its name or id. The default is MOOT_COUNCIL. Only commands about one council take it. It can also follow the command, and so can --as.",
)
@click.option(
    _JSON_ERRORS,
    is_flag=True,
    expose_value=False,
    help="For scripts: print an error on stderr as one line of JSON, with the fields `rule` and `message`. You can also set MOOT_JSON_ERRORS=1.",
)
@click.option(
    "--version",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_print_version,
    help="Show the version and its commit, and exit.",
)
@click.pass_context
def moot(ctx: click.Context, name: str | None) -> None:
    """Discuss and decide together, without a central server.

    \b
      moot                            See what waits for you, and what is new.
      moot vote TITLE yes             Answer it.
      moot propose TITLE --text TEXT  Propose something.

    `moot council found` starts a council: a group that decides together. Councils can form a federation, to which each
    of these communes sends a delegate.

    `moot help COMMAND` explains a command. `moot help all` lists all commands, also those for money, rotas, meetings
    and servers. The manual begins at docs/index.md.
    """
    from folkmoot.cli.terminal.context import CommandContext as Caller

    _check_council_option(ctx)
    ctx.obj = Caller.from_as_option(name)
    if ctx.invoked_subcommand is None:
        ctx.invoke(_status)


@click.command("status")
@click.pass_context
def _status(ctx: click.Context) -> None:
    """See what is waiting for you, and what is new. This is the same as `moot` without a command."""
    keystore = ctx.obj.keystore()
    people = keystore.people() if ctx.obj.name is None else [keystore.person(ctx.obj.person())]
    if not people:
        with moot.loading_modules():
            from folkmoot.cli.actions.tellers.own_teller import show_teller_overview

        if show_teller_overview(ctx.obj):
            return
        raise click.exceptions.NoArgsIsHelpError(ctx.find_root())  # there are no people here yet
    with moot.loading_modules():
        from folkmoot.cli.actions.overview import show_overview

    show_overview(ctx.obj, people)


def main(args: Sequence[str] | None = None) -> None:
    """Run `moot` with `args` (the process's own when None) and exit."""
    moot.owns_process = args is None
    for name in ("stdin", "stdout", "stderr"):
        if getattr(sys, name) is None:  # the parent process closed it
            setattr(sys, name, Path(os.devnull).open("r" if name == "stdin" else "w"))  # noqa: SIM115  # open to the end
    if isinstance(sys.stdout, io.TextIOWrapper):
        # A name with letters that the terminal does not have must not end the command.
        sys.stdout.reconfigure(errors="replace")
    if sys.platform == "win32":
        from folkmoot.support.system.windows_streams import prepare_streams

        prepare_streams()
    if "_MOOT_LINE" in os.environ and "_MOOT_COMPLETE" in os.environ:
        from folkmoot.cli.terminal.completion import print_completions

        print_completions(moot, os.environ["_MOOT_COMPLETE"].removesuffix("_complete"))
        sys.exit(0)
    # This is read before the arguments are parsed, since parsing can fail too.
    words = sys.argv[1:] if args is None else args
    has_json_errors = _JSON_ERRORS in words or os.environ.get("MOOT_JSON_ERRORS", "") not in ("", "0")
    try:
        # On Windows, click would replace wildcards, ~ and variables, even in quoted texts that are to be signed.
        code = moot(args=args, prog_name="moot", standalone_mode=False, windows_expand_args=False)
        sys.exit(code if isinstance(code, int) else 0)
    except _NodeStarted:
        main(args)
    except _Interrupted:
        _print_error("")
        _print_aborted(has_json_errors)
        # A shell leaves its loop only if the command dies of the signal. Python does that, after cleaning up, if no one
        # catches this exception. The hook only hides the traceback.
        sys.excepthook = lambda *_: None
        raise KeyboardInterrupt from None
    except click.ClickException as error:
        if has_json_errors:
            _print_json_error("usage" if isinstance(error, click.UsageError) else "refused", error.format_message())
        elif sys.stderr.isatty():
            error.show(message := io.StringIO())
            _print_error(message.getvalue().removesuffix("\n"))
        else:
            error.show()
        sys.exit(error.exit_code)
    except click.Abort:
        _print_aborted(has_json_errors)
        sys.exit(1)
    except Exception as fault:  # Refusals may come in groups, and their types are slow to import.
        refusals = _collect_refusals(fault)
        if not refusals:
            raise
        from folkmoot.cli.terminal.formatting import clean_lines

        for refusal in refusals:
            if has_json_errors:
                _print_json_error(getattr(refusal, "rule", "store"), str(refusal))
            else:
                _print_error(f"moot: {clean_lines(str(refusal))}")
        try:
            sys.stdout.flush()
        except OSError:  # Python would try again when it exits, print the error, and change the exit code to 120.
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        sys.exit(1)


def _print_error(message: str) -> None:
    from folkmoot.cli.terminal.formatting import print_notes

    print_notes(message)


def _print_aborted(as_json: bool) -> None:
    if as_json:
        _print_json_error("aborted", "Aborted.")
    else:
        _print_error("Aborted!")


def _print_json_error(rule: str, message: str) -> None:
    import json

    click.echo(json.dumps({"rule": rule, "message": message}), err=True)  # noqa: TID251  # JSON is never wrapped


def _collect_refusals(fault: Exception) -> list[Exception]:
    """Return the errors in `fault` that are meant for the user, such as `Refused`, unpacking exception groups.

    The list is empty if `fault` contains any other error, which is then a bug and needs its traceback.
    """
    from folkmoot.errors import Refused, StoreFailed
    from folkmoot_protocol.errors import Malformed

    if isinstance(fault, ExceptionGroup):
        parts = [_collect_refusals(part) for part in fault.exceptions]
        return [leaf for part in parts for leaf in part] if all(parts) else []
    if isinstance(fault, OSError) and fault.errno in (errno.ENOSPC, errno.EDQUOT):
        # The failed write is often to stdout, after the command has done its work, such as casting a vote.
        return [
            Refused(
                "disk-full",
                "The disk is full. Free some space. Then check whether the command has already done its work, before you type it again.",
            )
        ]
    if isinstance(fault, OSError) and fault.errno in (errno.EIO, errno.EROFS, errno.EFBIG):
        return [
            Refused(
                "file",
                f"{fault.filename or 'A file'} cannot be used ({fault.strerror}). Check its disk. Then check whether the command has already done its work, before you type it again.",
            )
        ]
    if isinstance(fault, UnicodeEncodeError):
        # Python passes undecodable input on as surrogates, which fail only when they are encoded.
        return [
            Refused(
                "text",
                "Some of what you entered is not UTF-8 text. If you copied it from an old file, type it by hand.",
            )
        ]
    return [fault] if isinstance(fault, Refused | StoreFailed | Malformed) else []
