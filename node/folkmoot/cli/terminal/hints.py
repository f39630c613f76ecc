"""Say which command a person probably meant by words that are no command.

Meaning comes before spelling, since `import` looks like `export`. Without a good match there is no hint.
"""

import re
import sys
from collections.abc import Iterator, Sequence
from itertools import takewhile
from pathlib import Path
from typing import Final

import click

from folkmoot.cli.terminal.aliases import ALIASES, find_subcommand
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.hint_words import COMMON_VERBS, HINTS, OPTIONS, OTHER_WORDS, SUBJECTS, SYNONYMS
from folkmoot.support.manual import locate_pages

_MAX_MENTIONS: Final = 3
"""A word that more commands mention says too little about any of them."""


def explain_unknown_command(root: click.Context, path: str, args: Sequence[str]) -> str:
    """Return the error message for `args`, whose first word is no subcommand of `path`.

    path: the command's words after `moot`; empty for `moot` itself.
    """
    word = args[0].lower()
    hint = _find_hint(root, path, args)
    if not hint:
        hint = _find_hint(root, path, [re.sub("[a-z]+", _replace_synonym, arg.lower()) for arg in args])
    if not hint and not _is_known(word) and (path or not _find_subject(root, word)):
        hint = _correct_spelling(root, path, args) or _search_help(root, path, word)
    subjects = (_find_subject(root, arg.lower()) for arg in args[:2])
    if not hint and (related := _list_related(root, path or next(filter(None, subjects), None))):
        hint = f"These commands exist:\n{_format_rows(root, related)}"
    if word == "help" and not path and args[1:]:
        return f"There is no help on {args[1]!r}. {hint}\nTo list all commands: moot help all"
    return f"No such command {args[0]!r}. {hint}".strip()


def find_options(command: click.Command, typed: str) -> list[str]:
    """Return the options of `command` that do what `typed` does in other programs, or else that it misspells."""
    names = [name for param in command.params for name in (*param.opts, *param.secondary_opts) if name[0] == "-"]
    meant = next((ours.split() for words, ours in OPTIONS.items() if typed in words.split()), [])
    similar = [name for name in (*names, "--help") if _is_misspelling(typed.lstrip("-"), name.lstrip("-"))]
    return [name for name in meant if name in names] or similar


def check_first_argument(root: click.Context, name: str, command: click.Command, args: Sequence[str]) -> None:
    """Warn if a top-level command would take a guessed verb for a title or a file, as in `moot backup list`.

    At a terminal, raise `UsageError`. A script may mean the word, so it only gets a note on stderr.
    """
    word = args[0]
    arguments = [param.name for param in command.params if isinstance(param, click.Argument)]
    # Many words could be part of a title, but hardly anyone calls a new file `verify`.
    is_odd_file = arguments == ["file"] and _is_known(word) and not Path(word).exists()
    if swapped := _find_swapped(root, name, word):
        hint = _format_hint(root, swapped)
    elif is_odd_file or word in COMMON_VERBS or _look_up(_find_subject(root, name) or name, word):
        hint = _find_hint(root, name, args)
    else:
        return
    message = f"'moot {name}' has no subcommand {word!r}. {hint}".strip()
    is_group = isinstance(command, click.Group)
    if is_group or arguments:
        if not (sys.stdin.isatty() and sys.stderr.isatty()):
            print_notes(f"{message}\nThe word {word!r} is used as an argument.")
            return
        rest = f"COMMAND {word}" if is_group else f"[OPTIONS] -- {word}"
        message += f"\nIf {word!r} is a title or a name, type: moot {name} {rest}"
    raise click.UsageError(message, click.Context(command, root, name))


def explain_ballot_verb(root: click.Context, args: Sequence[str]) -> str:
    """Return the message for a subcommand after `moot vote`, as in `moot vote list`."""
    hint = _format_hint(root, _interpret(root, ["vote", *args]))
    as_title = f"If {args[0]!r} is a title, type: moot vote [OPTIONS] -- {args[0]}"
    return f"'moot vote' has no subcommand {args[0]!r}. {hint}".strip() + f"\n{as_title}"


def explain_unused_words(root: click.Context, name: str, args: Sequence[str]) -> str:
    """Return a hint or an empty text after the command `name` could not use its arguments,
    as in `moot show members`.
    """
    if name == "council" and len(args) > 1 and args[1] in COMMON_VERBS and _find_subject(root, args[0]):
        return _format_hint(root, _interpret(root, args))
    if name != "show" and args and (subject := _find_subject(root, args[0])):
        return _format_hint(root, _follow(root, subject, [name]))
    if name != "show" or not args:
        return ""
    if subject := _find_subject(root, args[0]):
        return _format_hint(root, _follow(root, subject, ["list" if args[0].endswith("s") else "show"]))
    return _format_hint(root, ["show"] if args[0] in ("list", "ls", "all") else [])


def _replace_synonym(word: re.Match[str]) -> str:
    return next((usual for words, usual in SYNONYMS.items() if word[0] in words.split()), word[0])


def _correct_spelling(root: click.Context, path: str, args: Sequence[str]) -> str:
    """Return a hint if the first word is a misspelt command, or else a misspelt word that has a hint."""
    word = args[0].lower()
    if similar := [f"{path} {name}".strip() for name in _list_names(root, path) if _is_misspelling(word, name)]:
        return _format_hint(
            root, [found for name in similar for found in (args[1:] and _follow(root, name, args[1:])) or [name]]
        )
    subjects = [form for name in " ".join([*HINTS, *SUBJECTS.values()]).split() for form in (name, f"{name}s")]
    known = [*subjects, *" ".join([*ALIASES, *HINTS.get(path, {})]).split()]
    # Among so many words, only swapped letters are surely a slip: `unlock` is not `unblock`.
    hints = (
        _find_hint(root, path, [name, *args[1:]])
        for name in known
        if sorted(name) == sorted(word) and _is_misspelling(word, name)
    )
    return next(filter(None, hints), "")


def _find_swapped(root: click.Context, verb: str, word: str) -> list[str]:
    """Return the listed command, if any, that has the words in the other order: `key export` for `export key`."""
    subject = _find_subject(root, word)
    if subject is None or not isinstance(group := _find_command(root, subject), click.Group):
        return []
    names = find_subcommand(group, subject, verb) or []
    return [f"{subject} {name}" for name in names if not group.commands[name].hidden]


def _find_hint(root: click.Context, path: str, args: Sequence[str]) -> str:
    """Return a hint for the meaning of `args` after the command `path`, or an empty text."""
    words = [arg.lower() for arg in takewhile(lambda arg: not arg.startswith("-"), args)]
    if not words:
        return ""
    if words[0] in ("help", "man"):
        topic = _follow(root, path, words[1:]) if path else _interpret(root, words[1:])
        about = topic[0] if len(topic) == 1 and _find_command(root, topic[0]) else path
        return f"Did you mean {' '.join(['moot', *about.split(), '--help'])}?"
    if not path:
        parts = re.split("[-_:]", words[0])
        return _format_hint(root, _interpret(root, words) or _interpret(root, parts + words[1:]))
    meant = _follow(root, _find_subject(root, path) or path, words)
    if not meant and path in ("council", "node") and _find_subject(root, words[0]):
        meant = _interpret(root, words)  # Everything belongs to these two, as in `moot council member add`.
    return _format_hint(root, meant)


def _interpret(root: click.Context, words: Sequence[str]) -> list[str]:
    """Return what words directly after `moot` mean: a subject and a verb in either order, or one of them."""
    if not words:
        return []
    first, *rest = words
    if {"vote", "votes"} & {*words[:2]} and (
        meant := _look_up("own vote", first) or _look_up("own vote", "".join(rest[:1]))
    ):
        return meant
    subject = _find_subject(root, first)
    if rest and subject and (meant := _follow(root, subject, rest)):
        return meant
    if rest and (second := _find_subject(root, rest[0])):
        meant = _follow(root, second, [first])
        if meant or not subject:
            return meant
    if rest and subject and subject not in HINTS and not _list_names(root, subject) and not _is_known(rest[0]):
        return [subject]  # The other words are its arguments.
    if rest and subject and (_is_known(rest[0]) or not _look_up("", first)):
        return []  # The subject cannot do that, so its usual command would be a wrong hint.
    if meant := _look_up("", first):
        return meant
    if subject is None:
        return _search_groups(root, first)
    listing = _follow(root, subject, ["list"]) if first.endswith("s") else []
    return listing or _follow(root, subject, [])


def _follow(root: click.Context, subject: str, words: Sequence[str]) -> list[str]:
    """Return what `words` mean after a command, or after another key of `HINTS`."""
    if not words:
        return _look_up(subject, ".") or [subject]
    group = _find_command(root, subject)
    if isinstance(group, click.Group) and (names := find_subcommand(group, subject, words[0])) is not None:
        path = " ".join([subject, *names])
        return _follow(root, path, words[1:]) or [path]
    return _look_up(subject, words[0])


def _look_up(subject: str, word: str) -> list[str]:
    for words, meant in HINTS.get(subject, {}).items():
        if words == "*" or word in words.split():
            return [meant] if meant[0].isupper() else meant.split(", ")
    return []


def _find_subject(root: click.Context, word: str) -> str | None:
    for form in (word, word.removesuffix("s")):
        for subject, names in SUBJECTS.items():
            if form in names.split():
                return subject
        if form and (form in HINTS or form in _list_names(root, "")):
            return form
    return None


def _list_related(root: click.Context, subject: str | None) -> list[str]:
    """Return the subcommands of a subject, or else the commands that its hints name."""
    if subject is None:
        return []
    hinted = (path for meant in HINTS.get(subject, {}).values() for path in meant.split(", "))
    subcommands = [f"{subject} {name}" for name in _list_names(root, subject)]
    return subcommands or [path for path in dict.fromkeys(hinted) if _find_command(root, path)]


def _search_groups(root: click.Context, word: str) -> list[str]:
    """Return the commands that `word` means for a member, a proposal or a vote, or as a subcommand's name or alias."""
    hinted = [
        path for subject in ("member", "proposal", "ballot") for path in _look_up(subject, word) if path.islower()
    ]
    named = [
        " ".join([name, *found])
        for name, group in _walk(root, "")
        if isinstance(group, click.Group) and (found := find_subcommand(group, name, word)) is not None
    ]
    return list(dict.fromkeys(hinted + named))


def _search_help(root: click.Context, path: str, word: str) -> str:
    """List the few commands below `path` whose summary contains `word`."""
    pattern = re.compile(rf"\b{re.escape(word.removesuffix('s'))}s?\b", re.IGNORECASE)
    found = [name for name, command in _walk(root, path) if pattern.search(command.get_short_help_str(200))]
    if len(word) < 4 or not 0 < len(found) <= _MAX_MENTIONS:
        return ""
    return f"The help mentions that word here:\n{_format_rows(root, found)}"


def _is_known(word: str) -> bool:
    """Return whether a word has a meaning of its own, so that it is no misspelling."""
    tables = (ALIASES, SYNONYMS, COMMON_VERBS, OTHER_WORDS, *HINTS.values())
    return any(word in words.split() for table in tables for words in table)


def _is_misspelling(word: str, name: str) -> bool:
    """Return whether `word` is the beginning of `name`, or differs from it by one slip after the first letter."""
    if len(word) < 3 or word[0] != name[0]:
        return False
    shorter_words, shorter_names = ({text[:i] + text[i + 1 :] for i in range(len(text))} for text in (word, name))
    if name.startswith(word) or word in shorter_names or name in shorter_words:
        return True
    # With another letter, a short word is usually another word: `cost` and `cast`.
    return bool(shorter_words & shorter_names) and (len(word) > 5 or sorted(word) == sorted(name))


def _find_command(root: click.Context, path: str) -> click.Command | None:
    """Return the command that `path` names, ignoring options. None if there is none, as without its feature."""
    command: click.Command | None = root.command
    for word in path.partition("--")[0].split():
        command = command.get_command(root, word) if isinstance(command, click.Group) else None
    return command


def _list_names(root: click.Context, path: str) -> list[str]:
    group = _find_command(root, path)
    if not isinstance(group, click.Group):
        return []
    return [name for name in group.list_commands(root) if not (path and group.commands[name].hidden)]


def _walk(root: click.Context, path: str) -> Iterator[tuple[str, click.Command]]:
    for name in _list_names(root, path):
        child = f"{path} {name}".strip()
        if (command := _find_command(root, child)) is not None:
            yield child, command
            yield from _walk(root, child)


def _format_hint(root: click.Context, meant: Sequence[str]) -> str:
    if meant and meant[0][0].isupper():
        return locate_pages(meant[0])
    paths = [path for path in meant if _find_command(root, path) is not None]
    if len(paths) > 1:
        return f"Did you mean one of these?\n{_format_rows(root, paths)}"
    return f"Did you mean moot {paths[0]}?\n  {_describe(root, paths[0])}" if paths else ""


def _format_rows(root: click.Context, paths: Sequence[str]) -> str:
    width = max(map(len, paths))
    return "\n".join(f"  moot {path:<{width}}  {_describe(root, path)}" for path in paths)


def _describe(root: click.Context, path: str) -> str:
    """Return the summary of a command, or the help of the option that `path` ends with."""
    command = _find_command(root, path)
    assert command is not None
    for param in command.params:
        if isinstance(param, click.Option) and path.split()[-1] in param.opts and param.help:
            return param.help
    return command.get_short_help_str(200)
