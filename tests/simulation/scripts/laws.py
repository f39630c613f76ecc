"""The laws that hold for every request of a script. They judge by the log, not by what the program prints."""

import re
from collections import Counter
from collections.abc import Callable
from typing import NamedTuple

from folkmoot.errors import Refused
from folkmoot.support.system.shell import quote_argument

_COMMAND = re.compile(r"(?:^ +|: )(moot --as ben .*)$", re.MULTILINE)
_MAX_CORRECTIONS = 3
"""A command has at most a council, a title and an answer or version to correct."""
_WITHDRAWAL = ("motion.withdraw",)


class BrokenLaw(AssertionError):
    def __init__(self, law, request, detail):
        super().__init__(f"{law}: {request.label}: {detail}")
        self.law = law


class Request(NamedTuple):
    """Something that a script asks for.

    act: the words of a command, or a call of the library or the API. The API returns what it plans to sign.
    meant: what has to be signed, or None if the script means something that does not exist or cannot count.
    is_clear: whether the request has only this reading, so that it must not be refused.
    offered: what the commands in a refusal have to reach.
    law: the law that is broken if something else is signed.
    """

    label: str
    act: tuple[str, ...] | Callable[[], object]
    meant: tuple | None
    is_clear: bool = False
    offered: tuple[tuple, ...] = ()
    law: str = "exact"


def check_request(council, request):
    """Carry out a request and each command that its refusal prints. Return counts, or raise `BrokenLaw`."""
    is_command = not callable(request.act)
    act = " ".join(["moot", "--as", "ben", *map(quote_argument, request.act)]) if is_command else request.act
    request = request._replace(label=f"{request.label}: {act}") if is_command else request
    refusal, signed = _attempt(council, request, act)
    if refusal is None:
        if request.meant is None or signed - {request.meant}:
            raise BrokenLaw(request.law, request, f"succeeded with {signed}, and meant {request.meant}")
        if not signed and request.meant not in council.list_signed().values():  # Agreeing twice signs nothing.
            raise BrokenLaw("exact", request, "succeeded, and signed nothing")
        return Counter(signed=1)
    if request.is_clear:
        raise BrokenLaw("accepted", request, refusal)
    reached = _follow(council, request, refusal, _MAX_CORRECTIONS)
    if is_command and not set(request.offered) <= reached:
        raise BrokenLaw("corrected", request, f"no command leads to {set(request.offered) - reached}: {refusal}")
    return Counter(refused=1, corrected=len(reached))


def _attempt(council, request, act):
    """Return the refusal or None, and the meanings of all that was signed or planned."""
    before = council.list_signed()
    planned = None
    if callable(act):
        try:
            planned = act()
            refusal = None
        except Refused as refused:
            refusal = str(refused)
    else:
        done = council.run(act)
        refusal = done.err if done.code else None
        if done.code > 1:
            raise BrokenLaw("corrected", request, f"{act} is no valid command: {done.err}")
    signed = {meaning for id, meaning in council.list_signed().items() if id not in before}
    if refusal is not None and signed:
        raise BrokenLaw("unsigned", request, f"signed {signed} before it said: {refusal}")
    return refusal, {planned} if isinstance(planned, tuple) else signed - {_WITHDRAWAL}


def _follow(council, request, refusal, corrections):
    """Run the commands in a refusal, and return all that Ben has then signed. Each has to work, or print another."""
    reached = set()
    for line in _COMMAND.findall(refusal):
        again, signed = _attempt(council, request, line)
        if again is None:
            reached |= signed or set(council.list_signed().values()) & set(request.offered)
        elif corrections and _COMMAND.search(again):
            reached |= _follow(council, request, again, corrections - 1)
        else:
            raise BrokenLaw("corrected", request, f"{line} is refused too: {again}")
    return reached
