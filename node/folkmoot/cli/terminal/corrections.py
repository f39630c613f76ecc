"""Offer the running command again, once for each reading of an unclear argument."""

from collections.abc import Collection, Sequence

from folkmoot.cli.terminal.typed_command import format_command, get_typed_words, list_owners


def offer_corrections(typed: str, corrections: Sequence[str], options: Collection[str] = ()) -> str:
    """Return the end of a refusal that repeats the running command once for each correction of an argument.

    It is empty if there are no corrections, or if the text was not on the command line, as after a prompt.

    options: those whose value `typed` can be. Equal values of other options stay.
    """
    words = get_typed_words()
    place = _locate_value(words, typed, options)
    if place is None or not corrections:
        return ""
    option = words[place].removesuffix(typed)
    lines = ([*words[:place], option + correction, *words[place + 1 :]] for correction in corrections)
    advice = "If you mean this, type:" if len(corrections) == 1 else "Type the one that you mean:"
    return "\n  ".join([advice, *map(format_command, lines)])


def _locate_value(words: Sequence[str], value: str, options: Collection[str]) -> int | None:
    """Return the index of the last word that gives `value` as an argument, or to one of `options`."""
    owners = list(list_owners(words))
    joined = {f"{option}={value}" for option in options}
    for index in reversed(range(1, len(words))):
        if words[index] in joined or (words[index] == value and (not owners[index] or words[index - 1] in options)):
            return index
    return None
