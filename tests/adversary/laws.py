"""The guarantee, as laws about each epoch.

An epoch's record claims changes. The laws look up in the diary who signed for each, apply it to a roll of their own,
and compare the outcome with the council's state. They share no code with the door, and read no count or lapse.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.membership.roll import Member, SeatStatus
from folkmoot_protocol.ids import digest, format_operation_id

from .diary import Act, Diary
from .support import Support, count_backing, normalize, read_ballot, read_motion

Entry = dict[str, Any]
ADMISSIONS = {"admit", "seat", "believe"}
BY_SHARES = {"remove", "suspend", "charter", "join", "part", "hand-up", "shares"}
WHO_DECIDES = ADMISSIONS | BY_SHARES | {"rekey", "tellers"}
LEFT_TO_DELEGATES = {"office", "form", "reform", "dissolve", "overrule", "ask", "stay", "answer", "recall", "decision"}
CHANGING_NOTHING = {"lapse", "returned", "endorsed"}
_DEPARTURES = {"remove", "leave", "carried"}
CAUSES = {
    "adopted": {"adopt", "in-force"},
    "offices": {"office", *_DEPARTURES},
    "committees": {"form", "reform", "dissolve", *_DEPARTURES},
    "erased": {"erase"},
    "parents": {"join", "part"},
    "matters": {"hand-up", "part"},
    "mandates": {"mandate", "recall", "part", "rekey", "suspend", *_DEPARTURES},
}
"""A part of the state -> the kinds of entries that can change it."""


def count_needed(threshold: list[Any], people: int) -> int:
    sort, a, b = threshold
    return people * a // b + 1 if sort == "more_than" else -(-people * a // b)


def is_most(some: Any, everyone: Any) -> bool:
    return 2 * len(set(some) & set(everyone)) > len(everyone)


class EpochAudit:
    """The laws for one epoch. seen: counts what took effect, and how."""

    def __init__(self, diary: Diary, number: int, seen: Counter[str]) -> None:
        self.diary, self.seen = diary, seen
        self.before, self.after = before, _ = diary.states[number - 1 : number + 1]
        self.roll, self.offices, self.charter = dict(before.members), dict(before.offices), before.charter.data()
        self.tellers = {one.key for one in before.tellers}
        self.shareless = {who for who, number in before.shares.items() if not number}
        self.texts = {id: text.version for id in before.adopted if (text := before.in_force(id))}
        self.matters = {text.version: text.matter for text in (*before.adopted.values(), *self.after.adopted.values())}

    @property
    def today(self) -> dict[bytes, Member]:
        return {who: one for who, one in self.roll.items() if one.has_vote and who in self.before.members}

    def check(self, entries: tuple[Entry, ...]) -> Iterator[str]:
        """Yield the broken laws, as `law: details`."""
        for entry in entries:
            if entry["kind"] in CHANGING_NOTHING:
                self.seen[f"no effect: {entry.get('why', entry['kind'])}"] += 1
                continue
            yield from (f"{law}: {entry['kind']} in epoch {self.after.number}" for law in self._check_entry(entry))
            if not entry.get("referred"):
                self.seen[f"in force: {entry['kind']}"] += 1
                self._apply(entry)
        yield from (f"no change without a decision: {name}" for name in self._list_unexplained(entries))

    def _check_entry(self, entry: Entry) -> Iterator[str]:
        kind, cause = entry["kind"], self.diary.acts.get(entry.get("reason"))
        if entry.get("by") == "members":
            self.seen["decided by: replacement"] += 1
            devices = self.diary.replacers[self.after.digest]
            if not is_most((who for who, one in self.today.items() if one.devices & devices), self.today):
                yield "signatures for a replacement"
        elif kind == "recall" and "assents" not in entry and "record" not in entry:
            return  # A mandate ends when its delegate is no longer a member.
        elif cause.kind == "motion.move":
            yield from self._check_decision(entry, read_motion(self.diary, cause, self.after.number))
        elif cause.kind == "teller.certify":
            yield from self._check_decision(entry, read_ballot(self.diary, cause))
        elif cause.kind == "council.accept":
            self.seen["decided by: founder's choice"] += 1
            choices = self.diary.find("council.choose", person=entry["person"])
            if len(self.roll) > 1 and all(len(self.diary.find_state_before(act).members) > 1 for act in choices):
                yield "founder's choice"
        elif kind in WHO_DECIDES or (kind == "leave" and cause.member != entry["membership"]):
            yield "signatures"

    def _check_decision(self, entry: Entry, support: Support) -> Iterator[str]:
        kind, is_endorsement = entry["kind"], bool(support.opening.body.get("endorses"))
        ways = {"endorsement" if is_endorsement else support.way, *support.traits}
        self.seen.update(f"decided by: {way}" for way in ways if kind != "decision" or way == "committee")
        if kind == "decision" and "step" not in entry and "committee" not in entry:
            yes = sum(choices == ["yes"] for choices in support.votes.values())
            is_answer = not support.effect and not support.traits and not is_endorsement and yes == len(support.asked)
            if is_answer and not is_most(support.asked, self.today):
                yield "most were asked a question"
            return
        if support.way != "motion" and support.begun is None:
            yield "tellers in term"
        if is_endorsement:
            if not self._is_endorsed(entry, support.opening):
                yield "endorsement"
            if not self._is_as_endorsed(entry, support.opening):
                yield "what was endorsed"
        elif kind != "decision" or "step" in entry:
            if self._needs_endorsement(entry, support):
                yield "delegates only propose"
            if not _is_as_proposed(entry, support.effect):
                yield "what was signed"
            if not self._ends_first_day(support.effect):
                yield from self._check_turnout(support)
                yield from self._check_table(entry, support) if kind != "decision" else ()

    def _check_turnout(self, support: Support) -> Iterator[str]:
        if support.asked is None:
            return
        asked = support.asked & self.today.keys()
        if not is_most(asked, self.today):
            yield "most were asked"
        # A lying teller may report fewer voters, as long as they are a majority.
        is_true = support.opening.id not in self.diary.miscounted
        quorum = count_needed(self.charter["ballots"]["quorum"], len(asked) if is_true else len(self.today) // 2 + 1)
        if len(asked & support.votes.keys()) < {"ballot": quorum, "assembly": min(2, quorum), "lot": 0}[support.way]:
            yield "quorum"

    def _check_table(self, entry: Entry, support: Support) -> Iterator[str]:
        effect, today = support.effect, self.today
        kind = "take back" if effect.get("handed") is False else effect["kind"]
        if support.way == "lot":
            if kind != "elect" or self._list_holders(effect["office"]) or self._has_rights(effect["office"]):
                yield "lot"
            return
        if kind in ("elect", "elect-delegates"):
            yield from self._check_winners(entry, support)
            return
        signers = self._list_signers(support)
        needed = len(today) // 2 + 1
        if kind in ADMISSIONS:
            needed = min(needed, count_needed(self.charter["thresholds"]["admission"], len(today)))
        if kind in WHO_DECIDES and len(signers) < needed:
            yield "signatures"
        if kind == "erase" and effect["operation"] in self.texts.values() and len(signers) < needed:
            yield "erasure"
        by_shares = "shares" in self.charter and kind in {"admit", "seat", *BY_SHARES}
        if by_shares and 2 * sum(today[who].shares for who in signers) <= sum(one.shares for one in today.values()):
            yield "shares"
        if support.way == "motion":
            yield from self._check_assents(kind, signers)
        elif "shares" not in self.charter:
            against = [who for who in support.certain if support.votes[who] == ["no"]]
            if len(support.signatures) <= len(against):
                yield "majority"

    def _list_signers(self, support: Support) -> set[bytes]:
        """List today's members in favour. A device that was revoked during a ballot counts, unless by new keys."""
        since = self.diary.states[support.begun.number : self.after.number] if support.begun else []
        rows = [*self.roll.values(), *(one for state in since for one in state.members.values())]
        devices, today = {(one.person, device) for one in rows for device in (b"", *one.devices)}, self.today
        return {who for who, device in support.signatures if who in today and (today[who].person, device) in devices}

    def _check_assents(self, kind: str, signers: set[bytes]) -> Iterator[str]:
        away = {who for who, one in self.today.items() if one.absent or self.before.members[who].absent}
        present = self.today.keys() - (away - signers)
        if kind not in WHO_DECIDES and not is_most(signers, present):
            yield "majority"
        if kind in ("adopt", "charter") and (classes := self.charter["ballots"].get("classes")):
            named = {who for who in present if format_operation_id(who) in classes["of"][0]["members"]}
            if not all(is_most(signers, group) for group in (named, present - named) if group):
                yield "classes"

    def _check_winners(self, entry: Entry, support: Support) -> Iterator[str]:
        effect, asked_for = support.effect, support.opening.body["question"]["seats"]
        if effect["kind"] == "elect":
            holders = self._list_holders(effect["office"])
            winners = [who for who in entry["members"] if support.way != "assembly" or who not in holders]
            seats = 1 if self._has_rights(effect["office"]) else min(asked_for, len(holders) or asked_for)
        else:
            winners, seats = entry.get("effect", entry)["delegates"], 1
        for winner in winners:
            yes, nobody, share = count_backing(support, effect["candidates"].index(winner))
            if yes <= nobody:
                yield "winner beats no one"
            elif asked_for > 1 and 2 * seats * share < 1:
                yield "winner's share"

    def _list_holders(self, office: str) -> list[bytes]:
        return [who for who in self.offices.get(office, ()) if who in self.roll]

    def _has_rights(self, office: str) -> bool:
        return office.lower() == "treasurer" or office == self.charter["ballots"].get("openers")

    def _ends_first_day(self, effect: Entry) -> bool:
        old, new = self.charter, effect.get("charter")
        if not new or count_needed(old["thresholds"]["admission"], 100) > 50:
            return False
        return new == old | {
            "thresholds": old["thresholds"] | {"admission": ["more_than", 1, 2]},
            "size": old["size"] | {"max": max(old["size"]["max"], new["size"]["max"])},
            "limits": old["limits"] | {"storage": max(old["limits"]["storage"], new["limits"]["storage"])},
        }

    def _needs_endorsement(self, entry: Entry, support: Support) -> bool:
        kind = entry["kind"]
        if "endorsement" not in self.charter or not any(one.seat for one in self.roll.values()):
            return False
        if kind == "erase":
            return entry["operation"] in self.texts.values()
        if kind == "suspend" and not any(one.seat for one in self.today.values()):
            return False  # No council is left that could answer.
        if kind == "instruct":
            return support.way != "ballot" or not entry.get("alone")
        if kind == "adopt" and entry["version"] in self.texts.values():
            return False
        return kind not in {"referred", *LEFT_TO_DELEGATES} and not entry.get("referred")

    def _is_as_endorsed(self, entry: Entry, ballot: Act) -> bool:
        subject = ballot.body["endorses"]
        if ballot.body.get("effect") or subject in (entry.get("version"), entry.get("charter")):
            return True
        return subject in self.diary.referred and _is_as_proposed(entry, self.diary.referred[subject])

    def _is_endorsed(self, entry: Entry, ballot: Act) -> bool:
        if ballot.body.get("effect") and entry["split"] == [[1, 1, "no"]]:
            return True  # Silence means no.
        matter = (self.before.council, self.matters.get(ballot.body["endorses"], ""))
        links = {**self.before.seats, **self.after.seats}
        bound = {who for who, one in self.today.items() if one.seat and (not matter[1] or matter in links[who].matters)}
        yes = {who for who in bound if self.diary.answers.get((ballot.id, self.roll[who].person)) == "yes"}
        if entry["kind"] == "believe" and yes >= bound - {entry["seat"]}:
            return True
        return is_most(yes, bound)

    def _apply(self, entry: Entry) -> None:
        roll, who = self.roll, entry.get("membership") or entry.get("seat")
        match entry["kind"]:
            case "admit":
                roll[who] = Member(who, entry["person"], self.after.number, frozenset({entry["device"]}))
            case "seat":
                roll[who] = Member(who, entry["child"], self.after.number, frozenset(), seat=SeatStatus(0, b"", None))
            case "remove" | "leave":
                del roll[who]
            case "carried" if entry["left"]:
                del roll[who]
            case "carried" if who in self.after.members:
                roll[who] = replace(roll[who], devices=self.after.members[who].devices)
            case "rekey":
                roll[who] = replace(roll[who], person=entry["person"], devices=frozenset({entry["device"]}))
            case "enrol-device":
                roll[who] = replace(roll[who], devices=roll[who].devices | {entry["device"]})
            case "revoke-device":
                roll[who] = replace(roll[who], devices=roll[who].devices - {entry["device"]})
            case "absent" | "return":
                roll[who] = replace(roll[who], absent=entry["kind"] == "absent")
            case "suspend":
                roll[who] = replace(roll[who], seat=replace(roll[who].seat, suspended=entry["suspended"]))
            case "shares":
                roll |= {who: replace(roll[who], shares=number) for who, number in entry["shares"]}
                self.shareless -= {who for who, _ in entry["shares"]}
            case "referred":
                self.diary.referred[digest(encode(entry["effect"]))] = entry["effect"]
            case "office":
                self.offices[entry["office"]] = entry["members"]
            case "adopt" | "in-force":
                self.texts[entry["proposal"]] = entry["version"]
            case "tellers":
                self.tellers = {one["key"] for one in entry["tellers"]}
                self.charter = self.charter | {"tellers": entry["profile"]}
            case "charter":
                proposed = ((act.body.get("effect") or {}).get("charter") for act in self.diary.acts.values())
                self.charter = next(one for one in proposed if one and digest(encode(one)) == entry["charter"])

    def _list_unexplained(self, entries: tuple[Entry, ...]) -> Iterator[str]:
        after, kinds = self.after, {entry["kind"] for entry in entries}
        # Members without shares vote only for as long as no one has any.
        shareless = self.shareless if "shares" in self.charter else ()
        roll = {who: replace(one, shares=0) if who in shareless else one for who, one in self.roll.items()}
        pairs = {
            "members": (_describe_roll(roll), _describe_roll(after.members)),
            "charter": (self.charter, after.charter.data()),
            "tellers": (self.tellers, {one.key for one in after.tellers}),
            "texts": (self.texts, {id: text.version for id in after.adopted if (text := after.in_force(id))}),
        }
        pairs |= {
            name: (getattr(self.before, name), getattr(after, name)) for name in CAUSES if not kinds & CAUSES[name]
        }
        return (name for name, (expected, found) in pairs.items() if expected != found)


def _describe_roll(roll: dict[bytes, Member]) -> dict[bytes, Any]:
    has_shares = any(one.shares for one in roll.values())  # Otherwise everyone has one.
    return {
        who: (one.person, one.seat.suspended if one.seat else one.devices, one.shares if has_shares else 1)
        for who, one in roll.items()
    }


def _is_as_proposed(entry: Entry, effect: Entry) -> bool:
    """Return whether an entry has the kind of the signed effect, and concerns the same people and texts."""
    if entry["kind"] == "decision" or effect["kind"].startswith("elect"):
        return entry["kind"] in ("decision", "office", "mandate", "referred")
    claimed, signed = normalize(entry.get("effect", entry)), normalize(effect)
    names = {"kind", "membership", "person", "seat", "version", "operation", "office", "parent"}
    return all(claimed.get(name) == signed[name] for name in names & signed.keys())
