"""Lay out the help of a command from its docstring: a short page for `--help`, and a full one for `moot help COMMAND`.

The docstring begins with the description. These sections can follow, in this order:

    Details:

    Further paragraphs of the description, which only the full page has.

    Main options: --text, --file.

    Arguments:
        ENTRY: The id of the entry.

    JSON:
        entry: The id of the new entry.

The short page has fewer than 500 words. It leaves out the details, the terms and the JSON fields. If the docstring
names main options, it also leaves out the command's other options.

Under `JSON:`, a line that is not indented introduces the keys below it, such as `With --all, the fields are:`. A
command that prints one of the API's types only names that type: `JSON: the MotionAnswer.` A new command does that, and
passes that `Struct` to `print_answer`: mypy then checks the output, and `make docs` describes its fields.
"""

import inspect
import re
from typing import Final, NamedTuple

import click

_TERMS: Final = {
    "article": "A product that members can order.",
    "charter": "The rules that a council has set for itself, such as how many members must agree to a decision.",
    "common fund": "The money that belongs to the whole council.",
    "commune": "A council that belongs to a federation.",
    "counting computer": "A computer that counts the votes and puts the council's decisions into effect.",
    "delegate": "The person whom a council sends to a federation, to speak and vote on its behalf.",
    "federation": "A council whose members are other councils.",
    "gate": "A public server that connects phones to a council's web pages.",
    "hall": "The web pages that members use to take part in a council. One computer serves these pages.",
    "motion": "A proposed decision. It takes effect when enough members have agreed to it.",
    "node": "The part of Folkmoot that runs in the background and stores a council's data.",
    "rota": "The plan that says who does which task on which day.",
    "shift": "One person's task on one day.",
    "SPAN": "A length of time, such as 30m (minutes), 2h (hours) or 3d (days).",
}
"""Words that a newcomer does not know -> their definitions. Each page defines the words that it uses."""

_COMMON_OPTIONS: Final = frozenset(
    {"--council", "--alone", "--yes", "--passphrase-fd", "--offline", "--dry-run", "--json", "--help"}
)
"""Options that mean the same in many commands. A page lists them after the command's own options."""

_RARE_OPTIONS: Final = frozenset({"--passphrase-fd", "--offline"})
"""The common options that only the full page lists."""

_JSON_POINTER: Final = ' See "Output with --json" below.'
_COMMAND_OR_OPTION: Final = re.compile(r"`[^`]*`|^ *moot .*$|--[\w-]+", re.MULTILINE)
_TYPE_NAME: Final = re.compile(r"\b([A-Z]\w+) objects?\b")
_ARTICLES: Final = frozenset({"An", "One", "Each", "The"})

_Rows = list[tuple[str, str]]


class JsonPart(NamedTuple):
    """One form of the output of `--json`: a sentence that introduces it, and each key with its description."""

    introduction: str
    keys: _Rows


class _Docstring(NamedTuple):
    """The sections of a command's docstring. Those that it lacks are empty."""

    description: str
    details: str
    main_options: set[str]
    arguments: _Rows
    json: str


def format_short_page(ctx: click.Context) -> str:
    """Return what `--help` prints for the command that `ctx` belongs to."""
    docstring = _split_docstring(ctx.command)
    options = [option for option in ctx.command.get_params(ctx) if _is_main_option(option, docstring.main_options)]
    own, common = _list_options(ctx, options)
    common = [(name, text.removesuffix(_JSON_POINTER)) for name, text in common]
    formatter = _start_page(ctx, docstring.description, docstring.arguments)
    _write_section(formatter, "Commands", _list_subcommands(ctx.command))
    _write_section(formatter, "Main options" if docstring.main_options else "Options", own)
    _write_section(formatter, "Common options" if own else "Options", common)
    page = formatter.getvalue().rstrip("\n")
    if page == format_full_page(ctx):
        return page
    words = ctx.command_path.removeprefix(ctx.find_root().command_path).strip()
    return f"{page}\n\nFor all options, terms and JSON fields: moot help {words}"


def format_full_page(ctx: click.Context) -> str:
    """Return what `moot help COMMAND` prints, which is also the text of the reference and the man pages."""
    docstring = _split_docstring(ctx.command)
    description = f"{docstring.description}\n\n{docstring.details}".rstrip()
    own, common = _list_options(ctx, ctx.command.get_params(ctx))
    subcommands = _list_subcommands(ctx.command)
    texts = [description, *(text for _, text in (*docstring.arguments, *subcommands)), *(" ".join(row) for row in own)]
    formatter = _start_page(ctx, description, docstring.arguments)
    _write_section(formatter, "Terms", _find_terms("\n".join(texts)))
    _write_section(formatter, "Commands", subcommands)
    _write_section(formatter, "Options", own)
    _write_section(formatter, "Common options" if own else "Options", common)
    _write_json_section(formatter, describe_json_output(ctx.command))
    return formatter.getvalue().rstrip("\n")


def _start_page(ctx: click.Context, description: str, arguments: _Rows) -> click.HelpFormatter:
    formatter = ctx.make_formatter()
    ctx.command.format_usage(ctx, formatter)
    formatter.write_paragraph()
    with formatter.indentation():
        formatter.write_text(description)
    _write_section(formatter, "Arguments", arguments)
    return formatter


def _is_main_option(option: click.Parameter, main_options: set[str]) -> bool:
    if _COMMON_OPTIONS.intersection(option.opts):
        return _RARE_OPTIONS.isdisjoint(option.opts)
    return not main_options or any(name in main_options for name in option.opts)


def describe_json_output(command: click.Command) -> list[JsonPart]:
    """Return what a command prints with `--json`, according to its docstring. Empty if the docstring does not say."""
    first, *lines = _split_docstring(command).json.split("\n")
    parts = []
    if match := re.fullmatch(r" the (\w+)\.", first):
        parts.append(JsonPart(f"One {match[1]} object.", []))
    elif first:
        parts.append(JsonPart(f"One object with these fields:{first}", []))
    for block in re.split(r"\n(?=\S)", "\n".join(lines)) if lines else ():
        if block.startswith(" "):
            parts.append(JsonPart("One object with these fields:", _parse_notes(block)))
        else:
            introduction, _, notes = block.partition("\n")
            parts.append(JsonPart(introduction, _parse_notes(notes)))
    return parts


def _split_docstring(command: click.Command) -> _Docstring:
    rest, _, output = inspect.cleandoc(command.help or "").partition("\n\nJSON:")
    rest, _, arguments = rest.partition("\n\nArguments:\n")
    rest, _, options = rest.partition("\n\nMain options:")
    description, _, details = rest.partition("\n\nDetails:\n\n")
    return _Docstring(description, details, set(re.findall(r"--[\w-]+", options)), _parse_notes(arguments), output)


def _parse_notes(text: str) -> _Rows:
    """Parse the notes on arguments or JSON keys in a command's docstring into `(name, description)` rows.

    Each note has the form `name: description` and is indented by four. A line with more indentation continues a note.
    """
    notes = [" ".join(note.split()).partition(": ") for note in re.split(r"\n(?= {4}\S)", text) if note.strip()]
    return [(name, note) for name, _, note in notes]


def _list_options(ctx: click.Context, options: list[click.Parameter]) -> tuple[_Rows, _Rows]:
    """Return the help of a command's own options, and the help of the options that many commands share."""
    own = _Rows()
    common = _Rows()
    for option in options:
        if isinstance(option, click.Option) and (row := option.get_help_record(ctx)) is not None:
            is_own = _COMMON_OPTIONS.isdisjoint(option.opts) or (option.name == "yes" and option.expose_value)
            (own if is_own else common).append((row[0], _reword_range(row[1])))
    return own, common


def _reword_range(text: str) -> str:
    """Replace click's "1<=x<=50" in the help of an option with "allowed: 1 to 50", and drop ranges
    that have no upper end.
    """
    bounded = re.sub(r"  \[x>=?\d+\]|x>=?\d+; |; x>=?\d+", "", text)
    return re.sub(r"(\d+)<=x<=(\d+)", r"allowed: \1 to \2", bounded).replace("]  [", "; ")


def _list_subcommands(command: click.Command) -> _Rows:
    """Return the name and the summary of each visible subcommand, in alphabetical order."""
    subcommands = command.commands if isinstance(command, click.Group) else {}
    return [
        (name, subcommand.get_short_help_str(limit=100))
        for name, subcommand in sorted(subcommands.items())
        if not subcommand.hidden
    ]


def _find_terms(text: str) -> _Rows:
    """Return `(term, definition)` for each word of the glossary `_TERMS`, such as "charter", that a help text uses.

    Terms that these definitions use are included. Those that `text` defines, as in "A motion is a ...", are left out.
    """
    prose = " ".join(_COMMAND_OR_OPTION.sub("", text).split())
    used = {term for term in _TERMS if re.search(rf"\b{term}s?\b", prose)}
    # A definition can use another term.
    used |= {other for term in used for other in _TERMS if re.search(rf"\b{other}\b", _TERMS[term])}
    defined = {term for term in used if re.search(rf"\b(A|The) {term} is (a|the|one) ", prose)}
    return [(term, definition) for term, definition in _TERMS.items() if term in used - defined]


def _write_section(formatter: click.HelpFormatter, heading: str, rows: _Rows) -> None:
    if rows:
        with formatter.section(heading):
            formatter.write_dl(rows)


def _write_json_section(formatter: click.HelpFormatter, parts: list[JsonPart]) -> None:
    """Write what a command prints with `--json`, and where to look up the types that this mentions."""
    if not parts:
        return
    texts = [text for part in parts for text in (part.introduction, *(note for _, note in part.keys))]
    types = {name for text in texts for name in _TYPE_NAME.findall(text)} - _ARTICLES
    with formatter.section("Output with --json"):
        for part in parts:
            formatter.write_text(part.introduction)
            if part.keys:
                with formatter.indentation():
                    formatter.write_dl(part.keys)
        if types:
            which = f"{min(types)} objects" if len(types) == 1 else "each type of object"
            formatter.write_text(f"For the fields of {which}, see docs/reference/json.md.")
