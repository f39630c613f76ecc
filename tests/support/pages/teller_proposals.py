"""A council of five, in which each member lists a computer, and Cleo proposes tellers with a program of her own."""

from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange, node_message, teller_message
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import NODE_DOMAIN, TELLER_DOMAIN, sign
from folkmoot_protocol.log.operation import Content
from tests.support.councils.concurrent_logs import let_tellers_answer
from tests.support.councils.small_councils import Teller, seed
from tests.support.pages.signing_scenes import CLEO, DAY, Commune


def pair_keys(council, teller, node):
    """Return a valid entry in which a teller's key claims a node, which need not be its own."""
    return TellerKeys(teller.key, node, sign(teller.seed, TELLER_DOMAIN, teller_message(council.id, teller.key, node)))


class FiveComputers(Commune):
    """Methods name computers by their owners, as in `Ada Ben!`. One with `!` gets a key of Cleo's."""

    def __init__(self):
        super().__init__("Dan", "Eva")
        self.computers = {who.name: Teller(f"desk of {who.name}") for who in self.people}
        for who in self.people:
            one = self.computers[who.name]
            proof = sign(seed("node", one.name), NODE_DOMAIN, node_message(self.member(who), one.node))
            self.say(who, "node.enrol", {"node": one.node, "possession": proof, "addresses": []})
        self.epoch()

    def _get_teller(self, name):
        return Teller(f"Cleo's key for {name}") if name.endswith("!") else self.computers[name]

    def build_change(self, names, council=None):
        council = council or self.council
        keys = [
            pair_keys(council, self._get_teller(one), self.computers[one.rstrip("!")].node) for one in names.split()
        ]
        return TellersChange(str(len(keys)), keys, council.head.tellers_digest())

    def appoint(self, names):
        assert self.decide(self.build_change(names).data())["kind"] == "tellers"
        self.tellers = tuple(map(self._get_teller, names.split()))
        return self

    def report_keys(self, service):
        """Give a node the answers of all five computers."""
        for one in self.computers.values():
            service.teller_keys.note(one.node, one.key)

    def propose(self, names, way="motion"):
        """Return the id of a new `motion`, `ballot`, `hidden` ballot, or offer for `signatures`."""
        change = self.build_change(names)
        if way == "motion":
            return format_operation_id(self.move(CLEO, change.data()))
        if way == "signatures":
            parts = (Content(b"", self.council.compose_replacement(change).data),)
            self.insert(self.draft(CLEO.device_seed(), "replacement.offer", {"record": 0}, contents=parts))
            return format_operation_id(self.said[-1].operation.id)
        body = {"title": 0, "question": {"rule": "majority-simple/1"}, "deadline": self.clock + 7 * DAY}
        body |= {"epoch": self.council.head.digest, "effect": change.data()}
        if way == "hidden":
            body["hidden"] = True
        ballot = self.say(CLEO, "ballot.open", body, texts=("Other computers?",))
        let_tellers_answer(self)
        return format_operation_id(ballot)
