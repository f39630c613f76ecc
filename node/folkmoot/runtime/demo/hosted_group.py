"""The demonstration of a hosted council's first evening: eight people with phones form a group and answer a poll."""

import contextlib
import json
import shutil
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Final

from folkmoot.errors import Refused
from folkmoot.runtime.demo import hooks
from folkmoot.runtime.demo.browser_proxy import BrowserProxy
from folkmoot.runtime.demo.certificates import write_domain_certificate
from folkmoot.runtime.demo.hosted_phone import HostedPhone
from folkmoot.runtime.demo.narration import Narrator
from folkmoot.runtime.demo.people import Neighbour
from folkmoot.runtime.demo.phone_copy import PhoneCopy
from folkmoot.runtime.demo.village import DemoNetwork, Home, free_ports
from folkmoot.views.schemas.gate import GateAnswer

_DOMAIN: Final = "valley.localhost"
_SECOND_DOMAIN: Final = "hill.localhost"
_HOST_IP: Final = "127.0.0.2"
"""The address of the server that hosts councils, on this computer.

This computer's browser uses the same port of 127.0.0.1.
"""
_FRIENDS: Final = ("Ben", "Cleo", "Dan", "Eva", "Finn", "Gita", "Hal")
_TIMEOUT: Final = 60.0  # seconds


@dataclass(slots=True)
class HostedGroup:
    """Plays the first evening of a group whose council is hosted on a server.

    tell: called with each line of the story.
    """

    village: DemoNetwork
    tell: Callable[[str], None]
    port: int = field(default_factory=lambda: free_ports(1)[0])
    phones: list[HostedPhone] = field(default_factory=list)
    """The phones of the group, the founder's first."""
    invitation: str = ""
    """The address at which more people can join."""
    _guests: dict[str, list[tuple[HostedPhone, set[str]]]] = field(default_factory=dict)
    """Demonstration phones in each group that a person has started, with the questions that each has answered."""

    _server: str = "Server"
    _domain: str = _DOMAIN

    @property
    def start_link(self) -> str:
        """The URL of the server's page on which people can start a hosted group of their own."""
        host = self.village[self._server].client().get("/v1/gate", GateAnswer).host
        assert host is not None
        return host.link

    def play(self) -> None:
        """Play the demonstration, from an empty server to a group that has answered its first question."""
        narrator = Narrator(self.tell)
        self._start_host("Valley Federation")
        narrator.say("A server starts, on which Valley Federation hosts groups that have no computer for it.")
        ana = self._start_group(Neighbour("Ana"))
        narrator.say("Ana opens the federation's link on her phone, types two names, and has a group: Larch House.")
        code = ana.invite(11)
        self.invitation = f"{ana.address}/open#{code}"
        self.phones = [ana, *(HostedPhone(Neighbour(name), ana.address, _HOST_IP) for name in _FRIENDS)]
        for friend in self.phones[1:]:
            friend.join(code)
        ana.admit_applicants()
        for friend in self.phones[1:]:
            friend.wait_until_admitted(_TIMEOUT)
        narrator.say(
            f"She sends her link to the group's chat. {len(_FRIENDS)} friends ask to join, and she lets them in."
        )
        for act in hooks.act_in_demo_group.functions:
            narrator.say(act(self.phones))

    def lose_server(self) -> str:
        """Delete the server, and let the group's phones carry on at another. Return the link for moving a browser."""
        narrator = Narrator(self.tell)
        copies = [PhoneCopy(phone) for phone in self.phones]
        for copy in copies:
            copy.update()
        old = self.village.homes.pop(self._server)
        old.stop()
        shutil.rmtree(old.folder)
        narrator.say("The server is gone, with its disk and without a backup. Only the phones have Larch House now.")
        self._server = "Second server"
        self._domain = _SECOND_DOMAIN
        self.port = free_ports(1)[0]
        self._guests.clear()
        self._start_host("Hill Co-op")
        address = copies[0].request_room(self.start_link)
        narrator.say("Ana gets a link from Hill Co-op, which runs another server, and pastes it into her phone.")
        for copy in copies:
            signed = copy.agree(address)
            if signed is None:
                narrator.say(f"{copy.phone.who.name} agrees. That makes two thirds: Hill Co-op counts the votes now.")
                break
            narrator.say(f"{copy.phone.who.name}'s phone sends its copy, and agrees. So far: {signed}.")
        else:
            raise Refused("demo-rescue", "So many have joined that the eight friends are less than two thirds.")
        link = copies[0].sign_link(address)
        for copy in copies:
            copy.move(address)
        narrator.say("The phones send their texts, and move over. Larch House is back, with all its members.")
        return link

    def visit_other_groups(self) -> None:
        """Let demonstration phones join each group that a person has started, and answer its questions.

        They can only answer once the group has admitted them.
        """
        for codes in (self.village[self._server].folder / "rooms").glob("*/hall/letters.json"):
            label = codes.parent.parent.name
            address = f"https://{label}.{self._domain}:{self.port}"
            if address == self.phones[0].address:
                continue
            if label not in self._guests:
                friends = [HostedPhone(Neighbour(name), address, _HOST_IP) for name in _FRIENDS]
                self._guests[label] = [(friend, set()) for friend in friends]
                for friend in friends:
                    friend.join(next(iter(json.loads(codes.read_bytes()))))
            for friend, answered in self._guests[label]:
                with contextlib.suppress(Refused):  # Signing in fails until the group has admitted them.
                    friend.sign_in()
                    for answer in hooks.answer_as_demo_guest.functions:
                        answer(friend, answered)

    def _start_host(self, name: str) -> None:
        home = Home(self._server, self.village.folder / self._server.lower().replace(" ", "-"))
        home.prepare(free_ports(1)[0])
        with (home.folder / "settings.toml").open("a") as settings:
            settings.write(
                f'gate = "{self._domain}"\ngate_listen = ["/ip4/{_HOST_IP}/tcp/{self.port}"]\n'
                f'rooms = 20\nhost_name = "{name}"\n'
            )
        write_domain_certificate(home.folder / "gate" / "wildcard", self._domain)
        BrowserProxy("localhost", self.port, _HOST_IP).start()
        self.village.homes[home.name] = home
        home.start()
        home.wait_until_ready()

    def _start_group(self, founder: Neighbour) -> HostedPhone:
        host, _, secret = self.start_link.partition("/start/")
        room = HostedPhone(founder, host, _HOST_IP).send(f"/start/{secret}", {})["address"]
        phone = HostedPhone(founder, room, _HOST_IP)
        phone.found("Larch House")
        return phone
