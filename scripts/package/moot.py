#!/usr/lib/folkmoot/bin/python3 -P
"""The command `moot` of the Debian package, which runs with whatever Python the system has."""

import sys

KNOWN = ()  # filled in when the package is made

if sys.version_info[:2] in KNOWN:
    from folkmoot.command_line import main

    main()
else:
    # The package has no compiled libraries for this Python, so only a page that explains the problem can be shown.
    sys.path.append("/usr/lib/folkmoot/any")
    from folkmoot.web.startup_page import exit_unsupported_python

    exit_unsupported_python(node=sys.argv[1:] == ["node", "run"])
