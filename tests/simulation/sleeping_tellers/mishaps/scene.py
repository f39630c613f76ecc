"""A council on simulated computers, and what can happen to its tellers."""

from collections.abc import Mapping
from functools import partial
from typing import Any

from folkmoot_protocol.council.council import Council
from tests.attacks.councils import new_tellers
from tests.simulation.sleeping_tellers.nodes.network import NodeNetwork
from tests.support.councils.small_councils import Teller

from .story import BEGINNING, DAY, HOUR, MINUTE, SECOND

ADMINISTRATOR_DELAY = 30 * SECOND
"""How long after its clock is set a person resumes a teller that has stopped."""
_GATE = bytes(range(32))
_PROFILES = {1: "1", 3: "3-absence", 4: "4"}
_CLOCK_STEPS = {"clock ahead": 400 * DAY, "clock behind": -5 * DAY}


class Scene(NodeNetwork):
    """Members act at the computer `hall`, which is always on, and outside the tellers' houses."""

    def prepare(self) -> None:
        self.add("hall", like="t0")
        self.tellers = {f"t{number}": teller for number, teller in enumerate(self.world.tellers)}
        self.skews: dict[str, int] = {}
        self._off_since: dict[str, int] = {}
        self.run(60)
        self.opens_at = self.now - self.now % HOUR + HOUR - BEGINNING
        self.back_up()

    @property
    def council(self) -> Council:
        return self["hall"].council

    def enact(self, effect: dict[str, Any]) -> None:
        """Let the members decide something, and wait until it is in force."""
        raise NotImplementedError

    def add_steady_peer(self, *, is_in_house: bool = False) -> None:
        self.steady_nodes = frozenset([self.world.founder.node])
        if is_in_house:
            self.nodes_in_house = self.steady_nodes

    def add_gate(self) -> None:
        self.gates = frozenset([_GATE])

    def host_tellers(self) -> None:
        for computer in self.list_nodes():
            computer.is_hosted = True
            self.restart(computer.name)

    def switch_off_laptop(self) -> None:
        self.unreachable |= self.steady_nodes

    def switch_on_laptop(self) -> None:
        self.unreachable -= self.steady_nodes

    def back_up(self) -> None:
        for computer in self.list_nodes():
            computer.back_up()

    def skew_clocks(self, skews: Mapping[str, int]) -> None:
        """Put the clocks of present or future tellers ahead for good."""
        self.skews |= skews
        for name in skews.keys() & self.all.keys():
            self._set_clock(name)

    def _set_clock(self, name: str) -> None:
        self[name].ahead = self.skews.get(name, 0)
        self[name].has_time_server = abs(self[name].ahead) < MINUTE

    def add_spares(self, *names: str) -> None:
        """Let computers follow the council, unless they do already."""
        for name in sorted(set(names) - self.all.keys()):
            self.tellers[name] = Teller(f"spare {name}")
            self.add(name, self.tellers[name], "hall").back_up()
            self._set_clock(name)

    def change_tellers(self, *names: str) -> None:
        self.add_spares(*names)
        chosen = [self.tellers[name] for name in names]
        self.enact(new_tellers(self.council, *chosen, profile=_PROFILES[len(names)]).data())
        assert {one.key for one in self.council.head.tellers} == {one.key for one in chosen}

    def interrupt(self, name: str, how: str, step: int = 0) -> None:
        """Begin an `Outage`."""
        if how in _CLOCK_STEPS:
            self[name].has_time_server = False
            self[name].ahead = step or _CLOCK_STEPS[how]
        elif how == "clock at start":
            self[name].duty.suspend()
            self[name].has_time_server = False
            self[name].ahead = step
            self[name].start()
        elif how == "stall":
            self.stalled.add(name)
            self[name].duty.skip_ticks()
        elif how == "host stall":
            self.behind_stalled_host.add(name)
            self[name].duty.skip_ticks()
            self[name].duty.is_host_running = False
        elif how == "no line":
            self[name].side = 1 + list(self.all).index(name)
        elif how == "no gate":
            self[name].reaches_gate = False
        else:
            if how == "crash":
                self[name].duty.crash()
            self[name].on = False
            self._off_since[name] = self.now
        self.report_changes()

    def restart(self, name: str) -> None:
        self[name].duty.suspend()
        self[name].start()

    def resume(self, name: str, how: str, sync_delay: int = 0, unset_for: int = 0) -> None:
        """End an `Outage`."""
        if how.startswith("clock"):
            self._set_clock(name)
            self.schedule(self.now + ADMINISTRATOR_DELAY, partial(self._resume_if_stopped, name))
        elif how == "stall":
            self.stalled.remove(name)
            self[name].duty.end_stall()
            self.delay_sync(name, sync_delay)
        elif how == "host stall":
            self.behind_stalled_host.remove(name)
            self[name].duty.skip_ticks()
            self[name].duty.last_minute.tick()
            self[name].duty.is_host_running = True
            self.delay_sync(name, sync_delay)
        elif how == "no line":
            self[name].side = 0
            self.delay_sync(name, sync_delay)
        elif how == "no gate":
            self[name].reaches_gate = True
        else:
            self._switch_on(name, how, sync_delay, unset_for)

    def _switch_on(self, name: str, how: str, sync_delay: int, unset_for: int) -> None:
        computer = self[name]
        computer.on = True
        if unset_for:
            last_known = computer.backed_up_at if how == "restore" else self._off_since[name]
            computer.ahead += last_known - self.now
            computer.has_time_server = False
            self.schedule(self.now + unset_for, partial(self._set_clock, name))
            self.schedule(self.now + unset_for + ADMINISTRATOR_DELAY, partial(self._resume_if_stopped, name))
        self.delay_sync(name, sync_delay)
        if how == "restore":
            computer.restore()
            self.schedule(self.now + sync_delay, partial(self._bring_laptops, name))
        if how != "sleep":
            computer.start(restored=how == "restore", cut_off=how == "crash")

    def _bring_laptops(self, name: str) -> None:
        """Let the members' nodes sync once, since a restored teller waits for them."""
        for member in self.council.head.members.values():
            for node in member.nodes:
                self[name].duty.teller.handle_synced(self.council.id, node)

    def _resume_if_stopped(self, name: str) -> None:
        """Let the administrator resume a teller that suspects a running copy, or whose clock was set by hand."""
        teller = self[name].duty.teller
        if teller.has_running_copy(self.council.id) or self._is_set_by_hand(name):
            teller.resume_signing(self.council.id)

    def _is_set_by_hand(self, name: str) -> bool:
        return abs(self.skews.get(name, 0)) >= MINUTE and self[name].ahead == self.skews[name]
