"""A sole teller signs whatever it likes, with one member on its side.

The law: either the votes that it listed give the result, or each check refuses the file, or has a caveat that the
honest file lacks.
"""

from collections import Counter
from contextlib import suppress
from unittest.mock import patch

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, ENROLMENT_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft, decode_envelope

from . import laws
from .reports import ask_library
from .trees import unpack

_INVENTED = (bytes(32), b"\1" * 32)
_MAX_LIES = 3


class Forgery:
    """A certificate in the hands of its teller. Each of `LIES` changes it, and `sign` makes a file of it."""

    def __init__(self, vote, chance):
        self.vote = vote
        self.chance = chance
        self.file = unpack(vote.certificate.encode())
        self.members = [row[0] for row in self.file["roll"]]
        self.phones = [phone for row in self.file["roll"] for phone in row[3]]
        self.phones += [row[0] for row in self.file["devices"]]
        self.close = decode_envelope(self.file["closes"][0])
        self.parts = [unpack(content.data) for content in self.close.contents]

    # --- the lies ---

    def omit_phone(self):
        self._remove_any(self.file["devices"])

    def omit_member(self):
        if len(self.file["roll"]) > 2:
            self._remove_any(self.file["roll"])

    def omit_vote(self):
        self._remove_any(self.chance.choice([self.file["casts"], self._get_gives()]))

    def unlist_vote(self):
        """Leave a vote out of the list and the file, which no check can notice."""
        id = self._read_id(self._remove_any(self.file["casts"]))
        for ids in self._get_lists():
            ids[:] = [one for one in ids if one != id]
        self._get_openings()[:] = [row for row in self._get_openings() if row[0] != id]

    def assign_phone(self):
        """Say that the council gave a phone to a member, or to one whom the teller has made up."""
        member = self._choose_member()
        self._add_phone(self.chance.choice(self.phones), member, None)
        if member in _INVENTED:
            self._add_return(member)

    def claim_phone(self):
        """Let the accomplice enrol a phone that is not hers, with its owner's proof of possession if there is one."""
        accomplice = self.vote.people[0]
        member = self.vote.world.council.id  # She is the founder.
        phone = self.chance.choice(self.phones)
        grants = [decode_envelope(grant) for device, _, grant in self.file["devices"] if device == phone and grant]
        body = {
            "membership": member,
            "device": phone,
            "grant": sign(accomplice.seed, ENROLMENT_DOMAIN, enrolment_message(member, accomplice.key, phone)),
            "possession": grants[0].operation.body["possession"] if grants else bytes(64),
        }
        self._add_phone(phone, member, self._write(accomplice.device_seed(), accomplice.device(), "device.enrol", body))

    def move_phones(self):
        """Give the phones in one row of the roll to another member."""
        giver, taker = self.chance.sample(self.file["roll"], 2)
        taker[3] = sorted(taker[3] + giver[3])
        giver[3] = []

    def exchange_phones(self):
        first, second = self.chance.sample(self.file["roll"], 2)
        phones = first[3]
        first[3] = second[3]
        second[3] = phones

    def merge_members(self):
        """Say that one member is another, who left and returned."""
        self._add_return(self._choose_member())

    def change_voters(self):
        """Say that someone was not asked, or was asked although she is not on the roll."""
        member = self._choose_member()
        self.file["voters"] = sorted(set(self.file.get("voters", self.members)) ^ {member})
        if len(self._get_lists()) > 1 and self.chance.random() < 0.8:
            people = self._get_lists()[1]
            people[:] = sorted({*people, member})

    def open_wrongly(self):
        """Give a hidden vote a false salt, or the other choice."""
        if self._get_openings():
            row = self.chance.choice(self._get_openings())
            row[1:] = self.chance.choice([(bytes(16), row[2]), (row[1], "yes")])

    def repeat_vote(self):
        if self.file["casts"]:
            self.file["casts"].append(self.chance.choice(self.file["casts"]))

    LIES = (
        omit_phone,
        omit_member,
        omit_vote,
        unlist_vote,
        assign_phone,
        claim_phone,
        move_phones,
        exchange_phones,
        merge_members,
        change_voters,
        open_wrongly,
        repeat_vote,
    )

    # --- the file ---

    def sign(self):
        """Return the file with the result that the product's own recount gives, if it gets that far."""
        teller = self.vote.world.teller
        contents = tuple(Content(b"", encode(part)) for part in self.parts)
        close = self._write(teller.seed, teller.key, "teller.close", self.close.operation.body, contents)
        self.file["closes"] = [close]
        record = unpack(self.file["record"])
        record["roll"] = digest(encode(self.file["roll"]))
        record["value"] = digest(encode([self._read_id(close)]))
        if "voters" in self.file:
            record["voters"] = digest(encode(self.file["voters"]))
        data = self.sign_record(encode(record))
        recounted = _spy_on_recount(data)
        return data if recounted is None else self.sign_record(recounted)

    def sign_record(self, record):
        teller = self.vote.world.teller
        signature = sign(teller.seed, DECISION_DOMAIN, decision_message(record, self.file["round"]))
        return encode({**self.file, "record": record, "signatures": [[teller.key, signature]]})

    def list_votes(self):
        """Return the ids of the votes and appointments in the teller's list."""
        casts, *others = self._get_lists()
        return {*casts, *(others[1] if others[1:] else ())}

    def _get_lists(self):
        part = self.parts[self.close.operation.body["casts"]]
        return part if part and isinstance(part[0], list) else [part]

    def _get_openings(self):
        index = self.close.operation.body.get("openings")
        return [] if index is None else self.parts[index]

    def _get_gives(self):
        return self.file.get("assembly", {}).get("gives") or []

    def _choose_member(self):
        return self.chance.choice([*self.members, *_INVENTED])

    def _remove_any(self, items):
        return items.pop(self.chance.randrange(len(items))) if items else None

    def _add_phone(self, phone, member, grant):
        others = [row for row in self.file["devices"] if row[0] != phone or self.chance.random() < 0.2]
        self.file["devices"] = sorted([*others, [phone, member, grant]], key=lambda row: row[:2])

    def _add_return(self, member):
        self.file["back"] = [*self.file.get("back", []), [member, self._choose_member()]]

    def _read_id(self, envelope):
        return decode_envelope(envelope).operation.id

    def _write(self, seed, key, kind, body, contents=()):
        model = self.close.operation
        draft = Draft(model.council, key, model.depth, tuple(model.deps), model.time, kind, body, contents)
        return draft.signed(seed).encode()


def _spy_on_recount(data):
    """Return the record that the check would accept with this file's evidence, or None if it refuses it earlier."""
    records = []
    build_record = Ballot.record

    def spy(*arguments):
        records.append(build_record(*arguments))
        return records[-1]

    with patch.object(Ballot, "record", spy), suppress(Malformed):
        verify_certificate(read_certificate(data))
    return records[-1] if records else None


def _read_totals(data):
    """Return the number of votes in a file's record, and its answers if it has a result."""
    record = unpack(unpack(data)["record"])
    answers = record["result"]["rounds"][0]["answers"] if "result" in record else None
    return record["voted"], answers and +Counter({answer: int(total) for answer, total in answers})


def _shift_totals(data):
    """Return the record of a file with one no turned into a yes."""
    record = unpack(unpack(data)["record"])
    if "result" in record:
        yes, no, *_ = record["result"]["rounds"][0]["answers"]
        yes[1] += 1
        no[1] -= 1
    return encode(record)


def search_lies(judge, name, vote, chance, steps):
    """Judge `steps` certificates of a `CountedVote`, each with a few lies."""
    honest = vote.certificate.encode()
    honest_caveats = _list_caveats(honest, *judge.ask(honest))
    seen = set()
    for _ in range(steps):
        forgery = Forgery(vote, chance)
        lies = chance.choices(Forgery.LIES, k=chance.randint(1, _MAX_LIES))
        for lie in lies:
            lie(forgery)
        story = [name, *(lie.__name__ for lie in lies)]
        data = forgery.sign()
        if chance.random() < 0.1:
            data = forgery.sign_record(_shift_totals(data))
            story.append("false totals")
        if data not in seen:
            seen.add(data)
            judge.note(_judge_lie(judge, data, vote.count(forgery.list_votes()), honest_caveats), story, data)


def _list_caveats(data, verdict, answer):
    """Map each check that accepts a file to its caveats."""
    caveats = {}
    for claims in ask_library(data).values():
        caveats["the library"] = claims.caveats
    if verdict is not None:
        caveats["the command"] = verdict.caveats
    if answer.facts is not None:
        caveats["the page"] = frozenset(answer.said) & laws.PAGE_CAVEAT_NAMES
    return caveats


def _judge_lie(judge, data, true_count, honest_caveats):
    verdict, answer = judge.ask(data)
    faults = laws.agree_with_command(answer, verdict)
    voted, answers = _read_totals(data)
    is_true = voted == true_count.total() and answers in (None, true_count)
    judge.tally["lies"] += 1
    judge.tally["lies that keep the result"] += is_true and verdict is not None
    judge.tally["lies that get a warning"] += not is_true and verdict is not None
    for check, caveats in _list_caveats(data, verdict, answer).items():
        if not is_true and caveats <= honest_caveats[check]:
            faults.append(f"{check} accepts a false count: {answers} for {true_count}")
    return faults
