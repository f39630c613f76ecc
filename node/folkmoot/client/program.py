"""Programs that write in a member's name: read a council, follow what happens, comment, propose, vote.

`moot device program` makes the key. The node of the council runs on the same computer:

    from folkmoot import Program

    bot = Program("Reminder bot.key", wait=True)
    for operation in bot.operations(cursor_file="reminder.cursor"):
        if operation.kind == "ballot.open":
            bot.comment(operation.id, "Please vote before Sunday.", once=operation.id)

Everything that the node or this client refuses raises `Refused`, with a message for people.
"""

import os
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Literal, cast

import msgspec

from folkmoot.client.anchors import ensure_anchor, find_question_above
from folkmoot.client.arguments import Duration, read_id, read_wait
from folkmoot.client.commissioning import Commissioning
from folkmoot.client.deciding import Deciding, refuse_malformed
from folkmoot.client.fields import sign_fields
from folkmoot.client.planning import Planning
from folkmoot.client.program_files import OnceFile
from folkmoot.client.reader import Reader, end_when_closed
from folkmoot.client.reconnecting_client import NODE_IS_DOWN, ReconnectingClient
from folkmoot.client.signer import AttachmentList, MemberSigner, submit_operation
from folkmoot.client.text_arguments import refuse_invalid_text
from folkmoot.client.waiting import NOT_IN_LOG, retry
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import Secrets
from folkmoot.engine.home.program_keys import read_key_file
from folkmoot.engine.home.signing_key import SeedKey, SigningKey
from folkmoot.errors import Refused
from folkmoot.plugins.own_kinds import OWN_KIND_HINT, is_own_kind
from folkmoot.support.user_paths import expand_path
from folkmoot.views.schemas import CouncilLine, DraftAnswer, MemberAnswer, Outcome
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.questions import Question
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Envelope, select_inline_contents

__all__ = ["Program", "Refused", "check_fields"]

_Path = str | os.PathLike[str]


@dataclass(frozen=True, slots=True)
class _ProgramSigner(MemberSigner):
    """A signer that saves the operation in `once`, if that is set, before it sends it."""

    once: OnceFile | None = None
    key: SigningKey | None = None

    @property
    def device_key(self) -> SigningKey:
        return self.key or SeedKey(self.secrets.device_seed)

    def sign_body(
        self,
        kind: str,
        body: Body | Callable[[DraftAnswer], Body],
        attached: AttachmentList | None = None,
        needs: Iterable[str] = (),
    ) -> str:
        if self.once is None:
            return MemberSigner.sign_body(self, kind, body, attached, needs)
        contents = () if attached is None else tuple(attached.contents)
        envelope = self._build_signed(kind, body, contents, needs)
        try:
            self.once.create(envelope, contents)
        except FileExistsError:
            return self.send_again(*self.once.load() or (envelope, contents))
        try:
            return submit_operation(self.client, envelope, contents)
        except Refused as refused:
            if refused.rule not in {*NODE_IS_DOWN, "program-closed", "waiting"} and not self._is_in_log(envelope):
                self.once.delete()
            raise

    def _build_signed(
        self, kind: str, body: Body | Callable[[DraftAnswer], Body], contents: tuple[Content, ...], needs: Iterable[str]
    ) -> Envelope:
        """Also let the node try the operation out, since one without effect would stay in the log for ever."""
        envelope = MemberSigner._build_signed(self, kind, body, contents, needs)
        trial = Envelope(envelope.operation, select_inline_contents(contents))
        if reason := self.client.send("/v1/operations?dry=true", trial.encode(), Outcome).without_effect:
            raise Refused("without-effect", f"This was not recorded, since it would have no effect: {reason}")
        return envelope

    def send_again(self, envelope: Envelope, contents: Sequence[Content]) -> str:
        """Submit an operation that may have arrived before, and return its id."""
        try:
            return submit_operation(self.client, envelope, contents)
        except Refused as refused:
            # A large attachment was erased since, or its operation waits for others that a restore has lost.
            if refused.rule not in ("erased", "unknown-operation", "waiting"):
                raise
            return format_operation_id(envelope.operation.id)

    def _is_in_log(self, envelope: Envelope) -> bool:
        try:
            self.client.get(f"{self.path}/operations/{format_operation_id(envelope.operation.id)}", object)
        except Refused as refused:
            if refused.rule != "unknown-operation":
                raise
            return False
        return True


@refuse_invalid_text
class Program(Planning, Commissioning, Deciding, Reader):
    """A program with a key of its own, which writes in one council in a member's name.

    The methods that write take `once`, a name of your choice, such as the id of the operation that you answer. Only the
    first call with that name and kind signs an operation. Later ones return its id, also after a restart.
    """

    _signer: _ProgramSigner

    me: MemberAnswer

    def __init__(
        self,
        key: _Path,
        home: _Path | None = None,
        *,
        wait: bool | None = None,
        once_folder: _Path | None = None,
        patience: float | Duration = 0,
    ) -> None:
        """Read the program's key from a file, and connect to the node.

        key: the path of that file.
        home: the node's data folder; None for `MOOT_HOME` or the usual one.
        wait: whether to wait for a node that is not running, instead of raising `Refused`. By default, the program
            waits only during a loop such as that over `events` or `questions`, and in a call that was already waiting.
        once_folder: where to keep what was written with `once`; None for the key's path followed by `.once`.
        patience: how long (seconds or a duration) a call waits for an id that it names to arrive from another node.
        """
        self._patience = read_wait(patience, "patience")
        self._once_folder = expand_path(once_folder or f"{os.fspath(key)}.once").absolute()
        key_file = read_key_file(key)
        seed = bytes.fromhex(key_file.seed)
        self.client = ReconnectingClient(load_config(None if home is None else Path(home)), wait)
        self.council = key_file.council
        """The id of the council in which the program acts."""
        did = format_did_key(derive_public_key(seed))
        roll = self.get("/roll", list[MemberAnswer])
        me = next((member for member in roll if did in member.devices or did in member.programs), None)
        if me is None:
            raise Refused(
                "not-enrolled",
                f"The council does not list the key of {key_file.name}: it has not been recorded yet, or was removed. To check: moot device list",
            )
        line = next(
            line for line in self.client.get("/v1/councils", list[CouncilLine]) if line.council == key_file.council
        )
        self.me = me
        """The member in whose name the program writes."""
        self._signer = _ProgramSigner(
            self.client, line, me, key_file.name, lambda: Secrets(b"", seed), cached_roll=roll
        )

    @classmethod
    def _open_as(
        cls,
        client: ReconnectingClient,
        line: CouncilLine,
        me: MemberAnswer,
        key: SigningKey,
        folder: Path,
        patience: float,
    ) -> "Program":
        """Return a program that signs for `me` with `key`."""
        self = cls.__new__(cls)
        self.client = client.branch()
        self.council = line.council
        self.me = me
        self._once_folder = folder
        self._patience = patience
        keys = Secrets(b"", key.seed if isinstance(key, SeedKey) else b"")
        self._signer = _ProgramSigner(self.client, line, me, me.name, lambda: keys, key=key)
        return self

    def questions(self, *, wait: bool = True) -> Generator[Question, None, None]:
        """Yield what this member has yet to answer, from this council and every tier above, and wait for new questions.

        The open ones come first, the most urgent at the start. A loop yields each `key` once while it stays open.
        There is no cursor: after a restart, whatever is still unanswered comes again. What a person is asked as a
        delegate comes from her program in the federation.

        wait: False to end after those that are open now.
        """
        if not wait:
            yield from self._list_questions()
            return
        known = set[str]()
        # Some questions begin at a time of day, or are reported by a teller, so quiet periods are checked too.
        with end_when_closed(), closing(self.client.follow(self.council, None, alive=True)) as changes:
            for _ in changes:
                listed = self._list_questions()
                for question in (one for one in listed if one.key not in known):
                    self.client.check_running()
                    yield question
                known = {one.key for one in listed}

    def answer(
        self,
        question: Question,
        choice: str | Sequence[str | Sequence[str]] | Mapping[str, int],
        *,
        reason: str | None = None,
        attached: str | None = None,
        once: str | None = None,
    ) -> str:
        """Sign the vote, agreement, approval or answer that a question needs, and return an id for `wait_for`.

        An agreement is to exactly the version that the question names, also if the text has been changed since. It is
        refused if another version has been adopted meanwhile (`motion-version`). Only `yes` can be signed there, and
        anything else is refused (`choice`). While a vote is open, you can change the answer by passing the same
        question again. The question's `details` say what else an answer signs.

        Raise `Refused` as `vote`, `assent`, `endorse` and `instruct` do, for a question that was put to another member
        or role (`question-role`), and unless the key was made with `--may everything` (`program-limit`).

        question: from this program's `questions`.
        choice: one of its `answers`, or a choice among its `options` as for `vote`.
        reason: a text for the members of this council. With an approval, the federation can read it too.
        attached: the question's `attached`. Without it, a yes is refused if a rota or closing of accounts is attached.
        """
        from folkmoot.client.answering import check_answer, sign_answer

        check_answer(self._signer, question, choice)
        if question.method == "vote":
            return self.vote(question.id, choice, reason=reason, attached=attached, once=once)
        if question.method == "seat":
            return self.seat(question.id, reason=reason, once=once)[0]
        if question.method == "instruct":
            return self.instruct(question.id, choice, reason=reason, attached=attached, once=once)
        if question.method == "endorse":
            word = cast('Literal["yes", "no", "abstain"]', choice)  # `endorse` refuses anything else.
            return self.endorse(question.id, word, why=reason or "", vote=True, attached=attached, once=once)
        (id,) = self._decide("answer", lambda: [sign_answer(self._signer, question, choice, reason, attached)], once)
        return id

    def _list_questions(self) -> list[Question]:
        return self.client.get(f"/v1/councils/{self.council}/questions", list[Question], membership=self.me.membership)

    def comment(self, on: str, text: str, *, once: str | None = None) -> str:
        """Comment on a proposal, a version, a vote or a comment, and return the new comment's id.

        on: the id of what it is about. A comment on a federation's question, from `/asked`, stays in this council.
            The first one on each question needs a key that may also sign `talk.about`.
        """

        def write(signer: MemberSigner) -> str:
            try:
                return sign_fields(signer, "comment.write", {"on": on, "text": text})
            except Refused as refused:
                question = find_question_above(signer, on) if refused.rule in NOT_IN_LOG else None
                if question is None:
                    raise
            # The anchor has another signer, so that `once` stands for the comment.
            anchor = ensure_anchor(self._signer, question)
            return sign_fields(signer, "comment.write", {"on": anchor, "text": text})

        return self._write("comment.write", write, once)

    def propose(self, title: str, text: str, *, once: str | None = None) -> str:
        """Publish a text as a new proposal for the council to discuss, in the member's name. Return the proposal's id.

        This neither agrees to the proposal nor starts a vote on it.
        """
        return self.sign("proposal.open", title=title, text=text, once=once)

    def vote(
        self,
        ballot: str,
        choice: str | Sequence[str | Sequence[str]] | Mapping[str, int],
        *,
        reason: str | None = None,
        attached: str | None = None,
        once: str | None = None,
    ) -> str:
        """Vote in a ballot, or change the vote, and return its id. `wait_for` tells when the tellers have it.

        Raise `Refused` if the vote would not count, for example with the rule `choice`, `ballot-closed`, or
        `overridden` if it is against a delegate's instruction. Only a program that may sign all kinds of operations can
        vote.

        ballot: the ballot's id.
        choice: text with whole names, such as `yes`, `Oak > Ash` or a pledge; a list of options' names, in a ranking
            the best first and a tie as a list of its own; or a mapping of names to scores or points.
        reason: a text that everyone can read. Hidden and secret votes cannot have one.
        attached: the key of the rota or closing of accounts that is attached to the text, as for `assent`.
        """
        from folkmoot.client.voting import sign_vote

        def write(signer: MemberSigner) -> str:
            answer = self.client.get(f"{signer.path}/ballots/{read_id(ballot)}", BallotAnswer)
            return sign_vote(signer, answer, choice, reason, plain=self._signer, attached=attached)

        return self._write("ballot.cast", write, once)

    def sign(self, kind: str, *, once: str | None = None, allow_location: object = False, **fields: Any) -> str:
        """Sign and submit an operation of any kind, and return its id.

        Raise `Refused`, and write nothing to the log, if a field does not fit its type (the rule `field`), or if the
        council's rules would ignore the operation (`without-effect`).

        kind: such as `talk.open`.
        fields: its body, by the names in the specification. Give texts as text, and ids, keys and digests as the API
            gave them, also inside lists and maps.
        allow_location: `files` lose the places where photos and videos were taken. One that cannot be cleaned is
            refused, unless this is `True`.
        """
        values = check_fields(kind, fields)
        is_allowed = allow_location is True  # With the type `bool`, mypy would refuse `**fields` from a dict of texts.
        return self._write(kind, lambda signer: sign_fields(signer, kind, values, is_allowed), once)

    def _write(self, kind: str, write: Callable[[MemberSigner], str], once: str | None) -> str:
        """Return the id of the operation that `write` signs and submits, or of the one saved under the name `once`."""
        file = None if once is None else OnceFile(self._once_folder, f"{self.council} {kind} {once}")
        saved = None if file is None else file.load()
        with refuse_malformed():
            if saved is not None:
                return self._signer.send_again(*saved)
            return retry(lambda: write(replace(self._signer, once=file)), self._patience, NOT_IN_LOG)


def check_fields(kind: str, fields: dict[str, Any], *, is_complete: bool = True) -> dict[str, Any]:
    """Return a kind's fields by their names in Python. They are given by their names in the specification.

    Raise `Refused` if the kind is unknown, or if a field is unknown, or missing although `is_complete`.
    """
    if is_own_kind(kind):
        return fields
    if kind not in OPERATION_KINDS:
        raise Refused("kind", f"There is no kind of operation called {kind!r}. {OWN_KIND_HINT}")
    kind_fields = msgspec.structs.fields(OPERATION_KINDS[kind])
    names = {field.encode_name: field.name for field in kind_fields} | {"needs": "needs"}
    if unknown := sorted(fields.keys() - names.keys()):
        listed = ", ".join(field.encode_name for field in kind_fields)
        raise Refused("field", f"{kind} has no field {unknown[0]!r}. Its fields are: {listed}.")
    values = {names[name]: value for name, value in fields.items()}
    for field in kind_fields:
        if is_complete and field.required and field.name not in values:
            raise Refused("field", f"{kind} needs the field {field.encode_name!r}.")
    return values
