"""What commands and programs need to ask the running node, and to sign in a member's name.

The node does the work, so this package imports neither Trio nor a council's state.
"""

from folkmoot.client.connection import CBOR, HOST, Client, Event, process_of, start, stop

__all__ = ["CBOR", "HOST", "Client", "Event", "process_of", "start", "stop"]
