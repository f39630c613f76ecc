"""Ask whether a certificate should be renewed early. Installed systemd units name this module, so it must not move.

The arguments are the certificate's folder and the URL of the authority's directory. The exit code is 0 for yes.
"""

import sys
from pathlib import Path

from folkmoot.runtime.gateway.renewal_info import is_renewal_requested

if __name__ == "__main__":
    sys.exit(0 if is_renewal_requested(Path(sys.argv[1]), sys.argv[2]) else 1)
