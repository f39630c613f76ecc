"""Read a person's 24 recovery words from the terminal or from a file descriptor."""

import sys

import click

from folkmoot.cli.terminal import passphrase
from folkmoot.cli.terminal.formatting import print_notes, use_private_screen
from folkmoot.cli.terminal.prompts import ask, ask_number
from folkmoot.errors import Refused
from folkmoot.support.text_decoding import decode_unicode

words_option = click.option(
    "--words-fd",
    type=click.IntRange(min=0),
    metavar="N",
    help="For scripts: read the words from file descriptor N, instead of asking for them. The words can be on one line or on several.",
)
words_language_option = click.option(
    "--language",
    help="The language of the words, such as french. You need this option only if the command asks for it.",
)


def read_person_seed(words_fd: int | None, passphrase_fd: int | None, language: str | None) -> bytes:
    """Return the secret key that the words stand for. If the passphrase is piped, they come before it in that pipe."""
    from folkmoot.engine.home import recovery_words

    if words_fd is None and passphrase.is_passphrase_piped(passphrase_fd):
        words_fd = passphrase_fd
    if words_fd is None and sys.stdin.isatty() and sys.stderr.isatty():
        with use_private_screen():
            return _ask_until_valid(language)
    phrase = _ask_words() if words_fd is None else _read_words(words_fd)
    return recovery_words.words_to_seed(phrase, language)


def _read_words(descriptor: int) -> str:
    """Read the 24 recovery words from one line, or from the rows that `moot key export` prints.

    No further line is read, since the next one may be a passphrase.
    """
    from folkmoot.engine.home import recovery_words

    phrase = _read_text_line(descriptor)
    rows, rest = divmod(recovery_words.WORD_COUNT, len(recovery_words.split_words(phrase)) or 1)
    if rest == 0:
        phrase = "\n".join([phrase, *(_read_text_line(descriptor) for _ in range(1, rows))])
    return phrase


def _read_text_line(descriptor: int) -> str:
    text = decode_unicode(passphrase.read_line(descriptor))
    if text is None:  # Previews would show the secret words.
        raise Refused("file.encoding", "The words are not UTF-8 text. Save them as UTF-8, or type them.")
    return text


def _ask_until_valid(language: str | None) -> bytes:
    from folkmoot.engine.home import recovery_words

    phrase = _ask_words()
    while True:
        try:
            return recovery_words.words_to_seed(phrase, language)
        except Refused as refused:
            if refused.rule not in ("words-count", "words-unknown", "words-checksum"):
                raise
            print_notes([refused.message, "To give up, press Ctrl-C."])
        phrase = _ask_correction(phrase, language)


def _ask_correction(phrase: str, language: str | None) -> str:
    """Ask for one word of an invalid phrase, or for all if that cannot help. Return the new phrase."""
    from folkmoot.engine.home.recovery_words import WORD_COUNT, check_words, split_words

    checked = check_words(phrase, language)
    words = [word for word, _ in checked]
    unknown = [number for number, (_, is_known) in enumerate(checked, 1) if not is_known]
    if len(words) != WORD_COUNT or 2 * len(unknown) > WORD_COUNT:
        return _ask_words()
    if unknown:
        number = unknown[0]
    else:
        print_notes(" ".join(f"{number}:{word}" for number, word in enumerate(words, 1)))
        number = ask_number("Number of the word to correct, or 0 to type all again", 0, WORD_COUNT)
    if not number:
        return _ask_words()
    while len(typed := split_words(ask(f"Word {number}"))) not in (1, WORD_COUNT):
        print_notes("Type only this word.")
    return " ".join(typed if len(typed) == WORD_COUNT else [*words[: number - 1], *typed, *words[number:]])


def _ask_words() -> str:
    """Prompt for the 24 recovery words, and keep prompting until all of them have been entered.

    People may paste them in several lines, as they are on paper. Lines left unread would be run by the shell.
    """
    from folkmoot.engine.home import recovery_words

    phrase: str = ask("Your 24 recovery words")
    while (count := len(recovery_words.split_words(phrase))) < recovery_words.WORD_COUNT:
        phrase += " " + ask(f"{count} of {recovery_words.WORD_COUNT} words so far. Type the next ones")
    return phrase
