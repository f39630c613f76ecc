"""Create the gateway server if the node's settings enable it."""

from folkmoot.engine.home.config import Config
from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.engine.transport import Host
from folkmoot.runtime.gateway.name_registry import NameRegistry
from folkmoot.runtime.gateway.server import GatewayServer, HostedPages
from folkmoot.support import private_files
from folkmoot.support.isolated_tasks import FaultCounter


def build_gateway(
    config: Config,
    host: Host,
    metadata: NodeMetadata,
    secret: bytes,
    faults: FaultCounter,
    rooms: HostedPages | None = None,
) -> GatewayServer | None:
    """Return the gateway server, or None if the settings do not enable it.

    metadata: the node's database.
    secret: the seed of the node's own key.
    rooms: the pages that this computer serves itself, if it hosts councils.
    """
    if not config.settings.gate:
        return None
    folder = config.home / "gate"
    private_files.create_folder(folder)
    names = NameRegistry(folder / "names.json", metadata, secret=secret)
    return GatewayServer(host, names, config.settings.gate, config.settings.gate_listen, faults, rooms)
