"""Play an order in a new browser, and check the laws after each step."""

from collections import Counter
from contextlib import contextmanager
from random import Random

from tests.pages.halls import Phones

from . import laws
from .councils import Councils
from .orders import Step, draw_step
from .people import People
from .planted_faults import plant_fault
from .record import PINS, Record

LENGTH = 12


class Story:
    """One order in progress.

    steps: those that have been played, including one that broke a law.
    """

    def __init__(self, hall, page, write_diary):
        self.steps = []
        self._record = Record()
        self._write_diary = write_diary
        self._councils = Councils(hall, self._record)
        self._people = People(page, hall.url, self._councils, self._record, lambda line: write_diary(f"    {line}"))
        self._holdings = self._people.read_holdings(None)

    def play(self, steps):
        """Play those of the steps that are possible. Raise `BrokenLaw` at the first that breaks a law."""
        for step in filter(self._is_possible, steps):
            self._take(step)

    def play_seed(self, seed, length=LENGTH):
        """Play steps that a seed draws, after which each member with a locked key tries to sign in.

        Raise as `play` does.
        """
        random = Random(seed)
        self.play(draw_step(random, self._is_possible) for _ in range(length))
        for who in PINS:
            if any(one.device in self._holdings.locked for one in self._record.list_claims(who, "granted")):
                self.play([Step(who, "pause"), Step(who, "sign_in")])

    def count_claims(self):
        """Count the requests that the node has taken from the browser, by kind."""
        return Counter(one.kind for one in self._record.claims if one.body)

    def _take(self, step):
        self.steps.append(step)
        self._write_diary(str(step))
        self._people.accepted.clear()
        if step.action == "grant":
            self._councils.grant(self._list_waiting(step.who)[-1])
        elif step.action == "withdraw":
            self._councils.withdraw(self._list_applications(step.who)[-1])
        else:
            getattr(self._people, step.action)(step)
        before = self._holdings
        self._holdings = self._people.read_holdings(step.who)
        laws.check_keys_apart(self._record)
        laws.check_pins(self._record, self._holdings)
        laws.check_grantable(self._record)
        laws.check_nothing_lost(self._record, before, self._holdings, self._people.accepted)

    def _list_applications(self, who):
        return [one for one in self._record.list_claims(who, "open") if one.kind == "apply"]

    def _list_waiting(self, who):
        """Return the claims that the members would grant. They admit no one twice."""
        claims = self._record.list_claims(who, "open")
        return [one for one in claims if one.kind != "apply" or not self._record.find_membership(who, one.council)]

    def _is_possible(self, step):
        who = step.who
        membership = self._record.find_membership(who, step.council)
        has_asked = any(one.council == step.council and one.is_answered for one in self._list_applications(who))
        own_keys = {key for key in self._holdings.keys if self._record.find_owner(key) == who}
        working_keys = own_keys & {one.device for one in self._record.list_claims(who, "granted")}
        conditions = {
            "apply": not membership and not has_asked,
            "renew": membership,
            "type_words": self._people.find_paper(who, "granted"),
            "press": who in self._people.forms,
            "grant": self._list_waiting(who),
            "withdraw": self._list_applications(who),
            "sign_in": own_keys,
            "write_down": own_keys & {one.person for one in self._record.claims},
            "sign_out": working_keys,
            "forget": own_keys & self._holdings.locked and self._record.pins[who] == PINS[who],
            "leave": membership and working_keys,
            "look_around": True,
            "pause": self._holdings.open_device,
        }
        return bool(conditions[step.action])


@contextmanager
def begin_story(browser, hall, fault=None, write_diary=lambda line: None):
    """Yield a story with two new councils and a browser that has stored nothing. fault: the name of one to plant."""
    with Phones(browser, hall.url, copies=0) as phones:
        page = phones.new()
        phones.aside(page)
        if fault:
            plant_fault(page.context, fault)
        yield Story(hall, page, write_diary)
        # A handler that is still at work when its context closes would fail the next test.
        page.context.unroute_all(behavior="ignoreErrors")
