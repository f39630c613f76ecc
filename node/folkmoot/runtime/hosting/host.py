"""Prepare a node for hosting councils.

This forks the process that starts the hosted councils, and then gives up the rights that only that process needs.
"""

import os
from collections.abc import Callable

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.hosted_room import HostNotice
from folkmoot.runtime.hosting.administration import CERTIFICATE_FOLDER, HostAdministration
from folkmoot.runtime.hosting.outgoing_connections import LocalHostAddress
from folkmoot.runtime.hosting.privileges import Capability, become_user
from folkmoot.runtime.hosting.room_certificate import RoomCertificate
from folkmoot.runtime.hosting.room_homes import RoomHomes
from folkmoot.runtime.hosting.room_launcher import start_launcher
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot.runtime.hosting.rooms import Rooms
from folkmoot.runtime.hosting.start_page import StartPage
from folkmoot.runtime.run import Node
from folkmoot.support.peer_addresses import parse_address
from folkmoot.support.system import check_hosting_support
from folkmoot.web.hosting.host_pages import build_host_application


def prepare_hosting(config: Config) -> Callable[[Node], Rooms]:
    """Fork the process that starts hosted councils, and return a factory for `Rooms`, which manages these councils.

    Call this before any thread or event loop starts. Afterwards this process can no longer change users. Call the
    factory with the running node.
    """
    check_hosting_support()
    config.prepare()
    homes = RoomHomes(config.home)
    owner = homes.prepare()
    launcher = start_launcher(homes, RoomCertificate(config.home / CERTIFICATE_FOLDER))
    if homes.is_separate:
        os.umask(0o077)
        become_user(owner, [Capability.NET_BIND_SERVICE])

    def open_rooms(node: Node) -> Rooms:
        settings = config.settings
        faults = node.arrival_counts.faults
        notice = HostNotice(settings.host_name, settings.host_address, settings.host_mail)
        domain = settings.gate.lower()

        entrance = parse_address(settings.gate_listen[0])
        # Anyone can connect to a host, so only the nodes that it knows may make votes wait by leaving.
        node.last_minute.list_hosts_witnesses = lambda: set(
            filter(node.host.is_known, node.host.list_connected_peers())
        )

        def build_start_page(rooms: Rooms) -> StartPage:
            rooms.rescue_megabytes = settings.rescue_megabytes
            certificate = RoomCertificate(config.home / CERTIFICATE_FOLDER)
            administration = HostAdministration(node, rooms, certificate)
            application = build_host_application(
                domain,
                notice,
                rooms.create_room,
                administration.is_start_secret,
                administration.find_alarms,
                lambda: bool(rooms.paused or rooms.registry.error),
                rooms.is_lost,
            )
            return StartPage(application, certificate, administration, faults)

        return Rooms(
            launcher,
            RoomRegistry(config.home / "gate" / "rooms.json", node.store),
            config.home,
            LocalHostAddress(domain, entrance.host, entrance.port),
            build_start_page,
            notice,
            settings.rooms,
            faults,
            node.last_minute,
        )

    return open_rooms
