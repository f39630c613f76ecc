"""Build the vector of invalid references: to operations that are not deps, are of the wrong kind, or have no effect.

Each case is a copy of a valid operation in which one reference was changed.
"""

from collections.abc import Iterable
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, FOUR_TELLERS, Signer, adoption_effect, office_effect
from tests.vectors.secret_ballot_rules import SecretCases

__all__ = ["draft_references_vector", "last_days_vector", "references_vector", "suggestion_references_vector"]

_ONE, _TWO, _THREE, _FOUR = FOUR_TELLERS
_SEEDS = {who.device(): who.device_seed() for who in (ADA, BEN, CYD, DAN)} | {one.key: one.seed for one in FOUR_TELLERS}
_DAY = "2027-03-01"


def _substitute(value: Any, old: bytes, new: bytes) -> Any:
    """Return a value of a body with the id `old` replaced by `new`. Lists of ids stay ascending."""
    if isinstance(value, dict):
        return {name: _substitute(item, old, new) for name, item in value.items()}
    if isinstance(value, list):
        items = [_substitute(item, old, new) for item in value]
        return sorted(items) if all(isinstance(item, bytes) for item in items) else items
    return new if value == old else value


class _ReferenceCases(SecretCases):
    """A council that writes copies of its operations, each with one fault."""

    def __post_init__(self) -> None:
        super().__post_init__()
        self.stand_ins: dict[bytes, tuple[bytes, bytes]] = {}

    def find(self, id: bytes) -> Envelope:
        """Return the envelope of an operation that the council received."""
        return next(one for one in reversed(self.received) if one.operation.id == id)

    def copy(self, id: bytes, note: str, deps: Iterable[bytes], *, valid: bool = False, **fields: Any) -> bytes:
        """Write a copy of an operation with other deps and fields, and return its id.

        note: the rule that the copy breaks or, if it is `valid`, on which it depends.
        """
        envelope = self.find(id)
        operation, contents = envelope.operation, tuple(one for one in envelope.contents if one is not None)
        body, named = {**operation.body, **fields}, tuple(sorted(set(deps)))
        copy = self.draft(_SEEDS[operation.author], operation.kind, body, contents=contents, deps=named)
        assert isinstance(self.insert(copy), InsertedOperation), note
        assert (copy.operation.id not in self.council.without_effect) == valid, note
        (self.shown if valid else self.broken)[copy.operation.id] = note
        return copy.operation.id

    def stand_in(self, id: bytes) -> tuple[bytes, bytes]:
        """Return a `merge` by the same author that builds on an operation, and a copy of it that has no effect."""
        if id not in self.stand_ins:
            operation = self.find(id).operation
            merge = self.draft(_SEEDS[operation.author], "merge", {}, deps=(id,))
            self.insert(merge)
            void = self.copy(id, f"5: {operation.kind} with an unknown field", operation.deps, more=1)
            self.stand_ins[id] = merge.operation.id, void
        return self.stand_ins[id]

    def misname(self, id: bytes, field: str, named: bytes, *, anything: bool = False) -> None:
        """Write copies of an operation whose `field` names one that is not a dep, of another kind, or without effect.

        named: the operation that the field names. If it is not a dep of the valid operation, the first copy is omitted.
        anything: whether the field can name any operation, so that the last two copies are valid.
        """
        operation, (merge, void) = self.find(id).operation, self.stand_in(named)
        about = f"`{field}` of {operation.kind}"
        if named in operation.deps:
            self.copy(id, f"3: {about} is not a dep", {*operation.deps, merge} - {named})
        for other, fault in ((merge, "is of another kind"), (void, "has no effect")):
            changed = {field: _substitute(operation.body[field], named, other)}
            self.copy(id, f"{about} {fault}", [*operation.deps, other], valid=anything, **changed)

    def unjustify(self, id: bytes, dep: bytes, rule: str) -> None:
        """Write copies of an operation in which a dep that justifies it is only in its past, or has no effect."""
        operation, (merge, void) = self.find(id).operation, self.stand_in(dep)
        deps, about = (
            {*operation.deps, merge} - {dep},
            f"{rule}: the {self.find(dep).operation.kind} for {operation.kind}",
        )
        self.copy(id, f"{about} is not a dep", deps)
        self.copy(id, f"{about} has no effect", [*deps, void])

    def refer(self, who: Signer, kind: str, body: dict[str, Any], anything: str = "", **named: bytes) -> bytes:
        """Write a valid operation with attachments, and its copies with invalid references; return the valid one's id.

        anything: the field that can name any operation.
        named: the dep that each field names, which is also the field's value unless `body` has the field.
        """
        id = self.write(who, kind, named | body, named.values(), texts=["One.", "Two."][: 2 if "texts" in body else 1])
        for field, dep in named.items():
            self.misname(id, field, dep, anything=field == anything)
        return id


def references_vector() -> dict[str, Any]:
    """Return the test vector of a council whose operations each have one false reference to another operation."""
    charter = small_charter(tellers="4", rules=["folkmoot/5", "folkmoot/secret/1"])
    cases = _ReferenceCases(charter=charter, tellers=FOUR_TELLERS)
    cases.start()
    for add_cases in (
        _add_motion_cases,
        _add_annotation_cases,
        _add_feature_cases,
        _add_book_cases,
        _ballots,
        _add_agreement_cases,
        _add_turn_cases,
    ):
        add_cases(cases)
    return cases.vector(
        "Operations that name another one which is not among their deps (chapter 3), is of the wrong kind, or has no effect. Each follows the valid operation of which it is a copy."
    )


def suggestion_references_vector() -> dict[str, Any]:
    """Return the same as `references_vector` for suggestions, likes and talks."""
    charter = small_charter(tellers="4", rules=["folkmoot/5", "folkmoot/secret/1"])
    cases = _ReferenceCases(charter=charter, tellers=FOUR_TELLERS)
    cases.start()
    suggestion = cases.refer(CYD, "proposal.suggest", {"text": 0}, on=cases.proposal(BEN))
    talk = cases.refer(BEN, "talk.open", {"title": 0})
    comment = cases.refer(CYD, "comment.write", {"text": 0}, "on", on=talk)
    for liked in (suggestion, comment):
        cases.refer(BEN, "talk.like", {"likes": True}, on=liked)
    for hidden in (suggestion, talk):
        cases.refer(DAN, "talk.hide", {"hidden": True, "reason": 0}, on=hidden)
    return cases.vector("The same as `rules-references.json`, for suggestions, likes and talks (chapter 5).")


def draft_references_vector() -> dict[str, Any]:
    """Return the same as `references_vector` for drafts."""
    charter = small_charter(tellers="4", rules=["folkmoot/5", "folkmoot/secret/1"])
    cases = _ReferenceCases(charter=charter, tellers=FOUR_TELLERS)
    cases.start()
    cases.refer(BEN, "talk.draft", {"draft": True}, on=cases.proposal(BEN))
    return cases.vector("The same as `rules-references.json`, for drafts (chapter 5).")


def last_days_vector() -> dict[str, Any]:
    """Return the vector of `book.until`, which has an effect only if a member signs a day that exists."""
    charter = small_charter(tellers="4", rules=["folkmoot/5", "folkmoot/secret/1"])
    cases = _ReferenceCases(charter=charter, tellers=FOUR_TELLERS)
    cases.start()
    until = cases.write(BEN, "book.until", {"day": "2026-12-31"})
    cases.copy(until, "5: the day of book.until is a leap day", [until], valid=True, day="2024-02-29")
    cases.copy(until, "5: the day of book.until is in the future", [until], valid=True, day="9999-12-31")
    cases.copy(until, "5: the day of book.until does not exist", [until], day="2026-02-29")
    cases.copy(until, "5: book.until with an unknown field", [until], more=1)
    by_teller = cases.draft(_ONE.seed, "book.until", {"day": "2026-12-31"}, deps=(until,))
    cases.insert(by_teller)
    cases.broken[by_teller.operation.id] = "5: book.until by a teller"
    return cases.vector("The last day of a report (chapter 5): operations with and without an effect.")


def _add_motion_cases(cases: _ReferenceCases) -> None:
    proposal, invitation = cases.proposal(BEN), cases.invite(BEN)
    cases.refer(BEN, "proposal.amend", {"proposal": proposal, "text": 0}, replaces=proposal)
    cases.refer(BEN, "comment.write", {"text": 0}, "on", on=proposal)
    cases.refer(BEN, "motion.move", {"effect": adoption_effect(proposal)}, effect=proposal)
    erase = {"kind": "erase", "operation": proposal, "attachment": 0}
    cases.refer(BEN, "motion.move", {"effect": erase}, "effect", effect=proposal)
    motion = cases.write(BEN, "motion.move", {"effect": office_effect("Cook")})
    assent = cases.refer(CYD, "motion.assent", {}, motion=motion)
    cases.refer(CYD, "motion.withdraw", {}, "assent", assent=assent)
    cases.refer(BEN, "council.uninvite", {}, "invitation", invitation=invitation.id)
    offer = cases.write(BEN, "replacement.offer", {"record": 0}, parts=[encode({})])
    cases.refer(BEN, "replacement.sign", {"signature": bytes(64)}, "offer", offer=offer)
    cases.refer(BEN, "proposal.withdraw", {}, proposal=cases.proposal(BEN, "Another"))
    cases.refer(BEN, "talk.erase", {"attachments": [0]}, "operation", operation=cases.proposal(BEN, "A third"))
    request = cases.request(invitation, EVA)
    later = cases.write(BEN, "merge", {}, [request])
    admit = {"kind": "admit", "request": request}
    cases.open(deps=[request], effect=admit)
    cases.open(deps=[later], effect=admit, breaks="3: the request that a ballot admits is not a dep")
    cases.open(
        deps=[later], effect={**admit, "request": later}, breaks="10.1: a ballot admits something that is no request"
    )


def _add_annotation_cases(cases: _ReferenceCases) -> None:
    proposal = cases.proposal(BEN, "A bench")
    comment = cases.write(BEN, "comment.write", {"on": proposal, "text": 0}, [proposal], texts=["Good."])
    cases.refer(BEN, "talk.touch", {"touched": True}, on=proposal)
    cases.refer(CYD, "talk.hide", {"hidden": True, "reason": 0}, on=comment)
    summary = cases.refer(BEN, "talk.summary", {"text": 0}, on=proposal)
    cases.misname(cases.write(BEN, "talk.summary", {"on": proposal, "text": 0, "replaces": summary}, [proposal, summary], texts=["Two."]), "replaces", summary)  # fmt: skip
    cases.refer(BEN, "talk.deed", {"does": True}, on=proposal)
    cases.refer(BEN, "talk.rule", {"rule": True}, on=proposal)
    cases.refer(BEN, "talk.names", {"names": 0}, "on", on=proposal)
    cases.refer(BEN, "talk.edit", {"text": 0}, on=comment)
    version = cases.write(BEN, "proposal.amend", {"proposal": proposal, "replaces": proposal, "text": 0}, [proposal], texts=["Two."])  # fmt: skip
    cases.refer(BEN, "app.say", {"word": "note", "title": 0}, on=proposal, version=version)
    shifts = {"day": _DAY, "days": 1, "tasks": [["Cook", "plain"]], "people": [[cases.membership(BEN), 1]], "shifts": [[0, 0, 0]]}  # fmt: skip
    swap = cases.refer(BEN, "rota.swap", {"shift": 0}, list=cases.refer(BEN, "rota.list", shifts, on=proposal))
    cases.refer(CYD, "rota.take", {}, swap=swap)


def _add_feature_cases(cases: _ReferenceCases) -> None:
    until = {"title": 0, "until": cases.clock}
    order = cases.refer(BEN, "order.open", {**until, "money": "EUR", "articles": [["Oats", "kg", 100, 1, 0]]})
    cases.refer(BEN, "order.longer", {"until": cases.clock}, order=order)
    wanted = cases.refer(CYD, "order.say", {"wants": [[0, 1, 1]]}, order=order)
    cases.refer(BEN, "order.sent", {"says": [wanted]}, order=order, says=wanted)
    cases.refer(BEN, "order.came", {"came": []}, order=order)
    quick = cases.refer(BEN, "quick.ask", until)
    cases.refer(CYD, "quick.say", {"says": [[0, "yes"]]}, ask=quick)
    cases.refer(BEN, "quick.end", {}, ask=quick)
    topic = cases.refer(BEN, "topic.ask", until, "from", **{"from": quick})
    idea = cases.refer(BEN, "topic.idea", {"title": 0}, ask=topic)
    cases.refer(BEN, "topic.idea", {"title": 0, "from": [idea]}, ask=topic, **{"from": idea})
    cases.refer(CYD, "topic.mark", {"marks": [[idea, "yes"]]}, ask=topic, marks=idea)
    cases.refer(CYD, "topic.hide", {"hidden": False}, on=idea)
    cases.refer(BEN, "topic.end", {}, ask=topic)
    cases.refer(CYD, "list.mark", {"state": "taken"}, item=cases.refer(BEN, "list.add", {"to": "shopping", "title": 0}))
    archive = cases.refer(BEN, "archive.open", {"title": 0})
    cases.refer(BEN, "archive.add", {"texts": [0], "pages": [[0, 0, None]]}, on=archive)
    cases.refer(BEN, "survey.end", {}, ask=cases.refer(BEN, "survey.ask", {**until, "statements": ["One", "Two"]}))
    at = cases.clock
    meeting = cases.refer(BEN, "meet.call", {"at": at})
    cases.refer(BEN, "meet.call", {"at": at}, on=meeting)
    cases.refer(CYD, "meet.say", {"at": at, "says": "yes"}, on=meeting)
    note = cases.refer(CYD, "meet.note", {}, "about", on=meeting, about=quick)
    cases.refer(CYD, "meet.note", {"text": 0}, on=meeting, replaces=note)
    held = cases.refer(CYD, "meet.hold", {"begun": at, "ended": at}, on=meeting)
    cases.refer(CYD, "meet.attest", {"saw": bytes(32)}, on=meeting, held=held)
    offer = cases.refer(BEN, "signup.offer", {"title": 0, "day": _DAY, "places": [1]})
    answer = cases.refer(CYD, "signup.answer", {"slot": 0, "says": "place"}, on=offer)
    cases.refer(BEN, "signup.change", {"state": "closed"}, on=offer)
    cases.refer(_ONE, "teller.signups", {"seen": [answer]}, "seen", on=offer, seen=answer)


def _add_book_cases(cases: _ReferenceCases) -> None:
    lines = [["member", cases.membership(BEN), 5], ["member", cases.membership(CYD), -5]]
    gift = cases.refer(BEN, "book.gift", {})
    entry = cases.refer(BEN, "book.entry", {"day": _DAY, "unit": "min", "lines": lines}, "on", on=gift)
    bill = {"day": _DAY, "unit": "EUR", "paid": 5, "by": cases.membership(BEN)}
    cases.refer(BEN, "book.bill", bill, "on", on=gift)
    cases.refer(BEN, "book.receipt", {"files": [0]}, "on", on=entry)
    cases.refer(CYD, "book.sign", {"entries": [entry]}, entries=entry)
    cases.refer(BEN, "book.mark", {"marks": [[entry, bytes(32)]]}, marks=entry)
    cases.refer(_ONE, "teller.entries", {"entries": [entry], "at": cases.clock}, entries=entry)
    accounts = cases.proposal(BEN, "The accounts")
    cases.refer(BEN, "book.close", {"balances": bytes(32), "entries": [entry]}, "on", on=accounts, entries=entry)


def _ballots(cases: _ReferenceCases) -> None:
    proposal = cases.proposal(BEN, "A pump")
    support = cases.refer(BEN, "ballot.support", {}, proposal=proposal)
    cases.misname(cases.open(deps=[proposal], pins=[proposal]), "pins", proposal)
    cases.misname(cases.open(deps=[proposal], proposal=proposal), "proposal", proposal, anything=True)
    cases.misname(cases.open(deps=[support], supports=[support]), "supports", support, anything=True)
    cases.misname(cases.open(deps=[proposal], effect=adoption_effect(proposal)), "effect", proposal)
    ballot = cases.open()
    first = cases.refer(BEN, "ballot.cast", {"revision": 0, "choice": "yes"}, ballot=ballot)
    cases.misname(cases.cast(BEN, ballot, "no", revision=1, replaces=first), "replaces", first)
    cases.refer(ADA, "ballot.withdraw", {}, ballot=ballot)
    early = cases.refer(ADA, "ballot.early", {}, ballot=ballot)
    cases.refer(_ONE, "teller.accept", {"commitment": bytes(32)}, ballot=ballot)
    cases.refer(_ONE, "teller.decline", {"rule": "notice"}, ballot=ballot)
    cases.misname(cases.write(_ONE, "teller.seen", {"ballot": ballot, "casts": 0}, [ballot], parts=[encode([])]), "ballot", ballot)  # fmt: skip
    heeded = cases.write(_ONE, "teller.early", {"ballot": ballot}, [ballot, early])
    cases.misname(heeded, "ballot", ballot)
    cases.unjustify(heeded, early, "10.2")


def _add_agreement_cases(cases: _ReferenceCases) -> None:
    ballot = cases.open()
    accept = cases.accept(_ONE, ballot)
    close = cases.close(_ONE, ballot, deps=[accept], attended=False)
    cases.misname(close, "ballot", ballot)
    cases.unjustify(close, accept, "10.2")
    agreed = cases.agree(ballot, [close, cases.close(_TWO, ballot), cases.close(_THREE, ballot)])
    prevote, precommit = agreed.prevotes[0], agreed.precommits[0]
    cases.misname(agreed.proposal, "closes", close)
    for message in (agreed.proposal, prevote, precommit):
        cases.misname(message, "of", ballot)
    cases.unjustify(prevote, agreed.proposal, "V3")
    cases.unjustify(prevote, agreed.closes[0], "V3")
    cases.unjustify(precommit, agreed.closes[0], "V3")
    cases.unjustify(precommit, prevote, "V4")
    again = {"closes": agreed.closes, "round": 1, "valid_round": 0}
    named = [*agreed.closes, *agreed.prevotes, *agreed.precommits]
    proposal = cases.send(cases.proposer(ballot, 1), "propose", ballot, named, **again)
    cases.unjustify(proposal, prevote, "V2")
    cases.unjustify(proposal, precommit, "V1")
    for kind in ("prevote", "precommit"):
        cases.unjustify(
            cases.send(_ONE, kind, ballot, [close, *agreed.precommits], round=1, value=b""), precommit, "V1"
        )
    cases.unjustify(cases.close(_ONE, ballot, deps=[accept, *agreed.precommits], instance=1), precommit, "10.2")
    ballot = cases.open()
    agreed = cases.agree(ballot, [cases.close(teller, ballot) for teller in FOUR_TELLERS[:3]])
    certificate = cases.certify(ballot, agreed.record, agreed.precommits)
    cases.misname(certificate, "ballot", ballot)
    cases.unjustify(certificate, agreed.precommits[0], "10.2")


def _add_turn_cases(cases: _ReferenceCases) -> None:
    ballot = cases.open_secret()
    cases.misname(ballot, "secret", cases.keys[0])
    casts = [cases.seal(who, ballot, b"\0") for who in (ADA, BEN, CYD)]
    agreed = cases.agree(ballot, [cases.close(teller, ballot, casts) for teller in FOUR_TELLERS[:3]])
    turns, record = cases.open_votes(agreed)
    cases.misname(turns[0], "ballot", ballot)
    cases.unjustify(turns[0], agreed.precommits[0], "17.2")
    cases.misname(turns[1], "after", turns[0])
    count = {"ballot": ballot, "value": agreed.value, "signature": cases.sign_record(record)[0][1]}
    cases.misname(cases.refer(_ONE, "teller.count", count, turn=turns[2]), "ballot", ballot)
    cases.misname(cases.certify(ballot, record, turns[2:], turn=turns[2]), "turn", turns[2])
