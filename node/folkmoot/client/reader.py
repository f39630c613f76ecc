"""Read a council and follow what happens in it, without a key."""

import os
from collections.abc import Generator, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any, Self, TypeVar, overload

import msgspec

from folkmoot.client import waiting
from folkmoot.client.arguments import Duration, read_id, read_wait
from folkmoot.client.connection import Client, Event, UnknownPath
from folkmoot.client.program_files import CursorFile
from folkmoot.client.reconnecting_client import ReconnectingClient
from folkmoot.client.text_arguments import refuse_invalid_text
from folkmoot.engine.home.config import load_config
from folkmoot.errors import Refused
from folkmoot.support.manual import locate_pages
from folkmoot.views.schemas import CouncilLine, OperationAnswer
from folkmoot.views.schemas.decision_stream import Decision, DecisionPage
from folkmoot_protocol.ids import is_short_id

T = TypeVar("T")
_Path = str | os.PathLike[str]


@refuse_invalid_text
class Reader:
    """Reads one council through the node's API. It needs access to the node's data folder, but no key or membership."""

    council: str
    _patience: float = 0

    def __init__(self, council: str, home: _Path | None = None, *, wait: bool | None = None) -> None:
        """Connect to the node. Raise `Refused` with the rule `unknown-council` or `ambiguous`.

        council: the id or exact name of a council that the node has.
        home: the node's data folder; None for `MOOT_HOME` or the usual one.
        wait: whether to wait for a node that is not running, as for `Program`.
        """
        self.client = ReconnectingClient(load_config(None if home is None else Path(home)), wait)
        self.council = find_council(self.client, council).council
        """The council's id."""

    @overload
    def get(self, path: str, answer: type[T], **query: str | int | None) -> T: ...
    @overload
    def get(self, path: str, **query: str | int | None) -> Any: ...
    def get(self, path: str, answer: Any = object, **query: str | int | None) -> Any:
        """Send `GET /v1/councils/{council}PATH` to the node's API, and return the decoded response.

        path: such as `/proposals`. Ids in it can be the short ones that `moot` prints.
        answer: the type to decode the response into; by default plain lists and dicts.
        query: the path's parameters. One that it does not have is ignored, and a warning is logged.
        """
        if path and not path.startswith(("/", "?")):
            path = f"/{path}"
        try:
            return self.client.get(f"/v1/councils/{self.council}{path}", answer, **query)
        except UnknownPath as error:
            raise Refused(
                "unknown-path",
                f"The API has no path {path} for a council. "
                + locate_pages("All paths are listed in docs/reference/api.md."),
            ) from error
        except Refused as refused:
            if not isinstance(refused.__cause__, msgspec.ValidationError):
                raise
            raise Refused(
                "answer-type",
                f"The answer for {path} does not fit the type that was asked for: {refused.__cause__}. If the type is right, check that the node and this library have the same version.",
            ) from refused

    def decisions(self, cursor: str = "start", *, cursor_file: _Path | None = None) -> Generator[Decision, None, None]:
        """Yield each outcome of the council and of the federations above it, the oldest first, and wait for more.

        Refusals and failed votes are outcomes too. One that reaches the node late comes when it does. If its figures
        change, a decision comes again with the same `id`, and `changed` is true. The cursor outlasts a restore.

        cursor: where to begin: `start`, `now`, or the `cursor` of the last decision that you handled.
        cursor_file: a file in which the cursor is saved whenever you ask for the next decision. Once it exists, it
            replaces `cursor`.
        """
        file = CursorFile(cursor_file)
        cursor = file.load(cursor)
        # A report from a teller whose clock is ahead falls due without any change.
        with end_when_closed(), closing(self.client.follow(self.council, None, alive=True)) as changes:
            for _ in changes:
                while True:
                    page = self.client.get(f"/v1/councils/{self.council}/decisions", DecisionPage, cursor=cursor)
                    for decision in page.decisions:
                        self.client.check_running()
                        yield decision
                        file.save(decision.cursor)
                    cursor = page.cursor
                    file.save(cursor)
                    if not page.decisions:
                        break

    def events(self, cursor: str = "now", *, cursor_file: _Path | None = None) -> Generator[Event, None, None]:
        """Yield what happens in the council, such as each new operation in its log. `alive` events are left out.

        The event `above` says that a federation above has asked or decided something. A cursor does not bring it back.

        Raise `Refused` with the rule `cursor-invalid` if the node's log no longer matches what was read.

        cursor: where to begin: `now`, `start`, or the `cursor` of the last event that you handled.
        cursor_file: a file in which the cursor is saved whenever you ask for the next event. Once it exists, it
            replaces `cursor`.
        """
        file = CursorFile(cursor_file)
        with end_when_closed(), closing(self.client.follow(self.council, file.load(cursor))) as events:
            for event in events:
                if event.name == "ready":
                    file.save(event.cursor)
                yield event
                file.save(event.cursor)

    def operations(
        self, cursor: str = "start", *, cursor_file: _Path | None = None
    ) -> Generator[OperationAnswer, None, None]:
        """Yield the council's operations in the order in which they arrived on the node, and wait for further ones.

        The arguments and errors are those of `events`.
        """
        file = CursorFile(cursor_file)
        cursor = file.load(cursor)
        if cursor == "now":
            with end_when_closed(), closing(self.client.follow(self.council, cursor)) as events:
                cursor = next(events).cursor or cursor
                file.save(cursor)
        with end_when_closed(), closing(self.client.follow(self.council, None)) as changes:
            for _ in changes:
                while page := self.get("/operations", list[OperationAnswer], cursor=cursor):
                    for operation in page:
                        self.client.check_running()
                        yield operation
                        cursor = operation.cursor or cursor
                        file.save(cursor)

    def wait_for(self, *ids: str, timeout: float | Duration | None = 60) -> None:
        """Wait until each of these operations has done what it was signed for.

        A vote or an instruction is done when enough tellers of the ballot have confirmed it. Until the deadline, a
        later one can still take its place. A ballot is done when its result is final, for or against. A motion, a
        version of a text, a request to join or a departure is done when it is in force, after any endorsement. An
        equal decision counts for a motion. A recall also has to reach the common council. An answer to a vote from
        further up is followed into the common council's ballots, and no further. A node without that council's log
        cannot tell whether an answer was counted, and refuses with `kind` once it hears of the outcome.

        From `folkmoot/9` on, an answer is also done while it leads, once the federation's tellers have confirmed that.
        Under `folkmoot/10`, a list is done when it has reached the federation in a tally, after the closing time.
        `get("/standing/BALLOT")` tells how the answers stand.

        Raise `Refused` if one has failed, with the rule `late`, `replaced`, `overridden`, `cancelled`, `rejected`,
        `not-endorsed`, `no-quorum`, `lapsed` or `without-effect`, or `kind` if there is nothing to wait for, as after a
        comment. Raise `TimeoutError`, which says what is missing and withdraws nothing, when the time is up.

        A vote can be done although another device of the voter has answered differently. The key `fate` of
        `get("/operations/ID/progress")` is then `crossed`, and one more vote settles it.

        ids: of operations in this council. A proposal's id stands for its first version only.
        timeout: seconds or a duration, for all of them together; None for no limit.
        """
        waiting.wait_for(self.client, self.council, ids, None if timeout is None else read_wait(timeout, "timeout"))

    def certificate(self, ballot: str, *, with_casts: bool = False) -> bytes:
        """Return the file that proves a ballot's result, for `folkmoot_protocol.read_certificate`.

        with_casts: include the votes, so that anyone can count again. In an open vote, they show who voted how.
            If communes voted, the file has no votes either way.
        """
        path = f"/v1/councils/{self.council}/ballots/{read_id(ballot)}/certificate{'?casts=true' if with_casts else ''}"
        return waiting.retry(lambda: self.client.download(path), self._patience)

    def close(self) -> None:
        """Stop, also from another thread or a signal handler. The end of a `with` block does the same.

        Loops over `decisions`, `events` and `operations` end. Other calls, also those that are waiting, raise `Refused`
        with the rule `program-closed`.
        """
        self.client.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


@contextmanager
def end_when_closed() -> Iterator[None]:
    try:
        yield
    except Refused as refused:
        if refused.rule != "program-closed":
            raise


def find_council(client: Client, council: str) -> CouncilLine:
    """Return the council with this id, short id or exact name. Raise `Refused` unless the node has exactly one."""
    known = client.get("/v1/councils", list[CouncilLine])
    lines = [one for one in known if one.council == council]
    if not lines:
        is_short = is_short_id(council)
        lines = [one for one in known if one.name == council or (is_short and one.council.startswith(council))]
    if not lines:
        raise Refused("unknown-council", f"This node has no council with the id or exact name {council!r}.")
    if len(lines) > 1:
        ids = ", ".join(line.council for line in lines)
        raise Refused("ambiguous", f"Several councils are called {council!r}. Pass one of their ids: {ids}.")
    return lines[0]
