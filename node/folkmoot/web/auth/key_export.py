"""Find the terminal command that shows a member's 24 recovery words.

If the member's key was created at the terminal, no browser has these words.
"""

from folkmoot.engine.home.keystore import Keystore
from folkmoot.support.system.shell import quote_argument
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_did_key


def find_export_command(visit: Visit) -> str | None:
    """Return the command that shows the signed-in member's 24 recovery words.

    None if her key is not in this node's data folder.
    """
    person = format_did_key(visit.person)
    people = Keystore(visit.hall.local.config.keys_dir).people()
    return next((f"moot key export {quote_argument(entry.name)}" for entry in people if entry.person == person), None)
