"""Tab completion in bash, zsh and fish: commands and options, and also titles, councils and people.

click's own scripts are not used, because bash would insert a title unquoted, and run what it contains. Ours pass the
typed line in `_MOOT_LINE`. A script from an earlier release lacks that, and still gets commands and options from click.

Each line of the answer is `file`, or `plain,` and a candidate.
"""

import os
import re
from collections.abc import Callable, Iterable
from threading import Thread
from typing import Any, Final, NamedTuple

import click
from click.shell_completion import CompletionItem, ShellComplete

from folkmoot.cli.terminal.context import DEFAULT_COUNCIL, CommandContext

SCRIPTS: Final = {
    "bash": """\
_moot_completion() {
    local line
    COMPREPLY=()
    while IFS= read -r line; do
        case $line in
            plain,*) COMPREPLY+=("${line#plain,}") ;;
            file) compopt -o default ;;
        esac
    done < <(_MOOT_COMPLETE=bash_complete _MOOT_LINE=${COMP_LINE:0:COMP_POINT} _MOOT_WORD=$2 "${1/#\\~/$HOME}" 2>/dev/null)
}
complete -F _moot_completion moot
""",
    "zsh": """\
#compdef moot
_moot_completion() {
    local line
    local -a candidates
    for line in "${(@f)$(_MOOT_COMPLETE=zsh_complete _MOOT_LINE="${words[1,CURRENT]}" moot 2>/dev/null)}"; do
        case $line in
            plain,*) candidates+=("${line#plain,}") ;;
            file) _files ;;
        esac
    done
    compadd -M 'm:{[:lower:][:upper:]}={[:upper:][:lower:]}' -V moot -a candidates
}
if [[ $zsh_eval_context[-1] == loadautofunc ]]; then
    _moot_completion "$@"
else
    compdef _moot_completion moot
fi
""",
    "fish": """\
function _moot_completion
    set -l typed (commandline -cp | string collect)
    for line in (env _MOOT_COMPLETE=fish_complete _MOOT_LINE="$typed" moot 2>/dev/null)
        if test "$line" = file
            __fish_complete_path (commandline -ct)
        else
            string replace -- plain, '' $line
        end
    end
end
complete --no-files --command moot --arguments '(_moot_completion)'
""",
}
"""Shell -> the script that sets up completion."""

_SECONDS: Final = 5.0
"""How long the shell waits for a busy node."""
_MAX_TITLES: Final = 200
_SOURCES: Final = {
    "as": (),
    **dict.fromkeys(("council", "parent"), ("councils",)),
    **dict.fromkeys(("member", "members", "who"), ("roll",)),
    "ballot": ("ballots",),
    "proposal": ("proposals",),
    **dict.fromkeys(("decision", "on", "show what"), ("proposals", "ballots", "talks")),
    "vote title": ("ballots", "proposals"),
    **dict.fromkeys(("assent what", "endorse text", "review text"), ("proposals",)),
}
"""The name of a parameter, if necessary after its command -> the API's lists that have its values."""
_TOKEN: Final = re.compile(
    r"""(?P<space>\s+)|'(?P<single>[^']*)(?P<single_end>'?)|"(?P<double>(?:\\.?|[^"\\])*)(?P<double_end>"?)|\\(?P<escaped>.?)|(?P<plain>.)""",
    re.DOTALL,
)


class TypedLine(NamedTuple):
    """A command line up to the cursor.

    words: its words without quotes. The last one is being typed, and may be empty.
    quote: the quotation mark that is still open, if any.
    """

    words: list[str]
    quote: str


def split_line(line: str) -> TypedLine:
    """Split an unfinished command line as a shell does. Nothing is expanded."""
    words = [""]
    quote = ""
    for token in _TOKEN.finditer(line):
        if token["space"]:
            words.append("")
        elif token["single"] is not None:
            words[-1] += token["single"]
            quote = "" if token["single_end"] else "'"
        elif token["double"] is not None:
            words[-1] += re.sub(r'\\([\\"$`]|\Z)', r"\1", token["double"])
            quote = "" if token["double_end"] else '"'
        else:
            words[-1] += token["plain"] or token["escaped"]
    return TypedLine(words, quote)


def quote_for_bash(text: str, quote: str) -> str:
    """Return what bash has to insert for `text` to stay text, after the open quotation mark `quote`, if any."""
    if not quote:
        return re.sub(r"[^\w\x80-\U0010ffff.,/+-]", r"\\\g<0>", text)
    if quote == "'":
        quoted = text.replace("'", "'\\''")
    else:
        quoted = re.sub(r'[\\"$`]', r"\\\g<0>", text).replace("!", '"\\!"')
    # Readline takes a quotation mark at either end for the one that opens or closes the word.
    return f"{quote * quoted.startswith(quote)}{quoted}{quote * quoted.endswith(quote)}"


def print_completions(moot: click.Group, shell: str) -> None:
    """Print the candidates for the line in `_MOOT_LINE`."""
    line = os.environ["_MOOT_LINE"]
    words, quote = split_line(line.lstrip())
    root = click.Context(moot)
    _add_sources(moot, "")
    for word in words[1:-1]:
        if (command := moot.get_command(root, word)) is not None:
            _add_sources(command, word)
    items = ShellComplete(moot, {}, "moot", "_MOOT_COMPLETE").get_completions(words[1:-1], words[-1])
    option = words[-1].partition("=")[0] + "=" if re.match(r"--[\w-]+=", words[-1]) else ""
    # Bash replaces only the end of the word: what follows an open quotation mark, or a character such as `:`.
    kept = split_line(line.removesuffix(os.environ.get("_MOOT_WORD", ""))).words[-1]
    for item in items:
        value = option + item.value
        if item.type != "plain":
            click.echo("file")
        elif shell == "bash":
            click.echo(f"plain,{quote_for_bash(value[len(kept) :], quote)}")
        else:
            click.echo(f"plain,{value}" + (f"\t{item.help}" if shell == "fish" and item.help else ""))


class _NodeValue(click.types.StringParamType):
    """A text whose candidates are in the node's lists `sources`. Without any, they are the names of the keys here."""

    def __init__(self, sources: tuple[str, ...]) -> None:
        self._sources = sources

    def shell_complete(self, ctx: click.Context, param: click.Parameter, incomplete: str) -> list[CompletionItem]:
        from folkmoot.cli.terminal.formatting import clean_text

        values = _collect_in_time(lambda: _list_values(ctx, self._sources))
        # A title that begins with a dash would be taken for an option.
        usable = [value for value in dict.fromkeys(values) if value == clean_text(value) and value[:1] not in "-~"]
        matches = [value for value in usable if value.startswith(incomplete)]
        matches = matches or [value for value in usable if value[: len(incomplete)].lower() == incomplete.lower()]
        return [CompletionItem(value) for value in matches]


def _add_sources(command: click.Command, top_name: str) -> None:
    for param in command.params:
        name = "as" if "--as" in param.opts else str(param.name)
        if name == "as" and isinstance(param, click.Option):
            param.hidden = False  # Only the help pages leave it out.
        sources = _SOURCES.get(f"{top_name} {name}", _SOURCES.get(name))
        if sources is not None and param.type is click.STRING:
            param.type = _NodeValue(sources)
    for subcommand in command.commands.values() if isinstance(command, click.Group) else ():
        _add_sources(subcommand, top_name)


def _collect_in_time(produce: Callable[[], Iterable[str]]) -> list[str]:
    """Return the values that `produce` yields before the time is up, or before it is refused."""
    from folkmoot.errors import Refused

    values: list[str] = []

    def collect() -> None:
        try:
            values.extend(produce())
        except Refused:
            return  # A message, such as that no node runs, would garble the line that is being typed.

    thread = Thread(target=collect, daemon=True)
    thread.start()
    thread.join(_SECONDS)
    return list(values)


def _list_values(ctx: click.Context, sources: tuple[str, ...]) -> Iterable[str]:
    caller = ctx.find_object(CommandContext) or CommandContext()
    if not sources:
        yield from caller.keystore().names()
        return
    from folkmoot.client import Client
    from folkmoot.support.name_matching import find_by_name

    client = Client(caller.config())
    councils = client.get("/v1/councils", list[dict[str, Any]])
    if sources == ("councils",):
        yield from (council["name"] for council in councils if not council["put_away"])
        return
    query = caller.council or ctx.meta.get(DEFAULT_COUNCIL)
    # A member names a vote of the common council while `-c` names their own.
    if sources != ("roll",) and ctx.command_path.split()[1] in ("mandate", "endorse", "review", "vote"):
        query = None
    if query:
        councils = find_by_name(councils, query, lambda one: [one["name"]], lambda one: [one["council"]])
    for council in councils:
        for source in sources if query or not council["put_away"] else ():
            rows = client.get(f"/v1/councils/{council['council']}/{source}", list[dict[str, Any]], most=_MAX_TITLES)
            shown = [row for row in rows if source != "talks" or not row["hidden"]]
            yield from filter(None, (row["name" if source == "roll" else "title"] for row in shown))
